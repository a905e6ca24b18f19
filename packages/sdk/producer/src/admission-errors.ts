/** The errors of a record that cannot be added to a batch. */
import {
  BufferFullError,
  errorOfItem,
  type MetadataView,
  type OttlaClientError,
  RequestFailedError,
  shown,
  TimedOutError,
} from '@ottla/client-core';
import type { Accumulator } from './batching/accumulator.ts';
import type { ProducerSettings } from './options.ts';

export function blockedTooLong(
  topic: string,
  settings: ProducerSettings,
  { accumulator, metadata }: { readonly accumulator: Accumulator; readonly metadata: MetadataView },
): OttlaClientError {
  const { maxBlockMs, bufferMemory } = settings;
  if (!accumulator.hasRoom)
    return new BufferFullError(
      `a record for ${topic} did not fit into bufferMemory (${bufferMemory} bytes) within maxBlockMs (${maxBlockMs} ms); send slower or raise one of them`,
    );
  const problem = metadata.view.problems.get(topic);
  const { failure } = metadata;
  const lastFailure = failure === undefined ? 'no node responded' : failure.message;
  const reason = problem === undefined ? lastFailure : errorOfItem(problem, 'the cluster returned').message;
  return new TimedOutError(
    `the partitions of topic ${topic} were not known within maxBlockMs (${maxBlockMs} ms): ${reason}`,
    failure === undefined ? {} : { cause: failure },
  );
}

export function noSuchPartition(topic: string, partition: number, count: number): OttlaClientError {
  const given = typeof partition === 'number' ? partition : `(${shown(partition)})`;
  return new RequestFailedError(`topic ${topic} has no partition ${given}; it has partitions 0 to ${count - 1}`, {
    kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION',
  });
}
