/** Values as cells that a spreadsheet does not run as formulas. */
import { logicalNames, type Schema } from '@ottla/connect';
import { jsonOf } from '../value-text.ts';

/** Also with full-width signs. */
const formula = /^[\t\r\n]|^\s*[=+\-@\uff1d\uff0b\uff0d\uff20]/;
/** `-12.30` and `+49 30 123` begin like formulas, but cannot compute or call anything. */
const signedDigits = /^[+-](\d[\d .,]*(e[+-]?\d+)?)?$/i;
/** Numbers that would lose leading zeros, digits or their exponent. */
const reformatted = /^\s*(0\d+|\d{16,}|\d+(\.\d+)?e[+-]?\d+)\s*$/i;

const dayMs = 86_400_000;

/** The function for `csv.protect.text`. Other programs read the apostrophe as a part of the value, so by default only formulas get one. */
export function protectionOf(setting: boolean | undefined): (text: string) => string {
  if (setting === false) return (text) => text;
  if (setting === true) return (text) => (formula.test(text) || reformatted.test(text) ? `'${text}` : text);
  return (text) => (formula.test(text) && !signedDigits.test(text) ? `'${text}` : text);
}

/** `protect` is applied to text only, so that -5 stays a number. Dates and times are written as in ISO 8601. */
export function cellOf(value: unknown, schema: Schema | undefined, protect: (text: string) => string): string {
  if (value === null || value === undefined) return '';
  if (typeof value === 'string')
    return schema?.name === logicalNames.decimal && /^-?[\d.]+$/.test(value) ? value : protect(value);
  if (value instanceof Uint8Array) return protect(Buffer.from(value).toString('base64'));
  if (typeof value !== 'number' && typeof value !== 'bigint') return jsonOf(value);
  return timeOf(Number(value), schema?.name) ?? String(value);
}

function timeOf(value: number, name: string | undefined): string | undefined {
  if (name !== logicalNames.date && name !== logicalNames.time && name !== logicalNames.timestamp) return undefined;
  const date = new Date(name === logicalNames.date ? value * dayMs : value);
  if (Number.isNaN(date.getTime())) return undefined;
  const text = date.toISOString();
  if (name === logicalNames.timestamp) return text;
  return name === logicalNames.date ? text.slice(0, -14) : text.slice(-13, -1);
}
