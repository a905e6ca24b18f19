/** The cost of a standby for its primary, beside that of a mirror. Each run has new nodes, and the two kinds take turns. */
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { createNodeRandomness } from '@ottla/platform-node';
import { Producer } from '@ottla/producer';
import { delayingProxy } from '../../packages/formats/rpc/test/grpc/delaying-proxy.ts';
import { freePorts } from '../../packages/programs/node/src/cluster/free-ports.ts';
import { startNodeProcess } from '../../test-e2e/support/node-process.ts';
import { cpuSecondsOf } from '../../test-e2e/support/process-stat.ts';
import { until } from '../../test-e2e/support/wait.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { atPercentile } from '../lib/latencies.ts';
import { sleep } from '../lib/pace.ts';
import { valueOf } from '../lib/prepared-batches.ts';
import { withProgram } from '../lib/programs.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { LatencyLoad, LatencyOutcome } from '../loads/open-loop.ts';
import { type Measure, nothing } from '../report/result.ts';
import type { Scenario } from './scenario.ts';

const host = '127.0.0.1';
const recordBytes = 1024;
const partitions = 6;
const senders = 8;

interface Site {
  readonly admin: Admin;
  readonly grpcPort: number;
  /** Of all its nodes so far. */
  readonly cpuSeconds: () => number;
  /** The addresses for the other site, behind the delay. */
  readonly far: { readonly kafka: string; readonly grpc: string };
}

type Run = Record<'rate' | 'latencyMs' | 'steadyAgeMs' | 'fullAgeMs' | 'switchMs' | 'firstCpu' | 'secondCpu', number>;

export const standbyScenario: Scenario = {
  name: 'standby',
  about:
    'three nodes with a standby or a mirror on one more, at a round trip of 50 ms: rate, latency, age of the point, time of a switch',
  run: async ({ options, progress }) => {
    const { roundTripMs = 50 } = options;
    const runs = { standby: [] as Run[], link: [] as Run[] };
    for (let round = 0; round < options.pairs; round += 1)
      for (const kind of round % 2 === 0 ? (['standby', 'link'] as const) : (['link', 'standby'] as const)) {
        progress(`round ${round + 1}, ${kind}`);
        runs[kind].push(
          await withSite({ name: 'east', size: 3, roundTripMs }, (east) =>
            withSite({ name: 'west', size: 1, roundTripMs }, (west) =>
              measure(east, west, kind, options.quick ? 1 : 10),
            ),
          ),
        );
      }
    const all = (kind: keyof typeof runs, field: keyof Run): number[] => runs[kind].map((run) => run[field]);
    const compared = (name: string, unit: string, field: keyof Run, wanted?: string): Measure[] => [
      { name: `${name}, standby`, unit, value: spreadOf(all('standby', field)) },
      { name: `${name}, mirror`, unit, value: spreadOf(all('link', field)) },
      {
        name: `${name}, standby to mirror`,
        unit: '×',
        value: ratiosOf(all('standby', field), all('link', field)),
        ...(wanted !== undefined && { wanted }),
      },
    ];
    const own = (name: string, field: keyof Run, wanted: string): Measure => ({
      name,
      unit: 'ms',
      value: spreadOf(all('standby', field)),
      wanted,
    });
    const measures = [
      ...compared('full rate', 'MB/s', 'rate', '>= 0.9'),
      ...compared('p99 of acknowledgements at 1,000/s', 'ms', 'latencyMs', '<= 1.2'),
      ...compared('CPU of the source', 's/GB', 'firstCpu'),
      ...compared('CPU of the copy', 's/GB', 'secondCpu'),
      own('p99 of the age of the point at 1,000/s', 'steadyAgeMs', '<= 2000'),
      own('p99 of the age of the point at the full rate', 'fullAgeMs', '<= 2000'),
      own('from the command for a switch to the first write', 'switchMs', '<= 5000'),
    ];
    return { ...nothing, measures };
  },
};

async function measure(east: Site, west: Site, kind: 'standby' | 'link', seconds: number): Promise<Run> {
  const { standby, mirrors } = west.admin;
  await east.admin.createTopics([
    { name: 'watched', partitions: 1 },
    { name: 'steady', partitions: 1 },
    { name: 'full', partitions },
  ]);
  const ageMs = async (): Promise<number> => (await standby.status()).pointAgeMs ?? Infinity;
  const caughtUp = (nowMs = Date.now()): Promise<unknown> =>
    until(
      'the second site has all records',
      async () =>
        kind === 'link'
          ? (await mirrors.status('east')).lagRecords === 0
          : ((await standby.status()).pointTakenAtMs ?? 0) > nowMs,
      120_000,
    );
  if (kind === 'link') await mirrors.create('east', { source: { 'bootstrap.servers': east.far.kafka } });
  else
    await standby.pair(east.admin.standby, {
      primary: { servers: east.far.grpc },
      standby: { servers: west.far.grpc },
    });
  await caughtUp();
  const load: LatencyLoad = {
    kafkaPort: 0,
    grpcPort: east.grpcPort,
    topic: 'steady',
    recordBytes,
    recordsPerSecond: 1000,
    warmupSeconds: seconds / 3,
    seconds,
    acks: -1,
  };
  // Each status of a standby calls all nodes of the primary. So the cost is measured in a second pass without them.
  const steady = await withProgram('loads/latency-sdk.ts', async (program) => {
    const steadyAgeMs = await p99During(program.call({ ...load, topic: 'watched' }), ageMs);
    const { toAck } = await program.call<LatencyOutcome>(load);
    return { steadyAgeMs, latencyMs: atPercentile(toAck, 99) };
  });
  const fullAgeMs = await p99During(write(east, seconds), ageMs);
  await caughtUp();
  const before = { east: east.cpuSeconds(), west: west.cpuSeconds() };
  const { rate, gigabytes } = await write(east, seconds);
  await caughtUp();
  const firstCpu = (east.cpuSeconds() - before.east) / gigabytes;
  const secondCpu = (west.cpuSeconds() - before.west) / gigabytes;
  const beganMs = performance.now();
  if (kind === 'standby') await standby.switchOver().then(() => write(west, 0));
  return { ...steady, rate, fullAgeMs, firstCpu, secondCpu, switchMs: performance.now() - beganMs };
}

async function p99During(work: Promise<unknown>, sample: () => Promise<number>): Promise<number> {
  const values: number[] = [];
  do values.push(await sample());
  while (await Promise.race([work.then(() => false), sleep(100).then(() => true)]));
  return values.sort((one, other) => one - other)[Math.floor(0.99 * values.length)] ?? Number.NaN;
}

/** Writes to all partitions, at least once. The rate is in MB/s. */
async function write({ grpcPort }: Site, seconds: number): Promise<{ rate: number; gigabytes: number }> {
  const producer = new Producer({ bootstrapServers: `${host}:${grpcPort}` });
  const value = valueOf(recordBytes);
  const records = Array.from({ length: seconds === 0 ? partitions : 600 }, (_, index) => ({
    topic: 'full',
    partition: index % partitions,
    value,
  }));
  const beganMs = performance.now();
  let bytes = 0;
  const send = async (): Promise<void> => {
    do {
      await producer.sendMany(records);
      bytes += records.length * recordBytes;
    } while (performance.now() - beganMs < seconds * 1000);
  };
  await Promise.all(Array.from({ length: senders }, send)).finally(() => producer.close());
  return { rate: bytes / 1000 / (performance.now() - beganMs), gigabytes: bytes / 1e9 };
}

async function withSite<Result>(
  { name, size, roundTripMs }: { readonly name: string; readonly size: number; readonly roundTripMs: number },
  use: (site: Site) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder(name);
  const free = await freePorts(host, 6 * size, createNodeRandomness());
  const nodes = await Promise.all(
    Array.from({ length: size }, async (_, index) => {
      const [kafka = 0, grpc = 0, peer = 0, http = 0, farKafka = 0, farGrpc = 0] = free.slice(6 * index);
      const proxies = {
        kafka: await delayingProxy(farKafka, roundTripMs),
        grpc: await delayingProxy(farGrpc, roundTripMs),
      };
      return { id: index + 1, ports: { kafka, grpc, peer, http }, farKafka, farGrpc, proxies };
    }),
  );
  const listeners = (near: number, far: number): string => `NEAR://${host}:${near},FAR://${host}:${far}`;
  const starts = nodes.map(({ id, ports, farKafka, farGrpc, proxies }) => {
    const settings = Object.entries({
      'node.id': id,
      'cluster.id': name,
      'metadata.nodes': nodes.map((node) => `${node.id}@${host}:${node.ports.peer}`).join(),
      listeners: listeners(ports.kafka, farKafka),
      'advertised.listeners': listeners(ports.kafka, proxies.kafka.port),
      'grpc.listeners': listeners(ports.grpc, farGrpc),
      'grpc.advertised.listeners': listeners(ports.grpc, proxies.grpc.port),
    });
    const flags = ['--log-level', 'error', ...settings.flatMap(([setting, value]) => ['--set', `${setting}=${value}`])];
    return startNodeProcess({ dataDir: join(folder, String(id)), ports, flags, readyTimeoutMs: 60_000 });
  });
  const grpcPort = nodes[0]?.ports.grpc ?? 0;
  const admin = new Admin({ bootstrapServers: `${host}:${grpcPort}` });
  const far = (protocol: 'kafka' | 'grpc'): string =>
    nodes.map(({ proxies }) => `${host}:${proxies[protocol].port}`).join();
  try {
    const started = await Promise.all(starts);
    const cpuSeconds = (): number => started.reduce((sum, { pid }) => sum + cpuSecondsOf(pid), 0);
    return await use({ admin, grpcPort, cpuSeconds, far: { kafka: far('kafka'), grpc: far('grpc') } });
  } finally {
    await admin.close();
    await Promise.allSettled(starts.map(async (node) => (await node).stop()));
    for (const { proxies } of nodes) for (const proxy of Object.values(proxies)) proxy.close();
    removeFolder(folder);
  }
}
