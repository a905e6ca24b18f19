/** The flags of `ottla acl` that select resources and operations, and the rights that they stand for. */
import { isIP } from 'node:net';
import { type Acl, type AclFilter, type AclOperation, type AclResourceType, aclRights } from '@ottla/admin';
import { spellingAdvice } from '@ottla/base';
import { type Command, InvalidArgumentError } from 'commander';
import { UsageError } from '../usage-error.ts';
import type { ClientFlags } from './client-options.ts';

const namedTypes = ['topic', 'group', 'transactionalId', 'key', 'lock', 'election', 'subject'] as const;
const plainRoles = ['producer', 'consumer', 'viewer', 'operator'] as const;
export const queueRoles = ['adder', 'worker', 'watcher'] as const;

type ResourceFlags = { readonly [Type in (typeof namedTypes)[number]]?: readonly string[] };
type RoleFlags = { readonly [Role in (typeof plainRoles | typeof queueRoles)[number]]?: boolean };

export interface AclFlags extends ClientFlags, ResourceFlags, RoleFlags {
  readonly cluster?: boolean;
  readonly prefix?: boolean;
  readonly operation?: readonly AclOperation[];
  readonly steps?: boolean;
  readonly deny?: boolean;
  readonly host?: readonly string[];
}

export type Target = Pick<Acl, 'resourceType' | 'resourceName' | 'pattern'>;
export type Right = Target & Pick<Acl, 'operation'>;

const { operationsOf, roles, subjectsOf } = aclRights;
const operations: readonly AclOperation[] = ['all', ...new Set(Object.values(operationsOf).flat())];

/** Adds the flags that name resources. Each may be repeated. */
export function resourceOptions(command: Command): Command {
  const names = (text: string, before: readonly string[] = []): readonly string[] => {
    if (text === '') throw new InvalidArgumentError("it is empty; '*' means all");
    return [...before, text];
  };
  return command
    .option('--topic <name>', "a topic, or '*' for all topics; each resource flag may be repeated", names)
    .option('--group <id>', 'a consumer group', names)
    .option('--transactional-id <id>', 'a transactional id', names)
    .option('--key <path>', 'a coordination key', names)
    .option('--lock <name>', 'a lock', names)
    .option('--election <name>', 'an election', names)
    .option('--subject <name>', 'a schema registry subject', names)
    .option('--cluster', 'the cluster');
}

/** Adds the flags that name operations and hosts. */
export function rightOptions(command: Command): Command {
  return resourceOptions(command)
    .option(
      '--producer',
      'producer permissions: write to and create the topics, register their schemas, and use the transactional ids',
    )
    .option('--consumer', 'consumer permissions: read the topics and their schemas, and join the groups')
    .option('--viewer', 'permission to view the resources and read their records; all resources if you name none')
    .option('--operator', 'like --viewer, and permission to change and delete topics, groups, queues and schemas')
    .option('--adder', 'permission to add jobs to the queue on --topic')
    .option('--worker', 'permission to set up the queue on --topic, and to run and change its jobs')
    .option('--watcher', 'permission to view the counts, jobs and results of the queue on --topic')
    .option('--steps', 'with --adder, --worker or --watcher: also the permissions for a queue with steps')
    .option('--operation <name>', `comma-separated operations: ${operations.map(dashed).join(', ')}`, operationsFrom)
    .option('--host <address>', 'apply only to clients that connect from this IP address', hostsFrom);
}

/** Accepts `describe-configs`, and the spellings of Kafka: `DescribeConfigs`, `DESCRIBE_CONFIGS`. */
function operationsFrom(text: string, before: readonly AclOperation[] = []): readonly AclOperation[] {
  const named = text.split(',').map((name) => {
    const found = operations.find((one) => one.toLowerCase() === name.toLowerCase().replace(/[\s_-]/g, ''));
    if (found !== undefined) return found;
    const known = operations.map(dashed);
    throw new InvalidArgumentError(`the operations are ${known.join(', ')}. ${spellingAdvice(name, known)}`);
  });
  return [...before, ...named];
}

function hostsFrom(text: string, before: readonly string[] = []): readonly string[] {
  if (text === '*' || isIP(text) !== 0) return [...before, text];
  throw new InvalidArgumentError('it must be one IP address, such as 10.0.0.7; names and ranges never match');
}

export function targetsOf(flags: AclFlags): readonly Target[] {
  const pattern = flags.prefix === true ? 'prefixed' : 'literal';
  const named = namedTypes.flatMap((resourceType) =>
    (flags[resourceType] ?? []).map((resourceName): Target => ({ resourceType, resourceName, pattern })),
  );
  if (flags.cluster !== true) return named;
  return [...named, { resourceType: 'cluster', resourceName: 'kafka-cluster', pattern: 'literal' }];
}

/** Throws for a name that no resource of its type can have, because such a rule would have no effect. */
export function checkNames(targets: readonly Target[]): void {
  for (const { resourceType, resourceName: name, pattern } of targets) {
    if (name === '*' && pattern === 'literal') continue;
    if (name.endsWith('*'))
      throw new UsageError(
        `"${name}" is no pattern; write the beginning of the names and --prefix, or '*' alone for all`,
      );
    if (resourceType === 'key' && !name.startsWith('/'))
      throw new UsageError(`paths of keys begin with a slash; use "/${name}"`);
    if (resourceType === 'key' && name.endsWith('/') && pattern === 'literal')
      throw new UsageError(`no key ends with a slash; add --prefix for all keys below ${name}`);
    if (resourceType === 'topic' && !/^[\w.-]+$/.test(name))
      throw new UsageError(`no topic can be named "${name}"; repeat --topic for several topics`);
  }
}

export function hasOperations(flags: AclFlags): boolean {
  return (
    [...plainRoles, ...queueRoles].some((role) => flags[role] === true) ||
    (flags.operation ?? flags.steps) !== undefined
  );
}

/** `--viewer --producer` without a topic must not allow writing to all topics. */
function defaultsToAll(flags: AclFlags): boolean {
  return hasOperations(flags) && !hasOperations({ ...flags, viewer: false, operator: false }) && flags.prefix !== true;
}

/** The rights of the flags, each once. Throws if a resource or an operation would be left out. */
export function rightsOf(flags: AclFlags): readonly Right[] {
  const given = targetsOf(flags);
  const targets = given.length === 0 && defaultsToAll(flags) ? aclRights.allResources : given;
  if (targets.length === 0) throw new UsageError('name a resource, for example with --topic, --group or --cluster');
  if (!hasOperations(flags))
    throw new UsageError('choose the rights: --producer, --consumer, --viewer, --operator or --operation');
  if (flags.steps === true && !queueRoles.some((role) => flags[role] === true))
    throw new UsageError('--steps extends the roles of a queue; add --adder, --worker or --watcher');
  const chosen = plainRoles.filter((role) => flags[role] === true).map((role) => roles[role]);
  const ofRoles = (type: AclResourceType): readonly AclOperation[] => chosen.flatMap((role) => role[type] ?? []);
  const ofQueues = queueRoles.flatMap((role) => (flags[role] === true ? aclRights.ofQueues(role, targets, flags) : []));
  const rights = targets.flatMap((target) => {
    const possible = operationsOf[target.resourceType];
    const named = (flags.operation ?? []).filter((one) => one === 'all' || possible.includes(one));
    const all = [...new Set([...ofRoles(target.resourceType), ...named])];
    if (all.length > 0 || ofQueues.some(({ resourceType }) => resourceType === target.resourceType))
      return all.map((operation) => ({ ...target, operation }));
    throw new UsageError(
      `--${dashed(target.resourceType)} needs --operation with one of ${possible.map(dashed).join(', ')}`,
    );
  });
  const unused = flags.operation?.find((named) => !rights.some(({ operation }) => operation === named));
  if (unused !== undefined) throw new UsageError(`the operation ${dashed(unused)} has no effect on these resources`);
  const ofSchemas = [...new Set(ofRoles('subject'))];
  const granted = [
    ...rights,
    ...ofQueues,
    ...targets.flatMap(subjectsOf).flatMap((subject) => ofSchemas.map((operation) => ({ ...subject, operation }))),
  ];
  return [...new Map(granted.map((right) => [rightKey(right), right])).values()];
}

/** Equal for equal rights. */
export function rightKey({ resourceType, pattern, operation, resourceName }: AclFilter): string {
  return [resourceType, pattern, operation, resourceName].join();
}

/** The single operations that `all` stands for. */
export function singleRights(right: Right): readonly Right[] {
  if (right.operation !== 'all') return [right];
  return operationsOf[right.resourceType].map((operation) => ({ ...right, operation }));
}

/** `describeConfigs` as it is typed: `describe-configs`. */
export function dashed(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}
