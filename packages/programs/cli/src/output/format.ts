/** Writes records as text by a format such as `%t [%p] at %o: %k %s\n`, with the letters of kcat. */
import { printableJson } from '@ottla/base';
import { UsageError } from '../usage-error.ts';

export type Bytes = Uint8Array | null;

/** A record as `consume` receives it. */
export interface FormattedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The offset again, if the record was read by its key. */
  readonly position?: number;
  readonly lifeId?: string;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

/** Formats a record. The parts are written one after another, and values byte for byte. */
export type RecordFormat = (record: FormattedRecord) => Uint8Array;

const letters: Readonly<Record<string, (record: FormattedRecord) => string | Uint8Array>> = {
  t: (record) => record.topic,
  p: (record) => String(record.partition),
  o: (record) => String(record.offset),
  T: (record) => String(record.timestamp),
  D: (record) => new Date(record.timestamp).toISOString(),
  k: (record) => record.key ?? '',
  K: (record) => String(record.key?.length ?? -1),
  s: (record) => record.value ?? '',
  S: (record) => String(record.value?.length ?? -1),
  h: (record) => record.headers.map(({ key, value }) => `${key}=${value === null ? '' : textOf(value)}`).join(','),
  '%': () => '%',
};

/** The default format of `consume`: the value and a newline. */
export const defaultFormat = '%s\\n';

/** Compiles a format. An unknown letter is a usage error with a list of the known ones. */
export function recordFormat(text: string): RecordFormat {
  const pieces: (Uint8Array | ((record: FormattedRecord) => string | Uint8Array))[] = [];
  const pattern = /%(.)/gu;
  let from = 0;
  for (const match of text.matchAll(pattern)) {
    const letter = Object.hasOwn(letters, match[1] ?? '') ? letters[match[1] ?? ''] : undefined;
    if (letter === undefined) {
      throw new UsageError(
        `--format: ${match[0]} is unknown; there are %t topic, %p partition, %o offset, %T timestamp, %D date, %k key, %K key length, %s value, %S value length, %h headers, %% percent`,
      );
    }
    pieces.push(Buffer.from(unescapeText(text.slice(from, match.index)), 'utf8'), letter);
    from = match.index + match[0].length;
  }
  pieces.push(Buffer.from(unescapeText(text.slice(from)), 'utf8'));
  return (record) => Buffer.concat(pieces.map((piece) => bytesOf(typeof piece === 'function' ? piece(record) : piece)));
}

/** A record as one line of JSON. A key or value that `isJson` is embedded with all its digits. */
export function recordJson(record: FormattedRecord, isJson?: (bytes: Uint8Array) => boolean): string {
  const { topic, partition, offset, position, lifeId, timestamp } = record;
  const members = (object: object): string => JSON.stringify(object).slice(1, -1);
  const part = (name: string, bytes: Uint8Array | null): string =>
    bytes !== null && isJson?.(bytes) === true ? `"${name}":${textOf(bytes)}` : members(jsonField(name, bytes));
  const headers = record.headers.map(({ key, value }) => ({ key, ...jsonField('value', value) }));
  const location = members({ topic, partition, offset, position, lifeId, timestamp });
  return `${printableJson(`{${location},${part('key', record.key)},${part('value', record.value)},${members({ headers })}}`)}\n`;
}

/** Bytes as a JSON field: text if they are valid UTF-8, otherwise base64 with `…Encoding` as a second field. */
export function jsonField(name: string, bytes: Uint8Array | null): Record<string, string | null> {
  if (bytes === null) return { [name]: null };
  const text = textOf(bytes);
  if (Buffer.from(text, 'utf8').equals(bytes)) return { [name]: text };
  return { [name]: Buffer.from(bytes).toString('base64'), [`${name}Encoding`]: 'base64' };
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8');
}

function bytesOf(piece: string | Uint8Array): Uint8Array {
  return typeof piece === 'string' ? Buffer.from(piece, 'utf8') : piece;
}

/** Replaces the escape sequences `\n`, `\r`, `\t`, `\0`, `\\` and `\xHH`. */
export function unescapeText(text: string): string {
  const named: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '0': '\0', '\\': '\\' };
  return text.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/g, (whole, hex: string | undefined, letter: string | undefined) => {
    if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
    return letter === undefined ? whole : (named[letter] ?? whole);
  });
}
