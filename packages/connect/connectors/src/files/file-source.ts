/** Follows one file, also across a rotation. */
import {
  type ConfigOf,
  ConnectConfigError,
  type JsonObject,
  type SourceBatch,
  type SourceContext,
  type SourceTask,
} from '@ottla/connect';
import { type OpenFile, openFile, stateOf } from './disk.ts';
import { FileReader } from './file-reader.ts';
import type { fileSettings } from './settings.ts';

type Config = ConfigOf<typeof fileSettings>;

/** A file that has not changed for this time is probably not in the middle of a write. */
const quietMs = 2000;

export class FileSourceTask implements SourceTask {
  readonly #config: Config;
  readonly #context: SourceContext;
  readonly #partition: JsonObject;
  #offset: JsonObject | undefined;
  #open: { readonly file: OpenFile; readonly reader: FileReader } | undefined;
  #reportedMissing = false;

  constructor(config: Config, context: SourceContext) {
    this.#config = config;
    this.#context = context;
    this.#partition = { filename: config.file };
    this.#offset = context.position(this.#partition);
  }

  async poll(): Promise<SourceBatch> {
    const { file: path, follow } = this.#config;
    const named = await stateOf(path, this.#context);
    if (this.#open === undefined && named === undefined) return this.#missing();
    const { file, reader } = this.#open ?? (await this.#reopen());
    const { ino, mtimeMs } = await file.state();
    const isQuiet = Math.abs(this.#context.clock.wallMs() - mtimeMs) >= quietMs;
    // A writer may still append to the old file until it has begun the new one.
    const isRotated = named !== undefined && named.ino !== ino && named.size > 0;
    const before = reader.offset;
    const records = await reader.read(!follow || isRotated ? 'complete' : isQuiet ? 'quiet' : 'growing');
    this.#offset = reader.offset;
    if (reader.offset !== before)
      return { records, positions: [{ partition: this.#partition, offset: reader.offset }] };
    if (!follow) return { records, done: true };
    if (!isRotated) return this.#idle();
    await this.stop();
    return { records };
  }

  async stop(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    await open?.file.close();
  }

  async #reopen() {
    const path = this.#config.file;
    const file = await openFile(path, 'read', this.#context);
    try {
      this.#context.signal.throwIfAborted();
      this.#open = { file, reader: new FileReader({ file, path, offset: this.#offset }, this.#config, this.#context) };
      return this.#open;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  #missing(): Promise<SourceBatch> {
    const { file, follow } = this.#config;
    if (!follow) throw new ConnectConfigError(`${file} does not exist. Check the setting "file".`);
    if (!this.#reportedMissing) this.#context.logger.warn('file.missing', { file });
    this.#reportedMissing = true;
    return this.#idle();
  }

  async #idle(): Promise<SourceBatch> {
    await this.#context.sleep(this.#config['empty.poll.wait.ms']);
    return { records: [] };
  }
}
