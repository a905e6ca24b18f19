/** The declarations of Kafka's configs for the throttle of replication (KIP-73). */
import { type ListSetting, longUnbounded, type NumberSetting, type SettingValue } from '@ottla/base';

/** The side of a replication on which a rate applies. */
export type ReplicationSide = 'leader' | 'follower';

/** The topic configs with the throttled replicas. */
export const throttledReplicas: Readonly<Record<ReplicationSide, ListSetting>> = {
  leader: replicasOn('leader'),
  follower: replicasOn('follower'),
};

/** The broker configs with the rates. */
export const throttledRates: Readonly<Record<ReplicationSide, NumberSetting>> = {
  leader: rateOn('leader', 'to followers that are not in sync'),
  follower: rateOn('follower', 'for replicas that are not in sync'),
};

/** The reason to refuse a list of throttled replicas, or undefined. */
export function throttledReplicasProblem(name: string, value: SettingValue): string | undefined {
  if (name !== throttledReplicas.leader.name && name !== throttledReplicas.follower.name) return undefined;
  if (typeof value !== 'object' || value.join() === '*' || value.every((replica) => /^\d+:\d+$/.test(replica)))
    return undefined;
  return `${name} must be * or a list of partition:broker.`;
}

function replicasOn(side: ReplicationSide): ListSetting {
  return {
    kind: 'list',
    name: `${side}.replication.throttled.replicas`,
    documentation: `The replicas to which ${side}.replication.throttled.rate applies: "*" for all replicas, or a list of partition:broker pairs.`,
    default: [],
    applies: 'dynamic',
  };
}

function rateOn(side: ReplicationSide, whose: string): NumberSetting {
  return {
    kind: 'long',
    name: `${side}.replication.throttled.rate`,
    documentation: `The maximum number of bytes per second that a broker ${side === 'leader' ? 'sends' : 'receives'} ${whose}. The limit applies to the replicas listed in ${side}.replication.throttled.replicas. Records that are written to a partition while it is being moved do not count.`,
    default: longUnbounded,
    min: 1,
    applies: 'dynamic',
  };
}
