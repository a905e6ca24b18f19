/** The types of `admin.acls`. */

/** `key`, `election` and `lock` belong to coordination, and `subject` to the schema registry. */
export type AclResourceType =
  | 'topic'
  | 'group'
  | 'cluster'
  | 'transactionalId'
  | 'delegationToken'
  | 'user'
  | 'key'
  | 'election'
  | 'lock'
  | 'subject';

/** `read`, `write`, `delete` and `alter` include `describe`. `alterConfigs` includes `describeConfigs`. */
export type AclOperation =
  | 'all'
  | 'read'
  | 'write'
  | 'create'
  | 'delete'
  | 'alter'
  | 'describe'
  | 'clusterAction'
  | 'describeConfigs'
  | 'alterConfigs'
  | 'idempotentWrite'
  | 'createTokens'
  | 'describeTokens'
  | 'twoPhaseCommit';

/** A rule that allows or denies a user an operation. A deny rule takes precedence. */
export interface Acl {
  /** `User:alice`, `Group:ops`, or `User:*` for all users. */
  readonly principal: string;
  readonly permission: 'allow' | 'deny';
  readonly operation: AclOperation;
  readonly resourceType: AclResourceType;
  /** `*` as a literal name means all resources of the type. The cluster is named `kafka-cluster`. */
  readonly resourceName: string;
  readonly pattern: 'literal' | 'prefixed';
  /** The IP address of the client, or `*`. */
  readonly host: string;
}

/** An ACL to create. The defaults are `allow`, `literal` and every host. `User:` may be omitted. */
export type NewAcl = Partial<Acl> & Pick<Acl, 'principal' | 'operation' | 'resourceType' | 'resourceName'>;

/** Selects the ACLs that have all given values. */
export interface AclFilter extends Partial<Omit<Acl, 'pattern'>> {
  /** `match`: every ACL that applies to the resource of this name. */
  readonly pattern?: Acl['pattern'] | 'match';
}

/** A user's request, whose access you want to check. */
export interface AccessQuestion extends Pick<Acl, 'principal' | 'resourceType' | 'resourceName'> {
  readonly operation: Exclude<AclOperation, 'all'>;
  /** The client's IP address. Default: an address that appears in no ACL. */
  readonly host?: string;
  /** The groups in the user's token, such as `sso:ops`. The cluster stores no memberships. Default: none. */
  readonly groups?: readonly string[];
}

/** The decision of a node. */
export interface AccessDecision {
  readonly allowed: boolean;
  /**
   * `noMatch`: the resource has ACLs, but none for this request. `noAcls`: it has none, so
   * `allow.everyone.if.no.acl.found` decides. `notEnforced`: the node allows everything.
   */
  readonly reason: 'acl' | 'noMatch' | 'noAcls' | 'superUser' | 'notEnforced';
  /** The rule that decides, if the reason is `acl`. */
  readonly acl: Acl | undefined;
}
