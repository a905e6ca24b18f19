import { RpcError } from '@ottla/base';
import { guessIncompleteCode, listArgument, OttlaClientError, textArgument } from '@ottla/client-core';
import { usesService } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import type { IncompleteUsesCode, TopicUse, TopicUses } from './use-types.ts';

/** The uses of these topics, or of all topics if the list is empty. An old node gives an incomplete result, not an error. */
export async function listUses(
  context: AdminContext,
  topics: readonly string[],
): Promise<TopicUses & { readonly featureLevel?: number }> {
  const request = {
    topics: listArgument('topics', topics).map((topic) => textArgument('the name of a topic', topic)),
  };
  try {
    const response = await context.call(usesService.listUses, request, 'list the uses of topics');
    const { incompleteBecause, featureLevel } = response;
    const uses = response.uses as readonly TopicUse[];
    if (incompleteBecause === '') return { uses, featureLevel, incompleteBecause: undefined };
    const incompleteCode = (response.incompleteCode ?? guessIncompleteCode(incompleteBecause)) as IncompleteUsesCode;
    return { uses, featureLevel, incompleteBecause, incompleteCode };
  } catch (error) {
    if (!isUnsupported(error)) throw error;
    return { uses: [], incompleteBecause: 'the node runs a version before 0.6.0', incompleteCode: 'nodeTooOld' };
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
