/** A batch is stored, its response is lost, and the broker rejects the second attempt. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { Producer } from '../src/index.ts';
import { type BatchOutcome, VirtualLeader } from './virtual-leader.ts';

test.each([
  ['DUPLICATE_SEQUENCE_NUMBER', { topic: 't', partition: 0, offset: -1 }],
  ['UNKNOWN_PRODUCER_ID', { outcome: 'unknown' }],
  ['OUT_OF_ORDER_SEQUENCE_NUMBER', { outcome: 'unknown' }],
] as const)('after %s, the record is not stored a second time', async (error, expected) => {
  const leader = new VirtualLeader(1);
  await leader.listen();
  const outcomes: BatchOutcome[] = ['lostAfter', ErrorCode[error]];
  leader.batchOutcome = () => outcomes.shift() ?? 'work';
  const producer = new Producer({ bootstrapServers: `n:${leader.port}`, platform: leader.platform });

  const sending = producer.send({ topic: 't', value: 'a' }).catch((thrown: unknown) => thrown);

  expect(await leader.platform.time.settle(sending)).toMatchObject(expected);
  expect(leader.logs).toEqual([['a']]);
});

test('a batch that fails because another one has given up names the last response that it got', async () => {
  const leader = new VirtualLeader(2);
  await leader.listen();
  leader.batchOutcome = () => ErrorCode.KAFKA_STORAGE_ERROR;
  const producer = new Producer({ bootstrapServers: `n:${leader.port}`, platform: leader.platform });

  const sending = [0, 1].map((partition) => producer.send({ topic: 't', partition, value: 'a' }).catch(String));

  const named: unknown = expect.stringContaining('scripted');
  expect(await leader.platform.time.settle(Promise.all(sending))).toEqual([named, named]);
});
