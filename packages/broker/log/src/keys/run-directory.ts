/**
 * The files of one index, in the subdirectory `keys` of its log. They count only while the empty file `keys.valid` lies beside the
 * segments. A log that is emptied removes that file with all others, because its new copy may have records that compaction had removed.
 */
import type { FileSystem } from '@ottla/base';
import { keysDirectoryName, temporarySuffix } from '../files/paths.ts';
import { removeIfPresent } from '../files/side-file.ts';
import type { PartitionLog } from '../partition-log.ts';
import { Run, type RunFile, type RunHeader } from './run.ts';
import { RunWriter } from './run-writer.ts';
import type { KeyIndexShared } from './shared.ts';

export class RunDirectory {
  readonly path: string;
  readonly #parent: string;
  readonly #shared: KeyIndexShared;
  readonly #ensureCurrent: () => void;
  #lastSerial = 0;

  constructor(shared: KeyIndexShared, log: PartitionLog, ensureCurrent: () => void) {
    this.#parent = log.describe().directory;
    this.path = `${this.#parent}/${keysDirectoryName}`;
    this.#shared = shared;
    this.#ensureCurrent = ensureCurrent;
  }

  /** Creates the directory if necessary, and removes unfinished files. Returns the others. */
  async open(): Promise<RunFile[]> {
    const { files } = this.#shared.ports;
    const markPath = `${this.path}.valid`;
    if ((await files.stat(markPath)) === undefined) {
      await files.removeDirectory(this.path);
      await files.syncDirectory(this.#parent);
      this.#ensureCurrent();
      await (await files.open(markPath, 'write')).close();
    }
    // Check first, or `makeDirectory` could create the directory of a deleted partition again.
    this.#ensureCurrent();
    await files.makeDirectory(this.path);
    await files.syncDirectory(this.#parent);
    const found: RunFile[] = [];
    for (const { name } of await files.list(this.path)) {
      const path = `${this.path}/${name}`;
      if (/^\d{1,15}\.run$/.test(name)) found.push({ path, serial: Number.parseInt(name, 10) });
      else if (name.endsWith(temporarySuffix)) await files.remove(path);
    }
    this.#lastSerial = found.reduce((last, { serial }) => Math.max(last, serial), 0);
    return found;
  }

  /** Writes a run with at most `range.rowCount` rows. */
  async write(range: Omit<RunHeader, 'filterBlocks'>, addRows: (writer: RunWriter) => Promise<void>): Promise<Run> {
    const { ports } = this.#shared;
    const { files } = ports;
    const ensureCurrent = this.#ensureCurrent;
    ensureCurrent();
    this.#lastSerial += 1;
    const file = { path: `${this.path}/${this.#lastSerial}.run`, serial: this.#lastSerial };
    const handle = await files.open(file.path + temporarySuffix, 'create');
    try {
      const writer = new RunWriter({ file, handle, ports, ensureCurrent, rowsMax: range.rowCount });
      const header = await addRows(writer)
        .then(() => writer.finish(range))
        .finally(() => handle.close());
      ensureCurrent();
      await files.rename(file.path + temporarySuffix, file.path);
      await files.syncDirectory(this.path);
      return new Run(this.#shared, file, header);
    } catch (error) {
      await removeIfPresent(files, file.path + temporarySuffix);
      throw error;
    }
  }

  async remove(removed: readonly RunFile[]): Promise<void> {
    const { ports, filePool } = this.#shared;
    for (const { path } of removed) await removeIfPresent(ports.files, path).finally(() => filePool.forget(path));
    if (removed.length > 0) await ports.files.syncDirectory(this.path);
  }
}

/** Removes the files of an index that is not open. */
export function removeKeyIndex(files: FileSystem, log: PartitionLog): Promise<void> {
  return files.removeDirectory(`${log.describe().directory}/${keysDirectoryName}`);
}
