/** `kafka-console-consumer --group`. With the protocol of KIP-848, the coordinator assigns the partitions, and one request does the rest. */
import { randomUUID } from 'node:crypto';
import { ErrorCode, type TopicId } from '@ottla/base';
import { kafkaToolWaitMs } from '../limits.ts';
import { mustSucceed, type ToolClient } from './tool.ts';
import { byTopic, type Cursor } from './topic-reader.ts';

const retriableErrors = [
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
];

export class GroupMember {
  readonly #client: ToolClient;
  readonly #ids: { readonly groupId: string; readonly memberId: string };
  /** 0 until the member has joined. */
  #epoch = 0;
  #assigned: readonly { readonly topicId: TopicId; readonly partitions: readonly number[] }[] = [];
  /** The partitions that this member reads, each with the offset that the group has for it. */
  #committed = new Map<Cursor, number | undefined>();

  constructor(client: ToolClient, groupId: string) {
    this.#client = client;
    this.#ids = { groupId, memberId: randomUUID() };
  }

  /** Sends a heartbeat, and returns the cursors of this member. A new one is at the group's offset. Commit before each call. */
  async choose(topics: readonly string[], cursors: readonly Cursor[]): Promise<Cursor[]> {
    if (topics.length === 0) return [];
    const coordinator = await this.#coordinator();
    const response = await this.#client.request(coordinator, 'ConsumerGroupHeartbeat', {
      ...this.#ids,
      memberEpoch: this.#epoch,
      rebalanceTimeoutMs: kafkaToolWaitMs,
      subscribedTopicNames: topics,
      topicPartitions: this.#assigned,
    });
    const lostMembershipErrors: readonly number[] = [ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.UNKNOWN_MEMBER_ID];
    const isLost = lostMembershipErrors.includes(response.errorCode);
    if (!isLost) mustSucceed([response], retriableErrors);
    this.#epoch = isLost ? 0 : response.memberEpoch;
    this.#assigned = isLost ? [] : (response.assignment?.topicPartitions ?? this.#assigned);

    const own = cursors.filter((cursor) =>
      this.#assigned.some(
        ({ topicId, partitions }) => topicId === cursor.topicId && partitions.includes(cursor.partition),
      ),
    );
    this.#committed = new Map([...this.#committed].filter(([cursor]) => own.includes(cursor)));
    const added = own.filter((cursor) => !this.#committed.has(cursor));
    if (added.length > 0) await this.#moveToCommitted(coordinator, added);
    return own;
  }

  /** Also commits a position at which nothing was read, so that the next run gets the records that are written until then. */
  async commit(): Promise<void> {
    const moved = [...this.#committed]
      .filter(([{ position }, committed]) => position !== undefined && position !== committed)
      .map(([cursor]) => cursor);
    if (moved.length === 0) return;
    const topics = byTopic(moved).map(([{ topic }, all]) => ({
      name: topic,
      partitions: all.map(({ partition, position = 0 }) => ({
        partitionIndex: partition,
        committedOffset: position,
        committedMetadata: '',
      })),
    }));
    const request = { ...this.#ids, generationIdOrMemberEpoch: this.#epoch, topics };
    const response = await this.#client.request(await this.#coordinator(), 'OffsetCommit', request);
    mustSucceed(
      response.topics.flatMap(({ partitions }) => partitions),
      retriableErrors,
    );
    for (const cursor of moved) this.#committed.set(cursor, cursor.position);
  }

  async leave(): Promise<void> {
    if (this.#epoch === 0) return;
    await this.#client.request(await this.#coordinator(), 'ConsumerGroupHeartbeat', { ...this.#ids, memberEpoch: -1 });
  }

  async #coordinator(): Promise<number> {
    const response = await this.#client.request('any', 'FindCoordinator', { key: this.#ids.groupId });
    mustSucceed([response], retriableErrors);
    return response.nodeId;
  }

  async #moveToCommitted(coordinator: number, cursors: readonly Cursor[]): Promise<void> {
    const topics = byTopic(cursors).map(([{ topic }, all]) => ({
      name: topic,
      partitionIndexes: all.map(({ partition }) => partition),
    }));
    const request = { groupId: this.#ids.groupId, topics, requireStable: true };
    const response = await this.#client.request(coordinator, 'OffsetFetch', request);
    mustSucceed([response, ...response.topics.flatMap(({ partitions }) => partitions)], retriableErrors);
    for (const cursor of cursors) {
      const { committedOffset = -1 } =
        response.topics
          .find(({ name }) => name === cursor.topic)
          ?.partitions.find(({ partitionIndex }) => partitionIndex === cursor.partition) ?? {};
      cursor.position = committedOffset < 0 ? undefined : committedOffset;
      this.#committed.set(cursor, cursor.position);
    }
  }
}
