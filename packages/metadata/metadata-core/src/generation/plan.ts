import { ErrorCode, outcome, success } from '@ottla/base';
import { fencingRecords } from '../brokers/fence.ts';
import { levelProblem } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { Revision } from '../state/revision.ts';
import type { BeginGeneration, BeginGenerationReply } from './commands.ts';

/**
 * An upper bound of the changes per millisecond. So a revision that is computed from the time is above all earlier
 * ones.
 */
const revisionsPerMs = 1_000;

export function planBeginGeneration(
  image: MetadataImage,
  command: BeginGeneration,
  context: PlanContext,
): Plan<BeginGenerationReply> {
  const { generation, nowMs } = command;
  const problem = levelProblem(image, 'generations');
  if (problem !== undefined) return { records: [], reply: { outcome: problem } };
  if (!Number.isSafeInteger(generation) || !Number.isSafeInteger(nowMs * revisionsPerMs) || nowMs < 0)
    return { records: [], reply: { outcome: outcome(ErrorCode.INVALID_REQUEST, 'A generation is a whole number.') } };
  if (generation <= image.generation.number) return { records: [], reply: { outcome: success } };
  const { sessions } = image.coordination;
  const ended = new Map([...sessions.keys()].map((id) => [id, true]));
  const next = firstRevisionAt(image, nowMs);
  return {
    records: [...fencingRecords(image, ended, context), { kind: 'generationBegun', generation, revision: next }],
    reply: { outcome: success },
  };
}

/** The first revision of a generation that begins at this time. */
export function firstRevisionAt({ coordination }: MetadataImage, nowMs: number): Revision {
  return Math.max(coordination.revision + 1, Math.floor(nowMs) * revisionsPerMs) as Revision;
}
