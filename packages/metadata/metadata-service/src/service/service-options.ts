import type { Platform, RpcNetwork } from '@ottla/base';
import type { BalancerPlanner, MetadataPlanner, NodeDefaults } from '@ottla/metadata-core';
import type { ReplicatedLog } from '../log/replicated-log.ts';
import type { IntroductionServerOptions } from '../probes/introduction-server.ts';
import type { Removal } from '../probes/removal.ts';

export interface MetadataServiceOptions {
  readonly log: ReplicatedLog;
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger' | 'heapBytesMax'>;
  /** The connection to the other nodes of the cluster; undefined for a single node. */
  readonly peers?: MetadataPeers;
  /** The broker configs that this node was started with; plans fall back to them. */
  readonly node: NodeDefaults;
  /** The generation that the leader must begin if it is newer. It increases when a backup of the metadata is restored. */
  readonly generation?: number;
  /** Default: `entryBytesWanted` in `limits.ts`. */
  readonly entryBytesWanted?: number;
  /** Default: `watchHistoryBytesMax` in `limits.ts`. */
  readonly watchHistoryBytesMax?: number;
  /** Default: `snapshotAfterBytes` in `limits.ts`. */
  readonly snapshotAfterBytes?: number;
  /** For simulations with planted bugs. Default: `planRound`. */
  readonly balancerPlanner?: BalancerPlanner | undefined;
  readonly metadataPlanner?: MetadataPlanner | undefined;
  /** Called once when the service cannot go on; the node should stop. */
  readonly onFailure: (error: Error) => void;
}

/** How this node forwards requests to the other nodes of the cluster. */
export interface MetadataPeers {
  /** Random, and new at every start. It tells this node from a copy of it. */
  readonly processId?: string;
  readonly clusterId: string;
  readonly rpc: RpcNetwork;
  /** The address of this node's peer port for the other nodes, `host:port`. */
  readonly address: string;
  /** Returns a value if this node knows that it was removed from the cluster. */
  readonly removal?: () => Removal | undefined;
  /** Whether this node has only the role `broker`, so that it stays a learner. Default: false. */
  readonly onlyBroker?: boolean;
  readonly details?: IntroductionServerOptions['details'];
}
