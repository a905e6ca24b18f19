import type { Admin, QueueDeletion } from '@ottla/admin';
import { type AbortOptions, hasError, InvalidOptionError } from '@ottla/client-core';
import type { SetUp } from './set-up.ts';

interface DeletionParts {
  readonly admin: Admin;
  readonly setUp: SetUp;
  readonly name: string;
  readonly group: string;
}

/** Succeeds for a queue that was never used. A topic that the group does not read may be no queue at all, so that is rejected. */
export async function deleteQueue(
  { admin, setUp, name: topic, group }: DeletionParts,
  options: AbortOptions,
): Promise<QueueDeletion> {
  const queues = await admin.queues.describe(group).catch(async (error: unknown) => {
    if (hasError(error, 'GROUP_ID_NOT_FOUND') && (await setUp.isTopicMissing())) return [];
    throw error;
  });
  const other = queues.find((queue) => queue.topic !== topic);
  if (other !== undefined)
    throw new InvalidOptionError(
      `queue ${topic} was not deleted, because it shares group ${group} with ${other.topic}; delete only its topic with "ottla topic delete ${topic}"`,
    );
  // A group whose topic is gone may still have options to delete.
  return admin.queues.delete(group, options).catch((error: unknown) => {
    if (queues.length > 0 || !hasError(error, 'GROUP_ID_NOT_FOUND')) throw error;
    return { group, workers: 0, unfinishedJobs: 0, deletedTopics: [], keptTopics: [] };
  });
}
