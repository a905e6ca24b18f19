/** The things that a mirror cannot copy, or that do not work here. */
import { topicConfigDeclarations } from '@ottla/metadata-core';
import { forMove, type Notice, remark, warning } from './notices.ts';
import type { SourceTopic } from './plan-topics.ts';

/** Warnings about the state of an Ottla source that Kafka's protocol does not expose, so that a mirror cannot copy it. */
export const leftAtOttla: readonly Notice[] = [
  warning(
    'source',
    '',
    'the queues of an Ottla source are not copied, only their records and at most their positions: a worker here can run finished and cancelled jobs again. A standby cluster has them, with schedules, keys and connectors: see "ottla standby pair --help". With this mirror, before the first worker starts, call drain({ delayed: true }) on each queue, add its unfinished jobs again, and set its schedules',
  ),
  warning(
    'source',
    '',
    'the coordination keys and locks of an Ottla source are not copied, nor the connectors of its workers: create them here. Tokens of locks begin again, so reset the highest token in each system that checks them',
  ),
].map(forMove);

/** Ottla has no streams groups (KIP-1071), and Kafka Streams does not fall back to the classic protocol by itself. */
export function streamsGroupNotice(groupId: string): Notice {
  const message = `the application ${groupId} uses group.protocol=streams, with which it cannot start here; give it group.protocol=classic together with the new address`;
  return forMove(warning('group', groupId, message));
}

/** `isCopied` is false below the feature level, and for a source that does not report positions. */
export function shareGroupNotice(groupId: string, isCopied: boolean): Notice {
  const lost = `the position of the share group ${groupId} is not copied, so by default it skips all records before its first start here; "ottla config set group ${groupId} share.auto.offset.reset=earliest" makes it read them all, also the finished ones`;
  const ifForced = forMove(warning('group', groupId, lost));
  const copied = `the share group ${groupId} continues at its position after a planned promotion, but not after a forced one; in a partition that it has not drained at the source, it may repeat finished records`;
  return isCopied ? { ...forMove(remark('group', groupId, copied)), ifForced } : ifForced;
}

/** Whether the source is an Ottla, recognized by a config that only Ottla has, and reports for every topic. */
export function isOfOttla({ configs }: SourceTopic): boolean {
  return (
    typeof configs !== 'string' &&
    configs.some(({ name }) => name === topicConfigDeclarations.retentionKeepUnfinished.name)
  );
}
