/** Checks the arguments of the calls that add jobs. */
import type { Logger } from '@ottla/base';
import { InvalidOptionError, listArgument, objectArgument, rejectUnknownOptions, warnOnce } from '@ottla/client-core';
import { cachedIdPartitionsMax } from '../limits.ts';
import { type AddOptions, jobOptionNames } from './options.ts';
import { refuseOwnId } from './own-id.ts';

export function checkNewJobs(jobs: readonly object[]): void {
  for (const job of listArgument('jobs', jobs))
    if (!('data' in objectArgument('a job', job, 'an object with data')) || 'transaction' in job)
      throw new InvalidOptionError(
        'each job must be an object such as { data, key, delay }; transaction is an option of addMany',
      );
}

/** Throws an `InvalidOptionError` for a job that a queue with steps would lose. */
export function checkJobWithSteps(
  queue: string,
  { customId, debounce, keepOneMore }: Pick<AddOptions, 'customId' | 'debounce' | 'keepOneMore'>,
): void {
  refuseOwnId(queue, customId);
  // To a node, a job that sleeps between two steps has not started. So it would replace that job halfway, or drop the newer one.
  if (debounce === undefined && keepOneMore !== true) return;
  throw new InvalidOptionError(
    `${debounce === undefined ? 'keepOneMore' : 'debounce'} does not work in queue ${queue}, because its jobs have steps; use the option in a queue without steps, whose handler adds the job to this one`,
  );
}

export function checkScheduleTimes(times: object): void {
  objectArgument('times', times, "an object, for example { cron: '0 3 * * *' }");
  rejectUnknownOptions(times, {
    of: 'a schedule',
    names: {
      cron: true,
      timeZone: true,
      every: true,
      key: true,
      skipIfUnfinished: true,
      signal: true,
      ...jobOptionNames,
    },
  });
}

/**
 * BullMQ's `add('mail', { name: 'Ada' })` is a valid call here: the text 'mail' as a job with the name Ada. Programs with text as data
 * rely on that, so this is only a warning. `add('mail', { data })` would drop the payload, so it throws an `InvalidOptionError`.
 */
export function warnIfNameComesFirst(logger: Logger, queue: string, data: unknown, options: AddOptions<unknown>): void {
  if (typeof data !== 'string') return;
  // `add(job.data, job)` passes the same data twice.
  if ('data' in options && options.data !== data)
    throw new InvalidOptionError('add has no option "data"; the call is add(data, { name }), not add(name, { data })');
  if (options.name === undefined) return;
  warnOnce(logger, 'queue.add.ambiguous', queue, () => ({
    topic: queue,
    advice:
      'add stores its first argument, a text, as the data of the job, and reads the second as options; the call is add(data, { name }), not add(name, data). If the text is the data, addMany([{ data, name }]) adds it without this warning',
  }));
}

/** Each partition finds its own duplicates. The returned function warns if the keys of two jobs with one id lead to two partitions. */
export function samePartitionCheck(
  logger: Logger,
  queue: string,
): (customId: string, partition: number, partitionCount: number) => void {
  const partitions = new Map<string, number>();
  let knownCount = 0;
  return (customId, partition, partitionCount) => {
    // Added partitions move an id although its key is the same. The workers warn of that.
    if (partitionCount !== knownCount || partitions.size >= cachedIdPartitionsMax) partitions.clear();
    knownCount = partitionCount;
    if ((partitions.get(customId) ?? partition) !== partition)
      warnOnce(logger, 'queue.duplicate.undetected', queue, () => ({
        topic: queue,
        customId,
        advice:
          'two jobs with this customId went to different partitions, so the second runs even if the first is unfinished; give jobs with one id the same key, or no key',
      }));
    partitions.set(customId, partition);
  };
}
