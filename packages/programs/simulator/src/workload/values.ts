/**
 * Converts unique values to records and back. The padding of a record follows from its value, so each wrong byte is
 * detected.
 */
import { CodecId, type Compression, type Crc32c } from '@ottla/base';
import { type BatchProducer, forEachBatch, noProducer, RecordBatchBuilder, readRecords } from '@ottla/record-batch';
import type { PolledRecord } from '../history/operations.ts';

/** The functions for encoding and decoding batches. */
export interface BatchTools {
  readonly compression: Compression;
  readonly crc32c: Crc32c;
}

/** The content and the options of a batch. */
export interface BatchForm {
  readonly values: readonly string[];
  readonly paddingBytes: number;
  readonly codec: CodecId;
  readonly timestampMs: number;
  readonly producer?: BatchProducer;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

const batchBytesMax = 14_000;
const recordOverheadBytes = 100;

/** All codecs that clients use. */
export const codecs: readonly CodecId[] = Object.values(CodecId);

/** The largest padding with which a batch of this number of values fits into the smallest segment. */
export function paddingMax(count: number, valueBytesMax: number): number {
  return Math.max(1, Math.min(valueBytesMax, Math.floor(batchBytesMax / count) - recordOverheadBytes));
}

/** The batch of these values. */
export function buildBatch(form: BatchForm, tools: BatchTools): Uint8Array {
  const builder = new RecordBatchBuilder({ codec: form.codec, producer: form.producer ?? noProducer });
  for (const value of form.values) {
    builder.tryAppend({
      key: encoder.encode(value),
      value: encoder.encode(padded(value, form.paddingBytes)),
      headers: [],
      timestampMs: form.timestampMs,
    });
  }
  return builder.build(tools.compression, tools.crc32c);
}

/** The values of all complete batches, with their offsets. A damaged record gets a value that says so. */
export function openBatches(bytes: Uint8Array, tools: BatchTools): PolledRecord[] {
  const textOf = (part: Uint8Array | null): string => decoder.decode(part ?? undefined);
  const records: PolledRecord[] = [];
  forEachBatch(bytes, (at) => {
    for (const record of readRecords(bytes, at, { compression: tools.compression }))
      records.push({ offset: record.offset, value: textValue(textOf(record.key), textOf(record.value)) });
  });
  return records;
}

/** The value of a record whose key and content are text. */
export function textValue(value: string, content: string): string {
  const bytes = Number(content.slice(0, content.indexOf('|')));
  return content === padded(value, bytes) ? value : `damaged(${value.slice(0, 20)})`;
}

/** The content of a record: the length of the padding, the value, and padding that repeats the value. */
export function padded(value: string, paddingBytes: number): string {
  const unit = `${value}.`;
  return `${paddingBytes}|${value}|${unit.repeat(Math.ceil(paddingBytes / unit.length)).slice(0, paddingBytes)}`;
}
