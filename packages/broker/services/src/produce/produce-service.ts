import { describeError, ErrorCode, messageOf, type Timers } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { isInternalTopic } from '@ottla/metadata-core';
import {
  type Cancel,
  findPermitted,
  nothingToCancel,
  type Partition,
  type PartitionLookup,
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
import type { ServiceContext } from '../service-context.ts';
import { type RightsLost, StreamRights } from '../stream-rights.ts';
import { transactionRefusal } from '../transactions/transactions-service.ts';
import type { WriteGate } from '../transactions/write-gate.ts';
import { type CheckedBatch, checkBatch } from './batch-checks.ts';
import { BatchOpener } from './batch-opener.ts';
import { DelayedProduce } from './delayed-produce.ts';
import type { OpenerContext, PreparedBatch } from './prepared-batch.ts';
import type { ProducePartition, ProduceRequest, ProduceResult } from './produce-types.ts';
import type { ValidationContext } from './record-validation.ts';
import { WideRequests } from './wide-requests.ts';

type Respond = (results: readonly ProduceResult[]) => void;

export interface ProduceContext
  extends OpenerContext,
    ValidationContext,
    ServiceContext<'clock' | 'logger' | 'metadata' | 'partitions' | 'admission' | 'waiting'> {
  readonly timers: Timers;
  readonly refusals: RefusalMetrics;
  readonly gate: Pick<WriteGate, 'enter'>;
}

/**
 * Appends the batches of produce requests, partition by partition, in the order of the calls. The append is done when
 * the call returns, unless this batch or an earlier one is still being prepared by the worker pool, or waits
 * for the coordinator of its transaction, or among `WideRequests`. The response is sent
 * once: when every partition has the durability that `acks` demands, or at the timeout. It never contains
 * UNKNOWN_SERVER_ERROR, because Kafka's producers then send the batch again under a new producer id.
 */
export class ProduceService {
  readonly #context: ProduceContext & { readonly opener: BatchOpener };
  readonly #wide: WideRequests;

  constructor(context: ProduceContext) {
    this.#context = { ...context, opener: new BatchOpener(context) };
    this.#wide = new WideRequests(context);
  }

  /** The results have the order of the request. `respond` may be called before this returns. */
  produce(caller: Caller, request: ProduceRequest, respond: Respond): Cancel {
    if (request.guard === undefined && this.#wide.takes(request))
      return this.#produceInSlices(caller, request, respond);
    let isOpen = true;
    const ended = (): void => {
      if (isOpen) this.#wide.smallEnded();
      isOpen = false;
    };
    const delayed = new DelayedProduce([], (done) => {
      this.#respond(done, respond);
      ended();
    });
    this.#produceSlots({ caller, request, delayed }, 0, request.partitions.length);
    if (!this.#await(request, delayed, respond)) return nothingToCancel;
    this.#wide.smallBegan();
    return () => {
      this.#abandon(delayed);
      ended();
    };
  }

  /** Calls `onLost` when a stream of produce requests may write to none of its topics any more. Close the result with the stream. */
  watchRights(caller: Caller, onLost: RightsLost): StreamRights {
    return new StreamRights(this.#context, caller, 'write', onLost);
  }

  /** Appends the waiting batches before the broker gives up its partitions. A producer with `acks=0` would not send them again. */
  appendWaiting(): void {
    this.#wide.appendAll();
    this.#context.opener.hurry();
  }

  #produceInSlices(caller: Caller, request: ProduceRequest, respond: Respond): Cancel {
    const delayed = new DelayedProduce([], (done) => this.#respond(done, respond));
    let isCancelled = false;
    request.bufferRef?.retain();
    this.#wide.add(request, (from, to) => {
      try {
        this.#produceSlots({ caller, request, delayed }, from, to);
      } catch (error) {
        // A slice runs in the background, so no connection would catch this error, and it would stop the process.
        this.#context.logger.error('produce.failed', { reason: messageOf(error) });
        for (let slot = from; slot < to; slot += 1) delayed.results[slot] ??= failure(ErrorCode.KAFKA_STORAGE_ERROR);
      }
      if (to < request.partitions.length) return;
      request.bufferRef?.release();
      if (isCancelled) delayed.abandon();
      else this.#await(request, delayed, respond);
    });
    return () => {
      isCancelled = true;
      this.#abandon(delayed);
    };
  }

  #produceSlots(
    { caller, request, delayed }: Omit<ProduceCall, 'slot' | 'nowMs' | 'gatherBytes'>,
    from: number,
    to: number,
  ): void {
    const nowMs = this.#context.clock.wallMs();
    const gatherBytes = to - from === request.partitions.length ? gatherBytesOf(request) : 0;
    for (let slot = from; slot < to; slot += 1) {
      const item = request.partitions[slot];
      if (item !== undefined) this.#produceOne({ caller, request, delayed, slot, nowMs, gatherBytes }, item);
    }
  }

  /** Waits for the acknowledgements, once all partitions have begun their appends. False if the request has completed at once. */
  #await(request: ProduceRequest, delayed: DelayedProduce, respond: Respond): boolean {
    const { waiting } = this.#context;
    if (!delayed.isOpen) {
      this.#respond(delayed, respond);
      return false;
    }
    delayed.seal(waiting.after(waitMsOf(request, delayed.awaitsFollowers)));
    waiting.enter(delayed);
    return true;
  }

  #respond(delayed: DelayedProduce, respond: Respond): void {
    this.#context.waiting.leave(delayed);
    this.#measure(delayed.results);
    respond(delayed.results);
  }

  #abandon(delayed: DelayedProduce): void {
    this.#context.waiting.leave(delayed);
    delayed.abandon();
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
    if (error !== ErrorCode.TOPIC_AUTHORIZATION_FAILED) return { ...failure(error, found.message), currentLeader };
    return failure(error, topicDenial(this.#context.admission, caller, 'write', topic).message);
  }

  /**
   * Notes the rejected batches of an idempotent producer, so that its next batch cannot overtake them when this broker starts to lead. That
   * concerns a partition that is not open yet, and a follower, which may learn of its election before the next batch arrives.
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
    const { batches } = item;
    if (batches === undefined) return failure(ErrorCode.INVALID_RECORD);
    const refusal = this.#refusalBeforeChecks(request, partition, batches);
    if (refusal !== undefined) return noteRefused(partition, batches, refusal);
    if (isTransactional(batches) && request.guard?.pass === undefined)
      return this.#appendInTransaction(call, partition, batches);
    const checked = checkBatch(this.#context, partition, batches);
    const queue = request.guard?.queue ?? partition.appendQueue;
    delayed.beginWait(slot, partition, request.acks);
    if (!(checked instanceof Promise) && queue.isFree) this.#store(call, partition, { batches, checked }, call.nowMs);
    else {
      request.bufferRef?.retain();
      queue.add(checked, (ready) => {
        this.#store(call, partition, { batches, checked: ready }, this.#context.clock.wallMs());
        request.bufferRef?.release();
      });
    }
    // The failure is a placeholder until the append.
    return delayed.results[slot] ?? failure(ErrorCode.REQUEST_TIMED_OUT);
  }

  /**
   * Appends a transactional batch once the `WriteGate` has verified its transaction. The gate's pass is checked again at the moment of the
   * append, because the transaction may end while the batch is prepared.
   */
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
        this.#store(call, partition, { batches, checked: ready, refusal: pass.use() }, this.#context.clock.wallMs());
        request.bufferRef?.release();
      };
      const checked = checkBatch(this.#context, partition, batches);
      if (!(checked instanceof Promise) && partition.appendQueue.isFree) append(checked);
      else partition.appendQueue.add(checked, append);
    });
    return delayed.results[slot] ?? failure(ErrorCode.REQUEST_TIMED_OUT);
  }

  /** The batch is appended even if the client has disconnected or the request has timed out meanwhile. */
  #store(call: ProduceCall, partition: Partition, batch: ReadyBatch, nowMs: number): void {
    const { request, delayed, slot, gatherBytes } = call;
    const { batches, checked } = batch;
    // A former leader cannot judge the batch, so the client must get the partition's refusal and try the new leader.
    const fault = partition.isLeader ? faultInTurn(request, partition, batch) : undefined;
    if (fault !== undefined) {
      delayed.finish(slot, noteRefused(partition, batches, fault));
      return;
    }
    const recompressed = checked.prepared?.recompressed;
    const outcome = partition.append(recompressed ?? batches, nowMs, {
      acks: request.acks,
      waiter: delayed.isWaiting(slot) ? delayed : undefined,
      slot,
      recordTimes: checked.prepared,
      bufferRef: recompressed === undefined ? request.bufferRef : undefined,
      keepsSequence: request.addsPartitions,
      gatherBytes,
    });
    if (outcome.kind !== 'refused') return;
    const currentLeader = outcome.reason === 'role' ? partition.currentLeader : undefined;
    delayed.finish(slot, { ...failure(safeCode(outcome.errorCode), outcome.message), currentLeader });
  }

  /** Rejects early what the append would reject anyway, so that the batch is not decompressed in vain. */
  #refusalBeforeChecks({ acks }: ProduceRequest, partition: Partition, batches: Uint8Array): ProduceResult | undefined {
    if (!isAtMostOneBatch(batches)) return failure(ErrorCode.INVALID_RECORD);
    const refusal = partition.refusalOf('client', acks);
    if (refusal !== undefined) return failure(refusal.errorCode, refusal.message);
    return acks !== 'none' && this.#context.waiting.isFull ? failure(ErrorCode.REQUEST_TIMED_OUT) : undefined;
  }
}

/** Why the batch is rejected at the moment of its append: for its transaction, its records, or a failed condition (`guard`). */
function faultInTurn(request: ProduceRequest, partition: Partition, batch: ReadyBatch): ProduceResult | undefined {
  const refusal = batch.refusal ?? request.guard?.pass?.use() ?? ErrorCode.NONE;
  if (refusal !== ErrorCode.NONE) return failure(refusal, gateMessages.get(refusal));
  const { prepared, schemaFault } = batch.checked;
  const fault = prepared === undefined ? undefined : faultOf(prepared);
  if (fault !== undefined) return fault;
  // A repeated batch is in the log already, even if its schema was deleted or the validation was turned on since then.
  if (schemaFault !== undefined && !partition.log.producers.isRepeated(batch.batches))
    return { ...failure(schemaFault.code, schemaFault.message), recordFaults: schemaFault.recordFaults };
  return request.guard?.holds() === false ? failure(ErrorCode.OFFSET_NOT_AVAILABLE) : undefined;
}

function noteRefused(partition: Partition, batches: Uint8Array, result: ProduceResult): ProduceResult {
  partition.noteRefused(batches);
  return result;
}

const noTransactionalId = {
  code: ErrorCode.INVALID_TXN_STATE,
  message: 'The batch belongs to a transaction, but the request has no transactional id.',
};

/** Messages for the errors of the `WriteGate`, because the default text of these codes would not explain the cause. */
export const gateMessages: ReadonlyMap<ErrorCode, string> = new Map([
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

interface ProduceCall {
  readonly caller: Caller;
  readonly request: ProduceRequest;
  readonly delayed: DelayedProduce;
  readonly slot: number;
  /** The wall time of the batches that are appended during the call. */
  readonly nowMs: number;
  readonly gatherBytes: number;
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

/**
 * The request's size, from which the log decides whether to delay and combine disk writes. 0 for a conditional append, which must not wait.
 */
function gatherBytesOf({ guard, partitions }: ProduceRequest): number {
  return guard === undefined ? partitions.reduce((sum, { batches }) => sum + (batches?.length ?? 0), 0) : 0;
}
