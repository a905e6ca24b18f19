/** Reads with `poll` or in a loop, and commits what they have returned. */

import {
  type AbortOptions,
  checkCallOptions,
  checkSignal,
  type Duration,
  integerArgument,
  partitionsArgument,
  waitArgument,
  whenAborted,
} from '@ottla/client-core';
import type { ConsumerParts } from '../consumer-parts.ts';
import type { ConsumerGroup } from '../groups/consumer-group.ts';
import { undefinedIfClosed } from '../reading/record-source.ts';
import type { ConsumerRecord, OffsetToCommit } from '../record.ts';

/** The promise of `close`; undefined while the consumer is open. */
export type Closing = () => Promise<void> | undefined;

const pollNames = { event: 'consumer.option.unknown', of: 'poll', names: { signal: true } };

/** See `Consumer.poll`. */
export async function pollRecords<Key, Value>(
  parts: ConsumerParts<Key, Value>,
  timeout: Duration,
  options?: AbortOptions,
): Promise<ConsumerRecord<Key, Value>[]> {
  const { source, delivery, group } = parts;
  const timeoutMs = waitArgument('timeoutMs', timeout);
  if (options !== undefined) checkCallOptions(parts.connection.platform.logger, options, pollNames);
  const signal = options?.signal;
  settle(parts);
  if (signal) checkSignal(signal);
  const take = (): ConsumerRecord<Key, Value>[] | undefined => {
    // Records that an aborted poll took would be committed, although nobody has seen them.
    signal?.throwIfAborted();
    const all = source.take();
    if (group !== undefined) for (const taken of all) delivery.begin(taken);
    if (all.length <= 1) return all[0]?.records;
    const records: ConsumerRecord<Key, Value>[] = [];
    for (const taken of all) for (const record of taken.records) records.push(record);
    return records;
  };
  const forget = signal && whenAborted(parts.connection.platform.timers, signal, () => source.arrived());
  try {
    return (await source.waitFor(take, timeoutMs)) ?? [];
  } finally {
    forget?.();
  }
}

/** A record leaves the buffer only when the loop asks for it. The loop ends after `close` is done. */
export async function* iterateRecords<Key, Value>(
  parts: ConsumerParts<Key, Value>,
  closing: Closing,
): AsyncGenerator<ConsumerRecord<Key, Value>, void> {
  const { source, delivery, group } = parts;
  const take = (): ConsumerRecord<Key, Value> | undefined => {
    const taken = source.takeOne();
    if (taken !== undefined && group !== undefined) delivery.begin(taken);
    return taken?.records[0];
  };
  let isInBody = false;
  try {
    while (!source.isClosed) {
      settle(parts);
      group?.membership.active();
      const buffered = source.mustYield() ? undefined : take();
      const record = buffered ?? (await source.waitFor(take, Infinity).catch(undefinedIfClosed));
      if (record === undefined) break;
      isInBody = true;
      yield record;
      isInBody = false;
    }
  } finally {
    if (isInBody) delivery.interrupt();
  }
  await closing();
}

/** The application asks for more records, so it has finished the last ones, unless it has left a loop. */
export function settle<Key, Value>({ source, delivery, conditions, changed }: ConsumerParts<Key, Value>): void {
  source.assertIdle();
  if (delivery.end()) changed();
  else conditions.check();
}

/** Without `offsets`, it finishes the returned records and commits the positions after them. */
export async function commitOffsets<Key, Value>(
  { delivery, conditions, tracing }: ConsumerParts<Key, Value>,
  group: ConsumerGroup,
  offsets: readonly OffsetToCommit[] | undefined,
): Promise<void> {
  for (const { offset } of partitionsArgument('offsets', offsets ?? [])) integerArgument('offset', offset, 0);
  const isLost = offsets === undefined && delivery.isLost;
  if (offsets === undefined) delivery.end('finished');
  const committing = group.commits.commit(offsets, tracing?.active);
  conditions.check();
  await committing;
  if (isLost) throw group.commits.lossError();
}
