/** Brings checkpoints, stops and the steps of promotions from the leaders of partitions into the metadata. Whatever fails is repeated by the next call. */
import { messageOf, type Offset, succeeded } from '@ottla/base';
import type { MirrorCheckpointReport, MirrorEndReport } from '@ottla/metadata-core';
import { reportsPerCommandMax } from '../limits.ts';
import { appendAbort, endsInAborts } from './mirror-log.ts';
import type { CopyContext, PartitionCopier } from './partition-copier.ts';

export async function reportToMetadata(context: CopyContext, copiers: readonly PartitionCopier[]): Promise<void> {
  await changePhases(context, copiers);
  for (const link of context.metadata.image().links.keys()) await storeCheckpoints(context, link, copiers);
}

async function changePhases(context: CopyContext, copiers: readonly PartitionCopier[]): Promise<void> {
  const reportsByMirror = new Map<string, MirrorEndReport[]>();
  const stopping: PartitionCopier[] = [];
  for (const copier of copiers) {
    if (copier.pendingStop !== undefined) stopping.push(copier);
    const report = await seal(context, copier);
    if (report === undefined) continue;
    const reports = reportsByMirror.getOrInsert(copier.link, []);
    if (reports.length < reportsPerCommandMax) reports.push(report);
  }
  for (const [link, reports] of reportsByMirror)
    await context.metadata.submit({ kind: 'changeMirror', link, change: { kind: 'advance', reports } });
  for (const copier of stopping) if (!(await storeStop(context, copier))) return;
}

/** Takes the next step of a partition that is being promoted. */
async function seal(context: CopyContext, copier: PartitionCopier): Promise<MirrorEndReport | undefined> {
  const { partition, mirror } = copier;
  if (mirror?.phase !== 'promoting' || !partition.isLeader) return undefined;
  const { log, topicId, index, leaderEpoch, highWatermark } = partition;
  const { endOffset } = log;
  // The promotion needs no source, so an earlier fetch failure must not be reported any more.
  copier.clearFailure();
  // Wait while the partition rejects markers, for example because the bucket may have records beyond the end of this log.
  if (partition.refusalOf('mirrorMarker') !== undefined) return undefined;
  if (log.state !== 'open') {
    copier.fail('The log of the leader takes no writes; see "ottla doctor".');
    return undefined;
  }
  const stored = mirror.ends.get(index);
  // Other batches behind the stored end were copied, so that end is not the one of this log (FAULT-919).
  const isDue = stored?.isSealed === false && highWatermark === endOffset;
  let isForeign: boolean;
  try {
    isForeign = isDue && !(await endsInAborts(partition, stored.endOffset as Offset));
  } catch (error) {
    copier.fail(`The promotion cannot read the end of the copy: ${messageOf(error)}.`);
    return undefined;
  }
  if (partition.leaderEpoch !== leaderEpoch || log.endOffset !== endOffset) return undefined;
  const step = context.rules.decideSealing({
    stored: isForeign ? undefined : stored,
    endOffset,
    highWatermark,
    sourceEndOffset: Math.max(copier.lag.sourceEndOffset, stored?.sourceEndOffset ?? -1),
    producers: log.producers.describe(),
    hadProducers: !log.producers.isBlank,
    mayLackBatches:
      partition.state.replicas.length > 1 &&
      leaderEpoch > 0 &&
      log.epochOfOffset((endOffset - 1) as Offset) !== leaderEpoch,
  });
  if (step.kind === 'wait') return undefined;
  if (step.kind === 'report') return { topicId, partition: index, leaderEpoch, end: step.end };
  try {
    for (const producer of step.producers) appendAbort(context, partition, producer, log.endOffset);
  } catch (error) {
    copier.fail(`The markers of the promotion were not stored: ${messageOf(error)}.`);
  }
  return undefined;
}

/** Resolves with false if the metadata has not confirmed the stop. */
async function storeStop({ metadata }: CopyContext, copier: PartitionCopier): Promise<boolean> {
  const { link, partition, pendingStop } = copier;
  if (pendingStop !== undefined && copier.mirror?.phase === 'copying') {
    const result = await metadata.submit({
      kind: 'changeMirror',
      link,
      change: { kind: 'stop', topicId: partition.topicId, ...pendingStop },
    });
    if (result.kind !== 'committed') return false;
  }
  copier.stopWasStored();
  return true;
}

async function storeCheckpoints(
  { metadata }: CopyContext,
  link: string,
  copiers: readonly PartitionCopier[],
): Promise<void> {
  const due = new Map<PartitionCopier, MirrorCheckpointReport>();
  for (const copier of copiers) {
    // A former leader knows the epoch of the next one, and must not report in it.
    const { isLeader, topicId, index: partition, leaderEpoch } = copier.partition;
    const checkpoint = isLeader && copier.link === link ? copier.dueCheckpoint() : undefined;
    if (checkpoint !== undefined) due.set(copier, { topicId, partition, leaderEpoch, checkpoint });
    if (due.size === reportsPerCommandMax) break;
  }
  if (due.size === 0) return;
  const change = { kind: 'checkpoint', reports: [...due.values()] } as const;
  const result = await metadata.submit({ kind: 'changeMirror', link, change });
  const { outcome } = result.kind === 'committed' ? result.reply : result;
  for (const [copier, { checkpoint }] of due)
    copier.checkpointEnded(checkpoint, succeeded(outcome) ? undefined : outcome.message);
}
