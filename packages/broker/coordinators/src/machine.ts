/**
 * The contract between a coordinator and the runtime that drives it. A coordinator is a synchronous state machine that
 * belongs to one partition of an internal topic. The partition's log contains its state.
 *
 *   replay, transactionEnded (in the order of the log) ──▶ started ──▶ handle, expired, transactionEnded
 *
 * The runtime appends the records to the partition. If an append fails, it drops the coordinator and loads another one
 * from the log. So the coordinator changes its state together with the append, and has nothing to undo.
 */
import type { Branded } from '@ottla/base';

/** The moment of an input. */
export interface Moment {
  /** For durations: sessions, timeouts. */
  readonly monotonicMs: number;
  /** For timestamps in records, and for retention. */
  readonly wallMs: number;
  /** True while the wall clock may be wrong. Offsets and transactional ids do not expire then. */
  readonly pausesExpiry?: boolean;
}

/** Names a waiting request. The runtime assigns it. */
export type RequestId = Branded<number, 'RequestId'>;

/** A record of the partition. Without a value it deletes the record that has the same key. */
export interface CoordinatorRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
  /** The producer in whose transaction the record is written. Then it counts only after a marker that commits. */
  readonly producer?: { readonly producerId: number; readonly producerEpoch: number } | undefined;
}

/** A marker in the partition. It ends the open transaction of a producer. */
export interface TransactionEnd {
  readonly producerId: number;
  readonly commit: boolean;
}

/** What the runtime must do, in this order. */
export type CoordinatorEffect<Reply, Message = never> =
  /** Append the records in one batch if possible. */
  | { readonly kind: 'append'; readonly records: readonly CoordinatorRecord[] }
  /**
   * Respond to a request: immediately, or after the high watermark has passed all records of the effects so far. A reply
   * that depends on the content of the log is `committed`, also if the request itself appended nothing.
   */
  | { readonly kind: 'reply'; readonly to: RequestId; readonly when: 'now' | 'committed'; readonly reply: Reply }
  /**
   * Pass a message to the outside after the high watermark has passed all records of the effects so far. It is lost if
   * the coordinator is dropped, so `started` must send it again if the log shows that it is still needed.
   */
  | { readonly kind: 'send'; readonly message: Message }
  /** Write a warning to the log of the node. */
  | { readonly kind: 'warn'; readonly event: string; readonly fields: Readonly<Record<string, string>> }
  /** Call `expired` with this key at `atMs` on the monotonic clock. Replaces the earlier timer of the key; Infinity only removes it. */
  | { readonly kind: 'timer'; readonly key: string; readonly atMs: number };

/** A coordinator, as the runtime sees it. */
export interface CoordinatorMachine<Input, Reply, Message = never> {
  /** Applies a record of the log. Returns false if it does not know this kind of record or cannot read it. */
  replay(record: CoordinatorRecord): boolean;
  /** Applies a marker: one of the log during the replay, or one that the runtime has just appended. */
  transactionEnded?(end: TransactionEnd): void;
  /** The log was replayed to its end, and this node leads the partition. */
  started(now: Moment): readonly CoordinatorEffect<Reply, Message>[];
  handle(input: Input, now: Moment): readonly CoordinatorEffect<Reply, Message>[];
  /** The timer with this key has expired. */
  expired(key: string, now: Moment): readonly CoordinatorEffect<Reply, Message>[];
  /** The runtime does not need this coordinator any more. */
  closed?(): void;
}
