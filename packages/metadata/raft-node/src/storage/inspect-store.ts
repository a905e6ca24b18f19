/**
 * Reads a whole store and classifies it. It changes nothing and reports damaged or missing values. Damage never permits
 * the node to delete data, to vote, or to bootstrap again (FAULT-19, FAULT-26, FAULT-27).
 */
import { type Crc32c, type KeyValueStore, KeyValueStoreError } from '@ottla/base';
import { bootstrapSnapshot, type Entry, type LogIndex, type Snapshot, type StoredState } from '@ottla/raft-core';
import { bootstrapKey, descriptionKey, type KeyMeaning, meaningOf, nameOf, stateKey } from './keys.ts';
import { open } from './sealed.ts';
import {
  type BootstrapRecord,
  type Description,
  decodeBootstrapRecord,
  decodeDescription,
  decodeEntry,
  decodeState,
  type LogState,
} from './stored-values.ts';

/** A piece of a snapshot. */
export interface Piece {
  readonly offset: number;
  readonly bytes: number;
}

/** A store in which every value is valid. */
export interface WholeStore {
  readonly bootstrap: BootstrapRecord;
  readonly state: LogState;
  readonly stored: StoredState;
  /** Pieces by slot, in order. Slots that the state does not name are left over from an interrupted write. */
  readonly pieces: ReadonlyMap<number, readonly Piece[]>;
  /** The positions of unreadable pieces, by slot. All of them are left over. */
  readonly broken: ReadonlyMap<number, readonly number[]>;
}

/** `damages`: one phrase for each fault. `newer`: written by a later version, which this one cannot read. */
export type StoreFinding =
  | { readonly kind: 'empty' }
  | { readonly kind: 'whole'; readonly whole: WholeStore }
  | { readonly kind: 'damaged'; readonly damages: readonly string[]; readonly bootstrap: BootstrapRecord | undefined }
  | { readonly kind: 'newer'; readonly version: number };

/** All values that were read so far. */
interface Reading {
  readonly crc32c: Crc32c;
  readonly damages: string[];
  isEmpty: boolean;
  newer: number | undefined;
  bootstrap: BootstrapRecord | undefined;
  state: LogState | undefined;
  description: Description | undefined;
  readonly entries: Map<number, Entry>;
  readonly pieces: Map<number, Piece[]>;
  readonly brokenPieces: Map<number, number[]>;
}

export async function inspectStore(store: KeyValueStore, crc32c: Crc32c): Promise<StoreFinding> {
  const reading: Reading = {
    crc32c,
    damages: [],
    isEmpty: true,
    newer: undefined,
    bootstrap: undefined,
    state: undefined,
    description: undefined,
    entries: new Map(),
    pieces: new Map(),
    brokenPieces: new Map(),
  };
  try {
    for await (const [key, value] of store.entries()) readValue(reading, key, value);
  } catch (error) {
    if (!(error instanceof KeyValueStoreError) || error.code !== 'corrupt') throw error;
    reading.isEmpty = false;
    reading.damages.push(`the store cannot be read to its end (${error.message})`);
  }
  if (reading.isEmpty) return { kind: 'empty' };
  if (reading.newer !== undefined) return { kind: 'newer', version: reading.newer };
  return evaluate(reading);
}

function readValue(reading: Reading, key: Uint8Array, value: Uint8Array): void {
  reading.isEmpty = false;
  const meaning = meaningOf(key);
  const opened = open(key, value, reading.crc32c);
  if (opened.kind === 'newer') reading.newer = opened.version;
  else if (opened.kind === 'damaged' || !decodeInto(reading, meaning, opened.fields)) noteBroken(reading, meaning);
}

/** False if the fields are invalid. */
function decodeInto(reading: Reading, meaning: KeyMeaning, fields: Uint8Array): boolean {
  switch (meaning.kind) {
    case 'bootstrap':
      reading.bootstrap = decodeBootstrapRecord(fields);
      return reading.bootstrap !== undefined;
    case 'state':
      reading.state = decodeState(fields);
      return reading.state !== undefined;
    case 'description':
      reading.description = decodeDescription(fields);
      return reading.description !== undefined;
    case 'entry': {
      const entry = decodeEntry(fields, meaning.index as LogIndex);
      if (entry !== undefined) reading.entries.set(meaning.index, entry);
      return entry !== undefined;
    }
    case 'piece':
      reading.pieces.getOrInsert(meaning.slot, []).push({ offset: meaning.offset, bytes: fields.byteLength });
      return true;
    case 'unknown':
      return false;
  }
}

/** Only pieces in the slot of the current snapshot matter. */
function noteBroken(reading: Reading, meaning: KeyMeaning): void {
  if (meaning.kind === 'piece') reading.brokenPieces.getOrInsert(meaning.slot, []).push(meaning.offset);
  else reading.damages.push(brokenPhrase(meaning));
}

function brokenPhrase(meaning: KeyMeaning): string {
  return `${nameOf(meaning)} has a wrong checksum or is invalid`;
}

/** Checks the decoded values against each other: the store must have exactly the entries and the snapshot that its state lists. */
function evaluate(reading: Reading): StoreFinding {
  const { damages, bootstrap, state } = reading;
  const isBroken = (name: string): boolean => damages.some((damage) => damage.startsWith(name));
  for (const [value, key] of [
    [bootstrap, bootstrapKey],
    [state, stateKey],
  ] as const) {
    const name = nameOf(meaningOf(key));
    if (value === undefined && !isBroken(name)) damages.push(`${name} is missing`);
  }
  if (bootstrap === undefined || state === undefined) return { kind: 'damaged', damages, bootstrap };
  const entries = checkedEntries(reading, state);
  const snapshot = checkedSnapshot(reading, state, bootstrap);
  if (damages.length > 0 || snapshot === undefined) return { kind: 'damaged', damages, bootstrap };
  const stored = { hardState: state.hardState, snapshot, entries };
  const { pieces, brokenPieces: broken } = reading;
  return { kind: 'whole', whole: { bootstrap, state, stored, pieces, broken } };
}

/** Returns the entries of the log. Reports missing ones, and entries outside of the bounds. */
function checkedEntries({ damages, entries }: Reading, state: LogState): readonly Entry[] {
  const inOrder: Entry[] = [];
  if (state.hardState.commit > state.last)
    damages.push(`the state has committed ${state.hardState.commit} of ${state.last} entries`);
  for (let index: number = state.first; index <= state.last; index += 1) {
    const entry = entries.get(index);
    if (entry !== undefined) inOrder.push(entry);
    else if (!damages.some((damage) => damage.startsWith(`entry ${index} `))) damages.push(`entry ${index} is missing`);
  }
  if (inOrder.length < entries.size)
    damages.push(`there are entries outside the log, which extends from ${state.first} to ${state.last}`);
  return inOrder;
}

/** Returns the snapshot that the state names. Reports missing pieces. */
function checkedSnapshot(reading: Reading, state: LogState, bootstrap: BootstrapRecord): Snapshot | undefined {
  const { damages, description, pieces, brokenPieces } = reading;
  if (state.slot === 0) return bootstrapSnapshot(bootstrap.membership);
  const name = nameOf(meaningOf(descriptionKey));
  if (description === undefined) {
    if (!damages.some((damage) => damage.startsWith(name))) damages.push(`${name} is missing`);
    return undefined;
  }
  if (description.slot !== state.slot) damages.push(`${name} is for slot ${description.slot}, not ${state.slot}`);
  for (const offset of brokenPieces.get(state.slot) ?? [])
    damages.push(brokenPhrase({ kind: 'piece', slot: state.slot, offset }));
  const { snapshot } = description;
  let reached = 0;
  for (const { offset, bytes } of pieces.get(state.slot) ?? []) if (offset === reached) reached += bytes;
  if (reached !== snapshot.bytes) damages.push(`the snapshot has ${reached} of its ${snapshot.bytes} bytes`);
  if (state.first > snapshot.index + 1)
    damages.push(`the log begins at ${state.first}, behind the snapshot's end at ${snapshot.index}`);
  return snapshot;
}
