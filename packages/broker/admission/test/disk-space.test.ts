/** Writes of clients stop before the volume is full, and start again by themselves. */
import { ErrorCode } from '@ottla/base';
import { topicNamed } from '@ottla/broker';
import { batchOf, startTestNode, testCaller } from '@ottla/broker/testing';
import { expect, test } from 'vitest';

/** Longer than the time between two checks. */
const checkMs = 1500;

test('with too little free space, clients can read and delete, but not write', async () => {
  const node = await startTestNode({ settings: { 'log.min.free.bytes': '500KiB' } });
  await node.createTopic('t');
  const client = await node.connect();
  await node.settle(client.produce('t', batchOf(['a'])));

  node.freeBytes = 400_000;
  await node.time.advance(checkMs);
  const refused = await node.settle(client.produce('t', batchOf(['b'])));
  const read = await node.settle(client.fetch([{ topic: 't', offset: 0 }]));
  const deleted = await node.settle(
    node.broker.services.offsets.deleteRecords(testCaller, [{ topic: topicNamed('t'), partition: 0, beforeOffset: 1 }]),
  );

  expect(refused.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(refused.errorMessage).toMatch(/^the volume of \/data.* has 0.4 MiB free, and writes need 0.5 MiB: delete/);
  expect(refused.errorMessage).toContain('keep: { completed');
  expect(read.responses[0]?.partitions[0]?.records?.length).toBeGreaterThan(0);
  expect(deleted[0]?.error).toBe(ErrorCode.NONE);
  expect(node.logger.events.some(({ event }) => event === 'disk.space.low')).toBe(true);
  await node.stop();
});

test('writes begin again when a tenth more than the minimum is free', async () => {
  const node = await startTestNode({ settings: { 'log.min.free.bytes': '500KiB' } });
  await node.createTopic('t');
  const client = await node.connect();
  const errorWith = async (freeBytes: number): Promise<number> => {
    node.freeBytes = freeBytes;
    await node.time.advance(checkMs);
    return (await node.settle(client.produce('t', batchOf(['x'])))).errorCode;
  };

  expect(await errorWith(510_000)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(await errorWith(520_000)).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(await errorWith(570_000)).toBe(ErrorCode.NONE);
  await node.stop();
});

test('without a setting, a twentieth of the volume must be free', async () => {
  const node = await startTestNode();
  await node.settle(node.metrics.scrape());

  expect(node.metrics.value('ottla_disk_min_free_bytes')).toBe(150_000);
  expect(node.metrics.value('ottla_disk_free_bytes')).toBe(1_000_000);
  await node.stop();
});
