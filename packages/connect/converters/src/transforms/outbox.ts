/** Debezium's `EventRouter`: turns the rows that an application inserts into an outbox table into messages. */

import { unmarkedJson } from '@ottla/base';
import {
  type ConfigProblem,
  type ConnectRecord,
  DataError,
  defineTransform,
  getField,
  type Header,
  type Schema,
  type SchemaAndValue,
  type Struct,
  type TransformPlugin,
  warn,
} from '@ottla/connect';
import { bySchema, isStruct, schemaPool } from '../data.ts';
import { parseExactData } from '../json/parse.ts';
import { writeData } from '../json/write.ts';
import { parseDocument, typedDocument } from './documents.ts';
import { fieldOf, pairsOf } from './part.ts';
import { replacing } from './routing.ts';

const column = <const Name extends string>(name: Name, doc: string) =>
  ({ type: 'string', default: name, doc }) as const;
const placements = ['header', 'envelope', 'partition'];

export const outbox: TransformPlugin = defineTransform({
  name: 'outbox',
  classNames: [
    'io.debezium.transforms.outbox.EventRouter',
    'io.debezium.connector.mongodb.transforms.outbox.MongoEventRouter',
  ],
  doc: 'Turns each row that is inserted into an outbox table, or each document in an outbox collection, into a message. Deletes are dropped, and other records pass through unchanged.',
  settings: {
    'table.field.event.id': {
      type: 'string',
      aliases: ['collection.field.event.id'],
      doc: 'The column for the `id` header. Default: `id`, or `_id` for a document.',
    },
    'table.field.event.key': {
      ...column('aggregateid', 'The column for the key.'),
      aliases: ['table.field.event.payload.id', 'collection.field.event.key'],
    },
    'table.field.event.payload': {
      ...column('payload', 'The column for the value.'),
      aliases: ['collection.field.event.payload'],
    },
    'table.field.event.timestamp': {
      type: 'string',
      aliases: ['collection.field.event.timestamp'],
      doc: 'The column for the timestamp. Default: the time of the event.',
    },
    'table.fields.additional.placement': {
      type: 'list',
      aliases: ['collection.fields.additional.placement'],
      doc: 'Additional columns to include, as `COLUMN:PLACE` or `COLUMN:PLACE:NAME`. `PLACE` is `header`, `partition`, or `envelope` for a field next to `payload`.',
    },
    'table.expand.json.payload': {
      type: 'boolean',
      default: false,
      aliases: ['collection.expand.json.payload'],
      doc: 'Parses a text payload as JSON. The value then has no schema, and its numbers keep all their digits. If false, a payload that is a document becomes JSON text.',
    },
    'table.op.invalid.behavior': {
      type: 'enum',
      allowed: ['warn', 'error', 'fatal'],
      default: 'warn',
      aliases: ['debezium.op.invalid.behavior', 'collection.op.invalid.behavior'],
      doc: 'How updates to outbox rows are handled. `warn` and `error` drop the update with a warning. `fatal` treats it as a bad record.',
    },
    'route.by.field': column('aggregatetype', 'The column that determines the topic.'),
    'route.topic.regex': column(
      '(?<routedByValue>.*)',
      'A regular expression for the value of the `route.by.field` column.',
    ),
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is Debezium's placeholder
    'route.topic.replacement': column(
      'outbox.event.${routedByValue}',
      'The topic name. It can use the groups of `route.topic.regex`.',
    ),
    'route.tombstone.on.empty.payload': {
      type: 'boolean',
      default: false,
      doc: 'Whether a null or empty payload becomes a tombstone.',
    },
  },
  ignored: ['tracing.*'],
  validate: (config): ConfigProblem[] => {
    const setting = 'table.fields.additional.placement';
    const isValid = pairsOf(config[setting]).every(([, placement = '']) => placements.includes(placement));
    return isValid
      ? []
      : [
          {
            setting,
            message: `${setting} must have items like type:header:eventType, with one of ${placements.join(', ')}.`,
          },
        ];
  },
  create: async (config, context) => {
    const topicOf = await replacing(
      'route.topic.regex',
      config['route.topic.regex'],
      config['route.topic.replacement'],
    );
    const additional = pairsOf(config['table.fields.additional.placement']).map(
      ([from = '', placement, name = from]) => ({
        from,
        placement,
        name,
      }),
    );
    const [payloadName, enclosed] = [
      config['table.field.event.payload'],
      additional.filter(({ placement }) => placement === 'envelope'),
    ];
    const envelopeOf = bySchema((row: Schema): Schema => {
      const fields = [{ from: payloadName, name: 'payload' }, ...enclosed].map(({ from, name }) => ({
        ...fieldOf(row, from),
        name,
      }));
      return { type: 'struct', name: row.name, fields };
    });
    const valueOf = (row: Struct, rowSchema: Schema | undefined): SchemaAndValue => {
      const given = cellOf(row, rowSchema, payloadName);
      if ((given.value === null || given.value === '') && config['route.tombstone.on.empty.payload'])
        return { value: null };
      const isParsed = config['table.expand.json.payload'] && typeof given.value === 'string';
      const payload = isParsed ? { value: parseExactData(given.value) } : given;
      if (enclosed.length === 0) return payload;
      const entries = enclosed.map(({ from, name }) => [name, cellOf(row, rowSchema, from).value] as const);
      return {
        schema: isParsed ? undefined : rowSchema && envelopeOf(rowSchema),
        value: { payload: payload.value, ...Object.fromEntries(entries) },
      };
    };
    const pooled = schemaPool();
    const rowOfDocument = (text: string): SchemaAndValue => {
      const document = parseDocument(text);
      const payload = document[payloadName];
      if (isStruct(payload) && !config['table.expand.json.payload'])
        document[payloadName] = writeData(unmarkedJson(payload));
      const { schema, value } = typedDocument(document, undefined, true);
      return { schema: pooled(schema), value };
    };
    return (record): ConnectRecord | null => {
      const event = record.value ?? null;
      if (event === null) return null;
      if (!isStruct(event) || typeof event['op'] !== 'string' || !('source' in event)) return record;
      if (event['op'] === 'u') {
        const message = `A row of ${record.topic} was updated. An outbox takes only inserts, so the update is not published.`;
        if (config['table.op.invalid.behavior'] === 'fatal') throw new DataError(message);
        warn(context, message);
      }
      const after = event['after'];
      const isDocument = typeof after === 'string';
      const { schema: rowSchema, value: row } = isDocument
        ? rowOfDocument(after)
        : { schema: record.valueSchema && fieldOf(record.valueSchema, 'after').schema, value: after };
      if (event['op'] === 'u' || !isStruct(row)) return null;
      const cell = (name: string): SchemaAndValue => cellOf(row, rowSchema, name);
      const headers: Header[] = [
        { from: config['table.field.event.id'] ?? (isDocument ? '_id' : 'id'), name: 'id' },
        ...additional.filter(({ placement }) => placement === 'header'),
      ].map(({ from, name }) => ({ name, ...cell(from) }));
      const [key, value, route] = [
        cell(config['table.field.event.key']),
        valueOf(row, rowSchema),
        cell(config['route.by.field']).value,
      ];
      if (route === null)
        throw new DataError(`the column ${config['route.by.field']}, which chooses the topic, is null`);
      const [time, partition] = [
        config['table.field.event.timestamp'],
        additional.find(({ placement }) => placement === 'partition'),
      ];
      return {
        ...{ topic: topicOf(`${route as string | number}`), headers: [...(record.headers ?? []), ...headers] },
        ...{ key: key.value, keySchema: key.schema, value: value.value, valueSchema: value.schema },
        timestamp: time ? millisecondsOf(cell(time)) : Number(event['ts_ms']) || undefined,
        partition: partition && Number(cell(partition.from).value),
      };
    };
  },
});

function cellOf(row: Struct, schema: Schema | undefined, name: string): SchemaAndValue {
  if (!Object.hasOwn(row, name))
    throw new DataError(`the outbox has no column ${name}; its columns are ${Object.keys(row).join(', ')}`);
  return { schema: schema && fieldOf(schema, name).schema, value: getField(row, name) };
}

function millisecondsOf({ schema, value }: SchemaAndValue): number | undefined {
  if (value === null) return undefined;
  if (typeof value === 'string') return Date.parse(value);
  const name = schema?.name ?? '';
  return Number(
    BigInt(value as number | bigint) / (name.includes('Micro') ? 1_000n : name.includes('Nano') ? 1_000_000n : 1n),
  );
}
