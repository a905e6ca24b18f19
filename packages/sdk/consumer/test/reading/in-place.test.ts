/** The built-in deserializers of text and JSON read a record where it lies: in its batch, or in the copy that a run has made. */
import type { Offset } from '@ottla/base';
import { DeserializationError, serdes } from '@ottla/client-core';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import type { ConsumerOptions } from '../../src/index.ts';
import { ports } from '../batches.ts';
import { member, type Text } from '../running/running-member.ts';

type Data = string | Uint8Array | null;

/** Runs a consumer of JSON on one batch. A run copies the records that have headers. */
async function read(records: readonly (readonly [Data, Data])[], hasHeaders: boolean) {
  const builder = new RecordBatchBuilder({ baseOffset: 0 as Offset });
  const bytesOf = (data: Data): Uint8Array | null => (typeof data === 'string' ? Buffer.from(data) : data);
  const headers = hasHeaders ? [{ key: 'name', value: null }] : [];
  for (const [key, value] of records)
    builder.tryAppend({ key: bytesOf(key), value: bytesOf(value), timestampMs: 1, headers });
  const batches = builder.build(ports.compression, ports.crc32c);
  const options = { keyDeserializer: serdes.string, valueDeserializer: serdes.json } as ConsumerOptions<Text, Text>;
  const { consumer, coordinator, closeAfter } = await member([records.map(() => '')], options);
  coordinator.nodes.stored = () => ({ batches });
  const seen: unknown[] = [];
  let error: unknown;

  const running = consumer.run({ eachRecord: ({ key, value }) => void seen.push([key, value]) });
  await closeAfter(
    1_000,
    running.catch((thrown: unknown) => void (error = thrown)),
  );
  return { seen, error };
}

test.each([false, true])('missing, empty and long fields keep their meaning (headers: %s)', async (hasHeaders) => {
  const { seen, error } = await read(
    [
      [null, null],
      ['', 'null'],
      ['tea', '{"id":9007199254740993}'],
      ['a longer key with é', '"\ufffd"'],
    ],
    hasHeaders,
  );

  expect(error).toBeUndefined();
  expect(seen).toStrictEqual([
    [null, undefined],
    ['', null],
    ['tea', { id: 9007199254740993n }],
    ['a longer key with é', '\ufffd'],
  ]);
});

test.each([
  ['a key that is no UTF-8', Uint8Array.of(0xc3), '1'],
  ['a value that is no UTF-8', 'tea', Uint8Array.of(0x22, 0xff, 0x22)],
  ['an empty value', 'tea', ''],
])('%s cannot be deserialized', async (_name, key, value) => {
  const { seen, error } = await read([[key, value]], false);

  expect(seen).toEqual([]);
  expect(error).toBeInstanceOf(DeserializationError);
});
