/**
 * Publishes rows exactly once. Each transaction also appends a marker, which lists its rows, to the key of the outbox.
 *
 * A publisher reads the last marker, and its caller deletes those rows before it reads the table. It also deletes the rows of each
 * transaction before the next one. So only the rows of the last marker can be both published and in the table. The append expects the
 * position of that marker, so a publisher with an outdated view of the table cannot commit, whoever holds the lock.
 */
import { Admin } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import {
  type ClientOptions,
  ifRefused,
  OttlaClientError,
  partitionOfKey,
  platformOf,
  RequestFailedError,
  unlessTopicMissing,
  within,
} from '@ottla/client-core';
import { KeyedTopic } from '@ottla/keys';
import { Producer } from '@ottla/producer';
import type { Rejection } from './batch.ts';
import { Destinations } from './destinations.ts';
import { stalledSendMs, stepMsMax } from './limits.ts';
import { clusterName } from './options.ts';
import type { Row, RowId } from './row.ts';
import { TopicRules } from './topic-rules.ts';

type Marker = readonly (readonly [seq: string, id: string])[];

const markerConfigs = { 'cleanup.policy': 'compact', 'key.index.enable': 'true', 'segment.bytes': '16777216' };
/** The producer's upper bound. `add` and `send` have checked the size that the application allows. */
const recordBytesMax = 32 * 1024 * 1024;
/** Errors of a send that apply to each record of its topic. An unknown partition is the fault of one record. */
const topicErrors: readonly unknown[] = ['TOPIC_AUTHORIZATION_FAILED', 'INVALID_TOPIC_EXCEPTION'];
const missingTopic = 'UNKNOWN_TOPIC_OR_PARTITION';
/** Permanent errors that say nothing about the rows. */
const relayErrors: readonly unknown[] = [
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'SASL_AUTHENTICATION_FAILED',
  'PRODUCER_FENCED',
];

export class Publisher {
  readonly #options: ClientOptions;
  readonly #outboxId: string;
  readonly #producer: Producer;
  readonly #markers: KeyedTopic<Marker>;
  readonly #destinations: Destinations;
  readonly #rules: TopicRules;
  #lastMarker: { readonly position: number; readonly lifeId: string } | undefined;

  constructor(options: ClientOptions, outboxId: string) {
    this.#options = options;
    this.#outboxId = outboxId;
    this.#producer = new Producer({
      ...options,
      // With a fixed id, a new relay aborts the open transaction of a killed one, which would block the workers until its timeout.
      transactionalId: `${clusterName}-${outboxId}`,
      transactionTimeoutMs: 2 * stepMsMax,
      allowAutoTopicCreation: false,
      maxRequestSize: recordBytesMax,
      bufferMemory: 2 * recordBytesMax,
      maxBlockMs: stepMsMax,
      deliveryTimeoutMs: stepMsMax,
      requestTimeoutMs: stepMsMax,
    });
    this.#markers = new KeyedTopic(clusterName, { ...options, partitioner: partitionOfKey, timeoutMs: stepMsMax });
    this.#destinations = new Destinations(options);
    this.#rules = new TopicRules(options);
  }

  /** Fences the previous relay. Resolves with the rows of its last transaction, which it may not have deleted. */
  async takeOver(): Promise<RowId[]> {
    await this.#ensureMarkerTopic();
    await this.#producer.initTransactions();
    const marker = await this.#markers.last(this.#outboxId);
    this.#lastMarker = marker;
    return marker?.value.map(([seq, id]) => ({ seq, id })) ?? [];
  }

  /** Publishes all rows or none. After an error the outcome is unknown, and only a new publisher may continue. */
  async publish(rows: readonly Row[]): Promise<Rejection | undefined> {
    let records;
    try {
      records = await this.#destinations.recordsOf(rows);
    } catch (error) {
      return this.#rejectionOf(error, [...topicErrors, missingTopic]);
    }
    // A rejected row aborts its transaction, and a consumer with `read_uncommitted` would get the other rows twice.
    const misfits = rows.length > 1 ? await this.#rules.misfits(records) : [];
    const suspects = new Set(rows.filter((_, index) => misfits[index]));
    if (suspects.size > 0) return { reason: 'some rows may not fit their topics', isOfTopic: false, suspects };
    const transaction = await this.#producer.beginTransaction();
    const marker = await this.#markers.append(this.#outboxId, [{ value: rows.map(({ seq, id }) => [seq, id]) }], {
      transaction,
      expected: this.#lastMarker?.position ?? null,
      lifeId: this.#lastMarker?.lifeId,
    });
    try {
      await this.#whileTopicsExist(transaction.sendMany(records));
    } catch (error) {
      this.#rules.forget();
      await transaction.abort();
      return this.#rejectionOf(error, topicErrors);
    }
    await transaction.commit();
    this.#lastMarker = marker;
    return undefined;
  }

  /** Aborts an open transaction, if that is possible within the time. */
  async close(timeoutMs: number): Promise<void> {
    await Promise.all([
      this.#producer.close(timeoutMs),
      this.#markers.close(0),
      this.#destinations.close(),
      this.#rules.close(),
    ]);
  }

  /** Awaits the send, but fails early if a topic was deleted. The producer would retry until its timeout, and hold up all other rows. */
  async #whileTopicsExist(sending: Promise<unknown>): Promise<void> {
    const { timers } = platformOf(this.#options);
    const sent = sending.then(() => true);
    while (!(await within(timers, stalledSendMs, sent, () => false))) {
      const topics = new Set(this.#producer.unreachable().map(({ topic }) => topic));
      await Promise.race([sent, Promise.all([...topics].map((topic) => this.#checkExists(topic)))]);
    }
  }

  async #checkExists(topic: string): Promise<void> {
    if (!(await this.#destinations.isMissing(topic))) return;
    throw new RequestFailedError(
      `topic ${topic} was deleted; its rows stay in the table, and the relay starts again and creates the topic if add or send would do so`,
      { kafkaError: missingTopic, retriable: true },
    );
  }

  /** Throws the error again unless a row has caused it. An error of another class comes from a row that cannot be parsed. */
  async #rejectionOf(error: unknown, ofTopic: readonly unknown[]): Promise<Rejection> {
    const cause =
      error instanceof OttlaClientError && error.code === 'transactionFailed' ? (error.cause ?? error) : error;
    const known = cause instanceof OttlaClientError ? (cause as OttlaClientError) : undefined;
    const mayPass = error instanceof OttlaClientError && error.retriable;
    // The advice of a failed transaction is for the application that runs it, so only its cause is reported.
    if (mayPass || known?.code === 'closed' || relayErrors.includes(known?.kafkaError)) throw known ?? error;
    const isOfTopic = ofTopic.includes(known?.kafkaError);
    if (isOfTopic || known?.kafkaError === missingTopic) await this.#destinations.forget();
    return { reason: messageOf(cause), isOfTopic };
  }

  async #ensureMarkerTopic(): Promise<void> {
    const admin = new Admin(this.#options);
    try {
      const found = await admin.describeTopics([clusterName], { sizes: false }).catch(unlessTopicMissing);
      if (found !== undefined) return;
      const topic = { name: clusterName, partitions: 1, configs: markerConfigs };
      await admin.createTopics([topic]).catch(ifRefused('TOPIC_ALREADY_EXISTS', undefined));
    } finally {
      await admin.close();
    }
  }
}
