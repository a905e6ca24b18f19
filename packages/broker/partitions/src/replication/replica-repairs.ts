/**
 * Replaces the damaged logs of this broker by copies from their leaders. Each step follows from the files and the metadata, so a repair
 * continues after a crash at any point. To start one, it is sufficient to call `noteDamage` of a log.
 *
 *     damaged --withdraw--> in no ISR --set aside--> empty log --replicate--> in the ISR --verify--> old files removed
 *
 * A damaged leader first hands over (`IsrKeeper`), and a damaged follower does not subscribe (`FollowedReplica`).
 *
 * INV-REPAIR-1: a log is set aside only after a committed withdrawal, and only if it has not subscribed since.
 * INV-REPAIR-3: a replica withdraws only after its leader has synced its log in the current leader epoch.
 */
import {
  alignedTimers,
  ErrorCode,
  messageOf,
  type PartitionIndex,
  type Repeater,
  repeat,
  type TopicId,
} from '@ottla/base';
import type { LogManager, SetAsideLog } from '@ottla/log';
import { hasCapability, isActive, type PartitionState, partitionOf } from '@ottla/metadata-core';
import { isrCheckMs, repairPauseMs, withdrawalsMax } from '../limits.ts';
import type { ReplicationParts } from './replication-types.ts';

/** The parts of the broker that hold its logs. */
export interface RepairParts {
  readonly logManager: LogManager;
  /** The bytes that the volume has above the minimum for clients; infinite if that is unknown. */
  readonly spareBytes: () => number;
  /** Resolves when the logs that are being opened now are open or offline. */
  readonly logsOpened: () => Promise<void>;
  /** See `MetadataPublisher.replaceLog`. */
  readonly replaceLog: (topicId: TopicId, index: PartitionIndex) => boolean;
  /** Whether the leader has confirmed that it leads in this epoch, and has synced its log. Never rejects. */
  readonly syncLeader: (replica: Replica, state: PartitionState) => Promise<boolean>;
}

export type ReplicaRepairsOptions = RepairParts & ReplicationParts;

export interface Replica {
  readonly topicId: TopicId;
  readonly partition: PartitionIndex;
}

/**
 * Why a damaged replica is not copied now. `noSource`: no other replica leads. `level`: the feature level is too low. `space`: the
 * volume has no room for the copy beside the old files.
 */
export type RepairObstacle = 'noSource' | 'level' | 'space';

export class ReplicaRepairs {
  readonly #options: ReplicaRepairsOptions;
  readonly #withdrawing = new Set<string>();
  /** The sizes of the logs that are being copied, as far as this process has begun the copies. */
  readonly #copying = new Map<string, number>();
  /** The times until which a replica is not copied again. */
  readonly #copyPauses = new Map<string, number>();
  /** The same for verifications that have failed. */
  readonly #verifyPauses = new Map<string, number>();
  /** Copies that lack committed records of their old files. */
  readonly #differing = new WeakSet<SetAsideLog>();
  #isVerifying = false;
  #checks: Repeater | undefined;
  #isClosed = false;

  constructor(options: ReplicaRepairsOptions) {
    this.#options = options;
  }

  start(): void {
    const timers = alignedTimers(this.#options.timers, { monotonicMs: this.#options.nowMs });
    if (!this.#isClosed) this.#checks = repeat(timers, isrCheckMs, () => this.#checkAll());
  }

  close(): void {
    this.#isClosed = true;
    this.#checks?.stop();
  }

  /** Undefined if the copy of this damaged replica can begin. */
  obstacleOf(replica: Replica): RepairObstacle | undefined {
    const { metadata, nodeId, spareBytes } = this.#options;
    const image = metadata.image();
    const leader = this.#stateOf(replica)?.leader ?? nodeId;
    if (leader === nodeId || !isActive(image.brokers.get(leader))) return 'noSource';
    if (!hasCapability(image, 'replicaRepairs')) return 'level';
    return this.#sizeOf(replica) + this.#reservedBytes(keyOf(replica)) > spareBytes() ? 'space' : undefined;
  }

  /** Whether the old files stay because the copy lacks some of their committed records. */
  differs(log: SetAsideLog): boolean {
    return this.#differing.has(log);
  }

  #checkAll(): void {
    const { partitions, logManager, nowMs } = this.#options;
    for (const pauses of [this.#copyPauses, this.#verifyPauses])
      for (const [key, untilMs] of pauses) if (untilMs <= nowMs()) pauses.delete(key);
    for (const key of this.#copying.keys())
      if (!logManager.setAsideLogs.has(key) && !this.#withdrawing.has(key)) this.#copying.delete(key);
    for (const { log } of partitions) if (log.damage !== undefined) this.#repair(log);
    for (const log of logManager.offline) if (log.isDamaged) this.#repair(log);
    for (const log of logManager.setAsideLogs.values()) this.#verify(log);
  }

  #repair({ topicId, partition }: Replica): void {
    const replica = { topicId, partition };
    const key = keyOf(replica);
    if (this.#withdrawing.has(key) || this.#withdrawing.size >= withdrawalsMax || this.#copyPauses.has(key)) return;
    const [state, damage] = [this.#stateOf(replica), this.#damageOf(replica)];
    if (state === undefined || damage === undefined || this.obstacleOf(replica) !== undefined) return;
    this.#withdrawing.add(key);
    this.#copying.set(key, this.#sizeOf(replica));
    void this.#replace(replica, state, damage).finally(() => this.#withdrawing.delete(key));
  }

  /** After a refusal or an unknown outcome, the next check begins again with the state of that time. */
  async #replace(replica: Replica, state: PartitionState, damage: object): Promise<void> {
    const { metadata, nodeId, logger, logsOpened, replaceLog, syncLeader, nowMs } = this.#options;
    // With `flush.policy=os`, the leader may have lost power a moment ago, or lose it during the copy. The logs are compared then, and
    // this one may have the only copy of the last records.
    if (hasCapability(metadata.image(), 'syncedSources') && !(await syncLeader(replica, state))) return;
    const { partitionEpoch } = state;
    const result = await metadata.submit({ kind: 'withdrawReplica', ...replica, brokerId: nodeId, partitionEpoch });
    if (result.kind !== 'committed' || result.reply.outcome.code !== ErrorCode.NONE) return;
    logger.info('replica.withdrawn', this.#fieldsOf(replica));
    await logsOpened();
    // Retention may have ended the damage meanwhile, or an unclean election may have chosen this replica.
    if (this.#isClosed || this.#damageOf(replica) !== damage || this.#isComplete(replica)) return;
    if (replaceLog(replica.topicId, replica.partition)) this.#copyPauses.set(keyOf(replica), nowMs() + repairPauseMs);
  }

  /** Compares a finished copy with its old files. Only one is verified at a time, because all of it is read. */
  #verify(log: SetAsideLog): void {
    if (this.#isVerifying || this.#differing.has(log) || this.#verifyPauses.has(keyOf(log))) return;
    const { partitions, nodeId } = this.#options;
    const partition = partitions.get(log.topicId, log.partition);
    if (partition === undefined || partition.isDamaged || !partition.state.isr.includes(nodeId)) return;
    this.#isVerifying = true;
    void this.#verifyCopy(log).finally(() => (this.#isVerifying = false));
  }

  async #verifyCopy(log: SetAsideLog): Promise<void> {
    const { logManager, logger, nowMs } = this.#options;
    const fields = this.#fieldsOf(log);
    logger.info('replica.copied', fields);
    this.#copying.delete(keyOf(log));
    try {
      const verdict = await logManager.verifyCopy(log.topicId, log.partition);
      if (verdict === 'verified') logger.info('replica.repaired', fields);
      if (verdict !== 'differs') return;
      this.#differing.add(log);
      const directories = log.oldFiles.map(({ directory }) => directory);
      logger.warn('replica.old_files_kept', { ...fields, directories, reason: 'the copy lacks committed records' });
    } catch (error) {
      this.#verifyPauses.set(keyOf(log), nowMs() + repairPauseMs);
      logger.warn('replica.not_verified', { ...fields, reason: messageOf(error), retryMs: repairPauseMs });
    }
  }

  /** An object that stays the same as long as the replica is damaged without a break. Undefined if it is not damaged, or not opened yet. */
  #damageOf({ topicId, partition }: Replica): object | undefined {
    const { partitions, logManager } = this.#options;
    if (!partitions.isOffline(topicId, partition)) return partitions.get(topicId, partition)?.log.damage;
    return logManager.offline.find((log) => log.topicId === topicId && log.partition === partition);
  }

  /** Undefined if this broker has no replica of the partition. */
  #stateOf({ topicId, partition }: Replica): PartitionState | undefined {
    const state = partitionOf(this.#options.metadata.image(), topicId, partition);
    return state?.replicas.includes(this.#options.nodeId) === true ? state : undefined;
  }

  /** Whether the cluster relies on the records of this replica. */
  #isComplete(replica: Replica): boolean {
    const { isr = [], eligibleLeaders = [] } = this.#stateOf(replica) ?? {};
    return [...isr, ...eligibleLeaders].includes(this.#options.nodeId);
  }

  #sizeOf(replica: Replica): number {
    return this.#options.logManager.logs.get(keyOf(replica))?.sizeBytes ?? 0;
  }

  /** The bytes that the copies of other replicas will still write. */
  #reservedBytes(own: string): number {
    let bytes = 0;
    for (const [key, sizeBytes] of this.#copying) {
      const copied = this.#withdrawing.has(key) ? 0 : (this.#options.logManager.logs.get(key)?.sizeBytes ?? 0);
      if (key !== own) bytes += Math.max(0, sizeBytes - copied);
    }
    return bytes;
  }

  #fieldsOf({ topicId, partition }: Replica): { readonly topic: string; readonly partition: number } {
    return { topic: this.#options.metadata.image().topics.get(topicId)?.name ?? topicId, partition };
  }
}

/** The key of the log manager. */
function keyOf({ topicId, partition }: Replica): string {
  return `${topicId}/${partition}`;
}
