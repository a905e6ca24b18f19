/** The values of records, as sources and sinks both read them. */

/** A text that is equal for equal values, whether an integer is a number or a bigint, and whatever holds the bytes. */
export function comparableOf(value: unknown): string | null {
  if (value === null || value === undefined) return null;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value !== 'object') return `${value as string | number | bigint | boolean}`;
  return JSON.stringify(Object.values(value).map(comparableOf));
}

/**
 * Marks a tombstone whose row still exists under another key, because the table's primary key has changed. Its value is `unmapped` if the
 * old record lacks a column of the new key, and otherwise `true`.
 */
export const formerKeyHeader = '__ottla.formerkey';
/** The tombstone of an unmapped key has no `source`, so headers with this prefix have the fields that name its table. */
export const sourceHeaderPrefix = '__ottla.source.';
