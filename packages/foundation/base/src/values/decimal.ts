/** Decimal numbers as text, as unscaled integers, and in the two's complement that Java and Avro store. Nothing here rounds. */

/** `unscaled` × 10^-`scale`. */
export interface Decimal {
  readonly unscaled: bigint;
  readonly scale: number;
}

const notations = {
  /** As databases print it: `-12.30`, `.5`. */
  plain: /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?$/,
  /** As JavaScript prints a number: `-12.30`, `1e+21`. */
  scientific: /^([+-]?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,3}))?$/,
};

/** Undefined if the text is no number in this notation. */
export function parseDecimal(text: string, notation: 'plain' | 'scientific'): Decimal | undefined {
  const parts = notations[notation].exec(text);
  if (parts === null) return undefined;
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = parts;
  return { unscaled: BigInt(sign + whole + fraction), scale: fraction.length - Number(exponent) };
}

/** The text without an exponent, with `scale` digits behind the point. */
export function formatDecimal(unscaled: bigint, scale: number): string {
  if (scale <= 0) return String(scale === 0 ? unscaled : unscaled * 10n ** BigInt(-scale));
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** The unscaled value for another scale. Undefined if digits would be lost. */
export function rescaled({ unscaled, scale }: Decimal, wanted: number): bigint | undefined {
  if (scale === wanted) return unscaled;
  const factor = 10n ** BigInt(Math.abs(wanted - scale));
  if (wanted > scale) return unscaled * factor;
  return unscaled % factor === 0n ? unscaled / factor : undefined;
}

/** By decimal digits, because 19.99 / 0.01 is no integer in floating point. Nothing is a multiple of 0. */
export function isMultipleOf(value: Decimal, factor: Decimal): boolean {
  const units = rescaled(value, factor.scale);
  return units !== undefined && factor.unscaled !== 0n && units % factor.unscaled === 0n;
}

/** The hexadecimal digits of an integer in two's complement, in the fewest bytes that hold it, or in `bytesMin` if that is more. */
export function toTwosComplement(value: bigint, bytesMin = 1): string {
  const magnitude = (value < 0n ? ~value : value).toString(16);
  // The highest bit of the first byte is the sign.
  const hasRoom = magnitude.length % 2 === 1 || magnitude.charAt(0) < '8';
  const length = Math.max(bytesMin, Math.ceil(magnitude.length / 2) + (hasRoom ? 0 : 1));
  return (value < 0n ? BigInt.asUintN(length * 8, value).toString(16) : magnitude).padStart(length * 2, '0');
}

/** `hex` has two digits for each byte. Without a byte the integer is 0. */
export function fromTwosComplement(hex: string): bigint {
  return BigInt.asIntN(hex.length * 4, BigInt(`0x0${hex}`));
}
