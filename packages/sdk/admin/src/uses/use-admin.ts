/** The part of the admin client about the uses of topics. */
import { RpcError } from '@ottla/base';
import { listArgument, OttlaClientError, objectArgument, textArgument } from '@ottla/client-core';
import { usesService } from '@ottla/rpc';
import type { Call } from '../call.ts';
import type { TopicUse, TopicUses, UseDeclaration } from './use-types.ts';

/** `admin.uses`: the queues, schedules, key indexes, links, stream applications and connectors that depend on topics. */
export class UseAdmin {
  readonly #call: Call;

  constructor(call: Call) {
    this.#call = call;
  }

  /** The uses of these topics, or of all that the user may describe. A declared use is listed even if its topic was deleted. */
  async list(topics: readonly string[] = []): Promise<TopicUses> {
    const request = {
      topics: listArgument('topics', topics).map((topic) => textArgument('the name of a topic', topic)),
    };
    try {
      const { uses, incompleteBecause } = await this.#call(usesService.listUses, request, 'list the uses of topics');
      return { uses: uses as readonly TopicUse[], incompleteBecause: incompleteBecause || undefined };
    } catch (error) {
      if (!isUnsupported(error)) throw error;
      return { uses: [], incompleteBecause: 'the node runs a version before 0.6.0' };
    }
  }

  /**
   * Replaces the topics of an application. They stay declared while it is stopped, because its state still depends on them. The role
   * `reads` needs the right to read the topic, and the others the right to write it. Resolves with false if the cluster is below feature
   * level 11, or if a right is missing; the topics with their right are declared then.
   *
   * @example
   * await admin.uses.declare({ kind: 'streams', name: 'totals', topics: [{ topic: 'orders', role: 'reads' }] });
   */
  async declare(declaration: UseDeclaration): Promise<boolean> {
    const { kind, name, topics } = objectArgument('the declaration', declaration, 'an object');
    const request = {
      kind: textArgument('kind', kind),
      name: textArgument('name', name),
      topics: listArgument('topics', topics).map(({ topic, role }) => ({
        topic: textArgument('topic', topic),
        role: textArgument('role', role),
      })),
    };
    try {
      await this.#call(usesService.declareUses, request, `declare the topics of ${name}`);
      return true;
    } catch (error) {
      const isDenied = error instanceof OttlaClientError && error.kafkaError === 'TOPIC_AUTHORIZATION_FAILED';
      if (isDenied || isUnsupported(error)) return false;
      throw error;
    }
  }

  /** Removes all uses of an application that is deleted or reset. Resolves as `declare` does. */
  withdraw(application: Pick<UseDeclaration, 'kind' | 'name'>): Promise<boolean> {
    return this.declare({ ...application, topics: [] });
  }
}

function isUnsupported(error: unknown): boolean {
  if (!(error instanceof OttlaClientError)) return false;
  return (
    error.kafkaError === 'UNSUPPORTED_VERSION' ||
    (error.cause instanceof RpcError && error.cause.code === 'unimplemented')
  );
}
