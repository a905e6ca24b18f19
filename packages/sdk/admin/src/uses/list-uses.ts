import { listArgument, textArgument } from '@ottla/client-core';
import { usesService } from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import type { IncompleteUsesCode, TopicUse, TopicUses } from './use-types.ts';

/** The uses of these topics, or of all topics if the list is empty. */
export async function listUses(
  context: AdminContext,
  topics: readonly string[],
): Promise<TopicUses & { readonly featureLevel?: number }> {
  const request = {
    topics: listArgument('topics', topics).map((topic) => textArgument('the name of a topic', topic)),
  };
  const response = await context.call(usesService.listUses, request, 'list the uses of topics');
  const { incompleteBecause, featureLevel } = response;
  const uses = response.uses as readonly TopicUse[];
  if (incompleteBecause === '') return { uses, featureLevel, incompleteBecause: undefined };
  return { uses, featureLevel, incompleteBecause, incompleteCode: response.incompleteCode as IncompleteUsesCode };
}
