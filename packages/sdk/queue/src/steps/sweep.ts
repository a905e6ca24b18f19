/**
 * Deletes the journals of the jobs that their own topic has deleted.
 *
 * A mark has the end offsets of the journal, and then those of the queue. So each record below the first belongs to a job below the second.
 * The retention of a queue spares unfinished and dead jobs. Once it has passed a mark, nobody needs the journal up to that mark.
 */
import { wait } from '@ottla/base';
import { InvalidStateError, OttlaClientError, reasonOf } from '@ottla/client-core';
import { isTransient } from '../journal/journal.ts';
import type { Journals } from '../journal/journals.ts';
import { journalSweepMs, replacedJournalKeptMs } from '../limits.ts';
import { offsetsOf } from '../setup/journal-topic.ts';

interface Mark {
  readonly atMs: number;
  /** The incarnations of both topics. After a restore, the same offsets can have other records. */
  readonly lives: string;
  readonly journalEnds: readonly number[];
  readonly jobEnds: readonly number[];
}

const marksKey = 'marks';
/** A worker that runs only for a minute each day must sweep too. */
const firstSweepMs = 10_000;

/** Resolves when the signal is aborted. */
export async function sweepRegularly(
  journals: Journals,
  queue: string,
  closed: AbortSignal,
  report: (error: unknown) => void,
): Promise<void> {
  const { timers } = journals.parts.platform;
  await wait(timers, firstSweepMs, closed);
  while (!closed.aborted) {
    await sweep(journals, queue).catch((cause: unknown) => {
      // After a conflict, another worker has added the mark.
      if (closed.aborted || isTransient(cause) || (cause instanceof OttlaClientError && cause.code === 'conflict'))
        return;
      report(
        new InvalidStateError(`the steps of old jobs of ${queue} were not deleted: ${reasonOf(cause)}`, { cause }),
      );
    });
    await wait(timers, journalSweepMs, closed);
  }
}

/** It deletes by offsets, so its work does not depend on the size of a job. If it is interrupted, the next sweep does the rest. */
async function sweep(journals: Journals, queue: string): Promise<void> {
  const { admin, platform } = journals.parts;
  const journal = journals.of(queue);
  const { topic } = journal;
  const last = await journal.last(marksKey);
  const atMs = platform.clock.wallMs();
  if (last !== undefined && Math.abs(atMs - (JSON.parse(last.value) as Mark).atMs) < journalSweepMs / 2) return;
  const livesNow = async (): Promise<string> =>
    (await Promise.all([queue, topic].map(async (name) => (await admin.queues.jobs(queue, name).life()).id))).join();
  const lives = await livesNow();
  const journalEnds = await offsetsOf(admin, topic, 'latest');
  const mark: Mark = { atMs, lives, journalEnds, jobEnds: await offsetsOf(admin, queue, 'latest') };
  await journal.append(marksKey, [JSON.stringify(mark)], last);
  const jobStarts = await offsetsOf(admin, queue, 'earliest');
  let passed: Mark | undefined;
  let keptMs = 0;
  for await (const { value } of journal.read(marksKey)) {
    const stored = JSON.parse(value) as Mark;
    // A queue that was deleted by mistake is soon created again, empty. Its restored jobs will need their steps.
    if (stored.lives !== lives) keptMs = replacedJournalKeptMs;
    if (stored.lives !== lives || (keptMs > 0 && atMs - stored.atMs < keptMs)) continue;
    if (stored.jobEnds.some((end, partition) => end > (jobStarts[partition] ?? 0))) break;
    passed = stored;
  }
  if (passed === undefined || (await livesNow()) !== lives) return;
  await Promise.all(passed.journalEnds.map((end, partition) => admin.deleteRecords({ topic, partition }, end)));
}
