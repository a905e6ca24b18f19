/** Positions of keys and the state of Streams, when their topic is replaced by a backup. */
import { Admin } from '@ottla/admin';
import { type LogFields, silentLogger } from '@ottla/base';
import { KeyedTopic, type KeyRecord, StalePositionError } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import { resetApplication, Streams, Topology } from '@ottla/streams';
import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { clientLife } from '../../src/cluster/cluster.ts';
import { TieredCluster, tools } from './tiered-cluster.ts';

class World extends TieredCluster {
  readonly warnings: string[] = [];
  #clients = 0;
  readonly admin = new Admin(this.client());

  static async run(story: (world: World) => Promise<void>): Promise<void> {
    const world = new World({ 'backup.enable': 'true', 'transaction.state.log.num.partitions': '1' });
    await world.settle(world.cluster.up());
    const told = story(world);
    await world.settle(Promise.allSettled([told]));
    await told;
  }

  client() {
    this.#clients += 1;
    const { clock, timers } = this.control.time;
    const rpc = this.cluster.links.of(`client-${this.#clients}`, clientLife);
    const warn = (event: string, fields?: LogFields): void =>
      void this.warnings.push(`${event} ${String(fields?.['reason'])}`);
    const randomness = createSeededRandomness(this.#clients);
    const platform = { clock, timers, rpc, randomness, ...tools, logger: { ...silentLogger, warn } };
    return { bootstrapServers: this.cluster.bootstrapServers, platform };
  }
}

async function valuesOf(records: AsyncIterable<KeyRecord<string>>): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of records) values.push(value);
  return values;
}

test('positions below the point stay valid, and later ones are refused although the key has them again', () =>
  World.run(async (world) => {
    const { admin } = world;
    const open = (options: object = { onAmbiguousPosition: 'refuse' }) =>
      new KeyedTopic<string>('t', { ...world.client(), ...options });
    await admin.createTopics([{ name: 't', partitions: 1, configs: { 'key.index.enable': 'true' } }]);
    const old = open();
    await old.append('quiet', [{ value: 'q' }], { expected: null });
    const kept = await old.append('k', [{ value: 'a' }], { expected: null });
    const { id: point } = await admin.storage.backUp();
    const lost = await old.append('k', [{ value: 'lost' }], { expected: kept.position });
    await old.append('other', [{ value: 'lost' }], { expected: null });
    const quiet = old.follow('quiet');
    const busy = old.follow('k', { after: kept.position });
    await Promise.all([quiet.next(), busy.next()]);

    await admin.storage.restoreTopic('t', { point, replace: true });
    const reused = await open().append('k', [{ value: 'b' }], { expected: kept.position, lifeId: kept.lifeId });
    await open().append('quiet', [{ value: 'r' }], { expected: 0 });

    expect(reused.position).toBe(lost.position);
    for (const client of [old, open()])
      for (const lifeId of [undefined, lost.lifeId]) {
        await expect(client.append('k', [{ value: 'x' }], { expected: lost.position, lifeId })).rejects.toThrow(
          StalePositionError,
        );
        await expect(valuesOf(client.history('k', { after: lost.position, lifeId }))).rejects.toThrow(
          StalePositionError,
        );
      }
    await expect(busy.next()).rejects.toThrow(StalePositionError);
    expect((await quiet.next()).value).toMatchObject({ value: 'r', position: 3 });
    expect(await valuesOf(old.history('k'))).toEqual(['a', 'b']);
    await old.append('k', [{ value: 'c' }], { expected: reused.position });
    expect(await valuesOf(open().history('k', { after: reused.position, lifeId: reused.lifeId }))).toEqual(['c']);
    expect(await valuesOf(open({}).history('k', { after: reused.position }))).toEqual(['c']);
    expect(world.warnings).toEqual([expect.stringContaining('keys.position.ambiguous')]);
  }));

test.each([
  ['words', false, 2],
  ['words', true, 2],
  ['app-counts-changelog', false, 4],
])(
  'an application stops if %s is replaced (groups: %s), and counts right after the advised reset',
  (topic, groups, count) =>
    World.run(async (world) => {
      const { admin } = world;
      const producer = new Producer(world.client());
      const open = (): Streams => {
        const topology = new Topology();
        topology.stream('words').groupByKey().count('counts');
        return new Streams(topology, { ...world.client(), applicationId: 'app' });
      };
      await admin.createTopics([{ name: 'words', partitions: 1 }]);
      const first = open();
      const ended = first.run().catch((error: unknown) => error);
      await first.start();
      const countTwo = async (): Promise<void> => {
        await producer.sendMany(['a', 'b'].map((value) => ({ topic: 'words', key: 'k', value })));
        await first.waitFor();
      };
      await countTwo();
      const { id: point } = await admin.storage.backUp();
      await countTwo();

      await admin.storage.restoreTopic(topic, { point, replace: true, groups });

      expect(String(await ended)).toMatch(new RegExp(`topic ${topic} was restored.*ottla streams reset app`));
      expect(first.metrics().processed).toBe(4);
      await expect(open().start()).rejects.toThrow('was restored');
      await resetApplication('app', world.client());
      const second = open();
      await second.start();
      await second.waitFor();
      expect(second.view('counts').get('k')).toBe(count);
    }),
);
