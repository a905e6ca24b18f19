/** Reads a value as its codec would, before that codec is loaded. Unlike a general copy, this includes the results of getters and `toJSON`. */
import { AvroDocument } from '../avro/parse.ts';
import { schemaLengthMax } from '../limits.ts';
import type { SchemaType } from '../schema.ts';
import { encoderOf } from './avro/encode.ts';
import type { Codec } from './codec.ts';
import { WrittenJson } from './exact-json.ts';
import { copyMessage } from './protobuf/copy.ts';
import { outlineOf } from './protobuf/outline.ts';

/** Does what `codec.encode` would have done at the time of the copy. */
export type EncodeCopy = (codec: Codec, prefix?: Uint8Array) => Uint8Array;

/** Throws only for a value that the codec would refuse too. */
export type CopyToEncode = (value: unknown) => EncodeCopy;

/** An Avro or Protobuf schema must have no references. The result may be undefined for an invalid schema. */
export function copierFor(type: SchemaType, text: string, message?: string): CopyToEncode | undefined {
  if (type === 'JSON') return (value) => encoding(new WrittenJson(value));
  if (text.length > schemaLengthMax) return undefined;
  try {
    return type === 'AVRO' ? avroCopier(text) : protobufCopier(text, message);
  } catch {
    // `parseSchema` or `loadCodecs` reports the problem.
    return undefined;
  }
}

/** For a value that is already encoded, without a prefix. */
export function encodedCopy(bytes: Uint8Array): EncodeCopy {
  return (_codec, prefix) => (prefix === undefined ? bytes : Buffer.concat([prefix, bytes]));
}

function encoding(copy: unknown): EncodeCopy {
  return (codec, prefix) => codec.encode(copy, prefix);
}

function avroCopier(text: string): CopyToEncode {
  const encode = encoderOf(new AvroDocument(text, false).link(new Map()));
  return (value) => encodedCopy(encode(value));
}

function protobufCopier(text: string, message: string | undefined): CopyToEncode {
  const outline = outlineOf(text, message);
  return (value) => encoding(copyMessage(outline, value));
}
