/** The codec for Avro's binary encoding. */
import type { AvroSchema } from '../../avro/types.ts';
import { ByteReader, written } from '../bytes.ts';
import { type Codec, fail } from '../codec.ts';
import { jsonTree } from '../exact-json.ts';
import { readOf } from './decode.ts';
import { encoderOf } from './encode.ts';
import { jsonOfValue, valueOfJson } from './json.ts';

export function avroCodec({ root }: AvroSchema, reader: AvroSchema | undefined): Codec {
  const target = reader?.root ?? root;
  const encode = encoderOf(root);
  const read = readOf(root, target);
  const decode = (bytes: Uint8Array, start = 0): unknown => {
    // A top-level `bytes` value has no length.
    const source =
      root.kind === 'bytes' ? new ByteReader(withLength(bytes.subarray(start)), 0) : new ByteReader(bytes, start);
    const value = read(source);
    return source.at === source.end ? value : fail(`${source.end - source.at} bytes follow the value`);
  };
  return {
    encode,
    decode,
    encodeJson: (text, prefix) => encode(valueOfJson(root, jsonTree(text)), prefix),
    decodeJson: (bytes, start) => jsonOfValue(target, decode(bytes, start)),
    validate: (bytes, start) => void decode(bytes, start),
  };
}

const withLength = (bytes: Uint8Array): Uint8Array => written((writer) => writer.sized(bytes, 2), undefined, undefined);
