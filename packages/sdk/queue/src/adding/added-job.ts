import type { JobAdmin } from '@ottla/admin';
import { pollUntil } from '@ottla/base';
import { type ClientPlatform, markOutcomeUnknown, RequestFailedError } from '@ottla/client-core';
import { leaderCheckMs } from '../limits.ts';

/** The result of `addUnique`. */
export interface AddedJob {
  readonly id: string;
  /** If the job is a duplicate, the id of the job that runs instead. Otherwise undefined. */
  readonly duplicateOf: string | undefined;
}

/** Waits until the group has decided whether a stored job is a duplicate. */
export async function addedJob(
  jobs: JobAdmin,
  id: string,
  platform: ClientPlatform,
  timeoutMs: number,
): Promise<AddedJob> {
  const unknown = (reason: string): Error =>
    new RequestFailedError(`job ${id} is stored, and may be a duplicate or not: ${reason}`, { outcome: 'unknown' });
  const decided = await pollUntil(platform, { intervalMs: leaderCheckMs.failing, timeoutMs }, async () => {
    const job = await jobs.get(id, { record: false }).catch((error: unknown) => {
      throw markOutcomeUnknown(error);
    });
    if (job?.state === 'finished') throw unknown('its outcome is not kept any more');
    return job?.waitsFor !== 'read' && job?.waitsFor !== 'transaction' && job;
  });
  if (decided === undefined) throw unknown('an open transaction or a backlog is before it; ask getJob later');
  return { id, duplicateOf: decided.duplicateOf };
}
