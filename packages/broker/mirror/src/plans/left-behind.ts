/** The state of an Ottla source that Kafka's protocol does not show, and that a link therefore cannot copy. */
import { topicConfigDeclarations } from '@ottla/metadata-core';
import { type Notice, remark } from './notices.ts';
import type { SourceTopic } from './plan-topics.ts';

export const leftAtOttla: readonly Notice[] = [
  remark(
    'source',
    '',
    'the queues of an Ottla source are not copied: a worker here runs every job of its topic, also finished and cancelled ones. Before the first worker starts, call drain({ delayed: true }) on each queue, add its unfinished jobs again, and set its schedules',
  ),
  remark(
    'source',
    '',
    'the coordination keys and locks of an Ottla source are not copied, nor the connectors of its workers: create them here. Tokens of locks begin again, so reset the highest token in each system that checks them',
  ),
];

/** Only Ottla describes this config, and it does so for every topic. */
export function isOfOttla({ configs }: SourceTopic): boolean {
  return (
    typeof configs !== 'string' &&
    configs.some(({ name }) => name === topicConfigDeclarations.retentionKeepUnfinished.name)
  );
}
