/**
 * Store partitions in one lmdb database. A key is the number of its store partition and the id; number 0 has the checkpoints.
 * lmdb refuses long keys, so a long id is cut and gets a hash, and its value begins with the whole id.
 * The stored keys `shelf NAME` and `shelves` hold the head of a store partition, and the number of store partitions.
 */
import { bytesOf, timeAt, timeChars, timeId } from '../encoding/ids.ts';
import { native } from '../encoding/slab.ts';
import { diskKeyBytesMax, pageEntriesMax } from '../limits.ts';
import type { Change, Checkpoint, Row, Storage, StorePartition } from './storage.ts';

/** The used part of lmdb. */
interface Database {
  /** The buffer is valid until the next call. */
  getBinaryFast(key: string): Buffer | undefined;
  getRange(options: { start: string; end: string }): Iterable<{ readonly key: string; readonly value: Buffer }>;
  putSync(key: string, value: Uint8Array): unknown;
  removeSync(key: string): unknown;
  transactionSync(work: () => void): unknown;
  close(): Promise<void>;
}

interface DiskParts {
  readonly instanceId: string;
  readonly hash: (id: string) => string;
  readonly closed: () => Promise<void>;
}

interface StorePartitionHead {
  readonly number: number;
  readonly checkpoint?: Checkpoint | undefined;
}

const numberChars = 4;

/** Lets lmdb take and return keys as binary strings, without a buffer for each. */
export const keyEncoder: {
  readonly writeKey: (key: unknown, target: Uint8Array, start: number) => number;
  readonly readKey: (source: Uint8Array, start: number, end: number) => string;
} = {
  writeKey: (key, target, start) => {
    const { length } = key as string;
    // lmdb takes a new buffer after this error.
    if (start + length > target.length) throw new RangeError('the key does not fit into its buffer');
    return start + native.latin1Write.call(target, key as string, start, length);
  },
  readKey: (source, start, end) => native.latin1Slice.call(source, start, end),
};

export class DiskStorage implements Storage {
  readonly instanceId: string;
  readonly isDurable = true;
  readonly #database: Database;
  readonly #parts: DiskParts;
  readonly #storePartitions = new Map<string, StorePartition>();

  constructor(database: Database, parts: DiskParts) {
    this.#database = database;
    this.#parts = parts;
    const known = this.#read('instance') as string | undefined;
    this.instanceId = known ?? parts.instanceId;
    if (known === undefined) this.transaction(() => this.#write('instance', this.instanceId));
    const [start, end] = [`${prefixOf(0)}shelf `, `${prefixOf(0)}shelf!`];
    const names = Array.from(database.getRange({ start, end }), ({ key }) => key.slice(start.length));
    for (const name of names) this.storePartition(name);
  }

  get memberId(): string | undefined {
    return this.#read('member') as string | undefined;
  }

  keepMemberId(memberId: string): void {
    this.transaction(() => this.#write('member', memberId));
  }

  storePartitions(): Iterable<StorePartition> {
    return this.#storePartitions.values();
  }

  storePartition(name: string): StorePartition {
    return this.#storePartitions.getOrInsertComputed(name, () => this.#open(`shelf ${name}`));
  }

  transaction(work: () => void): void {
    this.#database.transactionSync(work);
  }

  async close(): Promise<void> {
    await this.#database.close();
    await this.#parts.closed();
  }

  #open(name: string): StorePartition {
    let head = this.#read(name) as StorePartitionHead | undefined;
    if (head === undefined) {
      const number = ((this.#read('shelves') as number | undefined) ?? 0) + 1;
      head = { number };
      this.transaction(() => {
        this.#write('shelves', number);
        this.#write(name, { number });
      });
    }
    const { number } = head;
    return new DiskStorePartition(this.#database, head, this.#parts.hash, (checkpoint) =>
      this.#write(name, { number, checkpoint }),
    );
  }

  #read(name: string): unknown {
    const value = this.#database.getBinaryFast(prefixOf(0) + name);
    return value && JSON.parse(value.toString('utf8', 0, value.length));
  }

  #write(name: string, value: unknown): void {
    this.#database.putSync(prefixOf(0) + name, Buffer.from(JSON.stringify(value)));
  }
}

class DiskStorePartition implements StorePartition {
  checkpoint: Checkpoint | undefined;
  readonly #database: Database;
  readonly #prefix: string;
  readonly #end: string;
  readonly #hash: DiskParts['hash'];
  readonly #save: (checkpoint: Checkpoint | undefined) => void;

  constructor(
    database: Database,
    head: StorePartitionHead,
    hash: DiskParts['hash'],
    save: (checkpoint?: Checkpoint) => void,
  ) {
    this.checkpoint = head.checkpoint;
    this.#database = database;
    this.#prefix = prefixOf(head.number);
    this.#end = prefixOf(head.number + 1);
    this.#hash = hash;
    this.#save = save;
  }

  get isEmpty(): boolean {
    return this.checkpoint === undefined && this.range('', '\u0100', 1).length === 0;
  }

  get(id: string): string | undefined {
    const value = this.#database.getBinaryFast(this.#keyOf(id));
    return (
      value && native.latin1Slice.call(value, id.length < diskKeyBytesMax ? 0 : timeChars + id.length, value.length)
    );
  }

  range(from: string, to: string, limit: number): Row[] {
    const start = this.#prefix + from.slice(0, diskKeyBytesMax);
    const last = to.length < diskKeyBytesMax && to < '\u0100' ? this.#prefix + to : this.#end;
    const rows: Row[] = [];
    // Long ids with the same beginning are in the order of their hashes, so all of them are read and sorted.
    let hasLongIds = false;
    let previous: string | undefined;
    for (const { key, value } of this.#database.getRange({ start, end: last })) {
      const beginning = key.slice(numberChars, numberChars + diskKeyBytesMax);
      if (beginning >= to || (rows.length >= limit && beginning !== previous)) break;
      previous = beginning;
      const stored = native.latin1Slice.call(value, 0, value.length);
      if (beginning.length < diskKeyBytesMax) {
        rows.push([beginning, stored]);
        continue;
      }
      hasLongIds = true;
      const end = timeChars + timeAt(stored, 0);
      const id = stored.slice(timeChars, end);
      if (id >= from && id < to) rows.push([id, stored.slice(end)]);
    }
    return hasLongIds ? rows.sort(([one], [other]) => (one < other ? -1 : 1)).slice(0, limit) : rows;
  }

  write(changes: readonly Change[], checkpoint: Checkpoint | undefined): void {
    for (const [id, stored] of changes) {
      const key = this.#keyOf(id);
      if (stored === undefined) this.#database.removeSync(key);
      else this.#database.putSync(key, bytesOf(id.length < diskKeyBytesMax ? stored : timeId(id.length) + id + stored));
    }
    this.checkpoint = checkpoint;
    this.#save(checkpoint);
  }

  /** In several transactions. The first one removes the checkpoint, so the next start continues after a crash. */
  clear(): void {
    while (!this.isEmpty) this.shrink();
  }

  shrink(): void {
    const deletions = this.range('', '\u0100', 32 * pageEntriesMax).map(([id]): Change => [id, undefined]);
    this.#database.transactionSync(() => this.write(deletions, undefined));
  }

  #keyOf(id: string): string {
    return this.#prefix + (id.length < diskKeyBytesMax ? id : id.slice(0, diskKeyBytesMax) + this.#hash(id));
  }
}

function prefixOf(number: number): string {
  return timeId(number).slice(-numberChars);
}
