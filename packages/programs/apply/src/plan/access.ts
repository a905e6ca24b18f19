/** Plans the quotas and ACLs that a file names. */
import type { Quota, QuotaChange, QuotaEntity } from '@ottla/admin';
import { limitText } from '../configs.ts';
import type { ClusterFile, ClusterState, WantedValues } from '../model.ts';
import { aclKey, aclName, quotaKey, quotaName } from '../names.ts';
import { type Change, differences, formatted, omissionNote, type PlanItem, valuesOf } from './change.ts';

export function* planQuotas(file: ClusterFile, state: ClusterState): Generator<PlanItem> {
  const existing = new Map(state.quotas.map((quota) => [quotaKey(quota), quota]));
  for (const { entity, limits, line } of file.quotas) {
    const present = existing.get(quotaKey(entity));
    if (present === undefined && [entity.user, entity.clientId].includes('*'))
      yield { line, message: 'a quota has no patterns; write "userDefault: true" or "clientDefault: true" for all' };
    const change = quotaChange(entity, present, limits);
    if (change.fields.length > 0) yield { action: present === undefined ? 'create' : 'update', line, ...change };
    yield* omissionNote(`quota ${change.name}`, [...(present?.limits.keys() ?? [])], limits);
  }
}

export function quotaChange(
  entity: QuotaEntity,
  present: Quota | undefined,
  limits: WantedValues,
): Omit<Change, 'action' | 'line'> {
  const found = differences(valuesOf(Object.fromEntries(present?.limits ?? [])), limits);
  const changes = found.map(({ name, to }) => ({
    name: name as QuotaChange['name'],
    value: to === null ? undefined : Number(to),
  }));
  return {
    kind: 'quota',
    name: quotaName(entity),
    fields: formatted(found, limitText),
    steps: [{ kind: 'alterQuota', entity, changes }],
  };
}

export function* planAcls(file: ClusterFile, state: ClusterState): Generator<PlanItem> {
  const known = new Set(state.acls.map(aclKey));
  for (const { acl, line, flaw } of file.acls) {
    if (known.has(aclKey(acl))) continue;
    known.add(aclKey(acl));
    if (flaw !== undefined) yield { line, message: flaw };
    yield {
      action: 'create',
      kind: 'acl',
      name: aclName(acl),
      line,
      fields: [],
      steps: [{ kind: 'createAcls', acls: [acl] }],
    };
  }
}
