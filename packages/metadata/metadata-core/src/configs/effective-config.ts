/**
 * The value of a config in effect, and its source. The order of precedence is: the topic's own value, a broker synonym
 * (set on this broker, on all brokers, or in the settings of the node), the default.
 */
import {
  type BrokerId,
  formatSetting,
  parseSetting,
  type SettingDeclaration,
  type SettingValue,
  type SettingValueOf,
} from '@ottla/base';
import { configOf, type MetadataImage } from '../image.ts';
import { allBrokers, ConfigResourceType, type ResourceConfig } from '../state/config-resource.ts';
import { inCluster } from './balancer-configs.ts';
import { brokerConfigsByName, type ConfigSynonym, topicConfigSynonyms } from './broker-configs.ts';
import { topicConfigDeclarations, topicConfigsByName } from './topic-configs.ts';

/** The source of a config value, with Kafka's numbers. */
export const ConfigSource = {
  unknown: 0,
  dynamicTopic: 1,
  dynamicBroker: 2,
  dynamicDefaultBroker: 3,
  staticBroker: 4,
  default: 5,
  dynamicGroup: 8,
} as const;
export type ConfigSource = (typeof ConfigSource)[keyof typeof ConfigSource];

/** The broker configs and the settings of groups in the settings of a node, as strings by name. Unknown names are ignored. */
export interface NodeDefaults {
  readonly brokerId: BrokerId;
  readonly texts: ReadonlyMap<string, string>;
  /** The memory limit of the node for keys: characters of all paths and bytes of all values. Default: `keyBytesMax`. */
  readonly keyBytesMax?: number;
}

/** One value that is set for a config, and the name under which it is set. */
export interface ConfigOrigin {
  readonly name: string;
  readonly text: string;
  readonly source: ConfigSource;
}

/** A config with its value in effect. */
export interface EffectiveConfig {
  readonly declaration: SettingDeclaration;
  readonly value: SettingValue;
  readonly text: string;
  readonly source: ConfigSource;
  /**
   * All valid values that are set for the config, by precedence, and then the default. Values from a broker config have
   * the name of that config. So does the default, if the topic config has a synonym.
   */
  readonly origins: readonly ConfigOrigin[];
}

/** All topic configs of a topic. A topic that does not exist has no values of its own. */
export function effectiveTopicConfig(
  image: MetadataImage,
  topic: string,
  node: NodeDefaults,
): ReadonlyMap<string, EffectiveConfig> {
  return effectiveConfigOf(image, configOf(image, { type: ConfigResourceType.topic, name: topic }), node);
}

/** All topic configs, given the values that are set on the topic. */
export function effectiveConfigOf(
  image: MetadataImage,
  own: ResourceConfig,
  node: NodeDefaults,
): ReadonlyMap<string, EffectiveConfig> {
  const layers = brokerLayers(image, node);
  return new Map([...topicConfigsByName].map(([name, declaration]) => [name, topicConfigIn(own, layers, declaration)]));
}

/** All broker configs of this node. */
export function effectiveBrokerConfig(image: MetadataImage, node: NodeDefaults): ReadonlyMap<string, EffectiveConfig> {
  const layers = brokerLayers(image, node);
  return new Map(
    [...brokerConfigsByName].map(([name, declaration]) => [
      name,
      firstValid(inCluster(declaration, image.cluster), originsIn(layers, [{ name, factor: 1 }], declaration)),
    ]),
  );
}

/** One config of a group, given the values that are set on the group. */
export function effectiveGroupConfig(
  own: ResourceConfig,
  node: NodeDefaults,
  declaration: SettingDeclaration,
): EffectiveConfig {
  const { name } = declaration;
  const synonym = { name: `group.${name}`, factor: 1 };
  const candidates = [
    ...originsIn([{ source: ConfigSource.dynamicGroup, texts: own }], [{ name, factor: 1 }], declaration),
    ...originsIn([{ source: ConfigSource.staticBroker, texts: node.texts }], [synonym], declaration),
  ];
  return firstValid(declaration, candidates, synonym.name);
}

/** The typed value of one broker config in effect. */
export function brokerConfigValue<Declaration extends SettingDeclaration>(
  image: MetadataImage,
  node: NodeDefaults,
  declaration: Declaration,
): SettingValueOf<Declaration> {
  const origins = originsIn(brokerLayers(image, node), [{ name: declaration.name, factor: 1 }], declaration);
  return firstValid(declaration, origins).value;
}

/** The typed value of one topic config in effect on this node. */
export function topicConfigValue<Declaration extends SettingDeclaration>(
  image: MetadataImage,
  topic: string,
  node: NodeDefaults,
  declaration: Declaration,
): SettingValueOf<Declaration> {
  const own = configOf(image, { type: ConfigResourceType.topic, name: topic });
  return topicConfigIn(own, brokerLayers(image, node), declaration).value;
}

/** Whether a broker config has a valid value of its own, so that its default is not in effect. */
export function isBrokerConfigSet(image: MetadataImage, node: NodeDefaults, declaration: SettingDeclaration): boolean {
  const origins = originsIn(brokerLayers(image, node), [{ name: declaration.name, factor: 1 }], declaration);
  return firstValid(declaration, origins).source !== ConfigSource.default;
}

interface Layer {
  readonly source: ConfigSource;
  readonly texts: ResourceConfig;
}

/** The sources of broker configs, by precedence: set on this broker, set on all brokers, the settings of the node. */
function brokerLayers(image: MetadataImage, node: NodeDefaults): readonly Layer[] {
  const broker = { type: ConfigResourceType.broker, name: String(node.brokerId) };
  return [
    { source: ConfigSource.dynamicBroker, texts: configOf(image, broker) },
    { source: ConfigSource.dynamicDefaultBroker, texts: configOf(image, allBrokers) },
    { source: ConfigSource.staticBroker, texts: node.texts },
  ];
}

/** The values that the layers have under any of these names, by precedence, converted to the unit of the declaration. */
function originsIn(
  layers: readonly Layer[],
  synonyms: readonly ConfigSynonym[],
  declaration: SettingDeclaration,
): ConfigOrigin[] {
  return layers.flatMap(({ source, texts }) =>
    synonyms.flatMap(({ name, factor }) => {
      const text = texts.get(name);
      return text === undefined ? [] : [{ name, text: inTopicUnit(text, factor, declaration), source }];
    }),
  );
}

/** Converts a value in hours or minutes to milliseconds. Negative values have the same meaning in every unit. */
function inTopicUnit(text: string, factor: number, declaration: SettingDeclaration): string {
  if (factor === 1 || declaration.kind !== 'long') return text;
  const number = Number(text);
  return Number.isFinite(number) && number > 0 ? formatSetting(number * factor) : text;
}

/** The first value that the declaration accepts. Strings that are no longer valid are ignored. */
function firstValid(
  declaration: SettingDeclaration,
  candidates: readonly ConfigOrigin[],
  defaultName: string = declaration.name,
): EffectiveConfig {
  const fallback = {
    name: defaultName,
    text: formatSetting(declaration.default),
    source: ConfigSource.default,
  };
  const origins = [...candidates.filter((origin) => parseSetting(declaration, origin.text).ok), fallback];
  const winner = origins[0] ?? fallback;
  const parsed = parseSetting(declaration, winner.text);
  const value = parsed.ok ? parsed.value : declaration.default;
  return { declaration, value, text: winner.text, source: winner.source, origins };
}

/**
 * Whether retention waits for the share groups of a topic. That is the default for dead letters, because `keep.dead` of one queue sets
 * their retention, and they may be the waiting jobs of another queue.
 */
export function keepsUnfinished(image: MetadataImage, topic: string, node: NodeDefaults): boolean {
  const { retentionKeepUnfinished, errorsDeadletterqueueGroupEnable } = topicConfigDeclarations;
  const isChosen = configOf(image, { type: ConfigResourceType.topic, name: topic }).has(retentionKeepUnfinished.name);
  return topicConfigValue(image, topic, node, isChosen ? retentionKeepUnfinished : errorsDeadletterqueueGroupEnable);
}

function topicConfigIn(
  own: ResourceConfig,
  layers: readonly Layer[],
  declaration: SettingDeclaration,
): EffectiveConfig {
  const { name } = declaration;
  const text = own.get(name);
  const first = text === undefined ? [] : [{ name, text, source: ConfigSource.dynamicTopic }];
  const synonyms = topicConfigSynonyms.get(name) ?? [];
  return firstValid(declaration, [...first, ...originsIn(layers, synonyms, declaration)], synonyms[0]?.name);
}
