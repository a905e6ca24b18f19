/** Decides whether the new copy of a damaged log makes the old files dispensable. */
import { batchBaseOffset, batchEndOffset, batchLeaderEpoch } from '@ottla/record-batch';
import type { LogCore } from '../log-core.ts';
import type { CopyVerdict, OldFiles } from '../outcomes/log-damage.ts';
import { checkLog } from './check-batches.ts';
import { damageOf } from './damage-file.ts';

/**
 * Reads the whole copy. It must also have the last committed record of the old files, unless that was deleted or compacted. Two logs
 * with the same epoch at one offset have the same history up to there.
 */
export async function checkCopy(core: LogCore, old: readonly OldFiles[]): Promise<CopyVerdict> {
  const verdict = { differs: old.some(({ committedEnd }) => committedEnd > core.offsets.writtenEnd) };
  const result = await checkLog(core, ({ bytes, at }) => {
    for (const { committedEnd, committedEpoch } of old)
      if (batchBaseOffset(bytes, at) < committedEnd && committedEnd <= batchEndOffset(bytes, at))
        verdict.differs ||= batchLeaderEpoch(bytes, at) !== committedEpoch;
  });
  if (damageOf(core) !== undefined) return 'damaged';
  if (result !== 'whole') return result;
  return verdict.differs ? 'differs' : 'verified';
}
