/** Options and results, as applications see them. */
import type { AbortOptions, AnyHeaders, ClientOptions, Duration, Serde } from '@ottla/client-core';

/** The key of a keyed topic. Strings are encoded as UTF-8. */
export type Key = string | Uint8Array;

/** Options of `new KeyedTopic`. */
export interface KeyedTopicOptions<Value, Time extends Duration = number> extends ClientOptions<Time> {
  /** Converts values to bytes and back. Default: `serdes.json`. */
  readonly serde?: Serde<Value>;
  /**
   * Whether reads skip aborted transactions, and stop before open ones. The check of `expected` always uses
   * `read_committed`. Default: `read_committed`.
   */
  readonly isolationLevel?: 'read_committed' | 'read_uncommitted';
  /**
   * The function that all producers use to choose a key's partition, such as `partitionOfKey`. By default, all
   * partitions are searched for the key.
   */
  readonly partitioner?: (key: Uint8Array, partitionCount: number) => number;
  /**
   * How long a request is retried after transient errors. After its first response, `follow` retries indefinitely.
   * Default: 60 000.
   */
  readonly timeoutMs?: Time;
  /**
   * What to do after a restore if a position has no `lifeId` and may belong to an earlier incarnation of the topic.
   * Default: `refuse` if that incarnation is known to have reached the position, or if this client has used that
   * incarnation. Otherwise `warn`.
   */
  readonly onAmbiguousPosition?: 'refuse' | 'warn';
}

/** The options that every call accepts. */
export interface KeyOptions extends AbortOptions {
  /** Uses only this partition. Default: the partition of the key. */
  readonly partition?: number | undefined;
}

/** The option for calls that can be part of a transaction. */
export interface InTransaction {
  /**
   * An open transaction from a client or producer. Appends take effect only if it commits, and reads see its own
   * appends. Default: none.
   */
  readonly transaction?: { commit(): Promise<void> } | undefined;
}

/** Options of `history` and `follow`. */
export interface KeyReadOptions extends KeyOptions {
  /** Returns only records after this position. If it is omitted or null, reading starts at the first stored record. */
  readonly after?: number | null | undefined;
  /**
   * Continues even if retention has deleted unread offsets, which may have contained records of the key. Default: the
   * read throws an `OffsetOutOfRangeError`.
   */
  readonly skipDeleted?: boolean | undefined;
  /** The `lifeId` that came with the positions in these options. Default: see `onAmbiguousPosition`. */
  readonly lifeId?: string | undefined;
  /**
   * Called if the history may be incomplete, because the offsets below `logStartOffset` have been deleted. If it
   * throws, the loop ends with that error. Default: a warning, unless `skipDeleted` is set.
   */
  readonly onDeleted?: ((logStartOffset: number) => void) | undefined;
}

/** Options of `history`. */
export interface HistoryOptions extends KeyReadOptions, InTransaction {
  /** Only records before this position. Default: up to the last one. */
  readonly before?: number | undefined;
  /** Returns the newest record first. Default: false. */
  readonly backwards?: boolean | undefined;
  /** The maximum number of records. Default: all. */
  readonly limit?: number | undefined;
}

/** Options of `follow`. */
export interface FollowOptions extends KeyReadOptions {
  /** Ends the loop without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of `append`. */
export interface AppendOptions extends KeyOptions, InTransaction {
  /** The position of the key's last record, from a read, an append or a conflict; null if the key must have no record. */
  readonly expected: number | null;
  /** The `lifeId` that came with `expected`. Default: see `onAmbiguousPosition`. */
  readonly lifeId?: string | undefined;
  /**
   * An idempotency key. If any process repeats the append with the same `id` and `expected`, it gets the original
   * result. Default: a new id for each call.
   */
  readonly id?: string | undefined;
  /**
   * For this long, such as `'24h'`, a repeated append with the same `id` is recognised regardless of `expected`. Both
   * calls must set this option. Default: none.
   */
  readonly deduplicate?: Duration | undefined;
}

/** Options of `update`. */
export interface UpdateOptions extends Omit<KeyReadOptions, 'after' | 'lifeId'>, InTransaction {
  /**
   * An idempotency key for the update. Repeating the call returns the original result, as long as its records are still
   * in the history. Default: none.
   */
  readonly id?: string | undefined;
}

/**
 * Receives a key's history, and returns the records to append. It may be called several times, so it should have no
 * side effects.
 */
export type Decide<Value> = (
  history: readonly KeyRecord<Value>[],
) => readonly NewKeyRecord<Value>[] | Promise<readonly NewKeyRecord<Value>[]>;

/** A record to append. */
export interface NewKeyRecord<Value> {
  /** The record's value. Null means no value, which deletes the key in a compacted topic. */
  readonly value: Value | null;
  /** An object, a list of `[name, value]` pairs, or, in a call of `append`, the `headers` of a record that was read. Strings are encoded as UTF-8. Default: none. */
  readonly headers?: AnyHeaders;
  /** Milliseconds since 1970. Default: the broker's time. */
  readonly timestamp?: number;
}

/** A record that was read. */
export interface KeyRecord<Value> {
  readonly partition: number;
  /** The record's offset in its partition. A key's positions increase, but are not consecutive. */
  readonly position: number;
  /**
   * Identifies the topic's incarnation, which changes when the topic is restored or recreated. If you store the
   * position, store this with it, and pass both back.
   */
  readonly lifeId: string;
  /** Milliseconds since 1970, or -1. */
  readonly timestamp: number;
  readonly value: Value;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

/** The result of `append`. */
export interface Appended {
  readonly partition: number;
  /** The position of the last record of the append. */
  readonly position: number;
  /**
   * Identifies the topic's incarnation, which changes when the topic is restored or recreated. If you store the
   * position, store this with it, and pass both back.
   */
  readonly lifeId: string;
  /**
   * True if an earlier attempt had already stored the records. In a transaction, true if an earlier call had stored
   * them.
   */
  readonly isRepeated: boolean;
}
