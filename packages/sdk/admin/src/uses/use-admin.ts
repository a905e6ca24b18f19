/** The part of the admin client about the uses of topics. */
import { messageOf, pollUntil } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  type CallGuard,
  InvalidOptionError,
  listArgument,
  OttlaClientError,
  objectArgument,
  textArgument,
} from '@ottla/client-core';
import { usesService } from '@ottla/rpc';
import { describeConfigs } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { kafkaErrorOf } from '../error-kinds.ts';
import { useListing } from '../limits.ts';
import type { BacklogSource } from './backlogs.ts';
import { consequencesOf } from './consequences.ts';
import { keepConfig } from './effects.ts';
import { needsAllUses, refusalOf, warningsOf } from './judge.ts';
import { listUses } from './list-uses.ts';
import type {
  Consequences,
  InheritedChanges,
  Judgment,
  TopicOperation,
  TopicUses,
  UseDeclaration,
} from './use-types.ts';

const operationKinds: readonly string[] = ['delete', 'replace', 'deleteRecords', 'addPartitions', 'configure'];

/** The configs of a topic that can remove records. Each overrides a default of the brokers with `log.` before its name. */
const removingConfigs = ['retention.ms', 'retention.bytes', 'cleanup.policy'];

/**
 * Reports the queues, schedules, key indexes, mirrors, stream applications and connectors that depend on topics.
 * Available as `admin.uses`.
 */
export class UseAdmin {
  readonly #guard: CallGuard;
  readonly #context: AdminContext;
  readonly #backlogs: BacklogSource;

  /** @internal */
  constructor(context: AdminContext, backlogs: BacklogSource) {
    this.#backlogs = backlogs;
    this.#guard = context.guard;
    this.#context = context;
  }

  /** The uses of these topics, or of all that the user may describe. A declared use is listed even if its topic was deleted. */
  list(topics: readonly string[] = [], options?: AbortOptions): Promise<TopicUses> {
    return this.#guard.read('list', options, async () => {
      const { featureLevel: _, ...found } = await listUses(this.#context, topics);
      return found;
    });
  }

  /**
   * What these operations would do to the uses of a topic. It changes nothing. `{ signal }` may follow the operations.
   *
   * @example
   * const { consequences } = await admin.uses.consequences('orders', { kind: 'delete' });
   * if (consequences.length === 0) await admin.deleteTopics(['orders']);
   */
  async consequences(
    topic: string,
    ...given: readonly TopicOperation[] | readonly [...TopicOperation[], AbortOptions]
  ): Promise<Consequences> {
    const last = Object(given.at(-1)) as AbortOptions;
    const hasOptions = given.length > 1 && Object.keys(last).every((name) => name === 'signal');
    const operations = (hasOptions ? given.slice(0, -1) : given) as readonly TopicOperation[];
    return abortable(last.signal, () => this.#consequences(topic, operations.map(copyOperation)));
  }

  /**
   * Like `consequences`, but it also tells whether the operations are destructive: whether they remove an application's state,
   * or work that is still waiting. The `ottla` commands then require `--force`. With `force`, it does not check for such reasons.
   *
   * @example
   * const { refusedBecause } = await admin.uses.judge('orders', [{ kind: 'delete' }]);
   * if (refusedBecause === undefined) await admin.deleteTopics(['orders']);
   */
  judge(
    topic: string,
    operations: readonly TopicOperation[],
    options: { readonly force?: boolean | undefined } & AbortOptions = {},
  ): Promise<Judgment> {
    return this.#guard.read({ method: 'judge', names: { force: true } }, options, async ({ force }) => {
      const copies = listArgument('operations', operations).map(copyOperation);
      const resolved = await Promise.all(
        copies.map(async (one) =>
          one.kind === 'configure' && one.isForKeep === true ? this.#withCurrentConfigs(topic, one) : one,
        ),
      );
      const found = await pollUntil(
        this.#context.connection.platform,
        { intervalMs: useListing.pauseMs },
        async (attempt) => {
          const known = await this.#consequences(topic, resolved);
          const mayBeLoading = known.incompleteCode === 'coordinatorUnavailable' && attempt < useListing.attemptsMax;
          return mayBeLoading && resolved.some(needsAllUses) ? undefined : known;
        },
      );
      const refusedBecause = force === true ? undefined : await refusalOf(this.#backlogs, topic, resolved, found);
      const warnings = await warningsOf(this.#backlogs, topic, resolved, found);
      return { ...found, warnings, ...(refusedBecause !== undefined && { refusedBecause }) };
    });
  }

  /** The topics in use whose retention or cleanup policy would follow these configs of brokers. Pass each one to `judge`. */
  inheritedChanges(
    brokerConfigs: Readonly<Record<string, string | null>>,
    options?: AbortOptions,
  ): Promise<InheritedChanges> {
    return this.#guard.read('inheritedChanges', options, async () => {
      objectArgument('brokerConfigs', brokerConfigs, 'an object with the new values');
      const changed = removingConfigs.flatMap((name) => {
        const value = brokerConfigs[`log.${name}`];
        return value === undefined ? [] : [[name, value] as const];
      });
      const topics = new Map<string, Record<string, string | null>>();
      if (changed.length === 0) return { topics, incompleteBecause: undefined };
      const listed = await this.list();
      let { incompleteBecause } = listed;
      for (const name of new Set(listed.uses.map(({ topic }) => topic))) {
        const configs = await describeConfigs(this.#context, { type: 'topic', name }, []).catch((error: unknown) => {
          // A declared use outlasts its topic. And the right to configure the cluster includes none on its topics.
          const isDeleted = error instanceof OttlaClientError && error.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION';
          if (!isDeleted) incompleteBecause ??= messageOf(error);
          return [];
        });
        const inherited = changed.filter(([config]) =>
          configs.some((one) => one.name === config && one.source !== 'topic'),
        );
        if (inherited.length > 0) topics.set(name, Object.fromEntries(inherited));
      }
      return { topics, incompleteBecause };
    });
  }

  async #consequences(topic: string, operations: readonly TopicOperation[]): Promise<Consequences> {
    const { uses, featureLevel, ...incomplete } = await listUses(this.#context, [topic]);
    if (uses.length === 0) return { consequences: [], ...incomplete };
    const resolved = await Promise.all(operations.map((operation) => this.#withCurrentConfigs(topic, operation)));
    return {
      consequences: resolved.flatMap((operation) => consequencesOf(operation, uses, featureLevel)),
      ...incomplete,
    };
  }

  /**
   * Declares the topics that an application uses, replacing any earlier declaration. They stay declared while the
   * application is stopped, because its state still depends on them. The `reads` role needs the `read` permission on
   * the topic, and the other roles need `write`. Resolves with false if the cluster is below feature level 11, or if a
   * permission is missing. In the second case, the permitted topics are still declared.
   *
   * @example
   * await admin.uses.declare({ kind: 'streams', name: 'totals', topics: [{ topic: 'orders', role: 'reads' }] });
   */
  declare(declaration: UseDeclaration, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('declare', options, async () => {
      const { kind, name, topics, groupId } = objectArgument('the declaration', declaration, 'an object');
      const request = {
        kind: textArgument('kind', kind),
        name: textArgument('name', name),
        groupId: groupId === undefined ? '' : textArgument('groupId', groupId),
        topics: listArgument('topics', topics).map(({ topic, role }) => ({
          topic: textArgument('topic', topic),
          role: textArgument('role', role),
        })),
      };
      try {
        await this.#context.call(usesService.declareUses, request, `declare the topics of ${name}`);
        return true;
      } catch (error) {
        const isDenied = error instanceof OttlaClientError && error.kafkaError === 'TOPIC_AUTHORIZATION_FAILED';
        if (isDenied || kafkaErrorOf(error) === 'UNSUPPORTED_VERSION') return false;
        throw error;
      }
    });
  }

  /** Removes all uses of an application that is deleted or reset. Resolves as `declare` does. */
  withdraw(application: Pick<UseDeclaration, 'kind' | 'name'>, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('withdraw', options, () => this.declare({ ...application, topics: [] }));
  }

  async #withCurrentConfigs(name: string, operation: TopicOperation): Promise<TopicOperation> {
    if (operation.kind !== 'configure' || operation.current !== undefined) return operation;
    const configs = await describeConfigs(this.#context, { type: 'topic', name }, []);
    // On a dead-letter topic, the default of this config must not pass for a chosen `false`.
    const known = configs.filter((config) => config.name !== keepConfig || config.source === 'topic');
    return { current: Object.fromEntries(known.map((config) => [config.name, config.value])), ...operation };
  }
}

function copyOperation(operation: TopicOperation): TopicOperation {
  // A misspelt kind must not look like a harmless operation.
  if (!operationKinds.includes(objectArgument('an operation', operation, 'an object').kind))
    throw new InvalidOptionError(`the kind of an operation is one of ${operationKinds.join(', ')}`);
  if (operation.kind === 'replace') return { kind: 'replace', groups: operation.groups };
  if (operation.kind !== 'configure') return { kind: operation.kind };
  const { configs, current, isForKeep } = operation;
  return {
    kind: 'configure',
    configs: { ...objectArgument('configs', configs, 'an object with the new values') },
    isForKeep,
    ...(current && { current: { ...current } }),
  };
}
