/**
 * Reads a value as its codec would, before that codec is loaded, so that the application can go on to change the value. Unlike a general
 * copy, this gets the results of getters and `toJSON`.
 *
 * Avro is encoded at once, and JSON is turned into text that is validated later. A Protobuf message is only copied, because its encoder
 * needs a library that is imported asynchronously.
 */
import { AvroDocument } from '../avro/parse.ts';
import { schemaLengthMax } from '../limits.ts';
import type { SchemaType } from '../schema.ts';
import { encoderOf } from './avro/encode.ts';
import type { Codec } from './codec.ts';
import { WrittenJson } from './exact-json.ts';
import { copyMessage } from './protobuf/copy.ts';
import { parseOutline } from './protobuf/outline.ts';

/** Returns what `codec.encode` would have returned when the value was read. */
type FinishEncoding = (codec: Codec, prefix?: Uint8Array) => Uint8Array;

/** Throws only for a value that the codec would reject too. */
export type EarlyEncoder = (value: unknown) => FinishEncoding;

/** An Avro or Protobuf schema must have no references. Returns undefined if the text cannot be parsed. */
export function createEarlyEncoder(type: SchemaType, text: string, message?: string): EarlyEncoder | undefined {
  if (type === 'JSON') return (value) => finishWithCopy(new WrittenJson(value));
  if (text.length > schemaLengthMax) return undefined;
  try {
    if (type === 'AVRO') {
      const encode = encoderOf(new AvroDocument(text, false).link(new Map()));
      return (value) => finishWithBytes(encode(value));
    }
    const outline = parseOutline(text, message);
    return (value) => finishWithCopy(copyMessage(outline, value));
  } catch {
    // `parseSchema` or `loadCodecs` reports an invalid schema.
    return undefined;
  }
}

/** For a value that is already encoded, without a prefix. */
export function finishWithBytes(bytes: Uint8Array): FinishEncoding {
  return (_codec, prefix) => (prefix === undefined ? bytes : Buffer.concat([prefix, bytes]));
}

function finishWithCopy(copy: unknown): FinishEncoding {
  return (codec, prefix) => codec.encode(copy, prefix);
}
