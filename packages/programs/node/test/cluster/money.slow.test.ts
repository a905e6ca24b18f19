/**
 * FAULT-115: tellers move money between accounts in transactions, while nodes are killed and the log is compacted. A record is a change of
 * one account, or a teller's whole share of it. A torn, lost, doubled or aborted transfer changes a balance.
 */
import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Producer, TransactionFailedError } from '@ottla/producer';
import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

const accounts = [0, 1, 2];
const tellers = ['ann', 'bob'];
const transfersPerTeller = 24;
const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'max.compaction.lag.ms': '500' };

test('FAULT-115 transfers keep the sum of all balances, with aborts, killed nodes and compaction', async () => {
  const settings = { 'transaction.state.log.num.partitions': 2 };
  await using cluster = await startCluster({ brokers: 3, clock: 'virtual', settings });
  const { clock } = cluster;
  const admin = new Admin(optionsOf(cluster));
  const shape = { partitions: accounts.length, replicationFactor: 3 };
  const topics = [
    { name: 'changes', ...shape },
    { name: 'shares', ...shape, configs: { ...compacted, 'delete.retention.ms': '500' } },
  ];
  await clock.settle(admin.createTopics(topics).then(() => admin.close()));

  const working = Promise.all(tellers.map((teller) => transfer(cluster, teller)));
  for (const node of [0, 1, 2]) {
    await clock.advance(1_000);
    await cluster.kill(node);
    await clock.advance(1_000);
    await clock.settle(cluster.restart(node));
  }
  const shares = await clock.settle(working);
  await clock.advance(6_000);

  const expected = accounts.map((account) => sum(shares.map((own) => own[account] ?? 0)));
  const [changes, stored] = [await read(cluster, 'changes'), await read(cluster, 'shares')];
  const balances = changes.map((records) => sum(records.map(([, amount]) => amount)));
  expect(sum(balances)).toBe(0);
  expect(balances).toEqual(expected);
  expect(stored.map((records) => sum([...new Map(records).values()]))).toEqual(expected);
  expect(changes.flat().length).toBeGreaterThan(transfersPerTeller * tellers.length);
  expect(stored.flat().length).toBeLessThan(changes.flat().length / 2);
});

/** Returns what the committed transfers have added to each account. */
async function transfer(cluster: Cluster, key: string): Promise<number[]> {
  const producer = new Producer({ ...optionsOf(cluster), transactionalId: key });
  const random = createSeededRandomness(1).stream(key);
  const regret = new Error('regret');
  let shares = accounts.map(() => 0);
  for (let count = 0; count < transfersPerTeller; count += 1) {
    const [from, amount] = [random.pick(accounts), 1 + random.below(1_000)];
    const to = (from + 1 + random.below(accounts.length - 1)) % accounts.length;
    const next = shares.map((share, account) => share + (account === to ? amount : account === from ? -amount : 0));
    try {
      await producer.transaction(async (tx) => {
        for (const partition of [from, to]) {
          const [before = 0, after = 0] = [shares[partition], next[partition]];
          await tx.sendMany([
            { topic: 'changes', partition, key, value: String(after - before) },
            { topic: 'shares', partition, key, value: String(after) },
          ]);
          await new Promise<void>((resolve) => void cluster.clientPlatform.timers.after(random.below(200), resolve));
          if (count % 8 === (partition === from ? 3 : 7)) throw regret;
        }
      });
      shares = next;
    } catch (error) {
      if (error !== regret && !(error instanceof TransactionFailedError && error.retriable)) throw error;
    }
  }
  await producer.close();
  return shares;
}

/** The committed records of each account. */
async function read(cluster: Cluster, topic: string): Promise<[teller: string | null, amount: number][][]> {
  const texts = { keyDeserializer: serdes.string, valueDeserializer: serdes.string };
  const reading = { autoOffsetReset: 'earliest', isolationLevel: 'read_committed' } as const;
  const consumer = new Consumer({ ...optionsOf(cluster), ...texts, ...reading });
  consumer.assign(accounts.map((partition) => ({ topic, partition })));
  const found = accounts.map((): [string | null, number][] => []);
  const poll = () => cluster.clock.settle(consumer.poll(2_000));
  for (let records = await poll(); records.length > 0; records = await poll())
    for (const { partition, key, value } of records) found[partition]?.push([key, Number(value)]);
  await consumer.close();
  return found;
}

function optionsOf({ grpcBootstrap, clientPlatform }: Cluster) {
  return { bootstrapServers: grpcBootstrap, platform: clientPlatform };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
