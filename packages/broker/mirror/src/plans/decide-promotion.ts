/** Decides whether a promotion would lose or repeat records, and finds those that the source got afterwards. */
import { counted } from '@ottla/base';
import type { TopicState } from '@ottla/metadata-core';
import { blocker, type Notice, namesText, remark } from './notices.ts';
import { type PartitionOffsets, partitionKey, type SourceGroup } from './plan-offsets.ts';
import { isCopyOf, type SourceTopic } from './plan-topics.ts';

/** The partitions of a promotion, and the groups that have offsets in them. */
export interface Observation {
  readonly atMs: number;
  readonly partitions: readonly {
    readonly key: string;
    /** Undefined while a leader does not respond. */
    readonly sourceEndOffset: number | undefined;
    /** The end to which the offsets of `groups` were limited. */
    readonly copiedEndOffset: number | undefined;
    readonly openTransactions: number;
    readonly problem: string;
  }[];
  /** As they were stored here. They were read before the ends of the source. */
  readonly groups: readonly SourceGroup[];
  /** The groups that were used here, and keep other offsets. */
  readonly diverged: readonly string[];
  /** Whether some offsets were left for a later sync. */
  readonly isPartial: boolean;
}

interface PromotionOptions {
  readonly quietMs: number;
  readonly ignoreMembers: boolean;
  readonly keepOffsets: boolean;
}

export type PromotionDecision =
  | { readonly kind: 'promote' }
  | { readonly kind: 'refuse'; readonly reason: string }
  /** `since` is the observation from which the quiet time counts. */
  | { readonly kind: 'wait'; readonly reason: string; readonly since: Observation };

/** Compares two observations of the source. Promotes if the copy is complete, and the source has not changed for `quietMs`. */
export function decidePromotion(
  since: Observation | undefined,
  now: Observation,
  { quietMs, ignoreMembers, keepOffsets }: PromotionOptions,
): PromotionDecision {
  const before = since ?? now;
  const grown = grownPartitions(before, now);
  if (grown.length > 0)
    return {
      kind: 'refuse',
      reason: `the source still gets records in ${namesText(grown)}; stop their producers, and at an Ottla source delete their schedules`,
    };
  const isUnchanged = endsText(before) === endsText(now) && committingGroups(before, now).length === 0;
  const wait = (reason: string): PromotionDecision => ({ kind: 'wait', reason, since: isUnchanged ? before : now });
  const obstacle = partitionObstacle(now) ?? groupObstacle(before, now, ignoreMembers);
  if (obstacle !== undefined) return wait(obstacle);
  if (now.diverged.length > 0 && !keepOffsets) {
    const reason = `the offsets of ${namesText(now.diverged)} differ from those at the source: a client has used the group here. If that was a test, its consumers would skip or repeat records, and "ottla mirror status" has the remedy. If they have moved here, add --keep-offsets`;
    return { kind: 'refuse', reason };
  }
  if (since === undefined || !isUnchanged || now.atMs - since.atMs < quietMs)
    return wait(`the source must stay unchanged for ${quietMs / 1000} s`);
  return { kind: 'promote' };
}

export function lagOf({ partitions }: Observation): number {
  return partitions.reduce((sum, one) => sum + Math.max(0, (one.sourceEndOffset ?? 0) - (one.copiedEndOffset ?? 0)), 0);
}

/** The partitions that got new records. One offset per open transaction does not count, because the source ends each with a marker. */
function grownPartitions(before: Observation, now: Observation): string[] {
  const limits = new Map(
    before.partitions.map((one) => [one.key, (one.sourceEndOffset ?? Infinity) + one.openTransactions]),
  );
  return now.partitions
    .filter(({ key, sourceEndOffset = 0 }) => sourceEndOffset > (limits.get(key) ?? Infinity))
    .map(({ key }) => key);
}

function endsText({ partitions }: Observation): string {
  return JSON.stringify(partitions.map(({ key, sourceEndOffset }) => [key, sourceEndOffset]));
}

function partitionObstacle(now: Observation): string | undefined {
  const unknown = now.partitions.filter(({ sourceEndOffset }) => sourceEndOffset === undefined);
  if (unknown.length > 0) return `the source does not report the end of ${namesText(unknown.map(({ key }) => key))}`;
  const failing = now.partitions.find(({ problem }) => problem !== '');
  if (failing !== undefined) return `${failing.key} is not being copied: ${failing.problem}`;
  const unequal = now.partitions.filter((one) => one.sourceEndOffset !== one.copiedEndOffset).map(({ key }) => key);
  if (lagOf(now) > 0) return `the copy lacks ${counted(lagOf(now), 'record')} of ${namesText(unequal)}`;
  if (unequal.length > 0) return `the copy of ${namesText(unequal)} does not end where the source ends`;
  const open = now.partitions.filter(({ openTransactions }) => openTransactions > 0).map(({ key }) => key);
  if (open.length === 0) return undefined;
  return `transactions are open in ${namesText(open)}, until their producers end them or transaction.timeout.ms has passed`;
}

function groupObstacle(before: Observation, now: Observation, ignoreMembers: boolean): string | undefined {
  const active = now.groups.filter(({ hasMembers }) => hasMembers).map(({ groupId }) => groupId);
  if (active.length > 0 && !ignoreMembers)
    return `consumers of ${namesText(active)} still run at the source; stop them, or add --ignore-members if they read only other topics`;
  if (now.isPartial) return 'the offsets of some groups are not copied yet';
  // Consumers that assign their own partitions are not members, so only their commits reveal them.
  const committing = committingGroups(before, now);
  return committing.length === 0 ? undefined : `consumers of ${namesText(committing)} still commit at the source`;
}

function committingGroups(before: Observation, now: Observation): string[] {
  const textOf = ({ offsets }: SourceGroup): string =>
    offsets
      .map(({ topic, partition, offset }) => `${partitionKey(topic, partition)}:${offset}`)
      .sort()
      .join();
  const earlier = new Map(before.groups.map((group) => [group.groupId, textOf(group)]));
  const later = new Map(now.groups.map((group) => [group.groupId, textOf(group)]));
  return [...new Set([...earlier.keys(), ...later.keys()])].filter((id) => earlier.get(id) !== later.get(id));
}

/** The records of a promoted topic that only the source has. */
export function laterWrites(
  topic: TopicState,
  source: Pick<SourceTopic, 'topicId' | 'partitions'>,
  sourceEnds: PartitionOffsets,
): Notice[] {
  const { name, mirror } = topic;
  // If the operator deletes the old topic, a forgotten producer may create it again. None of its records are here.
  const copiedEnds = isCopyOf(topic, source.topicId) ? mirror?.ends : undefined;
  const all = Array.from({ length: source.partitions }, (_, partition) => ({
    partition,
    from: copiedEnds?.get(partition)?.endOffset ?? 0,
    to: sourceEnds.get(partitionKey(name, partition)) ?? -1,
  }));
  const ranges = all.filter(({ from, to }) => to > from);
  if (ranges.length === 0) {
    const unseen = `later writes to ${name} cannot be seen, because a leader at the source does not respond`;
    return all.some(({ to }) => to < 0) ? [remark('source', name, unseen)] : [];
  }
  const records = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  const where = namesText(ranges.map(({ partition, from }) => `partition ${partition} from offset ${from}`));
  const message = `the source has ${counted(records, 'record')} of the promoted topic ${name} that this cluster lacks (${where}); move the producers that still write there, and send these records again`;
  return [blocker('write', name, message)];
}
