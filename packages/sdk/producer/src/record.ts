/** Records and their results, as applications see them. */
import { type TopicLife } from '@ottla/base';
import type { AnyHeaders, HeadersInput, OttlaClientError } from '@ottla/client-core';

export type { AnyHeaders, HeadersInput };

/** A record to send. */
export interface ProducerRecord<Key, Value> {
  /** The name of the topic. */
  readonly topic: string;
  /** The record's key. Undefined or null means no key. */
  readonly key?: Key | null;
  /** The record's value. Null means no value, which deletes the key in a compacted topic. */
  readonly value: Value | null;
  /** The partition to write to. Default: the partitioner chooses one. */
  readonly partition?: number;
  /** An object, a list of `[name, value]` pairs, or, in a call of `send`, the `headers` of a record that was read. Strings are encoded as UTF-8. Default: none. */
  readonly headers?: AnyHeaders;
  /** Milliseconds since 1970. Default: the current time. */
  readonly timestamp?: number;
  /** An object that receives this record's position once the record is stored. It also works with `sendMany`. */
  readonly [receiptKey]?: Receipt | undefined;
}

/**
 * The key of a record's `Receipt`. It is a symbol so that it cannot collide with extra fields in the objects that you
 * send.
 */
export const receiptKey: unique symbol = Symbol.for('ottla.receipt');

/** Empty until its record is stored. */
export interface Receipt {
  /** `offset` is -1 in the same cases as in `RecordMetadata`. It belongs to this incarnation of the topic. */
  position?: { readonly partition: number; readonly offset: number; readonly life: TopicLife };
}

/** The position of a record in the log. */
export interface RecordMetadata {
  readonly topic: string;
  /** The record's partition. With `db`, it is -1 unless the record specifies a partition. */
  readonly partition: number;
  /**
   * The record's offset. It is -1 with `acks: 0` or `db`, and for a duplicate batch whose offset the broker no longer
   * knows.
   */
  readonly offset: number;
  /**
   * Milliseconds since 1970: the append time if the topic is configured for that, otherwise the record's timestamp.
   */
  readonly timestamp: number;
}

/** Consecutive records from one `sendMany` call that were sent in the same batch. */
export interface SentRange {
  readonly topic: string;
  readonly partition: number;
  /**
   * The offset of the first record; the others follow without gaps. It is -1 in the same cases as in `RecordMetadata`.
   */
  readonly baseOffset: number;
  readonly recordCount: number;
}

/** The result of sending many records. */
export interface SentMany {
  /** The records that were stored. */
  readonly stored: SentRange[];
  /**
   * The first error among the remaining records, some of which may still have been stored. Undefined if all records
   * were stored.
   */
  readonly error: OttlaClientError | undefined;
}
