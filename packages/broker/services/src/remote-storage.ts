/** How a broker and its bucket meet. The package `tiers` implements it, and is loaded only by a node with a bucket. */

import type { BrokerId, Clock } from '@ottla/base';
import type { GroupReplies } from '@ottla/coordinators';
import type { MetadataAccess, NodeDefaults } from '@ottla/metadata-core';
import type { Partition, PartitionTiers, PointHolds, Submitted } from '@ottla/partitions';
import type { StorageAdministration } from './admin/storage-service.ts';
import type { GroupRequest } from './groups/groups-types.ts';
import type { PeerCallServer } from './peers/peer-call-server.ts';
import type { PeerCalls } from './peers/peer-calls.ts';

export interface RemoteStorageParts {
  /** The clock of the node, which knows when nothing may expire. */
  readonly clock: Clock;
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly defaults: NodeDefaults;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
  readonly holds: PointHolds;
  /** To the coordinator of the group, which must be on this node. */
  readonly restorePositions: (
    request: GroupRequest<'restorePositions'>,
  ) => Promise<Submitted<GroupReplies['restorePositions']>>;
}

export interface RemoteStorage extends StorageAdministration {
  /** Rejects if the cluster has never used the bucket and this node cannot. Otherwise problems are reported, and tried again. */
  start(): Promise<void>;
  tiersOf(partition: Partition): PartitionTiers;
  /** Waits for no request to the bucket. */
  close(): void;
}
