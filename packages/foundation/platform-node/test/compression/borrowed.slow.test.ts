/** The kept decoders accept nothing that the libraries reject, and give the same bytes. */
import { Transform } from 'node:stream';
import { CodecId, CompressionError } from '@ottla/base';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { compressFrameSync } from 'lz4-napi';
import { describe, expect, it } from 'vitest';
import type { Codec } from '../../src/compression/codec.ts';
import { gzip } from '../../src/compression/gzip.ts';
import { KeptResult, KeptStream } from '../../src/compression/kept-stream.ts';
import { BORROWED_OUTPUT_BYTES } from '../../src/compression/limits.ts';
import { lz4 } from '../../src/compression/lz4.ts';
import { createNodeCompression } from '../../src/compression/node-compression.ts';
import { snappy } from '../../src/compression/snappy.ts';
import { readZstdFrames } from '../../src/compression/zstd-frame.ts';
import { zstdOfNode } from '../../src/compression/zstd-node.ts';

const bytesMax = 1_000_000;
const withChecksums = { contentChecksum: true, blockChecksums: true };
const codecs: [string, Codec][] = [
  ['gzip', gzip],
  ['snappy', snappy],
  ['lz4', lz4],
  ['lz4 with checksums', { ...lz4, compress: (bytes) => compressFrameSync(Buffer.from(bytes), withChecksums) }],
  ['zstd', zstdOfNode()],
];

describe.each(codecs)('%s', (_name, codec) => {
  it('decodes valid data in its kept memory on this version of Node, up to exactly its limit', () => {
    const chance = createSeededRandomness(1);
    for (let round = 0; round < 60; round += 1) {
      const original = sample(chance, chance.pick([1, 15, 16, 17, 300, 20_000, 150_000]));
      const compressed = codec.compress(original);

      expect(borrowed(codec, compressed, original.length - 1)).toBeUndefined();
      expect(borrowed(codec, compressed, original.length)?.equals(original)).toBe(true);
    }
  });

  it('accepts damaged data only if the library gives the same bytes, and decodes the next batch correctly', () => {
    const chance = createSeededRandomness(2);
    let rejected = 0;
    for (let round = 0; round < 1500; round += 1) {
      const original = sample(chance, chance.pick([20, 100, 700]));
      const compressed = codec.compress(original);
      const damaged = damage(compressed, chance);

      const output = borrowed(codec, damaged, bytesMax);
      const stated = codec.decodeStated?.(damaged, bytesMax);

      if (stated !== undefined) expect(output?.equals(stated)).toBe(true);
      if (output === undefined) rejected += 1;
      else expect(output.equals(codec.decompress(damaged, bytesMax))).toBe(true);
      expect(borrowed(codec, compressed, bytesMax)?.equals(original)).toBe(true);
    }
    expect(rejected).toBeGreaterThan(500);
  });
});

it.each([CodecId.gzip, CodecId.snappy, CodecId.lz4, CodecId.zstd])(
  'codec %i decodes more than its kept memory holds',
  (id) => {
    const port = createNodeCompression();
    const limits = { outputBytesMax: 2 * BORROWED_OUTPUT_BYTES, ratioMax: 1_000_000 };
    for (const size of [BORROWED_OUTPUT_BYTES, BORROWED_OUTPUT_BYTES + 1]) {
      const original = Buffer.alloc(size, 'abc');
      expect(original.equals(port.decompress(id, port.compress(id, original), limits, 'borrowed'))).toBe(true);
    }
  },
);

it.each([CodecId.gzip, CodecId.snappy, CodecId.lz4, CodecId.zstd])('codec %i changes no owned result', (id) => {
  const port = createNodeCompression();
  const limits = { outputBytesMax: bytesMax, ratioMax: 1000 };
  const first = port.compress(id, Buffer.from('the first batch'));
  const second = port.compress(id, Buffer.from('another one, which is longer'));

  const owned = port.decompress(id, first, limits);
  const recompressed = port.compress(CodecId.gzip, port.decompress(id, second, limits, 'borrowed'));

  expect(Buffer.from(owned).toString()).toBe('the first batch');
  expect(Buffer.from(port.decompress(CodecId.gzip, recompressed, limits)).toString()).toBe(
    'another one, which is longer',
  );
});

it.each([CodecId.gzip, CodecId.zstd])('codec %i compresses an empty input after another one', (id) => {
  const port = createNodeCompression();
  port.compress(id, Buffer.from('the first batch'));

  const empty = port.compress(id, new Uint8Array(0));

  expect(port.decompress(id, empty, { outputBytesMax: bytesMax, ratioMax: 1000 })).toHaveLength(0);
});

it.each(['borrowed', undefined] as const)(
  'a zstd frame with a window of 2 GiB is rejected (ownership: %s)',
  (ownership) => {
    const port = createNodeCompression();
    const frame = port.compress(CodecId.zstd, Buffer.alloc(100_000, 'abc'));
    const blocks = frame.subarray(readZstdFrames(frame)[0]?.blocks[0]?.at);
    // The header of a frame that states its size in four bytes, and has a window of its own.
    const wide = Buffer.concat([frame.subarray(0, 4), Uint8Array.of(0x80, 21 << 3, 0xa0, 0x86, 1, 0), blocks]);
    const limits = { outputBytesMax: bytesMax, ratioMax: 1_000_000 };

    expect(() => port.decompress(CodecId.zstd, wide, limits, ownership)).toThrow(CompressionError);
    wide[5] = 10 << 3;
    expect(port.decompress(CodecId.zstd, wide, limits, ownership)).toHaveLength(100_000);
  },
);

it('gzip decodes into memory of the stated size', () => {
  const original = Buffer.alloc(20_000, 'abc');

  expect(original.equals(gzip.decodeStated!(gzip.compress(original), bytesMax)!)).toBe(true);
});

it('gzip with two members, or with a file name, is decoded by the library', () => {
  const port = createNodeCompression();
  const limits = { outputBytesMax: bytesMax, ratioMax: 1000 };
  const member = Buffer.from(gzip.compress(Buffer.from('abc')));
  const named = Buffer.concat([member.subarray(0, 10), Buffer.from('name\0'), member.subarray(10)]).fill(8, 3, 4);
  const textOf = (bytes: Buffer) => Buffer.from(port.decompress(CodecId.gzip, bytes, limits, 'borrowed')).toString();

  expect(textOf(Buffer.concat([member, member]))).toBe('abcabc');
  expect(textOf(named)).toBe('abc');
});

it('a stream without the expected internals is not used', () => {
  const stream = new KeptStream({
    create: () => new Transform(),
    flush: 0,
    resets: true,
    trial: (convert) => convert(Uint8Array.of(1)).length === 1,
  });

  expect(stream.convert(Uint8Array.of(1), new Uint8Array(10), 9)).toBe(KeptResult.failed);
});

/** A copy of the borrowed bytes; undefined if the fast path rejects them or leaves them to the library. */
function borrowed(codec: Codec, bytes: Uint8Array, outputBytesMax: number): Buffer | undefined {
  try {
    const output = codec.borrow?.(bytes, outputBytesMax);
    return output && Buffer.from(output);
  } catch (thrown) {
    expect(thrown).toMatchObject({ name: 'CompressionError' });
    return undefined;
  }
}

/** Noise, and repetitions at all distances, also those that overlap themselves. */
function sample(chance: SeededRandomness, size: number): Buffer {
  const bytes = Buffer.alloc(size);
  for (let at = 0; at < size;) {
    const end = Math.min(size, at + 1 + chance.below(chance.pick([8, 70, 400])));
    const distance = 1 + chance.below(Math.min(Math.max(at, 1), chance.pick([9, 3000, 70_000])));
    const isNoise = at === 0 || chance.chance(0.3);
    for (; at < end; at += 1) bytes[at] = isNoise ? chance.below(256) : bytes[at - distance]!;
  }
  return bytes;
}

function damage(bytes: Uint8Array, chance: SeededRandomness): Buffer {
  const copy = Buffer.from(bytes);
  const at = chance.below(copy.length);
  const way = chance.below(5);
  if (way === 0) return copy.subarray(0, at);
  if (way === 1) return Buffer.concat([copy, chance.bytes(1 + chance.below(8))]);
  copy[at] = way === 2 ? chance.below(256) : copy[at]! ^ (1 << chance.below(8));
  return copy;
}
