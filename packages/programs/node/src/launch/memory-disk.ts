/** The in-memory disk of a node. It is apart from `start-node.ts`, so that it can be exported without loading the broker. */
import type { Platform } from '@ottla/base';
import { createMemoryFileSystem, createMemoryKeyValueStores } from '@ottla/platform-node';

/** A disk in memory. A node that is restarted on it finds its data. */
export type MemoryDisk = Pick<Platform, 'files' | 'keyValueStores'>;

export function createMemoryDisk(): MemoryDisk {
  return { files: createMemoryFileSystem(), keyValueStores: createMemoryKeyValueStores() };
}
