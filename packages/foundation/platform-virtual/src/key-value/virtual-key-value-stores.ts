/**
 * Key-value stores that know what was synced. After a crash they contain all batches up to the last synced one, and as
 * many of the later ones as the test chooses. A batch is kept as a whole or not at all. The test
 * `packages/foundation/platform-node/test/key-value/level-key-value-stores.slow.test.ts` shows how LevelDB handles torn
 * batches.
 *
 * Without latency, a sync completes in the same turn, so a crash between two events finds no unsynced batch.
 */
import {
  type KeyRange,
  type KeyValueOperation,
  type KeyValueStore,
  KeyValueStoreError,
  type KeyValueStores,
  type Timers,
  wait,
} from '@ottla/base';
import { ByteMap } from './byte-map.ts';

/** The state of one path: the durable entries, and the batches after them. */
interface StoreState {
  durable: ByteMap;
  seen: ByteMap;
  unsynced: (readonly KeyValueOperation[])[];
  /** The number of durable batches. */
  synced: number;
}

/** The duration of operations, measured with these timers. */
export interface KeyValueLatency {
  readonly timers: Timers;
  /** The duration of the next synced batch, in milliseconds. */
  readonly syncMs?: () => number;
  /** The duration of the next `get`, in milliseconds. */
  readonly getMs?: (key: Uint8Array) => number;
}

/** The faults of the next batches. */
export interface KeyValueFaults {
  /** The number of next batches that fail with `io`. */
  failingBatches: number;
  /** The effect of a failing batch on the content after a crash: nothing, or everything although it failed. */
  failingBatchLeaves: 'nothing' | 'everything';
}

/** A batch that was written. */
interface WrittenBatch {
  readonly path: string;
  readonly operations: readonly KeyValueOperation[];
}

export interface VirtualKeyValueStoresOptions {
  /** Records every batch, for `afterBatches`. */
  readonly record?: boolean;
  /** Default: every operation completes in the same turn, and survives a crash. */
  readonly latency?: KeyValueLatency;
}

/** The stores of one virtual machine. */
export class VirtualKeyValueStores implements KeyValueStores {
  readonly faults: KeyValueFaults = { failingBatches: 0, failingBatchLeaves: 'nothing' };
  private readonly states: Map<string, StoreState>;
  private readonly openPaths = new Set<string>();
  private readonly record: boolean;
  private readonly latency: KeyValueLatency | undefined;
  private readonly written: WrittenBatch[] = [];
  private dead = false;

  constructor(states: Map<string, StoreState> = new Map(), options: VirtualKeyValueStoresOptions = {}) {
    this.states = states;
    this.record = options.record === true;
    this.latency = options.latency;
  }

  /** The number of batches so far. Note it at an acknowledgement. Only for stores that record. */
  get batches(): number {
    return this.written.length;
  }

  /** New stores with the first `count` recorded batches, as after a crash at that boundary. */
  afterBatches(count: number): VirtualKeyValueStores {
    const states = new Map<string, StoreState>();
    for (const { path, operations } of this.written.slice(0, count)) {
      const state = states.getOrInsertComputed(path, emptyState);
      state.durable.apply(operations);
      state.seen.apply(operations);
    }
    return new VirtualKeyValueStores(states);
  }

  /** Changes a stored value, like a damaged disk. `change` receives a copy and returns the new content. */
  corrupt(path: string, key: Uint8Array, change: (value: Uint8Array) => Uint8Array | undefined): void {
    const state = this.states.get(path);
    const value = state?.seen.get(key);
    if (state === undefined || value === undefined) return;
    const changed = change(value);
    const operation: KeyValueOperation =
      changed === undefined ? { kind: 'delete', key } : { kind: 'put', key, value: changed };
    state.durable.apply([operation]);
    state.seen.apply([operation]);
  }

  async open(path: string): Promise<KeyValueStore> {
    await Promise.resolve();
    if (this.dead) throw new KeyValueStoreError('closed', `cannot open the store ${path}: its machine lost power`);
    if (this.openPaths.has(path))
      throw new KeyValueStoreError('locked', `cannot open the store ${path}: it is open already`);
    this.openPaths.add(path);
    const state = this.states.getOrInsertComputed(path, emptyState);
    return new VirtualStore(path, state, {
      isDead: () => this.dead,
      closed: () => void this.openPaths.delete(path),
      faults: this.faults,
      wrote: (operations) => {
        if (this.record) this.written.push({ path, operations });
      },
      syncs: () => this.pause(this.latency?.syncMs?.()),
      gets: (key) => this.pause(this.latency?.getMs?.(key)),
    });
  }

  private pause(ms: number | undefined): Promise<void> | undefined {
    const timers = this.latency?.timers;
    if (ms === undefined || timers === undefined) return undefined;
    return wait(timers, ms);
  }

  /** Cuts the power. The open stores fail. Of the batches after the last sync, the first `keep(count)` survive. */
  crash(keep: (unsyncedBatches: number) => number): VirtualKeyValueStores {
    this.dead = true;
    return this.clone(keep);
  }

  /** Other stores with the same content, by default with all batches. */
  clone(keep = (unsyncedBatches: number): number => unsyncedBatches): VirtualKeyValueStores {
    const after = new Map<string, StoreState>();
    for (const [path, state] of this.states) {
      const durable = state.durable.clone();
      for (const operations of state.unsynced.slice(0, keep(state.unsynced.length))) durable.apply(operations);
      after.set(path, { durable, seen: durable.clone(), unsynced: [], synced: 0 });
    }
    return new VirtualKeyValueStores(after, this.latency === undefined ? {} : { latency: this.latency });
  }
}

interface Owner {
  isDead(): boolean;
  closed(): void;
  readonly faults: KeyValueFaults;
  wrote(operations: readonly KeyValueOperation[]): void;
  /** Resolves when a sync that begins at this moment is complete; undefined if syncs take no time. */
  syncs(): Promise<void> | undefined;
  gets(key: Uint8Array): Promise<void> | undefined;
}

function emptyState(): StoreState {
  return { durable: new ByteMap(), seen: new ByteMap(), unsynced: [], synced: 0 };
}

class VirtualStore implements KeyValueStore {
  private readonly path: string;
  private readonly state: StoreState;
  private readonly owner: Owner;
  private isOpen = true;

  constructor(path: string, state: StoreState, owner: Owner) {
    this.path = path;
    this.state = state;
    this.owner = owner;
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    this.check();
    const value = this.state.seen.get(key);
    const pause = this.owner.gets(key);
    if (pause === undefined) return value;
    await pause;
    this.check();
    return value;
  }

  async batch(operations: readonly KeyValueOperation[], options: { readonly sync: boolean }): Promise<void> {
    this.check();
    const { faults } = this.owner;
    const fails = faults.failingBatches > 0 && faults.failingBatches-- > 0;
    const copy = operations.map(copyOf);
    if (!fails || faults.failingBatchLeaves === 'everything') {
      this.state.seen.apply(copy);
      this.state.unsynced.push(copy);
      this.owner.wrote(copy);
    }
    if (fails) throw new KeyValueStoreError('io', `cannot write to the store ${this.path}: a fault was laid`);
    const upTo = this.state.synced + this.state.unsynced.length;
    await (options.sync ? this.owner.syncs() : undefined);
    this.check();
    if (options.sync) this.sync(upTo);
  }

  /** Makes the first `upTo` batches durable. Some of them may already be, because of other syncs. */
  private sync(upTo: number): void {
    const { state } = this;
    const batches = state.unsynced.splice(0, Math.max(0, upTo - state.synced));
    for (const batch of batches) state.durable.apply(batch);
    state.synced += batches.length;
  }

  entries(range: KeyRange = {}): AsyncIterable<readonly [key: Uint8Array, value: Uint8Array]> {
    this.check();
    return inTurns(this.state.seen.entries(range));
  }

  async close(): Promise<void> {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.owner.closed();
  }

  private check(): void {
    if (this.isOpen && !this.owner.isDead()) return;
    throw new KeyValueStoreError(
      'closed',
      `cannot use the store ${this.path}: it was closed or its machine lost power`,
    );
  }
}

async function* inTurns<T>(items: readonly T[]): AsyncGenerator<T> {
  for (const item of items) {
    await Promise.resolve();
    yield item;
  }
}

function copyOf(operation: KeyValueOperation): KeyValueOperation {
  if (operation.kind === 'delete') return { kind: 'delete', key: operation.key.slice() };
  return { kind: 'put', key: operation.key.slice(), value: operation.value.slice() };
}
