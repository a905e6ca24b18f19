/** Decides the wider type of a column for `auto.migrate`. The new type holds each value of the old one, so a column never goes back. */
import { decimalSchema, type Schema } from '@ottla/connect';
import type { Column } from '../database.ts';
import { isInteger, itemOf, type Kind, kindOf } from './kinds.ts';
import { roundingOf } from './rounding.ts';

export interface Widening {
  /** The column gets the type of a new column for this schema. */
  readonly schema: Schema;
  /** Whether a value, as it is sent to the server, needs the wider type. Undefined if the field's type always needs it. */
  readonly isNeededBy: ((text: string) => boolean) | undefined;
}

const text: Schema = { type: 'string' };
const integerBits: Readonly<Record<string, number>> = { tiny: 8, small: 16, medium: 24, big: 64 };
/** Sources publish such columns as text in some modes, so only a value of another form shows that the type has changed. */
const textForms: Partial<Record<Kind, RegExp>> = {
  decimal: /^(-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?|nan)$/i,
  uuid: /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i,
};

/** MariaDB publishes JSON as text too. */
export const textForJson: Widening = { schema: text, isNeededBy: (one) => !isJson(one) };
/** MySQL's `TIME` is a duration of up to 838 hours in either direction, and PostgreSQL's is a time of day. */
const intervalForTime: Widening = {
  schema: { type: 'int64', name: 'io.debezium.time.MicroDuration' },
  isNeededBy: (one) => /^(-|\d{3}|2[5-9]|[3-9]\d|24.*[1-9])/.test(one),
};

/**
 * The wider types that a column may need, in the order in which they are tried. `isOfTable`: the field is a column in a change event.
 * In other records, text may mean a date or a number, and must not turn such a column into text.
 */
export function wideningsOf(field: Schema, column: Column, isOfTable: boolean): Widening[] {
  const stored = column.type?.schema;
  if (stored === undefined) return [];
  const to = kindOf(stored);
  if (field.type === 'array' && stored.type === 'array') {
    const item = { ...column, type: { schema: stored.items, decode: String } };
    return wideningsOf(
      itemOf(field),
      item,
      isOfTable && kindOf(itemOf(field)) !== 'bytes' && kindOf(stored.items) !== 'json',
    ).map(({ schema, isNeededBy }) => ({
      schema: { type: 'array', items: schema },
      isNeededBy: isNeededBy && ((list) => list.split('"').some((one, index) => index % 2 === 1 && isNeededBy(one))),
    }));
  }
  if (isOfTable && isBytesForText(field, column)) return [{ schema: { type: 'bytes' }, isNeededBy: undefined }];
  if (isOfTable && kindOf(field) === 'string' && to === 'json') return [textForJson];
  const { length } = column;
  if (length !== undefined)
    return [{ schema: text, isNeededBy: (one) => one.length > length && Array.from(one).length > length }];
  // Text holds both the old numbers and the new values.
  if (kindOf(field) === 'uuid' && isInteger(to)) return [{ schema: text, isNeededBy: undefined }];
  const wider = [...ofRange(field, column, stored), ...ofPrecision(field, column, stored)];
  if (kindOf(field) === 'time' && column.sqlType === 'time without time zone') return [intervalForTime, ...wider];
  if (kindOf(field) !== 'string' || !isOfTable || ['string', 'json', 'array'].includes(to)) return wider;
  const form = textForms[to];
  return [{ schema: text, isNeededBy: form && ((one) => !form.test(one)) }, ...wider];
}

/** PostgreSQL would store the bytes as hexadecimal text without an error, and so under another key. */
export function isBytesForText(field: Schema, { sqlType }: Column): boolean {
  return kindOf(field) === 'bytes' && /^((var)?char|bpchar|\w*text$)/.test(sqlType);
}

function isJson(candidate: string): boolean {
  try {
    JSON.parse(candidate);
    return true;
  } catch {
    // The parser has no other way to reject it.
    return false;
  }
}

/** For numbers that are too large. */
function ofRange(field: Schema, { sqlType }: Column, stored: Schema): Widening[] {
  const from = kindOf(field);
  const digits = Number(stored.parameters?.['connect.decimal.precision']) - Number(stored.parameters?.['scale']);
  if (!Number.isNaN(digits))
    return [{ schema: decimalFor(field, stored), isNeededBy: (one) => hasMoreWholeDigits(one, digits) }];
  const size = /^(tiny|small|medium|big|)int(eger)?\b/.exec(sqlType)?.[1];
  if (size === undefined) return [];
  const bits = integerBits[size] ?? 32;
  const isUnsigned = sqlType.includes('unsigned');
  const isOutside = (one: string): boolean =>
    /^-?\d+$/.test(one) &&
    (isUnsigned ? BigInt.asUintN(bits, BigInt(one)) : BigInt.asIntN(bits, BigInt(one))) !== BigInt(one);
  if (from === 'decimal' || from.startsWith('float'))
    return [{ schema: decimalFor(field, stored), isNeededBy: undefined }];
  // MySQL's tinyint is an int16 in events, so the schemas are compared, and not the bits.
  if (isInteger(from) && Number(from.slice(3)) > Number(stored.type.slice(3)))
    return [{ schema: { type: field.type } as Schema, isNeededBy: undefined }];
  return [{ schema: bits === 64 ? decimalFor(field, stored) : { type: 'int64' }, isNeededBy: isOutside }];
}

/** The digits are counted, because a double rounds twenty nines up to 10^20. */
function hasMoreWholeDigits(number: string, digits: number): boolean {
  const whole = /^-?(\d+)(\.\d*)?$/.exec(number)?.[1]?.replace(/^0+/, '');
  return whole === undefined || digits < 0 ? Math.abs(Number(number)) >= 10 ** digits : whole.length > digits;
}

/** For values that would be rounded. */
function ofPrecision(field: Schema, column: Column, stored: Schema): Widening[] {
  const isNeededBy = roundingOf(field, column)?.rounds;
  const to = kindOf(stored);
  if (isNeededBy === undefined) return [];
  if (to === 'date') return /imestamp$/.test(kindOf(field)) ? [{ schema: field, isNeededBy: undefined }] : [];
  if (column.secondDigits !== undefined) return column.secondDigits < 6 ? [{ schema: stored, isNeededBy }] : [];
  // A real prints 0.1 exactly, but a later widening would turn it into 0.10000000149011612.
  if (to === 'float32')
    return [{ schema: { type: 'float64' }, isNeededBy: kindOf(field) === 'float64' ? undefined : isNeededBy }];
  return to === 'float64' ? [] : [{ schema: decimalFor(field, stored), isNeededBy }];
}

/** As many digits as the server allows. PostgreSQL needs no scale, and MySQL allows 30. */
function decimalFor(field: Schema, stored: Schema): Schema {
  const scaleOf = (schema: Schema): number =>
    isInteger(kindOf(schema)) ? 0 : Number(schema.parameters?.['scale'] ?? 30);
  return decimalSchema(Math.max(0, scaleOf(field), scaleOf(stored)));
}
