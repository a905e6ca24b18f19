/**
 * The clients of a scenario: in each site a producer of the SDK, a Kafka producer, and a member of two consumer groups, one for each
 * protocol. Every acknowledged record must be there once and in order.
 */

import { expect } from 'vitest';
import { nodeMembers } from '../../clients/groups/member-programs.ts';
import { TimedLedger } from '../../support/load/timed-ledger.ts';
import { nodePrograms, type RunningWriter, startWriter } from '../../support/load/writers.ts';
import { readPartition } from '../../support/topics.ts';
import { until } from '../../support/wait.ts';
import type { Site } from './cluster.ts';
import { Group, type Topic } from './group.ts';

/** Records per second of all producers together. */
const rate = 300;
const servedMsMax = 180_000;

/** The records of a scenario. */
export interface Records {
  readonly acknowledged: number;
  /** Clients gave these up, so they may be stored or not. */
  readonly unknown: number;
  /** Records that a group processed more than once. */
  readonly repeated: number;
}

export class Clients {
  readonly #topic: Topic;
  readonly #ledger = new TimedLedger();
  readonly #writers: readonly RunningWriter[];
  readonly #groups: readonly Group[];

  constructor(topic: Topic, sites: readonly Site[]) {
    this.#topic = topic;
    const recordsPerSecond = String(rate / sites.length / nodePrograms.length);
    this.#writers = sites.flatMap((site) =>
      nodePrograms.map((program) => {
        const name = `${program.name}-${site.name}`;
        const command = site.command([...program.command, '--rate', recordsPerSecond]);
        return startWriter({ ...program, name, command }, site[program.listener], topic, this.#ledger);
      }),
    );
    this.#groups = Object.values(nodeMembers).map((program) => new Group(program, topic, sites));
  }

  /** Resolves when each producer gets an acknowledgement. */
  async served(): Promise<void> {
    const nowMs = performance.now();
    await until(
      'all producers are served',
      () => this.#writers.every(({ name }) => this.#ledger.isServedAfter(name, nowMs)),
      servedMsMax,
    );
  }

  /** The longest wait of each producer for an acknowledgement since the last call, in milliseconds. */
  takeStalls(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#writers.map(({ name }) => [name, Math.round(this.#ledger.takeLongestGap(name))]));
  }

  /** Ends the producers, reads everything, waits for the groups, and compares. `bootstrap` is the Kafka address of a running node. */
  async finish(bootstrap: string): Promise<Records> {
    const codes = await Promise.all(this.#writers.map((writer) => writer.finish()));
    for (const [index, writer] of this.#writers.entries()) {
      expect.soft(codes[index], `the exit code of ${writer.name} after: ${writer.errors().slice(-500)}`).toBe(0);
      expect
        .soft(this.#ledger.acknowledgedOf(writer.name), `the acknowledged records of ${writer.name}`)
        .toBeGreaterThan(0);
    }
    const ends = await this.#read(bootstrap);
    await Promise.all(this.#groups.map((group) => group.finish(ends)));
    const { acknowledged, unknown, problems: differences } = this.#ledger.evaluate();
    expect.soft(differences, 'the differences from the acknowledged records').toEqual([]);
    const repeated = this.#groups.reduce((sum, group) => sum + group.repeated, 0);
    return { acknowledged, unknown, repeated };
  }

  /** Ends what still runs after an error. */
  async close(): Promise<void> {
    await Promise.all(this.#groups.map((group) => group.close()));
  }

  /** Returns the end offset of each partition. */
  async #read(bootstrap: string): Promise<number[]> {
    const ends: number[] = [];
    for (let partition = 0; partition < this.#topic.partitions; partition += 1) {
      const end = await readPartition(bootstrap, { topic: this.#topic.name, partition }, ({ value }) =>
        this.#ledger.read(partition, value?.toString('latin1') ?? ''),
      );
      ends.push(end);
    }
    return ends;
  }
}
