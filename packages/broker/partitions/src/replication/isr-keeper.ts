import {
  alignedTimers,
  type BrokerEpoch,
  type BrokerId,
  type Counter,
  describeError,
  ErrorCode,
  type Metrics,
  type Repeater,
  repeat,
  wait,
} from '@ottla/base';
import { type ChangePartition, hasCapability, isActive } from '@ottla/metadata-core';
import { isrCheckMs, replicaAbsenceMsMax } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import { HandOvers, type IsrProposal } from './hand-overs.ts';
import type { LongerFollowers } from './longer-followers.ts';
import { OfflineLeaders } from './offline-leaders.ts';
import type { ReplicationParts } from './replication-types.ts';

export interface IsrKeeperOptions extends ReplicationParts {
  readonly metrics: Metrics;
  readonly longerFollowers: Pick<LongerFollowers, 'successorOf'>;
  /** `replica.lag.time.max.ms` */
  readonly lagMsMax: number;
  /** Whether clients cannot write because the volume of the logs has too little free space. */
  readonly lacksSpace: () => boolean;
}

/**
 * Keeps the in-sync replicas of the partitions that this broker leads. It proposes each change to the metadata service. While the result is
 * unknown, the members of both sets count, and the same proposal is repeated. If the disk of this broker has failed or is full, it
 * hands the leadership over to another member. It does so too if its log is damaged. If only the
 * reserve of free space is left, it does so when a client wants to write and enough members have space.
 */
export class IsrKeeper {
  readonly handOvers: HandOvers;
  readonly #options: IsrKeeperOptions;
  /** Partitions with an open proposal. */
  readonly #open = new Set<Partition>();
  /** Partitions whose proposal was refused since the last check. */
  readonly #refused = new Set<Partition>();
  readonly #changes: Counter<'change'>;
  readonly #offline: OfflineLeaders;
  #checks: Repeater | undefined;
  #isClosed = false;

  constructor(options: IsrKeeperOptions) {
    this.#options = options;
    this.handOvers = new HandOvers({ ...options, check: (partition) => this.check(partition) });
    this.#offline = new OfflineLeaders(options);
    this.#changes = options.metrics.counter({
      name: 'ottla_isr_changes_total',
      help: 'Changes that this node has made to the set of in-sync replicas as a leader: shrink or expand.',
      labels: ['change'],
    });
  }

  start(): void {
    const timers = alignedTimers(this.#options.timers, { monotonicMs: this.#options.nowMs });
    if (!this.#isClosed) this.#checks = repeat(timers, isrCheckMs, () => this.#checkAll());
  }

  close(): void {
    this.#isClosed = true;
    this.#checks?.stop();
    this.handOvers.close();
  }

  /** Proposes another ISR for this partition if it is necessary. */
  check(partition: Partition): void {
    const { replicas, state } = partition;
    if (replicas === undefined || this.#isClosed || this.#open.has(partition) || this.#refused.has(partition)) return;
    const { metadata, lagMsMax, nowMs, longerFollowers } = this.#options;
    const longer = longerFollowers.successorOf(partition)?.id;
    if (longer !== undefined) {
      // This broker was started on an old copy of its files. The follower with more records first joins the ISR, and then takes over.
      void this.#propose(partition, { isr: state.isr.includes(longer) ? [longer] : [...state.isr, longer] });
      return;
    }
    const { brokers } = metadata.image();
    const next = replicas.nextIsr({
      replicas: state.replicas,
      nowMs: nowMs(),
      limits: { lagMsMax, absenceMsMax: replicaAbsenceMsMax },
      isActive: (broker) => isActive(brokers.get(broker)),
    });
    const successors = this.#successors(partition, next);
    const proposal = successors === undefined ? this.handOvers.proposalFor(partition, next) : { isr: successors };
    if (proposal !== undefined) void this.#propose(partition, proposal);
  }

  /** The members to which this leader hands over because it cannot accept records. Undefined if it can, or if no member is ready to lead. */
  #successors(partition: Partition, next: readonly BrokerId[] = partition.state.isr): readonly BrokerId[] | undefined {
    const { log, state, replicas } = partition;
    const { nodeId, metadata, lacksSpace } = this.#options;
    const { brokers } = metadata.image();
    const others = state.isr.filter((id) => id !== nodeId && next.includes(id));
    const active = others.filter((id) => isActive(brokers.get(id)));
    const cannotWrite = log.state === 'failed' || log.state === 'noSpace';
    if (cannotWrite || partition.isDamaged) {
      // The process of a disconnected member may have crashed and lost records that this replica can still send.
      const complete = active.filter((id) => replicas?.hasCommitted(id) === true);
      if (complete.length === 0) return undefined;
      if (cannotWrite || hasCapability(metadata.image(), 'replicaRepairs')) return complete;
      // Without a repair, a damaged replica does not rejoin the ISR, so the others must be enough for `min.insync.replicas`.
      const joining = replicas?.blocked.filter((id) => state.replicas.includes(id) && isActive(brokers.get(id))) ?? [];
      return replicas?.areEnough([...complete, ...joining]) === true ? complete : undefined;
    }
    if (!lacksSpace() || replicas?.hasRefusedWrites !== true) return undefined;
    const members = replicas.membersWithSpace(active);
    if (members?.every((id) => replicas.hasAcknowledged(id)) !== true) return undefined;
    replicas.setHandingOver(true);
    return members;
  }

  #checkAll(): void {
    this.#refused.clear();
    const nowMs = this.#options.nowMs();
    for (const partition of this.#options.partitions) {
      const { replicas, state } = partition;
      if (replicas === undefined) continue;
      // Nearly all partitions are complete and healthy, and there may be tens of thousands.
      const isComplete =
        replicas.noteCaughtUp(nowMs) === state.replicas.length - 1 && state.isr.length === state.replicas.length;
      const isHealthy = partition.log.state === 'open' && !partition.isDamaged && !replicas.hasRefusedWrites;
      if (!isComplete || !isHealthy || state.recovering) this.check(partition);
    }
    this.#offline.handOver();
  }

  /** Submits a change of the ISR. While its result is unknown, it is repeated until it commits or the partition epoch changes. */
  async #propose(partition: Partition, proposal: IsrProposal): Promise<void> {
    const { metadata, nodeId } = this.#options;
    const { isr } = proposal;
    const command = this.#commandOf(partition, proposal);
    if (command === undefined) return;
    const { isr: before, partitionEpoch } = partition.state;
    this.#open.add(partition);
    // Until a hand-over is committed, this broker remains a member.
    if (isr.includes(nodeId)) partition.proposeIsr(isr);
    let result = await metadata.submit(command);
    let isOpen = result.kind === 'unknown';
    while (isOpen && partition.state.partitionEpoch === partitionEpoch && !this.#isClosed) {
      await wait(this.#options.timers, isrCheckMs);
      result = await metadata.submit(command);
      // If only the repetition was refused, the first command may still take effect.
      isOpen = result.kind !== 'committed';
    }
    // If the state has changed, the partition has taken the new one from the metadata.
    if (!isOpen && partition.state.partitionEpoch === partitionEpoch) partition.dropProposedIsr();
    this.#open.delete(partition);
    const { code, message } = result.kind === 'committed' ? result.reply.outcome : result.outcome;
    if (code === ErrorCode.NONE || code === ErrorCode.NEW_LEADER_ELECTED) this.#noteChange(partition, before, isr);
    else this.#noteRefusal(partition, isr, message === '' ? describeError(code).name : message);
  }

  #noteChange(partition: Partition, before: readonly BrokerId[], isr: readonly BrokerId[]): void {
    const { logger, nodeId } = this.#options;
    const { topicName: topic, index, state } = partition;
    if (isr.length === before.length && isr.every((id) => before.includes(id))) return;
    const change = isr.length < before.length ? 'shrink' : 'expand';
    this.#changes.add(1, { change });
    logger.info('isr.changed', { topic, partition: index, before, isr, change });
    if (isr.includes(nodeId)) return;
    logger.warn('partition.handed_over', {
      topic,
      partition: index,
      leader: state.leader,
      reason: reasonFor(partition, this.#options.lacksSpace()),
    });
  }

  #noteRefusal(partition: Partition, isr: readonly BrokerId[], reason: string): void {
    this.#refused.add(partition);
    const { topicName: topic, index } = partition;
    this.#options.logger.debug('isr.change_refused', { topic, partition: index, isr, reason });
  }

  #commandOf(partition: Partition, { isr, isHandedOver }: IsrProposal): ChangePartition | undefined {
    const { nodeId, metadata } = this.#options;
    const brokerEpoch = metadata.image().brokers.get(nodeId)?.epoch;
    const { replicas, topicId, index, state } = partition;
    if (brokerEpoch === undefined || replicas === undefined) return undefined;
    const longer = this.#options.longerFollowers.successorOf(partition);
    const epochOf = (id: BrokerId): BrokerEpoch => (id === longer?.id ? longer.epoch : replicas.brokerEpochOf(id));
    return {
      kind: 'changePartition',
      topicId,
      partition: index,
      brokerId: nodeId,
      brokerEpoch,
      leaderEpoch: state.leaderEpoch,
      partitionEpoch: state.partitionEpoch,
      isr: isr.map((id) => ({ brokerId: id, brokerEpoch: id === nodeId ? brokerEpoch : epochOf(id) })),
      recovering: false,
      ...(isHandedOver && { isHandedOver }),
    };
  }
}

/** Why a leader has handed the partition over. */
function reasonFor({ log, isDamaged }: Partition, lacksSpace: boolean): string {
  if (log.state !== 'open') return `the log is ${log.state}`;
  if (isDamaged) return 'the log is damaged';
  return lacksSpace ? 'the volume has too little free space' : 'a follower has more records';
}
