import type { Admission, DiskSpace } from '@ottla/admission';
import { type Clock, describeError, ErrorCode } from '@ottla/base';
import type { AppendOutcome } from '@ottla/log';
import type { Caller } from '@ottla/login';
import { isInternalTopic, type MetadataAccess } from '@ottla/metadata-core';
import {
  type Cancel,
  findPermitted,
  nothingToCancel,
  type Partition,
  type PartitionLookup,
  type PartitionTable,
  type Purgatory,
  topicDenial,
  topicOf,
} from '@ottla/partitions';
import {
  batchHeaderBytes,
  batchIsTransactional,
  batchMagic,
  batchMagic2,
  batchPrefixBytes,
  batchProducerEpoch,
  batchProducerId,
  batchSizeBytes,
} from '@ottla/record-batch';
import { produceWaitMsMax } from '../limits.ts';
import type { RefusalMetrics } from '../measuring/refusal-metrics.ts';
import { transactionRefusal } from '../transactions/transactions-service.ts';
import type { WriteGate } from '../transactions/write-gate.ts';
import { type CheckedBatch, checkBatch } from './batch-checks.ts';
import type { PreparedBatch } from './batch-preparation.ts';
import { DelayedProduce } from './delayed-produce.ts';
import type { ProducePartition, ProduceRequest, ProduceResult } from './produce-types.ts';
import type { ValidationContext } from './record-validation.ts';

/** The collaborators of the service. */
export interface ProduceContext extends ValidationContext {
  readonly clock: Clock;
  readonly metadata: MetadataAccess;
  readonly partitions: PartitionTable;
  readonly admission: Admission;
  readonly diskSpace: Pick<DiskSpace, 'refusal'>;
  readonly waiting: Purgatory;
  readonly refusals: RefusalMetrics;
  readonly gate: Pick<WriteGate, 'enter'>;
}

/**
 * Appends the batches of produce requests, partition by partition, in the order of the calls. The append is done when
 * the call returns, unless this batch or an earlier one is still being prepared by the worker pool, or waits
 * for the coordinator of its transaction. The answer is given
 * once: when every partition has the durability that `acks` demands, or at the timeout. It never contains
 * UNKNOWN_SERVER_ERROR, because Kafka's producers then send the batch again under a new producer id.
 */
export class ProduceService {
  readonly #context: ProduceContext;

  constructor(context: ProduceContext) {
    this.#context = context;
  }

  /** The results have the order of the request. `answer` may be called before this returns. */
  produce(caller: Caller, request: ProduceRequest, answer: (results: readonly ProduceResult[]) => void): Cancel {
    const { waiting } = this.#context;
    const delayed = new DelayedProduce([], (done) => {
      waiting.leave(done);
      this.#measure(done.results);
      answer(done.results);
    });
    const nowMs = this.#context.clock.wallMs();
    for (let slot = 0; slot < request.partitions.length; slot += 1) {
      const item = request.partitions[slot];
      if (item !== undefined) this.#produceOne({ caller, request, delayed, slot, nowMs }, item);
    }
    if (!delayed.isOpen) {
      this.#measure(delayed.results);
      answer(delayed.results);
      return nothingToCancel;
    }
    delayed.seal(waiting.after(waitMsOf(request, delayed.awaitsFollowers)));
    waiting.enter(delayed);
    return () => {
      waiting.leave(delayed);
      delayed.abandon();
    };
  }

  #measure(results: readonly ProduceResult[]): void {
    for (const { error } of results)
      if (error !== ErrorCode.NONE) this.#context.refusals.partitionFailed('Produce', error);
  }

  #produceOne(call: ProduceCall, item: ProducePartition): void {
    const found = this.#find(call, item);
    if (found.error === ErrorCode.NOT_LEADER_OR_FOLLOWER) this.#noteEarly(found, item);
    call.delayed.results[call.slot] =
      found.partition === undefined ? this.#refusal(call, item, found) : this.#append(call, found.partition, item);
  }

  #refusal({ caller }: ProduceCall, { topic }: ProducePartition, found: PartitionLookup): ProduceResult {
    const { error, currentLeader } = found;
    if (error !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) return { ...failure(error), currentLeader };
    return failure(error, topicDenial(this.#context.admission, caller, 'write', topic).message);
  }

  /**
   * Notes batches for a partition that this broker will lead, but has not opened yet, or cannot lead before it is
   * registered. A follower notes them too, because it may learn of its election before the next batch arrives.
   */
  #noteEarly(found: PartitionLookup, item: ProducePartition): void {
    const { metadata, partitions } = this.#context;
    const topic = topicOf(metadata, item.topic);
    if (topic === undefined || item.batches === undefined) return;
    const { nodeId } = metadata.quorum.local();
    const open = partitions.get(topic.id, item.partition);
    open?.log.producers.noteRefused(item.batches);
    if (found.currentLeader?.leaderId === nodeId) partitions.earlyWrites.note(topic.id, item.partition, item.batches);
  }

  #find(call: ProduceCall, item: ProducePartition): PartitionLookup {
    const found = findPermitted(this.#context, call.caller, 'write', item);
    if (found.topicName === undefined) return found;
    // Only the coordinators write to these topics.
    if (isInternalTopic(found.topicName))
      return { ...found, partition: undefined, error: ErrorCode.INVALID_TOPIC_EXCEPTION };
    if (found.partition !== undefined && !found.partition.isLeader)
      return { ...found, partition: undefined, error: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    return found;
  }

  /** Appends immediately if the batch is ready and no earlier one waits. Otherwise the append waits for its turn. */
  #append(call: ProduceCall, partition: Partition, item: ProducePartition): ProduceResult {
    const { request, delayed, slot } = call;
    const error = this.#reasonAgainst(request, partition, item);
    const { batches } = item;
    if (batches === undefined) return failure(error);
    if (partition.whyReadOnly !== undefined) return failure(ErrorCode.POLICY_VIOLATION, partition.whyReadOnly);
    const { refusal: noSpace } = this.#context.diskSpace;
    if (error !== ErrorCode.NONE || noSpace !== undefined) {
      partition.log.producers.noteRefused(batches);
      if (noSpace !== undefined && partition.replicas !== undefined) partition.replicas.hasRefusedWrites = true;
      return error === ErrorCode.NONE ? failure(ErrorCode.KAFKA_STORAGE_ERROR, noSpace) : failure(error);
    }
    if (isTransactional(batches)) return this.#appendInTransaction(call, partition, batches);
    const checked = checkBatch(this.#context, partition, batches);
    const queue = request.guard?.queue ?? partition.appendQueue;
    if (!(checked instanceof Promise) && queue.isFree) {
      const stored = this.#store(request, partition, { batches, checked }, call.nowMs);
      if (stored.outcome === undefined) return stored.result;
      delayed.results[slot] = stored.result;
      if (request.acks !== 'none') delayed.beginWait(slot, partition, request.acks);
      delayed.setWait(slot, partition.noteAppended(stored.outcome, request.acks, delayed, slot));
      return delayed.results[slot] ?? stored.result;
    }
    delayed.beginWait(slot, partition, request.acks);
    request.bufferRef?.retain();
    queue.add(checked, (ready) => {
      this.#appendLater(call, partition, { batches, checked: ready });
      request.bufferRef?.release();
    });
    // A placeholder: the result follows after the append.
    return failure(ErrorCode.REQUEST_TIMED_OUT);
  }

  /** The gate decides in the turn of the append, because the transaction may end while the batch is prepared. */
  #appendInTransaction(call: ProduceCall, partition: Partition, batches: Uint8Array): ProduceResult {
    const { request, delayed, slot } = call;
    const { transactionalId = '', addsPartitions: verifyOnly = false } = request;
    const refused =
      transactionalId === ''
        ? noTransactionalId
        : transactionRefusal(this.#context, call.caller, 'write', transactionalId);
    if (refused !== undefined) return failure(refused.code, refused.message);
    const producer = { producerId: batchProducerId(batches, 0), producerEpoch: batchProducerEpoch(batches, 0) };
    if (!Number.isSafeInteger(producer.producerId) || producer.producerId < 0) return failure(ErrorCode.INVALID_RECORD);
    delayed.beginWait(slot, partition, request.acks);
    request.bufferRef?.retain();
    this.#context.gate.enter(partition, { ...producer, transactionalId, verifyOnly }, batches.length, (pass) => {
      const append = (ready: CheckedBatch): void => {
        this.#appendLater(call, partition, { batches, checked: ready, refusal: pass.use() });
        request.bufferRef?.release();
      };
      const checked = checkBatch(this.#context, partition, batches);
      if (!(checked instanceof Promise) && partition.appendQueue.isFree) append(checked);
      else partition.appendQueue.add(checked, append);
    });
    return delayed.results[slot] ?? failure(ErrorCode.REQUEST_TIMED_OUT);
  }

  /** The batch is appended even if the client has disconnected or the request has timed out meanwhile. */
  #appendLater({ request, delayed, slot }: ProduceCall, partition: Partition, batch: ReadyBatch): void {
    const { result, outcome } = this.#storeIfLeading(request, partition, batch);
    const acks = delayed.isWaiting(slot) ? request.acks : 'none';
    if (outcome === undefined || acks === 'none') delayed.finish(slot, result);
    else delayed.results[slot] = result;
    if (outcome !== undefined) delayed.setWait(slot, partition.noteAppended(outcome, acks, delayed, slot));
  }

  #storeIfLeading(request: ProduceRequest, partition: Partition, batch: ReadyBatch): StoredBatch {
    if (!partition.isLeader) {
      const result = { ...failure(ErrorCode.NOT_LEADER_OR_FOLLOWER), currentLeader: partition.currentLeader };
      return { result, outcome: undefined };
    }
    const { refusal = ErrorCode.NONE } = batch;
    const lacksReplicas = request.acks === 'all' && !partition.hasEnoughReplicas;
    if (refusal === ErrorCode.NONE && !lacksReplicas)
      return this.#store(request, partition, batch, this.#context.clock.wallMs());
    partition.log.producers.noteRefused(batch.batches);
    const result =
      refusal === ErrorCode.NONE ? failure(ErrorCode.NOT_ENOUGH_REPLICAS) : failure(refusal, gateMessages.get(refusal));
    return { result, outcome: undefined };
  }

  #store(request: ProduceRequest, partition: Partition, { batches, checked }: ReadyBatch, nowMs: number): StoredBatch {
    const { prepared, schemaFault } = checked;
    let refused = prepared === undefined ? undefined : faultOf(prepared);
    // A repeated batch is in the log already, even if its schema was deleted or the validation was turned on since then.
    if (schemaFault !== undefined && !partition.log.producers.isRepeated(batches))
      refused ??= { ...failure(schemaFault.code, schemaFault.message), recordFaults: schemaFault.recordFaults };
    if (request.guard?.holds() === false) refused ??= failure(ErrorCode.OFFSET_NOT_AVAILABLE);
    if (refused !== undefined) {
      partition.log.producers.noteRefused(batches);
      return { result: refused, outcome: undefined };
    }
    const recompressed = prepared?.recompressed;
    const bufferRef = recompressed === undefined ? request.bufferRef : undefined;
    const known = { recordTimes: prepared, bufferRef, keepsSequence: request.addsPartitions };
    const outcome = partition.append(recompressed ?? batches, nowMs, known);
    if (outcome.kind === 'refused')
      return { result: failure(safeCode(outcome.errorCode), outcome.message), outcome: undefined };
    const result: ProduceResult = {
      error: ErrorCode.NONE,
      message: '',
      baseOffset: outcome.startOffset,
      logAppendTimeMs: outcome.logAppendTimeMs,
      logStartOffset: partition.tiers?.records?.startOffset ?? outcome.logStartOffset,
      currentLeader: undefined,
    };
    return { result, outcome };
  }

  #reasonAgainst(request: ProduceRequest, partition: Partition, item: ProducePartition): ErrorCode {
    if (item.batches === undefined || !isAtMostOneBatch(item.batches)) return ErrorCode.INVALID_RECORD;
    if (request.acks !== 'none' && this.#context.waiting.isFull) return ErrorCode.REQUEST_TIMED_OUT;
    if (request.acks === 'all' && !partition.hasEnoughReplicas) return ErrorCode.NOT_ENOUGH_REPLICAS;
    return ErrorCode.NONE;
  }
}

const noTransactionalId = {
  code: ErrorCode.INVALID_TXN_STATE,
  message: 'The batch belongs to a transaction, but the request has no transactional id.',
};

/** The causes that the usual sentence of the code does not name. */
const gateMessages: ReadonlyMap<ErrorCode, string> = new Map([
  [ErrorCode.NOT_ENOUGH_REPLICAS, 'The coordinator of the transaction has not confirmed the write; send it again.'],
  [ErrorCode.TRANSACTION_ABORTABLE, 'The partition does not belong to an open transaction of this producer.'],
  [ErrorCode.POLICY_VIOLATION, 'The coordinator of the transaction has no memory for more partitions.'],
]);

/**
 * The client's timeout covers the wait for other replicas. As in Kafka, it does not cover the wait for the leader's own
 * disk.
 */
function waitMsOf({ timeoutMs, waitMsMax = produceWaitMsMax }: ProduceRequest, awaitsFollowers: boolean): number {
  return awaitsFollowers ? Math.min(Math.max(timeoutMs, 0), waitMsMax) : waitMsMax;
}

/** A batch that can be appended, with the results of its checks. */
interface ReadyBatch {
  readonly batches: Uint8Array;
  readonly checked: CheckedBatch;
  /** The decision about the batch's transaction. Default: NONE. */
  readonly refusal?: ErrorCode;
}

/** The result so far. Without an outcome it is final. */
interface StoredBatch {
  readonly result: ProduceResult;
  readonly outcome: Exclude<AppendOutcome, { kind: 'refused' }> | undefined;
}

interface ProduceCall {
  readonly caller: Caller;
  readonly request: ProduceRequest;
  readonly delayed: DelayedProduce;
  readonly slot: number;
  /** The wall time of the batches that are appended during the call. */
  readonly nowMs: number;
}

/**
 * Whether there is at most one batch: a produce request may not contain more for one partition. The log checks the
 * batch itself.
 */
function isAtMostOneBatch(bytes: Uint8Array): boolean {
  if (bytes.length < batchPrefixBytes) return bytes.length > 0;
  return batchSizeBytes(bytes, 0) >= bytes.length || batchSizeBytes(bytes, 0) < batchHeaderBytes;
}

/** Whether the batch claims to belong to a transaction. */
function isTransactional(bytes: Uint8Array): boolean {
  return bytes.length >= batchHeaderBytes && batchMagic(bytes, 0) === batchMagic2 && batchIsTransactional(bytes, 0);
}

/** A compacted topic keeps the last record of each key, so it rejects records without a key. */
function faultOf({ faultCode, faultMessage, keyless }: PreparedBatch): ProduceResult | undefined {
  if (faultCode !== ErrorCode.NONE) return failure(faultCode, faultMessage);
  if (keyless.length === 0) return undefined;
  const message = 'A record of a compacted topic needs a key.';
  return { ...failure(ErrorCode.INVALID_RECORD, message), recordFaults: keyless.map((index) => ({ index, message })) };
}

/**
 * Kafka's producers react to UNKNOWN_SERVER_ERROR by sending the batch again under a new producer id. Here it can only
 * mean a storage error.
 */
function safeCode(code: number): ErrorCode {
  return code === ErrorCode.UNKNOWN_SERVER_ERROR ? ErrorCode.KAFKA_STORAGE_ERROR : (code as ErrorCode);
}

function failure(error: ErrorCode, message?: string): ProduceResult {
  return {
    error,
    message: message ?? describeError(error).sentence,
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    currentLeader: undefined,
  };
}
