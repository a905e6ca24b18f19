import type { TopicId } from '@ottla/base';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  decodeRecord,
  decodeRecords,
  encodeRecord,
  encodeRecords,
  type MetadataRecord,
  RecordFormatError,
} from '../../src/index.ts';
import { bytesOfSamples } from '../golden/bytes-of-samples.ts';
import { acl, key, samples } from './samples.ts';

const record = { kind: 'topicCreated', topicId: 'a'.repeat(32) as TopicId, name: 'orders' } as const;

test('an unknown field is skipped', () => {
  const bytes = encodeRecord(record);
  const longer = Uint8Array.from([...bytes, 99, 3, 1, 2, 3]);
  longer[2] = (longer[2] ?? 0) + 5;

  expect(decodeRecord(longer)).toEqual(record);
});

test('an unknown kind of record is refused as unsupported', () => {
  expect(() => decodeRecords(Uint8Array.of(1, 120, 0))).toThrow(expect.objectContaining({ code: 'unsupported' }));
});

test('records in a newer format are refused as unsupported', () => {
  expect(() => decodeRecords(Uint8Array.of(2))).toThrow(expect.objectContaining({ code: 'unsupported' }));
});

test('truncated records are refused as damaged', () => {
  const bytes = encodeRecord(record);

  for (let length = 2; length < bytes.length; length += 1)
    expect(() => decodeRecords(bytes.subarray(0, length))).toThrow(RecordFormatError);
});

test('random bytes are decoded, or refused with a RecordFormatError', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      try {
        decodeRecords(Uint8Array.of(1, ...bytes));
      } catch (error) {
        expect(error).toBeInstanceOf(RecordFormatError);
      }
    }),
    { numRuns: 2000 },
  );
});

test('an empty list of records has one byte', () => {
  expect(encodeRecords([])).toEqual(Uint8Array.of(1));
  expect(decodeRecords(Uint8Array.of(1))).toEqual([]);
});

describe.each(Object.keys(samples) as MetadataRecord['kind'][])('a record of kind %s', (kind) => {
  test('is encoded to the released bytes', () => {
    const encoded = samples[kind].map((sample) => Buffer.from(encodeRecord(sample)).toString('hex'));

    expect(encoded).toEqual(bytesOfSamples[kind]);
  });

  test('is decoded from the released bytes', () => {
    const decoded = bytesOfSamples[kind].map((hex) => decodeRecord(Uint8Array.from(Buffer.from(hex, 'hex'))));

    expect(decoded).toEqual(samples[kind]);
  });
});

test('a long text is decoded as it was encoded', () => {
  const long = { ...record, name: 'ä'.repeat(300) };

  expect(decodeRecord(encodeRecord(long))).toEqual(long);
});

test.each<[string, Uint8Array]>([
  ['end of a session', Uint8Array.of(1, 14, 9, 1, 1, 12, 2, 1, 9, 3, 1, 1)],
  ['resource of an ACL', encodeRecord({ kind: 'aclSet', acl: { ...acl, resourceType: 99 as 2 }, present: true })],
  ['mechanism', encodeRecord({ kind: 'credentialDeleted', user: 'alice', mechanism: 9 as 1 })],
])('a record with an unknown kind of %s is refused as unsupported', (_, bytes) => {
  expect(() => decodeRecord(bytes)).toThrow(expect.objectContaining({ code: 'unsupported' }));
});

test('decoded bytes are copies', () => {
  const bytes = encodeRecord({ kind: 'keySet', key });
  const read = decodeRecord(bytes);

  bytes.fill(0);

  expect(read).toEqual({ kind: 'keySet', key });
});

test('encodings do not share memory, also if one is created during another', () => {
  const names = ['orders', 'payments', 'a'.repeat(100)];
  const records = names.map((name): MetadataRecord => ({ ...record, name }));
  const alone = records.map((one) => [...encodeRecord(one)]);
  const inBetween: Uint8Array[] = [];
  function* slowly(): Generator<MetadataRecord> {
    for (const one of records) {
      inBetween.push(encodeRecord(one));
      yield one;
    }
  }

  const together = encodeRecords(slowly());

  encodeRecords([...records].reverse());
  expect(inBetween.map((bytes) => [...bytes])).toEqual(alone);
  expect(decodeRecords(together)).toEqual(records);
});

test('an encoding after a large or a failed one is complete', () => {
  const large: MetadataRecord = { ...record, name: 'b'.repeat(300_000) };
  const broken = { ...record, name: undefined } as unknown as MetadataRecord;

  expect(decodeRecord(encodeRecord(large))).toEqual(large);
  expect(() => encodeRecords([record, broken])).toThrow();
  expect(decodeRecord(encodeRecord(record))).toEqual(record);
});
