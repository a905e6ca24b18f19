/** Checks the arguments of the calls that add jobs. */
import { isInstance, type Logger } from '@ottla/base';
import { InvalidOptionError, isFirstWarning, listArgument, objectArgument } from '@ottla/client-core';
import { headerEntries, jobHeaders } from './job-headers.ts';
import { placedIdsMax } from './limits.ts';
import { type AddOptions, checkNames, commonJobNames, jobOptionNames } from './options.ts';

export function checkNewJobs(jobs: readonly object[]): void {
  for (const job of listArgument('jobs', jobs))
    if (!('data' in objectArgument('a job', job, 'an object with data')) || 'transaction' in job)
      throw new InvalidOptionError(
        'each job must be an object such as { data, key, delay }; transaction is an option of addMany',
      );
}

export function checkScheduleTimes(times: object): void {
  objectArgument('times', times, "an object, for example { cron: '0 3 * * *' }");
  checkNames(
    times,
    ['cron', 'timeZone', 'every', 'key', 'skipIfUnfinished', 'signal', ...jobOptionNames],
    'a schedule',
  );
}

/**
 * BullMQ's `add('mail', { name: 'Ada' })` is a valid call here: the text 'mail' as a job with the name Ada. Programs with text as data
 * rely on that, so the returned function only warns, once.
 */
export function dataFirstCheck(logger: Logger, queue: string): (data: unknown, options: AddOptions<unknown>) => void {
  let hasWarned = false;
  return (data, options) => {
    if (typeof data !== 'string' || hasWarned || (options.name === undefined && !('data' in options))) return;
    hasWarned = true;
    logger.warn('queue.add.ambiguous', {
      topic: queue,
      advice:
        'add stores its first argument, a text, as the data of the job, and reads the second as options; the call is add(data, { name }), not add(name, data). If the text is the data, addMany([{ data, name }]) adds it without this warning',
    });
  };
}

/** The returned function warns, once, that `add` leaves out an id in the `headers` option, in case the caller has put it there. */
export function idHeaderCheck(logger: Logger, queue: string): (options: AddOptions<unknown>) => void {
  let hasWarned = false;
  return ({ headers, customId }) => {
    if (headers === undefined || customId !== undefined || hasWarned) return;
    hasWarned = headerEntries(headers).some(([name]) => name === jobHeaders.customId);
    if (hasWarned)
      logger.warn('queue.header.omitted', {
        topic: queue,
        advice: `the job is added without the header ${jobHeaders.customId}, which would make it a duplicate of the job that the header came from; to give it an id, use the customId option`,
      });
  };
}

/** Each partition finds its own duplicates. The returned function warns, once, if the keys of two jobs with one id lead to two partitions. */
export function samePartitionCheck(
  logger: Logger,
  queue: string,
): (customId: string, partition: number, partitionCount: number) => void {
  const partitions = new Map<string, number>();
  let knownCount = 0;
  let hasWarned = false;
  return (customId, partition, partitionCount) => {
    if (hasWarned) return;
    // Added partitions move an id although its key is the same. The workers warn of that.
    if (partitionCount !== knownCount || partitions.size >= placedIdsMax) partitions.clear();
    knownCount = partitionCount;
    hasWarned = (partitions.get(customId) ?? partition) !== partition;
    partitions.set(customId, partition);
    if (hasWarned)
      logger.warn('queue.duplicate.undetected', {
        topic: queue,
        customId,
        advice:
          'two jobs with this customId went to different partitions, so the second runs even if the first is unfinished; give jobs with one id the same key, or no key',
      });
  };
}

/** They do not apply, because a program may pass a `Request` for its signal. Its `headers` would put a cookie into the job. */
export function warnOfInheritedOptions(logger: Logger, options: object): void {
  if (!isInstance(options)) return;
  for (const option of [...Object.keys(commonJobNames), 'customId'])
    if (option in options && !Object.hasOwn(options, option) && isFirstWarning(logger, `inherited ${option}`))
      logger.warn('queue.option.unknown', {
        option,
        advice: 'a job ignores this option, because it is inherited or the getter of a class; pass a plain object',
      });
}
