/**
 * Confluent's wire format. A key or value begins with the byte 0 and the schema id in four bytes. Or a header of the record holds the
 * byte 1 and the GUID of the schema. For Protobuf, the indexes of the message follow the id or the GUID.
 */
import { ByteReader, written } from './bytes.ts';
import { fail } from './codec.ts';
import { messageIndexesMax } from './limits.ts';

export const schemaHeaderNames = { key: '__key_schema_id', value: '__value_schema_id' } as const;

/** The schema of a key or value: one of `id` and `guid`. */
export interface Frame {
  readonly id: number | undefined;
  readonly guid: string | undefined;
  /** The position behind the id or GUID, in the header if there is one. */
  readonly start: number;
}

/** `header` is the value of the record's last header with one of `schemaHeaderNames`. Throws a `CodecError`. */
export function readFrame(bytes: Uint8Array, header?: Uint8Array | null): Frame {
  const source = header ?? bytes;
  const [magic = -1, a = 0, b = 0, c = 0, d = 0] = [source[0], source[1], source[2], source[3], source[4]];
  if (magic === 0 && source.length >= 5) return { id: (a << 24) | (b << 16) | (c << 8) | d, guid: undefined, start: 5 };
  if (magic === 1 && source.length >= 17) {
    const hex = Buffer.from(source.buffer, source.byteOffset + 1, 16).toString('hex');
    const guid = `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
    return { id: undefined, guid, start: 17 };
  }
  if (source !== bytes) fail('the header with the schema id holds neither an id nor a GUID');
  return fail('it does not begin with a schema id, so it was not written by a serializer for a schema registry');
}

/** The prefix with an id, or the header with a GUID. `indexes` are those of a Protobuf message. */
export function frameBytes(schema: number | string, indexes: readonly number[] | undefined): Uint8Array {
  const head = Buffer.alloc(typeof schema === 'number' ? 5 : 17);
  if (typeof schema === 'number') head.writeInt32BE(schema, 1);
  else if (head.write(`01${schema.replaceAll('-', '')}`, 'hex') !== 17) fail(`${schema} is no GUID`);
  // The first message of a file has the short form 0.
  const numbers = indexes === undefined ? [] : indexes.join() === '0' ? [0] : [indexes.length, ...indexes];
  return written(
    (writer) => {
      for (const number of numbers) writer.zigzag(number);
    },
    undefined,
    head,
  );
}

const firstMessage: readonly number[] = [0];

/** Reads the indexes at `start`. `end` is the position behind them. */
export function readIndexes(bytes: Uint8Array, start: number): { indexes: readonly number[]; end: number } {
  if (bytes[start] === 0) return { indexes: firstMessage, end: start + 1 };
  const reader = new ByteReader(bytes, start);
  const next = (most: number): number => {
    const number = reader.at < reader.end ? Number(reader.zigzag()) : -1;
    if (number >= 0 && number <= most) return number;
    return fail('the Protobuf message indexes behind the schema id are invalid; the producer may have left them out');
  };
  const indexes = Array.from({ length: next(messageIndexesMax) }, () => next(2 ** 31));
  return { indexes, end: reader.at };
}
