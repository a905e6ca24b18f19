import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readdir, rename, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import {
  type CancelSignal,
  type ListedObject,
  messageOf,
  type ObjectRange,
  type ObjectStore,
  ObjectStoreError,
  type ObjectStoreTools,
  systemCodeOf,
} from '@ottla/base';
import { directoryRequestsMax, listedKeysMax, pieceBytesMax, unsyncedBytesMax } from './limits.ts';
import { piecesOf, RequestQueue, type Watch } from './request-queue.ts';

/** The folder of files that are being written. No key begins with it. */
const unfinished = '.unfinished';

/** The folder that is never empty once a cluster has used the directory. */
const claims = 'claims';

/** An object store that keeps objects as files in a directory. The root must exist: a missing one may be a volume that is not mounted. */
export class DirectoryStore implements ObjectStore {
  readonly url: string;
  readonly #root: string;
  readonly #requests = new RequestQueue(directoryRequestsMax);
  readonly #tools: ObjectStoreTools;
  #wasClaimed = false;

  constructor(root: string, tools: ObjectStoreTools) {
    this.#tools = tools;
    this.#root = resolve(root);
    this.url = pathToFileURL(this.#root).href;
  }

  put(key: string, parts: readonly Uint8Array[], signal?: CancelSignal, progressed?: () => void): Promise<void> {
    return this.#write(key, parts, rename, { signal, progressed });
  }

  create(key: string, parts: readonly Uint8Array[], signal?: CancelSignal, progressed?: () => void): Promise<void> {
    return this.#write(key, parts, link, { signal, progressed });
  }

  get(key: string, range?: ObjectRange, signal?: CancelSignal, progressed?: () => void): Promise<Uint8Array> {
    return this.#request('read', key, { signal, progressed }, async (path, moved) => {
      const file = await open(path);
      try {
        const { position, length } = range ?? { position: 0, length: (await file.stat()).size };
        const bytes = new Uint8Array(length);
        for (let at = 0; ;) {
          const { bytesRead } = await file.read(bytes, at, Math.min(pieceBytesMax, length - at), position + at);
          at += bytesRead;
          moved();
          if (bytesRead === 0 || at === bytes.length) return bytes.subarray(0, at);
        }
      } finally {
        await file.close();
      }
    });
  }

  list(folder: string, after = '', signal?: CancelSignal, progressed?: () => void): Promise<readonly ListedObject[]> {
    const objects: ListedObject[] = [];
    const visit = async (prefix: string, moved: () => void): Promise<void> => {
      const entries = await readdir(join(this.#root, prefix), { withFileTypes: true }).catch(ignoring('ENOENT'));
      for (const key of (entries ?? []).map((one) => prefix + one.name + (one.isDirectory() ? '/' : '')).sort()) {
        if (objects.length === listedKeysMax) return;
        if (key.endsWith('/') && (key > after || after.startsWith(key))) await visit(key, moved);
        else if (key > after) {
          const found = await stat(join(this.#root, key)).catch(ignoring('ENOENT'));
          if (found !== undefined) objects.push({ key, bytes: found.size });
          moved();
        }
      }
    };
    return this.#request('list', folder, { signal, progressed }, (_, moved) =>
      visit(folder, moved).then(() => objects),
    );
  }

  delete(key: string, signal?: CancelSignal, progressed?: () => void): Promise<void> {
    return this.#request('delete', key, { signal, progressed }, async (path) => {
      await this.#tools.repeatWhileBusy(() => rm(path, { force: true }));
      try {
        for (let folder = dirname(path); folder !== this.#root; folder = dirname(folder)) await rmdir(folder);
      } catch {
        // The folder has other objects.
      }
    });
  }

  close(): void {
    return;
  }

  #write(key: string, parts: readonly Uint8Array[], publish: typeof rename, watch: Watch): Promise<void> {
    const { syncPath, repeatWhileBusy } = this.#tools;
    return this.#request('write', key, watch, async (path, moved) => {
      const temporary = join(this.#root, unfinished, randomUUID());
      await this.#makeFolder(dirname(temporary));
      try {
        await writeInPieces(temporary, piecesOf(parts, moved));
        await syncPath(temporary, 'file');
        // A deletion may remove the empty folder between the two steps.
        const moveToPath = (): Promise<void> =>
          this.#makeFolder(dirname(path)).then(() => repeatWhileBusy(() => publish(temporary, path)));
        await moveToPath().catch((error: unknown) =>
          systemCodeOf(error) === 'ENOENT' ? moveToPath() : Promise.reject(error as Error),
        );
        for (let inner = path; inner !== this.#root; inner = dirname(inner))
          await syncPath(dirname(inner), 'directory');
      } finally {
        await rm(temporary, { force: true });
      }
    });
  }

  /** Creates a folder and its parents, but never the root, whose volume may have been unmounted since it was checked. */
  async #makeFolder(folder: string): Promise<void> {
    if (folder === this.#root || (await isDirectory(folder))) return;
    await this.#makeFolder(dirname(folder));
    // The objects have all records and credentials, so other local users must not read them.
    await mkdir(folder, 0o700).catch(ignoring('EEXIST'));
  }

  async #request<Result>(
    action: string,
    key: string,
    watch: Watch,
    work: (path: string, moved: () => void) => Promise<Result>,
  ): Promise<Result> {
    try {
      return await this.#requests.run(watch, (moved) =>
        this.#tools.scheduleFileCalls(() => this.#mustBeMounted().then(() => work(join(this.#root, key), moved))),
      );
    } catch (cause) {
      if (cause instanceof ObjectStoreError) throw cause;
      const code = systemCodeOf(cause);
      const text = `cannot ${action} ${this.url}/${key}: ${messageOf(cause)}`;
      if (code === 'ENOENT' && action === 'read') throw new ObjectStoreError('notFound', text, { cause });
      if (code === 'EEXIST') throw new ObjectStoreError('alreadyExists', text, { cause });
      if (!['EACCES', 'EPERM', 'EROFS'].includes(code)) throw new ObjectStoreError('unavailable', text, { cause });
      throw new ObjectStoreError('refused', `${text}; give this user access to the directory`, { cause });
    }
  }

  /** Throws if the volume seems to be unmounted. Its mount point still exists then, and objects that are written there are lost. */
  async #mustBeMounted(): Promise<void> {
    const wasClaimed = this.#wasClaimed;
    if (await isDirectory(join(this.#root, claims))) this.#wasClaimed = true;
    else if (!(await isDirectory(this.#root)))
      throw new ObjectStoreError('refused', `there is no directory ${this.#root}; create it, or mount its volume`);
    else if (wasClaimed)
      throw new ObjectStoreError(
        'refused',
        `${this.#root} no longer has the objects of the cluster; mount its volume, or restart this node if they are gone forever`,
      );
  }
}

async function isDirectory(path: string): Promise<boolean> {
  return (await stat(path).catch(ignoring('ENOENT')))?.isDirectory() === true;
}

function ignoring(code: string): (error: unknown) => undefined {
  return (error) => {
    if (systemCodeOf(error) !== code) throw error;
    return undefined;
  };
}

/** Creates a file, and syncs all but its last pieces. */
async function writeInPieces(path: string, pieces: Iterable<Uint8Array>): Promise<void> {
  const file = await open(path, 'w', 0o660);
  try {
    let unsyncedBytes = 0;
    for (const piece of pieces) {
      await file.appendFile(piece);
      unsyncedBytes += piece.length;
      if (unsyncedBytes < unsyncedBytesMax) continue;
      await file.datasync();
      unsyncedBytes = 0;
    }
  } finally {
    await file.close();
  }
}
