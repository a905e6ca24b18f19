/**
 * The file that a clean shutdown leaves: one line for each log that was closed with everything on stable storage. The
 * next start reads the file and removes it, durably, before any log changes (INV-PLOG-9). So it never describes a log
 * that has changed since. Without the file, or without a line for a log, recovery reads the log itself.
 *
 *   ottla-clean-stop 1 <CRC-32C of the rest>
 *   all complete                                       (missing if a log may lack records that it had acknowledged)
 *   <topic id>/<partition> <JSON of the log's state>
 */
import {
  type BackgroundPorts,
  backgroundStep,
  type Crc32c,
  type FileSystem,
  FileSystemError,
  type Logger,
} from '@ottla/base';
import { temporarySuffix } from '../files/paths.ts';
import { parseHeaded, removeIfPresent, type SideFileKind, writeHeaded } from '../files/side-file.ts';
import { CLEAN_STOP_BYTES_MAX } from '../limits.ts';
import { type CleanStopEntry, type LastStop, parseCleanStopEntry } from './clean-stop-entry.ts';

const kind: SideFileKind = { name: 'ottla-clean-stop', version: 1 };
const fileName = 'clean-stop';
const completeKey = 'all';
const completeLine = `${completeKey} complete\n`;
const newline = 0x0a;
const space = 0x20;

/** The ports that the file needs. */
export interface CleanStopPorts extends BackgroundPorts {
  readonly files: FileSystem;
  readonly crc32c: Crc32c;
  readonly logger: Logger;
}

/** The entries of the last clean shutdown, one line for each log. A line is parsed when it is requested. */
export class CleanStop {
  /** Whether no log lacks records that it had acknowledged. */
  readonly isComplete: boolean;
  readonly #lines: Map<string, Uint8Array>;
  readonly #wasClean: boolean;

  /** Without `lines`, there was no valid file. */
  constructor(lines?: Map<string, Uint8Array>) {
    this.#wasClean = lines !== undefined;
    this.#lines = lines ?? new Map<string, Uint8Array>();
    this.isComplete = this.#lines.delete(completeKey);
  }

  /** Returns the log's entry, but only once. */
  take(key: string): LastStop {
    const line = this.#lines.get(key);
    this.#lines.delete(key);
    if (line === undefined) return this.#wasClean ? 'unlisted' : undefined;
    try {
      const entry = parseCleanStopEntry(JSON.parse(new TextDecoder().decode(line)));
      return entry !== undefined && keyOf(entry) === key ? entry : undefined;
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return undefined;
    }
  }
}

function keyOf({ topicId, partition }: CleanStopEntry): string {
  return `${topicId}/${partition}`;
}

/**
 * Writes the file for logs that are closed and synced. Afterwards the file is complete and durable, or it does not
 * exist.
 */
export async function writeCleanStop(
  ports: CleanStopPorts,
  directory: string,
  { logs, isComplete }: { readonly logs: readonly CleanStopEntry[]; readonly isComplete: boolean },
): Promise<void> {
  const encoder = new TextEncoder();
  const lines: Uint8Array[] = isComplete ? [encoder.encode(completeLine)] : [];
  let bytes = isComplete ? completeLine.length : 0;
  for (const log of logs) {
    await backgroundStep(ports);
    const line = encoder.encode(`${keyOf(log)} ${JSON.stringify(log)}\n`);
    // The other logs are recovered from their own files.
    if (bytes + line.length > CLEAN_STOP_BYTES_MAX) break;
    bytes += line.length;
    lines.push(line);
  }
  await writeHeaded({ ...ports, directory, path: pathIn(directory) }, kind, joined(lines, bytes));
}

/**
 * Reads the file of the last clean shutdown and removes it. When this resolves, the file cannot reappear after a crash,
 * so the logs may change. An invalid file is treated as missing. An error is thrown if the file cannot be removed.
 */
export async function takeCleanStop(ports: CleanStopPorts, directory: string): Promise<CleanStop> {
  const path = pathIn(directory);
  await removeIfPresent(ports.files, path + temporarySuffix);
  let bytes: Uint8Array;
  try {
    bytes = await ports.files.readFile(path);
  } catch (error) {
    if (!(error instanceof FileSystemError) || error.code !== 'notFound') throw error;
    return new CleanStop();
  }
  await ports.files.remove(path);
  await ports.files.syncDirectory(directory);
  const read = parseHeaded(bytes, kind, ports.crc32c);
  if (read.kind === 'content') return new CleanStop(linesOf(read.content));
  ports.logger.warn('log.clean_stop_damaged', { path, reason: read.why });
  return new CleanStop();
}

function linesOf(body: Uint8Array): Map<string, Uint8Array> {
  const lines = new Map<string, Uint8Array>();
  const decoder = new TextDecoder('latin1');
  for (let at = 0; at < body.length;) {
    const end = body.indexOf(newline, at);
    if (end < 0) break;
    const keyEnd = body.indexOf(space, at);
    if (keyEnd >= 0 && keyEnd < end)
      lines.set(decoder.decode(body.subarray(at, keyEnd)), body.subarray(keyEnd + 1, end));
    at = end + 1;
  }
  return lines;
}

function joined(lines: readonly Uint8Array[], bytes: number): Uint8Array {
  const whole = new Uint8Array(bytes);
  let at = 0;
  for (const line of lines) {
    whole.set(line, at);
    at += line.length;
  }
  return whole;
}

function pathIn(directory: string): string {
  return `${directory}/${fileName}`;
}
