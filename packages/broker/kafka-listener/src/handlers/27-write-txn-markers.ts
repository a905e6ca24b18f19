/**
 * WriteTxnMarkers (27), versions 1 and 2. Kafka's admin client aborts a hanging transaction with it. Ottla's
 * coordinators send their markers on the peer port.
 */

import { ErrorCode } from '@ottla/base';
import { type WriteTxnMarkersRequest, writeTxnMarkersApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const writeTxnMarkersHandler: ApiHandler = defineHandler(writeTxnMarkersApi, {
  versions: [1, 2],
  async respond(call, request) {
    return { markers: await Promise.all(request.markers.map((marker) => write(call, marker))) };
  },
});

async function write(call: KafkaCall, marker: WriteTxnMarkersRequest['markers'][number]) {
  const { producerId, producerEpoch, coordinatorEpoch, topics } = marker;
  const partitions = topics.flatMap(({ name, partitionIndexes }) =>
    partitionIndexes.map((partition) => ({ topic: name, partition, leaderEpoch: -1 })),
  );
  const written = await call.listener.services.transactionAdmin.writeMarkers(call.caller, {
    ...{ producerId, producerEpoch, coordinatorEpoch, partitions },
    commit: marker.transactionResult,
    hasNextEpoch: marker.transactionVersion >= 2,
  });
  const codes = written.values();
  return {
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        errorCode: codes.next().value ?? ErrorCode.NONE,
      })),
    })),
  };
}
