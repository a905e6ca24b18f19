/** Lists, describes and deletes consumer groups, and changes their offsets. Each request goes to the group's coordinator. */
import {
  errorOfItem,
  integerArgument,
  type LeaderResult,
  listArgument,
  partitionsArgument,
  type ServerAddress,
  textArgument,
} from '@ottla/client-core';
import { type GroupOffsetResult, groupsService, type ItemError, type GroupDescription as WireGroup } from '@ottla/rpc';
import { listAtCoordinators } from '../all-coordinators.ts';
import type { AdminContext } from '../context.ts';
import { leadersTimeoutMsDefault, sizesTimeoutMsMax } from '../limits.ts';
import type { TopicPartition } from '../types.ts';
import { addLags, type CommittedOffset } from './group-lag.ts';
import type { GroupDescription, GroupListings, NewGroupOffset } from './group-types.ts';

/** The topic whose partitions' leaders are the coordinators. */
const offsetsTopic = '__consumer_offsets';

/** A question to the coordinator of a group. */
interface AboutGroup extends TopicPartition {
  readonly groupId: string;
}

/** Asks one coordinator about groups. Returns the results in the same order. */
type Ask<Result> = (groupIds: readonly string[], at: ServerAddress) => Promise<readonly Requested<Result>[]>;

interface Requested<Result> {
  readonly error: ItemError | undefined;
  readonly result: Result;
}

/** The asked node does not coordinate the group, or not yet. */
const coordinatorErrors: ReadonlySet<string | undefined> = new Set([
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
]);

export async function listGroups(context: AdminContext): Promise<GroupListings> {
  const about = 'list groups';
  const { items, incompleteBecause } = await listAtCoordinators(context, offsetsTopic, about, async (at) => {
    return (await context.connection.callAt(at, groupsService.listGroups, {}, about, sizesTimeoutMsMax)).groups;
  });
  const groups = [...new Map(items.map((group) => [group.groupId, group])).values()];
  groups.sort((one, other) => compare(one.groupId, other.groupId));
  return { groups, incompleteBecause };
}

export async function describeGroups(
  context: AdminContext,
  groupIds: readonly string[],
  withLag: boolean,
): Promise<readonly GroupDescription[]> {
  const about = 'describe group';
  const groups = await askCoordinators<WireGroup>(context, groupIds, about, async (ids, at) => {
    const request = { groupIds: ids };
    const response = await context.connection.callAt(at, groupsService.describeGroups, request, about);
    return response.groups.map((group) => ({ error: group.error, result: group }));
  });
  return Promise.all(
    groups.map(async ({ error: _, ...group }) => {
      const offsets = offsetsWithAssignedPartitions(group);
      const lagged = withLag
        ? await addLags(context, offsets)
        : offsets.map((offset) => ({ ...offset, endOffset: -1, lag: -1, lagMs: -1 }));
      const members = group.members.map((member) => ({ ...member, instanceId: member.instanceId }));
      return { ...group, members, offsets: lagged };
    }),
  );
}

export async function deleteGroups(context: AdminContext, groupIds: readonly string[]): Promise<void> {
  const about = 'delete group';
  await askCoordinators<undefined>(context, groupIds, about, async (ids, at) => {
    const response = await context.connection.callAt(at, groupsService.deleteGroups, { groupIds: ids }, about);
    return response.groups.map(({ error }) => ({ error, result: undefined }));
  });
}

export async function setGroupOffsets(
  context: AdminContext,
  groupId: string,
  offsets: readonly NewGroupOffset[],
): Promise<void> {
  const about = 'set offsets of group';
  for (const { offset } of partitionsArgument('offsets', offsets)) integerArgument('offset', offset, 0);
  if (offsets.length === 0) return;
  const wanted = offsets.map(({ topic, partition, offset, metadata = '' }) => {
    return { topic, partition, offset, leaderEpoch: -1, metadata };
  });
  await changeOffsets(context, groupId, about, async (at) => {
    const request = { groupId, offsets: wanted };
    return (await context.connection.callAt(at, groupsService.setGroupOffsets, request, about)).offsets;
  });
}

export async function deleteGroupOffsets(
  context: AdminContext,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const about = 'delete offsets of group';
  const wanted = partitionsArgument('partitions', partitions).map(({ topic, partition }) => ({ topic, partition }));
  if (wanted.length === 0) return;
  await changeOffsets(context, groupId, about, async (at) => {
    const request = { groupId, partitions: wanted };
    return (await context.connection.callAt(at, groupsService.deleteGroupOffsets, request, about)).partitions;
  });
}

/** Sends a change to the coordinator of the group, and throws the error of the first partition that has one. */
async function changeOffsets(
  context: AdminContext,
  groupId: string,
  about: string,
  change: (at: ServerAddress) => Promise<readonly GroupOffsetResult[]>,
): Promise<void> {
  const [results = []] = await askCoordinators(context, [groupId], about, async (_, at) => {
    const result = await change(at);
    return [{ error: coordinatorError(result), result }];
  });
  for (const { topic, partition, error } of results)
    if (error !== undefined) throw errorOfItem(error, `${about} ${groupId} for ${topic}-${partition}`);
}

/** Asks the coordinators of groups. A request is repeated while its group has no coordinator. */
async function askCoordinators<Result>(
  context: AdminContext,
  groups: readonly string[],
  about: string,
  ask: Ask<Result>,
): Promise<readonly Result[]> {
  const groupIds = listArgument('groups', groups).map((id) => textArgument('the id of a group', id));
  if (groupIds.length === 0) return [];
  const { coordinators } = await context.call(groupsService.findCoordinators, { groupIds }, about);
  const questions = coordinators.map(({ groupId, partition, error }): AboutGroup => {
    if (partition < 0 && error !== undefined) throw errorOfItem(error, `${about} ${groupId}`);
    return { topic: offsetsTopic, partition, groupId };
  });
  const results = context.leaders.each<AboutGroup, Result>(questions, {
    about,
    aboutOne: ({ groupId }) => `${about} ${groupId}`,
    timeoutMs: leadersTimeoutMsDefault,
    // After an unknown outcome, a repeated deletion would report that there is no such group.
    mayRepeat: ({ retriable, outcome }) => retriable && outcome === 'definitelyFailed',
    ask: async (leader, requested) => {
      const results = await ask(
        requested.map(({ groupId }) => groupId),
        leader,
      );
      return results.map(({ error, result }, index): LeaderResult<Result> => {
        if (error === undefined) return { ok: true, result };
        return { ok: false, error: errorOfItem(error, `${about} ${requested[index]?.groupId ?? ''}`) };
      });
    },
  });
  return Promise.all(results);
}

/** The committed offsets, and the assigned partitions without one. */
function offsetsWithAssignedPartitions({ offsets, members }: Omit<WireGroup, 'error'>): readonly CommittedOffset[] {
  const all = new Map<string, CommittedOffset>();
  for (const { topic, partition } of members.flatMap(({ partitions }) => partitions))
    all.set(`${topic}/${partition}`, { topic, partition, offset: -1, metadata: '' });
  for (const { topic, partition, offset, metadata } of offsets)
    all.set(`${topic}/${partition}`, { topic, partition, offset, metadata });
  return [...all.values()].sort((one, other) => compare(one.topic, other.topic) || one.partition - other.partition);
}

function compare(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/** The error with which the node reports that it is not the coordinator. The response repeats it for each item. */
function coordinatorError([first]: readonly GroupOffsetResult[]): ItemError | undefined {
  const error = first?.error;
  return error !== undefined && coordinatorErrors.has(errorOfItem(error, '').kafkaError) ? error : undefined;
}
