import { RpcError } from '@ottla/base';
import { listArgument, OttlaClientError, textArgument } from '@ottla/client-core';
import { usesService } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import type { TopicUse, TopicUses } from './use-types.ts';

/** The uses of these topics, or of all topics if the list is empty. An old node gives an incomplete result, not an error. */
export async function listUses(
  context: AdminContext,
  topics: readonly string[],
): Promise<TopicUses & { readonly featureLevel?: number }> {
  const request = {
    topics: listArgument('topics', topics).map((topic) => textArgument('the name of a topic', topic)),
  };
  try {
    const { uses, incompleteBecause, featureLevel } = await context.call(
      usesService.listUses,
      request,
      'list the uses of topics',
    );
    return { uses: uses as readonly TopicUse[], incompleteBecause: incompleteBecause || undefined, featureLevel };
  } catch (error) {
    if (!isUnsupported(error)) throw error;
    return { uses: [], incompleteBecause: 'the node runs a version before 0.6.0' };
  }
}

/** Whether the node or the feature level is too old for the request. */
export function isUnsupported(error: unknown): boolean {
  if (!(error instanceof OttlaClientError)) return false;
  return (
    error.kafkaError === 'UNSUPPORTED_VERSION' ||
    (error.cause instanceof RpcError && error.cause.code === 'unimplemented')
  );
}
