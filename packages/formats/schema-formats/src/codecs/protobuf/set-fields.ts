import type { Fields } from '../codec.ts';

/** A message of protobufjs inherits a default for each unset field. Written as it is, its optional fields and all members of a oneof would be set. */
export function setFieldsOf(value: Fields): Fields {
  const type: unknown = value.constructor;
  if (type === Object || typeof type !== 'function') return value;
  return 'fromObject' in type && 'toObject' in type && 'encode' in type ? { ...value } : value;
}
