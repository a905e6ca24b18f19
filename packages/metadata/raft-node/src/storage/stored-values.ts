/** The fields of stored values. Decoders return undefined for bytes that no node can have written. */
import { assert } from '@ottla/base';
import type { Entry, EntryId, HardState, LogIndex, Membership, NodeId, Snapshot, Term } from '@ottla/raft-core';
import { FieldReader, type FieldWriter } from './fields.ts';
import { sealable } from './sealed.ts';

/** The owner of the store. */
export interface StoreOwner {
  readonly clusterId: string;
  readonly nodeId: NodeId;
}

/** Written once, with the first batch. */
export interface BootstrapRecord extends StoreOwner {
  /** The initial members; empty if the node joins an existing quorum. */
  readonly membership: Membership;
}

/**
 * The required content of the store. INV-STORE-1: exactly the entries from `first` to `last` exist (none if first =
 * last + 1), and commit <= last. INV-STORE-2: the pieces in the slot form the snapshot without a gap, and first <= its
 * index + 1.
 */
export interface LogState {
  readonly hardState: HardState;
  readonly first: LogIndex;
  readonly last: LogIndex;
  /** The slot of the newest snapshot; 0 if there is only the bootstrap. */
  readonly slot: number;
}

/** The newest snapshot and its slot. */
export interface Description {
  readonly slot: number;
  readonly snapshot: Snapshot;
}

const entryKind = { command: 0, noop: 1, membership: 2 } as const;

export function encodeBootstrapRecord({ clusterId, nodeId, membership }: BootstrapRecord): FieldWriter {
  const writer = sealable().text(clusterId).number(nodeId);
  writeMembership(writer, membership);
  return writer;
}

export function decodeBootstrapRecord(bytes: Uint8Array): BootstrapRecord | undefined {
  const reader = new FieldReader(bytes);
  const clusterId = reader.text();
  const nodeId = reader.number() as NodeId;
  const membership = readMembership(reader);
  return reader.isWhole ? { clusterId, nodeId, membership } : undefined;
}

export function encodeState({ hardState, first, last, slot }: LogState): FieldWriter {
  const { term, vote, commit } = hardState;
  const writer = sealable(64)
    .number(term)
    .byte(vote === undefined ? 0 : 1);
  return writer
    .number(vote ?? 0)
    .number(commit)
    .number(first)
    .number(last)
    .number(slot);
}

export function decodeState(bytes: Uint8Array): LogState | undefined {
  const reader = new FieldReader(bytes);
  const term = reader.number() as Term;
  const hasVoted = reader.byte() === 1;
  const vote = reader.number() as NodeId;
  const hardState = { term, vote: hasVoted ? vote : undefined, commit: reader.number() as LogIndex };
  const first = reader.number() as LogIndex;
  const last = reader.number() as LogIndex;
  const slot = reader.number();
  return reader.isWhole ? { hardState, first, last, slot } : undefined;
}

export function encodeDescription({ slot, snapshot }: Description): FieldWriter {
  const writer = sealable(96, snapshot.membership)
    .number(slot)
    .number(snapshot.index)
    .number(snapshot.term)
    .number(snapshot.bytes);
  writeMembership(writer, snapshot.membership);
  return writer;
}

export function decodeDescription(bytes: Uint8Array): Description | undefined {
  const reader = new FieldReader(bytes);
  const slot = reader.number();
  const index = reader.number() as LogIndex;
  const term = reader.number() as Term;
  const length = reader.number();
  const membership = readMembership(reader);
  return reader.isWhole ? { slot, snapshot: { index, term, bytes: length, membership } } : undefined;
}

export function encodeEntry(entry: Entry): FieldWriter {
  const bytes = entry.kind === 'command' ? entry.bytes.byteLength : 64;
  const writer = sealable(bytes + 9, entry.kind === 'membership' ? entry.membership : undefined)
    .byte(entryKind[entry.kind])
    .number(entry.term);
  if (entry.kind === 'command') writer.raw(entry.bytes);
  else if (entry.kind === 'membership') writeMembership(writer, entry.membership);
  return writer;
}

/** The entry at `index`, which is stored in the key only. */
export function decodeEntry(bytes: Uint8Array, index: LogIndex): Entry | undefined {
  const reader = new FieldReader(bytes);
  const kind = reader.byte();
  const entryId = { index, term: reader.number() as Term };
  const entry = readEntry(reader, kind, entryId);
  return reader.isWhole ? entry : undefined;
}

function readEntry(reader: FieldReader, kind: number, entryId: Pick<Entry, 'index' | 'term'>): Entry | undefined {
  if (kind === entryKind.command) return { ...entryId, kind: 'command', bytes: reader.rest() };
  if (kind === entryKind.noop) return { ...entryId, kind: 'noop' };
  if (kind === entryKind.membership) return { ...entryId, kind: 'membership', membership: readMembership(reader) };
  return undefined;
}

/** A membership is the last field of its value. Without directories, it has the bytes that versions below feature level 13 read. */
function writeMembership(writer: FieldWriter, membership: Membership): void {
  const { voters, outgoing, learners, labels, directories } = membership;
  writer.numbers(voters).numbers(outgoing).numbers(learners);
  writeTexts(writer, labels);
  if (directories !== undefined) writeTexts(writer, directories);
}

function writeTexts(writer: FieldWriter, texts: ReadonlyMap<NodeId, string>): void {
  writer.numbers([...texts.keys()]);
  for (const text of texts.values()) writer.text(text);
}

function readMembership(reader: FieldReader): Membership {
  const voters = reader.numbers() as NodeId[];
  const outgoing = reader.numbers() as NodeId[];
  const learners = reader.numbers() as NodeId[];
  const labels = readTexts(reader);
  return { voters, outgoing, learners, labels, ...(reader.hasMore && { directories: readTexts(reader) }) };
}

function readTexts(reader: FieldReader): ReadonlyMap<NodeId, string> {
  return new Map(reader.numbers().map((id) => [id as NodeId, reader.text()]));
}

/** The state after a bootstrap. */
export function bootstrapState(): LogState {
  const none = 0 as LogIndex;
  const hardState = { term: 0 as Term, vote: undefined, commit: none };
  const state = { hardState, first: 1 as LogIndex, last: none, slot: 0 };
  assert(state.first === state.last + 1, 'a log begins without entries');
  return state;
}

/** The state when the snapshot in this slot contains all entries up to its index. */
export function stateAfter({ index, term }: EntryId, slot: number): LogState {
  const hardState = { term, vote: undefined, commit: index };
  return { hardState, first: (index + 1) as LogIndex, last: index, slot };
}
