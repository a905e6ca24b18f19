/**
 * AddPartitionsToTxn (24), versions 0 to 5. Producers send the versions up to 3. The later ones carry many transactions
 * and can ask for a check only. Kafka's brokers send them to each other; Ottla's use the peer port.
 */

import { ErrorCode } from '@ottla/base';
import { type AddPartitionsToTxnRequest, addPartitionsToTxnApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';
import { fencedIn } from './transaction-errors.ts';

export const addPartitionsToTxnHandler: ApiHandler = defineHandler(addPartitionsToTxnApi, {
  versions: [0, 5],
  async respond(call, request) {
    if (call.version >= 4) {
      const results = request.transactions.map(async (transaction) => ({
        transactionalId: transaction.transactionalId,
        topicResults: await add(call, transaction),
      }));
      return { errorCode: ErrorCode.NONE, resultsByTransaction: await Promise.all(results) };
    }
    const resultsByTopicV3AndBelow = await add(call, {
      transactionalId: request.v3AndBelowTransactionalId,
      producerId: request.v3AndBelowProducerId,
      producerEpoch: request.v3AndBelowProducerEpoch,
      topics: request.v3AndBelowTopics,
      verifyOnly: false,
    });
    return { resultsByTopicV3AndBelow };
  },
});

async function add(call: KafkaCall, { topics, ...writer }: AddPartitionsToTxnRequest['transactions'][number]) {
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ topic: name, partition })),
  );
  const codes = (await call.listener.services.transactions.addPartitions(call.caller, writer, partitions)).values();
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: fencedIn(call.version, 2, codes.next().value ?? ErrorCode.NONE),
    })),
  }));
}
