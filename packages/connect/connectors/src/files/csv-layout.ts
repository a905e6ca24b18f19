/** Finds the separator and the header of a CSV file in its first rows. */
import { DataError } from '@ottla/connect';
import { csvSampleRowsMax } from '../limits.ts';
import { cellsOf, type Piece, piecesOf } from './text.ts';

export interface CsvLayout {
  readonly separator: string;
  readonly columns: readonly string[];
  /** The header has a space after each separator, so such a space is no part of a cell. */
  readonly spaced?: boolean;
  /** The bytes and lines before the first row of data. */
  readonly bytes: number;
  readonly lines: number;
}

export interface LayoutOptions {
  readonly encoding: string;
  readonly separator: string | undefined;
  readonly hasHeader: boolean;
  readonly skipLines: number | undefined;
  /** Whether a last row without a line break is complete. */
  readonly isComplete: boolean;
}

interface Row {
  readonly piece: Piece;
  /** Without the empty cells at the end. Empty if the quotes are wrong. */
  readonly cells: readonly string[];
  /** The number of all cells. */
  readonly width: number;
  readonly bytes: number;
  readonly lines: number;
}

/** A comma is also a decimal mark and common in text, so it wins only if it fits better than the others. */
const separators = ['\t', ';', '|', ','];

/** Finds the separator, the columns and the start of the data. Undefined while the file has no complete row. */
export function detectLayout(sample: Buffer, options: LayoutOptions): CsvLayout | undefined {
  const [first] = piecesOf(sample, options.encoding);
  const named = /^"?sep=(.)"?[,;\t]*$/i.exec(first?.text ?? '')?.[1];
  const given = options.separator ?? named;
  const skipLines = Math.max(options.skipLines ?? 0, named === undefined ? 0 : 1);
  const [best] = (given === undefined ? separators : [given])
    .map((separator) => ({ separator, rows: rowsOf(sample, separator, { ...options, skipLines }) }))
    .sort((one, other) => fitOf(other.rows) - fitOf(one.rows));
  const top = best?.rows[0];
  if (best === undefined || top === undefined) return undefined;
  const { rows } = best;
  const isTable = fitOf(rows) > 0;
  const separator = isTable ? best.separator : (given ?? ',');
  if (!options.hasHeader) {
    const columns = Array.from({ length: Math.max(top.width, 1) }, (_, index) => `column${index + 1}`);
    return { separator, columns, bytes: top.bytes, lines: top.lines };
  }
  const mayHaveTitle = isTable && options.skipLines === undefined;
  const header = (mayHaveTitle ? rows.find(({ cells }) => cells.length !== 1) : undefined) ?? top;
  const names = isTable ? header.cells : (cellsOf(header.piece.text ?? '', separator) ?? []);
  checkHeader(header, header !== top, options.encoding);
  const bytes = header.bytes + header.piece.length;
  const spaced = names.length > 1 && names.slice(1).every((name) => name.startsWith(' '));
  return { separator, columns: uniqueNames(names), spaced, bytes, lines: header.lines + header.piece.lines };
}

export function invalidText(encoding: string): string {
  return `it is not ${encoding.toUpperCase()} text. Set file.charset, for example to windows-1252, or save the file as UTF-8.`;
}

function rowsOf(sample: Buffer, separator: string, options: LayoutOptions & { skipLines: number }): Row[] {
  const rows: Row[] = [];
  let [bytes, lines] = [0, 0];
  for (const piece of piecesOf(sample, options.encoding, separator)) {
    if (rows.length === csvSampleRowsMax || (piece.end !== 'break' && !options.isComplete)) break;
    const all = cellsOf(piece.text ?? piece.bytes.toString('latin1'), separator);
    const cells = all?.slice(0, all.findLastIndex((cell) => cell.trim() !== '') + 1) ?? [];
    if (lines >= options.skipLines && (all === undefined || cells.length > 0))
      rows.push({ piece, cells, width: all?.length ?? 0, bytes, lines });
    bytes += piece.length;
    lines += piece.lines;
  }
  return rows;
}

/** Higher if more rows have the width of the first row with several cells. 0 if the separator does not make a table. */
function fitOf(rows: readonly Row[]): number {
  const index = rows.findIndex(({ cells }) => cells.length > 1);
  const below = rows.slice(index);
  const width = below[0]?.width ?? 0;
  const wide = below.filter((row) => row.width > 1).length;
  // One column of text may have a separator in some rows.
  if (index < 0 || (index > 0 && (wide < 2 || wide * 2 <= below.length))) return 0;
  // The fractions only break ties: first for a table that starts in the first row, then for more columns.
  return below.filter((row) => row.width === width).length + (index === 0 ? 0.5 : 0) + Math.min(width, 400) / 1000;
}

function checkHeader({ piece, cells, lines }: Row, followsTitle: boolean, encoding: string): void {
  if (piece.text === undefined) throw new DataError(invalidText(encoding));
  if (cells.length === 0) throw new DataError(`the header in line ${lines + 1} has a misplaced quote. Correct it.`);
  if (followsTitle && cells.some((cell) => /^\s*-?[\d.,]+\s*$/.test(cell)))
    throw new DataError(
      `it is unclear whether line ${lines + 1} is the header. Set csv.skip.lines to the lines above the header, and csv.separator.char.`,
    );
}

/** An empty name becomes `column3`, and a repeated `name` in that column becomes `name_3`. */
function uniqueNames(cells: readonly string[]): string[] {
  const names = new Set<string>();
  for (const [index, cell] of cells.entries()) {
    const base = cell.trim() === '' ? `column${index + 1}` : cell.trim();
    let name = base;
    for (let number = index + 1; names.has(name); number += 1) name = `${base}_${number}`;
    names.add(name);
  }
  return [...names];
}
