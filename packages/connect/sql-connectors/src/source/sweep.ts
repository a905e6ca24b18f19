/**
 * Finds the keys of a topic that its table no longer has (vanished keys), and publishes a delete event for each. A copy of the table must
 * follow. Keys from before the table's key was changed (former keys) get a tombstone.
 */
import { messageOf } from '@ottla/base';
import {
  type ConnectRecord,
  DataError,
  getField,
  isStruct,
  logicalNames,
  type PublishedRecord,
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
import { otherSourcesMax, sweptKeysMax, vanishedKeysMax } from '../limits.ts';
import { comparableOf } from '../values/structs.ts';
import type { ChangeLog } from './change-log.ts';
import type { Events } from './events.ts';
import { inPresentUnits, presentKeyOf } from './former-keys.ts';

export interface SweepParts {
  readonly log: ChangeLog;
  readonly events: Events;
  readonly context: SourceContext;
  readonly encoderOf: (schema: Schema, column: Column) => Encode;
  /** Whether the source copies tables again by itself. Only then it retires the keys of a former form. */
  readonly heals: boolean;
  /** The keys are only counted, because they may be those of another writer. */
  readonly isDry?: boolean;
  /** Queries the table. Undefined if that is not possible right now, so the caller tries again later. */
  readonly query: (text: string, values: readonly Raw[]) => Promise<Raw[][] | undefined>;
}

export class Sweep {
  /** The number of vanished keys so far. */
  count = 0;
  /** The number of former keys so far. Each gets a tombstone, because the copy publishes its row under another key. */
  formerCount = 0;
  /** A warning if the sweep has ended early, so that vanished keys may remain in the topic. */
  problem: string | undefined;
  /** Whether the server has refused a key. PostgreSQL then accepts no further query in that transaction. */
  hasFailedQuery = false;
  readonly #parts: SweepParts;
  readonly #catalog: CatalogTable;
  readonly #table: Table;
  readonly #sample: ConnectRecord;
  readonly #key: readonly Column[];
  readonly #batches: AsyncIterator<readonly PublishedRecord[]> | undefined;
  /** Keys that are not in the table, and that the topic has not deleted so far. */
  readonly #vanished = new Map<string, Struct>();
  /** Keys of a former form that the topic has not deleted so far, with the keys that their rows have now. */
  readonly #former = new Map<
    string,
    Pick<PublishedRecord, 'key' | 'keySchema'> & { readonly present: Struct | undefined }
  >();
  /** The ids of those present keys for which the topic has no later record. */
  readonly #presentKeysToCheck = new Set<string>();
  /** The other sources whose records show their origin. */
  readonly #otherSources = new Set<string>();
  #isDone = false;
  #unchecked: (readonly [string, Struct])[] = [];
  /** Whether the unchecked keys have vanished before. They are checked again, because their rows may have come back meanwhile. */
  #isSecondCheck = false;
  #keysMax = sweptKeysMax;

  /** `table` has the columns of the events. */
  constructor(parts: SweepParts, catalog: CatalogTable, table: Table) {
    this.#parts = parts;
    this.#catalog = catalog;
    this.#table = table;
    this.#sample = parts.events.sampleOf(table, parts.log.snapshotSource(table));
    this.#key = columnsNamed(table, isStruct(this.#sample.key) ? Object.keys(this.#sample.key) : []);
    const withFormerKeys = parts.heals && this.#key.length > 0;
    this.#batches = parts.context.published?.(this.#sample, { withFormerKeys })[Symbol.asyncIterator]();
  }

  /** Whether the next step asks the topic, and not the table. */
  get readsTopic(): boolean {
    return !this.#isDone && this.#unchecked.length === 0;
  }

  /** `count` with the keys that the next steps delete, unless their rows have come back. */
  get expectedCount(): number {
    return this.count + (this.#isSecondCheck ? this.#unchecked.length : 0);
  }

  /** Does a little of the work. Returns whether all is done. */
  async step(): Promise<boolean> {
    if (this.#isDone) return true;
    try {
      const hasRoom = this.#vanished.size < vanishedKeysMax;
      if (this.#unchecked.length > 0) await this.#check();
      else if (hasRoom && this.#former.size < vanishedKeysMax && (await this.#read())) this.#isSecondCheck = false;
      else if (hasRoom && this.#former.size > 0) this.#retire();
      else if (this.#vanished.size === 0) this.#isDone = true;
      else {
        this.#unchecked = [...this.#vanished];
        this.#isSecondCheck = true;
        this.#vanished.clear();
      }
      return this.#isDone;
    } catch (error) {
      // An old key may be no value of the column's new type.
      if (!(error instanceof DataError) && !/^(22|CONNECT_DATA)/.test(codeOf(error))) throw error;
      this.hasFailedQuery = codeOf(error).startsWith('22');
      this.problem = `Rows that have left ${fullName(this.#table)} may still be in its topic: ${messageOf(error)}`;
      this.#isDone = true;
      await this.close();
      return true;
    }
  }

  /** A connector whose keys may be among the vanished ones: the topic has more writers than its records show. */
  async hiddenWriter(): Promise<string | undefined> {
    const writers = (await this.#parts.context.otherWriters?.(this.#sample)) ?? [];
    return writers.length > this.#otherSources.size ? writers.join(' or ') : undefined;
  }

  async close(): Promise<void> {
    await this.#batches?.return?.();
  }

  /** Reads the next batch of the topic, and queues its keys for a check. False at the end of the topic. */
  async #read(): Promise<boolean> {
    const next = await this.#batches?.next();
    if (next === undefined || next.done === true) return false;
    const live = new Map<string, Struct>();
    for (const record of next.value) {
      const { value, keySchema, otherSource } = record;
      if (otherSource !== undefined && this.#otherSources.size < otherSourcesMax) this.#otherSources.add(otherSource);
      if (isStruct(value) ? value['op'] === 't' : record.key === null) continue;
      const isDeleted = isDelete(value);
      if (record.hasFormerKey === true) {
        this.#addFormer(record, isDeleted);
        continue;
      }
      const given = record.key ?? (this.#parts.heals ? presentKeyOf(record, this.#key) : undefined);
      if (!isStruct(given)) throw new DataError('the topic has rows without a key, which cannot be deleted.');
      const key = inPresentUnits(given, keySchema, this.#key);
      const id = this.#idOf(key);
      this.#presentKeysToCheck.delete(id);
      this.#vanished.delete(id);
      if (isDeleted) live.delete(id);
      else live.set(id, key);
    }
    this.#unchecked = [...live];
    return true;
  }

  #addFormer(record: PublishedRecord, isDeleted: boolean): void {
    const { key, keySchema } = record;
    const id = JSON.stringify([Object.keys(key as Struct), comparableOf(key)]);
    const earlier = this.#former.get(id)?.present;
    const present = isDeleted ? undefined : presentKeyOf(record, this.#key);
    if (earlier !== undefined) this.#presentKeysToCheck.delete(this.#idOf(earlier));
    if (present !== undefined) this.#presentKeysToCheck.add(this.#idOf(present));
    if (isDeleted) this.#former.delete(id);
    else this.#former.set(id, { key, keySchema, present });
  }

  /** Publishes tombstones for former keys. A sink knows those rows by their present keys, so these are checked against the table too. */
  #retire(): void {
    this.#isSecondCheck = false;
    const source = this.#parts.log.snapshotSource(this.#table);
    let count = 0;
    for (const [id, { key, keySchema, present }] of this.#former) {
      if (++count > sweptKeysMax) break;
      this.#former.delete(id);
      this.formerCount++;
      if (this.#parts.isDry !== true)
        this.#parts.events.retire({ topic: this.#sample.topic, key, keySchema }, present !== undefined, source);
      if (present !== undefined && this.#presentKeysToCheck.delete(this.#idOf(present)))
        this.#unchecked.push([this.#idOf(present), present]);
    }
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
    const indexes = this.#table.columns.map((column) => this.#key.indexOf(column));
    const found = new Set(
      rows.map((row) =>
        this.#idOf(
          events.keyOf(
            this.#table,
            indexes.map((index) => row[index]),
          ),
        ),
      ),
    );
    for (const [id, key] of keys.filter(([one]) => !found.has(one)))
      if (this.#isSecondCheck) this.#publish(key);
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

/** A tombstone, a delete event, or what the transform `unwrap` makes of one. */
function isDelete(value: unknown): boolean {
  if (!isStruct(value)) return value === null;
  return 'op' in value && isStruct(value['source']) ? value['op'] === 'd' : value['__deleted'] === 'true';
}

/** Whether events lose precision of this column, so that a published key would not be found in the table. */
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
