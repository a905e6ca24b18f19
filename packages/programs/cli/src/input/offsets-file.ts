/**
 * Offsets for `ottla group reset-offsets --from-file`, in the formats of `kafka-consumer-groups --export`:
 * `topic,partition,offset` for one group, and `group,topic,partition,offset` for several. With a heading, the columns may
 * have any order, and other columns are ignored.
 */
import type { TopicPartition } from '@ottla/admin';
import { counted, spellingAdvice } from '@ottla/base';
import { UsageError } from '../usage-error.ts';
import { type CsvRow, readCsv } from './csv.ts';

export interface OffsetLine extends TopicPartition {
  readonly offset: number;
}

export interface OffsetsFile {
  readonly offsets: readonly OffsetLine[];
  /** The number of lines for other groups. */
  readonly skipped: number;
}

type Column = 'group' | 'topic' | 'partition' | 'offset';

/** The meaning of each cell of a row; undefined for a cell that is ignored. */
type Columns = readonly (Column | undefined)[];

/** By the letters of a heading in lower case. */
const columnNames: ReadonlyMap<string, Column> = new Map([
  ['group', 'group'],
  ['groupid', 'group'],
  ['groupname', 'group'],
  ['consumergroup', 'group'],
  ['topic', 'topic'],
  ['topicname', 'topic'],
  ['partition', 'partition'],
  ['offset', 'offset'],
  ['newoffset', 'offset'],
]);

const required: readonly Column[] = ['topic', 'partition', 'offset'];
const advice = 'write topic,partition,offset: orders,0,1500';

/** Reads the offsets of one group. Throws a `UsageError` that names the wrong line. */
export async function offsetsFrom(bytes: Buffer, groupId: string): Promise<OffsetsFile> {
  const lines = await readCsv(bytes, linesOf);
  const found = new Map<string, OffsetLine>();
  for (const { line, group = groupId, ...offset } of lines) {
    if (group !== groupId) continue;
    const name = `${offset.topic},${offset.partition}`;
    if (found.has(name)) throw new UsageError(`line ${line} of the file names ${name} for the second time`);
    found.set(name, offset);
  }
  if (found.size > 0) return { offsets: [...found.values()], skipped: lines.length - found.size };
  const groups = new Set(lines.map(({ group = '' }) => group));
  throw new UsageError(
    `the file has a column with groups, and no line for group ${groupId}. ${spellingAdvice(groupId, groups)}`,
  );
}

interface Line extends OffsetLine {
  readonly line: number;
  readonly group: string | undefined;
}

function linesOf(rows: readonly CsvRow[]): readonly Line[] {
  // Titles above a heading have fewer cells than an offset needs.
  const start = rows.findIndex(({ cells }) => cells.filter((cell) => cell !== '').length >= required.length);
  const heading = headingOf(rows[start]);
  const body = heading === undefined ? rows : rows.slice(start + 1);
  if (body.length === 0) throw new UsageError(`the file has no offsets; ${advice}`);
  const columns: Columns = heading ?? (body[0]?.cells.length === 4 ? ['group', ...required] : required);
  return body.map((row) => lineOf(row, columns));
}

function headingOf(row: CsvRow | undefined): Columns | undefined {
  if (row === undefined) return undefined;
  const columns = row.cells.map((cell) => columnNames.get(cell.toLowerCase().replace(/[\s_.-]/g, '')));
  if (!required.every((column) => columns.includes(column))) return undefined;
  const twice = columns.find((column, index) => column !== undefined && columns.indexOf(column) < index);
  if (twice === undefined) return columns;
  throw new UsageError(`line ${row.line} of the file has two columns for the ${twice}; delete one`);
}

function lineOf({ line, cells }: CsvRow, columns: Columns): Line {
  const cellOf = (column: Column): string => cells[columns.indexOf(column)] ?? '';
  const wrong = (cause: string): UsageError =>
    new UsageError(`line ${line} of the file is "${cells.join(',')}"; ${cause}`);
  const numberOf = (column: Column): number => {
    const number = wholeNumberOf(cellOf(column));
    if (number !== undefined) return number;
    throw wrong(`its ${column} "${cellOf(column)}" must be a whole number in plain digits; ${advice}`);
  };
  const missing = columns.find((column) => column !== undefined && cellOf(column) === '');
  if (cells.length > columns.length || cells.length < required.length)
    throw wrong(`it has ${counted(cells.length, 'column')}, not ${columns.length}; ${advice}`);
  if (missing !== undefined) throw wrong(`it has no ${missing}; ${advice}`);
  const topic = cellOf('topic').trim();
  if (!/^[\w.-]+$/.test(topic)) throw wrong(`"${topic}" is no name of a topic; ${advice}`);
  const group = columns.includes('group') ? cellOf('group') : undefined;
  return { line, group, topic, partition: numberOf('partition'), offset: numberOf('offset') };
}

/**
 * Reads `1500`, `1500.00`, `1,500` and `1.500.000`. Refuses `1.000`, which may be 1, and `1.5E+11`, which has lost
 * digits.
 */
function wholeNumberOf(cell: string): number | undefined {
  const text = cell.trim();
  if (/^[1-9]\d{0,2}[.,]000$/.test(text)) return undefined;
  const [, digits] = /^(\d+|[1-9]\d{0,2}([.,'’\s])\d{3}(?:\2\d{3})*)(?:[.,]00?)?$/.exec(text) ?? [];
  const number = Number(digits?.replace(/\D/g, ''));
  return Number.isSafeInteger(number) ? number : undefined;
}
