/** What a bucket costs and gives. One node uses SeaweedFS behind a proxy that adds 30 ms; all three share the processors with the clients. */
import { Admin } from '@ottla/admin';
import { forEachParallel } from '@ottla/base';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { startNodeProcess } from '../../test-e2e/lib/node-process.ts';
import { sleep, waitUntil } from '../../test-e2e/lib/processes.ts';
import { findSeaweedFs, SeaweedFs } from '../../test-e2e/lib/seaweedfs.ts';
import { DistantBucket } from '../../test-e2e/tiers/distant-bucket.ts';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { Measure } from '../report/result.ts';
import type { BenchContext, Scenario } from './scenario.ts';

const MiB = 2 ** 20;
const value = Buffer.alloc(MiB / 16, 'tiered');
const tiered = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'segment.bytes': String(16 * MiB) };
const plainDownloads = 8;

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
        env: { ...bucket.env('bench'), OTTLA_REMOTE_UPLOAD_INTERVAL_MS: '5000' },
      });
      const measures = await measureAll(`127.0.0.1:${node.ports.grpc}`, bucket, context).finally(() => node.kill());
      return { measures, tables: [], figures: [], skipped: [] };
    } finally {
      bucket.close();
      await server.close();
      removeFolder(dataDir);
    }
  },
};

async function measureAll(
  bootstrapServers: string,
  bucket: DistantBucket,
  { options, progress }: BenchContext,
): Promise<Measure[]> {
  const mebibytes = options.quick ? 48 : 512;
  const admin = new Admin({ bootstrapServers });
  const rounds: Record<'local' | 'uploading' | 'plain' | 'cold' | 'quietMs' | 'busyMs', number>[] = [];
  try {
    await admin.createTopics([{ name: 'end' }]);
    for (let pair = 0; pair < options.pairs; pair += 1) {
      progress(`pair ${pair + 1}`);
      const [own, topic] = [`local-${pair}`, `tiered-${pair}`];
      await admin.createTopics([
        { name: own, configs: { 'segment.bytes': tiered['segment.bytes'] } },
        { name: topic, configs: tiered },
      ]);
      const local = await rateOf(mebibytes, () => produce(bootstrapServers, own, mebibytes));
      const uploading = await rateOf(mebibytes, () => produce(bootstrapServers, topic, mebibytes));
      await waitUntil('the records have left the node', 600_000, async () => {
        await sleep(200);
        return (await admin.storage.describe()).partitions.every((one) => one.localStartOffset === one.endOffset);
      });
      const [described] = await admin.describeTopics([topic]);
      const plain = await rateOf(mebibytes, () => download(bucket, `topics/${described?.topicId}/0/segments/`));
      const quietMs = await latencyDuring(bootstrapServers, sleep(2000));
      const reading = rateOf(mebibytes, () => consume(bootstrapServers, topic, mebibytes));
      rounds.push({
        local,
        uploading,
        plain,
        quietMs,
        busyMs: await latencyDuring(bootstrapServers, reading),
        cold: await reading,
      });
    }
  } finally {
    await admin.close();
  }
  const of = (name: keyof (typeof rounds)[number]): number[] => rounds.map((round) => round[name]);
  return [
    { name: 'produce without uploads', unit: 'MB/s', value: spreadOf(of('local')) },
    { name: 'produce with uploads over without', unit: 'times', value: ratiosOf(of('uploading'), of('local')) },
    { name: `${plainDownloads} plain downloads`, unit: 'MB/s', value: spreadOf(of('plain')) },
    { name: 'cold read over plain downloads', unit: 'times', value: ratiosOf(of('cold'), of('plain')) },
    { name: 'median latency at the end', unit: 'ms', value: spreadOf(of('quietMs')) },
    { name: 'median latency at the end during the cold read', unit: 'ms', value: spreadOf(of('busyMs')) },
  ];
}

async function rateOf(mebibytes: number, work: () => Promise<void>): Promise<number> {
  const started = performance.now();
  await work();
  return (mebibytes * MiB) / 1000 / (performance.now() - started);
}

async function produce(bootstrapServers: string, topic: string, mebibytes: number): Promise<void> {
  const producer = new Producer({ bootstrapServers });
  const records = Array.from({ length: MiB / value.length }, () => ({ topic, value }));
  const send = async (): Promise<void> => void (await producer.sendMany(records));
  await forEachParallel(Array.from({ length: mebibytes }), 8, send).finally(() => producer.close());
}

async function consume(bootstrapServers: string, topic: string, mebibytes: number): Promise<void> {
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  try {
    for (let count = 0; count < (mebibytes * MiB) / value.length; ) count += (await consumer.poll(1000)).length;
  } finally {
    await consumer.close();
  }
}

async function download(bucket: DistantBucket, folder: string): Promise<void> {
  const store = await bucket.open('bench');
  const keys = await store.list(folder);
  if (keys.length === 0) throw new Error(`${folder} has no objects`);
  await forEachParallel(keys, plainDownloads, async (key) => void (await store.get(key))).finally(() => store.close());
}

/** The median time from the sending of a record to its arrival at a consumer, until `work` has ended. */
async function latencyDuring(bootstrapServers: string, work: Promise<unknown>): Promise<number> {
  const producer = new Producer({ bootstrapServers, lingerMs: 0 });
  const consumer = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  const state = { hasEnded: false };
  const end = (): void => void (state.hasEnded = true);
  void work.then(end, end);
  const times: number[] = [];
  consumer.assign([{ topic: 'end', partition: 0 }]);
  do {
    const started = performance.now();
    const { offset } = await producer.send({ topic: 'end', value: 'now' });
    for (let last = -1; last < offset; ) last = (await consumer.poll(1000)).at(-1)?.offset ?? last;
    times.push(performance.now() - started);
    await sleep(20);
  } while (!state.hasEnded);
  await Promise.all([producer.close(), consumer.close()]);
  return times.sort((left, right) => left - right)[times.length >> 1] ?? 0;
}
