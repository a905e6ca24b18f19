/** A running cluster finds lost objects, says so, and replaces them. */
import { nodeCaller } from '@ottla/broker';
import { expect, test } from 'vitest';
import { AbandonedBucket, harm, judgedPoint, pointOf, restoredOffsets, statusOf, storageOf } from './damaged-bucket.ts';
import { pointerOf, range, TieredCluster, tiered } from './tiered-cluster.ts';

const backup = { 'backup.enable': 'true', 'backup.interval.ms': '4000' };
const kinds = { plain: {}, tiered: { 'remote.storage.enable': 'true' } };

/** The topic `t` has 40 records, which the point "before" has too. */
async function backedUp(configs: Record<string, string>, settings = {}): Promise<{ world: TieredCluster; id: number }> {
  const world = await TieredCluster.started({ ...backup, ...settings });
  await world.create('t', configs);
  await world.write('t', 40);
  const id = await judgedPoint(world);
  expect(await world.settle(storageOf(world).keepPoint(nodeCaller, id, 'before'))).toMatchObject({ ok: true });
  return { world, id };
}

/** No node has a list in its cache afterwards. */
async function restart(world: TieredCluster, meanwhile: () => void): Promise<void> {
  await world.restart(meanwhile);
  await world.until(() => world.replicas('t').some(({ knowsCommitted }) => knowsCommitted));
}

async function untilWholePoint(world: TieredCluster): Promise<void> {
  const { version } = world.image.bucket;
  await world.until(() =>
    world.image.bucket.points.some(({ id, provedAtMs }) => id > version + 1 && provedAtMs !== undefined),
  );
}

test.each([
  ['plain', 'segments', 'cut'],
  ['plain', 'segments', 'change'],
  ['plain', 'manifests', 'change'],
  ['tiered', 'segments', 'cut'],
  ['tiered', 'segments', 'change'],
  ['tiered', 'manifests', 'remove'],
] as const)('a %s topic whose %s suffer a %s is reported, and uploaded again', async (kind, folder, how) => {
  // Only a changed segment needs more than a sweep.
  const rereads = folder === 'segments' && how === 'change';
  const { world, id } = await backedUp(kinds[kind], rereads ? { 'backup.verify.interval.ms': '5000' } : {});
  const key = world.keys(`/${folder}/`).at(folder === 'segments' ? 1 : -1) ?? '';

  harm(world.store.objects, key, how, 0);
  await world.until(() => pointOf(world, id)?.damage !== undefined);
  await untilWholePoint(world);

  const { points, nodes, backupDamage } = await statusOf(world);
  expect(points.find((point) => point.id === id)).toMatchObject({
    provedAtMs: 0,
    damage: expect.stringContaining(key),
  });
  expect([nodes[0]?.problem, backupDamage]).toEqual([expect.stringContaining('new ones are whole'), '']);
  expect(await restoredOffsets(world)).toEqual(range(0, 40));
});

test.each(['points/', '.metadata', '.partitions'])(
  'a point without its object %s is damaged until that is put back',
  async (part) => {
    const { world, id } = await backedUp({});
    const key = world.keys(part).find((one) => one.includes(String(id).padStart(12, '0'))) ?? '';
    const bytes = world.store.objects.get(key) ?? new Uint8Array();

    harm(world.store.objects, key, 'cut');
    await world.deleteBefore('t', 40);
    await world.until(() => pointOf(world, id)?.damage?.includes(key) === true);
    await untilWholePoint(world);
    await world.pass(12_000);
    world.store.objects.set(key, bytes);

    await world.until(() => pointOf(world, id)?.damage === undefined);
    expect(await restoredOffsets(world, { point: 'before' })).toEqual(range(0, 40));
  },
);

test.each(['manifests', 'pages'])(
  'lost %s of records that only the bucket has are built again from the segments',
  async (folder) => {
    const world = await TieredCluster.started({
      ...backup,
      'remote.segment.bytes': '1024',
      'backup.verify.bytes.per.second': '1000000000',
    });
    await world.create('t', tiered);
    await world.write('t', 10, { producerId: 7 });
    await restart(world, () => undefined);
    world.end('t', 7, 'abort');
    const end = folder === 'pages' ? 540 : 20;
    await world.write('t', end - 11, { padding: 500 });
    await world.untilRemote('t');
    const listed = (): unknown => {
      const read = (name: string): { name: string; pages: { name: string }[]; segments: object[]; epochs: unknown } =>
        JSON.parse(
          Buffer.from(world.store.objects.get(world.keys(name)[0] ?? '') ?? [])
            .toString()
            .split('\n')[1] ?? '',
        );
      const { pages, segments, epochs } = read(pointerOf(world).manifest);
      return [
        epochs,
        // The times are those of the repair. Without one of arrival, records with old timestamps would expire at once.
        [...pages.flatMap(({ name }) => read(name)), ...segments].map((one) => ({
          ...one,
          uploadedAtMs: 0,
          arrivedMs: 'arrivedMs' in one,
        })),
      ];
    };
    const before = listed();

    await restart(world, () => world.keys(`/${folder}/`).map((key) => harm(world.store.objects, key, 'cut')));
    const { version } = pointerOf(world);
    await untilWholePoint(world);

    expect([pointerOf(world).version > version, listed()]).toEqual([true, before]);
    expect(await restoredOffsets(world)).toEqual(range(11, end));
  },
);

test('points go on after the loss of the last segment, which no node has, and report what they lack', async () => {
  const { world } = await backedUp(tiered);
  await world.write('t', 2);
  await world.untilRemote('t');

  await restart(world, () => harm(world.store.objects, world.keys('/segments/').at(-1), 'remove'));
  await world.write('t', 5);
  const id = await judgedPoint(world);

  expect(pointOf(world, id)?.damage).toContain('offsets 40 to 41 of partition 0 of t');
  expect((await statusOf(world)).backupDamage).toContain('new backup points lack these records too');
  expect(await restoredOffsets(world, { skipsLost: true })).toEqual(range(42, 47));
  await world.deleteBefore('t', 42);
  await untilWholePoint(world);
});

test('a lost last segment with an open transaction is uploaded again, with that transaction', async () => {
  const { world } = await backedUp(tiered);
  await world.write('t', 2, { producerId: 7 });
  await world.until(() => pointerOf(world).endOffset === 42);

  await restart(world, () => harm(world.store.objects, world.keys('/segments/').at(-1), 'cut'));
  world.end('t', 7, 'abort');
  await world.untilRemote('t');

  expect((await world.fetch('t', [40]))[0]).toMatchObject({ abortedTransactions: [{ producerId: 7 }] });
});

test.each([
  ['newest', 'cut'],
  ['newest', 'remove'],
  ['every', 'cut'],
  ['every', 'remove'],
] as const)('points go on when the %s claim suffers a %s', async (which, how) => {
  const { world } = await backedUp({});
  const claims = world.keys('claims/').slice(which === 'newest' ? -1 : 0);

  await restart(world, () => claims.map((key) => harm(world.store.objects, key, how, 0)));
  await world.write('t', 5);
  await untilWholePoint(world);

  expect(await restoredOffsets(world)).toEqual(range(0, 45));
});

test('the damaged claim of a take-over still locks the old cluster out, until that takes the bucket back', async () => {
  const { world } = await backedUp({});
  const taken = new AbandonedBucket(world.store.objects);
  await taken.restore({ takesOver: true, isForced: true });
  const claim = [...taken.store.objects.keys()].findLast((key) => key.startsWith('claims/')) ?? '';

  await restart(world, () => world.store.objects.set(claim, new Uint8Array()));
  const keys = world.keys('');
  await world.pass(10_000);

  expect(world.keys('')).toEqual(keys.filter((key) => !key.startsWith('probes/')));
  expect((await statusOf(world)).backupProblem).toContain('ottla storage take-over --execute');
  await expect(world.write('t', 1)).rejects.toThrow('another one has replaced it');
  expect(await world.takeOver()).toBe(true);
  await untilWholePoint(world);
});

test('a take-over keeps a named point, also if the newest claim is damaged', async () => {
  const { world } = await backedUp({});

  harm(world.store.objects, world.keys('claims/').at(-1), 'cut', 0);

  const { names } = await new AbandonedBucket(world.store.objects).restore({ takesOver: true, isForced: true });
  expect(names).toEqual(['before']);
});

test('a new point costs only the reading of its new segments, also after a restart', async () => {
  const { world } = await backedUp({});
  const old = world.keys('/segments/');
  const read = new Set<string>();
  world.store.fate = ({ kind, key }) => {
    if (kind === 'get' && key.includes('/segments/')) read.add(key);
    return {};
  };

  await restart(world, () => undefined);
  await world.write('t', 20);
  await judgedPoint(world);

  const isNew = (key: string): boolean => !old.includes(key);
  expect([...read].filter(isNew).sort()).toEqual(world.keys('/segments/').filter(isNew));
  // The next upload continues the producer states in the last segment. Keys of one upload differ only in a random part.
  expect(old.filter((key) => read.has(key))).toHaveLength(1);
});

test('a cluster that may be a copy does not claim the bucket early because of a proof', async () => {
  const { world } = await backedUp({}, { 'remote.sweep.interval.ms': '3600000' });
  await restart(world, () => undefined);
  const claims = world.keys('claims/');

  await untilWholePoint(world);

  expect(world.keys('claims/')).toEqual(claims);
});

test('a replaced cluster takes no write from its start on, until it takes the bucket back', async () => {
  const { world } = await backedUp({});
  const taken = new AbandonedBucket(world.store.objects);
  await taken.restore({ takesOver: true, isForced: true });

  await restart(world, () => {
    for (const [key, bytes] of taken.store.objects) world.store.objects.set(key, bytes);
    world.store.fate = () => ({ delayMs: 1500 });
  });
  await expect(world.write('t', 1)).rejects.toThrow('ottla storage take-over --execute');

  world.store.fate = () => ({ fault: 'fails' });
  await world.pass(10_000);
  await expect(world.write('t', 1)).rejects.toThrow('ottla storage take-over --execute');

  world.store.fate = () => ({});
  expect(await world.takeOver()).toBe(true);
  await world.until(() => world.leader('t').refusalOf('client') === undefined);
  await world.write('t', 1);
  expect(await world.readAll('t')).toEqual(range(0, 41));
});

test.each([{ fault: 'fails' }, { delayMs: 3_600_000 }] as const)(
  'a cluster starts and takes writes during an outage of its bucket (%j)',
  async (fate) => {
    const { world } = await backedUp({});

    await restart(world, () => (world.store.fate = () => fate));
    await world.write('t', 1);

    expect(await world.readAll('t')).toEqual(range(0, 41));
  },
);
