/**
 * The command of the key-value store that applications use for coordination. It is a transaction like etcd's `Txn`. For example, the
 * holder of a lock puts a key on the condition that its fencing token still `holds`. If it has lost the lock, the put does not run.
 */
import type { ProtocolOutcome } from '@ottla/base';
import {
  bytes,
  flag,
  integer,
  list,
  object,
  oneOf,
  orUndefined,
  type TypeOf,
  text,
  union,
  variant,
} from '../checks.ts';
import { electionIdFields } from '../records/coordination.ts';
import type { KeyState } from '../state/key.ts';
import type { Revision } from '../state/revision.ts';
import type { SessionId } from '../state/session.ts';

/**
 * A condition on a key, or on an election. The numbers of a missing key are 0, and it has no value. The session of a
 * persistent key is 0.
 */
export const KeyCondition = union(
  variant('number', {
    path: text(),
    of: oneOf('version', 'createRevision', 'modRevision', 'session'),
    is: oneOf('equal', 'notEqual', 'less', 'greater'),
    number: integer(),
  }),
  variant('value', { path: text(), is: oneOf('equal', 'notEqual'), value: bytes() }),
  /**
   * The token is still that of the leader of the election, or of the holder of the lock. So there was no other leader
   * or holder since.
   */
  variant('holds', { election: object(electionIdFields), token: integer<Revision>() }),
);
export type KeyCondition = TypeOf<typeof KeyCondition>;

/** Creates a key or replaces its value. */
export const PutKey = variant('put', {
  /**
   * If `sequential` is true, this is a prefix. The revision is appended to it with 16 digits, so the path is always
   * new.
   */
  path: text(),
  sequential: flag(),
  value: bytes(),
  /** The session of the key from now on. Undefined makes the key persistent, even if it had a session. */
  session: orUndefined(integer<SessionId>()),
});
export type PutKey = TypeOf<typeof PutKey>;

/** Deletes a key. Succeeds if the key does not exist. */
export const DeleteKey = variant('delete', { path: text() });
export type DeleteKey = TypeOf<typeof DeleteKey>;

/** Reads a key in the state before the transaction. */
export const GetKey = variant('get', { path: text() });
export type GetKey = TypeOf<typeof GetKey>;

export const KeyOperation = union(PutKey, DeleteKey, GetKey);
export type KeyOperation = TypeOf<typeof KeyOperation>;

/**
 * A transaction: runs `operations` if all conditions are true, otherwise `otherwise`. All changes have the same
 * revision, and are applied together or not at all. A plain put or delete is a transaction without conditions. A create
 * has the condition that the version of the key is 0, which means that it does not exist.
 */
export const Transact = variant('transact', {
  conditions: list(KeyCondition),
  /** The operations if all conditions are true. Each list may write a key only once. */
  operations: list(KeyOperation),
  otherwise: list(KeyOperation),
});
export type Transact = TypeOf<typeof Transact>;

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
