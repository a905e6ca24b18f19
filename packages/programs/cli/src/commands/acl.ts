/** `ottla acl grant, list, revoke, check`. */
import {
  type AccessDecision,
  type AccessQuestion,
  type Acl,
  type AclFilter,
  type Admin,
  aclRights,
} from '@ottla/admin';
import { counted } from '@ottla/base';
import type { Command } from 'commander';
import { revokedCheckedMax } from '../limits.ts';
import { notice, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import {
  type AclFlags,
  checkNames,
  dashed,
  hasOperations,
  queueRoles,
  resourceOptions,
  rightKey,
  rightOptions,
  rightsOf,
  singleRights,
  type Target,
  targetsOf,
} from './acl-flags.ts';
import { type Columns, clientCommand, print, printList, repeated, withAdmin } from './client-options.ts';

export function addAclCommands(program: Command): void {
  const acl = program.command('acl').description('manage user permissions on topics, groups, keys and other resources');
  const sub = (usage: string, description: string): Command => clientCommand(acl, usage).description(description);
  const prefix = ['--prefix', 'treat the resource names as prefixes'] as const;
  rightOptions(
    sub('grant <user>', "allow a user or Group:NAME to perform operations on resources; '*' means all users"),
  )
    .option(...prefix)
    .option('--deny', 'deny the operations instead; a deny rule takes precedence over all allow rules')
    .action(grant);
  resourceOptions(
    sub('list [user]', 'list all ACL rules, or only those that apply to the given user or resources'),
  ).action(list);
  rightOptions(
    sub(
      'revoke <user>',
      "delete a user's rules; if you give no operations, delete all of the user's allow rules on the resources",
    ),
  )
    .option(...prefix)
    .option('--deny', 'delete deny rules instead of allow rules')
    .option('--all', "delete all of the user's rules, including deny rules; use this instead of selecting resources")
    .action(revoke);
  rightOptions(
    sub(
      'check <user>',
      "check a user's permissions and show the deciding rule; exits with code 1 if a permission is missing",
    ),
  )
    .option('--member-of <group>', "a group in the user's token; may be repeated", repeated)
    .action(check);
}

const columns: Columns<Acl> = {
  user: ({ principal }) => userOf(principal),
  permission: ({ permission }) => permission,
  operation: ({ operation }) => dashed(operation),
  resource: resourceText,
  host: ({ host }) => host,
};

async function grant(user: string, flags: AclFlags): Promise<void> {
  checkNames(targetsOf(flags));
  const who = { principal: principalOf(user), permission: permissionOf(flags) };
  // Denying one role must spare the rules that producers and consumers share, because the user may still need them for the other.
  const isSparedByDeny = (acl: Pick<Acl, 'operation' | 'resourceType'>): boolean =>
    flags.deny === true &&
    (flags.viewer ?? flags.operator) !== true &&
    isSharedByProducerAndConsumer(acl) &&
    flags.operation?.includes(acl.operation) !== true;
  const rights = rightsOf(flags).filter((right) => !isSparedByDeny(right));
  const acls = rights.flatMap((right) => (flags.host ?? ['*']).map((host): Acl => ({ ...who, ...right, host })));
  const { reason } = await withAdmin(flags, async (admin) => {
    await admin.acls.create(acls);
    const question = {
      principal: who.principal,
      operation: 'describe',
      resourceType: 'cluster',
      resourceName: 'kafka-cluster',
    } as const;
    // The caller may have just denied itself this call.
    return admin.acls.check(question).catch(() => ({ reason: undefined }));
  });
  print(flags, acls, columns);
  if (reason === 'notEnforced')
    notice('the node does not enforce ACLs yet; set super.users on all nodes to turn them on');
  if (/^group:/i.test(user) && who.principal.startsWith('User:'))
    notice(`${user} counts as a user; write Group:NAME for a group`);
  if (reason === 'superUser') notice(`${user} is a super user, to whom no ACL applies`);
  if (flags.consumer === true && flags.group === undefined && flags.deny !== true)
    notice('a consumer that joins a group also needs --consumer --group <id>');
}

async function list(user: string | undefined, flags: AclFlags): Promise<void> {
  const who = user === undefined ? {} : { principal: principalOf(user) };
  const targets = targetsOf(flags);
  const filters: AclFilter[] =
    targets.length === 0 ? [who] : targets.map((target) => ({ ...who, ...target, pattern: 'match' }));
  const found = await withAdmin(flags, (admin) => Promise.all(filters.map((filter) => admin.acls.list(filter))));
  const acls = [...new Map(found.flat().map((acl) => [JSON.stringify(acl), acl])).values()];
  const whenEmpty = user === undefined && targets.length === 0 ? 'there are no ACLs' : 'there are no such ACLs';
  printList(flags, acls, whenEmpty, columns);
}

async function revoke(user: string, flags: AclFlags & { readonly all?: boolean }): Promise<void> {
  const principal = principalOf(user);
  const isWhole = flags.all === true;
  if (isWhole && (targetsOf(flags).length > 0 || hasOperations(flags) || (flags.host ?? flags.deny) !== undefined))
    throw new UsageError('--all deletes all rules of the user; leave it out to select some');
  const filters = isWhole ? [{ principal }] : filtersOf(principal, flags);
  await withAdmin(flags, async (admin) => {
    const deleted = await admin.acls.delete(
      await withoutRulesOfOtherRole(admin, await withoutKeptRoles(admin, filters, flags), flags),
    );
    if (deleted.length === 0)
      throw new Error(
        `${user} has no such rule; "ottla acl list" shows the rules, and --prefix selects those for prefixes`,
      );
    if (flags.json !== true) printLines(`deleted ${counted(deleted.length, 'rule')}`);
    print(flags, deleted, columns);
    if (flags.deny !== true) await noteRemaining(admin, deleted);
  });
}

function filtersOf(principal: string, flags: AclFlags): readonly AclFilter[] {
  const selected: readonly Target[] = hasOperations(flags) ? rightsOf(flags) : targetsOf(flags);
  if (selected.length === 0) throw new UsageError('name a resource, for example with --topic, or add --all');
  const filters = selected.map((one) => ({ principal, permission: permissionOf(flags), ...one }));
  return flags.host?.flatMap((host) => filters.map((filter) => ({ ...filter, host }))) ?? filters;
}

/** Producers and consumers share some rules. These stay while the user keeps the other role on a topic. */
async function withoutRulesOfOtherRole(
  admin: Admin,
  filters: readonly AclFilter[],
  flags: AclFlags,
): Promise<readonly AclFilter[]> {
  if (flags.producer === flags.consumer || flags.operation !== undefined || flags.deny === true) return filters;
  const operation = flags.producer === true ? 'read' : 'write';
  const ofTopics = filters.filter((one) => one.resourceType === 'topic' && one.operation === 'describe');
  const kept = (await Promise.all(ofTopics.map((one) => admin.acls.list({ ...one, operation })))).flat();
  const names = new Set(kept.flatMap(({ resourceName: name }) => [name, `${name}-key`, `${name}-value`]));
  return filters.filter((one) => !isSharedByProducerAndConsumer(one) || !names.has(one.resourceName ?? ''));
}

/** The roles of a queue share some rules too. Leaves out the rules of each other role that the user holds completely. */
async function withoutKeptRoles(
  admin: Admin,
  filters: readonly AclFilter[],
  flags: AclFlags,
): Promise<readonly AclFilter[]> {
  const others = queueRoles.filter((role) => flags[role] !== true);
  const principal = filters[0]?.principal;
  if (others.length === queueRoles.length || principal === undefined || flags.operation !== undefined) return filters;
  const held = new Set((await admin.acls.list({ principal, permission: permissionOf(flags) })).map(rightKey));
  const kept = others
    .flatMap((role) => [false, flags.steps].map((steps) => aclRights.ofQueues(role, targetsOf(flags), { steps })))
    .map((rights) => rights.map(rightKey))
    .filter((keys) => keys.every((key) => held.has(key)))
    .flat();
  return filters.filter((one) => !kept.includes(rightKey(one)));
}

function isSharedByProducerAndConsumer({ resourceType, operation }: AclFilter): boolean {
  return resourceType === 'topic' ? operation === 'describe' : resourceType === 'subject' && operation === 'read';
}

/** Tells the operator if a right that was just revoked is still there for another reason. */
async function noteRemaining(admin: Admin, deleted: readonly Acl[]): Promise<void> {
  for (const { principal, permission, operation, resourceType, resourceName, host } of deleted.slice(
    0,
    revokedCheckedMax,
  )) {
    if (permission === 'deny' || operation === 'all' || operation === 'describe') continue;
    const question = { principal, operation, resourceType, resourceName, ...(host === '*' ? {} : { host }) };
    // The caller may have just revoked its own right to this call.
    const decision = await admin.acls.check(question).catch(() => undefined);
    if (decision?.allowed !== true) continue;
    notice(`${userOf(principal)} still has ${dashed(operation)} on ${resourceText(question)}: ${reasonText(decision)}`);
    return;
  }
}

async function check(user: string, flags: AclFlags & { readonly memberOf?: readonly string[] }): Promise<void> {
  // Only clients with serializers need the subjects of a role.
  const rights = rightsOf(flags).filter(
    (one) => one.resourceType !== 'subject' || flags.subject?.includes(one.resourceName) === true,
  );
  const origins = flags.host?.map((host) => ({ host })) ?? [{}];
  const who = { principal: principalOf(user), ...(flags.memberOf && { groups: flags.memberOf }) };
  const questions = rights
    .flatMap(singleRights)
    .flatMap(({ operation, resourceType, resourceName }) =>
      origins.map((origin) => ({ ...who, operation, resourceType, resourceName, ...origin }) as AccessQuestion),
    );
  const results = await withAdmin(flags, (admin) =>
    Promise.all(questions.map(async (question) => ({ ...question, ...(await admin.acls.check(question)) }))),
  );
  print(flags, results, {
    result: ({ allowed }) => (allowed ? 'allowed' : 'denied'),
    operation: ({ operation }) => dashed(operation),
    resource: (result) => resourceText(result) + (result.host === undefined ? '' : ` from ${result.host}`),
    because: reasonText,
  });
  if (results.some(({ allowed }) => !allowed)) process.exitCode = 1;
}

function reasonText({ allowed, reason, acl }: AccessDecision): string {
  if (acl !== undefined) {
    const from = acl.host === '*' ? '' : ` from ${acl.host}`;
    return `rule: ${acl.permission} ${acl.principal} ${dashed(acl.operation)} on ${resourceText(acl)}${from}`;
  }
  if (reason === 'superUser') return 'the user is in super.users';
  if (reason === 'notEnforced') return 'the node does not enforce ACLs, because super.users is not set';
  return allowed ? 'the resource has no rules, and allow.everyone.if.no.acl.found is true' : 'no rule allows it';
}

function resourceText({ resourceType, resourceName, pattern }: Omit<Target, 'pattern'> & Partial<Target>): string {
  if (resourceType === 'cluster') return 'cluster';
  return `${dashed(resourceType)} ${pattern === 'prefixed' ? 'prefix ' : ''}${resourceName}`;
}

function principalOf(user: string): string {
  if (userOf(user) === '') throw new UsageError("the user is empty; '*' means all users");
  return /^(User|Group):/.test(user) ? user : `User:${user}`;
}

function userOf(principal: string): string {
  return principal.replace(/^User:(?!Group:)/, '');
}

function permissionOf({ deny }: AclFlags): Acl['permission'] {
  return deny === true ? 'deny' : 'allow';
}
