/** Lists the messages of a text or a descriptor without the Protobuf library. It does not validate them. */
import { parseProto } from '../../protobuf/parse.ts';
import { descriptorBytesIn, type FieldNode, isSet, joined, jsonNameOf, type Scope } from '../../protobuf/syntax.ts';
import { RawMessage } from './wire.ts';

/** For a message, the JSON name and the written type of each field. For the entry of a map, the written type of its value. */
export type Members = readonly (readonly [name: string, type: string])[] | string;

export type DeclaredMessage = readonly [fullName: string, members: Members];

export interface DeclaredMessages {
  readonly packageName: string;
  /** The first one is the default message of the file. */
  readonly messages: readonly DeclaredMessage[];
}

const mapValueNumber = 2;

/** May throw for an invalid schema. */
export function declaredMessagesOf(text: string): DeclaredMessages {
  const bytes = descriptorBytesIn(text);
  if (bytes !== undefined) return ofDescriptor(bytes);
  const tree = parseProto(text);
  const packageName = tree.package ?? '';
  return { packageName, messages: [...inScope(tree, [], packageName)] };
}

function* inScope(node: Scope, fields: readonly FieldNode[], scope: string): Generator<DeclaredMessage> {
  const typeOf = ({ name, type, mapKey }: FieldNode): string => (mapKey === undefined ? type.text : `entry of ${name}`);
  const groups = [...fields, ...node.extends.flatMap((extend) => extend.fields)].flatMap(({ group }) => group ?? []);
  for (const field of fields) if (field.mapKey !== undefined) yield [joined(scope, typeOf(field)), field.type.text];
  for (const message of [...node.messages, ...groups]) {
    const name = joined(scope, message.name);
    const members: Members = isSet(message.options, 'map_entry')
      ? (message.fields.find(({ number }) => number === mapValueNumber)?.type.text ?? '')
      : message.fields.map((field) => [field.jsonName ?? jsonNameOf(field.name), typeOf(field)]);
    yield [name, members];
    yield* inScope(message, message.fields, name);
  }
}

/** The field numbers of `descriptor.proto`. */
const inFile = { package: 2, messageType: 4, extension: 7 };
const inMessage = { name: 1, field: 2, nestedType: 3, options: 7 };
const inField = { name: 1, number: 3, type: 5, typeName: 6, jsonName: 10 };
const mapEntryOption = 7;
const groupType = 10;

function ofDescriptor(bytes: Uint8Array): DeclaredMessages {
  const file = new RawMessage(bytes);
  const packageName = file.text(inFile.package) ?? '';
  const groups = file.messages(inFile.extension).filter((field) => field.integer(inField.type) === groupType);
  const groupNames = new Set(groups.map((field) => field.text(inField.typeName)?.split('.').at(-1)));
  // The stored text has these groups after the messages.
  const rankOf = (message: RawMessage): number => Number(groupNames.has(message.text(inMessage.name)));
  const messages = file.messages(inFile.messageType).sort((a, b) => rankOf(a) - rankOf(b));
  return { packageName, messages: [...inDescriptor(messages, packageName)] };
}

function* inDescriptor(messages: readonly RawMessage[], scope: string): Generator<DeclaredMessage> {
  for (const message of messages) {
    const name = joined(scope, message.text(inMessage.name) ?? '');
    const fields = message.messages(inMessage.field);
    const members: Members = message
      .messages(inMessage.options)
      .some((options) => options.integer(mapEntryOption) === 1)
      ? (fields.find((field) => field.integer(inField.number) === mapValueNumber)?.text(inField.typeName) ?? '')
      : fields.map((field) => [
          field.text(inField.jsonName) ?? jsonNameOf(field.text(inField.name) ?? ''),
          field.text(inField.typeName) ?? '',
        ]);
    yield [name, members];
    yield* inDescriptor(message.messages(inMessage.nestedType), name);
  }
}
