/**
 * `kafka-console-consumer`. It is no layer on `ottla consume`, because it gets only the address of a Kafka listener. The gRPC port of that node
 * may be another one in each file, and may require another login.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { ErrorCode, messageOf } from '@ottla/base';
import { SourceError } from '@ottla/kafka-source';
import { kafkaToolRequestMs, kafkaToolRetryMs, kafkaToolWaitMs } from '../limits.ts';
import { type ConsumerOptions, consumerFileFlags, consumerFlags, consumerOptionsOf } from './consumer-options.ts';
import { GroupMember } from './group-member.ts';
import { metadataOf, mustSucceed, NotYet, retrying, type Tool, type ToolCall, type ToolClient } from './tool.ts';
import { type Cursor, TopicReader } from './topic-reader.ts';

export const consumerTool: Tool = {
  flags: consumerFlags,
  async run(call) {
    const options = consumerOptionsOf(call);
    const cluster = await call.cluster(consumerFileFlags, 1, Math.min(options.idleMsMax, kafkaToolWaitMs));
    // Like Kafka's consumer, it creates its topic if the cluster allows that.
    if (typeof options.topics === 'string') await metadataOf(cluster, [options.topics], true);
    await new ConsoleConsumer(call, options).run();
  },
};

class ConsoleConsumer {
  readonly #call: ToolCall;
  readonly #options: ConsumerOptions;
  readonly #client: ToolClient;
  readonly #reader: TopicReader;
  readonly #member: GroupMember | undefined;
  /** By topic id and partition, so that a topic that was created again is read like a new one. */
  #cursors = new Map<string, Cursor>();
  #recordCount = 0;
  /** Whether the last round had records. If so, fetches do not wait, so that an idle broker does not hold up the others. */
  #hadRecords = false;
  /** Nobody reads the output any more. The positions are then ahead of what was printed, and must not be committed. */
  #isOutputClosed = false;
  /** The last transient failure, so that it is reported only once. */
  #lastWarning: string | undefined;

  constructor(call: ToolCall, options: ConsumerOptions) {
    this.#call = call;
    this.#options = options;
    this.#client = call.client(consumerFileFlags);
    this.#reader = new TopicReader(this.#client, options);
    this.#member = options.group === undefined ? undefined : new GroupMember(this.#client, options.group);
  }

  async run(): Promise<void> {
    const { messagesMax, idleMsMax, warn } = this.#options;
    const stop = this.#call.streams.stopSignal();
    let lastRecordMs = performance.now();
    try {
      while (this.#recordCount < messagesMax && !stop.aborted && !this.#isOutputClosed) {
        const countBefore = this.#recordCount;
        await this.#ignoringTransientErrors(() => this.#readOnce());
        await this.#ignoringTransientErrors(() => this.#commit());
        this.#hadRecords = this.#recordCount > countBefore;
        if (this.#hadRecords) lastRecordMs = performance.now();
        else if (performance.now() - lastRecordMs > idleMsMax) {
          // Kafka's tool ends with 0 too, and scripts use the flag to read a topic to its end.
          warn(`No record has arrived for ${idleMsMax} ms (TimeoutException).`);
          break;
        }
      }
      await retrying(() => this.#commit(), kafkaToolRequestMs);
    } finally {
      await this.#member?.leave().catch((error: unknown) => warn(`The group was not left: ${messageOf(error)}`));
      warn(`Processed a total of ${this.#recordCount} messages`);
    }
  }

  async #readOnce(): Promise<void> {
    const topics = await this.#updateCursors();
    const all = [...this.#cursors.values()];
    const cursors = (await this.#member?.choose(topics, all)) ?? all;
    if (cursors.length === 0) await delay(kafkaToolRetryMs);
    const leaders = [...new Set(cursors.map(({ leaderId }) => leaderId))];
    const fetches = leaders.map((leader) => {
      const led = cursors.filter(({ leaderId }) => leaderId === leader);
      return this.#reader.fetch(leader, led, this.#hadRecords ? 0 : kafkaToolRetryMs);
    });
    await Promise.allSettled(fetches);
    for (const fetch of fetches) await this.#ignoringTransientErrors(async () => this.#print(await fetch));
  }

  /** Returns the names of the subscribed topics. */
  async #updateCursors(): Promise<string[]> {
    const { topics: wanted, partition: only, offset } = this.#options;
    const metadata = await this.#client.metadata(typeof wanted === 'string' ? [wanted] : undefined);
    const topics = metadata.topics
      .map((topic) => ({ ...topic, name: topic.name ?? '' }))
      .filter(({ name, isInternal }) => typeof wanted === 'string' || (wanted.test(name) && !isInternal));
    mustSucceed(topics, [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.LEADER_NOT_AVAILABLE]);
    const cursors = new Map<string, Cursor>();
    for (const { name: topic, topicId, partitions } of topics)
      for (const { partitionIndex: partition, leaderId } of partitions) {
        const key = `${topicId} ${partition}`;
        const cursor = this.#cursors.get(key) ?? { topic, topicId, partition, leaderId, position: offset };
        cursor.leaderId = leaderId;
        if (only === undefined || only === partition) cursors.set(key, cursor);
      }
    if (only !== undefined && cursors.size === 0) throw new Error(`${String(wanted)} has no partition ${only}.`);
    this.#cursors = cursors;
    return topics.map(({ name }) => name);
  }

  async #print(records: Awaited<ReturnType<TopicReader['fetch']>>): Promise<void> {
    const { messagesMax, format } = this.#options;
    if (this.#recordCount >= messagesMax) return;
    const lines: Buffer[] = [];
    try {
      for (const record of records) {
        const line = format(record);
        if (line !== undefined) lines.push(line);
        this.#recordCount += 1;
        if (this.#recordCount >= messagesMax) break;
      }
    } finally {
      if (lines.length > 0 && !(await this.#call.streams.write(Buffer.concat(lines)))) this.#isOutputClosed = true;
    }
  }

  async #commit(): Promise<void> {
    if (this.#options.commits && !this.#isOutputClosed) await this.#member?.commit();
  }

  /** Runs a step. After a transient failure, such as the restart of a broker, it warns and pauses instead of throwing. */
  async #ignoringTransientErrors(step: () => Promise<void>): Promise<void> {
    try {
      await step();
    } catch (error) {
      if (!(error instanceof NotYet || (error instanceof SourceError && error.code === 'unreachable'))) throw error;
      const trouble = error instanceof NotYet ? error.message : 'A broker cannot be reached.';
      if (trouble !== this.#lastWarning) this.#options.warn(`${trouble} Trying again.`);
      this.#lastWarning = trouble;
      await delay(kafkaToolRetryMs);
    }
  }
}
