/** The records that a task writes: what their topics accept, and dead letters. */
import { messageOf } from '@ottla/base';
import { type Header, plainOutput } from '../encoding/codec.ts';
import type { RecordData } from '../encoding/ids.ts';
import { StreamsError } from '../errors.ts';
import { errorTextCharsMax } from '../limits.ts';
import type { InputRecord } from './input.ts';

export interface OutputRecord {
  readonly topic: string;
  readonly key: RecordData | null;
  readonly value: RecordData | null;
  readonly timestamp?: number;
  readonly partition?: number;
  readonly headers?: readonly (readonly [string, string | Uint8Array | null])[];
}

/** What the nodes demand of the records of an output topic. */
export interface TopicRules {
  readonly needsKey: boolean;
  readonly beforeMsMax: number;
  readonly afterMsMax: number;
  readonly bytesMax: number;
}

/** Throws if the topic would refuse the record. There, it would abort the transaction with all other records. */
export function checkRules(rules: TopicRules, record: OutputRecord, bytes: number, wallMs: number): void {
  const { topic, key, timestamp = wallMs } = record;
  const refuse = (reason: string): never => {
    throw new RangeError(`topic ${topic} refuses the result, because ${reason}`);
  };
  if (key === null && rules.needsKey) refuse('it is compacted and the key is null');
  if (bytes > rules.bytesMax) refuse(`${bytes} bytes are too many for its max.message.bytes`);
  if (timestamp - wallMs > rules.afterMsMax)
    refuse(`its time ${new Date(timestamp).toISOString()} is further ahead than message.timestamp.after.max.ms allows`);
  if (wallMs - timestamp > rules.beforeMsMax)
    refuse(`its time ${new Date(timestamp).toISOString()} is older than message.timestamp.before.max.ms allows`);
}

/** An input record that has failed, or else a result that time has made due. */
interface Failure {
  readonly thrown: unknown;
  readonly partition: number;
  readonly record: InputRecord | undefined;
  readonly result: { readonly key: unknown; readonly value: unknown } | undefined;
}

/** It stops the application whatever `onError` returns, because the record would otherwise be lost. */
export class LetterTooLargeError extends StreamsError {
  static override readonly ottlaName: string = 'LetterTooLargeError';
}

/** Throws a `LetterTooLargeError`. */
export function deadLetter(
  topic: string,
  { thrown, partition, record, result }: Failure,
  bytesMax: number,
): OutputRecord {
  const origin = record && { topic: record.topic, partition, offset: record.offset, timestamp: record.timestamp };
  const facts = { error: messageOf(thrown).slice(0, errorTextCharsMax), ...origin };
  const own = Object.entries(facts).map(([name, fact]) => [`ottla.streams.${name}`, String(fact)] as const);
  const stored = record?.stored ?? record;
  const letter = {
    topic,
    key: stored === undefined ? shownBytes(result?.key) : stored.key,
    value: stored === undefined ? shownBytes(result?.value) : stored.value,
    headers: [...pairsOf(stored?.headers ?? []), ...own],
  };
  const bytes = sizeOf(letter);
  if (bytes <= bytesMax) return letter;
  const subject = record === undefined ? 'a result' : `offset ${record.offset} of ${record.topic}-${partition}`;
  throw new LetterTooLargeError(
    'recordFailed',
    `the dead letter of ${subject} is too large, so that record is not committed; raise the maxRequestSize option to ${2 * bytes}, and max.message.bytes of topic ${topic} if it is lower. The record has failed with: ${facts.error}`,
    { cause: thrown },
  );
}

export function pairsOf(headers: readonly Header[]): (readonly [string, Uint8Array | null])[] {
  return headers.map(({ key, value }) => [key, value]);
}

function sizeOf({ key, value, headers = [] }: OutputRecord): number {
  const parts = [key, value, ...headers.flat()];
  return parts.reduce((sum, part) => sum + (part === null ? 0 : Buffer.byteLength(part)) + 4, 0);
}

/** The dead letter of a result has no original bytes. */
function shownBytes(data: unknown): RecordData | null {
  if (data === undefined || data === null) return null;
  try {
    return plainOutput.encode(data);
  } catch {
    // Its encoding may be the failure that the letter reports.
    return null;
  }
}
