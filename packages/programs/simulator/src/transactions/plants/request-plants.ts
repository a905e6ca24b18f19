/** Deliberate bugs, which the simulation must find. Each rewrites the requests of transactional clients before the broker gets them. */

import * as kafka from '@ottla/kafka-protocol';
import { nodeCrc32c } from '@ottla/platform-node';
import { batchBaseSequence, batchProducerEpoch, batchProducerId, setBatchProducer } from '@ottla/record-batch';
import { mapRecords, rewriting } from '../../plants/listener-plants.ts';
import type { Plant } from '../../world/plant.ts';

/** A function that returns the highest epoch that it was given for a producer id. */
function newestEpochs(): (producerId: number, epoch: number) => number {
  const epochs = new Map<number, number>();
  return (producerId, epoch) => {
    const newest = Math.max(epoch, epochs.get(producerId) ?? epoch);
    epochs.set(producerId, newest);
    return newest;
  };
}

export const requestPlants: readonly Plant[] = [
  {
    name: 'isolation-ignored',
    seed: 1,
    mistake: 'a read_committed reader gets open and aborted transactions',
    bytes: (bytes) => rewriting(bytes, kafka.fetchApi, (request) => ({ ...request, isolationLevel: 0 })),
  },
  {
    name: 'timeout-ignored',
    seed: 1,
    mistake: 'a transaction stays open after its timeout',
    bytes: (bytes) =>
      rewriting(bytes, kafka.initProducerIdApi, (request) => ({ ...request, transactionTimeoutMs: 900_000 })),
  },
  {
    name: 'unstable-offsets',
    seed: 1,
    mistake: 'a group returns its old offset while the markers of a commit are on their way',
    bytes: (bytes) => rewriting(bytes, kafka.offsetFetchApi, (request) => ({ ...request, requireStable: false })),
  },
  {
    name: 'late-end-accepted',
    seed: 2,
    mistake: 'a late EndTxn ends the transaction that is open when it arrives',
    bytes: (bytes) => {
      const newest = newestEpochs();
      return rewriting(bytes, kafka.endTxnApi, (request) => {
        const ended = newest(request.producerId, request.producerEpoch);
        return ended > request.producerEpoch ? { ...request, producerEpoch: ended + 1 } : request;
      });
    },
  },
  {
    name: 'late-write-accepted',
    seed: 1,
    mistake: 'a late Produce joins the transaction that is open when it arrives',
    bytes: (bytes) => {
      const newest = newestEpochs();
      return rewriting(bytes, kafka.produceApi, (request) =>
        mapRecords(request, (records) => {
          const copy = records.slice();
          const producer = { producerId: batchProducerId(copy, 0), baseSequence: batchBaseSequence(copy, 0) };
          const producerEpoch = newest(producer.producerId, batchProducerEpoch(copy, 0));
          setBatchProducer(copy, 0, { ...producer, producerEpoch }, nodeCrc32c);
          return copy;
        }),
      );
    },
  },
];
