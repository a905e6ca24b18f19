/** The outline of a Produce request is the same request without its records, in whatever pieces it arrives. */
import type { TopicId } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  ApiKey,
  decodeProduceRequest,
  encodeProduceRequest,
  openRequest,
  outlineBytesMax,
  ProduceOutline,
  ProtocolError,
  startRequest,
} from '../../src/index.ts';

const versions = [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13];

interface Topic {
  readonly name: string;
  readonly partitions: readonly (Uint8Array | null)[];
}

function frameOf(version: number, topics: readonly Topic[], clientId: string | null): Uint8Array {
  const writer = startRequest({
    requestApiKey: ApiKey.Produce,
    requestApiVersion: version,
    correlationId: 7,
    clientId,
  });
  const topicId = '1'.repeat(32) as TopicId;
  const topicData = topics.map(({ name, partitions }) => ({
    ...(version >= 13 ? { topicId } : { name }),
    partitionData: partitions.map((records, index) => ({ index, records })),
  }));
  encodeProduceRequest(writer, { transactionalId: null, acks: -1, timeoutMs: 3, topicData }, version);
  return Buffer.concat(writer.finishFrame()).subarray(4);
}

function outlineOf(frame: Uint8Array, pieces: readonly number[]): Uint8Array | undefined {
  const outline = new ProduceOutline(frame.length);
  let at = 0;
  for (let turn = 0; at < frame.length; turn += 1) {
    const piece = frame.subarray(at, at + (pieces[turn % pieces.length] ?? 1));
    expect(outline.push(piece)).toBe(piece.length);
    at += piece.length;
  }
  expect(outline.readBytes).toBe(frame.length);
  return outline.frame;
}

const records = fc.option(fc.uint8Array({ maxLength: 300 }));
const topic = fc.record({ name: fc.string({ maxLength: 20 }), partitions: fc.array(records, { maxLength: 5 }) });

test.each(versions)('version %i', async (version) => {
  await fc.assert(
    fc.property(
      fc.array(topic, { maxLength: 4 }),
      fc.option(fc.string({ maxLength: 9 })),
      fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 9 }),
      (topics, clientId, pieces) => {
        const without = topics.map(({ name, partitions }) => ({ name, partitions: partitions.map(() => null) }));
        const { header, body } = openRequest(frameOf(version, without, clientId));

        const outline = openRequest(outlineOf(frameOf(version, topics, clientId), pieces) ?? new Uint8Array(0));

        expect(outline.header).toEqual(header);
        expect(decodeProduceRequest(outline.body, version)).toEqual(decodeProduceRequest(body, version));
      },
    ),
    { numRuns: 50 },
  );
});

test('bytes behind the request are not read', () => {
  const frame = frameOf(9, [{ name: 't', partitions: [Uint8Array.of(1, 2, 3)] }], 'c');
  const outline = new ProduceOutline(frame.length);

  expect(outline.push(Buffer.concat([frame, Uint8Array.of(0, 0, 0, 9)]))).toBe(frame.length);
  expect(outline.frame).toBeDefined();
});

test.each([
  ['another API', Uint8Array.of(0, 3, 0, 9), 4000],
  ['an unknown version', Uint8Array.of(0, 0, 0, 99), 4000],
  ['a size that ends inside of a value', frameOf(9, [{ name: 't', partitions: [new Uint8Array(99)] }], 'c'), 60],
  ['a size behind the last value', frameOf(9, [{ name: 't', partitions: [new Uint8Array(99)] }], 'c'), 4000],
])('%s is refused', (_, bytes, size) => {
  expect(() => new ProduceOutline(size).push(bytes)).toThrow(ProtocolError);
});

test('more partitions than the outline has room for are refused', () => {
  const partitions = Array.from({ length: outlineBytesMax / 5 }, () => null);
  const frame = frameOf(9, [{ name: 't', partitions }], 'c');

  expect(() => new ProduceOutline(frame.length).push(frame)).toThrow(/more than 65536 bytes/);
});
