/** Plans the creation and deletion of ACLs. */
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import { aclFiltersPerCommandMax, aclsMax, aclTextCharsMax, itemsPerCommandMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import { type Acl, AclOperation, AclPattern, AclPermission, AclResourceType, aclKey } from '../state/acl.ts';
import { weighAcl } from '../state/weights.ts';
import type { CreateAcls, CreateAclsReply, DeleteAcls, DeleteAclsReply, NamedAcl } from './commands.ts';
import { findAcls } from './filter.ts';

/** Accepts or refuses each ACL separately. One that exists already succeeds without a record. */
export function planCreateAcls(image: MetadataImage, command: CreateAcls, context: PlanContext): Plan<CreateAclsReply> {
  const records = new Map<string, RecordOf<'aclSet'>>();
  const featureLevelRefusal = levelProblem(image, 'accessControl');
  const budget = new HeapBudget(image, context);
  const acls = command.acls.map((named, index) => {
    // An earlier version would ignore a rule that denies something to a group.
    const groupLevelRefusal = named.principal.startsWith('Group:') ? levelProblem(image, 'groupAcls') : undefined;
    const problem =
      featureLevelRefusal ?? aclProblem(named) ?? groupLevelRefusal ?? limitProblem(image, records.size, index);
    if (problem !== undefined) return { outcome: problem };
    const acl = named as Acl;
    const key = aclKey(acl);
    if (image.acls.has(key) || records.has(key)) return { outcome: success };
    const heapRefusal = budget.take('ACLs', weighAcl(key));
    if (heapRefusal === undefined) records.set(key, { kind: 'aclSet', acl: copyOf(acl), present: true });
    return { outcome: heapRefusal ?? success };
  });
  return { records: [...records.values()], reply: { acls } };
}

/** Deletes the ACLs that match the filters. One that matches several is reported only for the first. */
export function planDeleteAcls(image: MetadataImage, command: DeleteAcls): Plan<DeleteAclsReply> {
  const records = new Map<string, RecordOf<'aclSet'>>();
  const filters = command.filters.map((filter, index) => {
    if (index >= aclFiltersPerCommandMax) return { outcome: tooManyFilters, deleted: [] };
    const deleted = findAcls(image, filter).filter((acl) => !records.has(aclKey(acl)));
    for (const acl of deleted) records.set(aclKey(acl), { kind: 'aclSet', acl, present: false });
    return { outcome: success, deleted };
  });
  return { records: [...records.values()], reply: { filters } };
}

const tooMany: ProtocolOutcome = outcome(
  ErrorCode.POLICY_VIOLATION,
  `One request makes at most ${itemsPerCommandMax} ACLs; send the rest in another one.`,
);

const tooManyFilters: ProtocolOutcome = outcome(
  ErrorCode.POLICY_VIOLATION,
  `One request has at most ${aclFiltersPerCommandMax} filters; send the rest in another one.`,
);

function limitProblem(image: MetadataImage, added: number, index: number): ProtocolOutcome | undefined {
  if (index >= itemsPerCommandMax) return tooMany;
  if (image.acls.size + added < aclsMax) return undefined;
  return outcome(
    ErrorCode.POLICY_VIOLATION,
    `The cluster has ${image.acls.size + added} ACLs, which is the maximum; delete some, or replace several by one with a prefix.`,
  );
}

/** The reason why no cluster can have this ACL, or undefined. */
export function aclProblem(acl: NamedAcl): ProtocolOutcome | undefined {
  const sentence = numberProblem(acl) ?? textProblem(acl);
  return sentence === undefined ? undefined : outcome(ErrorCode.INVALID_REQUEST, sentence);
}

function numberProblem({ resourceType, pattern, operation, permission }: NamedAcl): string | undefined {
  const isValueOf = (table: Readonly<Record<string, number>>, value: number): boolean =>
    Object.values(table).includes(value);
  if (!isValueOf(AclResourceType, resourceType)) return `There are no ACLs for resources of type ${resourceType}.`;
  if (!isValueOf(AclPattern, pattern)) return `An ACL is literal (3) or prefixed (4); ${pattern} is neither.`;
  if (!isValueOf(AclOperation, operation)) return `An ACL cannot be about operation ${operation}.`;
  if (!isValueOf(AclPermission, permission)) return `An ACL denies (2) or allows (3); ${permission} is neither.`;
  return undefined;
}

function textProblem({ resourceName, principal, host, resourceType }: NamedAcl): string | undefined {
  const texts = { 'resource name': resourceName, principal, host };
  for (const [what, text] of Object.entries(texts)) {
    if (text === '') return `The ${what} of an ACL is empty; * means all.`;
    if (text.length > aclTextCharsMax) return `The ${what} of an ACL has at most ${aclTextCharsMax} characters.`;
  }
  if (!/^(User|Group):./s.test(principal) || principal === 'Group:*')
    return `"${principal.slice(0, 100)}" is no principal; write User:name, Group:name, or User:* for all users.`;
  if (resourceType === AclResourceType.cluster && resourceName !== clusterName)
    return `The cluster is named ${clusterName}, not "${resourceName.slice(0, 100)}".`;
  return undefined;
}

/** Kafka's name of the only resource of type cluster. */
const clusterName = 'kafka-cluster';

function copyOf({ resourceType, resourceName, pattern, principal, host, operation, permission }: Acl): Acl {
  return { resourceType, resourceName, pattern, principal, host, operation, permission };
}
