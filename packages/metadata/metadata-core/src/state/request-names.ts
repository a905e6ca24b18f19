/**
 * The request ids of committed changes, with their replies. A repeated request gets the stored reply from any leader,
 * and is not executed again. Ids are stored in groups, and the oldest group is deleted as a whole, which takes no time
 * per id.
 *
 * INV-META-10: the numbers of the groups grow, and no group is empty.
 */
import { PersistentMap } from '../collections/persistent-map.ts';
import { bytes, number, type RecordIn, recordKind, text } from '../encoding/fields.ts';
import { requestGroupBytesMax, requestGroupMs, requestGroupsMax, requestsPerGroupMax } from '../limits.ts';

/** The oldest group first. */
export type RequestNames = readonly RequestGroup[];

export interface RequestGroup {
  readonly number: number;
  /** Milliseconds since 1970, from the clock of the leader at that time. */
  readonly begunAtMs: number;
  /** The size of all replies. */
  readonly bytes: number;
  /** Encoded replies by request id. Empty if a reply was too large to store. */
  readonly replies: PersistentMap<string, Uint8Array>;
}

export const requestKinds = {
  /** The request id of the change in the preceding records. When `group` begins, the groups below `keptFrom` are deleted. */
  requestDone: recordKind(25, {
    requestId: text(1),
    /** As encoded by the service. Empty if it was too large to store. */
    reply: bytes(2),
    group: number(3),
    atMs: number(4),
    keptFrom: number(5),
  }),
};
type RequestDone = RecordIn<typeof requestKinds>;

/** The state before the first request id. */
export const noRequests: RequestNames = Object.freeze([]);

/** The stored reply for a request id; undefined if the id is not stored. */
export function rememberedReply(names: RequestNames, requestId: string): Uint8Array | undefined {
  for (let at = names.length - 1; at >= 0; at -= 1) {
    const reply = names[at]?.replies.get(requestId);
    if (reply !== undefined) return reply;
  }
  return undefined;
}

/**
 * The record that stores a request id. It contains the decision which groups to delete, so that replay needs neither a
 * clock nor the limits.
 */
export function requestDone(
  names: RequestNames,
  done: { readonly requestId: string; readonly reply: Uint8Array; readonly nowMs: number },
): RequestDone {
  const { requestId, reply, nowMs } = done;
  const newest = names.at(-1);
  const group = newest === undefined ? 1 : newest.number + (isFull(newest, nowMs) ? 1 : 0);
  return {
    kind: 'requestDone',
    requestId,
    reply,
    group,
    atMs: nowMs,
    keptFrom: Math.max(1, group - requestGroupsMax + 1),
  };
}

function isFull({ begunAtMs, bytes, replies }: RequestGroup, nowMs: number): boolean {
  return nowMs - begunAtMs >= requestGroupMs || replies.size >= requestsPerGroupMax || bytes >= requestGroupBytesMax;
}

export function replayRequestDone(names: RequestNames, record: RequestDone): RequestNames {
  const { requestId, reply, group, atMs, keptFrom } = record;
  const newest = names.at(-1);
  if (newest === undefined || newest.number < group) {
    const replies = PersistentMap.empty<string, Uint8Array>().set(requestId, reply);
    const kept = names.filter(({ number }) => number >= keptFrom);
    return [...kept, { number: group, begunAtMs: atMs, bytes: reply.byteLength, replies }];
  }
  const replies = newest.replies.set(requestId, reply);
  return [...names.slice(0, -1), { ...newest, bytes: newest.bytes + reply.byteLength, replies }];
}

/** The records that rebuild all stored request ids. */
export function* requestRecords(names: RequestNames): IterableIterator<RequestDone> {
  const keptFrom = names[0]?.number ?? 0;
  for (const { number: group, begunAtMs: atMs, replies } of names)
    for (const [requestId, reply] of replies) yield { kind: 'requestDone', requestId, reply, group, atMs, keptFrom };
}
