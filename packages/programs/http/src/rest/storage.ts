/** The REST operation for tiered storage and the backup. A point is a state of the cluster that can be restored from the bucket. */
import type { PartitionStorage } from '@ottla/admin';
import { flag, integer, list, members, type Operation, type Shape, text } from './operation.ts';

const point: Shape = members({
  id: integer(),
  timeMs: integer(),
  'name?': text('It is kept until it is released.'),
  'provedAtMs?': integer('When a node last found it whole.'),
  'damage?': text('One of its objects that is missing or damaged.'),
});

const sizes = {
  localBytes: integer('On the disk of the leader.'),
  remoteBytes: integer('In the bucket.'),
  pendingBytes: integer('An estimate of what is not uploaded.'),
  'problem?': text('Why the last upload or download has failed.'),
};

interface TopicStorage {
  readonly name: string;
  readonly tiered: boolean;
  partitions: number;
  localBytes: number;
  remoteBytes: number;
  pendingBytes: number;
  problem?: string | undefined;
}

function sumsOf(partitions: readonly PartitionStorage[]): TopicStorage[] {
  const sums = new Map<string, TopicStorage>();
  for (const { topic: name, tiered, localBytes, remoteBytes, pendingBytes, problem } of partitions) {
    const sum = sums.getOrInsert(name, { name, tiered, partitions: 0, localBytes: 0, remoteBytes: 0, pendingBytes: 0 });
    sum.partitions += 1;
    sum.localBytes += localBytes;
    sum.remoteBytes += remoteBytes;
    sum.pendingBytes += pendingBytes;
    sum.problem ??= problem;
  }
  return [...sums.values()];
}

export const storageOperations: readonly Operation[] = [
  {
    id: 'describeStorage',
    method: 'get',
    path: '/cluster/storage',
    rights: ['describe cluster'],
    summary: 'Describes the bucket, the backup, and how much of each topic is in each tier.',
    query: { 'topic?': text('Also list the partitions of this topic.') },
    response: members({
      url: text('Empty if the node has no bucket.'),
      backup: members({
        enabled: flag(),
        intervalMs: integer(),
        'ageMs?': integer('Of the newest complete point.'),
        'problem?': text('Why the last attempt at a point has failed, or what it waits for.'),
        'damage?': text('The records that new points lack too, because their objects are lost.'),
        'proofIntervalMs?': integer('After this time a node reads the whole backup again.'),
        'whyNoProofs?': text('Why no node proves the points.'),
        points: list(point, 'The complete points, the newest first.'),
      }),
      nodes: list(members({ id: integer(), 'problem?': text('Why it cannot use the bucket.') })),
      topics: list(
        members({ name: text(), tiered: flag('False: only backed up.'), partitions: integer(), ...sizes }),
        'Partitions whose leader does not answer are missing.',
      ),
      partitions: list(
        members({
          partition: integer(),
          startOffset: integer(),
          localStartOffset: integer('Earlier records are only in the bucket.'),
          uploadedEndOffset: integer(),
          endOffset: integer(),
          remoteSegments: integer(),
          ...sizes,
        }),
      ),
    }),
    run: async ({ c, input }) => {
      const { url, backup, nodes, partitions } = await c.var.clients.admin.storage.describe();
      return {
        url,
        backup: {
          ...backup,
          points: backup.points.map(({ id, takenAt, name, provedAt, damage }) => ({
            id,
            timeMs: takenAt.getTime(),
            name,
            provedAtMs: provedAt?.getTime(),
            damage,
          })),
        },
        nodes: nodes.map(({ id, problem }) => ({ id, problem })),
        topics: sumsOf(partitions),
        partitions: partitions
          .filter(({ topic }) => topic === input.topic)
          .map(({ topic: _topic, tiered: _tiered, ...partition }) => partition),
      };
    },
  },
];
