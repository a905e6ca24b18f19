/** The documented limit of watches on one node. */
import { expect, test } from 'vitest';
import { TestCluster } from './test-cluster.ts';

test('one client can open all watches of a node, and a further watch or wait for a lock is refused', async () => {
  const cluster = new TestCluster();
  await cluster.start();
  const [client, other] = [cluster.client(), cluster.client()];
  await cluster.settle((await cluster.settle(other.openSession())).lock('taken'));
  const session = await cluster.settle(client.openSession());
  const watch = () =>
    client
      .watch({ prefixes: ['/a'] })
      [Symbol.asyncIterator]()
      .next();

  const first = await cluster.settle(Promise.all(Array.from({ length: 10_000 }, watch)));
  const refusals = [await cluster.failureOf(watch()), await cluster.failureOf(session.lock('taken'))];

  expect(first.every(({ done }) => done === false)).toBe(true);
  for (const refusal of refusals) expect(String(refusal)).toContain('no node accepts another watch');
  await cluster.settle(Promise.all([client.close(), other.close()]));
  await cluster.stop();
}, 120_000);
