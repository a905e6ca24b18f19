/** The methods of `Consumer` that wait, with their options. See `guardCalls`. */
export const consumerCalls = {
  unsubscribe: { at: 0 },
  commit: { at: 1 },
  committed: { at: 2 },
  partitionsFor: { at: 1 },
  poll: 'byHand',
  run: 'byHand',
  traceRecord: 'byHand',
  position: { at: 2 },
  offsetsForTimes: { at: 2 },
  beginningOffsets: { at: 2 },
  endOffsets: { at: 2 },
  lookUp: { at: 1, names: { at: true, timeoutMs: true }, returns: 'promises' },
} as const;
