/** Batches in the form in which a broker returns them. */
import type { CodecId, Offset, ProducerId } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { encodeControlRecord, RecordBatchBuilder } from '@ottla/record-batch';
import type { ReaderPorts } from '../src/fetching/partition-reader.ts';

const { compression, crc32c } = defaultClientPlatform();
const encoder = new TextEncoder();

export const ports: ReaderPorts = {
  compression,
  crc32c,
  checkCrcs: true,
  readCommitted: false,
  maxDecompressedBatchBytes: 1_048_576,
};

export interface BatchKind {
  readonly producerId?: number;
  readonly transactional?: boolean;
  readonly codec?: CodecId;
  /** The key of the record with this value. Default: none. */
  readonly keyOf?: ((value: string) => string) | undefined;
}

/** A batch with these values from an offset on. */
export function batch(baseOffset: number, values: readonly string[], kind: BatchKind = {}): Uint8Array {
  const builder = new RecordBatchBuilder({
    baseOffset: baseOffset as Offset,
    transactional: kind.transactional ?? false,
    codec: kind.codec ?? 0,
    producer: { producerId: (kind.producerId ?? -1) as ProducerId, producerEpoch: 0, baseSequence: 0 },
  });
  for (const value of values) {
    const key = kind.keyOf === undefined ? null : encoder.encode(kind.keyOf(value));
    builder.tryAppend({ key, value: encoder.encode(value), timestampMs: 1 });
  }
  return builder.build(compression, crc32c);
}

/** An end marker of a transaction. */
export function marker(offset: number, kind: 'abort' | 'commit', producerId: number): Uint8Array {
  const builder = new RecordBatchBuilder({
    baseOffset: offset as Offset,
    control: true,
    transactional: true,
    producer: { producerId: producerId as ProducerId, producerEpoch: 0, baseSequence: -1 },
  });
  builder.tryAppend({ ...encodeControlRecord({ kind, coordinatorEpoch: 0 }), timestampMs: 1 });
  return builder.build(compression, crc32c);
}

export function concat(...parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(Buffer.concat(parts));
}
