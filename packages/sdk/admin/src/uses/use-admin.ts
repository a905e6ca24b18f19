/** The part of the admin client about the uses of topics. */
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
import { consequencesOf } from './consequences.ts';
import { isUnsupported, listUses } from './list-uses.ts';
import type { Consequences, TopicOperation, TopicUses, UseDeclaration } from './use-types.ts';

const operationKinds: readonly string[] = ['delete', 'replace', 'deleteRecords', 'addPartitions', 'configure'];

/**
 * Reports the queues, schedules, key indexes, mirrors, stream applications and connectors that depend on topics.
 * Available as `admin.uses`.
 */
export class UseAdmin {
  readonly #guard: CallGuard;
  readonly #context: AdminContext;

  /** @internal */
  constructor(context: AdminContext) {
    this.#guard = context.guard;
    this.#context = context;
  }

  /** The uses of these topics, or of all that the user may describe. A declared use is listed even if its topic was deleted. */
  list(topics: readonly string[] = [], options?: AbortOptions): Promise<TopicUses> {
    return this.#guard.run('list', options, async () => {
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
        if (isDenied || isUnsupported(error)) return false;
        throw error;
      }
    });
  }

  /** Removes all uses of an application that is deleted or reset. Resolves as `declare` does. */
  withdraw(application: Pick<UseDeclaration, 'kind' | 'name'>, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('withdraw', options, () => this.declare({ ...application, topics: [] }));
  }

  async #withCurrentConfigs(name: string, operation: TopicOperation): Promise<TopicOperation> {
    if (operation.kind !== 'configure') return operation;
    const configs = await describeConfigs(this.#context, { type: 'topic', name }, []);
    return { current: Object.fromEntries(configs.map((config) => [config.name, config.value])), ...operation };
  }
}

function copyOperation(operation: TopicOperation): TopicOperation {
  // A misspelt kind must not look like a harmless operation.
  if (!operationKinds.includes(objectArgument('an operation', operation, 'an object').kind))
    throw new InvalidOptionError(`the kind of an operation is one of ${operationKinds.join(', ')}`);
  if (operation.kind === 'replace') return { kind: 'replace', groups: operation.groups };
  if (operation.kind !== 'configure') return { kind: operation.kind };
  const { configs, current } = operation;
  return {
    kind: 'configure',
    configs: { ...objectArgument('configs', configs, 'an object with the new values') },
    ...(current && { current: { ...current } }),
  };
}
