/** Clients that write to a topic all the time. Each acknowledged record must exist once at the end. */
import assert from 'node:assert/strict';
import { Admin } from '@ottla/admin';
import { TimedLedger } from '../../support/load/timed-ledger.ts';
import { type LoadProgram, type RunningWriter, startWriter } from '../../support/load/writers.ts';
import { readPartition } from '../../support/topics.ts';
import { until } from '../../support/wait.ts';
import { type Host, withinMs } from './host.ts';

const partitions = 12;
const rate = 500;

export class HostLoad {
  readonly #host: Host;
  readonly #topic: string;
  readonly #admin: Admin;
  readonly #ledger = new TimedLedger();
  #writers: readonly RunningWriter[] = [];

  /** `host` is the bootstrap server. */
  constructor(host: Host, topic: string) {
    this.#host = host;
    this.#topic = topic;
    this.#admin = new Admin({ bootstrapServers: host.at('grpc') });
  }

  async start(programs: readonly LoadProgram[], replicationFactor: number): Promise<void> {
    const name = this.#topic;
    const configs = { 'min.insync.replicas': String(Math.max(1, replicationFactor - 1)) };
    await this.#admin.createTopics([{ name, partitions, replicationFactor, configs }]);
    this.#writers = programs.map((program) =>
      startWriter(program, this.#host.at(program.listener), { name, partitions, rate }, this.#ledger),
    );
    await this.served();
  }

  /** Resolves when each client gets an acknowledgement. */
  async served(names: readonly string[] = this.#writers.map(({ name }) => name)): Promise<void> {
    const nowMs = performance.now();
    for (const name of names)
      await until(`${name} writes to ${this.#topic}`, () => this.#ledger.isServedAfter(name, nowMs), withinMs);
  }

  /** Waits until all replicas are in sync, and the lists of replicas of the partitions are as wanted. */
  async untilAssigned(
    sentence: string,
    isWanted: (replicas: readonly (readonly number[])[]) => boolean,
  ): Promise<void> {
    await until(
      `${this.#topic}: ${sentence}`,
      async () => {
        const [topic] = await this.#admin.describeTopics([this.#topic], { sizes: false }).catch(() => []);
        if (topic?.partitions.every((one) => one.inSyncReplicaIds.length === one.replicaIds.length) !== true)
          return false;
        return isWanted(topic.partitions.map(({ replicaIds }) => replicaIds));
      },
      withinMs,
    );
  }

  /** Ends the clients, and reads the topic. */
  async check(): Promise<void> {
    await this.served();
    for (const writer of this.#writers) assert.equal(await writer.finish(), 0, writer.errors());
    for (let partition = 0; partition < partitions; partition += 1)
      await readPartition(this.#host.at('kafka'), { topic: this.#topic, partition }, ({ value }) =>
        this.#ledger.read(partition, value?.toString('latin1') ?? ''),
      );
    const { acknowledged, read, problems } = this.#ledger.evaluate();
    console.log(`  ${this.#topic}: ${acknowledged} acknowledged, ${read} read`);
    assert.deepEqual(problems, []);
    assert.equal(this.#ledger.givenUpBy('ottla-sdk'), 0);
  }

  async close(): Promise<void> {
    await Promise.all([this.#admin.close(), ...this.#writers.map((writer) => writer.finish())]);
  }
}
