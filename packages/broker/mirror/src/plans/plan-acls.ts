/** Decides which ACLs a link creates and deletes, and names the users that cannot log in here. */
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
  type MirrorLink,
  wildcard,
} from '@ottla/metadata-core';
import { choiceOf, defaultChoice, matching, Note, noted, promotedTopics } from './choice.ts';
import { blocker, type Notice, namesText, remark } from './notices.ts';
import { followedTopics } from './plan-topics.ts';

export interface AclsPlan {
  /** The ACLs of the source that this cluster should have. */
  readonly wanted: readonly Acl[];
  /** Denials come first here and last in `remove`, so that nobody has a right in between that neither state gives. */
  readonly create: readonly Acl[];
  readonly remove: readonly Acl[];
  /** The keys of ACLs that the link no longer owns. */
  readonly forget: readonly string[];
  readonly notices: readonly Notice[];
}

/** With these rights on the cluster, the administrators and brokers of the source would control this one. */
const administration: ReadonlySet<number> = new Set([
  AclOperation.all,
  AclOperation.alter,
  AclOperation.alterConfigs,
  AclOperation.clusterAction,
]);

export function planAcls(image: MetadataImage, link: MirrorLink, source: readonly Acl[]): AclsPlan {
  const notices: Notice[] = [];
  const promoted = promotedTopics(image, link);
  const wanted = chosenAcls(image, link, source).filter((acl) => {
    const reason = whyNotCopied(acl);
    const notice = acl.permission === AclPermission.deny ? blocker : remark;
    if (reason !== undefined) notices.push(notice('acl', acl.principal, `${aclText(acl)} is not copied: ${reason}`));
    return reason === undefined;
  });
  const atSource = new Set(source.map(aclKey));
  const revoked = [...noted(link, Note.acl)].filter((key) => !atSource.has(key));
  const missing = wanted.filter((acl) => !image.acls.has(aclKey(acl)));
  const surplus = revoked.flatMap((key) => image.acls.get(key) ?? []);
  const frozen = new Set([...missing, ...surplus].filter((acl) => isFrozen(acl, promoted)));
  if (frozen.size > 0) {
    const message = `changes of ${counted(frozen.size, 'ACL')} are not copied, because clients of promoted topics may depend on them: ${namesText([...frozen].map(aclText))}`;
    notices.push(remark('acl', '', message));
  }
  const create = missing.filter((acl) => !frozen.has(acl)).sort((one, other) => one.permission - other.permission);
  const remove = surplus.filter((acl) => !frozen.has(acl)).sort((one, other) => other.permission - one.permission);
  const forget = [...revoked.filter((key) => !image.acls.has(key)), ...remove.map(aclKey)];
  return { wanted, create, remove, forget, notices };
}

/** Only an ACL with the exact name of a topic or group that is not chosen is left out. A prefix may cover a future one. */
function chosenAcls(image: MetadataImage, link: MirrorLink, source: readonly Acl[]): Acl[] {
  const names = [...new Set(source.map(({ resourceName }) => resourceName))];
  const topics = followedTopics(image, link, names);
  // Consumers need their rights also if their offsets are not copied.
  const groups = matching(choiceOf(link).groups || defaultChoice.groups, names);
  return source.filter(({ resourceType, resourceName, pattern }) => {
    if (pattern !== AclPattern.literal || resourceName === wildcard) return true;
    if (resourceType === AclResourceType.group) return groups.has(resourceName);
    if (resourceType !== AclResourceType.topic) return true;
    const id = image.topicIds.get(resourceName);
    return topics.has(resourceName) && (id === undefined || image.topics.get(id)?.mirror?.link === link.name);
  });
}

function whyNotCopied(acl: Acl): string | undefined {
  const isOfCluster = acl.resourceType === AclResourceType.cluster && acl.permission === AclPermission.allow;
  if (isOfCluster && administration.has(acl.operation))
    return 'it gives control of this cluster; if you want that, use "ottla acl grant"';
  return aclProblem(acl)?.message;
}

/**
 * Operators revoke the rights of a client at the source when it has moved. An ACL of a group or a transactional id does not say which
 * topics its client uses, so all of these stay as they are from the first promotion on.
 */
function isFrozen({ resourceType, resourceName, pattern }: Acl, promoted: ReadonlySet<string>): boolean {
  if (promoted.size === 0) return false;
  if (resourceType !== AclResourceType.topic || resourceName === wildcard) return true;
  if (pattern === AclPattern.literal) return promoted.has(resourceName);
  return [...promoted].some((name) => name.startsWith(resourceName));
}

function aclText({ permission, principal, operation, resourceType, resourceName, pattern }: Acl): string {
  const word = (table: Readonly<Record<string, number>>, value: number): string =>
    Object.keys(table).find((name) => table[name] === value) ?? String(value);
  const resource = `${word(AclResourceType, resourceType)} ${resourceName}${pattern === AclPattern.prefixed ? '*' : ''}`;
  return `"${word(AclPermission, permission)} ${principal} ${word(AclOperation, operation)} on ${resource}"`;
}

/** Kafka's API gives out no passwords and no hashes of them. */
export function missingUsers(image: MetadataImage, acls: readonly Acl[], scramUsers: readonly string[]): Notice[] {
  const known = new Set([...image.credentials.values()].map(({ user }) => user));
  const withRights = acls
    .filter(({ principal, permission }) => principal !== anyPrincipal && permission === AclPermission.allow)
    .map(({ principal }) => principal.slice('User:'.length));
  const withPassword = new Set(scramUsers);
  const missing = [...new Set([...scramUsers, ...withRights])].filter((user) => !known.has(user));
  return missing.sort().map((user) => {
    const message = withPassword.has(user)
      ? `the password of ${user} cannot be copied; set it with "ottla user create ${user}"`
      : `${user} has ACLs but no password here; unless it logs in with a certificate or a token, run "ottla user create ${user}"`;
    return remark('user', user, message);
  });
}
