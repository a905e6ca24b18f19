/** The part of the admin client about the uses of topics. */
import { forEachParallel, pollUntil, queueOptionTable } from '@ottla/base';
import {
  type AbortOptions,
  abortable,
  type CallGuard,
  hasError,
  InvalidOptionError,
  listArgument,
  objectArgument,
  textArgument,
  wordArgument,
} from '@ottla/client-core';
import { usesService } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import { judgedTopicsMax, useListing } from '../limits.ts';
import type { ConfigResource } from '../types.ts';
import { type BacklogSource, type ConsumerGroups, describeConsumerGroups } from './backlogs.ts';
import { consequencesOf } from './consequences.ts';
import { inheritedOperations, withCurrentConfigs } from './effective-configs.ts';
import { judgmentOf, needsAllUses } from './judge.ts';
import { stepsRefusalOf } from './judge-steps.ts';
import { listUses } from './list-uses.ts';
import type {
  Consequences,
  InheritedChanges,
  JudgeConfigsOptions,
  Judgment,
  TopicOperation,
  TopicUses,
  UseDeclaration,
} from './use-types.ts';

const operationKinds: readonly string[] = ['delete', 'replace', 'deleteRecords', 'addPartitions', 'configure'];

type Changes = Readonly<Record<string, string | null>>;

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
      return this.#judgeTopic(topic, copies, force === true);
    });
  }

  /**
   * Like `judge`, for new configs of a topic, a group or brokers. Null removes a value. A config of brokers is judged for each topic
   * that inherits it, and the warnings then begin with the topic.
   *
   * @example
   * const { warnings } = await admin.uses.judgeConfigs({ type: 'broker', name: '' }, { 'log.retention.hours': '1' });
   */
  judgeConfigs(
    resource: ConfigResource,
    configs: Readonly<Record<string, string | null>>,
    options: JudgeConfigsOptions & AbortOptions = {},
  ): Promise<Judgment> {
    const names = { force: true, withoutUnit: true, plannedTopics: true, plannedDefaults: true } as const;
    return this.#guard.read({ method: 'judgeConfigs', names }, options, async (chosen) => {
      const { type, name } = objectArgument('resource', resource, 'an object with type and name');
      const copy = { ...objectArgument('configs', configs, 'an object with the new values') };
      const { force = false, withoutUnit } = chosen;
      if (wordArgument('the type of a resource', type, ['topic', 'broker', 'group']) === 'topic')
        return this.#judgeTopic(name, [{ kind: 'configure', configs: copy, withoutUnit }], force);
      if (type === 'broker') return this.#judgeBrokers(name, copy, chosen);
      const steps = copy[queueOptionTable.hasSteps.config];
      const refusedBecause =
        steps === undefined || force
          ? undefined
          : await stepsRefusalOf(this.#backlogs, name, steps?.trim().toLowerCase() === 'true', chosen);
      return {
        consequences: [],
        warnings: [],
        incompleteBecause: undefined,
        ...(refusedBecause && { refusedBecause }),
      };
    });
  }

  /** The topics whose retention or cleanup policy would follow these configs of all brokers. `judgeConfigs` judges all of them. */
  inheritedChanges(
    brokerConfigs: Readonly<Record<string, string | null>>,
    options?: AbortOptions,
  ): Promise<InheritedChanges> {
    return this.#guard.read('inheritedChanges', options, async () => {
      const configs = { ...objectArgument('brokerConfigs', brokerConfigs, 'an object with the new values') };
      const found = await inheritedOperations(this.#context, this.#backlogs, { brokerId: '', configs });
      return { ...found, topics: new Map([...found.topics].map(([name, [first]]) => [name, first?.configs ?? {}])) };
    });
  }

  async #judgeTopic(topic: string, operations: readonly TopicOperation[], force: boolean): Promise<Judgment> {
    const resolved = await Promise.all(operations.map((one) => withCurrentConfigs(this.#context, topic, one)));
    const judge = await this.#judgeFor([topic], resolved, force);
    return judge(topic, resolved);
  }

  async #judgeBrokers(brokerId: string, configs: Changes, options: JudgeConfigsOptions): Promise<Judgment> {
    const inherited = await inheritedOperations(this.#context, this.#backlogs, { brokerId, configs }, options);
    const { topics, incompleteBecause } = inherited;
    if (topics.size === 0) return { consequences: [], warnings: [], incompleteBecause };
    const judge = await this.#judgeFor([], [...topics.values()].flat(), options.force === true);
    const all: (Judgment & { readonly topic: string })[] = [];
    await forEachParallel([...topics].entries(), judgedTopicsMax, async ([index, [topic, operations]]) => {
      all[index] = { topic, ...(await judge(topic, operations)) };
    });
    const refused = all.find(({ refusedBecause }) => refusedBecause !== undefined);
    return {
      consequences: all.flatMap(({ consequences }) => consequences),
      warnings: all.flatMap(({ topic, warnings }) => warnings.map((warning) => `topic ${topic}: ${warning}`)),
      incompleteBecause: all[0]?.incompleteBecause ?? incompleteBecause,
      ...(refused && { refusedBecause: `topic ${refused.topic} inherits the value, and ${refused.refusedBecause}` }),
    };
  }

  /** Lists the uses of these topics, or of all, and returns a function that judges the operations on one of them. */
  async #judgeFor(
    topics: readonly string[],
    allOperations: readonly TopicOperation[],
    force: boolean,
  ): Promise<(topic: string, operations: readonly TopicOperation[]) => Promise<Judgment>> {
    const { platform } = this.#context.connection;
    const listed = await pollUntil(platform, { intervalMs: useListing.pauseMs }, async (attempt) => {
      const known = await listUses(this.#context, topics);
      const mayBeLoading = known.incompleteCode === 'coordinatorUnavailable' && attempt < useListing.attemptsMax;
      return mayBeLoading && allOperations.some(needsAllUses) ? undefined : known;
    });
    const { uses: allUses, featureLevel, ...incomplete } = listed;
    let groups: Promise<ConsumerGroups> | undefined;
    const consumerGroups = (): Promise<ConsumerGroups> => (groups ??= describeConsumerGroups(this.#backlogs));
    const context = { admin: this.#backlogs, nowMs: platform.clock.wallMs(), force, consumerGroups };
    return (topic, operations) => {
      const uses = allUses.filter((use) => use.topic === topic);
      const consequences = operations.flatMap((operation) => consequencesOf(operation, uses, featureLevel));
      return judgmentOf(context, { topic, operations, uses, found: { consequences, ...incomplete } });
    };
  }

  async #consequences(topic: string, operations: readonly TopicOperation[]): Promise<Consequences> {
    const { uses, featureLevel, ...incomplete } = await listUses(this.#context, [topic]);
    if (uses.length === 0) return { consequences: [], ...incomplete };
    const resolved = await Promise.all(operations.map((one) => withCurrentConfigs(this.#context, topic, one)));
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
        if (hasError(error, 'TOPIC_AUTHORIZATION_FAILED', 'UNSUPPORTED_VERSION')) return false;
        throw error;
      }
    });
  }

  /** Removes all uses of an application that is deleted or reset. Resolves as `declare` does. */
  withdraw(application: Pick<UseDeclaration, 'kind' | 'name'>, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('withdraw', options, () => this.declare({ ...application, topics: [] }));
  }
}

function copyOperation(operation: TopicOperation): TopicOperation {
  // A misspelt kind must not look like a harmless operation.
  if (!operationKinds.includes(objectArgument('an operation', operation, 'an object').kind))
    throw new InvalidOptionError(`the kind of an operation is one of ${operationKinds.join(', ')}`);
  if (operation.kind === 'replace') return { kind: 'replace', groups: operation.groups };
  if (operation.kind !== 'configure') return { kind: operation.kind };
  const { configs, current, inherited, isForKeep, withoutUnit } = operation;
  return {
    kind: 'configure',
    configs: { ...objectArgument('configs', configs, 'an object with the new values') },
    isForKeep,
    withoutUnit,
    ...(inherited && { inherited: { ...inherited } }),
    ...(current && { current: { ...current } }),
  };
}
