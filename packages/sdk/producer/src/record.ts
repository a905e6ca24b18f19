/** Records and their results, as applications see them. */
import { type TopicLife } from '@ottla/base';
import type { OttlaClientError } from '@ottla/client-core';

/** The headers of a record: an object, or pairs if a name occurs repeatedly. Strings are encoded as UTF-8. */
export type HeadersInput =
  | Readonly<Record<string, string | Uint8Array | null>>
  | readonly (readonly [name: string, value: string | Uint8Array | null])[];

/** A record to send. */
export interface ProducerRecord<Key, Value> {
  /** The name of the topic. */
  readonly topic: string;
  /** Undefined or null: no key. */
  readonly key?: Key | null;
  /** Null: no value, which deletes the key in a compacted topic. */
  readonly value: Value | null;
  /** Undefined: the partitioner chooses it. */
  readonly partition?: number;
  /** An object, or a list of `[name, value]` pairs if a name repeats. Strings are encoded as UTF-8. Default: none. */
  readonly headers?: HeadersInput;
  /** Milliseconds since 1970. Undefined: the current time. */
  readonly timestamp?: number;
  /** An object that gets the position of this record when it is stored, also with `sendMany`. */
  readonly [receiptKey]?: Receipt | undefined;
}

/** A symbol, because a program may send objects with any further fields. */
export const receiptKey: unique symbol = Symbol.for('ottla.receipt');

/** Empty until its record is stored. */
export interface Receipt {
  /** `offset` is -1 as in `RecordMetadata`. It belongs to this life of the topic. */
  position?: { readonly partition: number; readonly offset: number; readonly life: TopicLife };
}

/** The position of a record in the log. */
export interface RecordMetadata {
  readonly topic: string;
  /** -1 with `db`, unless the record has its own. */
  readonly partition: number;
  /** -1 with `acks: 0` or `db`, and for a duplicate batch whose offset the broker does not remember. */
  readonly offset: number;
  /**
   * Milliseconds since 1970: the append time if the topic is configured for that, otherwise the record's timestamp.
   */
  readonly timestamp: number;
}

/** Successive records of one `sendMany` call in the same batch. */
export interface SentRange {
  readonly topic: string;
  readonly partition: number;
  /** The offset of the first record; the others follow without gaps. -1 as in `RecordMetadata`. */
  readonly baseOffset: number;
  readonly recordCount: number;
}

/** The result of sending many records. */
export interface SentMany {
  /** The records that were stored. */
  readonly stored: SentRange[];
  /** The first error of the other records. Some of them may still have been stored. Undefined: all were stored. */
  readonly error: OttlaClientError | undefined;
}
