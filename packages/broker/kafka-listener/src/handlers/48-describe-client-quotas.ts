/** DescribeClientQuotas (48), versions 0 to 1: the limits of users and client ids that match a filter (KIP-546). */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import {
  type DescribeClientQuotasRequest,
  type DescribeClientQuotasResponseInput,
  describeClientQuotasApi,
} from '@ottla/kafka-protocol';
import type { ClientQuota, QuotaCondition } from '@ottla/metadata-core';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const describeClientQuotasHandler: ApiHandler = defineHandler(describeClientQuotasApi, {
  versions: [0, 1],
  respond(call, request) {
    const conditions = conditionsOf(request);
    const all = 'code' in conditions ? [] : conditions.all;
    const found = call.listener.services.quotas.describe(call.caller, all, request.strict);
    if (!found.ok) return refused(found.outcome);
    if ('code' in conditions) return refused(conditions);
    return { errorCode: 0, errorMessage: '', entries: conditions.ofAddresses ? [] : found.reply.map(entryOf) };
  },
});

/** The order of Kafka's responses, on which the tests of some clients depend. */
const limitOrder = ['consumer_byte_rate', 'request_percentage', 'producer_byte_rate'];

const matchExact = 0;
const matchDefault = 1;
const matchAny = 2;

function refused(why: ProtocolOutcome): DescribeClientQuotasResponseInput {
  return { ...errorFields(why), entries: null };
}

interface Conditions {
  readonly all: readonly QuotaCondition[];
  /** The filter asks for quotas of IP addresses, which are not supported. */
  readonly ofAddresses: boolean;
}

function conditionsOf({ components }: DescribeClientQuotasRequest): Conditions | ProtocolOutcome {
  const refused = (sentence: string): ProtocolOutcome => outcome(ErrorCode.INVALID_REQUEST, sentence);
  const all: QuotaCondition[] = [];
  const seen = new Set<string>();
  for (const { entityType: type, matchType, match } of components) {
    if (type === '') return refused('The filter names an entity without a type.');
    if (seen.has(type)) return refused(`The filter names ${type.slice(0, 100)} twice.`);
    seen.add(type);
    if (type !== 'user' && type !== 'client-id' && type !== 'ip')
      return outcome(
        ErrorCode.UNSUPPORTED_VERSION,
        `There are no quotas for entities of type "${type.slice(0, 100)}".`,
      );
    if ((matchType === matchExact) !== (match !== null) || matchType < matchExact || matchType > matchAny)
      return refused(`The filter for ${type} needs match type 0 with a name, or 1 or 2 without.`);
    if (type !== 'ip') all.push({ type, match: matchType === matchDefault ? null : (match ?? undefined) });
  }
  const ofAddresses = seen.has('ip');
  if (ofAddresses && all.length > 0) return refused('A filter for ip cannot be combined with other filters.');
  return { all, ofAddresses };
}

function entryOf({ entity, limits }: ClientQuota): NonNullable<DescribeClientQuotasResponseInput['entries']>[number] {
  const parts = [
    { entityType: 'client-id', entityName: entity.clientId },
    { entityType: 'user', entityName: entity.user },
  ];
  return {
    entity: parts.flatMap(({ entityType, entityName }) =>
      entityName === undefined ? [] : [{ entityType, entityName }],
    ),
    values: [...limits]
      .map(([key, value]) => ({ key, value }))
      .sort((one, other) => limitOrder.indexOf(one.key) - limitOrder.indexOf(other.key)),
  };
}
