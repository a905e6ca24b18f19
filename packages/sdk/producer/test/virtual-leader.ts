/**
 * A node for tests of the producer: metadata, producer ids, and one log with the rules of idempotent producers
 * (sequence numbers, the last five batches), over the in-memory network in virtual time. A test sets the result of each
 * request.
 */
import { ErrorCode, RpcError, type RpcStream, serve } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import {
  batchBaseSequence,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  readRecords,
} from '@ottla/record-batch';
import {
  clusterService,
  createMemoryRpc,
  logService,
  type ProducePartition,
  type ProduceRequest,
  type ProduceResponse,
  serveUnary,
} from '@ottla/rpc';
import { createVirtualPlatform, type VirtualPlatform } from '@ottla/testing';

/** The result of a request: success, an error code, or a lost response before or after the batch was stored. */
export type BatchOutcome = 'work' | 'lostBefore' | 'lostAfter' | 'silent' | number;

interface Remembered {
  readonly baseSequence: number;
  readonly count: number;
  readonly baseOffset: number;
}

interface ProducerMemory {
  epoch: number;
  nextSequence: number;
  batches: Remembered[];
}

export class VirtualLeader {
  readonly platform: VirtualPlatform;
  /** Values in each partition, in the order of the log. */
  readonly logs: string[][];
  readonly requests: ProduceRequest[] = [];
  /** Called for the batch of each partition. */
  batchOutcome: (request: ProduceRequest, partition: ProducePartition) => BatchOutcome = () => 'work';
  /** Partitions of another leader, which cannot be reached. */
  readonly away = new Set<number>();
  /** Partitions of another leader, which accepts connections and does not respond. */
  readonly suspended = new Set<number>();
  /** Partitions without a leader. */
  readonly leaderless = new Set<number>();
  /** The metadata does not contain the leader, as during its restart. */
  isMissingNode = false;
  /** The topics of each metadata request. */
  readonly metadataAsked: (readonly string[])[] = [];
  /** Topics that are reported as missing this many more times. */
  missing = 0;
  /** The latency of a response in milliseconds. */
  latencyMs = 1;
  port = 0;
  /** The address of a node that leads no partition. */
  otherNode = '';
  #suspendedPort = 0;
  readonly #compression = defaultClientPlatform().compression;
  readonly #memory = new Map<string, ProducerMemory>();
  #nextProducerId = 100;

  constructor(partitions: number, seed = 1) {
    this.platform = createVirtualPlatform(seed, {
      rpc: ({ timers }) => createMemoryRpc({ timers }),
      compression: this.#compression,
      crc32c: defaultClientPlatform().crc32c,
    });
    this.logs = Array.from({ length: partitions }, () => []);
  }

  async listen(): Promise<void> {
    const options = {
      host: 'n',
      port: 0,
      messageBytesMax: 10_000_000,
      streamsPerConnectionMax: 100,
      connectionsMax: 100,
      healthAndReflection: false,
    };
    const ofAnyNode = [
      serveUnary(clusterService.getMetadata, ({ topics }) => this.#metadata(topics)),
      serveUnary(logService.initProducerId, ({ producerId, producerEpoch }) =>
        producerId >= 0
          ? { producerId, producerEpoch: producerEpoch + 1 }
          : { producerId: this.#nextProducerId++, producerEpoch: 0 },
      ),
    ];
    const other = await this.platform.rpc.listen({ ...options, host: 'other' }, ofAnyNode);
    this.otherNode = `other:${other.address.port}`;
    const { address } = await this.platform.rpc.listen(options, [
      ...ofAnyNode,
      serve(logService.produce, (stream) => ({
        message: (request) => this.#produce(stream, request),
        drained: () => undefined,
        ended: () => undefined,
        failed: () => undefined,
      })),
    ]);
    this.port = address.port;
    const ignore = (): void => undefined;
    const suspended = await this.platform.rpc.listen(options, [
      serve(logService.produce, () => ({ message: ignore, drained: ignore, ended: ignore, failed: ignore })),
    ]);
    this.#suspendedPort = suspended.address.port;
  }

  #metadata(topics: readonly string[]) {
    this.metadataAsked.push(topics);
    const isMissing = this.missing > 0;
    if (isMissing) this.missing -= 1;
    return {
      clusterId: 'c',
      controllerId: 1,
      version: '0.11.0',
      nodes: this.isMissingNode
        ? []
        : [
            { id: 1, host: 'n', port: this.port, rack: '' },
            { id: 2, host: 'away', port: 1, rack: '' },
            { id: 3, host: 'n', port: this.#suspendedPort, rack: '' },
          ],
      topics: topics.map((name) => ({
        ...(isMissing ? { error: { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message: 'no such topic' } } : {}),
        name,
        topicId: 'id',
        internal: false,
        partitions: isMissing
          ? []
          : this.logs.map((_, partition) => ({
              partition,
              leaderId: this.#leaderOf(partition),
              leaderEpoch: 0,
              replicaIds: [1],
              inSyncReplicaIds: [1],
              offlineReplicaIds: [],
            })),
      })),
    };
  }

  #leaderOf(partition: number): number {
    if (this.leaderless.has(partition) || this.isMissingNode) return -1;
    if (this.away.has(partition)) return 2;
    return this.suspended.has(partition) ? 3 : 1;
  }

  #produce(stream: RpcStream<ProduceResponse>, request: ProduceRequest): void {
    this.requests.push(request);
    const batchOutcomes = request.partitions.map((partition) => this.batchOutcome(request, partition));
    if (batchOutcomes.includes('lostBefore')) {
      this.platform.timers.after(this.latencyMs, () => stream.abort(lost()));
      return;
    }
    const partitions = request.partitions.map((partition, index) => {
      const batchOutcome = batchOutcomes[index];
      const result =
        typeof batchOutcome === 'number' ? { code: batchOutcome, baseOffset: -1 } : this.#append(partition);
      return {
        topic: partition.topic,
        topicId: partition.topicId,
        partition: partition.partition,
        ...(result.code === 0 ? {} : { error: { code: result.code, message: 'scripted' } }),
        baseOffset: result.baseOffset,
        logAppendTimeMs: -1,
        logStartOffset: 0,
        recordErrors: [],
      };
    });
    if (batchOutcomes.includes('silent')) return;
    this.platform.timers.after(this.latencyMs, () => {
      if (batchOutcomes.includes('lostAfter')) stream.abort(lost());
      else stream.write({ correlationId: request.correlationId, partitions });
    });
  }

  #append({ partition, batches }: ProducePartition): { readonly code: number; readonly baseOffset: number } {
    const log = this.logs[partition]!;
    const baseOffset = log.length;
    const known = this.#check(partition, batches, baseOffset);
    if (known !== undefined) return known;
    for (const { value } of readRecords(batches, 0, { compression: this.#compression }))
      log.push(new TextDecoder().decode(value ?? new Uint8Array(0)));
    return { code: 0, baseOffset };
  }

  /** The rules of an idempotent producer. Returns a response if the batch must not be stored. */
  #check(partition: number, batch: Uint8Array, baseOffset: number) {
    const producerId = batchProducerId(batch, 0);
    if (producerId < 0) return undefined;
    const epoch = batchProducerEpoch(batch, 0);
    const baseSequence = batchBaseSequence(batch, 0);
    const count = batchRecordCount(batch, 0);
    const key = `${producerId}/${partition}`;
    const memory = this.#memory.get(key) ?? { epoch, nextSequence: 0, batches: [] };
    if (epoch < memory.epoch) return { code: ErrorCode.INVALID_PRODUCER_EPOCH, baseOffset: -1 };
    if (epoch > memory.epoch) Object.assign(memory, { epoch, nextSequence: 0, batches: [] });
    const same = memory.batches.find((other) => other.baseSequence === baseSequence && other.count === count);
    if (same !== undefined) return { code: 0, baseOffset: same.baseOffset };
    if (baseSequence !== memory.nextSequence) return { code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, baseOffset: -1 };
    memory.nextSequence += count;
    memory.batches = [...memory.batches, { baseSequence, count, baseOffset }].slice(-5);
    this.#memory.set(key, memory);
    return undefined;
  }
}

function lost(): RpcError {
  return new RpcError('unavailable', 'connection lost');
}
