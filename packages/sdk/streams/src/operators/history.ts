/**
 * The earlier versions of a table's rows, in a second store. A table has them if it sets `historyMs`, or if it cannot wait for a stream
 * that joins it (see `OrderPlan.tablesAhead`). The id of a version is its key and the time from which it was valid. It is deleted when no
 * record from before its end is expected any more.
 *
 * These times decide that. Suppose the table has processed a change of 10:05, while a record of 10:01 is still in a repartition topic:
 *
 * - `recordTimeMs` of the versions is the time of the table's latest change, 10:05.
 * - `pendingMs` of the task is the time of the earliest record that is still on its way, 10:01.
 * - `heldMs` of the task is the time of the earliest result that an operator holds back, such as an open window.
 * - `#passedMs` is the least of these three, but it never goes back. No record needs a version that has ended before it.
 * - `timeMs` of the versions is the stored event time, from which `historyMs` counts back. Without `historyMs`, it stores `#passedMs`.
 * - `horizonMs` of the task is the wall clock plus `maxAheadMs`. A later timestamp counts as wrong, and moves none of these times.
 *
 * A time of -1 is earlier than every record, so it keeps all versions.
 */
import { anyValue } from '../encoding/codec.ts';
import { entryId, sizedId, timeId } from '../encoding/ids.ts';
import type { Receiver, StoreSpec, TaskContext } from '../graph/graph.ts';
import { heldStillMsMax, heldVersionsMsMax } from '../limits.ts';
import type { Store, Timed } from '../state/store.ts';

export const historyShape = 'versions of rows';

/** This id is shorter than that of any version. Up to the time of its entry, versions were deleted although a result that was held back still needed them. */
const abandonedId = 'A';

export interface HistorySettings {
  /** The store of the current rows, and that of their versions. */
  readonly table: StoreSpec;
  readonly versions: StoreSpec;
  /** Set if the user has asked for versions. An update that is older than its row then only adds a version. */
  readonly historyMs: number | undefined;
  /** Whether the table runs ahead of a stream that joins it. It then keeps the versions after `#passedMs`. */
  readonly isAhead: boolean;
  /** Set if results that were held back join the table: the event time for which they are usually held. */
  readonly holdMs: number | undefined;
}

export class History {
  readonly #task: TaskContext;
  readonly #settings: HistorySettings;
  readonly #rows: Store;
  readonly #versions: Store;
  /** No stored record before this time is on its way to the task. */
  #passedMs = -1;
  /** The time of the earliest result that is held back, and the wall-clock time since which that is unchanged. */
  #held = { timeMs: -1, sinceMs: Infinity };

  constructor(task: TaskContext, settings: HistorySettings) {
    this.#task = task;
    this.#settings = settings;
    this.#rows = task.store(settings.table);
    this.#versions = task.store(settings.versions);
    if (settings.historyMs !== undefined) return;
    // This limit stops records from advancing the store's `timeMs`. `expire` sets that to `#passedMs`, which so survives a restart.
    this.#versions.limit = { timeMs: -1 };
    this.#passedMs = this.#versions.timeMs;
  }

  /** The version that was valid at a time. */
  rowAt(key: unknown, atMs: number): Timed | undefined {
    const { table, historyMs } = this.#settings;
    const packedKey = table.key.pack(key);
    const row = this.#rows.get(entryId(packedKey));
    if (row !== undefined && row.timestamp <= atMs) return row;
    const { recordTimeMs } = this.#versions;
    if (row === undefined && atMs >= recordTimeMs) return undefined;
    if (atMs < this.#keptFromMs && atMs < (this.#versions.get(abandonedId)?.timestamp ?? -1))
      throw new RangeError(
        `table ${table.name} has deleted its rows of ${new Date(atMs).toISOString()}, because a quiet stream held a result back for more than ${heldVersionsMsMax / 86_400_000} days. To join the current row instead, give the join graceMs: 0. To release such results in time, give the window or join that holds them idleTimeoutMs`,
      );
    // Without `historyMs`, a record that is out of order meets the current row, as in any other join.
    const isBeforeHistory = row !== undefined && row.timestamp > recordTimeMs;
    if (isBeforeHistory || atMs < this.#keptFromMs) return historyMs === undefined ? row : undefined;
    const version = this.#lastVersion(packedKey, atMs + 1);
    const [stored = null] = (version?.value ?? []) as unknown[];
    if (version === undefined || stored === null) return undefined;
    return {
      value: table.value === anyValue ? stored : table.value.unpack(stored as string),
      timestamp: version.timestamp,
    };
  }

  /** Wraps the operator that writes the rows. */
  before(write: Receiver): Receiver {
    const { table, historyMs } = this.#settings;
    return (key, value, timestamp, old) => {
      if (key === null) {
        write(key, value, timestamp, old);
        return;
      }
      const packedKey = table.key.pack(key);
      const row = this.#rows.get(entryId(packedKey));
      this.#versions.observe(timestamp);
      if (historyMs !== undefined) {
        const next =
          row !== undefined && row.timestamp <= timestamp
            ? undefined
            : (this.#firstVersion(packedKey, timestamp + 1, Infinity) ?? row);
        // A row far ahead of the clock would otherwise reject all updates until then.
        if (next !== undefined && next.timestamp <= this.#task.horizonMs) {
          this.add(key, { value, timestamp }, next.timestamp);
          return;
        }
      }
      const rowMs = row?.timestamp ?? -1;
      if (row !== undefined && rowMs < timestamp) this.add(key, row, timestamp);
      write(key, value, timestamp, old);
      if (this.#rows.get(entryId(packedKey)) === undefined) this.#addDeletion(key, timestamp, rowMs);
    };
  }

  /** Adds a version that was valid until `endMs`. Null is a deletion. */
  add(key: unknown, { value, timestamp }: Timed, endMs: number): void {
    const { table } = this.#settings;
    const id = prefixOf(table.key.pack(key)) + timeId(timestamp);
    const dueMs = Math.min(endMs, this.#task.horizonMs);
    const stored = value === null || table.value === anyValue ? value : table.value.pack(value);
    this.#versions.put(id, [stored, dueMs], timestamp);
    // A row may expire without a record. `rowAt` must know that it has changed since.
    this.#versions.observe(endMs);
    this.#versions.schedule(dueMs, `v${id}`);
  }

  expire(): void {
    const { recordTimeMs } = this.#versions;
    this.#passedMs = Math.max(this.#passedMs, this.#withHeld(Math.min(this.#task.pendingMs, recordTimeMs)));
    if (this.#settings.historyMs === undefined) this.#versions.advance(this.#passedMs);
    this.#versions.takeDue((name, item) => {
      // The version may have been replaced by one that ends later, as when a row is deleted and written in one millisecond.
      const [, dueMs = -1] = (this.#versions.get(name.slice(1))?.value ?? []) as [unknown?, number?];
      if (dueMs <= item.timestamp) this.#versions.delete(name.slice(1));
    }, this.#keptFromMs);
  }

  /** A deletion that is out of order ends the versions with later times, and is kept as long as the earlier ones. */
  #addDeletion(key: unknown, timestamp: number, rowMs: number): void {
    const packedKey = this.#settings.table.key.pack(key);
    const prefix = prefixOf(packedKey);
    if (rowMs > timestamp || this.#firstVersion(packedKey, timestamp + 1, Infinity) !== undefined)
      for (const { id } of this.#versions.list(prefix, prefix + timeId(Infinity))) this.#versions.delete(id);
    this.add(key, { value: null, timestamp }, Math.max(timestamp, this.#versions.recordTimeMs));
  }

  /** A stream that has stopped for good never releases its last results, and must not keep all further versions. */
  #withHeld(pendingMs: number): number {
    const { holdMs } = this.#settings;
    if (holdMs === undefined) return pendingMs;
    const { heldMs, wallMs } = this.#task;
    if (heldMs !== this.#held.timeMs || wallMs < this.#held.sinceMs) this.#held = { timeMs: heldMs, sinceMs: wallMs };
    const isStill = wallMs - this.#held.sinceMs >= heldStillMsMax;
    // The versions from `heldMs` on are kept. If nothing has been released for long, only those within the limit are.
    const limitMs = isStill ? pendingMs - holdMs - heldVersionsMsMax : -1;
    if (limitMs > Math.max(heldMs, this.#passedMs)) this.#versions.keep(abandonedId, 0, limitMs);
    return Math.min(pendingMs, Math.max(heldMs, limitMs));
  }

  /** The versions that have ended by this time are deleted. `historyMs` and `isAhead` each keep some, and the earlier time wins. */
  get #keptFromMs(): number {
    const { historyMs, isAhead } = this.#settings;
    return Math.min(
      historyMs === undefined ? Infinity : this.#versions.timeMs - historyMs,
      isAhead ? this.#passedMs : Infinity,
    );
  }

  /** A store only scans forwards, and a busy key has many versions, so this bisects the time before `toMs`. */
  #lastVersion(packedKey: string, toMs: number): Timed | undefined {
    let last = this.#firstVersion(packedKey, -1, toMs);
    for (let endMs = toMs; last !== undefined;) {
      const next = this.#firstVersion(packedKey, last.timestamp + 1, endMs);
      if (next === undefined) break;
      const middleMs = Math.ceil((next.timestamp + endMs) / 2);
      const later = this.#firstVersion(packedKey, middleMs, endMs);
      if (later === undefined) endMs = middleMs;
      last = later ?? next;
    }
    return last;
  }

  #firstVersion(packedKey: string, fromMs: number, toMs: number): Timed | undefined {
    const prefix = prefixOf(packedKey);
    const [first] = this.#versions.scan(prefix + timeId(fromMs), prefix + timeId(toMs));
    return first;
  }
}

function prefixOf(packedKey: string): string {
  return entryId(sizedId(packedKey));
}
