/** The bootstrap handshake of initial voters. FAULT-27: a node with a wiped disk is not accepted as the earlier one. */
import { RpcError } from '@ottla/base';
import type { NodeId } from '@ottla/raft-core';
import type { InitialVoter } from '@ottla/raft-node';
import { foundingService, type MeetRequest, MeetVerdict } from '@ottla/rpc';
import { allKept, allLost, type CrashChoice } from '@ottla/testing';
import { expect, it } from 'vitest';
import { BootstrapWorld, type BootstrapWorldOptions, directory, initialVoter } from './bootstrap-world.ts';

const three: BootstrapWorldOptions = { ids: [1, 2, 3], diskMs: () => 2 };

async function bootstrapped(options: BootstrapWorldOptions = three): Promise<BootstrapWorld> {
  const world = new BootstrapWorld(options);
  for (const id of options.ids) world.start(id);
  await world.until(() => world.areAllBootstrapped);
  return world;
}

const isOver = (world: BootstrapWorld, id: number) => (): boolean => world.machine(id).state !== 'starting';

it.each([
  [1, 2, 3],
  [3, 1, 2],
  [2, 3, 1],
])(
  'initial voters that start long after each other, %i %i %i, bootstrap when the last one has started',
  async (...order) => {
    const world = new BootstrapWorld(three);
    for (const id of order) {
      expect(world.bootstrappedBy.size).toBe(0);
      world.start(id);
      await world.time.advance(7_000);
    }

    expect(world.states()).toBe('bootstrapped bootstrapped bootstrapped');
  },
);

it('three initial voters that start together bootstrap immediately', async () => {
  const world = await bootstrapped();

  expect(world.time.elapsedMs).toBeLessThan(200);
});

it('no log is bootstrapped while an initial voter is missing, and the node names it', async () => {
  const world = new BootstrapWorld(three);
  world.start(1);
  world.start(2);
  await world.time.advance(60_000);

  expect(world.states()).toBe('starting starting down');
  expect(world.machine(1).bootstrap?.waitingFor).toContain('waiting for 3@n3:9094 (nothing listens');
  expect(world.machine(2).bootstrap?.waitingFor).toContain('waiting for 3@n3:9094 (nothing listens');
});

it('a single initial voter contacts no other node', async () => {
  const world = await bootstrapped({ ids: [1] });

  expect(world.machine(1).state).toBe('bootstrapped');
});

it.each<[string, CrashChoice, (unsynced: number) => number]>([
  ['all unsynced data is lost', allLost, () => 0],
  ['all unsynced data survives', allKept, (unsynced) => unsynced],
])(
  'after a power loss of one or all nodes at any moment, all of them bootstrap in the end, if %s',
  async (_, choice, keep) => {
    for (const victims of [[1], [1, 2, 3]]) {
      for (let events = 0; ; events += 1) {
        const world = new BootstrapWorld({ ...three, diskMs: () => 0 });
        for (const id of [1, 2, 3]) world.start(id);
        for (let count = 0; count < events; count += 1) await world.time.step();
        const wasOver = world.areAllBootstrapped;
        for (const id of victims) world.crash(id, choice, keep);
        for (const id of victims) world.start(id);
        await world.until(() => world.areAllBootstrapped);

        expect(world.violation).toBeUndefined();
        if (wasOver) break;
      }
    }
  },
  120_000,
);

it('FAULT-27: an initial voter that was wiped after the bootstrap is refused, with the way to replace it', async () => {
  const world = await bootstrapped();
  world.crash(2);
  world.wipe(2);
  world.start(2);
  await world.until(isOver(world, 2));

  expect(world.machine(2).refusal).toMatchObject({ code: 'otherDirectory' });
  expect(world.machine(2).refusal?.message).toMatch(
    /initial voter \d at n\d:9094 refuses this node: node \d has stored another data directory for node 2 \(directory 1 of 2, not directory 2 of 2\).*new id with an empty directory.*members add NEW@HOST:PORT --remove 2/,
  );
  expect(world.machine(2).refusal?.message.slice(0, 100)).toContain('`ottla cluster members readmit 2`');
});

it('FAULT-27: an initial voter that was wiped before the others bootstrapped is refused too', async () => {
  const world = new BootstrapWorld(three);
  world.start(1);
  world.start(2);
  await world.time.advance(1_000);
  world.crash(2);
  world.wipe(2);
  world.start(2);
  await world.until(isOver(world, 2));
  world.start(3);
  await world.time.advance(60_000);

  expect(world.machine(2).refusal).toMatchObject({ code: 'otherDirectory' });
  expect([...world.bootstrappedBy.keys()]).not.toContain(2);
});

it('FAULT-27: of two data directories with the id of one initial voter, only one is accepted', async () => {
  const world = new BootstrapWorld({ ids: [1, 2], diskMs: () => 2 });
  world.start(2);
  await world.until(() => world.machine(2).bootstrap?.waitingFor !== undefined);
  world.crash(2);
  const former = { disk: world.machine(2).disk, stores: world.machine(2).stores };
  world.wipe(2);
  world.start(1);
  world.start(2);
  await world.until(() => world.areAllBootstrapped);
  world.crash(2);
  Object.assign(world.machine(2), former);
  world.start(2);
  await world.until(isOver(world, 2));

  expect(world.machine(2).refusal).toMatchObject({ code: 'otherDirectory' });
});

it('a refused initial voter with an empty disk still lets another one complete the bootstrap, which restores the cluster', async () => {
  const world = new BootstrapWorld({ ...three, storeMs: (id) => (id === 3 ? 5_000 : 0) });
  for (const id of [1, 2, 3]) world.start(id);
  await world.until(() => world.bootstrappedBy.size === 2);
  world.crash(3);
  world.crash(2);
  world.wipe(2);
  world.start(3);
  await world.time.advance(60_000);
  const before = world.states();
  world.start(2);
  await world.until(() => world.machine(3).state === 'bootstrapped' && world.machine(2).state === 'refused');

  expect(before).toBe('bootstrapped down starting');
});

it('FAULT-27: an initial voter that lost its stored directory ids accepts no other one', async () => {
  const world = await bootstrapped();
  world.crash(1);
  await world.time.settle(world.machine(1).disk.remove(`${directory}/founders.json`));
  world.start(1);
  world.crash(3);
  world.wipe(3);
  world.wires.isCut = (from, to) => from === 'n3' && to === 'n2';
  world.start(3);
  await world.until(isOver(world, 3));

  expect(world.machine(1).state).toBe('bootstrapped');
  expect(world.machine(3).refusal).toMatchObject({ code: 'noMemory' });
  expect(world.machine(3).refusal?.message).toMatch(/founders\.json is missing.*Restore founders\.json/);
});

it.each(['', '{', '{"version":2,"directories":{}}', '{"version":1}', '{"version":1,"directories":{"1":7}}', 'null'])(
  'FAULT-27: the stored directory ids are lost if the file has %j',
  async (text) => {
    const world = new BootstrapWorld({ ids: [1, 2] });
    world.start(1);
    await world.until(() => world.machine(1).bootstrap !== undefined);
    world.crash(1);
    const { disk } = world.machine(1);
    const damage = async (): Promise<void> => {
      const file = await disk.open(`${directory}/founders.json`, 'write');
      await file.truncate(0);
      await file.write([new TextEncoder().encode(text)], 0);
      await file.close();
    };
    await world.time.settle(damage());
    world.start(1);
    world.start(2);
    await world.until(isOver(world, 2));

    expect(world.machine(2).refusal?.message).toMatch(/founders\.json cannot be read/);
  },
);

it('an initial voter that cannot store the directory id of another one does not accept it', async () => {
  const world = new BootstrapWorld({ ids: [1, 2] });
  world.start(1);
  await world.until(() => world.machine(1).bootstrap !== undefined);
  world.machine(1).disk.faults.add({
    operation: 'write',
    effect: { kind: 'error', code: 'noSpace' },
    on: (path) => path.includes('founders.json'),
    times: 3,
  });
  world.start(2);
  await world.until(() => world.areAllBootstrapped);
  world.crash(1);
  world.crash(2);
  world.wipe(2);
  world.start(1);
  world.start(2);
  await world.until(isOver(world, 2));

  expect(world.machine(2).refusal).toMatchObject({ code: 'otherDirectory' });
});

it('initial voters with different lists refuse each other, and both report it', async () => {
  const moved: InitialVoter = { id: 3 as NodeId, address: 'elsewhere:9094' };
  const listOf = (id: number): readonly InitialVoter[] => [
    initialVoter(1),
    initialVoter(2),
    id === 2 ? moved : initialVoter(3),
  ];
  const world = new BootstrapWorld({ ...three, listOf });
  world.start(1);
  world.start(2);
  await world.until(isOver(world, 1));

  expect(world.bootstrappedBy.size).toBe(0);
  const refusals = [1, 2].map((id) => world.machine(id).refusal?.message).join('\n');
  expect(refusals).toContain('1@n1:9094,2@n2:9094,3@n3:9094');
  expect(refusals).toContain('1@n1:9094,2@n2:9094,3@elsewhere:9094');
});

it('the order of the list has no effect', async () => {
  const listOf = (id: number): readonly InitialVoter[] => (id === 1 ? [1, 2, 3] : [3, 1, 2]).map(initialVoter);
  const world = await bootstrapped({ ...three, listOf });

  expect(world.violation).toBeUndefined();
});

it('a single-node cluster refuses initial voters that name it later', async () => {
  let list = [1];
  const world = new BootstrapWorld({ ids: [1, 2], listOf: () => list.map(initialVoter) });
  world.start(1);
  await world.until(() => world.machine(1).state === 'bootstrapped');
  world.crash(1);
  list = [1, 2];
  world.start(1);
  world.start(2);
  await world.until(isOver(world, 2));

  expect(world.machine(2).refusal).toMatchObject({ code: 'otherFounders' });
  expect(world.machine(2).refusal?.message).toMatch(
    /node 1 has a log already, which was bootstrapped for a cluster of its own.*members add/,
  );
});

it('FAULT-33: a node of another cluster is refused without any data about this one', async () => {
  const world = new BootstrapWorld({ ...three, clusterOf: (id) => (id === 3 ? 'the-other' : 'the-cluster') });
  for (const id of [1, 2, 3]) world.start(id);
  await world.until(isOver(world, 3));

  expect(world.bootstrappedBy.size).toBe(0);
  expect(world.machine(3).refusal).toMatchObject({ code: 'stranger' });
  expect(world.machine(3).refusal?.message).not.toContain('the-cluster');
});

it('FAULT-33: a request without valid ids, or for another node, is refused as that of a stranger', async () => {
  const world = new BootstrapWorld({ ids: [1, 2] });
  world.start(1);
  await world.until(() => world.machine(1).bootstrap !== undefined);
  const sound: MeetRequest = {
    clusterId: 'cluster-a',
    from: 2,
    to: 1,
    directoryId: 'd',
    founders: [1, 2].map(initialVoter),
  };
  const channel = world.wires.of('n2').channel({ host: 'n1', port: 9094, messageBytesMax: 10_000 });
  const ask = (request: MeetRequest): Promise<unknown> =>
    world.time.settle(channel.unary(foundingService.meet, request).catch((error: unknown) => error));
  const wrong: readonly Partial<MeetRequest>[] = [
    { clusterId: 'b' },
    { to: 2 },
    { from: 1 },
    { from: 7 },
    { directoryId: '' },
    { directoryId: 'd'.repeat(100) },
    { founders: [] },
    { founders: Array.from({ length: 16 }, (_, index) => initialVoter(index)) },
    { founders: [initialVoter(1), { id: 2, address: 'a'.repeat(400) }] },
  ];

  for (const part of wrong) {
    const response = await ask({ ...sound, ...part });
    expect(response, JSON.stringify(part)).toBeInstanceOf(RpcError);
    expect(response).toMatchObject({ code: 'failedPrecondition' });
  }
  expect(await ask(sound)).toMatchObject({ verdict: MeetVerdict.remembered });
});

it('a stop during the bootstrap ends it immediately', async () => {
  const world = new BootstrapWorld(three);
  world.start(1);
  await world.time.advance(3_000);
  world.machine(1).bootstrap?.close();
  await world.time.advance(0);

  expect(world.machine(1).refusal).toMatchObject({ code: 'stopped' });
});

it('a bootstrapped initial voter does not wait for unavailable ones', async () => {
  const world = await bootstrapped();
  for (const id of [1, 2, 3]) world.crash(id);
  world.start(2);
  await world.until(() => world.machine(2).state === 'bootstrapped', 1_000);

  expect(world.states()).toBe('down bootstrapped down');
});

it('an initial voter that several others refuse reports all reasons, and who has not responded', async () => {
  const ids = [1, 2, 3, 4];
  const all = ids.map(initialVoter);
  const listOf = (id: number): readonly InitialVoter[] => (id === 1 ? all : [...all].slice(0, 3));
  const world = new BootstrapWorld({ ids, listOf });
  for (const id of [2, 3, 1]) world.start(id);
  await world.until(isOver(world, 1));
  const { code, message } = world.machine(1).refusal as { code: string; message: string };

  expect(code).toBe('otherFounders');
  expect(message).toMatch(
    /initial voter 2 at n2:9094 refuses this node: .*; initial voter 3 at n3:9094 refuses this node: /,
  );
  expect(message).toMatch(
    /; initial voter 4 at n4:9094 has not answered \(nothing listens at n4:9094\)\. All initial voters need the same/,
  );
  expect(message.match(/All initial voters need the same/g)).toHaveLength(1);
});
