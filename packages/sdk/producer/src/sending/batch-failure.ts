/** The error that the records of a failed batch get. */
import { ErrorCode, RpcError } from '@ottla/base';
import {
  type ClusterView,
  errorOfItem,
  errorOfRpc,
  type Failure,
  InvalidStateError,
  leaderlessError,
  leaderOf,
  type OttlaClientError,
  RequestFailedError,
  TimedOutError,
} from '@ottla/client-core';
import type { PendingBatch } from '../batching/pending-batch.ts';

export function lostResponse(reason = 'the response is incomplete'): Failure {
  return { kind: 'call', error: new RpcError('internal', reason), sent: true };
}

export function topicPartitionOf(batch: PendingBatch): { readonly topic: string; readonly partition: number } {
  return { topic: batch.topic, partition: batch.partition };
}

export function failureError(
  failure: Failure,
  reason: string,
  known: {
    readonly topic: string;
    readonly partition: number;
    readonly outcome: 'unknown' | 'definitelyFailed';
    readonly sizeBytes?: number;
  },
): OttlaClientError {
  const about = `records for ${known.topic}-${known.partition}`;
  const error =
    failure.kind === 'code'
      ? errorOfItem({ code: failure.code, message: reason + sizeAdvice(failure.code, known) }, about)
      : errorOfRpc(failure.error, about);
  if (error.outcome === known.outcome) return error;
  const { kafkaError, retriable, cause } = error;
  return new TimedOutError(error.message, { kafkaError, retriable, cause, outcome: known.outcome });
}

/** The node's message names the limit, but not the command that raises it. */
function sizeAdvice(
  code: number,
  { topic, sizeBytes }: { readonly topic: string; readonly sizeBytes?: number },
): string {
  if (code !== ErrorCode.MESSAGE_TOO_LARGE || sizeBytes === undefined) return '';
  const mebibytes = Math.ceil(sizeBytes / 2 ** 20);
  return `; if the limit of the topic is too low, run "ottla config set topic ${topic} max.message.bytes=${mebibytes}MiB"`;
}

/** The error of a batch that has waited for `deliveryTimeoutMs`, with the last known obstacle. */
export function expiryError(
  batch: PendingBatch,
  view: ClusterView,
  deliveryTimeoutMs: number,
  metadataFailure: Error | undefined,
): OttlaClientError {
  const { topic, partition, recordCount } = batch;
  const reason =
    leaderOf(view, topic, partition) === undefined
      ? leaderlessError(view, topic, partition).message
      : (batch.lastFailure?.reason ?? metadataFailure?.message ?? 'they have waited for earlier requests');
  return new TimedOutError(
    `${recordCount} records for ${topic}-${partition} were not stored within deliveryTimeoutMs (${deliveryTimeoutMs} ms): ${reason}`,
    { outcome: outcomeOf(batch) },
  );
}

/**
 * An error if the topic was replaced by one that lacks the batch's partition. If the id is the same, the metadata comes from a node that
 * does not know of added partitions yet, and the batch must wait.
 */
export function lostPartitionError(batch: PendingBatch, view: ClusterView): OttlaClientError | undefined {
  const topic = view.topics.get(batch.topic);
  if (topic === undefined || batch.topicId === undefined || topic.topicId === batch.topicId) return undefined;
  const count = topic.partitions.length;
  if (count === 0 || batch.partition < count) return undefined;
  return new RequestFailedError(
    `records for ${batch.topic}-${batch.partition}: the topic was created again or restored, and has only the partitions 0 to ${count - 1}; send the records again, so that they get one of these`,
    { kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION', retriable: true, outcome: outcomeOf(batch) },
  );
}

/** The error of a batch after an internal fault. Its outcome is unknown once it is encoded, because it may have been sent. */
export function faultError({ message, cause }: OttlaClientError, batch: PendingBatch): OttlaClientError {
  const outcome = batch.bytes === undefined ? outcomeOf(batch) : 'unknown';
  return new InvalidStateError(`records for ${batch.topic}-${batch.partition}: ${message}`, { cause, outcome });
}

function outcomeOf(batch: PendingBatch): 'unknown' | 'definitelyFailed' {
  return batch.mayHaveTakenEffect ? 'unknown' : 'definitelyFailed';
}
