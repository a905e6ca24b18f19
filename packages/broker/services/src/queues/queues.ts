import { nodeCaller } from '@ottla/admission';
import { ErrorCode, outcome, type ProtocolOutcome, SharedTimers, ThrottledLog, type TopicId } from '@ottla/base';
import { keepsUnfinished, type MetadataDelta, topicByName } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import type { HostedCoordinator } from '../coordinators/hosted-coordinator.ts';
import { type ShareRules, shareRulesOf } from '../groups/share-rules.ts';
import { queueHeapShare, queueIdleMsMax } from '../limits.ts';
import type { JobSample } from '../measuring/history-service.ts';
import { WallClockTimers } from '../wall-clock-timers.ts';
import { BusyQueues } from './busy-queues.ts';
import { momentOf, type QueuesOptions } from './context.ts';
import { keepDeadLetters } from './dead-letter-topic.ts';
import { serveDeadLetters } from './dead-letters.ts';
import { JobsService } from './jobs-service.ts';
import { LedQueue, type QueueHost } from './led-queue.ts';
import { serveMeasures } from './measure-queue.ts';
import { QueueMetrics } from './queue-metrics.ts';
import { QueueRetention } from './queue-retention.ts';
import { QueueSession, type SessionHost } from './queue-session.ts';
import { serveStore } from './queue-store.ts';
import { jobRetentionMs } from './queue-topics.ts';
import { servePermits } from './rate-permits.ts';
import { ShareGroupsService, type Worker } from './share-groups-service.ts';

/**
 * The queues (share groups) on the partitions that this broker leads. A queue is loaded by the first request for it, or when it has dead
 * letters to write. So a broker without share groups spends no memory, timers or calls on them.
 */
export class Queues implements HostedCoordinator {
  readonly groups: ShareGroupsService;
  readonly jobs: JobsService;
  readonly metrics: QueueMetrics;
  /** For the periodic work of queues and their workers. */
  readonly sharedTimers: SharedTimers;
  readonly #host: QueueHost & SessionHost;
  readonly #queues = new Map<Partition, Map<string, LedQueue>>();
  readonly #retention: QueueRetention;
  readonly #busy: BusyQueues;
  readonly #changeListeners = new Set<() => void>();
  #lastHolderId = 0;
  /** The feature level at the last change of the metadata. The rules of groups depend on it. */
  #level = 0;
  #isStopping = false;

  constructor(options: QueuesOptions) {
    this.sharedTimers = new SharedTimers(options.timers, options.clock);
    this.#host = {
      ...options,
      wallClockTimers: new WallClockTimers(this.sharedTimers, options.clock),
      problems: new ThrottledLog(options.logger, options.clock),
      memory: {
        bytesMax: (options.heapBytesMax ?? Infinity) * queueHeapShare,
        usedBytes: 0,
        deadBytes: 0,
        historyBytes: 0,
        takenIdBytes: 0,
        moveBytes: 0,
      },
      scannedMemory: { bytes: 0 },
      count: (names, event, records) => this.metrics.events.add(names, event, records),
      queueOf: (groupId, partition) => this.#queueOf(groupId, partition),
      closed: ({ partition, address }) => {
        const ofPartition = this.#queues.get(partition);
        ofPartition?.delete(address.groupId);
        if (ofPartition?.size === 0) this.#queues.delete(partition);
      },
    };
    this.groups = new ShareGroupsService(this.#host);
    this.jobs = new JobsService(this.#host, this.groups);
    this.metrics = new QueueMetrics(this.#host);
    this.#retention = new QueueRetention(this.#host);
    this.#busy = new BusyQueues(this.#host);
    serveStore(this.#host);
    serveDeadLetters(this.#host);
    serveMeasures(this.#host);
    servePermits(this.#host);
  }

  /** Whether requests must not wait any more. */
  get isStopping(): boolean {
    return this.#isStopping;
  }

  /** Call `groups.admitWorker` or `groups.memberRefusal` first, because the session checks only the permissions on topics. */
  openSession(groupId: string): QueueSession {
    this.#lastHolderId += 1;
    return new QueueSession(this.#host, groupId, this.#lastHolderId);
  }

  /** Removes a worker that is known to be dead from its group, and expires its locks in the partitions that this node leads. */
  async dismissWorker(worker: Worker & { readonly workerId: number }): Promise<ErrorCode> {
    const { metadata, partitions, clock } = this.#host;
    const topic = topicByName(metadata.image(), worker.topic);
    if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const expiring = topic.partitions.map(async ({ leader }, index) => {
      if (leader !== this.#host.nodeId) return ErrorCode.NONE;
      const partition = partitions.get(topic.id, index);
      if (partition?.isLeader !== true) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
      const queue = this.#queueOf(worker.groupId, partition);
      await queue.waitUntil(() => true, clock.monotonicMs() + queueIdleMsMax);
      if (queue.core === undefined) return queue.closedWith || ErrorCode.NOT_LEADER_OR_FOLLOWER;
      queue.core.expireLocksOf(worker.workerId, momentOf(this.#host));
      return queue.stored();
    });
    const problem = (await Promise.all(expiring)).find((code) => code !== ErrorCode.NONE);
    return problem ?? (await this.groups.report(nodeCaller, worker, true)).code;
  }

  /** Turns off the default retention of the group's dead-letter topic. Called when a worker of `ottla/queue` starts. */
  keepDeadLettersOf(groupId: string): void {
    void keepDeadLetters(this.#host, this.rulesOf(groupId).deadLetterTopic);
  }

  rulesOf(groupId: string): ShareRules {
    return shareRulesOf(this.#host, groupId);
  }

  /** The error if `activeMax`, the limit of running jobs, is below the number of partitions. They divide it, so some could run no job. */
  activeLimitProblem(groupId: string, topicId: TopicId): ProtocolOutcome | undefined {
    const { activeMax } = this.rulesOf(groupId);
    const partitions = this.#host.metadata.image().topics.get(topicId)?.partitions.length ?? 0;
    if (activeMax === 0 || activeMax >= partitions) return undefined;
    return outcome(
      ErrorCode.INVALID_CONFIG,
      `The jobs of some partitions cannot start, because maxActive (share.max.record.locks) is ${activeMax}, and each of the ${partitions} partitions needs a share. Raise it to at least ${partitions}.`,
    );
  }

  /** The age at which the topic deletes an unfinished job; undefined if it does not. */
  retentionMsOf(topic: string): number | undefined {
    return jobRetentionMs(this.#host, topic);
  }

  /** The job counts for this node's history of metrics. It loads no queue, and sends no message. */
  takeJobSamples(): JobSample[] {
    return [...this.metrics.events.takeEnded(), ...this.#all().flatMap(waitingJobsOf)];
  }

  /** Calls the function after changes of partitions, configs or ACLs, and when the broker stops. Returns the function that ends that. */
  onChange(listener: () => void): () => void {
    this.#changeListeners.add(listener);
    return () => void this.#changeListeners.delete(listener);
  }

  follow({ acls, configs, partitions, topicsChanged, topicsDeleted }: MetadataDelta): void {
    if (partitions.length > 0 || topicsDeleted.length > 0 || acls.length > 0) this.#notifyListeners();
    if (partitions.length > 0 || configs.length > 0 || topicsChanged.length > 0) this.#busy.watch();
    if (topicsDeleted.length > 0) this.metrics.events.topicsDeleted();
    const { metadataLevel } = this.#host.metadata.image().cluster;
    if (configs.length > 0 || metadataLevel !== this.#level) for (const queue of this.#all()) queue.configure();
    this.#level = metadataLevel;
    if (configs.length === 0) return;
    this.#retention.watch();
    this.#notifyListeners();
  }

  topicChanged(topicId: TopicId): void {
    const { partitions, metadata, defaults } = this.#host;
    const name = partitions.topicWithId(topicId)?.name;
    if (name !== undefined && keepsUnfinished(metadata.image(), name, defaults)) this.#retention.watch();
    this.#busy.watch();
    this.#notifyListeners();
  }

  endWaits(): void {
    this.#isStopping = true;
    this.#notifyListeners();
  }

  close(): void {
    this.#retention.close();
    this.#busy.close();
    this.metrics.events.close();
    for (const queue of this.#all()) queue.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  #notifyListeners(): void {
    if (this.#changeListeners.size === 0) return;
    this.#host.timers.soon(() => {
      for (const listener of [...this.#changeListeners]) listener();
    });
  }

  #all(): LedQueue[] {
    return [...this.#queues.values()].flatMap((ofPartition) => [...ofPartition.values()]);
  }

  #queueOf(groupId: string, partition: Partition): LedQueue {
    const ofPartition = this.#queues.getOrInsertComputed(partition, () => new Map());
    return ofPartition.getOrInsertComputed(groupId, () => new LedQueue(this.#host, groupId, partition));
  }
}

/** Jobs that the queue has not read yet count as ready, as in its description. */
function waitingJobsOf({ core, address, partition, readEnd }: LedQueue): JobSample[] {
  if (core === undefined) return [];
  const { ready, delayed, blocked } = core.counts;
  const queue = { groupId: address.groupId, topic: partition.topicName };
  return [
    { ...queue, figure: 'waiting', value: ready + delayed + blocked + Math.max(0, readEnd - core.nextOffset) },
    { ...queue, figure: 'loadedPartitions', value: 1 },
  ];
}
