/** The forms in which writes take headers, and reads give them. */
import { entriesOf } from './arguments.ts';

/** The value of a header in a write. Strings are encoded as UTF-8. */
export type HeaderValue = string | Uint8Array | null;

/** Headers as an object, a `Map`, or a list of `[name, value]` pairs if a name repeats. Strings are encoded as UTF-8. */
export type HeadersInput =
  | Readonly<Record<string, string | Uint8Array | null>>
  | ReadonlyMap<string, string | Uint8Array | null>
  | readonly (readonly [name: string, value: string | Uint8Array | null])[];

/** The headers that every write accepts: a `HeadersInput`, or a list that also has the `{ key, value }` headers of a record that was read. */
export type AnyHeaders =
  | HeadersInput
  | readonly (
      | readonly [name: string, value: string | Uint8Array | null]
      | { readonly key: string; readonly value: string | Uint8Array | null }
    )[];

/** Keeps a byte order mark, so that the text is what was sent. */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * The last header with this name, decoded as UTF-8. Undefined if the record has no such header, or if its value is null.
 *
 * @example
 * await consumer.run({ eachRecord: (record) => console.log(headerText(record, 'source')) });
 */
export function headerText(record: { readonly headers?: AnyHeaders | undefined }, name: string): string | undefined {
  const value = headerPairs(record.headers ?? []).findLast((pair) => pair?.[0] === name)?.[1];
  if (value === undefined || value === null) return undefined;
  return typeof value === 'string' ? value : decoder.decode(value);
}

/** Headers of any form as pairs, with undefined for an entry that has no name. The values are not checked. */
export function headerPairs(headers: AnyHeaders): (readonly [string, HeaderValue] | undefined)[] {
  return entriesOf(headers as Record<string, unknown>).map(pairOf);
}

function pairOf(entry: unknown): readonly [string, HeaderValue] | undefined {
  if (Array.isArray(entry)) return typeof entry[0] === 'string' ? (entry as [string, HeaderValue]) : undefined;
  const { key, value, valueEncoding } = Object(entry) as { key?: unknown; value: HeaderValue; valueEncoding?: unknown };
  if (typeof key !== 'string') return undefined;
  // The REST API and `ottla/browser` give bytes that are not UTF-8 in this form.
  return [key, valueEncoding === 'base64' && typeof value === 'string' ? Buffer.from(value, 'base64') : value];
}
