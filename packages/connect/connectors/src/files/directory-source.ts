/**
 * Reads the files of a directory, one after another. The last position of a file means that it is finished. The file is
 * moved after that position is committed, and the position is deleted after the file is gone.
 */
import { basename, dirname, join } from 'node:path';
import { messageOf } from '@ottla/base';
import {
  type ConfigOf,
  ConnectConfigError,
  type JsonObject,
  type SourceBatch,
  type SourceContext,
  type SourcePosition,
  type SourceTask,
} from '@ottla/connect';
import { RE2JS } from 're2js';
import { fileReadBytes } from '../limits.ts';
import { type FileState, moveFile, namesIn, type OpenFile, openFile, removeFile, stateOf } from './disk.ts';
import { FileReader } from './file-reader.ts';
import type { directorySettings } from './settings.ts';

type Config = ConfigOf<typeof directorySettings>;

/** Hidden files, the lock files of Office, and unfinished downloads. */
const temporaryNames = /^(\.|~\$)|(~|\.(tmp|part|partial|filepart|crdownload|swp))$/i;

export class DirectorySourceTask implements SourceTask {
  readonly #config: Config;
  readonly #context: SourceContext;
  readonly #pattern: RE2JS | undefined;
  readonly #policy: 'NONE' | 'MOVE' | 'DELETE';
  /** The latest offset of each path. That of a finished file has its `size` and `modified`, and perhaps `failed` and `digest`. */
  readonly #offsets = new Map<string, JsonObject>();
  /** Finished files whose last batch is not committed yet. */
  readonly #uncommitted = new Set<string>();
  readonly #refusedLinks = new Set<string>();
  /** The paths that this pass over the directory has not checked, last first. */
  #waiting: string[] = [];
  #current: { readonly path: string; readonly file: OpenFile; reader?: FileReader } | undefined;

  constructor(config: Config, context: SourceContext) {
    this.#config = config;
    this.#context = context;
    this.#pattern = patternOf(config);
    this.#policy = config['cleanup.policy'] ?? (config['finished.path'] === undefined ? 'NONE' : 'MOVE');
    for (const { partition, offset } of context.positions) {
      const path = partition['filename'];
      if (typeof path === 'string' && offset !== null && dirname(path) === config['input.path'])
        this.#offsets.set(path, offset);
    }
  }

  async poll(): Promise<SourceBatch> {
    if (this.#current === undefined && this.#waiting.length === 0) {
      const positions = await this.#list();
      if (positions.length > 0) return { records: [], positions };
    }
    this.#current ??= await this.#openNext();
    if (this.#current === undefined) {
      await this.#context.sleep(this.#config['empty.poll.wait.ms']);
      return { records: [] };
    }
    if (this.#context.signal.aborted) return this.stop().then(() => ({ records: [] }));
    const current = this.#current;
    const { path, file } = current;
    current.reader ??= new FileReader({ file, path, offset: this.#offsets.get(path) }, this.#config, this.#context);
    const { reader } = current;
    const state = await file.state();
    try {
      const before = reader.offset;
      const isComplete = this.#isOldEnough(state);
      const records = await reader.read(isComplete ? 'complete' : 'growing');
      if (isComplete && (reader.offset === before || reader.offset.position >= state.size)) {
        // A file that stays may be overwritten, appended to, or only touched.
        const content = this.#policy === 'NONE' && { digest: await digestOf(file, reader.offset.position) };
        return { records, ...(await this.#finish(path, { ...reader.offset, ...content, failed: false }, state)) };
      }
      if (!isComplete) await this.stop();
      return { records, positions: [this.#advance(path, { ...reader.offset, modified: null })] };
    } catch (error) {
      // A disk that fails is no error of the file.
      if (this.#config['halt.on.error'] || (error as { code?: unknown }).code !== 'CONNECT_DATA') throw error;
      this.#context.logger.error('file.skipped', { file: path, reason: messageOf(error) });
      return { records: [], ...(await this.#finish(path, { ...reader.offset, failed: true }, state)) };
    }
  }

  async stop(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    await current?.file.close();
  }

  /** Begins a pass, and returns the deletions of the positions of files that are gone. */
  async #list(): Promise<SourcePosition[]> {
    const directory = this.#config['input.path'];
    const paths = new Set((await namesIn(directory, this.#context)).map((name) => join(directory, name)));
    const matches = (name: string): boolean => this.#pattern?.matches(name) ?? !temporaryNames.test(name);
    this.#waiting = [...paths].filter((path) => matches(basename(path))).reverse();
    for (const path of this.#refusedLinks) if (!paths.has(path)) this.#refusedLinks.delete(path);
    const gone = [...this.#offsets.keys()].filter((path) => !paths.has(path) && !this.#uncommitted.has(path));
    for (const path of gone) this.#offsets.delete(path);
    return gone.map((filename) => ({ partition: { filename }, offset: null }));
  }

  async #openNext(): Promise<{ path: string; file: OpenFile } | undefined> {
    for (let path = this.#waiting.pop(); path !== undefined; path = this.#waiting.pop()) {
      const state = this.#uncommitted.has(path) ? undefined : await this.#stateOf(path);
      if (state === undefined || !state.isFile()) continue;
      const offset = this.#offsets.get(path);
      if (offset !== undefined && isFinished(offset, state)) await this.#cleanUp(path, offset);
      else if (this.#isOldEnough(state)) {
        if (offset !== undefined && (await this.#isReplaced(path, offset, state))) this.#offsets.delete(path);
        return { path, file: await openFile(path, 'read', this.#context) };
      }
    }
    return undefined;
  }

  /** Whether a finished file was rewritten, not just appended to. The reader's fingerprint would miss a change in the middle. */
  async #isReplaced(path: string, offset: JsonObject, state: FileState): Promise<boolean> {
    const { modified, failed, size, digest, position } = offset;
    if (typeof modified !== 'number' || failed === true) return false;
    // A file of the same name and size may have arrived after the finished one was moved.
    if (digest === undefined) return state.size === size;
    const file = await openFile(path, 'read', this.#context);
    return digest !== (await digestOf(file, Number(position)).finally(() => file.close()));
  }

  async #stateOf(path: string): Promise<FileState | undefined> {
    try {
      return await stateOf(path, this.#context);
    } catch (error) {
      if (!(error instanceof ConnectConfigError)) throw error;
      if (!this.#refusedLinks.has(path)) this.#context.logger.warn('file.skipped', { reason: error.message });
      this.#refusedLinks.add(path);
      return undefined;
    }
  }

  /** Whether the file has reached `file.minimum.age.ms`. A time far in the future also passes, since it comes from another clock. */
  #isOldEnough({ mtimeMs }: FileState): boolean {
    return Math.abs(this.#context.clock.wallMs() - mtimeMs) >= this.#config['file.minimum.age.ms'];
  }

  #advance(filename: string, offset: JsonObject): SourcePosition {
    this.#offsets.set(filename, offset);
    return { partition: { filename }, offset };
  }

  async #finish(path: string, end: JsonObject, state: FileState): Promise<Omit<SourceBatch, 'records'>> {
    await this.stop();
    const offset = { ...end, size: state.size, modified: state.mtimeMs };
    this.#uncommitted.add(path);
    const committed = async (): Promise<void> => {
      const now = await this.#stateOf(path);
      // A file that has changed meanwhile has unread data.
      if (now !== undefined && isFinished(offset, now)) await this.#cleanUp(path, offset);
      this.#uncommitted.delete(path);
    };
    return { positions: [this.#advance(path, offset)], committed };
  }

  async #cleanUp(path: string, offset: JsonObject): Promise<void> {
    const failed = offset['failed'] === true;
    const directory = this.#config[failed ? 'error.path' : 'finished.path'];
    if (directory !== undefined && (failed || this.#policy === 'MOVE')) await moveFile(path, directory, this.#context);
    else if (!failed && this.#policy === 'DELETE') await removeFile(path, this.#context);
    else return;
    // The next file of this name is a new one, even if it is an exact copy.
    this.#offsets.set(path, { position: 0 });
  }
}

/** RE2 takes linear time, so a pattern cannot stop the other tasks of a worker. */
export function patternOf({ 'input.file.pattern': pattern = '' }: Config): RE2JS | undefined {
  try {
    return pattern === '' ? undefined : RE2JS.compile(pattern);
  } catch (cause) {
    const advice = 'For all CSV files, write .*\\.csv';
    throw new ConnectConfigError(`input.file.pattern is invalid: ${messageOf(cause)}. ${advice}`, { cause });
  }
}

function isFinished(offset: JsonObject, { size, mtimeMs }: FileState): boolean {
  return offset['size'] === size && offset['modified'] === mtimeMs;
}

/** A hash of all bytes before `end`. */
async function digestOf(file: OpenFile, end: number): Promise<string> {
  let hash = Buffer.alloc(0);
  for (let position = 0; position < end; position += fileReadBytes) {
    const bytes = await file.read(position, Math.min(fileReadBytes, end - position));
    hash = Buffer.from(await crypto.subtle.digest('SHA-256', Buffer.concat([hash, bytes])));
  }
  return hash.toString('base64');
}
