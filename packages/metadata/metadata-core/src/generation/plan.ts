/** Plans the start of a new `Generation`, which follows when the nodes start from copies of their data. */
import { awaitsSharedEnd, ErrorCode, outcome, success, type TopicId, type TopicLife } from '@ottla/base';
import { fencingRecords } from '../brokers/fence.ts';
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import type { Revision } from '../state/revision.ts';
import type { BeginGeneration, ReportSharedEnds } from './commands.ts';

/**
 * An upper bound of the changes per millisecond. So a revision that is computed from the time is above all earlier
 * ones.
 */
const revisionsPerMs = 1_000;

/** Fences the brokers that have a session, and continues the revisions above all earlier ones. Does nothing if it has begun already. */
export function planBeginGeneration(image: MetadataImage, command: BeginGeneration, context: PlanContext): Plan {
  const { generation, nowMs } = command;
  const problem = levelProblem(image, 'generations');
  if (problem !== undefined) return unchanged(problem);
  if (!Number.isSafeInteger(generation) || !Number.isSafeInteger(nowMs * revisionsPerMs) || nowMs < 0)
    return unchanged(outcome(ErrorCode.INVALID_REQUEST, 'A generation is a whole number.'));
  if (generation <= image.generation.number) return unchanged(success);
  const { sessions } = image.coordination;
  const ended = new Map([...sessions.keys()].map((id) => [id, true]));
  const next = firstRevisionAt(image, nowMs);
  return accepted([...fencingRecords(image, ended, context), { kind: 'generationBegun', generation, revision: next }]);
}

/**
 * After a new generation, each partition leader reports where its restored log ends. The topic's incarnation (`TopicLife`) shares only the
 * offsets below that with earlier ones. The report of a deposed leader is ignored, because its successor may have a shorter log.
 */
export function planReportSharedEnds(image: MetadataImage, { ends }: ReportSharedEnds): Plan {
  const lives = new Map<TopicId, TopicLife>();
  for (const { topicId, partition, leaderEpoch, endOffset } of ends) {
    const topic = image.topics.get(topicId);
    const life = lives.get(topicId) ?? topic?.life;
    if (life === undefined || !awaitsSharedEnd(life, partition)) continue;
    if (topic?.partitions[partition]?.leaderEpoch !== leaderEpoch || endOffset < 0) continue;
    const continues = life.continues.map((other) => ({
      ...other,
      endOffsets: other.endOffsets.with(partition, Math.min(endOffset, other.endOffsets[partition] ?? 0)),
    }));
    lives.set(topicId, { ...life, continues });
  }
  return accepted([...lives].map(([topicId, life]) => ({ kind: 'topicLifeSet', topicId, life })));
}

/** The first revision of a generation that begins at this time. */
export function firstRevisionAt({ coordination }: MetadataImage, nowMs: number): Revision {
  return Math.max(coordination.revision + 1, Math.floor(nowMs) * revisionsPerMs) as Revision;
}
