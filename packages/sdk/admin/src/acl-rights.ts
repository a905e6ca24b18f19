import type { Acl, AclOperation, AclResourceType } from './acl-types.ts';

type Target = Pick<Acl, 'resourceType' | 'resourceName' | 'pattern'>;

const configs = ['describeConfigs', 'alterConfigs'] as const;

/** The operations that have an effect on each type of resource. */
const operationsOf: Readonly<Record<AclResourceType, readonly AclOperation[]>> = {
  topic: ['read', 'write', 'create', 'delete', 'alter', 'describe', ...configs],
  group: ['read', 'delete', 'describe', ...configs],
  transactionalId: ['write', 'describe'],
  cluster: ['create', 'delete', 'alter', 'describe', ...configs, 'clusterAction', 'idempotentWrite'],
  key: ['read', 'write', 'delete', 'describe'],
  lock: ['write', 'describe'],
  election: ['write', 'describe'],
  subject: ['read', 'write', 'delete', 'describe', ...configs],
  delegationToken: [],
  user: [],
};

type Role = Readonly<Partial<Record<AclResourceType, readonly AclOperation[]>>>;

/** The operations on topics, groups and transactional ids are those that `kafka-acls` grants. */
const roles: Readonly<Record<'producer' | 'consumer', Role>> = {
  producer: {
    topic: ['write', 'describe', 'create'],
    transactionalId: ['write', 'describe'],
    subject: ['read', 'write'],
  },
  consumer: { topic: ['read', 'describe'], group: ['read'], subject: ['read'] },
};

/** The subjects under which serializers register the schemas of a topic. */
function subjectsOf({ resourceType, resourceName, pattern }: Target): readonly Target[] {
  if (resourceType !== 'topic') return [];
  const suffixes = pattern === 'prefixed' || resourceName === '*' ? [''] : ['-key', '-value'];
  return suffixes.map((suffix) => ({ resourceType: 'subject', resourceName: resourceName + suffix, pattern }));
}

/** The tables from which tools build ACLs. */
export const aclRights: {
  readonly operationsOf: typeof operationsOf;
  readonly roles: typeof roles;
  readonly subjectsOf: typeof subjectsOf;
} = { operationsOf, roles, subjectsOf };
