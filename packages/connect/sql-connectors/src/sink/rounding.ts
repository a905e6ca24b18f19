/** Databases round a value to the type of its column without an error. That would hide a source column that has become wider. */
import type { Schema } from '@ottla/connect';
import { type Column, type Encode } from '../database.ts';
import { kindOf } from './kinds.ts';

/** An encoder that throws if the column would round the value. */
export function withoutRounding(encode: Encode, schema: Schema, { name, sqlType, type }: Column): Encode {
  const isRounded = type && testOf(schema, type.schema);
  if (isRounded === undefined) return encode;
  const takesIntegers = kindOf(schema) === 'number';
  return (value) => {
    const raw = encode(value);
    if (takesIntegers && Number.isInteger(value)) return raw;
    if (typeof raw === 'object' || !isRounded(String(raw))) return raw;
    throw new RangeError(`The column ${name} (${sqlType}) would round it. Widen the column, and restart the task.`);
  };
}

/** Undefined if the column rounds no value of the field. */
function testOf(field: Schema, column: Schema): ((text: string) => boolean) | undefined {
  const [from, to] = [kindOf(field), kindOf(column)];
  if (to === 'date' && (from === 'timestamp' || from === 'zonedTimestamp'))
    return (text) => /\d[ T][0:.]*[1-9]/.test(text);
  if (to === 'float32' && from === 'float64') return (text) => !fitsFloat(Number(text));
  if (to.startsWith('int') && to !== 'interval' && /^(number|float\d+|decimal)$/.test(from))
    return (text) => /\.0*[1-9]\d*$|e-/.test(text);
  const scale = Number(column.parameters?.['scale']);
  if (to !== 'decimal' || from !== 'decimal' || !(scale >= 0) || Number(field.parameters?.['scale']) <= scale)
    return undefined;
  const pattern = new RegExp(`\\.\\d{${scale}}0*[1-9]`);
  return (text) => pattern.test(text);
}

/** 0.1 fits, because the column gives it back so. */
function fitsFloat(value: number): boolean {
  const float = Math.fround(value);
  return Object.is(float, value) || [6, 7, 8, 9].some((digits) => Number(float.toPrecision(digits)) === value);
}
