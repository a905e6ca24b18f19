import type { BrokerEpoch, BrokerId, Timers } from '@ottla/base';

/** A broker that replicates partitions from this one, as it has identified itself. */
export interface FollowerIdentity {
  readonly id: BrokerId;
  /** The epoch of its process. */
  readonly epoch: BrokerEpoch;
}

export type ReplicationTimers = Pick<Timers, 'after' | 'next'>;
