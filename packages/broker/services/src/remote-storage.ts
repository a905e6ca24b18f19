/** The interface between a broker and its object storage. The `tiers` package implements it, and is loaded only if a bucket is set. */

import type { Clock } from '@ottla/base';
import type { GroupReplies } from '@ottla/coordinators';
import type { Partition, PartitionTiers, PointHolds, Submitted } from '@ottla/partitions';
import type { StorageAdministration } from './admin/storage-service.ts';
import type { GroupRequest } from './groups/groups-types.ts';
import type { PeerCallServer } from './peers/peer-call-server.ts';
import type { PeerCalls } from './peers/peer-calls.ts';
import type { ServiceContext } from './service-context.ts';

export interface RemoteStorageParts extends ServiceContext<'nodeId' | 'metadata' | 'defaults'> {
  /** The clock of the node, which knows when nothing may expire. */
  readonly clock: Clock;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
  readonly holds: PointHolds;
  /** Sets the offsets of a group from a backup. The group's coordinator must be on this node. */
  readonly restorePositions: (
    request: GroupRequest<'restorePositions'>,
  ) => Promise<Submitted<GroupReplies['restorePositions']>>;
}

export interface RemoteStorage extends StorageAdministration {
  /** Rejects if the bucket is new to the cluster and this node cannot use it. Any other problem is logged and retried. */
  start(): Promise<void>;
  tiersOf(partition: Partition): PartitionTiers;
  /** For the stop of a cluster's only broker. Never rejects. */
  saveLastPoint(timeoutMs: number): Promise<void>;
  /** Stops at once, without waiting for requests in flight. */
  close(): void;
}
