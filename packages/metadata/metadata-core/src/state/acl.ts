/** The resource types of ACLs, with Kafka's numbers. Numbers from 100 on are Ottla's own. */
export const AclResourceType = {
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
  /** Keys of the coordination tree. */
  key: 100,
  election: 101,
  lock: 102,
  /** Subjects of the schema registry. */
  subject: 103,
} as const;
export type AclResourceType = (typeof AclResourceType)[keyof typeof AclResourceType];

/** Whether Kafka's clients know this resource type. */
export function isKafkaResourceType(type: number): boolean {
  return type < AclResourceType.key;
}

/** The operations of ACLs, with Kafka's numbers. `all` includes every operation. */
export const AclOperation = {
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const;
export type AclOperation = (typeof AclOperation)[keyof typeof AclOperation];

/**
 * `literal`: the rule applies to the resource of this name (`*`: to every resource). `prefixed`: to all names with this
 * prefix. Kafka's numbers.
 */
export const AclPattern = { literal: 3, prefixed: 4 } as const;
export type AclPattern = (typeof AclPattern)[keyof typeof AclPattern];

/** The permission types, with Kafka's numbers. */
export const AclPermission = { deny: 2, allow: 3 } as const;
export type AclPermission = (typeof AclPermission)[keyof typeof AclPermission];

/** One rule: allows or denies a principal an operation on a resource, from a host. */
export interface Acl {
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
  readonly pattern: AclPattern;
  /** `User:name`, `Group:name`, or `User:*` for all users. */
  readonly principal: string;
  /** An address, or `*` for any. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly permission: AclPermission;
}

/** The resource name or host that matches all. */
export const wildcard = '*';
/** The principal that matches all users. */
export const anyPrincipal = 'User:*';

/** The key of an ACL in the image. Equal ACLs have equal keys. ACLs of one resource are adjacent in the key order. */
export function aclKey(acl: Acl): string {
  const { resourceType, pattern, resourceName, principal, host, operation, permission } = acl;
  return JSON.stringify([resourceType, pattern, resourceName, principal, host, operation, permission]);
}
