/** The quota that applies to a client, with Kafka's order of precedence. Each limit is resolved independently. */
import type { MetadataImage } from '../image.ts';
import { type QuotaEntity, type QuotaPart, quotaKey } from '../state/quota-entity.ts';

/**
 * A limit, and the clients that share it. If a part is undefined, clients with any value of that part share the limit.
 */
export interface EffectiveQuota {
  readonly limit: number;
  readonly sharedBy: { readonly user: string | undefined; readonly clientId: string | undefined };
}

/** The order of precedence, the most specific entity first. The first entity that has the limit applies. */
const precedence: readonly (readonly [user: 'named' | 'default' | 'none', clientId: 'named' | 'default' | 'none'])[] = [
  ['named', 'named'],
  ['named', 'default'],
  ['named', 'none'],
  ['default', 'named'],
  ['default', 'default'],
  ['default', 'none'],
  ['none', 'named'],
  ['none', 'default'],
];

/** The quota with this name for a client, or undefined. `formerUser` is another spelling of the user's name. */
export function effectiveQuota(
  quotas: MetadataImage['quotas'],
  name: string,
  client: { readonly user: string; readonly formerUser?: string | undefined; readonly clientId: string },
): EffectiveQuota | undefined {
  if (quotas.size === 0) return undefined;
  for (const [user, clientId] of precedence) {
    const limitOf = (spelling: string): number | undefined => {
      const entity: QuotaEntity = { user: partOf(user, spelling), clientId: partOf(clientId, client.clientId) };
      return quotas.get(quotaKey(entity))?.limits.get(name);
    };
    const limit = limitOf(client.user) ?? (client.formerUser === undefined ? undefined : limitOf(client.formerUser));
    if (limit === undefined) continue;
    const sharedBy = {
      user: user === 'none' ? undefined : client.user,
      clientId: clientId === 'none' ? undefined : client.clientId,
    };
    return { limit, sharedBy };
  }
  return undefined;
}

function partOf(kind: 'named' | 'default' | 'none', name: string): QuotaPart {
  if (kind === 'none') return undefined;
  return kind === 'default' ? null : name;
}
