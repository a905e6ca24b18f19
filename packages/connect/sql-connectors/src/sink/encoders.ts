/** Encodes a field for its column, and reports values that the database would silently round or that need a wider column. */
import { numberTextSchema, type Schema } from '@ottla/connect';
import type { Column, Encode } from '../database.ts';
import { Zone } from '../values/zones.ts';
import { isInteger, kindOf } from './kinds.ts';
import { roundingOf } from './rounding.ts';
import type { Widening } from './widening.ts';
import type { Writer } from './writer.ts';

/** Thrown for a value that can be written only after its column is widened. */
export class NarrowColumn extends Error {
  readonly column: Column;
  readonly wider: Schema;

  constructor(column: Column, wider: Schema) {
    super(`The column ${column.name} (${column.sqlType}) is too narrow.`);
    this.column = column;
    this.wider = wider;
  }
}

interface EncoderParts {
  readonly writer: Pick<Writer, 'encoderOf'>;
  readonly timeZone: string;
  readonly widenings: readonly Widening[];
  readonly acceptsRounding: boolean;
  /** Called for the first value that is rounded and written. */
  readonly rounded: () => void;
}

/** The returned encoder throws a `NarrowColumn`, or a `RangeError` for a value that must not be rounded. */
export function checkedEncoderOf(schema: Schema, column: Column, parts: EncoderParts): Encode {
  const { widenings } = parts;
  if (schema.name === numberTextSchema.name && holdsNumbers(column))
    return () => {
      throw new RangeError(
        `The column ${column.name} (${column.sqlType}) would store keys such as 1e3 and 1000 as one. Make it a text column. If the keys are meant as numbers, set key.converter to string, and add a cast transform with part: key and spec: float64.`,
      );
    };
  const inUtc = parts.writer.encoderOf(schema, column);
  const zone = kindOf(schema) === 'timestamp' && Zone.concerns(column) ? Zone.of(parts.timeZone) : undefined;
  const encode: Encode = zone === undefined ? inUtc : (value) => zone.toLocal(String(inUtc(value)));
  const rounding = roundingOf(schema, column);
  const hasNanos = schema.name?.startsWith('io.debezium.time.Nano') === true;
  if (rounding === undefined && widenings.length === 0 && !hasNanos) return encode;
  const factor = widenings.length === 0 && kindOf(schema) === 'number' ? unitsPerOneOf(column) : Number.NaN;
  let hasRounded = false;
  return (value) => {
    // Most numbers of JSON need no check of their digits.
    if (typeof value === 'number' && Math.round(value * factor) / factor === value) return `${value}`;
    const raw = encode(value);
    if (typeof raw === 'object') {
      const [first] = widenings;
      if (first?.schema.type === 'bytes') throw new NarrowColumn(column, first.schema);
      return raw;
    }
    const text = String(raw);
    for (const { schema: wider, isNeededBy } of widenings)
      if (isNeededBy?.(text) ?? true) throw new NarrowColumn(column, wider);
    const isRounded = rounding?.rounds(text) === true;
    if (isRounded && rounding.isRefused)
      throw new RangeError(
        `The column ${column.name} (${column.sqlType}) would round it. Widen the column and restart the task, or set auto.migrate to true.`,
      );
    if (isRounded && !parts.acceptsRounding && rounding.isNegligible?.(text) !== true)
      throw new RangeError(
        `The column ${column.name} (${column.sqlType}) would round it. Widen the column and restart the task, or set accept.rounding to true.`,
      );
    if (hasRounded) return raw;
    hasRounded = isRounded || (hasNanos && BigInt(value as bigint | number) % 1_000n !== 0n);
    if (hasRounded) parts.rounded();
    return raw;
  };
}

function holdsNumbers({ type }: Column): boolean {
  return type !== undefined && /^(int|float|decimal)/.test(kindOf(type.schema));
}

/** 100 for a column of cents. NaN unless the column has integers or decimals. MySQL reads the text "0" as the year 2000. */
function unitsPerOneOf({ type }: Column): number {
  if (type === undefined) return Number.NaN;
  return isInteger(kindOf(type.schema)) && type.schema.name === undefined
    ? 1
    : 10 ** Number(type.schema.parameters?.['scale']);
}
