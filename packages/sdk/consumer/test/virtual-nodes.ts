/**
 * Two nodes for tests of the consumer, over the in-memory network in virtual time. Node 1 always responds, returns the
 * metadata and leads partition 0. Node 2 leads the others, and can be up, down or hang.
 */
import { type LeaderEpoch, RpcError, type RpcListener, type RpcRegistration, serve } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { setBatchLeaderEpoch } from '@ottla/record-batch';
import {
  clusterService,
  createMemoryRpc,
  type FetchPartition,
  type FetchPartitionResult,
  type FetchRequest,
  type ListOffsetsRequest,
  logService,
  serveUnary,
} from '@ottla/rpc';
import { createVirtualPlatform, type VirtualPlatform } from '@ottla/testing';
import { batch } from './batches.ts';

const listening = {
  messageBytesMax: 10_000_000,
  streamsPerConnectionMax: 100,
  connectionsMax: 100,
  healthAndReflection: false,
};

export class VirtualNodes {
  readonly platform: VirtualPlatform;
  /** Values of each partition. */
  logs: readonly (readonly string[])[];
  /** The key of the record with this value. Default: records have no keys. */
  keyOf: ((value: string) => string) | undefined;
  /** Replaces the response with the records of a partition, from this offset on. */
  stored: ((fetchOffset: number) => Partial<FetchPartitionResult>) | undefined;
  /** The topics in a response with all topics. */
  topics: readonly string[] = ['t'];
  /** Retention has deleted the records before this offset, in all partitions. */
  logStartOffset = 0;
  /** The id of the topic. */
  topicId = 'id';
  /** The requests to node 2. */
  readonly askedOfTwo: (FetchRequest | ListOffsetsRequest)[] = [];
  /** The number of metadata requests. */
  metadataCalls = 0;
  /** Metadata requests lose their connection. */
  failsMetadata = false;
  /** Node 2 accepts requests but does not respond. */
  isHung = false;
  /** Node 2 is out of service: its partitions have no leader. */
  isFenced = false;
  /** Node 1 leads all partitions. */
  isReplaced = false;
  /** How long a response with offsets takes, in milliseconds. */
  lookUpMs = 0;
  /** The epoch of all leaders. */
  leaderEpoch = 3;
  /** The ends of earlier epochs in the log of partition 0, after unclean elections. */
  readonly #epochEnds = new Map<number, number>();
  #two: RpcListener | undefined;

  constructor(logs: readonly (readonly string[])[]) {
    this.logs = logs;
    const { compression, crc32c } = defaultClientPlatform();
    this.platform = createVirtualPlatform(1, {
      rpc: ({ timers }) => createMemoryRpc({ timers }),
      compression,
      crc32c,
    });
  }

  readonly bootstrapServers = 'one:9093';

  /** The topic is deleted and created again, with these values. */
  createAgain(logs: readonly (readonly string[])[]): void {
    this.logs = logs;
    this.topicId += ', again';
  }

  /** A replica that has only the first records of partition 0 becomes its leader, and gets these values. */
  electUnclean(recordsKept: number, values: readonly string[]): void {
    this.#epochEnds.set(this.leaderEpoch, recordsKept);
    this.leaderEpoch += 1;
    const [first = [], ...others] = this.logs;
    this.logs = [[...first.slice(0, recordsKept), ...values], ...others];
  }

  /** Node 1 comes up. It also serves `others`. */
  async start(others: readonly RpcRegistration[] = []): Promise<void> {
    await this.platform.rpc.listen({ host: 'one', port: 9093, ...listening }, [
      serveUnary(clusterService.getMetadata, ({ topics, allTopics }) =>
        this.#metadata(allTopics ? this.topics : topics),
      ),
      ...this.#log(1),
      ...others,
    ]);
  }

  /** Starts node 2. */
  async up(): Promise<void> {
    this.#two = await this.platform.rpc.listen({ host: 'two', port: 9093, ...listening }, this.#log(2));
  }

  /** Stops node 2 with all of its connections. */
  async down(): Promise<void> {
    const closing = this.#two?.close(0);
    if (closing !== undefined) await this.platform.time.settle(closing);
    this.#two = undefined;
  }

  #metadata(topics: readonly string[]) {
    this.metadataCalls += 1;
    if (this.failsMetadata) throw new RpcError('unavailable', 'the connection is lost');
    const two = { id: 2, host: 'two', port: 9093, rack: '' };
    return {
      clusterId: 'c',
      controllerId: 1,
      version: '0.11.0',
      nodes: [{ id: 1, host: 'one', port: 9093, rack: '' }, ...(this.isFenced ? [] : [two])],
      topics: topics.map((name) => ({
        name,
        topicId: this.topicId,
        internal: false,
        partitions: this.logs.map((_, partition) => {
          const id = partition === 0 || this.isReplaced ? 1 : 2;
          const leaderId = id === 2 && this.isFenced ? -1 : id;
          const replicas = { replicaIds: [id], inSyncReplicaIds: [id], offlineReplicaIds: [] };
          return { partition, leaderId, leaderEpoch: this.leaderEpoch, ...replicas };
        }),
      })),
    };
  }

  #log(nodeId: number) {
    const { timers } = this.platform;
    const ask = (request: FetchRequest | ListOffsetsRequest): boolean => {
      if (nodeId === 2) this.askedOfTwo.push(request);
      return !(nodeId === 2 && this.isHung);
    };
    return [
      serve(logService.fetch, (stream) => ({
        message: (request) => {
          if (!ask(request)) return;
          const partitions = request.partitions.map((one) => this.#read(one)).filter((one) => one !== undefined);
          const afterMs = partitions.length > 0 ? 1 : request.maxWaitMs;
          timers.after(afterMs, () => stream.write({ correlationId: request.correlationId, partitions }));
        },
        drained: () => undefined,
        ended: () => undefined,
        failed: () => undefined,
      })),
      serveUnary(logService.listOffsets, async (request) => {
        if (!ask(request)) return new Promise<never>(() => undefined);
        const partitions = request.partitions.map(({ topic, partition, at }) => {
          const offset = at?.kind === 'earliest' ? this.logStartOffset : this.logs[partition]!.length;
          return { topic, partition, offset, timestampMs: -1, leaderEpoch: this.leaderEpoch };
        });
        if (this.lookUpMs > 0) await new Promise<void>((resolve) => void timers.after(this.lookUpMs, resolve));
        return { partitions };
      }),
    ];
  }

  #read({ topic, topicId, partition, fetchOffset, currentLeaderEpoch, lastFetchedEpoch }: FetchPartition) {
    const log = this.logs[partition]!;
    const bounds = { highWatermark: log.length, lastStableOffset: log.length, logStartOffset: this.logStartOffset };
    const result: FetchPartitionResult = {
      ...{ topic, topicId, partition, ...bounds },
      abortedTransactions: [],
      batches: new Uint8Array(0),
    };
    if (fetchOffset < this.logStartOffset) return { ...result, error: { code: 1, message: 'scripted' } };
    if (topicId !== this.topicId) return { ...result, error: { code: 100, message: 'scripted' } };
    if (currentLeaderEpoch >= 0 && currentLeaderEpoch !== this.leaderEpoch)
      return { ...result, error: { code: currentLeaderEpoch < this.leaderEpoch ? 74 : 75, message: 'scripted' } };
    const epochEnd = this.#epochEnds.get(lastFetchedEpoch) ?? Infinity;
    if (fetchOffset > epochEnd) return { ...result, divergingEpoch: { epoch: lastFetchedEpoch, endOffset: epochEnd } };
    if (fetchOffset >= log.length) return undefined;
    if (this.stored !== undefined) return { ...result, ...this.stored(fetchOffset) };
    const batches = batch(fetchOffset, log.slice(fetchOffset), { keyOf: this.keyOf });
    setBatchLeaderEpoch(batches, 0, this.leaderEpoch as LeaderEpoch);
    return { ...result, batches };
  }
}
