/** The calls of the `Admin` service about quotas. */

import type { NamedQuotaPart, QuotaPart } from '@ottla/metadata-core';
import { adminService, type QuotaEntity, type QuotaName } from '@ottla/rpc';
import { itemError, replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const quotaCalls: Calls = unaryCalls(adminService, {
  async describeQuotas(parts, caller) {
    const found = await replyOf(parts.services.quotas.describe(caller, [], false));
    return {
      quotas: found.map(({ entity, limits }) => ({
        entity: { user: wireName(entity.user), clientId: wireName(entity.clientId) },
        limits: [...limits].map(([name, value]) => ({ name, value })),
      })),
    };
  },

  async alterQuotas(parts, caller, request) {
    const entries = request.entries.map(({ entity, limits, removals }) => ({
      parts: partsOf(entity),
      changes: [...limits, ...removals.map((name) => ({ name, value: undefined }))],
    }));
    const outcomes = await parts.services.quotas.alter(caller, { entries, validateOnly: request.validateOnly });
    return {
      results: outcomes.map(({ code, message }, slot) => ({
        entity: request.entries[slot]?.entity,
        error: itemError(code, message),
      })),
    };
  },
});

/** Converts a quota's entity to its user and client id. An empty name selects the default quota, for all that have none of their own. */
function partsOf(entity: QuotaEntity | undefined): NamedQuotaPart[] {
  const part = (type: string, named: QuotaName | undefined): NamedQuotaPart[] =>
    named === undefined ? [] : [{ type, name: named.name === '' ? null : named.name }];
  return [...part('user', entity?.user), ...part('client-id', entity?.clientId)];
}

function wireName(part: QuotaPart): QuotaName | undefined {
  return part === undefined ? undefined : { name: part ?? '' };
}
