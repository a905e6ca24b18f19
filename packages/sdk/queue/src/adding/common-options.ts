import { isInstance } from '@ottla/base';
import { copyFields } from '@ottla/client-core';
import { type CommonJobOptions, commonJobNames, type NewJob, newJobNames } from '../options/options.ts';
import { headerEntries } from '../records/job-headers.ts';

/** These options exclude each other, so a job's own `at` also replaces a common `delay`. */
const timeNames: readonly string[] = ['delay', 'at', 'debounce'];

/** Gives each job of `addMany` the options of the call that it does not have itself. */
export function withCommonOptions<Data, Key>(
  jobs: readonly NewJob<Data, Key>[],
  options: CommonJobOptions<Key>,
): readonly NewJob<Data, Key>[] {
  const common = Object.entries<unknown>(options).filter(
    ([name, value]) => name in commonJobNames && value !== undefined,
  );
  if (common.length === 0) return jobs;
  return jobs.map((job) => {
    const merged = (isInstance(job) ? copyFields(job, Object.keys(newJobNames.names)) : { ...job }) as NewJob<
      Data,
      Key
    > &
      Record<string, unknown>;
    const hasTime = timeNames.some((name) => merged[name] !== undefined);
    for (const [name, value] of common)
      if (merged[name] === undefined && !(hasTime && timeNames.includes(name))) merged[name] = value;
    // A job with its own `delay` has no use for the limit of a common `debounce`.
    if (merged.debounce === undefined && options.debounce !== undefined)
      Object.assign(merged, { maxWait: job.maxWait });
    if (job.headers === undefined || options.headers === undefined) return merged;
    const own = headerEntries(job.headers);
    const others = headerEntries(options.headers).filter(([name]) => !own.some(([ownName]) => ownName === name));
    return { ...merged, headers: [...others, ...own] };
  });
}
