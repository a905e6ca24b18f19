/** Protobuf's wire format without a schema. */
import type { ByteReader } from '../bytes.ts';
import { fail } from '../codec.ts';

export const Wire = { varint: 0, fixed64: 1, sized: 2, groupStart: 3, groupEnd: 4, fixed32: 5 } as const;

export const readLength = (reader: ByteReader): number => Number(reader.varint());

/** Reads the next tag. Returns 0 at the end of the message, or of the group with the field number `group`; pass 0 outside a group. */
export function nextTag(reader: ByteReader, group: number): number {
  if (group === 0 && reader.at === reader.end) return 0;
  const tag = readLength(reader);
  if (tag < 8 || tag >= 2 ** 32) fail(`${Math.floor(tag / 8)} is no field number`);
  return tag === group * 8 + Wire.groupEnd ? 0 : tag;
}

export function skip(reader: ByteReader, tag: number): void {
  const wire = tag & 7;
  if (wire === Wire.varint) reader.varint();
  else if (wire === Wire.sized) reader.take(readLength(reader));
  else if (wire === Wire.fixed32 || wire === Wire.fixed64) reader.take(wire === Wire.fixed32 ? 4 : 8);
  else if (wire === Wire.groupStart) {
    reader.enter(0);
    for (let inner = nextTag(reader, tag >>> 3); inner !== 0; inner = nextTag(reader, tag >>> 3)) skip(reader, inner);
    reader.depth--;
  } else fail(`field ${tag >>> 3} has the invalid wire type ${wire}`);
}
