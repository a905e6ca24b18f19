/**
 * Opens the storage of a node, or returns the reason why it must not be used. A directory is *fresh* (never
 * bootstrapped), *whole*, or *refused*. A refused directory is not changed, and its node does not vote.
 */
import {
  type Crc32c,
  type KeyValueOperation,
  type KeyValueStore,
  KeyValueStoreError,
  type KeyValueStores,
} from '@ottla/base';
import { bootstrapSnapshot, type EntryId, type Membership, type Snapshot, type StoredState } from '@ottla/raft-core';
import { damagesNamedMax } from '../limits.ts';
import type { FieldWriter } from './fields.ts';
import { inspectStore, type Piece, type StoreFinding, type WholeStore } from './inspect-store.ts';
import { bootstrapKey, descriptionKey, pieceKey, stateKey } from './keys.ts';
import { RaftStorage } from './raft-storage.ts';
import { seal, sealable } from './sealed.ts';
import {
  type BootstrapRecord,
  bootstrapState,
  encodeBootstrapRecord,
  encodeDescription,
  encodeState,
  type StoreOwner,
  stateAfter,
} from './stored-values.ts';

export interface OpenStorageOptions {
  readonly stores: KeyValueStores;
  /** The directory of the store. */
  readonly path: string;
  readonly crc32c: Crc32c;
  /** The cluster and the node that open the store. */
  readonly owner: StoreOwner;
  /**
   * A record outside of the store shows that this node has run before. So an empty store has lost its data and is not
   * new.
   */
  readonly expectExisting: boolean;
  /** Reads the log of a legacy layout, if there is one; throws if it is damaged. The bootstrap includes it. */
  readonly legacy?: (store: KeyValueStore) => Promise<LegacyLog | undefined>;
}

/**
 * A log in a legacy layout. It becomes the first snapshot, and its keys are deleted in the batch that bootstraps the
 * quorum.
 */
export interface LegacyLog {
  readonly last: EntryId;
  readonly pieces: readonly Uint8Array[];
  readonly keys: readonly Uint8Array[];
}

/** An open storage and its content. */
export interface OpenedStorage {
  readonly storage: RaftStorage;
  readonly stored: StoredState;
}

/**
 * `missing`: the store existed before. `foreign`: it belongs to another cluster or node. `newer`: a later version wrote
 * it.
 */
export type StorageRefusal = 'damaged' | 'missing' | 'foreign' | 'newer';

/**
 * `bootstrap` writes the bootstrap marker, once, and keeps a legacy log. Without members, the node waits until it is
 * added to a quorum.
 */
export type StorageOpening =
  | {
      readonly kind: 'fresh';
      bootstrap(membership: Membership): Promise<OpenedStorage>;
      close(): Promise<void>;
    }
  | ({
      readonly kind: 'whole';
      /** The members at the bootstrap; empty if the node waited to be added. */
      readonly bootstrap: Membership;
    } & OpenedStorage)
  | { readonly kind: 'refused'; readonly reason: StorageRefusal; readonly message: string; readonly advice: string };

/** Rejects with the error of the store if it cannot be opened or read. Nothing was changed then. */
export async function openRaftStorage(options: OpenStorageOptions): Promise<StorageOpening> {
  const opened = await openStore(options);
  if (opened instanceof KeyValueStoreError)
    return refusal(options, 'damaged', `it cannot be opened (${opened.message})`);
  const legacy = await orClose(opened, async () => await options.legacy?.(opened));
  if (legacy !== undefined) return freshOpening(options, opened, legacy);
  const finding = await orClose(opened, () => inspectStore(opened, options.crc32c));
  if (finding.kind === 'empty' && !options.expectExisting) return freshOpening(options, opened);
  const refused = refusalOf(options, finding);
  if (refused !== undefined || finding.kind !== 'whole') {
    await opened.close();
    return refused ?? refusal(options, 'missing', 'it is empty, although this node has run before');
  }
  await orClose(opened, () => deleteLeftOver(opened, finding.whole));
  const { bootstrap } = finding.whole;
  return { kind: 'whole', bootstrap: bootstrap.membership, ...withStorage(options, opened, finding.whole) };
}

/** Damaged files of the store become a refusal. All other errors are thrown. */
async function openStore({ stores, path }: OpenStorageOptions): Promise<KeyValueStore | KeyValueStoreError> {
  try {
    return await stores.open(path);
  } catch (error) {
    if (error instanceof KeyValueStoreError && error.code === 'corrupt') return error;
    throw error;
  }
}

function freshOpening(options: OpenStorageOptions, store: KeyValueStore, legacy?: LegacyLog): StorageOpening {
  return {
    kind: 'fresh',
    bootstrap: (membership) => orClose(store, () => bootstrap(options, store, { membership, legacy })),
    close: () => store.close(),
  };
}

/** The bootstrap marker and the first state are in one batch, so neither exists without the other. */
async function bootstrap(
  options: OpenStorageOptions,
  store: KeyValueStore,
  from: { readonly membership: Membership; readonly legacy: LegacyLog | undefined },
): Promise<OpenedStorage> {
  const { membership, legacy } = from;
  const bootstrap: BootstrapRecord = { ...options.owner, membership };
  const operations: KeyValueOperation[] = (legacy?.keys ?? []).map((key) => ({ kind: 'delete', key }));
  const put = (key: Uint8Array, fields: FieldWriter): void => {
    operations.push({ kind: 'put', key, value: seal(key, fields, options.crc32c) });
  };
  const { state, snapshot, pieces } = beginning(membership, legacy, put);
  put(bootstrapKey, encodeBootstrapRecord(bootstrap));
  put(stateKey, encodeState(state));
  await store.batch(operations, { sync: true });
  const stored = { hardState: state.hardState, snapshot, entries: [] };
  return withStorage(options, store, { bootstrap, state, stored, pieces, broken: new Map() });
}

/** The first content of a store: an empty log, or the legacy log as a snapshot in the first slot. */
function beginning(
  membership: Membership,
  legacy: LegacyLog | undefined,
  put: (key: Uint8Array, fields: FieldWriter) => void,
): Pick<WholeStore, 'state' | 'pieces'> & { readonly snapshot: Snapshot } {
  if (legacy === undefined || legacy.last.index === 0)
    return { state: bootstrapState(), snapshot: bootstrapSnapshot(membership), pieces: new Map() };
  const pieces: Piece[] = [];
  let offset = 0;
  for (const bytes of legacy.pieces) {
    put(pieceKey(firstSlot, offset), sealable(bytes.byteLength).raw(bytes));
    pieces.push({ offset, bytes: bytes.byteLength });
    offset += bytes.byteLength;
  }
  const snapshot: Snapshot = { ...legacy.last, membership, bytes: offset };
  put(descriptionKey, encodeDescription({ slot: firstSlot, snapshot }));
  return { state: stateAfter(legacy.last, firstSlot), snapshot, pieces: new Map([[firstSlot, pieces]]) };
}

const firstSlot = 1;

function withStorage(options: OpenStorageOptions, store: KeyValueStore, whole: WholeStore): OpenedStorage {
  const { path, crc32c } = options;
  return { storage: new RaftStorage({ store, path, crc32c }, whole), stored: whole.stored };
}

/**
 * All values are valid. Snapshots that the state does not name were incomplete when the node stopped, so they are
 * deleted.
 */
async function deleteLeftOver(store: KeyValueStore, { state, pieces, broken }: WholeStore): Promise<void> {
  const operations: KeyValueOperation[] = [];
  for (const [slot, list] of pieces) {
    if (slot === state.slot) continue;
    for (const { offset } of list) operations.push({ kind: 'delete', key: pieceKey(slot, offset) });
  }
  for (const [slot, offsets] of broken)
    for (const offset of offsets) operations.push({ kind: 'delete', key: pieceKey(slot, offset) });
  if (operations.length > 0) await store.batch(operations, { sync: true });
}

type Refused = Extract<StorageOpening, { kind: 'refused' }>;

function refusalOf(options: OpenStorageOptions, finding: StoreFinding): Refused | undefined {
  const { owner } = options;
  if (finding.kind === 'newer')
    return refusal(options, 'newer', `a later version wrote it (format ${finding.version}); start that version`);
  if (finding.kind === 'empty') return undefined;
  const bootstrap = finding.kind === 'whole' ? finding.whole.bootstrap : finding.bootstrap;
  if (bootstrap !== undefined && bootstrap.clusterId !== owner.clusterId)
    return refusal(options, 'foreign', `it belongs to cluster ${bootstrap.clusterId}, not to ${owner.clusterId}`);
  if (bootstrap !== undefined && bootstrap.nodeId !== owner.nodeId)
    return refusal(options, 'foreign', `it belongs to node ${bootstrap.nodeId}, not to ${owner.nodeId}`);
  return finding.kind === 'damaged' ? refusal(options, 'damaged', phraseOf(finding.damages)) : undefined;
}

function phraseOf(damages: readonly string[]): string {
  const named = damages.slice(0, damagesNamedMax).join('; ');
  const others = damages.length - damagesNamedMax;
  return others > 0 ? `${named}; and ${others} more` : named;
}

const repairOf = {
  foreign: 'Start this node with its own data directory, or with an empty one to join the cluster as a new member.',
  newer: 'Only one version may write a directory.',
} as const;

/** The fault, the affected store, and the repair. */
function refusal({ path, owner }: OpenStorageOptions, reason: StorageRefusal, what: string): Refused {
  const repair =
    reason === 'foreign' || reason === 'newer'
      ? repairOf[reason]
      : `Node ${owner.nodeId} does not vote with it. If the other members have a leader: move its whole data directory away, run \`ottla cluster members readmit ${owner.nodeId}\`, and start the node with an empty directory while that command waits. If there is no other member: replace only its folder metadata/ from a backup, so that newer records stay, and start it with --cluster-generation; see "ottla manual a-damaged-metadata-store".`;
  const message = `The metadata log at ${path} is not used: ${what}.`;
  return { kind: 'refused', reason, message, advice: `Nothing was changed. ${repair}` };
}

/** Close the store after a failure. */
async function orClose<Result>(store: KeyValueStore, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    await store.close();
    throw error;
  }
}
