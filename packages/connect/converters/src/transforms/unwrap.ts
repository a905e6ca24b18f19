/** Debezium's transforms that replace a change event by the new row or document. They also work on events without a schema. */
import {
  type ConfigOf,
  type ConnectRecord,
  DataError,
  defineTransform,
  type Field,
  fieldSchemaOf,
  getField,
  type Header,
  type Schema,
  type Struct,
  setField,
  type Transform,
  type TransformPlugin,
} from '@ottla/connect';
import { bySchema, isStruct, mismatch, schemaPool } from '../data.ts';
import { type Document, parseDocument, typedDocument } from './documents.ts';
import { flattening } from './fields.ts';
import { fieldOf, fieldsOf, keepsNulls, pairsOf, structOf, withFields } from './part.ts';

const shared = {
  'delete.tombstone.handling.mode': {
    type: 'enum',
    allowed: ['tombstone', 'delete-to-tombstone', 'drop', 'rewrite', 'rewrite-with-tombstone'],
    doc: 'How a deletion is handled. It becomes a single tombstone (the default), is dropped, or is rewritten as the old row with a `__deleted` field.',
  },
  'delete.handling.mode': {
    type: 'enum',
    allowed: ['drop', 'rewrite', 'none'],
    doc: "Debezium 2's setting for delete events. It defaults to `drop` if `drop.tombstones` is set.",
  },
  'drop.tombstones': {
    type: 'boolean',
    doc: "Debezium 2's setting for tombstones. It defaults to true if `delete.handling.mode` is set.",
  },
  'add.fields': {
    type: 'list',
    doc: 'Event fields to add to the value, such as `op`, `table` or `source.ts_ms:changed`.',
  },
  'add.fields.prefix': { type: 'string', default: '__', doc: 'The prefix for the names of added fields.' },
  'add.headers': { type: 'list', doc: 'Fields of the event to add as headers.' },
  'add.headers.prefix': { type: 'string', default: '__', doc: 'The prefix for the names of added headers.' },
} as const;

type SharedConfig = ConfigOf<typeof shared>;

const deletedField = '__deleted';

export const unwrap: TransformPlugin = defineTransform({
  name: 'unwrap',
  classNames: ['io.debezium.transforms.ExtractNewRecordState', 'io.debezium.transforms.UnwrapFromEnvelope'],
  doc: "Replaces a table's change event with the new row. Other records pass through unchanged, and truncate events are dropped.",
  settings: {
    ...shared,
    'route.by.field': { type: 'string', doc: 'The row field whose value is used as the topic name.' },
  },
  fixed: keepsNulls,
  unsupported: { 'drop.fields.*': 'Remove fields with the replace-field transform.' },
  create: (config) => {
    const { deletes } = handlingOf(config);
    const added = referencesOf(config['add.fields'], config['add.fields.prefix']);
    const mark: Field[] =
      deletes === 'rewrite' ? [{ name: deletedField, schema: { type: 'string', optional: true } }] : [];
    const schemaOf = bySchema((envelope: Schema) => {
      const row = fieldOf(envelope, 'after').schema;
      if (row.type === 'string') throw new DataError('the event is one of MongoDB; use the transform unwrap-document');
      return withFields(row, [...fieldsOf(row), ...mark, ...addedFields(added, envelope)]);
    });
    const route = config['route.by.field'];
    return unwrapping(config, (record, event) => {
      const [before, after] = [getField(event, 'before'), getField(event, 'after')];
      if (after === null && (event['op'] !== 'd' || deletes === 'drop')) return null;
      const row = structOf(after ?? before ?? {});
      const name = route ? getField(row, route) : null;
      const topic = typeof name === 'string' && name.trim() !== '' ? name : record.topic;
      if (after === null && (deletes === 'none' || before === null))
        return { ...record, topic, valueSchema: undefined, value: null };
      const valueSchema = record.valueSchema && schemaOf(record.valueSchema);
      const marked = deletes === 'rewrite' ? { ...row, [deletedField]: String(after === null) } : row;
      return { ...record, topic, valueSchema, value: withAdded(marked, added, event) };
    });
  },
});

export const unwrapDocument: TransformPlugin = defineTransform({
  name: 'unwrap-document',
  classNames: ['io.debezium.connector.mongodb.transforms.ExtractNewDocumentState'],
  doc: 'Replaces a MongoDB change event with the new document, and infers a schema from its fields. The key takes the type of `_id`.',
  settings: {
    ...shared,
    'array.encoding': {
      type: 'enum',
      allowed: ['array', 'document'],
      default: 'array',
      doc: '`array` requires all items to have the same type. `document` turns an array into a struct with the fields `_0`, `_1` and so on.',
    },
    'flatten.struct': {
      type: 'boolean',
      default: false,
      doc: 'Flattens nested documents into top-level fields by joining the field names.',
    },
    'flatten.struct.delimiter': { type: 'string', default: '_', doc: 'The separator between the joined field names.' },
    'delete.tombstone.handling.mode.rewrite-with-id': {
      type: 'boolean',
      default: false,
      doc: 'Adds the `_id` field to a rewritten deletion.',
    },
  },
  fixed: { ...keepsNulls, 'field.name.adjustment.mode': ['none'] },
  create: (config) => {
    const { deletes } = handlingOf(config);
    const added = referencesOf(config['add.fields'], config['add.fields.prefix']);
    const [pooled, flatten] = [schemaPool(), flattening(config['flatten.struct.delimiter'])];
    const hasArrays = config['array.encoding'] === 'array';
    const idOf = ({ key }: ConnectRecord): unknown => parseDocument(`{"id":${textOf(structOf(key)['id'])}}`)['id'];
    const withKey = (record: ConnectRecord): ConnectRecord => {
      const { schema, value } = typedDocument({ id: idOf(record) }, undefined, hasArrays);
      return { ...record, key: value, keySchema: record.keySchema && pooled(schema) };
    };
    const withValue = (record: ConnectRecord, event: Struct, document: Document): ConnectRecord => {
      const envelope = record.valueSchema;
      const typed = typedDocument(document, envelope?.name?.replace(/\.Envelope$/, ''), hasArrays);
      const own =
        envelope && pooled(withFields(typed.schema, [...typed.schema.fields, ...addedFields(added, envelope)]));
      const whole = withAdded(typed.value, added, event);
      const { schema, value } = config['flatten.struct'] ? flatten(own, whole, record) : { schema: own, value: whole };
      return { ...record, valueSchema: schema, value };
    };
    const transform = unwrapping(config, (record, event) => {
      const isDeleted = event['op'] === 'd';
      if (isDeleted && deletes === 'drop') return null;
      if (isDeleted && deletes === 'none') return { ...record, valueSchema: undefined, value: null };
      const document = documentOf(event, () => idOf(record));
      if (deletes === 'rewrite') document[deletedField] = isDeleted;
      if (config['delete.tombstone.handling.mode.rewrite-with-id']) document['_id'] ??= idOf(record);
      return withValue(record, event, document);
    });
    return (record) => {
      const hasId = isStruct(record.key) && typeof record.key['id'] === 'string';
      if (!hasId || (record.value !== null && eventOf(record) === undefined)) return record;
      const result = transform(record);
      return result && withKey(result);
    };
  },
});

const textOf = (value: unknown): string =>
  typeof value === 'string' ? value : mismatch(value, 'JSON text of MongoDB');

/** An update without the full document gives only the changed fields. */
function documentOf(event: Struct, idOf: () => unknown): Document {
  if (event['op'] === 'd') return parseDocument(textOf(event['before'] ?? '{}'));
  if (typeof event['after'] === 'string') return parseDocument(event['after']);
  const document = parseDocument(textOf(structOf(event['updateDescription'])['updatedFields'] ?? '{}'));
  document['_id'] ??= idOf();
  return document;
}

function handlingOf(config: SharedConfig): { deletes: 'drop' | 'rewrite' | 'none'; keepsTombstones: boolean } {
  const { 'delete.tombstone.handling.mode': mode, 'delete.handling.mode': older, 'drop.tombstones': drops } = config;
  if (mode === undefined && (older ?? drops) !== undefined)
    return { deletes: older ?? 'drop', keepsTombstones: drops === false };
  const deletes = mode === 'drop' ? 'drop' : mode?.startsWith('rewrite') === true ? 'rewrite' : 'none';
  return { deletes, keepsTombstones: mode === 'rewrite-with-tombstone' };
}

function eventOf({ value, valueSchema }: ConnectRecord): Struct | undefined {
  if (!isStruct(value)) return undefined;
  const hasShape = typeof value['op'] === 'string' && 'source' in value && ('after' in value || 'before' in value);
  return hasShape || valueSchema?.name?.endsWith('.Envelope') === true ? value : undefined;
}

/** Adds the headers, and handles tombstones and records that are no events. */
function unwrapping(
  config: SharedConfig,
  open: (record: ConnectRecord, event: Struct) => ConnectRecord | null,
): Transform {
  const { keepsTombstones } = handlingOf(config);
  const references = referencesOf(config['add.headers'], config['add.headers.prefix']);
  const withHeaders = (record: ConnectRecord, event: Struct): ConnectRecord => {
    if (references.length === 0) return record;
    const headers = references.flatMap((reference): Header[] => {
      const value = valueAt(reference, event);
      const schema = record.valueSchema && addedFields([reference], record.valueSchema)[0]?.schema;
      return value === undefined ? [] : [{ name: reference.name, value, schema }];
    });
    return { ...record, headers: [...(record.headers ?? []), ...headers] };
  };
  return (record) => {
    if ((record.value ?? null) === null) return keepsTombstones ? withHeaders(record, { op: 'd' }) : null;
    const event = eventOf(record);
    return event === undefined ? record : open(withHeaders(record, event), event);
  };
}

/** A field of the event, or of one of its structs. */
interface Reference {
  readonly struct: string | undefined;
  readonly field: string;
  readonly name: string;
}

function referencesOf(items: readonly string[], prefix: string): Reference[] {
  return pairsOf(items).map(([path = '', name = path.replace('.', '_')]) => {
    const [first = '', second] = path.split('.');
    return { struct: second === undefined ? structWith(first) : first, field: second ?? first, name: prefix + name };
  });
}

function structWith(field: string): string | undefined {
  if (['op', 'ts_ms', 'ts_us', 'ts_ns'].includes(field)) return undefined;
  return ['id', 'total_order', 'data_collection_order'].includes(field) ? 'transaction' : 'source';
}

function addedFields(references: readonly Reference[], envelope: Schema): Field[] {
  return references.flatMap(({ struct, field, name }) => {
    const parent = struct === undefined ? undefined : fieldSchemaOf(envelope, struct);
    const schema = fieldSchemaOf(parent, field) ?? fieldSchemaOf(envelope, field);
    return schema === undefined ? [] : [{ name, schema: { ...schema, optional: true, default: undefined } }];
  });
}

/** The value of the referenced field; undefined if the event has no such field. */
function valueAt({ struct, field }: Reference, event: Struct): unknown {
  const parent = struct === undefined ? undefined : event[struct];
  if (parent === null) return null;
  const holder = isStruct(parent) && Object.hasOwn(parent, field) ? parent : event;
  return Object.hasOwn(holder, field) ? holder[field] : undefined;
}

function withAdded(row: Struct, references: readonly Reference[], event: Struct): Struct {
  if (references.length === 0) return row;
  const result = { ...row };
  for (const reference of references) {
    const value = valueAt(reference, event);
    if (value !== undefined) setField(result, reference.name, value);
  }
  return result;
}
