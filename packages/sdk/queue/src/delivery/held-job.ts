import { messageOf, type TopicLife } from '@ottla/base';
import { type ClientPlatform, InvalidStateError, missingCodecOf, type TracedSpan } from '@ottla/client-core';
import {
  type BatchRecord,
  batchCrc,
  batchEndOffset,
  computeBatchCrc,
  forEachBatch,
  RecordCursor,
  recordAt,
} from '@ottla/record-batch';
import type { JobFailedAttempt, WorkDelivery, WorkResponse, WorkState, WorkVerdict } from '@ottla/rpc';
import { type Job, type Priority, priorities } from '../job.ts';
import { renewalAfter } from '../limits.ts';
import { jobHeaders, numberIn, priorityRankOf } from '../records/job-headers.ts';
import type { CheckpointSaves } from './checkpoint-saves.ts';
import type { JobPhase } from './job-phase.ts';

const ignore = (): void => undefined;
const notStarted = (): Promise<void> => Promise.reject(new InvalidStateError('the handler of the job has not started'));
const decoder = new TextDecoder();

/** An attempt that this worker holds. Its handler gets it as the `Job`. */
export class HeldJob implements Job<unknown, unknown> {
  /** An own property, so that `{ ...job }` has it. The controller is created at the first use, because most handlers never ask for it. */
  static readonly #signalProperty: PropertyDescriptor = {
    enumerable: true,
    get(this: HeldJob): AbortSignal {
      this.#controller ??= new AbortController();
      return this.#controller.signal;
    },
  };

  readonly id: string;
  readonly customId: string | undefined;
  readonly name: string | undefined;
  /** Set by the worker when the handler begins. */
  progress: Job['progress'] = ignore;
  saveCheckpoint: Job['saveCheckpoint'] = notStarted;
  checkpoint: unknown;
  data: unknown;
  key: unknown;
  readonly partition: number;
  readonly offset: number;
  readonly attempt: number;
  readonly stalls: number;
  readonly isLastAttempt: boolean;
  isDead = false;
  isWorkerClosing = false;
  readonly priority: Priority;
  readonly timestamp: number;
  readonly headers: Readonly<Record<string, string>>;
  declare readonly signal: AbortSignal;
  #controller: AbortController | undefined;
  readonly #lock: JobLock;
  readonly #rank: number;

  constructor(delivery: { id: string; partition: number; offset: number; attempt: number }, lock: JobLock) {
    this.partition = delivery.partition;
    this.offset = delivery.offset;
    this.attempt = delivery.attempt;
    this.id = delivery.id;
    this.timestamp = lock.record?.timestampMs ?? -1;
    this.headers = textsOf(lock.record?.headers ?? []);
    this.customId = this.headers[jobHeaders.customId];
    this.name = this.headers[jobHeaders.name] ?? this.headers['ottla-schedule'];
    this.stalls = lock.state?.stalls ?? 0;
    this.isLastAttempt =
      hasTooManyStalls(lock) ||
      delivery.attempt >=
        (numberIn(lock.group.readsOptions ? this.options : {}, jobHeaders.attempts, 255) ?? lock.group.attemptsMax);
    this.#lock = lock;
    this.#rank = priorityRankOf(this.options);
    this.priority = priorities[this.#rank] as Priority;
    Object.defineProperty(this, 'signal', HeldJob.#signalProperty);
  }

  /** For the worker. It is no own property, so that a job can be logged and compared. */
  get lock(): JobLock {
    return this.#lock;
  }

  /** The headers whose options apply. Those of a dead letter are the options of its job. */
  get options(): Readonly<Record<string, string>> {
    return '__dlq.errors.topic' in this.headers ? {} : this.headers;
  }

  /** Jobs with a lower one begin first. */
  get rank(): number {
    return this.#rank;
  }

  abort(reason: Error): void {
    this.#controller ??= new AbortController();
    this.#controller.abort(reason);
  }
}

/** A job beyond `maxStalls` is delivered once more, only so that a worker can report its failure. No handler starts. */
export function hasTooManyStalls({ state, group }: JobLock): boolean {
  return state?.hasStalled === true && state.stalls > (group.stallsMax ?? Infinity);
}

/** With `maxStalls`, an interrupted job may run again whatever its attempts are. */
export function hasOneAttempt({ attempt, isLastAttempt, lock }: HeldJob): boolean {
  return attempt === 1 && isLastAttempt && (lock.group.stallsMax ?? 0) === 0;
}

function textsOf(headers: BatchRecord['headers']): Record<string, string> {
  if (headers.length === 0) return {};
  return Object.fromEntries(headers.map(({ key, value }) => [key, decoder.decode(value ?? undefined)]));
}

/** What the worker knows about the lock of a job. */
export interface JobLock extends LockTimes {
  /** Undefined if the offset has no record, or if its batch is unreadable. */
  readonly record: BatchRecord | undefined;
  /** Why its batch is unreadable. */
  readonly fault: string | undefined;
  /** The batch is healthy, but this process cannot load its codec. */
  isCodecMissing?: boolean;
  readonly receivedMs: number;
  /** Since when the job waits for a handler: its delivery, or the confirmation of a renewal that it needed first. */
  readyMs: number;
  /** The rules at the time of the delivery. */
  readonly group: Pick<
    WorkResponse,
    'attemptsMax' | 'readsOptions' | 'keepsResults' | 'retentionMs' | 'knowsWorkers' | 'stallsMax' | 'prefetchMax'
  >;
  /** The incarnation of the topic from which the job comes. */
  readonly life?: TopicLife | undefined;
  /** Set if the job has stalled or has a checkpoint. */
  state?: WorkState | undefined;
  /** Set by the first `saveCheckpoint`. */
  saves?: CheckpointSaves;
  /** The attempt has saved another checkpoint than the one that it got, or has run a step. */
  hasAdvanced?: boolean;
  /** At the time of the delivery, other jobs were waiting for the end of one of its jobs. */
  readonly holdsUpOthers: boolean;
  /** The JSON of the last progress. Earlier ones are not sent any more. */
  progress?: string;
  /** The earlier attempts, if the node has sent them. */
  failures?: readonly JobFailedAttempt[] | undefined;
  /** The job ends as cancelled, whatever its outcome is. */
  isCancelled?: boolean;
  /** 'disabled': the group allows no renewal, so the lock ends at `untilMs`. */
  renewal: 'none' | 'sent' | 'disabled';
  /** No handler may start until the node has confirmed `begin`. */
  isReserved: boolean;
  phase: JobPhase;
  /** From `complete` or `fail` in a batch. It also applies if a timeout or `close` interrupts the batch. */
  ownOutcome?: HandlerOutcome;
  /** The handler's return value, for `onCompleted`. */
  result?: unknown;
  /** Set by the handler of a job with steps, which then returns. To a trace, a wait must not look like a failure. */
  waitMs?: number;
  /** Set if the outcome is `postpone`. */
  postponedMs?: number;
  /** Set when a traced handler begins. */
  startOutcomeSpan?: (verdict: WorkVerdict) => TracedSpan;
  /** Open until the outcome is confirmed or given up. */
  outcomeSpan?: TracedSpan;
}

/** The times are on the monotonic clock. */
interface LockTimes {
  lockMs: number;
  renewAtMs: number;
  /** A little before the end of the lock on the node. */
  untilMs: number;
}

export type LockDuration = Pick<WorkResponse, 'lockMs' | 'lockGraceMs'>;

/**
 * For a lock that the node has begun at this time or later. A handler may block the event loop just before the next renewal, and
 * the first half of the grace period covers the time until then. The second half is a margin for late timers; without a grace
 * period, that is a tenth of the lock.
 */
export function lockTimesOf(fromMs: number, { lockMs, lockGraceMs = 0 }: LockDuration): LockTimes {
  return {
    lockMs,
    renewAtMs: fromMs + Math.max(renewalAfter.msMin, renewalAfter.share * lockMs),
    untilMs: fromMs + (lockGraceMs > 0 ? lockMs + lockGraceMs / 2 : 0.9 * lockMs),
  };
}

/** One job for each acquired offset. */
export function jobsOf(
  response: WorkResponse,
  delivery: WorkDelivery & { readonly idOf: (offset: number) => string; readonly life?: TopicLife | undefined },
  lockedAtMs: number,
  platform: ClientPlatform,
): HeldJob[] {
  const { attemptsMax, readsOptions, keepsResults, retentionMs, knowsWorkers, stallsMax, prefetchMax } = response;
  const { partition, batches, ranges, failures, states, idOf, life, holdsUpOthers = false } = delivery;
  const receivedMs = platform.clock.monotonicMs();
  const { lockMs, renewAtMs, untilMs } = lockTimesOf(lockedAtMs, response);
  const group = { attemptsMax, readsOptions, keepsResults, retentionMs, knowsWorkers, stallsMax, prefetchMax };
  const jobs: HeldJob[] = [];
  let rangeIndex = 0;
  let nextState = 0;
  let next = ranges[0]?.startOffset ?? Infinity;
  const add = (record: BatchRecord | undefined, fault?: string, isCodecMissing = false): void => {
    const { attempt = 0, endOffset = 0, isReserved = false } = ranges[rangeIndex] ?? {};
    const lock: JobLock = {
      record,
      fault,
      receivedMs,
      readyMs: receivedMs,
      group,
      life,
      holdsUpOthers,
      lockMs,
      renewAtMs,
      untilMs,
      renewal: 'none',
      isReserved,
      phase: 'waiting',
    };
    if (isCodecMissing) lock.isCodecMissing = true;
    if (nextState < states.length && states[nextState]?.offset === next) lock.state = states[nextState++];
    if (attempt > 1) lock.failures = failures.find(({ offset }) => offset === next)?.attempts;
    jobs.push(new HeldJob({ id: idOf(next), partition, offset: next, attempt }, lock));
    next = next + 1 < endOffset ? next + 1 : (ranges[++rangeIndex]?.startOffset ?? Infinity);
  };
  forEachBatch(batches, (at) => {
    try {
      if (computeBatchCrc(batches, at, platform.crc32c) !== batchCrc(batches, at))
        throw new Error('its checksum is wrong');
      for (const cursor = new RecordCursor(batches, at, platform); next < Infinity && cursor.next();) {
        while (next < cursor.offset) add(undefined);
        if (next === cursor.offset) add(recordAt(cursor));
      }
      while (next < batchEndOffset(batches, at)) add(undefined);
    } catch (error) {
      const missing = missingCodecOf(error);
      const fault = missing
        ? `this worker cannot open the batch of the job: ${missing.message}`
        : `the batch of the job cannot be read: ${messageOf(error)}`;
      while (next < batchEndOffset(batches, at)) add(undefined, fault, missing !== undefined);
    }
  });
  while (next < Infinity) add(undefined, 'the batch of the job is incomplete');
  return jobs;
}

export type HandlerOutcome = { readonly result: unknown } | { readonly error: unknown };
