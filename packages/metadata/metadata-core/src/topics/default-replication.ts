/** The replication that topics get unless their request or the operator chooses another. */

import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { brokerConfigValue, isBrokerConfigSet, type NodeDefaults } from '../configs/effective-config.ts';
import { hasCapability } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { replicaBrokers } from '../partitions/replica-brokers.ts';
import { safeMinimum, safeReplicas } from '../partitions/safe-minimum.ts';
import { onePerHost } from '../state/broker-hosts.ts';
import type { ReplicationSource, TopicState } from '../state/topic.ts';
import { isInternalTopic } from '../state/topic-name.ts';
import type { NewTopic } from './commands.ts';

const { defaultReplicationFactor } = clusterConfigDeclarations;

/**
 * The topic with a replication factor. With brokers on three or more hosts, that is 3, and `min.insync.replicas=2` is
 * stored with the topic. So the topic keeps both when brokers go. The values that the request or the operator sets have precedence.
 */
export function withReplication(
  image: MetadataImage,
  topic: NewTopic,
  { node }: { readonly node: NodeDefaults },
): NewTopic {
  const replicationFactor = namesReplicas(topic) ? topic.replicationFactor : defaultFactor(image, node);
  const getsMinimum =
    isAutomatic(image, topic, node) || (topic.wantsSafeMinimum === true && hasCapability(image, 'replicaGrowth'));
  const replicas = topic.assignments[0]?.replicas.length ?? replicationFactor;
  const minimum = getsMinimum ? safeMinimum(image, node, { replicas, configs: topic.configs }) : undefined;
  const configs = minimum === undefined ? topic.configs : new Map([...topic.configs, [minimum.name, minimum.value]]);
  return { ...topic, replicationFactor, configs };
}

/** For the record of a new topic. Internal topics have settings of their own, see `replicationUpgrade`. */
export function sourceOfNewTopic(
  image: MetadataImage,
  topic: NewTopic,
  node: NodeDefaults,
): ReplicationSource | undefined {
  if (!hasCapability(image, 'replicaGrowth') || isInternalTopic(topic.name)) return undefined;
  return isAutomatic(image, topic, node) ? 'default' : 'chosen';
}

/**
 * Whether a topic's replication factor is the default or was chosen, as clients see it. If an operator has since set
 * `default.replication.factor=1`, the topic will not grow, so its factor counts as chosen.
 */
export function replicationSourceOf(
  image: MetadataImage,
  topic: TopicState,
  node: NodeDefaults,
): ReplicationSource | undefined {
  const isHeld = isBrokerConfigSet(image, node, defaultReplicationFactor) && defaultFactor(image, node) === 1;
  return isHeld && topic.replicationSource === 'default' ? 'chosen' : topic.replicationSource;
}

/** The replicas up to which a topic with the default factor grows. A default of 5 for new topics must not copy all existing ones. */
export function grownFactor(image: MetadataImage, node: NodeDefaults): number {
  const factor = Math.min(safeReplicas, defaultFactor(image, node));
  return factor <= onePerHost(replicaBrokers(image)).length ? factor : 1;
}

function namesReplicas({ replicationFactor, assignments }: NewTopic): boolean {
  return replicationFactor !== -1 || assignments.length > 0;
}

function isAutomatic(image: MetadataImage, topic: NewTopic, node: NodeDefaults): boolean {
  return !namesReplicas(topic) && !isBrokerConfigSet(image, node, defaultReplicationFactor);
}

/** Cordoned brokers count (FAULT-913). If one of three is cordoned, a new topic is refused instead of getting a single replica. */
function defaultFactor(image: MetadataImage, node: NodeDefaults): number {
  const isReplicated =
    hasCapability(image, 'replication') &&
    !isBrokerConfigSet(image, node, defaultReplicationFactor) &&
    onePerHost([...image.brokers.values()]).length >= safeReplicas;
  return isReplicated ? safeReplicas : brokerConfigValue(image, node, defaultReplicationFactor);
}
