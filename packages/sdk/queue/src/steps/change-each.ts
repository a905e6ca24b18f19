/** Changes the jobs of a queue with steps one by one, because each change needs the job's journal. */
import type { JobAdmin, JobStatus } from '@ottla/admin';
import type { AbortOptions } from '@ottla/client-core';
import { cancelledAtOnceMax } from '../limits.ts';

/** Resolves with the number of jobs for which `change` gave true. It begins with the newest job, so it skips those that are added meanwhile. */
export async function changeEach(
  jobs: JobAdmin,
  states: Parameters<JobAdmin['list']>[0],
  change: (job: JobStatus) => Promise<boolean>,
  { signal, onProgress }: AbortOptions & { readonly onProgress?: (jobs: number) => void },
): Promise<number> {
  let count = 0;
  let cursor: string | undefined;
  do {
    const page = await jobs.list(states, { cursor, limit: cancelledAtOnceMax, newestFirst: true, signal });
    const outcomes = await Promise.all(page.jobs.map(change));
    count += outcomes.filter(Boolean).length;
    ({ cursor } = page);
    if (cursor !== undefined) onProgress?.(count);
  } while (cursor !== undefined);
  return count;
}
