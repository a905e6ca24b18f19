/** Ties files, stores and networks to the `Life` of one simulated process. After the process is killed, its calls never settle. */
import type {
  ByteNetwork,
  FileHandle,
  FileSystem,
  KeyValueStore,
  KeyValueStores,
  RpcListener,
  RpcNetwork,
} from '@ottla/base';
import type { Life } from './life.ts';

/** gRPC for the processes of a machine. */
export interface ProcessRpc {
  /** The network as this process sees it. */
  of(life: Life): RpcNetwork;
  /** Closes what the process has left open. */
  ended(life: Life): void;
}

/** Files whose calls never settle after the end of the process. */
export function livingFiles(files: FileSystem, life: Life): FileSystem {
  return {
    ...(files.handlesMax === undefined ? {} : { handlesMax: files.handlesMax }),
    whyNoPages: (directory) => files.whyNoPages?.(directory) ?? Promise.resolve('the files have no page cache'),
    open: (path, mode) => {
      const opening = files.open(path, mode);
      const close = life.owns(opening, (handle) => handle.close());
      return life.guard(opening.then((handle) => livingHandle(handle, life, close)));
    },
    readFile: (path) => life.guard(files.readFile(path)),
    list: (path) => life.guard(files.list(path)),
    stat: (path) => life.guard(files.stat(path)),
    makeDirectory: (path) => life.guard(files.makeDirectory(path)),
    remove: (path) => life.guard(files.remove(path)),
    removeDirectory: (path) => life.guard(files.removeDirectory(path)),
    rename: (from, to) => life.guard(files.rename(from, to)),
    syncDirectory: (path) => life.guard(files.syncDirectory(path)),
    freeBytes: (path) => life.guard(files.freeBytes(path)),
    volumeBytes: (path) => life.guard(files.volumeBytes(path)),
    lock: (path) => {
      const locking = files.lock(path);
      const release = life.owns(locking, (lock) => lock.release());
      return life.guard(locking.then(() => ({ release: () => life.guard(release()) })));
    },
  };
}

/** Stores whose calls never settle after the end of the process. */
export function livingStores(stores: KeyValueStores, life: Life): KeyValueStores {
  return {
    open: (path) => {
      const opening = stores.open(path);
      const close = life.owns(opening, (store) => store.close());
      return life.guard(opening.then((store) => livingStore(store, life, close)));
    },
  };
}

/** Listeners whose connections get no events after the end of the process. */
export function livingBytes(bytes: ByteNetwork, life: Life): ByteNetwork {
  return {
    listen: (options, accept) => {
      const opening = bytes.listen(options, (connection) => {
        const handler = accept(connection);
        const drop = life.owns(Promise.resolve(connection), async () => connection.destroy());
        return {
          data: (chunk: Uint8Array) => {
            // A chunk is valid only during the call.
            const kept = life.isHolding ? chunk.slice() : chunk;
            life.run(() => {
              handler.data(kept);
            });
          },
          drained: life.call(() => {
            handler.drained();
          }),
          ended: life.call(() => {
            handler.ended();
          }),
          closed: (error: Error | undefined) => {
            void drop();
            life.run(() => {
              handler.closed(error);
            });
          },
        };
      });
      const close = life.owns(opening, (listener) => listener.close());
      return life.guard(opening.then(({ address }) => ({ address, close: () => life.guard(close()) })));
    },
    connect: (options, handler) => life.guard(bytes.connect(options, handler)),
  };
}

/** The network of a single machine. Its listeners close when their process is killed. */
export function livingRpc(rpc: RpcNetwork): ProcessRpc {
  const listeners = new Map<Life, Set<RpcListener>>();
  return {
    of: (life) => ({
      listen: (options, registrations) =>
        life.guard(
          rpc.listen(options, registrations).then((listener) => {
            listeners.getOrInsertComputed(life, () => new Set()).add(listener);
            return listener;
          }),
        ),
      channel: (options) => rpc.channel(options),
    }),
    ended: (life) => {
      for (const listener of listeners.get(life) ?? []) void listener.close(0);
      listeners.delete(life);
    },
  };
}

function livingHandle(handle: FileHandle, life: Life, close: () => Promise<void>): FileHandle {
  return {
    path: handle.path,
    pages: handle.pages,
    read: (target, position) => life.guard(handle.read(target, position)),
    write: (chunks, position) => life.guard(handle.write(chunks, position)),
    sync: () => life.guard(handle.sync()),
    truncate: (size) => life.guard(handle.truncate(size)),
    size: () => life.guard(handle.size()),
    close: () => life.guard(close()),
  };
}

function livingStore(store: KeyValueStore, life: Life, close: () => Promise<void>): KeyValueStore {
  return {
    get: (key) => life.guard(store.get(key)),
    batch: (operations, options) => life.guard(store.batch(operations, options)),
    entries: (range) => livingEntries(store, life, range),
    close: () => life.guard(close()),
  };
}

async function* livingEntries(
  store: KeyValueStore,
  life: Life,
  range: Parameters<KeyValueStore['entries']>[0],
): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
  for await (const entry of store.entries(range)) yield await life.guard(Promise.resolve(entry));
}
