/** The calls of the `Acls` service. Its protobuf enums have the same numbers as those in the metadata, so ACLs need no conversion. */
import { ErrorCode, nameOfValue } from '@ottla/base';
import { type AclFilter, AclOperation, AclResourceType, aclKey } from '@ottla/metadata-core';
import { AccessReason, type Acl, AclPattern, aclsService } from '@ottla/rpc';
import { aclsPerListMax } from '../limits.ts';
import { failureOf, itemError, replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const aclCalls: Calls = unaryCalls(aclsService, {
  async createAcls({ services }, caller, { acls }) {
    const outcomes = await services.acls.create(caller, acls);
    return { results: outcomes.map(({ code, message }) => ({ error: itemError(code, message) })) };
  },
  async deleteAcls({ services }, caller, { filters }) {
    const results = await services.acls.delete(caller, filters.map(filterOf));
    return {
      results: results.map(({ outcome, deleted }) => ({
        error: itemError(outcome.code, outcome.message),
        acls: deleted,
      })),
    };
  },
  async listAcls({ services }, caller, { filter, page }) {
    const query = { ...filterOf(filter), from: page, limit: aclsPerListMax + 1 };
    const found = await replyOf(services.acls.list(caller, query));
    const next = found[aclsPerListMax];
    return { acls: found.slice(0, aclsPerListMax), nextPage: next === undefined ? '' : aclKey(next) };
  },
  async checkAccess({ services }, caller, request) {
    const kind = nameOfValue(AclResourceType, request.resourceType);
    const operation = nameOfValue(AclOperation, request.operation);
    const [, type, name] = /^(User|Group):(.+)$/s.exec(request.principal) ?? [];
    if (kind === undefined || operation === undefined || operation === 'all' || name === undefined)
      throw failureOf(
        ErrorCode.INVALID_REQUEST,
        'a check needs a principal such as User:alice, a resource type, and one operation',
      );
    const { groups } = request;
    const resource = { kind, name: request.resourceName };
    const checking = services.acls.check(caller, {
      principal:
        type === 'User' ? { kind: 'user', name, groups } : { kind: 'user', name: '', groups: [name, ...groups] },
      host: request.host,
      operation,
      resource,
    });
    const { isAllowed: allowed, ground } = await replyOf(checking);
    if (typeof ground !== 'string') return { allowed, reason: AccessReason.acl, acl: ground };
    return { allowed, reason: AccessReason[ground === 'noMetadata' ? 'noMatch' : ground] };
  },
});

function filterOf(filter: Partial<Acl> = {}): AclFilter {
  return {
    resourceType: ifSet(filter.resourceType),
    resourceName: ifSet(filter.resourceName),
    pattern: filter.pattern === AclPattern.match ? 'match' : ifSet(filter.pattern),
    principal: ifSet(filter.principal),
    host: ifSet(filter.host),
    operation: ifSet(filter.operation),
    permission: ifSet(filter.permission),
  };
}

function ifSet<Value>(value: Value): Value | undefined {
  return value === 0 || value === '' ? undefined : value;
}
