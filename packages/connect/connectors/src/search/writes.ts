/** Turns a record into one action of a bulk request. */
import { DataError, fieldSchemaOf, isStruct, type Schema, type SinkRecord, type Struct } from '@ottla/connect';
import { parseDocument, typedDocument } from '@ottla/converters';
import { searchIdBytesMax, searchTopicsMax } from '../limits.ts';
import { bytesOf, parseJson } from '../value-text.ts';
import { jsonWith } from './documents.ts';
import type { Config } from './settings.ts';

export interface Write {
  readonly record: SinkRecord;
  readonly action: 'index' | 'create' | 'update' | 'delete';
  readonly id: string;
  /** With the id, it names the document. The writes of one document must stay in order. */
  readonly index: string;
  /** One or two lines of the request. */
  readonly lines: string;
  /** The number of flushes before the sink got the record. The sink sets it. */
  flushCount: number;
}

interface Typed {
  readonly schema: Schema | undefined;
  readonly value: unknown;
}

/**
 * Debezium's value for a large column that PostgreSQL has not sent, because it is unchanged. An array has it as its only item. Without a
 * schema, bytes have it in Base64.
 */
const placeholder = '__debezium_unavailable_value';
const placeholderBytes = Buffer.from(placeholder);
const placeholderBase64 = placeholderBytes.toString('base64');

export class Writes {
  readonly #config: Config;
  /** Whether the last value of a topic was an event of MongoDB. The key of a tombstone then has Extended JSON too. */
  readonly #isOfMongo = new Map<string, boolean>();
  /** The topic and action of the last write, with its index and the start of its lines. */
  #last: (Pick<Write, 'action' | 'index'> & { readonly topic: string; readonly prefix: string }) | undefined;

  constructor(config: Config) {
    this.#config = config;
  }

  /** Undefined if the record changes nothing. Throws if it cannot become a document. */
  of(record: SinkRecord): Write | undefined {
    const { value = null, valueSchema: schema, topic } = record;
    if (this.#config['key.ignore']) return value === null ? undefined : this.#append(record, { schema, value });
    if (value === null) return this.#delete(record);
    const isEvent =
      isStruct(value) &&
      typeof value['op'] === 'string' &&
      isStruct(value['source']) &&
      ('after' in value || 'before' in value);
    const isOfMongo = isEvent && (value['source'] as Struct)['connector'] === 'mongodb';
    if (this.#isOfMongo.size >= searchTopicsMax) this.#isOfMongo.clear();
    if (this.#isOfMongo.get(topic) !== isOfMongo) this.#isOfMongo.set(topic, isOfMongo);
    return isEvent ? this.#ofEvent(record, value) : this.#store(record, { schema, value });
  }

  #ofEvent(record: SinkRecord, { op, after = null }: Struct): Write | undefined {
    if (op === 'd') return this.#delete(record);
    if (op === 't') throw new DataError('A truncation is not applied. Empty the index yourself, and skip the event.');
    if (op === 'u' && (record.key ?? null) === null)
      throw new DataError('The update has no key, so its document is unknown. Give the table a primary key.');
    if (after === null)
      throw new DataError("The event lacks the new row. For MongoDB, use the source's default capture.mode.");
    if (typeof after === 'string') return this.#store(record, typedDocument(parseDocument(after), undefined, true));
    return this.#store(record, { schema: fieldSchemaOf(record.valueSchema, 'after'), value: after });
  }

  #store(record: SinkRecord, typed: Typed): Write {
    const id = this.#idOf(record);
    if (id === undefined) return this.#append(record, typed);
    let row = rowOf(typed.value);
    // The servers refuse a field with this name, which MongoDB's documents have beside their key.
    if ('_id' in row && textOf({ schema: fieldSchemaOf(typed.schema, '_id'), value: row['_id'] }) === id)
      row = without(row, (name) => name === '_id');
    const isPartial = hasPlaceholder(row);
    const json = jsonWith(typed.schema, isPartial ? without(row, (_, value) => isPlaceholder(value)) : row);
    if (!isPartial && this.#config['write.method'] === 'insert') return this.#write(record, 'index', id, json);
    return this.#write(record, 'update', id, `{"doc":${json},"doc_as_upsert":true}`);
  }

  /** The id is the same in a replay. Its timestamp keeps the records of a recreated topic apart from the old ones at the same offsets. */
  #append(record: SinkRecord, { schema, value }: Typed): Write {
    const { topic, partition, offset } = record.origin;
    const id = `${topic}+${partition}+${offset}+${record.timestamp ?? 0}`;
    return this.#write(record, 'create', id, jsonWith(schema, rowOf(value)));
  }

  #delete(record: SinkRecord): Write | undefined {
    const behavior = this.#config['behavior.on.null.values'];
    if (behavior === 'ignore') return undefined;
    if (behavior === 'fail') throw new DataError('It is a deletion. Set behavior.on.null.values to delete or ignore.');
    const id = this.#idOf(record);
    if (id === undefined)
      throw new DataError('The deletion has no key, so its document is unknown. Give the records a key.');
    return this.#write(record, 'delete', id);
  }

  /** A key with one field gives the value of that field, and a key with several gives its JSON. */
  #idOf({ key = null, keySchema, topic }: SinkRecord): string | undefined {
    if (key === null) return undefined;
    let typed: Typed = { schema: keySchema, value: key };
    const text = isStruct(key) ? key['id'] : undefined;
    // A tombstone may be the first record after a restart, so only the form of its key shows that it is from MongoDB.
    if (typeof text === 'string' && (this.#isOfMongo.get(topic) ?? /^(".*"|\{".*\})$/s.test(text)))
      typed = typedDocument(parseDocument(`{"id":${text}}`), undefined, true);
    const { schema, value } = typed;
    const [name, ...others] = isStruct(value) ? Object.keys(value) : [];
    if (name !== undefined && others.length === 0)
      typed = { schema: fieldSchemaOf(schema, name), value: (value as Struct)[name] };
    const id = textOf(typed);
    // The server would refuse the whole request for such an id.
    if (id === '' || (id.length * 3 > searchIdBytesMax && Buffer.byteLength(id) > searchIdBytesMax))
      throw new DataError(`The key must have 1 to ${searchIdBytesMax} bytes to be the id of a document.`);
    return id;
  }

  #write(record: SinkRecord, action: Write['action'], id: string, body?: string): Write {
    const { topic } = record;
    if (topic !== this.#last?.topic || action !== this.#last.action) {
      const index = this.#config['index.name.format'].replaceAll('${topic}', () => topic.toLowerCase());
      this.#last = { topic, action, index, prefix: `{"${action}":{"_index":${JSON.stringify(index)},"_id":` };
    }
    const { index, prefix } = this.#last;
    const lines = `${prefix}${JSON.stringify(id)}}}\n${body === undefined ? '' : `${body}\n`}`;
    return { record, action, id, index, lines, flushCount: 0 };
  }
}

/** Text and bytes are parsed, because a line break in them would shift all later actions of the request. */
function rowOf(value: unknown): Struct {
  const isText = typeof value === 'string' || value instanceof Uint8Array;
  const parsed = isText ? parseJson(bytesOf(value).toString()) : value;
  const row: unknown = parsed instanceof Map ? Object.fromEntries(parsed) : parsed;
  if (isStruct(row)) return row;
  throw new DataError('The value is not an object. Wrap it in one with the hoist-field transform.');
}

function textOf({ schema, value }: Typed): string {
  if (typeof value === 'string') return value;
  if (schema === undefined && typeof value === 'number') return String(value);
  const json = jsonWith(schema, value);
  return json.startsWith('"') ? json.slice(1, -1) : json;
}

function hasPlaceholder(row: Struct): boolean {
  for (const name in row) if (isPlaceholder(row[name])) return true;
  return false;
}

function isPlaceholder(value: unknown): boolean {
  if (typeof value === 'string') return value === placeholder || value === placeholderBase64;
  if (typeof value !== 'object') return false;
  if (Array.isArray(value)) return value.length === 1 && isPlaceholder(value[0]);
  return value instanceof Uint8Array && placeholderBytes.equals(value);
}

function without(row: Struct, isDropped: (name: string, value: unknown) => boolean): Struct {
  return Object.fromEntries(Object.entries(row).filter(([name, value]) => !isDropped(name, value)));
}
