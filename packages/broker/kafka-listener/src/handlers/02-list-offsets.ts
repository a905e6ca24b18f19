/**
 * ListOffsets (2), versions 1 to 11. Negative timestamps have special meanings: -2 earliest, -1 latest, -3 greatest
 * timestamp (from version 7), -4 earliest on this broker's disk (from 8), -5 the last in tiered storage (from 9),
 * -6 the first that is not uploaded (from 11).
 */
import { ErrorCode } from '@ottla/base';
import { type ListOffsetsRequest, type ListOffsetsResponseInput, listOffsetsApi } from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import type { ListOffsetResult, OffsetQuestion, OffsetsPartition } from '@ottla/services';
import { type ApiHandler, defineHandler } from './handler.ts';

export const listOffsetsHandler: ApiHandler = defineHandler(listOffsetsApi, {
  versions: [1, 11],

  /** Each topic and each partition has one result. */
  async respond(call, request) {
    const isolation = request.isolationLevel === 1 ? 'readCommitted' : 'readUncommitted';
    const questions = questionsOf(request);
    const requested: OffsetsPartition[] = [];
    for (const { name, item, isRepeated } of questions) {
      const { partitionIndex: partition, currentLeaderEpoch, timestamp } = item;
      const at = questionOf(timestamp, call.version);
      if (at !== undefined && !isRepeated)
        requested.push({ topic: topicNamed(name), partition, currentLeaderEpoch, at });
    }
    const results = (await call.listener.services.offsets.listOffsets(call.caller, isolation, requested)).values();
    const topics = new Map<string, ListOffsetsResponseInput['topics'][number]['partitions'][number][]>();
    for (const { name, item, isRepeated } of questions) {
      const { partitionIndex, timestamp } = item;
      const isAsked = !isRepeated && questionOf(timestamp, call.version) !== undefined;
      const result = (isAsked ? results.next().value : undefined) ?? (isRepeated ? askedTwice : unsupported);
      topics.getOrInsert(name, []).push(response(call.version, partitionIndex, result));
    }
    return { topics: [...topics].map(([name, partitions]) => ({ name, partitions })) };
  },
});

interface Question {
  readonly name: string;
  readonly item: ListOffsetsRequest['topics'][number]['partitions'][number];
  /** The request contains the partition more than once, so it is unclear which question applies. */
  isRepeated: boolean;
}

/** The requested partitions, each once, with duplicates marked. A request may have thousands, so no copies or string keys are made. */
function questionsOf({ topics }: ListOffsetsRequest): readonly Question[] {
  const questions: Question[] = [];
  const byTopic = new Map<string, Map<number, Question>>();
  for (const { name, partitions } of topics) {
    const known = byTopic.getOrInsertComputed(name, () => new Map());
    for (const item of partitions) {
      const before = known.get(item.partitionIndex);
      if (before === undefined) {
        const question = { name, item, isRepeated: false };
        known.set(item.partitionIndex, question);
        questions.push(question);
      } else before.isRepeated = true;
    }
  }
  return questions;
}

const unsupported: ListOffsetResult = {
  error: ErrorCode.UNSUPPORTED_VERSION,
  offset: -1,
  timestampMs: -1,
  leaderEpoch: -1,
};

const askedTwice: ListOffsetResult = { ...unsupported, error: ErrorCode.INVALID_REQUEST };

/** Translates a timestamp or one of its special values; undefined if this version does not define the value. */
function questionOf(timestamp: number, version: number): OffsetQuestion | undefined {
  if (timestamp >= 0) return { kind: 'timestamp', timestampMs: timestamp };
  if (timestamp === -1) return { kind: 'latest' };
  if (timestamp === -2) return { kind: 'earliest' };
  if (timestamp === -3 && version >= 7) return { kind: 'maxTimestamp' };
  if (timestamp === -4 && version >= 8) return { kind: 'earliestLocal' };
  if (timestamp === -5 && version >= 9) return { kind: 'lastUploaded' };
  if (timestamp === -6 && version >= 11) return { kind: 'firstNotUploaded' };
  return undefined;
}

function response(
  version: number,
  partitionIndex: number,
  result: ListOffsetResult,
): ListOffsetsResponseInput['topics'][number]['partitions'][number] {
  const { error, offset, timestampMs: timestamp, leaderEpoch } = result;
  // Clients before version 5 do not know OFFSET_NOT_AVAILABLE.
  const errorCode = error === ErrorCode.OFFSET_NOT_AVAILABLE && version < 5 ? ErrorCode.LEADER_NOT_AVAILABLE : error;
  return { partitionIndex, errorCode, offset, timestamp, leaderEpoch: version >= 4 ? leaderEpoch : -1 };
}
