/** Turns the events of a binary log into entries. Rows stay bytes, and those of other tables are only counted. */

import { ConnectConfigError } from '@ottla/connect';
import { fullName, type TableName } from '../database.ts';
import { cachedShapesMax } from '../limits.ts';
import { startOver } from '../source/change-log.ts';
import { Cursor } from './cursor.ts';
import { type Absent, type Read, readImages, skipperOf, uncompressed } from './row-images.ts';
import { type LoggedTable, readTableMap } from './table-map.ts';

export interface RowsEntry {
  readonly kind: 'rows';
  readonly op: 'c' | 'u' | 'd';
  readonly table: LoggedTable;
  readonly images: Buffer;
  /** Unset if the images have all columns. */
  readonly absent?: Absent | undefined;
  readonly timeMs: number;
}

/** The following entries are in this file, from `position` on. */
export interface FileEntry {
  readonly kind: 'file';
  readonly file: string;
  readonly position: number;
  readonly createdMs: number;
}

export type BinlogEntry =
  | FileEntry
  /** Between two transactions. `gtid` is that of the next one, or empty if that has none or a tag. `isEnd`: the last one has ended here. */
  | { readonly kind: 'boundary'; readonly position: number; readonly gtid?: string; readonly isEnd?: true }
  /** `isLenient`: it ran without a strict `sql_mode`. */
  | {
      readonly kind: 'statement';
      readonly text: string;
      readonly schema: string;
      readonly timeMs: number;
      readonly isLenient?: true;
    }
  | { readonly kind: 'skipped'; readonly rows: number }
  /** The server reports that changes are missing here. */
  | { readonly kind: 'incident' }
  | RowsEntry;

export interface EventOptions {
  readonly isMariaDb: boolean;
  /** Whether the events before the first description of a file end in a checksum. */
  readonly hasChecksums: boolean;
  readonly isCaptured: (table: TableName) => boolean;
}

const headerBytes = 19;
/** The first of three codes for written, updated and deleted rows. MariaDB has the compressed ones. */
const rowEvents = [
  { first: 23, hasExtra: false, isCompressed: false },
  { first: 30, hasExtra: true, isCompressed: false },
  { first: 166, hasExtra: false, isCompressed: true },
  { first: 169, hasExtra: true, isCompressed: true },
];
const partialUpdate = 39;
const ignorableFlag = 0x80;
const skippers = new WeakMap<LoggedTable, readonly Read[]>();

export class LogEvents {
  readonly #options: EventOptions;
  /** The tables of the current transaction, by their ids. */
  readonly #tables = new Map<number, LoggedTable>();
  /** Parsed tables by the bytes of their TABLE_MAP events, so that a table is the same object while it keeps its columns. */
  readonly #tableCache = new Map<string, LoggedTable>();
  #checksumBytes: number;
  /** Set from a rotation until the description of its file. The server also sends both when a reader starts in the middle of a file. */
  #rotation: Pick<FileEntry, 'file' | 'position'> | undefined;
  /** Where the last event ends in its file. */
  end = 0;

  constructor(options: EventOptions) {
    this.#options = options;
    this.#checksumBytes = options.hasChecksums ? 4 : 0;
  }

  /**
   * Decodes one event. Its memory may be reused after the call. The type codes: 2 QUERY, 4 ROTATE, 15 FORMAT_DESCRIPTION, 16 XID,
   * 18 EXECUTE_LOAD_QUERY, 19 TABLE_MAP, 26 INCIDENT, 33 GTID, 34 ANONYMOUS_GTID, 38 XA_PREPARE, 40 TRANSACTION_PAYLOAD and
   * 42 GTID_TAGGED. MariaDB has 160 to 171, with 162 GTID and 165 QUERY_COMPRESSED.
   */
  entriesOf(event: Buffer): BinlogEntry[] {
    const [type, timeMs, end] = [event.readUInt8(4), event.readUInt32LE(0) * 1_000, event.readUInt32LE(13)];
    // Events that the server makes up have no end.
    this.end = type === 4 ? 0 : Math.max(this.end, end);
    if (type === 15) this.#checksumBytes = event.at(-5) === 1 ? 4 : 0;
    const body = new Cursor(event.subarray(headerBytes, event.length - this.#checksumBytes));
    switch (type) {
      case 2:
      case 18:
      case 165: {
        const statement = statementOf(type, body, timeMs);
        const isLast = /^(COMMIT|ROLLBACK)$/.test(statement.text);
        return isLast ? [statement, { kind: 'boundary', position: end, isEnd: true }] : [statement];
      }
      case 4:
        this.#rotation = { position: Number(body.long()), file: body.rest().toString() };
        return [];
      case 15: {
        const rotation = this.#rotation;
        this.#rotation = undefined;
        return rotation === undefined ? [] : [{ kind: 'file', ...rotation, createdMs: timeMs }];
      }
      case 16:
        return [{ kind: 'boundary', position: end, isEnd: true }];
      case 19:
        this.#addTable(body);
        return [];
      case 26:
        return [{ kind: 'incident' }];
      case 33:
      case 34:
      case 42:
      case 162:
        this.#tables.clear();
        return [{ kind: 'boundary', position: end - event.length, gtid: gtidOf(type, body, event.readUInt32LE(5)) }];
      case 38:
        if (![...this.#tables.values()].some(this.#options.isCaptured)) return [];
        throw new ConnectConfigError(
          `An XA transaction has changed a captured table. Those are not supported. ${startOver}`,
        );
      case 40:
        throw new ConnectConfigError(
          `A transaction was logged while binlog_transaction_compression was ON. Set it to OFF. ${startOver}`,
        );
      default:
        if (type > 42 && (type < 160 || type > 171) && (event.readUInt16LE(17) & ignorableFlag) === 0)
          throw new ConnectConfigError(
            `The binary log has an event of the unknown type ${type}, which may change rows. Upgrade Ottla.`,
          );
        return this.#rowsOf(type, body, timeMs);
    }
  }

  #addTable(body: Cursor): void {
    const id = body.number(6);
    const bytes = body.bytes.subarray(8);
    const shape = bytes.toString('latin1');
    let table = this.#tableCache.get(shape);
    if (table === undefined) {
      table = this.#tableOf(Buffer.from(bytes));
      if (this.#tableCache.size >= cachedShapesMax) this.#tableCache.clear();
      this.#tableCache.set(shape, table);
    }
    this.#tables.set(id, table);
  }

  /** Parses a table map. An error is ignored if the table is not captured, because such a table must not stop the source. */
  #tableOf(bytes: Buffer): LoggedTable {
    const [schema = '', name = ''] = [0, bytes.readUInt8(0) + 2].map((at) =>
      bytes.toString('utf8', at + 1, at + 1 + bytes.readUInt8(at)),
    );
    try {
      return readTableMap(bytes, this.#options.isMariaDb);
    } catch (cause) {
      if (!this.#options.isCaptured({ schema, name })) return { schema, name, columns: [], key: [] };
      throw new ConnectConfigError(`The columns of ${schema}.${name} cannot be read. Exclude the table.`, { cause });
    }
  }

  /** Decodes an event of inserted, updated or deleted rows. Returns nothing for other events. */
  #rowsOf(given: number, body: Cursor, timeMs: number): BinlogEntry[] {
    const type = given === partialUpdate ? 31 : given;
    const form = rowEvents.find(({ first }) => type >= first && type < first + 3);
    const table = form && this.#tables.get(body.number(6));
    if (form === undefined || table === undefined) return [];
    const op = type === form.first ? 'c' : type === form.first + 1 ? 'u' : 'd';
    body.skip(2);
    if (form.hasExtra) body.skip(body.number(2) - 2);
    const count = body.packed();
    const present = (op === 'u' ? [0, 1] : [0]).map(() => body.take((count + 7) >> 3));
    const images = form.isCompressed ? uncompressed(body.rest()) : body.rest();
    const entry: RowsEntry = { kind: 'rows', op, table, images, absent: absentIn(present, count), timeMs };
    if (!this.#options.isCaptured(table)) return [skipped(entry)];
    if (table.columns[0]?.name === '') throw written(table, 'binlog_row_metadata was not FULL');
    if (given === partialUpdate) throw written(table, 'binlog_row_value_options was not empty');
    return [{ ...entry, images: Buffer.from(images) }];
  }
}

/** Counts rows that are not published. A position counts the rows of all tables, so that it stays valid when the filters change. */
export function skipped({ op, table, images, absent }: RowsEntry): BinlogEntry {
  try {
    const readers = skippers.get(table) ?? table.columns.map(skipperOf);
    skippers.set(table, readers);
    const count = readers.length === 0 ? 1 : readImages(images, readers, absent).length;
    return { kind: 'skipped', rows: op === 'u' ? count >> 1 : count };
  } catch {
    // The rows cannot be counted. Any number will do, as long as each reading gets the same one.
    return { kind: 'skipped', rows: 1 };
  }
}

function absentIn(present: readonly Buffer[], count: number): Absent | undefined {
  const absent = present.map((bits) => {
    const indexes: number[] = [];
    for (let index = 0; index < count; index++)
      if ((((bits[index >> 3] ?? 0) >> (index & 7)) & 1) === 0) indexes.push(index);
    return indexes;
  });
  return absent.some(({ length }) => length > 0) ? absent : undefined;
}

function statementOf(type: number, body: Cursor, timeMs: number): BinlogEntry & { kind: 'statement' } {
  body.skip(8);
  const schemaBytes = body.number(1);
  body.skip(2);
  const variables = body.take(body.number(2));
  // The event of LOAD DATA also says where its file is.
  body.skip(type === 18 ? 13 : 0);
  const schema = body.take(schemaBytes + 1).toString('utf8', 0, schemaBytes);
  return {
    kind: 'statement',
    schema,
    text: (type === 165 ? uncompressed(body.rest()) : body.rest()).toString(),
    timeMs,
    ...(type !== 18 && isLenient(variables) && { isLenient: true }),
  };
}

/** The status variables begin with code 0 and four bytes of flags, if any, and then code 1 and `sql_mode`. Bits 21 and 22 are its strict modes. */
function isLenient(variables: Buffer): boolean {
  const at = variables[0] === 0 ? 5 : 0;
  return variables[at] === 1 && (variables.readUInt32LE(at + 1) & (0b11 << 21)) === 0;
}

/** The GTID in a MariaDB (162) or MySQL (33) event. Empty for an anonymous or tagged transaction. */
function gtidOf(type: number, body: Cursor, serverId: number): string {
  if (type === 162) {
    const sequence = body.long();
    return `${body.number(4)}-${serverId}-${sequence}`;
  }
  if (type !== 33) return '';
  const uuid = body.take(17).toString('hex', 1);
  return `${uuid.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}:${body.long()}`;
}

/** The error for a change that was logged under a wrong server setting. */
export function written(table: TableName, state: string): Error {
  return new ConnectConfigError(`A change of ${fullName(table)} was logged while ${state}. Set it so. ${startOver}`);
}
