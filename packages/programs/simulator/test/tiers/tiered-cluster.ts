/** Three whole nodes with a bucket on virtual time, for tests that tell one story. */
import { ErrorCode, type ProducerId, type TopicId } from '@ottla/base';
import { type BrokerServices, type FetchResult, nodeCaller, topicNamed } from '@ottla/broker';
import { type ArchivePointer, archiveOf, type MetadataImage } from '@ottla/metadata-core';
import type { AssembledNode } from '@ottla/node';
import type { Partition } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import {
  BatchField,
  buildEndTransactionBatch,
  forEachBatch,
  RecordBatchBuilder,
  readRecords,
  setBatchProducer,
} from '@ottla/record-batch';
import { createSeededRandomness, VirtualObjectStore } from '@ottla/testing';
import { NodeStorage, type TierRules } from '@ottla/tiers';
import { Cluster } from '../../src/cluster/cluster.ts';
import { drawClusterSwarm } from '../../src/cluster/swarm.ts';
import { appendAtOffsets } from '../../src/mirror/batches.ts';
import { RunControl } from '../../src/run-control.ts';
import { livingStore } from '../../src/tiers/bucket.ts';

export const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c };
export const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '100', 'segment.ms': '500' };

export class TieredCluster {
  readonly control = new RunControl({ seed: 1 });
  readonly store = new VirtualObjectStore(this.control.time.timers);
  readonly cluster: Cluster;
  readonly #partitions: Partition[] = [];
  readonly #isAlive = new Map<Partition, () => boolean>();

  constructor(settings: Record<string, string>, rules?: TierRules) {
    const chance = createSeededRandomness(1);
    const storage = {
      'remote.segment.bytes': '2048',
      'remote.upload.interval.ms': '1000',
      'remote.sweep.interval.ms': '3000',
    };
    const quick = {
      syncMs: [1, 2],
      wireMs: [1, 2],
      sessionTimeoutMs: 1500,
      replicaLagMs: 1000,
      flushPolicy: 'group',
      newcomer: 'none',
    } as const;
    const swarm = {
      ...drawClusterSwarm(chance),
      ...quick,
      settings: { 'log.retention.check.interval.ms': '1000', ...storage, ...settings },
    };
    this.cluster = new Cluster({
      control: this.control,
      chance,
      swarm,
      bucket: (platform, life) => (parts) => {
        const node = new NodeStorage(
          { store: livingStore(this.store, life), platform, cacheBytes: 4096, requestTimeoutMs: 5000, rules },
          parts,
        );
        const tiersOf = node.tiersOf.bind(node);
        node.tiersOf = (partition) => {
          this.#partitions.unshift(partition);
          this.#isAlive.set(partition, () => !life.ended);
          return tiersOf(partition);
        };
        return node;
      },
    });
  }

  static async started(settings: Record<string, string> = {}, rules?: TierRules): Promise<TieredCluster> {
    const made = new TieredCluster(settings, rules);
    await made.settle(made.cluster.up());
    return made;
  }

  get node(): AssembledNode {
    return this.cluster.members.find(({ machine }) => machine.node !== undefined)?.machine.node as AssembledNode;
  }

  get image(): MetadataImage {
    return this.node.metadata.image();
  }

  async settle<Result>(work: Promise<Result>): Promise<Result> {
    await this.control.within(120_000, 'the work', work);
    return work;
  }

  pass(ms: number): Promise<void> {
    return this.control.pass(ms);
  }

  async until(holds: () => boolean, timeoutMs = 60_000): Promise<void> {
    if (!(await this.control.until(timeoutMs, 50, holds)))
      throw new Error(`never ${holds.toString()}\n${this.control.timeline.last(15).join('\n')}`);
  }

  async create(name: string, configs: Record<string, string>, partitions = 1): Promise<void> {
    const topic = {
      name,
      partitions,
      replicationFactor: 3,
      assignments: [],
      configs: new Map(Object.entries(configs)),
    };
    await this.settle(this.node.metadata.submit({ kind: 'createTopics', topics: [topic], validateOnly: false }));
    await this.until(() => this.replicas(name, partitions - 1).length === 3);
  }

  /** Resolves with the message of a refusal. */
  async alter(name: string, configs: Record<string, string>): Promise<string | undefined> {
    const changes = Object.entries(configs).map(([key, value]) => ({ name: key, value, operation: 'set' as const }));
    const result = await this.settle(
      this.node.metadata.submit({
        kind: 'incrementalAlterConfigs',
        resources: [{ type: 2, name, changes }],
        validateOnly: false,
      }),
    );
    return result.kind === 'committed' ? result.reply.resources[0]?.outcome.message : result.outcome.message;
  }

  replicas(topic: string, index = 0): Partition[] {
    return this.#partitions.filter(
      (one) => one.topicName === topic && one.index === index && !one.isClosed && this.#isAlive.get(one)?.(),
    );
  }

  leader(topic: string, index = 0): Partition {
    return this.replicas(topic, index).find(({ isLeader }) => isLeader) as Partition;
  }

  machine(id: number): Cluster['members'][number]['machine'] {
    return (this.cluster.members[id - 1] as Cluster['members'][number]).machine;
  }

  services(topic: string): BrokerServices {
    return this.machine(this.leader(topic).state.leader).node?.broker.services as BrokerServices;
  }

  /** One batch for each record, whose value begins with its offset. Resolves when they are committed. */
  async write(
    topic: string,
    count: number,
    how: {
      index?: number;
      producerId?: number;
      key?: string;
      timestampMs?: number;
      padding?: number;
      writer?: 'coordinator';
    } = {},
  ): Promise<void> {
    const partition = this.leader(topic, how.index);
    const nowMs = this.control.time.clock.wallMs();
    for (let left = count; left > 0; left -= 1) {
      const builder = new RecordBatchBuilder({ batchBytesMax: 1000 });
      const [key, value] = [how.key ?? 'k', `${partition.log.endOffset} ${'.'.repeat(how.padding ?? 100)}`].map(
        (text) => new TextEncoder().encode(text),
      );
      builder.tryAppend({ key: key ?? null, value: value ?? null, timestampMs: how.timestampMs ?? nowMs, headers: [] });
      const batch = builder.build(tools.compression, tools.crc32c);
      if (how.producerId !== undefined) {
        const baseSequence = (partition.log.producers.describeOne(how.producerId)?.lastSequence ?? -1) + 1;
        // The attribute of a transactional batch.
        batch[BatchField.attributes + 1] = 0x10;
        setBatchProducer(
          batch,
          0,
          { producerId: how.producerId as ProducerId, producerEpoch: 0, baseSequence },
          tools.crc32c,
        );
      }
      this.append(partition, batch, how.writer ?? 'client');
    }
    await this.until(() => partition.highWatermark === partition.log.endOffset);
  }

  end(topic: string, producerId: number, kind: 'commit' | 'abort', index = 0): void {
    const options = { timestampMs: this.control.time.clock.wallMs(), crc32c: tools.crc32c };
    this.append(
      this.leader(topic, index),
      buildEndTransactionBatch(
        { kind, coordinatorEpoch: 0 },
        { producerId: producerId as ProducerId, producerEpoch: 0 },
        options,
      ),
      'coordinator',
    );
  }

  /** Waits until no replica has a record on its disk. */
  untilRemote(topic: string, index = 0): Promise<void> {
    return this.until(() =>
      this.replicas(topic, index).every(({ log }) => log.startOffset === this.leader(topic, index).log.endOffset),
    );
  }

  fetch(
    topic: string,
    offsets: readonly number[],
    { maxWaitMs = 500, bytesMax = 1e6, minBytes = 1 } = {},
  ): Promise<readonly FetchResult[]> {
    const partitions = offsets.map((fetchOffset, partition) => ({
      topic: topicNamed(topic),
      partition,
      fetchOffset,
      bytesMax,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
    }));
    const { fetch } = this.services(topic);
    return this.settle(
      new Promise((resolve) => {
        fetch.fetch(
          nodeCaller,
          { maxWaitMs, minBytes, bytesMax, isolation: 'readCommitted', partitions },
          ({ results, heldBytes }) => {
            fetch.release(heldBytes);
            resolve(results);
          },
        );
      }),
    );
  }

  /** The numbers in the values of all records. */
  async readAll(topic: string): Promise<number[]> {
    const numbers: number[] = [];
    for (
      let offset: number = this.leader(topic).records.startOffset, fetches = 0;
      offset < this.leader(topic).highWatermark;
      fetches += 1
    ) {
      const [result] = await this.fetch(topic, [offset]);
      if (result?.error !== ErrorCode.NONE || fetches > 2000)
        throw new Error(`error ${result?.error} at offset ${offset}`);
      for (const chunk of result.chunks)
        forEachBatch(chunk, (at) => {
          for (const { value } of readRecords(chunk, at, tools))
            numbers.push(Number.parseInt(new TextDecoder().decode(value ?? undefined), 10));
        });
      offset += result.messages;
    }
    return numbers;
  }

  async offset(
    topic: string,
    at: Parameters<BrokerServices['offsets']['listOffsets']>[2][number]['at'],
  ): Promise<number | undefined> {
    const asked = [{ topic: topicNamed(topic), partition: 0, currentLeaderEpoch: -1, at }];
    return (await this.settle(this.services(topic).offsets.listOffsets(nodeCaller, 'readUncommitted', asked)))[0]
      ?.offset;
  }

  deleteBefore(topic: string, beforeOffset: number): Promise<unknown> {
    return this.settle(
      this.services(topic).offsets.deleteRecords(nodeCaller, [
        { topic: topicNamed(topic), partition: 0, beforeOffset },
      ]),
    );
  }

  async killLeader(topic: string): Promise<void> {
    this.machine(this.leader(topic).state.leader).kill();
    await this.until(() => this.replicas(topic).some(({ knowsCommitted }) => knowsCommitted));
  }

  /** Kills all nodes, and starts them again. */
  async restart(meanwhile: () => void): Promise<void> {
    for (const { machine } of this.cluster.members) machine.kill();
    meanwhile();
    await this.settle(this.cluster.up());
  }

  /** Resolves with whether a new era has begun. */
  async takeOver(): Promise<boolean> {
    const result = await this.settle(this.node.broker.services.storage.takeOver(nodeCaller));
    if (!result.ok) throw new Error(result.outcome.message);
    return result.reply;
  }

  /** The reason why the uploads of a topic fail. */
  async problemOf(topic: string): Promise<string | undefined> {
    const result = await this.settle(this.node.broker.services.storage.describe(nodeCaller));
    return result.ok ? result.reply.partitions.find((one) => one.topic === topic)?.problem : undefined;
  }

  keys(part: string): string[] {
    return [...this.store.objects.keys()].filter((key) => key.includes(part)).sort();
  }

  append(partition: Partition, batch: Uint8Array, writer: 'client' | 'coordinator' | 'replica'): void {
    const nowMs = this.control.time.clock.wallMs();
    const outcome =
      writer === 'replica' ? appendAtOffsets(partition, batch, nowMs) : partition.append(batch, nowMs, { writer });
    if (outcome.kind === 'refused') throw new Error(outcome.message);
  }
}

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, index) => from + index);
}

/** A cluster whose topic `t` has these records only in the bucket. */
export async function withRemoteRecords(
  count: number,
  configs: Record<string, string> = {},
  settings: Record<string, string> = {},
): Promise<TieredCluster> {
  const world = await TieredCluster.started(settings);
  await world.create('t', { ...tiered, ...configs });
  await world.write('t', count);
  await world.untilRemote('t');
  return world;
}

/** Of the first partition of the topic `t`. */
export function pointerOf({ image }: TieredCluster): ArchivePointer {
  return archiveOf(image, image.topicIds.get('t') as TopicId, 0);
}
