/** Packs the records of a coordinator into batches. */
import type { Clock, Compression, Crc32c, ProducerId } from '@ottla/base';
import type { CoordinatorRecord } from '@ottla/coordinators';
import { batchHeaderBytes, RecordBatchBuilder } from '@ottla/record-batch';
import { coordinatorBatchBytesMax } from '../limits.ts';

/** Bytes of lengths, offset and time in a small record. */
const recordOverheadBytes = 12;

/** The batches in the order of the records. Those of a transaction get batches of their own. */
export function batchesOf(
  records: readonly CoordinatorRecord[],
  { clock, compression, crc32c }: { readonly clock: Clock; readonly compression: Compression; readonly crc32c: Crc32c },
): readonly Uint8Array[] {
  const timestampMs = clock.wallMs();
  const batches: Uint8Array[] = [];
  let builder = builderFrom(records, 0);
  for (const [index, { key, value, producer }] of records.entries()) {
    const record = { key, value: value ?? null, timestampMs };
    const continues = index === 0 || producer === records[index - 1]?.producer;
    if (continues && builder.tryAppend(record)) continue;
    batches.push(builder.build(compression, crc32c));
    builder = builderFrom(records, index);
    builder.tryAppend(record);
  }
  batches.push(builder.build(compression, crc32c));
  return batches;
}

/** A builder for the record at `first` and those behind it that have the same producer. */
function builderFrom(records: readonly CoordinatorRecord[], first: number): RecordBatchBuilder {
  const producer = records[first]?.producer;
  let bytes = batchHeaderBytes;
  for (let index = first; bytes < coordinatorBatchBytesMax; index += 1) {
    const record = records[index];
    if (record === undefined || record.producer !== producer) break;
    bytes += record.key.length + (record.value?.length ?? 0) + recordOverheadBytes;
  }
  const options = { batchBytesMax: coordinatorBatchBytesMax, expectedBytes: Math.min(bytes, coordinatorBatchBytesMax) };
  if (producer === undefined) return new RecordBatchBuilder(options);
  // The log checks no sequence numbers of a coordinator.
  const fields = {
    producerId: producer.producerId as ProducerId,
    producerEpoch: producer.producerEpoch,
    baseSequence: 0,
  };
  return new RecordBatchBuilder({ ...options, transactional: true, producer: fields });
}
