/** AlterClientQuotas (49), versions 0 to 1: sets and removes limits of users and client ids (KIP-546). */
import { success } from '@ottla/base';
import { alterClientQuotasApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const alterClientQuotasHandler: ApiHandler = defineHandler(alterClientQuotasApi, {
  versions: [0, 1],
  exclusive: true,
  async respond(call, request) {
    const { validateOnly } = request;
    const entries = request.entries.map(({ entity, ops }) => ({
      parts: entity.map(({ entityType: type, entityName: name }) => ({ type, name })),
      changes: ops.map(({ key: name, value, remove }) => ({ name, value: remove ? undefined : value })),
    }));
    const outcomes = await call.listener.services.quotas.alter(call.caller, { entries, validateOnly });
    return {
      entries: request.entries.map(({ entity }, index) => {
        // Kafka puts the client id before the user, whatever the order of the request.
        const parts = entity.toSorted(
          (one, other) => Number(one.entityType === 'user') - Number(other.entityType === 'user'),
        );
        return { ...errorFields(outcomes[index] ?? success), entity: parts };
      }),
    };
  },
});
