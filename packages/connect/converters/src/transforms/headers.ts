/** Kafka's transforms of headers. */
import { defineTransform, getField, type TransformPlugin } from '@ottla/connect';
import { renaming } from './fields.ts';
import { definePartTransform, fieldOf, kafkaPackage, structOf } from './part.ts';

export const insertHeader: TransformPlugin = defineTransform({
  name: 'insert-header',
  classNames: [`${kafkaPackage}.InsertHeader`],
  doc: 'Adds a header with a fixed text.',
  settings: {
    header: { type: 'string', required: true, doc: 'The name of the header.' },
    'value.literal': { type: 'string', required: true, doc: 'The text.' },
  },
  create: ({ header: name, 'value.literal': value }) => {
    const header = { name, value, schema: { type: 'string' } } as const;
    return (record) => ({ ...record, headers: [...(record.headers ?? []), header] });
  },
});

export const dropHeaders: TransformPlugin = defineTransform({
  name: 'drop-headers',
  classNames: [`${kafkaPackage}.DropHeaders`],
  doc: 'Removes headers.',
  settings: { headers: { type: 'list', required: true, doc: 'The names of the headers.' } },
  create: (config) => (record) => ({
    ...record,
    headers: record.headers?.filter(({ name }) => !config.headers.includes(name)),
  }),
});

export const headerFrom: TransformPlugin = definePartTransform({
  name: 'header-from',
  className: 'HeaderFrom',
  doc: 'Copies or moves fields to headers.',
  settings: {
    fields: { type: 'list', required: true, doc: 'The names of the fields.' },
    headers: { type: 'list', required: true, doc: 'The name of the header for each field.' },
    operation: {
      type: 'enum',
      allowed: ['copy', 'move'],
      required: true,
      doc: '`copy` keeps the fields in the record, and `move` removes them.',
    },
  },
  validate: ({ fields, headers }) =>
    fields.length === headers.length
      ? []
      : [{ setting: 'headers', message: 'headers needs one name for each of fields.' }],
  create: ({ fields, headers, operation }) => {
    const remove = renaming((name) => (fields.includes(name) ? undefined : name));
    return (schema, value, record) => {
      const added = fields.map((field, index) => ({
        name: headers[index] ?? field,
        value: getField(structOf(value), field),
        schema: schema && fieldOf(schema, field).schema,
      }));
      const rest = operation === 'move' ? remove(schema, value, record) : { schema, value };
      return { ...rest, headers: [...(record.headers ?? []), ...added] };
    };
  },
});
