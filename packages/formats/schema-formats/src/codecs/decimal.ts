/** The values that a codec takes as decimal numbers. */
import { type Decimal, parseDecimal } from '@ottla/base';
import { mismatch } from './codec.ts';
import { digitsMax } from './limits.ts';

/** From a string such as `-12.30`, a bigint, or the digits that a number prints. */
export function decimalOf(value: unknown): Decimal {
  const text = typeof value === 'string' || typeof value === 'number' || typeof value === 'bigint' ? String(value) : '';
  const decimal = text.length > 2 * digitsMax ? undefined : parseDecimal(text, 'scientific');
  return decimal ?? mismatch(value, 'a decimal such as "12.30"');
}
