/** The names of the producer's options. */
import { clientOptionNames, type KnownOptions } from '@ottla/client-core';
import type { ProducerOptions } from './options.ts';

export const producerOptionNames: KnownOptions<ProducerOptions<never, never>> = {
  event: 'producer.option.unknown',
  of: 'new Producer',
  names: {
    ...clientOptionNames.names,
    keySerializer: true,
    valueSerializer: true,
    partitioner: true,
    acks: true,
    batchSize: true,
    lingerMs: true,
    bufferMemory: true,
    maxBlockMs: true,
    retries: true,
    deliveryTimeoutMs: true,
    maxInFlightRequestsPerConnection: true,
    maxRequestSize: true,
    enableIdempotence: true,
    compressionType: true,
    allowAutoTopicCreation: true,
    transactionalId: true,
    transactionTimeoutMs: true,
    awaitVisibility: true,
  },
};
