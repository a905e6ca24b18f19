/** DescribeTransactions (65), version 0: the state of transactional ids that this broker coordinates. */

import { ErrorCode } from '@ottla/base';
import { describeTransactionsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const describeTransactionsHandler: ApiHandler = defineHandler(describeTransactionsApi, {
  versions: [0, 0],
  async respond(call, request) {
    const states = request.transactionalIds.map((transactionalId) => describe(call, transactionalId));
    return { transactionStates: await Promise.all(states) };
  },
});

async function describe(call: KafkaCall, transactionalId: string) {
  const result = await call.listener.services.transactionAdmin.describe(call.caller, transactionalId);
  const found = result.ok ? result.reply : undefined;
  return {
    errorCode: result.ok ? ErrorCode.NONE : result.outcome.code,
    transactionalId,
    transactionState: found?.state ?? '',
    transactionTimeoutMs: found?.timeoutMs ?? 0,
    transactionStartTimeMs: found?.startedMs ?? 0,
    producerId: found?.producerId ?? 0,
    producerEpoch: found?.producerEpoch ?? 0,
    topics: [...(found?.partitions ?? [])].map(([topic, indexes]) => ({ topic, partitions: [...indexes] })),
  };
}
