/** Computes the life of a topic. `TopicLife` says what it means for a position. */
import { type ContinuedLife, firstLife, sharedEndOffset, type TopicLife } from '@ottla/base';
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
  const openEnd = mirror.phase === 'promoted' ? 0 : Number.MAX_SAFE_INTEGER;
  const endOffsets = partitions.map((_, partition) => mirror.ends.get(partition)?.endOffset ?? openEnd);
  const others = life.continues.filter((other) => other.id !== mirror.sourceTopicId);
  return { ...life, continues: [...others, { id: mirror.sourceTopicId, endOffsets }] };
}

/**
 * The life of a topic that is restored from `source`, perhaps in place of a topic in the life `replaced`. The ends are exact for these two
 * and for the ancestors of the source. For a life that an earlier restore has discarded they may be too low, which only makes a position stale.
 */
export function restoredLife(id: string, source: LifeAtPoint, replaced?: TopicLife): TopicLife {
  const { originId } = source.life;
  const inherited = { id, originId, continues: livesThrough(source.life, source.endOffsets) };
  const through = replaced && livesThrough(replaced, sharedEnds(inherited, replaced, source.endOffsets.length));
  const byId = new Map<string, ContinuedLife>();
  for (const other of [...(through ?? []), ...inherited.continues]) {
    const known = byId.get(other.id)?.endOffsets;
    const endOffsets = other.endOffsets.map((endOffset, partition) => Math.max(endOffset, known?.[partition] ?? 0));
    byId.set(other.id, { id: other.id, endOffsets });
  }
  // The restored groups have positions of the source, and positions without a life belong to the origin.
  const isKept = (other: ContinuedLife, index: number): boolean =>
    index < continuedLivesMax || other.id === source.life.id || other.id === originId;
  return { id, originId, continues: [...byId.values()].filter(isKept) };
}

/** A life that shares `endOffsets` with `life` shares no more than that with the lives behind it. */
function livesThrough(life: TopicLife, endOffsets: readonly number[]): ContinuedLife[] {
  return [life, ...life.continues].map(({ id }) => ({
    id,
    endOffsets: endOffsets.map((endOffset, partition) => Math.min(endOffset, sharedEndOffset(life, id, partition))),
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
