/** Numbers with the most significant byte first, as Kafka's serializers write them. The functions throw a `RangeError` for other lengths. */
import { bufferOf } from '../record-shape.ts';
import { numberJson } from './data-json.ts';

export function integerJson(bytes: Uint8Array, isSigned: boolean): string {
  const buffer = bufferOf(bytes);
  if (buffer.length === 8) return String(isSigned ? buffer.readBigInt64BE() : buffer.readBigUInt64BE());
  if (![1, 2, 4].includes(buffer.length))
    throw new RangeError(`it has ${buffer.length} bytes, and an integer has 1, 2, 4 or 8`);
  return String(isSigned ? buffer.readIntBE(0, buffer.length) : buffer.readUIntBE(0, buffer.length));
}

export function floatJson(bytes: Uint8Array): string {
  const buffer = bufferOf(bytes);
  if (buffer.length === 8) return numberJson(buffer.readDoubleBE());
  if (buffer.length !== 4) throw new RangeError(`it has ${buffer.length} bytes, and such a number has 4 or 8`);
  // The fewest digits that give these four bytes again: 0.1, not 0.10000000149011612.
  const number = buffer.readFloatBE();
  const digits = [6, 7, 8].find((count) => Math.fround(Number(number.toPrecision(count))) === number) ?? 9;
  return numberJson(number === 0 ? number : Number(number.toPrecision(digits)));
}
