/** A node without work sleeps, and wakes in time when work comes. */
import type { Timers } from '@ottla/base';
import type { Client } from '@ottla/client';
import { createRecordingLogger } from '@ottla/testing';
import { expect, it } from 'vitest';
import type { Cluster } from '../../src/embedded/cluster.ts';
import { startCluster } from '../../src/start-cluster.ts';

const idleSeconds = 30;

/** Queues of three partitions with a worker each. They are empty, keep a result, have a delayed job, or have a schedule. */
async function addQueues(client: Client, from: number, to: number): Promise<void> {
  for (let index = from; index < to; index += 1) {
    const kind = index % 4;
    const queue = await client.queue(`queue-${index}`, { partitions: 3, ...(kind === 1 && { keepResults: '1h' }) });
    queue.work(() => 'done');
    await queue.add({}, kind === 2 ? { delay: '1h' } : {});
    if (kind === 3) await queue.schedule('hourly', { every: '1h' }, {});
  }
}

/** The timers that fire in a second. Those of the network count too, so each request of an idle client does. */
async function timersPerSecond({ clock, clientPlatform }: Cluster): Promise<number> {
  const timers: { after: Timers['after'] } = clientPlatform.timers;
  const { after } = timers;
  let fired = 0;
  // Virtual time also has a timer for each task at the end of a turn. Those have no delay.
  timers.after = (delayMs, fire) =>
    after(delayMs, () => {
      if (delayMs > 0) fired += 1;
      fire();
    });
  await clock.advance(15_000);
  fired = 0;
  await clock.advance(idleSeconds * 1000);
  timers.after = after;
  return fired / idleSeconds;
}

it('the timers of an idle node are few, and do not grow with its queues, partitions and groups', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  // With a copy of the timers, those of the client are not counted.
  const platform = { ...cluster.clientPlatform, timers: { ...cluster.clientPlatform.timers } };
  const client = await cluster.connect({ platform });
  await cluster.clock.settle(addQueues(client, 0, 4));
  const few = await timersPerSecond(cluster);

  await cluster.clock.settle(addQueues(client, 4, 40));
  const many = await timersPerSecond(cluster);

  // About 21, most of them at the same moments. The checks of sessions would add 9, and the ticks of Raft 20.
  expect(few).toBeLessThan(25);
  expect(many).toBeLessThan(few + 2);
});

it('an idle node starts a new job at once, and a delayed one after a jump of the clock', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const { clock } = cluster;
  const queue = await clock.settle((await cluster.connect()).queue<string>('emails'));
  const started: string[] = [];
  queue.work(({ data }) => void started.push(data));
  await clock.advance(65_000);

  await clock.settle(Promise.all([queue.add('now'), queue.add('later', { delay: '1h' })]));
  await clock.advance(100);
  expect(started).toEqual(['now']);
  await clock.jump(3_600_000);

  expect(started).toEqual(['now', 'later']);
});

it('the session of a client ends on time on an idle node', async () => {
  const logger = createRecordingLogger();
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual', logger });
  const { clock, clientPlatform } = cluster;
  await clock.advance(20_000);
  // This client has no timers, so it sends no keep-alive.
  const timers = { ...clientPlatform.timers, after: () => ({ cancel: () => undefined }) };
  const coordination = await (await cluster.connect({ platform: { ...clientPlatform, timers } })).coordination();
  await clock.settle(coordination.openSession({ timeoutMs: 3000 }));

  await clock.advance(3250);

  expect(logger.events.map(({ event }) => event)).toContain('sessions.expired');
});

it('a single node keeps its session while its event loop is blocked', async () => {
  const logger = createRecordingLogger();
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual', logger });
  await cluster.clock.advance(20_000);

  cluster.pause(0);
  await cluster.clock.advance(60_000);
  cluster.resume(0);
  await cluster.clock.advance(20_000);

  expect(logger.events.map(({ event }) => event)).not.toContain('sessions.expired');
});
