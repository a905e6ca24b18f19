/** The processes of `versus/streams`, which run one application after another, and the topics of these applications. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer, type ProducerRecord } from '@ottla/producer';
import { compiled } from '../../packages/foundation/testing/test/support/compiled.ts';
import { endWithUs, makeFolder, removeFolder } from '../lib/cleanup.ts';
import type { BenchNode } from '../lib/nodes.ts';
import { sleep } from '../lib/pace.ts';

export const queryMsMax = 120_000;

export class Engine {
  readonly #command: readonly string[];
  #child: ChildProcessByStdio<Writable, Readable, null>;
  #lines: AsyncIterator<string>;

  /** The last word of the command is the state directory. */
  constructor(command: readonly string[]) {
    this.#command = command;
    [this.#child, this.#lines] = this.#spawn();
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get hasEnded(): boolean {
    return (this.#child.exitCode ?? this.#child.signalCode) !== null;
  }

  send(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  /** Resolves with the next line of the engine. */
  async ask(line: string): Promise<string> {
    this.send(line);
    const limit = setTimeout(() => this.#child.kill('SIGKILL'), queryMsMax);
    const next = await this.#lines.next().finally(() => clearTimeout(limit));
    if (next.done === true) throw new Error(`the engine has not responded to "${line}"`);
    return next.value;
  }

  /** Kills the process, and starts another one with the same state directory. */
  async restart(): Promise<void> {
    await this.kill();
    [this.#child, this.#lines] = this.#spawn();
  }

  async kill(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
  }

  #spawn(): [ChildProcessByStdio<Writable, Readable, null>, AsyncIterator<string>] {
    const [program = '', ...parameters] = this.#command;
    const child = spawn(program, parameters, { stdio: ['pipe', 'pipe', 'inherit'] });
    endWithUs(child);
    return [child, createInterface({ input: child.stdout })[Symbol.asyncIterator]()];
  }
}

/** The engine gets a new state directory. */
export async function withEngine<Result>(
  command: readonly string[],
  use: (engine: Engine) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder('streams');
  const engine = new Engine([...command, folder]);
  try {
    return await use(engine);
  } finally {
    await engine.kill();
    removeFolder(folder);
  }
}

export function serversOf(node: BenchNode): string {
  return `127.0.0.1:${node.process.ports.grpc}`;
}

export function ourCommand(node: BenchNode, ...flags: string[]): string[] {
  const program = compiled(new URL('../versus/streams/queries.ts', import.meta.url));
  return [process.execPath, ...flags, program, serversOf(node)];
}

/** Resolves when the application has committed its inputs and its repartition topics. */
export async function whenDone(
  node: BenchNode,
  engine: Engine,
  { application, inputs, msMax = queryMsMax }: { application: string; inputs: readonly string[]; msMax?: number },
): Promise<void> {
  for (const endMs = Date.now() + msMax; !(await isDone(node, application, inputs));) {
    if (engine.hasEnded || Date.now() > endMs) throw new Error(`${application} did not finish`);
    await sleep(50);
  }
}

async function isDone({ admin }: BenchNode, application: string, inputs: readonly string[]): Promise<boolean> {
  const [group] = await admin.describeGroups([application], { lag: false }).catch(() => []);
  const isInternal = (name: string): boolean =>
    name.startsWith(`${application}-`) && /-(repartition|topic)$/.test(name);
  const topics = (await admin.listTopics()).filter(({ name }) => inputs.includes(name) || isInternal(name));
  const partitions = topics.flatMap(({ name, partitions: length }) =>
    Array.from({ length }, (_, partition) => ({ topic: name, partition })),
  );
  return (await admin.listOffsets(partitions, 'latest')).every(({ topic, partition, offset }) => {
    const committed = group?.offsets.find((one) => one.topic === topic && one.partition === partition)?.offset ?? 0;
    // Kafka Streams commits nothing for an empty partition. The last offset of an internal topic is a marker.
    return Math.max(committed, 0) >= offset - (isInternal(topic) ? 1 : 0);
  });
}

export function createTopics({ admin }: BenchNode, partitions: number, ...names: string[]): Promise<unknown> {
  return admin.createTopics(
    names.map((name) => ({ name, partitions })),
    { ifNotExists: true },
  );
}

export async function write(
  node: BenchNode,
  topic: string,
  count: number,
  recordOf: (index: number) => Omit<ProducerRecord<string, string>, 'topic'>,
): Promise<void> {
  await using producer = new Producer({ bootstrapServers: serversOf(node) });
  for (let first = 0; first < count; first += 10_000)
    await producer.sendMany(
      Array.from({ length: Math.min(10_000, count - first) }, (_, index) => ({ topic, ...recordOf(first + index) })),
    );
}

export type ResultListener = (key: string | null, value: string | null) => void;

/** Reads the committed records of a topic. The returned function reads on to the present end, and stops. */
export async function follow(node: BenchNode, topic: string, listener: ResultListener): Promise<() => Promise<void>> {
  const consumer = new Consumer({
    bootstrapServers: serversOf(node),
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.string,
  });
  const partitions = await consumer.partitionsFor(topic);
  consumer.assign(partitions);
  let isAtEnd = (): boolean => false;
  const read = async (): Promise<void> => {
    while (!isAtEnd()) for (const { key, value } of await consumer.poll(50)) listener(key, value);
  };
  const reading = read().finally(() => consumer.close());
  // The returned function reports the failure.
  reading.catch(() => undefined);
  return async () => {
    const ends = await node.admin.listOffsets(partitions, 'latest');
    isAtEnd = () => ends.every((end) => (consumer.positionNow(end) ?? -1) >= end.offset);
    await reading;
  };
}
