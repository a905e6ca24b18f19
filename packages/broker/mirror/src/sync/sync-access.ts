/** Copies the ACLs, and names the users and quotas that the operator must create. */
import { nodeCaller } from '@ottla/admission';
import { ErrorCode, messageOf, succeeded } from '@ottla/base';
import { type Acl, AclResourceType, aclKey, quotaKey } from '@ottla/metadata-core';
import { choiceOf, Note, noted } from '../plans/choice.ts';
import { blocker, forMove, MirrorError, type Notice, namesText, remark, warning } from '../plans/notices.ts';
import { type AclsPlan, aclText, isDenial, missingUsers, onlyRevocations, planAcls } from '../plans/plan-acls.ts';
import { registrySetting } from './read-registry.ts';
import { ifUnsupported, responseText } from './read-source.ts';
import { whyNotFollowed } from './reverted-source.ts';
import { changeNotes, chunksOf, errorOf } from './sync-context.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';

/** A DescribeAcls filter that matches all ACLs. Kafka's number for "any" is 1. */
const everyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

export async function syncAccess(run: SyncRun): Promise<SyncResult> {
  const { context, source } = run;
  const { wanted, notices } = await syncAcls(run);
  const users = await source.request('any', 'DescribeUserScramCredentials', { users: null }).catch(ifUnsupported);
  const names = users?.results.map(({ user }) => user) ?? [];
  return {
    count: wanted.length,
    notices: [
      ...notices,
      ...(await hiddenGroups(run)),
      ...missingUsers(context.metadata.image(), wanted, names),
      ...(await missingQuotas(run)),
    ],
  };
}

/** Warnings about the ACLs that have changed at the source since all topics were promoted. It changes nothing. */
export async function unfollowedAcls(run: SyncRun): Promise<Notice[]> {
  const result = await syncAcls({ ...run, isCheck: true }).catch(messageOf);
  if (typeof result === 'string')
    return [remark('acl', '', `later changes of ACLs at the source cannot be seen: ${result}`)];
  return result.notices.filter(({ warns }) => warns);
}

/** Makes this cluster's ACLs follow the source. If those of the source cannot be read, none is deleted here. */
async function syncAcls(run: SyncRun): Promise<Pick<AclsPlan, 'wanted' | 'notices'>> {
  const { context, source, mirror, config } = run;
  const without = (...messages: string[]): Pick<AclsPlan, 'wanted' | 'notices'> => ({
    wanted: [],
    notices: messages.map((message) => warning('acl', '', message)),
  });
  if (!choiceOf(mirror()).acls) {
    const message = 'the copied ACLs do not follow the source, because of --no-acls; revoke rights in both clusters';
    return { wanted: [], notices: noted(mirror(), Note.acl).size === 0 ? [] : [remark('acl', '', message)] };
  }
  const response = await source.request('any', 'DescribeAcls', everyAcl).catch(ifUnsupported);
  if (response === undefined) return without('no ACLs are copied, because the source has no API for them');
  if (response.errorCode === ErrorCode.SECURITY_DISABLED && run.isCheck)
    return { wanted: [], notices: [remark('acl', '', 'no ACLs are copied, because the source does not enforce any')] };
  if (response.errorCode === ErrorCode.SECURITY_DISABLED || !choiceOf(mirror()).acls) return without();
  if (response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    return without(
      "no ACLs are copied, and users may be overlooked: the mirror's user lacks the Describe permission on the source cluster",
    );
  if (response.errorCode !== ErrorCode.NONE)
    throw new MirrorError(`the ACLs cannot be read: ${responseText(response.errorCode)}`);
  // The cast is safe, because `planAcls` validates the numeric fields.
  const acls = response.resources.flatMap(({ resourceType, resourceName, patternType: pattern, acls: entries }) =>
    entries.map(
      ({ principal, host, operation, permissionType: permission }) =>
        ({ resourceType, resourceName, pattern, principal, host, operation, permission }) as Acl,
    ),
  );
  const plan = planAcls(context.metadata.image(), mirror(), acls, context.services.acls.groupPrefixes);
  const notices = [...plan.notices];
  const revertBlocker =
    plan.create.length + plan.remove.length === 0
      ? undefined
      : await whyNotFollowed(run).catch((error: unknown) => blocker('source', '', messageOf(error)));
  if (revertBlocker !== undefined) notices.push(revertBlocker, ...(await revoke(run, plan)));
  else if (!run.isCheck) await perform(run, plan);
  if (acls.length > 0 && !context.services.acls.isEnforced)
    notices.push(
      remark('acl', '', 'this cluster does not enforce ACLs, so every client here can read the copied topics'),
    );
  else if (acls.length > 0 && config[registrySetting] !== undefined)
    notices.push(remark('acl', '', 'rights on subjects are not copied; give them with "ottla acl grant"'));
  return { wanted: plan.wanted, notices };
}

/** Applies only the revocations of a plan. Each is logged, because a reverted source also lacks rights that should be granted again. */
async function revoke(run: SyncRun, plan: AclsPlan): Promise<readonly Notice[]> {
  const { metadata, services, logger } = run.context;
  const revocations = onlyRevocations(metadata.image(), plan, services.acls.allowsWithoutAcls);
  const link = run.mirror().name;
  for (const acl of revocations.remove) logger.warn('mirror.acl.revoked', { link, acl: aclText(acl) });
  await perform(run, revocations);
  return revocations.notices;
}

async function perform({ context, mirror }: SyncRun, { create, remove, forget, common }: AclsPlan): Promise<void> {
  await changeNotes(context, mirror().name, 'add', common.add);
  await changeNotes(context, mirror().name, 'remove', common.remove);
  // One ACL of a command can fail alone, so no right is given before all denials exist.
  for (const acls of [...chunksOf(create.filter(isDenial)), ...chunksOf(create.filter((acl) => !isDenial(acl)))]) {
    await changeNotes(
      context,
      mirror().name,
      'add',
      acls.map((acl) => Note.acl + aclKey(acl)),
    );
    for (const outcome of await context.services.acls.create(nodeCaller, acls))
      if (!succeeded(outcome)) throw errorOf(outcome);
  }
  for (const filters of chunksOf(remove))
    for (const { outcome } of await context.services.acls.delete(nodeCaller, filters))
      if (!succeeded(outcome)) throw errorOf(outcome);
  await changeNotes(
    context,
    mirror().name,
    'remove',
    forget.map((key) => Note.acl + key),
  );
}

/** Warns if the user may not describe the source cluster. ListGroups then omits groups silently, so DescribeAcls serves as the test. */
async function hiddenGroups({ source, mirror }: SyncRun): Promise<Notice[]> {
  if (choiceOf(mirror()).groups === '') return [];
  const ofCluster = { ...everyAcl, resourceTypeFilter: AclResourceType.cluster };
  const response = await source.request('any', 'DescribeAcls', ofCluster).catch(ifUnsupported);
  if (response?.errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return [];
  const message =
    "the source hides the groups that the mirror's user may not describe, and their offsets are not copied; give it the Describe permission on the source cluster";
  return [warning('group', '', message)];
}

/** Lists the source's quotas that are missing here. They are not copied, because a limit per broker need not suit this cluster. */
async function missingQuotas({ context, source }: SyncRun): Promise<Notice[]> {
  const response = await source
    .request('any', 'DescribeClientQuotas', { components: [], strict: false })
    .catch(ifUnsupported);
  if (response?.errorCode !== ErrorCode.NONE)
    return [forMove(remark('quota', '', "quotas are not copied, and the mirror's user cannot list them"))];
  const { quotas } = context.metadata.image();
  const missing = (response.entries ?? []).flatMap(({ entity }) => {
    const parts = new Map(entity.map(({ entityType, entityName }) => [entityType, entityName]));
    if (quotas.has(quotaKey({ user: parts.get('user'), clientId: parts.get('client-id') }))) return [];
    return [[...parts].map(([type, name]) => `${type} ${name ?? '(default)'}`).join(' with ')];
  });
  if (missing.length === 0) return [];
  return [remark('quota', '', `the quotas of ${namesText(missing)} are not copied; set them with "ottla quota set"`)];
}
