/** The configs with which clients create topics. */
import type { Context } from './surroundings.ts';

/** In clusters of several brokers. */
export const minInsyncReplicas = 2;

/** The configs of a topic whose segments are compacted early. */
const compacted: readonly (readonly [string, string])[] = [
  ['cleanup.policy', 'compact,delete'],
  ['min.cleanable.dirty.ratio', '0'],
  ['max.compaction.lag.ms', '300'],
];

export function topicConfigs({ swarm, brokers }: Pick<Context, 'swarm' | 'brokers'>): ReadonlyMap<string, string> {
  return new Map([...(swarm.compacts ? compacted : []), ...replicationConfigs(brokers)]);
}

/** The configs that a topic needs for its replicas. */
export function replicationConfigs({
  replicationFactor,
  setMinInsync = false,
}: Context['brokers']): ReadonlyMap<string, string> {
  return replicationFactor > 1 && !setMinInsync
    ? new Map([['min.insync.replicas', String(minInsyncReplicas)]])
    : new Map();
}
