/** Computes new offsets for a consumer group. */
import { counted } from '@ottla/base';
import {
  InvalidOptionError,
  integerArgument,
  listArgument,
  noneIfGroupMissing,
  OffsetResetError,
  objectArgument,
  partitionsArgument,
} from '@ottla/client-core';
import type { GroupDescription, NewGroupOffset } from './groups/group-types.ts';
import type { QueueAdmin } from './queues/queue-admin.ts';
import type { OffsetAnswer, OffsetQuestion, TopicDescription, TopicPartition } from './types.ts';

/** Where a group should continue reading. Each new offset is clamped to the range of readable records. */
export type OffsetReset =
  | {
      /** A position or time, an offset, or a distance from the committed offset, which is negative for earlier records. */
      readonly to: OffsetQuestion | { readonly offset: number } | { readonly by: number };
      /** Default: all partitions with a committed offset. */
      readonly topics?: readonly ResetTopic[];
    }
  /** An offset for each partition, for example those of a preview. */
  | {
      readonly offsets: readonly (NewGroupOffset & {
        /** The offset that a preview has shown as committed, or -1. If the group has another one by now, the reset is refused. */
        readonly committed?: number | undefined;
      })[];
    };

/** A topic whose offsets are reset. If a topic is listed several times, its partitions are combined. */
export interface ResetTopic {
  readonly topic: string;
  /** Default: all. */
  readonly partitions?: readonly number[];
}

/** A partition with its committed and its new offset. */
export interface ResetOffset extends TopicPartition {
  /** The committed offset; -1 if there is none. */
  readonly offset: number;
  readonly newOffset: number;
  /** The lag that the group has at the new offset. */
  readonly newLag: number;
}

/** The new offsets of a group, and its state before the reset. */
export interface OffsetResetPlan {
  readonly groupId: string;
  /** A reset creates a group that does not exist. */
  readonly groupExists: boolean;
  /** A group with members cannot be reset. */
  readonly memberCount: number;
  readonly offsets: readonly ResetOffset[];
  /** The most unread records that the group skips. In a partition without a commit, it has read none. */
  readonly skipped: number;
  /** The most records that the group reads again. */
  readonly repeated: number;
}

type ResetTarget = Extract<OffsetReset, { readonly to: unknown }>['to'];

/** The calls of the admin client that a plan needs. */
interface Source {
  readonly queues: Pick<QueueAdmin, 'describe'>;
  describeGroups(ids: readonly string[], options: { readonly lag: boolean }): Promise<readonly GroupDescription[]>;
  describeTopics(names: readonly string[], options: { readonly sizes: boolean }): Promise<readonly TopicDescription[]>;
  listOffsets(partitions: readonly TopicPartition[], at: OffsetQuestion): Promise<readonly OffsetAnswer[]>;
}

/** Changes nothing. Only a preview accepts a group with members. */
export async function planOffsetReset(
  admin: Source,
  groupId: string,
  given: OffsetReset,
  purpose: 'preview' | 'reset',
): Promise<OffsetResetPlan> {
  const reset = copyReset(given);
  const topics =
    'offsets' in reset
      ? reset.offsets.map(({ topic, partition }) => ({ topic, partitions: [partition] }))
      : (reset.topics ?? []);
  const [group] = await admin.describeGroups([groupId], { lag: false }).catch(noneIfGroupMissing);
  const memberCount = group?.members.length ?? 0;
  if (memberCount > 0 && purpose === 'reset') {
    const advice = `stop ${memberCount === 1 ? 'it' : 'them'} first; nothing was changed`;
    throw new OffsetResetError('hasMembers', `group ${groupId} has ${counted(memberCount, 'member')}: ${advice}`);
  }
  const current = group?.protocolType === 'share' ? await startOffsetsOf(admin, groupId) : (group?.offsets ?? []);
  const committed = current.filter(({ offset }) => offset >= 0);
  if (topics.length === 0 && group === undefined)
    throw new OffsetResetError('noGroup', `there is no group ${groupId}; to create it, name its topics`);
  // A partition whose state cannot be read has no start offset, and a reset is the remedy for that.
  const known = group?.protocolType === 'share' ? current : committed;
  if (topics.length === 0 && known.length === 0)
    throw new OffsetResetError('noOffsets', `group ${groupId} has no committed offsets; name its topics`);
  const partitions = topics.length === 0 ? known : await partitionsOf(admin, topics);
  const positions = byPartition(committed);
  if ('offsets' in reset) refuseStale(groupId, reset, positions);
  const moves = await newOffsets(admin, partitions, positions, reset);
  return { groupId, groupExists: group !== undefined, memberCount, ...moves };
}

function refuseStale(
  groupId: string,
  { offsets }: Extract<OffsetReset, { readonly offsets: unknown }>,
  positions: ReadonlyMap<string, number>,
): void {
  const moved = offsets.find(
    (one) => one.committed !== undefined && one.committed !== (positions.get(nameOf(one)) ?? -1),
  );
  if (moved === undefined) return;
  const { topic, partition } = moved;
  const message = `the offset of group ${groupId} in ${topic}-${partition} has changed since the preview, so nothing was reset; preview it again`;
  throw new OffsetResetError('stalePreview', message, { topic, partition });
}

/** A share group commits no offsets. Its position in a partition is the first unfinished record. */
async function startOffsetsOf(admin: Source, groupId: string): Promise<readonly NewGroupOffset[]> {
  const queues = await admin.queues.describe(groupId).catch(noneIfGroupMissing);
  return queues.flatMap(({ topic, partitions }) =>
    partitions.map(({ partition, startOffset }) => ({ topic, partition, offset: startOffset })),
  );
}

/** Throws an `InvalidOptionError`. Without topics, the copy has an empty list. */
function copyReset(reset: OffsetReset): OffsetReset {
  objectArgument('reset', reset, "an object, for example { to: 'earliest' }");
  if ('offsets' in reset) {
    const { to, topics } = reset as { readonly to?: unknown; readonly topics?: unknown };
    if ((to ?? topics) !== undefined)
      throw new InvalidOptionError('offsets already has the partitions and their positions; leave out to and topics');
    const offsets = partitionsArgument('offsets', reset.offsets).map(({ topic, partition, offset, committed }) => ({
      topic,
      partition,
      offset: integerArgument('offset', offset, 0),
      committed: committed === undefined ? undefined : integerArgument('committed', committed, -1),
    }));
    if (offsets.length === 0) throw new InvalidOptionError('offsets is empty; give at least one');
    return { offsets };
  }
  const to = copyTarget(reset.to);
  const { topics = [] } = reset;
  if (listArgument('topics', topics).some((one) => 'partition' in Object(one) && one.partitions === undefined))
    throw new InvalidOptionError(
      'an entry of topics has the field partition, and would reset all partitions; write { topic, partitions: [0] }',
    );
  // A filter that has matched no topic must not reset all of them.
  if (reset.topics?.length === 0)
    throw new InvalidOptionError(
      'topics is empty; give at least one, or leave it out to reset all topics of the group',
    );
  return { to, topics: topics.map(copyTopic) };
}

function copyTarget(to: ResetTarget): ResetTarget {
  if (typeof to === 'string') return to;
  objectArgument('to', to, "'earliest', 'latest', { timestampMs }, { offset } or { by }");
  if ('offset' in to) return { offset: integerArgument('offset', to.offset, 0) };
  if ('by' in to) return { by: integerArgument('by', to.by, Number.MIN_SAFE_INTEGER) };
  return { timestampMs: to.timestampMs };
}

function copyTopic({ topic, partitions }: ResetTopic): ResetTopic {
  if (partitions === undefined) return { topic };
  return {
    topic,
    partitions: listArgument('partitions', partitions).map((one) => integerArgument('partition', one, 0)),
  };
}

async function partitionsOf(admin: Source, topics: readonly ResetTopic[]): Promise<readonly TopicPartition[]> {
  const described = await admin.describeTopics([...new Set(topics.map(({ topic }) => topic))], { sizes: false });
  return described.flatMap(({ name, partitions: all }) => {
    const given = topics.filter(({ topic }) => topic === name);
    const numbers = given.some(({ partitions }) => partitions === undefined)
      ? all.map(({ partition }) => partition)
      : [...new Set(given.flatMap(({ partitions = [] }) => partitions))];
    const missing = numbers.find((partition) => partition >= all.length);
    if (missing === undefined) return numbers.map((partition) => ({ topic: name, partition }));
    const message = `topic ${name} has no partition ${missing}; it has the partitions 0 to ${all.length - 1}`;
    throw new OffsetResetError('noPartition', message);
  });
}

async function newOffsets(
  admin: Source,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, number>,
  reset: OffsetReset,
): Promise<Pick<OffsetResetPlan, 'offsets' | 'skipped' | 'repeated'>> {
  const [starts, ends, wanted] = await Promise.all([
    admin.listOffsets(partitions, 'earliest'),
    admin.listOffsets(partitions, 'latest'),
    wantedOffsets(admin, partitions, committed, reset),
  ]);
  let skipped = 0;
  let repeated = 0;
  const offsets = partitions.map(({ topic, partition }, index) => {
    const offset = committed.get(nameOf({ topic, partition })) ?? -1;
    const end = ends[index]?.offset ?? 0;
    const clamped = (value: number): number => Math.min(Math.max(value, starts[index]?.offset ?? 0), end);
    const newOffset = clamped(wanted[index] ?? end);
    skipped += Math.max(0, newOffset - clamped(offset));
    repeated += Math.max(0, clamped(offset) - newOffset);
    return { topic, partition, offset, newOffset, newLag: end - newOffset };
  });
  return { offsets, skipped, repeated };
}

/** The requested offset of each partition, before clamping. Undefined means its end, because no record is late enough. */
async function wantedOffsets(
  admin: Source,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, number>,
  reset: OffsetReset,
): Promise<readonly (number | undefined)[]> {
  if ('offsets' in reset) {
    const given = byPartition(reset.offsets);
    return partitions.map((partition) => given.get(nameOf(partition)));
  }
  const { to } = reset;
  if (typeof to === 'object' && 'offset' in to) return partitions.map(() => to.offset);
  if (typeof to === 'object' && 'by' in to)
    return partitions.map(({ topic, partition }) => {
      const offset = committed.get(nameOf({ topic, partition }));
      if (offset !== undefined) return offset + to.by;
      const message = `${topic}-${partition} has no committed offset to move from; give an offset or a time`;
      throw new OffsetResetError('notCommitted', message, { topic, partition });
    });
  return (await admin.listOffsets(partitions, to)).map(({ offset }) => (offset < 0 ? undefined : offset));
}

function byPartition(offsets: readonly NewGroupOffset[]): ReadonlyMap<string, number> {
  return new Map(offsets.map((one) => [nameOf(one), one.offset]));
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}/${partition}`;
}
