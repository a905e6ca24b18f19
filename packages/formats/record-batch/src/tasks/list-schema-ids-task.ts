/** A worker task that lists the schemas that the records of a produced batch name, in Confluent's wire format. */
import { ErrorCode, type WorkerTask } from '@ottla/base';
import { RecordCursor } from '../read/record-cursor.ts';
import { RecordBatchError } from '../record-batch-error.ts';
import { clientBatchRules } from '../validate/batch-rules.ts';
import { validateBatch } from '../validate/validate-batch.ts';
import { readUint32 } from '../view/big-endian.ts';

export type RecordPart = 'key' | 'value';

export interface ListSchemaIdsInput {
  readonly batch: Uint8Array;
  /** The parts to read. */
  readonly keys: boolean;
  readonly values: boolean;
  /** A batch with more different ids is refused. */
  readonly idsMax: number;
  /** The maximum number of records to report for each id. */
  readonly indexesMax: number;
  /** The limits of decompression, as in `DecompressionLimits`. */
  readonly outputBytesMax: number;
  readonly ratioMax: number;
}

export interface ListSchemaIdsOutput {
  /** MESSAGE_TOO_LARGE if the batch exceeds the limits of decompression. */
  readonly faultCode: ErrorCode;
  readonly faultMessage: string;
  /** A JSON array of `ListedSchemaId`. */
  readonly ids: string;
}

export interface ListedSchemaId {
  readonly part: RecordPart;
  /** In the form of `schemaIdOf`. */
  readonly id: string;
  /** The first records that have it. */
  readonly indexes: number[];
}

export const listSchemaIdsTask: WorkerTask<ListSchemaIdsInput, ListSchemaIdsOutput> = {
  name: 'record-batch.list-schema-ids',
  run(input, { compression, crc32c }) {
    const { batch, outputBytesMax, ratioMax } = input;
    // A batch that was damaged on its way can be sent again, so it must not count as an invalid record.
    const fault = validateBatch(batch, 0, batch.length, clientBatchRules(crc32c, { batchBytesMax: batch.length }));
    if (fault !== undefined) return refusal(fault.code, fault.text);
    try {
      const limits = { outputBytesMax, ratioMax };
      return listIds(new RecordCursor(batch, 0, { compression, limits, ownership: 'borrowed' }), input);
    } catch (thrown) {
      if (!(thrown instanceof RecordBatchError)) throw thrown;
      return refusal(
        thrown.code === 'tooLarge' ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.INVALID_RECORD,
        thrown.message,
      );
    }
  },
};

function listIds(cursor: RecordCursor, { keys, values, idsMax, indexesMax }: ListSchemaIdsInput): ListSchemaIdsOutput {
  const found = { key: new Map<number | string, ListedSchemaId>(), value: new Map<number | string, ListedSchemaId>() };
  const parts = (['key', 'value'] as const).filter((part) => (part === 'key' ? keys : values));
  for (let index = 0; cursor.next(); index += 1) {
    for (const part of parts) {
      const bytes = cursor[part]();
      if (bytes === null) continue;
      const id = schemaIdOf(bytes, schemaHeaderOf(cursor, part));
      const indexes = found[part].get(id)?.indexes;
      if (indexes === undefined) found[part].set(id, { part, id: String(id), indexes: [index] });
      else if (indexes.length < indexesMax) indexes.push(index);
    }
    if (found.key.size + found.value.size > idsMax)
      return refusal(ErrorCode.INVALID_RECORD, `The records of a batch can have at most ${idsMax} different schemas.`);
  }
  const ids = JSON.stringify([...found.key.values(), ...found.value.values()]);
  return { faultCode: ErrorCode.NONE, faultMessage: '', ids };
}

function refusal(faultCode: ErrorCode, faultMessage: string): ListSchemaIdsOutput {
  return { faultCode, faultMessage, ids: '[]' };
}

const headerNames = { key: '__key_schema_id', value: '__value_schema_id' } as const;

/** The header that names the schema of this part of the current record. Of several, the last one counts. */
export function schemaHeaderOf(cursor: RecordCursor, part: RecordPart): Uint8Array | undefined {
  let header: Uint8Array | undefined;
  for (const { key, value } of cursor.headers()) if (key === headerNames[part]) header = value ?? undefined;
  return header;
}

/** The id after the byte 0, or the GUID after the byte 1, in the header or else in the prefix. Empty if there is none. */
export function schemaIdOf(bytes: Uint8Array, header: Uint8Array | undefined): number | string {
  const frame = header ?? bytes;
  if (frame[0] === 0 && frame.length >= 5) return readUint32(frame, 1);
  if (frame[0] !== 1 || frame.length < 17) return '';
  const digits = frame.subarray(1, 17).toHex();
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
