/**
 * Writes log lines to a file descriptor in the background. If a write fails (a full volume, a closed terminal), its
 * lines are dropped and counted. The next successful write begins with a line that contains their number.
 */
import fs from 'node:fs';
import { isError } from '@ottla/base';
import { logFlushMsMax, logRetryMs, logWaitingBytesMax, logWriteBytes } from '../limits.ts';
import { PoolBypass } from './pool-bypass.ts';

/** The system calls of a writer, so that a test can simulate failures. */
export interface LineCalls {
  write(descriptor: number, bytes: Uint8Array, done: (error: Error | null, written: number) => void): void;
  writeSync(descriptor: number, bytes: Uint8Array): number;
}

export interface LineWriterOptions {
  readonly descriptor: number;
  /** Returns the line that reports the number of dropped lines. */
  readonly noticeOf: (dropped: number) => string;
  readonly calls?: LineCalls;
}

/** Lines that are written together. */
interface Piece {
  readonly bytes: Buffer;
  /** Where the log lines begin, after the report of dropped lines and after the end of an interrupted line. */
  readonly linesAt: number;
  /** The number of dropped lines in the report; 0 without a report. */
  readonly reported: number;
  written: number;
}

function nodeCalls(): LineCalls {
  const bypass = new PoolBypass();
  return {
    write: (descriptor, bytes, done) => bypass.write(descriptor, bytes, done),
    writeSync: (descriptor, bytes) => fs.writeSync(descriptor, bytes),
  };
}

const newline = 0x0a;

/** Writers with unwritten lines. They are flushed when the process exits. */
const unwritten = new Set<LineWriter>();
let droppedInAll = 0;
let watchesExit = false;

/** The number of log lines that this process could not write. */
export function droppedLogLines(): number {
  return droppedInAll;
}

export class LineWriter {
  readonly #options: LineWriterOptions;
  readonly #calls: LineCalls;
  #waiting: string[] = [];
  #waitingBytes = 0;
  /** The rest of a partial write. */
  #unfinishedPiece: Piece | undefined;
  /** The system is writing a piece, so no other write may start. */
  #isWriting = false;
  #scheduledWrite: NodeJS.Immediate | NodeJS.Timeout | undefined;
  #dropped = 0;
  /** The last written bytes end inside a line. */
  #isTorn = false;

  constructor(options: LineWriterOptions) {
    this.#options = options;
    this.#calls = options.calls ?? nodeCalls();
    if (!watchesExit) process.on('exit', flushAll);
    watchesExit = true;
  }

  /** Adds a line with its newline. Lines of one turn of the event loop are written together. */
  write(line: string): void {
    if (this.#waitingBytes + line.length > logWaitingBytesMax) {
      this.#drop(1);
      return;
    }
    this.#waiting.push(line);
    this.#waitingBytes += line.length;
    unwritten.add(this);
    if (!this.#isWriting) this.#scheduledWrite ??= setImmediate(() => this.#writeNext());
  }

  /**
   * Writes all waiting lines synchronously. If the reader accepts nothing, it waits for `logFlushMsMax` and then drops
   * them.
   */
  flushSync(): void {
    const endMs = performance.now() + logFlushMsMax;
    for (let piece = this.#takePiece(); piece !== undefined; piece = this.#takePiece()) {
      try {
        this.#wrote(piece, this.#calls.writeSync(this.#options.descriptor, piece.bytes.subarray(piece.written)));
      } catch (error) {
        if (!isBusy(error) || performance.now() >= endMs) this.#failed(piece);
        else {
          this.#unfinishedPiece = piece;
          pause(logRetryMs);
        }
      }
    }
  }

  #writeNext(): void {
    this.#scheduledWrite = undefined;
    const piece = this.#takePiece();
    if (piece === undefined) return;
    this.#isWriting = true;
    this.#calls.write(this.#options.descriptor, piece.bytes.subarray(piece.written), (error, written) => {
      this.#isWriting = false;
      if (isBusy(error)) {
        this.#unfinishedPiece = piece;
        this.#scheduledWrite = setTimeout(() => this.#writeNext(), logRetryMs).unref();
        return;
      }
      if (error === null) this.#wrote(piece, written);
      else this.#failed(piece);
      this.#writeNext();
    });
  }

  /** The next piece to write: the rest of the last one, or waiting lines. */
  #takePiece(): Piece | undefined {
    const rest = this.#unfinishedPiece;
    this.#unfinishedPiece = undefined;
    if (rest !== undefined) return rest;
    if (this.#waiting.length === 0) {
      unwritten.delete(this);
      return undefined;
    }
    const reported = this.#dropped;
    this.#dropped = 0;
    const head = `${this.#isTorn ? '\n' : ''}${reported === 0 ? '' : this.#options.noticeOf(reported)}`;
    return { bytes: Buffer.from(head + this.#takeLines()), linesAt: Buffer.byteLength(head), reported, written: 0 };
  }

  #takeLines(): string {
    let count = 0;
    let size = 0;
    while (count < this.#waiting.length && size < logWriteBytes) {
      size += this.#waiting[count]?.length ?? 0;
      count += 1;
    }
    this.#waitingBytes -= size;
    return this.#waiting.splice(0, count).join('');
  }

  #wrote(piece: Piece, written: number): void {
    piece.written += written;
    this.#isTorn = piece.bytes[piece.written - 1] !== newline;
    if (piece.written < piece.bytes.length) this.#unfinishedPiece = piece;
  }

  /** The piece cannot be written any further. A partly written line counts as dropped. */
  #failed(piece: Piece): void {
    const { bytes, linesAt, reported, written } = piece;
    if (written < linesAt) this.#dropped += reported;
    let lines = 0;
    for (let at = bytes.indexOf(newline, Math.max(written, linesAt)); at >= 0; at = bytes.indexOf(newline, at + 1))
      lines += 1;
    this.#drop(lines);
  }

  #drop(lines: number): void {
    this.#dropped += lines;
    droppedInAll += lines;
  }
}

function flushAll(): void {
  for (const writer of unwritten) writer.flushSync();
}

/** Whether the reader accepts no data at the moment. */
function isBusy(error: unknown): boolean {
  return isError(error) && 'code' in error && (error.code === 'EAGAIN' || error.code === 'EBUSY');
}

/** Blocks the thread. Used only while the process is exiting. */
function pause(forMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, forMs);
}
