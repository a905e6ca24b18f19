/** All nodes restart in turn while clients of the SDK work. The clock is virtual, so the waits do not depend on this machine. */

import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { createRecordingLogger } from '@ottla/testing';
import { expect, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';

const partitions = 3;
const betweenMs = 2_000;
const pauseMs = 100;
/** An election takes longer. */
const putMsMax = 100;
const sendMsMax = 1_000;

test('no client gets an error or waits for an election, nothing warns, and the group processes every record', async () => {
  const logger = createRecordingLogger();
  await using cluster = await startCluster({ brokers: 3, clock: 'virtual', logger });
  const { clock } = cluster;
  const options = { bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform, logger };
  const admin = new Admin(options);
  await clock.settle(admin.createTopics([{ name: 'orders', partitions }]));
  const [producer, coordination] = [new Producer(options), new Coordination(options)];
  const reading = { groupId: 'g', autoOffsetReset: 'earliest', valueDeserializer: serdes.string } as const;
  const consumer = new Consumer({ ...options, ...reading });
  consumer.subscribe(['orders']);
  const processed = new Set<string | null>();
  const running = consumer.run({ eachRecord: ({ value }) => void processed.add(value) });
  const sent: string[] = [];
  const sends = repeat(cluster, async (turn) => {
    const value = String(turn);
    await producer.send({ topic: 'orders', partition: turn % partitions, value });
    sent.push(value);
  });
  const puts = repeat(cluster, (turn) => coordination.put('/turn', String(turn)));

  for (const index of [0, 1, 2]) {
    const { quorum } = await clock.settle(admin.describeQuorum());
    if (quorum?.leaderId !== index + 1) await clock.settle(admin.transferLeader(index + 1));
    await clock.advance(betweenMs);
    await clock.settle(cluster.restart(index));
    await clock.advance(betweenMs);
  }
  const longest = { putMs: await clock.settle(puts.end()), sendMs: await clock.settle(sends.end()) };
  await clock.advance(betweenMs);
  await clock.settle(consumer.close());
  await clock.settle(running);
  for (const client of [producer, coordination, admin]) await clock.settle(client.close());

  expect(longest.putMs).toBeLessThan(putMsMax);
  expect(longest.sendMs).toBeLessThan(sendMsMax);
  expect(sent.filter((value) => !processed.has(value))).toEqual([]);
  expect(logger.events.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});

/** Repeats the work until `end`, which returns its longest duration. */
function repeat({ clock, clientPlatform }: Cluster, work: (turn: number) => Promise<unknown>) {
  let isOver = false;
  let longestMs = 0;
  const run = async (): Promise<void> => {
    for (let turn = 0; !isOver; turn += 1) {
      const startedMs = clock.wallMs();
      await work(turn);
      longestMs = Math.max(longestMs, clock.wallMs() - startedMs);
      await new Promise<void>((resolve) => void clientPlatform.timers.after(pauseMs, resolve));
    }
  };
  const running = run();
  return {
    end: async (): Promise<number> => {
      isOver = true;
      await running;
      return longestMs;
    },
  };
}
