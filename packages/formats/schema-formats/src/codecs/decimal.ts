/** Decimal numbers as text and as unscaled integers. Nothing here rounds. */
import { mismatch } from './codec.ts';
import { digitsMax } from './limits.ts';

/** `unscaled` × 10^-`scale`. */
export interface Decimal {
  readonly unscaled: bigint;
  readonly scale: number;
}

/** From a string such as `-12.30`, a bigint, or the digits that a number prints. */
export function decimalOf(value: unknown): Decimal {
  const text = typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint' ? String(value) : '';
  const parts = text.length > 2 * digitsMax ? null : /^([+-]?\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,3}))?$/.exec(text);
  if (parts === null) return mismatch(value, 'a decimal such as "12.30"');
  const [, whole = '', fraction = '', exponent = '0'] = parts;
  return { unscaled: BigInt(whole + fraction), scale: fraction.length - Number(exponent) };
}

/** The unscaled value for another scale. Undefined if digits would be lost. */
export function rescaled({ unscaled, scale }: Decimal, wanted: number): bigint | undefined {
  if (scale === wanted) return unscaled;
  const factor = 10n ** BigInt(Math.abs(wanted - scale));
  if (wanted > scale) return unscaled * factor;
  return unscaled % factor === 0n ? unscaled / factor : undefined;
}

export function decimalText(unscaled: bigint, scale: number): string {
  if (scale === 0) return String(unscaled);
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}
