/** Computes the life of a topic. `TopicLife` explains what it means for a position. */
import { type ContinuedLife, firstLife, openEndOffset, sharedEndOffset, type TopicLife } from '@ottla/base';
import { continuedLivesMax } from '../limits.ts';
import type { TopicState } from './topic.ts';

/** A topic at a backup point. */
export interface LifeAtPoint {
  readonly life: TopicLife;
  /** By partition. */
  readonly endOffsets: readonly number[];
}

/** A mirror keeps the offsets of its source, so it continues that topic up to the ends of its promotion. */
export function lifeOf({ id, life = firstLife(id), mirror, partitions }: TopicState): TopicLife {
  if (mirror === undefined) return life;
  const openEnd = mirror.phase === 'promoted' ? 0 : openEndOffset;
  const endOffsets = partitions.map((_, partition) => mirror.ends.get(partition)?.endOffset ?? openEnd);
  const others = life.continues.filter((other) => other.id !== mirror.sourceTopicId);
  return { ...life, continues: [...others, { id: mirror.sourceTopicId, endOffsets }] };
}

/**
 * The life of an empty topic whose name another one has had. Positions without a life belong to its origin, which stands for all earlier
 * topics of that name. No life has the id of that origin, so the new topic shares nothing with it.
 */
export function recreatedLife(topicId: string): TopicLife {
  return { id: topicId, originId: derivedId(topicId, 2n ** 128n - 1n), continues: [] };
}

/**
 * The life in a generation that begins with this revision. The logs may be older copies, and only their leaders know where they end. The
 * revision comes from the time, so two starts from one copy begin different lives.
 */
export function lifeInGeneration(topic: TopicState, revision: number): TopicLife {
  const endOffsets = topic.partitions.map(() => openEndOffset);
  return restoredLife(derivedId(topic.id, BigInt(revision)), { life: lifeOf(topic), endOffsets });
}

function derivedId(topicId: string, mask: bigint): string {
  return (BigInt(`0x${topicId}`) ^ mask).toString(16).padStart(32, '0');
}

/**
 * The life of a topic that is restored from `source`, perhaps in place of a topic in the life `replaced`. The ends are exact for these two
 * and for the ancestors of the source. For a life that an earlier restore has discarded they may be too low, which only makes a position stale.
 */
export function restoredLife(
  id: string,
  source: LifeAtPoint,
  replaced?: TopicLife,
  replacedEnds?: readonly number[],
): TopicLife {
  const { originId } = source.life;
  const inherited = { id, originId, continues: livesThrough(source.life, source.endOffsets) };
  const through = replaced && livesThrough(replaced, sharedEnds(inherited, replaced, source.endOffsets.length));
  const byId = new Map<string, ContinuedLife>();
  for (const other of [...(through ?? []), ...inherited.continues]) {
    const known = byId.get(other.id)?.endOffsets;
    const endOffsets = other.endOffsets.map((endOffset, partition) => Math.max(endOffset, known?.[partition] ?? 0));
    const replacedAt =
      other.id === replaced?.id
        ? replacedEnds && { endOffsets: replacedEnds }
        : (byId.get(other.id)?.replacedAt ?? other.replacedAt);
    byId.set(other.id, { id: other.id, endOffsets, ...(replacedAt && { replacedAt }) });
  }
  // The restored groups have positions of the source, and positions without a life belong to the origin.
  const isKept = (other: ContinuedLife, index: number): boolean =>
    index < continuedLivesMax || other.id === source.life.id || other.id === originId;
  return { id, originId, continues: [...byId.values()].filter(isKept) };
}

/** A life that shares `endOffsets` with `life` shares no more than that with the lives behind it. */
function livesThrough(life: TopicLife, endOffsets: readonly number[]): ContinuedLife[] {
  return [{ id: life.id }, ...life.continues].map((other) => ({
    ...other,
    endOffsets: endOffsets.map((endOffset, partition) =>
      Math.min(endOffset, sharedEndOffset(life, other.id, partition)),
    ),
  }));
}

/** If B was restored from offset 100 of A, and C undoes that from offset 1,000 of A, then B and C share 100 offsets through A. */
function sharedEnds(life: TopicLife, other: TopicLife, partitions: number): number[] {
  return Array.from({ length: partitions }, (_, partition) =>
    Math.max(
      ...life.continues.map(({ id }) =>
        Math.min(sharedEndOffset(life, id, partition), sharedEndOffset(other, id, partition)),
      ),
    ),
  );
}
