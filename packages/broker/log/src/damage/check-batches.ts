/** Reads whole segments from their files, and checks every batch. Damage is reported like that which a read finds. */
import { FileSystemError, fileNameOf, messageOf } from '@ottla/base';
import {
  batchBaseOffset,
  batchEndOffset,
  batchLeaderEpoch,
  storedBatchRules,
  validateBatch,
} from '@ottla/record-batch';
import { isGone } from '../files/file-pool.ts';
import type { LogCore } from '../log-core.ts';
import { type ScannedBatch, scanBatches } from '../segments/batch-scan.ts';
import type { Segment } from '../segments/segment.ts';

/** `interrupted`: the log was closed or truncated meanwhile, or the segment was deleted or compacted. */
export type CheckResult = 'whole' | 'damaged' | 'interrupted';

/** Gets each valid batch. Returns a fault, if it finds one. */
type Visit = (batch: ScannedBatch) => string | undefined;

/** Is awaited between two reads. Returns whether to continue. */
type Pause = () => Promise<boolean>;

/** Checks all records that are written now. A segment that compaction writes meanwhile is checked in place of the old ones. */
export async function checkLog(core: LogCore, visit?: (batch: ScannedBatch) => void): Promise<CheckResult> {
  const { writtenEnd } = core.offsets;
  const { rewindsEnded } = core.status;
  const checked = new Set<Segment>();
  const checkEpoch: Visit = (batch) => {
    visit?.(batch);
    return epochFault(core, batch);
  };
  for (;;) {
    if (core.status.state === 'closed' || core.status.rewindsBegun > rewindsEnded) return 'interrupted';
    const segment = core.segments.all.find((one) => one.baseOffset < writtenEnd && !checked.has(one));
    if (segment === undefined) return 'whole';
    if ((await checkSegment(core, segment, checkEpoch)) === 'damaged') return 'damaged';
    checked.add(segment);
  }
}

/** Compares a batch's leader epoch, which its checksum does not cover, with the epoch cache. */
export function epochFault(core: LogCore, { bytes, at }: ScannedBatch): string | undefined {
  const known = core.epochs.epochAt(batchBaseOffset(bytes, at));
  const stated = batchLeaderEpoch(bytes, at);
  return known >= 0 && known !== stated ? `a batch states leader epoch ${stated} where ${known} should be` : undefined;
}

/** Checks the length, the checksum and the offsets of each written batch. */
export async function checkSegment(core: LogCore, segment: Segment, visit: Visit, pause?: Pause): Promise<CheckResult> {
  const { rewindsEnded } = core.status;
  const fault = await faultOf(core, segment, visit, pause);
  if (core.status.state === 'closed') return 'interrupted';
  if (fault === undefined) return 'whole';
  if (core.status.rewindsBegun > rewindsEnded || !core.segments.has(segment)) return 'interrupted';
  core.shared.trusted?.at(core.pathOf(segment))?.withdraw();
  core.listener.onDamaged?.({ file: fileNameOf(core.pathOf(segment)), reason: fault, endOffset: segment.endOffset });
  return 'damaged';
}

/** The first fault of a segment, without reporting it. Undefined if there is none, or if `pause` has ended the check. */
export async function faultOf(
  core: LogCore,
  segment: Segment,
  visit: Visit,
  pause?: Pause,
): Promise<string | undefined> {
  const range = { from: 0, to: segment.writtenBytes };
  if (range.to === 0 || core.status.state === 'closed') return undefined;
  const rules = storedBatchRules(core.shared.ports.crc32c);
  let expected = segment.baseOffset;
  let fault: string | undefined;
  const check = (batch: ScannedBatch): boolean => {
    const { bytes, at, sizeBytes, position } = batch;
    const baseOffset = batchBaseOffset(bytes, at);
    const mayHaveGap = position === 0 || segment.hasGaps || core.settings.compacted;
    const isInOrder = mayHaveGap ? baseOffset >= expected : baseOffset === expected;
    fault = validateBatch(bytes, at, at + sizeBytes, rules)?.text;
    if (!isInOrder || batchEndOffset(bytes, at) > segment.endOffset)
      fault ??= `a batch states offset ${baseOffset} where ${expected} should be`;
    fault ??= visit(batch);
    expected = batchEndOffset(bytes, at);
    return fault === undefined && core.status.state !== 'closed';
  };
  try {
    const end = await core.shared.filePool.use(core.pathOf(segment), (file) => scanBatches(file, range, check, pause));
    if (end.reason === 'stopped' && fault === undefined) return undefined;
    return end.reason === 'end' ? undefined : `position ${end.position}: ${fault ?? 'there is no complete batch'}`;
  } catch (error) {
    if (!isGone(error) && !(error instanceof FileSystemError && error.code === 'io')) throw error;
    return messageOf(error);
  }
}
