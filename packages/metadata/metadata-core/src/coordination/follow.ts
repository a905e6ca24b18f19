/**
 * Replays records and collects the changes of each revision. A delta between two images does not contain them if a key
 * was written twice. Watches of keys and elections get each revision once, complete and in order.
 */

import type { MetadataImage } from '../image.ts';
import type { MetadataRecord } from '../record.ts';
import { type CoordinationRecord, coordinationKinds, revisionOf } from '../records/coordination.ts';
import { replayCoordination } from '../replay/coordination.ts';
import { replayAll } from '../replay.ts';
import type { Candidate } from '../state/candidate.ts';
import type { CoordinationState } from '../state/coordination-state.ts';
import type { KeyState } from '../state/key.ts';
import type { Revision } from '../state/revision.ts';
import { type CoordinationDelta, coordinationDelta } from './delta.ts';

/** All changes of one revision. Keys are in the order of their paths. */
export interface RevisionChanges {
  readonly revision: Revision;
  readonly keys: readonly KeyEvent[];
  readonly leaders: readonly LeaderEvent[];
}

/** `expired`: the key was deleted because its session got no keep-alive. If the session was closed, it is `deleted`. */
export interface KeyEvent {
  readonly kind: 'put' | 'deleted' | 'expired';
  readonly path: string;
  /** Undefined if it was deleted. */
  readonly key: KeyState | undefined;
  readonly previous: KeyState | undefined;
}

/** A candidate became the leader, changed its data as leader, or stopped to be the leader (`after` is undefined). */
export interface LeaderEvent {
  readonly before: Candidate | undefined;
  readonly after: Candidate | undefined;
}

/** Replays records and adds the changes of their revisions to `revisions`. Returns the new image. */
export function replayFollowing(
  image: MetadataImage,
  records: readonly MetadataRecord[],
  revisions: RevisionChanges[],
): MetadataImage {
  if (!hasRevisions(records)) return replayAll(image, records);
  let next = image;
  // Only the coordination state of each revision is needed here. An image for each revision would be large.
  let state = image.coordination;
  for (let at = 0; at < records.length;) {
    const end = endOfGroup(records, at);
    const group = records.slice(at, end);
    const before = state;
    if (group.every(isCoordination)) state = group.reduce(replayCoordination, before);
    else {
      next = replayAll(withCoordination(next, before), group);
      state = next.coordination;
    }
    // A new generation skips revisions, so there are no changes of single revisions to report.
    const isJump = group.some(({ kind }) => kind === 'generationBegun');
    const changes = isJump ? undefined : changesOf(before, state, group);
    if (changes !== undefined) revisions.push(changes);
    at = end;
  }
  return withCoordination(next, state);
}

function withCoordination(image: MetadataImage, coordination: CoordinationState): MetadataImage {
  return image.coordination === coordination ? image : { ...image, coordination };
}

/** Adds the changes of records that were replayed before. */
export function followReplayed({ before, after, records }: ReplayedStep, revisions: RevisionChanges[]): void {
  if (!hasRevisions(records)) return;
  // The record of the request id is the last one, and changes nothing that watches report.
  const changing = records.at(-1)?.kind === 'requestDone' ? records.slice(0, -1) : records;
  if (endOfGroup(changing, 0) < changing.length) {
    replayFollowing(before, records, revisions);
    return;
  }
  const changes = changesOf(before.coordination, after.coordination, changing);
  if (changes !== undefined) revisions.push(changes);
}

/** Replayed records, with the images before and after them. */
export interface ReplayedStep {
  readonly before: MetadataImage;
  readonly after: MetadataImage;
  readonly records: readonly MetadataRecord[];
}

/** A standby takes its keys with the revisions of another cluster, so its watches read the whole state again. */
function hasRevisions(records: readonly MetadataRecord[]): boolean {
  return records.some(isCoordination) && !records.some(({ kind }) => kind === 'siteSet');
}

function isCoordination(record: MetadataRecord): record is CoordinationRecord {
  return record.kind in coordinationKinds;
}

/**
 * The end of the group that starts here. Records of the same revision are one group. Records without a revision form a
 * group if they are consecutive.
 */
function endOfGroup(records: readonly MetadataRecord[], start: number): number {
  const revision = groupOf(records[start]);
  let end = start + 1;
  while (end < records.length && groupOf(records[end]) === revision) end += 1;
  return end;
}

function groupOf(record: MetadataRecord | undefined): Revision | undefined {
  return record !== undefined && isCoordination(record) ? revisionOf(record) : undefined;
}

function changesOf(
  from: CoordinationState,
  to: CoordinationState,
  group: readonly MetadataRecord[],
): RevisionChanges | undefined {
  const delta = writtenKeys(from, to, group) ?? coordinationDelta(from, to);
  if (delta === undefined) return undefined;
  const isExpiry = group.some((record) => record.kind === 'sessionEnded' && record.reason === 'expired');
  const gone = isExpiry ? 'expired' : 'deleted';
  const keys = delta.keys.map(({ key: path, before: previous, after: key }): KeyEvent => {
    return { kind: key === undefined ? gone : 'put', path, key, previous };
  });
  return { revision: delta.revision, keys, leaders: delta.candidates.filter(isAboutLeading) };
}

/**
 * A fast path for a revision with a single record about a key, which is the most frequent case. Only that key is
 * compared. Undefined if more may have changed.
 */
function writtenKeys(
  from: CoordinationState,
  to: CoordinationState,
  group: readonly MetadataRecord[],
): Pick<CoordinationDelta, 'revision' | 'keys' | 'candidates'> | undefined {
  const [record] = group;
  if (record === undefined || group.length > 1 || from.revision === to.revision) return undefined;
  if (record.kind !== 'keySet' && record.kind !== 'keyDeleted') return undefined;
  // The revision has increased, so the record was applied.
  const after = record.kind === 'keySet' ? record.key : undefined;
  const path = record.kind === 'keySet' ? record.key.path : record.path;
  const before = from.keys.get(path);
  return { revision: to.revision, keys: before === after ? [] : [{ key: path, before, after }], candidates: [] };
}

/** Whether the candidate leads before or after the change. Only a leader has a fencing token other than 0. */
function isAboutLeading({ before, after }: LeaderEvent): boolean {
  return (before?.token ?? 0) !== 0 || (after?.token ?? 0) !== 0;
}
