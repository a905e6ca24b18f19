/** The start and the end of `run` and `runInBatches`. */
import { whenAborted, within } from '@ottla/client-core';
import type { ConsumerParts } from '../consumer-parts.ts';
import { leaveTimeoutMsMax } from '../limits.ts';
import { DeadLetters, ownTopicError } from './dead-letters.ts';
import { type Closing, settle } from './read-calls.ts';
import { RecordRunner } from './record-runner.ts';
import type { RunSettings } from './run-options.ts';
import { watchRun } from './run-watch.ts';

/** See `Consumer.run`. */
export async function runHandlers<Key, Value>(
  parts: ConsumerParts<Key, Value>,
  settings: RunSettings<Key, Value>,
  closing: Closing,
): Promise<void> {
  const { source, assignment, conditions, connection, group, runs, changed } = parts;
  const { platform } = connection;
  const { signal, deadLetterTopic } = settings;
  const groupId = parts.settings.group?.groupId;
  // A pattern such as /orders.*/ would otherwise end the run only at the first dead letter, perhaps days later.
  if (
    deadLetterTopic !== undefined &&
    group?.isSubscribed === true &&
    group.handover.subscription.matches(deadLetterTopic)
  )
    throw ownTopicError(deadLetterTopic);
  settle(parts);
  const deadLetters =
    deadLetterTopic === undefined ? undefined : new DeadLetters(deadLetterTopic, groupId, parts.options, connection);
  const runner = new RecordRunner(
    {
      platform,
      source,
      groupId,
      maxPollRecords: parts.settings.maxPollRecords,
      maxPollBytes: () => parts.settings.maxPollBytes,
      prefetchBytes: () => parts.settings.prefetchBytes,
      deadLetters,
      counts: runs.counts,
      beforeStart: () => group?.membership.expire(),
      active: () => {
        group?.membership.active();
        conditions.check();
      },
      commitFinished: () => commitFinished(parts),
      // Without a group, `close` does not wait for handlers, so `run` does.
      isAbandoned: () => group !== undefined && connection.isClosed,
    },
    settings,
  );
  deadLetters?.prepare().catch((thrown: unknown) => runner.fail(thrown));
  runs.current = runner;
  assignment.isParallel = settings.concurrency > 1 || settings.byKey;
  const forget = signal && whenAborted(platform.timers, signal, () => runner.fail(signal.reason));
  const endWatch = watchRun(parts, runner.calls);
  try {
    await source.use(() => runner.run());
  } finally {
    forget?.();
    endWatch();
    runs.current = undefined;
    assignment.isParallel = false;
    for (const owner of assignment.owners) {
      if (source.isClosed) owner.leaveGaps();
      else owner.rewind();
    }
    changed();
    await deadLetters?.close();
    await closing();
  }
}

/** Commits before `run` rejects, which usually ends the process. Otherwise a restart would repeat the records since the last commit. */
async function commitFinished<Key, Value>({
  source,
  group,
  settings,
  connection,
}: ConsumerParts<Key, Value>): Promise<void> {
  // `close` commits by itself.
  if (source.isClosed || settings.group?.enableAutoCommit !== true || group?.membership.mayCommit !== true) return;
  await within(connection.platform.timers, leaveTimeoutMsMax, group.commits.finished(), () => false);
}
