import { type BrokerId, type Logger, messageOf, type Offset, type PartitionIndex, type TopicId } from '@ottla/base';
import type { LogManager, PartitionLog } from '@ottla/log';
import {
  ConfigResourceType,
  type MetadataAccess,
  type MetadataDelta,
  type MetadataImage,
  type NodeDefaults,
  type PartitionChange,
  partitionOf,
  wasDeleted,
} from '@ottla/metadata-core';
import { Partition } from '../partition/partition.ts';
import type { PartitionTable } from '../partition/partition-table.ts';
import type { PartitionContext } from '../partition/partition-types.ts';
import type { TrafficMetrics } from '../partition/topic-traffic.ts';
import { wasRemovedAfter } from './former-replica.ts';
import { JobQueue } from './job-queue.ts';
import { MissingReplicas, missingOnlyReplicas } from './missing-replicas.ts';
import { copyingModeOf, rememberedSettings, replicaLogSettings, type TopicSettings } from './topic-settings.ts';

/** The collaborators of the publisher. */
export interface PublisherContext extends PartitionContext<Partition> {
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly logManager: LogManager;
  readonly partitions: PartitionTable;
  readonly logger: Logger;
  readonly defaults: NodeDefaults;
  readonly producerIdExpirationMs: number;
  readonly retentionCheckIntervalMs: number;
  readonly traffic: TrafficMetrics;
  /** Runs a task in a later turn of the event loop. */
  readonly soon: (task: () => void) => void;
  /** Partitions of a topic were opened, closed or removed. */
  readonly topicChanged: (topicId: TopicId) => void;
  /** The quotas of clients have changed. */
  readonly quotasChanged: (quotas: MetadataImage['quotas']) => void;
}

/**
 * Applies committed metadata to this broker: opens and removes logs, gives partitions their roles, and distributes
 * configs. The metadata image is updated before this runs. Then come partitions, configs and quotas. All decisions are
 * in the metadata.
 */
export class MetadataPublisher {
  readonly #context: PublisherContext;
  readonly #jobs: JobQueue;
  /** The number of logs that wait to be opened, by topic. */
  readonly #opening = new Map<TopicId, number>();
  readonly #settingsOf: ReturnType<typeof rememberedSettings>;
  readonly #missing = new MissingReplicas();
  /** Topics on the disk that the first image does not contain. Their deletion may be in a later one. */
  #unknownTopics: readonly TopicId[] = [];
  #hasImage = false;

  constructor(context: PublisherContext) {
    this.#context = context;
    this.#jobs = new JobQueue(context.soon);
    this.#settingsOf = rememberedSettings(context);
  }

  /** Applies one committed change. */
  publish(delta: MetadataDelta, image: MetadataImage): void {
    if (!this.#hasImage) {
      this.#findMissing(delta);
      this.#unknownTopics = [...this.#context.logManager.topicIds].filter((id) => !image.topics.has(id));
    }
    this.#hasImage = true;
    if (delta.deletedTopics !== undefined) this.#removeDeletedMeanwhile(image);
    this.#removeTopics(delta.topicsDeleted.map(({ id }) => id));
    for (const change of delta.partitions) this.#applyPartitionChange(change, image);
    if (delta.standby !== undefined) this.#followSite(delta.standby, image);
    this.#configure(delta, image);
    this.#updateAccess(delta, image);
    for (const { id } of delta.topicsDeleted) this.#context.topicChanged(id);
    if (delta.quotas.length > 0) this.#context.quotasChanged(image.quotas);
  }

  /** The partitions whose logs are missing or cannot be opened, for the registration. Undefined if there are none. */
  get missingLogs(): MissingReplicas['report'] {
    return this.#missing.report;
  }

  /** Creates the missing logs. The metadata must contain the registration that reports them. */
  openMissing(): void {
    const { nodeId, metadata } = this.#context;
    const image = metadata.image();
    for (const { topicId, topicName, index } of this.#missing.take())
      if (partitionOf(image, topicId, index)?.replicas.includes(nodeId) === true) this.#open(topicId, topicName, index);
  }

  /** Tries again to open the logs that could not be opened, because the volume has enough space now. */
  openOffline(): void {
    const { nodeId, metadata, partitions } = this.#context;
    const image = metadata.image();
    for (const { topicId, index } of partitions.offline) {
      const name = image.topics.get(topicId)?.name;
      const isHere = partitionOf(image, topicId, index)?.replicas.includes(nodeId) === true;
      if (name !== undefined && isHere) this.#open(topicId, name, index);
    }
  }

  /**
   * Sets a damaged log aside, and opens an empty one instead. Returns false and does nothing while logs of the topic are being opened,
   * because this one may be among them.
   */
  replaceLog(topicId: TopicId, index: PartitionIndex): boolean {
    const { logManager, metadata, partitions } = this.#context;
    const name = metadata.image().topics.get(topicId)?.name;
    if (name === undefined || this.#opening.has(topicId)) return false;
    const partition = partitions.get(topicId, index);
    if (partition !== undefined) this.#close(partition);
    // From this call on, the manager gives the old log to no job.
    const setAside = this.#guarded('log.set_aside.failed', topicId, () => logManager.setAside(topicId, index));
    this.#jobs.add(() => setAside);
    this.#open(topicId, name, index);
    return true;
  }

  /** Resolves when no log is being opened or removed. */
  settled(): Promise<void> {
    return this.#jobs.whenIdle();
  }

  /** Resolves when every log in the current metadata is open or known to be offline. Later changes are not awaited. */
  through(): Promise<void> {
    return this.#jobs.whenThrough();
  }

  /**
   * Deletes the logs of replicas that were removed from this broker while it was stopped. The caller knows that the metadata
   * has all acknowledged changes. Logs of partitions that are missing in the metadata stay.
   */
  removeFormerReplicas(): void {
    const { logManager, logger, metadata, nodeId } = this.#context;
    const image = metadata.image();
    const hasBeenPaired = image.standby !== undefined || image.cluster.originClusterId !== undefined;
    for (const log of logManager.logs.values()) {
      const { topicId, partition } = log;
      const state = partitionOf(image, topicId, partition);
      // A drill may have added the partition. If the topic grows again, this log must not bring its records back.
      if (state === undefined && hasBeenPaired && image.topics.has(topicId)) {
        logger.warn('log.removed_partition.set_aside', { topicId, partition, sizeBytes: log.sizeBytes });
        this.#jobs.add(() =>
          this.#guarded('log.set_aside.failed', topicId, () => logManager.setAside(topicId, partition)),
        );
      }
      if (state === undefined || state.replicas.includes(nodeId)) continue;
      const fields = { topicId, partition, sizeBytes: log.sizeBytes, replicas: state.replicas };
      if (wasRemovedAfter(log.lastEpoch, state.leaderEpoch)) {
        logger.info('log.former_replica.deleted', fields);
        this.#removeLog(topicId, partition);
      } else logger.warn('log.former_replica.kept', { ...fields, hint: formerReplicaHint });
    }
  }

  /** Whether all partitions of the topic on this broker are open or known to be offline. */
  isReady(topicId: TopicId): boolean {
    const { metadata, nodeId, partitions } = this.#context;
    const topic = metadata.image().topics.get(topicId);
    if (topic === undefined) return true;
    // This check comes first because the loop below is slow for topics with thousands of partitions.
    if (this.#opening.has(topicId)) return false;
    return topic.partitions.every(
      (state, index) =>
        !state.replicas.includes(nodeId) ||
        partitions.get(topicId, index) !== undefined ||
        partitions.isOffline(topicId, index),
    );
  }

  #findMissing({ partitions }: MetadataDelta): void {
    const { nodeId, logManager, logger } = this.#context;
    this.#missing.find(partitions, nodeId, logManager);
    for (const missing of this.missingLogs ?? []) logger.warn('log.missing', { ...missing, hint: missingLogHint });
    for (const [topic, indexes] of missingOnlyReplicas(partitions, nodeId, logManager))
      logger.warn('log.only_replica.missing', { topic, partitions: indexes, hint: onlyReplicaHint });
  }

  /** Removes the topics that were deleted while this broker was stopped, or whose removal it did not complete. */
  #removeDeletedMeanwhile({ topics, deletedTopics }: MetadataImage): void {
    const isDeleted = (id: TopicId): boolean => wasDeleted(deletedTopics, id) && !topics.has(id);
    for (const topicId of this.#unknownTopics.filter(isDeleted)) {
      this.#context.logger.info('log.deleted_topic.removed', { topicId });
      this.#removeLogs(topicId);
    }
    this.#unknownTopics = this.#unknownTopics.filter((id) => !isDeleted(id));
  }

  #removeTopics(topicIds: readonly TopicId[]): void {
    for (const topicId of topicIds)
      if (!this.#removeLocalTopic(topicId) && this.#context.logManager.topicIds.has(topicId)) this.#removeLogs(topicId);
  }

  /** Returns false if this broker has no partition of the topic. */
  #removeLocalTopic(topicId: TopicId): boolean {
    const local = this.#context.partitions.removeTopic(topicId);
    if (local === undefined) return false;
    for (const partition of local.partitions) partition?.close();
    this.#context.traffic.forget(local.name);
    this.#removeLogs(topicId);
    return true;
  }

  #removeLogs(topicId: TopicId): void {
    this.#jobs.add(() =>
      this.#guarded('topic.removal.failed', topicId, () => this.#context.logManager.deleteTopic(topicId)),
    );
  }

  #applyPartitionChange(change: PartitionChange, image: MetadataImage): void {
    const { topicId, topicName, index, after } = change;
    if (!image.topics.has(topicId)) return;
    const partition = this.#context.partitions.get(topicId, index);
    if (after?.replicas.includes(this.#context.nodeId) !== true) {
      if (partition !== undefined) this.#leave(partition);
    } else if (partition !== undefined) {
      const settings = this.#settingsOf(image, topicName);
      const ofLog = replicaLogSettings(settings.log, image, after, this.#context.nodeId);
      if (ofLog.flushPolicy !== partition.log.settings.flushPolicy) partition.log.configure(ofLog);
      partition.takeRole(after, settings.minInsyncReplicas);
    } else if (!this.#missing.has(topicId, index)) {
      this.#open(topicId, topicName, index);
    }
  }

  /**
   * Opens a log, or uses it if it is already open, as after a start. There may be thousands, so each one waits for its
   * turn.
   */
  #open(topicId: TopicId, topicName: string, index: PartitionIndex): void {
    const { logManager, metadata, partitions, logger } = this.#context;
    this.#opening.set(topicId, (this.#opening.get(topicId) ?? 0) + 1);
    this.#jobs.add(async () => {
      let log: PartitionLog | undefined;
      try {
        const image = metadata.image();
        if (image.topics.has(topicId))
          log =
            logManager.get(topicId, index) ??
            (await logManager.create(topicId, index, this.#settingsOf(image, topicName).log));
      } catch (error) {
        logger.error('partition.offline', { topicId, topic: topicName, partition: index, reason: messageOf(error) });
        partitions.goOffline(topicId, index);
      }
      this.#noLongerOpening(topicId);
      if (log !== undefined) this.#opened(log, topicName);
      // Also if nothing was opened: a partition that changes meanwhile has a second job, which may end last.
      this.#context.topicChanged(topicId);
    });
  }

  #noLongerOpening(topicId: TopicId): void {
    const left = (this.#opening.get(topicId) ?? 1) - 1;
    if (left === 0) this.#opening.delete(topicId);
    else this.#opening.set(topicId, left);
  }

  /**
   * A log is open. Its partition gets its role from the newest metadata, if the partition is still assigned to this
   * broker.
   */
  #opened(log: PartitionLog, topicName: string): void {
    const { metadata, partitions, nodeId } = this.#context;
    const image = metadata.image();
    const state = partitionOf(image, log.topicId, log.partition);
    if (state === undefined) {
      if (image.topics.has(log.topicId)) this.#removeLog(log.topicId, log.partition);
      else this.#removeTopics([log.topicId]);
      return;
    }
    if (partitions.get(log.topicId, log.partition) !== undefined) return;
    if (!state.replicas.includes(nodeId)) {
      // The replica was removed while its log was being opened.
      this.#removeLog(log.topicId, log.partition);
      return;
    }
    const settings = this.#settingsOf(image, topicName);
    log.configure(replicaLogSettings(settings.log, image, state, nodeId));
    const traffic = this.#context.traffic.of(topicName);
    const identity = { topicId: log.topicId, topicName, index: log.partition, log, traffic };
    const partition = new Partition(identity, state, this.#context);
    partition.takeMode(settings.mode);
    partition.takeRole(state, settings.minInsyncReplicas);
    for (const header of partitions.earlyWrites.take(log.topicId, log.partition)) log.producers.noteRefused(header);
    partitions.addTopic(log.topicId, topicName).partitions[log.partition] = partition;
    partitions.comeOnline(log.topicId, log.partition);
  }

  /** The replica was removed from this broker. */
  #leave(partition: Partition): void {
    this.#close(partition);
    this.#removeLog(partition.topicId, partition.index);
  }

  #close(partition: Partition): void {
    partition.close();
    const local = this.#context.partitions.topicWithId(partition.topicId);
    if (local !== undefined) local.partitions[partition.index] = undefined;
  }

  #removeLog(topicId: TopicId, index: PartitionIndex): void {
    this.#jobs.add(() =>
      this.#guarded('partition.removal.failed', topicId, () => this.#context.logManager.delete(topicId, index)),
    );
  }

  /** The end of a restore shows a topic to clients. A promotion lets them write, and turns its retention on. */
  #updateAccess({ topicsChanged }: MetadataDelta, image: MetadataImage): void {
    for (const topic of topicsChanged) {
      const isOpen = copyingModeOf(topic) === undefined && topic.seal === undefined;
      for (const partition of this.#context.partitions.topicWithId(topic.id)?.partitions ?? []) {
        if (partition === undefined || (isOpen && partition.mode.kind === 'open' && partition.mode.isSealed !== true))
          continue;
        const settings = this.#settingsOf(image, topic.name);
        if (settings.mode.kind === partition.mode.kind) partition.takeMode(settings.mode);
        else this.#apply(partition, settings);
      }
    }
  }

  /** The phase of a site opens and closes all its partitions, and each point of a standby lets their compaction advance. */
  #followSite({ before, after }: NonNullable<MetadataDelta['standby']>, image: MetadataImage): void {
    const hasNewPhase = before?.phase !== after?.phase;
    for (const { id, name, partitions } of this.#context.partitions.topics()) {
      if (!hasNewPhase && before?.ranges.get(id) === after?.ranges.get(id)) continue;
      for (const partition of partitions) {
        if (partition !== undefined) this.#apply(partition, this.#settingsOf(image, name));
        if (!hasNewPhase) continue;
        // The offsets of jobs that were finished after the point will belong to other jobs.
        partition?.log.noteFinished(0 as Offset);
        partition?.wakeReaders();
      }
      if (hasNewPhase) this.#context.topicChanged(id);
    }
  }

  #configure(delta: MetadataDelta, image: MetadataImage): void {
    for (const { resource } of delta.configs) {
      if (resource.type === ConfigResourceType.broker) {
        for (const partition of this.#context.partitions)
          this.#apply(partition, this.#settingsOf(image, partition.topicName));
        return;
      }
    }
    for (const { resource } of delta.configs) {
      if (resource.type !== ConfigResourceType.topic) continue;
      const local = this.#context.partitions.topicNamed(resource.name);
      if (local === undefined) continue;
      const settings = this.#settingsOf(image, resource.name);
      for (const partition of local.partitions) if (partition !== undefined) this.#apply(partition, settings);
    }
  }

  #apply(partition: Partition, settings: TopicSettings): void {
    const { metadata, nodeId } = this.#context;
    partition.log.configure(replicaLogSettings(settings.log, metadata.image(), partition.state, nodeId));
    partition.takeMode(settings.mode);
    partition.requireReplicas(settings.minInsyncReplicas);
  }

  async #guarded(event: string, topicId: TopicId, job: () => Promise<void>): Promise<void> {
    try {
      await job();
    } catch (error) {
      this.#context.logger.error(event, { topicId, reason: messageOf(error) });
    }
  }
}

const formerReplicaHint =
  'this broker has no replica of the partition, but the metadata may be older than the log, so its records are kept; if the other replicas have them, delete the directory while the node is stopped';

const onlyReplicaHint =
  'these partitions have no files and no other replica, so they begin without records; if they had any, check the volume';

const missingLogHint =
  'these logs are missing, have lost records or cannot be opened, so other replicas lead, and they are copied again; if you did not delete the directories, check the volume';
