import type { Revision } from './revision.ts';
import type { SessionId } from './session.ts';

/** A key, identified by its path. Its parent keys need not exist. The tree follows only from the paths. */
export interface KeyState {
  readonly path: string;
  readonly value: Uint8Array;
  /** The revision that created the key. It is new if the key was deleted and created again. */
  readonly createRevision: Revision;
  /** The revision of the last write. */
  readonly modRevision: Revision;
  /** The number of writes since the key was created, including its creation. */
  readonly version: number;
  /** The session of an ephemeral key, which is deleted when the session ends. Undefined for a persistent key. */
  readonly session: SessionId | undefined;
}

/** The size that counts towards the limit of all keys: characters of the path plus bytes of the value. */
export function sizeOfKey({ path, value }: KeyState): number {
  return path.length + value.length;
}
