/** Clients inside and outside of the Kubernetes cluster, which write and read one topic. */

import { buildSync } from 'esbuild';
import { expect } from 'vitest';
import { program } from '../../support/node-process.ts';
import { type Finished, root, runToEnd } from '../../support/processes.ts';
import { expectExit } from '../../support/test.ts';
import type { Pods } from './pods.ts';

const topic = 'orders';
const partitions = 6;

/** Takes a bootstrap address and one value for each partition. It runs in a pod too, so KafkaJS is bundled with it. */
const writer = `
  const { Kafka, logLevel } = require('kafkajs');
  const [broker, ...values] = process.argv.slice(2);
  // The shorter defaults fail on a busy machine.
  const timeouts = { connectionTimeout: 10_000, requestTimeout: 60_000, retry: { retries: 12 } };
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING, ...timeouts });
  (async () => {
    const admin = kafka.admin();
    await admin.connect();
    // It may exist.
    await admin.createTopics({ topics: [{ topic: '${topic}', numPartitions: values.length }], timeout: 60_000 });
    await admin.disconnect();
    // Without idempotence, a repeated request may store a record twice.
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    await producer.send({ topic: '${topic}', messages: values.map((value, partition) => ({ value, partition })) });
    await producer.disconnect();
  })();`;

export class Clients {
  readonly #pods: Pods;
  /** The addresses for the first connection from outside. */
  readonly #outside: { readonly kafka: string; readonly grpc: string };
  readonly #written: string[] = [];

  constructor(pods: Pods, outside: { readonly kafka: string; readonly grpc: string }) {
    this.#pods = pods;
    this.#outside = outside;
  }

  /** Kafka clients inside and outside write, and SDK clients inside and outside read everything since the beginning. */
  async check(): Promise<void> {
    const stdin = { contents: writer, resolveDir: root };
    const input = buildSync({ stdin, bundle: true, platform: 'node', write: false }).outputFiles[0]!.text;
    const write = async (location: string, node: readonly string[], broker: string): Promise<void> => {
      const values = Array.from({ length: partitions }, (_, number) => `${location} ${this.#written.length + number}`);
      expectExit(await runToEnd([...node, '--input-type=commonjs', '-', broker, ...values], { input }));
      this.#written.push(...values);
    };
    await write('inside', [...this.#pods.commandIn('ottla-0'), 'node'], 'ottla.ottla:9092');
    await write('outside', [process.execPath], this.#outside.kafka);
    const consume = ['consume', topic, '--from-beginning', '--exit-at-end', '--bootstrap-server'];
    this.#expectAll('inside', await this.#pods.exec('ottla-0', 'ottla', ...consume, 'ottla.ottla:9093'));
    this.#expectAll('outside', await runToEnd([process.execPath, program, ...consume, this.#outside.grpc]));
  }

  #expectAll(location: string, { code, stdout, stderr }: Finished): void {
    expect.soft(code, `the exit code of the reader ${location}: ${stderr}`).toBe(0);
    expect
      .soft(stdout.trim().split('\n').sort(), `the records of the reader ${location}`)
      .toEqual(this.#written.toSorted());
  }
}
