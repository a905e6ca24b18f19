/** Finds paused retention, and topics that were deleted or given a retention although an application needs them, as Kafka's tools allow. */
import { counted } from '@ottla/base';
import type { TopicDescription } from '../types.ts';
import { consequencesOf, titleOfUse } from '../uses/consequences.ts';
import type { TopicUse } from '../uses/use-types.ts';
import { type Finding, warning } from './finding.ts';

type Topic = Pick<TopicDescription, 'name' | 'configs'>;

export function checkUses(topics: readonly Topic[], uses: readonly TopicUse[]): Finding[] {
  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  const findings = uses
    .filter(({ kind }) => kind === 'streams' || kind === 'connector')
    .flatMap((use) => {
      const topic = byName.get(use.topic);
      return topic === undefined ? missingTopic(use) : expiringState(topic, use);
    });
  return [...findings, ...pausedRetention(topics)];
}

/** Only a warning, because the application may be retired. */
function missingTopic(use: TopicUse): Finding[] {
  return consequencesOf({ kind: 'delete' }, [use]).map(({ message }) =>
    warning(
      'uses',
      `topic ${use.topic} does not exist: ${message}`,
      `"ottla topic restore ${use.topic}" brings it back from a backup. If ${titleOfUse(use)} is retired, run "ottla topic forget-uses ${use.kind} ${use.name || 'NAME'}"`,
    ),
  );
}

/** Reports a retention on a topic that holds the state of an application. `configs` is empty if the user may not see them. */
function expiringState({ name, configs }: Topic, use: TopicUse): Finding[] {
  if (use.role !== 'owns' || configs.size === 0) return [];
  const operation = {
    kind: 'configure',
    current: { 'cleanup.policy': 'compact' },
    configs: { 'cleanup.policy': null, ...Object.fromEntries(configs) },
  } as const;
  return consequencesOf(operation, [use]).map(({ message }) => ({
    level: 'problem',
    check: 'uses',
    node: undefined,
    found: `topic ${name} has a retention: ${message}`,
    remedy: `run "ottla topic alter ${name} --config retention.ms=-1 --config retention.bytes=-1"`,
  }));
}

function pausedRetention(topics: readonly Topic[]): Finding[] {
  const names = topics
    .filter(({ configs }) => configs.get('retention.paused')?.toLowerCase() === 'true')
    .map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    warning(
      'retention',
      `no record expires in ${counted(names.length, 'topic')} with retention.paused, which a restore sets: ${names.slice(0, 5).join(', ')}${names.length > 5 ? ', …' : ''}`,
      'raise retention.ms where you need the old records, and then run "ottla topic resume-retention --all"',
    ),
  ];
}
