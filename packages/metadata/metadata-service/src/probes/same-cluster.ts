/** Tells clusters apart, also if they have the same cluster id. Pure. */

export interface ClusterIds {
  readonly clusterId: string;
  /** Missing below feature level 13, and on a node that has not received it yet. */
  readonly bootstrapId?: string | undefined;
}

/** A missing id proves nothing: the node may have been down while the cluster got it. */
export function isOtherBootstrap(one: Omit<ClusterIds, 'clusterId'>, other: Omit<ClusterIds, 'clusterId'>): boolean {
  return one.bootstrapId !== undefined && other.bootstrapId !== undefined && one.bootstrapId !== other.bootstrapId;
}

export function isSameCluster(one: ClusterIds, other: ClusterIds): boolean {
  return one.clusterId === other.clusterId && !isOtherBootstrap(one, other);
}
