/** Finds unprocessed records that an operation would remove from a topic, so that their reader would silently get a wrong result. */
import { counted, messageOf } from '@ottla/base';
import type { GroupDescription, GroupListings } from '../groups/group-types.ts';
import type { TopicDescription } from '../types.ts';
import { titleOfUse } from './consequences.ts';
import type { TopicOperation, TopicUse } from './use-types.ts';

/** The calls of the admin client that show who has work left in a topic. */
export interface BacklogSource {
  readonly queues: {
    describeTopic(group: string, topic: string): Promise<Record<'ready' | 'active' | 'delayed' | 'blocked', number>>;
  };
  listGroups(): Promise<GroupListings>;
  describeGroups(ids: readonly string[], options?: { readonly lag: boolean }): Promise<readonly GroupDescription[]>;
  describeTopics(names: readonly string[], options: { readonly sizes: boolean }): Promise<readonly TopicDescription[]>;
}

/** A sentence with a remedy for each such reader. `uses` are those that the operations affect. */
export async function endangeredBacklogs(
  admin: BacklogSource,
  operations: readonly TopicOperation[],
  uses: readonly TopicUse[],
): Promise<string[]> {
  const compacts = operations.some(setsCompaction);
  // A source connector copies its table again into a new topic, but that copy lacks the deletions of rows that a sink has not read.
  const losesChanges =
    operations.some(removesTopic) && uses.some(({ kind, role }) => kind === 'connector' && role === 'writes');
  const sentences: string[] = [];
  for (const use of new Set(uses)) {
    if (use.role !== 'reads' || use.name === '') continue;
    if (use.kind === 'queue' && compacts && (await hasUnfinishedJobs(admin, use)))
      sentences.push(`${titleOfUse(use)} has unfinished jobs, which compaction may remove. Keep cleanup.policy=delete`);
    const isConcerned = use.kind === 'streams' ? compacts : use.kind === 'connector' && losesChanges;
    if (isConcerned && (await isStoppedBehind(admin, use)))
      sentences.push(
        `${titleOfUse(use)} is stopped, and would miss records that it has not read. Let it catch up first`,
      );
  }
  return sentences;
}

/** The ids of the consumer groups that have offsets or members in a topic. */
export async function consumerGroupsOf(
  admin: BacklogSource,
  topic: string,
): Promise<{ readonly readers: string[]; readonly incompleteBecause: string | undefined }> {
  const { groups, incompleteBecause } = await admin.listGroups();
  const ids = groups
    .filter(({ protocolType }) => ['', 'consumer'].includes(protocolType))
    .map(({ groupId }) => groupId);
  const readers = (await admin.describeGroups(ids, { lag: false }))
    .filter(({ offsets }) => offsets.some((one) => one.topic === topic))
    .map(({ groupId }) => groupId);
  return { readers, incompleteBecause };
}

/** A sentence for each consumer group that is behind in a topic that is to be deleted. The lag also counts markers of transactions. */
export async function unreadByGroups(admin: BacklogSource, topic: string): Promise<string[]> {
  try {
    // A lag costs a read of each partition, so it is requested only for the readers of this topic.
    const { readers } = await consumerGroupsOf(admin, topic);
    return (await admin.describeGroups(readers)).flatMap(({ groupId, offsets }) => {
      const lag = offsets.filter((one) => one.topic === topic && one.lag > 0).reduce((sum, one) => sum + one.lag, 0);
      return lag === 0 ? [] : `group ${groupId} loses up to ${counted(lag, 'unread record')}`;
    });
  } catch (error) {
    return [`its consumer groups were not checked: ${messageOf(error)}`];
  }
}

export function setsCompaction(operation: TopicOperation): boolean {
  return operation.kind === 'configure' && operation.configs['cleanup.policy']?.includes('compact') === true;
}

export function removesTopic({ kind }: TopicOperation): boolean {
  return kind === 'delete' || kind === 'replace';
}

async function hasUnfinishedJobs(admin: BacklogSource, { name, topic }: TopicUse): Promise<boolean> {
  const { ready, active, delayed, blocked } = await admin.queues.describeTopic(name, topic);
  return ready + active + delayed + blocked > 0;
}

/** Whether the reader's group has lag and no members. A running reader is ignored, because it nearly always has some lag. */
async function isStoppedBehind(admin: BacklogSource, { kind, name, topic }: TopicUse): Promise<boolean> {
  const groupId = kind === 'connector' ? name.replace('/', '-') : name;
  if (!(await admin.listGroups()).groups.some((group) => group.groupId === groupId)) return false;
  const [[group], [described]] = await Promise.all([
    admin.describeGroups([groupId]),
    admin.describeTopics([topic], { sizes: false }),
  ]);
  // For a connector, ignore lag within the restored records. It is normal after a restore, and must not prevent undoing it.
  const restoredEndOf = (partition: number): number =>
    Math.max(0, ...(described?.life.continues ?? []).map(({ endOffsets }) => endOffsets[partition] ?? 0));
  return (
    group?.members.length === 0 &&
    group.offsets.some(
      (one) =>
        one.topic === topic && one.lag > 0 && (kind === 'streams' || one.endOffset > restoredEndOf(one.partition)),
    )
  );
}
