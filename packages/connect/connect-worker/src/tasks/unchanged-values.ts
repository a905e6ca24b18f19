/** An update in PostgreSQL omits a large value that it did not change. The event then has Debezium's mark in that column. */
import type { Struct } from '@ottla/connect';

const mark = '__debezium_unavailable_value';
const markBytes = Buffer.from(mark);

/** The mark as text, and as bytes in hexadecimal and in Base64. */
export const unchangedMarks: readonly unknown[] = [mark, markBytes.toString('hex'), markBytes.toString('base64')];

export function isUpdate(value: unknown): value is Struct {
  return (value as Struct | null | undefined)?.['op'] === 'u';
}

/** The first column with the mark, if the value is the event of an update. */
export function unchangedColumnOf(value: unknown): string | undefined {
  const after = isUpdate(value) ? value['after'] : undefined;
  if (typeof after !== 'object' || after === null) return undefined;
  return Object.keys(after).find((column) => isMark((after as Struct)[column]));
}

function isMark(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 1 && isMark(value[0]);
  return value instanceof Uint8Array ? markBytes.equals(value) : unchangedMarks.includes(value);
}
