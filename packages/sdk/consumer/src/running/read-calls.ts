/** The three ways in which an application reads: `poll`, a loop and `run`. */

import {
  type AbortOptions,
  checkCallOptions,
  checkSignal,
  type Duration,
  integerArgument,
  placesArgument,
  waitArgument,
  whenAborted,
} from '@ottla/client-core';
import type { ConsumerParts } from '../consumer-parts.ts';
import type { ConsumerGroup } from '../groups/consumer-group.ts';
import { undefinedIfClosed } from '../reading/record-source.ts';
import type { ConsumerRecord, OffsetToCommit } from '../record.ts';
import { RecordRunner } from './record-runner.ts';
import type { RunSettings } from './run-options.ts';

/** The promise of `close`; undefined while the consumer is open. */
type Closing = () => Promise<void> | undefined;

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

/** See `Consumer.run`. */
export async function runHandlers<Key, Value>(
  parts: ConsumerParts<Key, Value>,
  settings: RunSettings<Key, Value>,
  closing: Closing,
): Promise<void> {
  const { source, assignment, conditions, connection, group, changed } = parts;
  settle(parts);
  const runner = new RecordRunner(
    {
      source,
      beforeStart: () => group?.membership.expire(),
      active: () => {
        group?.membership.active();
        conditions.check();
      },
      // Without a group, `close` does not wait for handlers, so `run` does.
      isAbandoned: () => group !== undefined && connection.isClosed,
    },
    settings,
  );
  assignment.isParallel = settings.concurrency > 1 || settings.byKey;
  const { signal } = settings;
  const forget = signal && whenAborted(parts.connection.platform.timers, signal, () => runner.fail(signal.reason));
  try {
    await source.use(() => runner.run());
  } finally {
    forget?.();
    assignment.isParallel = false;
    for (const owner of assignment.owners) {
      if (source.isClosed) owner.leaveGaps();
      else owner.rewind();
    }
    changed();
    await closing();
  }
}

/** The application asks for more records, so it has finished the last ones, unless it has left a loop. */
function settle<Key, Value>({ source, delivery, conditions, changed }: ConsumerParts<Key, Value>): void {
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
  for (const { offset } of placesArgument('offsets', offsets ?? [])) integerArgument('offset', offset, 0);
  const isLost = offsets === undefined && delivery.isLost;
  if (offsets === undefined) delivery.end('finished');
  const committing = group.commits.commit(offsets, tracing?.active);
  conditions.check();
  await committing;
  if (isLost) throw group.commits.lossError();
}
