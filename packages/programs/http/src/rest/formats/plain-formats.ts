/** Keys and values without a schema, as JSON: in a format that the user names, or in the one that their bytes suggest. */
import { isUtf8 } from 'node:buffer';
import { messageOf } from '@ottla/base';
import { convertedBytesMax, convertedCharsPerByteMax } from '../../limits.ts';
import { bufferOf } from '../record-shape.ts';
import { dataJson } from './data-json.ts';
import { beginsWithContainer, messagePackJson } from './message-pack.ts';
import { floatJson, integerJson } from './numbers.ts';

export type PlainFormat = 'int' | 'uint' | 'float' | 'msgpack';

/** `format` is more exact than the one that was asked for: `int64`, not `int`. */
export type Converted = { readonly format: string } & ({ readonly json: string } | { readonly problem: string });

export function converted(bytes: Uint8Array, format: PlainFormat): Converted {
  if (format === 'msgpack') return attempt(format, 'MessagePack', bytes, () => messagePackJson(bytes));
  const convert = (): string => (format === 'float' ? floatJson(bytes) : integerJson(bytes, format === 'int'));
  const result = attempt(format, 'a number', bytes, convert);
  return 'json' in result ? { ...result, format: `${format}${bytes.length * 8}` } : result;
}

/** Guesses MessagePack, an integer or a float from the bytes. Undefined for text, and for bytes that suggest nothing. */
export function guessed(bytes: Uint8Array): Converted | undefined {
  const packed = beginsWithContainer(bytes) && !isUtf8(bytes) ? converted(bytes, 'msgpack') : undefined;
  if (packed !== undefined && 'json' in packed) return packed;
  if (bytes.length !== 4 && bytes.length !== 8) return undefined;
  if (isUtf8(bytes) && !bytes.some((byte) => byte < 9 || (byte > 13 && byte < 32))) return undefined;
  // Prefer a float of a plausible size. Read as an integer, its magnitude would be an unlikely 4.5e18 to 4.9e18.
  const size = bytes.length === 8 ? Math.abs(bufferOf(bytes).readDoubleBE()) : 0;
  return converted(bytes, size >= 1e-6 && size < 1e15 ? 'float' : 'int');
}

/** Converts the data that `read` decodes from a stream application's store to JSON. Undefined if `read` returns undefined. */
export function stored(bytes: Uint8Array, read: () => unknown): Converted | undefined {
  const result = attempt('streams', 'data of this stream application', bytes, () => {
    const data = read();
    return data === undefined ? '' : dataJson(data, 1024 + bytes.length * convertedCharsPerByteMax);
  });
  return 'json' in result && result.json === '' ? undefined : result;
}

function attempt(format: string, title: string, { length }: Uint8Array, convert: () => string): Converted {
  const failed = (reason: string): Converted => ({ format, problem: `it cannot be read as ${title}: ${reason}` });
  if (length > convertedBytesMax) return failed(`it has more than ${convertedBytesMax} bytes`);
  try {
    return { format, json: convert() };
  } catch (error) {
    return failed(messageOf(error).slice(0, 200));
  }
}
