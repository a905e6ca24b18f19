/** Converts between decimal text and the bytes that Java's `BigDecimal` uses: the unscaled integer in two's complement. */
import { DataError } from './errors.ts';

/** Throws a `DataError` if the text is no plain decimal number, or if digits would be lost. */
export function decimalToBytes(text: string, scale: number): Uint8Array {
  const unscaled = unscaledOf(text, scale);
  const magnitude = (unscaled < 0n ? ~unscaled : unscaled).toString(16);
  // The highest bit of the first byte is the sign.
  const hasRoom = magnitude.length % 2 === 1 || magnitude.charAt(0) < '8';
  const length = Math.ceil(magnitude.length / 2) + (hasRoom ? 0 : 1);
  const digits = unscaled < 0n ? BigInt.asUintN(length * 8, unscaled).toString(16) : magnitude;
  return Buffer.from(digits.padStart(length * 2, '0'), 'hex');
}

export function decimalFromBytes(bytes: Uint8Array, scale: number): string {
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x0${hex}`));
  if (scale <= 0) return (unscaled * 10n ** BigInt(-scale)).toString();
  const digits = (unscaled < 0n ? -unscaled : unscaled).toString().padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

function unscaledOf(text: string, scale: number): bigint {
  const [, sign = '', whole = '', fraction = ''] = /^([+-]?)(\d*)(?:\.(\d*))?$/.exec(text) ?? [];
  const digits = whole + fraction;
  if (digits === '') throw new DataError('A decimal must be digits with an optional sign and point.');
  const kept = Math.max(0, whole.length + scale);
  if (/[1-9]/.test(digits.slice(kept))) throw new DataError(`A decimal has more digits than its scale of ${scale}.`);
  return BigInt(`${sign}0${digits.slice(0, kept).padEnd(kept, '0')}`);
}
