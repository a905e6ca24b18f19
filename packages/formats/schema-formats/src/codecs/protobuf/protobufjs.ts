/** A message of protobufjs inherits a default for each unset field. Written as it is, its optional fields and all members of a oneof would be set. */
import { type Fields, setOwn } from '../codec.ts';

export function isOfProtobufjs({ constructor: type }: Fields): boolean {
  return (
    type !== Object && typeof type === 'function' && 'fromObject' in type && 'toObject' in type && 'encode' in type
  );
}

/** False for the getter of a subclass, and for a field that is inherited from another message. */
export function inheritsDefault(value: object, name: string): boolean {
  for (let holder: unknown = value; holder !== null; holder = Object.getPrototypeOf(holder)) {
    const property = Object.getOwnPropertyDescriptor(holder, name);
    if (property !== undefined)
      return holder !== value && Object.hasOwn(holder as object, 'constructor') && 'value' in property;
  }
  return false;
}

/** Like protobufjs, this keeps the default of a required field. */
export function setFieldsOf(value: Fields, names: Iterable<string>, required: readonly string[]): Fields {
  const fields: Fields = {};
  for (const name of names)
    if (required.includes(name) || !inheritsDefault(value, name)) setOwn(fields, name, value[name]);
  return fields;
}
