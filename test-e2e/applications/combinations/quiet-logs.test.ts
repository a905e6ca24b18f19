/** Planned procedures under load log no warning, and faults do. Time is virtual, so a slow machine excuses nothing. */
import { Admin } from '@ottla/admin';
import type { ClientOptions } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Producer, TransactionFailedError } from '@ottla/producer';
import { Queue } from '@ottla/queue';
import { describe, expect } from 'vitest';
import { firstSeed, sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { Site } from './world/site.ts';
import { lineLogger, World } from './world/world.ts';

const settings = { 'offsets.topic.num.partitions': '3', 'transaction.state.log.num.partitions': '3' };
/** About the time in which Kubernetes replaces a pod. */
const awayMs = 20_000;

for (let seed = firstSeed; seed < firstSeed + sized(5, 1); seed += 1)
  describe(`seed ${seed}`, () => {
    test('a first start, a rolling restart and a stop of all nodes log no warning', async () => {
      const warnings = await warningsOf(seed, async (site) => {
        await using load = await startLoad(site);
        for (const machine of site.machines) {
          await machine.stop();
          await site.world.pass(awayMs);
          await machine.start();
          await load.progress();
        }
      });

      expect(warnings).toEqual([]);
    });

    test('a planned switch of sites and the way back log no warning', async () => {
      const warnings = await warningsOf(seed, async (east) => {
        const west = await standbyOf(east, 3);
        await using load = await startLoad(east, west);
        for (const site of [west, east]) {
          await ottla(site, 'standby switch');
          await load.progress();
        }
      });

      expect(warnings).toEqual([]);
    });

    test('a readmitted node logs no warning', async () => {
      const warnings = await warningsOf(seed, async (site) => {
        await using load = await startLoad(site);
        const machine = site.machines[seed % 3]!;
        await machine.stop();
        machine.wipe();
        const starting = site.world.pass(awayMs).then(() => machine.start());
        await Promise.all([starting, ottla(site, `cluster members readmit ${machine.id}`)]);
        await load.progress();
      });

      expect(warnings).toEqual([]);
    });
  });

test('a rolling restart of a primary and of its standby logs no warning', async () => {
  const warnings = await warningsOf(firstSeed, async (east) => {
    const west = await standbyOf(east, 3);
    await using load = await startLoad(east, west);
    for (const machine of [...east.machines, ...west.machines]) {
      await machine.stop();
      await east.world.pass(awayMs);
      await machine.start();
      await load.progress();
    }
  });

  expect(warnings).toEqual([]);
});

test('a crash warns at once, and a stopped node after a minute', async () => {
  await warningsOf(firstSeed, async ({ world, machines: [leader] }) => {
    await world.pass(1_000);
    leader!.kill();
    await world.pass(2_000);
    for (const event of ['peer.unreachable', 'raft.peer_down', 'metadata.leader_lost'])
      expect(world.timeline.join()).toContain(event);
    await leader!.start();
    await world.pass(2_000);
    world.timeline.length = 0;

    await leader!.stop();
    await world.pass(55_000);
    expect(world.timeline).toEqual([]);
    await world.pass(10_000);
    expect(world.timeline.join()).toContain('peer.unreachable peer=1');
  });
});

test('the loss of the primary site warns at the standby and in the clients', async () => {
  const warnings = await warningsOf(firstSeed, async (east) => {
    const west = await standbyOf(east, 1);
    await using load = await startLoad(east, west);
    await load.stopWriting();
    east.kill();
    await east.world.pass(15_000);
    await ottla(west, 'standby promote');
    await east.world.pass(15_000);
  });

  for (const event of ['standby.other_site.unreachable', 'consumer.metadata.failed', 'consumer.group.fenced'])
    expect(warnings.join()).toContain(event);
});

test('short interruptions between the sites warn once they add up', async () => {
  await warningsOf(firstSeed, async (east) => {
    const { world } = east;
    await standbyOf(east, 1);
    const interrupt = async (times: number): Promise<void> => {
      for (let turn = 0; turn < times; turn += 1) {
        for (const { host } of east.machines) world.network.stall(host, 'west-1');
        world.links.stalled();
        await world.pass(7_000);
        world.network.heal();
        world.links.heal();
        await world.pass(5_000);
      }
    };

    await interrupt(3);
    expect(world.timeline).toEqual([]);
    await interrupt(5);
    expect(world.timeline.join()).toMatch(/west-1: standby\.other_site\.unreachable .* interruptions=/);
  });
});

/** Starts three nodes some seconds apart, runs the procedure, and stops them. Returns the warnings and errors of nodes and clients. */
async function warningsOf(seed: number, procedure: (site: Site) => Promise<void>): Promise<readonly string[]> {
  const world = new World(seed, false);
  const site = new Site(world, 'east', settings, 3);
  const run = async (): Promise<void> => {
    await Promise.all(site.machines.map((machine) => world.pass(machine.id * 5_000).then(() => machine.start())));
    await procedure(site);
    await site.stop();
  };
  await world.run(run());
  return world.timeline;
}

async function standbyOf(primary: Site, nodes: number): Promise<Site> {
  const site = new Site(primary.world, 'west', settings, nodes);
  await site.start();
  await ottla(site, `standby pair --primary ${primary.addresses()}`);
  return site;
}

async function ottla(site: Site, line: string): Promise<void> {
  const { code, out, err } = await site.world.command([...line.split(' '), '--bootstrap-server', site.addresses()]);
  expect(code, out + err).toBe(0);
}

/** Transactions write to a topic that a group reads, and a queue runs jobs. */
async function startLoad(...sites: [Site, ...Site[]]) {
  const [{ world }] = sites;
  const client: ClientOptions = {
    bootstrapServers: sites.map((site) => site.addresses()).join(),
    platform: world.ports('application'),
    logger: lineLogger((line) => world.note(`application: ${line}`)),
  };
  const admin = new Admin(client);
  await admin.createTopics([{ name: 'orders', partitions: 3 }]);
  const done = { records: 0, jobs: 0 };
  const consumer = new Consumer({
    ...client,
    groupId: 'g',
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
  });
  consumer.subscribe(['orders']);
  const reading = consumer.run({ eachRecord: () => void (done.records += 1) });
  const queue = new Queue<number>('jobs', client);
  queue.work(() => void (done.jobs += 1));
  const producer = new Producer({ ...client, transactionalId: 't' });
  await producer.initTransactions();
  const ending = new AbortController();
  const write = async (): Promise<void> => {
    for (let turn = 0; !ending.signal.aborted; turn += 1) {
      await producer
        .transaction(async (transaction) => {
          await transaction.send({ topic: 'orders', partition: turn % 3, value: 'x' });
          await Promise.all([queue.add(turn), world.pass(400)]);
        })
        .catch((error: unknown) => {
          if (!(error instanceof TransactionFailedError && error.retriable)) throw error;
        });
    }
  };
  const writing = write();
  const working = Promise.all([writing, reading]).catch((error: unknown) => world.fail(error as Error));
  const progress = async (): Promise<void> => {
    const { records, jobs } = done;
    while (done.records < records + 10 || done.jobs < jobs + 10) await world.pass(130);
  };
  await progress();
  return {
    progress,
    stopWriting: () => {
      ending.abort();
      return writing;
    },
    [Symbol.asyncDispose]: async () => {
      ending.abort();
      await consumer.close();
      await working;
      await Promise.all([producer.close(), queue.close(), admin.close()]);
    },
  };
}
