/** Detects values that a column would round. Databases do that without an error, which would hide a source column that became wider. */
import type { Schema } from '@ottla/connect';
import type { Column } from '../database.ts';
import { isInteger, itemOf, type Kind, kindOf } from './kinds.ts';

export interface Rounding {
  /** Whether the column would round this value, given as the text that is sent to the server. */
  readonly rounds: (text: string) => boolean;
  /** Whether it is refused even with `accept.rounding`. Text and floats declare no precision, so their user may want them rounded. */
  readonly isRefused: boolean;
  /** For a value that is rounded: whether it is written without `accept.rounding`, as 0.30000000000000004 is in a column of cents. */
  readonly isNegligible?: (text: string) => boolean;
}

/** The digits of a float beyond these are noise of its binary form. */
const floatDigits: Partial<Record<Kind, number>> = { float32: 7, float64: 15, number: 15 };

/** Undefined if the column rounds no value of the field. */
export function roundingOf(field: Schema, column: Column): Rounding | undefined {
  if (column.type === undefined) return undefined;
  const rounding = roundingOfItem(itemOf(field), itemOf(column.type.schema), column);
  if (rounding === undefined || field.type !== 'array') return rounding;
  const { rounds, isNegligible = () => false } = rounding;
  return {
    ...rounding,
    rounds: (text) => text.split('"').some(rounds),
    isNegligible: (text) => text.split('"').filter(rounds).every(isNegligible),
  };
}

function roundingOfItem(field: Schema, stored: Schema, { sqlType, secondDigits }: Column): Rounding | undefined {
  const from = kindOf(field);
  const to = kindOf(stored);
  if (to === 'date')
    return from === 'date'
      ? undefined
      : { rounds: (text) => /\d[ T][0:.]*[1-9]/.test(text), isRefused: from !== 'string' };
  if (secondDigits !== undefined) {
    const pattern = new RegExp(`\\.\\d{${secondDigits}}0*[1-9]`);
    // No column has more than microseconds, so a refusal could not be mended.
    const isWidest = secondDigits >= 6;
    return {
      rounds: (text) => pattern.test(text),
      isRefused: from !== 'string' && !isWidest,
      isNegligible: () => isWidest,
    };
  }
  // MySQL has floats with a fixed number of decimals.
  const scale = isInteger(to)
    ? 0
    : Number(stored.parameters?.['scale'] ?? /^(?:float|double)\(\d+,(\d+)/.exec(sqlType)?.[1]);
  if (Number.isNaN(scale)) return roundingOfFloat(from, to);
  if ((isInteger(from) ? 0 : Number(field.parameters?.['scale'])) <= scale) return undefined;
  return {
    rounds: (text) => hasMoreDecimals(text, scale),
    isRefused: isInteger(to) ? from !== 'string' : from === 'decimal' && to === 'decimal',
    isNegligible: (text) => {
      const digits = floatDigits[from];
      return digits !== undefined && !hasMoreDecimals(Number(text).toPrecision(digits), scale);
    },
  };
}

function roundingOfFloat(from: Kind, to: Kind): Rounding | undefined {
  if (to === 'float32' && from !== 'float32')
    return { rounds: (text) => !fitsFloat(Number(text)), isRefused: from === 'float64' };
  if (to !== 'float64' || !['int64', 'decimal', 'string'].includes(from)) return undefined;
  return { rounds: (text) => text.length > 15 && digitsOf(text) !== digitsOf(String(Number(text))), isRefused: false };
}

/** Zeros at the end do not count. A negative scale rounds to tens or hundreds. */
function hasMoreDecimals(text: string, scale: number): boolean {
  const [, whole = '', fraction = '', exponent = '0'] = /^[+-]?(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
  return /[1-9]/.test((whole + fraction).slice(Math.max(0, whole.length + Number(exponent) + scale)));
}

function digitsOf(text: string): string {
  return /[1-9](\d*[1-9])?/.exec(text.replace(/e.*|\./gi, ''))?.[0] ?? '';
}

/** Whether a 32-bit float column returns the same number. 0.1 fits: it is not exact, but is printed as 0.1 again. */
function fitsFloat(value: number): boolean {
  const float = Math.fround(value);
  return Object.is(float, value) || [6, 7, 8, 9].some((digits) => Number(float.toPrecision(digits)) === value);
}
