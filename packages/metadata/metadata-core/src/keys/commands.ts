import type { ProtocolOutcome } from '@ottla/base';
import type { ElectionId } from '../state/candidate.ts';
import type { KeyState } from '../state/key.ts';
import type { Revision } from '../state/revision.ts';
import type { SessionId } from '../state/session.ts';

/**
 * A transaction: runs `operations` if all conditions are true, otherwise `otherwise`. All changes have the same
 * revision, and are applied together or not at all. A plain put or delete is a transaction without conditions. A create
 * has the condition that the version of the key is 0, which means that it does not exist.
 */
export interface Transact {
  readonly kind: 'transact';
  readonly conditions: readonly KeyCondition[];
  /** The operations if all conditions are true. Each list may write a key only once. */
  readonly operations: readonly KeyOperation[];
  readonly otherwise: readonly KeyOperation[];
}

/**
 * A condition on a key, or on an election. The numbers of a missing key are 0, and it has no value. The session of a
 * persistent key is 0.
 */
export type KeyCondition =
  | {
      readonly kind: 'number';
      readonly path: string;
      readonly of: 'version' | 'createRevision' | 'modRevision' | 'session';
      readonly is: 'equal' | 'notEqual' | 'less' | 'greater';
      readonly number: number;
    }
  | { readonly kind: 'value'; readonly path: string; readonly is: 'equal' | 'notEqual'; readonly value: Uint8Array }
  /**
   * The token is still that of the leader of the election, or of the holder of the lock. So there was no other leader
   * or holder since.
   */
  | { readonly kind: 'holds'; readonly election: ElectionId; readonly token: Revision };

export type KeyOperation = PutKey | DeleteKey | GetKey;

/** Creates a key or replaces its value. */
export interface PutKey {
  readonly kind: 'put';
  /**
   * If `sequential` is true, this is a prefix. The revision is appended to it with 16 digits, so the path is always
   * new.
   */
  readonly path: string;
  readonly sequential: boolean;
  readonly value: Uint8Array;
  /** The session of the key from now on. Undefined makes the key persistent, even if it had a session. */
  readonly session: SessionId | undefined;
}

/** Deletes a key. Succeeds if the key does not exist. */
export interface DeleteKey {
  readonly kind: 'delete';
  readonly path: string;
}

/** Reads a key in the state before the transaction. */
export interface GetKey {
  readonly kind: 'get';
  readonly path: string;
}

export interface TransactReply {
  /** If the transaction is refused, nothing is changed, and neither list is executed. */
  readonly outcome: ProtocolOutcome;
  /** Whether all conditions were true. */
  readonly held: boolean;
  /** The revision of the transaction, or the current revision if it changed nothing. */
  readonly revision: Revision;
  /** In the order of the executed list. */
  readonly results: readonly KeyResult[];
}

/** The key after and before the transaction; undefined where it does not exist. */
export interface KeyResult {
  readonly kind: KeyOperation['kind'];
  readonly path: string;
  readonly key: KeyState | undefined;
  readonly previous: KeyState | undefined;
}
