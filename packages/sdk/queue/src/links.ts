import { ErrorCode, errorByCode, type RpcError, type Timer } from '@ottla/base';
import {
  type Connection,
  errorOfItem,
  errorOfRpc,
  leaderOf,
  MetadataView,
  RequestFailedError,
} from '@ottla/client-core';
import { type WorkResponse, type WorkStart, WorkVerdict } from '@ottla/rpc';
import { type HeldJob, jobsOf, lockEndMs } from './held-job.ts';
import { Lane, type LaneEvents, type Outcome } from './lane.ts';
import { confirmationMsMax, leaderCheckMs, lockCheckMs, outcomesPerMessageMax } from './limits.ts';

/** The worker, as its links see it. */
export interface LinkEvents {
  /** How many more jobs the worker can take. */
  room(): number;
  delivered(jobs: readonly HeldJob[]): void;
  /** A stream or a leader has changed. The jobs of these partitions must be renewed at once. */
  doubted(isAffected: (partition: number) => boolean): void;
  /** The node has refused an outcome or a renewal, or has not confirmed it within the lock. */
  lost(job: HeldJob, verdict: WorkVerdict): void;
  /** A renewal was confirmed, or nothing is in flight any more. */
  progressed(): void;
  problem(error: unknown): void;
}

/**
 * The streams of a worker to the leaders of its topic. An outcome is repeated, also at another leader, until it is
 * confirmed or refused, or until the lock of its job is over.
 */
export class Links implements LaneEvents {
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #start: WorkStart;
  readonly #events: LinkEvents;
  readonly #lanes = new Map<number, Lane>();
  #outbox: Outcome[] = [];
  /** Outcomes that are sent again after a pause. */
  #failed: Outcome[] = [];
  /** The leader of each partition at the last look. */
  #leaders: readonly number[] = [];
  #topicId: string | undefined;
  /** When the topic was replaced by another one of its name. */
  #otherTopicMs = -Infinity;
  #lookedMs = -Infinity;
  #checkMs = Infinity;
  /** Since when streams or looks have failed; Infinity while all is well. */
  #troubledSinceMs = Infinity;
  #wantsLook = true;
  #isLooking = false;
  #flushesSoon = false;
  #timer: Timer | undefined;
  #state: 'open' | 'stopping' | 'ending' | 'closed' = 'open';

  constructor(connection: Connection, start: WorkStart, events: LinkEvents) {
    this.#connection = connection;
    this.#metadata = new MetadataView(connection, { allowAutoCreate: false, maxAgeMs: leaderCheckMs.usual });
    this.#start = start;
    this.#events = events;
    this.#check();
  }

  /** Whether all outcomes are confirmed or given up; after `end`, whether all streams have ended. */
  get isQuiet(): boolean {
    if (this.#state === 'ending') return this.#lanes.size === 0;
    const waits = [...this.#lanes.values()].some(({ waitsSinceMs }) => waitsSinceMs < Infinity);
    return !waits && !this.#flushesSoon && this.#outbox.length + this.#failed.length === 0;
  }

  say(job: HeldJob, verdict: WorkVerdict, reason = ''): void {
    const last = this.#outbox[this.#outbox.length - 1];
    const previous = last?.jobs[last.jobs.length - 1];
    const follows =
      previous?.offset === job.offset - 1 && previous.partition === job.partition && previous.attempt === job.attempt;
    if (follows && last?.verdict === verdict && last.reason === reason && last.isAlone !== true) last.jobs.push(job);
    else this.#outbox.push({ jobs: [job], verdict, reason });
    this.flushSoon();
  }

  /** Sends the outcomes and the room of this turn. */
  flushSoon(): void {
    if (this.#flushesSoon) return;
    this.#flushesSoon = true;
    this.#connection.platform.timers.soon(() => this.#flush());
  }

  /** Asks for no further jobs. */
  stop(): void {
    this.#state = 'stopping';
    this.flushSoon();
  }

  /** Leaves the group. */
  end(): void {
    this.#state = 'ending';
    for (const lane of [...this.#lanes.values()]) lane.end();
  }

  /** Outcomes without a confirmation are reported as lost. */
  close(): void {
    this.#state = 'closed';
    this.#timer?.cancel();
    for (const lane of [...this.#lanes.values()]) lane.drop();
    for (const outcome of [...this.#outbox.splice(0), ...this.#failed.splice(0)]) this.#lose(outcome);
  }

  received(lane: Lane, response: WorkResponse): void {
    this.#troubledSinceMs = Infinity;
    if (response.leadersChanged) this.#lookSoon();
    for (const problem of response.problems) this.#events.problem(errorOfItem(problem, `queue ${this.#start.topic}`));
    for (const delivery of response.deliveries) {
      const jobs = jobsOf(response, delivery, lane.lockedAtMs(response), this.#connection.platform);
      lane.received += jobs.length;
      this.#events.delivered(jobs);
    }
    this.flushSoon();
  }

  answered(outcome: Outcome, code: number | undefined, { sentMs, lockMs }: { sentMs: number; lockMs: number }): void {
    const { jobs, verdict } = outcome;
    if (code === ErrorCode.NONE) {
      if (verdict !== WorkVerdict.renew) return;
      for (const { lock } of jobs) Object.assign(lock, { lockMs, untilMs: lockEndMs(sentMs, lockMs), renewal: 'none' });
    } else if (code === ErrorCode.INVALID_RECORD_STATE) {
      // One job that is over must not take its neighbours along.
      if (jobs.length === 1) this.#lose(outcome);
      else for (const job of jobs) this.#outbox.push({ ...outcome, jobs: [job], isAlone: true });
    } else if (verdict !== WorkVerdict.putBack) {
      // If a job was put back, another worker may hold it with the same attempt. So that is never repeated.
      this.#failed.push(outcome);
      this.#lookSoon();
    }
  }

  ended(lane: Lane, error: RpcError | undefined): void {
    this.#lanes.delete(lane.nodeId);
    if (this.#state === 'ending' || this.#state === 'closed') {
      this.#events.progressed();
      return;
    }
    if (error !== undefined) {
      const mayPass =
        error.kafkaCode === undefined ? error.code !== 'unimplemented' : errorByCode(error.kafkaCode)?.retriable;
      this.#trouble(errorOfRpc(error, `work on queue ${this.#start.topic}`), mayPass === true);
    }
    this.#events.doubted((partition) => this.#leaders[partition] === lane.nodeId);
    this.#lookSoon();
  }

  get #nowMs(): number {
    return this.#connection.platform.clock.monotonicMs();
  }

  /** Restarts and elections are reported only if they last. */
  #trouble(error: unknown, mayPass: boolean): void {
    this.#troubledSinceMs = Math.min(this.#troubledSinceMs, this.#nowMs);
    if (mayPass && this.#nowMs - this.#troubledSinceMs < leaderCheckMs.usual) return;
    this.#troubledSinceMs = this.#nowMs;
    this.#lookedMs = mayPass ? this.#lookedMs : this.#nowMs + leaderCheckMs.usual;
    this.#events.problem(error);
  }

  #lookSoon(): void {
    this.#wantsLook = true;
    this.#checkIn(lockCheckMs);
  }

  #checkIn(ms: number): void {
    if (this.#state === 'closed' || this.#checkMs <= this.#nowMs + ms) return;
    this.#timer?.cancel();
    this.#checkMs = this.#nowMs + ms;
    this.#timer = this.#connection.platform.timers.after(ms, () => this.#check());
  }

  #check(): void {
    this.#checkMs = Infinity;
    const nowMs = this.#nowMs;
    const isSilent = [...this.#lanes.values()].some(({ waitsSinceMs }) => nowMs - waitsSinceMs > confirmationMsMax);
    const pauseMs = this.#wantsLook || isSilent ? leaderCheckMs.troubled : leaderCheckMs.usual;
    if (nowMs - this.#lookedMs >= pauseMs && !this.#isLooking) void this.#look();
    if (this.#failed.length > 0) {
      this.#outbox = [...this.#failed.splice(0), ...this.#outbox];
      this.flushSoon();
    }
    this.#checkIn(this.#wantsLook || !this.isQuiet ? lockCheckMs : confirmationMsMax);
  }

  async #look(): Promise<void> {
    const { topic } = this.#start;
    this.#isLooking = true;
    this.#wantsLook = false;
    this.#metadata.want([topic]);
    try {
      await this.#metadata.refresh();
      if (this.#state === 'open' || this.#state === 'stopping') this.#followLeaders();
    } catch (error) {
      this.#wantsLook = true;
      if (this.#state === 'open') this.#trouble(error, true);
    }
    this.#lookedMs = Math.max(this.#lookedMs, this.#nowMs);
    this.#isLooking = false;
  }

  #followLeaders(): void {
    const { view } = this.#metadata;
    const { topic: name } = this.#start;
    const topic = view.topics.get(name);
    if (topic === undefined)
      throw new RequestFailedError(`topic ${name}: ${view.problems.get(name)?.message ?? 'it is unknown'}`);
    // The offsets of a deleted topic mean nothing in a new one of the same name.
    if (this.#topicId !== undefined && this.#topicId !== topic.topicId) this.#otherTopicMs = this.#nowMs;
    this.#topicId = topic.topicId;
    const leaders = topic.partitions.map(({ partition }) => leaderOf(view, name, partition));
    const before = this.#leaders;
    this.#leaders = leaders.map((leader) => leader?.nodeId ?? -1);
    this.#wantsLook ||= this.#leaders.includes(-1);
    for (const lane of [...this.#lanes.values()]) if (!this.#leaders.includes(lane.nodeId)) lane.drop();
    for (const leader of leaders)
      if (leader !== undefined && !this.#lanes.has(leader.nodeId))
        this.#lanes.set(leader.nodeId, new Lane(this.#connection, leader, this.#start, this));
    this.#events.doubted((partition) => before[partition] !== this.#leaders[partition]);
    this.flushSoon();
  }

  #flush(): void {
    this.#flushesSoon = false;
    if (this.#state === 'closed') return;
    const byLane = new Map<Lane | undefined, Outcome[]>();
    const nowMs = this.#nowMs;
    for (const outcome of this.#outbox.splice(0, outcomesPerMessageMax)) {
      const { partition, lock } = outcome.jobs[0] as HeldJob;
      const lane = this.#lanes.get(this.#leaders[partition] ?? -1);
      const ofLane = byLane.get(lane) ?? [];
      // A new leader keeps the lock for its whole time.
      if (nowMs > lock.untilMs + lock.lockMs || lock.receivedMs < this.#otherTopicMs) this.#lose(outcome);
      else if (outcome.verdict !== WorkVerdict.renew || outcome.jobs.some((job) => !job.lock.isOver))
        ofLane.push(outcome);
      byLane.set(lane, ofLane);
    }
    for (const outcome of byLane.get(undefined) ?? []) this.answered(outcome, undefined, { sentMs: nowMs, lockMs: 0 });
    const room = this.#events.room();
    for (const lane of [...this.#lanes.values()]) lane.send(byLane.get(lane) ?? [], room, this.#state !== 'open');
    if (this.#outbox.length > 0) this.flushSoon();
    this.#events.progressed();
  }

  #lose({ jobs, verdict }: Outcome): void {
    for (const job of jobs) this.#events.lost(job, verdict);
  }
}
