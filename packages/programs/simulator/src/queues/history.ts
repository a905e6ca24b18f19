/** What the adders and workers of a queue have seen, and its rules. Simulated and real runs use the same ones. */
import type { Violation } from '../checkers/violation.ts';

/** The data of a job. */
export interface JobData {
  readonly name: string;
  /** No attempt may begin before this wall time. */
  readonly dueMs: number;
}

export interface Attempt {
  readonly worker: string;
  readonly data: JobData;
  readonly key: string | null;
  readonly offset: number;
  readonly attempt: number;
  readonly beganMs: number;
  /** When the handler ended, its signal was aborted, or its process was killed. */
  endedMs: number;
  /** `returned`: the handler succeeded. `doubtful`: it succeeded, but the broker may not have accepted the job. */
  result: 'running' | 'returned' | 'doubtful' | 'failed';
  /** The worker has given the job back without using the attempt, so the next one may have the same number. */
  isUncounted?: boolean;
}

export class QueueHistory {
  /** The names of the jobs whose `add` has succeeded. */
  readonly added: Set<string> = new Set();
  /** In the order of their beginning. */
  readonly attempts: Attempt[] = [];
  /** The names of the jobs with a dead letter. */
  readonly dead: Set<string> = new Set();
  /** The attempts that those jobs have used, by their dead letters. */
  readonly attemptsOfDead: Map<string, number> = new Map();
  /** The planned times of a schedule's records, by their ids, with the number of missed firings that each replaces. */
  readonly runs: Map<string, { readonly plannedMs: number; readonly missed: number }> = new Map();

  /** Whether the schedule has fired for a planned time at or after this one. */
  hasRunSince(wallMs: number): boolean {
    return [...this.runs.values()].some(({ plannedMs }) => plannedMs >= wallMs);
  }

  /** Returns the violations in the attempts, the ends of the jobs, and the firings of the schedule, whose interval is `everyMs`. */
  check(limits: {
    readonly attemptsMax: number;
    readonly everyMs: number;
    readonly orderByKey?: boolean | undefined;
    /** No worker was killed, or cut off for as long as a lock lasts. Then each counted attempt must have run (INV-QUEUE-2). */
    readonly workersLive?: boolean;
  }): Violation[] {
    const violations: Violation[] = [];
    const violate = (invariant: string, message: string): void => void violations.push({ invariant, message });
    const byName = new Map<string, Attempt[]>();
    const lastOfKey = new Map<string, Attempt>();
    for (const one of this.attempts) {
      const { data, key, attempt } = one;
      const earlier = byName.get(data.name) ?? [];
      byName.set(data.name, [...earlier, one]);
      if (one.beganMs < data.dueMs) violate('early-job', `${textOf(one)}, and was due at ${data.dueMs}`);
      if (attempt > limits.attemptsMax) violate('too-many-attempts', textOf(one));
      if (limits.workersLive === true && attempt > earlier.length + 1)
        violate('attempt-without-start', `${textOf(one)}, after ${earlier.length} starts`);
      if (earlier.some((other) => other.attempt === attempt && other.isUncounted !== true))
        violate('repeated-attempt', `${textOf(one)}, for the second time`);
      const accepted = earlier.find((other) => other.result === 'returned' && other.attempt < attempt);
      if (accepted !== undefined)
        violate('accepted-job-returned', `${textOf(one)}, after the acceptance by ${accepted.worker}`);
      const running = earlier.find((other) => other.endedMs > one.beganMs);
      if (running !== undefined) violate('two-holders', `${textOf(one)}, while ${textOf(running)}`);
      if (key === null || limits.orderByKey === false) continue;
      const last = lastOfKey.get(key);
      lastOfKey.set(key, one);
      if (last !== undefined && last.endedMs > one.beganMs)
        violate('two-holders', `${textOf(one)}, while ${textOf(last)}`);
      if (last !== undefined && last.offset > one.offset) violate('key-order', `${textOf(one)}, after ${textOf(last)}`);
    }
    for (const name of this.added) {
      const isDone = byName.get(name)?.some(({ result }) => result === 'returned' || result === 'doubtful') === true;
      if (!isDone && !this.dead.has(name)) violate('lost-job', `job ${name} is neither accepted nor dead`);
    }
    for (const name of this.dead)
      if (byName.get(name)?.some(({ result }) => result === 'returned'))
        violate('accepted-job-dead', `job ${name} has a dead letter`);
    for (const [name, attempts] of limits.workersLive === true ? this.attemptsOfDead : []) {
      const starts = byName.get(name)?.length ?? 0;
      if (attempts > starts)
        violate('attempt-without-start', `job ${name} is dead after ${attempts} attempts and ${starts} starts`);
    }
    const runs = [...this.runs.values()].sort((one, other) => one.plannedMs - other.plannedMs);
    for (const [index, { plannedMs, missed }] of runs.entries()) {
      const beforeMs = runs[index - 1]?.plannedMs;
      if (beforeMs !== undefined && plannedMs - beforeMs !== (1 + missed) * limits.everyMs)
        violate('schedule-runs', `the run of ${plannedMs} with ${missed} missed ones follows that of ${beforeMs}`);
    }
    return violations;
  }
}

function textOf({ data, attempt, key, worker, beganMs }: Attempt): string {
  return `attempt ${attempt} of job ${data.name} (key ${key}) began on ${worker} at ${beganMs}`;
}
