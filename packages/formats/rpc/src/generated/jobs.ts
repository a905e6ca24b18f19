/** Made by scripts/generate.ts from ottla/v1/jobs.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { hintHeader, readHeader, writeHeader, type Header } from './common.ts';

/** The enumeration JobChange. */
export const JobChange = {
  unspecified: 0,
  /** Ends a ready, delayed, blocked or dead job. */
  cancel: 1,
  /** Ends the wait of a delayed job. */
  promote: 2,
  /** Ends the period of `ottla-deduplicate-ms` for `custom_id`. */
  freeId: 3,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type JobChange = (typeof JobChange)[keyof typeof JobChange];

function knownJobChange(value: number): JobChange {
  return value >= 0 && value <= 3 ? (value as JobChange) : JobChange.unrecognized;
}

/** The message JobPartition. */
export interface JobPartition {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  /** The id of the topic's life that the offsets belong to. With another one, the call fails with NOT_LEADER_OR_FOLLOWER. */
  readonly lifeId?: string | undefined;
}

/** Encodes and decodes {@link JobPartition}. */
export const JobPartition: MessageCodec<JobPartition> = {
  encode: (message) => encodeWith(message, writeJobPartition, 0),
  decode: (bytes) => readJobPartition(new ProtoReader(bytes)),
};

export function writeJobPartition(writer: ProtoWriter, message: JobPartition): void {
  if (message.lifeId !== undefined) {
    writer.string(message.lifeId);
    writer.tag(34);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(24);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readJobPartition(reader: ProtoReader): JobPartition {
  let groupId: string = '';
  let topic: string = '';
  let partition: number = 0;
  let lifeId: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        topic = reader.string();
        break;
      case 24:
        partition = reader.int32();
        break;
      case 34:
        lifeId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topic, partition, lifeId };
}

/** Times are milliseconds since the epoch. */
export interface JobDetails {
  readonly offset: number;
  /**
   * ready, active, delayed, blocked, dying or dead, as in `QueuePartition`. After its end: completed, failed, cancelled or
   * duplicate while the group keeps that, and otherwise finished.
   */
  readonly state: string;
  /**
   * Why the job is not delivered now:
   * worker: none is free. time: its delay. backoff: the wait after a failure. key, customId: an earlier job with the same.
   * keyConcurrency, keyRate, rate, locks: a limit of the group. resume: the group is paused. deadLetters: they are not
   * written yet. memory: the coordinator has none. read: the leader has not read the job yet. transaction: an open one.
   * keyWindows: too many other keys are in a window of their rate limit.
   * cancellation: the job is active and cancelled, and its handler has not stopped yet.
   */
  readonly waitsFor?: string | undefined;
  /** The end of that wait if it is known, of the lock of an active job, or of the time in which a dead one can be redriven. */
  readonly untilMs?: number | undefined;
  /** With the running one. */
  readonly attempts: number;
  readonly attemptsMax: number;
  /** Of the last failed attempt. For a completed job: why its result is missing. */
  readonly error?: string | undefined;
  /** JSON. */
  readonly progress?: string | undefined;
  readonly result?: string | undefined;
  /** Also of a dying or dead job. */
  readonly finishedMs?: number | undefined;
  /** The offset of the job that runs in place of a duplicate. */
  readonly duplicateOf?: number | undefined;
  /** Absent if the topic does not have it any more, or if it cannot be read. */
  readonly record?: JobContent | undefined;
  /** Absent if no attempt has failed, or if the leader has dropped them to save memory. */
  readonly failures?: JobFailures | undefined;
  /** The group keeps `failures`. That needs `share.delay.enable` and feature level 12. */
  readonly keepsFailures?: boolean | undefined;
  /** When the running or last attempt was delivered. After its end, that needs feature level 14. */
  readonly startedMs?: number | undefined;
  /** JSON, of an unfinished or dead job. */
  readonly checkpoint?: string | undefined;
  /** Of an unfinished job, in a group with `share.stall.count.limit`. Absent: none. */
  readonly stalls?: number | undefined;
}

/** Encodes and decodes {@link JobDetails}. */
export const JobDetails: MessageCodec<JobDetails> = {
  encode: (message) => encodeWith(message, writeJobDetails, hintJobDetails(message)),
  encodeInParts: (message) => partsWith(message, writeJobDetails),
  decode: (bytes) => readJobDetails(new ProtoReader(bytes)),
};

export function writeJobDetails(writer: ProtoWriter, message: JobDetails): void {
  if (message.stalls !== undefined) {
    writer.int32(message.stalls);
    writer.tag(136);
  }
  if (message.checkpoint !== undefined) {
    writer.string(message.checkpoint);
    writer.tag(130);
  }
  if (message.startedMs !== undefined) {
    writer.int64(message.startedMs);
    writer.tag(120);
  }
  if (message.keepsFailures !== undefined) {
    writer.bool(message.keepsFailures);
    writer.tag(112);
  }
  if (message.failures !== undefined) {
    const mark13 = writer.written;
    writeJobFailures(writer, message.failures);
    writer.lengthSince(mark13);
    writer.tag(106);
  }
  if (message.record !== undefined) {
    const mark12 = writer.written;
    writeJobContent(writer, message.record);
    writer.lengthSince(mark12);
    writer.tag(98);
  }
  if (message.duplicateOf !== undefined) {
    writer.int64(message.duplicateOf);
    writer.tag(88);
  }
  if (message.finishedMs !== undefined) {
    writer.int64(message.finishedMs);
    writer.tag(80);
  }
  if (message.result !== undefined) {
    writer.string(message.result);
    writer.tag(74);
  }
  if (message.progress !== undefined) {
    writer.string(message.progress);
    writer.tag(66);
  }
  if (message.error !== undefined) {
    writer.string(message.error);
    writer.tag(58);
  }
  if (message.attemptsMax !== 0) {
    writer.int32(message.attemptsMax);
    writer.tag(48);
  }
  if (message.attempts !== 0) {
    writer.int32(message.attempts);
    writer.tag(40);
  }
  if (message.untilMs !== undefined) {
    writer.int64(message.untilMs);
    writer.tag(32);
  }
  if (message.waitsFor !== undefined) {
    writer.string(message.waitsFor);
    writer.tag(26);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(18);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(8);
  }
}

export function hintJobDetails(message: JobDetails): number {
  let bytes = 64;
  if (message.record !== undefined) bytes += hintJobContent(message.record);
  return bytes;
}

export function readJobDetails(reader: ProtoReader): JobDetails {
  let offset: number = 0;
  let state: string = '';
  let waitsFor: string | undefined;
  let untilMs: number | undefined;
  let attempts: number = 0;
  let attemptsMax: number = 0;
  let error: string | undefined;
  let progress: string | undefined;
  let result: string | undefined;
  let finishedMs: number | undefined;
  let duplicateOf: number | undefined;
  let record: JobContent | undefined;
  let failures: JobFailures | undefined;
  let keepsFailures: boolean | undefined;
  let startedMs: number | undefined;
  let checkpoint: string | undefined;
  let stalls: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        offset = reader.int64();
        break;
      case 18:
        state = reader.string();
        break;
      case 26:
        waitsFor = reader.string();
        break;
      case 32:
        untilMs = reader.int64();
        break;
      case 40:
        attempts = reader.int32();
        break;
      case 48:
        attemptsMax = reader.int32();
        break;
      case 58:
        error = reader.string();
        break;
      case 66:
        progress = reader.string();
        break;
      case 74:
        result = reader.string();
        break;
      case 80:
        finishedMs = reader.int64();
        break;
      case 88:
        duplicateOf = reader.int64();
        break;
      case 98: {
        const outer = reader.enter();
        record = readJobContent(reader);
        reader.leave(outer);
        break;
      }
      case 106: {
        const outer = reader.enter();
        failures = readJobFailures(reader);
        reader.leave(outer);
        break;
      }
      case 112:
        keepsFailures = reader.bool();
        break;
      case 120:
        startedMs = reader.int64();
        break;
      case 130:
        checkpoint = reader.string();
        break;
      case 136:
        stalls = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { offset, state, waitsFor, untilMs, attempts, attemptsMax, error, progress, result, finishedMs, duplicateOf, record, failures, keepsFailures, startedMs, checkpoint, stalls };
}

/** The message JobFailures. */
export interface JobFailures {
  /** Of the last failed attempt, with its causes; at most 4,096 characters. Empty if its worker has sent none. */
  readonly stack: string;
  /** The last 10, the oldest first. */
  readonly attempts: readonly JobFailedAttempt[];
}

/** Encodes and decodes {@link JobFailures}. */
export const JobFailures: MessageCodec<JobFailures> = {
  encode: (message) => encodeWith(message, writeJobFailures, 0),
  decode: (bytes) => readJobFailures(new ProtoReader(bytes)),
};

export function writeJobFailures(writer: ProtoWriter, message: JobFailures): void {
  for (let index = message.attempts.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeJobFailedAttempt(writer, message.attempts[index] as JobFailedAttempt);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.stack !== '') {
    writer.string(message.stack);
    writer.tag(10);
  }
}

export function readJobFailures(reader: ProtoReader): JobFailures {
  let stack: string = '';
  const attempts: JobFailedAttempt[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        stack = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        attempts.push(readJobFailedAttempt(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { stack, attempts };
}

/** The message JobFailedAttempt. */
export interface JobFailedAttempt {
  readonly attempt: number;
  readonly atMs: number;
  /** Empty: unknown. */
  readonly worker: string;
  /** At most 200 characters. */
  readonly error: string;
  /** The time from the delivery until `at_ms`. */
  readonly ranMs?: number | undefined;
}

/** Encodes and decodes {@link JobFailedAttempt}. */
export const JobFailedAttempt: MessageCodec<JobFailedAttempt> = {
  encode: (message) => encodeWith(message, writeJobFailedAttempt, 0),
  decode: (bytes) => readJobFailedAttempt(new ProtoReader(bytes)),
};

export function writeJobFailedAttempt(writer: ProtoWriter, message: JobFailedAttempt): void {
  if (message.ranMs !== undefined) {
    writer.int64(message.ranMs);
    writer.tag(40);
  }
  if (message.error !== '') {
    writer.string(message.error);
    writer.tag(34);
  }
  if (message.worker !== '') {
    writer.string(message.worker);
    writer.tag(26);
  }
  if (message.atMs !== 0) {
    writer.int64(message.atMs);
    writer.tag(16);
  }
  if (message.attempt !== 0) {
    writer.int32(message.attempt);
    writer.tag(8);
  }
}

export function readJobFailedAttempt(reader: ProtoReader): JobFailedAttempt {
  let attempt: number = 0;
  let atMs: number = 0;
  let worker: string = '';
  let error: string = '';
  let ranMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        attempt = reader.int32();
        break;
      case 16:
        atMs = reader.int64();
        break;
      case 26:
        worker = reader.string();
        break;
      case 34:
        error = reader.string();
        break;
      case 40:
        ranMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { attempt, atMs, worker, error, ranMs };
}

/** The message JobContent. */
export interface JobContent {
  readonly key?: Uint8Array | undefined;
  /** A listing has only its first 1,024 bytes. */
  readonly value?: Uint8Array | undefined;
  readonly valueBytes: number;
  readonly headers: readonly Header[];
  readonly timestampMs: number;
}

/** Encodes and decodes {@link JobContent}. */
export const JobContent: MessageCodec<JobContent> = {
  encode: (message) => encodeWith(message, writeJobContent, hintJobContent(message)),
  encodeInParts: (message) => partsWith(message, writeJobContent),
  decode: (bytes) => readJobContent(new ProtoReader(bytes)),
};

export function writeJobContent(writer: ProtoWriter, message: JobContent): void {
  if (message.timestampMs !== 0) {
    writer.int64(message.timestampMs);
    writer.tag(40);
  }
  for (let index = message.headers.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeHeader(writer, message.headers[index] as Header);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.valueBytes !== 0) {
    writer.int32(message.valueBytes);
    writer.tag(24);
  }
  if (message.value !== undefined) {
    writer.bytes(message.value);
    writer.tag(18);
  }
  if (message.key !== undefined) {
    writer.bytes(message.key);
    writer.tag(10);
  }
}

export function hintJobContent(message: JobContent): number {
  let bytes = 64;
  if (message.key !== undefined) bytes += message.key.length + 8;
  if (message.value !== undefined) bytes += message.value.length + 8;
  for (const element of message.headers) bytes += hintHeader(element);
  return bytes;
}

export function readJobContent(reader: ProtoReader): JobContent {
  let key: Uint8Array | undefined;
  let value: Uint8Array | undefined;
  let valueBytes: number = 0;
  const headers: Header[] = [];
  let timestampMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        key = reader.bytes();
        break;
      case 18:
        value = reader.bytes();
        break;
      case 24:
        valueBytes = reader.int32();
        break;
      case 34: {
        const outer = reader.enter();
        reader.element();
        headers.push(readHeader(reader));
        reader.leave(outer);
        break;
      }
      case 40:
        timestampMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { key, value, valueBytes, headers, timestampMs };
}

/** The message CheckJobOptionsRequest. */
export interface CheckJobOptionsRequest {
  /** Asks how this topic keeps jobs, if the user may write to it. The call fails if it does not exist. */
  readonly topic?: string | undefined;
}

/** Encodes and decodes {@link CheckJobOptionsRequest}. */
export const CheckJobOptionsRequest: MessageCodec<CheckJobOptionsRequest> = {
  encode: (message) => encodeWith(message, writeCheckJobOptionsRequest, 0),
  decode: (bytes) => readCheckJobOptionsRequest(new ProtoReader(bytes)),
};

export function writeCheckJobOptionsRequest(writer: ProtoWriter, message: CheckJobOptionsRequest): void {
  if (message.topic !== undefined) {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readCheckJobOptionsRequest(reader: ProtoReader): CheckJobOptionsRequest {
  let topic: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic };
}

/** The message CheckJobOptionsResponse. */
export interface CheckJobOptionsResponse {
  /** The age at which the topic deletes an unfinished job; -1 if it does not. */
  readonly retentionMs?: number | undefined;
  /** Whether the cluster follows the headers `ottla-deduplicate-ms` and `ottla-debounce`. */
  readonly hasIdPeriods?: boolean | undefined;
  /** Whether it follows the header `ottla-max-wait-ms`. */
  readonly hasMaxWait?: boolean | undefined;
}

/** Encodes and decodes {@link CheckJobOptionsResponse}. */
export const CheckJobOptionsResponse: MessageCodec<CheckJobOptionsResponse> = {
  encode: (message) => encodeWith(message, writeCheckJobOptionsResponse, 0),
  decode: (bytes) => readCheckJobOptionsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCheckJobOptionsResponse(writer: ProtoWriter, message: CheckJobOptionsResponse): void {
  if (message.hasMaxWait !== undefined) {
    writer.bool(message.hasMaxWait);
    writer.tag(24);
  }
  if (message.hasIdPeriods !== undefined) {
    writer.bool(message.hasIdPeriods);
    writer.tag(16);
  }
  if (message.retentionMs !== undefined) {
    writer.int64(message.retentionMs);
    writer.tag(8);
  }
}

export function readCheckJobOptionsResponse(reader: ProtoReader): CheckJobOptionsResponse {
  let retentionMs: number | undefined;
  let hasIdPeriods: boolean | undefined;
  let hasMaxWait: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        retentionMs = reader.int64();
        break;
      case 16:
        hasIdPeriods = reader.bool();
        break;
      case 24:
        hasMaxWait = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { retentionMs, hasIdPeriods, hasMaxWait };
}

/** The message GetJobRequest. */
export interface GetJobRequest {
  readonly queue?: JobPartition | undefined;
  readonly offset: number;
  /** In place of `offset`: the newest job with this value in its header `ottla-job-id`. */
  readonly customId?: string | undefined;
  readonly omitsRecord: boolean;
}

/** Encodes and decodes {@link GetJobRequest}. */
export const GetJobRequest: MessageCodec<GetJobRequest> = {
  encode: (message) => encodeWith(message, writeGetJobRequest, 0),
  decode: (bytes) => readGetJobRequest(new ProtoReader(bytes)),
};

export function writeGetJobRequest(writer: ProtoWriter, message: GetJobRequest): void {
  if (message.omitsRecord) {
    writer.bool(message.omitsRecord);
    writer.tag(32);
  }
  if (message.customId !== undefined) {
    writer.string(message.customId);
    writer.tag(26);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(16);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readGetJobRequest(reader: ProtoReader): GetJobRequest {
  let queue: JobPartition | undefined;
  let offset: number = 0;
  let customId: string | undefined;
  let omitsRecord: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        offset = reader.int64();
        break;
      case 26:
        customId = reader.string();
        break;
      case 32:
        omitsRecord = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { queue, offset, customId, omitsRecord };
}

/** The message GetJobResponse. */
export interface GetJobResponse {
  /** Absent if there is no such job. */
  readonly job?: JobDetails | undefined;
}

/** Encodes and decodes {@link GetJobResponse}. */
export const GetJobResponse: MessageCodec<GetJobResponse> = {
  encode: (message) => encodeWith(message, writeGetJobResponse, hintGetJobResponse(message)),
  encodeInParts: (message) => partsWith(message, writeGetJobResponse),
  decode: (bytes) => readGetJobResponse(ProtoReader.ofResponse(bytes)),
};

export function writeGetJobResponse(writer: ProtoWriter, message: GetJobResponse): void {
  if (message.job !== undefined) {
    const mark1 = writer.written;
    writeJobDetails(writer, message.job);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintGetJobResponse(message: GetJobResponse): number {
  let bytes = 64;
  if (message.job !== undefined) bytes += hintJobDetails(message.job);
  return bytes;
}

export function readGetJobResponse(reader: ProtoReader): GetJobResponse {
  let job: JobDetails | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        job = readJobDetails(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { job };
}

/** The message ListJobsRequest. */
export interface ListJobsRequest {
  readonly queue?: JobPartition | undefined;
  /** ready, active, delayed, blocked, dying or dead; or completed, if the group keeps results. */
  readonly state: string;
  /** Inclusive, in both directions. */
  readonly startOffset: number;
  /** From 1. A response has at most 200. */
  readonly jobsMax: number;
  /** In place of `state`. */
  readonly states: readonly string[];
  /** With `states`: lists downwards from `start_offset`. */
  readonly newestFirst?: boolean | undefined;
  /** In place of `state`, `states` and `newest_first`. */
  readonly lastFinished?: LastFinishedJobs | undefined;
}

/** Encodes and decodes {@link ListJobsRequest}. */
export const ListJobsRequest: MessageCodec<ListJobsRequest> = {
  encode: (message) => encodeWith(message, writeListJobsRequest, 0),
  decode: (bytes) => readListJobsRequest(new ProtoReader(bytes)),
};

export function writeListJobsRequest(writer: ProtoWriter, message: ListJobsRequest): void {
  if (message.lastFinished !== undefined) {
    const mark7 = writer.written;
    writeLastFinishedJobs(writer, message.lastFinished);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.newestFirst !== undefined) {
    writer.bool(message.newestFirst);
    writer.tag(48);
  }
  for (let index = message.states.length - 1; index >= 0; index -= 1) {
    writer.string(message.states[index] as string);
    writer.tag(42);
  }
  if (message.jobsMax !== 0) {
    writer.int32(message.jobsMax);
    writer.tag(32);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(18);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListJobsRequest(reader: ProtoReader): ListJobsRequest {
  let queue: JobPartition | undefined;
  let state: string = '';
  let startOffset: number = 0;
  let jobsMax: number = 0;
  const states: string[] = [];
  let newestFirst: boolean | undefined;
  let lastFinished: LastFinishedJobs | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 18:
        state = reader.string();
        break;
      case 24:
        startOffset = reader.int64();
        break;
      case 32:
        jobsMax = reader.int32();
        break;
      case 42:
        reader.element();
        states.push(reader.string());
        break;
      case 48:
        newestFirst = reader.bool();
        break;
      case 58: {
        const outer = reader.enter();
        lastFinished = readLastFinishedJobs(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { queue, state, startOffset, jobsMax, states, newestFirst, lastFinished };
}

/** Lists downwards by `finished_ms`, which counts as 0 if it is unknown, and then by offset. */
export interface LastFinishedJobs {
  /** dead, completed or both. */
  readonly states: readonly string[];
  /** With `start_offset`: where the list starts. Absent: at the job that finished last. */
  readonly startFinishedMs?: number | undefined;
}

/** Encodes and decodes {@link LastFinishedJobs}. */
export const LastFinishedJobs: MessageCodec<LastFinishedJobs> = {
  encode: (message) => encodeWith(message, writeLastFinishedJobs, 0),
  decode: (bytes) => readLastFinishedJobs(new ProtoReader(bytes)),
};

export function writeLastFinishedJobs(writer: ProtoWriter, message: LastFinishedJobs): void {
  if (message.startFinishedMs !== undefined) {
    writer.int64(message.startFinishedMs);
    writer.tag(16);
  }
  for (let index = message.states.length - 1; index >= 0; index -= 1) {
    writer.string(message.states[index] as string);
    writer.tag(10);
  }
}

export function readLastFinishedJobs(reader: ProtoReader): LastFinishedJobs {
  const states: string[] = [];
  let startFinishedMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        reader.element();
        states.push(reader.string());
        break;
      case 16:
        startFinishedMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { states, startFinishedMs };
}

/** The message ListJobsResponse. */
export interface ListJobsResponse {
  /** It may have fewer jobs, or none, although more follow. */
  readonly jobs: readonly JobDetails[];
  /** Where the next call continues. Absent at the end. */
  readonly nextOffset?: number | undefined;
  /** With `last_finished`: the `start_finished_ms` of that call. */
  readonly nextFinishedMs?: number | undefined;
}

/** Encodes and decodes {@link ListJobsResponse}. */
export const ListJobsResponse: MessageCodec<ListJobsResponse> = {
  encode: (message) => encodeWith(message, writeListJobsResponse, hintListJobsResponse(message)),
  encodeInParts: (message) => partsWith(message, writeListJobsResponse),
  decode: (bytes) => readListJobsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListJobsResponse(writer: ProtoWriter, message: ListJobsResponse): void {
  if (message.nextFinishedMs !== undefined) {
    writer.int64(message.nextFinishedMs);
    writer.tag(24);
  }
  if (message.nextOffset !== undefined) {
    writer.int64(message.nextOffset);
    writer.tag(16);
  }
  for (let index = message.jobs.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeJobDetails(writer, message.jobs[index] as JobDetails);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintListJobsResponse(message: ListJobsResponse): number {
  let bytes = 64;
  for (const element of message.jobs) bytes += hintJobDetails(element);
  return bytes;
}

export function readListJobsResponse(reader: ProtoReader): ListJobsResponse {
  const jobs: JobDetails[] = [];
  let nextOffset: number | undefined;
  let nextFinishedMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        jobs.push(readJobDetails(reader));
        reader.leave(outer);
        break;
      }
      case 16:
        nextOffset = reader.int64();
        break;
      case 24:
        nextFinishedMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { jobs, nextOffset, nextFinishedMs };
}

/** The message ChangeJobRequest. */
export interface ChangeJobRequest {
  readonly queue?: JobPartition | undefined;
  readonly offset: number;
  /** As in `GetJobRequest`. */
  readonly customId?: string | undefined;
  readonly change: JobChange;
  /**
   * With CANCEL: also an active job, which needs feature level 12. Its worker is told, and it ends as cancelled when its
   * attempt ends, whatever the outcome is.
   */
  readonly active?: boolean | undefined;
}

/** Encodes and decodes {@link ChangeJobRequest}. */
export const ChangeJobRequest: MessageCodec<ChangeJobRequest> = {
  encode: (message) => encodeWith(message, writeChangeJobRequest, 0),
  decode: (bytes) => readChangeJobRequest(new ProtoReader(bytes)),
};

export function writeChangeJobRequest(writer: ProtoWriter, message: ChangeJobRequest): void {
  if (message.active !== undefined) {
    writer.bool(message.active);
    writer.tag(40);
  }
  if (message.change !== 0) {
    writer.int32(message.change);
    writer.tag(32);
  }
  if (message.customId !== undefined) {
    writer.string(message.customId);
    writer.tag(26);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(16);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readChangeJobRequest(reader: ProtoReader): ChangeJobRequest {
  let queue: JobPartition | undefined;
  let offset: number = 0;
  let customId: string | undefined;
  let change: JobChange = 0;
  let active: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        offset = reader.int64();
        break;
      case 26:
        customId = reader.string();
        break;
      case 32:
        change = knownJobChange(reader.int32());
        break;
      case 40:
        active = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { queue, offset, customId, change, active };
}

/** The message ChangeJobResponse. */
export interface ChangeJobResponse {
  /** False if there is no such job, or if it is in another state. */
  readonly changed: boolean;
  /** Set if the request has `active`. */
  readonly knowsActive?: boolean | undefined;
}

/** Encodes and decodes {@link ChangeJobResponse}. */
export const ChangeJobResponse: MessageCodec<ChangeJobResponse> = {
  encode: (message) => encodeWith(message, writeChangeJobResponse, 0),
  decode: (bytes) => readChangeJobResponse(ProtoReader.ofResponse(bytes)),
};

export function writeChangeJobResponse(writer: ProtoWriter, message: ChangeJobResponse): void {
  if (message.knowsActive !== undefined) {
    writer.bool(message.knowsActive);
    writer.tag(16);
  }
  if (message.changed) {
    writer.bool(message.changed);
    writer.tag(8);
  }
}

export function readChangeJobResponse(reader: ProtoReader): ChangeJobResponse {
  let changed: boolean = false;
  let knowsActive: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        changed = reader.bool();
        break;
      case 16:
        knowsActive = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { changed, knowsActive };
}

/** The message DrainJobsRequest. */
export interface DrainJobsRequest {
  readonly queue?: JobPartition | undefined;
  /** Whether delayed jobs are cancelled too, besides the ready and blocked ones. */
  readonly delayed: boolean;
  readonly startOffset: number;
  /** Exclusive. Absent: the end of what the group can read now. */
  readonly endOffset?: number | undefined;
}

/** Encodes and decodes {@link DrainJobsRequest}. */
export const DrainJobsRequest: MessageCodec<DrainJobsRequest> = {
  encode: (message) => encodeWith(message, writeDrainJobsRequest, 0),
  decode: (bytes) => readDrainJobsRequest(new ProtoReader(bytes)),
};

export function writeDrainJobsRequest(writer: ProtoWriter, message: DrainJobsRequest): void {
  if (message.endOffset !== undefined) {
    writer.int64(message.endOffset);
    writer.tag(32);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
  }
  if (message.delayed) {
    writer.bool(message.delayed);
    writer.tag(16);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDrainJobsRequest(reader: ProtoReader): DrainJobsRequest {
  let queue: JobPartition | undefined;
  let delayed: boolean = false;
  let startOffset: number = 0;
  let endOffset: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        delayed = reader.bool();
        break;
      case 24:
        startOffset = reader.int64();
        break;
      case 32:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { queue, delayed, startOffset, endOffset };
}

/** The message DrainJobsResponse. */
export interface DrainJobsResponse {
  readonly jobs: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link DrainJobsResponse}. */
export const DrainJobsResponse: MessageCodec<DrainJobsResponse> = {
  encode: (message) => encodeWith(message, writeDrainJobsResponse, 0),
  decode: (bytes) => readDrainJobsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDrainJobsResponse(writer: ProtoWriter, message: DrainJobsResponse): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(16);
  }
  if (message.jobs !== 0) {
    writer.int64(message.jobs);
    writer.tag(8);
  }
}

export function readDrainJobsResponse(reader: ProtoReader): DrainJobsResponse {
  let jobs: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        jobs = reader.int64();
        break;
      case 16:
        startOffset = reader.int64();
        break;
      case 24:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { jobs, startOffset, endOffset };
}

/** The message RemoveDeadJobsRequest. */
export interface RemoveDeadJobsRequest {
  readonly queue?: JobPartition | undefined;
  readonly startOffset: number;
  /** Exclusive. Absent: the end of what the group can read now. */
  readonly endOffset?: number | undefined;
}

/** Encodes and decodes {@link RemoveDeadJobsRequest}. */
export const RemoveDeadJobsRequest: MessageCodec<RemoveDeadJobsRequest> = {
  encode: (message) => encodeWith(message, writeRemoveDeadJobsRequest, 0),
  decode: (bytes) => readRemoveDeadJobsRequest(new ProtoReader(bytes)),
};

export function writeRemoveDeadJobsRequest(writer: ProtoWriter, message: RemoveDeadJobsRequest): void {
  if (message.endOffset !== undefined) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(16);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readRemoveDeadJobsRequest(reader: ProtoReader): RemoveDeadJobsRequest {
  let queue: JobPartition | undefined;
  let startOffset: number = 0;
  let endOffset: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        startOffset = reader.int64();
        break;
      case 24:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { queue, startOffset, endOffset };
}

/** The message RemoveDeadJobsResponse. */
export interface RemoveDeadJobsResponse {
  readonly jobs: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link RemoveDeadJobsResponse}. */
export const RemoveDeadJobsResponse: MessageCodec<RemoveDeadJobsResponse> = {
  encode: (message) => encodeWith(message, writeRemoveDeadJobsResponse, 0),
  decode: (bytes) => readRemoveDeadJobsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRemoveDeadJobsResponse(writer: ProtoWriter, message: RemoveDeadJobsResponse): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(16);
  }
  if (message.jobs !== 0) {
    writer.int64(message.jobs);
    writer.tag(8);
  }
}

export function readRemoveDeadJobsResponse(reader: ProtoReader): RemoveDeadJobsResponse {
  let jobs: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        jobs = reader.int64();
        break;
      case 16:
        startOffset = reader.int64();
        break;
      case 24:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { jobs, startOffset, endOffset };
}

/** The message ChangeJobsByStateRequest. */
export interface ChangeJobsByStateRequest {
  readonly queue?: JobPartition | undefined;
  /** CANCEL takes ready, delayed, blocked, dead and completed, and forgets the outcome of the last. PROMOTE takes delayed. */
  readonly change: JobChange;
  readonly states: readonly string[];
  /** Exclusive. Absent: the end of what the group can read now. */
  readonly endOffset?: number | undefined;
}

/** Encodes and decodes {@link ChangeJobsByStateRequest}. */
export const ChangeJobsByStateRequest: MessageCodec<ChangeJobsByStateRequest> = {
  encode: (message) => encodeWith(message, writeChangeJobsByStateRequest, 0),
  decode: (bytes) => readChangeJobsByStateRequest(new ProtoReader(bytes)),
};

export function writeChangeJobsByStateRequest(writer: ProtoWriter, message: ChangeJobsByStateRequest): void {
  if (message.endOffset !== undefined) {
    writer.int64(message.endOffset);
    writer.tag(32);
  }
  for (let index = message.states.length - 1; index >= 0; index -= 1) {
    writer.string(message.states[index] as string);
    writer.tag(26);
  }
  if (message.change !== 0) {
    writer.int32(message.change);
    writer.tag(16);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readChangeJobsByStateRequest(reader: ProtoReader): ChangeJobsByStateRequest {
  let queue: JobPartition | undefined;
  let change: JobChange = 0;
  const states: string[] = [];
  let endOffset: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        change = knownJobChange(reader.int32());
        break;
      case 26:
        reader.element();
        states.push(reader.string());
        break;
      case 32:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { queue, change, states, endOffset };
}

/** The message ChangeJobsByStateResponse. */
export interface ChangeJobsByStateResponse {
  readonly jobs: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link ChangeJobsByStateResponse}. */
export const ChangeJobsByStateResponse: MessageCodec<ChangeJobsByStateResponse> = {
  encode: (message) => encodeWith(message, writeChangeJobsByStateResponse, 0),
  decode: (bytes) => readChangeJobsByStateResponse(ProtoReader.ofResponse(bytes)),
};

export function writeChangeJobsByStateResponse(writer: ProtoWriter, message: ChangeJobsByStateResponse): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(16);
  }
  if (message.jobs !== 0) {
    writer.int64(message.jobs);
    writer.tag(8);
  }
}

export function readChangeJobsByStateResponse(reader: ProtoReader): ChangeJobsByStateResponse {
  let jobs: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        jobs = reader.int64();
        break;
      case 16:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { jobs, endOffset };
}

/** The message ReadJobEventsRequest. */
export interface ReadJobEventsRequest {
  readonly queue?: JobPartition | undefined;
  /** `next_sequence` of the last response, also of another leader. Absent: respond at once, with the current one. */
  readonly sequence?: number | undefined;
}

/** Encodes and decodes {@link ReadJobEventsRequest}. */
export const ReadJobEventsRequest: MessageCodec<ReadJobEventsRequest> = {
  encode: (message) => encodeWith(message, writeReadJobEventsRequest, 0),
  decode: (bytes) => readReadJobEventsRequest(new ProtoReader(bytes)),
};

export function writeReadJobEventsRequest(writer: ProtoWriter, message: ReadJobEventsRequest): void {
  if (message.sequence !== undefined) {
    writer.int64(message.sequence);
    writer.tag(16);
  }
  if (message.queue !== undefined) {
    const mark1 = writer.written;
    writeJobPartition(writer, message.queue);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReadJobEventsRequest(reader: ProtoReader): ReadJobEventsRequest {
  let queue: JobPartition | undefined;
  let sequence: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        queue = readJobPartition(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        sequence = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { queue, sequence };
}

/** The message ReadJobEventsResponse. */
export interface ReadJobEventsResponse {
  readonly events: readonly JobEventDetails[];
  readonly nextSequence: number;
  /** Events were dropped before they were read, or the offsets of the group were set. */
  readonly hasMissed: boolean;
}

/** Encodes and decodes {@link ReadJobEventsResponse}. */
export const ReadJobEventsResponse: MessageCodec<ReadJobEventsResponse> = {
  encode: (message) => encodeWith(message, writeReadJobEventsResponse, 0),
  decode: (bytes) => readReadJobEventsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReadJobEventsResponse(writer: ProtoWriter, message: ReadJobEventsResponse): void {
  if (message.hasMissed) {
    writer.bool(message.hasMissed);
    writer.tag(24);
  }
  if (message.nextSequence !== 0) {
    writer.int64(message.nextSequence);
    writer.tag(16);
  }
  for (let index = message.events.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeJobEventDetails(writer, message.events[index] as JobEventDetails);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReadJobEventsResponse(reader: ProtoReader): ReadJobEventsResponse {
  const events: JobEventDetails[] = [];
  let nextSequence: number = 0;
  let hasMissed: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        events.push(readJobEventDetails(reader));
        reader.leave(outer);
        break;
      }
      case 16:
        nextSequence = reader.int64();
        break;
      case 24:
        hasMissed = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { events, nextSequence, hasMissed };
}

/** The message JobEventDetails. */
export interface JobEventDetails {
  /** completed, failed (for good), cancelled, duplicate or progress. */
  readonly kind: string;
  readonly offset: number;
  readonly customId: string;
  readonly attempts: number;
  readonly atMs: number;
  /** JSON: the result or the progress. Empty: none. */
  readonly value: string;
  /** As in `JobDetails`; empty and -1 mean none. */
  readonly error: string;
  readonly duplicateOf: number;
}

/** Encodes and decodes {@link JobEventDetails}. */
export const JobEventDetails: MessageCodec<JobEventDetails> = {
  encode: (message) => encodeWith(message, writeJobEventDetails, 0),
  decode: (bytes) => readJobEventDetails(new ProtoReader(bytes)),
};

export function writeJobEventDetails(writer: ProtoWriter, message: JobEventDetails): void {
  if (message.duplicateOf !== 0) {
    writer.int64(message.duplicateOf);
    writer.tag(64);
  }
  if (message.error !== '') {
    writer.string(message.error);
    writer.tag(58);
  }
  if (message.value !== '') {
    writer.string(message.value);
    writer.tag(50);
  }
  if (message.atMs !== 0) {
    writer.int64(message.atMs);
    writer.tag(40);
  }
  if (message.attempts !== 0) {
    writer.int32(message.attempts);
    writer.tag(32);
  }
  if (message.customId !== '') {
    writer.string(message.customId);
    writer.tag(26);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(16);
  }
  if (message.kind !== '') {
    writer.string(message.kind);
    writer.tag(10);
  }
}

export function readJobEventDetails(reader: ProtoReader): JobEventDetails {
  let kind: string = '';
  let offset: number = 0;
  let customId: string = '';
  let attempts: number = 0;
  let atMs: number = 0;
  let value: string = '';
  let error: string = '';
  let duplicateOf: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        kind = reader.string();
        break;
      case 16:
        offset = reader.int64();
        break;
      case 26:
        customId = reader.string();
        break;
      case 32:
        attempts = reader.int32();
        break;
      case 40:
        atMs = reader.int64();
        break;
      case 50:
        value = reader.string();
        break;
      case 58:
        error = reader.string();
        break;
      case 64:
        duplicateOf = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { kind, offset, customId, attempts, atMs, value, error, duplicateOf };
}

/** The methods of the service ottla.v1.Jobs. */
export const jobsService: {
  /** Fails unless the cluster follows the options in the headers of jobs. Any node serves it. */
  readonly checkJobOptions: RpcMethod<CheckJobOptionsRequest, CheckJobOptionsResponse>;
  readonly getJob: RpcMethod<GetJobRequest, GetJobResponse>;
  /** The jobs in some states, by offset. */
  readonly listJobs: RpcMethod<ListJobsRequest, ListJobsResponse>;
  readonly changeJob: RpcMethod<ChangeJobRequest, ChangeJobResponse>;
  /** Cancels waiting jobs for up to two seconds. Repeat it with the offsets of the response until they are equal. */
  readonly drainJobs: RpcMethod<DrainJobsRequest, DrainJobsResponse>;
  /** Like `DrainJobs`, for the dead jobs only. Their letters stay. */
  readonly removeDeadJobs: RpcMethod<RemoveDeadJobsRequest, RemoveDeadJobsResponse>;
  /**
   * Changes all jobs in some states for up to two seconds, the newest first. Repeat it with the `end_offset` of the response
   * until that is 0.
   */
  readonly changeJobsByState: RpcMethod<ChangeJobsByStateRequest, ChangeJobsByStateResponse>;
  /** Waits up to two seconds for events. The group needs `share.results.window.ms`. */
  readonly readJobEvents: RpcMethod<ReadJobEventsRequest, ReadJobEventsResponse>;
} = {
  checkJobOptions: {
    path: '/ottla.v1.Jobs/CheckJobOptions',
    kind: 'unary',
    request: CheckJobOptionsRequest,
    response: CheckJobOptionsResponse,
  },
  getJob: {
    path: '/ottla.v1.Jobs/GetJob',
    kind: 'unary',
    request: GetJobRequest,
    response: GetJobResponse,
  },
  listJobs: {
    path: '/ottla.v1.Jobs/ListJobs',
    kind: 'unary',
    request: ListJobsRequest,
    response: ListJobsResponse,
  },
  changeJob: {
    path: '/ottla.v1.Jobs/ChangeJob',
    kind: 'unary',
    request: ChangeJobRequest,
    response: ChangeJobResponse,
  },
  drainJobs: {
    path: '/ottla.v1.Jobs/DrainJobs',
    kind: 'unary',
    request: DrainJobsRequest,
    response: DrainJobsResponse,
  },
  removeDeadJobs: {
    path: '/ottla.v1.Jobs/RemoveDeadJobs',
    kind: 'unary',
    request: RemoveDeadJobsRequest,
    response: RemoveDeadJobsResponse,
  },
  changeJobsByState: {
    path: '/ottla.v1.Jobs/ChangeJobsByState',
    kind: 'unary',
    request: ChangeJobsByStateRequest,
    response: ChangeJobsByStateResponse,
  },
  readJobEvents: {
    path: '/ottla.v1.Jobs/ReadJobEvents',
    kind: 'unary',
    request: ReadJobEventsRequest,
    response: ReadJobEventsResponse,
  },
};
