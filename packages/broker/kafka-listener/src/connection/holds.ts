/** Reasons to stop reading from a connection's socket, as bits. Each ends with the event that removes its cause. */
export const Hold = {
  /** Too many requests, or too many bytes of them, have no response. Ends when responses are written. */
  inFlight: 1,
  /** The socket's send buffer is full. Ends when it is drained. */
  output: 2,
  /** The next frame waits for request memory. Ends with the grant. */
  memory: 4,
  /** The disk is behind. Ends when the write backlog is low. */
  disk: 8,
  /** A request must be alone. Ends with its response. */
  exclusive: 16,
  /** The connection is ending. */
  finishing: 32,
  /** The client exceeds a quota. Ends with the throttle time. */
  throttled: 64,
  /** Too many fetches wait. Ends with one of their responses. */
  waits: 128,
} as const;
export type Hold = (typeof Hold)[keyof typeof Hold];

/**
 * While only these holds apply, the socket is still read into a buffer, to notice a disconnect. The others mean that memory is short, or
 * that the connection is ending.
 */
const readsAhead: number = Hold.inFlight | Hold.exclusive | Hold.throttled | Hold.waits;

export function mustPause(holds: number, isReadAheadFull: boolean): boolean {
  return (holds & ~readsAhead) !== 0 || (holds !== 0 && isReadAheadFull);
}
