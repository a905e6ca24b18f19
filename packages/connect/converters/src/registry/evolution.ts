/** Makes the schema of a changed table a compatible successor of the registered one. */
import type { Field, Schema } from '@ottla/connect';

/**
 * Fields keep their places, which are their numbers in Protobuf, and new ones follow them. A new field is optional, because old
 * records lack it. A field that is gone stays, as an optional one that is always null.
 */
export function successorOf(schema: Schema, registered: Schema): Schema {
  if (schema.type !== 'struct' || registered.type !== 'struct') return schema;
  const optional = (field: Field): Field => ({ ...field, schema: { ...field.schema, optional: true } });
  const kept = registered.fields.map((old): Field => {
    const field = schema.fields.find(({ name }) => name === old.name);
    if (field === undefined) return optional(old);
    const next = { name: field.name, schema: successorOf(field.schema, old.schema) };
    return old.schema.optional === true ? optional(next) : next;
  });
  const added = schema.fields.filter(({ name }) => !registered.fields.some((old) => old.name === name));
  return { ...schema, fields: [...kept, ...added.map(optional)] };
}

/** Whether each registered field has the same place in the schema. */
export function keepsPlaces(schema: Schema, registered: Schema): boolean {
  if (schema.type !== 'struct' || registered.type !== 'struct') return true;
  return registered.fields.every((old, index) => {
    const field = schema.fields[index];
    return field?.name === old.name && keepsPlaces(field.schema, old.schema);
  });
}
