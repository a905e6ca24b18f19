import type { ProtocolOutcome } from '@ottla/base';
import { type Caller, clusterResource } from '@ottla/login';
import { type AlterQuotas, type ClientQuota, findQuotas, type QuotaCondition } from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { audited } from './audited.ts';

export type QuotasContext = ServiceContext<'metadata' | 'admission'>;

/** Describes and changes the quotas of users and client ids. */
export class QuotasService {
  readonly #context: QuotasContext;

  constructor(context: QuotasContext) {
    this.#context = context;
  }

  /** The quotas that match all conditions. With `strict`, quotas with other entity types are excluded. */
  describe(caller: Caller, conditions: readonly QuotaCondition[], strict: boolean): Submitted<readonly ClientQuota[]> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'describeConfigs', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    return { ok: true, reply: findQuotas(metadata.image(), conditions, strict) };
  }

  /** Sets and removes quotas. The outcomes have the order of the request. */
  async alter(caller: Caller, request: Omit<AlterQuotas, 'kind'>): Promise<readonly ProtocolOutcome[]> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'alterConfigs', clusterResource);
    if (refusal !== undefined) return request.entries.map(() => refusal);
    const result = await submit(metadata, { kind: 'alterQuotas', ...request });
    if (!result.ok) return request.entries.map(() => result.outcome);
    return result.reply.entries.map(({ outcome }, slot) => {
      const { parts = [], changes = [] } = request.entries[slot] ?? {};
      const entity = parts.map(({ type, name }) => `${type}=${name ?? '(default)'}`).join();
      const limits = changes.map(({ name, value }) => `${name}=${value ?? '(none)'}`).join();
      if (request.validateOnly) return outcome;
      return audited(this.#context, caller, { action: 'quota.alter', outcome, fields: { entity, limits } });
    });
  }
}
