/** Decides which ACLs a mirror creates and deletes, and names the users that cannot log in here. */
import { counted } from '@ottla/base';
import {
  type Acl,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResourceType,
  aclKey,
  aclProblem,
  anyPrincipal,
  type MetadataImage,
  type MirrorState,
  wildcard,
} from '@ottla/metadata-core';
import { choiceOf, defaultChoice, isFinished, matching, Note, noted, promotedTopics } from './choice.ts';
import { blocker, type Notice, namesText, remark, warning } from './notices.ts';
import { followedTopics } from './plan-topics.ts';

export interface AclsPlan {
  /** The ACLs of the source that this cluster should have. */
  readonly wanted: readonly Acl[];
  /** Denials come first here and last in `remove`, so that nobody has a right in between that neither state gives. */
  readonly create: readonly Acl[];
  readonly remove: readonly Acl[];
  /** The keys of ACLs that the mirror no longer owns. */
  readonly forget: readonly string[];
  /** The changes of the notes about rights that both clusters had. */
  readonly common: { readonly add: readonly string[]; readonly remove: readonly string[] };
  readonly notices: readonly Notice[];
}

/** Rights on the cluster that are never copied, because they would let the source's administrators and brokers control this cluster. */
const administration: ReadonlySet<number> = new Set([
  AclOperation.all,
  AclOperation.alter,
  AclOperation.alterConfigs,
  AclOperation.clusterAction,
]);

/** These include other operations, or are implied by others: the right to read includes the right to describe. */
const sharedOperations: ReadonlySet<number> = new Set([
  AclOperation.all,
  AclOperation.describe,
  AclOperation.describeConfigs,
]);

/**
 * Plans the ACLs to create and delete, so that no step grants what the source denies. The mirror deletes only ACLs that it has created.
 * `groupPrefixes` has the prefix that each token issuer of this cluster puts before the names of its user groups.
 */
export function planAcls(
  image: MetadataImage,
  mirror: MirrorState,
  listed: readonly Acl[],
  groupPrefixes: readonly string[] = [],
): AclsPlan {
  const source = listed.map((acl) => confirmingRule(image, acl, groupPrefixes) ?? acl);
  const notices: Notice[] = [];
  const promoted = promotedTopics(image, mirror);
  const hasEnded = isFinished(image, mirror);
  const ownedKeys = [...noted(mirror, Note.acl)];
  const owned = ownedKeys.flatMap((key) => image.acls.get(key) ?? []);
  const needed = withDenials(chosenAcls(image, mirror, source), owned, source);
  const wanted = needed.filter((acl) => {
    const notice = whyNotCopied(image, acl, groupPrefixes);
    if (notice !== undefined) notices.push(notice);
    return notice === undefined;
  });
  const atSource = new Set(source.map(aclKey));
  const missing = wanted.filter((acl) => !image.acls.has(aclKey(acl)));
  const surplus = owned.filter((acl) => !atSource.has(aclKey(acl)));
  const frozen = new Set([...missing, ...surplus].filter((acl) => hasEnded || isFrozen(acl, promoted)));
  const omittedRestrictions = [
    ...needed.filter(
      (acl) => isDenial(acl) && (frozen.has(acl) || whyNotCopied(image, acl, groupPrefixes) !== undefined),
    ),
    ...surplus.filter((acl) => !isDenial(acl) && frozen.has(acl)),
  ];
  const unsafe = unsafeChanges(missing, surplus, omittedRestrictions).filter((acl) => !frozen.has(acl));
  notices.push(
    ...omission([...frozen], 'clients of promoted topics may depend on them'),
    ...omission(unsafe, 'without the other changes they could give a right that the source denies'),
  );
  const omitted = new Set([...frozen, ...unsafe]);
  const create = missing.filter((acl) => !omitted.has(acl)).sort((one, other) => one.permission - other.permission);
  const remove = surplus.filter((acl) => !omitted.has(acl)).sort((one, other) => other.permission - one.permission);
  const forget = [...ownedKeys.filter((key) => !atSource.has(key) && !image.acls.has(key)), ...remove.map(aclKey)];
  const { revoked, ...common } = commonRights(image, mirror, wanted, atSource);
  notices.push(
    ...omission(revoked, 'the source has revoked them, but the mirror deletes only ACLs that it has created'),
  );
  return { wanted, create, remove, forget, common, notices };
}

/**
 * The part of a plan that only takes rights away. A source that has gone backwards must not bring back a revoked right, but its own
 * revocations cannot wait. With `allowsWithoutAcls`, the last ACL of a resource stays, because its removal would open it to everybody.
 */
export function onlyRevocations(image: MetadataImage, plan: AclsPlan, allowsWithoutAcls: boolean): AclsPlan {
  const resourceOf = ({ resourceType, pattern, resourceName }: Acl): string =>
    `${resourceType} ${pattern} ${resourceName}`;
  const create = plan.create.filter(isDenial);
  const revoked = plan.remove.filter((acl) => !isDenial(acl));
  const revokedKeys = new Set(revoked.map(aclKey));
  const remaining = [...image.acls.values(), ...create].filter((acl) => !revokedKeys.has(aclKey(acl)));
  const guarded = new Set(remaining.map(resourceOf));
  const remove = revoked.filter((acl) => !allowsWithoutAcls || guarded.has(resourceOf(acl)));
  const opening = revoked.filter((acl) => allowsWithoutAcls && !guarded.has(resourceOf(acl)));
  const notices = omission(opening, 'allow.everyone.if.no.acl.found would then open their resources to all users');
  return { ...plan, create, remove, forget: remove.map(aclKey), notices };
}

/** Tracks the rights that both clusters have without the mirror having created them, as when mirroring back after a failover. */
function commonRights(
  image: MetadataImage,
  mirror: MirrorState,
  wanted: readonly Acl[],
  atSource: ReadonlySet<string>,
): AclsPlan['common'] & { revoked: Acl[] } {
  const notedKeys = noted(mirror, Note.commonAcl);
  const isOfOperator = (key: string): boolean => image.acls.has(key) && !mirror.notes.has(Note.acl + key);
  const noteOf = (key: string): string => Note.commonAcl + key;
  const keys = wanted.filter((acl) => !isDenial(acl)).map(aclKey);
  return {
    add: keys.filter((key) => isOfOperator(key) && !notedKeys.has(key)).map(noteOf),
    remove: [...notedKeys].filter((key) => !isOfOperator(key)).map(noteOf),
    revoked: [...notedKeys]
      .filter((key) => isOfOperator(key) && !atSource.has(key))
      .flatMap((key) => image.acls.get(key) ?? []),
  };
}

export function isDenial({ permission }: Acl): boolean {
  return permission === AclPermission.deny;
}

/**
 * Adds the denials that limit a copied grant. "Allow on *" covers `salaries` even if that is not chosen, so it needs "deny on salaries".
 */
function withDenials(chosen: readonly Acl[], owned: readonly Acl[], source: readonly Acl[]): Acl[] {
  const keys = new Set(chosen.map(aclKey));
  const isUnchosen = (acl: Acl): boolean => !keys.has(aclKey(acl));
  const grants = [...chosen.filter((acl) => !isOfOneName(acl)), ...owned.filter(isUnchosen)].filter(
    (acl) => !isDenial(acl),
  );
  return source.filter((acl) => !isUnchosen(acl) || (isDenial(acl) && grants.some((grant) => mayOverlap(grant, acl))));
}

/**
 * The changes that give rights and depend on a restriction that does not follow. A new "allow on orders" needs a new "deny on *". The
 * removal of "deny on orders" needs that too, and also the removal of an old "allow on *".
 */
function unsafeChanges(missing: readonly Acl[], surplus: readonly Acl[], restrictions: readonly Acl[]): Acl[] {
  const denials = restrictions.filter(isDenial);
  return [
    ...missing.filter((acl) => !isDenial(acl) && denials.some((denial) => mayOverlap(acl, denial))),
    ...surplus.filter((acl) => isDenial(acl) && restrictions.some((restriction) => mayOverlap(acl, restriction))),
  ];
}

/** False only if no request can match both. Hosts are not compared, because one address has several spellings. */
function mayOverlap(one: Acl, other: Acl): boolean {
  return (
    one.resourceType === other.resourceType &&
    (coversName(one, other) || coversName(other, one)) &&
    (one.principal === other.principal || !isOfOneUser(one) || !isOfOneUser(other)) &&
    (one.operation === other.operation || sharedOperations.has(one.operation) || sharedOperations.has(other.operation))
  );
}

function coversName({ pattern, resourceName }: Acl, other: Acl): boolean {
  if (pattern !== AclPattern.literal) return other.resourceName.startsWith(resourceName);
  return resourceName === wildcard || resourceName === other.resourceName;
}

function isOfOneName({ pattern, resourceName }: Acl): boolean {
  return pattern === AclPattern.literal && resourceName !== wildcard;
}

/** Whether the ACL names a single user. False for `Group:interns`, of which any user may be a member. */
function isOfOneUser({ principal }: Acl): boolean {
  return principal !== anyPrincipal && principal.startsWith('User:');
}

function omission(acls: readonly Acl[], reason: string): Notice[] {
  if (acls.length === 0) return [];
  const message = `changes of ${counted(acls.length, 'ACL')} are not copied, because ${reason}: ${namesText(acls.map(aclText))}; make those that you need with "ottla acl"`;
  return [warning('acl', '', message)];
}

/** Only an ACL with the exact name of a topic or group that is not chosen is left out. A prefix may cover a future one. */
function chosenAcls(image: MetadataImage, mirror: MirrorState, source: readonly Acl[]): Acl[] {
  const names = [...new Set(source.map(({ resourceName }) => resourceName))];
  const topics = new Set([...followedTopics(image, mirror, names), ...promotedTopics(image, mirror)]);
  // Consumers need their rights also if their offsets are not copied.
  const groups = matching(choiceOf(mirror).groups || defaultChoice.groups, names);
  return source.filter((acl) => {
    const { resourceType, resourceName } = acl;
    if (!isOfOneName(acl)) return true;
    if (resourceType === AclResourceType.group) return groups.has(resourceName);
    if (resourceType !== AclResourceType.topic) return true;
    const id = image.topicIds.get(resourceName);
    return topics.has(resourceName) && (id === undefined || image.topics.get(id)?.mirror?.link === mirror.name);
  });
}

/** The forms of a rule for a group that can match a token in this cluster. A denial in any other form would deny nothing. */
function localGroupRules(acl: Acl, groupPrefixes: readonly string[]): Acl[] {
  if (!acl.principal.startsWith('Group:')) return [];
  if (groupPrefixes.some((prefix) => prefix !== '' && acl.principal.startsWith(`Group:${prefix}`))) return [acl];
  return groupPrefixes.map((prefix) => ({
    ...acl,
    principal: `Group:${prefix}${acl.principal.slice('Group:'.length)}`,
  }));
}

/** The ACL that an operator has created here in place of a source's ACL for a user group. A denial must exist for every token issuer. */
function confirmingRule(image: MetadataImage, acl: Acl, groupPrefixes: readonly string[]): Acl | undefined {
  const rules = localGroupRules(acl, groupPrefixes);
  const existing = rules.filter((rule) => image.acls.has(aclKey(rule)));
  return isDenial(acl) && existing.length < rules.length ? undefined : existing[0];
}

function whyNotCopied(image: MetadataImage, acl: Acl, groupPrefixes: readonly string[]): Notice | undefined {
  const notice = (kind: typeof remark, reason: string): Notice =>
    kind('acl', acl.principal, `${aclText(acl)} is not copied: ${reason}`);
  const isOfCluster = acl.resourceType === AclResourceType.cluster && acl.permission === AclPermission.allow;
  if (isOfCluster && administration.has(acl.operation))
    return notice(remark, 'it gives control of this cluster; if you want that, use "ottla acl grant"');
  const problem = aclProblem(acl)?.message;
  if (problem !== undefined)
    return isDenial(acl)
      ? notice(blocker, `${problem} Replace it at the source, or add --no-acls`)
      : notice(remark, problem);
  if (!acl.principal.startsWith('Group:')) return undefined;
  const rules = localGroupRules(acl, groupPrefixes);
  // Each cluster has its own token issuers. By creating the rule here, the operator confirms that the group is the same.
  if (confirmingRule(image, acl, groupPrefixes) !== undefined) return undefined;
  const reason =
    rules.length === 0
      ? 'users have no groups in this cluster. Set sasl.oauthbearer.groups.claim.names, and create the rule here with'
      : `a group of that name may have other members in this cluster. If it has the same ones, create the rule here for ${rules.map(({ principal }) => principal).join(isDenial(acl) ? ' and ' : ' or ')} with`;
  return isDenial(acl)
    ? notice(blocker, `${reason} "ottla acl grant --deny". Otherwise replace it at the source, or add --no-acls`)
    : notice(warning, `${reason} "ottla acl grant"`);
}

/**
 * Whether an ACL no longer follows the source, because a client of a promoted topic may need it. Operators revoke a client's rights at the
 * source once it has moved. An ACL of a group or a transactional id names no topic, so all of these freeze at the first promotion.
 */
function isFrozen({ resourceType, resourceName, pattern }: Acl, promoted: ReadonlySet<string>): boolean {
  if (promoted.size === 0) return false;
  if (resourceType !== AclResourceType.topic || resourceName === wildcard) return true;
  if (pattern === AclPattern.literal) return promoted.has(resourceName);
  return [...promoted].some((name) => name.startsWith(resourceName));
}

export function aclText({ permission, principal, operation, resourceType, resourceName, pattern }: Acl): string {
  const word = (table: Readonly<Record<string, number>>, value: number): string =>
    Object.keys(table).find((name) => table[name] === value) ?? String(value);
  const resource = `${word(AclResourceType, resourceType)} ${resourceName}${pattern === AclPattern.prefixed ? '*' : ''}`;
  return `"${word(AclPermission, permission)} ${principal} ${word(AclOperation, operation)} on ${resource}"`;
}

/** Kafka's API gives out no passwords and no hashes of them. */
export function missingUsers(image: MetadataImage, acls: readonly Acl[], scramUsers: readonly string[]): Notice[] {
  const localUsers = new Set([...image.credentials.values()].map(({ user }) => user));
  const withRights = acls
    .filter((acl) => isOfOneUser(acl) && !isDenial(acl))
    .map(({ principal }) => principal.slice('User:'.length));
  const withPassword = new Set(scramUsers);
  const missing = [...new Set([...scramUsers, ...withRights])].filter((user) => !localUsers.has(user));
  return missing.sort().map((user) => {
    const message = withPassword.has(user)
      ? `the password of ${user} cannot be copied; set it with "ottla user create ${user}"`
      : `${user} has ACLs but no password here; unless it logs in with a certificate or a token, run "ottla user create ${user}"`;
    return remark('user', user, message);
  });
}
