/**
 * The open-loop client in C (`open-loop.c`): compiles it if possible, runs it, and converts its output to histograms.
 */
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hasProgram, root, runToEnd } from '../../test-e2e/support/processes.ts';
import type { Found } from '../../test-e2e/support/requirements.ts';
import { Latencies, type Percentiles } from '../lib/latencies.ts';

/** A run of it. */
export interface OpenLoopRun {
  /** `host:port` of the servers, separated by commas. */
  readonly bootstrap: string;
  readonly topic: string;
  readonly recordsPerSecond: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
  readonly recordBytes: number;
  /** Without a consumer. */
  readonly producesOnly?: boolean;
}

/** The output of a run. */
export interface OpenLoopLatencies {
  readonly toAck: Percentiles;
  /** Without values if nothing was consumed. */
  readonly toConsume: Percentiles;
}

const source = join(root, 'bench', 'versus', 'open-loop.c');
const folder = join(root, '.cache', 'bench-open-loop');
const program = join(folder, 'open-loop');

/** The compiled program, or the reason why there is none. */
export async function findOpenLoop(): Promise<Found<string>> {
  if (existsSync(program) && statSync(program).mtimeMs >= statSync(source).mtimeMs) return { found: program };
  if (!hasProgram('cc')) return { missing: 'latency beside Kafka needs a C compiler: there is no cc on the path' };
  mkdirSync(folder, { recursive: true });
  const { code, stderr } = await runToEnd(['cc', '-std=c23', '-O2', '-o', program, source, '-lrdkafka', '-lpthread']);
  if (code === 0) return { found: program };
  return {
    missing: `latency beside Kafka needs librdkafka with its headers (Debian package librdkafka-dev): ${stderr.trim().split('\n')[0] ?? ''}`,
  };
}

/** Sends and reads records at a fixed rate. Throws if one of them was lost. */
export async function runOpenLoop(found: string, run: OpenLoopRun): Promise<OpenLoopLatencies> {
  const { bootstrap, topic, recordsPerSecond, seconds, warmupSeconds, recordBytes, producesOnly = false } = run;
  const warmup = Math.round(warmupSeconds * recordsPerSecond);
  const records = warmup + Math.round(seconds * recordsPerSecond);
  const parameters = [topic, recordsPerSecond, records, warmup, recordBytes].map(String);
  const mode = producesOnly ? ['produce'] : [];
  const { code, stdout, stderr } = await runToEnd([found, bootstrap, ...parameters, ...mode]);
  if (code !== 0) throw new Error(`the open-loop client ended with ${code}: ${stderr.trim().slice(-500)}`);
  const toAck = new Latencies();
  const toConsume = new Latencies();
  for (const line of stdout.trimEnd().split('\n')) {
    const [ack, consume] = line.split(' ');
    toAck.record(Number(ack) / 1_000);
    if (consume !== undefined) toConsume.record(Number(consume) / 1_000);
  }
  if (toAck.count !== records - warmup) throw new Error(`the open-loop client reported ${toAck.count} records`);
  return { toAck: toAck.percentiles(), toConsume: toConsume.percentiles() };
}
