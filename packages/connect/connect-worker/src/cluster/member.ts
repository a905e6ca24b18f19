/** One session of a worker in its group: it watches the keys, claims its share of the tasks, and runs them. */

import { messageOf, pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { createPluginContext, type RawConfig } from '@ottla/connect';
import { absent, type Key, type Session } from '@ottla/coordination';
import { activeTopicsMax, backoffMsMin } from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import { Positions } from '../tasks/positions.ts';
import { Supervisor } from '../tasks/supervisor.ts';
import { assignTasks } from './assignment.ts';
import { Crashes } from './crashes.ts';
import type { Claim, Store, StoredConnector } from './store.ts';

interface Wanted {
  readonly name: string;
  readonly task: number;
  readonly connector: StoredConnector;
}

interface Local {
  /** A task with another version must start again. */
  readonly version: string;
  readonly generation: string;
  /** Undefined while the connector is paused. */
  readonly supervisor: Supervisor | undefined;
  readonly crashes: Crashes;
  isStopping: boolean;
}

export interface MemberParts {
  readonly runtime: Runtime;
  readonly store: Store;
  readonly session: Session;
  /** The `worker_id` in statuses. */
  readonly worker: string;
}

export class Member {
  readonly #parts: MemberParts;
  readonly #keys = new Map<string, Key>();
  /** The tasks that run here, by the path of their claim: the key that marks this worker as their owner. */
  readonly #localTasks = new Map<string, Local>();
  readonly #topics = new Map<string, Set<string>>();
  #isDirty = false;
  #wake: (() => void) | undefined;

  constructor(parts: MemberParts) {
    this.#parts = parts;
  }

  /** Works until `signal` aborts or the session is lost, and then stops its tasks. */
  async run(signal: AbortSignal, joined: () => void): Promise<void> {
    const { store, session, worker } = this.#parts;
    const over = new AbortController();
    for (const one of [signal, session.signal])
      one.addEventListener('abort', () => over.abort(), { signal: over.signal });
    over.signal.addEventListener('abort', () => this.#changed());
    try {
      await store.coordination.put(store.pathOf('workers', String(session.id)), JSON.stringify({ worker }), {
        session,
      });
      if (signal.aborted) return;
      await Promise.all([this.#watch(over.signal, joined), this.#reconcileOnChanges(over.signal)]);
    } finally {
      over.abort();
      await Promise.all([...this.#localTasks.values()].map(stopTask));
    }
  }

  async #watch(signal: AbortSignal, joined: () => void): Promise<void> {
    const { store } = this.#parts;
    for await (const event of store.coordination.watch({ prefixes: [store.prefix], signal })) {
      if (event.kind === 'snapshot') this.#keys.clear();
      const changes = event.kind === 'snapshot' ? event.keys.map((key) => ({ path: key.path, key })) : event.changes;
      for (const { path, key } of changes) {
        if (key === undefined) this.#keys.delete(path);
        else this.#keys.set(path, key);
      }
      joined();
      this.#changed();
    }
  }

  #changed(): void {
    this.#isDirty = true;
    this.#wake?.();
  }

  /** Each write is conditional and can be repeated, so a pass may work with keys that are out of date. */
  async #reconcileOnChanges(signal: AbortSignal): Promise<void> {
    const context = createPluginContext({ signal });
    while (!signal.aborted) {
      if (!this.#isDirty) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
        continue;
      }
      this.#isDirty = false;
      try {
        await this.#reconcile(signal);
      } catch (error) {
        this.#parts.runtime.logger.warn('connect.worker.update.failed', { reason: messageOf(error) });
        this.#isDirty = true;
        await context.sleep(4 * backoffMsMin);
      }
    }
  }

  async #reconcile(signal: AbortSignal): Promise<void> {
    const { store, session } = this.#parts;
    const claims = new Map(store.entries('tasks', this.#keys.values()).map(({ key }) => [key.path, key]));
    const mine = this.#assignedTasks(claims);
    for (const [path, local] of this.#localTasks) {
      const wanted = mine.get(path);
      const isOwn = claims.get(path)?.sessionId === session.id;
      if (wanted === undefined || !isOwn || versionOf(wanted) !== local.version) this.#stop(path, local);
    }
    for (const [path, wanted] of mine) {
      if (this.#localTasks.has(path) || signal.aborted) continue;
      if (claims.get(path)?.sessionId === session.id) this.#start(path, wanted);
      else if (!claims.has(path))
        await this.#write(path, undefined, { state: 'UNASSIGNED', generation: wanted.connector.generation });
    }
    for (const [path, key] of claims) {
      if (key.sessionId !== session.id) continue;
      const local = this.#localTasks.get(path);
      const status = local?.supervisor?.status ?? { state: 'PAUSED' };
      if (local?.isStopping !== true)
        await this.#write(path, key, local && { ...local.crashes.appliedTo(status), generation: local.generation });
    }
    this.#parts.runtime.metrics.forgetDeleted((name) => !this.#keys.has(store.pathOf('configs', name)));
    await this.#publishTopics();
  }

  /** The tasks that this worker should run. */
  #assignedTasks(claims: ReadonlyMap<string, Key>): Map<string, Wanted> {
    const { store, session } = this.#parts;
    const wanted = new Map<string, Wanted>();
    for (const { name, value: connector } of store.entries('configs', this.#keys.values()))
      for (let task = 0; task < connector.taskCount && connector.state !== 'STOPPED'; task += 1)
        wanted.set(store.pathOf('tasks', name, task), { name, task, connector });
    const workers = store.entries('workers', this.#keys.values()).map(({ key }) => key.sessionId);
    const owners = new Map([...claims].map(([path, key]) => [path, key.sessionId]));
    const assigned = assignTasks([...wanted.keys()], workers, owners);
    return new Map([...wanted].filter(([path]) => assigned.get(path) === session.id));
  }

  /** Creates, changes or deletes a claim, if it is still as it was `seen`. */
  async #write(path: string, seen: Key | undefined, claim: Omit<Claim, 'worker'> | undefined): Promise<void> {
    const { store, session, worker } = this.#parts;
    const value = claim && JSON.stringify({ ...claim, worker });
    if (seen !== undefined && value === Buffer.from(seen.value).toString()) return;
    await store.coordination.transaction({
      conditions: [
        seen === undefined ? absent(path) : { kind: 'modRevision', path, is: 'equal', to: seen.modRevision },
      ],
      operations: [value === undefined ? { kind: 'delete', path } : { kind: 'put', path, value, session }],
    });
  }

  #start(path: string, wanted: Wanted): void {
    const { name, task, connector } = wanted;
    const crashes = new Crashes({ store: this.#parts.store, name, task, changed: () => this.#changed() });
    const supervisor =
      connector.state === 'PAUSED'
        ? undefined
        : new Supervisor(this.#parts.runtime, {
            config: connector.config,
            task,
            prepare: (signal) => crashes.begin(signal).then(() => this.#fence(wanted, signal)),
            secrets: () => this.#secretsOf(wanted),
            changed: () => this.#changed(),
            usesTopic: (topic) => {
              this.#topics.getOrInsertComputed(name, () => new Set()).add(topic);
              this.#changed();
            },
          });
    this.#localTasks.set(path, {
      version: versionOf(wanted),
      generation: connector.generation,
      supervisor,
      crashes,
      isStopping: false,
    });
  }

  /** Decrypts the latest stored secrets of this generation, because they may have been encrypted again with another key. */
  #secretsOf({ name, connector }: Wanted): Promise<RawConfig> {
    const { store } = this.#parts;
    const now = store.entries('configs', this.#keys.values()).find((one) => one.name === name)?.value;
    return store.vault.secretsOf(name, (now?.generation === connector.generation ? now : connector).secrets);
  }

  #stop(path: string, local: Local): void {
    if (local.isStopping) return;
    local.isStopping = true;
    void stopTask(local).then(() => {
      this.#localTasks.delete(path);
      this.#changed();
    });
  }

  /**
   * A new config may give the input of task 1 to task 0, whose own fence does not stop the old task 1. So task 0 waits until the old
   * tasks are gone and fences all of them, and the other tasks wait for that.
   */
  async #fence({ name, task, connector }: Wanted, signal: AbortSignal): Promise<void> {
    const { store, runtime } = this.#parts;
    const { generation, taskCount } = connector;
    if (connector.kind !== 'source') return;
    await pollUntil(defaultClientPlatform(), { intervalMs: backoffMsMin, signal }, async () => {
      const fenced = (await store.get('fenced', name))?.value;
      if (fenced?.generation === generation) return true;
      const claims = task === 0 ? await store.list('tasks', name) : undefined;
      if (claims?.every(({ value }) => value.generation === generation) !== true) return false;
      const before = fenced?.taskCount ?? 0;
      if (before > 1 || taskCount > 1) await new Positions(runtime, name).fence(before);
      signal.throwIfAborted();
      await store.update('fenced', name, () => ({ generation, taskCount }));
      return true;
    });
  }

  async #publishTopics(): Promise<void> {
    const { store } = this.#parts;
    for (const [name, topics] of [...this.#topics]) {
      this.#topics.delete(name);
      if (!this.#keys.has(store.pathOf('configs', name))) continue;
      await store.update('topics', name, (known = []) =>
        [...topics].every((topic) => known.includes(topic))
          ? known
          : [...new Set([...known, ...topics])].slice(-activeTopicsMax),
      );
    }
  }
}

async function stopTask({ supervisor, crashes }: Local): Promise<void> {
  await supervisor?.stop();
  await crashes.end();
}

function versionOf({ connector, task }: Wanted): string {
  return `${connector.generation} ${connector.state} ${connector.restarts[task] ?? 0}`;
}
