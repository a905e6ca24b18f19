import type { TopicId } from '@ottla/base';
import { integer, list, object, type TypeOf, text, variant } from '../checks.ts';

/**
 * Begins a new *generation* after the metadata was restored from a copy: all sessions end, and epochs and ids jump above any that were used
 * before. Does nothing and succeeds if the generation has already begun.
 */
export const BeginGeneration = variant('beginGeneration', {
  generation: integer(),
  /** Milliseconds since 1970. */
  nowMs: integer(),
});
export type BeginGeneration = TypeOf<typeof BeginGeneration>;

/** The offset up to which a partition has the same records as before the restore. */
export const SharedEnd = object({
  topicId: text<TopicId>(),
  partition: integer(),
  leaderEpoch: integer(),
  endOffset: integer(),
});
export type SharedEnd = TypeOf<typeof SharedEnd>;

/** Leaders report where their logs ended when the generation began. The first report of a partition counts. */
export const ReportSharedEnds = variant('reportSharedEnds', { ends: list(SharedEnd) });
export type ReportSharedEnds = TypeOf<typeof ReportSharedEnds>;
