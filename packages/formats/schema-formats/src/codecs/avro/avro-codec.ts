/** The codec for Avro's binary encoding. */
import type { AvroSchema } from '../../avro/types.ts';
import { ByteReader, written } from '../bytes.ts';
import { type Codec, fail } from '../codec.ts';
import { jsonTree } from '../exact-json.ts';
import { readOf } from './decode.ts';
import { writeOf } from './encode.ts';
import { jsonOfValue, valueOfJson } from './json.ts';

export function avroCodec({ root }: AvroSchema, reader: AvroSchema | undefined): Codec {
  const target = reader?.root ?? root;
  const write = writeOf(root);
  const read = readOf(root, target);
  const decode = (bytes: Uint8Array, start = 0): unknown => {
    // Confluent's serializers write a top-level `bytes` value without its length.
    const source =
      root.kind === 'bytes' ? new ByteReader(withLength(bytes.subarray(start)), 0) : new ByteReader(bytes, start);
    const value = read(source);
    return source.at === source.end ? value : fail(`${source.end - source.at} bytes follow the value`);
  };
  const encode = (value: unknown, prefix?: Uint8Array): Uint8Array => {
    if (root.kind !== 'bytes') return written(write, value, prefix);
    const source = new ByteReader(written(write, value, undefined), 0);
    return written((writer) => writer.raw(source.copy(Number(source.zigzag()))), undefined, prefix);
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
