/** kcat as the independent client for throughput, with the same settings for every server. */
import { spawn } from 'node:child_process';
import { endWithUs } from '../lib/cleanup.ts';
import type { Input } from './inputs.ts';

/** How kcat reaches a server. */
export interface KcatServer {
  /** `host:port` of all nodes, separated by commas. */
  readonly bootstrap: string;
  readonly kcatSettings?: readonly string[];
}

/** Options of kcat for producing. The queue has the records that the network cannot accept immediately. */
const produceSettings = ['linger.ms=5', 'queue.buffering.max.kbytes=1048576', 'queue.buffering.max.messages=1000000'];

/** librdkafka pauses for up to a second when its queue is full, so a faster server would get a lower figure. */
const largeQueue = ['queued.max.messages.kbytes=2097151', 'queued.min.messages=10000000'];

/** Sends each line of a file as a record to partition 0. Returns the duration in seconds. */
export function kcatProduce(server: KcatServer, topic: string, input: Input, acks: 'all' | '1'): Promise<number> {
  const settings = [`acks=${acks}`, ...produceSettings].flatMap((setting) => ['-X', setting]);
  return timed(['-P', ...flagsFor(server), '-t', topic, '-p', '0', ...settings, '-l', input.file]);
}

/** Sends each line of a file as a record, with kcat's default settings, which choose the partitions. Returns the duration in seconds. */
export function kcatSpread(server: KcatServer, topic: string, input: Input): Promise<number> {
  return timed(['-P', ...flagsFor(server), '-t', topic, '-l', input.file]);
}

/** Reads this many records of partition 0 from its start and discards them. Returns the duration in seconds. */
export function kcatConsume(server: KcatServer, topic: string, records: number): Promise<number> {
  const queue = largeQueue.flatMap((setting) => ['-X', setting]);
  return timed([
    '-C',
    ...flagsFor(server),
    ...queue,
    '-t',
    topic,
    '-p',
    '0',
    '-o',
    'beginning',
    '-c',
    String(records),
    '-u',
  ]);
}

function flagsFor({ bootstrap, kcatSettings = [] }: KcatServer): readonly string[] {
  return ['-b', bootstrap, ...kcatSettings.flatMap((setting) => ['-X', setting])];
}

function timed(parameters: readonly string[]): Promise<number> {
  const started = performance.now();
  const child = spawn('kcat', parameters, { stdio: ['ignore', 'ignore', 'pipe'] });
  endWithUs(child);
  let complaint = '';
  child.stderr.on('data', (chunk: Buffer) => {
    complaint = (complaint + chunk.toString('utf8')).slice(-2_000);
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code) => {
      if (code === 0) resolve((performance.now() - started) / 1_000);
      else reject(new Error(`kcat ${parameters[0]} ended with ${code}: ${complaint.trim()}`));
    });
  });
}
