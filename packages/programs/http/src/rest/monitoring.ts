/** Sums over topics and groups, and the findings of `doctor`. */
import type { GroupDescription, PartitionDescription, TopicDescription } from '@ottla/admin';
import { lagGroupsMax } from '../limits.ts';
import { routeRefusalOf } from '../refusal.ts';
import { choice, flag, integer, list, members, type Operation, text } from './operation.ts';

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + Math.max(0, number), 0);

const describeUsage: Operation<{ readonly topic?: readonly string[] }> = {
  id: 'describeUsage',
  method: 'get',
  path: '/cluster/usage',
  summary: 'Sums up the partitions of each topic.',
  query: { 'topic?': list(text(), 'Only this topic; may be repeated. Default: all.') },
  answer: members({
    topics: list(
      members({
        name: text(),
        internal: flag(),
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
    return { topics: topics.map(usageOf) };
  },
};

function usageOf({ name, internal, partitions }: TopicDescription): object {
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

const describeLags: Operation<{ readonly group?: readonly string[] }> = {
  id: 'describeLags',
  method: 'get',
  path: '/cluster/lags',
  summary: 'Sums up the lag of each group.',
  query: { 'group?': { ...list(text(), 'Only this group; may be repeated. Default: all.'), maxItems: lagGroupsMax } },
  answer: members({
    groups: list(
      members({
        groupId: text(),
        state: text(),
        memberCount: integer(),
        topics: list(text()),
        lag: integer(),
        lagMs: integer('The age of the oldest record that is not consumed.'),
        'unknownBecause?': text('Why the sums leave partitions out.'),
      }),
    ),
    'incompleteBecause?': text('Why groups are missing.'),
  }),
  run: async ({ c, input }) => {
    const { admin } = c.var.clients;
    const listed = input.group === undefined ? await admin.listGroups() : undefined;
    const ids = input.group ?? listed?.groups.map(({ groupId }) => groupId) ?? [];
    let incompleteBecause =
      ids.length > lagGroupsMax ? `only the first ${lagGroupsMax} groups are counted` : listed?.incompleteBecause;
    // One by one, because a group may have been deleted meanwhile.
    const settled = await Promise.allSettled(ids.slice(0, lagGroupsMax).map((id) => admin.describeGroups([id])));
    const groups = settled.flatMap((one) => {
      if (one.status === 'fulfilled') return one.value.map(lagOf);
      const refusal = routeRefusalOf(one.reason);
      if (refusal === undefined || refusal.status === 403) throw one.reason;
      if (refusal.status !== 404) incompleteBecause ??= refusal.message;
      return [];
    });
    return { groups, incompleteBecause };
  },
};

function lagOf({ groupId, state, members: { length: memberCount }, offsets }: GroupDescription): object {
  return {
    groupId,
    state,
    memberCount,
    topics: [...new Set(offsets.map(({ topic }) => topic))],
    lag: sumOf(offsets.map(({ lag }) => lag)),
    lagMs: offsets.reduce((most, { lagMs }) => Math.max(most, lagMs), 0),
    unknownBecause: offsets.find(({ unknownBecause }) => unknownBecause !== undefined)?.unknownBecause,
  };
}

const diagnose: Operation = {
  id: 'diagnose',
  method: 'get',
  path: '/cluster/findings',
  summary: 'Runs the checks of `ottla doctor`. Addresses and clocks are judged from the node that answers.',
  answer: members({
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
};

export const monitoringOperations: readonly Operation[] = [describeUsage, describeLags, diagnose];
