/** More watches and waits for locks than one connection has streams. */
import { Coordination } from '@ottla/coordination';
import { expect, test } from 'vitest';
import { Client } from '../src/index.ts';
import { cluster, kept, online, settle, useCluster } from './contract-rig.ts';

useCluster();

test.each([
  ['shared', () => kept(new Client(online())).coordination()],
  ['own', () => Promise.resolve(kept(new Coordination(online())))],
])('with %s connections, each of 300 waits learns that it has its lock', async (prefix, open) => {
  const names = Array.from({ length: 300 }, (_, index) => `${prefix}-${index}`);
  const holder = await settle(kept(new Coordination(online())).openSession());
  const locks = await settle(Promise.all(names.map((name) => holder.lock(name))));
  const waiter = await settle((await open()).openSession());
  const won: string[] = [];
  for (const name of names)
    waiter.lock(name).then(
      () => won.push(name),
      () => undefined,
    );
  await cluster.clock.advance(1000);

  await settle(Promise.all(locks.slice(-10).map((lock) => lock.release())));
  await cluster.clock.advance(1000);

  expect(won.toSorted()).toEqual(names.slice(-10));
});
