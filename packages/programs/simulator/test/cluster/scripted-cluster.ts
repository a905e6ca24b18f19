/** Three simulated machines without a nemesis, for tests that tell one story about disks and restarts. */
import { type BrokerId, ErrorCode, type PartitionIndex, silentLogger, type TopicId } from '@ottla/base';
import { Consumer, serdes } from '@ottla/consumer';
import type { MetadataCommand, PartitionState, ReplyTo } from '@ottla/metadata-core';
import type { AssembledNode } from '@ottla/node';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { Producer } from '@ottla/producer';
import { createSeededRandomness } from '@ottla/testing';
import { Cluster, clientLife } from '../../src/cluster/cluster.ts';
import { type ClusterSwarm, drawClusterSwarm } from '../../src/cluster/swarm.ts';
import { RunControl } from '../../src/run-control.ts';
import type { Machine } from '../../src/world/machine.ts';
import type { Plant } from '../../src/world/plant.ts';

const stepMsMax = 60_000;

const calm: Partial<ClusterSwarm> = {
  faults: [],
  syncMs: [0.5, 2],
  wireMs: [0.05, 0.5],
  segmentBytes: 16_384,
  sessionTimeoutMs: 1500,
  replicaLagMs: 5000,
  flushPolicy: 'group',
  newcomer: 'none',
};

interface TopicShape {
  readonly replicas?: readonly number[];
  readonly partitions?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

export async function startScripted(seed = 1, swarm: Partial<ClusterSwarm> = {}): Promise<ScriptedCluster> {
  const scripted = new ScriptedCluster(seed, swarm);
  await scripted.start(1, 2, 3);
  return scripted;
}

export class ScriptedCluster {
  readonly control: RunControl;
  readonly cluster: Cluster;
  /** Called for each event of normal operation. */
  onInfo: (id: number, event: string) => void = () => undefined;
  readonly #infos: string[] = [];
  #clients = 0;

  constructor(seed: number, swarm: Partial<ClusterSwarm>, plant?: Plant) {
    const chance = createSeededRandomness(seed);
    const control = new RunControl({ seed, keepAll: true });
    this.control = control;
    this.cluster = new Cluster({
      control,
      chance,
      swarm: { ...drawClusterSwarm(chance.stream('swarm')), ...calm, ...swarm },
      plant,
      onInfo: ({ id, host }, event) => {
        this.#infos.push(`${host} info ${event} `);
        this.onInfo(id, event);
      },
    });
  }

  machine(id: number): Machine {
    return this.cluster.all[id - 1]!.machine;
  }

  node(id: number): AssembledNode {
    return this.machine(id).node!;
  }

  async settle<Result>(work: Promise<Result>): Promise<Result> {
    await this.control.within(stepMsMax, 'a step', work);
    return work;
  }

  /** Fails with the last warnings of the nodes if the condition does not become true. */
  async until(condition: () => boolean, limitMs = stepMsMax): Promise<void> {
    if (await this.control.until(limitMs, 20, condition)) return;
    throw new Error(`never true: ${String(condition)}\n${this.control.timeline.last(30).join('\n')}`);
  }

  async start(...ids: number[]): Promise<void> {
    await this.settle(Promise.all(ids.map((id) => this.cluster.all[id - 1]!.supervisor.up())));
  }

  async stop(id: number): Promise<void> {
    await this.settle(this.machine(id).stop());
  }

  /** The lines of an event in the logs of all nodes. */
  events(event: string): readonly string[] {
    return [...this.#infos, ...this.control.timeline.last(Infinity)].filter((line) => line.includes(` ${event} `));
  }

  /** A running node. */
  get any(): AssembledNode {
    return this.cluster.all.flatMap(({ machine }) => machine.node ?? []).at(-1)!;
  }

  /** Repeats the command until it is committed. */
  async submit<Command extends MetadataCommand>(command: Command): Promise<ReplyTo<Command>> {
    for (;;) {
      const result = await this.settle(this.any.metadata.submit(command));
      if (result.kind === 'committed') return result.reply;
      await this.control.pass(200);
    }
  }

  /** Each partition has these replicas, and the first one leads. */
  async createTopic(
    name: string,
    { replicas = [1, 2, 3], partitions = 1, configs = {} }: TopicShape = {},
  ): Promise<TopicId> {
    const assignments = Array.from({ length: partitions }, (_, partition) => ({
      partition: partition as PartitionIndex,
      replicas: replicas as BrokerId[],
    }));
    const topic = {
      name,
      partitions: -1,
      replicationFactor: -1,
      assignments,
      configs: new Map(Object.entries(configs)),
    };
    const [created] = (await this.submit({ kind: 'createTopics', topics: [topic], validateOnly: false })).topics;
    if (created?.outcome.code !== ErrorCode.NONE) throw new Error(created?.outcome.message);
    return created.topicId;
  }

  /** The state of partition 0. */
  state(topicId: TopicId): PartitionState {
    return this.any.metadata.image().topics.get(topicId)!.partitions[0]!;
  }

  /** The names in a directory below `logs`; undefined if it does not exist. */
  async list(id: number, path: string): Promise<readonly string[] | undefined> {
    const { disk } = this.machine(id);
    if ((await this.settle(disk.stat(`/data/logs/${path}`))) === undefined) return undefined;
    return (await this.settle(disk.list(`/data/logs/${path}`))).map(({ name }) => name).sort();
  }

  /** Sends each value to partition 0 in a batch of its own. */
  async produce(topic: string, values: readonly string[]): Promise<void> {
    const producer = new Producer<string, string>({ ...this.#clientOptions(), lingerMs: 0 });
    for (const value of values) await this.settle(producer.send({ topic, partition: 0, value }));
    await this.settle(producer.close());
  }

  producer(options: { readonly acks: 1 | 'all' }): Producer<string, string> {
    return new Producer<string, string>({ ...this.#clientOptions(), lingerMs: 0, ...options });
  }

  /** The values of partition 0 from its beginning, until `count` were read. */
  async consume(topic: string, count: number): Promise<readonly (string | null)[]> {
    const options = { autoOffsetReset: 'earliest', valueDeserializer: serdes.string } as const;
    const consumer = new Consumer({ ...this.#clientOptions(), ...options });
    consumer.assign([{ topic, partition: 0 }]);
    const values: (string | null)[] = [];
    try {
      for (let polls = 0; polls < 40 && values.length < count; polls += 1)
        for (const { value } of await this.settle(consumer.poll(500))) values.push(value);
    } finally {
      await this.settle(consumer.close());
    }
    return values;
  }

  #clientOptions() {
    this.#clients += 1;
    const { clock, timers } = this.control.time;
    const rpc = this.cluster.links.of(`client-${this.#clients}`, clientLife);
    const tools = { compression: createNodeCompression(), crc32c: nodeCrc32c, logger: silentLogger };
    const platform = { clock, timers, rpc, randomness: createSeededRandomness(this.#clients), ...tools };
    return { bootstrapServers: this.cluster.bootstrapServers, platform };
  }
}
