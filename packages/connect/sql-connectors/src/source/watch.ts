/** Keeps a change source's warnings and each table's shape. A warning that a topic differs from its table is stored until a new copy. */

import { counted, shellWord } from '@ottla/base';
import {
  ConnectConfigError,
  type Finding,
  type JsonObject,
  type PluginContext,
  type SourceContext,
  type SourcePosition,
  warn,
} from '@ottla/connect';
import { fullName, nameKeyOf, type TableName } from '../database.ts';
import type { Filter } from './filter.ts';
import { topicNameOf } from './row-format.ts';

/** The position of a watched table. */
type Stored = {
  readonly topic?: string;
  readonly shape?: JsonObject;
  readonly warning?: string;
  /** Whether a new copy of the table would end the warning, and the source may start it automatically. */
  readonly isDue?: boolean;
  /** The table has left the catalog or the publication, and its topic still has its rows. */
  readonly isGone?: boolean;
  /** The first snapshot has found other keys in the topic. They may be those of another writer, so only a person may delete keys. */
  readonly isShared?: boolean;
  /** The log has had a `TRUNCATE` since the last copy began, which explains any number of vanished keys. */
  readonly isTruncated?: boolean;
  /** Columns that events have had, and that no review has checked for yet. */
  readonly logged?: readonly string[];
};

interface Entry {
  readonly table: TableName;
  offset: Stored;
  retract?: (() => void) | undefined;
}

interface WatchParts {
  readonly filter: Pick<Filter, 'hasTable'>;
  readonly context: PluginContext & Pick<SourceContext, 'positions'>;
  readonly store: (position: SourcePosition) => void;
  /** Whether the source copies tables again by itself. */
  readonly heals: boolean;
}

const notShown = 'which its topic does not show.';

export class Watch {
  readonly #server: string;
  readonly #parts: WatchParts;
  readonly #tables = new Map<string, Entry>();
  /** The tables with `isDue`, the oldest first. Empty unless the source heals. */
  readonly #due = new Set<TableName>();
  readonly #findings = new Map<string, () => void>();

  constructor(server: string, parts: WatchParts) {
    const { context, filter, store } = parts;
    this.#server = server;
    this.#parts = parts;
    for (const { partition, offset } of context.positions) {
      const { schema, watched: name } = partition;
      if (typeof schema !== 'string' || typeof name !== 'string' || offset === null) continue;
      if (partition['server'] !== server || !filter.hasTable({ schema, name })) store({ partition, offset: null });
      else this.#show(Object.assign(this.#entryOf({ schema, name }), { offset }));
    }
  }

  get tables(): TableName[] {
    return [...this.#tables.values()].map(({ table }) => table);
  }

  get dueTables(): Iterable<TableName> {
    return this.#due;
  }

  /** The one table that is meant by `SCHEMA.TABLE` or `TABLE`. */
  find(written: string): TableName | undefined {
    const named = this.tables.filter(({ name }) => written.endsWith(name));
    const exact = named.filter((table) => fullName(table) === written);
    const [table, other] = exact.length > 0 ? exact : named.filter(({ name }) => name === written);
    return other === undefined ? table : undefined;
  }

  /** Shows these findings instead of the last ones. With `isStart`, an error is thrown. */
  report(findings: readonly Finding[], isStart: boolean): void {
    const errors = findings.filter(({ level }) => level === 'error').map(({ message }) => message);
    if (isStart && errors.length > 0) throw new ConnectConfigError(errors.join('\n'));
    const messages = new Set(findings.flatMap(({ level, message }) => (level === 'ok' ? [] : message)));
    for (const [message, retract] of this.#findings)
      if (!messages.has(message) && this.#findings.delete(message)) retract();
    for (const message of messages)
      if (!this.#findings.has(message)) this.#findings.set(message, warn(this.#parts.context, message));
  }

  /** Adds the table. Its topic is stored only if it is not that of the default settings. */
  setTopic(table: TableName, topic: string, wasPublished: boolean): void {
    const usual = topicNameOf(`${this.#server}.${fullName(table)}`);
    if ((this.#entryOf(table).offset.topic ?? usual) === topic) return;
    this.#set(table, { topic: topic === usual ? undefined : topic });
    if (wasPublished)
      this.#advise(table, `${fullName(table)} has the new topic ${topic}, which lacks its older rows.`, true);
  }

  shapeOf(table: TableName): JsonObject | undefined {
    return this.#stored(table).shape;
  }

  setShape(table: TableName, shape: JsonObject | undefined): void {
    this.#set(table, { shape });
  }

  isGone(table: TableName): boolean {
    return this.#stored(table).isGone === true;
  }

  setGone(table: TableName, isGone: boolean): void {
    this.#set(table, isGone ? { isGone, shape: undefined } : { isGone: undefined });
  }

  get loggedColumns(): (readonly [TableName, readonly string[]])[] {
    return [...this.#tables.values()].flatMap(({ table, offset }) =>
      offset.logged ? [[table, offset.logged] as const] : [],
    );
  }

  addLoggedColumns(table: TableName, names: readonly string[]): void {
    this.#set(table, { logged: [...new Set([...(this.#stored(table).logged ?? []), ...names])] });
  }

  removeLoggedColumns(table: TableName, names: readonly string[]): void {
    const logged = this.#stored(table).logged?.filter((name) => !names.includes(name));
    this.#set(table, { logged: logged?.length === 0 ? undefined : logged });
  }

  /** Whether the source will copy the table again by itself. */
  isDue(table: TableName): boolean {
    return this.#due.has(this.#entryOf(table).table);
  }

  /**
   * Warns that the topic differs from the table. `reason` follows the table's name, as in "was truncated". If it `recurs`, a copy would
   * not help, so none is scheduled, and a warning that has scheduled one stays.
   */
  differs(table: TableName, reason: string, recurs = false): void {
    if (!recurs || !this.isDue(table)) this.#advise(table, `${fullName(table)} ${reason}, ${notShown}`, !recurs);
  }

  truncated(table: TableName): void {
    this.#set(table, { isTruncated: true });
    this.differs(table, 'was truncated');
  }

  /** Reads and clears the flag when a copy begins. A later `TRUNCATE` is left to the next copy. */
  takeTruncated(table: TableName): boolean {
    const isTruncated = this.#stored(table).isTruncated === true;
    this.#set(table, { isTruncated: undefined });
    return isTruncated;
  }

  lostTopic(table: TableName, topic: string): void {
    this.#advise(
      table,
      `The topic ${topic} was deleted or replaced, and may lack changes of ${fullName(table)}.`,
      true,
    );
  }

  /** Warns that changes without a key were left out, unless a copy is due. They may be from before the table got its key. */
  lostKeylessRows(table: TableName): void {
    const problem = `Changes of ${fullName(table)} were left out, because they have no key and its topic is compacted. Give the table a primary key.`;
    if (!this.isDue(table)) this.#advise(table, problem, false);
  }

  hasSurplus(table: TableName, keys: number): void {
    const found = `${fullName(table)} lacks ${counted(keys, 'key')} that its topic had before the snapshot.`;
    this.setShared(table, true);
    this.#advise(table, `${found} If nobody else writes that topic, they should be deleted.`, false);
  }

  isShared(table: TableName): boolean {
    return this.#stored(table).isShared === true;
  }

  setShared(table: TableName, isShared: boolean): void {
    this.#set(table, { isShared: isShared || undefined });
  }

  warningOf(table: TableName): string | undefined {
    return this.#stored(table).warning;
  }

  /** Sets a warning that causes no automatic copy. */
  setWarning(table: TableName, warning: string | undefined): void {
    this.setAlert(table, warning === undefined ? {} : { warning });
  }

  /** The warning together with what follows from it, for `setAlert`. */
  alertOf(table: TableName): Pick<Stored, 'warning' | 'isDue'> {
    const { warning, isDue } = this.#stored(table);
    return { ...(warning !== undefined && { warning }), ...(isDue !== undefined && { isDue }) };
  }

  setAlert(table: TableName, { warning, isDue }: Pick<Stored, 'warning' | 'isDue'>): void {
    if (this.#set(table, { warning, isDue })) this.#show(this.#entryOf(table));
  }

  commandFor(table: TableName): string {
    return `ottla connect snapshot ${shellWord(this.#parts.context.connector)} ${shellWord(fullName(table))}`;
  }

  #advise(table: TableName, problem: string, isDue: boolean): void {
    const lead = isDue && this.#parts.heals ? 'The source will copy it again. To do that now, run:' : 'Run:';
    this.setAlert(table, { warning: `${problem} ${lead} ${this.commandFor(table)}`, isDue });
  }

  #stored(table: TableName): Stored {
    return this.#tables.get(nameKeyOf(table))?.offset ?? {};
  }

  #entryOf({ schema, name }: TableName): Entry {
    const table = { schema, name };
    return this.#tables.getOrInsert(nameKeyOf(table), { table, offset: {} });
  }

  /** Undefined removes a field. Returns whether anything has changed. */
  #set(table: TableName, change: { [Field in keyof Stored]?: Stored[Field] | undefined }): boolean {
    const entry = this.#entryOf(table);
    if (Object.entries(change).every(([field, value]) => entry.offset[field as keyof Stored] === value)) return false;
    const fields = Object.entries({ ...entry.offset, ...change }).filter(([, value]) => value !== undefined);
    entry.offset = Object.fromEntries(fields);
    const partition = { server: this.#server, schema: table.schema, watched: table.name };
    this.#parts.store({ partition, offset: fields.length === 0 ? null : entry.offset });
    return true;
  }

  #show(entry: Entry): void {
    // Version 0.4 stores only the text.
    const { warning } = entry.offset;
    const isDue = entry.offset.isDue ?? warning?.includes(notShown);
    if (warning !== undefined && isDue === true && this.#parts.heals) this.#due.add(entry.table);
    else this.#due.delete(entry.table);
    entry.retract?.();
    entry.retract = warning === undefined ? undefined : warn(this.#parts.context, warning);
  }
}
