/** Responses with ranges of files: their bytes, their memory and their open files. The other tests of Fetch get ranges too. */
import { rangePieceBytes } from '@ottla/base';
import { topicNamed } from '@ottla/broker';
import { batchOf, startTestNode, storedBatches, type TestNode, testCaller } from '@ottla/broker/testing';
import type { FetchResponse } from '@ottla/kafka-protocol';
import { RANGES_PER_READER_MAX } from '@ottla/log';
import { expect, test } from 'vitest';

const partitions = RANGES_PER_READER_MAX + 6;
const valueOf = (partition: number): string => `${partition}`.padEnd(20_000, '.');
const everything = Array.from({ length: partitions }, (_, partition) => ({ topic: 't', partition, offset: 0 }));

async function filledNode(settings: Readonly<Record<string, string>> = {}): Promise<TestNode> {
  const node = await startTestNode({ settings });
  await node.createTopic('t', partitions);
  const writer = await node.connect();
  for (const { partition } of everything)
    await node.settle(writer.produce('t', batchOf([valueOf(partition)]), { partition }));
  return node;
}

async function sendingFiles({ metrics }: TestNode): Promise<number | undefined> {
  await metrics.scrape();
  return metrics.value('ottla_log_sending_files');
}

/** The partitions whose batch has arrived whole. */
function wholeIn({ responses }: FetchResponse): number {
  return responses
    .flatMap((response) => response.partitions)
    .filter(({ partitionIndex, records }) =>
      Buffer.from(storedBatches(records)[0]?.bytes ?? []).includes(valueOf(partitionIndex)),
    ).length;
}

test.each([
  ['by default', {}, RANGES_PER_READER_MAX],
  ['with log.read.trust.ms=0', { 'log.read.trust.ms': '0' }, 0],
])('%s, the metric counts the batches that were not copied', async (_, settings, ranges) => {
  const node = await filledNode(settings);

  const response = await node.settle((await node.connect()).fetch(everything));

  expect(wholeIn(response)).toBe(partitions);
  expect(node.metrics.value('ottla_log_sendfile_bytes_total') ?? 0).toBe(ranges * batchOf([valueOf(0)]).length);
  await node.stop();
});

test('a slow reader holds a bounded number of files and little memory, and none after it has gone', async () => {
  const node = await filledNode();
  const { responseMemory } = node.broker.admission;
  const slow = await node.connect('slow');
  slow.pause();

  void slow.fetch(everything);
  await node.time.advance(100);
  const heldBytes = responseMemory.usedBytes;
  for (let request = 0; request < 3; request += 1) void slow.fetch(everything.toReversed());
  await node.time.advance(100);
  const heldFiles = await sendingFiles(node);
  slow.destroy();
  await node.time.advance(100);

  expect(heldBytes).toBe(rangePieceBytes + 6 * batchOf([valueOf(0)]).length);
  expect(heldFiles).toBe(RANGES_PER_READER_MAX);
  expect([await sendingFiles(node), responseMemory.usedBytes]).toEqual([0, 0]);
  await node.stop();
});

test('a fetch that waits for more bytes holds no file', async () => {
  const node = await filledNode();

  void (await node.connect()).fetch(everything, { minBytes: 1 << 25, maxWaitMs: 10_000 });
  await node.time.advance(100);

  expect(await sendingFiles(node)).toBe(0);
  await node.stop();
});

test('a slow reader gets its whole response after the topic was deleted', async () => {
  const node = await filledNode();
  const slow = await node.connect('slow');
  slow.pause();
  const fetching = slow.fetch(everything);
  await node.time.advance(100);

  await node.settle(node.broker.services.topics.delete(testCaller, [topicNamed('t')]));
  await node.time.advance(5000);
  const logs = node.logManager.logs.size;
  slow.resume();

  expect([logs, wholeIn(await node.settle(fetching))]).toEqual([0, partitions]);
  await node.stop();
});
