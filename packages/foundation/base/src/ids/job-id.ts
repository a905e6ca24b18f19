/**
 * A job's id is the partition and offset of its record, such as `0-42`. A restored or recreated topic reuses offsets, so an id may also
 * name the incarnation of the topic (its `TopicLife`) in which the job was added.
 *
 * Suppose a topic has the jobs `0-0` to `0-99`, and is restored to offset 50:
 *
 * - `0-42` has survived, and keeps its id.
 * - `0-70` is gone. Looking it up finds nothing, also after offset 70 is used again.
 * - The new job at offset 70 is `0-70@1a2b3c4d5e6f`. The tag is the end of the new incarnation's id.
 */
import { isValidPosition, type TopicLife } from './topic-life.ts';

const tagDigits = 12;
/** A `customId` such as `2026-10` may start with this number or a higher one, because hardly any queue has such a partition. */
const customIdNumberMin = 1_000;

/** The parts of a job's id. */
export interface JobPosition {
  readonly partition: number;
  readonly offset: number;
  /** The part after the `@`. Undefined for a job of the first incarnation. */
  readonly lifeTag?: string | undefined;
}

/**
 * The id of the job at this offset of the present incarnation. With `isUnique` (the `uniqueIds` option), a job of the first incarnation
 * gets a tag too: `0-42@9f8e7d6c5b4a` instead of `0-42`. Then no job of any other topic has the same id.
 */
export function jobIdOf(life: TopicLife, partition: number, offset: number, isUnique = false): string {
  if (!isUnique && isValidPosition(life, { lifeId: undefined, partition, endOffset: offset + 1 }))
    return `${partition}-${offset}`;
  // The job was added in the oldest incarnation that shares its offset with the present one.
  const addedIn = life.continues.findLast(({ endOffsets }) => offset < (endOffsets[partition] ?? 0)) ?? life;
  return `${partition}-${offset}@${addedIn.id.slice(-tagDigits)}`;
}

/** Undefined if the text has another form, as most `customId`s have. */
export function parseJobId(id: string): JobPosition | undefined {
  const [, partition, offset, lifeTag] = /^(\d{1,9})-(\d{1,15})(?:@([0-9a-f]{12}))?$/.exec(id) ?? [];
  return offset === undefined ? undefined : { partition: Number(partition), offset: Number(offset), lifeTag };
}

/** Whether the text can be a `customId`. If it also names a partition that the topic has, it is the id of a job there. */
export function mayBeCustomId(id: string): boolean {
  const position = parseJobId(id);
  return position === undefined || (position.lifeTag === undefined && position.partition >= customIdNumberMin);
}

/** Whether the present incarnation still has this job at its offset. Otherwise the job is gone, and the offset may hold another one. */
export function isJobOf(life: TopicLife, { partition, offset, lifeTag }: JobPosition): boolean {
  const lifeId =
    lifeTag === undefined ? life.originId : [life, ...life.continues].find(({ id }) => id.endsWith(lifeTag))?.id;
  return lifeId !== undefined && isValidPosition(life, { lifeId, partition, endOffset: offset + 1 });
}
