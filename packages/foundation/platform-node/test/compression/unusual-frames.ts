/**
 * Frames that common producers do not write, each with the same single record. The tests of record-batch have their verdicts, and
 * the suite `beside-kafka-codecs` sends them to a real Kafka.
 */
import { createHash } from 'node:crypto';
import { crc32, deflateRawSync, zstdCompressSync } from 'node:zlib';
import { snappy } from '../../src/compression/snappy.ts';
import { xxhash32 } from '../../src/compression/xxhash32.ts';
import { readZstdFrames } from '../../src/compression/zstd-frame.ts';

export interface UnusualFrame {
  readonly codec: 'gzip' | 'snappy' | 'lz4' | 'zstd';
  readonly name: string;
  readonly bytes: Buffer;
  /** The record that it should contain. */
  readonly record: Buffer;
}

type Part = Uint8Array | readonly number[];
type Frames = Generator<readonly [name: string, bytes: Buffer, record?: Buffer]>;

const join = (...parts: Part[]): Buffer => Buffer.concat(parts.map((part) => Uint8Array.from(part)));
const littleEndian = (value: number, bytes = 4): number[] =>
  Array.from({ length: bytes }, (_, index) => Math.floor(value / 256 ** index) & 255);
const varint = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...varint(value >> 7)]);
const hash = (bytes: Buffer): number => xxhash32(new DataView(bytes.buffer, bytes.byteOffset), 0, bytes.length);

/** A record without key and headers. */
function recordOf(value: Buffer): Buffer {
  const body = join([0, 0, 0, 1], varint(2 * value.length), value, [0]);
  return join(varint(2 * body.length), body);
}

const text = recordOf(Buffer.from(Array.from({ length: 60 }, (_, line) => `line ${(line * line) % 37} of it`).join()));
const head = text.subarray(0, 100);
const rest = text.subarray(100);
const nothing = Buffer.alloc(0);
/** From its 13th byte on, it has only zeros, so any match is right. */
const zeros = (count: number): Buffer => recordOf(Buffer.alloc(count));

export function unusualFrames(): UnusualFrame[] {
  const all = [
    ['gzip', gzipFrames()],
    ['snappy', snappyFrames()],
    ['lz4', lz4Frames()],
    ['lz4', lz4Endings()],
    ['zstd', zstdFrames()],
  ] as const;
  return all.flatMap(([codec, frames]) =>
    [...frames].map(([name, bytes, record = text]) => ({ codec, name: `${codec} ${name}`, bytes, record })),
  );
}

/** What can happen around the frames of any codec. */
function* surroundings(name: string, frame: (content: Buffer) => Buffer): Frames {
  const whole = frame(text);
  yield [name, whole];
  yield [`${name}, in two frames`, join(frame(head), frame(rest))];
  yield [`${name}, with an uncounted record in a second frame`, join(whole, whole)];
  yield [`${name}, after an empty frame`, join(frame(nothing), whole)];
  yield [`${name}, before an empty frame`, join(whole, frame(nothing))];
  yield [`${name}, around an empty frame`, join(frame(head), frame(nothing), frame(rest))];
  yield [`${name}, with a zero between two frames`, join(frame(head), [0], frame(rest))];
  for (const count of [1, 3, 4, 8, 30]) {
    yield [`${name}, without its last ${count} bytes`, whole.subarray(0, -count)];
    yield [`${name}, before ${count} zeros`, join(whole, Buffer.alloc(count))];
    yield [`${name}, before ${count} letters`, join(whole, Buffer.alloc(count, 'x'))];
  }
  for (const count of [2, 4, 6, 9, 19, 30])
    yield [`${name}, before ${count} bytes of another frame`, join(whole, whole.subarray(0, count))];
}

function* gzipFrames(): Frames {
  const header = (flags: number): number[] => [0x1f, 0x8b, 8, flags, 0, 0, 0, 0, 0, 3];
  const member = (content: Buffer, start: Part = header(0), trailer = [crc32(content), content.length]): Buffer =>
    join(start, deflateRawSync(content), ...trailer.map((value) => littleEndian(value)));
  yield* surroundings('plain', (content) => member(content));
  const fields = join(header(0x1e), [2, 0, 7, 7], Buffer.from('name\0comment\0'));
  yield ['with all optional fields', member(text, join(fields, littleEndian(crc32(fields), 2)))];
  yield ['with a wrong header checksum', member(text, join(fields, littleEndian(crc32(fields) + 1, 2)))];
  for (const flags of [1, 32, 64, 128]) yield [`with the flags ${flags}`, member(text, header(flags))];
  yield ['with a wrong checksum', member(text, header(0), [1, text.length])];
  yield ['with a wrong size', member(text, header(0), [crc32(text), 1])];
  yield ['with another method', member(text).fill(7, 2, 3)];
  yield ['without a header', member(text, [])];
  yield ['of 5 MB', member(zeros(5e6)), zeros(5e6)];
}

function* snappyFrames(): Frames {
  const raw = (content: Buffer): Buffer => join(snappy.compress(content));
  const number = (value: number): number[] => littleEndian(value).reverse();
  const stream = (blocks: Buffer[], versions = [1, 1]): Buffer =>
    join(
      [0x82],
      Buffer.from('SNAPPY\0'),
      ...versions.map(number),
      ...blocks.map((one) => join(number(one.length), one)),
    );
  yield* surroundings('raw', raw);
  yield* surroundings('stream', (content) => stream([raw(content)]));
  for (const versions of [
    [0, 1],
    [-1, 1],
    [2, 2],
    [1, 0],
    [2 ** 24, 2 ** 24],
  ]) {
    yield [`with the versions ${versions.join()}`, stream([raw(text)], versions)];
    yield [
      `with the versions ${versions.join()} in a second header`,
      join(stream([raw(head)]), stream([raw(rest)], versions)),
    ];
  }
  yield ['with empty blocks', stream([nothing, head, nothing, rest, nothing].map(raw))];
  yield ['with a block of no bytes', stream([raw(head), nothing, raw(rest)])];
  const [low = 0, high = 0] = varint(text.length);
  for (const padding of [[0], [128, 128, 0], [128, 128, 16], [128, 128, 128, 0]])
    yield [`with ${padding.join()} after its length`, join([low, high | 128], padding, raw(text).subarray(2))];
  for (const bytes of [2, 3, 4])
    yield [
      `with a literal count of ${bytes} bytes`,
      join([low, high, (59 + bytes) << 2], littleEndian(text.length - 1, bytes), text),
    ];
  const short = zeros(30);
  for (const distance of [0, 1, 21])
    yield [
      `with a long copy from distance ${distance}`,
      join([short.length, 19 << 2], short.subarray(0, 20), [((short.length - 21) << 2) | 3], littleEndian(distance)),
      short,
    ];
  yield ['of 5 MB', raw(zeros(5e6)), zeros(5e6)];
}

const skippable = [0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 7, 7];
const lz4Stored = (content: Buffer): Buffer => join(littleEndian(2 ** 31 + content.length), content);
const lz4Block = (...sequences: Part[]): Buffer => join(littleEndian(join(...sequences).length), ...sequences);

function lz4Frame(blocks: Part[], descriptor: Part = [0x60, 0x40], end: Part = littleEndian(0)): Buffer {
  return join(littleEndian(0x184d2204), descriptor, [(hash(join(descriptor)) >> 8) & 255], ...blocks, end);
}

function lz4Sequence(literals: Buffer, matchBytes?: number, distance = 1): Buffer {
  const more = (count: number): Part =>
    count < 15 ? [] : join(Buffer.alloc(Math.floor((count - 15) / 255), 255), [(count - 15) % 255]);
  const extra = (matchBytes ?? 4) - 4;
  const match = matchBytes === undefined ? [] : join(littleEndian(distance, 2), more(extra));
  return join([(Math.min(15, literals.length) << 4) | Math.min(15, extra)], more(literals.length), literals, match);
}

function* lz4Frames(): Frames {
  const block = (content: Buffer): Buffer => lz4Block(lz4Sequence(content));
  const whole = block(text);
  const checked = (checksum: number): Buffer => join(littleEndian(0), littleEndian(checksum));
  yield* surroundings('plain', (content) => lz4Frame(content.length === 0 ? [] : [block(content)]));
  for (const flags of [0x40, 0x20, 0xa0, 0x61, 0x62])
    yield [`with the flags ${flags}`, lz4Frame([whole], [flags, 0x40])];
  for (const size of [0x30, 0x50, 0x70, 0x41, 0xc0])
    yield [`with the size byte ${size}`, lz4Frame([whole], [0x60, size])];
  yield ['with a dictionary', lz4Frame([whole], [0x61, 0x40, 1, 0, 0, 0])];
  yield ['with a wrong header checksum', lz4Frame([whole]).fill(0, 6, 7)];
  for (const [word, error] of [
    ['right', 0],
    ['wrong', 1],
  ] as const) {
    yield [`with a ${word} size`, lz4Frame([whole], [0x68, 0x40, ...littleEndian(text.length + error, 8)])];
    yield [`with a ${word} checksum`, lz4Frame([block(head), block(rest)], [0x64, 0x40], checked(hash(text) + error))];
    yield [
      `with a ${word} block checksum`,
      lz4Frame([whole, littleEndian(hash(whole.subarray(4)) + error)], [0x70, 0x40]),
    ];
  }
  yield ['without its checksum', lz4Frame([whole], [0x64, 0x40])];
  yield ['after a skippable frame', join(skippable, lz4Frame([whole]))];
  yield ['that ends with an empty stored block', lz4Frame([whole], undefined, lz4Stored(nothing))];
  for (const [kind, empty] of [
    ['stored', lz4Stored(nothing)],
    ['compressed', block(nothing)],
  ] as const) {
    yield [`with an empty ${kind} block first`, lz4Frame([empty, whole])];
    yield [`with an empty ${kind} block between`, lz4Frame([block(head), empty, block(rest)])];
    yield [`with an empty ${kind} block last`, lz4Frame([whole, empty])];
    yield [`with an uncounted record after an empty ${kind} block`, lz4Frame([whole, empty, whole])];
  }
  const short = zeros(50);
  const linked = [
    block(short.subarray(0, 20)),
    lz4Block(lz4Sequence(nothing, short.length - 40), lz4Sequence(short.subarray(-20))),
  ];
  for (const flags of [0x40, 0x60])
    yield [`with a match in the block before, and the flags ${flags}`, lz4Frame(linked, [flags, 0x40]), short];
  yield [
    'with a match at distance 0',
    lz4Frame([lz4Block(lz4Sequence(short.subarray(0, 20), short.length - 40, 0), lz4Sequence(short.subarray(-20)))]),
    short,
  ];
  for (const record of [zeros(65_525), zeros(65_526)]) {
    yield [`with a stored block of ${record.length} bytes`, lz4Frame([lz4Stored(record)]), record];
    yield [`with ${record.length} literals`, lz4Frame([block(record)]), record];
  }
}

/** The format demands five literals at the end of a block, and a last match that starts at least 12 bytes before it. */
function* lz4Endings(): Frames {
  const ending = (content: Buffer, before: number, match: number, last: number): Buffer =>
    lz4Block(
      lz4Sequence(content.subarray(0, 30), content.length - 30 - before - match - last),
      lz4Sequence(Buffer.alloc(before), match, 8),
      lz4Sequence(Buffer.alloc(last)),
    );
  // The second record fills a block, and the third is too large for one.
  for (const record of [zeros(500), zeros(65_525), zeros(65_526)])
    for (const [before, match] of [
      [0, 4],
      [0, 7],
      [14, 4],
      [20, 4],
      [0, 30],
      [0, 300],
    ] as const)
      for (const last of [0, 3, 4, 5, 8])
        yield [
          `of ${record.length} bytes that ends with ${before} literals, a match of ${match} and ${last} literals`,
          lz4Frame([ending(record, before, match, last)]),
          record,
        ];
  const large = zeros(5e6);
  for (const last of [4, 5]) {
    const blocks = [ending(large.subarray(0, 3e6), 0, 8, 5), ending(large.subarray(3e6), 0, 8, last)];
    yield [`of 5 MB that ends with ${last} literals`, lz4Frame(blocks, [0x60, 0x70]), large];
  }
}

function* zstdFrames(): Frames {
  const frame = (header: Part, ...blocks: Part[]): Buffer => join(littleEndian(0xfd2fb528), header, ...blocks);
  const stored = (content: Buffer, last = 1): Buffer => join(littleEndian(8 * content.length + last, 3), content);
  const blocksOf = (content: Buffer): Buffer => {
    const bytes = zstdCompressSync(content);
    const { blocks } = readZstdFrames(bytes)[0]!;
    return bytes.subarray(blocks[0]?.at, blocks.at(-1)?.endsAt);
  };
  const streamed = [0, 11 << 3];
  yield* surroundings('streamed', (content) => frame(streamed, blocksOf(content)));
  yield* surroundings('sized', (content) => frame([0xa0, ...littleEndian(content.length)], blocksOf(content)));
  const whole = frame(streamed, blocksOf(text));
  yield ['after a skippable frame', join(skippable, whole)];
  yield ['before a skippable frame', join(whole, skippable)];
  yield ['before a cut skippable frame', join(whole, skippable.slice(0, -1))];
  yield ['without a last block', frame(streamed, stored(text, 0))];
  yield ['with a cut stored block', frame(streamed, stored(join(text, [0]))).subarray(0, -1)];
  yield ['without its checksum', frame([4, 11 << 3], stored(text))];
  yield ['with a wrong checksum', frame([4, 11 << 3], stored(text), [1, 2, 3, 4])];
  yield ['with empty blocks', frame(streamed, stored(nothing, 0), stored(text, 0), stored(nothing))];
  for (const [kind, header] of [
    ['streamed', streamed],
    ['sized', [0xa0, ...littleEndian(text.length)]],
  ] as const)
    for (const block of [
      [5, 0, 0],
      [21, 0, 0, 0, 0],
      [29, 0, 0, 0, 0, 0],
      [29, 0, 0, 0, 128, 0],
      [3, 0, 0, 0],
    ])
      yield [`${kind}, with the last block ${block.join()}`, frame(header, stored(text, 0), block)];
  for (const flags of [8, 16]) yield [`with the flags ${flags}`, frame([flags, 11 << 3], stored(text))];
  for (const id of [0, 1]) yield [`with the dictionary ${id}`, frame([1, 11 << 3, id], stored(text))];
  for (const record of [text, zeros(3000), zeros(20_000), zeros(200_000)]) {
    const size = (error = 0): number[] => littleEndian(record.length + error);
    const name = `of ${record.length} bytes`;
    for (const window of [0, 17 << 3, (17 << 3) + 1, 21 << 3, 22 << 3]) {
      yield [`${name} with the window ${window}`, frame([0, window], blocksOf(record)), record];
      yield [
        `${name} with its size and the window ${window}`,
        frame([0x80, window, ...size()], blocksOf(record)),
        record,
      ];
    }
    yield [`${name} in a stored block with the window 0`, frame([0, 0], stored(record)), record];
    yield [
      `${name} with its size, in a stored block with the window 0`,
      frame([0x80, 0, ...size()], stored(record)),
      record,
    ];
    for (const error of [-1, 1, 1e6]) {
      const header = [0x80, 11 << 3, ...size(error)];
      yield [`${name} with a size that is off by ${error}`, frame(header, blocksOf(record)), record];
      yield [
        `${name} with an empty last block and a size that is off by ${error}`,
        frame(header, stored(record, 0), stored(nothing)),
        record,
      ];
    }
  }
  // The second half repeats the first, from beyond the window.
  const noise = createHash('shake128', { outputLength: 400_000 }).digest();
  const far = recordOf(join(noise, noise));
  yield ['with a match beyond its window', frame([0, 7 << 3], blocksOf(far)), far];
  yield [
    'with its size, and a match beyond its window',
    frame([0x80, 7 << 3, ...littleEndian(far.length)], blocksOf(far)),
    far,
  ];
  yield ['of 5 MB', frame(streamed, blocksOf(zeros(5e6))), zeros(5e6)];
}
