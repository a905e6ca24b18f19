/** Rows of CSV as programs and spreadsheets write it. */
import { decodeText, messageOf, notUtf8 } from '@ottla/base';
import { UsageError } from '../usage-error.ts';

/** A row that is not empty, without empty cells at its end. */
export interface CsvRow {
  /** The number of its last line, from 1. */
  readonly line: number;
  readonly cells: readonly string[];
}

const delimiters = [',', ';', '\t', '|'];

/**
 * Returns what `read` makes of the rows. Each delimiter is tried until `read` throws no `UsageError`, because a cell may
 * contain another delimiter. If none fits, the error is that of the most frequent one.
 */
export async function readCsv<Result>(bytes: Buffer, read: (rows: readonly CsvRow[]) => Result): Promise<Result> {
  const { parse } = await import('csv-parse/sync');
  // Excel names the delimiter in a first line `sep=;`. Its newline stays for the numbers of the lines.
  const text = textOf(bytes)
    .replace(/\r\n?/g, '\n')
    .replace(/^"?sep=."?(?=\n)/i, '');
  const rowsOf = (delimiter: string): readonly CsvRow[] => {
    const rows: CsvRow[] = [];
    const keep = (cells: string[], { lines }: { readonly lines: number }): null => {
      const length = cells.findLastIndex((cell) => cell !== '') + 1;
      if (length > 0) rows.push({ line: lines, cells: cells.slice(0, length) });
      return null;
    };
    try {
      parse(text, { delimiter, trim: true, relax_column_count: true, relax_quotes: true, on_record: keep });
    } catch (error) {
      throw new UsageError(`the file is no valid CSV; check its quotes: ${messageOf(error)}`);
    }
    return rows;
  };
  let failure: unknown;
  for (const delimiter of delimiters.toSorted((one, other) => text.split(other).length - text.split(one).length)) {
    try {
      return read(rowsOf(delimiter));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      failure ??= error;
    }
  }
  throw failure;
}

/** PowerShell's `>` and Excel's "Unicode text" write UTF-16. The decoder drops a byte-order mark. */
function textOf(bytes: Buffer): string {
  if (bytes.toString('latin1', 0, 4) === 'PK\u0003\u0004')
    throw new UsageError('the file is a workbook or a ZIP archive; save the sheet as CSV');
  const text = decodeText(bytes);
  if (text !== undefined) return text;
  throw new UsageError(notUtf8('the file'));
}
