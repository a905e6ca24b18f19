/**
 * A client that may know both sites of a pair asks for the primary. Any other site refuses such a call before it begins, and a primary ends
 * it when it closes. Calls without the key reach each site, as those of operators must.
 */
import { ErrorCode, RpcError } from '@ottla/base';

/** The metadata key. Its value has no meaning. */
export const primaryOnlyKey = 'ottla-primary-only';

/** The key for a change that may go to a standby, but not during a drill, whose end would discard it. The refusal is the same. */
export const noDrillKey = 'ottla-no-drill';

/** The refusal of a site that is not the primary. It has the same Kafka code as the refusal of `onlyForNode`, but another gRPC status. */
export function notPrimaryRefusal(message: string): RpcError {
  return new RpcError('failedPrecondition', message, { kafkaCode: ErrorCode.REBOOTSTRAP_REQUIRED });
}

export function isNotPrimaryRefusal({ code, kafkaCode }: RpcError): boolean {
  return code === 'failedPrecondition' && kafkaCode === ErrorCode.REBOOTSTRAP_REQUIRED;
}

/**
 * A client with several addresses also states which cluster it expects, with these keys. Any other cluster refuses the call before it
 * begins. The values are encoded with `encodeURI`.
 */
export const expectedClusterKeys = {
  /** The client has not compared its addresses. They are separated by commas, and a paired or empty cluster must advertise each of them. */
  addresses: 'ottla-bootstrap-servers',
  /** The client has found no paired site, so the cluster must never have been paired. The value has no meaning. */
  unpaired: 'ottla-expected-unpaired',
  /** With `pairId` and `primaryOnlyKey`: the cluster must have this id. */
  clusterId: 'ottla-expected-cluster',
  /** The cluster must have this `DescribeClusterResponse.pairId`. */
  pairId: 'ottla-expected-pair',
} as const;

export function otherClusterRefusal(message: string): RpcError {
  return new RpcError('failedPrecondition', message, { kafkaCode: ErrorCode.INCONSISTENT_CLUSTER_ID });
}

export function isOtherClusterRefusal({ code, kafkaCode }: RpcError): boolean {
  return code === 'failedPrecondition' && kafkaCode === ErrorCode.INCONSISTENT_CLUSTER_ID;
}

/** The metadata key for `DescribeClusterResponse.identity` of the cluster that the client has used so far. */
export const clusterIdentityKey = 'ottla-cluster-identity';

/** Another cluster has taken the address. The call has not begun. */
export function changedClusterRefusal(message: string): RpcError {
  return new RpcError('aborted', message, { kafkaCode: ErrorCode.INCONSISTENT_CLUSTER_ID });
}

export function isChangedClusterRefusal({ code, kafkaCode }: RpcError): boolean {
  return code === 'aborted' && kafkaCode === ErrorCode.INCONSISTENT_CLUSTER_ID;
}

/** The metadata key for the secret that both sites of a pair share. */
export const pairSecretKey = 'ottla-pair-secret';

/**
 * The metadata keys of a standby that has data of its primary, and does not reach it. A primary that has restarted empty has lost the
 * secret of the pair, and reads no message of the call.
 */
export const lostPrimaryKeys = {
  /** The cluster id of the standby, encoded with `encodeURI`. */
  standbyId: 'ottla-standby-cluster',
  /** `true` if the primary had one node at the newest point. */
  wasOneNode: 'ottla-primary-was-one-node',
  /** `TakeSitePointResponse.pairProof` of the newest point. */
  proof: 'ottla-pair-proof',
} as const;
