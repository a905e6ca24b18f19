/** The cases of the object store's contract. They need no test runner, so that a suite with a real server runs them too. */
import { deepStrictEqual, rejects } from 'node:assert/strict';
import type { ObjectStore } from '@ottla/base';

const bytes = (...numbers: number[]): Uint8Array => Uint8Array.from(numbers);
const read = async (...[store, ...request]: [ObjectStore, ...Parameters<ObjectStore['get']>]): Promise<number[]> => [
  ...(await store.get(...request)),
];

async function keysIn(store: ObjectStore, folder: string): Promise<string[]> {
  const keys: string[] = [];
  for (let page = await store.list(folder); page.length > 0; page = await store.list(folder, page.at(-1)?.key))
    keys.push(...page.map(({ key }) => key));
  return keys;
}

/** Each gets a store without objects. */
export const objectStoreCases: Readonly<Record<string, (store: ObjectStore) => Promise<void>>> = {
  'an object consists of its parts, and a second put replaces it': async (store) => {
    await store.put('a/b.c', [bytes(9, 9, 9, 9, 9)]);
    await store.put('a/b.c', [bytes(0, 1, 2).subarray(1), bytes(), bytes(3)]);

    deepStrictEqual(await read(store, 'a/b.c'), [1, 2, 3]);
  },
  'a range ends with the object': async (store) => {
    await store.put('a', [bytes(1, 2, 3, 4)]);

    deepStrictEqual(await read(store, 'a', { position: 1, length: 2 }), [2, 3]);
    deepStrictEqual(await read(store, 'a', { position: 3, length: 5 }), [4]);
  },
  'a range after the end of an object is empty': async (store) => {
    await store.put('short', [bytes(1, 2)]);
    await store.put('empty', []);

    deepStrictEqual(await read(store, 'short', { position: 2, length: 2 }), []);
    deepStrictEqual(await read(store, 'empty', { position: 0, length: 2 }), []);
    deepStrictEqual(await read(store, 'empty', { position: 9, length: 2 }), []);
  },
  'a missing object is not found, and can be deleted': async (store) => {
    await store.put('a/b', [bytes(1)]);
    await store.delete('a/b');
    await store.delete('a/b');

    await rejects(store.get('a/b'), { code: 'notFound' });
    await rejects(store.get('never', { position: 0, length: 1 }), { code: 'notFound' });
    deepStrictEqual(await keysIn(store, 'a/'), []);
  },
  'create leaves an existing object alone': async (store) => {
    await store.create('a/b', [bytes(1)]);

    await rejects(store.create('a/b', [bytes(2)]), { code: 'alreadyExists' });
    deepStrictEqual(await read(store, 'a/b'), [1]);
  },
  'a listing has the keys of its folder at any depth, in order': async (store) => {
    const inside = ['t/1/a/x', 't/1/b/x', 't/10/a/x', 't/2/a/x', 't/2/a/y'];
    for (const key of ['s/a', 'tt/a', ...inside.toReversed()]) await store.put(key, [bytes(1)]);

    deepStrictEqual(await keysIn(store, 't/'), inside);
    deepStrictEqual(await keysIn(store, 'u/'), []);
  },
  'a listing has the sizes, and continues after a key that was deleted': async (store) => {
    for (const key of ['t/1/a', 't/1/b', 't/2/a']) await store.put(key, [bytes(1)]);
    await store.delete('t/1/a');

    deepStrictEqual(await store.list('t/', 't/1/a'), [
      { key: 't/1/b', bytes: 1 },
      { key: 't/2/a', bytes: 1 },
    ]);
  },
};
