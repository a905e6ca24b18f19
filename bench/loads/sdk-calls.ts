/** The main calls of the SDK of any build. One process serves one build and one cluster. */
import { pathToFileURL } from 'node:url';
import type * as consumers from '@ottla/consumer';
import type * as keys from '@ottla/keys';
import type * as producers from '@ottla/producer';
import type * as queues from '@ottla/queue';
import { serve } from '../lib/serve.ts';

type BytesRun = consumers.RunOptions<Uint8Array | null, Uint8Array | null>;

export type CallName = keyof Awaited<ReturnType<typeof openCalls>>;

/** Returns the seconds for `count` records or jobs. */
export interface SdkCalls {
  /** The directory with the entries of the package. */
  readonly dist: string;
  readonly bootstrapServers: string;
  readonly name: CallName;
  readonly count: number;
}

const value = 'x'.repeat(200);
const bulk = 1000;
const adders = 50;
let calls: ReturnType<typeof openCalls> | undefined;

serve(async ({ dist, bootstrapServers, name, count }: SdkCalls): Promise<number> => {
  calls ??= openCalls(dist, { bootstrapServers });
  const call = (await calls)[name];
  const startMs = performance.now();
  await call(count);
  return (performance.now() - startMs) / 1000;
});

async function openCalls(dist: string, options: { readonly bootstrapServers: string }) {
  const entry = (name: string): Promise<unknown> => import(pathToFileURL(`${dist}/${name}.js`).href);
  const { Producer } = (await entry('producer')) as typeof producers;
  const { Consumer } = (await entry('consumer')) as typeof consumers;
  const { Queue } = (await entry('queue')) as typeof queues;
  const { KeyedTopic } = (await entry('keys')) as typeof keys;
  const producer = new Producer(options);
  const queue = new Queue<string>('jobs', options);
  const clients: queues.Queue<string>[] = [];
  const events = new KeyedTopic<string>('events', options);
  const record = { topic: 'records', value };
  const records = Array.from({ length: bulk }, () => record);
  const jobs = Array.from({ length: bulk }, () => ({ data: value }));
  let lastKey = 0;
  const append = () => events.append(`key-${(lastKey += 1)}`, [{ value }], { expected: null });
  const runUntil = async (count: number, optionsOf: (handled: (records: number) => Promise<void>) => BytesRun) => {
    const consumer = new Consumer({ ...options, autoOffsetReset: 'earliest' });
    consumer.assign([{ topic: record.topic, partition: 0 }]);
    let left = count;
    await consumer.run(
      optionsOf((records) => {
        left -= records;
        if (left <= 0) void consumer.close();
        return Promise.resolve();
      }),
    );
  };
  return {
    'awaited send': (count: number) => repeat(count, 1, () => producer.send(record)),
    'concurrent sends': (count: number) => repeat(count, bulk, () => producer.send(record)),
    sendMany: (count: number) => repeat(count / bulk, 4, () => producer.sendMany(records)),
    poll: async (count: number) => {
      const consumer = new Consumer({ ...options, autoOffsetReset: 'earliest' });
      consumer.assign([{ topic: record.topic, partition: 0 }]);
      for (let left = count; left > 0;) left -= (await consumer.poll(1000)).length;
      await consumer.close();
    },
    eachRecord: (count: number) => runUntil(count, (handled) => ({ eachRecord: () => handled(1) })),
    eachBatch: (count: number) =>
      runUntil(count, (handled) => ({ eachBatch: ({ records }) => handled(records.length) })),
    'awaited add': (count: number) => repeat(count, 1, () => queue.add(value)),
    'concurrent adds': (count: number) => repeat(count, adders, () => queue.add(value)),
    'adds of many clients': async (count: number) => {
      while (clients.length < adders) clients.push(new Queue<string>('jobs', options));
      await Promise.all(clients.map((client) => repeat(count / adders, 1, () => client.add(value))));
    },
    addMany: (count: number) => repeat(count / bulk, 1, () => queue.addMany(jobs)),
    work: (count: number) =>
      new Promise<void>((resolve, onError) => {
        let left = count;
        const handle = (): void => {
          left -= 1;
          if (left === 0) resolve(worker.close());
        };
        const worker = queue.work(handle, { concurrency: 100, onError });
      }),
    'concurrent appends': (count: number) => repeat(count, 64, append),
  };
}

async function repeat(count: number, callers: number, call: () => Promise<unknown>): Promise<void> {
  let left = count;
  const caller = async (): Promise<void> => {
    while (left > 0) {
      left -= 1;
      await call();
    }
  };
  await Promise.all(Array.from({ length: callers }, caller));
}
