/** The default of a field in Avro's binary form. Writers copy these bytes, and readers decode them. */
import type { AvroField, AvroType } from '../../avro/types.ts';
import { isList, isObject, type Json, JsonNumber } from '../../json-text.ts';
import { type ByteWriter, written } from '../bytes.ts';
import { fail } from '../codec.ts';

const bytesCache = new WeakMap<AvroField, Uint8Array>();

/** Throws if the default does not fit the type, which a registry accepts. */
export function defaultBytes(field: AvroField): Uint8Array {
  const write = (writer: ByteWriter): void => {
    if (!writeDefault(writer, field.type, field.default))
      fail('this field is missing, and its default does not fit its type');
  };
  return bytesCache.getOrInsertComputed(field, () => new Uint8Array(written(write, undefined, undefined)));
}

/** False if the JSON is no value of the type. */
function writeDefault(writer: ByteWriter, type: AvroType, json: Json | undefined): boolean {
  writer.enter();
  const fits = json !== undefined && (type.kind === 'union' ? writeUnion : writeSingle)(writer, type, json);
  writer.depth--;
  return fits;
}

function writeUnion(writer: ByteWriter, type: AvroType, json: Json): boolean {
  const { at } = writer;
  return (type.kind === 'union' ? type.branches : []).some((branch, index) => {
    writer.at = at;
    writer.zigzag(index);
    return writeDefault(writer, branch, json);
  });
}

function writeSingle(writer: ByteWriter, type: AvroType, json: Json): boolean {
  if (type.kind === 'record')
    return (
      isObject(json) &&
      type.fields.every((field) =>
        writeDefault(writer, field.type, json.has(field.name) ? json.get(field.name) : field.default),
      )
    );
  if (type.kind === 'array') return isList(json) && writeItems(writer, type.items, [...json.entries()]);
  if (type.kind === 'map') return isObject(json) && writeItems(writer, type.values, [...json]);
  const { kind } = type;
  const digits = json instanceof JsonNumber ? json.text : undefined;
  if (kind === 'boolean' && typeof json === 'boolean') writer.byte(Number(json));
  else if ((kind === 'int' || kind === 'long') && digits !== undefined && /^-?\d{1,19}$/.test(digits)) {
    if (BigInt.asIntN(kind === 'int' ? 32 : 64, BigInt(digits)) !== BigInt(digits)) return false;
    writer.zigzag(BigInt(digits));
  } else if ((kind === 'float' || kind === 'double') && (digits !== undefined || isSpecialNumber(json)))
    writer[kind](Number(digits ?? json));
  else if (typeof json !== 'string') return kind === 'null' && json === null;
  else if (kind === 'string') writer.text(json, 2);
  else if (kind === 'bytes') writer.sized(Buffer.from(json, 'latin1'), 2);
  else if (type.kind === 'fixed' && json.length === type.size) writer.raw(Buffer.from(json, 'latin1'));
  else if (type.kind === 'enum' && type.symbols.includes(json)) writer.zigzag(type.symbols.indexOf(json));
  else return false;
  return true;
}

function writeItems(writer: ByteWriter, type: AvroType, items: readonly (readonly [string | number, Json])[]): boolean {
  if (items.length > 0) writer.zigzag(items.length);
  for (const [key, item] of items) {
    if (typeof key === 'string') writer.text(key, 2);
    if (!writeDefault(writer, type, item)) return false;
  }
  writer.byte(0);
  return true;
}

/** JSON has no literal for these. */
export const isSpecialNumber = (json: Json): boolean => json === 'NaN' || json === 'Infinity' || json === '-Infinity';
