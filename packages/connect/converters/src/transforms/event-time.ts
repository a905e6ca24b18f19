/** Transforms between the time in a record and its timestamp or topic. They replace classes of Confluent and of the library kafka-connect-transform-common. */
import { DataError, defineTransform, getField, logicalNames, type Schema, type TransformPlugin } from '@ottla/connect';
import { bySchema, checkedInteger } from '../data.ts';
import { formatterOf, parserOf, patternProblems, timeOfLogical } from './date-format.ts';
import { commonPackage, fieldOf, fieldsOf, structOf, withFields } from './part.ts';

const timestamp: Schema = { type: 'int64', name: logicalNames.timestamp, version: 1 };

export const extractTimestamp: TransformPlugin = defineTransform({
  name: 'extract-timestamp',
  classNames: [`${commonPackage}.ExtractTimestamp$Value`],
  doc: "Sets the record's timestamp from a field of its value.",
  settings: { 'field.name': { type: 'string', required: true, doc: 'A field with milliseconds since 1970.' } },
  create:
    ({ 'field.name': name }) =>
    (record) => {
      if ((record.value ?? null) === null) return record;
      const value = getField(structOf(record.value), name);
      if (value === null) throw new DataError(`the field ${name} is null`);
      return { ...record, timestamp: millisecondsOf(record.valueSchema, name, value) };
    },
});

export const timestampNowField: TransformPlugin = defineTransform({
  name: 'timestamp-now-field',
  classNames: [`${commonPackage}.TimestampNowField$Value`],
  doc: 'Sets fields of the value to the time at which the transform runs.',
  settings: {
    fields: { type: 'list', required: true, doc: 'The names of the fields to set. Missing fields are added.' },
  },
  create: ({ fields }, { clock }) => {
    const schemaOf = bySchema((schema: Schema) => {
      const isKept = (field: { name: string; schema: Schema }): boolean =>
        !fields.includes(field.name) || field.schema.name === timestamp.name;
      const kept = fieldsOf(schema).filter(isKept);
      const added = fields.filter((name) => !kept.some((field) => field.name === name));
      return withFields(schema, [...kept, ...added.map((name) => ({ name, schema: timestamp }))]);
    });
    return (record) => {
      if ((record.value ?? null) === null) return record;
      const nowMs = clock.wallMs();
      const value = { ...structOf(record.value), ...Object.fromEntries(fields.map((name) => [name, nowMs])) };
      return { ...record, value, valueSchema: record.valueSchema && schemaOf(record.valueSchema) };
    };
  },
});

export const messageTimestampRouter: TransformPlugin = defineTransform({
  name: 'message-timestamp-router',
  classNames: ['io.confluent.connect.transforms.MessageTimestampRouter'],
  doc: 'Reads a time from a field of the value and adds it, in UTC, to the topic name. A tombstone counts as a bad record, because it has no such field.',
  settings: {
    'message.timestamp.keys': {
      type: 'list',
      required: true,
      doc: 'The fields to read the time from. The first one that is not null is used.',
    },
    'message.timestamp.format': {
      type: 'string',
      default: '',
      doc: "The field's time pattern, in the syntax of Java's SimpleDateFormat. If unset, the field must contain milliseconds since 1970.",
    },
    // biome-ignore lint/suspicious/noTemplateCurlyInString: these are Confluent's placeholders
    'topic.format': {
      type: 'string',
      default: '${topic}-${timestamp}',
      doc: 'The new topic name. It can contain `${topic}` and `${timestamp}`.',
    },
    'topic.timestamp.format': {
      type: 'string',
      default: 'yyyy.MM.dd',
      doc: 'The pattern for the time in the topic name.',
    },
  },
  validate: (config) =>
    (['message.timestamp.format', 'topic.timestamp.format'] as const).flatMap((name) =>
      patternProblems(name, config[name]),
    ),
  create: (config) => {
    const { 'message.timestamp.keys': names, 'message.timestamp.format': format } = config;
    const [parse, print] = [parserOf(format), formatterOf(config['topic.timestamp.format'])];
    return (record) => {
      const struct = structOf(record.value);
      const field = names.find((name) => getField(struct, name) !== null);
      if (field === undefined) throw new DataError(`the value has none of the fields ${names.join(', ')}`);
      const value = getField(struct, field);
      const time = print(
        typeof value === 'string' && format !== '' ? parse(value) : millisecondsOf(record.valueSchema, field, value),
      );
      const filled = (_text: string, name: string): string => (name === 'topic' ? record.topic : time);
      return { ...record, topic: config['topic.format'].replace(/\$\{(topic|timestamp)\}/g, filled) };
    };
  },
});

function millisecondsOf(struct: Schema | undefined, name: string, value: unknown): number {
  const schema = struct && fieldOf(struct, name).schema;
  if (/Micro|Nano|time\.Date$/.test(schema?.name ?? ''))
    throw new DataError(`the field ${name} does not count milliseconds; set time.precision.mode to connect`);
  return timeOfLogical(schema, value) ?? Number(checkedInteger(value, 'int64'));
}
