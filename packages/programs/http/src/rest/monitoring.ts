/** Sums over topics and groups, their history, and the findings of `doctor`. */

import type { Admin, GroupDescription, PartitionDescription, TopicDescription } from '@ottla/admin';
import { groupsPerCallMax, lagGroupsMax, searchedGroupsMax } from '../limits.ts';
import { routeRefusalOf } from '../refusal.ts';
import type { RestResponse } from './generated/rest-types.ts';
import { choice, flag, integer, list, members, type Operation, type Shape, text } from './operation.ts';
import { owner, ownersOf } from './topic-owners.ts';

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + Math.max(0, number), 0);

function usageOf({ name, internal, partitions }: TopicDescription): RestResponse<'describeUsage'>['topics'][number] {
  const sum = (of: (partition: PartitionDescription) => number | boolean): number =>
    sumOf(partitions.map((partition) => Number(of(partition))));
  return {
    name,
    internal,
    partitions: partitions.length,
    endOffsets: sum((one) => one.highWatermark),
    offsets: sum((one) => one.highWatermark - one.logStartOffset),
    sizeBytes: sum((one) => one.sizeBytes),
    underReplicated: sum((one) => one.inSyncReplicaIds.length < one.replicaIds.length),
    unavailable: sum((one) => one.highWatermark < 0),
  };
}

const lags = members({
  groups: list(
    members({
      groupId: text(),
      state: text(),
      protocolType: text('`share` for a queue, whose jobs `/queues` counts.'),
      memberCount: integer(),
      topics: list(text()),
      lag: integer(),
      lagMs: integer('The age of the oldest record that is not consumed.'),
      'expired?': integer('Offsets that were deleted before the group read them. They are not in the lag.'),
      uncommitted: integer('Assigned partitions without a committed offset. The sums leave them out.'),
      'unknownBecause?': text('Why the sums leave other partitions out.'),
    }),
  ),
  'incompleteBecause?': text('Why groups are missing.'),
});

/** Moves empty groups to the end, so that a limit on the number of groups leaves those out first. */
function liveFirst<Group extends { readonly state: string }>(groups: readonly Group[]): readonly Group[] {
  if (groups.length <= lagGroupsMax) return groups;
  return groups.toSorted((one, other) => Number(one.state === 'Empty') - Number(other.state === 'Empty'));
}

/** Describes groups with their lags. Each gets its own call, so that a group that was just deleted does not fail the others. */
async function withLags(
  admin: Admin,
  ids: readonly string[],
): Promise<{ groups: GroupDescription[]; problems: string[] }> {
  const problems = ids.length > lagGroupsMax ? [`only the first ${lagGroupsMax} groups are counted`] : [];
  const described = ids.slice(0, lagGroupsMax).map((id) =>
    admin.describeGroups([id]).catch((error: unknown) => {
      if (routeRefusalOf(error)?.status === 403) throw error;
      return recordProblem(error, problems);
    }),
  );
  return { groups: (await Promise.all(described)).flat(), problems };
}

/** Describes groups in one call. Falls back to a call for each if one was deleted, or may be listed but not described. */
async function withoutLags(
  admin: Admin,
  ids: readonly string[],
  problems: string[],
): Promise<readonly GroupDescription[]> {
  try {
    return await admin.describeGroups(ids, { lag: false });
  } catch (error) {
    if (ids.length === 1 || (routeRefusalOf(error)?.status ?? 500) >= 500) return recordProblem(error, problems);
    return (await Promise.all(ids.map((id) => withoutLags(admin, [id], problems)))).flat();
  }
}

/** Adds a refusal to `problems`, unless the group no longer exists. Rethrows other errors. */
function recordProblem(error: unknown, problems: string[]): [] {
  const refusal = routeRefusalOf(error);
  if (refusal === undefined) throw error;
  if (refusal.status !== 404) problems.push(refusal.message);
  return [];
}

function lagOf({
  groupId,
  state,
  protocolType,
  members: { length: memberCount },
  offsets,
}: GroupDescription): RestResponse<'describeLags'>['groups'][number] {
  return {
    groupId,
    state,
    protocolType,
    memberCount,
    topics: [...new Set(offsets.map(({ topic }) => topic))],
    lag: sumOf(offsets.map(({ lag }) => lag)),
    lagMs: offsets.reduce((most, { lagMs }) => Math.max(most, lagMs), 0),
    expired: sumOf(offsets.map(({ expired = 0 }) => expired)) || undefined,
    uncommitted: offsets.filter(({ offset }) => offset < 0).length,
    unknownBecause: offsets.find(({ unknownBecause }) => unknownBecause !== undefined)?.unknownBecause,
  };
}

const rate = { recordsPerSecond: { type: 'number' } };
const name = (description: string): Shape => ({ ...text(description), minLength: 1 });

export const monitoringOperations: readonly Operation[] = [
  {
    id: 'describeUsage',
    method: 'get',
    path: '/cluster/usage',
    rights: ['describe topic'],
    isListing: true,
    variantRights: { 'of named topics': ['describe topic'] },
    summary: 'Sums up the partitions of each topic.',
    query: { 'topic?': list(text(), 'Only this topic; may be repeated. Default: all.') },
    response: members({
      topics: list(
        members({
          name: text(),
          internal: flag(),
          'usedBy?': owner,
          partitions: integer(),
          endOffsets: integer('It grows with each record and each marker of a transaction.'),
          offsets: integer('From the starts to the ends: an upper bound of the number of records.'),
          sizeBytes: integer('Of one replica.'),
          underReplicated: integer('Partitions with replicas that are not in sync.'),
          unavailable: integer('Partitions whose leader did not answer. The sums leave them out.'),
        }),
      ),
    }),
    run: async ({ c, input }) => {
      const topics = await c.var.clients.admin.describeTopics(input.topic ?? []);
      // An owner can be recognized only from the list of all topics, so none is reported for named topics.
      const owners = ownersOf(input.topic === undefined ? topics : []);
      return { topics: topics.map((topic) => ({ ...usageOf(topic), usedBy: owners.get(topic.name) })) };
    },
  },
  {
    id: 'describeLags',
    method: 'get',
    path: '/cluster/lags',
    rights: ['describe group'],
    isListing: true,
    variantRights: { 'of named groups': ['describe group'] },
    summary: 'Sums up the lag of each group.',
    query: { 'group?': { ...list(text(), 'Only this group; may be repeated. Default: all.'), maxItems: lagGroupsMax } },
    response: lags,
    run: async ({ c, input }) => {
      const { admin } = c.var.clients;
      const listed = input.group === undefined ? await admin.listGroups() : undefined;
      const { groups, problems } = await withLags(
        admin,
        input.group ?? liveFirst(listed?.groups ?? []).map(({ groupId }) => groupId),
      );
      return { groups: groups.map(lagOf), incompleteBecause: listed?.incompleteBecause ?? problems[0] };
    },
  },
  {
    id: 'listConsumers',
    method: 'get',
    path: '/topics/{topic}/consumers',
    rights: ['describe topic'],
    rightsNote: 'Groups that the user may not describe are omitted.',
    summary: 'Lists the consumer groups that have offsets or members in a topic, each with its lag in this topic.',
    response: lags,
    run: async ({ c, param }) => {
      const [{ admin }, topic] = [c.var.clients, param('topic')];
      await admin.describeTopics([topic], { sizes: false });
      const listed = await admin.listGroups();
      const ids = liveFirst(listed.groups).flatMap(({ groupId, protocolType }) =>
        protocolType === 'share' ? [] : [groupId],
      );
      const problems =
        ids.length > searchedGroupsMax ? [`only the first ${searchedGroupsMax} groups are searched`] : [];
      const inTopic = (group: GroupDescription): GroupDescription => ({
        ...group,
        offsets: group.offsets.filter((offset) => offset.topic === topic),
      });
      const readers: string[] = [];
      for (let at = 0; at < Math.min(ids.length, searchedGroupsMax); at += groupsPerCallMax)
        for (const group of await withoutLags(admin, ids.slice(at, at + groupsPerCallMax), problems))
          if (inTopic(group).offsets.length > 0) readers.push(group.groupId);
      const found = await withLags(admin, readers);
      const incompleteBecause = listed.incompleteBecause ?? problems[0] ?? found.problems[0];
      return { groups: found.groups.map(inTopic).map(lagOf), incompleteBecause };
    },
  },
  {
    id: 'describeHistory',
    method: 'get',
    path: '/cluster/history',
    rights: ['describe topic', 'describe group'],
    rightsNote:
      'Needed only for the topics and groups in the request. Totals omit any others that the user may not describe.',
    summary: 'Returns throughput and lag in the last hour, and the jobs of a queue.',
    query: {
      'topic?': name('Only the writes to this topic, and the lag in it.'),
      'group?': name('Only the lag of this group. With `topic`, the points also have the jobs of that queue.'),
      'node?': integer(
        'Only the writes that this broker has led, and the groups that it has coordinated.',
        0,
        2 ** 31 - 1,
      ),
    },
    response: members({
      stepMs: integer('The time between two points.'),
      points: list(
        members({
          timeMs: integer(),
          ...rate,
          lag: integer('In offsets, so markers and removed records count too.'),
          'jobs?': members({
            completedPerSecond: { type: 'number' },
            failedPerSecond: { type: 'number', description: 'Jobs that failed permanently.' },
            'waiting?': integer(
              'Ready, delayed and blocked jobs. Absent after ten minutes without a worker or a request for the queue.',
            ),
          }),
        }),
        'The oldest first.',
      ),
      busiestTopics: list(members({ topic: text(), ...rate }), 'In the last step.'),
      'incompleteBecause?': text('Why points may be too low.'),
    }),
    run: ({ c, input: { topic, group, node } }) => c.var.clients.admin.nodes.history({ topic, group, nodeId: node }),
  },
  {
    id: 'diagnose',
    method: 'get',
    path: '/cluster/findings',
    rights: ['describe cluster'],
    summary: 'Runs the checks of `ottla doctor`. Addresses and clocks are judged from the node that responds.',
    response: members({
      findings: list(
        members({
          level: choice(['ok', 'warning', 'problem']),
          check: text(),
          'node?': integer(),
          found: text(),
          'remedy?': text(),
        }),
      ),
    }),
    run: async ({ c }) => ({ findings: await c.var.clients.admin.diagnose({ servers: [] }) }),
  },
];
