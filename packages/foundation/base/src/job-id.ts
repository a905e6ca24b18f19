/**
 * The id of a job is its partition and offset, such as `0-42`. A restore or a second creation uses offsets again, so a later job also
 * names the life of its topic: `0-42@1a2b3c4d5e6f`. A job keeps its id through later restores.
 */
import { isValidPosition, type TopicLife } from './topic-life.ts';

const tagDigits = 12;

/** The parts of a job's id. */
export interface JobPosition {
  readonly partition: number;
  readonly offset: number;
  /** The end of the id of the life in which the job was added. Undefined: the first life. */
  readonly lifeTag?: string | undefined;
}

/** With `isUnique`, a job of the first life names that too. So no other topic has the id, also none with the same name. */
export function jobIdOf(life: TopicLife, partition: number, offset: number, isUnique = false): string {
  if (!isUnique && isValidPosition(life, { lifeId: undefined, partition, endOffset: offset + 1 }))
    return `${partition}-${offset}`;
  const { id } = life.continues.findLast(({ endOffsets }) => offset < (endOffsets[partition] ?? 0)) ?? life;
  return `${partition}-${offset}@${id.slice(-tagDigits)}`;
}

/** Undefined if the text has another form, as a `customId` has. */
export function parseJobId(id: string): JobPosition | undefined {
  const [, partition, offset, lifeTag] = /^(\d{1,9})-(\d{1,15})(?:@([0-9a-f]{12}))?$/.exec(id) ?? [];
  return offset === undefined ? undefined : { partition: Number(partition), offset: Number(offset), lifeTag };
}

/** Whether the offset has the job in this life. Otherwise the job is gone, and the offset may have another one. */
export function isJobOf(life: TopicLife, { partition, offset, lifeTag }: JobPosition): boolean {
  const lifeId =
    lifeTag === undefined ? life.originId : [life, ...life.continues].find(({ id }) => id.endsWith(lifeTag))?.id;
  return lifeId !== undefined && isValidPosition(life, { lifeId, partition, endOffset: offset + 1 });
}
