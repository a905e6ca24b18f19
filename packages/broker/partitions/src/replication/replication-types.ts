import type { BrokerEpoch, BrokerId, Logger, Timers } from '@ottla/base';
import type { MetadataAccess } from '@ottla/metadata-core';
import type { PartitionTable } from '../partition/partition-table.ts';

/** A broker that replicates partitions from this one, as it has identified itself. */
export interface FollowerIdentity {
  readonly id: BrokerId;
  /** The epoch of its process. */
  readonly epoch: BrokerEpoch;
}

export type ReplicationTimers = Pick<Timers, 'after' | 'next'>;

/** What `Replication` gives to all its parts. */
interface CommonParts {
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly partitions: PartitionTable;
  readonly timers: ReplicationTimers;
  readonly nowMs: () => number;
  readonly logger: Logger;
}

/** The common parts with these names, or all of them. */
export type ReplicationParts<Name extends keyof CommonParts = keyof CommonParts> = Pick<CommonParts, Name>;
