/** A consumer with a backlog leaves turns of the event loop to its application. */
import { expect, test } from 'vitest';
import { Consumer } from '../../src/index.ts';
import { timeSliceMs, untimedRecordsMax } from '../../src/limits.ts';
import { VirtualNodes } from '../virtual-nodes.ts';

const records = 200;
type Read = (consumer: Consumer, handle: (offset: number) => void) => Promise<void>;

const reads: Readonly<Record<string, Read>> = {
  'a loop': async (consumer, handle) => {
    for await (const { offset } of consumer) handle(offset);
  },
  run: (consumer, handle) => consumer.run({ eachRecord: ({ offset }) => handle(offset) }),
  // A poll without a timeout must still return the buffered records.
  poll: async (consumer, handle) => {
    for (let taken = await consumer.poll(1000); taken.length > 0; taken = await consumer.poll(0))
      for (const { offset } of taken) handle(offset);
  },
};

test.each(Object.entries(reads))('%s spreads 200 records of 1 ms each over several turns', async (_name, read) => {
  const nodes = new VirtualNodes([Array.from({ length: records }, String)]);
  await nodes.start();
  const { bootstrapServers, platform } = nodes;
  const offsets: number[] = [];
  const clock = {
    wallMs: () => platform.clock.wallMs(),
    monotonicMs: () => platform.clock.monotonicMs() + offsets.length,
  };
  const consumer = new Consumer({ bootstrapServers, platform: { ...platform, clock }, maxPollRecords: 5 });
  consumer.assign([{ topic: 't', partition: 0 }]);
  consumer.seekToBeginning();
  let handledInTurnMax = 0;

  const reading = read(consumer, (offset) => {
    offsets.push(offset);
    platform.timers.soon(() => {
      handledInTurnMax = Math.max(handledInTurnMax, offsets.length - offset);
    });
  });
  await platform.time.advance(5000);

  expect(offsets).toEqual(Array.from({ length: records }, (_, offset) => offset));
  // The consumer's next slice may begin before the task that was queued in this one.
  expect(handledInTurnMax).toBeLessThanOrEqual(2 * (untimedRecordsMax + timeSliceMs));
  await consumer.close();
  await reading;
});
