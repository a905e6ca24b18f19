/** The codec for one message of a Protobuf file. Its JSON is Protobuf's standard mapping. */
import {
  type DescMessage,
  fromBinary,
  fromJson,
  type JsonValue,
  type Message,
  toBinary,
  toJsonString,
} from '@bufbuild/protobuf';
import { reflect } from '@bufbuild/protobuf/reflect';
import { messageOf } from '@ottla/base';
import { attempt } from '../../attempt.ts';
import { localNameOf, type ProtobufSchema } from '../../protobuf/types.ts';
import { ByteReader, type Write, written } from '../bytes.ts';
import { type Codec, fail, shortened } from '../codec.ts';
import { jsonTree, plainOf } from '../exact-json.ts';
import { valueDepthMax } from '../limits.ts';
import { readMessage } from './decode.ts';
import { writeMessage } from './encode.ts';
import { shownJson } from './shown-json.ts';

export function protobufCodec(
  schema: ProtobufSchema,
  indexes: readonly number[],
  reader: ProtobufSchema | undefined,
): Codec {
  const message = messageAt(schema, indexes);
  const target = reader === undefined ? message : messageAt(reader, indexesOf(reader, localNameOf(message)));
  const write: Write = (writer, value) => writeMessage(writer, message, value);
  const decode = (bytes: Uint8Array, start = 0): unknown => readMessage(new ByteReader(bytes, start), target);
  return {
    encode: (value, prefix) => written(write, value, prefix),
    decode,
    validate: (bytes, start) => void decode(bytes, start),
    encodeJson: (text, prefix) => {
      const json = plainOf(jsonTree(text), String) as JsonValue;
      const bytes = refusing(() => toBinary(message, fromJson(message, json, { registry: schema.registry })));
      return written((writer) => writer.raw(bytes), undefined, prefix);
    },
    decodeJson: (bytes, start) => {
      // Decode with our own reader first, because the library does not enforce our limits.
      const value = decode(bytes, start);
      const { registry } = reader ?? schema;
      const parse = (binary: Uint8Array): Message => fromBinary(target, binary, { recursionLimit: 2 * valueDepthMax });
      // The library does not skip a field of another wire type, so it gets the message without it.
      const parsed =
        attempt(() => parse(bytes.subarray(start))) ??
        refusing(() => parse(written((writer) => writeMessage(writer, target, value), undefined, undefined)));
      return (
        attempt(() => toJsonString(target, parsed, { registry, alwaysEmitImplicit: true })) ??
        refusing(() => JSON.stringify(shownJson(reflect(target, parsed), registry)))
      );
    },
  };
}

function refusing<Result>(convert: () => Result): Result {
  try {
    return convert();
  } catch (thrown) {
    return fail(shortened(messageOf(thrown), 300));
  }
}

/**
 * The message at these indexes. Python and Go clients count map entries among the nested messages, and Java does not. So each index is
 * first tried with the entries counted, and without them if that selects an entry.
 */
function messageAt({ file }: ProtobufSchema, indexes: readonly number[]): DescMessage {
  let message: DescMessage | undefined;
  for (const index of indexes) {
    const proto = (message?.proto.nestedType ?? file.proto.messageType)[index];
    const messages: readonly DescMessage[] = message?.nestedMessages ?? file.messages;
    message = messages.find(({ name }) => name === proto?.name) ?? messages[index];
    if (message === undefined) break;
  }
  return message ?? fail(`the schema has no message with the indexes [${indexes.join(', ')}]`);
}

/** The indexes of a message, whose name may lack the package. */
export function indexesOf({ file }: ProtobufSchema, name: string): number[] {
  const all = (messages: readonly DescMessage[]): DescMessage[] =>
    messages.flatMap((one) => [one, ...all(one.nestedMessages)]);
  const messages = all(file.messages);
  const found =
    messages.find((one) => one.typeName === name) ??
    messages.find((one) => localNameOf(one) === name) ??
    fail(
      `the schema has no message ${name}; it has ${shortened(messages.map(({ typeName }) => typeName).join(', '), 200)}`,
    );
  const indexes: number[] = [];
  for (let one: DescMessage | undefined = found; one !== undefined; one = one.parent)
    indexes.unshift((one.parent?.proto.nestedType ?? file.proto.messageType).indexOf(one.proto));
  return indexes;
}

export const messageNameAt = (schema: ProtobufSchema, indexes: readonly number[]): string =>
  messageAt(schema, indexes).typeName;
