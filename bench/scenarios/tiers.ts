/** What a bucket costs and gives. One node uses SeaweedFS behind a proxy that adds 30 ms; all three share the processors with the clients. */
import { readFileSync } from 'node:fs';
import { Admin, type PartitionStorage } from '@ottla/admin';
import { forEachParallel, type ObjectStore } from '@ottla/base';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { DistantBucket } from '../../test-e2e/durability/tiers/distant-bucket.ts';
import { type RunningNode, startNodeProcess } from '../../test-e2e/support/node-process.ts';
import { findSeaweedFs, SeaweedFs } from '../../test-e2e/support/programs/seaweedfs.ts';
import { sleep, until } from '../../test-e2e/support/wait.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { type Program, startProgram } from '../lib/programs.ts';
import { median, spreadOf } from '../lib/statistics.ts';
import type { Backlog } from '../loads/read-backlog.ts';
import type { Measure } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

const MiB = 2 ** 20;
const value = Buffer.alloc(MiB / 16, 'tiered');
const tiered = { 'remote.storage.enable': 'true' };
const plainDownloads = 8;
/** A rate that leaves room on two cores, also for SeaweedFS. */
const pacedMebibytes = 30;

export const tiersScenario: Scenario = {
  name: 'tiers',
  about: 'produce with and without uploads, cold reads beside plain downloads, and the latency at the end meanwhile',
  run: async (context) => {
    const weed = await findSeaweedFs();
    if ('missing' in weed) return { measures: [], tables: [], figures: [], skipped: [weed.missing] };
    const server = await SeaweedFs.started(weed.found);
    const bucket = await DistantBucket.before(server, 30);
    const dataDir = makeFolder('tiers');
    try {
      const node = await startNodeProcess({
        dataDir,
        env: { ...bucket.env('bench'), OTTLA_REMOTE_UPLOAD_INTERVAL_MS: '1000' },
      });
      const measures = await measureAll(node, bucket, context).finally(() => node.kill());
      return { measures, tables: [], figures: [], skipped: [] };
    } finally {
      bucket.close();
      await server.close();
      removeFolder(dataDir);
    }
  },
};

interface Stage {
  readonly node: RunningNode;
  readonly bootstrapServers: string;
  readonly admin: Admin;
  readonly bucket: DistantBucket;
  readonly reader: Program;
  readonly mebibytes: number;
}

interface Written {
  readonly rate: number;
  /** The share that was committed in the bucket when the producer had finished. */
  readonly uploaded: number;
  /** Processor time of the node for each MiB, until all uploads have ended. */
  readonly nodeMs: number;
}

interface Paced {
  readonly rate: number;
  /** The median time until a MiB is acknowledged. */
  readonly ackMs: number;
}

interface Read {
  readonly rate: number;
  /** The latencies at the end of another topic meanwhile. */
  readonly times: number[];
}

type Round = Record<'local' | 'stored' | 'received', Written> &
  Record<'pacedLocal' | 'pacedStored', Paced> &
  Record<'warm' | 'cold', Read> & { plain: number; quiet: number[] };

async function measureAll(
  node: RunningNode,
  bucket: DistantBucket,
  { options, progress }: BenchContext,
): Promise<Measure[]> {
  const bootstrapServers = `127.0.0.1:${node.ports.grpc}`;
  const admin = new Admin({ bootstrapServers });
  const reader = startProgram('loads/read-backlog.ts');
  const stage = { node, reader, bootstrapServers, admin, bucket, mebibytes: options.quick ? 32 : 512 };
  const rounds: Round[] = [];
  try {
    await admin.createTopics([{ name: 'end' }]);
    await measureRound({ ...stage, mebibytes: stage.mebibytes / 4 }, 0);
    for (let pair = 1; pair <= options.pairs; pair += 1) {
      progress(`pair ${pair}`);
      rounds.push(await measureRound(stage, pair));
    }
  } finally {
    await Promise.all([admin.close(), reader.stop()]);
  }
  const of = (name: string, unit: string, figure: (round: Round) => number, wanted?: string): Measure => ({
    ...{ name, unit, value: spreadOf(rounds.map(figure)) },
    ...(wanted !== undefined && { wanted }),
  });
  const p99 = (times: readonly number[]): number =>
    times.toSorted((a, b) => a - b)[Math.floor(0.99 * times.length)] ?? 0;
  return [
    of(
      `produce ${pacedMebibytes} MiB/s: rate with uploads to without`,
      '×',
      (one) => one.pacedStored.rate / one.pacedLocal.rate,
      '>= 0.85',
    ),
    of('its median acknowledgement without uploads', 'ms', ({ pacedLocal }) => pacedLocal.ackMs),
    of('its median acknowledgement with uploads', 'ms', ({ pacedStored }) => pacedStored.ackMs),
    of('produce at full speed without uploads', 'MB/s', ({ local }) => local.rate),
    of('with uploads to SeaweedFS on the same cores', '×', ({ stored, local }) => stored.rate / local.rate, '>= 0.85'),
    of('uploaded to it when the producer ends', '%', ({ stored }) => 100 * stored.uploaded),
    of(
      'with uploads to a server that only receives them',
      '×',
      ({ received, local }) => received.rate / local.rate,
      '>= 0.85',
    ),
    of('uploaded to that when the producer ends', '%', ({ received }) => 100 * received.uploaded),
    of('processor time of the node without uploads', 'ms/MiB', ({ local }) => local.nodeMs),
    of('processor time of the node with uploads', 'ms/MiB', ({ stored }) => stored.nodeMs),
    of(`${plainDownloads} plain downloads at a time`, 'MB/s', ({ plain }) => plain),
    of('cold read by the SDK to plain downloads', '×', ({ cold, plain }) => cold.rate / plain, '>= 0.7'),
    of('read by the SDK from the disk', 'MB/s', ({ warm }) => warm.rate),
    of('latency at the end, median', 'ms', ({ quiet }) => median(quiet)),
    of('median during a read from the disk', 'ms', ({ warm }) => median(warm.times)),
    of('median during the cold read', 'ms', ({ cold }) => median(cold.times)),
    of('latency at the end, p99', 'ms', ({ quiet }) => p99(quiet)),
    of('p99 during a read from the disk', 'ms', ({ warm }) => p99(warm.times)),
    of('p99 during the cold read', 'ms', ({ cold }) => p99(cold.times)),
  ];
}

async function measureRound(stage: Stage, pair: number): Promise<Round> {
  const { admin, bucket, bootstrapServers, mebibytes } = stage;
  const [own, kept, dropped] = [`local-${pair}`, `stored-${pair}`, `received-${pair}`];
  const files = { 'segment.bytes': String(64 * MiB), 'file.delete.delay.ms': '0' };
  await admin.createTopics(
    [own, kept, dropped].map((name) => ({ name, configs: name === own ? files : { ...files, ...tiered } })),
  );
  const segmentsOf = async (topic: string): Promise<string> =>
    `topics/${(await admin.describeTopics([topic]))[0]?.topicId}/0/segments/`;
  await bucket.discard(await segmentsOf(dropped));
  const [local, received, stored] = [await write(stage, own), await write(stage, dropped), await write(stage, kept)];
  const warm = await read(stage, own);
  const paced = `paced-${pair}`;
  await admin.createTopics([{ name: paced, configs: { ...files, ...tiered } }]);
  const [pacedLocal, pacedStored] = [await writePaced(stage, own), await writePaced(stage, paced)];
  await untilStored(admin, paced, (one) => one.uploadedEndOffset === one.endOffset);
  await admin.deleteTopics([own, dropped, paced]);
  await admin.alterConfigs({ type: 'topic', name: kept }, [
    { name: 'local.retention.ms', operation: 'set', value: '1' },
  ]);
  await untilStored(admin, kept, (one) => one.localStartOffset === one.endOffset);
  await sleep(1000);
  const quiet = await latenciesDuring(bootstrapServers, () => sleep(2000));
  const [store, folder] = [await bucket.open('bench'), await segmentsOf(kept)];
  const plain = await rateOf(mebibytes, () => download(store, folder)).finally(() => store.close());
  return { local, stored, received, pacedLocal, pacedStored, plain, quiet, warm, cold: await read(stage, kept) };
}

async function write({ node, admin, bootstrapServers, mebibytes }: Stage, topic: string): Promise<Written> {
  const beforeMs = processorMs(node);
  const rate = await rateOf(mebibytes, () => produce(bootstrapServers, topic, mebibytes));
  const found = (await admin.storage.describe()).partitions.find((one) => one.topic === topic);
  await untilStored(admin, topic, (one) => one.uploadedEndOffset === one.endOffset);
  const nodeMs = (processorMs(node) - beforeMs) / mebibytes;
  await sleep(500);
  return { rate, nodeMs, uploaded: found === undefined ? 0 : found.uploadedEndOffset / found.endOffset };
}

async function writePaced({ bootstrapServers, mebibytes }: Stage, topic: string): Promise<Paced> {
  const producer = new Producer({ bootstrapServers });
  const records = Array.from({ length: MiB / value.length }, () => ({ topic, value }));
  const times: number[] = [];
  const send = async (_: unknown, index: number): Promise<void> => {
    await sleep((1000 * index) / pacedMebibytes);
    const started = performance.now();
    await producer.sendMany(records);
    times.push(performance.now() - started);
  };
  const length = mebibytes / 4;
  const rate = await rateOf(length, () => Promise.all(Array.from({ length }, send)));
  await producer.close();
  return { rate, ackMs: median(times) };
}

async function untilStored(
  admin: Admin,
  topic: string,
  holds: (partition: PartitionStorage) => boolean,
): Promise<void> {
  await until(
    `the uploads of ${topic} have ended`,
    async () => {
      await sleep(200);
      return (await admin.storage.describe()).partitions.every((one) => one.topic !== topic || holds(one));
    },
    600_000,
  );
}

/** Linux counts it in hundredths of a second. */
function processorMs({ pid }: RunningNode): number {
  const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11, 13) ?? [];
  return 10 * (Number(user) + Number(system));
}

async function rateOf(mebibytes: number, work: () => Promise<unknown>): Promise<number> {
  const started = performance.now();
  await work();
  return (mebibytes * MiB) / 1000 / (performance.now() - started);
}

async function produce(bootstrapServers: string, topic: string, mebibytes: number): Promise<void> {
  const producer = new Producer({ bootstrapServers });
  const records = Array.from({ length: MiB / value.length }, () => ({ topic, value }));
  const send = async (): Promise<void> => {
    await producer.sendMany(records);
  };
  await forEachParallel(Array.from({ length: mebibytes }), 8, send).finally(() => producer.close());
}

/** The reader has a process of its own, so that it delays the reader at the end only through the node and the processors. */
async function read({ reader, bootstrapServers, mebibytes }: Stage, topic: string): Promise<Read> {
  const backlog: Backlog = { bootstrapServers, topic, records: (mebibytes * MiB) / value.length };
  let rate = 0;
  const times = await latenciesDuring(bootstrapServers, async () => {
    rate = await rateOf(mebibytes, () => reader.call(backlog));
  });
  return { rate, times };
}

async function download(store: ObjectStore, folder: string): Promise<void> {
  const keys = (await store.list(folder)).map(({ key }) => key);
  if (keys.length === 0) throw new Error(`${folder} has no objects`);
  await forEachParallel(keys, plainDownloads, async (key) => {
    await store.get(key);
  });
}

/** The times from the sending of a record to its arrival at a consumer. `work` begins when both are connected. */
async function latenciesDuring(bootstrapServers: string, work: () => Promise<void>): Promise<number[]> {
  const producer = new Producer({ bootstrapServers, lingerMs: 0 });
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  const once = async (): Promise<number> => {
    const started = performance.now();
    const { offset } = await producer.send({ topic: 'end', value: 'now' });
    for (let last = -1; last < offset;) last = (await consumer.poll(1000)).at(-1)?.offset ?? last;
    return performance.now() - started;
  };
  consumer.assign([{ topic: 'end', partition: 0 }]);
  await once();
  const state = { hasEnded: false };
  const working = work().finally(() => (state.hasEnded = true));
  const times: number[] = [];
  const probe = async (): Promise<void> => {
    while (!state.hasEnded) {
      times.push(await once());
      await sleep(10);
    }
  };
  await Promise.all([working, probe()]).finally(() => Promise.all([producer.close(), consumer.close()]));
  return times;
}
