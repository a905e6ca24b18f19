import { expect, it } from 'vitest';
import { withOwnBytes } from '../src/rest/record-shape.ts';

it('keeps the bytes of a record without its batch', () => {
  const batch = Uint8Array.from({ length: 100 }, (_, n) => n);
  const headers = [
    { key: 'h', value: batch.subarray(5, 8) },
    { key: 'h', value: null },
  ];
  const position = { topic: 't', partition: 0, offset: 1, timestamp: 2 };
  const record = { ...position, key: batch.subarray(1, 1), value: batch.subarray(2, 4), headers };

  const own = withOwnBytes(record);

  expect(own).toEqual(record);
  expect([own.key, own.value, own.headers[0]?.value].map((bytes) => bytes?.buffer.byteLength)).toEqual([0, 2, 3]);
});
