/** The names of the consumer's options. */
import { clientOptionNames, type KnownOptions } from '@ottla/client-core';
import type { ConsumerOptions } from './options.ts';

export const consumerOptionNames: KnownOptions<ConsumerOptions<never, never>> = {
  event: 'consumer.option.unknown',
  of: 'new Consumer',
  names: {
    ...clientOptionNames.names,
    keyDeserializer: true,
    valueDeserializer: true,
    autoOffsetReset: true,
    onMissed: true,
    rack: true,
    fetchMinBytes: true,
    fetchMaxWaitMs: true,
    fetchMaxBytes: true,
    maxPartitionFetchBytes: true,
    maxPollBytes: true,
    maxPollRecords: true,
    prefetchBytes: true,
    isolationLevel: true,
    maxDecompressedBatchBytes: true,
    checkCrcs: true,
    groupId: true,
    groupInstanceId: true,
    assignor: true,
    sessionTimeoutMs: true,
    maxPollIntervalMs: true,
    enableAutoCommit: true,
    autoCommitIntervalMs: true,
  },
  advice: {
    fromBeginning: "use the option autoOffsetReset: 'earliest' of new Consumer",
    heartbeatInterval: 'the coordinator sets the interval of heartbeats',
    partitionAssigners: 'the coordinator assigns the partitions',
    allowAutoTopicCreation: 'a consumer never creates a topic',
    concurrency: 'pass it to run',
    orderBy: 'pass it to run',
  },
};
