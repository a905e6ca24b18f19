import { CodecId, ErrorCode, type ProducerId } from '@ottla/base';
import { addition, changeRegistry, guidOf, startTestNode, type TestNode, testCaller } from '@ottla/broker/testing';
import { topicNamed } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ProduceResult } from '../../src/index.ts';

let node: TestNode;
beforeAll(async () => {
  node = await startTestNode();
  await changeRegistry(node, 'elsewhere-value', addition('e'));
});
afterAll(() => node.stop());

/** The id of the schema of `elsewhere-value`. */
const foreign = 1;
/** The id of the schema that each test's topic has. */
const known = 2;

async function createTopic(name: string, configs: Record<string, string> = {}): Promise<void> {
  await node.createTopic(name, 1, { 'value.schema.validation': 'id', ...configs });
  await changeRegistry(node, `${name}-value`, addition('a'));
}

const framed = (id: number, bytes = 3): Uint8Array => Uint8Array.of(0, 0, 0, 0, id, ...new Uint8Array(bytes));

interface Sent {
  readonly key?: Uint8Array;
  readonly value: Uint8Array | null;
  readonly headers?: { key: string; value: Uint8Array }[];
}

function batchOf(
  records: readonly Sent[],
  { codec = CodecId.none, sequence = -1 }: { codec?: CodecId; sequence?: number } = {},
): Uint8Array {
  const producer = { producerId: 7 as ProducerId, producerEpoch: 0, baseSequence: sequence };
  const builder = new RecordBatchBuilder({ codec, ...(sequence < 0 ? {} : { producer }) });
  for (const record of records) builder.tryAppend({ key: null, timestampMs: 1_704_067_200_000, ...record });
  return builder.build(createNodeCompression(), nodeCrc32c);
}

function send(topic: string, batches: Uint8Array): Promise<ProduceResult> {
  const partitions = [{ topic: topicNamed(topic), partition: 0, batches }];
  const request = { acks: 'all' as const, timeoutMs: 10_000, transactionalId: undefined, partitions };
  return new Promise((resolve) => node.broker.services.produce.produce(testCaller, request, ([one]) => resolve(one!)));
}

const produce = (topic: string, batch: Uint8Array): Promise<ProduceResult> => node.settle(send(topic, batch));

it.each([
  ['small', CodecId.none, 3],
  ['compressed', CodecId.gzip, 3],
  ['large', CodecId.none, 50_000],
  ['large-compressed', CodecId.gzip, 50_000],
])('a %s batch is refused with the index and the reason of each invalid record', async (topic, codec, bytes) => {
  await createTopic(topic);
  const good = { value: framed(known, bytes) };
  const bad = [{ value: Buffer.from('plain') }, { value: framed(99) }, { value: framed(foreign) }];

  const refused = await produce(topic, batchOf([good, good, good, { value: null }, ...bad], { codec }));
  const accepted = await produce(topic, batchOf([good, good, good, { value: null }], { codec }));

  expect(refused).toMatchObject({ error: ErrorCode.INVALID_RECORD, message: expect.stringContaining('Record 4 ') });
  expect(refused.recordFaults).toEqual([
    { index: 4, message: expect.stringContaining('The value has no schema id') },
    { index: 5, message: expect.stringContaining(`schema 99, which is no version of the subject '${topic}-value'`) },
    { index: 6, message: expect.stringContaining('schema 1, which is no version') },
  ]);
  expect(accepted).toMatchObject({ error: ErrorCode.NONE, baseOffset: 0 });
});

it('a GUID in a header names the schema of a value without a prefix', async () => {
  await createTopic('guids');
  const withGuid = (text: string): Sent => ({
    value: Buffer.from('x'),
    headers: [{ key: '__value_schema_id', value: Buffer.from(`01${guidOf(text).replaceAll('-', '')}`, 'hex') }],
  });

  const refused = await produce('guids', batchOf([withGuid('a'), { value: framed(known) }, withGuid('e')]));

  expect(refused.recordFaults?.map(({ index }) => index)).toEqual([2]);
});

it('keys have their own subject, and the strategy selects the subjects', async () => {
  await createTopic('keys', { 'key.schema.validation': 'id' });
  await createTopic('any', { 'schema.subject.strategy': 'record' });
  await createTopic('named', { 'schema.subject.strategy': 'topic-record' });
  await changeRegistry(node, 'named-eu-shop.Order', addition('e'));
  const errorOf = async (topic: string, record: Sent): Promise<number> =>
    (await produce(topic, batchOf([record]))).error;

  expect(await errorOf('keys', { key: framed(known), value: framed(known) })).toBe(ErrorCode.INVALID_RECORD);
  expect(await errorOf('any', { value: framed(foreign) })).toBe(ErrorCode.NONE);
  expect(await errorOf('named', { value: framed(foreign) })).toBe(ErrorCode.INVALID_RECORD);
  await changeRegistry(node, 'named-shop.Order', addition('e'));
  expect(await errorOf('named', { value: framed(foreign) })).toBe(ErrorCode.NONE);
});

it('a small batch stays behind a large one, and no batch follows a refused one', async () => {
  await createTopic('order');
  const values = [framed(known, 100_000), framed(known), framed(99), framed(known)];
  const batches = values.map((value, index) => batchOf([{ value }, { value }], { sequence: 2 * index }));

  const results = await node.settle(Promise.all(batches.map((batch) => send('order', batch))));

  expect(results.map(({ error, baseOffset }) => [error, baseOffset])).toEqual([
    [ErrorCode.NONE, 0],
    [ErrorCode.NONE, 2],
    [ErrorCode.INVALID_RECORD, -1],
    [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, -1],
  ]);
});

it('a repeated batch is acknowledged after its schema was deleted, and a new one is refused', async () => {
  await createTopic('again');
  const batch = (sequence: number): Uint8Array => batchOf([{ value: framed(known) }], { sequence });
  await produce('again', batch(0));

  await changeRegistry(node, 'again-value', { kind: 'deleteSubject', permanent: false });

  expect(await produce('again', batch(0))).toMatchObject({ error: ErrorCode.NONE, baseOffset: 0 });
  expect(await produce('again', batch(1))).toMatchObject({ error: ErrorCode.INVALID_RECORD });
});

it('a damaged batch is corrupt and not invalid, so that its producer sends it again', async () => {
  await createTopic('damaged');
  const batch = batchOf([{ value: framed(known) }]);
  batch[batch.length - 5] = 99;

  expect((await produce('damaged', batch)).error).toBe(ErrorCode.CORRUPT_MESSAGE);
});

it('validation is off by default, and begins when the config is set', async () => {
  await node.createTopic('later');
  const plain = (): Uint8Array => batchOf([{ value: Buffer.from('plain') }]);
  const before = await produce('later', plain());

  const resources = [{ type: 2, name: 'later', configs: new Map([['value.schema.validation', 'id']]) }];
  await node.settle(node.metadata.submit({ kind: 'alterConfigs', resources, validateOnly: false }));

  expect([before.error, (await produce('later', plain())).error]).toEqual([ErrorCode.NONE, ErrorCode.INVALID_RECORD]);
});
