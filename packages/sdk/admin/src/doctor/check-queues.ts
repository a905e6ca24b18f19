/** The checks of `ottla doctor` for queues (share groups) that have lost records, may lose some, or cannot continue. */
import { counted } from '@ottla/base';
import {
  leftoverQueuesWarningCount,
  pinnedWarningBytes,
  queueLossWarningMs,
  queueWaitWarningMs,
  takenIdsWarningPercent,
} from '../limits.ts';
import type { QueueDescription } from '../queues/queue-admin.ts';
import { type Finding, fine, warning } from './finding.ts';

const check = 'queues';

/** A cluster without queues has no finding. */
export function checkQueues(queues: readonly QueueDescription[]): readonly Finding[] {
  const findings = queues.flatMap((queue) => [...findingsOf(queue), ...queueRisks(queue)]);
  return findings.length > 0 || queues.length === 0
    ? findings
    : [fine(check, undefined, `${counted(queues.length, 'queue')}, none is stuck`)];
}

/** Warns of many queues that have configs but no topic. They count toward a limit, at which the worker of a new queue cannot start. */
export function checkLeftoverQueues(groups: readonly string[]): readonly Finding[] {
  if (groups.length < leftoverQueuesWarningCount) return [];
  const found = `${counted(groups.length, 'queue')} without a topic, such as ${groups[0]}, still count toward the limit of groups with configs`;
  return [warning(check, found, 'remove them with "ottla queue delete --leftovers --execute"')];
}

function findingsOf(queue: QueueDescription): Finding[] {
  const { group, topic, lost, full, dying, deadLetterTopic, oldestReadyMs, workers, paused } = queue;
  const findings: Finding[] = [];
  const add = (level: Finding['level'], found: string, remedy: string): void =>
    void findings.push({ level, check, node: undefined, found: `group ${group} ${found}`, remedy });
  if (queue.partitions.some((one) => one.lost > 0 && one.lostAgoMs < queueLossWarningMs))
    add(
      'warning',
      `has lost ${counted(lost, 'unfinished record')} that topic ${topic} has deleted`,
      'set retention.keep.unfinished=true on the topic, and do not compact it; this warning ends a week after the last loss',
    );
  const unknown = queue.partitions.filter(({ error }) => error !== undefined);
  if (unknown.length > 0)
    add(
      'warning',
      `could not be checked in ${counted(unknown.length, 'partition')} of ${topic}: ${unknown[0]?.error}`,
      `check again with "ottla queue describe ${group}"`,
    );
  if (full)
    add(
      'problem',
      `gets no newer records of ${topic}, because delayed and blocked ones fill the memory of a node`,
      'give the nodes a larger heap (NODE_OPTIONS=--max-old-space-size)',
    );
  if (dying > 0)
    add(
      'warning',
      `has ${counted(dying, 'record')} of ${topic} whose dead letter is not written yet`,
      `deliveries stop if this lasts; check that topic ${deadLetterTopic} exists and has errors.deadletterqueue.group.enable=true. If it was deleted, run "ottla topic create ${deadLetterTopic} --config errors.deadletterqueue.group.enable=true --config max.message.bytes=2MiB --config retention.ms=-1"`,
    );
  if (oldestReadyMs >= queueWaitWarningMs) {
    const remedy = paused
      ? `end the pause with "ottla queue resume ${group}"`
      : workers === 0
        ? `start a worker; if nobody uses the group, delete it with "ottla queue delete ${group}"`
        : 'start more workers, or raise their concurrency';
    add(
      'warning',
      `has a record of ${topic} that has been ready for ${counted(Math.floor(oldestReadyMs / 60_000), 'minute')}`,
      remedy,
    );
  }
  return findings;
}

/** The dangers that the counts of a queue do not show. */
export function queueRisks(queue: QueueDescription): Finding[] {
  const { group, topic, deadLetterTopic } = queue;
  const findings: Finding[] = [];
  const add = (level: Finding['level'], found: string, remedy: string): void =>
    void findings.push({ level, check, node: undefined, found: `group ${group} ${found}`, remedy });
  if (queue.tooManyKeys === true)
    add(
      'problem',
      `gets no records of ${topic} with further keys, because a partition has too many keys in a window of keyRateLimit`,
      `shorten keyRateLimit.per in the workers and with "ottla config set group ${group} share.key.rate.window.ms=…", or use fewer keys`,
    );
  const idsPercent = queue.partitions.reduce((most, { takenIdsPercent = 0 }) => Math.max(most, takenIdsPercent), 0);
  if (idsPercent >= takenIdsWarningPercent)
    add(
      'warning',
      `uses ${idsPercent}% of the room for the ids of ${topic} that deduplicateFor keeps; at 100%, ids are freed early and their duplicates can run`,
      'shorten deduplicateFor, or use more partitions and a larger heap (NODE_OPTIONS=--max-old-space-size)',
    );
  const pins = queue.partitions.flatMap(({ pinned }) => pinned ?? []).sort((one, other) => other.bytes - one.bytes);
  const pinnedBytes = pins.reduce((sum, { bytes }) => sum + bytes, 0);
  if (pinnedBytes >= pinnedWarningBytes)
    add(
      'warning',
      `keeps ${Math.round(pinnedBytes / 2 ** 20)} MiB of ${topic} on disk beyond its retention, behind delayed jobs such as ${pins[0]?.jobId}`,
      pins[0]?.obstacle !== undefined
        ? `these jobs cannot be moved now, because ${pins[0].obstacle}`
        : `move these jobs to the end of the topic with "ottla queue requeue ${group} --topic ${topic} --execute"; they keep their due times, and get new ids`,
    );
  if (queue.expiring === true)
    add(
      'warning',
      `has unfinished records that the retention of topic ${topic} may delete before their turn`,
      `keep them with "ottla config set topic ${topic} retention.keep.unfinished=true"`,
    );
  if (queue.deadLettersExpire === true)
    add(
      'warning',
      `loses its dead letters to the default retention of topic ${deadLetterTopic}`,
      `keep them with "ottla config set topic ${deadLetterTopic} retention.ms=-1", or set a time there`,
    );
  return findings;
}
