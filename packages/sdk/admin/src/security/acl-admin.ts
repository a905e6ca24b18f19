/** The ACLs part of the admin client. */
import { nameOfValue } from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  errorOfItem,
  InvalidOptionError,
  listArgument,
  objectArgument,
  RequestFailedError,
  shown,
  textArgument,
} from '@ottla/client-core';
import {
  AccessReason,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResourceType,
  aclsService,
  type Acl as WireAcl,
} from '@ottla/rpc';
import type { AdminContext, Call } from '../context.ts';
import { isNotHere } from '../error-kinds.ts';
import { aclFiltersPerCallMax, aclsPerCallMax } from '../limits.ts';
import type { AccessDecision, AccessQuestion, Acl, AclFilter, NewAcl } from './acl-types.ts';

/** Lists, creates and deletes ACLs, and explains decisions. */
export class AclAdmin {
  readonly #guard: CallGuard;
  readonly #call: Call;

  /** @internal */
  constructor({ guard, call }: AdminContext) {
    this.#guard = guard;
    this.#call = call;
  }

  /**
   * Creates ACLs. It is not an error if one already exists. Rejects if the cluster rejects one of them; the others may
   * still have been created.
   */
  create(acls: readonly NewAcl[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('create', options, async () => {
      const all = listArgument('acls', acls).map((acl) => withDefaults(wireAcl(acl)));
      const about = 'create ACLs';
      for (let at = 0; at < all.length; at += aclsPerCallMax) {
        const request = { acls: all.slice(at, at + aclsPerCallMax) };
        const { results } = await this.#call(aclsService.createAcls, request, about, (response) =>
          isNotHere(response.results),
        );
        for (const { error } of results) if (error !== undefined) throw errorOfItem(error, about);
      }
    });
  }

  /** Deletes the ACLs that match at least one filter, and returns them. The filter `{}` deletes all ACLs. */
  delete(filters: readonly AclFilter[], options?: AbortOptions): Promise<readonly Acl[]> {
    return this.#guard.run('delete', options, async () => {
      const all = listArgument('filters', filters).map(wireAcl);
      const about = 'delete ACLs';
      const deleted: Acl[] = [];
      for (let at = 0; at < all.length; at += aclFiltersPerCallMax) {
        const request = { filters: all.slice(at, at + aclFiltersPerCallMax) };
        const { results } = await this.#call(aclsService.deleteAcls, request, about, (response) =>
          isNotHere(response.results),
        );
        for (const { error, acls } of results) {
          if (error !== undefined) throw errorOfItem(error, about);
          for (const acl of acls) deleted.push(aclOf(acl));
        }
      }
      return deleted;
    });
  }

  /** The ACLs that match the filter, grouped by resource. */
  list(filter: AclFilter = {}, options?: AbortOptions): Promise<readonly Acl[]> {
    return this.#guard.read('list', options, async () => {
      const found: Acl[] = [];
      const request = { filter: wireAcl(filter), page: '' };
      do {
        const { acls, nextPage } = await this.#call(aclsService.listAcls, request, 'list the ACLs');
        found.push(...acls.map(aclOf));
        request.page = nextPage;
      } while (request.page !== '');
      return found;
    });
  }

  /** Checks whether a user is allowed to perform an operation, and reports which rule decides. */
  check(question: AccessQuestion, options?: AbortOptions): Promise<AccessDecision> {
    return this.#guard.read('check', options, async () => {
      const { groups = [], ...access } = objectArgument('an ACL', question, `an object with ${fields.join(', ')}`);
      const names = listArgument('groups', groups).map((name) => textOf('group', name).replace(/^Group:/, ''));
      const request = { ...wireAcl(access), groups: names };
      const { allowed, reason, acl } = await this.#call(aclsService.checkAccess, request, 'check a right');
      return { allowed, reason: enumNameOf(AccessReason, reason), acl: acl && aclOf(acl) };
    });
  }
}

/** Each generated enum has these members. */
const noValues = ['unspecified', 'unrecognized'] as const;
type NoValue = (typeof noValues)[number];

const fields = ['principal', 'permission', 'operation', 'resourceType', 'resourceName', 'pattern', 'host'];

/** Throws an `InvalidOptionError`. A misspelt or empty field must not become a filter that matches more. */
function wireAcl(given: AclFilter): WireAcl {
  const acl = objectArgument('an ACL', given, `an object with ${fields.join(', ')}`);
  const unknown = Object.keys(acl).find((name) => !fields.includes(name));
  if (unknown !== undefined)
    throw new InvalidOptionError(`an ACL has no field ${JSON.stringify(unknown)}; it has ${fields.join(', ')}`);
  const principal = textOf('principal', acl.principal);
  return {
    principal: principal === '' || /^(User|Group):/.test(principal) ? principal : `User:${principal}`,
    permission: numberOf('permission', AclPermission, acl.permission),
    operation: numberOf('operation', AclOperation, acl.operation),
    resourceType: numberOf('resourceType', AclResourceType, acl.resourceType),
    resourceName: textOf('resourceName', acl.resourceName),
    pattern: numberOf('pattern', AclPattern, acl.pattern),
    host: textOf('host', acl.host),
  };
}

function withDefaults(acl: WireAcl): WireAcl {
  const { permission, pattern, host } = acl;
  return {
    ...acl,
    permission: permission === AclPermission.unspecified ? AclPermission.allow : permission,
    pattern: pattern === AclPattern.unspecified ? AclPattern.literal : pattern,
    host: host === '' ? '*' : host,
  };
}

function textOf(field: string, value: string | undefined): string {
  if (value === undefined) return '';
  textArgument(`the ${field} of an ACL`, value);
  if (value === '') throw new InvalidOptionError(`the ${field} of an ACL is empty; * means all`);
  return value;
}

function numberOf<Value extends number>(
  field: string,
  table: Readonly<Record<string, Value>>,
  name: string | undefined,
): Value | 0 {
  if (name === undefined) return 0;
  const names = Object.keys(table).filter((one) => !noValues.includes(one as NoValue));
  const value = names.includes(name) ? table[name] : undefined;
  if (value === undefined)
    throw new InvalidOptionError(`the ${field} of an ACL is ${shown(name)}; it must be one of ${names.join(', ')}`);
  return value;
}

function aclOf({ principal, permission, operation, resourceType, resourceName, pattern, host }: WireAcl): Acl {
  return {
    principal,
    permission: enumNameOf(AclPermission, permission),
    operation: enumNameOf(AclOperation, operation),
    resourceType: enumNameOf(AclResourceType, resourceType),
    resourceName,
    pattern: pattern === AclPattern.prefixed ? 'prefixed' : 'literal',
    host,
  };
}

function enumNameOf<Name extends string>(table: Readonly<Record<Name, number>>, value: number): Exclude<Name, NoValue> {
  const name = nameOfValue(table, value);
  if (name === undefined || noValues.includes(name as NoValue))
    throw new RequestFailedError(`an ACL has a value that only a later version of this client knows`);
  return name as Exclude<Name, NoValue>;
}
