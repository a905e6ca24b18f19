/** Reads ACLs and quotas. Their keys follow the flags of `ottla acl` and `ottla quota`. */
import { type Acl, type AclOperation, type AclResourceType, aclRights } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import { aclTextCharsMax, knownQuotas, quotaNameCharsMax, quotaValueProblem } from '@ottla/metadata-core';
import type { WantedAcl, WantedQuota } from '../model.ts';
import type { Field } from './field.ts';

type Target = Pick<Acl, 'resourceType' | 'resourceName' | 'pattern'>;
type Right = Target & Pick<Acl, 'operation'>;

const resourceTypes = Object.keys(aclRights.operationsOf) as AclResourceType[];
const operations: readonly AclOperation[] = [
  'all',
  ...new Set(Object.values(aclRights.operationsOf).flat()),
  'createTokens',
  'describeTokens',
  'twoPhaseCommit',
];

/** One entry stands for each combination of its principals, hosts, resources and operations. */
export function readAcls(field: Field, isAddress: (host: string) => boolean): WantedAcl[] {
  const fields = field.fields('an ACL', [
    'principal',
    'role',
    'steps',
    'operations',
    'prefix',
    'deny',
    'host',
    ...resourceTypes,
  ]);
  const pattern = fields.prefix?.flag() === true ? 'prefixed' : 'literal';
  const permission = fields.deny?.flag() === true ? 'deny' : 'allow';
  const defaultsToAll =
    [fields.operations, fields.prefix, ...resourceTypes.map((type) => fields[type])].every(
      (one) => one === undefined,
    ) && fields.role?.oneOrMore().every((role) => ['viewer', 'operator'].includes(role.text())) === true;
  const targets = defaultsToAll
    ? aclRights.allResources
    : resourceTypes.flatMap((type) => readTargets(type, fields[type], pattern));
  if (fields.principal === undefined) field.refuse('an ACL needs a principal, which is the name of a user');
  if (targets.length === 0) field.refuse('an ACL needs a resource, such as "topic: orders" or "cluster: true"');
  if ((fields.role ?? fields.operations) === undefined) field.refuse('an ACL needs "operations" or a "role"');
  const named = fields.operations?.oneOrMore().flatMap((item) => item.word(operations) ?? []) ?? [];
  const steps = fields.steps?.flag() === true;
  if (steps && fields.role?.oneOrMore().some((role) => isQueueRole(role.text())) !== true)
    fields.steps?.refuse('"steps" extends the roles of a queue; add the role adder, worker or watcher');
  const rights = [
    ...targets.flatMap((target) => rightsOn(target, named)),
    ...(fields.role?.oneOrMore().flatMap((role) => rightsOfRole(role, targets, steps)) ?? []),
  ];
  const unused = targets.find(({ resourceType }) => !rights.some((right) => right.resourceType === resourceType));
  if (unused !== undefined)
    fields.role?.refuse(`this role has no rights on a ${unused.resourceType}; give that an entry with "operations"`);
  const hosts = fields.host?.oneOrMore().map((item) => item.text(aclTextCharsMax)) ?? ['*'];
  const principals = fields.principal?.oneOrMore().map(readPrincipal) ?? [];
  return principals
    .flatMap((principal) =>
      hosts.flatMap((host) => rights.map((right): Acl => ({ principal, permission, host, ...right }))),
    )
    .map((acl) => ({ line: field.line, acl, flaw: flawOf(acl, isAddress) }));
}

function readPrincipal(field: Field): string {
  const text = field.text();
  const principal = /^(User|Group):/.test(text) ? text : `User:${text}`;
  if (['User:', 'Group:', 'Group:*'].includes(text) || /^(user|USER|group):/.test(text))
    field.refuse(`"${text}" is no principal; write NAME, User:NAME or Group:NAME`);
  if (principal.length > aclTextCharsMax) field.refuse(`a principal has at most ${aclTextCharsMax} characters`);
  return principal;
}

function readTargets(resourceType: AclResourceType, field: Field | undefined, pattern: Acl['pattern']): Target[] {
  if (field === undefined) return [];
  if (resourceType === 'cluster') return field.flag() ? [{ resourceType, resourceName: 'kafka-cluster', pattern }] : [];
  return field.oneOrMore().map((item) => ({ resourceType, resourceName: item.text(aclTextCharsMax), pattern }));
}

function isQueueRole(role: string): role is 'adder' | 'worker' | 'watcher' {
  return role === 'adder' || role === 'worker' || role === 'watcher';
}

function rightsOfRole(field: Field, targets: readonly Target[], steps: boolean): Right[] {
  const role = field.word(['producer', 'consumer', 'adder', 'worker', 'watcher', 'viewer', 'operator']);
  if (role === undefined) return [];
  if (isQueueRole(role)) {
    try {
      return aclRights.ofQueues(role, targets, { steps });
    } catch (error) {
      field.refuse(messageOf(error));
      return aclRights.ofQueues(role, targets);
    }
  }
  return [...targets, ...targets.flatMap(aclRights.subjectsOf)].flatMap((target) =>
    rightsOn(target, aclRights.roles[role][target.resourceType] ?? []),
  );
}

function rightsOn(target: Target, granted: readonly AclOperation[]): Right[] {
  return granted.map((operation) => ({ ...target, operation }));
}

function flawOf(
  { resourceType, resourceName: name, pattern, operation, host }: Acl,
  isAddress: (host: string) => boolean,
): string | undefined {
  const possible = ['all', ...aclRights.operationsOf[resourceType]];
  if (!possible.includes(operation))
    return `${operation} has no effect on a ${resourceType}; use ${possible.join(', ')}`;
  if (host !== '*' && !isAddress(host)) return `host "${host}" must be one IP address; names and ranges never match`;
  if (name === '*' && pattern === 'literal') return undefined;
  if (name.endsWith('*'))
    return `"${name}" is no pattern; write the beginning of the names and "prefix: true", or "*" alone for all`;
  if (resourceType === 'topic' && !/^[\w.-]+$/.test(name))
    return `no topic can be named "${name}"; write several as [a, b]`;
  if (resourceType !== 'key') return undefined;
  if (!name.startsWith('/')) return `paths of keys begin with a slash; use "/${name}"`;
  return name.endsWith('/') && pattern === 'literal' ? `add "prefix: true" for all keys below ${name}` : undefined;
}

export function readQuota(field: Field): WantedQuota {
  const { user, userDefault, client, clientDefault, ...limits } = field.fields('a quota', [
    'user',
    'userDefault',
    'client',
    'clientDefault',
    ...knownQuotas,
  ]);
  const userName = readEntityName(user, userDefault);
  const clientId = readEntityName(client, clientDefault);
  if (userName === undefined && clientId === undefined)
    field.refuse('a quota needs user, userDefault, client or clientDefault');
  if (Object.keys(limits).length === 0) field.refuse(`a quota needs one of ${knownQuotas.join(', ')}`);
  return {
    line: field.line,
    entity: { ...(userName !== undefined && { user: userName }), ...(clientId !== undefined && { clientId }) },
    limits: Object.fromEntries(Object.values(limits).map((limit) => [limit.name, readLimit(limit)])),
  };
}

function readEntityName(name: Field | undefined, isDefault: Field | undefined): string | null | undefined {
  if (isDefault?.flag() !== true) return name?.text(quotaNameCharsMax);
  name?.refuse(`a quota has either ${name.name} or ${isDefault.name}`);
  return null;
}

function readLimit(field: Field): string | null {
  if (field.isNull) return null;
  const value = field.name.endsWith('_byte_rate') ? field.amount('size') : Number(field.text());
  if (!(value > 0)) field.refuse(`${field.name} must be a number above 0, or null to remove the limit`);
  field.refuse(quotaValueProblem(field.name, value));
  return String(value);
}
