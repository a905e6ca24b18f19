/**
 * A producer whose retries cause no duplicates. It pipelines up to five batches. Batches without an acknowledgement are
 * sent again in the same order and with the same sequence numbers, even if the broker crashes several times. Sometimes
 * the producer abandons its batches, whose outcome is then unknown. It then gets a new producer id, as real producers
 * must.
 */
import { CodecId, describeError, ErrorCode, type ProducerId } from '@ottla/base';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey, SendOperation } from '../history/operations.ts';
import { batchesInFlightMax } from '../limits.ts';
import { BaseActor } from './actor.ts';
import { errorName, initProducerIdCall, produceCall } from './kafka-calls.ts';
import { CallFailed } from './kafka-client.ts';
import { buildBatch, codecs, paddingMax } from './values.ts';

interface Identity {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly sequences: Map<PartitionKey, number>;
  readonly batchCounts: Map<PartitionKey, number>;
  /** Numbers the producer ids of this client from 1. The history treats each as a separate producer. */
  readonly life: number;
}

interface Outstanding {
  readonly operation: SendOperation;
  readonly batch: Uint8Array;
  /** Numbers the batches of its partition from 0. */
  readonly index: number;
}

/** The result of one attempt. `code` is undefined if there was no response. */
type Attempt = { readonly batch: Outstanding; readonly code: ErrorCode | undefined; readonly baseOffset: number };

export class IdempotentProducer extends BaseActor {
  #identity: Identity | undefined;
  #identityCount = 0;
  #outstanding: Outstanding[] = [];
  #serial = 0;
  override acknowledged = 0;

  override async step(): Promise<void> {
    if (this.isWorking() && this.random.chance(0.01)) this.#abandonIdentity('has had enough');
    this.#identity ??= await this.#initialise();
    if (this.isOver()) return;
    if (this.isWorking()) this.#addBatches(this.#identity);
    if (this.#outstanding.length > 0) await this.#sendOutstanding();
  }

  async #initialise(): Promise<Identity> {
    const { producerId, producerEpoch, errorCode } = await this.client.call(initProducerIdCall());
    if (errorCode !== ErrorCode.NONE) throw new CallFailed(`no producer id: ${errorName(errorCode)}`);
    this.#identityCount += 1;
    this.note(`has producer id ${producerId}:${producerEpoch}`);
    this.context.history.grants.push({ producer: this.name, producerId, producerEpoch });
    return { producerId, producerEpoch, sequences: new Map(), batchCounts: new Map(), life: this.#identityCount };
  }

  /**
   * Adds new batches up to a random number in flight. Like Kafka, a broker promises to recognise only a producer's last five batches. If
   * batch 0 is stored but gets an error, while 1 to 4 are acknowledged, batch 5 must wait, or the retry of batch 0 is out of order.
   */
  #addBatches(identity: Identity): void {
    const depth = this.random.between(1, batchesInFlightMax);
    const { keys } = this.context.catalog;
    while (this.#outstanding.length < depth && keys.length > 0) {
      const key = this.random.pick(keys);
      const index = identity.batchCounts.get(key) ?? 0;
      const oldest = this.#outstanding.find(({ operation }) => operation.key === key);
      if (oldest !== undefined && index - oldest.index >= batchesInFlightMax) return;
      identity.batchCounts.set(key, index + 1);
      this.#outstanding.push({ ...this.#newBatch(identity, key), index });
    }
  }

  #newBatch(identity: Identity, key: PartitionKey): Pick<Outstanding, 'operation' | 'batch'> {
    const { swarm, history, clock, tools } = this.context;
    const count = this.random.between(1, swarm.batchRecordsMax);
    const values = Array.from({ length: count }, () => `${this.name}:${this.#serial++}`);
    const baseSequence = identity.sequences.get(key) ?? 0;
    identity.sequences.set(key, baseSequence + count);
    const producer = {
      producerId: identity.producerId as ProducerId,
      producerEpoch: identity.producerEpoch,
      baseSequence,
    };
    const batch = buildBatch(
      {
        values,
        paddingBytes: this.random.below(paddingMax(count, swarm.valueBytesMax)),
        codec: swarm.compressed ? this.random.pick(codecs) : CodecId.none,
        timestampMs: clock.wallMs(),
        producer,
      },
      tools,
    );
    const operation = history.send({
      producer: `${this.name}.${identity.life}`,
      key,
      acks: 'all',
      idempotent: true,
      values,
    });
    return { operation, batch };
  }

  /** Sends all unacknowledged batches in order, and handles all responses. */
  async #sendOutstanding(): Promise<void> {
    await this.client.prepare(this.#outstanding.map(({ operation }) => operation.key));
    const attempts = await Promise.all(this.#outstanding.map((batch) => this.#attempt(batch)));
    if (this.isKilled) return;
    const blockedPartitions = new Set<PartitionKey>();
    const toRetry: Outstanding[] = [];
    let mustRestart = false;
    for (const attempt of attempts) {
      const attemptOutcome = this.#attemptOutcomeOf(attempt, blockedPartitions);
      if (attemptOutcome === 'again') toRetry.push(attempt.batch);
      if (attemptOutcome !== 'done') blockedPartitions.add(attempt.batch.operation.key);
      mustRestart ||= attemptOutcome === 'lost';
    }
    this.#outstanding = toRetry;
    if (mustRestart) this.#abandonIdentity('was refused');
    else if (toRetry.length > 0) await this.pause(this.random.between(10, 150));
  }

  /** Handles a response. `blockedPartitions` have an earlier batch that was not stored. `lost`: the producer needs a new id. */
  #attemptOutcomeOf(attempt: Attempt, blockedPartitions: ReadonlySet<PartitionKey>): 'done' | 'again' | 'lost' {
    const { batch, code, baseOffset } = attempt;
    const { operation } = batch;
    const [value = ''] = operation.values;
    if (code === undefined) return 'again';
    if (code === ErrorCode.NONE) {
      operation.outcome = 'ok';
      operation.baseOffset = baseOffset;
      this.acknowledged += 1;
      this.note(`ok ${value}+${operation.values.length} at ${operation.key}@${baseOffset}`);
      return 'done';
    }
    const { name, retriable } = describeError(code);
    this.client.forget(operation.key);
    this.note(`${name} for ${value} to ${operation.key}`);
    const isGone = !this.context.catalog.topics.includes(topicOf(operation.key));
    if (isGone) return 'done';
    if (code === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && blockedPartitions.has(operation.key)) return 'again';
    // As in Kafka, a former leader that has not noticed its successor judges the sequence by its own log.
    if (code === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && this.client.hasFormerLeader(operation.key)) return 'again';
    if (retriable) return 'again';
    // After jumps of the wall clock, the timestamps of a batch can be too far from the time of the broker.
    if (code !== ErrorCode.INVALID_TIMESTAMP)
      this.context.history.refusals.push({ producer: operation.producer, key: operation.key, error: name, value });
    return 'lost';
  }

  async #attempt(batch: Outstanding): Promise<Attempt> {
    const { key } = batch.operation;
    // The log writes offsets into the buffers that it gets, so each attempt needs its own copy.
    const records = batch.batch.slice();
    const leader = this.client.leaderOf(key);
    if (leader === undefined) return { batch, code: undefined, baseOffset: -1 };
    try {
      const input = { topic: topicOf(key), partition: indexOf(key), acks: -1, records } as const;
      const { responses } = await leader.call(produceCall(input));
      const result = responses[0]?.partitionResponses[0];
      return { batch, code: result?.errorCode as ErrorCode | undefined, baseOffset: result?.baseOffset ?? -1 };
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
      return { batch, code: undefined, baseOffset: -1 };
    }
  }

  #abandonIdentity(why: string): void {
    this.note(why);
    this.#identity = undefined;
    this.#outstanding = [];
  }
}
