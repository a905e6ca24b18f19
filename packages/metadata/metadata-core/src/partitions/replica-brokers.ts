import { parseSetting } from '@ottla/base';
import { cordonedLogDirs } from '../configs/cordon-config.ts';
import { configOf, type MetadataImage } from '../image.ts';
import type { BrokerRegistration } from '../state/broker.ts';
import { allBrokers, ConfigResourceType } from '../state/config-resource.ts';

/** The registered brokers that may get new replicas. Some may not be active now. */
export function replicaBrokers(image: MetadataImage): readonly BrokerRegistration[] {
  const { name } = cordonedLogDirs;
  const ofAll = configOf(image, allBrokers).get(name) ?? '';
  return [...image.brokers.values()].filter(({ id }) => {
    const own = configOf(image, { type: ConfigResourceType.broker, name: String(id) }).get(name);
    const parsed = parseSetting(cordonedLogDirs, own ?? ofAll);
    return !parsed.ok || parsed.value.length === 0;
  });
}
