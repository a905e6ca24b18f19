/** The service `Transactions`: the stream of producers, and the calls of operators. */
import { ErrorCode } from '@ottla/base';
import type { Transaction } from '@ottla/coordinators';
import type { Caller } from '@ottla/login';
import { type Node, type TransactionDescription, transactionsService } from '@ottla/rpc';
import { coordinatorOf, mustRunCoordinators } from '../groups/coordinator-node.ts';
import { lacking, type Rights } from '../lacking.ts';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { failureOf, replyOf, throwIfFailed } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const transactionCalls: Calls = unaryCalls(transactionsService, {
  async listTransactions({ services, metadata }, caller, { states }) {
    mustRunCoordinators(metadata);
    const transactions = await replyOf(services.transactionAdmin.list(caller));
    const wanted = new Set(states);
    const listed = transactions.filter(({ state }) => wanted.size === 0 || wanted.has(state));
    return { transactions: listed.map(summary) };
  },
  async describeTransaction(parts, caller, { transactionalId }) {
    mustRunCoordinators(parts.metadata);
    const result = await parts.services.transactionAdmin.describe(caller, transactionalId);
    if (!result.ok)
      return {
        coordinator: await coordinatorOrThrow(parts, caller, ['describe', transactionalId], result.outcome.code),
      };
    const topics = [...result.reply.partitions].map(([topic, indexes]) => ({ topic, partitions: [...indexes] }));
    return { transaction: { ...summary(result.reply), topics } };
  },
  async abortTransaction(parts, caller, { transactionalId }) {
    mustRunCoordinators(parts.metadata);
    const code = await parts.services.transactionAdmin.abort(caller, transactionalId);
    if (code === ErrorCode.NONE || code === ErrorCode.INVALID_TXN_STATE) return { aborted: code === ErrorCode.NONE };
    return { coordinator: await coordinatorOrThrow(parts, caller, ['write', transactionalId], code), aborted: false };
  },
  async listOpenTransactions({ services, metadata }, caller) {
    mustRunCoordinators(metadata);
    return { transactions: services.transactionAdmin.listOpen(caller) };
  },
  async abortOpenTransaction({ services }, caller, request) {
    throwIfFailed(await services.transactionAdmin.abortOpen(caller, request));
    return {};
  },
});

function summary(transaction: Transaction): TransactionDescription {
  const { transactionalId, state, producerId, producerEpoch, timeoutMs, startedMs } = transaction;
  return { transactionalId, state, producerId, producerEpoch, timeoutMs, startTimeMs: startedMs, topics: [] };
}

/** The transaction's coordinator, after NOT_COORDINATOR. Throws for any other error. */
async function coordinatorOrThrow(
  parts: GrpcListenerParts,
  caller: Caller,
  transactionalId: NonNullable<Rights['transactionalId']>,
  error: ErrorCode,
): Promise<Node> {
  if (error !== ErrorCode.NOT_COORDINATOR) throw failureOf(...lacking(parts, caller, error, { transactionalId }));
  return replyOf(coordinatorOf(parts, caller, transactionalId[1], 'transactions'));
}
