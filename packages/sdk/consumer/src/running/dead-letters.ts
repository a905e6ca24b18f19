/** Writes the dead letters of one run. The producer's code is loaded only for a run with a `deadLetterTopic`. */
import { isError } from '@ottla/base';
import {
  type ClientOptions,
  type Connection,
  type DeserializationError,
  type Duration,
  deadLetterBytesMax,
  deadLetterTopicConfigs,
  errorOfItem,
  InvalidOptionError,
  OttlaClientError,
  RequestFailedError,
  reasonOf,
  stackOf,
} from '@ottla/client-core';
import type { Producer } from '@ottla/producer';
import { adminService, type ItemError } from '@ottla/rpc';
import type { Unit } from './work-queues.ts';

type Header = readonly [name: string, value: string | Uint8Array | null];

export class DeadLetters {
  readonly #topic: string;
  readonly #groupId: string | undefined;
  readonly #connection: Connection;
  readonly #producer: Promise<Producer>;
  #prepared: Promise<void> | undefined;
  #isTopicKnown = false;

  /** `options` and `connection` are those of the consumer. */
  constructor(topic: string, groupId: string | undefined, options: ClientOptions<Duration>, connection: Connection) {
    this.#topic = topic;
    this.#groupId = groupId;
    this.#connection = connection;
    // A rebalance waits for a write, so it must not take the producer's usual minutes.
    const timeoutMs = connection.settings.requestTimeoutMs;
    const own = {
      ...options,
      // A span of the write would replace the record's own `traceparent` header.
      openTelemetry: undefined,
      // A record may have fitted its own topic only because it was compressed.
      compressionType: 'gzip' as const,
      maxRequestSize: deadLetterBytesMax,
      bufferMemory: deadLetterBytesMax,
      maxBlockMs: timeoutMs,
      deliveryTimeoutMs: timeoutMs,
    };
    this.#producer = import('@ottla/producer').then(({ Producer }) => new Producer(own));
  }

  /**
   * Creates the topic if the user may do so, so that a mistake shows at the start, and not at the first failure. Rejects if the name is
   * invalid, or the consumer may not use it.
   */
  prepare(): Promise<void> {
    this.#prepared ??= this.#prepare();
    return this.#prepared;
  }

  async #prepare(): Promise<void> {
    const deadLetterTopic = this.#topic;
    // The consumer reports a cluster that does not respond.
    const [, problem] = await Promise.all([this.#producer, this.#ensureTopic().catch(() => undefined)]);
    if (problem === undefined) return;
    const error = errorOfItem(problem, `the deadLetterTopic ${deadLetterTopic}`);
    if (!error.retriable) throw error;
    if (error.kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION')
      this.#connection.platform.logger.warn('consumer.dead_letter.topic_missing', {
        topic: deadLetterTopic,
        advice: `a record that fails its last attempt holds up its partition until this topic exists; run: ottla topic create ${deadLetterTopic}`,
      });
  }

  /** Returns why the topic cannot be used. */
  async #ensureTopic(): Promise<ItemError | undefined> {
    if (this.#isTopicKnown) return undefined;
    const problem = await this.#createIfMissing();
    this.#isTopicKnown = problem === undefined;
    return problem;
  }

  async #createIfMissing(): Promise<ItemError | undefined> {
    const name = this.#topic;
    const problemOf = async (allowAutoCreate: boolean): Promise<ItemError | undefined> =>
      (await this.#connection.readMetadata({ topics: [name], allTopics: false, allowAutoCreate })).topics[0]?.error;
    if ((await problemOf(false)) === undefined) return undefined;
    const configs = Object.entries(deadLetterTopicConfigs).map(([config, value]) => ({ name: config, value }));
    const topics = [{ name, numPartitions: 0, replicationFactor: 0, assignments: [], configs }];
    const request = { topics, timeoutMs: 0, validateOnly: false };
    const created = await this.#connection.callAny(adminService.createTopics, request, `create topic ${name}`);
    const failure = created.topics[0]?.error;
    if (failure !== undefined && errorOfItem(failure, `topic ${name}`).retriable) return failure;
    // Another member may have been faster.
    return failure && problemOf(true);
  }

  /** Resolves when the dead letter of the unit's record is stored. It has the full record, because the original is committed next. */
  async store(unit: Unit<unknown, unknown>): Promise<void> {
    await this.#prepared;
    // The cluster may have been down at the start. The producer would create the topic with the default retention and size.
    const problem = await this.#ensureTopic();
    if (problem !== undefined) throw errorOfItem(problem, `the deadLetterTopic ${this.#topic}`);
    const producer = await this.#producer;
    const topic = this.#topic;
    const { key, value, headers, timestamp } = storedOf(unit);
    const original = headers.map((header): Header => [header.key, header.value]);
    try {
      await producer.send({ topic, key, value, headers: [...original, ...this.#headersOf(unit, timestamp)] });
    } catch (cause) {
      if (!(cause instanceof OttlaClientError) || cause.kafkaError !== 'MESSAGE_TOO_LARGE') throw cause;
      const { owner, span } = unit.work;
      throw new RequestFailedError(
        `the dead letter of offset ${span.offset} of ${owner.topic}-${owner.partition} is too large for ${topic}, so that record is not committed; to allow up to 32 MiB, run "ottla config set topic ${topic} max.message.bytes=${deadLetterBytesMax}", and start the consumer again`,
        { cause, kafkaError: cause.kafkaError, outcome: cause.outcome },
      );
    }
  }

  /** Does not wait for writes in flight. Their records are not committed, so they are delivered again. */
  async close(): Promise<void> {
    // `prepare` has reported why there is no producer.
    await (await this.#producer.catch(() => undefined))?.close(0);
  }

  /** Describes the failure with Spring Kafka's header names. Spring's partition and offset are binary, so our text ones have own names. */
  #headersOf(unit: Unit<unknown, unknown>, timestamp: number): Header[] {
    const { owner, span } = unit.work;
    const thrown = unit.death?.thrown;
    const cause = causeOfDeath(unit);
    const facts = {
      'kafka_dlt-original-topic': owner.topic,
      'kafka_dlt-original-consumer-group': this.#groupId,
      'kafka_dlt-exception-fqcn': isError(thrown) ? thrown.name : 'Error',
      'kafka_dlt-exception-message': reasonOf(cause),
      'kafka_dlt-exception-stacktrace': stackOf(cause),
      'ottla.consumer.partition': owner.partition,
      'ottla.consumer.offset': span.offset,
      // The original timestamp is only a header. As the dead letter's own timestamp, it would make retention delete it early.
      'ottla.consumer.timestamp': timestamp,
      'ottla.consumer.attempts': unit.failedAttempts,
    };
    return Object.entries(facts).flatMap(([name, fact]) => (fact === undefined ? [] : [[name, String(fact)] as const]));
  }
}

/** The record's original bytes. If it could not be deserialized, they come from its error. */
function storedOf({
  originals,
  death,
}: Unit<unknown, unknown>): Pick<DeserializationError, 'key' | 'value' | 'headers' | 'timestamp'> {
  const copy = originals?.[0];
  if (copy === undefined) return death?.thrown as DeserializationError;
  return { key: copy.key(), value: copy.value(), headers: copy.headers(), timestamp: copy.timestampMs };
}

/** For an unreadable record, the error of the deserializer. The `DeserializationError` around it advises a `skip`, which is not needed. */
export function causeOfDeath({ records, death }: Unit<unknown, unknown>): unknown {
  return records.length === 0 && isError(death?.thrown) ? death.thrown.cause : death?.thrown;
}

export function ownTopicError(topic: string): InvalidOptionError {
  return new InvalidOptionError(
    `the consumer reads its own deadLetterTopic ${topic}, so a failing record would be copied without end; choose another topic, or narrow the subscription`,
  );
}
