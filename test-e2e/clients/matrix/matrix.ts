/**
 * The client matrix: every writer fills a separate topic for each of its codecs, and every other client reads each of
 * these topics completely. All must find the keys, values and headers of the input, and the order of each partition.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { type PackageRecord, writeDataset } from '../../support/dataset.ts';
import { runToEnd } from '../../support/processes.ts';
import type { Codec, DriverLine } from './driver.ts';
import { expectedDigest } from './expected.ts';
import type { MatrixRow } from './matrix-row.ts';
import type { Participant } from './participants.ts';
import { shapeRecords, writeShapes } from './shapes.ts';

/** The addresses of the node. */
export interface Listeners {
  readonly kafka: string;
  readonly grpc: string;
}

/** What to run. */
export interface MatrixOptions {
  readonly participants: readonly Participant[];
  readonly records: readonly PackageRecord[];
  readonly partitions: number;
  /** The number of client processes that run at the same time. */
  readonly workers: number;
}

const clientTimeoutMs = 900_000;
const createTimeoutMs = 60_000;

/** Runs the matrix. A row is correct if `rowProblems` finds nothing. */
export async function runMatrix(listeners: Listeners, options: MatrixOptions): Promise<MatrixRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-matrix-'));
  try {
    const input = join(folder, 'records.jsonl');
    writeDataset(input, options.records);
    const run = new MatrixRun(listeners, options, input);
    await run.createTopics();
    await inParallel(options.workers, run.writeJobs());
    await inParallel(options.workers, run.readJobs(options.records.length));
    return run.rows;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Every client reads logs that lack records. The writer of each row is the name of its shape. */
export async function runShapes(
  listeners: Listeners,
  options: Pick<MatrixOptions, 'participants' | 'workers'>,
): Promise<MatrixRow[]> {
  const run = new MatrixRun(listeners, { ...options, records: [], partitions: 1 }, '');
  for (const { name, codec, topic, expected } of await writeShapes(listeners.kafka))
    run.rows.push({ writer: name, codec, topic, expected, written: { client: name, topic, seconds: 0 }, read: [] });
  await inParallel(options.workers, run.readJobs(shapeRecords));
  return run.rows;
}

/** The problems of a row, one sentence each. */
export function rowProblems({ writer, codec, expected, written, read }: MatrixRow): string[] {
  const about = `${writer} ${codec}`;
  if (written.error !== undefined) return [`${about}: writing failed: ${written.error}`];
  return read.flatMap((line): string[] => {
    if (line.error !== undefined) return [`${about} read by ${line.client}: ${line.error}`];
    if (line.sha256 === expected.sha256) return [];
    if (line.records !== expected.records)
      return [`${about} read by ${line.client}: ${line.records} records, expected ${expected.records}`];
    const part =
      line.sha256NoHeaders === expected.sha256NoHeaders ? 'headers differ' : 'keys, values, partitions or order differ';
    return [`${about} read by ${line.client}: ${part}`];
  });
}

class MatrixRun {
  readonly rows: MatrixRow[] = [];
  private readonly listeners: Listeners;
  private readonly options: MatrixOptions;
  private readonly input: string;

  constructor(listeners: Listeners, options: MatrixOptions, input: string) {
    this.listeners = listeners;
    this.options = options;
    this.input = input;
  }

  async createTopics(): Promise<void> {
    const kafka = new kafkajs.Kafka({
      clientId: 'e2e-set-up',
      brokers: [this.listeners.kafka],
      logLevel: kafkajs.logLevel.NOTHING,
    });
    const admin = kafka.admin();
    await admin.connect();
    const topics = this.options.participants.flatMap(({ name, writes }) =>
      writes.map((codec) => ({ topic: topicOf(name, codec), numPartitions: this.options.partitions })),
    );
    await admin.createTopics({ topics, waitForLeaders: true, timeout: createTimeoutMs });
    await admin.disconnect();
  }

  writeJobs(): Array<() => Promise<void>> {
    const writers = this.options.participants.filter(({ writes }) => writes.length > 0);
    return writers.map((writer) => async () => {
      const topics = writer.writes.map((codec) => topicOf(writer.name, codec));
      const parameters = ['--prefix', `e2e-${writer.name}`, '--codecs', writer.writes.join(','), '--input', this.input];
      const lines = await this.run(writer, 'write', topics, parameters);
      const expected = expectedDigest(writer, this.options.records, this.options.partitions);
      for (const [index, written] of lines.entries()) {
        const codec = writer.writes[index] ?? 'none';
        this.rows.push({ writer: writer.name, codec, topic: topicOf(writer.name, codec), expected, written, read: [] });
      }
    });
  }

  /** `count` is the number of records in each topic. */
  readJobs(count: number): Array<() => Promise<void>> {
    return this.options.participants.map((reader) => async () => {
      const rows = this.rows.filter((row) => shouldRead(reader, row));
      if (rows.length === 0) return;
      const topics = rows.map(({ topic }) => topic);
      const { partitions } = this.options;
      const parameters = ['--topics', topics.join(','), '--partitions', String(partitions), '--count', String(count)];
      const lines = await this.run(reader, 'read', topics, parameters);
      for (const [index, row] of rows.entries()) row.read.push(lines[index] as DriverLine);
    });
  }

  /** One line for each topic, in order. A topic without a report of the client has an error. */
  private async run(
    client: Participant,
    verb: string,
    topics: readonly string[],
    parameters: readonly string[],
  ): Promise<DriverLine[]> {
    const started = performance.now();
    const { kafka, grpc } = this.listeners;
    const bootstrap = { kafka, grpc, both: `${kafka},${grpc}` }[client.listener];
    const done = await runToEnd([...client.command, verb, '--bootstrap', bootstrap, ...parameters], {
      timeoutMs: clientTimeoutMs,
    });
    const lines = done.stdout
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .map((line) => ({ ...(JSON.parse(line) as DriverLine), client: client.name }));
    const seconds = (performance.now() - started) / 1000;
    console.log(
      `  ${client.name} ${verb === 'write' ? 'wrote' : 'read'} ${lines.length} topics in ${seconds.toFixed(1)} s`,
    );
    const missing = `the client ended with ${done.code} and did not report this topic: ${done.stderr.trim().slice(-500)}`;
    return topics.map(
      (topic) => lines.find((line) => line.topic === topic) ?? { client: client.name, topic, seconds, error: missing },
    );
  }
}

/** Every client reads the topics of the others, in its supported codecs. */
function shouldRead(reader: Participant, { writer, codec, written }: MatrixRow): boolean {
  return writer !== reader.name && written.error === undefined && reader.reads.includes(codec);
}

const topicOf = (writer: string, codec: Codec): string => `e2e-${writer}-${codec}`;

/** Runs the jobs in order, at most `workers` at a time. */
async function inParallel(workers: number, jobs: ReadonlyArray<() => Promise<void>>): Promise<void> {
  const waiting = [...jobs];
  const work = async (): Promise<void> => {
    for (let job = waiting.shift(); job !== undefined; job = waiting.shift()) await job();
  };
  await Promise.all(Array.from({ length: workers }, work));
}
