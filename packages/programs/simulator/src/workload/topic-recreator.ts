/**
 * A client that creates a topic, writes and reads it, deletes it, and creates it again under the same name. It uses topic ids, so each
 * topic must contain its own records and no others (FAULT-135).
 */
import { CodecId, ErrorCode, type TopicId } from '@ottla/base';
import { partitionKey } from '../history/history.ts';
import type { TopicLife } from '../history/operations.ts';
import { BaseActor } from './actor.ts';
import {
  createTopicCall,
  deleteTopicByIdCall,
  errorName,
  fetchCall,
  metadataCall,
  produceToIdCall,
  topicIdsOf,
} from './kafka-calls.ts';
import { CallFailed, type KafkaClient } from './kafka-client.ts';
import type { Context } from './surroundings.ts';
import { replicationConfigs } from './topic-configs.ts';
import { buildBatch, openBatches } from './values.ts';

/** The number of values that are written to each incarnation of the topic. */
const valuesMax = 8;
const fetchVersion = 13;

export class TopicRecreator extends BaseActor {
  readonly #topic: string;
  readonly #key: string;
  readonly #seenTopicIds = new Set<TopicId>();
  #incarnation: TopicLife | undefined;
  #isFullyRead = false;
  override acknowledged = 0;
  #serial = 0;

  constructor(name: string, context: Context) {
    super(name, context);
    this.#topic = `again-${name}`;
    this.#key = partitionKey(this.#topic, 0);
    context.catalog.hide(this.#topic);
  }

  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    if (this.#incarnation === undefined) await this.#create();
    else if (this.#isFullyRead) await this.#delete(this.#incarnation);
    else if (this.#incarnation.sent.length < valuesMax) await this.#produce(this.#incarnation);
    else await this.#read(this.#incarnation);
  }

  async #create(): Promise<void> {
    const { brokers, history } = this.context;
    const { replicationFactor } = brokers;
    const { topics } = await this.client.call(
      createTopicCall(this.#topic, 1, replicationConfigs(brokers), replicationFactor),
    );
    const [created] = topics;
    let topicId = created?.errorCode === ErrorCode.NONE ? created.topicId : undefined;
    // An earlier request without a response may have created it.
    if (created?.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS)
      topicId = topicIdsOf(await this.client.call(metadataCall([this.#topic], false))).get(this.#topic);
    if (topicId === undefined || this.#seenTopicIds.has(topicId)) return;
    this.#seenTopicIds.add(topicId);
    this.#incarnation = { name: this.#topic, topicId, sent: [], acknowledged: new Map(), found: [] };
    this.#isFullyRead = false;
    history.topicLives.push(this.#incarnation);
    if (this.#seenTopicIds.size > 1) history.tally.add('topic created again');
    this.note(`topic ${this.#seenTopicIds.size}: ${topicId}`);
  }

  async #produce({ topicId, sent, acknowledged }: TopicLife): Promise<void> {
    const { clock, tools } = this.context;
    const leader = await this.#leader();
    if (leader === undefined) return;
    const value = `${this.name}:${this.#serial++}`;
    sent.push(value);
    const batch = { values: [value], paddingBytes: 10, codec: CodecId.none, timestampMs: clock.wallMs() };
    const { responses } = await leader.call(produceToIdCall(topicId, buildBatch(batch, tools)));
    const result = responses[0]?.partitionResponses[0];
    if (result?.errorCode !== ErrorCode.NONE) {
      this.#onRefusal(result?.errorCode);
      return;
    }
    acknowledged.set(result.baseOffset, value);
    this.acknowledged += 1;
  }

  /** Reads on until it has the last acknowledged record. */
  async #read({ topicId, found, acknowledged }: TopicLife): Promise<void> {
    const leader = await this.#leader();
    if (leader === undefined) return;
    const fetchOffset = (found.at(-1)?.offset ?? -1) + 1;
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 100_000 }];
    const limits = { maxWaitMs: 0, minBytes: 0, maxBytes: 100_000, isolationLevel: 0, sessionId: 0, sessionEpoch: -1 };
    const request = { replicaId: -1, ...limits, topics: [{ topicId, partitions }] };
    const { responses } = await leader.call(fetchCall(request, fetchVersion));
    const result = responses[0]?.partitions[0];
    if (result?.errorCode !== ErrorCode.NONE) {
      this.#onRefusal(result?.errorCode);
      return;
    }
    const records = openBatches(result.records ?? new Uint8Array(0), this.context.tools);
    found.push(...records.filter(({ offset }) => offset >= fetchOffset));
    const end = (found.at(-1)?.offset ?? -1) + 1;
    this.#isFullyRead = end >= result.highWatermark && [...acknowledged.keys()].every((offset) => offset < end);
    if (this.#isFullyRead) this.acknowledged += 1;
  }

  /** A request without a response may still take effect, as in Kafka. By name, it would then delete the next incarnation. */
  async #delete(life: TopicLife): Promise<void> {
    const { responses } = await this.client.call(deleteTopicByIdCall(life.topicId));
    const code = responses[0]?.errorCode;
    if (code !== ErrorCode.NONE && code !== ErrorCode.UNKNOWN_TOPIC_ID) {
      this.#onRefusal(code);
      return;
    }
    this.note(`deleted ${life.topicId}`);
    this.#incarnation = undefined;
    this.client.forget(this.#key);
  }

  async #leader(): Promise<KafkaClient | undefined> {
    await this.client.prepare([this.#key]);
    return this.client.leaderOf(this.#key);
  }

  #onRefusal(code: number | undefined): void {
    this.client.forget(this.#key);
    if (code === undefined) throw new CallFailed('the answer does not contain the topic');
    this.note(errorName(code));
  }
}
