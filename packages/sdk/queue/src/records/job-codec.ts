/** The key and the data of a job as the bytes of a record, and back. */

import type { JobAdmin, JobDescription, JobStatus } from '@ottla/admin';
import {
  type Deserializer,
  errorOfLoad,
  type HeaderValue,
  InvalidOptionError,
  keepValue,
  OttlaClientError,
  RejectJobError,
  reasonOf,
  SerializationError,
  type Serializer,
  serializeAndCopy,
} from '@ottla/client-core';
import { type ProducerRecord, type Receipt, receiptKey } from '@ottla/producer';
import type { BatchRecord } from '@ottla/record-batch';
import { type Priority, priorities } from '../job.ts';

/** A topic with its serializers, as `defineTopic` returns it. */
export interface QueueTopic<Data, Key, Received, ReceivedKey> {
  readonly name: string;
  readonly key: Serializer<Key> & Deserializer<ReceivedKey>;
  readonly value: Serializer<Data> & Deserializer<Received>;
}

/** A job with its state. */
export interface JobInfo<Data = unknown, Key = string | null, Result = unknown> extends JobStatus {
  /** The `priority` that was passed to `add`, or 'normal'. */
  readonly priority: Priority;
  /** The handler's return value, if the queue keeps results. */
  readonly result: Result | undefined;
  /** The job's data. Undefined if the record is no longer in the topic, or cannot be deserialized. */
  readonly data: Data | undefined;
  /** The job's key. Undefined in the same cases as `data`. */
  readonly key: Key | undefined;
}

export type AnyTopic = QueueTopic<unknown, unknown, unknown, unknown>;
export type JobRecord = ProducerRecord<Uint8Array, Uint8Array> & {
  readonly headers: readonly (readonly [string, Uint8Array | null])[];
  [receiptKey]?: Receipt | undefined;
};
type Content = Pick<BatchRecord, 'key' | 'value' | 'headers'>;
type Header = { readonly key: string; readonly value: Uint8Array | null };

interface JobContent {
  readonly data: unknown;
  readonly key?: unknown;
}

const encoder = new TextEncoder();

/** Like `jobs.map`. If one of several jobs is refused, the error has its index. */
export function mapJobs<Job, Result>(jobs: readonly Job[], convert: (job: Job) => Result): Result[] {
  return jobs.map((job, index) => {
    try {
      return convert(job);
    } catch (error) {
      if (jobs.length === 1) throw error;
      const message = `jobs[${index}] is refused: ${reasonOf(error)}`;
      if (error instanceof SerializationError) throw new SerializationError(message, { cause: error.cause });
      throw error instanceof InvalidOptionError ? new InvalidOptionError(message) : error;
    }
  });
}

export function encodeJob(
  topic: AnyTopic,
  { data, key }: JobContent,
  pairs: readonly (readonly [string, HeaderValue])[],
  timestampMs: number,
): JobRecord {
  refusePromise(data);
  const headers = pairs.map(
    ([name, value]): Header => ({ key: name, value: typeof value === 'string' ? encoder.encode(value) : value }),
  );
  return {
    topic: topic.name,
    key: key === undefined || key === null ? null : serialize(topic, 'key', key, headers),
    value: serialize(topic, 'value', data, headers),
    headers: headers.map((one) => [one.key, one.value] as const),
    timestamp: Math.floor(timestampMs),
  };
}

/** For `encodeJob` after the serializers have loaded. The caller may change its objects meanwhile. */
export function keepJob(topic: AnyTopic, { key, data }: JobContent): JobContent {
  refusePromise(data);
  return { key: keepValue(topic.key, key, topic.name, 'key'), data: keepValue(topic.value, data, topic.name, 'value') };
}

function refusePromise(data: unknown): void {
  if (typeof (data as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function')
    throw new InvalidOptionError('the data of a job is a promise; await it first');
}

/** The serializer may add headers. */
function serialize(topic: AnyTopic, part: 'key' | 'value', value: unknown, headers: Header[]): Uint8Array | null {
  try {
    return serializeAndCopy(topic[part], value, topic.name, { part, headers });
  } catch (cause) {
    const subject = `the ${part === 'key' ? 'key option' : 'data'} of a job for ${topic.name}`;
    throw new SerializationError(`${subject} cannot be serialized: ${reasonOf(cause)}`, { cause });
  }
}

/** Whether `loadSerializers` must precede the first `encodeJob`. */
export function needsLoad({ key, value }: AnyTopic): boolean {
  return key.loadToSerialize !== undefined || value.loadToSerialize !== undefined;
}

export async function loadSerializers({ name, key, value }: AnyTopic): Promise<void> {
  try {
    await Promise.all([key.loadToSerialize?.(name, 'key'), value.loadToSerialize?.(name, 'value')]);
  } catch (thrown) {
    throw thrown instanceof OttlaClientError ? thrown : errorOfLoad(thrown, name);
  }
}

/** Undefined if the deserializers need no schemas. */
export function loadSchemas({ name, key, value }: AnyTopic, record: Content): Promise<unknown> | undefined {
  if ((key.loadToDeserialize ?? value.loadToDeserialize) === undefined) return undefined;
  const { headers } = record;
  return Promise.all([
    key.loadToDeserialize?.(record.key, name, { part: 'key', headers }),
    value.loadToDeserialize?.(record.value, name, { part: 'value', headers }),
  ]);
}

/** Throws a `RejectJobError`, because bytes that cannot be read now cannot be read in the next attempt either. */
export function deserialize(topic: AnyTopic, part: 'key' | 'value', record: Content): unknown {
  const reader = topic[part];
  try {
    return reader.deserializeWith === undefined
      ? reader.deserialize(record[part], topic.name)
      : reader.deserializeWith(record[part], topic.name, { part, headers: record.headers });
  } catch (cause) {
    throw new RejectJobError(`the job cannot be deserialized: ${reasonOf(cause)}`, { cause });
  }
}

export async function decodeJob(
  topic: AnyTopic,
  { record, ...described }: JobDescription,
): Promise<JobInfo<unknown, unknown>> {
  // Another producer may have written an invalid header, which the queue ignores.
  const status = { ...described, priority: priorities.find((one) => one === described.priority) ?? 'normal' };
  if (record === undefined) return { ...status, key: undefined, data: undefined };
  await loadSchemas(topic, record);
  try {
    return { ...status, key: deserialize(topic, 'key', record), data: deserialize(topic, 'value', record) };
  } catch (error) {
    // Such a job is dead for that reason, and must not keep the dead ones from being listed.
    return { ...status, error: status.error ?? reasonOf(error), key: undefined, data: undefined };
  }
}

/** A listing has only the start of a long value, so such a job is read again. */
export async function decodeListed(
  topic: AnyTopic,
  listed: readonly JobDescription[],
  admin: JobAdmin,
): Promise<JobInfo<unknown, unknown>[]> {
  const jobs: JobInfo<unknown, unknown>[] = [];
  for (const job of listed) {
    const isCut = (job.record?.value?.length ?? 0) < (job.record?.valueBytes ?? 0);
    jobs.push(await decodeJob(topic, isCut ? { ...job, record: (await admin.get(job.id))?.record } : job));
  }
  return jobs;
}

/** The producer will write the position of the record into the receipt. */
export function withReceipt(record: JobRecord, receipt: Receipt): JobRecord {
  record[receiptKey] = receipt;
  return record;
}
