/**
 * Detects a reverted source: a cluster that has gone back to an earlier state, for example because it was started from a disk snapshot.
 *
 * Its older group offsets, configs, ACLs and schemas resemble ordinary changes. Copying them does harm: an older `retention.ms` could
 * delete the only copy of records. Only the records show the revert, because a partition is shorter than its copy or has other batches. So
 * the syncs of topics, groups, ACLs and schemas call `whyNotFollowed` before they apply such a change.
 */
import { type MirrorTopic, topicsOfMirror } from '@ottla/metadata-core';
import type { PartitionCopy } from '../copy/copy-status.ts';
import { hasDiverged } from '../core/stop-reasons.ts';
import { sourceStartMsMax } from '../plans/limits.ts';
import { blocker, type Notice, namesText } from '../plans/notices.ts';
import { partitionKey } from '../plans/plan-offsets.ts';
import { isCopyOf } from '../plans/plan-topics.ts';
import { listTopics, readOffsets } from './read-source.ts';
import type { SyncRun } from './sync-run.ts';

/**
 * Compares the source's partitions with their copies. Returns a blocking notice if the source is or may be reverted, and otherwise
 * undefined. Call it after reading the changes from the source. `described` is a fresh result of `describeCopies`, if the caller has one.
 */
export async function whyNotFollowed(run: SyncRun, described?: readonly PartitionCopy[]): Promise<Notice | undefined> {
  const { context, source, mirror, isCheck } = run;
  if (isCheck) return undefined;
  const { name } = mirror();
  // The copies are read first, so a source that only grows is never behind them.
  const copies = described ?? (await context.describeCopies(name));
  const atSource = await listTopics(source);
  const copying = new Map(
    topicsToCompare(run)
      .filter(({ mirror }) => mirror.phase === 'copying')
      .map((topic) => [topic.name, topic]),
  );
  const listed = atSource.filter((at) => {
    const topic = copying.get(at.name);
    return topic !== undefined && isCopyOf(topic, at.topicId);
  });
  const names = new Set(listed.map((topic) => topic.name));
  const compared = copies.filter(({ topic, endOffset }) => names.has(topic) && endOffset > 0);
  const ends = await readOffsets(source, listed, 'end');
  const sourceEndOf = ({ topic, partition }: PartitionCopy): number | undefined =>
    ends.get(partitionKey(topic, partition));
  const shorter = compared.filter((copy) => (sourceEndOf(copy) ?? Infinity) < copy.endOffset).map(({ topic }) => topic);
  const diverged = topicsToCompare(run)
    .filter(({ mirror }) => mirror.phase === 'stopped' && hasDiverged(mirror.reason))
    .map((topic) => topic.name);
  // Count this as an outage, so that `blockAfterOutage` still blocks if new writes make these partitions as long as their copies again.
  if (shorter.length > 0 && run.outage !== undefined) run.outage.lastMs = context.clock.monotonicMs();
  if (shorter.length + diverged.length > 0) return revertedNotice(name, [...new Set([...shorter, ...diverged])].sort());
  const unreported = compared.filter((copy) => sourceEndOf(copy) === undefined).length;
  if (unreported > 0)
    return blockAfterOutage(run, unreported === compared.length, 'the leaders at the source report their records');
  // A reverted partition may have grown past the end of its copy again. Only a fetch shows that its records differ, so wait for the
  // partitions whose last fetch has failed, or that have had none yet.
  const unfetched = compared.filter(({ problem, sourceEndOffset }) => problem !== '' || sourceEndOffset < 0);
  if (unfetched.length === 0) return undefined;
  const keys = unfetched.map(({ topic, partition }) => partitionKey(topic, partition));
  return blockAfterOutage(run, false, `the mirror can fetch ${namesText(keys)} again`);
}

/**
 * The mirror's topics, both as they were at the start of this sync run and as they are now. After a forced promotion during the run, no
 * topic is being copied, so the current state alone shows no revert. The run would then apply the outdated ACLs that it has read.
 */
function topicsToCompare({ context, mirror, topicsAtStart = [] }: SyncRun): readonly MirrorTopic[] {
  return [...topicsAtStart, ...topicsOfMirror(context.metadata.image(), mirror().name)];
}

/**
 * Returns a blocking notice if the source's last outage was less than `sourceStartMsMax` ago. A restarted source lists its ACLs before its
 * partitions can show a revert. `hasNoLeaders` counts as an outage now. `awaited` tells the operator what the mirror waits for.
 */
function blockAfterOutage({ context, outage }: SyncRun, hasNoLeaders: boolean, awaited: string): Notice | undefined {
  const nowMs = context.clock.monotonicMs();
  if (hasNoLeaders && outage !== undefined) outage.lastMs = nowMs;
  if (outage === undefined || nowMs - outage.lastMs >= sourceStartMsMax) return undefined;
  return blocker('source', '', `offsets, configs and new rights wait until ${awaited}`);
}

function revertedNotice(link: string, topics: readonly string[]): Notice {
  return blocker(
    'source',
    '',
    `the source lacks copied records of ${namesText(topics)}, as after a revert to a snapshot, so the offsets of groups, configs, new rights and deletions of schemas no longer follow it. Rights that it lacks are still revoked here, and logged as mirror.acl.revoked. To continue with this cluster's data, run "ottla mirror promote ${link} --force". To follow the source again, delete these mirror topics, or promote only them`,
  );
}
