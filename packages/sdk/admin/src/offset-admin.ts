/** The offsets part of the admin client. The leaders of the partitions are asked in parallel. */
import {
  type Connection,
  type Duration,
  errorOfItem,
  integerArgument,
  type LeaderAnswer,
  type LeaderCalls,
  placesArgument,
  timeoutArgument,
  wordArgument,
} from '@ottla/client-core';
import { IsolationLevel, type ItemError, type ListOffsetsPartition, logService } from '@ottla/rpc';
import type { OffsetAnswer, OffsetQuestion, RecordsBefore, TopicPartition } from './types.ts';

/** The share of a call for which the leader waits until the followers have deleted records. */
const replicasWaitShare = 0.8;

export class OffsetAdmin {
  readonly #connection: Connection;
  readonly #leaders: LeaderCalls;

  constructor(connection: Connection, leaders: LeaderCalls) {
    this.#connection = connection;
    this.#leaders = leaders;
  }

  list(partitions: readonly TopicPartition[], question: OffsetQuestion, timeoutMs: Duration): Promise<OffsetAnswer>[] {
    const about = 'list offsets';
    placesArgument('partitions', partitions);
    const at = wireQuestion(question);
    const callMs = this.#callMs(timeoutMs);
    return this.#leaders.each<TopicPartition, OffsetAnswer>(partitions, {
      about,
      timeoutMs: timeoutArgument('timeoutMs', timeoutMs),
      ask: async (leader, requested) => {
        const places = requested.map(({ topic, partition }) => ({ topic, partition, currentLeaderEpoch: -1, at }));
        const request = { isolationLevel: IsolationLevel.readUncommitted, partitions: places, timeoutMs: 0 };
        const answer = await this.#connection.callAt(leader, logService.listOffsets, request, about, callMs);
        return answer.partitions.map(({ topic, partition, error, offset, timestampMs }) =>
          answered(error, { topic, partition, offset, timestampMs }, `${about} of ${topic}-${partition}`),
        );
      },
    });
  }

  deleteRecords(partitions: readonly RecordsBefore[], timeoutMs: Duration): Promise<number>[] {
    const about = 'delete records';
    for (const { beforeOffset } of placesArgument('partitions', partitions))
      integerArgument('beforeOffset', beforeOffset, -1);
    const callMs = this.#callMs(timeoutMs);
    const everything = partitions.some(({ beforeOffset }) => beforeOffset < 0);
    return this.#leaders.each<RecordsBefore, number>(partitions, {
      about,
      timeoutMs: timeoutArgument('timeoutMs', timeoutMs),
      // "All records that can be read at this moment" may be more when it is repeated. So it is not repeated if the
      // first attempt may have had an effect.
      mayRepeat: ({ retriable, outcome }) => retriable && (!everything || outcome === 'definitelyFailed'),
      ask: async (leader, requested) => {
        const places = requested.map(({ topic, partition, beforeOffset }) => ({ topic, partition, beforeOffset }));
        // The leader answers before the call ends, so the error says that replicas still have the records.
        const request = { partitions: places, timeoutMs: Math.ceil(callMs * replicasWaitShare) };
        const answer = await this.#connection.callAt(leader, logService.deleteRecords, request, about, callMs);
        return answer.partitions.map(({ topic, partition, error, logStartOffset }) =>
          answered(error, logStartOffset, `${about} of ${topic}-${partition}`),
        );
      },
    });
  }

  #callMs(timeoutMs: Duration): number {
    return Math.min(timeoutArgument('timeoutMs', timeoutMs), this.#connection.settings.requestTimeoutMs);
  }
}

function answered<Answer>(error: ItemError | undefined, answer: Answer, about: string): LeaderAnswer<Answer> {
  return error === undefined ? { ok: true, answer } : { ok: false, error: errorOfItem(error, about) };
}

function wireQuestion(question: OffsetQuestion): NonNullable<ListOffsetsPartition['at']> {
  if (typeof question !== 'object')
    return { kind: wordArgument('at', question, ['earliest', 'latest', 'maxTimestamp', 'removedTombstonesEnd']) };
  return { kind: 'timestampMs', value: integerArgument('timestampMs', question.timestampMs, 0) };
}
