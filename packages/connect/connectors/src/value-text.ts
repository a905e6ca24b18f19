/** Values of records as text, and JSON text as values. No digit of a 64-bit integer is lost in either direction. */
import { parseExactJson } from '@ottla/base';

/** Bytes become Base64. Decimals, `NaN` and infinities become strings. A map with other keys than text becomes pairs. */
export function jsonOf(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (typeof value === 'bigint') return value.toString();
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`;
  if (typeof value !== 'object') return JSON.stringify(value);
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`;
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(',')}]`;
  const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  if (entries.some(([name]) => typeof name !== 'string')) return jsonOf(entries);
  return `{${entries.map(([name, item]) => `${JSON.stringify(name)}:${jsonOf(item)}`).join(',')}}`;
}

/** Text and bytes stay as they are; other values become JSON. */
export function bytesOf(value: unknown): Buffer {
  if (value instanceof Uint8Array) return Buffer.from(value);
  return Buffer.from(typeof value === 'string' ? value : jsonOf(value));
}

/** Like `JSON.parse`, but an integer beyond 2^53 becomes a `bigint`. */
export function parseJson(text: string): unknown {
  return parseExactJson(text, (digits) => (/^-?\d{1,400}$/.test(digits) ? BigInt(digits) : Number(digits)));
}
