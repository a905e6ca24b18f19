/**
 * Finds the properties that the encoder reads from a message, in the text of a `.proto` file. Descriptors have the same facts, but they
 * need the Protobuf library. That is imported asynchronously, and a program may send a value right after it has declared the schema.
 */
import { builtInMessages } from '../../generated/built-in-messages.ts';
import { parseProto } from '../../protobuf/parse.ts';
import { type FieldNode, isSet, joined, jsonNameOf, namesFor, type Scope } from '../../protobuf/syntax.ts';
import { fail } from '../codec.ts';

/** A message or a map. Scalars and enums have no outline. */
export interface Outline {
  readonly isMap: boolean;
  /** By their JSON names. A map has only `value`. */
  readonly fields: Map<string, Outline | undefined>;
}

/** For a message, the JSON name and the type of each field. For the entry of a map, the type of its value. Types are as written. */
type Members = readonly (readonly [name: string, type: string])[] | string;

const mapValueNumber = 2;

/** `message` may lack the package; default: the first one. It does not validate the schema, but may throw for an invalid one. */
export function parseOutline(text: string, message: string | undefined): Outline {
  const tree = parseProto(text);
  const packageName = tree.package ?? '';
  const messages = [...declaredMessages(tree, [], packageName)];
  const declared = new Map<string, Members>([...builtInMessages, ...messages]);
  const outlines = new Map<string | undefined, Outline>(
    [...declared].map(([name, members]) => [name, { isMap: typeof members === 'string', fields: new Map() }]),
  );
  for (const [scope, members] of declared)
    for (const [name, type] of typeof members === 'string' ? [['value', members] as const] : members) {
      const fullName = [...namesFor(type, scope)].find((one) => declared.has(one));
      outlines.get(scope)?.fields.set(name, outlines.get(fullName));
    }
  const own = messages.map(([name]) => name);
  const root =
    message === undefined ? own[0] : [message, joined(packageName, message)].find((name) => own.includes(name));
  return outlines.get(root) ?? fail('the schema has no such message');
}

/** The messages, groups and map entries in a file or message, at any depth. `fields` are those of the message itself. */
function* declaredMessages(
  node: Scope,
  fields: readonly FieldNode[],
  scope: string,
): Generator<readonly [fullName: string, members: Members]> {
  const typeOf = ({ name, type, mapKey }: FieldNode): string => (mapKey === undefined ? type.text : `entry of ${name}`);
  const groups = [...fields, ...node.extends.flatMap((extend) => extend.fields)].flatMap(({ group }) => group ?? []);
  for (const field of fields) if (field.mapKey !== undefined) yield [joined(scope, typeOf(field)), field.type.text];
  for (const message of [...node.messages, ...groups]) {
    const name = joined(scope, message.name);
    const members: Members = isSet(message.options, 'map_entry')
      ? (message.fields.find(({ number }) => number === mapValueNumber)?.type.text ?? '')
      : message.fields.map((field) => [field.jsonName ?? jsonNameOf(field.name), typeOf(field)]);
    yield [name, members];
    yield* declaredMessages(message, message.fields, name);
  }
}
