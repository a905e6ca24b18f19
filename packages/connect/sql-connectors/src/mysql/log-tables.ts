/**
 * Decodes the binlog's rows of captured tables. The binlog has the columns as they were at the change; the catalog adds missing details.
 */
import { ConnectConfigError } from '@ottla/connect';
import { type Column, fullName, type Raw, type Table } from '../database.ts';
import { convertedBytesMax, convertedTextsMax } from '../limits.ts';
import { type Change, resetCommands } from '../source/change-log.ts';
import type { MySql } from './database.ts';
import { type RowsEntry, written } from './log-events.ts';
import { formOf, type Read, readImages, type Text } from './row-images.ts';
import type { Shapes } from './shapes.ts';
import { binaryCollation, codes, type LoggedColumn, type LoggedTable } from './table-map.ts';
import { columnType, isLoggedAsBytes, textOfBytes } from './types.ts';

/** One change of a row; undefined if it concerns only the history of a system-versioned table. */
export type LoggedRow = Pick<Change, 'op' | 'before' | 'after'> | undefined;

interface Decoded {
  readonly table: Table;
  readonly rows: readonly LoggedRow[];
  /** The generated columns that the server has left out, as MariaDB 11.8 does. They are null. */
  readonly lacking: readonly Column[];
}

interface Format {
  readonly table: Table;
  readonly readers: readonly Read[];
  /** The columns whose bytes the server turns into text, with their character sets. */
  readonly converted: readonly (readonly [index: number, charset: string])[];
  /** The column that tells when a row became history, or -1. */
  readonly rowEnd: number;
  /** The columns that are generated, or that the catalog lacks, so that they may have been. */
  readonly generated: readonly string[];
}

interface Charset {
  readonly name: string;
  readonly decode: Text['decode'];
}

export class LogTables {
  readonly #database: MySql;
  readonly #shapes: Shapes;
  readonly #formats = new WeakMap<LoggedTable, Format>();
  readonly #charsets = new Map<number, Charset>([[binaryCollation, { name: 'utf8mb4', decode: String }]]);

  constructor(database: MySql, shapes: Shapes) {
    this.#database = database;
    this.#shapes = shapes;
  }

  /** Turns a rows event into changes. The event has row images: one for each insert or delete, and two (old and new) for each update. */
  async decode({ op, table: logged, images: bytes, absent }: RowsEntry): Promise<Decoded> {
    const { table, readers, converted, rowEnd, generated } =
      this.#formats.get(logged) ?? (await this.#formatOf(logged));
    const lacking = absent === undefined ? [] : table.columns.filter((_, index) => absent.flat().includes(index));
    const isNeeded = (column: Column): boolean =>
      !generated.includes(column.name) || table.key.includes(column.name) || column === table.columns[rowEnd];
    if (lacking.some(isNeeded)) throw written(table, 'binlog_row_image was not FULL');
    const images = readImages(bytes, readers, absent);
    for (const [index, charset] of converted) {
      const filled = images.filter((image) => image[index] !== null);
      const texts = await this.#convert(
        filled.map((image) => image[index] as Buffer),
        charset,
      );
      for (const [position, image] of filled.entries()) image[index] = texts[position] ?? '';
    }
    const current = (image: Raw[] | undefined): Raw[] | undefined =>
      // In a system-versioned table, only a row that ends at the largest timestamp is current. The others are history.
      rowEnd < 0 || /^(2038-01-19 03:14:07|2106-02-07 06:28:15)\.9+$/.test(String(image?.[rowEnd])) ? image : undefined;
    const rows: LoggedRow[] = [];
    for (let next = 0; next < images.length;) {
      const before = op === 'c' ? undefined : current(images[next++]);
      const after = op === 'd' ? undefined : current(images[next++]);
      rows.push(
        (before ?? after) && { op: before === undefined ? 'c' : after === undefined ? 'd' : 'u', before, after },
      );
    }
    return { table, rows, lacking };
  }

  /** Works out and caches how to read a table's rows: each column's type and reader, and the key. */
  async #formatOf(logged: LoggedTable): Promise<Format> {
    const current = await this.#database.describe(logged);
    const [columns, readers, converted]: [Column[], Read[], [number, string][]] = [[], [], []];
    const names = logged.key.map((index) => logged.columns[index]?.name ?? '');
    // The catalog lacks the column if the table or its versioning was dropped since, but the logged key ends with it.
    const isGone = current?.columns.some(({ name }) => name === 'row_end') !== true;
    const rowEnd = current?.rowEnd ?? names.find((name) => isGone && name === 'row_end');
    for (const [index, column] of logged.columns.entries()) {
      const { name } = column;
      const charset = await this.#charsetOf(column.collation);
      const [loggedType, read] = formOf(column, {
        ...charset,
        labels: await this.#convert(column.labels, charset.name),
      });
      const declared = current?.columns.find((one) => one.name === name);
      refuseOldFraction(logged, column, declared);
      const knownType = declared?.sqlType ?? this.#shapes.unloggedTypeOf(logged, name) ?? '';
      const isAddress = isLoggedAsBytes(knownType) && loggedType.startsWith('binary');
      const isVector = knownType.startsWith('vector') && loggedType === 'blob';
      const sqlType = isAddress || isVector ? knownType : loggedType;
      // MariaDB logs the hidden columns of long unique indexes and of system versioning.
      const hidden = rowEnd === undefined ? /^DB_ROW_HASH_\d+$/ : /^(DB_ROW_HASH_\d+|row_start|row_end)$/;
      const type = declared === undefined && hidden.test(name) ? undefined : columnType(sqlType, this.#database.modes);
      columns.push({
        name,
        sqlType,
        type,
        isOptional: declared?.isOptional ?? !names.includes(name),
        isGenerated: false,
        length: declared?.length,
      });
      readers.push(isAddress ? (cursor) => textOfBytes(sqlType, read(cursor) as Buffer) : read);
      if (loggedType === 'text' && charset.decode === undefined) converted.push([index, charset.name]);
    }
    // The server does not log a unique index over a prefix or a hash as the key.
    const unique = current?.key.every((part) => columns.some(({ name }) => name === part)) === true ? current.key : [];
    const key = names.length > 0 ? names.filter((name) => name !== rowEnd) : unique;
    const table = { schema: logged.schema, name: logged.name, columns, key };
    const generated = columns.flatMap(({ name }) =>
      current?.columns.find((one) => one.name === name)?.isGenerated === false ? [] : name,
    );
    const format = { table, readers, converted, generated, rowEnd: columns.findIndex(({ name }) => name === rowEnd) };
    this.#formats.set(logged, format);
    return format;
  }

  /** The character set of a collation. It has a local decoder if it is UTF-8 or single-byte; the server converts the others. */
  async #charsetOf(collation: number): Promise<Charset> {
    const known = this.#charsets.get(collation);
    if (known !== undefined) return known;
    const find = (table: string): Promise<Raw[][]> =>
      this.#database.query(`select character_set_name, maxlen from information_schema.${table}
        join information_schema.character_sets using (character_set_name) where id = ${collation}`);
    // Only this table has the collations that MariaDB shares between character sets.
    const [[given, bytesMax] = []] = await find('collations').then((rows) =>
      rows.length > 0 ? rows : find('collation_character_set_applicability'),
    );
    if (given === undefined) throw new ConnectConfigError(`The server has no collation with the id ${collation}.`);
    const name = String(given);
    let decode: Text['decode'] = name.startsWith('utf8') ? String : undefined;
    if (Number(bytesMax) === 1) {
      const letters = await this.#convert(
        Array.from({ length: 256 }, (_, byte) => Buffer.of(byte)),
        name,
      );
      decode = (bytes) => {
        let text = '';
        for (const byte of bytes) text += letters[byte] ?? '';
        return text;
      };
    }
    this.#charsets.set(collation, { name, decode });
    return { name, decode };
  }

  /** Decodes text. Unless it is UTF-8, the server converts it, so that the result equals that of a query. */
  async #convert(values: readonly Buffer[], charset: string): Promise<string[]> {
    if (charset.startsWith('utf8')) return values.map(String);
    const texts: string[] = [];
    const using = `using ${this.#database.quote(charset)})`;
    for (const group of groupsOf(values)) {
      // In hexadecimal, a large value could exceed max_allowed_packet.
      const isLarge = (group[0]?.length ?? 0) > convertedBytesMax;
      const list = group.map(
        (bytes) => `convert(${isLarge ? 'cast(? as binary)' : `x'${bytes.toString('hex')}'`} ${using} t`,
      );
      const [row = []] = await this.#database.query(`select ${list.join()}`, isLarge ? group : undefined);
      if (isLarge && row[0] === null)
        throw new ConnectConfigError(
          `The server cannot convert a large text from ${charset}. Raise max_allowed_packet.`,
        );
      texts.push(...row.map((text) => String(text ?? '?')));
    }
    return texts;
  }
}

function groupsOf(values: readonly Buffer[]): Buffer[][] {
  const groups: Buffer[][] = [];
  let bytes = Infinity;
  for (const value of values) {
    const last = groups.at(-1) ?? [];
    bytes += value.length;
    if (bytes <= convertedBytesMax && last.length < convertedTextsMax) last.push(value);
    else {
      groups.push([value]);
      bytes = value.length;
    }
  }
  return groups;
}

/** The log does not have the length of a time with a fraction in the format of MariaDB 5.3. */
function refuseOldFraction(table: LoggedTable, { code, name }: LoggedColumn, declared: Column | undefined): void {
  const isOld = code === codes.oldTime || code === codes.oldDateTime || code === codes.oldTimestamp;
  if (isOld && /\([1-6]\)/.test(declared?.sqlType ?? ''))
    throw new ConnectConfigError(
      `${fullName(table)}.${name} has an old format. Run ALTER TABLE … FORCE, and delete the connector's offsets ${resetCommands}.`,
    );
}
