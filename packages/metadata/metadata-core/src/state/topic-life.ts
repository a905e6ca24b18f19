/**
 * Computes a topic's incarnation, which the API calls its life (`TopicLife`). Within one life, each offset refers to one record. A restored
 * or recreated topic reuses offsets, and so begins a new life.
 *
 * A position is an offset that a program has stored, with the id of the life in which it was read. To keep positions valid where possible,
 * a life lists in `continues` the earlier lives, and the offsets below which it has the same records. A position that was stored without a
 * life id belongs to the origin (`originId`), the life in which the chain of restores began.
 */
import { type ContinuedLife, firstLife, openEndOffset, sharedEndOffset, type TopicLife } from '@ottla/base';
import { continuedLivesMax } from '../limits.ts';
import type { TopicState } from './topic.ts';

/** A topic at a backup point. */
export interface LifeAtPoint {
  readonly life: TopicLife;
  /** By partition. */
  readonly endOffsets: readonly number[];
}

/**
 * The current life of a topic. A mirror topic keeps the offsets of its source, so its life continues the source topic. The shared part is
 * open-ended while the mirror copies, and ends at the offsets where it was promoted.
 */
export function lifeOf({ id, life = firstLife(id), mirror, partitions }: TopicState): TopicLife {
  if (mirror === undefined) return life;
  const openEnd = mirror.phase === 'promoted' ? 0 : openEndOffset;
  const endOffsets = partitions.map((_, partition) => mirror.ends.get(partition)?.endOffset ?? openEnd);
  const others = life.continues.filter((other) => other.id !== mirror.sourceTopicId);
  return { ...life, continues: [...others, { id: mirror.sourceTopicId, endOffsets }] };
}

/**
 * The life of a new topic that reuses the name of a deleted one. Its `originId` is an id that no life has. So a position that was stored
 * without a life id, perhaps for the deleted topic, is stale here.
 */
export function recreatedLife(topicId: string): TopicLife {
  return { id: topicId, originId: derivedId(topicId, 2n ** 128n - 1n), continues: [] };
}

/**
 * The life of a topic after the whole cluster has started from copies of its data, which begins a new `Generation` at `revision`. The
 * shared ends stay open until the partition leaders report where their copies end. The revision is computed from the time, so two starts
 * from one copy get different life ids.
 */
export function lifeInGeneration(topic: TopicState, revision: number): TopicLife {
  const endOffsets = topic.partitions.map(() => openEndOffset);
  return restoredLife(derivedId(topic.id, BigInt(revision)), { life: lifeOf(topic), endOffsets });
}

function derivedId(topicId: string, mask: bigint): string {
  return (BigInt(`0x${topicId}`) ^ mask).toString(16).padStart(32, '0');
}

/**
 * The life of a topic that is restored from `source`, and perhaps replaces a topic with the life `replaced`. It continues both lives and
 * all that they continue, each up to the offsets that it shares with them.
 *
 * These ends are exact for the two lives and for the ancestors of the source. For a life that an earlier restore has discarded they may be
 * too low, which only makes a valid position count as stale.
 */
export function restoredLife(
  id: string,
  source: LifeAtPoint,
  replaced?: TopicLife,
  replacedEnds?: readonly number[],
): TopicLife {
  const { originId } = source.life;
  const inherited = { id, originId, continues: sharedLives(source.life, source.endOffsets) };
  const viaReplaced = replaced && sharedLives(replaced, sharedEnds(inherited, replaced, source.endOffsets.length));
  const byId = new Map<string, ContinuedLife>();
  for (const other of [...(viaReplaced ?? []), ...inherited.continues]) {
    const mergedEnds = byId.get(other.id)?.endOffsets;
    const endOffsets = other.endOffsets.map((endOffset, partition) =>
      Math.max(endOffset, mergedEnds?.[partition] ?? 0),
    );
    const replacedAt =
      other.id === replaced?.id
        ? replacedEnds && { endOffsets: replacedEnds }
        : (byId.get(other.id)?.replacedAt ?? other.replacedAt);
    byId.set(other.id, { id: other.id, endOffsets, ...(replacedAt && { replacedAt }) });
  }
  // The restored groups have positions of the source, and positions without a life id belong to the origin. So both stay.
  const isKept = (other: ContinuedLife, index: number): boolean =>
    index < continuedLivesMax || other.id === source.life.id || other.id === originId;
  return { id, originId, continues: [...byId.values()].filter(isKept) };
}

/** Lists `life` and the lives that it continues, for a new life that shares `endOffsets` with it. No listed end exceeds `endOffsets`. */
function sharedLives(life: TopicLife, endOffsets: readonly number[]): ContinuedLife[] {
  return [{ id: life.id }, ...life.continues].map((other) => ({
    ...other,
    endOffsets: endOffsets.map((endOffset, partition) =>
      Math.min(endOffset, sharedEndOffset(life, other.id, partition)),
    ),
  }));
}

/**
 * By partition, the offset below which two lives have the same records, through any life that both know. If B was restored from offset 100
 * of A, and C undoes that from offset 1,000 of A, then B and C share 100 offsets.
 */
function sharedEnds(life: TopicLife, other: TopicLife, partitions: number): number[] {
  return Array.from({ length: partitions }, (_, partition) =>
    Math.max(
      ...life.continues.map(({ id }) =>
        Math.min(sharedEndOffset(life, id, partition), sharedEndOffset(other, id, partition)),
      ),
    ),
  );
}
