/** The operations of the REST API on connectors. Any worker performs them on the shared keys, so none forwards a request. */

import { randomUUID } from 'node:crypto';
import { messageOf, ottlaVersion, pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { type ConfigProblem, type RawConfig, type SourcePosition } from '@ottla/connect';
import { HttpError } from '@ottla/http-guards';
import type { Claim, Entry, Store, StoredConnector, TargetState } from '../cluster/store.ts';
import { masked, unmasked } from '../config/masking.ts';
import { type Pipeline, pipelineOf, planPipeline } from '../config/pipeline.ts';
import { deleteKeys, keyPathOf } from '../keys.ts';
import { backoffMsMin, connectorNameCharsMax, taskStopMsMax } from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import { alterOffsets, dropSlot, readOffsets, slotNameOf } from '../tasks/operations.ts';
import { consumerGroupOf } from '../tasks/topics.ts';
import type { ConnectorInfo, ConnectorStatus } from './responses.ts';

interface Plan {
  readonly raw: RawConfig;
  readonly isChanged: boolean;
  readonly pipeline: Pipeline | undefined;
  readonly problems: readonly ConfigProblem[];
}

export class Connectors {
  readonly store: Store;
  readonly #runtime: Runtime;
  readonly #worker: string;

  constructor(runtime: Runtime, store: Store, worker: string) {
    this.#runtime = runtime;
    this.store = store;
    this.#worker = worker;
  }

  async find(name: string): Promise<StoredConnector | undefined> {
    const isPossible = name !== '' && name.length <= connectorNameCharsMax && !/[\p{Cc}\p{Cs}]/u.test(name);
    return isPossible ? (await this.store.get('configs', name))?.value : undefined;
  }

  async get(name: string): Promise<StoredConnector> {
    return existing(name, await this.find(name));
  }

  info(name: string, stored: StoredConnector): ConnectorInfo {
    const tasks = taskIdsOf(stored).map((task) => ({ connector: name, task }));
    return { name, config: masked(stored.config, this.#runtime.plugins), tasks, type: stored.kind };
  }

  status(name: string, stored: StoredConnector, claims: readonly Entry<Claim>[]): ConnectorStatus {
    const found = this.#runtime.plugins.find(stored.config['connector.class'] ?? '', [stored.kind]);
    const version = found?.plugin.version ?? ottlaVersion;
    const tasks = taskIdsOf(stored).map((id) => {
      const claim = claims.find((one) => one.name === name && one.task === id)?.value;
      const current = claim?.generation === stored.generation ? claim : undefined;
      return {
        id,
        state: current?.state ?? 'UNASSIGNED',
        worker_id: claim?.worker ?? null,
        version,
        trace: current?.trace,
        warnings: current?.warnings,
      };
    });
    const connector = { state: stored.state, worker_id: tasks[0]?.worker_id ?? this.#worker, version };
    return { name, connector, tasks, type: stored.kind };
  }

  /** Puts the stored secrets in place of masks, and validates. */
  async plan(given: RawConfig, stored: StoredConnector | undefined): Promise<Plan> {
    const secrets = await this.store.vault.open(stored?.config['name'] ?? '', stored?.secrets);
    const before = stored && secrets && { ...stored.config, ...secrets };
    const { raw, problems: masks } = unmasked(given, before ?? {}, this.#runtime.plugins);
    const { pipeline, problems } = planPipeline(raw, this.#runtime);
    const isChanged = before === undefined || !isSame(before, raw);
    return { raw, isChanged, pipeline: masks.length > 0 ? undefined : pipeline, problems: [...masks, ...problems] };
  }

  /**
   * Creates or updates a connector: validates its config, encrypts the literal secrets, and stores both. A changed config gets a new
   * `generation`, which restarts the tasks. `configOf` makes the config from the stored connector, and may throw to reject the request.
   */
  async put(
    name: string,
    configOf: (stored: StoredConnector | undefined) => RawConfig,
    state: TargetState = 'RUNNING',
  ): Promise<{ readonly isNew: boolean; readonly info: ConnectorInfo }> {
    const change = async (stored: StoredConnector | undefined): Promise<StoredConnector> => {
      const given = configOf(stored);
      if ((given['name'] ?? name) !== name)
        throw new HttpError(
          400,
          `Connector name configuration (${given['name'] ?? ''}) doesn't match connector name in the URL (${name})`,
        );
      const { raw, isChanged, pipeline, problems } = await this.plan({ ...given, name }, stored);
      if (pipeline === undefined) {
        const lines = problems.map(({ message }) => message).join('\n');
        throw new HttpError(
          400,
          `Connector configuration is invalid and contains the following ${problems.length} error(s):\n${lines}`,
        );
      }
      // Without a key, nothing could be stored more safely than it is.
      if (stored !== undefined && !isChanged && !this.store.vault.hasKey) return stored;
      const config = masked(raw, this.#runtime.plugins);
      const hidden = Object.entries(raw).filter(([key, text]) => config[key] !== text);
      if (hidden.length > 0 && !this.store.vault.hasKey)
        throw new HttpError(
          400,
          `The worker has no key to encrypt ${hidden.map(([key]) => key).join(' and ')}, so anyone with a node's disk or a backup could read it. Refer to the secret instead, as in \${env:CONNECT_PASSWORD}. Or create a key with "openssl rand -hex 32 > connect.key", and start all workers with --secret-key-file connect.key.`,
        );
      const secrets = hidden.length === 0 ? undefined : await this.store.vault.seal(name, Object.fromEntries(hidden));
      if (stored !== undefined && !isChanged)
        return secrets?.by === stored.secrets?.by ? stored : { ...stored, config, secrets };
      const { taskCount, plugin } = pipeline;
      return {
        config,
        secrets,
        kind: plugin.kind,
        state: stored?.state ?? state,
        taskCount,
        generation: randomUUID(),
        restarts: [],
      };
    };
    const before = await this.find(name);
    // An invalid name must be refused before it becomes the path of a key.
    if (before === undefined) await change(undefined);
    return { isNew: before === undefined, info: this.info(name, await this.store.update('configs', name, change)) };
  }

  async change(name: string, change: (stored: StoredConnector) => StoredConnector): Promise<StoredConnector> {
    await this.get(name);
    return this.store.update('configs', name, (stored) => change(existing(name, stored)));
  }

  async restart(name: string, tasks: readonly number[]): Promise<void> {
    await this.change(name, (stored) => ({
      ...stored,
      restarts: Array.from(
        { length: stored.taskCount },
        (_, task) => (stored.restarts[task] ?? 0) + (tasks.includes(task) ? 1 : 0),
      ),
    }));
  }

  /** The positions stay, so a connector of the same name continues. */
  async delete(name: string): Promise<void> {
    await this.get(name);
    const paths = [this.store.pathOf('configs', name), this.store.pathOf('topics', name)];
    await this.store.coordination.transaction({ operations: paths.map((path) => ({ kind: 'delete', path })) });
    const { admin, coordination, group } = this.#runtime;
    for (const folder of ['starts', 'rebuilds']) await deleteKeys(coordination, keyPathOf(group, folder, name, ''));
    await admin.uses
      .withdraw({ kind: 'connector', name: `${group}/${name}` })
      .catch((error: unknown) =>
        this.#runtime.logger.warn('connect.worker.update.failed', { reason: messageOf(error) }),
      );
  }

  async offsets(name: string): Promise<unknown> {
    return readOffsets(this.#runtime, await this.#pipelineOf(name, await this.get(name)));
  }

  /** The consumer group of a sink. A source has none. */
  async consumerGroup(name: string): Promise<string | null> {
    const stored = await this.get(name);
    return stored.kind === 'sink' ? consumerGroupOf(this.#runtime.group, await this.#pipelineOf(name, stored)) : null;
  }

  async alterOffsets(name: string, changes?: readonly SourcePosition[]): Promise<void> {
    return alterOffsets(this.#runtime, await this.#whenStopped(name, 'offsets'), changes);
  }

  /** Only the config of a source that may have a slot is parsed, so that other connectors can be deleted with a broken one. */
  async slot(name: string): Promise<string | null> {
    const stored = await this.get(name);
    const found = this.#runtime.plugins.find(stored.config['connector.class'] ?? '', ['source']);
    if (found?.plugin.slot === undefined) return null;
    return (await slotNameOf(this.#runtime, await this.#pipelineOf(name, stored))) ?? null;
  }

  async dropSlot(name: string): Promise<void> {
    return dropSlot(this.#runtime, await this.#whenStopped(name, 'slots'));
  }

  async #whenStopped(name: string, subject: 'offsets' | 'slots'): Promise<Pipeline> {
    const options = { intervalMs: backoffMsMin, timeoutMs: 2 * taskStopMsMax };
    const stopped = await pollUntil(defaultClientPlatform(), options, async () => {
      const stored = await this.get(name);
      if (stored.state !== 'STOPPED')
        throw new HttpError(
          400,
          `Connectors must be in the STOPPED state before their ${subject} can be modified. Stop ${name} first.`,
        );
      return (await this.store.list('tasks', name)).length === 0 && stored;
    });
    if (stopped === undefined) throw new HttpError(409, `the tasks of ${name} have not stopped yet; try again`);
    return this.#pipelineOf(name, stopped);
  }

  async #pipelineOf(name: string, { config, secrets }: StoredConnector): Promise<Pipeline> {
    return pipelineOf({ ...config, ...(await this.store.vault.secretsOf(name, secrets)) }, this.#runtime);
  }
}

function existing(name: string, stored: StoredConnector | undefined): StoredConnector {
  if (stored !== undefined) return stored;
  throw new HttpError(404, `Connector ${name} not found`);
}

function taskIdsOf({ state, taskCount }: StoredConnector): number[] {
  return Array.from({ length: state === 'STOPPED' ? 0 : taskCount }, (_, task) => task);
}

function isSame(one: RawConfig, other: RawConfig): boolean {
  return (
    Object.keys(one).length === Object.keys(other).length && Object.keys(one).every((key) => one[key] === other[key])
  );
}
