import type { JobAdmin, JobStatus } from '@ottla/admin';
import type { Timers } from '@ottla/base';
import {
  ClosedError,
  JobFailedError,
  OttlaClientError,
  TimedOutError,
  unlessFault,
  whenAborted,
  within,
} from '@ottla/client-core';
import { resultCheckMs } from '../limits.ts';
import { copyOfEvent, type EventFeed, type QueueEvent } from './event-feed.ts';

type Outcome = Pick<JobStatus, 'id' | 'state' | 'result' | 'error' | 'duplicateOf'>;
/** Without an outcome, the job is looked up again. */
type Waiter = (outcome?: Outcome) => void;

/** One call of `result`. */
interface Wait {
  isOver: boolean;
  /** The first life of the topic at the first lookup. A topic that is created again has another one, and the same ids. */
  originId?: string | undefined;
  wake: Waiter | undefined;
  reject(error: unknown): void;
}

interface ResultParts {
  readonly jobs: JobAdmin;
  readonly feed: EventFeed;
  readonly timers: Timers;
  readonly setUp: () => Promise<unknown>;
  /** Resolves when no job with this id waits in the outbox. */
  readonly published: (id: string, timeoutMs: number, signal: AbortSignal | undefined) => Promise<void>;
}

const unfinished: readonly string[] = ['ready', 'active', 'delayed', 'blocked'];

/** Waits for the outcomes of jobs. It listens first and then looks a job up, so an outcome between the two is not missed. */
export class JobResults {
  readonly #parts: ResultParts;
  readonly #waits = new Set<Wait>();
  /** By the id of the job. No set is empty. */
  readonly #waiters = new Map<string, Set<Waiter>>();
  readonly #listener = (event: QueueEvent): void => {
    // The topic may be another one, whose next events have the ids of the awaited jobs.
    if (event.type === 'missed') for (const { wake } of this.#waits) wake?.();
    if (event.type === 'missed' || event.type === 'progress') return;
    for (const waiter of this.#waiters.get(event.id) ?? []) waiter({ ...copyOfEvent(event), state: event.type });
  };

  constructor(parts: ResultParts) {
    this.#parts = parts;
  }

  async wait(id: string, timeoutMs: number, signal: AbortSignal | undefined): Promise<unknown> {
    signal?.throwIfAborted();
    const wait: Wait = { isOver: false, wake: undefined, reject: () => undefined };
    this.#waits.add(wait);
    const forget = signal && whenAborted(this.#parts.timers, signal, () => wait.reject(signal.reason));
    const result = new Promise((resolve, reject) => {
      wait.reject = reject;
      this.#parts
        .published(id, timeoutMs, signal)
        .then(() => this.#follow(id, wait))
        .then(resolve, reject);
    });
    try {
      return await within(this.#parts.timers, timeoutMs, unlessFault(this.#parts.timers, result), () => {
        throw new TimedOutError(`job ${id} has no outcome after ${timeoutMs} ms; it may still run`, {
          outcome: 'unknown',
        });
      });
    } finally {
      wait.isOver = true;
      wait.wake?.();
      forget?.();
      this.#waits.delete(wait);
      if (this.#waits.size === 0) this.#parts.feed.delete(this.#listener);
    }
  }

  close(): void {
    for (const wait of this.#waits)
      wait.reject(new ClosedError('the queue was closed before the job had an outcome', { outcome: 'unknown' }));
  }

  async #follow(firstId: string, wait: Wait): Promise<unknown> {
    await this.#parts.setUp();
    if (!wait.isOver) await this.#parts.feed.add(this.#listener);
    for (let id = firstId; !wait.isOver;) {
      const outcome = await this.#nextOutcome(id, wait);
      if (outcome !== undefined && outcome.state !== 'duplicate' && !unfinished.includes(outcome.state))
        return resultOf(outcome);
      id = outcome?.duplicateOf ?? outcome?.id ?? id;
    }
    return undefined;
  }

  /** For a `customId` it resolves at once with the job, because events are matched by partition and offset. */
  async #nextOutcome(id: string, wait: Wait): Promise<Outcome | undefined> {
    const { jobs, timers } = this.#parts;
    const waiters = this.#waiters.getOrInsert(id, new Set());
    const { promise: event, resolve: waiter } = Promise.withResolvers<Outcome | undefined>();
    wait.wake = waiter;
    waiters.add(waiter);
    try {
      const job = await jobs.get(id, { record: false }).catch(unknownDuringOutage);
      wait.originId ??= jobs.knownLife?.originId;
      if (job !== 'unknown' && wait.originId !== (jobs.knownLife?.originId ?? wait.originId))
        throw new JobFailedError('missing', `job ${id} is gone: its topic was deleted and created again`);
      if (job === undefined)
        throw new JobFailedError(
          'missing',
          (await jobs.whyGone(id)) ?? `there is no job ${id}, or its outcome is not kept any more`,
        );
      if (job !== 'unknown' && (job.id !== id || !unfinished.includes(job.state))) return job;
      return await within(timers, resultCheckMs, event, () => undefined);
    } finally {
      waiters.delete(waiter);
      if (waiters.size === 0) this.#waiters.delete(id);
    }
  }
}

/** A wait outlasts an outage, but not its topic. */
function unknownDuringOutage(error: unknown): 'unknown' {
  if (error instanceof OttlaClientError && error.retriable && error.kafkaError !== 'UNKNOWN_TOPIC_OR_PARTITION')
    return 'unknown';
  throw error;
}

function resultOf({ id, state, result, error }: Outcome): unknown {
  if (state === 'completed' && error === undefined) return result;
  if (state === 'completed') throw new JobFailedError(state, `job ${id} is completed, but ${error}`);
  if (state === 'cancelled') throw new JobFailedError(state, `job ${id} was cancelled`);
  if (state !== 'finished') throw new JobFailedError('failed', error ?? `job ${id} has failed`);
  throw new JobFailedError(
    state,
    `job ${id} has no outcome: it was drained, aborted or lost, or its outcome is not kept any more`,
  );
}
