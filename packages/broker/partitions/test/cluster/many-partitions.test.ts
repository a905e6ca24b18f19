/** Many partitions are opened and closed in small groups, so that the event loop is not blocked. FAULT-164. */

import { startTestNode } from '@ottla/broker/testing';
import { expect, test } from 'vitest';

const partitions = 600;

test('with many partitions, the start and the stop of a broker do not block the event loop', async () => {
  const node = await startTestNode();
  await node.settle(node.createTopic('many', partitions));
  await node.stop();

  const turnsOfStart = await node.settle(turnsUntil(node, node.start()));

  const turnsOfStop = await node.settle(turnsUntil(node, node.broker.stop(100)));

  expect(turnsOfStart).toBeGreaterThanOrEqual(Math.floor(partitions / 64));
  expect(turnsOfStop).toBeGreaterThanOrEqual(Math.floor(partitions / 64));
  await node.stop();
});

/** The number of turns of the event loop until the work is done. */
async function turnsUntil(node: Awaited<ReturnType<typeof startTestNode>>, work: Promise<unknown>): Promise<number> {
  let turns = 0;
  let isDone = false;
  const count = (): void => {
    if (isDone) return;
    turns += 1;
    node.time.timers.soon(count);
  };
  count();
  await work;
  isDone = true;
  return turns;
}
