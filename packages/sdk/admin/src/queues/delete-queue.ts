/** Deletes a queue: its group with its configs, and the topics that belong to it alone. */
import { counted, deadLetterTopicOf, journalTopicOf, messageOf, queueOptionTable } from '@ottla/base';
import {
  ifRefused,
  kafkaErrorOf,
  markOutcomeUnknown,
  noneIfGroupMissing,
  RequestFailedError,
} from '@ottla/client-core';
import { describeConfigs } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { deleteGroups, describeGroups, listGroups } from '../groups/groups.ts';
import { deleteTopics, describeTopics } from '../topics/topics.ts';
import { titleOfUse } from '../uses/consequences.ts';
import { listUses } from '../uses/list-uses.ts';
import type { TopicUse } from '../uses/use-types.ts';

/** The result of deleting a queue. */
export interface QueueDeletion {
  readonly group: string;
  /** The workers that must stop before the queue can be deleted. Above 0 only with `validateOnly`. */
  readonly workers: number;
  /** The jobs that were ready, active, delayed or blocked. */
  readonly unfinishedJobs: number;
  /** Deleted with all their records and schedules. */
  readonly deletedTopics: readonly string[];
  /** The queue's other topics. A new queue on such a topic runs all of the topic's jobs again. */
  readonly keptTopics: readonly { readonly topic: string; readonly reason: string }[];
}

interface DescribedQueue extends Readonly<Record<'ready' | 'active' | 'delayed' | 'blocked', number>> {
  readonly topic: string;
  readonly deadLetterTopic: string | undefined;
  readonly hasSteps?: boolean | undefined;
}

const refusal = (message: string): Error => new RequestFailedError(message, { outcome: 'definitelyFailed' });

/** The number of the group's workers; undefined if the group does not exist. Rejects if it is not a queue. */
export async function countWorkers(context: AdminContext, group: string): Promise<number | undefined> {
  const [found] = await describeGroups(context, [group], false).catch(noneIfGroupMissing);
  if (found === undefined) return undefined;
  if (found.protocolType !== 'share')
    throw refusal(`${group} is a consumer group, not a queue; delete it with "ottla group delete ${group}"`);
  return found.members.length;
}

export async function planDeletion(
  context: AdminContext,
  group: string,
  queues: readonly DescribedQueue[],
  workers: number,
): Promise<QueueDeletion> {
  const journals = (await hasJournal(context, group, queues)) ? [journalTopicOf(group)] : [];
  const ownNames = [group, deadLetterTopicOf(group), ...journals];
  const named = new Set([
    ...queues.flatMap(({ topic, deadLetterTopic = topic }) => [topic, deadLetterTopic]),
    ...journals,
  ]);
  const { topics, hidden } = await findTopics(context, new Set([...ownNames, ...named]));
  // Delete only topics named after the group. A group "audit" only reads "orders", and we cannot tell who still writes there.
  const own = topics.filter((topic) => named.has(topic) && ownNames.includes(topic));
  const users = await otherUsers(context, group, own);
  // If the jobs' topic is kept, keep the journal of their steps too, or the jobs would run those steps again.
  if (users.has(group)) for (const journal of journals) users.set(journal, `topic ${group}`);
  const keptTopics = topics.flatMap((topic) => {
    if (!named.has(topic)) return { topic, reason: 'the queue does not use it now' };
    if (!own.includes(topic)) return { topic, reason: 'it is not named after the group' };
    return users.has(topic) ? { topic, reason: `${users.get(topic)} uses it` } : [];
  });
  return {
    group,
    workers,
    unfinishedJobs: queues.reduce((sum, one) => sum + one.ready + one.active + one.delayed + one.blocked, 0),
    deletedTopics: own.filter((topic) => !users.has(topic)),
    keptTopics: [...keptTopics, ...hidden.map((topic) => ({ topic, reason: 'you may not see whether it exists' }))],
  };
}

/** After an interrupted deletion, the topic of the jobs is gone, and only the configs of the group tell of the journal. */
async function hasJournal(context: AdminContext, group: string, queues: readonly DescribedQueue[]): Promise<boolean> {
  if (queues.length > 0) return queues.some(({ hasSteps }) => hasSteps === true);
  const configs = await describeConfigs(context, { type: 'group', name: group }, []).catch(
    ifRefused('GROUP_AUTHORIZATION_FAILED', []),
  );
  return configs.some(({ name, value }) => name === queueOptionTable.hasSteps.config && value === 'true');
}

/**
 * Deletes the jobs' topic first: if it outlived the group, the next worker would run all finished jobs again. Deletes the dead letters
 * last, so that a queue whose deletion is denied still has them.
 */
export async function performDeletion(context: AdminContext, plan: QueueDeletion): Promise<void> {
  const { group, workers, deletedTopics } = plan;
  if (workers > 0)
    throw new RequestFailedError(
      `queue ${group} has ${counted(workers, 'worker')}, so nothing was deleted; stop its workers first`,
      { outcome: 'definitelyFailed', kafkaError: 'NON_EMPTY_GROUP' },
    );
  const letters = deadLetterTopicOf(group);
  if (deletedTopics.includes(group)) await deleteTopics(context, [group]);
  const deleteJournalAndGroup = async (): Promise<void> => {
    if (deletedTopics.includes(journalTopicOf(group))) await deleteTopics(context, [journalTopicOf(group)]);
    await deleteGroups(context, [group]);
  };
  await deleteJournalAndGroup().catch((error: unknown) => {
    throw deletedTopics.includes(group) ? markOutcomeUnknown(error) : error;
  });
  if (!deletedTopics.includes(letters)) return;
  await deleteTopics(context, [letters]).catch((cause: unknown) => {
    throw new RequestFailedError(
      `queue ${group} was deleted, except for its dead letters: ${messageOf(cause)}; "ottla topic delete ${letters}" deletes them`,
      { cause, kafkaError: kafkaErrorOf(cause), outcome: 'unknown' },
    );
  });
}

/** Asks by name, because the list of all topics leaves out those that the user may not describe. */
async function findTopics(
  context: AdminContext,
  names: ReadonlySet<string>,
): Promise<{ topics: string[]; hidden: string[] }> {
  const topics: string[] = [];
  const hidden: string[] = [];
  for (const name of names) {
    try {
      await describeTopics(context, [name], false);
      topics.push(name);
    } catch (error) {
      const code = kafkaErrorOf(error);
      if (code === 'TOPIC_AUTHORIZATION_FAILED') hidden.push(name);
      else if (code !== 'UNKNOWN_TOPIC_OR_PARTITION' && code !== 'INVALID_TOPIC_EXCEPTION') throw error;
    }
  }
  return { topics, hidden };
}

/** One user for each of the topics that has any, apart from this queue and its schedules. */
async function otherUsers(
  context: AdminContext,
  group: string,
  topics: readonly string[],
): Promise<Map<string, string>> {
  const users = new Map<string, string>();
  if (topics.length === 0) return users;
  const [declared, listed] = await Promise.all([listUses(context, topics), listGroups(context)]);
  const unknownBecause = declared.incompleteBecause ?? listed.incompleteBecause;
  if (unknownBecause !== undefined)
    throw refusal(
      `queue ${group} was not deleted, because the other users of its topics are unknown: ${unknownBecause}; try again`,
    );
  for (const { groupId, protocolType } of listed.groups) {
    const [reader] =
      protocolType === 'share' ? [] : await describeGroups(context, [groupId], false).catch(noneIfGroupMissing);
    if (reader === undefined) continue;
    for (const { topic } of [...reader.offsets, ...reader.members.flatMap(({ partitions }) => partitions)])
      users.set(topic, `consumer group ${groupId}`);
  }
  const isOwn = ({ kind, name, topic }: TopicUse): boolean =>
    kind === 'schedule' ||
    (kind === 'queue' && name === group) ||
    (kind === 'keyIndex' && topic === journalTopicOf(group));
  for (const use of declared.uses) if (!isOwn(use)) users.set(use.topic, titleOfUse(use));
  return users;
}
