import type { Acl } from '../state/acl.ts';

/** Creates or deletes an ACL. */
export interface AclSet {
  readonly kind: 'aclSet';
  readonly acl: Acl;
  readonly present: boolean;
}
