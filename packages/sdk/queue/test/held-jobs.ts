import type { Offset } from '@ottla/base';
import { HeldJob, type JobLock, lockTimesOf } from '../src/delivery/held-job.ts';

export interface JobShape extends Partial<JobLock> {
  readonly partition?: number;
  readonly attempt?: number;
  readonly priority?: string;
}

export const group: JobLock['group'] = { attemptsMax: 5, readsOptions: true, keepsResults: false, knowsWorkers: true };

/** A job that was delivered at time 0. The worker trusts its lock of 10 s until 9,000 ms. */
export function heldJob(
  offset: number,
  { partition = 0, attempt = 1, priority = 'normal', ...lock }: JobShape = {},
): HeldJob {
  const headers = [{ key: 'ottla-priority', value: Buffer.from(priority) }];
  return new HeldJob(
    { id: `${partition}-${offset}`, partition, offset, attempt },
    {
      record: { offset: offset as Offset, timestampMs: 0, key: null, value: null, headers },
      fault: undefined,
      receivedMs: 0,
      readyMs: 0,
      group,
      holdsUpOthers: false,
      renewal: 'none',
      isReserved: false,
      phase: 'waiting',
      ...lockTimesOf(0, { lockMs: 10_000 }),
      ...lock,
    },
  );
}
