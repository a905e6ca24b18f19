/**
 * `Queues.Work`: delivers records while the worker has credit, and confirms its outcomes. The node sends the worker's
 * heartbeats to the coordinator.
 */
import {
  describeError,
  ErrorCode,
  joined,
  outcome,
  type ProtocolOutcome,
  type RpcServerHandler,
  type RpcStream,
  type RpcStreamHandler,
  releaseAll,
  type Timer,
  type TopicId,
} from '@ottla/base';
import type { Caller } from '@ottla/login';
import { ConfigResourceType, configOf, topicByName } from '@ottla/metadata-core';
import {
  queuesService,
  type WorkInquiry,
  type WorkOutcome,
  type WorkRange,
  type WorkRequest,
  type WorkResponse,
  type WorkStart,
} from '@ottla/rpc';
import {
  isUnreadable,
  lifeProblem,
  type QueueSession,
  type SessionPartition,
  type Taken,
  type Verdict,
} from '@ottla/services';
import { giveUpCall } from '../guarded.ts';
import {
  fairPrefetch,
  workerIdMax,
  workFailuresMax,
  workInquiryMs,
  workOutcomesMax,
  workProblemMs,
  workRetryMs,
} from '../limits.ts';
import { callerOf, type GrpcListenerParts } from '../listener-parts.ts';
import { failureOf } from '../proto-values.ts';
import { costOfFetched, costOfRequest, fetchableBytes } from '../quota-costs.ts';
import { ReadingGate } from '../reading-gate.ts';

/** By the numbers of `WorkVerdict`. */
const verdicts: readonly (Verdict | undefined)[] = [
  undefined,
  'accept',
  'retry',
  'reject',
  'renew',
  'putBack',
  'gap',
  'release',
  'postpone',
  'begin',
  'checkpoint',
];
const encoder = new TextEncoder();

export function workStream(parts: GrpcListenerParts): RpcServerHandler<WorkRequest, WorkResponse> {
  return (stream, info) => new WorkCall(parts, stream, callerOf(parts, info));
}

interface Started extends WorkStart {
  readonly topicId: TopicId;
  readonly session: QueueSession;
  readonly atMs: number;
  readonly unfollow: () => void;
}

class WorkCall implements RpcStreamHandler<WorkRequest> {
  readonly #parts: GrpcListenerParts;
  readonly #stream: RpcStream<WorkResponse>;
  readonly #caller: Caller;
  readonly #gate: ReadingGate;
  #started: Started | undefined;
  #partitions: readonly SessionPartition[] = [];
  /** The leaders of the topic's partitions, joined into a string to detect a change. */
  #leaders: string | undefined;
  /** Whether the last response told the worker that the queue keeps results. */
  #keepsResults = false;
  #retentionMs: number | undefined;
  #recordsMax = 0;
  #sentRecords = 0;
  #lastProblemReportMs = -Infinity;
  /** Resolves when the confirmations so far are sent. */
  #confirmed: Promise<void> = Promise.resolve();
  #heartbeat: Timer | undefined;
  #inquiryTimer: Timer | undefined;
  #isMember = false;
  /** A delivery is on its way, or the stream pauses after an error or because of a quota. */
  #isTaking = false;
  /** While `#isTaking`: the locks of that delivery did not begin before this time. */
  #takeBeganMs = 0;
  #isOver = false;
  readonly #tellCancelled = (partition: number, offsets: readonly number[]): void => {
    if (!this.#isOver) this.#write({ cancellations: offsets.map((offset) => ({ partition, offset })) });
  };

  constructor(parts: GrpcListenerParts, stream: RpcStream<WorkResponse>, caller: Caller) {
    this.#parts = parts;
    this.#stream = stream;
    this.#caller = caller;
    this.#gate = new ReadingGate(stream, parts);
  }

  message({ start, recordsMax, outcomes, stops }: WorkRequest): void {
    if (this.#isOver) return;
    const problem = this.#started === undefined ? this.#start(start) : undefined;
    if (problem !== undefined || outcomes.length > workOutcomesMax) {
      this.#abort(problem ?? outcome(ErrorCode.INVALID_REQUEST, `A message has at most ${workOutcomesMax} outcomes.`));
      return;
    }
    this.#gate.throttle(costOfRequest(this.#parts, this.#caller));
    this.#recordsMax = recordsMax;
    if (outcomes.length > 0 || stops) this.#confirm(outcomes, stops);
    this.#take();
  }

  drained(): void {
    this.#gate.drained();
    this.#take();
  }

  ended(): void {
    const left = this.#end('closed');
    this.#run(Promise.all([this.#confirmed, left]).then(() => this.#stream.end()));
  }

  /** The node stops, or the token has expired. After a stop, the worker keeps its records and continues at the next leader. */
  closing(): void {
    // After the expiry of a token, this node still leads, and the worker returns as after a lost connection.
    const hasExpired = this.#parts.admission.authenticator.endOf(this.#caller.principal) !== undefined;
    void this.#end(hasExpired ? 'lost' : 'kept');
    const failure = failureOf(ErrorCode.NOT_LEADER_OR_FOLLOWER, 'The node is stopping.');
    this.#run(this.#confirmed.then(() => this.#stream.abort(failure)));
  }

  failed(): void {
    void this.#end('lost');
  }

  get #nowMs(): number {
    return Math.ceil(this.#parts.platform.clock.monotonicMs());
  }

  /** Handles the first message: checks the worker and its queue, opens its session, and sends its first heartbeat to the group. */
  #start(start: WorkStart | undefined): ProtocolOutcome | undefined {
    if (start === undefined) return outcome(ErrorCode.INVALID_REQUEST, 'The first message must have `start`.');
    const { groupId, topic: name, requiredConfigs, workerId } = start;
    if (workerId !== undefined && (workerId < 1 || workerId > workerIdMax))
      return outcome(ErrorCode.INVALID_REQUEST, `The id of a worker must be from 1 to ${workerIdMax}.`);
    const { services, metadata } = this.#parts;
    const refusal =
      services.queues.groups.admitWorker(this.#caller, groupId, name) ??
      lifeProblem(metadata.image(), name, start.lifeId);
    if (refusal !== undefined) return refusal;
    const topic = topicByName(metadata.image(), name);
    if (topic === undefined) return outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${name}.`);
    const configs = configOf(metadata.image(), { type: ConfigResourceType.group, name: groupId });
    const missing = requiredConfigs.filter((config) => !configs.has(config));
    if (missing.length > 0) return unconfigured(groupId, missing);
    services.queues.keepDeadLettersOf(groupId);
    const session = services.queues.openSession(groupId);
    const { workerName, wantsGrace, knowsStalls } = start;
    session.identify(this.#caller, { name: workerName, hasGrace: wantsGrace, id: workerId, knowsStalls });
    session.changed = () => this.#take();
    this.#started = {
      ...start,
      topicId: topic.id,
      atMs: this.#nowMs,
      session,
      unfollow: services.queues.onChange(() => this.#followMetadata()),
    };
    this.#followMetadata();
    this.#run(this.#sendHeartbeat(this.#started));
    return undefined;
  }

  #followMetadata(): void {
    if (this.#started === undefined || this.#isOver) return;
    const { topicId, topic: name, groupId } = this.#started;
    const { metadata, services } = this.#parts;
    const leaders = metadata
      .image()
      .topics.get(topicId)
      ?.partitions.map(({ leader }) => leader);
    if (leaders === undefined) {
      this.#abort(outcome(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} was deleted.`));
      return;
    }
    this.#retentionMs = services.queues.retentionMsOf(name);
    const { nodeId } = metadata.quorum.local();
    this.#partitions = leaders.flatMap((leader, partition) => (leader === nodeId ? [{ topicId, partition }] : []));
    if (this.#isMember && this.#leaders !== leaders.join()) this.#write({ leadersChanged: true });
    this.#leaders = leaders.join();
    // Tell the worker at once that the queue now keeps results, or it would omit those of the jobs that it holds.
    if (this.#isMember && !this.#keepsResults && services.queues.rulesOf(groupId).resultsMs > 0) this.#write({});
    this.#take();
  }

  /** Reports the worker to the coordinator. Deliveries start after the first success; later retriable failures do not stop them. */
  async #sendHeartbeat(started: Started): Promise<void> {
    const { services } = this.#parts;
    const result = await services.queues.groups.report(this.#caller, started, false);
    if (this.#isOver) return;
    const isGood = result.code === ErrorCode.NONE;
    if (!isGood && !describeError(result.code).retriable) {
      this.#abort(result);
      return;
    }
    if (isGood && !this.#isMember) {
      this.#isMember = true;
      // Inquire at once: a proxy that limits the size of streams may end each one before its first periodic inquiry.
      this.#write({ nodeMs: started.atMs, inquiries: this.#inquiries(false) });
      this.#take();
    }
    const problem = services.queues.activeLimitProblem(started.groupId, started.topicId);
    if (this.#isMember && problem !== undefined) this.#write({ problems: [problem] });
    const waitMs = isGood ? services.queues.rulesOf(started.groupId).heartbeatMs : workRetryMs;
    this.#heartbeat = services.queues.sharedTimers.aligned(waitMs, () => this.#run(this.#sendHeartbeat(started)));
  }

  /** Applies the outcomes of one message, and confirms them with a code for each. Confirmations keep the order of the messages. */
  #confirm(outcomes: readonly WorkOutcome[], stops: boolean): void {
    const { session, topicId } = this.#started as Started;
    const codes = outcomes.map(
      async ({
        partition,
        startOffset,
        endOffset,
        attempt,
        verdict: number,
        reason,
        stack,
        delayMs,
        value,
        lockedBeforeMs,
      }) => {
        const verdict = verdicts[number];
        if (verdict === undefined || startOffset >= endOffset) return ErrorCode.INVALID_REQUEST;
        const one = {
          startOffset,
          endOffset,
          verdict,
          deliveries: attempt,
          delayMs,
          value,
          stack,
          lockedBeforeMs,
          reason: reason === '' ? undefined : encoder.encode(reason),
        };
        return (await session.acknowledge(this.#caller, { topicId, partition }, [one])).error;
      },
    );
    const nodeMs = this.#nowMs;
    this.#gate.entered(0);
    this.#confirmed = Promise.all([Promise.all(codes), this.#confirmed]).then(([all]) => {
      // A worker that stops cannot be asked later.
      const inquiries = stops ? this.#inquiries(true) : [];
      this.#gate.responded(0, this.#write({ confirmation: { codes: all }, nodeMs, inquiries }));
    });
    this.#run(this.#confirmed);
  }

  /** Schedules an inquiry: asks the worker whether it has the records that are locked for it, because a delivery may have been lost. */
  #inquireSoon(): void {
    if (this.#inquiryTimer !== undefined || this.#isOver || !this.#isMember) return;
    this.#inquiryTimer = this.#parts.services.queues.sharedTimers.aligned(workInquiryMs, () => {
      this.#inquiryTimer = undefined;
      this.#started?.session.putBackOverdue();
      const inquiries = this.#gate.isWritable ? this.#inquiries(false) : [];
      if (inquiries.length > 0) this.#write({ inquiries });
    });
  }

  #inquiries(stops: boolean): WorkInquiry[] {
    const unsentSinceMs = this.#isTaking ? this.#takeBeganMs : Infinity;
    return (this.#started as Started).session
      .inquiries(this.#caller, this.#partitions, { stops, unsentSinceMs })
      .map((inquiry) => ({ ...inquiry, ranges: workRangesOf(inquiry.ranges) }));
  }

  /** Acquires and delivers records while the worker has room for more, one request at a time. It pauses if a quota is exceeded. */
  #take(): void {
    this.#inquireSoon();
    // A cancellation must not overtake the delivery of its record.
    if (!this.#isTaking) this.#started?.session.takeCancelled(this.#tellCancelled);
    const recordsMax = this.#recordsMax - this.#sentRecords;
    if (this.#isTaking || this.#isOver || !this.#isMember || recordsMax <= 0 || !this.#gate.isWritable) return;
    const { session } = this.#started as Started;
    let pauseMs = costOfFetched(this.#parts, this.#caller, 0);
    const mayGive = (bytes: number): boolean => {
      pauseMs = costOfFetched(this.#parts, this.#caller, bytes);
      return pauseMs === 0;
    };
    const request = {
      partitions: this.#partitions,
      recordsMax,
      bytesMax: fetchableBytes(this.#parts, this.#caller),
      mayGive,
      sharesWithIdle: true,
    };
    this.#takeBeganMs = this.#parts.platform.clock.monotonicMs();
    const taking = pauseMs > 0 ? Promise.resolve(undefined) : session.take(this.#caller, request);
    if (taking === undefined) return;
    this.#isTaking = true;
    const again = (): void => {
      this.#isTaking = false;
      this.#take();
    };
    this.#run(
      taking.then((taken) => {
        if (taken !== undefined && this.#deliver(session, taken)) again();
        else this.#parts.platform.timers.after(pauseMs || workRetryMs, again);
      }),
    );
  }

  /** Sends the records, and returns whether there were any. Partitions with errors are tried again, or have moved to another node. */
  #deliver(session: QueueSession, taken: Taken): boolean {
    this.#reportProblems(taken);
    const found = taken.deliveries.filter(({ ranges }) => ranges.length > 0);
    if (this.#isOver || found.length === 0 || this.#sentRecords >= this.#recordsMax) {
      session.putBack(taken);
      return found.length > 0;
    }
    const bufferRefs = [...taken.bufferRefs];
    let failuresLeft = workFailuresMax;
    const deliveries = found.map((delivery) => {
      const { partition, batches, ranges, leaderEpoch, holdsUpOthers, states = [] } = delivery;
      const failures = session.failuresOf(delivery, failuresLeft);
      failuresLeft -= failures.length;
      const { bytes, bufferRef } = joined(
        this.#parts.platform.buffers,
        batches,
        batches.reduce((sum, { length }) => sum + length, 0),
      );
      if (bufferRef !== undefined) bufferRefs.push(bufferRef);
      for (const { startOffset, endOffset } of ranges) this.#sentRecords += endOffset - startOffset;
      return {
        partition,
        batches: bytes,
        failures,
        states,
        ranges: workRangesOf(ranges),
        leaderEpoch,
        holdsUpOthers,
      };
    });
    this.#parts.metrics.sent(taken.bytes);
    this.#write({ deliveries, nodeMs: Math.floor(taken.lockedAtMs) }, () => {
      releaseAll(bufferRefs);
      this.#parts.admission.responseMemory.give(taken.bytes);
    });
    return true;
  }

  #reportProblems({ deliveries }: Taken): void {
    const failed = deliveries.filter(({ error }) => isUnreadable(error));
    if (failed.length === 0 || this.#isOver || this.#nowMs < this.#lastProblemReportMs + workProblemMs) return;
    this.#lastProblemReportMs = this.#nowMs;
    const { nodeId } = this.#parts.metadata.quorum.local();
    const problems = failed.map(({ partition, error: code }) => ({
      code,
      message: `Node ${nodeId} cannot read partition ${partition}, so its jobs wait. The log of that node has the cause.`,
    }));
    this.#write({ problems });
  }

  #write(response: Partial<WorkResponse>, released?: () => void): boolean {
    const rules = this.#parts.services.queues.rulesOf(this.#started?.groupId ?? '');
    const { lockMs, lockGraceMs, deliveriesMax, readsOptions, resultsMs, storesWorkers, stallsMax } = rules;
    this.#keepsResults = resultsMs > 0;
    const isWritable = this.#stream.write(
      {
        lockMs,
        lockGraceMs: this.#started?.wantsGrace === true ? lockGraceMs : undefined,
        cancellations: [],
        inquiries: [],
        knowsWorkers: storesWorkers,
        prefetchMax: prefetchMaxOf(rules, this.#started?.session),
        attemptsMax: deliveriesMax,
        stallsMax: stallsMax < 0 ? undefined : stallsMax,
        readsOptions,
        keepsResults: this.#keepsResults,
        retentionMs: this.#retentionMs,
        deliveries: [],
        problems: [],
        leadersChanged: false,
        nodeMs: 0,
        ...response,
      },
      released,
    );
    this.#gate.wrote(isWritable);
    return isWritable;
  }

  #abort({ code, message }: ProtocolOutcome): void {
    void this.#end('lost');
    this.#stream.abort(failureOf(code, message));
  }

  /** Resolves when the member has left. A worker that has not ended its stream itself may have others, so it stays. */
  #end(how: 'closed' | 'lost' | 'kept'): Promise<unknown> | undefined {
    if (this.#isOver) return undefined;
    this.#isOver = true;
    this.#gate.close();
    this.#heartbeat?.cancel();
    this.#inquiryTimer?.cancel();
    const started = this.#started;
    started?.unfollow();
    started?.session.close(how === 'closed' && started.keepsLocks === true ? 'lost' : how);
    return started !== undefined && how === 'closed'
      ? this.#parts.services.queues.groups.report(this.#caller, started, true)
      : undefined;
  }

  #run(work: Promise<unknown>): void {
    work.catch((thrown: unknown) => {
      void this.#end('lost');
      giveUpCall(this.#parts.platform.logger, { path: queuesService.work.path, stream: this.#stream }, thrown);
    });
  }
}

/**
 * How many records a worker may prefetch; undefined for no limit. None with `activeMax`, because they would count as active. A fair
 * queue limits them, or fast workers would hold several jobs of each key. With order by key, they hold at most one anyway.
 */
function prefetchMaxOf(
  rules: {
    readonly activeMax: number;
    readonly isFair: boolean;
    readonly ordersByKey: boolean;
  },
  session: QueueSession | undefined,
): number | undefined {
  if (rules.activeMax > 0) return 0;
  if (!rules.isFair || rules.ordersByKey) return undefined;
  return Math.max(fairPrefetch.jobsMin, Math.floor(fairPrefetch.share * (session?.readyKeyCount ?? 0)));
}

function workRangesOf(ranges: Taken['deliveries'][number]['ranges']): WorkRange[] {
  return ranges.map(({ deliveries: attempt, ...range }) => ({ ...range, attempt }));
}

/** The error is retriable, because this node may not have the newest configs yet. */
function unconfigured(groupId: string, missing: readonly string[]): ProtocolOutcome {
  return outcome(
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    `Group ${groupId} has no value for ${missing.join(', ')}. Set them with "ottla config set group", or start a worker once as a user with the rights describeConfigs and alterConfigs on the group.`,
  );
}
