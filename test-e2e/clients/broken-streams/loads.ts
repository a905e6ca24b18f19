/** A load for each SDK. It writes rounds until `goesOn` is false, and then expects each write exactly once, and no error. */
import { type Client, serdes } from '@ottla/client';
import { expect } from 'vitest';
import { sleep, until } from '../../support/wait.ts';

type GoesOn = (rounds: number) => boolean;
type Load = (client: Client, goesOn: GoesOn) => Promise<void>;

const numbers = (count: number, first = 0): number[] => Array.from({ length: count }, (_, index) => first + index);
const padded = (number: number, bytes: number): string => String(number).padEnd(bytes);

/** Returns the numbers that were written. */
async function writeRounds(
  goesOn: GoesOn,
  size: number,
  write: (round: number[]) => Promise<unknown>,
): Promise<number[]> {
  let rounds = 0;
  for (; goesOn(rounds); rounds += 1) await write(numbers(size, rounds * size));
  return numbers(rounds * size);
}

async function expectConsumed(client: Client, write: () => Promise<number[]>): Promise<void> {
  await (await client.admin()).createTopics([{ name: 'records', partitions: 1 }]);
  const consumer = await client.consumer({
    groupId: 'readers',
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
    valueDeserializer: serdes.string,
  });
  consumer.subscribe(['records']);
  const seen: number[] = [];
  const run = consumer.run({ eachRecord: ({ value }) => void seen.push(Number(value)) });
  const written = await write();
  await Promise.race([run, until('the consumer has all records', () => seen.length >= written.length)]);
  expect(seen).toEqual(written);
}

export const loads: Readonly<Record<string, Load>> = {
  // A round fills several batches to their limit.
  'producer and consumer': async (client, goesOn) => {
    const producer = await client.producer();
    const send = (number: number) => producer.send({ topic: 'records', value: padded(number, 100) });
    await expectConsumed(client, () => writeRounds(goesOn, 25_000, (round) => Promise.all(round.map(send))));
  },

  transactions: async (client, goesOn) => {
    const commit = (round: number[]) =>
      client.transaction((transaction) =>
        Promise.all(round.map((number) => transaction.send({ topic: 'records', value: padded(number, 30_000) }))),
      );
    await expectConsumed(client, () => writeRounds(goesOn, 10, commit));
  },

  'keyed append and follow': async (client, goesOn) => {
    await (await client.admin()).createTopics([
      { name: 'keyed', partitions: 1, configs: { 'key.index.enable': 'true' } },
    ]);
    const topic = await client.keyedTopic<string>('keyed');
    // Each request of `follow` contains the key, so a long one fills that stream too.
    const key = 'k'.repeat(8_000);
    const seen: number[] = [];
    const follow = async (): Promise<void> => {
      for await (const { value } of topic.follow(key)) seen.push(Number(value));
    };
    const following = follow();
    let expected: number | null = null;
    const written = await writeRounds(goesOn, 30, async (round) => {
      for (const number of round)
        expected = (await topic.append(key, [{ value: String(number) }], { expected })).position;
      await Promise.all(
        round.map((number) => topic.append(`key-${number}`, [{ value: padded(number, 60_000) }], { expected: null })),
      );
    });
    await Promise.race([following, until('follow has all records', () => seen.length >= written.length)]);
    expect(seen).toEqual(written);
  },

  coordination: async (client, goesOn) => {
    const coordination = await client.coordination();
    const put = (number: number) => coordination.put(`/keys/${number % 30}`, padded(number, 10_000));
    const written = await writeRounds(goesOn, 30, (round) => Promise.all(round.map(put)));
    for (const number of numbers(30))
      expect((await coordination.get(`/keys/${number}`))?.version).toBe(written.length / 30);
  },

  queue: async (client, goesOn) => {
    const queue = await client.queue<string>('jobs');
    const seen: number[] = [];
    const errors: unknown[] = [];
    // Jobs end at different times, so that some outcome is always in flight.
    const handle = async ({ data }: { readonly data: string }): Promise<void> => {
      await sleep(Number(data) % 10);
      seen.push(Number(data));
    };
    const worker = queue.work(handle, {
      concurrency: 20,
      onError: (error) => void errors.push(error),
    });
    const add = (number: number) => queue.add(padded(number, 2_000));
    const written = await writeRounds(goesOn, 200, (round) => Promise.all(round.map(add)));
    await until('the worker has run all jobs', () => seen.length >= written.length);
    await worker.close();
    expect(errors).toEqual([]);
    expect(seen.sort((one, other) => one - other)).toEqual(written);
  },
};
