/**
 * A topic with three replicas, to which the SDK and a Kafka client write all the time. Every acknowledged record must exist once, and the SDK
 * must return no error.
 */
import { Admin } from '@ottla/admin';
import type { Member } from '../cluster/real-cluster.ts';
import { allReportInSync } from '../cluster/under-replicated.ts';
import { readPartition } from '../topics.ts';
import { until } from '../wait.ts';
import { Processed } from './processed.ts';
import { TimedLedger } from './timed-ledger.ts';
import { nodePrograms, type RunningWriter, startWriter } from './writers.ts';

const fewPartitions = 6;
const replicasMax = 3;
const withinMs = 120_000;

const grpcOf = ({ ports }: Member): string => `127.0.0.1:${ports.grpc}`;
const kafkaOf = ({ ports }: Member): string => `127.0.0.1:${ports.kafka}`;

export interface LoadChoice {
  /** Default: a few. */
  readonly partitions?: number;
  /** Records per second of each client, so that a long run fits into the memory of the suite. Default: as many as possible. */
  readonly rate?: number;
  /** Also a consumer group reads the topic, and must process every record. */
  readonly hasGroup?: boolean;
}

interface Topic {
  readonly name: string;
  readonly partitions: number;
  readonly replicas: number;
  readonly rate?: number;
}

export class ReplicatedLoad {
  readonly #topic: Topic;
  readonly #brokers: readonly Member[];
  readonly #admin: Admin;
  readonly #ledger = new TimedLedger();
  #writers: readonly RunningWriter[] = [];
  #group: Processed | undefined;

  private constructor(topic: Topic, brokers: readonly Member[]) {
    this.#topic = topic;
    this.#brokers = brokers;
    this.#admin = new Admin({ bootstrapServers: brokers.map(grpcOf).join() });
  }

  /** Creates the topic, with replicas on up to three brokers, and resolves when both clients write to it. */
  static async started(
    name: string,
    brokers: readonly Member[],
    { partitions = fewPartitions, rate, hasGroup = false }: LoadChoice = {},
  ): Promise<ReplicatedLoad> {
    const replicas = Math.min(replicasMax, brokers.length);
    const load = new ReplicatedLoad({ name, partitions, replicas, ...(rate === undefined ? {} : { rate }) }, brokers);
    const configs = { 'min.insync.replicas': String(Math.min(2, replicas)) };
    await load.#admin.createTopics([{ name, partitions, replicationFactor: replicas, configs }]);
    const addresses = { grpc: brokers.map(grpcOf).join(), kafka: brokers.map(kafkaOf).join() };
    if (hasGroup) load.#group = new Processed(addresses.grpc, name);
    load.#writers = nodePrograms.map((program) =>
      startWriter(program, addresses[program.listener], load.#topic, load.#ledger),
    );
    await load.served();
    return load;
  }

  /** Resolves when each client gets an acknowledgement. Returns the longest wait of the SDK since the last call. */
  async served(): Promise<number> {
    const nowMs = performance.now();
    await until(
      'all writers are served',
      () => nodePrograms.every(({ name }) => this.#ledger.isServedAfter(name, nowMs)),
      withinMs,
    );
    return this.#ledger.takeLongestGap('ottla-sdk');
  }

  /** The time of the slowest batch of the SDK and of the Kafka client since the last call, in milliseconds. */
  takeSlowestBatches(): { readonly sdk: number; readonly kafka: number } {
    return { sdk: this.#ledger.takeSlowestBatch('ottla-sdk'), kafka: this.#ledger.takeSlowestBatch('kafkajs') };
  }

  /** Resolves when all replicas are in sync. Returns the time that this took. */
  async untilInSync(): Promise<number> {
    const startedMs = performance.now();
    await until(
      'all replicas are in sync',
      async () => {
        const [described] = await this.#admin.describeTopics([this.#topic.name], { sizes: false }).catch(() => []);
        if (described === undefined) return false;
        if (described.partitions.some(({ inSyncReplicaIds }) => inSyncReplicaIds.length < this.#topic.replicas))
          return false;
        return allReportInSync(this.#brokers);
      },
      withinMs,
    );
    return performance.now() - startedMs;
  }

  /** How many replicas each node has. */
  async replicasByNode(): Promise<ReadonlyMap<number, number>> {
    const [described] = await this.#admin.describeTopics([this.#topic.name], { sizes: false });
    const counts = new Map<number, number>();
    for (const { replicaIds } of described?.partitions ?? [])
      for (const id of replicaIds) counts.set(id, (counts.get(id) ?? 0) + 1);
    return counts;
  }

  /** Ends the clients and reads everything from this broker. Returns the problems. */
  async finish(from?: Member): Promise<string[]> {
    const codes = await Promise.all(this.#writers.map((writer) => writer.finish()));
    const failed = this.#writers
      .filter((_, index) => codes[index] !== 0)
      .map((writer) => `${writer.name} has failed: ${writer.errors().slice(-500)}`);
    const unprocessed = (await this.#group?.finish(this.#ledger)) ?? [];
    const broker = from ?? this.#brokers[0];
    if (broker === undefined) throw new Error('there is no broker to read from');
    for (let partition = 0; partition < this.#topic.partitions; partition += 1)
      await readPartition(kafkaOf(broker), { topic: this.#topic.name, partition }, ({ value }) =>
        this.#ledger.read(partition, value?.toString('latin1') ?? ''),
      );
    await this.#admin.close();
    const { acknowledged, read, problems } = this.#ledger.evaluate();
    console.log(`  ${acknowledged} acknowledged, ${read} read`);
    return [...failed, ...this.#sdkErrors(), ...unprocessed, ...problems];
  }

  #sdkErrors(): string[] {
    const givenUp = this.#ledger.givenUpBy('ottla-sdk');
    const errors = this.#writers.find(({ name }) => name === 'ottla-sdk')?.errors() ?? '';
    return givenUp === 0 ? [] : [`the SDK returned errors for ${givenUp} records: ${errors.slice(-500)}`];
  }
}
