/** Identity and metadata level of the cluster, and the command that initialises them. */
import { type TypeOf, text, variant } from '../checks.ts';

/** The id of the cluster and the level of its record format. */
export interface ClusterState {
  /** Empty until the cluster was initialised. */
  readonly clusterId: string;
  /**
   * Random for each bootstrap and each restore. The operator chooses `clusterId`, so a node that has lost its disk can create a second
   * cluster with the same one. Missing below the level `bootstrapIds`.
   */
  readonly bootstrapId?: string;
  /** The feature level of metadata records. */
  readonly metadataLevel: number;
  /** The id of the cluster in which the data began. Set once this one has been a standby, or has been unpaired, and kept from then on. */
  readonly originClusterId?: string;
  /** Set once a credential of the user `admin` was deleted. No node creates this user again. */
  readonly wasFirstUserDeleted?: true;
  /** Set once a node has reported a protection. */
  readonly protections?: ClusterProtections;
  /** Set if a version with the balancer has created the cluster. */
  readonly balancesByDefault?: true;
  /** Set if a version that replaces dead voters has created the cluster. */
  readonly replacesVotersByDefault?: true;
}

/** Logins, TLS and enforced ACLs, by names such as `kafka.login`. Nodes define the names, which have no comma. */
export interface ClusterProtections {
  /** A node without one of these does not serve. */
  readonly required: readonly string[];
  /** The last report of each node that has any. */
  readonly nodes: readonly { readonly nodeId: number; readonly names: readonly string[] }[];
}

/** The state before the initialisation. */
export const noCluster: ClusterState = Object.freeze({ clusterId: '', metadataLevel: 0 });

/** Gives a new cluster its id. Succeeds again with the same id; another id is refused with INCONSISTENT_CLUSTER_ID. */
export const InitialiseCluster = variant('initialiseCluster', { clusterId: text() });
export type InitialiseCluster = TypeOf<typeof InitialiseCluster>;
