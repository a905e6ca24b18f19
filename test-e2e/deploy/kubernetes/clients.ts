/** Clients inside and outside of the Kubernetes cluster, which write and read one topic. */

import { connect } from 'node:net';
import kafkajs from 'kafkajs';
import { expect } from 'vitest';
import { program } from '../../support/node-process.ts';
import { type Finished, runToEnd } from '../../support/processes.ts';
import type { Kubelet } from './kubelet.ts';
import type { Machine } from './machines.ts';
import { namespace } from './pod-files.ts';
import type { ContainerRuntime } from './runtime.ts';

const topic = 'orders';
const partitions = 6;
/** The shorter defaults of KafkaJS fail on a busy machine. */
const longTimeouts = { connectionTimeout: 10_000, requestTimeout: 60_000, retry: { retries: 12 } };
const createMsMax = 60_000;

export class Clients {
  readonly #kubelet: Kubelet;
  readonly #runtime: ContainerRuntime;
  /** The address of one machine, for the first connection from outside. */
  readonly #outside: string;
  readonly #written: string[] = [];

  constructor(kubelet: Kubelet, runtime: ContainerRuntime, [machine]: readonly Machine[]) {
    this.#kubelet = kubelet;
    this.#runtime = runtime;
    this.#outside = machine?.address ?? '';
  }

  /** Kafka clients inside and outside write, and SDK clients inside and outside read everything since the beginning. */
  async check(): Promise<void> {
    const inside = `${namespace}.${namespace}`;
    await this.#write('inside', {
      brokers: [`${inside}:9092`],
      socketFactory: ({ host, port, onConnect }) =>
        connect({ host: this.#runtime.addressOf(host) ?? `unknown host ${host}`, port }, onConnect),
    });
    await this.#write('outside', { brokers: [`${this.#outside}:31080`] });
    const consume = ['consume', topic, '--from-beginning', '--exit-at-end', '--bootstrap-server'];
    this.#expectAll('inside', await this.#kubelet.exec('ottla-0', 'ottla', ...consume, `${inside}:9093`));
    this.#expectAll('outside', await runToEnd([process.execPath, program, ...consume, `${this.#outside}:31180`]));
  }

  async #write(place: string, config: kafkajs.KafkaConfig): Promise<void> {
    const kafka = new kafkajs.Kafka({
      clientId: 'e2e',
      logLevel: kafkajs.logLevel.NOTHING,
      ...longTimeouts,
      ...config,
    });
    const admin = kafka.admin();
    await admin.connect();
    // It may exist.
    const topics = [{ topic, numPartitions: partitions }];
    await admin.createTopics({ topics, timeout: createMsMax, waitForLeaders: true });
    await admin.disconnect();
    // Without idempotence, a repeated request may store a record twice.
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    const values = Array.from({ length: partitions }, (_, number) => `${place} ${this.#written.length + number}`);
    await producer.send({ topic, messages: values.map((value, partition) => ({ value, partition })) });
    await producer.disconnect();
    this.#written.push(...values);
  }

  #expectAll(place: string, { code, stdout, stderr }: Finished): void {
    expect.soft(code, `the exit code of the reader ${place}: ${stderr}`).toBe(0);
    expect
      .soft(stdout.trim().split('\n').sort(), `the records of the reader ${place}`)
      .toEqual(this.#written.toSorted());
  }
}
