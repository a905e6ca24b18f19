/** Share groups that have lost records, or cannot continue. */
import { counted } from '@ottla/base';
import { queueLossWarningMs, queueWaitWarningMs } from '../limits.ts';
import type { QueueDescription } from '../queue-admin.ts';
import { type Finding, fine } from './finding.ts';

const check = 'queues';

/** A cluster without queues has no finding. */
export function checkQueues(queues: readonly QueueDescription[]): readonly Finding[] {
  const findings = queues.flatMap(findingsOf);
  return findings.length > 0 || queues.length === 0
    ? findings
    : [fine(check, undefined, `${counted(queues.length, 'queue')}, none is stuck`)];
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
      `deliveries stop if this lasts; check that topic ${deadLetterTopic} exists and has errors.deadletterqueue.group.enable=true`,
    );
  if (oldestReadyMs >= queueWaitWarningMs) {
    const remedy = paused
      ? `end the pause with "ottla queue resume ${group}"`
      : workers === 0
        ? `start a worker; if nobody uses the group, delete it with "ottla group delete ${group}"`
        : 'start more workers, or raise their concurrency';
    add(
      'warning',
      `has a record of ${topic} that has been ready for ${counted(Math.floor(oldestReadyMs / 60_000), 'minute')}`,
      remedy,
    );
  }
  return findings;
}
