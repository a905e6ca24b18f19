import type { Ground, Requester } from '@ottla/admission';
import { nameOfValue, type ProtocolOutcome } from '@ottla/base';
import { type AuditFields, type Caller, clusterResource, type Operation, type Resource } from '@ottla/login';
import {
  type Acl,
  type AclFilter,
  AclOperation,
  AclPattern,
  AclPermission,
  type AclQuery,
  AclResourceType,
  type DeleteAclsReply,
  findAcls,
  type NamedAcl,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { audited } from './audited.ts';

export type AclsContext = ServiceContext<'metadata' | 'admission'>;

/** Lists, creates and deletes ACLs, and explains decisions. */
export class AclsService {
  readonly #context: AclsContext;

  constructor(context: AclsContext) {
    this.#context = context;
  }

  /** Whether this node enforces the ACLs. They can be created before it does. */
  get isEnforced(): boolean {
    return this.#context.admission.authorizer.isEnforced;
  }

  /** Whether all users may use a resource that has no ACL. */
  get allowsWithoutAcls(): boolean {
    return this.#context.admission.authorizer.allowsWithoutAcls;
  }

  get groupPrefixes(): readonly string[] {
    return this.#context.admission.authorizer.groupPrefixes;
  }

  /** The ACLs that match, in the order of their keys. Without a metadata leader, those that this node knows. */
  async list(caller: Caller, query: AclQuery): Promise<Submitted<readonly Acl[]>> {
    const refusal = await this.#readRefusal(caller);
    if (refusal !== undefined) return failure(refusal);
    return { ok: true, reply: findAcls(this.#context.metadata.image(), query) };
  }

  /** Creates ACLs. The outcomes have the order of the request. */
  async create(caller: Caller, acls: readonly NamedAcl[]): Promise<readonly ProtocolOutcome[]> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'alter', clusterResource);
    if (refusal !== undefined) return acls.map(() => refusal);
    const result = await submit(metadata, { kind: 'createAcls', acls });
    if (!result.ok) return acls.map(() => result.outcome);
    return result.reply.acls.map(({ outcome }, slot) =>
      audited(this.#context, caller, { action: 'acl.create', outcome, fields: fieldsOf(acls[slot]) }),
    );
  }

  /** Deletes the ACLs that match each filter. The results have the order of the request. */
  async delete(caller: Caller, filters: readonly AclFilter[]): Promise<DeleteAclsReply['filters']> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'alter', clusterResource);
    if (refusal !== undefined) return filters.map(() => ({ outcome: refusal, deleted: [] }));
    const result = await submit(metadata, { kind: 'deleteAcls', filters });
    if (!result.ok) return filters.map(() => ({ outcome: result.outcome, deleted: [] }));
    for (const { deleted } of result.reply.filters)
      for (const acl of deleted) admission.audit.changed(caller, 'acl.delete', fieldsOf(acl));
    return result.reply.filters;
  }

  /** Whether this node would allow an operation for a given user, and on what `ground` (the deciding ACL or setting). */
  async check(
    caller: Caller,
    question: Requester & { readonly operation: Operation; readonly resource: Resource },
  ): Promise<Submitted<{ readonly isAllowed: boolean; readonly ground: Ground }>> {
    const { authorizer } = this.#context.admission;
    const refusal = await this.#readRefusal(caller);
    if (refusal !== undefined) return failure(refusal);
    const ground = authorizer.groundOf(question, question.operation, question.resource);
    return { ok: true, reply: { isAllowed: authorizer.allows(ground), ground } };
  }

  /** The error if the caller may not read ACLs. Otherwise it waits until this node has the changes made through other nodes. */
  async #readRefusal(caller: Caller): Promise<ProtocolOutcome | undefined> {
    const refusal = this.#context.admission.refusal(caller, 'describe', clusterResource);
    if (refusal === undefined) await this.#context.metadata.caughtUp();
    return refusal;
  }
}

function fieldsOf(acl: NamedAcl | undefined): AuditFields {
  if (acl === undefined) return {};
  return {
    ...acl,
    permission: nameOfValue(AclPermission, acl.permission),
    operation: nameOfValue(AclOperation, acl.operation),
    resourceType: nameOfValue(AclResourceType, acl.resourceType),
    pattern: nameOfValue(AclPattern, acl.pattern),
  };
}
