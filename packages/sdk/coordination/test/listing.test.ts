/** Lists of the sessions, locks and elections of other clients, and their removal. */
import { expect, test } from 'vitest';
import { startCluster } from './test-cluster.ts';

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

test('every client can list the holder of a lock, its age and its queue', async () => {
  const { cluster, client } = await startCluster();
  const holder = await cluster.settle(client.openSession({ owner: 'holder' }));
  const successor = await cluster.settle(client.openSession({ owner: 'successor' }));
  await cluster.settle(holder.lock('printer', { value: 'room 1' }));
  const waiting = successor.lock('printer');
  await cluster.time.advance(100);
  await cluster.settle(successor.campaign('boss'));

  const locks = await cluster.settle(all(client.elections({ lock: true, waiting: 10 })));
  const elections = await cluster.settle(all(client.elections()));
  const sessions = await cluster.settle(all(client.sessions()));

  expect(locks).toMatchObject([
    {
      name: 'printer',
      isLock: true,
      leader: {
        session: { id: holder.id, owner: 'holder', candidacies: 1 },
        value: new TextEncoder().encode('room 1'),
      },
      waitingCount: 1,
      waiting: [{ session: { id: successor.id }, token: 0, leads: undefined }],
    },
  ]);
  expect(locks[0]?.leader.session.remainingMs).toBeGreaterThan(5_000);
  expect(elections).toMatchObject([{ name: 'boss', isLock: false, leader: { session: { owner: 'successor' } } }]);
  expect(sessions.map(({ owner }) => owner).slice(-2)).toEqual(['holder', 'successor']);

  const [lock] = locks;
  if (lock !== undefined) await cluster.settle(client.removeCandidate(lock, lock.leader));
  expect((await cluster.settle(waiting)).isHeld).toBe(true);
});

test('a session that another client has ended is lost for its own client and no longer listed', async () => {
  const { cluster, client } = await startCluster();
  const other = cluster.client();
  const session = await cluster.settle(other.openSession({ timeoutMs: 3_000 }));

  const found = await cluster.settle(client.findSession(session.id));
  await cluster.settle(client.endSession(session.id));
  const gone = await cluster.settle(client.findSession(session.id));
  await cluster.time.advance(1_100);

  expect(found).toMatchObject({ id: session.id, timeoutMs: 3_000 });
  expect(gone).toBeUndefined();
  expect(session.isAlive).toBe(false);
});
