import type { ClusterProtections } from '../features/cluster.ts';
import type { Acl } from '../state/acl.ts';

/** Creates or deletes an ACL. */
export interface AclSet {
  readonly kind: 'aclSet';
  readonly acl: Acl;
  readonly present: boolean;
}

/** Replaces the protections that the cluster remembers. */
export interface ProtectionsSet {
  readonly kind: 'protectionsSet';
  readonly protections: ClusterProtections;
}
