/** Turns a record into a write of one document. A key never becomes a query. */

import {
  type ConnectRecord,
  DataError,
  fieldSchemaOf,
  type Schema,
  type SinkRecord,
  type Struct,
} from '@ottla/connect';
import type { AnyBulkWriteOperation, Document } from 'mongodb';
import { uuidOf } from '../main.ts';
import { bsonOfData, bsonOfText, type Fields } from './bson-values.ts';
import type { Driver } from './client.ts';
import { cachedCollectionsMax } from './limits.ts';
import type { SinkConfig } from './settings.ts';

export interface Write {
  readonly record: SinkRecord;
  /** Equal for equal ids. */
  readonly key: string;
  /** An update depends on the earlier writes of its document. A replacement or deletion supersedes them. */
  readonly kind: 'replace' | 'delete' | 'update';
  readonly operation: AnyBulkWriteOperation;
  /** Whether the document of a replacement is probably missing. */
  readonly isNew?: boolean;
}

/** Debezium's value for a large column that PostgreSQL has not sent, because it is unchanged. */
const placeholder = '__debezium_unavailable_value';
const placeholderBytes = Buffer.from(placeholder);

const isPlaceholder = (value: unknown): boolean =>
  value === placeholder || (value instanceof Uint8Array && placeholderBytes.equals(value));

const isStruct = (value: unknown): value is Struct => typeof value === 'object' && value !== null;

export class Writes {
  readonly #driver: Driver;
  readonly #config: SinkConfig;
  readonly #strategy: string;
  /** Whether the last record of a topic was an event of MongoDB. Its key is Extended JSON then. */
  readonly #isOfMongo = new Map<string, boolean>();

  constructor(driver: Driver, config: SinkConfig) {
    this.#driver = driver;
    this.#config = config;
    this.#strategy = /(\w+?)(?:Strategy)?$/.exec(config['document.id.strategy'])?.[1] ?? 'auto';
  }

  /** The writes for one record. Throws if its value is not a document. */
  of(record: SinkRecord): Write[] {
    const { value = null, valueSchema, topic } = record;
    if (value === null)
      return this.#config['delete.on.null.values'] && (record.key ?? null) !== null
        ? [this.#write(record, this.#deletedId(record))]
        : [];
    const isEvent =
      isStruct(value) &&
      typeof value['op'] === 'string' &&
      isStruct(value['source']) &&
      ('after' in value || 'before' in value);
    const isOfMongo = isEvent && (value['source'] as Struct)['connector'] === 'mongodb';
    if (this.#isOfMongo.size >= cachedCollectionsMax) this.#isOfMongo.clear();
    this.#isOfMongo.set(topic, isOfMongo);
    if (isEvent) {
      const isNew = value['op'] === 'r' || value['op'] === 'c';
      return this.#ofEvent(record, value, isOfMongo).map((write) => ({ ...write, isNew }));
    }
    const document = this.#documentOf(valueSchema, value);
    return [this.#upsert(record, this.#idOf(record, document), document)];
  }

  #ofEvent(record: SinkRecord, { op, after = null, updateDescription }: Struct, isOfMongo: boolean): Write[] {
    if (op === 't')
      throw new DataError('a truncation is not applied; empty the collection yourself, and skip the event');
    const id = isOfMongo ? this.#mongoId(record) : this.#keyId(record);
    if (after !== null) {
      const document = this.#documentOf(fieldSchemaOf(record.valueSchema, 'after'), after);
      if (isOfMongo) return [this.#write(record, document.has('_id') ? document.get('_id') : id, document)];
      return [this.#upsert(record, id ?? coordinatesOf(record), document)];
    }
    if (op === 'd') return [this.#write(record, isOfMongo ? id : (id ?? missing('a delete event has no key')))];
    if (!isStruct(updateDescription)) return [];
    const { removedFields, updatedFields, truncatedArrays } = updateDescription;
    const cuts = (truncatedArrays ?? []) as readonly { readonly field: string; readonly size: number }[];
    // One update cannot both cut an array and set its items.
    const steps: [string, Fields][] = [
      ['$push', new Map(cuts.map(({ field, size }) => [field, { $each: [], $slice: size }]))],
      ['$unset', new Map(((removedFields ?? []) as readonly string[]).map((name) => [name, 1]))],
      ['$set', this.#documentOf(undefined, updatedFields ?? '{}')],
    ];
    return steps
      .filter(([, fields]) => fields.size > 0)
      .map(([name, fields]) => this.#update(record, id, { [name]: fields }, false));
  }

  #documentOf(schema: Schema | undefined, value: unknown): Fields {
    const document =
      typeof value === 'string' ? bsonOfText(this.#driver, value) : bsonOfData(this.#driver, schema, value);
    return document instanceof Map
      ? (document as Fields)
      : missing('the value is no document; use a converter for JSON, or the transform hoist-field');
  }

  #idOf(record: SinkRecord, document: Fields): unknown {
    if (this.#strategy === 'auto') return document.get('_id') ?? this.#keyId(record) ?? coordinatesOf(record);
    if (this.#strategy === 'ProvidedInValue') return document.get('_id') ?? missing('the value has no field _id');
    if (this.#strategy === 'KafkaMetaData' || this.#strategy === 'BsonOid') return coordinatesOf(record);
    if (this.#strategy === 'Uuid') {
      const own = this.#config['document.id.strategy.overwrite.existing'] ? undefined : document.get('_id');
      return own ?? uuidOf(coordinatesOf(record));
    }
    return this.#keyId(record) ?? missing('the record has no key');
  }

  /** The document id from the record's key. By default, a key with one field gives the value of that field. */
  #keyId({ key, keySchema }: ConnectRecord): unknown {
    const isDocument = this.#strategy === 'FullKey' || this.#strategy === 'ProvidedInKey';
    const id =
      isDocument && (key ?? null) !== null
        ? this.#documentOf(keySchema, key)
        : bsonOfData(this.#driver, keySchema, key);
    if (!(id instanceof Map) || this.#strategy === 'FullKey') return id;
    if (this.#strategy === 'ProvidedInKey') return id.get('_id') ?? missing('the key has no field _id');
    return id.size === 1 ? id.values().next().value : id;
  }

  #mongoId({ key }: ConnectRecord): unknown {
    const text = isStruct(key) ? key['id'] : undefined;
    return typeof text === 'string' ? bsonOfText(this.#driver, text) : missing('the key of the event has no field id');
  }

  #deletedId(record: SinkRecord): unknown {
    const { key, topic } = record;
    const text = isStruct(key) ? key['id'] : undefined;
    const isOfMongo =
      this.#config['change.data.capture.handler']?.endsWith('ChangeStreamHandler') ??
      this.#isOfMongo.get(topic) ??
      (typeof text === 'string' && /^(".*"|\{".*\})$/s.test(text));
    return isOfMongo ? this.#mongoId(record) : this.#keyId(record);
  }

  #upsert(record: SinkRecord, id: unknown, document: Fields): Write {
    if (![...document.values()].some(isPlaceholder)) return this.#write(record, id, document);
    const known = [...document].filter(([name, value]) => name !== '_id' && !isPlaceholder(value));
    return this.#update(record, id, { $set: new Map(known) }, true);
  }

  /** Replaces the document with this id, or deletes it if `document` is undefined. */
  #write(record: SinkRecord, id: unknown, document?: Fields): Write {
    const [key, filter] = [this.#keyOf(id), this.#filterOf(id)];
    if (document === undefined) return { record, key, kind: 'delete', operation: { deleteOne: { filter } } };
    const replacement = new Map([['_id', id], ...document]).set('_id', id);
    return { record, key, kind: 'replace', operation: { replaceOne: { filter, replacement, upsert: true } } };
  }

  #update(record: SinkRecord, id: unknown, update: Document, upsert: boolean): Write {
    const filter = this.#filterOf(id);
    return { record, key: this.#keyOf(id), kind: 'update', operation: { updateOne: { filter, update, upsert } } };
  }

  /** The server finds a plain id faster. Other values need `$eq`, because they could be operators or patterns. */
  #filterOf(id: unknown): Document {
    const { ObjectId, Int32, Long } = this.#driver;
    const isPlain = typeof id !== 'object' || id instanceof ObjectId || id instanceof Int32 || id instanceof Long;
    return { _id: isPlain ? id : { $eq: id } };
  }

  /** A string that is equal for equal ids. Throws for an id that no document can have. */
  #keyOf(id: unknown): string {
    const names = id instanceof Map ? [...(id as Fields).keys()] : [];
    if (Array.isArray(id) || names.some((name) => /^\$(?!(ref|id|db)$)/.test(name)))
      throw new DataError('an id cannot be an array, or have names that begin with $');
    if (typeof id === 'string') return `"${id}`;
    if (typeof id === 'number' || typeof id === 'bigint' || id instanceof this.#driver.Double)
      return String(id.valueOf());
    return `#${Buffer.from(this.#driver.BSON.serialize({ id })).toString('latin1')}`;
  }
}

const coordinatesOf = ({ origin }: SinkRecord): string => `${origin.topic}#${origin.partition}#${origin.offset}`;

function missing(reason: string): never {
  throw new DataError(reason);
}
