/** The position of a reader after seeks, skips and aborted transactions. A wrong one skips committed records, or returns aborted ones. */
import { CompressionError, type LeaderEpoch } from '@ottla/base';
import { BatchField, setBatchLeaderEpoch } from '@ottla/record-batch';
import { expect, test } from 'vitest';
import { PartitionReader, type ReaderPorts } from '../../src/fetching/partition-reader.ts';
import { batch, concat, marker, ports } from '../batches.ts';

const readerWith = (options: Partial<ReaderPorts> = {}): PartitionReader =>
  new PartitionReader({ topic: 't', partition: 0 }, { ...ports, readCommitted: true, ...options });
const inTransaction = (offset: number, producerId: number): Uint8Array =>
  batch(offset, ['a'], { producerId, transactional: true });

function offsetsOf(reader: PartitionReader): number[] {
  const offsets: number[] = [];
  for (let cursor = reader.peek(); cursor !== undefined; cursor = reader.peek()) {
    offsets.push(cursor.offset);
    reader.advance();
  }
  return offsets;
}

test("after a seek out of an aborted transaction, its producer's committed records are returned", () => {
  const reader = readerWith();
  reader.seek(2);
  reader.push(inTransaction(2, 7), [{ producerId: 7, firstOffset: 2 }]);
  expect(offsetsOf(reader)).toEqual([]);

  reader.seek(0);
  reader.push(concat(inTransaction(0, 7), marker(1, 'commit', 7)), []);

  expect(offsetsOf(reader)).toEqual([0]);
});

test('aborted transactions are skipped in whichever order the response lists them', () => {
  const reader = readerWith();

  reader.push(concat(inTransaction(0, 7), inTransaction(1, 8), inTransaction(2, 9)), [
    { producerId: 9, firstOffset: 2 },
    { producerId: 7, firstOffset: 0 },
  ]);

  expect(offsetsOf(reader)).toEqual([1]);
});

test('a marker ends only the aborted transaction of its own producer', () => {
  const reader = readerWith();
  const afterMarker = concat(marker(2, 'abort', 7), inTransaction(3, 8), inTransaction(4, 7));

  reader.push(concat(inTransaction(0, 7), inTransaction(1, 8), afterMarker), [
    { producerId: 7, firstOffset: 0 },
    { producerId: 8, firstOffset: 1 },
  ]);

  expect(offsetsOf(reader)).toEqual([4]);
});

test('read_uncommitted returns aborted records', () => {
  const reader = readerWith({ readCommitted: false });

  reader.push(concat(inTransaction(0, 7), batch(1, ['b'])), [{ producerId: 7, firstOffset: 0 }]);

  expect(offsetsOf(reader)).toEqual([0, 1]);
});

test.each([0, 1] as const)('a batch with codec %d is read on after its response is released', (codec) => {
  const reader = readerWith();
  const batches = concat(batch(0, ['a']), batch(1, ['b', 'c'], { codec }), batch(3, ['d']));
  const response = concat(new Uint8Array(100_000), batches);
  reader.push(response.subarray(100_000), []);
  const next = (): string => {
    const value = Buffer.from(reader.peek()?.value() ?? []).toString();
    reader.advance();
    return value;
  };
  const before = [next(), next()];

  reader.releaseResponses();
  reader.releaseResponses();
  response.fill(0);

  expect([...before, next(), next()]).toEqual(['a', 'b', 'c', 'd']);
});

test('a seek drops the buffered records with their size and their leader epoch', () => {
  const reader = readerWith();
  const first = batch(0, ['a', 'b']);
  setBatchLeaderEpoch(first, 0, 4 as LeaderEpoch);
  reader.push(concat(first, batch(2, ['c'])), []);
  reader.peek();
  reader.advance();
  expect(reader.positionEpoch).toBe(4);

  reader.seek(0, 2);

  expect(reader).toMatchObject({ position: 0, positionEpoch: 2, endOffset: 0, endEpoch: 2, bufferedBytes: 0 });
  expect(offsetsOf(reader)).toEqual([]);
});

test('the position passes the records that compaction has removed from the end of a batch', () => {
  const reader = readerWith({ checkCrcs: false });
  const compacted = Buffer.from(batch(0, ['a']));
  compacted.writeInt32BE(4, BatchField.lastOffsetDelta);

  reader.push(compacted, []);

  expect([offsetsOf(reader), reader.position]).toEqual([[0], 5]);
});

test('a batch below the position does not move it back', () => {
  const reader = readerWith();
  reader.seek(3);

  reader.push(concat(batch(0, ['a']), batch(1, ['b', 'c', 'd'])), []);

  expect(offsetsOf(reader)).toEqual([3]);
});

test('read_committed fetches again after a damaged batch, which may have ended an aborted transaction', () => {
  const reader = readerWith();
  const damaged = marker(1, 'abort', 7).fill(9, BatchField.magic, BatchField.magic + 1);
  reader.push(concat(inTransaction(0, 7), damaged, inTransaction(2, 7)), [{ producerId: 7, firstOffset: 0 }]);

  expect(() => reader.peek()).toThrow('its format 9 is not 2');
  expect(reader.skipTo(2)).toBe(false);
});

test('a batch whose codec is not installed does not count as damaged, so it cannot be skipped', () => {
  const decompress = (): never => {
    throw new CompressionError('unsupported', 'no codec', { cause: new Error('module not found') });
  };
  const reader = readerWith({ compression: { ...ports.compression, decompress } });

  reader.push(batch(0, ['a'.repeat(1000)], { codec: 1 }), []);

  expect(() => reader.peek()).toThrow(expect.objectContaining({ code: 'invalidState' }));
});

test('a batch that is damaged behind its first record fails until it is skipped, and the next batch follows', () => {
  const reader = readerWith({ checkCrcs: false, readCommitted: false });
  const damaged = batch(0, ['a', 'b', 'c']);
  // The length of the second record.
  damaged[batch(0, ['a']).length] = 126;
  reader.push(concat(damaged, batch(3, ['d'])), []);

  for (let reads = 0; reads < 4; reads += 1) expect(() => offsetsOf(reader)).toThrow('from offset 1 cannot be read');

  expect([reader.skipTo(3), offsetsOf(reader)]).toEqual([true, [3]]);
});
