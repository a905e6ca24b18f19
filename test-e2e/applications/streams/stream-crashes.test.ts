/**
 * Three instances of a stream application on three nodes start with a backlog. While records come, instances are killed, frozen, wiped and added, and a node is
 * killed or frozen. The committed results must equal those of a batch computation, and each count must occur exactly once.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { expect } from 'vitest';
import { compiled } from '../../../packages/foundation/testing/test/support/compiled.ts';
import type { RealCluster } from '../../support/cluster/real-cluster.ts';
import { allReportInSync } from '../../support/cluster/under-replicated.ts';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';

interface Event {
  readonly topic: string;
  readonly key: string;
  readonly value: string;
  readonly timestamp: number;
}

const rounds = sized(2);
/** Longer than the session and the transactions of an instance. */
const frozenMs = 6_000;
/** A new coordinator does not know the session timeout of an instance that has died meanwhile, and waits for this one. */
const nodeSettings = {
  OTTLA_GROUP_CONSUMER_SESSION_TIMEOUT_MS: '5000',
  OTTLA_GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS: '1000',
};
/** One in 200 ms, so they span sixty times the grace of the windows. */
const backlogRecords = 3_000;
const words = Array.from({ length: 40 }, (_, index) => `w${index}`);

test('the committed results equal those of a batch computation, whatever fails', async ({ startCluster }) => {
  const program = compiled(new URL('./instance.ts', import.meta.url));
  const cluster = await startCluster({ withoutProxies: true, env: nodeSettings });
  for (let round = 0; round < rounds; round += 1) {
    const instances = new Instances(cluster, program, round);
    try {
      await runRound(cluster, instances, round);
    } catch (error) {
      console.error(`round ${round} has failed. The instances printed:\n${instances.output()}`);
      throw error;
    } finally {
      await instances.killAll();
    }
    if (round === rounds - 1) break;
    // Otherwise, each round would have more replicas to recover.
    const topics = (await cluster.admin.listTopics()).map(({ name }) => name);
    await cluster.admin.deleteTopics(topics.filter((name) => !name.startsWith('__')));
  }
});

async function runRound(cluster: RealCluster, instances: Instances, round: number): Promise<void> {
  const { admin } = cluster;
  const [bootstrapServers, startMs] = [cluster.bootstrap(), Date.now()];
  const names = ['events', 'names', 'counts', 'called', 'seconds', 'holders', 'named'].map((name) => `${name}${round}`);
  await admin.createTopics(names.map((name) => ({ name, partitions: 3, replicationFactor: 3 })));
  await using producer = new Producer({ bootstrapServers });
  await producer.sendMany(
    words.slice(5).map((word) => ({ topic: `names${round}`, key: word, value: word.toUpperCase() })),
  );
  const state = { isWriting: true, random: round + 1 };
  const below = (bound: number): number => (state.random = (state.random * 48_271) % 2_147_483_647) % bound;
  const eventAt = (timeMs: number): Event => ({
    ...{ topic: `events${round}`, key: `k${below(200)}`, value: words[below(words.length)]! },
    timestamp: timeMs - below(3_000),
  });
  const events = Array.from({ length: backlogRecords }, (_, index) =>
    eventAt(startMs - 200 * (backlogRecords - index)),
  );
  await producer.sendMany(events);
  const writing = (async () => {
    while (state.isWriting) {
      await sleep(250);
      const more = Array.from({ length: 20 }, () => eventAt(Date.now()));
      events.push(...more);
      await producer.sendMany(more);
    }
  })();
  writing.catch(() => undefined);
  try {
    await causeFaults(cluster, instances, round, () => sleep(below(1_000)));
  } finally {
    state.isWriting = false;
  }
  await writing;
  await instances.reached('drained');
  await instances.stopAll();
  for (const [name, expected] of Object.entries(batchResults(events))) {
    const found = await readResults(admin, bootstrapServers, `${name}${round}`);
    const isCount = ['counts', 'called', 'seconds'].includes(name);
    for (const key of new Set([...expected.keys(), ...found.keys()])) {
      const values = found.get(key) ?? [];
      const wanted = expected.get(key) ?? (name === 'holders' ? '0' : null);
      const series = Array.from({ length: isCount ? Number(wanted) : 0 }, (_, index) => String(index + 1));
      if (isCount) expect(values, `${name} of ${key}`).toEqual(series);
      else expect(values.at(-1) ?? null, `${name} of ${key}, the last of ${values.slice(-20).join()}`).toBe(wanted);
    }
  }
  const seconds = Math.round((Date.now() - startMs) / 1_000);
  console.log(`  round ${round}: ${events.length} records, ${seconds} s`);
}

/** Instances 0 and 1 have their state on disk. */
async function causeFaults(
  cluster: RealCluster,
  instances: Instances,
  round: number,
  pause: () => Promise<void>,
): Promise<void> {
  const [first, second] = [round % 2, (round + 1) % 2];
  const member = cluster.members[round % 3]!;
  for (const index of [0, 1, 2]) instances.start(index);
  await instances.reached('committing');
  await pause();
  await instances.kill(first);
  instances.start(first);
  instances.signal(2, 'SIGSTOP');
  await sleep(frozenMs);
  instances.signal(2, 'SIGCONT');
  await pause();
  await instances.kill(second);
  instances.wipe(second);
  instances.start(second);
  instances.start(3);
  if (round % 2 === 0) {
    await cluster.kill(member);
    await sleep(2_000);
    await cluster.start(member);
  } else {
    const resume = cluster.pause(member);
    await sleep(frozenMs);
    resume();
  }
  await until('all replicas are in sync', () => allReportInSync(cluster.members));
}

function batchResults(events: readonly Event[]): Record<string, Map<string, string>> {
  const counted = (keys: readonly string[]): Map<string, string> => {
    const counts = new Map<string, string>();
    for (const key of keys) counts.set(key, String(Number(counts.get(key) ?? 0) + 1));
    return counts;
  };
  const last = [...new Map(events.map(({ key, value }) => [key, value]))];
  const named = last.filter(([, word]) => words.indexOf(word) >= 5);
  return {
    counts: counted(events.map(({ value }) => value)),
    called: counted(events.map(({ value }) => value)),
    seconds: counted(events.map(({ value, timestamp }) => `${value}@${timestamp - (timestamp % 1_000)}`)),
    holders: counted(last.map(([, word]) => word)),
    named: new Map(named.map(([key, word]) => [key, `${word}:${word.toUpperCase()}`])),
  };
}

/** All committed values of each key, in order. */
async function readResults(
  admin: Admin,
  bootstrapServers: string,
  topic: string,
): Promise<Map<string, (string | null)[]>> {
  await using consumer = new Consumer({
    ...{ bootstrapServers, isolationLevel: 'read_committed', autoOffsetReset: 'earliest' },
    ...{ keyDeserializer: serdes.string, valueDeserializer: serdes.string },
  });
  const partitions = await consumer.partitionsFor(topic);
  const ends = await admin.listOffsets(partitions, 'latest');
  const values = new Map<string, (string | null)[]>();
  consumer.assign(partitions);
  await until(`${topic} is read`, async () => {
    for (let records; (records = await consumer.poll(20)).length > 0;)
      for (const { key, value } of records) values.set(key!, [...(values.get(key!) ?? []), value]);
    return ends.every((end) => (consumer.positionNow(end) ?? -1) >= end.offset);
  });
  return values;
}

class Instances {
  readonly #command: readonly string[];
  readonly #folder: string;
  readonly #children = new Map<number, ChildProcess>();
  readonly #outputs: (() => string)[] = [];

  constructor(cluster: RealCluster, program: string, round: number) {
    this.#command = [program, cluster.bootstrap(), String(round)];
    this.#folder = cluster.folder;
  }

  start(index: number): void {
    const parameters = [...this.#command, index < 2 ? this.#directoryOf(index) : ''];
    const child = spawn(process.execPath, parameters, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
    endWithUs(child);
    this.#outputs.push(gatherOutput(child));
    this.#children.set(index, child);
  }

  output(): string {
    return this.#outputs.map((output) => output().slice(-1_500)).join('\n---\n');
  }

  signal(index: number, signal: NodeJS.Signals): void {
    this.#children.get(index)?.kill(signal);
  }

  async kill(index: number): Promise<void> {
    const child = this.#children.get(index);
    this.#children.delete(index);
    if (child?.exitCode === null && child.kill('SIGKILL')) await once(child, 'exit');
  }

  wipe(index: number): void {
    rmSync(this.#directoryOf(index), { recursive: true, force: true });
  }

  /** Resolves when each instance has made a commit, or has seen that all earlier records are processed. */
  async reached(state: 'committing' | 'drained'): Promise<void> {
    const waiting = new Set(this.#children.values());
    for (const child of waiting) child.once('message', () => waiting.delete(child)).send(state, () => undefined);
    await until(`the instances are ${state}`, () => {
      if ([...this.#children.values()].some((child) => (child.exitCode ?? child.signalCode) !== null))
        throw new Error('an instance has ended');
      return waiting.size === 0;
    });
  }

  async stopAll(): Promise<void> {
    const children = [...this.#children.values()];
    for (const child of children) child.kill('SIGTERM');
    await until('the instances end', () => children.every((child) => (child.exitCode ?? child.signalCode) !== null));
    for (const { exitCode } of children) expect(exitCode, 'the exit code of an instance').toBe(0);
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.#children.keys()].map((index) => this.kill(index)));
  }

  #directoryOf(index: number): string {
    return join(this.#folder, `state-${index}`);
  }
}
