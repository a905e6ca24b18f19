/** Values of records as text, and JSON text as values. No digit of a 64-bit integer is lost in either direction. */
import { setField } from '@ottla/connect';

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
  const rounded: unknown = JSON.parse(text);
  if (!/\d{16}/.test(text)) return rounded;
  const quoted = text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
    /^-?\d{16,400}$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token,
  );
  return withIntegers(rounded, JSON.parse(quoted));
}

/** Both values have the same shape, except that `quoted` has the large integers as strings. */
function withIntegers(rounded: unknown, quoted: unknown): unknown {
  if (typeof rounded === 'number' && typeof quoted === 'string') return BigInt(quoted);
  if (typeof rounded !== 'object' || rounded === null) return rounded;
  const fields = rounded as Record<string, unknown>;
  for (const [name, item] of Object.entries(quoted as object)) setField(fields, name, withIntegers(fields[name], item));
  return fields;
}
