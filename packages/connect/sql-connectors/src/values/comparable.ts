/** A text that is equal for equal values, whether an integer is a number or a bigint, and whatever holds the bytes. */
export function comparableOf(value: unknown): string | null {
  if (value === null || value === undefined) return null;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value !== 'object') return `${value as string | number | bigint | boolean}`;
  return JSON.stringify(Object.values(value).map(comparableOf));
}
