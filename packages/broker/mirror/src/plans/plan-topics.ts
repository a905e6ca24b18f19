/** Compares the topics of the source with those of this cluster. It keeps no state, so the next sync repeats a change that has failed. */
import { noTopicId, type TopicId } from '@ottla/base';
import {
  type ConfigOperation,
  ConfigResourceType,
  configOf,
  type EffectiveConfig,
  effectiveConfigOf,
  levelProblem,
  type MetadataImage,
  type MirrorState,
  type NewTopic,
  type NodeDefaults,
  type PartitionGrowth,
  type TopicState,
  topicByName,
  withReplication,
} from '@ottla/metadata-core';
import { awaitsPromotion, choiceOf, chosenTopics, promotedTopics } from './choice.ts';
import { blocker, type Notice, namesText, remark } from './notices.ts';
import { planConfigs, type SourceTopicConfig } from './plan-configs.ts';

export interface SourceTopic {
  readonly name: string;
  readonly topicId: TopicId;
  readonly partitions: number;
  /** A text tells why the topic or its configs cannot be read. */
  readonly configs: readonly SourceTopicConfig[] | string;
}

export interface TopicsPlan {
  readonly create: NewTopic[];
  readonly grow: PartitionGrowth[];
  readonly alter: { readonly type: number; readonly name: string; readonly changes: ConfigOperation[] }[];
  readonly notices: Notice[];
}

interface Planning {
  readonly image: MetadataImage;
  readonly mirror: MirrorState;
  readonly node: NodeDefaults;
  readonly inherited: ReadonlyMap<string, EffectiveConfig>;
  readonly plan: TopicsPlan;
}

/** The names at the source that the mirror follows. A mirror topic stays one if the pattern changes. */
export function followedTopics(image: MetadataImage, mirror: MirrorState, names: readonly string[]): Set<string> {
  const chosen = chosenTopics(choiceOf(mirror), names);
  const promoted = promotedTopics(image, mirror);
  return new Set(
    names.filter((name) => {
      const topic = topicByName(image, name);
      return topic?.mirror?.link === mirror.name ? awaitsPromotion(topic) : chosen.has(name) && !promoted.has(name);
    }),
  );
}

/** False if the source has deleted the topic and created another one with its name. */
export function isCopyOf({ mirror }: TopicState, sourceTopicId: TopicId): boolean {
  return mirror?.sourceTopicId === sourceTopicId || mirror?.sourceTopicId === noTopicId;
}

/** Plans which topics to create, grow or reconfigure so that they match the source, with notices about what is not copied. */
export function planTopics(
  image: MetadataImage,
  mirror: MirrorState,
  source: readonly SourceTopic[],
  node: NodeDefaults,
): TopicsPlan {
  const plan: TopicsPlan = { create: [], grow: [], alter: [], notices: [] };
  const planning = { image, mirror, node, plan, inherited: effectiveConfigOf(image, new Map(), node) };
  const names = source.map(({ name }) => name);
  const followed = followedTopics(image, mirror, names);
  const skips = new Map<string, { name: string; reason: string; topics: string[] }>();
  for (const topic of source.filter(({ name }) => followed.has(name))) {
    for (const [name, reason] of planTopic(planning, topic) ?? []) {
      const skip = skips.getOrInsert(name + reason, { name, reason, topics: [] });
      skip.topics.push(topic.name);
    }
  }
  for (const { name, reason, topics } of skips.values())
    plan.notices.push(remark('config', name, `${name} of ${namesText(topics)} is not copied: ${reason}`));
  const chosen = chosenTopics(choiceOf(mirror), names);
  const kept = [...followed].filter((name) => !chosen.has(name));
  if (kept.length > 0) {
    const message = `the patterns no longer choose ${namesText(kept)}, but a mirror topic is copied until you delete it here`;
    plan.notices.push(remark('topic', '', message));
  }
  return plan;
}

/** Returns the configs that are skipped. */
function planTopic(planning: Planning, source: SourceTopic): ReadonlyMap<string, string> | undefined {
  const { image, mirror, plan, inherited } = planning;
  const { name, configs } = source;
  const topic = topicByName(image, name);
  if (topic !== undefined && topic.mirror?.link !== mirror.name) {
    const message = `topic ${name} exists here and does not belong to this mirror; delete it here, or leave it out with --exclude-topics`;
    plan.notices.push(blocker('topic', name, message));
    return undefined;
  }
  if (typeof configs === 'string') {
    plan.notices.push(blocker('topic', name, `topic ${name} cannot be mirrored: ${configs}`));
    return undefined;
  }
  if (topic === undefined) return planNewTopic(planning, source, configs);
  // The leaders stop such a copy, and the status shows their reason.
  if (topic.mirror?.phase !== 'copying' || !isCopyOf(topic, source.topicId)) return undefined;
  if (source.partitions > topic.partitions.length)
    plan.grow.push({ name, count: source.partitions, assignments: undefined });
  const resource = { type: ConfigResourceType.topic, name };
  const replicas = topic.partitions[0]?.replicas.length ?? 1;
  const trustProblem = levelProblem(image, 'trustedProducers')?.message;
  const { changes, skipped } = planConfigs(configs, {
    own: configOf(image, resource),
    inherited,
    replicas,
    trustProblem,
  });
  if (changes.size > 0) plan.alter.push({ ...resource, changes: [...changes].map(operationOf) });
  return skipped;
}

function operationOf([name, value]: readonly [string, string | undefined]): ConfigOperation {
  return { name, operation: value === undefined ? 'delete' : 'set', value };
}

function planNewTopic(
  { image, mirror, node, plan, inherited }: Planning,
  { name, partitions, topicId }: SourceTopic,
  sourceConfigs: readonly SourceTopicConfig[],
): ReadonlyMap<string, string> {
  const { replicationFactor } = choiceOf(mirror);
  const topic: NewTopic = { name, partitions, replicationFactor, assignments: [], configs: new Map() };
  const replicas = withReplication(image, topic, { node }).replicationFactor;
  const trustProblem = levelProblem(image, 'trustedProducers')?.message;
  const { changes, skipped } = planConfigs(sourceConfigs, { own: new Map(), inherited, replicas, trustProblem });
  const configs = new Map([...changes].map(([key, value]) => [key, value ?? null]));
  // With this cluster's default in place of such a config, records would be deleted that the source keeps.
  const lost = [...skipped].find(([key]) => /^(cleanup\.policy|retention\.(ms|bytes))$/.test(key));
  if (lost === undefined)
    plan.create.push({ ...topic, configs, mirror: { link: mirror.name, sourceTopicId: topicId } });
  else plan.notices.push(blocker('topic', name, `topic ${name} cannot be mirrored: ${lost[1]}`));
  return skipped;
}
