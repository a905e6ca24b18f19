/** The error that the records of a failed batch get. */
import { RpcError } from '@ottla/base';
import { errorOfItem, errorOfRpc, type Failure, type OttlaClientError, TimedOutError } from '@ottla/client-core';
import type { PendingBatch } from '../batching/pending-batch.ts';

export function lostAnswer(): Failure {
  return { kind: 'call', error: new RpcError('internal', 'the response is incomplete'), sent: true };
}

export function place(batch: PendingBatch): { readonly topic: string; readonly partition: number } {
  return { topic: batch.topic, partition: batch.partition };
}

export function failureError(
  failure: Failure,
  reason: string,
  known: { readonly topic: string; readonly partition: number; readonly outcome: 'unknown' | 'definitelyFailed' },
): OttlaClientError {
  const about = `records for ${known.topic}-${known.partition}`;
  const error =
    failure.kind === 'code'
      ? errorOfItem({ code: failure.code, message: reason }, about)
      : errorOfRpc(failure.error, about);
  if (error.outcome === known.outcome) return error;
  const { kafkaError, retriable, cause } = error;
  return new TimedOutError(error.message, { kafkaError, retriable, cause, outcome: known.outcome });
}
