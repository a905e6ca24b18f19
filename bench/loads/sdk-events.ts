/** The producer and the consumer of any build's SDK, with JSON events, zstd and TLS. One process serves one build and one node. */
import { pathToFileURL } from 'node:url';
import type * as consumers from '@ottla/consumer';
import type * as producers from '@ottla/producer';
import { jsonEvents } from '../lib/json-events.ts';
import { serve } from '../lib/serve.ts';

/** Returns the seconds for `count` records. `consume` reads the first records that `produce` has written. */
export interface SdkEvents {
  /** The directory with the entries of the package. */
  readonly dist: string;
  readonly connection: { readonly bootstrapServers: string; readonly tls: { readonly caFile: string } };
  readonly topic: string;
  readonly role: 'producer' | 'consumer';
  /** A multiple of 5,000, so that the offset of a record tells its event. */
  readonly count: number;
}

const events = jsonEvents();
const bulk = 1000;
const callsInFlight = 4;
const readMsMax = 120_000;
let producer: producers.Producer | undefined;

serve(async (load: SdkEvents): Promise<number> => {
  const startMs = performance.now();
  await (load.role === 'producer' ? produce(load) : consume(load));
  return (performance.now() - startMs) / 1000;
});

const entry = (dist: string, name: string): Promise<unknown> => import(pathToFileURL(`${dist}/${name}.js`).href);

async function produce({ dist, connection, topic, count }: SdkEvents): Promise<void> {
  const { Producer } = (await entry(dist, 'producer')) as typeof producers;
  const own = (producer ??= new Producer({ ...connection, compressionType: 'zstd' }));
  const records = events.map((value) => ({ topic, value }));
  let sent = 0;
  const caller = async (): Promise<void> => {
    while (sent < count) {
      const first = sent % records.length;
      sent += bulk;
      await own.sendMany(records.slice(first, first + bulk));
    }
  };
  await Promise.all(Array.from({ length: callsInFlight }, caller));
}

async function consume({ dist, connection, topic, count }: SdkEvents): Promise<void> {
  const { Consumer } = (await entry(dist, 'consumer')) as typeof consumers;
  const consumer = new Consumer({ ...connection, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition: 0 }]);
  const endMs = performance.now() + readMsMax;
  for (let next = 0; next < count;) {
    if (performance.now() > endMs) throw new Error(`the consumer has received only ${next} of ${count} records`);
    for (const { offset, value } of await consumer.poll(1000)) {
      // A comparison of all bytes would cost as much as the SDK does.
      if (offset !== next || value?.length !== events[offset % events.length]?.length)
        throw new Error(`the record at offset ${offset} is not event number ${next}`);
      next += 1;
    }
  }
  await consumer.close();
}
