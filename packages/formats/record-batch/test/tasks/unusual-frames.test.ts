/**
 * `golden/frame-verdicts.json` records who has accepted each frame: a broker of Kafka 4.4, and the check of Ottla 0.7.0 on Node 20, 24 or 26.
 * Both reject the frames that it leaves out.
 */
import { readFileSync } from 'node:fs';
import { CodecId, ErrorCode } from '@ottla/base';
import { expect, it } from 'vitest';
import {
  type UnusualFrame,
  unusualFrames,
} from '../../../../foundation/platform-node/test/compression/unusual-frames.ts';
import {
  batchCodec,
  DECOMPRESSION_LIMITS,
  openRecords,
  prepareBatchTask,
  RecordBatchBuilder,
  timesIfValid,
} from '../../src/index.ts';
import { compression, crc32c, plain } from '../support/reading.ts';

const acceptedBy = JSON.parse(
  readFileSync(new URL('../golden/frame-verdicts.json', import.meta.url), 'utf8'),
) as Record<string, string[]>;
const tools = { compression, crc32c };
const frames = unusualFrames();
const framesOf = (broker: string): UnusualFrame[] => frames.filter(({ name }) => acceptedBy[name]?.includes(broker));

function batchOf({ codec, bytes }: Pick<UnusualFrame, 'codec' | 'bytes'>): Uint8Array {
  const builder = new RecordBatchBuilder({ codec: CodecId[codec] });
  builder.tryAppend(plain(''));
  return builder.build({ ...compression, compress: () => bytes }, crc32c);
}

function prepare(batch: Uint8Array) {
  const input = { batch, codec: batchCodec(batch, 0), batchBytesMax: 2 ** 20, keylessMax: 0, ...DECOMPRESSION_LIMITS };
  return prepareBatchTask.run(input, tools);
}

it('accepts the frames that Kafka accepts, and rejects the others as invalid records', () => {
  const differences = frames.flatMap((frame) => {
    const { faultCode, faultMessage } = prepare(batchOf(frame));
    const expected = acceptedBy[frame.name]?.includes('Kafka') ? ErrorCode.NONE : ErrorCode.INVALID_RECORD;
    return faultCode === expected ? [] : [`${frame.name}: ${faultCode} ${faultMessage}`];
  });

  expect(differences).toEqual([]);
});

it('stores a regular frame with the same record, also if the batch is opened in a group', () => {
  for (const frame of framesOf('Kafka')) {
    const batch = batchOf(frame);
    const { recompressed } = prepare(batch);

    expect(frame.record.equals(openRecords(recompressed ?? batch, 0, tools, 'regular')), frame.name).toBe(true);
    expect(timesIfValid(batch, false, DECOMPRESSION_LIMITS, tools) === undefined, frame.name).toBe(
      recompressed !== undefined,
    );
  }
});

it('does not compress ordinary frames again', () => {
  const ordinary = frames.filter(({ name }) =>
    /^\w+ (\w+|of 5 MB|of 5 MB .* 5 literals|with a right .*|with all .*)$/.test(name),
  );

  expect(ordinary).toHaveLength(14);
  expect(ordinary.filter((frame) => prepare(batchOf(frame)).recompressed).map(({ name }) => name)).toEqual([]);
});

it.each(['borrowed', undefined] as const)('reads each frame that 0.7.0 has stored (mode: %s)', (mode) => {
  const unread = framesOf('0.7.0').flatMap((frame) => {
    try {
      return frame.record.equals(openRecords(batchOf(frame), 0, tools, mode)) ? [] : [frame.name];
    } catch (thrown) {
      return [`${frame.name}: ${String(thrown)}`];
    }
  });

  expect(unread).toEqual([]);
});

it('does not hide a wrong CRC of a batch by compressing it again', () => {
  const batch = batchOf(frames.find(({ name }) => name === 'lz4 with a wrong checksum')!);

  expect(prepare(batch.fill(0, -1)).faultCode).toBe(ErrorCode.CORRUPT_MESSAGE);
});

it.each(['gzip', 'zstd'] as const)('rejects a batch of very many %s frames', (codec) => {
  const parts = [...frames[0]!.record].map((byte) => compression.compress(CodecId[codec], Uint8Array.of(byte)));

  expect(prepare(batchOf({ codec, bytes: Buffer.concat(parts) })).faultMessage).toContain('more than 256 frames');
});

it('keeps to the limit of the output for each frame', () => {
  for (const { codec, name, bytes, record } of framesOf('Kafka')) {
    const limits = { ...DECOMPRESSION_LIMITS, outputBytesMax: record.length - 1 };

    expect(() => compression.decompress(CodecId[codec], bytes, limits, 'likeKafka'), name).toThrow(
      'would become larger',
    );
  }
});
