/** Reads a Protobuf message as a plain object. Unknown fields are skipped. */
import type { DescMessage } from '@bufbuild/protobuf';
import type { ByteReader } from '../bytes.ts';
import { CodecError, type Fields, inside, setOwn } from '../codec.ts';
import { type FieldLayout, layoutOf, type MessageLayout } from './layout.ts';
import { nextTag, readLength, skip, Wire } from './wire.ts';

/** Reads up to the reader's end, or to the end of the group with this number. A message that occurs twice is merged `into` the first. */
export function readMessage(reader: ByteReader, message: DescMessage, into?: Fields, group = 0): Fields {
  const layout = layoutOf(message);
  reader.enter(layout.fields.length);
  const value = into ?? emptyMessage(layout);
  for (let tag = nextTag(reader, group); tag !== 0; tag = nextTag(reader, group)) {
    const field = layout.byNumber.get(tag >>> 3);
    try {
      if (field === undefined || !readField(reader, field, tag & 7, value)) skip(reader, tag);
    } catch (thrown) {
      throw field === undefined ? thrown : inside(field.name, thrown);
    }
  }
  for (const name of layout.required)
    if (!Object.hasOwn(value, name)) throw inside(name, new CodecError('this required field is missing'));
  reader.depth--;
  return value;
}

function emptyMessage({ template, collections }: MessageLayout): Fields {
  const value = { ...template };
  for (const { name, shape } of collections) value[name] = shape === 'list' ? [] : {};
  return value;
}

/** False if the wire type is not that of the field. Protobuf treats it as unknown then. */
function readField(reader: ByteReader, field: FieldLayout, wire: number, value: Fields): boolean {
  const { name, item, shape } = field;
  if (shape === 'map') {
    if (wire === Wire.sized) readEntry(reader, field, value[name] as Fields);
    return wire === Wire.sized;
  }
  if (wire !== wireOf(field)) {
    if (shape !== 'list' || wire !== Wire.sized || item === undefined) return false;
    const outerEnd = narrow(reader);
    for (const list = value[name] as unknown[]; reader.at < reader.end;) list.push(item.read(reader));
    reader.end = outerEnd;
  } else if (shape === 'list') (value[name] as unknown[]).push(readOne(reader, field, undefined));
  else if (field.isImplicit) value[name] = item?.read(reader);
  else {
    const member = readOne(reader, field, Object.hasOwn(value, name) ? value[name] : undefined);
    if (field.oneof !== undefined) {
      reader.spend(field.oneof.length >> 3);
      for (const other of field.oneof) if (Object.hasOwn(value, other)) Reflect.deleteProperty(value, other);
    }
    setOwn(value, name, member);
  }
  return true;
}

const wireOf = ({ item, isGroup }: FieldLayout): number => item?.wire ?? (isGroup ? Wire.groupStart : Wire.sized);

function readOne(reader: ByteReader, { item, message, isGroup, number }: FieldLayout, earlier: unknown): unknown {
  if (message === undefined) return item?.read(reader);
  if (isGroup) return readMessage(reader, message, earlier as Fields | undefined, number);
  const outerEnd = narrow(reader);
  const value = readMessage(reader, message, earlier as Fields | undefined);
  reader.end = outerEnd;
  return value;
}

function readEntry(reader: ByteReader, field: FieldLayout, map: Fields): void {
  const outerEnd = narrow(reader);
  let key = field.key?.zero;
  let value: unknown;
  for (let tag = nextTag(reader, 0); tag !== 0; tag = nextTag(reader, 0)) {
    // A tag is 8 times the field number plus the wire type. The key is field 1, and the value field 2.
    if (field.key !== undefined && tag === 8 + field.key.wire) key = field.key.read(reader);
    else if (tag === 16 + wireOf(field)) value = readOne(reader, field, value);
    else skip(reader, tag);
  }
  setOwn(map, String(key), value ?? (field.message ? readMessage(reader, field.message) : field.item?.zero));
  reader.end = outerEnd;
}

/** Ends the reader behind the part whose length follows. Returns its previous end. */
function narrow(reader: ByteReader): number {
  const { end } = reader;
  const start = reader.take(readLength(reader));
  reader.end = reader.at;
  reader.at = start;
  return end;
}
