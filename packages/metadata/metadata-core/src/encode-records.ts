/**
 * Encodes records: a format byte, then each record as `kind length fields`. There is no checksum here, because the log
 * that stores them has one.
 */
import { oneOf } from './checks.ts';
import { ByteReader } from './encoding/byte-reader.ts';
import { ByteWriter } from './encoding/byte-writer.ts';
import { type Field, type FieldTable, type RecordKind, struct } from './encoding/fields.ts';
import { RecordFormatError } from './encoding/record-format-error.ts';
import { StoredFields } from './encoding/stored-fields.ts';
import { encodingMemoryKeptBytesMax } from './limits.ts';
import { kindsBySubject, type MetadataRecord } from './record.ts';

/** The first byte of every group of records. */
const formatVersion = 1;
const formatBytes = 1;

interface Format extends Field<MetadataRecord> {
  readonly number: number;
}

const formats = Object.fromEntries(
  kindsBySubject
    .flatMap((kinds) => Object.entries<RecordKind<object>>(kinds))
    .map(([name, kind]) => [name, formatOf(name, kind)]),
) as Readonly<Record<MetadataRecord['kind'], Format>>;
const byNumber: ReadonlyMap<number, Format> = new Map(Object.values(formats).map((format) => [format.number, format]));

function formatOf(name: string, { number, fields }: RecordKind<object>): Format {
  // The number before the fields stands for the property `kind`.
  const kind: Field<string> = { ...oneOf(name), write: () => undefined, read: () => name };
  return { ...struct({ kind, ...fields } as FieldTable<MetadataRecord>), number };
}

/** Encodes records, for one entry of the metadata log or one part of a snapshot. It takes no further record once it has `bytesMax`. */
export function encodeRecords(
  records: Iterable<MetadataRecord>,
  bytesMax: number = Number.POSITIVE_INFINITY,
): Uint8Array {
  const { writer, fields } = takeWriters();
  writer.byte(formatVersion);
  for (const record of records) {
    const format = formats[record.kind];
    fields.clear();
    format.write(fields, record);
    writer.unsigned(format.number);
    writer.unsigned(fields.length);
    writer.bytes(fields.view);
    if (writer.length >= bytesMax) break;
  }
  const bytes = writer.finish();
  if (writer.length <= encodingMemoryKeptBytesMax) spare = { writer, fields };
  return bytes;
}

interface Writers {
  readonly writer: ByteWriter;
  readonly fields: ByteWriter;
}

/**
 * The buffers of the last encoding, for reuse. Most encodings are small, and new buffers would cost more than the
 * encoding.
 */
let spare: Writers | undefined;

/** Takes the buffers exclusively. The iterable of records may itself encode records, and then needs other buffers. */
function takeWriters(): Writers {
  const taken = spare ?? { writer: new ByteWriter(), fields: new ByteWriter() };
  spare = undefined;
  taken.writer.clear();
  return taken;
}

/** Joins encoded groups of records. The result is the same as if all records were encoded together. */
export function joinEncodedRecords(groups: readonly Uint8Array[]): Uint8Array {
  const [only] = groups;
  if (groups.length === 1 && only !== undefined) return only;
  const joined = new Uint8Array(groups.reduce((sum, { byteLength }) => sum + byteLength - formatBytes, formatBytes));
  joined[0] = formatVersion;
  let at = formatBytes;
  for (const group of groups) {
    joined.set(group.subarray(formatBytes), at);
    at += group.byteLength - formatBytes;
  }
  return joined;
}

/** Decodes records. Skips unknown fields. Throws a `RecordFormatError`. */
export function decodeRecords(bytes: Uint8Array): MetadataRecord[] {
  const reader = new ByteReader(bytes);
  const version = reader.byte();
  if (version !== formatVersion)
    throw new RecordFormatError(
      'unsupported',
      `Metadata records are in format ${version}; this version reads ${formatVersion}.`,
    );
  const records: MetadataRecord[] = [];
  while (reader.remaining > 0) records.push(readRecord(reader));
  return records;
}

/** Encodes one record. */
export function encodeRecord(record: MetadataRecord): Uint8Array {
  return encodeRecords([record]);
}

/** Decodes exactly one record. Throws a `RecordFormatError`. */
export function decodeRecord(bytes: Uint8Array): MetadataRecord {
  const [record, second] = decodeRecords(bytes);
  if (record === undefined || second !== undefined)
    throw new RecordFormatError('damaged', 'Exactly one metadata record was expected.');
  return record;
}

function readRecord(reader: ByteReader): MetadataRecord {
  const kind = reader.unsigned();
  const body = reader.part(reader.unsigned());
  const format = byNumber.get(kind);
  if (format === undefined)
    throw new RecordFormatError(
      'unsupported',
      `Metadata holds records of kind ${kind}, which a newer version wrote; start that version.`,
    );
  return format.read(new StoredFields(body));
}
