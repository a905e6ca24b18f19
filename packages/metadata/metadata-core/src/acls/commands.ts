import type { ProtocolOutcome } from '@ottla/base';
import type { Acl } from '../state/acl.ts';

/** An ACL of a request. Its numbers may be unknown to this version. */
export interface NamedAcl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly pattern: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permission: number;
}

/** Adds ACLs, each independently. An ACL that already exists is a success. */
export interface CreateAcls {
  readonly kind: 'createAcls';
  readonly acls: readonly NamedAcl[];
}

/** In the order of the command. */
export interface CreateAclsReply {
  readonly acls: readonly { readonly outcome: ProtocolOutcome }[];
}

/** Deletes all ACLs that match at least one of the filters. */
export interface DeleteAcls {
  readonly kind: 'deleteAcls';
  readonly filters: readonly AclFilter[];
}

/** In the order of the command. An ACL is listed under the first filter that matches it. */
export interface DeleteAclsReply {
  readonly filters: readonly { readonly outcome: ProtocolOutcome; readonly deleted: readonly Acl[] }[];
}

/** The conditions that an ACL must match, all of them. Undefined matches every value. */
export interface AclFilter {
  /** `kafka`: every type that Kafka's clients know. */
  readonly resourceType: number | 'kafka' | undefined;
  readonly resourceName: string | undefined;
  /** `match`: every ACL that applies to the resource of that name, by its name, by `*` or by a prefix. */
  readonly pattern: number | 'match' | undefined;
  readonly principal: string | undefined;
  readonly host: string | undefined;
  readonly operation: number | undefined;
  readonly permission: number | undefined;
}
