/** The REST operations for consumer groups. */
import type { GroupDescription, OffsetReset } from '@ottla/admin';
import { choice, flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';
import { timeOf } from './start-offsets.ts';

const summary = { groupId: text(), state: text(), protocolType: text() };
const topicPartition = { topic: text(), partition: partitionNumber };

const preview = { 'preview?': flag('Only answer what would change.') };
const target = {
  anyOf: [
    choice(['earliest', 'latest']),
    members({ timestampMs: integer('Milliseconds since 1970.', 0) }),
    members({ time: text('A date, in UTC unless it has a zone, or an age such as `2h`.') }),
    members({ offset: integer(undefined, 0) }),
    members({ by: integer('From the committed offset; negative for earlier records.', Number.MIN_SAFE_INTEGER) }),
  ],
};
const topics = list(members({ topic: text(), 'partitions?': list(partitionNumber) }), 'Default: those with offsets.');

const committed = integer(
  'The committed offset that a preview has shown. If it has changed since, the reset is refused.',
);

export const groupOperations: readonly Operation[] = [
  {
    id: 'listGroups',
    method: 'get',
    path: '/groups',
    rights: ['describe group'],
    isListing: true,
    summary: 'Lists the groups.',
    response: members({ groups: list(members(summary)), 'incompleteBecause?': text('Why groups are missing.') }),
    run: ({ c }) => c.var.clients.admin.listGroups(),
  },
  {
    id: 'describeGroup',
    method: 'get',
    path: '/groups/{group}',
    rights: ['describe group'],
    rightsNote: 'Seeing offsets needs `describe` on their topic.',
    summary: 'Describes the members, offsets and lag of a group. Unknown numbers are -1.',
    response: members({
      ...summary,
      protocol: text(),
      members: list(
        members({
          memberId: text(),
          'instanceId?': text(),
          clientId: text(),
          clientHost: text(),
          partitions: list(members(topicPartition)),
        }),
      ),
      offsets: list(
        members({
          ...topicPartition,
          offset: integer('The next offset to read.'),
          metadata: text(),
          endOffset: integer(),
          lag: integer(),
          lagMs: integer('The age of the first record that is not consumed.'),
          'expired?': integer('Offsets that were deleted before the group read them. They are not in the lag.'),
          'unknownBecause?': text(),
        }),
      ),
    }),
    run: async ({ c, param }) => (await c.var.clients.admin.describeGroups([param('group')]))[0] as GroupDescription,
  },
  {
    id: 'deleteGroup',
    method: 'delete',
    path: '/groups/{group}',
    rights: ['delete group'],
    summary: 'Deletes a group without members, and its offsets.',
    run: ({ c, param }) => c.var.clients.admin.deleteGroups([param('group')]),
  },
  {
    id: 'resetOffsets',
    method: 'post',
    path: '/groups/{group}/reset',
    rights: ['read group', 'read topic'],
    summary: 'Sets the offsets of a group without members: to a position or time, or each to its own offset.',
    body: {
      anyOf: [
        members({ to: target, 'topics?': topics, ...preview }),
        members({
          offsets: list(members({ ...topicPartition, offset: integer(undefined, 0), 'committed?': committed })),
          ...preview,
        }),
      ],
    },
    response: members({
      groupId: text(),
      groupExists: flag(),
      memberCount: integer(),
      skipped: integer('The most unread records that the group skips, also in partitions without a commit.'),
      repeated: integer('The most records that the group reads again.'),
      'timeMs?': integer('The `time` of the request, in milliseconds since 1970.'),
      offsets: list(
        members({ ...topicPartition, offset: integer('Before the reset.'), newOffset: integer(), newLag: integer() }),
      ),
    }),
    run: async ({ c, param, input }) => {
      const time = 'to' in input && typeof input.to === 'object' && 'time' in input.to ? input.to.time : undefined;
      const timeMs = time === undefined ? undefined : timeOf(time, c.var.node);
      const reset = timeMs === undefined ? (input as OffsetReset) : { ...input, to: { timestampMs: timeMs } };
      const method = input.preview === true ? 'previewOffsetReset' : 'resetOffsets';
      return { ...(await c.var.clients.admin[method](param('group'), reset)), timeMs };
    },
  },
];
