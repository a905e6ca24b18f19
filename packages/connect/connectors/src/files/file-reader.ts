/** Reads the records of one open file in batches. Each position is at the end of a record. */
import { messageOf, murmur2, printable } from '@ottla/base';
import {
  type ConnectRecord,
  DataError,
  type JsonObject,
  type Schema,
  type SourceContext,
  setField,
} from '@ottla/connect';
import { fileReadBytes, fileRecordBytesMax } from '../limits.ts';
import { parseJson } from '../value-text.ts';
import { detectLayout, invalidText } from './csv-layout.ts';
import type { OpenFile } from './disk.ts';
import { encodingOf, type Format, formatOf, type ReadConfig, separatorOf } from './settings.ts';
import { cellsOf, encodingOfFile, type Piece, piecesOf } from './text.ts';

/** The stored offset. Users may set one that has only `position`, as in Kafka Connect. */
export type FileOffset = {
  readonly position: number;
  /** The lines before `position`. */
  readonly line?: number;
  /** A hash of the first and the last bytes before `position`. Another file of the same name has another one. */
  readonly fingerprint?: number;
  /** The last record had no line break. */
  readonly unterminated?: boolean;
  readonly csv?: { readonly separator: string; readonly columns: readonly string[]; readonly spaced?: boolean };
};

/**
 * Whether a last record without a line break is read. `growing`: no. `quiet`: if it is a whole JSON object or has all
 * CSV columns. `complete`: yes.
 */
export type Ending = 'growing' | 'quiet' | 'complete';

const fingerprintBytes = 1024;
const stringSchema: Schema = { type: 'string' };
const cellSchema: Schema = { type: 'string', optional: true };

export class FileReader {
  offset: FileOffset;
  readonly #file: OpenFile;
  readonly #path: string;
  readonly #format: Format;
  readonly #config: ReadConfig;
  readonly #context: SourceContext;
  #schema: Schema | undefined;

  constructor(
    source: { readonly file: OpenFile; readonly path: string; readonly offset: JsonObject | undefined },
    config: ReadConfig,
    context: SourceContext,
  ) {
    this.#file = source.file;
    this.#path = source.path;
    this.#format = formatOf(config, source.path);
    this.#config = config;
    this.#context = context;
    this.offset = fileOffsetOf(source.offset, source.path);
  }

  /** The next records. `offset` stays the same object if nothing could be read. */
  async read(ending: Ending): Promise<ConnectRecord[]> {
    await this.#restartIfReplaced();
    const head = await this.#file.read(0, 64);
    // The encoding is not certain before a byte-order mark is whole.
    if (head.length < 4 && ending !== 'complete' && !head.includes('\n')) return [];
    const { name, markBytes } = this.#withFileInError(() => encodingOfFile(head, encodingOf(this.#config)));
    const from = { ...this.offset, position: Math.max(this.offset.position, markBytes) };
    const start =
      this.#format === 'csv' && !from.csv ? await this.#offsetAfterHeader(from, name, markBytes, ending) : from;
    if (start === undefined) return [];
    for (let length = fileReadBytes; ; length = Math.min(length * 4, fileRecordBytesMax)) {
      const bytes = await this.#file.read(start.position, length);
      const { records, end } = this.#parse(bytes, start, name, bytes.length < length ? ending : 'growing');
      if (end.position > start.position || bytes.length < length) {
        if (end.position > this.offset.position)
          this.offset = { ...end, fingerprint: await fingerprintOf(this.#file, end.position) };
        return records;
      }
      if (length === fileRecordBytesMax)
        throw this.#error(`it is longer than ${length} bytes. Check for a quote that is not closed.`, start.line ?? 0);
    }
  }

  #parse(bytes: Buffer, start: FileOffset, encoding: string, ending: Ending) {
    const records: ConnectRecord[] = [];
    const { topic, 'batch.size': batchSize } = this.#config;
    let { position, line = 0, unterminated = false } = start;
    for (const piece of piecesOf(bytes, encoding, start.csv?.separator)) {
      if (records.length === batchSize || (piece.end !== 'break' && !this.#isWhole(piece, start, ending))) break;
      try {
        if (piece.text === undefined) throw new Error(invalidText(encoding));
        if (unterminated && piece.text.trim() !== '')
          throw new Error('it was continued after its first part had been read. Write whole lines.');
        const record = unterminated ? undefined : this.#recordOf(piece.text, piece, start);
        if (record !== undefined) records.push(record);
      } catch (error) {
        // The records before a bad one are committed first.
        if (records.length > 0) break;
        this.#context.reject({ topic, value: piece.text ?? piece.bytes }, this.#error(messageOf(error), line));
      }
      position += piece.length;
      unterminated = piece.end !== 'break' && piece.length === piece.bytes.length;
      line += piece.lines - (unterminated ? 1 : 0);
    }
    return { records, end: { position, line, unterminated, ...(start.csv && { csv: start.csv }) } };
  }

  #isWhole({ text = '', end, length, bytes }: Piece, { csv }: FileOffset, ending: Ending): boolean {
    if (ending !== 'quiet') return ending === 'complete';
    const endsWithCr = end === 'data' && length > bytes.length;
    if (csv !== undefined) return endsWithCr || (cellsOf(text, csv.separator)?.length ?? 0) >= csv.columns.length;
    if (endsWithCr || this.#format === 'lines') return endsWithCr;
    try {
      return typeof JSON.parse(text) === 'object';
    } catch {
      return false;
    }
  }

  /** Parses a line or row; undefined if it is empty. An error has only the reason, and the caller adds the file and line. */
  #recordOf(text: string, piece: Piece, { csv }: FileOffset): ConnectRecord | undefined {
    const { topic } = this.#config;
    if (this.#format === 'lines') return { topic, value: text, valueSchema: stringSchema };
    if (text.trim() === '') return undefined;
    if (csv === undefined) return { topic, value: jsonLineOf(text) };
    if (piece.end === 'quote') throw new Error('a quote is not closed. Close it.');
    const cells = cellsOf(text, csv.separator, csv.spaced);
    if (cells === undefined) throw new Error('text follows a closing quote. Double the quotes inside a cell.');
    const width = cells.findLastIndex((cell) => cell.trim() !== '') + 1;
    if (width === 0) return undefined;
    if (width > csv.columns.length)
      throw new Error(
        `it has ${width} cells for ${csv.columns.length} columns. Quote cells that contain the separator, or set csv.separator.char or csv.skip.lines.`,
      );
    const value: Record<string, unknown> = {};
    const empty = this.#config['csv.null.field.indicator'] === 'BOTH' ? null : '';
    for (const [index, name] of csv.columns.entries())
      setField(value, name, cells[index] === '' ? empty : (cells[index] ?? null));
    this.#schema ??= { type: 'struct', fields: csv.columns.map((name) => ({ name, schema: cellSchema })) };
    return { topic, value, valueSchema: this.#schema };
  }

  async #offsetAfterHeader(from: FileOffset, encoding: string, markBytes: number, ending: Ending) {
    const sample = await this.#file.read(markBytes, fileReadBytes);
    const isFull = sample.length === fileReadBytes;
    const options = {
      encoding,
      separator: separatorOf(this.#config),
      hasHeader: this.#config['csv.first.row.as.header'],
      skipLines: this.#config['csv.skip.lines'],
      isComplete: !isFull && ending !== 'growing',
    };
    const layout = this.#withFileInError(() => detectLayout(sample, options));
    if (layout === undefined && isFull) throw this.#error(`its first ${fileReadBytes} bytes have no complete row.`);
    if (layout === undefined) return undefined;
    const { bytes, lines, ...csv } = layout;
    // A growing file may have only its title so far.
    if (ending !== 'complete' && bytes === sample.length) return undefined;
    this.#context.logger.info('file.header.found', { file: this.#path, line: lines, separator: csv.separator });
    return { position: Math.max(from.position, markBytes + bytes), line: lines, csv };
  }

  async #restartIfReplaced(): Promise<void> {
    if (await hasOffset(this.#file, this.offset)) return;
    this.#context.logger.warn('file.replaced', { file: this.#path, position: this.offset.position });
    this.offset = { position: 0 };
    this.#schema = undefined;
  }

  #withFileInError<Result>(action: () => Result): Result {
    try {
      return action();
    } catch (error) {
      throw this.#error(messageOf(error));
    }
  }

  #error(reason: string, linesBefore?: number): DataError {
    const line = linesBefore === undefined ? '' : `line ${linesBefore + 1} of `;
    return new DataError(`Cannot read ${line}${printable(this.#path)}: ${reason}`);
  }
}

export function fileOffsetOf(stored: JsonObject | undefined, path: string): FileOffset {
  const { position = 0 } = stored ?? {};
  if (typeof position !== 'number' || !Number.isSafeInteger(position) || position < 0)
    throw new DataError(`The stored position of ${path} is not a number of bytes. Correct or delete it.`);
  return { ...stored, position };
}

/** Whether this is the file that was read up to the offset, or a copy of it. */
export async function hasOffset(file: OpenFile, { position, fingerprint }: FileOffset): Promise<boolean> {
  return fingerprint === undefined
    ? position <= (await file.state()).size
    : fingerprint === (await fingerprintOf(file, position));
}

async function fingerprintOf(file: OpenFile, position: number): Promise<number> {
  const length = Math.min(position, fingerprintBytes);
  return murmur2(Buffer.concat(await Promise.all([0, position - length].map((at) => file.read(at, length)))));
}

function jsonLineOf(text: string): unknown {
  try {
    return parseJson(text.trim());
  } catch (cause) {
    throw new Error('it is not JSON. Write one whole value per line; `jq -c ".[]"` converts an array.', { cause });
  }
}
