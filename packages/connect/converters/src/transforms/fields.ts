/** Kafka's transforms that add, remove, rename and move fields. */
import {
  type ConnectRecord,
  DataError,
  defineTransform,
  type Field,
  getField,
  logicalNames,
  type Schema,
  type SinkRecord,
  type Struct,
  setField,
  type TransformPlugin,
} from '@ottla/connect';
import { bySchema, isStruct } from '../data.ts';
import {
  type Change,
  definePartTransform,
  fieldOf,
  fieldsOf,
  kafkaPackage,
  keepsNulls,
  pairsOf,
  rejectNested,
  structOf,
  withFields,
} from './part.ts';

export const extractField: TransformPlugin = definePartTransform({
  name: 'extract-field',
  className: 'ExtractField',
  doc: 'Replaces the key or value with one of its fields.',
  settings: {
    field: { type: 'string', required: true, doc: 'The name of the field.' },
    'field.syntax.version': {
      type: 'enum',
      allowed: ['V1', 'V2'],
      default: 'V1',
      doc: 'With V2, dots select nested fields. Put backticks around a name that contains a dot.',
    },
  },
  create: ({ field, 'field.syntax.version': syntax }) => {
    const steps = [...field.matchAll(/(?:^|\.)(?:`(.*?)(?<!\\)`(?=\.|$)|([^.]*))/g)];
    const path =
      syntax === 'V1' ? [field] : steps.map(([, quoted, name = '']) => quoted?.replaceAll('\\`.', '`.') ?? name);
    const schemaOf = bySchema((schema: Schema) => path.reduce((outer, name) => fieldOf(outer, name).schema, schema));
    return (schema, value) => ({
      schema: schema && schemaOf(schema),
      value: path.reduce((outer, name) => (outer === null ? null : getField(structOf(outer), name)), value),
    });
  },
});

export const hoistField: TransformPlugin = definePartTransform({
  name: 'hoist-field',
  className: 'HoistField',
  doc: 'Wraps the key or value in a struct with one field.',
  settings: { field: { type: 'string', required: true, doc: 'The name of the field.' } },
  create: ({ field }) => {
    const schemaOf = bySchema((schema: Schema): Schema => ({ type: 'struct', fields: [{ name: field, schema }] }));
    return (schema, value) => ({ schema: schema && schemaOf(schema), value: { [field]: value } });
  },
});

export const replaceField: TransformPlugin = definePartTransform({
  name: 'replace-field',
  className: 'ReplaceField',
  doc: 'Removes and renames fields.',
  settings: {
    exclude: {
      type: 'list',
      aliases: ['blacklist'],
      doc: 'The top-level fields to remove. A change event that has one in its row is rejected.',
    },
    include: { type: 'list', aliases: ['whitelist'], doc: 'The only fields to keep.' },
    renames: { type: 'list', doc: 'The fields to rename, as `old:new` pairs.' },
  },
  validate: ({ renames }) =>
    pairsOf(renames).every((pair) => pair.length === 2 && !pair.includes(''))
      ? []
      : [{ setting: 'renames', message: 'renames must be a list of pairs, such as old:new,a:b.' }],
  create: ({ exclude, include, renames }) => {
    const renamed = new Map(pairsOf(renames) as [string, string][]);
    const isKept = (name: string): boolean =>
      !exclude.includes(name) && (include.length === 0 || include.includes(name));
    const change = renaming((name) => (isKept(name) ? (renamed.get(name) ?? name) : undefined));
    return (schema, value, record) => {
      rejectNested(structOf(value), exclude);
      return change(schema, value, record);
    };
  },
});

/** Renames each field with `nameOf`, and removes those for which it returns undefined. */
export function renaming(nameOf: (name: string) => string | undefined): Change {
  const schemaOf = bySchema((schema: Schema) => {
    const fields = fieldsOf(schema).map((field) => ({ ...field, name: nameOf(field.name) }));
    return withFields(
      schema,
      fields.filter((field): field is Field => field.name !== undefined),
    );
  });
  return (schema, value) => {
    const result = {};
    for (const [old, member] of Object.entries(structOf(value))) {
      const name = nameOf(old);
      if (name !== undefined) setField(result, name, member);
    }
    return { schema: schema && schemaOf(schema), value: result };
  };
}

export const insertField: TransformPlugin = definePartTransform({
  name: 'insert-field',
  className: 'InsertField',
  doc: 'Adds fields that contain record metadata or a fixed text. End a field name with `!` to make the field required.',
  settings: {
    'topic.field': { type: 'string', doc: 'The field for the topic.' },
    'partition.field': { type: 'string', doc: 'The field for the partition.' },
    'offset.field': { type: 'string', doc: 'The field for the offset, which is available only in a sink.' },
    'timestamp.field': { type: 'string', doc: 'The field for the timestamp.' },
    'static.field': { type: 'string', doc: 'The field for `static.value`.' },
    'static.value': { type: 'string', doc: 'The fixed text.' },
  },
  validate: ({ 'static.value': text, ...config }) => {
    if (config['static.field'] && text === undefined)
      return [{ setting: 'static.value', message: 'static.value is required with static.field.' }];
    if (Object.entries(config).some(([key, name]) => key.endsWith('.field') && name)) return [];
    return [
      { setting: 'static.field', message: 'Name a field to insert, for example with static.field or topic.field.' },
    ];
  },
  create: (config) => {
    const candidates: [string | undefined, Schema, (record: ConnectRecord) => unknown][] = [
      [config['topic.field'], { type: 'string' }, ({ topic }) => topic],
      [config['partition.field'], { type: 'int32' }, ({ partition }) => partition],
      [config['offset.field'], { type: 'int64' }, offsetOf],
      [config['timestamp.field'], { type: 'int64', name: logicalNames.timestamp, version: 1 }, (one) => one.timestamp],
      [config['static.field'], { type: 'string' }, () => config['static.value']],
    ];
    const added = candidates.flatMap(([name, schema, read]) =>
      name ? [{ name: name.replace(/[!?]$/, ''), schema: { ...schema, optional: !name.endsWith('!') }, read }] : [],
    );
    const schemaOf = bySchema((schema: Schema) => withFields(schema, [...fieldsOf(schema), ...added]));
    return (schema, value, record) => {
      const result = { ...structOf(value) };
      for (const { name, read } of added) {
        const member = read(record);
        if (member !== undefined) setField(result, name, member);
      }
      return { schema: schema && schemaOf(schema), value: result };
    };
  },
});

function offsetOf(record: ConnectRecord): number {
  if ('origin' in record) return (record as SinkRecord).origin.offset;
  throw new DataError('offset.field works only in a sink, because a record of a source has no offset yet');
}

export const flatten: TransformPlugin = definePartTransform({
  name: 'flatten',
  className: 'Flatten',
  doc: 'Flattens nested structs into top-level fields by joining the field names. Arrays and maps are left unchanged.',
  settings: { delimiter: { type: 'string', default: '.', doc: 'The separator between the joined field names.' } },
  create: ({ delimiter }) => flattening(delimiter),
});

export function flattening(delimiter: string): Change {
  const leavesOf = (schema: Schema, prefix: string, isOptional: boolean): Field[] =>
    fieldsOf(schema).flatMap((field) => {
      const [name, optional] = [prefix + field.name, isOptional || field.schema.optional === true];
      return field.schema.type === 'struct'
        ? leavesOf(field.schema, name + delimiter, optional)
        : [{ name, schema: { ...field.schema, optional } }];
    });
  const schemaOf = bySchema((schema: Schema) => withFields(schema, leavesOf(schema, '', schema.optional === true)));
  const copy = (struct: Struct, prefix: string, result: Record<string, unknown>): Struct => {
    for (const [name, member] of Object.entries(struct))
      if (isStruct(member)) copy(member, prefix + name + delimiter, result);
      else setField(result, prefix + name, member);
    return result;
  };
  return (schema, value) => {
    const flat = copy(structOf(value), '', {});
    if (schema === undefined) return { value: flat };
    const result = schemaOf(schema);
    return { schema: result, value: picked(flat, result.fields) };
  };
}

export const valueToKey: TransformPlugin = defineTransform({
  name: 'value-to-key',
  classNames: [`${kafkaPackage}.ValueToKey`],
  doc: 'Builds the key from fields of the value. A tombstone keeps its key.',
  settings: { fields: { type: 'list', required: true, doc: 'The names of the fields.' } },
  fixed: keepsNulls,
  create: ({ fields }) => {
    const names = fields.map((name) => ({ name }));
    const schemaOf = bySchema(
      (schema: Schema): Schema => ({ type: 'struct', fields: fields.map((name) => fieldOf(schema, name)) }),
    );
    return (record) => {
      const { value = null, valueSchema } = record;
      if (value === null) return record;
      return { ...record, keySchema: valueSchema && schemaOf(valueSchema), key: picked(structOf(value), names) };
    };
  },
});

function picked(struct: Struct, fields: readonly { readonly name: string }[]): Struct {
  const result = {};
  for (const { name } of fields) setField(result, name, getField(struct, name));
  return result;
}

export const setSchemaMetadata: TransformPlugin = definePartTransform({
  name: 'set-schema-metadata',
  className: 'SetSchemaMetadata',
  doc: 'Sets the name or the version of the schema.',
  settings: {
    'schema.name': { type: 'string', doc: 'The new name.' },
    'schema.version': { type: 'int', doc: 'The new version.' },
  },
  validate: (config) =>
    (config['schema.name'] ?? config['schema.version']) === undefined
      ? [{ setting: 'schema.name', message: 'Set schema.name or schema.version.' }]
      : [],
  create: ({ 'schema.name': name, 'schema.version': version }) => {
    const schemaOf = bySchema((old: Schema) => ({ ...old, name: name ?? old.name, version: version ?? old.version }));
    return (schema, value) => {
      if (schema === undefined) throw new DataError('the record has no schema');
      return { schema: schemaOf(schema), value };
    };
  },
});
