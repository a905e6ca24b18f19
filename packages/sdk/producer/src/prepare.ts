/** Serializes records for batches. */
import { messageOf } from '@ottla/base';
import {
  headerPairs,
  isBytes,
  runSerializer,
  SerializationError,
  type Serializer,
  type SerializerContext,
  serdes,
  serializeAndCopy,
  shown,
} from '@ottla/client-core';
import { type NewRecord, noHeaders, type RecordData, type RecordHeader, TIMESTAMP_MS_MAX } from '@ottla/record-batch';
import { recordOverheadBytesMax } from './limits.ts';
import { type AnyHeaders, type ProducerRecord, type Receipt, receiptKey } from './record.ts';
import { BinarySerializer } from './text.ts';

/** A serialized record with its topic and partition. */
export interface PreparedRecord {
  readonly topic: string;
  readonly partition: number | undefined;
  record: NewRecord<RecordData>;
  readonly receipt?: Receipt | undefined;
  /** After its abort, the record is not added to a batch any more. */
  readonly signal?: AbortSignal | undefined;
}

export interface Preparing<Key, Value> {
  readonly keySerializer: Serializer<Key>;
  readonly valueSerializer: Serializer<Value>;
  readonly recordBytesMax: number;
  readonly hasCustomSerializer?: boolean;
}

const encoder = new TextEncoder();
/** Shared contexts for serializers that ignore headers, so that no context is allocated for each record. */
const keyContextWithoutHeaders: SerializerContext = { part: 'key', headers: [] };
const valueContextWithoutHeaders: SerializerContext = { part: 'value', headers: [] };

/**
 * Serializes a record. Throws a `SerializationError`. Everything is checked here, so that the append to a batch cannot
 * fail.
 */
export function prepare<Key, Value>(
  input: ProducerRecord<Key, Value>,
  nowMs: number,
  how: Preparing<Key, Value>,
  signal?: AbortSignal,
): PreparedRecord {
  if (typeof input !== 'object' || (input as unknown) === null)
    throw new SerializationError(`a record is ${shown(input)}; it is an object with topic and value`);
  const { topic } = input;
  if (typeof topic !== 'string' || topic === '')
    throw new SerializationError(`the topic of a record is ${shown(topic)}; it must be text that is not empty`);
  if (input.value === undefined && 'messages' in input)
    throw new SerializationError(
      `a record for ${topic} has messages and no value; send takes one record, as in send({ topic, key, value }). For several, use sendMany([{ topic, value }, …])`,
    );
  const timestampMs = input.timestamp ?? nowMs;
  if (!Number.isInteger(timestampMs) || timestampMs < 0 || timestampMs > TIMESTAMP_MS_MAX)
    throw new SerializationError(
      `the timestamp of a record for ${topic} is ${shown(timestampMs)}; it must be a number of milliseconds since 1970`,
    );
  const partition = input.partition ?? undefined;
  if (partition !== undefined && !Number.isInteger(partition))
    throw new SerializationError(
      `the partition of a record for ${topic} is ${shown(partition)}; it must be an integer`,
    );
  const { keySerializer, valueSerializer } = how;
  const given = headersOf(input.headers, topic);
  const usesHeaders = keySerializer.serializeWith !== undefined || valueSerializer.serializeWith !== undefined;
  const headers = usesHeaders ? [...given] : undefined;
  const key = serialized(
    keySerializer,
    input.key ?? null,
    topic,
    headers ? { part: 'key', headers } : keyContextWithoutHeaders,
  );
  const value = serialized(
    valueSerializer,
    input.value,
    topic,
    headers ? { part: 'value', headers } : valueContextWithoutHeaders,
  );
  const checked = headers?.map((header) => headerOf([header.key, header.value], topic));
  const record: NewRecord<RecordData> = { key, value, timestampMs, headers: checked ?? given };
  checkSize(record, topic, how.recordBytesMax);
  return { topic, partition, record, receipt: input[receiptKey], signal };
}

/** Serializes all records before the first enters a batch. Copies the output of a custom serializer, which may reuse its buffer. */
export function prepareAll<Key, Value>(
  inputs: readonly ProducerRecord<Key, Value>[],
  nowMs: number,
  how: Preparing<Key, Value>,
  signal?: AbortSignal,
): PreparedRecord[] {
  return inputs.map((input) => {
    const prepared = prepare(input, nowMs, how, signal);
    if (how.hasCustomSerializer === true) copyRecordBytes(prepared);
    return prepared;
  });
}

export function isCustomSerializer(serializer: object | undefined): boolean {
  if (serializer === undefined || serializer instanceof BinarySerializer) return false;
  return !Object.values<object>(serdes).includes(serializer);
}

/** If both serializers are custom, makes the key's copy its output, because the value may be written into the same buffer next. */
export function keySerializerBeside<Key>(
  keys: Serializer<Key> | undefined,
  values: object | undefined,
): Serializer<Key> | undefined {
  if (!keys || !isCustomSerializer(keys) || !isCustomSerializer(values)) return keys;
  const serialize = (
    key: Key,
    topic: string,
    context: SerializerContext = keyContextWithoutHeaders,
  ): Uint8Array | null => serializeAndCopy(keys, key, topic, context);
  return {
    serialize,
    ...(keys.serializeWith !== undefined && { serializeWith: serialize }),
  };
}

/** Copies the bytes of a record that has to wait. The application may reuse its buffers as soon as `send` returns. */
export function copyRecordBytes(prepared: PreparedRecord): void {
  const { key, value, timestampMs, headers = noHeaders } = prepared.record;
  const copied =
    headers.length === 0
      ? headers
      : headers.map((one) => ({ key: one.key, value: one.value && Buffer.from(one.value) }));
  prepared.record = { key: copyOf(key), value: copyOf(value), timestampMs, headers: copied };
}

function copyOf(data: RecordData | null): RecordData | null {
  return data === null || typeof data === 'string' ? data : Buffer.from(data);
}

function serialized<Data>(
  serializer: Serializer<Data>,
  data: Data | null,
  topic: string,
  context: SerializerContext,
): RecordData | null {
  if (data === null) return null;
  const { part } = context;
  let bytes: unknown;
  try {
    bytes = runSerializer(serializer, data, topic, context);
  } catch (cause) {
    throw new SerializationError(`the ${part} of a record for ${topic} cannot be serialized: ${messageOf(cause)}`, {
      cause,
    });
  }
  if (typeof bytes === 'string' && serializer instanceof BinarySerializer) return bytes;
  if (bytes === null || isBytes(bytes)) return bytes;
  throw new SerializationError(
    `the serializer returned ${shown(bytes)} for the ${part} of a record for ${topic}; it returns a Uint8Array or null, not a promise`,
  );
}

/** Throws a `SerializationError`. */
export function headersOf(input: AnyHeaders | null | undefined, topic: string): readonly RecordHeader[] {
  if (input === undefined || input === null) return noHeaders;
  return pairsOf(input, topic).map((pair) => headerOf(pair, topic));
}

function headerOf(pair: unknown, topic: string): RecordHeader {
  if (!Array.isArray(pair) || typeof pair[0] !== 'string')
    throw new SerializationError(`a header of a record for ${topic} is no pair of a name and a value`);
  const [key, value] = pair as [string, unknown];
  if (typeof value === 'string') return { key, value: encoder.encode(value) };
  if (value === null || isBytes(value)) return { key, value };
  throw new SerializationError(
    `header ${key} of a record for ${topic} is ${shown(value)}; it must be text, bytes or null`,
  );
}

/** The headers as name-value pairs. An iterator is rejected, because a second record with the same headers would find it empty. */
function pairsOf(input: unknown, topic: string): readonly unknown[] {
  if (typeof input === 'object' && input !== null && !(Symbol.iterator in input && 'next' in input))
    return headerPairs(input as AnyHeaders);
  throw new SerializationError(
    `the headers of a record for ${topic} are ${shown(input)}; they are an object, a Map, or an array of pairs of name and value`,
  );
}

function checkSize({ key, value, headers = noHeaders }: NewRecord<RecordData>, topic: string, bytesMax: number): void {
  let bytes = recordOverheadBytesMax + (key?.length ?? 0) + (value?.length ?? 0);
  if (headers.length > 0) for (const header of headers) bytes += header.key.length * 3 + (header.value?.length ?? 0);
  if (bytes <= bytesMax) return;
  throw new SerializationError(
    `a record for ${topic} has about ${bytes} bytes, more than maxRequestSize (${bytesMax}); send smaller ones, or raise that option of the producer or queue. In client.transaction, the option of connect applies`,
    { kafkaError: 'MESSAGE_TOO_LARGE' },
  );
}
