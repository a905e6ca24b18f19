/**
 * The shared state of a group of workers, in keys of the coordination service below `/connect/GROUP/`:
 *
 * - `configs/NAME`: a `StoredConnector`.
 * - `workers/SESSION`: a live worker. It ends with its session.
 * - `tasks/NAME/N`: the `Claim` of the worker that runs a task. It ends with its session.
 * - `fenced/NAME`: the `Fenced` generation of a source.
 * - `topics/NAME`: the topics that a connector has used.
 * - `starts/NAME/N`: the `Start` of a task that has not stopped in good order since.
 * - `runs/NAME/N`: the failure and the warnings of a task of `ottla connect run`. It ends with its session.
 * - `lives/NAME/TOPIC` and `rebuilds/NAME/TOPIC` belong to the tasks of a sink: see `sink-lives.ts` and `rebuilds.ts`.
 *
 * `ottla doctor` reads `configs`, `tasks`, `starts` and `runs` too. Brokers read `configs`, to keep the offsets of sinks: see `owned-groups.ts`.
 */

import type { RawConfig } from '@ottla/connect';
import { ClosedError, type Coordination, jsonOf, type Key } from '@ottla/coordination';
import { keyPathOf } from '../keys.ts';
import type { TaskStatus } from '../tasks/supervisor.ts';
import { type Sealed, Vault } from './vault.ts';

export type TargetState = 'RUNNING' | 'PAUSED' | 'STOPPED';

export interface StoredConnector {
  /** With masks in place of literal secrets. */
  readonly config: RawConfig;
  /** The true values of the keys with masks. */
  readonly secrets?: Sealed | undefined;
  readonly kind: 'source' | 'sink';
  readonly state: TargetState;
  readonly taskCount: number;
  /** Changes with the config. */
  readonly generation: string;
  /** Counts the requested restarts of each task. */
  readonly restarts: readonly number[];
}

export interface Claim extends TaskStatus {
  readonly worker: string;
  readonly generation: string;
}

/** No task of an earlier generation can commit. */
export interface Fenced {
  readonly generation: string;
  readonly taskCount: number;
}

export interface Start {
  readonly processId: string;
  /** The processes in a row that have ended abruptly while they ran the task. */
  readonly crashes: number;
}

interface Values {
  starts: Start;
  configs: StoredConnector;
  workers: { readonly worker: string };
  tasks: Claim;
  fenced: Fenced;
  topics: readonly string[];
}

export interface Entry<Value> {
  /** The connector or the session. */
  readonly name: string;
  /** The number of a task. */
  readonly task: number;
  readonly key: Key;
  readonly value: Value;
}

export class Store {
  readonly coordination: Coordination;
  readonly prefix: string;
  readonly vault: Vault;
  readonly #group: string;

  constructor(coordination: Coordination, group: string, secretKey?: string) {
    this.vault = new Vault(coordination, group, secretKey);
    this.#group = group;
    this.coordination = coordination;
    this.prefix = `/connect/${group}/`;
  }

  pathOf(folder: keyof Values, name: string, task?: number): string {
    return keyPathOf(this.#group, folder, name, task);
  }

  /** The entries of a folder among these keys. A key that someone else has put there is left out. */
  entries<Folder extends keyof Values>(folder: Folder, keys: Iterable<Key>): Entry<Values[Folder]>[] {
    const prefix = `${this.prefix}${folder}/`;
    return [...keys].flatMap((key) => {
      if (!key.path.startsWith(prefix)) return [];
      const [name = '', task = '0'] = key.path.slice(prefix.length).split('/');
      try {
        const value = jsonOf(key) as Values[Folder] & object;
        if (folder === 'configs' && !('restarts' in value && 'config' in value)) return [];
        return [{ name: decodeURIComponent(name), task: Number(task), key, value }];
      } catch {
        return [];
      }
    });
  }

  async get<Folder extends keyof Values>(folder: Folder, name: string): Promise<Entry<Values[Folder]> | undefined> {
    const key = await this.coordination.get(this.pathOf(folder, name));
    return this.entries(folder, key === undefined ? [] : [key])[0];
  }

  /** All entries of a folder, or the tasks of one connector. */
  async list<Folder extends keyof Values>(folder: Folder, name?: string): Promise<Entry<Values[Folder]>[]> {
    const prefix = name === undefined ? this.pathOf(folder, '') : `${this.pathOf(folder, name)}/`;
    return this.entries(folder, await Array.fromAsync(this.coordination.list(prefix)));
  }

  /** Changes a value atomically. `change` is called again if another worker was faster. */
  async update<Folder extends keyof Values>(
    folder: Folder,
    name: string,
    change: (value: Values[Folder] | undefined) => Values[Folder] | Promise<Values[Folder]>,
    task?: number,
  ): Promise<Values[Folder]> {
    const path = this.pathOf(folder, name, task);
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const key = await this.coordination.get(path);
      const before = this.entries(folder, key === undefined ? [] : [key])[0]?.value;
      const value: Values[Folder] = await change(before);
      if (value === before || (await this.coordination.compareAndSet(path, key, JSON.stringify(value))) !== undefined)
        return value;
    }
    throw new ClosedError(`${path} changes too often; try again`);
  }
}
