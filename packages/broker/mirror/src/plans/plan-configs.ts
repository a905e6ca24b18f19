/** Decides the configs of one mirror topic. */
import { formatSetting, parseSetting } from '@ottla/base';
import { ConfigResourceType, ConfigSource, configValueProblem, type EffectiveConfig } from '@ottla/metadata-core';

export interface SourceTopicConfig {
  readonly name: string;
  readonly value: string | null;
  readonly configSource: number;
}

interface TargetTopic {
  /** The values that are set on the topic. */
  readonly own: ReadonlyMap<string, string>;
  /** The configs of a topic without such values. */
  readonly inherited: ReadonlyMap<string, EffectiveConfig>;
  readonly replicas: number;
  /** Why the feature level of this cluster does not allow `batch.validation`, if it does not. */
  readonly trustProblem?: string | undefined;
}

interface ConfigsPlan {
  /** Undefined deletes a value. */
  readonly changes: Map<string, string | undefined>;
  /** Why configs are not copied, by their name. */
  readonly skipped: Map<string, string>;
}

/** Configs that are never copied, because they refer to the brokers or the bucket of one cluster. */
const ofOneCluster = /^(remote\.|local\.retention\.)|\.throttled\.replicas$/;
/** Configs that tune storage, and do not change what clients see. They are copied only if they are set on the source's topic. */
const tuning = /^(segment\.|flush\.|index\.|file\.|preallocate$)/;

/**
 * Plans the config changes that make a topic behave as at the source. It compares effective values: a topic that is compacted only by the
 * default of the source's brokers must be compacted here too.
 */
export function planConfigs(source: readonly SourceTopicConfig[], target: TargetTopic): ConfigsPlan {
  const plan: ConfigsPlan = { changes: new Map(), skipped: new Map() };
  for (const { name, value, configSource } of source) {
    if (value === null) continue;
    const inherited = target.inherited.get(name);
    const reason = inherited === undefined ? 'Ottla has no such config' : whyNotCopied(name, value, target);
    if (reason !== undefined && configSource !== ConfigSource.default) plan.skipped.set(name, reason);
    if (reason !== undefined || inherited === undefined) continue;
    const own = target.own.get(name);
    // A source with one broker must not weaken the durability of this cluster.
    if (name === 'min.insync.replicas' && Number(value) <= Number(own ?? inherited.text)) continue;
    // An operator may index the copy of a topic that has no index at the source.
    if (name === 'key.index.enable' && value !== 'true') continue;
    const isOwn = configSource === ConfigSource.dynamicTopic || !(tuning.test(name) || isSame(inherited, value));
    const wanted = isOwn ? value : undefined;
    if (wanted !== own) plan.changes.set(name, wanted);
  }
  return plan;
}

/** The configs that an operator changes from `before` to `target.own`, and whose new value the next sync would replace by another. */
export function undoneConfigs(
  source: readonly SourceTopicConfig[],
  before: ReadonlyMap<string, string>,
  target: TargetTopic,
): string[] {
  const { own, inherited } = target;
  return [...planConfigs(source, target).changes].flatMap(([name, synced]) => {
    const fallback = inherited.get(name)?.text;
    return own.get(name) !== before.get(name) && (own.get(name) ?? fallback) !== (synced ?? fallback) ? name : [];
  });
}

function whyNotCopied(name: string, value: string, { replicas, trustProblem }: TargetTopic): string | undefined {
  if (name === 'batch.validation' && trustProblem !== undefined) return trustProblem;
  if (ofOneCluster.test(name)) return 'it belongs to one cluster; set it here if you need it';
  if (name === 'min.insync.replicas' && Number(value) > replicas)
    return `it is ${value}, and the replication factor here is ${replicas}`;
  return configValueProblem(ConfigResourceType.topic, name, value)?.message;
}

function isSame({ declaration, value }: EffectiveConfig, text: string): boolean {
  const parsed = parseSetting(declaration, text);
  return parsed.ok && formatSetting(parsed.value) === formatSetting(value);
}
