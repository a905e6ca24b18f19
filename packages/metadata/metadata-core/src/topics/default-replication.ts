/** The replication of topics whose request has neither a replication factor nor an assignment. */

import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { brokerConfigValue, isBrokerConfigSet, type NodeDefaults } from '../configs/effective-config.ts';
import { topicConfigDeclarations } from '../configs/topic-configs.ts';
import { hasCapability } from '../features/levels.ts';
import type { MetadataImage } from '../image.ts';
import { replicaBrokers } from '../partitions/replica-brokers.ts';
import { onePerHost } from '../state/broker-hosts.ts';
import type { NewTopic } from './commands.ts';

const replicas = 3;
const minInsyncReplicas = 2;

/**
 * The topic with a replication factor. With brokers on three or more hosts, that is 3, and `min.insync.replicas=2` is
 * stored with the topic. So the topic keeps both when brokers come or go, and existing topics keep theirs. The values
 * that the request or the operator sets have precedence.
 */
export function withReplication(
  image: MetadataImage,
  topic: NewTopic,
  { node }: { readonly node: NodeDefaults },
): NewTopic {
  if (topic.replicationFactor !== -1 || topic.assignments.length > 0) return topic;
  const { defaultReplicationFactor } = clusterConfigDeclarations;
  const isAutomatic =
    hasCapability(image, 'replication') &&
    !isBrokerConfigSet(image, node, defaultReplicationFactor) &&
    onePerHost(replicaBrokers(image)).length >= replicas;
  if (!isAutomatic) return { ...topic, replicationFactor: brokerConfigValue(image, node, defaultReplicationFactor) };
  const declaration = topicConfigDeclarations.minInsyncReplicas;
  const isSet = topic.configs.has(declaration.name) || isBrokerConfigSet(image, node, declaration);
  const configs = isSet ? topic.configs : new Map([...topic.configs, [declaration.name, String(minInsyncReplicas)]]);
  return { ...topic, replicationFactor: replicas, configs };
}
