import { assert, nextMultipleMs, type RpcError, type Timer, type TopicLife } from '@ottla/base';
import {
  type Connection,
  classifyFailure,
  detach,
  errorOfItem,
  errorOfRpc,
  leaderOf,
  MetadataView,
  RequestFailedError,
  warnOnce,
} from '@ottla/client-core';
import { type WorkCancellation, type WorkDelivery, type WorkResponse, type WorkStart, WorkVerdict } from '@ottla/rpc';
import { confirmationMsMax, leaderCheckMs, lockCheckMs, messageCharsMax } from '../limits.ts';
import { type CheckpointSave, checkpointRefusals } from './checkpoint-saves.ts';
import { type HeldJob, jobsOf, type LockDuration, lockTimesOf } from './held-job.ts';
import { JobLedger } from './job-ledger.ts';
import { isLocked } from './job-phase.ts';
import { LeaderRefresh } from './leader-refresh.ts';
import { isNeeded, isWithinLock, keepsLock, type Outcome, type OutcomeDetails, settlementOf } from './outcome.ts';
import { OutcomeQueue } from './outcome-queue.ts';
import { WorkStream, type WorkStreamEvents } from './work-stream.ts';

/** The calls from the streams to their worker. */
export interface WorkerEvents {
  idOf(life: TopicLife, partition: number, offset: number): string;
  /** How many more jobs the worker can take. */
  credit(): number;
  delivered(jobs: readonly HeldJob[]): void;
  cancelled(records: readonly WorkCancellation[]): void;
  /** A stream or a leader has changed. The jobs of these partitions must be renewed at once. */
  locksMayBeLost(isAffected: (partition: number) => boolean): void;
  /** The node has refused an outcome or a renewal, or has not confirmed it within the lock. */
  lost(job: HeldJob, verdict: WorkVerdict): void;
  /** The node has confirmed an `accept`. */
  completed(job: HeldJob): void;
  /** A renewal was confirmed, or nothing is in flight any more. */
  progressed(): void;
  problem(error: unknown): void;
}

/**
 * The streams of a worker to the leaders of its topic. An outcome is repeated, also at another leader, until it is
 * confirmed or refused, or until the lock of its job is over.
 */
export class LeaderStreams implements WorkStreamEvents {
  /** From the newest response. */
  keepsResults = false;
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #start: WorkStart;
  readonly #events: WorkerEvents;
  readonly #streams = new Map<number, WorkStream>();
  /** By partition. */
  readonly #ledgers: JobLedger[] = [];
  readonly #outcomes = new OutcomeQueue();
  readonly #refresh = new LeaderRefresh();
  /** The leader of each partition by the last metadata; -1 if it has none. Each stream goes to one of them. */
  #leaders: readonly number[] = [];
  /** Of the topic, for all streams. Undefined until the first one is opened. */
  #life: TopicLife | undefined;
  /** When the topic was last replaced by another one of its name, if ever. */
  #topicReplacedMs: number | undefined;
  #isFlushScheduled = false;
  /** The next call of `#runDueWork`. */
  #wake: { readonly dueMs: number; readonly timer: Timer } | undefined;
  /** It changes only in this order. */
  #state: 'open' | 'stopping' | 'ending' | 'closed' = 'open';

  constructor(connection: Connection, start: WorkStart, events: WorkerEvents) {
    this.#connection = connection;
    this.#metadata = new MetadataView(connection, { allowAutoCreate: false, maxAgeMs: leaderCheckMs.usual });
    this.#start = start;
    this.#events = events;
    this.#runDueWork();
  }

  /** Whether all outcomes are confirmed or given up; after `end`, whether all streams have ended. */
  get isIdle(): boolean {
    if (this.#state === 'ending') return this.#streams.size === 0;
    const waits = [...this.#streams.values()].some(({ waitsSinceMs }) => waitsSinceMs !== undefined);
    return !waits && !this.#isFlushScheduled && this.#outcomes.isEmpty;
  }

  get isCongested(): boolean {
    return this.#outcomes.isCongested;
  }

  send(job: HeldJob, verdict: WorkVerdict, details?: OutcomeDetails): void {
    assert(keepsLock(verdict) === isLocked(job), 'the lock of a job ends with its outcome');
    this.#outcomes.add(job, verdict, details);
    this.flushSoon();
  }

  /** The lock of the job is lost, so it gets no outcome. */
  giveUp(job: HeldJob): void {
    this.#ledgerOf(job).giveUp(job);
  }

  /** Sends the outcomes and the credit of this turn. */
  flushSoon(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#connection.platform.timers.soon(() => this.#flush());
  }

  /** Asks for no further jobs. */
  stop(): void {
    assert(this.#state === 'open', 'the streams stop once');
    this.#state = 'stopping';
    this.flushSoon();
  }

  /** Leaves the group. */
  end(): void {
    assert(this.#state === 'stopping', 'a worker leaves only after it has stopped asking for jobs');
    this.#state = 'ending';
    for (const stream of [...this.#streams.values()]) stream.end();
  }

  /** Outcomes without a confirmation are reported as lost. */
  close(): void {
    this.#state = 'closed';
    this.#wake?.timer.cancel();
    for (const stream of [...this.#streams.values()]) stream.drop();
    for (const outcome of this.#outcomes.takeAll()) this.#reportLost(outcome);
  }

  received(stream: WorkStream, response: WorkResponse): void {
    this.#refresh.noteResponse();
    this.keepsResults = response.keepsResults;
    if (response.leadersChanged) this.#refreshSoon();
    for (const problem of response.problems) this.#events.problem(errorOfItem(problem, `queue ${this.#start.topic}`));
    for (const delivery of response.deliveries) {
      const idOf = (offset: number): string => this.#events.idOf(this.#life as TopicLife, delivery.partition, offset);
      const jobs = jobsOf(
        response,
        { ...delivery, idOf, life: this.#life },
        stream.lockedAtMs(response),
        this.#connection.platform,
      );
      stream.received += jobs.length;
      if (stream.isFenced(delivery.partition, delivery.leaderEpoch)) continue;
      this.#fenceOthers(stream, delivery);
      const ledger = this.#ledgerOf(delivery);
      this.#events.delivered(jobs.filter((job) => ledger.admit(job)));
    }
    for (const inquiry of response.inquiries) {
      this.#fenceOthers(stream, inquiry);
      stream.respond(this.#ledgerOf(inquiry).outcomesFor(inquiry));
    }
    if (response.cancellations.length > 0) this.#events.cancelled(response.cancellations);
    this.flushSoon();
  }

  outcomeSettled(outcome: Outcome, code: number | undefined, timing: LockDuration & { readonly sentMs: number }): void {
    const { jobs, verdict, save } = outcome;
    switch (settlementOf(outcome, code, this.#nowMs, timing.lockMs)) {
      case 'confirmed':
        for (const job of jobs) this.#confirm(job, verdict, timing);
        break;
      case 'saveEnded':
        endSave(jobs[0] as HeldJob, save as CheckpointSave, checkpointRefusals.get(code));
        break;
      case 'split':
        this.#outcomes.split(outcome);
        break;
      case 'lost':
        this.#reportLost(outcome);
        break;
      case 'notPostponed':
        this.#postponementFailed(outcome);
        break;
      case 'renewalDisabled':
        this.#stopRenewing(jobs);
        break;
      case 'repeat':
        this.#retryLater({ ...outcome, isRepeated: true });
        break;
      case 'progressDropped':
    }
  }

  #confirm(job: HeldJob, verdict: WorkVerdict, timing: LockDuration & { readonly sentMs: number }): void {
    const { lock } = job;
    if (verdict === WorkVerdict.begin) lock.isReserved = false;
    if (keepsLock(verdict)) Object.assign(lock, lockTimesOf(timing.sentMs, timing), { renewal: 'none' });
    else {
      lock.outcomeSpan?.end();
      this.#ledgerOf(job).settle(job);
      if (verdict === WorkVerdict.accept) this.#events.completed(job);
    }
  }

  #postponementFailed({ jobs, verdict }: Outcome): void {
    for (const job of jobs) {
      this.giveUp(job);
      if (this.#state === 'open' && isWithinLock(job, this.#nowMs)) job.lock.outcomeSpan?.end();
      else this.#events.lost(job, verdict);
    }
  }

  #fenceOthers(stream: WorkStream, { partition, leaderEpoch }: Pick<WorkDelivery, 'partition' | 'leaderEpoch'>): void {
    if (leaderEpoch === undefined) return;
    for (const other of this.#streams.values()) if (other !== stream) other.fence(partition, leaderEpoch);
  }

  #ledgerOf({ partition }: { readonly partition: number }): JobLedger {
    this.#ledgers[partition] ??= new JobLedger();
    return this.#ledgers[partition];
  }

  #stopRenewing(jobs: readonly HeldJob[]): void {
    for (const { lock } of jobs) lock.renewal = 'disabled';
    warnOnce(this.#connection.platform.logger, 'queue.renewal.disabled', this.#start.topic, () => ({
      queue: this.#start.topic,
      advice: `a handler loses its job after lockDuration, and its progress is not stored; to change that, run "ottla config set group ${this.#start.groupId} share.renew.acknowledge.enable=true"`,
    }));
  }

  /** `putBack` is valid only on the stream of the delivery, and a job with an outcome needs no renewal. */
  #retryLater(outcome: Outcome): void {
    const { verdict, jobs } = outcome;
    if (verdict === WorkVerdict.putBack) this.#reportLost(outcome);
    if (verdict === WorkVerdict.putBack || (keepsLock(verdict) && !jobs.some(isLocked))) return;
    this.#outcomes.retryLater(outcome);
    this.#refreshSoon();
  }

  ended(stream: WorkStream, error: RpcError | undefined): void {
    this.#streams.delete(stream.nodeId);
    if (this.#state === 'ending' || this.#state === 'closed') {
      this.#events.progressed();
      return;
    }
    if (error !== undefined) {
      const { isRetriable } = classifyFailure(error);
      this.#reportFailure(errorOfRpc(error, `work on queue ${this.#start.topic}`), isRetriable);
    }
    this.#events.locksMayBeLost((partition) => this.#leaders[partition] === stream.nodeId);
    this.#refreshSoon();
    // nginx resets a healthy stream after 1 MiB. With a pause before each new one, only 3 MiB of results would pass in a second.
    if (error !== undefined && stream.confirmedChars >= messageCharsMax) {
      this.#refresh.skipPause();
      this.#setTimer(0);
    }
  }

  get #nowMs(): number {
    return this.#connection.platform.clock.monotonicMs();
  }

  #reportFailure(error: unknown, isRetriable: boolean): void {
    if (this.#refresh.noteFailure(this.#nowMs, isRetriable)) this.#events.problem(error);
  }

  #refreshSoon(): void {
    this.#refresh.request();
    this.#setTimer(lockCheckMs);
  }

  #setTimer(ms: number): void {
    const dueMs = this.#nowMs + ms;
    if (this.#state === 'closed' || (this.#wake !== undefined && this.#wake.dueMs <= dueMs)) return;
    this.#wake?.timer.cancel();
    this.#wake = { dueMs, timer: this.#connection.platform.timers.after(ms, () => this.#runDueWork()) };
  }

  #runDueWork(): void {
    this.#wake = undefined;
    const nowMs = this.#nowMs;
    const isSilent = [...this.#streams.values()].some(
      ({ waitsSinceMs = nowMs }) => nowMs - waitsSinceMs > confirmationMsMax,
    );
    if (this.#refresh.isDue(nowMs, isSilent)) detach(this.#connection.platform.timers, this.#refreshLeaders());
    if (this.#outcomes.releaseRetries()) this.flushSoon();
    const isBusy = this.#refresh.isNeeded || !this.isIdle;
    this.#setTimer(isBusy ? lockCheckMs : nextMultipleMs(nowMs, confirmationMsMax) - nowMs);
  }

  async #refreshLeaders(): Promise<void> {
    this.#refresh.begin();
    this.#metadata.want([this.#start.topic]);
    try {
      await this.#metadata.refresh();
      if (this.#state === 'open' || this.#state === 'stopping') this.#followLeaders();
    } catch (error) {
      this.#refresh.request();
      if (this.#state === 'open') this.#reportFailure(error, true);
    }
    this.#refresh.end(this.#nowMs);
  }

  #followLeaders(): void {
    const { view } = this.#metadata;
    const { topic: name } = this.#start;
    const topic = view.topics.get(name);
    if (topic === undefined)
      throw new RequestFailedError(`topic ${name}: ${view.problems.get(name)?.message ?? 'it is unknown'}`);
    // The offsets of a deleted topic mean nothing in a new one of the same name.
    if (this.#life !== undefined && this.#life.id !== topic.life.id) {
      this.#topicReplacedMs = this.#nowMs;
      for (const stream of [...this.#streams.values()]) stream.drop();
    } else if (this.#leaders.length > 0 && topic.partitions.length > this.#leaders.length)
      // Kafka's tools and the REST API add partitions without asking what uses the topic.
      this.#connection.platform.logger.warn('queue.partitions.added', {
        queue: name,
        partitions: topic.partitions.length,
        reason:
          'keys and ids have moved to other partitions, so a new job may overtake or duplicate an unfinished one from before',
      });
    this.#life = topic.life;
    const start = { ...this.#start, lifeId: topic.life.id };
    const leaders = topic.partitions.map(({ partition }) => leaderOf(view, name, partition));
    const before = this.#leaders;
    this.#leaders = leaders.map((leader) => leader?.nodeId ?? -1);
    if (this.#leaders.includes(-1)) this.#refresh.request();
    for (const stream of [...this.#streams.values()]) if (!this.#leaders.includes(stream.nodeId)) stream.drop();
    for (const leader of leaders)
      if (leader !== undefined && !this.#streams.has(leader.nodeId))
        this.#streams.set(leader.nodeId, new WorkStream(this.#connection, leader, start, this));
    this.#events.locksMayBeLost((partition) => before[partition] !== this.#leaders[partition]);
    this.#outcomes.releaseRetries();
    this.flushSoon();
  }

  #flush(): void {
    this.#isFlushScheduled = false;
    // An ending stream takes no outcomes. They stay here, so that `close` reports them.
    if (this.#state === 'ending' || this.#state === 'closed') return;
    this.#outcomes.measure(() => [...this.#streams.values()].flatMap((stream) => stream.unconfirmedOutcomes));
    const byStream = new Map<WorkStream | undefined, Outcome[]>();
    const nowMs = this.#nowMs;
    for (const outcome of this.#outcomes.takeMessage()) {
      const { partition } = outcome.jobs[0] as HeldJob;
      const stream = this.#streams.get(this.#leaders[partition] ?? -1);
      const ofStream = byStream.getOrInsert(stream, []);
      if (this.#isStale(outcome, nowMs)) this.#reportLost(outcome);
      else if (isNeeded(outcome)) ofStream.push(outcome);
    }
    for (const outcome of byStream.get(undefined) ?? []) this.#retryLater(outcome);
    const credit = this.isCongested ? 0 : this.#events.credit();
    for (const stream of [...this.#streams.values()])
      stream.send(byStream.get(stream) ?? [], credit, this.#state !== 'open');
    // If the last outcomes were given up, no response will cause the flush that ends the congestion.
    if (this.#outcomes.hasUnsent || (this.isCongested && this.isIdle)) this.flushSoon();
    this.#events.progressed();
  }

  /** Whether the outcome could reach another job or delivery than its own. */
  #isStale({ jobs, verdict }: Outcome, nowMs: number): boolean {
    const { lock } = jobs[0] as HeldJob;
    // A new leader keeps the lock for its whole time.
    if (nowMs > lock.untilMs + lock.lockMs) return true;
    if (this.#topicReplacedMs !== undefined && lock.receivedMs < this.#topicReplacedMs) return true;
    // The job has come again with the same attempt, and the node would put back that delivery.
    return verdict === WorkVerdict.putBack && !jobs.every((job) => this.#ledgerOf(job).has(job));
  }

  #reportLost({ jobs, verdict }: Outcome): void {
    for (const job of jobs) {
      if (!keepsLock(verdict)) this.giveUp(job);
      this.#events.lost(job, keepsLock(verdict) ? WorkVerdict.renew : verdict);
    }
  }
}

function endSave({ lock }: HeldJob, save: CheckpointSave, refusal: string | undefined): void {
  if (refusal === undefined) lock.saves?.confirm(save);
  else lock.saves?.refuse(save, refusal);
}
