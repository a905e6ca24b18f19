/** The `min.insync.replicas` that the cluster stores with a topic, so that no acknowledged record is on a single disk. */
import { brokerConfigValue, isBrokerConfigSet, type NodeDefaults } from '../configs/effective-config.ts';
import { registeredSettings } from '../configs/election-settings.ts';
import { topicConfigDeclarations } from '../configs/topic-configs.ts';
import type { MetadataImage } from '../image.ts';

/** The fewest replicas that keep two copies of each write while one node is away. */
export const safeReplicas = 3;
const safeInSync = 2;

/** The config entry to store with the topic. Undefined if the topic has too few replicas, or somebody has chosen a value. */
export function safeMinimum(
  image: MetadataImage,
  node: NodeDefaults,
  topic: { readonly replicas: number; readonly configs: ReadonlyMap<string, unknown> },
): { readonly name: string; readonly value: string } | undefined {
  const declaration = topicConfigDeclarations.minInsyncReplicas;
  const { name } = declaration;
  if (topic.replicas < safeReplicas || topic.configs.has(name) || isBrokerConfigSet(image, node, declaration))
    return undefined;
  // A metadata-only leader does not have the settings of the brokers, and must not lower their 3 to 2.
  const areBrokersStricter = [...image.brokers.keys()].every(
    (id) => brokerConfigValue(image, registeredSettings(image, id), declaration) > safeInSync,
  );
  return areBrokersStricter ? undefined : { name, value: String(safeInSync) };
}
