/**
 * InitProducerId (22), versions 0 to 5. Without a transactional id, each request gets a new producer id with epoch 0.
 * With one, it gets the next epoch, after an open transaction of the id was aborted.
 */
import { initProducerIdApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { fencedIn } from './transaction-errors.ts';

export const initProducerIdHandler: ApiHandler = defineHandler(initProducerIdApi, {
  versions: [0, 5],
  async respond(call, request) {
    const { producers, transactions } = call.listener.services;
    const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request;
    const { outcome, ...identity } = await (transactionalId === null
      ? producers.initProducerId(call.caller)
      : transactions.init(call.caller, { transactionalId, timeoutMs, producerId, producerEpoch }));
    return { errorCode: fencedIn(call.version, 4, outcome.code), ...identity };
  },
});
