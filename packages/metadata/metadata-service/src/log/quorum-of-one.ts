import type { Platform } from '@ottla/base';
import { membershipOf, type NodeId, type RaftLimits } from '@ottla/raft-core';
import { noPeers } from '@ottla/raft-node';
import { QuorumLog } from './quorum-log.ts';
import type { StoredMetadataOptions } from './stored-metadata.ts';

export interface QuorumOfOneOptions extends StoredMetadataOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'randomness' | 'logger'>;
  /** The node has been running before, so an empty log must be refused. */
  readonly expectExisting: boolean;
  /** Records outside of the store that it is bootstrapped, so that later starts have `expectExisting`. */
  readonly remember?: () => Promise<void>;
  readonly limits?: Partial<RaftLimits>;
}

/** The log of a single-node cluster, without a connection to other nodes. */
export function quorumOfOne(options: QuorumOfOneOptions): QuorumLog {
  const { platform, stores, path, crc32c, clusterId, expectExisting, remember, limits } = options;
  const nodeId = options.nodeId as NodeId;
  return new QuorumLog({
    platform,
    storage: { stores, path, crc32c, owner: { clusterId, nodeId }, expectExisting },
    initialVoters: membershipOf({ voters: [nodeId], learners: [] }),
    transport: noPeers,
    ...(remember === undefined ? {} : { remember }),
    ...(limits === undefined ? {} : { raft: { limits } }),
  });
}
