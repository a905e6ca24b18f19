/**
 * The shell of the balancer. Every node watches which brokers are away, so a change of the metadata leader does not delay a repair.
 * The leader also collects the reports of the brokers, plans a round after each interval and after the end of a move, and submits
 * its reassignments.
 *
 * A new leader waits one interval before its first round. Each broker reports in that time, and those that could not register
 * without a leader return.
 */
import {
  type BrokerId,
  ErrorCode,
  type Logger,
  messageOf,
  ottlaVersion,
  outcome,
  type Platform,
  type ProtocolOutcome,
  succeeded,
  type Timer,
} from '@ottla/base';
import {
  type BalancerAccess,
  type BalancerCommand,
  type BalancerInput,
  type BalancerPlanner,
  type BalancerSettings,
  type BalancerStatus,
  balancerSettings,
  type DiskReport,
  type MetadataAccess,
  type MetadataDelta,
  type MetadataImage,
  type MoveReason,
  type NodeDefaults,
  Observations,
  planRound,
  type ReassignedPartition,
  type ReassignPartitions,
  type ReassignPartitionsReply,
  type Round,
  type SubmitResult,
} from '@ottla/metadata-core';
import { balancerFollowUpMs, balancerStatusMs } from '../limits.ts';
import type { Result } from '../result.ts';
import { inTurns } from './in-turns.ts';
import { ReplicaGrowth } from './replica-growth.ts';

export interface BalancerOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers'>;
  readonly logger: Logger;
  readonly node: NodeDefaults;
  readonly committed: { readonly image: MetadataImage; onServed: (ids: readonly BrokerId[]) => void } & Pick<
    MetadataAccess,
    'subscribe'
  >;
  readonly balancerPlanner?: BalancerPlanner | undefined;
  /** Submits locally and never forwards, so that a former leader changes nothing. Never rejects. */
  readonly submit: (command: ReassignPartitions) => Promise<SubmitResult<ReassignPartitionsReply>>;
  /** Never rejects. */
  readonly askLeader: (command: BalancerCommand) => Promise<Result>;
}

/** A plan that is being made, or was made from this image. */
interface Planning {
  readonly image: MetadataImage;
  readonly round: Promise<Round | undefined>;
  endedMs: number | undefined;
}

/** The state for one leadership of this node. */
interface Term {
  readonly growth: ReplicaGrowth;
  timer: Timer | undefined;
  dueMs: number;
  /** Whether the first round has begun. */
  isWarm: boolean;
  isInRound: boolean;
  planning: Planning | undefined;
  status: BalancerStatus | undefined;
}

export class Balancer implements BalancerAccess {
  /** Called for each move that this node begins. */
  onBegun: (reason: MoveReason) => void = () => undefined;
  readonly #options: BalancerOptions;
  readonly #observations: Observations;
  #term: Term | undefined;

  constructor(options: BalancerOptions) {
    this.#options = options;
    this.#observations = new Observations(this.#nowMs());
  }

  /** The result of the last plan; undefined unless this node is the leader and has made one. */
  get lastStatus(): BalancerStatus | undefined {
    return this.#term?.status;
  }

  /** Called when the stored metadata is replayed. */
  start(): void {
    this.#options.committed.onServed = (ids) => this.#observations.mayHaveServed(ids);
    this.#options.committed.subscribe((delta) => this.#follow(delta));
  }

  /** Called when this node has become the leader. */
  begin(): void {
    const term: Term = {
      growth: new ReplicaGrowth({ ...this.#options, input: () => this.#input() }),
      timer: undefined,
      dueMs: Number.POSITIVE_INFINITY,
      isWarm: false,
      isInRound: false,
      planning: undefined,
      status: undefined,
    };
    this.#term = term;
    this.#roundWithin(term, this.#settings().intervalMs);
  }

  /** Called when this node is no longer the leader, or stops. */
  end(): void {
    this.#term?.timer?.cancel();
    this.#term?.growth.end();
    this.#term = undefined;
    this.#observations.leadershipEnded();
  }

  async report(report: DiskReport): Promise<void> {
    await this.#options.askLeader({ kind: 'reportDisk', report });
  }

  async status(): Promise<BalancerStatus | ProtocolOutcome> {
    const result = await this.#options.askLeader({ kind: 'describeBalancer' });
    return result.kind === 'committed' ? (result.reply as unknown as BalancerStatus) : result.outcome;
  }

  /** Refuses with NOT_CONTROLLER if this node is not the leader; then the current leader is asked. */
  async serve(command: BalancerCommand): Promise<Result> {
    const term = this.#term;
    if (term === undefined) return notLeading;
    if (command.kind === 'describeBalancer') {
      const round = await this.#plan(term, balancerStatusMs);
      if (round !== undefined) return replyOf(round.status);
      return this.#term === term ? planFailed : notLeading;
    }
    const { report } = command;
    const { committed, platform } = this.#options;
    const broker = committed.image.brokers.get(report.brokerId);
    const isWanted = (): boolean => {
      const now = committed.image.brokers.get(report.brokerId);
      return this.#term === term && now?.epoch === broker?.epoch && now?.fenced === broker?.fenced;
    };
    if (broker !== undefined) await inTurns(this.#observations.reported(report, this.#nowMs()), platform, isWanted);
    term.growth.planSoon();
    return replyOf({});
  }

  #follow(delta: MetadataDelta): void {
    const { brokers, partitions, configs } = delta;
    this.#observations.brokersChanged(brokers, this.#nowMs(), this.#settings().awayMs);
    const term = this.#term;
    if (term === undefined) return;
    term.growth.follow(delta);
    const hasMoveEnded = partitions.some(
      ({ before, after }) => before?.reassignment?.origin !== undefined && after?.reassignment === undefined,
    );
    const isConfigured = configs.some(({ resource }) => resource.name === '');
    if (isConfigured) this.#roundWithin(term, this.#settings().intervalMs);
    if (term.isWarm && (hasMoveEnded || isConfigured)) this.#roundWithin(term, balancerFollowUpMs);
  }

  #roundWithin(term: Term, delayMs: number): void {
    const dueMs = this.#nowMs() + delayMs;
    if (dueMs >= term.dueMs) return;
    term.dueMs = dueMs;
    term.timer?.cancel();
    term.timer = this.#options.platform.timers.after(delayMs, () => {
      term.dueMs = Number.POSITIVE_INFINITY;
      this.#roundWithin(term, term.isInRound ? balancerFollowUpMs : this.#settings().intervalMs);
      if (!term.isInRound) void this.#round(term);
    });
  }

  /** One round at a time, so that each plan contains the moves of the one before. */
  async #round(term: Term): Promise<void> {
    term.isWarm = true;
    term.isInRound = true;
    // Skip the plan with a single broker: no replica can move, and there may be a million partitions to examine.
    const isIdle = this.#settings().mode === 'off' || this.#options.committed.image.brokers.size < 2;
    if (isIdle) term.status = undefined;
    const round = isIdle ? undefined : await this.#plan(term, 0);
    if (round !== undefined && this.#term === term) {
      this.#observations.copiesSeen(round.copies, this.#nowMs());
      this.#logState(term.status, round.status);
      term.status = round.status;
      if (round.changes.length > 0) await this.#submit(term, round);
    }
    term.isInRound = false;
  }

  /** Plans a round, or reuses a recent plan, because planning is costly. Undefined if the term has ended or the planner has failed. */
  async #plan(term: Term, ageMsMax: number): Promise<Round | undefined> {
    const { committed, platform, logger, balancerPlanner = planRound } = this.#options;
    const wanted = committed.image;
    const earlier = term.planning;
    if (earlier !== undefined) {
      const round = await earlier.round;
      // A plan that has begun since this call contains all that the caller has seen.
      if (term.planning !== earlier) return term.planning?.round;
      const isSame = (['topics', 'brokers', 'configs', 'cluster'] as const).every(
        (part) => earlier.image[part] === wanted[part],
      );
      if (isSame && this.#nowMs() - (earlier.endedMs ?? 0) < ageMsMax) return round;
    }
    const { image } = committed;
    const steps = balancerPlanner(this.#input());
    const round = inTurns(steps, platform, () => this.#term === term)
      // The cluster works without the balancer, so a mistake in a plan must not stop the metadata leader.
      .catch((error: unknown): undefined => {
        logger.error('balancer.failed', { error: messageOf(error) });
      })
      .finally(() => (planning.endedMs = this.#nowMs()));
    const planning: Planning = { image, round, endedMs: undefined };
    term.planning = planning;
    return round;
  }

  /** A refused change is dropped. The next plan begins with the state that has caused the refusal. */
  async #submit(term: Term, { changes, status }: Round): Promise<void> {
    const command = { kind: 'reassignPartitions', partitions: changes, allowReplicationFactorChange: false } as const;
    const result = await this.#options.submit(command);
    if (result.kind !== 'committed') return;
    const done = changes.filter((_, at) => succeeded(result.reply.partitions[at]?.outcome ?? notLeading.outcome));
    for (const change of done) this.#logChange(change, status);
    if (done.length > 0 && this.#term === term) this.#roundWithin(term, balancerFollowUpMs);
  }

  #logChange({ topic, partition, replicas, reason }: ReassignedPartition, { moves }: BalancerStatus): void {
    const { fromId, toId, why } = moves.find((move) => move.topic === topic && move.partition === partition) ?? {};
    const fields = { topic, partition, from: fromId, to: toId };
    const { logger } = this.#options;
    if (replicas === undefined) {
      logger.info('balancer.move_cancelled', {
        ...fields,
        reason: `node ${toId} is lost, cordoned or full, or its copy does not grow`,
      });
      return;
    }
    logger.info('balancer.move_begun', { ...fields, reason: why });
    if (reason !== undefined) this.onBegun(reason);
  }

  /** Each state and each obstacle is logged when it begins. */
  #logState(before: BalancerStatus | undefined, { state, summary, obstacles }: BalancerStatus): void {
    const { logger } = this.#options;
    if (state !== (before?.state ?? 'idle'))
      logger[state === 'stopped' ? 'warn' : 'info']('balancer.state', { state, reason: summary });
    for (const { reason, nodeId, found, remedy } of obstacles)
      if (before?.obstacles.some((known) => known.reason === reason && known.nodeId === nodeId) !== true)
        logger.warn('balancer.blocked', { reason: found, hint: remedy });
  }

  #input(): BalancerInput {
    const { committed, node } = this.#options;
    const settings = this.#settings();
    const observed = this.#observations.at(this.#nowMs(), settings.intervalMs);
    return { image: committed.image, settings, observed, leaderId: node.brokerId, version: ottlaVersion };
  }

  #settings(): BalancerSettings {
    return balancerSettings(this.#options.committed.image, this.#options.node);
  }

  #nowMs(): number {
    return this.#options.platform.clock.monotonicMs();
  }
}

const notLeading = { kind: 'refused', outcome: outcome(ErrorCode.NOT_CONTROLLER) } as const;

const planFailed: Result = {
  kind: 'refused',
  outcome: outcome(
    ErrorCode.UNKNOWN_SERVER_ERROR,
    'The balancer has failed; see the event balancer.failed of the metadata leader.',
  ),
};

/** Wraps a reply that wrote nothing to the log. Position -1 means that the caller need not wait for its image. */
function replyOf(reply: object): Result {
  return { kind: 'committed', reply: reply as never, position: -1 as never };
}
