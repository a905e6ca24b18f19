/** Records between connectors, transforms and converters. Nobody changes a record or its values; a transform copies. */
import type { Schema } from './schema.ts';

export interface Header {
  readonly name: string;
  /** Without `header.converter`, a sink gets a string if the bytes are UTF-8, else the bytes, or null. */
  readonly value: unknown;
  readonly schema?: Schema | undefined;
}

export interface ConnectRecord {
  /** The topic to which a source writes the record, or from which a sink has read it. A transform may change it. */
  readonly topic: string;
  /** In a source, undefined lets the key choose the partition. */
  readonly partition?: number | undefined;
  /** Null or undefined: no key. */
  readonly key?: unknown;
  /** The type of the key. Undefined: it has no schema. */
  readonly keySchema?: Schema | undefined;
  /**
   * For a source record without a key: the key to use if its topic is compacted, because such a topic rejects records
   * without a key.
   */
  readonly compactionKey?: { readonly key: unknown; readonly keySchema: Schema | undefined } | undefined;
  /** Null: a tombstone. */
  readonly value: unknown;
  /** The type of the value. Undefined: it has no schema. */
  readonly valueSchema?: Schema | undefined;
  /** Milliseconds since 1970. */
  readonly timestamp?: number | undefined;
  /** Names with values, in order. A name may repeat. */
  readonly headers?: readonly Header[] | undefined;
}

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

export interface SinkRecord extends ConnectRecord {
  /** The position of the record in the log. Transforms may change `topic` and `partition`, but not this. */
  readonly origin: PartitionOffset;
}

export type Json = string | number | boolean | null | readonly Json[] | JsonObject;
export interface JsonObject {
  readonly [name: string]: Json;
}

/** How far a source has read one of its inputs, for example `{ partition: { file: 'a.csv' }, offset: { byte: 120 } }`. */
export interface SourcePosition {
  readonly partition: JsonObject;
  /** Null deletes the position. Write integers above 2^53 as strings. */
  readonly offset: JsonObject | null;
}

/** Returns a string that is the same for equal source partitions, regardless of the order of their fields. */
export function sourcePartitionKey(partition: JsonObject): string {
  return JSON.stringify(partition, (_name, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  );
}

/** Whether a key that was read back was written before its table's key changed. See `PublishedRecord.hasFormerKey`. */
export function isFormerKey(key: unknown, present: Schema | undefined, stored?: Schema): boolean {
  if (typeof key !== 'object' || key === null || ArrayBuffer.isView(key) || present?.type !== 'struct') return false;
  const parts = new Map<string, unknown>(Object.entries(key));
  const isNoText = (name: string): boolean =>
    ['number', 'bigint'].includes(typeof parts.get(name)) || ArrayBuffer.isView(parts.get(name));
  // Without its schema, text may be the Base64 of the present bytes.
  const wasText = (name: string): boolean =>
    stored?.type === 'struct' && stored.fields.some((one) => one.name === name && one.schema.type === 'string');
  return (
    present.fields.some(({ name, schema }) => schema.type === 'bytes' && schema.name === undefined && wasText(name)) ||
    parts.size !== present.fields.length ||
    present.fields.some(({ name, schema }) => !parts.has(name) || (schema.type === 'string' && isNoText(name)))
  );
}

/** A key for maps. Topic names contain no slash. */
export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`;
}
