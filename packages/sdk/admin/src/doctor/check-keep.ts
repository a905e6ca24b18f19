/**
 * Finds queues whose `keep` age is not applied to their topic's retention. A worker may be allowed to store the age, but not to alter the
 * topic.
 */
import {
  deadLetterTopicOf,
  forEachParallel,
  type KeepKind,
  keepOptions,
  queueOptionText,
  retentionOfKeep,
} from '@ottla/base';
import { queueConfigReadsMax } from '../limits.ts';
import type { QueueDescription } from '../queues/queue-admin.ts';
import type { ConfigDescription, ConfigResource, TopicDescription } from '../types.ts';
import type { Finding } from './finding.ts';

interface Source {
  describeConfigs(resource: ConfigResource): Promise<readonly ConfigDescription[]>;
}

export async function checkKeep(
  admin: Source,
  queues: readonly QueueDescription[],
  topics: readonly TopicDescription[],
): Promise<Finding[]> {
  const configsOfTopics = new Map(topics.map(({ name, configs }) => [name, configs]));
  const findings = new Map<string, Finding>();
  await forEachParallel(queues, queueConfigReadsMax, async ({ group, topic, deadLetterTopic }) => {
    // The user may lack the right to see the configs.
    const configs = await admin.describeConfigs({ type: 'group', name: group }).catch(() => []);
    for (const { kind, ageMs, limit } of agesOf(configs)) {
      const kept = kind === 'dead' ? deadLetterTopicOf(group) : group;
      if (![topic, deadLetterTopic].includes(kept) || !missesAge(kind, ageMs, configsOfTopics.get(kept))) continue;
      findings.set(kept, {
        level: 'warning',
        check: 'queues',
        node: undefined,
        found: `group ${group} has an age in keep.${kind} that the retention of topic ${kept} does not follow; its workers may lack the right to change the topic`,
        remedy: `run "ottla queue set ${group} --keep-${kind} ${limit}"`,
      });
    }
  });
  return [...findings.values()].sort((one, other) => one.found.localeCompare(other.found));
}

/** `limit` is the value for `ottla queue set`. */
function agesOf(configs: readonly ConfigDescription[]): { kind: KeepKind; ageMs: number; limit: string }[] {
  const own = new Map(configs.filter(({ source }) => source === 'group').map(({ name, value }) => [name, value]));
  return (['completed', 'dead'] as const).flatMap((kind) => {
    const { config } = keepOptions[kind].age;
    const ageMs = Number(own.get(config) ?? 0);
    const count = own.get(keepOptions[kind].count.config);
    // `keepResults` stores no count, and changes no topic.
    if (ageMs === 0 || count === undefined) return [];
    const age = queueOptionText(config, String(ageMs));
    // A count without an age is stored with seven days, and changes no topic either.
    if (count !== '0' && age === '7d') return [];
    return { kind, ageMs, limit: count === '0' ? age : `${age},${count}` };
  });
}

/**
 * Whether the topic's retention differs from the age, although nobody has chosen it: it is still the initial one, or `keep` has set it for
 * an earlier age. The latter shows in the `segment.ms` that `keep` sets too.
 */
function missesAge(kind: KeepKind, ageMs: number, configs: ReadonlyMap<string, string> | undefined): boolean {
  // The description has no configs if the user may not see them.
  if (configs === undefined || configs.size === 0) return false;
  const wanted = retentionOfKeep(kind, ageMs, { group: {}, topic: {} });
  const retention = configs.get('retention.ms');
  const isInitial = retention === undefined || (kind === 'dead' && retention === '-1');
  return retention !== wanted['retention.ms'] && (isInitial || configs.get('segment.ms') === wanted['segment.ms']);
}
