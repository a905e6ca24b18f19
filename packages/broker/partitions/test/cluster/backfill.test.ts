/** Records that are older than `retention.ms` when they arrive can be read for a while. */
import { ErrorCode } from '@ottla/base';
import { batchOf, startTestNode, storedBatches } from '@ottla/broker/testing';
import { expect, test } from 'vitest';

test('a record stamped eight days ago stays for retention.ms after its arrival, also across a restart', async () => {
  const node = await startTestNode({
    settings: { 'log.retention.check.interval.ms': '1s', 'log.retention.ms': '20s' },
  });
  await node.createTopic('t');
  const timestampMs = node.time.clock.wallMs() - 8 * 86_400_000;
  await node.settle((await node.connect()).produce('t', batchOf({ values: ['old'], timestampMs })));
  await node.time.advance(5000);
  await node.restart();
  const client = await node.connect();
  const fetchAfter = async (ms: number) => {
    await node.time.advance(ms);
    return (await node.settle(client.fetch([{ topic: 't', offset: 0 }]))).responses[0]?.partitions[0];
  };

  expect(storedBatches((await fetchAfter(10_000))?.records ?? null)).toHaveLength(1);
  expect((await fetchAfter(8000))?.errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  await node.stop();
});
