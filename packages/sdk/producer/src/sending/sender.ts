/**
 * The main loop of a producer. It sends batches that are ready to the leaders of their partitions, and handles the
 * responses. All work happens in `#sendRound`. It runs once in a turn of the event loop after a change, and when the next
 * batch becomes ready or expires.
 */
import { messageOf, type RpcError, type Timer } from '@ottla/base';
import {
  type Connection,
  detach,
  type Failure,
  isClusterUnusable,
  LateResponses,
  type MetadataView,
  nodesOf,
  type OttlaClientError,
  onFault,
} from '@ottla/client-core';
import type { ProducePartitionResult, ProduceResponse } from '@ottla/rpc';
import type { Accumulator } from '../batching/accumulator.ts';
import type { PartitionQueue } from '../batching/partition-queue.ts';
import type { PendingBatch, RecordErrors } from '../batching/pending-batch.ts';
import type { ProducerSettings } from '../options.ts';
import {
  expiryError,
  failureError,
  faultError,
  lostPartitionError,
  lostResponse,
  topicPartitionOf,
} from './batch-failure.ts';
import { type Collected, collect, finishBatch } from './collect.ts';
import { type HeldIdentity, Identity } from './identity.ts';
import { ProduceStreams } from './produce-streams.ts';
import { RequestCuts } from './request-cuts.ts';
import { planResponse } from './response-plan.ts';

/** The events for the producer. */
export interface SenderEvents {
  /** Memory was freed, metadata arrived, or a batch is complete. */
  progressed(): void;
  /** The records that wait for metadata cannot get it, for example because the login is refused. */
  cannotAdmit(error: OttlaClientError): void;
}

type Sent = Collected['batches'][number];

export class Sender {
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #settings: ProducerSettings;
  readonly #accumulator: Accumulator;
  readonly #events: SenderEvents;
  readonly #identity: Identity;
  readonly #streams: ProduceStreams;
  readonly #late: LateResponses;
  readonly #cuts: RequestCuts;
  #timer: Timer | undefined;
  #scheduled = false;
  #requestsInFlight = 0;
  #refreshing = false;
  #refreshAtMs = -Infinity;
  #flushing = 0;
  #closed = false;

  constructor(
    parts: { readonly connection: Connection; readonly metadata: MetadataView; readonly accumulator: Accumulator },
    settings: ProducerSettings,
    events: SenderEvents,
  ) {
    this.#connection = parts.connection;
    this.#metadata = parts.metadata;
    this.#accumulator = parts.accumulator;
    this.#settings = settings;
    this.#events = events;
    this.#identity = new Identity(parts.connection, () => this.wake());
    this.#streams = new ProduceStreams(parts.connection, settings, () => this.wake());
    this.#late = new LateResponses(parts.connection, parts.metadata, () => this.refresh());
    this.#cuts = new RequestCuts(parts.accumulator, settings);
    onFault(parts.connection.platform.timers, (error) => this.#startOver(error));
  }

  /** Something has changed: runs `#sendRound` after the current turn. */
  wake(): void {
    if (this.#scheduled || this.#closed) return;
    this.#scheduled = true;
    this.#connection.platform.timers.soon(() => {
      this.#scheduled = false;
      this.#sendRound();
    });
  }

  /** Call it before the records of a `send` or `sendMany` are appended. */
  callBegins(): void {
    this.#cuts.callBegins(this.#requestsInFlight);
  }

  /** While the count is above zero, batches are sent without lingering. */
  flushing(change: 1 | -1): void {
    this.#flushing += change;
    this.wake();
  }

  /** Requests metadata, at most once in each back-off period. */
  refresh(): void {
    if (this.#refreshing || this.#closed) return;
    this.#refreshing = true;
    const nowMs = this.#nowMs();
    const pauseMs = Math.max(0, this.#refreshAtMs + this.#settings.retryBackoffMs - nowMs);
    this.#connection.platform.timers.after(pauseMs, () => {
      this.#refreshAtMs = this.#nowMs();
      detach(
        this.#connection.platform.timers,
        this.#metadata.refresh().then(
          () => this.#refreshed(undefined),
          (error: unknown) => this.#refreshed(error),
        ),
      );
    });
  }

  /** A transaction begins. No batch waits or is in flight. */
  beginEpoch(identity: HeldIdentity): void {
    this.#identity.assign(identity);
    for (const queue of this.#accumulator.queues()) queue.resetSequences();
  }

  /** The transaction has failed: rejects its records. The abort fences requests that are still on their way. */
  discard(error: OttlaClientError): void {
    this.#identity.revoke(error);
    if (this.#requestsInFlight > 0) this.#streams.close();
    this.#failAll(error);
  }

  /** Rejects all remaining records and stops. */
  close(error: OttlaClientError): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#late.close();
    this.#streams.close();
    for (const queue of [...this.#accumulator.active])
      for (const batch of [...queue.waiting, ...queue.underWay]) this.#fail(queue, batch, error);
  }

  /** A turn has thrown, for example in a codec, and its batches may be anywhere. So all are rejected, and later records get a new epoch. */
  #startOver(fault: OttlaClientError): void {
    this.#streams.close();
    this.#requestsInFlight = 0;
    this.#scheduled = false;
    this.#refreshing = false;
    this.#timer?.cancel();
    for (const queue of [...this.#accumulator.active])
      for (const batch of [...queue.waiting, ...queue.underWay]) this.#fail(queue, batch, faultError(fault, batch));
    this.#loseEpoch();
    this.#events.cannotAdmit(fault);
  }

  #refreshed(error: unknown): void {
    this.#refreshing = false;
    const { isClosed, platform, interruptionLevel } = this.#connection;
    if (error === undefined) this.#late.refreshed();
    else if (!isClosed) platform.logger[interruptionLevel]('producer.metadata.failed', { reason: messageOf(error) });
    if (isClusterUnusable(error)) this.#events.cannotAdmit(error);
    this.#events.progressed();
    this.wake();
  }

  #nowMs(): number {
    return this.#connection.platform.clock.monotonicMs();
  }

  #sendRound(): void {
    if (this.#closed) return;
    const nowMs = this.#nowMs();
    this.#expire(nowMs);
    if (this.#hasIdentity()) {
      const lingerMs = this.#flushing > 0 || !this.#accumulator.hasRoom ? 0 : this.#settings.lingerMs;
      const collected = collect(this.#accumulator.active, this.#metadata.view, {
        nowMs,
        lingerMs,
        settings: this.#settings,
        streamOf: (nodeId, address) => this.#streams.to(nodeId, address),
      });
      if (collected.needsMetadata) this.refresh();
      for (const request of collected.requests) this.#send(request, nowMs);
      this.#sleep(collected.nextAtMs, nowMs);
    } else this.#sleep(Infinity, nowMs);
    this.#cuts.roundEnded();
    if (this.#metadata.isStale() && !this.#accumulator.isEmpty) this.refresh();
  }

  /**
   * Whether batches may be sent. An idempotent producer needs its id first, and requests it only while nothing is in
   * flight.
   */
  #hasIdentity(): boolean {
    if (!this.#settings.idempotent || this.#identity.held !== undefined) return true;
    if (this.#accumulator.isEmpty) return false;
    const { problem } = this.#identity;
    if (problem !== undefined) this.#failAll(problem);
    else if (this.#requestsInFlight === 0) this.#identity.ask();
    return false;
  }

  /** Waits until the next batch is ready or the oldest one expires. */
  #sleep(nextAtMs: number, nowMs: number): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    let wakeAtMs = nextAtMs;
    for (const { waiting } of this.#accumulator.active) {
      const first = waiting[0];
      if (first !== undefined) wakeAtMs = Math.min(wakeAtMs, first.createdAtMs + this.#settings.deliveryTimeoutMs);
    }
    if (Number.isFinite(wakeAtMs))
      this.#timer = this.#connection.platform.timers.after(Math.max(0, wakeAtMs - nowMs), () => this.#sendRound());
  }

  /** Rejects batches that waited too long, or whose partition is gone. */
  #expire(nowMs: number): void {
    const { deliveryTimeoutMs } = this.#settings;
    const { view, failure } = this.#metadata;
    for (const queue of [...this.#accumulator.active]) {
      for (const batch of [...queue.waiting]) {
        const error =
          nowMs - batch.createdAtMs < deliveryTimeoutMs
            ? lostPartitionError(batch, view)
            : expiryError(batch, view, deliveryTimeoutMs, failure);
        if (error === undefined) break;
        if (batch.producer !== undefined) this.#loseEpoch();
        this.#fail(queue, batch, error);
      }
    }
  }

  #send(collected: Collected, nowMs: number): void {
    const { nodeId, stream, batches } = collected;
    for (const { queue, batch } of batches) finishBatch(queue, batch, this.#identity.held, this.#connection.platform);
    const partitions = batches.map(({ batch, topic: { topicId } }) => ({
      topic: batch.topic,
      topicId,
      partition: batch.partition,
      batches: batch.bytes ?? new Uint8Array(0),
    }));
    const { acks, requestTimeoutMs, deliveryTimeoutMs, transactionalId } = this.#settings;
    const oldestMs = Math.min(...batches.map(({ batch }) => batch.createdAtMs));
    const timeoutMs = Math.max(1, Math.min(requestTimeoutMs, Math.ceil(oldestMs + deliveryTimeoutMs - nowMs)));
    this.#requestsInFlight += 1;
    const request = { nodeId, stream, partitions: batches.map(({ batch }) => batch) };
    this.#late.sent(request);
    const sizeBytes = partitions.reduce((sum, partition) => sum + partition.batches.length, 0);
    const inFlight = stream.inFlight + 1;
    stream.send((correlationId) => ({ correlationId, acks, timeoutMs, transactionalId, partitions }), timeoutMs, {
      responded: (response) => {
        this.#late.ended(request);
        stream.limit.responded({ sizeBytes, inFlight, tookMs: this.#nowMs() - nowMs });
        this.#responded(batches, response);
      },
      failed: (error, sent) => {
        this.#late.ended(request);
        stream.limit.failed();
        this.#callFailed(batches, error, sent);
      },
    });
  }

  #responded(batches: readonly Sent[], response: ProduceResponse): void {
    this.#requestsInFlight -= 1;
    for (const [index, sent] of batches.entries()) {
      const result = response.partitions[index];
      const matches = result?.partition === sent.batch.partition;
      if (matches) this.#settle(sent, result);
      else this.#retryOrFail(sent, lostResponse(), 'the response does not contain the partition');
    }
    this.#events.progressed();
    this.wake();
  }

  #callFailed(batches: readonly Sent[], error: RpcError, wasSent: boolean): void {
    this.#requestsInFlight -= 1;
    if (this.#closed) return;
    for (const sent of batches) this.#retryOrFail(sent, { kind: 'call', error, sent: wasSent }, error.message);
    this.#events.progressed();
    this.wake();
  }

  #settle(sent: Sent, result: ProducePartitionResult): void {
    const { queue, batch } = sent;
    if (result.error !== undefined) {
      this.#retryOrFail(sent, { kind: 'code', code: result.error.code }, result.error.message, result);
      return;
    }
    queue.stored(batch);
    this.#accumulator.release(queue, batch);
    // After a failed attempt, its request may still be in the socket's queue: then the garbage collector frees the memory.
    if (batch.attempts === 0) batch.builder.release();
    // A spread with further fields is slower, and this runs for each batch.
    const { topic, partition } = batch;
    batch.stored(
      { topic, partition, baseOffset: result.baseOffset, logAppendTimeMs: result.logAppendTimeMs },
      sent.topic.life,
    );
  }

  #retryOrFail({ queue, batch, topic }: Sent, failure: Failure, reason: string, result?: ProducePartitionResult): void {
    const nowMs = this.#nowMs();
    const plan = planResponse(failure, {
      attempts: batch.attempts + 1,
      retries: this.#settings.retries,
      leftMs: batch.createdAtMs + this.#settings.deliveryTimeoutMs - nowMs,
      backoffMs: this.#settings.retryBackoffMs,
      backoffMsMax: this.#settings.retryBackoffMaxMs,
      mayHaveTakenEffect: batch.mayHaveTakenEffect,
      chance: this.#connection.platform.randomness.uint32() / 2 ** 32,
      idempotent: this.#settings.idempotent,
      transactional: this.#settings.transactionalId !== undefined,
      isFirst: queue.isFirst(batch),
      recordCount: batch.recordCount,
    });
    switch (plan.kind) {
      case 'stored':
        queue.stored(batch);
        this.#accumulator.release(queue, batch);
        batch.stored(
          {
            ...topicPartitionOf(batch),
            baseOffset: result?.baseOffset ?? -1,
            logAppendTimeMs: result?.logAppendTimeMs ?? -1,
          },
          topic.life,
        );
        return;
      case 'behind':
        batch.attempts += 1;
        this.#putBack(queue, batch);
        return;
      case 'split':
        this.#connection.platform.logger.debug('producer.batch.split', { ...topicPartitionOf(batch), reason });
        batch.attempts += 1;
        if (this.#identity.held === undefined) batch.producer = undefined;
        this.#accumulator.split(queue, batch, this.#connection.platform.compression);
        return;
      case 'newEpoch':
        batch.attempts += 1;
        this.#putBack(queue, batch);
        this.#loseEpoch();
        return;
      case 'retry':
        this.#connection.platform.logger.debug('producer.batch.retried', { ...topicPartitionOf(batch), reason });
        batch.attempts += 1;
        batch.lastFailure = { reason, nodeIds: nodesOf(this.#metadata.view, batch.topic, batch.partition) };
        batch.retryAtMs = nowMs + plan.afterMs;
        batch.mayHaveTakenEffect ||= plan.mayHaveTakenEffect;
        this.#putBack(queue, batch);
        if (plan.refreshMetadata) this.refresh();
        return;
      case 'fail': {
        if (batch.producer !== undefined) this.#loseEpoch();
        const errorOf = (text: string): OttlaClientError =>
          failureError(failure, text, {
            ...topicPartitionOf(batch),
            outcome: plan.outcome,
            sizeBytes: batch.sizeBytes,
          });
        const own = (result?.recordErrors ?? []).map(
          ({ batchIndex, message }) =>
            [batchIndex, errorOf(`Record ${batchIndex} of the batch is invalid. ${message}`)] as const,
        );
        const cause = own.length === 0 ? '' : 'Not stored, because a record of the same batch is invalid. ';
        this.#fail(queue, batch, errorOf(cause + reason), own);
      }
    }
  }

  /**
   * The sequence numbers restart with a new epoch (KIP-360). Waiting batches that may have been stored with the old
   * epoch fail with an unknown outcome, because sending them again could store them twice.
   */
  #loseEpoch(): void {
    const { idempotent, transactionalId } = this.#settings;
    if (!idempotent || transactionalId !== undefined || this.#identity.held === undefined) return;
    this.#identity.lose();
    this.#connection.platform.logger.info('producer.epoch.lost', {});
    for (const queue of this.#accumulator.queues()) queue.resetSequences();
    for (const queue of [...this.#accumulator.active])
      for (const batch of [...queue.waiting]) if (batch.producer !== undefined) this.#renumber(queue, batch);
  }

  /** Puts a batch back into its queue. If the epoch was lost, it needs new sequence numbers, if that is safe. */
  #putBack(queue: PartitionQueue, batch: PendingBatch): void {
    queue.putBack(batch);
    if (batch.producer !== undefined && this.#settings.idempotent && this.#identity.held === undefined)
      this.#renumber(queue, batch);
  }

  #renumber(queue: PartitionQueue, batch: PendingBatch): void {
    batch.producer = undefined;
    if (!batch.mayHaveTakenEffect) return;
    const reason = 'a response was lost, and the producer had to start a new epoch';
    // When a full disk makes one batch fail, those behind it end here, and must name the disk too.
    const failure = lostResponse(batch.lastFailure?.reason);
    this.#fail(queue, batch, failureError(failure, reason, { ...topicPartitionOf(batch), outcome: 'unknown' }));
  }

  #failAll(error: OttlaClientError): void {
    for (const queue of [...this.#accumulator.active])
      for (const batch of [...queue.waiting]) this.#fail(queue, batch, error);
  }

  #fail(queue: PartitionQueue, batch: PendingBatch, error: OttlaClientError, own?: RecordErrors): void {
    if (this.#settings.transactionalId !== undefined) this.#identity.revoke(error);
    this.#accumulator.release(queue, batch);
    batch.failed(error, own);
    this.#events.progressed();
  }
}
