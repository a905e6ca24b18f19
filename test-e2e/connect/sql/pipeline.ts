/** A change source and its sink on a worker, beside a node that takes backups. */

import { ok, strictEqual } from 'node:assert';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin } from '@ottla/admin';
import { verifyConnector } from '@ottla/connect-worker';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { SingleNode } from '../../support/cluster/single-node.ts';
import { type ConnectWorker, shortSessionFlags, startConnectWorker } from '../../support/connect-worker.ts';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { sleep, until } from '../../support/wait.ts';
import type { Config } from './servers.ts';
import { healing, type Trial } from './trial.ts';

export async function withPipeline(
  trial: Trial,
  work: (pipeline: Pipeline, bucket: string) => Promise<void>,
): Promise<void> {
  const node = new SingleNode();
  const bucket = join(node.folder, 'bucket');
  mkdirSync(bucket);
  let worker: ConnectWorker | undefined;
  try {
    await node.start({
      flags: [...shortSessionFlags, '--remote-storage-url', `file://${bucket}`, '--backup-enable', 'true'],
    });
    const grpc = node.bootstrap();
    worker = await startConnectWorker({ grpc });
    await work(new Pipeline(trial, grpc, node.admin, worker), bucket);
  } catch (error) {
    console.error(worker?.output().slice(-3_000));
    throw error;
  } finally {
    await worker?.kill();
    await node.close();
  }
}

class Pipeline {
  readonly admin: Admin;
  readonly worker: ConnectWorker;
  readonly #trial: Trial;
  readonly #grpc: string;
  #configs: Config[] = [];

  constructor(trial: Trial, grpc: string, admin: Admin, worker: ConnectWorker) {
    this.#trial = trial;
    this.#grpc = grpc;
    this.admin = admin;
    this.worker = worker;
  }

  /** The source has the name of its schema, and the sink is `out`. */
  async start(source: Config = {}, sink: Config = {}): Promise<void> {
    const { server, from, to } = this.#trial;
    this.#configs = [
      {
        name: from,
        'connector.class': server.sourceName,
        ...server.source(from),
        ...healing,
        'heartbeat.interval.ms': '200',
        ...source,
      },
      {
        name: 'out',
        'connector.class': 'sql-sink',
        ...this.#trial.sinkConfig(),
        'topics.regex': 'db\\..*',
        'offsets.table': `${to}.offsets`,
        'errors.retry.delay.max.ms': '1000',
        ...sink,
      },
    ];
    for (const config of this.#configs) await this.worker.put(config['name'] ?? '', config);
  }

  topicOf(table: string): string {
    return `db.${this.#trial.from}.${table}`;
  }

  /** Writes a record that is no change event, as another program would. It has the first key of the topic as key and value. */
  async writeStray(topic: string): Promise<void> {
    await using consumer = new Consumer({ bootstrapServers: this.#grpc, autoOffsetReset: 'earliest' });
    await using producer = new Producer({ bootstrapServers: this.#grpc });
    consumer.assign([{ topic, partition: 0 }]);
    const [first] = await consumer.poll(30_000);
    ok(first);
    await producer.send({ topic, key: first.key, value: first.key });
  }

  async firstValues(table: string, count: number): Promise<string[]> {
    await using consumer = new Consumer({ bootstrapServers: this.#grpc, autoOffsetReset: 'earliest' });
    consumer.assign([{ topic: this.topicOf(table), partition: 0 }]);
    const values: string[] = [];
    while (values.length < count)
      for (const { value } of await consumer.poll(30_000)) values.push(Buffer.from(value ?? '').toString());
    return values;
  }

  async untilEqual(...tables: string[]): Promise<void> {
    for (const table of tables) {
      const expectEqual = (): Promise<void> => this.#trial.expectEqual(table);
      await untilTrue(`${table} is equal`, () =>
        expectEqual().then(
          () => true,
          () => false,
        ),
      ).catch(expectEqual);
    }
  }

  /** Waits until both the status and `doctor` have such a message, and returns it. */
  async untilNamed(pattern: RegExp): Promise<string> {
    let message: string | undefined;
    await untilTrue(`the status and doctor match ${pattern}`, async () => {
      message = (await this.#messages()).find((one) => pattern.test(one));
      return message !== undefined && (await this.admin.diagnose()).some(({ remedy }) => remedy === message);
    });
    return message ?? '';
  }

  /** Waits for the end of all warnings, and then verifies both connectors. */
  async untilClean(): Promise<void> {
    await untilTrue('no task warns', async () => (await this.#messages()).length === 0);
    for (const config of this.#configs) {
      const options = { client: { bootstrapServers: this.#grpc }, signal: new AbortController().signal };
      const verdict = await verifyConnector(config, options);
      strictEqual(verdict.count + verdict.uncompared, 0, `${config['name']}: ${JSON.stringify(verdict)}`);
    }
  }

  /** Runs the command at the end of a message, and returns its output. */
  async follow(message: string, exitCode = 0): Promise<string> {
    const words = /ottla (connect .*)$/.exec(message)?.[1]?.split(' ');
    ok(words, message);
    const { code, stdout, stderr } = await runToEnd([
      process.execPath,
      program,
      ...words,
      '--bootstrap-server',
      this.#grpc,
    ]);
    strictEqual(code, exitCode, stdout + stderr);
    return stdout + stderr;
  }

  async #messages(): Promise<string[]> {
    const { body } = await this.worker.rest('GET', '/connectors?expand=status');
    return Object.values<{ status: { tasks: { trace?: string; warnings?: string[] }[] } }>(body)
      .flatMap(({ status }) => status.tasks)
      .flatMap(({ trace, warnings = [] }) => warnings.concat(trace ?? []));
  }
}

function untilTrue(sentence: string, condition: () => Promise<boolean>): Promise<unknown> {
  return until(sentence, async () => (await condition()) || sleep(200).then(() => false), 120_000);
}
