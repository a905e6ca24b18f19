/**
 * Asks the leaders for offsets, and retries while that can help. A slow leader does not delay the requests to others.
 */
import {
  askLeaderOnce,
  type Connection,
  errorOfItem,
  integerArgument,
  LeaderCalls,
  type LeaderResult,
  leaderOf,
  type MetadataView,
  partitionsArgument,
  type ServerAddress,
  TimedOutError,
  wordArgument,
} from '@ottla/client-core';
import { IsolationLevel, type ListOffsetsPartition, type ListOffsetsPartitionResult, logService } from '@ottla/rpc';
import type { OffsetAndTimestamp, OffsetAt, TopicPartition } from '../record.ts';

/** The requested offset of a partition. */
export interface OffsetQuestion extends TopicPartition {
  readonly at: NonNullable<ListOffsetsPartition['at']>;
}

const about = 'the offset';

export class OffsetFinder {
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #calls: LeaderCalls;
  readonly #isolationLevel: IsolationLevel;

  constructor(connection: Connection, metadata: MetadataView, readCommitted: boolean) {
    this.#connection = connection;
    this.#metadata = metadata;
    this.#calls = new LeaderCalls(connection, metadata);
    this.#isolationLevel = readCommitted ? IsolationLevel.readCommitted : IsolationLevel.readUncommitted;
  }

  /**
   * Returns a promise for each question. Each rejects with a client error, or with a `TimedOutError` after `timeoutMs`.
   */
  each(questions: readonly OffsetQuestion[], timeoutMs: number): Promise<ListOffsetsPartitionResult>[] {
    return this.#calls.each<OffsetQuestion, ListOffsetsPartitionResult>(questions, {
      about,
      timeoutMs,
      ask: (leader, requested) => this.#ask(leader, requested),
    });
  }

  /** The same in the application's form; undefined if there is no such record. */
  offsets(
    requested: readonly (TopicPartition & { readonly at: OffsetAt })[],
    timeoutMs: number,
  ): Promise<OffsetAndTimestamp | undefined>[] {
    const partitions = partitionsArgument('partitions', requested);
    const questions = partitions.map(({ topic, partition, at }) => ({ topic, partition, at: wireOf(at) }));
    return this.each(questions, timeoutMs).map(async (asking) => {
      const { topic, partition, offset, timestampMs } = await asking;
      return offset < 0 ? undefined : { topic, partition, offset, timestamp: timestampMs };
    });
  }

  /** Asks a leader once, and returns one result for each question. Never rejects. */
  once(
    leader: ServerAddress,
    questions: readonly OffsetQuestion[],
  ): Promise<readonly LeaderResult<ListOffsetsPartitionResult>[]> {
    return askLeaderOnce(leader, questions, { about, ask: (at, requested) => this.#ask(at, requested) });
  }

  async #ask(
    leader: ServerAddress,
    questions: readonly OffsetQuestion[],
  ): Promise<readonly LeaderResult<ListOffsetsPartitionResult>[]> {
    const { requestTimeoutMs } = this.#connection.settings;
    const { view } = this.#metadata;
    const partitions = questions.map(({ topic, partition, at }) => {
      const currentLeaderEpoch = leaderOf(view, topic, partition)?.leaderEpoch ?? -1;
      return { topic, partition, currentLeaderEpoch, at };
    });
    const request = { isolationLevel: this.#isolationLevel, partitions, timeoutMs: requestTimeoutMs };
    const response = await this.#connection.callAt(leader, logService.listOffsets, request, about);
    return questions.map(({ topic, partition }, index) => {
      const result = response.partitions[index];
      if (result?.topic !== topic || result.partition !== partition)
        return { ok: false, error: new TimedOutError(`${about} of ${topic}-${partition} is missing in the response`) };
      if (result.error === undefined) return { ok: true, result };
      return { ok: false, error: errorOfItem(result.error, `${about} of ${topic}-${partition}`) };
    });
  }
}

/** Converts an application's question to the protocol's form. */
function wireOf(at: OffsetAt): OffsetQuestion['at'] {
  if (typeof at === 'object') return { kind: 'timestampMs', value: integerArgument('timestamp', at.timestamp, 0) };
  return { kind: wordArgument('at', at, ['earliest', 'latest']) };
}
