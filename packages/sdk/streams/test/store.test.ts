/** A store on each kind of store partition, against a map. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { anyValue } from '../src/encoding/codec.ts';
import { entriesEnd } from '../src/encoding/ids.ts';
import { cachedEntryBytes, indexedIdBytes } from '../src/limits.ts';
import { openDiskStorage } from '../src/main.ts';
import { memoryStorage, type StorePartition } from '../src/state/storage.ts';
import { Store } from '../src/state/store.ts';
import { Timeline } from '../src/state/timeline.ts';
import { seeded } from './simulation.ts';

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-store-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

test.each(['memory', 'disk'])(
  'a store in %s has the entries of a sorted map, also with very long keys',
  async (kind) => {
    const storage = kind === 'disk' ? await openDiskStorage(newDirectory(), 'app', 'one') : memoryStorage('one');
    const [storePartition, other] = [storage.storePartition('a'), storage.storePartition('b')];
    storage.transaction(() => other.write([['', 'other']], undefined));
    const store = new Store(storePartition, anyValue, {
      undo: undefined,
      recordBytesMax: 10_000,
      horizonMs: 0,
      changed: 0,
      unsentBytes: 0,
    });
    const model = new Map<string, number>();
    const idOf = (number: number): string =>
      number === 0
        ? ''
        : (number % 9 === 0 ? '5'.repeat(1_897 + (number % 5)) : '') + String(number) + '\0\xe4'.slice(0, number % 3);
    let state = 1;
    const below = (bound: number): number => (state = (state * 48_271) % 2_147_483_647) % bound;

    for (let step = 0; step < 2_000; step += 1) {
      const [action, id, to] = [below(100), idOf(below(900)), idOf(below(900))];
      if (action < 65) {
        store[action % 2 === 0 ? 'put' : 'keep'](id, step, step);
        model.set(id, step);
      } else if (action < 85) {
        store.delete(id);
        model.delete(id);
      } else if (action < 96) expect(store.get(id)?.value).toBe(model.get(id));
      else if (action < 99) {
        const expected = [...model.keys()].filter((one) => one >= id && one < to).sort();
        expect([...store.scan(id, to)].map(({ value }) => value)).toEqual(expected.map((one) => model.get(one)));
      } else {
        storage.transaction(() => storePartition.write(store.takeChanges(), undefined));
        store.trim(20_000);
      }
    }

    expect(store.list('', entriesEnd)).toHaveLength(model.size);
    storePartition.clear();
    expect([storePartition.range('', entriesEnd, 1), other.get('')]).toEqual([[], 'other']);
    await storage.close();
  },
);

test('a state directory keeps rows, checkpoints and its identity, and serves one instance at a time', async () => {
  const directory = newDirectory();
  const checkpoint = { topicId: 'id', offsets: { 0: 7 }, wallMs: 1 };
  const first = await openDiskStorage(directory, 'app', 'one');
  const storePartition = first.storePartition('a');
  first.transaction(() => storePartition.write([['k', 'v']], checkpoint));

  await expect(openDiskStorage(directory, 'app', 'two')).rejects.toMatchObject({ code: 'stateInUse' });
  await first.close();
  const second = await openDiskStorage(directory, 'app', 'two');

  expect([second.instanceId, second.storePartition('a').get('k'), second.storePartition('a').checkpoint]).toEqual([
    'one',
    'v',
    checkpoint,
  ]);
  await second.close();
});

test('each value comes back from its packed form', async () => {
  // fast-check assigns its keys, which fails for a name of the frozen prototype.
  const key = fc.string({ unit: 'binary' }).filter((name) => name === '__proto__' || !(name in Object.prototype));
  const value = fc.anything({
    key,
    withBigInt: true,
    withDate: true,
    withMap: true,
    withSet: true,
    stringUnit: 'binary',
  });
  const withoutZero = value.filter((one) => !fc.stringify(one).includes('-0'));

  await fc.assert(
    fc.property(withoutZero, (one) => {
      expect(anyValue.unpack(anyValue.pack(one))).toEqual(one);
    }),
  );
});

test('a timeline with an index finds the same entries as one without, over restarts and with a small cache', () => {
  const storePartition = memoryStorage('one').storePartition('a');
  const journal = { undo: undefined, recordBytesMax: 1_000, horizonMs: 0, changed: 0, unsentBytes: 0 };
  const below = seeded(1);
  let found = 0;

  for (let run = 0; run < 6; run += 1) {
    const store = new Store(storePartition, anyValue, journal);
    const [indexed, plain] = [Timeline.indexed(store, 20, 'l'), new Timeline(store, 20, 'l')];
    store.trim(indexedIdBytes * (run % 2 === 0 ? 1_000 : 15));
    for (let step = 0; step < 300; step += 1) {
      const [key, timeMs] = [`k${below(3)}`, 300 * run + step + below(50)];
      const id = indexed.idOf(key, timeMs) + store.nextSuffix();
      indexed.put(id, key, step, timeMs);
      if (below(10) === 0) store.delete(id);
      const range = [`k${below(3)}`, timeMs - below(80), timeMs + below(30)] as const;
      const ids = indexed.between(...range).map((entry) => entry.id);
      expect(ids).toEqual(plain.between(...range).map((entry) => entry.id));
      found += ids.length;
    }
    storePartition.write(store.takeChanges(), undefined);
  }

  expect(found).toBeGreaterThan(5_000);
});

test.each([{ undo: undefined }, { undo: [] }])(
  'a store that began empty reads nothing until its cache drops an entry (undo: $undo)',
  ({ undo }) => {
    const storePartition = memoryStorage('one').storePartition('a');
    const reads: string[] = [];
    const counting: StorePartition = {
      checkpoint: undefined,
      get isEmpty() {
        return storePartition.isEmpty;
      },
      get: (id) => {
        if (id < entriesEnd) reads.push(id);
        return storePartition.get(id);
      },
      range: (...range) => storePartition.range(...range),
      write: (...changes) => storePartition.write(...changes),
      clear: () => storePartition.clear(),
      shrink: () => storePartition.shrink(),
    };
    const journal = { undo, recordBytesMax: 1_000, horizonMs: 0, changed: 0, unsentBytes: 0 };
    const valuesIn = (from: Store): unknown[] => ['put', 'kept', 'deleted', 'new'].map((id) => from.get(id)?.value);
    const values = [{ a: 1 }, 2, undefined, undefined];
    const store = new Store(counting, anyValue, journal);
    store.put('put', { a: 1 }, 0);
    store.keep('kept', 2, 0);
    store.put('deleted', 3, 0);
    counting.write(store.takeChanges(), undefined);
    store.delete('deleted');
    counting.write(store.takeChanges(), undefined);

    store.trim(100_000);
    expect([valuesIn(store), reads]).toEqual([values, []]);

    store.trim(cachedEntryBytes * 1.5);
    expect(valuesIn(store)).toEqual(values);
    expect(valuesIn(new Store(counting, anyValue, journal))).toEqual(values);
  },
);

test('each read of a packed row gives a new and equal object, also among rows with the same fields', () => {
  const journal = { undo: undefined, recordBytesMax: 10_000, horizonMs: 0, changed: 0, unsentBytes: 0 };
  const tags = [['a', 1.5], [], 'a name of some length', 'é', '"', 1e21, -0, [[1]], new Date(0), 'x'.repeat(600), null];

  for (const tag of tags) {
    const store = new Store(memoryStorage('one').storePartition('a'), anyValue, journal);
    store.put('first', { id: 0, tag: 'plain' }, 0);
    store.put('second', { id: 1, tag }, 0);
    const [first, second, again] = ['first', 'second', 'second'].map((id) => store.get(id)?.value);

    expect([first, second]).toStrictEqual([
      { id: 0, tag: 'plain' },
      { id: 1, tag },
    ]);
    expect(again).toStrictEqual(second);
    expect(again).not.toBe(second);
  }
});
