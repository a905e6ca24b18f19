/** The events of watches and elections, as applications see them. */
import { sameBytes } from '@ottla/base';
import type { Candidate, LeaderEvent } from '@ottla/rpc';
import { changeOf, type Key, type KeyChange, keyOf } from '../keys/key.ts';
import type { WatchUpdate } from './follow.ts';

/** The options of a watch. */
export interface WatchOptions {
  /** Prefixes of the paths to watch: `/a/` for everything below `/a`, `/` for all keys. */
  readonly prefixes: readonly string[];
  /** The last known revision. Default: 0, which starts with a snapshot. */
  readonly afterRevision?: number;
  /** Stops the watch. */
  readonly signal?: AbortSignal;
}

/**
 * `snapshot`: the complete state, which replaces everything before. `changes`: the changes of complete revisions, in
 * order. Each event includes everything up to `revision`.
 */
export type WatchEvent =
  | { readonly kind: 'snapshot'; readonly revision: number; readonly keys: readonly Key[] }
  | { readonly kind: 'changes'; readonly revision: number; readonly changes: readonly KeyChange[] };

/** The leader of an election or the holder of a lock. */
export interface Leader {
  readonly sessionId: number;
  /** The value that the leader has published, such as its address. */
  readonly value: Uint8Array;
  /** Its fencing token. */
  readonly token: number;
}

/** Converts what `follow` yields to the events of applications. */
export async function* watchEvents(reported: AsyncIterable<WatchUpdate>): AsyncGenerator<WatchEvent, void, undefined> {
  for await (const { revision, restarted, keys } of reported) {
    if (!restarted) yield { kind: 'changes', revision, changes: keys.map(changeOf) };
    else yield { kind: 'snapshot', revision, keys: keys.flatMap(({ key }) => (key === undefined ? [] : [keyOf(key)])) };
  }
}

/** Yields each leader once; undefined while there is none. */
export async function* leaders(
  reported: AsyncIterable<WatchUpdate>,
): AsyncGenerator<Leader | undefined, void, undefined> {
  let last: Leader | undefined;
  let isFirst = true;
  for await (const { restarted, leaders: events } of reported) {
    for (const leader of restarted ? [leaderOf(events.at(-1))] : inOrder(events)) {
      if (!isFirst && isSame(last, leader)) continue;
      isFirst = false;
      last = leader;
      yield leader;
    }
  }
}

/**
 * If one leader leaves and the next one follows in the same revision, there are two events, but there was never a time
 * without a leader.
 */
function inOrder(events: readonly LeaderEvent[]): readonly (Leader | undefined)[] {
  return events.map(leaderOf).filter((leader, at) => leader !== undefined || at === events.length - 1);
}

function leaderOf(event: LeaderEvent | undefined): Leader | undefined {
  return event?.leader === undefined ? undefined : leaderFrom(event.leader);
}

/** Converts a candidate to a leader. */
export function leaderFrom({ sessionId, value, token }: Candidate): Leader {
  return { sessionId, value: value.slice(), token };
}

function isSame(one: Leader | undefined, other: Leader | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.token === other.token && sameBytes(one.value, other.value);
}
