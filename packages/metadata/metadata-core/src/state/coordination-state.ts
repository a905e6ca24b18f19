/**
 * The state of the coordination service: sessions, keys, and the candidates of elections and locks. Immutable. The
 * functions below keep its parts consistent with each other. Replay and deltas change the state only through them.
 *
 * INV-META-7: revision >= every revision in any part, and never goes back.
 *
 * INV-META-8: every ephemeral key and every candidate belongs to an open session. `holdings` lists exactly these, and
 * `keyBytes` and `childCounts` count exactly the keys.
 *
 * INV-META-9: the first candidate of an election has a fencing token, and the others have none.
 */
import { OrderedMap } from '../collections/ordered-map.ts';
import { PersistentMap } from '../collections/persistent-map.ts';
import { type Candidate, candidateKey } from './candidate.ts';
import { type KeyState, sizeOfKey } from './key.ts';
import { parentOf } from './path.ts';
import { type Revision, sortable } from './revision.ts';
import type { SessionId } from './session.ts';
import { SessionMap } from './session-map.ts';
import { weighCandidate, weighKey } from './weights.ts';

export interface CoordinationState {
  /** The revision of the last change. */
  readonly revision: Revision;
  readonly sessions: SessionMap;
  /** By path. */
  readonly keys: OrderedMap<KeyState>;
  /** Characters of all paths plus bytes of all values. */
  readonly keyBytes: number;
  /** The number of direct children of each parent, by `parentOf`. Parents without children are not in the map. */
  readonly childCounts: PersistentMap<string, number>;
  /** By `candidateKey`. The candidates of one election are adjacent, in the order of their queue. */
  readonly candidates: OrderedMap<Candidate>;
  /** The keys and candidates that belong to sessions, ordered by session. */
  readonly holdings: OrderedMap<Holding>;
}

/** A key or a candidate that is deleted when its session ends. */
export type Holding =
  { readonly kind: 'key'; readonly path: string } | { readonly kind: 'candidacy'; readonly key: string };

/** The state before the first session. */
export const noCoordination: CoordinationState = Object.freeze({
  revision: 0 as Revision,
  sessions: SessionMap.empty,
  keys: OrderedMap.empty<KeyState>(weighKey),
  keyBytes: 0,
  childCounts: PersistentMap.empty<string, number>(),
  candidates: OrderedMap.empty<Candidate>((_key, candidate) => weighCandidate(candidate)),
  holdings: OrderedMap.empty<Holding>(),
});

/** The state with this revision, or with its own if that is higher. */
export function atRevision(state: CoordinationState, revision: Revision): CoordinationState {
  return revision > state.revision ? { ...state, revision } : state;
}

/** Adds a key, or replaces the key with the same path. */
export function withKey(state: CoordinationState, key: KeyState): CoordinationState {
  const { session, path } = key;
  const before = state.keys.get(path);
  const holdings = released(state, before);
  return {
    revision: state.revision,
    sessions: state.sessions,
    keys: state.keys.set(path, key),
    keyBytes: state.keyBytes + sizeOfKey(key) - (before === undefined ? 0 : sizeOfKey(before)),
    childCounts: before === undefined ? counted(state, path, 1) : state.childCounts,
    candidates: state.candidates,
    holdings: session === undefined ? holdings : holdings.set(keyHolding(session, path), { kind: 'key', path }),
  };
}

/** Deletes the key with this path. */
export function withoutKey(state: CoordinationState, path: string): CoordinationState {
  const key = state.keys.get(path);
  if (key === undefined) return state;
  return {
    ...state,
    keys: state.keys.delete(path),
    keyBytes: state.keyBytes - sizeOfKey(key),
    childCounts: counted(state, path, -1),
    holdings: released(state, key),
  };
}

/** Removes this key from the holdings of its session. */
function released(state: CoordinationState, key: KeyState | undefined): CoordinationState['holdings'] {
  return key?.session === undefined ? state.holdings : state.holdings.delete(keyHolding(key.session, key.path));
}

/** Adds `more` to the number of children of this path's parent. */
function counted(state: CoordinationState, path: string, more: number): CoordinationState['childCounts'] {
  const parent = parentOf(path);
  const count = (state.childCounts.get(parent) ?? 0) + more;
  return count === 0 ? state.childCounts.delete(parent) : state.childCounts.set(parent, count);
}

/** Adds a candidate, or replaces the one with the same key. */
export function withCandidate(state: CoordinationState, candidate: Candidate): CoordinationState {
  const key = candidateKey(candidate);
  const before = state.candidates.get(key);
  const others = before?.session === candidate.session ? state : withoutCandidate(state, key);
  return {
    ...others,
    candidates: state.candidates.set(key, candidate),
    holdings: others.holdings.set(candidacyHolding(candidate.session, key), { kind: 'candidacy', key }),
  };
}

/** Deletes the candidate with this key. */
export function withoutCandidate(state: CoordinationState, key: string): CoordinationState {
  const candidate = state.candidates.get(key);
  if (candidate === undefined) return state;
  return {
    ...state,
    candidates: state.candidates.delete(key),
    holdings: state.holdings.delete(candidacyHolding(candidate.session, key)),
  };
}

/** All keys and candidates that belong to a session. */
export function holdingsOf(state: CoordinationState, session: SessionId): Holding[] {
  return [...valuesWithPrefix(state.holdings, sortable(session))];
}

/** The number of keys and candidates that belong to a session. */
export function holdingCount(state: CoordinationState, session: SessionId): number {
  return state.holdings.countBelow(sortable(session + 1)) - state.holdings.countBelow(sortable(session));
}

/** The key of the session's candidate in the election with this key prefix. */
export function candidacyOf(state: CoordinationState, session: SessionId, prefix: string): string | undefined {
  for (const holding of valuesWithPrefix(state.holdings, candidacyHolding(session, prefix)))
    if (holding.kind === 'candidacy') return holding.key;
  return undefined;
}

/** The values whose keys have this prefix, in order. */
export function* valuesWithPrefix<V>(map: OrderedMap<V>, prefix: string): IterableIterator<V> {
  for (const [key, value] of map.from(prefix)) {
    if (!key.startsWith(prefix)) return;
    yield value;
  }
}

function keyHolding(session: SessionId, path: string): string {
  return `${sortable(session)}k${path}`;
}

function candidacyHolding(session: SessionId, key: string): string {
  return `${sortable(session)}c${key}`;
}
