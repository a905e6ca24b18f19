/** Finds the keys of a topic that its table does not have, and publishes a delete event for each. A copy of the table must follow. */
import { messageOf } from '@ottla/base';
import {
  type ConnectRecord,
  DataError,
  getField,
  logicalNames,
  type Schema,
  type SourceContext,
  type Struct,
} from '@ottla/connect';
import {
  type CatalogTable,
  type Column,
  codeOf,
  columnsNamed,
  type Encode,
  fullName,
  type Raw,
  type Table,
} from '../database.ts';
import { sweptKeysMax, vanishedKeysMax } from '../limits.ts';
import { comparableOf, isStruct } from '../values/structs.ts';
import type { ChangeLog } from './change-log.ts';
import type { Events } from './events.ts';

export interface SweepParts {
  readonly log: ChangeLog;
  readonly events: Events;
  readonly context: SourceContext;
  readonly encoderOf: (schema: Schema, column: Column) => Encode;
  /** The keys are only counted, because they may be those of another writer. */
  readonly isDry?: boolean;
  /** Undefined: ask again later. */
  readonly query: (text: string, values: readonly Raw[]) => Promise<Raw[][] | undefined>;
}

export class Sweep {
  /** The vanished keys so far. */
  count = 0;
  /** Why keys may have stayed. */
  problem: string | undefined;
  readonly #parts: SweepParts;
  readonly #catalog: CatalogTable;
  readonly #table: Table;
  readonly #sample: ConnectRecord;
  readonly #key: readonly Column[];
  readonly #batches: AsyncIterator<readonly Pick<ConnectRecord, 'key' | 'value'>[]> | undefined;
  /** Keys that are not in the table, and that the topic has not deleted so far. */
  readonly #vanished = new Map<string, Struct>();
  #unchecked: (readonly [string, Struct])[] = [];
  /** Whether the unchecked keys have vanished before. They are checked again, because their rows may have come back meanwhile. */
  #isFinal = false;
  #keysMax = sweptKeysMax;

  /** `table` has the columns of the events. */
  constructor(parts: SweepParts, catalog: CatalogTable, table: Table) {
    this.#parts = parts;
    this.#catalog = catalog;
    this.#table = table;
    this.#sample = parts.events.sampleOf(table, parts.log.snapshotSource(table));
    this.#key = columnsNamed(table, isStruct(this.#sample.key) ? Object.keys(this.#sample.key) : []);
    this.#batches = parts.context.published?.(this.#sample)[Symbol.asyncIterator]();
  }

  /** Does a little of the work. Returns whether all is done. */
  async step(): Promise<boolean> {
    try {
      if (this.#unchecked.length > 0) await this.#check();
      else if (this.#vanished.size < vanishedKeysMax && (await this.#read())) this.#isFinal = false;
      else if (this.#vanished.size === 0) return true;
      else {
        [this.#unchecked, this.#isFinal] = [[...this.#vanished], true];
        this.#vanished.clear();
      }
      return false;
    } catch (error) {
      // An old key may be no value of the column's new type.
      if (!(error instanceof DataError) && !/^(22|CONNECT_DATA)/.test(codeOf(error))) throw error;
      this.problem = `Rows that have left ${fullName(this.#table)} may still be in its topic: ${messageOf(error)}`;
      await this.close();
      return true;
    }
  }

  async close(): Promise<void> {
    await this.#batches?.return?.();
  }

  /** False at the end of the topic. */
  async #read(): Promise<boolean> {
    const next = await this.#batches?.next();
    if (next === undefined || next.done === true) return false;
    const live = new Map<string, Struct>();
    for (const { key, value } of next.value) {
      const source = isStruct(value) && 'op' in value ? value['source'] : undefined;
      if (isStruct(value) ? value['op'] === 't' : key === null) continue;
      if (!isStruct(key)) throw new DataError('the topic has rows without a key, which cannot be deleted.');
      const id = this.#idOf(key);
      const isDeleted = isStruct(value)
        ? isStruct(source)
          ? value['op'] === 'd'
          : value['__deleted'] === 'true'
        : value === null;
      this.#vanished.delete(id);
      if (isDeleted) live.delete(id);
      else live.set(id, key);
    }
    this.#unchecked = [...live];
    return true;
  }

  async #check(): Promise<void> {
    const { log, events, encoderOf, query } = this.#parts;
    const { database } = log;
    const inexact = this.#key.find(isInexact);
    if (inexact !== undefined) throw new DataError(`its keys do not have the exact values of ${inexact.name}.`);
    // A power of two, so that MySQL prepares few statements.
    const keys = this.#unchecked.slice(0, 2 ** Math.floor(Math.log2(Math.min(this.#keysMax, this.#unchecked.length))));
    const values: Raw[] = [];
    const conditions = keys.map(([, key]) =>
      this.#key
        .map((column) => {
          const [value, name] = [getField(key, column.name), database.quote(column.name)];
          if (value === null || column.type === undefined) return `${name} is null`;
          return `${name} = ${database.parameter(values.push(rawOf(encoderOf(column.type.schema, column), value)) - 1)}`;
        })
        .join(' and '),
    );
    const [list, scope] = [
      this.#key.map(({ name }) => database.quote(name)).join(),
      log.scopeOf?.(this.#table)?.condition,
    ];
    const rows = await query(
      `select ${list} from ${this.#catalog.from} where (${conditions.join(' or ')}) and (${scope ?? 'true'})`,
      values,
    );
    this.#keysMax = rows === undefined ? Math.max(1, keys.length / 2) : Math.min(sweptKeysMax, 2 * this.#keysMax);
    if (rows === undefined) return;
    // The server's comparison may ignore case, so the keys that it returns are compared again.
    const places = this.#table.columns.map((column) => this.#key.indexOf(column));
    const found = new Set(
      rows.map((row) =>
        this.#idOf(
          events.keyOf(
            this.#table,
            places.map((place) => row[place]),
          ),
        ),
      ),
    );
    for (const [id, key] of keys.filter(([one]) => !found.has(one)))
      if (this.#isFinal) this.#publish(key);
      else this.#vanished.set(id, key);
    this.#unchecked = this.#unchecked.slice(keys.length);
  }

  /** A delete event does no harm if the topic deletes that key further on. */
  #publish(key: Struct): void {
    const { events, log, isDry = false } = this.#parts;
    if (!isDry) events.addDelete(this.#table, key, log.snapshotSource(this.#table));
    this.count++;
  }

  #idOf(key: Struct): string {
    return JSON.stringify(this.#key.map(({ name }) => comparableOf(getField(key, name))));
  }
}

/** Such a key would not be found in its table. */
function isInexact({ sqlType, type, tickMs = 1 }: Column): boolean {
  if (/^(float|interval|time with time zone|bit varying)/.test(sqlType)) return true;
  if (type?.schema.type === 'float64') return !sqlType.startsWith('double');
  return type?.schema.name === logicalNames.time || (type?.schema.name === logicalNames.timestamp && tickMs === 1);
}

function rawOf(encode: Encode, value: unknown): Raw {
  try {
    return encode(value);
  } catch (cause) {
    throw new DataError('the topic has keys of another form.', { cause });
  }
}
