/**
 * ListTransactions (66), versions 0 to 2: the transactional ids that this broker coordinates, with filters for state,
 * producer id, duration and a regular expression.
 */

import { ErrorCode } from '@ottla/base';
import { ExpressionError, matchingTopics, type Transaction, transactionStates } from '@ottla/coordinators';
import { type ListTransactionsRequest, listTransactionsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const listTransactionsHandler: ApiHandler = defineHandler(listTransactionsApi, {
  versions: [0, 2],
  respond(call, request) {
    const refusal = { unknownStateFilters: [], transactionStates: [] };
    const result = call.listener.services.transactionAdmin.list(call.caller);
    const listed = result.ok ? filtered(call, request, result.reply) : undefined;
    if (listed === undefined)
      return { ...refusal, errorCode: result.ok ? ErrorCode.INVALID_REGULAR_EXPRESSION : result.outcome.code };
    return {
      errorCode: ErrorCode.NONE,
      unknownStateFilters: request.stateFilters.filter((name) => !stateNames.has(name)),
      transactionStates: listed.map(({ transactionalId, producerId, state }) => ({
        transactionalId,
        producerId,
        transactionState: state,
      })),
    };
  },
});

/** The valid state filters. They include two states that Kafka knows but never stores. */
const stateNames: ReadonlySet<string> = new Set([...transactionStates, 'Dead', 'PrepareEpochFence']);

/** The transactions that match the request's filters; undefined if its regular expression is invalid. */
function filtered(
  call: KafkaCall,
  request: ListTransactionsRequest,
  all: readonly Transaction[],
): readonly Transaction[] | undefined {
  const { durationFilter, transactionalIdPattern: pattern } = request;
  const states = new Set(request.stateFilters);
  const producerIds = new Set(request.producerIdFilters);
  const nowMs = call.listener.wallMs();
  const wanted = all
    .filter(({ state }) => states.size === 0 || states.has(state))
    .filter(({ producerId }) => producerIds.size === 0 || producerIds.has(producerId))
    .filter(({ startedMs }) => durationFilter < 0 || nowMs - startedMs > durationFilter);
  if (pattern === null || pattern === '') return wanted;
  try {
    const matching = new Set(
      matchingTopics(
        pattern,
        wanted.map(({ transactionalId }) => transactionalId),
      ),
    );
    return wanted.filter(({ transactionalId }) => matching.has(transactionalId));
  } catch (error) {
    if (error instanceof ExpressionError) return undefined;
    throw error;
  }
}
