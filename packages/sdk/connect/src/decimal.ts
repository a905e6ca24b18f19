/** Converts between decimal text and the bytes that Java's `BigDecimal` uses: the unscaled integer in two's complement. */

import { formatDecimal, fromTwosComplement, parseDecimal, rescaled, toTwosComplement } from '@ottla/base';
import { DataError } from './errors.ts';

/**
 * Encodes a decimal as bytes. Throws a `DataError` if the text is not a plain decimal number, or if digits would be
 * lost.
 */
export function decimalToBytes(text: string, scale: number): Uint8Array {
  const decimal = parseDecimal(text, 'plain');
  if (decimal === undefined) throw new DataError('A decimal must be digits with an optional sign and point.');
  const unscaled = rescaled(decimal, scale);
  if (unscaled === undefined) throw new DataError(`A decimal has more digits than its scale of ${scale}.`);
  return Buffer.from(toTwosComplement(unscaled), 'hex');
}

/** Decodes the bytes of a decimal that has this scale. */
export function decimalFromBytes(bytes: Uint8Array, scale: number): string {
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
  return formatDecimal(fromTwosComplement(hex), scale);
}
