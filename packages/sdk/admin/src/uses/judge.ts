/** The one module that decides whether a change of a topic is destructive. The commands, `apply`, the console and `keep` follow it. */
import { shortensRetention } from '@ottla/base';
import {
  type BacklogSource,
  consumerGroupsOf,
  endangeredBacklogs,
  removesTopic,
  setsCompaction,
  unreadByGroups,
} from './backlogs.ts';
import type { Consequences, TopicOperation } from './use-types.ts';

/** Why the operations are refused, with a remedy; undefined if they are safe. An operation for `keep` must have its `current` configs. */
export async function refusalOf(
  admin: BacklogSource,
  topic: string,
  operations: readonly TopicOperation[],
  found: Consequences,
): Promise<string | undefined> {
  const { consequences, incompleteBecause } = found;
  const destructive = consequences.filter(({ needsForce }) => needsForce).map(({ message }) => message);
  if (destructive.length > 0)
    return `it has an owner. With this change, ${destructive.join('; ')}. Leave the topic as it is`;
  if (incompleteBecause !== undefined && operations.some(needsAllUses))
    return `not all its uses are known: ${incompleteBecause}. Try again when "ottla doctor" finds no outage`;
  const uses = consequences.map(({ use }) => use);
  const risks = await endangeredBacklogs(admin, operations, uses);
  if (operations.some(expiresByKeep)) risks.push(...(await endangeredGroups(admin, topic)));
  return risks.length === 0 ? undefined : risks.join('; ');
}

/** Whether the operation needs a complete list of uses, because a queue that is missing from the list would lose its jobs. */
export function needsAllUses(operation: TopicOperation): boolean {
  return removesTopic(operation) || setsCompaction(operation);
}

function expiresByKeep(operation: TopicOperation): boolean {
  return (
    operation.kind === 'configure' &&
    operation.isForKeep === true &&
    shortensRetention(operation.configs, operation.current ?? {})
  );
}

/** Describes the consumer groups that a shorter retention endangers. A group without lag counts too: it falls behind in its next outage. */
async function endangeredGroups(admin: BacklogSource, topic: string): Promise<string[]> {
  const { readers, incompleteBecause } = await consumerGroupsOf(admin, topic);
  if (incompleteBecause !== undefined)
    return [`the consumer groups of ${topic} are not known: ${incompleteBecause}. Try again later`];
  if (readers.length === 0) return [];
  const groups = readers.map((id) => `consumer group ${id}`).join(' and ');
  return [
    `${groups} would lose the records of ${topic} that are not read within this age. Keep a count instead of an age, or give the topic its own retention.ms`,
  ];
}

/** The effects on plain consumer groups. */
export async function warningsOf(
  admin: BacklogSource,
  topic: string,
  operations: readonly TopicOperation[],
  found: Consequences,
): Promise<string[]> {
  const hasJobs = found.consequences.some(({ use }) => use.kind === 'queue' && use.role === 'reads');
  // During an outage, the call would wait once more for the same coordinators.
  const checksGroups = operations.some(({ kind }) => kind === 'delete') && found.incompleteBecause === undefined;
  return operations
    .flatMap((one) => consumerWarnings(one, hasJobs))
    .concat(checksGroups ? await unreadByGroups(admin, topic) : []);
}

/** Plain consumers are no known uses, and these two operations change their results without an error. */
function consumerWarnings(operation: TopicOperation, hasJobs: boolean): string[] {
  if (operation.kind === 'replace' && operation.groups !== true)
    return [
      hasJobs
        ? 'plain consumer groups lose their positions, if the topic has any beside its queues; --groups avoids that, but runs the jobs that were finished or cancelled after the point. Those run in any case if the topic has lost records of the point, as when it was deleted and created again'
        : 'consumer groups lose their positions, and read the restored records again or skip them; --groups avoids that',
    ];
  return setsCompaction(operation) ? ['readers that are behind get only the last record of each key'] : [];
}
