/** The errors with which a subscription ends. */
import { ErrorCode, messageOf, RpcError } from '@ottla/base';
import { batchBaseOffset, batchEndOffset, type RecordBatchError } from '@ottla/record-batch';

/** The advice for the error of a partition; empty if the usual sentence of the code is enough. */
export function sentenceFor(error: ErrorCode, partition: number): string {
  if (error !== ErrorCode.OFFSET_OUT_OF_RANGE) return '';
  return `the position in partition ${partition} is not in the log (any more); subscribe again from the earliest message`;
}

/** Names the offset after the batch, because the client sees no batches and could not find it. */
export function unreadableBatchError(partition: number, batch: Uint8Array, cause: RecordBatchError): RpcError {
  const endOffset = batchEndOffset(batch, 0);
  const message = `the messages at offsets ${batchBaseOffset(batch, 0)} to ${endOffset - 1} of partition ${partition} cannot be read; to skip them, subscribe again with offset ${endOffset} for that partition in start.offsets. ${cause.message}`;
  return new RpcError('dataLoss', message, { cause, kafkaCode: ErrorCode.CORRUPT_MESSAGE });
}

export function rpcErrorOf(error: unknown): RpcError {
  return error instanceof RpcError ? error : new RpcError('internal', messageOf(error), { cause: error });
}
