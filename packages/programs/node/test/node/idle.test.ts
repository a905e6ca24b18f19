/** A node without work sleeps, and wakes in time when work comes. */
import { SharedTimers, type Timers } from '@ottla/base';
import type { Client } from '@ottla/client';
import type { Duration, Queue, QueueOptions } from '@ottla/queue';
import { createRecordingLogger } from '@ottla/testing';
import { expect, it, vi } from 'vitest';
import type { Cluster } from '../../src/embedded/cluster.ts';
import { startCluster } from '../../src/embedded/start-cluster.ts';

const idleSeconds = 30;
const queuesOfKind = 3;

/** Each adds a queue of two partitions with a worker, and leaves it idle. */
const kinds: Record<string, (client: Client, name: string) => Promise<unknown>> = {
  empty: async (client, name) => (await workedQueue(client, name)).add({}),
  'a kept result': async (client, name) => (await workedQueue(client, name, { keepResults: '1h' })).add({}),
  'a delayed job': async (client, name) => (await workedQueue(client, name)).add({}, { delay: '1h' }),
  'a schedule': async (client, name) => (await workedQueue(client, name)).schedule('daily', { every: '1d' }, {}),
};

async function workedQueue(client: Client, name: string, options: QueueOptions<Duration> = {}): Promise<Queue> {
  const queue = await client.queue(name, { partitions: 2, ...options });
  queue.work(() => 'done');
  return queue;
}

/**
 * The timers that fire in a second, and the tasks that share timers. The timers of the network count too, so each request of an idle
 * client does.
 */
async function idleCost({ clock, clientPlatform }: Cluster): Promise<{ timers: number; tasks: number }> {
  const timers: { after: Timers['after'] } = clientPlatform.timers;
  const { after } = timers;
  let fired = 0;
  // Virtual time also has a timer for each task at the end of a turn. Those have no delay.
  timers.after = (delayMs, fire) =>
    after(delayMs, () => {
      if (delayMs > 0) fired += 1;
      fire();
    });
  await clock.advance(6000);
  fired = 0;
  using tasks = vi.spyOn(SharedTimers.prototype, 'at');
  await clock.advance(idleSeconds * 1000);
  timers.after = after;
  return { timers: fired / idleSeconds, tasks: tasks.mock.calls.length / idleSeconds };
}

/** Its client has a copy of the timers, so that those are not counted. */
function connectUncounted(cluster: Cluster): Promise<Client> {
  return cluster.connect({ platform: { ...cluster.clientPlatform, timers: { ...cluster.clientPlatform.timers } } });
}

it('the timers of an idle node are few, and do not grow with its queues, partitions and groups', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const client = await connectUncounted(cluster);
  await cluster.clock.settle(Promise.all(Object.values(kinds).map((add, index) => add(client, `first-${index}`))));
  const first = await idleCost(cluster);
  // About 21, most of them at the same moments. The checks of sessions would add 9, and the ticks of Raft 20.
  expect(first.timers).toBeLessThan(25);

  let before = first;
  for (const [index, [kind, add]] of Object.entries(kinds).entries()) {
    const names = Array.from({ length: queuesOfKind }, (_, number) => `queue-${index}-${number}`);
    await cluster.clock.settle(Promise.all(names.map((name) => add(client, name))));
    const cost = await idleCost(cluster);

    expect(cost.timers, kind).toBeLessThan(first.timers + 1);
    // A worker renews its membership every 5 s, and a partition or schedule is checked every 30 s. A check each second would add 1.
    expect((cost.tasks - before.tasks) / queuesOfKind, kind).toBeLessThan(0.5);
    before = cost;
  }
});

it('the result of a job expires on time on an idle node', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const { clock } = cluster;
  const queue = await clock.settle(workedQueue(await cluster.connect(), 'emails', { keepResults: '10s' }));
  const id = await clock.settle(queue.add({}));
  await clock.advance(9000);
  expect(await clock.settle(queue.getJob(id))).toMatchObject({ result: 'done' });

  await clock.advance(2500);

  expect((await clock.settle(queue.getJob(id)))?.result).toBeUndefined();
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
