/** The data directory of a host, as far as the supervisor reads and changes it. */

import { resolve } from 'node:path';
import { type DirectoryLock, type FileSystem, FileSystemError } from '@ottla/base';
import { brokerSettings } from '@ottla/broker';
import { writeFileAtomically } from '@ottla/raft-node';
import { takeDataDirectory } from '../node/data-directory.ts';
import { dataEntries } from '../node/data-entries.ts';
import { brokerDirectoryAt, brokersFolderOf, furtherBrokersIn, removedMark } from '../node/further-brokers.ts';
import { matchingIdentity, type NodeIdentity } from '../node/identity/identity.ts';
import { setAsideStores } from '../node/metadata-repair.ts';
import { makeRoomForStart } from '../node/reserve-file.ts';
import type { NodeSettings } from '../settings/node-settings.ts';

/** This file tells a later start that the supervisor, and no operator, has cordoned the broker, and may have removed it. */
const leavingName = dataEntries.leaving;

export interface HostContent {
  /** That of the first broker. Undefined in a new directory. */
  readonly identity: NodeIdentity | undefined;
  /** The indexes of the further brokers. */
  readonly further: readonly number[];
  /** Those of them that an earlier start has begun to drain. */
  readonly leaving: readonly number[];
}

export class HostDirectory {
  readonly #files: FileSystem;
  readonly #settings: NodeSettings;
  readonly #path: string;

  constructor(files: FileSystem, settings: NodeSettings) {
    this.#files = files;
    this.#settings = settings;
    this.#path = resolve(settings.dataDir);
  }

  /** Throws a `NodeError` if a node uses the directory, or if it is not that of the settings. */
  async read(): Promise<HostContent> {
    const files = this.#files;
    await makeRoomForStart(files, this.#path);
    const lock = await takeDataDirectory(files, this.#path);
    try {
      const further = await furtherBrokersIn(files, this.#path);
      const leaving: number[] = [];
      for (const index of further)
        if ((await files.stat(`${this.#brokerDirectory(index)}/${leavingName}`)) !== undefined) leaving.push(index);
      return { identity: await matchingIdentity(files, this.#path, this.#settings), further, leaving };
    } finally {
      await lock.release();
    }
  }

  /** Keeps a second supervisor out, also while the first broker restarts and has no lock. */
  async lock(): Promise<DirectoryLock> {
    const lock = await takeDataDirectory(this.#files, brokersFolderOf(this.#path));
    await this.#files.removeDirectory(this.#trash);
    return lock;
  }

  markLeaving(index: number): Promise<void> {
    return writeFileAtomically(this.#files, this.#brokerDirectory(index), leavingName, new Uint8Array(0));
  }

  async markStaying(index: number): Promise<void> {
    const path = `${this.#brokerDirectory(index)}/${leavingName}`;
    if ((await this.#files.stat(path)) !== undefined) await this.#files.remove(path);
  }

  /** Counts also the segments of orphaned and damaged logs, and whatever the broker keeps for an operator, such as metadata that was set aside. */
  async segmentCount(index: number): Promise<number> {
    const stores = await setAsideStores(this.#files, this.#brokerDirectory(index));
    return stores.length + (await this.#segmentsBelow(`${this.#brokerDirectory(index)}/logs`));
  }

  async #segmentsBelow(path: string): Promise<number> {
    const entries = await this.#files.list(path).catch((error: unknown) => {
      // A running broker deletes the directories of moved replicas meanwhile.
      if (error instanceof FileSystemError && error.code === 'notFound') return [];
      throw error;
    });
    let count = entries.filter(({ name }) => /\.(log|jsonl)$/.test(name)).length;
    for (const { name, kind } of entries)
      if (kind === 'directory' && name !== 'lost+found') count += await this.#segmentsBelow(`${path}/${name}`);
    return count;
  }

  /** Renames first, so that no later start finds a part of a broker. */
  async delete(index: number): Promise<void> {
    await this.#files.removeDirectory(this.#trash);
    await this.#rename(index, this.#trash);
    await this.#files.removeDirectory(this.#trash);
    const { journalDirectory } = brokerSettings(this.#settings.resolved);
    // A subdirectory that was set aside links to its own files there, which may have the only copy of its last records.
    const entries = await this.#files.list(brokersFolderOf(this.#path));
    if (journalDirectory === '' || entries.some(({ name }) => name.startsWith(`${index}${removedMark}`))) return;
    await this.#files.removeDirectory(brokerDirectoryAt(resolve(journalDirectory), index));
  }

  /** Keeps the files under a name that is not that of a broker, and returns it. */
  async setAside(index: number): Promise<string> {
    const path = `${this.#brokerDirectory(index)}${removedMark}${Date.now()}`;
    await this.#rename(index, path);
    return path;
  }

  /** An attempt that failed later may have renamed it. */
  async #rename(index: number, to: string): Promise<void> {
    if ((await this.#files.stat(this.#brokerDirectory(index))) !== undefined)
      await this.#files.rename(this.#brokerDirectory(index), to);
    await this.#files.syncDirectory(brokersFolderOf(this.#path));
  }

  get #trash(): string {
    return `${brokersFolderOf(this.#path)}/deleted`;
  }

  #brokerDirectory(index: number): string {
    return brokerDirectoryAt(this.#path, index);
  }
}
