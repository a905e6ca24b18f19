import { deadLetterTopicOf, journalTopicOf } from '@ottla/base';
import { InvalidOptionError } from '@ottla/client-core';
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

/** A viewer may not read the values of coordination keys, because they include connector configs, which may contain passwords. */
const viewer: Role = {
  topic: ['read', 'describe', 'describeConfigs'],
  group: ['describe', 'describeConfigs'],
  subject: ['read', 'describeConfigs'],
  transactionalId: ['describe'],
  cluster: ['describe', 'describeConfigs'],
  key: ['describe'],
  lock: ['describe'],
  election: ['describe'],
};

/** An operator lacks `alter` on the cluster, with which a user could grant itself everything else. */
const operator: Role = {
  ...viewer,
  topic: operationsOf.topic,
  group: operationsOf.group,
  subject: operationsOf.subject,
  transactionalId: operationsOf.transactionalId,
};

/** The resources of a viewer or an operator for whom none are named. */
const allResources: readonly Target[] = (Object.keys(viewer) as AclResourceType[]).map((resourceType) => ({
  resourceType,
  resourceName: resourceType === 'cluster' ? 'kafka-cluster' : '*',
  pattern: 'literal',
}));

/** For producers and consumers, the operations on topics, groups and transactional ids are those that `kafka-acls` grants. */
const roles: Readonly<Record<'producer' | 'consumer' | 'viewer' | 'operator', Role>> = {
  viewer,
  operator,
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

/** A worker also sets its queue up. A watcher sees counts, jobs and results, and changes nothing. */
const queueRoles: Readonly<Record<'adder' | 'worker' | 'watcher', Role>> = {
  adder: { topic: ['write', 'create'], subject: ['read', 'write'] },
  worker: { topic: ['read', 'create', 'describeConfigs'], group: ['read', ...configs], subject: ['read'] },
  watcher: { topic: ['read'], group: ['describe', 'describeConfigs'], subject: ['read'] },
};

/**
 * Each role's operations on the journal, the topic that stores the steps of a queue's jobs. Sending a signal needs `write` and `read`. A
 * worker needs `delete` to remove the steps of old jobs.
 */
const journalRoles: Readonly<Record<keyof typeof queueRoles, readonly AclOperation[]>> = {
  adder: ['write'],
  worker: ['read', 'write', 'create', 'delete', 'describeConfigs'],
  watcher: ['read'],
};

/** The default transactional ids of `client.transaction`. A worker needs them, because it adds child jobs in a transaction. */
const pooledIds: Target = { resourceType: 'transactionalId', resourceName: 'ottla-tx-', pattern: 'prefixed' };

/**
 * The rights of a role on the queues of these topics. Without a group among the targets, each group has the name of its topic. With
 * `steps`, it throws an `InvalidOptionError` for a prefix or `*`.
 */
function ofQueues(
  role: keyof typeof queueRoles,
  targets: readonly Target[],
  options: { readonly steps?: boolean | undefined } = {},
): (Target & Pick<Acl, 'operation'>)[] {
  const topics = targets.filter(({ resourceType }) => resourceType === 'topic');
  const named = targets.filter(({ resourceType }) => resourceType === 'group');
  const groups = named.length > 0 ? named : topics.map((topic): Target => ({ ...topic, resourceType: 'group' }));
  const rights = [...topics, ...groups, ...topics.flatMap(subjectsOf)].flatMap((target) =>
    (queueRoles[role][target.resourceType] ?? []).map((operation) => ({ ...target, operation })),
  );
  if (role === 'worker')
    rights.push(...groups.map((group) => ({ ...deadLettersOf(group), operation: 'create' as const })));
  if (options.steps !== true) return rights;
  for (const journal of topics.map(journalOf))
    rights.push(...journalRoles[role].map((operation) => ({ ...journal, operation })));
  // Each process checks that the group has the option `steps`, and warns if it cannot.
  if (role === 'adder') rights.push(...groups.map((group) => ({ ...group, operation: 'describeConfigs' as const })));
  if (role === 'worker' && topics.length > 0) rights.push({ ...pooledIds, operation: 'write' });
  return rights;
}

/** The journal of a queue's topic. Rejects a prefix or `*`, which would let a worker write to and delete other topics too. */
function journalOf(topic: Target): Target {
  if (topic.pattern === 'prefixed' || topic.resourceName === '*')
    throw new InvalidOptionError(
      'the roles for steps need the name of each queue, because a prefix or * would also cover topics that are no journals',
    );
  return { ...topic, resourceName: journalTopicOf(topic.resourceName) };
}

/** The default topic for the dead letters of a group. */
function deadLettersOf({ resourceName, pattern }: Target): Target {
  if (resourceName === '*') return { resourceType: 'topic', resourceName: 'dlq.', pattern: 'prefixed' };
  return { resourceType: 'topic', resourceName: deadLetterTopicOf(resourceName), pattern };
}

/** The tables from which tools build ACLs. */
export const aclRights: {
  readonly operationsOf: typeof operationsOf;
  readonly roles: typeof roles;
  readonly subjectsOf: typeof subjectsOf;
  readonly ofQueues: typeof ofQueues;
  readonly allResources: typeof allResources;
} = { operationsOf, allResources, roles, subjectsOf, ofQueues };
