/** The position of each table: how far its first snapshot has got, and which changes of the log that snapshot has seen. */
import type { JsonObject, SourcePosition } from '@ottla/connect';
import { nameKeyOf, type TableName } from '../database.ts';
import type { Change, SnapshotPoint } from './change-log.ts';

export class TableOffsets {
  readonly #server: string;
  readonly #store: (position: SourcePosition) => void;
  /** By `nameKeyOf`. A name has one topic, so it has one entry: that of the last table with this name. */
  readonly #entries = new Map<string, { readonly id: number | undefined; readonly offset: JsonObject }>();

  constructor(server: string, store: (position: SourcePosition) => void) {
    this.#server = server;
    this.#store = store;
  }

  /** Loads the captured tables' positions. It deletes the others, because a table that is captured again must be copied again. */
  load(positions: readonly SourcePosition[], captured: readonly TableName[]): void {
    const tables = new Map(captured.map((table) => [nameKeyOf(table), table]));
    for (const { partition, offset } of positions) {
      const { server, schema, table: name, id } = partition;
      if (typeof name !== 'string' || offset === null) continue;
      const table = typeof schema === 'string' ? tables.get(nameKeyOf({ schema, name })) : undefined;
      if (table === undefined || server !== this.#server || id !== table.id) this.#store({ partition, offset: null });
      else this.#entries.set(nameKeyOf(table), { id: table.id, offset });
    }
  }

  get(table: TableName): JsonObject | undefined {
    return this.isReplaced(table) ? undefined : this.#entries.get(nameKeyOf(table))?.offset;
  }

  /** Whether a table with this name was published. */
  hasName(table: TableName): boolean {
    return this.#entries.has(nameKeyOf(table));
  }

  /** Whether another table was published under this name. */
  isReplaced(table: TableName): boolean {
    return this.hasName(table) && this.#entries.get(nameKeyOf(table))?.id !== table.id;
  }

  /** Where in the log the table was copied. The id is ignored, since the copy also supersedes a dropped table with the same name. */
  pointOf(table: TableName): SnapshotPoint | undefined {
    const { since, unseen } = this.#entries.get(nameKeyOf(table))?.offset ?? {};
    if (typeof since !== 'string') return undefined;
    return { at: BigInt(since), unseen: unseen as SnapshotPoint['unseen'] };
  }

  set(table: TableName, point: SnapshotPoint | undefined, progress: JsonObject): void {
    const earlier = { ...table, id: this.#entries.get(nameKeyOf(table))?.id };
    if (this.isReplaced(table)) this.#store({ partition: this.#partitionOf(earlier), offset: null });
    const offset = {
      ...(point && { since: String(point.at) }),
      ...(point?.unseen && { unseen: point.unseen }),
      ...progress,
    };
    this.#entries.set(nameKeyOf(table), { id: table.id, offset });
    this.#store({ partition: this.#partitionOf(table), offset });
  }

  #partitionOf({ schema, name, id }: TableName): JsonObject {
    return { server: this.#server, schema, table: name, ...(id !== undefined && { id }) };
  }
}

/** Whether the rows of a snapshot contain the change. */
export function hasSeen({ at, unseen }: SnapshotPoint, change: Pick<Change, 'at' | 'source'>): boolean {
  if (change.at >= at) return false;
  if (unseen === undefined) return true;
  const { later } = unseen;
  if (later !== undefined && Number(change.source['ts_ms']) > later.timeMs && change.at >= BigInt(later.at))
    return false;
  const id = Number(change.source['txId']);
  // The ids have 32 bits and wrap around, so 5 comes after 4,294,967,290.
  return ((id - unseen.from) | 0) < 0 && !unseen.ids.includes(id);
}
