/** Made by scripts/generate.ts from ottla/v1/queues.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, hintHeader, readHeader, writeHeader, type ItemError, type Header } from './common.ts';
import { readJobFailedAttempt, writeJobFailedAttempt, type JobFailedAttempt } from './jobs.ts';

const noBytes = new Uint8Array(0);

/** The enumeration WorkVerdict. */
export const WorkVerdict = {
  unspecified: 0,
  /** The records are done. */
  accept: 1,
  /** The attempt has failed. The records come again after the back-off, if they have attempts left. */
  retry: 2,
  /** The records have failed for good. */
  reject: 3,
  /** The work continues, and the lock begins again. */
  renew: 4,
  /** The worker has not begun, so the attempt does not count. Valid only on the stream of the delivery. */
  putBack: 5,
  /** The batches have no records at these offsets. */
  gap: 6,
  /** The worker has interrupted the attempt, which counts. */
  release: 7,
  /**
   * The records come again after `delay_ms`, and the attempt does not count. It needs `reads_options`. Do not repeat it
   * if it may have arrived, because the next attempt has the same number.
   */
  postpone: 8,
  /** Like RENEW, and the attempt of reserved records counts from now on. Start their handlers after the confirmation. */
  begin: 9,
  /**
   * The work continues, and later deliveries have `value` as their checkpoint. It needs `worker_id`, and does not renew the lock.
   * The code is 42 INVALID_REQUEST below feature level 14, and 89 THROTTLING_QUOTA_EXCEEDED if there is no memory for it.
   */
  checkpoint: 10,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type WorkVerdict = (typeof WorkVerdict)[keyof typeof WorkVerdict];

function knownWorkVerdict(value: number): WorkVerdict {
  return value >= 0 && value <= 10 ? (value as WorkVerdict) : WorkVerdict.unrecognized;
}

/** The message WorkRequest. */
export interface WorkRequest {
  /** Only in the first message. */
  readonly start?: WorkStart | undefined;
  /** The node sends records until this stream has had so many in total. A later message may lower it. */
  readonly recordsMax: number;
  /** The node confirms each message that has outcomes, in their order. */
  readonly outcomes: readonly WorkOutcome[];
  /** Makes the node confirm this message also without outcomes. With `records_max` 0, no record follows that confirmation. */
  readonly stops: boolean;
}

/** Encodes and decodes {@link WorkRequest}. */
export const WorkRequest: MessageCodec<WorkRequest> = {
  encode: (message) => encodeWith(message, writeWorkRequest, 0),
  decode: (bytes) => readWorkRequest(new ProtoReader(bytes)),
};

export function writeWorkRequest(writer: ProtoWriter, message: WorkRequest): void {
  if (message.stops) {
    writer.bool(message.stops);
    writer.tag(32);
  }
  for (let index = message.outcomes.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeWorkOutcome(writer, message.outcomes[index] as WorkOutcome);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.recordsMax !== 0) {
    writer.int64(message.recordsMax);
    writer.tag(16);
  }
  if (message.start !== undefined) {
    const mark1 = writer.written;
    writeWorkStart(writer, message.start);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readWorkRequest(reader: ProtoReader): WorkRequest {
  let start: WorkStart | undefined;
  let recordsMax: number = 0;
  const outcomes: WorkOutcome[] = [];
  let stops: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        start = readWorkStart(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        recordsMax = reader.int64();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        outcomes.push(readWorkOutcome(reader));
        reader.leave(outer);
        break;
      }
      case 32:
        stops = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { start, recordsMax, outcomes, stops };
}

/** The message WorkStart. */
export interface WorkStart {
  readonly groupId: string;
  readonly topic: string;
  /** Chosen by the worker, and the same on all its streams. */
  readonly memberId: string;
  /**
   * The node ends the call with UNAVAILABLE unless it knows a value for each of these configs of the group. So a worker
   * that has just set them gets no record under the defaults.
   */
  readonly requiredConfigs: readonly string[];
  /**
   * The end of this stream counts like a lost connection, so the group's rules can keep its records locked. Set it if the
   * worker sends an outcome for each record: some libraries end their side of a call before they cancel it.
   */
  readonly keepsLocks?: boolean | undefined;
  /** The id of the topic's life that the offsets belong to. With another one, the call fails with NOT_LEADER_OR_FOLLOWER. */
  readonly lifeId?: string | undefined;
  /** Names the worker in the failed attempts of jobs; cut at 100 characters. Default: its client id and address. */
  readonly workerName?: string | undefined;
  /** Asks for locks that last `lock_grace_ms` longer. */
  readonly wantsGrace?: boolean | undefined;
  /**
   * A random number from 1 to 2^48, the same on all streams of the worker and never used again after its end. With it, the
   * worker gets inquiries and reserved records, and its outcomes apply only to its own deliveries.
   */
  readonly workerId?: number | undefined;
  /**
   * The worker rejects a record that has just stalled more than `stalls_max` times, and starts no handler on it. Other workers
   * do not get such a record.
   */
  readonly knowsStalls?: boolean | undefined;
}

/** Encodes and decodes {@link WorkStart}. */
export const WorkStart: MessageCodec<WorkStart> = {
  encode: (message) => encodeWith(message, writeWorkStart, 0),
  decode: (bytes) => readWorkStart(new ProtoReader(bytes)),
};

export function writeWorkStart(writer: ProtoWriter, message: WorkStart): void {
  if (message.knowsStalls !== undefined) {
    writer.bool(message.knowsStalls);
    writer.tag(80);
  }
  if (message.workerId !== undefined) {
    writer.int64(message.workerId);
    writer.tag(72);
  }
  if (message.wantsGrace !== undefined) {
    writer.bool(message.wantsGrace);
    writer.tag(64);
  }
  if (message.workerName !== undefined) {
    writer.string(message.workerName);
    writer.tag(58);
  }
  if (message.lifeId !== undefined) {
    writer.string(message.lifeId);
    writer.tag(50);
  }
  if (message.keepsLocks !== undefined) {
    writer.bool(message.keepsLocks);
    writer.tag(40);
  }
  for (let index = message.requiredConfigs.length - 1; index >= 0; index -= 1) {
    writer.string(message.requiredConfigs[index] as string);
    writer.tag(34);
  }
  if (message.memberId !== '') {
    writer.string(message.memberId);
    writer.tag(26);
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

export function readWorkStart(reader: ProtoReader): WorkStart {
  let groupId: string = '';
  let topic: string = '';
  let memberId: string = '';
  const requiredConfigs: string[] = [];
  let keepsLocks: boolean | undefined;
  let lifeId: string | undefined;
  let workerName: string | undefined;
  let wantsGrace: boolean | undefined;
  let workerId: number | undefined;
  let knowsStalls: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        topic = reader.string();
        break;
      case 26:
        memberId = reader.string();
        break;
      case 34:
        reader.element();
        requiredConfigs.push(reader.string());
        break;
      case 40:
        keepsLocks = reader.bool();
        break;
      case 50:
        lifeId = reader.string();
        break;
      case 58:
        workerName = reader.string();
        break;
      case 64:
        wantsGrace = reader.bool();
        break;
      case 72:
        workerId = reader.int64();
        break;
      case 80:
        knowsStalls = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topic, memberId, requiredConfigs, keepsLocks, lifeId, workerName, wantsGrace, workerId, knowsStalls };
}

/** The outcome of successive records. It is valid on any stream to the leader of the partition, also to a new leader. */
export interface WorkOutcome {
  readonly partition: number;
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  /** From the delivery. */
  readonly attempt: number;
  readonly verdict: WorkVerdict;
  /** Why the attempt has failed, for the dead letter. */
  readonly reason: string;
  /** With RETRY and POSTPONE: the wait until the next attempt, in place of the group's back-off. At most 366 days. */
  readonly delayMs?: number | undefined;
  /**
   * JSON of at most 65,536 characters, for a single record. With ACCEPT its result, and with RENEW its progress, which
   * needs `reads_options`. An acceptance with a `reason` tells why its result is missing.
   */
  readonly value?: string | undefined;
  /** The stack trace that belongs to `reason`; cut at 4,096 characters. */
  readonly stack?: string | undefined;
  /** With PUT_BACK and POSTPONE: from the inquiry on this stream that the outcome responds to. Later locks are not affected. */
  readonly lockedBeforeMs?: number | undefined;
}

/** Encodes and decodes {@link WorkOutcome}. */
export const WorkOutcome: MessageCodec<WorkOutcome> = {
  encode: (message) => encodeWith(message, writeWorkOutcome, 0),
  decode: (bytes) => readWorkOutcome(new ProtoReader(bytes)),
};

export function writeWorkOutcome(writer: ProtoWriter, message: WorkOutcome): void {
  if (message.lockedBeforeMs !== undefined) {
    writer.int64(message.lockedBeforeMs);
    writer.tag(80);
  }
  if (message.stack !== undefined) {
    writer.string(message.stack);
    writer.tag(74);
  }
  if (message.value !== undefined) {
    writer.string(message.value);
    writer.tag(66);
  }
  if (message.delayMs !== undefined) {
    writer.int64(message.delayMs);
    writer.tag(56);
  }
  if (message.reason !== '') {
    writer.string(message.reason);
    writer.tag(50);
  }
  if (message.verdict !== 0) {
    writer.int32(message.verdict);
    writer.tag(40);
  }
  if (message.attempt !== 0) {
    writer.int32(message.attempt);
    writer.tag(32);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(16);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(8);
  }
}

export function readWorkOutcome(reader: ProtoReader): WorkOutcome {
  let partition: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  let attempt: number = 0;
  let verdict: WorkVerdict = 0;
  let reason: string = '';
  let delayMs: number | undefined;
  let value: string | undefined;
  let stack: string | undefined;
  let lockedBeforeMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        partition = reader.int32();
        break;
      case 16:
        startOffset = reader.int64();
        break;
      case 24:
        endOffset = reader.int64();
        break;
      case 32:
        attempt = reader.int32();
        break;
      case 40:
        verdict = knownWorkVerdict(reader.int32());
        break;
      case 50:
        reason = reader.string();
        break;
      case 56:
        delayMs = reader.int64();
        break;
      case 66:
        value = reader.string();
        break;
      case 74:
        stack = reader.string();
        break;
      case 80:
        lockedBeforeMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { partition, startOffset, endOffset, attempt, verdict, reason, delayMs, value, stack, lockedBeforeMs };
}

/** The message WorkResponse. */
export interface WorkResponse {
  /** How long the records of this message are locked. */
  readonly lockMs: number;
  readonly attemptsMax: number;
  readonly deliveries: readonly WorkDelivery[];
  /** Confirms the oldest such message that has no confirmation yet. */
  readonly confirmation?: WorkConfirmation | undefined;
  /** The leaders or the number of the topic's partitions have changed. */
  readonly leadersChanged: boolean;
  /**
   * Milliseconds on a clock of the node. With deliveries: when their locks began. In the first response, and with a
   * confirmation: when the request arrived. So a worker can tell how long a delivery was on its way.
   */
  readonly nodeMs: number;
  /**
   * Why the node cannot deliver records of some partitions, for example because of a damaged batch. It tries again, and
   * repeats this every few seconds.
   */
  readonly problems: readonly ItemError[];
  /** The group follows the options in the headers of records. That needs `share.delay.enable` and feature level 10. */
  readonly readsOptions: boolean;
  /** The group keeps results. */
  readonly keepsResults: boolean;
  /** The age at which the topic deletes a record although it is unfinished. Absent: it does not. */
  readonly retentionMs?: number | undefined;
  /**
   * With `wants_grace`, from feature level 12 on: how long locks last beyond `lock_ms`. A worker that renews its locks within
   * this time can be silent for the whole `lock_ms` at any moment.
   */
  readonly lockGraceMs?: number | undefined;
  /** Records of this worker that were cancelled. It should stop their handlers, and then send any outcome. */
  readonly cancellations: readonly WorkCancellation[];
  readonly inquiries: readonly WorkInquiry[];
  /**
   * Locks outlast streams and leaders, and keep their `worker_id`. So if a repeated outcome is refused before the end of its
   * lock, the first one is replicated. It needs feature level 13.
   */
  readonly knowsWorkers?: boolean | undefined;
  /** How often a record comes again with the same attempt after its lock has expired since BEGIN. Absent: that uses an attempt. */
  readonly stallsMax?: number | undefined;
  /** The most records that a worker should hold beyond those that it can start at once. Absent: the worker decides. */
  readonly prefetchMax?: number | undefined;
}

/** Encodes and decodes {@link WorkResponse}. */
export const WorkResponse: MessageCodec<WorkResponse> = {
  encode: (message) => encodeWith(message, writeWorkResponse, hintWorkResponse(message)),
  encodeInParts: (message) => partsWith(message, writeWorkResponse),
  decode: (bytes) => readWorkResponse(ProtoReader.ofResponse(bytes)),
};

export function writeWorkResponse(writer: ProtoWriter, message: WorkResponse): void {
  if (message.prefetchMax !== undefined) {
    writer.int32(message.prefetchMax);
    writer.tag(128);
  }
  if (message.stallsMax !== undefined) {
    writer.int32(message.stallsMax);
    writer.tag(120);
  }
  if (message.knowsWorkers !== undefined) {
    writer.bool(message.knowsWorkers);
    writer.tag(112);
  }
  for (let index = message.inquiries.length - 1; index >= 0; index -= 1) {
    const mark13 = writer.written;
    writeWorkInquiry(writer, message.inquiries[index] as WorkInquiry);
    writer.lengthSince(mark13);
    writer.tag(106);
  }
  for (let index = message.cancellations.length - 1; index >= 0; index -= 1) {
    const mark12 = writer.written;
    writeWorkCancellation(writer, message.cancellations[index] as WorkCancellation);
    writer.lengthSince(mark12);
    writer.tag(98);
  }
  if (message.lockGraceMs !== undefined) {
    writer.int32(message.lockGraceMs);
    writer.tag(88);
  }
  if (message.retentionMs !== undefined) {
    writer.int64(message.retentionMs);
    writer.tag(80);
  }
  if (message.keepsResults) {
    writer.bool(message.keepsResults);
    writer.tag(72);
  }
  if (message.readsOptions) {
    writer.bool(message.readsOptions);
    writer.tag(64);
  }
  for (let index = message.problems.length - 1; index >= 0; index -= 1) {
    const mark7 = writer.written;
    writeItemError(writer, message.problems[index] as ItemError);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.nodeMs !== 0) {
    writer.int64(message.nodeMs);
    writer.tag(48);
  }
  if (message.leadersChanged) {
    writer.bool(message.leadersChanged);
    writer.tag(40);
  }
  if (message.confirmation !== undefined) {
    const mark4 = writer.written;
    writeWorkConfirmation(writer, message.confirmation);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  for (let index = message.deliveries.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeWorkDelivery(writer, message.deliveries[index] as WorkDelivery);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.attemptsMax !== 0) {
    writer.int32(message.attemptsMax);
    writer.tag(16);
  }
  if (message.lockMs !== 0) {
    writer.int32(message.lockMs);
    writer.tag(8);
  }
}

export function hintWorkResponse(message: WorkResponse): number {
  let bytes = 64;
  for (const element of message.deliveries) bytes += hintWorkDelivery(element);
  return bytes;
}

export function readWorkResponse(reader: ProtoReader): WorkResponse {
  let lockMs: number = 0;
  let attemptsMax: number = 0;
  const deliveries: WorkDelivery[] = [];
  let confirmation: WorkConfirmation | undefined;
  let leadersChanged: boolean = false;
  let nodeMs: number = 0;
  const problems: ItemError[] = [];
  let readsOptions: boolean = false;
  let keepsResults: boolean = false;
  let retentionMs: number | undefined;
  let lockGraceMs: number | undefined;
  const cancellations: WorkCancellation[] = [];
  const inquiries: WorkInquiry[] = [];
  let knowsWorkers: boolean | undefined;
  let stallsMax: number | undefined;
  let prefetchMax: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        lockMs = reader.int32();
        break;
      case 16:
        attemptsMax = reader.int32();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        deliveries.push(readWorkDelivery(reader));
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        confirmation = readWorkConfirmation(reader);
        reader.leave(outer);
        break;
      }
      case 40:
        leadersChanged = reader.bool();
        break;
      case 48:
        nodeMs = reader.int64();
        break;
      case 58: {
        const outer = reader.enter();
        reader.element();
        problems.push(readItemError(reader));
        reader.leave(outer);
        break;
      }
      case 64:
        readsOptions = reader.bool();
        break;
      case 72:
        keepsResults = reader.bool();
        break;
      case 80:
        retentionMs = reader.int64();
        break;
      case 88:
        lockGraceMs = reader.int32();
        break;
      case 98: {
        const outer = reader.enter();
        reader.element();
        cancellations.push(readWorkCancellation(reader));
        reader.leave(outer);
        break;
      }
      case 106: {
        const outer = reader.enter();
        reader.element();
        inquiries.push(readWorkInquiry(reader));
        reader.leave(outer);
        break;
      }
      case 112:
        knowsWorkers = reader.bool();
        break;
      case 120:
        stallsMax = reader.int32();
        break;
      case 128:
        prefetchMax = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { lockMs, attemptsMax, deliveries, confirmation, leadersChanged, nodeMs, problems, readsOptions, keepsResults, retentionMs, lockGraceMs, cancellations, inquiries, knowsWorkers, stallsMax, prefetchMax };
}

/**
 * Records that are locked for this worker, although their delivery or their return may have been lost. The worker puts back
 * those that it neither holds nor has started. The node repeats the inquiry until the locks are renewed or end.
 */
export interface WorkInquiry {
  readonly partition: number;
  /** From now on, the worker must ignore deliveries of this partition with a lower epoch on its other open streams. */
  readonly leaderEpoch: number;
  readonly lockedBeforeMs: number;
  readonly ranges: readonly WorkRange[];
}

/** Encodes and decodes {@link WorkInquiry}. */
export const WorkInquiry: MessageCodec<WorkInquiry> = {
  encode: (message) => encodeWith(message, writeWorkInquiry, 0),
  decode: (bytes) => readWorkInquiry(new ProtoReader(bytes)),
};

export function writeWorkInquiry(writer: ProtoWriter, message: WorkInquiry): void {
  for (let index = message.ranges.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeWorkRange(writer, message.ranges[index] as WorkRange);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.lockedBeforeMs !== 0) {
    writer.int64(message.lockedBeforeMs);
    writer.tag(24);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(16);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(8);
  }
}

export function readWorkInquiry(reader: ProtoReader): WorkInquiry {
  let partition: number = 0;
  let leaderEpoch: number = 0;
  let lockedBeforeMs: number = 0;
  const ranges: WorkRange[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        partition = reader.int32();
        break;
      case 16:
        leaderEpoch = reader.int32();
        break;
      case 24:
        lockedBeforeMs = reader.int64();
        break;
      case 34: {
        const outer = reader.enter();
        reader.element();
        ranges.push(readWorkRange(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partition, leaderEpoch, lockedBeforeMs, ranges };
}

/** The message WorkCancellation. */
export interface WorkCancellation {
  readonly partition: number;
  readonly offset: number;
}

/** Encodes and decodes {@link WorkCancellation}. */
export const WorkCancellation: MessageCodec<WorkCancellation> = {
  encode: (message) => encodeWith(message, writeWorkCancellation, 0),
  decode: (bytes) => readWorkCancellation(new ProtoReader(bytes)),
};

export function writeWorkCancellation(writer: ProtoWriter, message: WorkCancellation): void {
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(16);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(8);
  }
}

export function readWorkCancellation(reader: ProtoReader): WorkCancellation {
  let partition: number = 0;
  let offset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        partition = reader.int32();
        break;
      case 16:
        offset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { partition, offset };
}

/** The message WorkDelivery. */
export interface WorkDelivery {
  readonly partition: number;
  /** Record batches in Kafka's format. They may have records that are in no range, which the worker must skip. */
  readonly batches: Uint8Array;
  /** Ascending. */
  readonly ranges: readonly WorkRange[];
  /** For the worker's log. A response has those of up to 100 records. */
  readonly failures: readonly WorkFailures[];
  /** See `WorkInquiry`. */
  readonly leaderEpoch?: number | undefined;
  /** Of all records that have stalled or have a checkpoint. Ascending. */
  readonly states: readonly WorkState[];
  /** The partition has no further record for now, and others wait for the end of these. A worker should not wait to fill a batch. */
  readonly holdsUpOthers?: boolean | undefined;
}

/** Encodes and decodes {@link WorkDelivery}. */
export const WorkDelivery: MessageCodec<WorkDelivery> = {
  encode: (message) => encodeWith(message, writeWorkDelivery, hintWorkDelivery(message)),
  encodeInParts: (message) => partsWith(message, writeWorkDelivery),
  decode: (bytes) => readWorkDelivery(new ProtoReader(bytes)),
};

export function writeWorkDelivery(writer: ProtoWriter, message: WorkDelivery): void {
  if (message.holdsUpOthers !== undefined) {
    writer.bool(message.holdsUpOthers);
    writer.tag(56);
  }
  for (let index = message.states.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeWorkState(writer, message.states[index] as WorkState);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.leaderEpoch !== undefined) {
    writer.int32(message.leaderEpoch);
    writer.tag(40);
  }
  for (let index = message.failures.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeWorkFailures(writer, message.failures[index] as WorkFailures);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  for (let index = message.ranges.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeWorkRange(writer, message.ranges[index] as WorkRange);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.batches.length > 0) {
    writer.bytes(message.batches);
    writer.tag(18);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(8);
  }
}

export function hintWorkDelivery(message: WorkDelivery): number {
  let bytes = 64;
  bytes += message.batches.length + 8;
  return bytes;
}

export function readWorkDelivery(reader: ProtoReader): WorkDelivery {
  let partition: number = 0;
  let batches: Uint8Array = noBytes;
  const ranges: WorkRange[] = [];
  const failures: WorkFailures[] = [];
  let leaderEpoch: number | undefined;
  const states: WorkState[] = [];
  let holdsUpOthers: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        partition = reader.int32();
        break;
      case 18:
        batches = reader.bytes();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        ranges.push(readWorkRange(reader));
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        reader.element();
        failures.push(readWorkFailures(reader));
        reader.leave(outer);
        break;
      }
      case 40:
        leaderEpoch = reader.int32();
        break;
      case 50: {
        const outer = reader.enter();
        reader.element();
        states.push(readWorkState(reader));
        reader.leave(outer);
        break;
      }
      case 56:
        holdsUpOthers = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { partition, batches, ranges, failures, leaderEpoch, states, holdsUpOthers };
}

/** What earlier deliveries of a record have left. */
export interface WorkState {
  readonly offset: number;
  readonly stalls: number;
  /** The last handler that has started on the record has stalled. */
  readonly hasStalled: boolean;
  readonly checkpoint?: string | undefined;
}

/** Encodes and decodes {@link WorkState}. */
export const WorkState: MessageCodec<WorkState> = {
  encode: (message) => encodeWith(message, writeWorkState, 0),
  decode: (bytes) => readWorkState(new ProtoReader(bytes)),
};

export function writeWorkState(writer: ProtoWriter, message: WorkState): void {
  if (message.checkpoint !== undefined) {
    writer.string(message.checkpoint);
    writer.tag(34);
  }
  if (message.hasStalled) {
    writer.bool(message.hasStalled);
    writer.tag(24);
  }
  if (message.stalls !== 0) {
    writer.int32(message.stalls);
    writer.tag(16);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(8);
  }
}

export function readWorkState(reader: ProtoReader): WorkState {
  let offset: number = 0;
  let stalls: number = 0;
  let hasStalled: boolean = false;
  let checkpoint: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        offset = reader.int64();
        break;
      case 16:
        stalls = reader.int32();
        break;
      case 24:
        hasStalled = reader.bool();
        break;
      case 34:
        checkpoint = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { offset, stalls, hasStalled, checkpoint };
}

/** The earlier attempts of a record. */
export interface WorkFailures {
  readonly offset: number;
  readonly attempts: readonly JobFailedAttempt[];
}

/** Encodes and decodes {@link WorkFailures}. */
export const WorkFailures: MessageCodec<WorkFailures> = {
  encode: (message) => encodeWith(message, writeWorkFailures, 0),
  decode: (bytes) => readWorkFailures(new ProtoReader(bytes)),
};

export function writeWorkFailures(writer: ProtoWriter, message: WorkFailures): void {
  for (let index = message.attempts.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeJobFailedAttempt(writer, message.attempts[index] as JobFailedAttempt);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
    writer.tag(8);
  }
}

export function readWorkFailures(reader: ProtoReader): WorkFailures {
  let offset: number = 0;
  const attempts: JobFailedAttempt[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        offset = reader.int64();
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
  return { offset, attempts };
}

/** The message WorkRange. */
export interface WorkRange {
  readonly startOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  /** From 1. */
  readonly attempt: number;
  /** The attempt needs BEGIN, for example because it is the last one. If the lock ends before that, the attempt does not count. */
  readonly isReserved?: boolean | undefined;
}

/** Encodes and decodes {@link WorkRange}. */
export const WorkRange: MessageCodec<WorkRange> = {
  encode: (message) => encodeWith(message, writeWorkRange, 0),
  decode: (bytes) => readWorkRange(new ProtoReader(bytes)),
};

export function writeWorkRange(writer: ProtoWriter, message: WorkRange): void {
  if (message.isReserved !== undefined) {
    writer.bool(message.isReserved);
    writer.tag(32);
  }
  if (message.attempt !== 0) {
    writer.int32(message.attempt);
    writer.tag(24);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(16);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(8);
  }
}

export function readWorkRange(reader: ProtoReader): WorkRange {
  let startOffset: number = 0;
  let endOffset: number = 0;
  let attempt: number = 0;
  let isReserved: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        startOffset = reader.int64();
        break;
      case 16:
        endOffset = reader.int64();
        break;
      case 24:
        attempt = reader.int32();
        break;
      case 32:
        isReserved = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { startOffset, endOffset, attempt, isReserved };
}

/** The message WorkConfirmation. */
export interface WorkConfirmation {
  /**
   * Kafka's error code for each outcome. 0: it is replicated. 121 INVALID_RECORD_STATE: the attempt is over, for example
   * because its lock has expired. After another code, send the outcome to the leader of the partition again.
   */
  readonly codes: readonly number[];
}

/** Encodes and decodes {@link WorkConfirmation}. */
export const WorkConfirmation: MessageCodec<WorkConfirmation> = {
  encode: (message) => encodeWith(message, writeWorkConfirmation, 0),
  decode: (bytes) => readWorkConfirmation(new ProtoReader(bytes)),
};

export function writeWorkConfirmation(writer: ProtoWriter, message: WorkConfirmation): void {
  if (message.codes.length > 0) {
    const mark1 = writer.written;
    for (let index = message.codes.length - 1; index >= 0; index -= 1)
      writer.int32(message.codes[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readWorkConfirmation(reader: ProtoReader): WorkConfirmation {
  const codes: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        reader.element();
        codes.push(reader.int32());
        break;
      case 10: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          codes.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { codes };
}

/** The message CreateQueueRequest. */
export interface CreateQueueRequest {
  readonly groupId: string;
  readonly topic: string;
}

/** Encodes and decodes {@link CreateQueueRequest}. */
export const CreateQueueRequest: MessageCodec<CreateQueueRequest> = {
  encode: (message) => encodeWith(message, writeCreateQueueRequest, 0),
  decode: (bytes) => readCreateQueueRequest(new ProtoReader(bytes)),
};

export function writeCreateQueueRequest(writer: ProtoWriter, message: CreateQueueRequest): void {
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readCreateQueueRequest(reader: ProtoReader): CreateQueueRequest {
  let groupId: string = '';
  let topic: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        topic = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topic };
}

/** The message CreateQueueResponse. */
export interface CreateQueueResponse {
}

/** Encodes and decodes {@link CreateQueueResponse}. */
export const CreateQueueResponse: MessageCodec<CreateQueueResponse> = {
  encode: (message) => encodeWith(message, writeCreateQueueResponse, 0),
  decode: (bytes) => readCreateQueueResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCreateQueueResponse(_writer: ProtoWriter, _message: CreateQueueResponse): void {
}

export function readCreateQueueResponse(reader: ProtoReader): CreateQueueResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeQueuesRequest. */
export interface DescribeQueuesRequest {
  /** Empty: all share groups that the user may describe. */
  readonly groupId: string;
  /** Asks for `leftovers` in place of `queues`. */
  readonly listsLeftovers?: boolean | undefined;
  /**
   * Several groups in place of `group_id`. The response omits a group that the node cannot describe with the others, for
   * example because the user may not see it. A request for that group alone gives its queues or its error.
   */
  readonly groupIds: readonly string[];
}

/** Encodes and decodes {@link DescribeQueuesRequest}. */
export const DescribeQueuesRequest: MessageCodec<DescribeQueuesRequest> = {
  encode: (message) => encodeWith(message, writeDescribeQueuesRequest, 0),
  decode: (bytes) => readDescribeQueuesRequest(new ProtoReader(bytes)),
};

export function writeDescribeQueuesRequest(writer: ProtoWriter, message: DescribeQueuesRequest): void {
  for (let index = message.groupIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.groupIds[index] as string);
    writer.tag(26);
  }
  if (message.listsLeftovers !== undefined) {
    writer.bool(message.listsLeftovers);
    writer.tag(16);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readDescribeQueuesRequest(reader: ProtoReader): DescribeQueuesRequest {
  let groupId: string = '';
  let listsLeftovers: boolean | undefined;
  const groupIds: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 16:
        listsLeftovers = reader.bool();
        break;
      case 26:
        reader.element();
        groupIds.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, listsLeftovers, groupIds };
}

/** The message DescribeQueuesResponse. */
export interface DescribeQueuesResponse {
  readonly queues: readonly QueueDescription[];
  /** Only with `lists_leftovers`. */
  readonly leftovers?: QueueLeftovers | undefined;
}

/** Encodes and decodes {@link DescribeQueuesResponse}. */
export const DescribeQueuesResponse: MessageCodec<DescribeQueuesResponse> = {
  encode: (message) => encodeWith(message, writeDescribeQueuesResponse, 0),
  decode: (bytes) => readDescribeQueuesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeQueuesResponse(writer: ProtoWriter, message: DescribeQueuesResponse): void {
  if (message.leftovers !== undefined) {
    const mark2 = writer.written;
    writeQueueLeftovers(writer, message.leftovers);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  for (let index = message.queues.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeQueueDescription(writer, message.queues[index] as QueueDescription);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDescribeQueuesResponse(reader: ProtoReader): DescribeQueuesResponse {
  const queues: QueueDescription[] = [];
  let leftovers: QueueLeftovers | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        queues.push(readQueueDescription(reader));
        reader.leave(outer);
        break;
      }
      case 18: {
        const outer = reader.enter();
        leftovers = readQueueLeftovers(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { queues, leftovers };
}

/** The message QueueLeftovers. */
export interface QueueLeftovers {
  /** The groups that have the configs of a queue, and read no topic. */
  readonly groupIds: readonly string[];
}

/** Encodes and decodes {@link QueueLeftovers}. */
export const QueueLeftovers: MessageCodec<QueueLeftovers> = {
  encode: (message) => encodeWith(message, writeQueueLeftovers, 0),
  decode: (bytes) => readQueueLeftovers(new ProtoReader(bytes)),
};

export function writeQueueLeftovers(writer: ProtoWriter, message: QueueLeftovers): void {
  for (let index = message.groupIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.groupIds[index] as string);
    writer.tag(10);
  }
}

export function readQueueLeftovers(reader: ProtoReader): QueueLeftovers {
  const groupIds: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        reader.element();
        groupIds.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupIds };
}

/** A share group with one of its topics. */
export interface QueueDescription {
  readonly groupId: string;
  readonly topic: string;
  /** The members of the group. */
  readonly workers: number;
  readonly paused: boolean;
  /** Empty: none. */
  readonly deadLetterTopic: string;
  readonly partitions: readonly QueuePartition[];
  /** The topic for dead letters deletes them, by a retention that is not set on the topic itself. */
  readonly deadLettersExpire?: boolean | undefined;
  /** A record waits for the earlier ones with its key. */
  readonly ordersByKey?: boolean | undefined;
  /** Set if the jobs have steps, whose journal is the topic with this name and ".steps". */
  readonly hasSteps?: boolean | undefined;
}

/** Encodes and decodes {@link QueueDescription}. */
export const QueueDescription: MessageCodec<QueueDescription> = {
  encode: (message) => encodeWith(message, writeQueueDescription, 0),
  decode: (bytes) => readQueueDescription(new ProtoReader(bytes)),
};

export function writeQueueDescription(writer: ProtoWriter, message: QueueDescription): void {
  if (message.hasSteps !== undefined) {
    writer.bool(message.hasSteps);
    writer.tag(72);
  }
  if (message.ordersByKey !== undefined) {
    writer.bool(message.ordersByKey);
    writer.tag(64);
  }
  if (message.deadLettersExpire !== undefined) {
    writer.bool(message.deadLettersExpire);
    writer.tag(56);
  }
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeQueuePartition(writer, message.partitions[index] as QueuePartition);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.deadLetterTopic !== '') {
    writer.string(message.deadLetterTopic);
    writer.tag(42);
  }
  if (message.paused) {
    writer.bool(message.paused);
    writer.tag(32);
  }
  if (message.workers !== 0) {
    writer.int32(message.workers);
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

export function readQueueDescription(reader: ProtoReader): QueueDescription {
  let groupId: string = '';
  let topic: string = '';
  let workers: number = 0;
  let paused: boolean = false;
  let deadLetterTopic: string = '';
  const partitions: QueuePartition[] = [];
  let deadLettersExpire: boolean | undefined;
  let ordersByKey: boolean | undefined;
  let hasSteps: boolean | undefined;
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
        workers = reader.int32();
        break;
      case 32:
        paused = reader.bool();
        break;
      case 42:
        deadLetterTopic = reader.string();
        break;
      case 50: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readQueuePartition(reader));
        reader.leave(outer);
        break;
      }
      case 56:
        deadLettersExpire = reader.bool();
        break;
      case 64:
        ordersByKey = reader.bool();
        break;
      case 72:
        hasSteps = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topic, workers, paused, deadLetterTopic, partitions, deadLettersExpire, ordersByKey, hasSteps };
}

/** The message QueuePartition. */
export interface QueuePartition {
  readonly partition: number;
  /** With an error, the other fields are unknown. */
  readonly error?: ItemError | undefined;
  /** The first unfinished record. */
  readonly startOffset: number;
  /** Records that wait for a worker. A long backlog counts as ready, because its keys and delays are not read yet. */
  readonly ready: number;
  /** Records that workers hold. */
  readonly active: number;
  /** Records that wait for their time, or for the end of a back-off. */
  readonly delayed: number;
  /** Records that wait for an earlier record with their key or id, or for a limit of their key. */
  readonly blocked: number;
  /** Records that have failed for good, and whose dead letter is not written yet. */
  readonly dying: number;
  /** Records with a dead letter that can be redriven. */
  readonly dead: number;
  /** Unfinished records that retention, compaction or a deletion has removed from the topic. */
  readonly lost: number;
  /** The time since the first ready record was added or due; 0 if none is ready. */
  readonly oldestReadyMs: number;
  /** The node has no memory for more unfinished records, so newer ones are not delivered. */
  readonly full: boolean;
  /** The time since the last of the `lost` records was counted; 0 if there is none. */
  readonly lostAgoMs: number;
  /** Offsets from the first record of an open transaction on. They wait for its end, and are in no other count. */
  readonly uncommitted: number;
  /** Records of further keys wait, because too many keys are in a window of their rate limit. */
  readonly tooManyKeys?: boolean | undefined;
  /** The retention of the topic may delete unfinished records before their turn. */
  readonly expiring?: boolean | undefined;
  /** Accepted records whose outcome is still kept. Absent if the group keeps none. */
  readonly completed?: number | undefined;
  /** How close the ids that stay taken for a period are to their limit. At 100, ids are freed early. Absent without such ids. */
  readonly takenIdsPercent?: number | undefined;
  /** Set if the first unfinished record is delayed, and keeps records on disk that retention would delete otherwise. */
  readonly pinned?: PinnedRecords | undefined;
}

/** Encodes and decodes {@link QueuePartition}. */
export const QueuePartition: MessageCodec<QueuePartition> = {
  encode: (message) => encodeWith(message, writeQueuePartition, 0),
  decode: (bytes) => readQueuePartition(new ProtoReader(bytes)),
};

export function writeQueuePartition(writer: ProtoWriter, message: QueuePartition): void {
  if (message.pinned !== undefined) {
    const mark19 = writer.written;
    writePinnedRecords(writer, message.pinned);
    writer.lengthSince(mark19);
    writer.tag(154);
  }
  if (message.takenIdsPercent !== undefined) {
    writer.int32(message.takenIdsPercent);
    writer.tag(144);
  }
  if (message.completed !== undefined) {
    writer.int64(message.completed);
    writer.tag(136);
  }
  if (message.expiring !== undefined) {
    writer.bool(message.expiring);
    writer.tag(128);
  }
  if (message.tooManyKeys !== undefined) {
    writer.bool(message.tooManyKeys);
    writer.tag(120);
  }
  if (message.uncommitted !== 0) {
    writer.int64(message.uncommitted);
    writer.tag(112);
  }
  if (message.lostAgoMs !== 0) {
    writer.int64(message.lostAgoMs);
    writer.tag(104);
  }
  if (message.full) {
    writer.bool(message.full);
    writer.tag(96);
  }
  if (message.oldestReadyMs !== 0) {
    writer.int64(message.oldestReadyMs);
    writer.tag(88);
  }
  if (message.lost !== 0) {
    writer.int64(message.lost);
    writer.tag(80);
  }
  if (message.dead !== 0) {
    writer.int64(message.dead);
    writer.tag(72);
  }
  if (message.dying !== 0) {
    writer.int64(message.dying);
    writer.tag(64);
  }
  if (message.blocked !== 0) {
    writer.int64(message.blocked);
    writer.tag(56);
  }
  if (message.delayed !== 0) {
    writer.int64(message.delayed);
    writer.tag(48);
  }
  if (message.active !== 0) {
    writer.int64(message.active);
    writer.tag(40);
  }
  if (message.ready !== 0) {
    writer.int64(message.ready);
    writer.tag(32);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
  }
  if (message.error !== undefined) {
    const mark2 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(8);
  }
}

export function readQueuePartition(reader: ProtoReader): QueuePartition {
  let partition: number = 0;
  let error: ItemError | undefined;
  let startOffset: number = 0;
  let ready: number = 0;
  let active: number = 0;
  let delayed: number = 0;
  let blocked: number = 0;
  let dying: number = 0;
  let dead: number = 0;
  let lost: number = 0;
  let oldestReadyMs: number = 0;
  let full: boolean = false;
  let lostAgoMs: number = 0;
  let uncommitted: number = 0;
  let tooManyKeys: boolean | undefined;
  let expiring: boolean | undefined;
  let completed: number | undefined;
  let takenIdsPercent: number | undefined;
  let pinned: PinnedRecords | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        partition = reader.int32();
        break;
      case 18: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 24:
        startOffset = reader.int64();
        break;
      case 32:
        ready = reader.int64();
        break;
      case 40:
        active = reader.int64();
        break;
      case 48:
        delayed = reader.int64();
        break;
      case 56:
        blocked = reader.int64();
        break;
      case 64:
        dying = reader.int64();
        break;
      case 72:
        dead = reader.int64();
        break;
      case 80:
        lost = reader.int64();
        break;
      case 88:
        oldestReadyMs = reader.int64();
        break;
      case 96:
        full = reader.bool();
        break;
      case 104:
        lostAgoMs = reader.int64();
        break;
      case 112:
        uncommitted = reader.int64();
        break;
      case 120:
        tooManyKeys = reader.bool();
        break;
      case 128:
        expiring = reader.bool();
        break;
      case 136:
        completed = reader.int64();
        break;
      case 144:
        takenIdsPercent = reader.int32();
        break;
      case 154: {
        const outer = reader.enter();
        pinned = readPinnedRecords(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partition, error, startOffset, ready, active, delayed, blocked, dying, dead, lost, oldestReadyMs, full, lostAgoMs, uncommitted, tooManyKeys, expiring, completed, takenIdsPercent, pinned };
}

/** The message PinnedRecords. */
export interface PinnedRecords {
  /** The id of that record as a job. */
  readonly jobId: string;
  /** An estimate for one replica. */
  readonly bytes: number;
  /** The offset behind those records. */
  readonly endOffset: number;
  /** Why the job cannot be moved now, and what to do about it. */
  readonly obstacle?: string | undefined;
}

/** Encodes and decodes {@link PinnedRecords}. */
export const PinnedRecords: MessageCodec<PinnedRecords> = {
  encode: (message) => encodeWith(message, writePinnedRecords, 0),
  decode: (bytes) => readPinnedRecords(new ProtoReader(bytes)),
};

export function writePinnedRecords(writer: ProtoWriter, message: PinnedRecords): void {
  if (message.obstacle !== undefined) {
    writer.string(message.obstacle);
    writer.tag(34);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.bytes !== 0) {
    writer.int64(message.bytes);
    writer.tag(16);
  }
  if (message.jobId !== '') {
    writer.string(message.jobId);
    writer.tag(10);
  }
}

export function readPinnedRecords(reader: ProtoReader): PinnedRecords {
  let jobId: string = '';
  let bytes: number = 0;
  let endOffset: number = 0;
  let obstacle: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        jobId = reader.string();
        break;
      case 16:
        bytes = reader.int64();
        break;
      case 24:
        endOffset = reader.int64();
        break;
      case 34:
        obstacle = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { jobId, bytes, endOffset, obstacle };
}

/** The message RedriveRequest. */
export interface RedriveRequest {
  readonly groupId: string;
  readonly topic: string;
  /** Absent: all partitions. */
  readonly partition?: number | undefined;
  /** Only the record at this offset of the topic. It needs `partition`. */
  readonly offset?: number | undefined;
  /** The id of the topic's life that the offsets belong to. With another one, the call fails with NOT_LEADER_OR_FOLLOWER. */
  readonly lifeId?: string | undefined;
}

/** Encodes and decodes {@link RedriveRequest}. */
export const RedriveRequest: MessageCodec<RedriveRequest> = {
  encode: (message) => encodeWith(message, writeRedriveRequest, 0),
  decode: (bytes) => readRedriveRequest(new ProtoReader(bytes)),
};

export function writeRedriveRequest(writer: ProtoWriter, message: RedriveRequest): void {
  if (message.lifeId !== undefined) {
    writer.string(message.lifeId);
    writer.tag(42);
  }
  if (message.offset !== undefined) {
    writer.int64(message.offset);
    writer.tag(32);
  }
  if (message.partition !== undefined) {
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

export function readRedriveRequest(reader: ProtoReader): RedriveRequest {
  let groupId: string = '';
  let topic: string = '';
  let partition: number | undefined;
  let offset: number | undefined;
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
      case 32:
        offset = reader.int64();
        break;
      case 42:
        lifeId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topic, partition, offset, lifeId };
}

/** The message RedriveResponse. */
export interface RedriveResponse {
  readonly records: number;
}

/** Encodes and decodes {@link RedriveResponse}. */
export const RedriveResponse: MessageCodec<RedriveResponse> = {
  encode: (message) => encodeWith(message, writeRedriveResponse, 0),
  decode: (bytes) => readRedriveResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRedriveResponse(writer: ProtoWriter, message: RedriveResponse): void {
  if (message.records !== 0) {
    writer.int64(message.records);
    writer.tag(8);
  }
}

export function readRedriveResponse(reader: ProtoReader): RedriveResponse {
  let records: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        records = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { records };
}

/** The message Schedule. */
export interface Schedule {
  readonly topic: string;
  /** Unique among the schedules of the topic. */
  readonly name: string;
  /** Five fields, or six that begin with the seconds. Either this or `every_ms`. */
  readonly cron: string;
  /** For `cron`, such as "Europe/Berlin". Empty: UTC. */
  readonly timeZone: string;
  readonly everyMs: number;
  /** The record of each run. */
  readonly key?: Uint8Array | undefined;
  readonly value?: Uint8Array | undefined;
  /** Needs feature level 10. */
  readonly options?: ScheduleOptions | undefined;
}

/** Encodes and decodes {@link Schedule}. */
export const Schedule: MessageCodec<Schedule> = {
  encode: (message) => encodeWith(message, writeSchedule, hintSchedule(message)),
  encodeInParts: (message) => partsWith(message, writeSchedule),
  decode: (bytes) => readSchedule(new ProtoReader(bytes)),
};

export function writeSchedule(writer: ProtoWriter, message: Schedule): void {
  if (message.options !== undefined) {
    const mark8 = writer.written;
    writeScheduleOptions(writer, message.options);
    writer.lengthSince(mark8);
    writer.tag(66);
  }
  if (message.value !== undefined) {
    writer.bytes(message.value);
    writer.tag(58);
  }
  if (message.key !== undefined) {
    writer.bytes(message.key);
    writer.tag(50);
  }
  if (message.everyMs !== 0) {
    writer.int64(message.everyMs);
    writer.tag(40);
  }
  if (message.timeZone !== '') {
    writer.string(message.timeZone);
    writer.tag(34);
  }
  if (message.cron !== '') {
    writer.string(message.cron);
    writer.tag(26);
  }
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(18);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function hintSchedule(message: Schedule): number {
  let bytes = 64;
  if (message.key !== undefined) bytes += message.key.length + 8;
  if (message.value !== undefined) bytes += message.value.length + 8;
  if (message.options !== undefined) bytes += hintScheduleOptions(message.options);
  return bytes;
}

export function readSchedule(reader: ProtoReader): Schedule {
  let topic: string = '';
  let name: string = '';
  let cron: string = '';
  let timeZone: string = '';
  let everyMs: number = 0;
  let key: Uint8Array | undefined;
  let value: Uint8Array | undefined;
  let options: ScheduleOptions | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 18:
        name = reader.string();
        break;
      case 26:
        cron = reader.string();
        break;
      case 34:
        timeZone = reader.string();
        break;
      case 40:
        everyMs = reader.int64();
        break;
      case 50:
        key = reader.bytes();
        break;
      case 58:
        value = reader.bytes();
        break;
      case 66: {
        const outer = reader.enter();
        options = readScheduleOptions(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { topic, name, cron, timeZone, everyMs, key, value, options };
}

/** The message ScheduleOptions. */
export interface ScheduleOptions {
  /** Further headers of each run, with text as their values. */
  readonly headers: readonly Header[];
  /** A share group drops a run as a duplicate while it has not finished an earlier one. */
  readonly skipIfUnfinished: boolean;
}

/** Encodes and decodes {@link ScheduleOptions}. */
export const ScheduleOptions: MessageCodec<ScheduleOptions> = {
  encode: (message) => encodeWith(message, writeScheduleOptions, hintScheduleOptions(message)),
  encodeInParts: (message) => partsWith(message, writeScheduleOptions),
  decode: (bytes) => readScheduleOptions(new ProtoReader(bytes)),
};

export function writeScheduleOptions(writer: ProtoWriter, message: ScheduleOptions): void {
  if (message.skipIfUnfinished) {
    writer.bool(message.skipIfUnfinished);
    writer.tag(16);
  }
  for (let index = message.headers.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeHeader(writer, message.headers[index] as Header);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintScheduleOptions(message: ScheduleOptions): number {
  let bytes = 64;
  for (const element of message.headers) bytes += hintHeader(element);
  return bytes;
}

export function readScheduleOptions(reader: ProtoReader): ScheduleOptions {
  const headers: Header[] = [];
  let skipIfUnfinished: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        headers.push(readHeader(reader));
        reader.leave(outer);
        break;
      }
      case 16:
        skipIfUnfinished = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { headers, skipIfUnfinished };
}

/** The message ScheduleState. */
export interface ScheduleState {
  readonly schedule?: Schedule | undefined;
  /** Planned times in milliseconds since the epoch. -1: none. */
  readonly nextRunMs: number;
  readonly lastRunMs: number;
}

/** Encodes and decodes {@link ScheduleState}. */
export const ScheduleState: MessageCodec<ScheduleState> = {
  encode: (message) => encodeWith(message, writeScheduleState, hintScheduleState(message)),
  encodeInParts: (message) => partsWith(message, writeScheduleState),
  decode: (bytes) => readScheduleState(new ProtoReader(bytes)),
};

export function writeScheduleState(writer: ProtoWriter, message: ScheduleState): void {
  if (message.lastRunMs !== 0) {
    writer.int64(message.lastRunMs);
    writer.tag(24);
  }
  if (message.nextRunMs !== 0) {
    writer.int64(message.nextRunMs);
    writer.tag(16);
  }
  if (message.schedule !== undefined) {
    const mark1 = writer.written;
    writeSchedule(writer, message.schedule);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintScheduleState(message: ScheduleState): number {
  let bytes = 64;
  if (message.schedule !== undefined) bytes += hintSchedule(message.schedule);
  return bytes;
}

export function readScheduleState(reader: ProtoReader): ScheduleState {
  let schedule: Schedule | undefined;
  let nextRunMs: number = 0;
  let lastRunMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        schedule = readSchedule(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        nextRunMs = reader.int64();
        break;
      case 24:
        lastRunMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { schedule, nextRunMs, lastRunMs };
}

/** The message PutScheduleRequest. */
export interface PutScheduleRequest {
  readonly schedule?: Schedule | undefined;
}

/** Encodes and decodes {@link PutScheduleRequest}. */
export const PutScheduleRequest: MessageCodec<PutScheduleRequest> = {
  encode: (message) => encodeWith(message, writePutScheduleRequest, hintPutScheduleRequest(message)),
  encodeInParts: (message) => partsWith(message, writePutScheduleRequest),
  decode: (bytes) => readPutScheduleRequest(new ProtoReader(bytes)),
};

export function writePutScheduleRequest(writer: ProtoWriter, message: PutScheduleRequest): void {
  if (message.schedule !== undefined) {
    const mark1 = writer.written;
    writeSchedule(writer, message.schedule);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintPutScheduleRequest(message: PutScheduleRequest): number {
  let bytes = 64;
  if (message.schedule !== undefined) bytes += hintSchedule(message.schedule);
  return bytes;
}

export function readPutScheduleRequest(reader: ProtoReader): PutScheduleRequest {
  let schedule: Schedule | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        schedule = readSchedule(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { schedule };
}

/** The message PutScheduleResponse. */
export interface PutScheduleResponse {
  readonly nextRunMs: number;
}

/** Encodes and decodes {@link PutScheduleResponse}. */
export const PutScheduleResponse: MessageCodec<PutScheduleResponse> = {
  encode: (message) => encodeWith(message, writePutScheduleResponse, 0),
  decode: (bytes) => readPutScheduleResponse(ProtoReader.ofResponse(bytes)),
};

export function writePutScheduleResponse(writer: ProtoWriter, message: PutScheduleResponse): void {
  if (message.nextRunMs !== 0) {
    writer.int64(message.nextRunMs);
    writer.tag(8);
  }
}

export function readPutScheduleResponse(reader: ProtoReader): PutScheduleResponse {
  let nextRunMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nextRunMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nextRunMs };
}

/** The message DeleteScheduleRequest. */
export interface DeleteScheduleRequest {
  readonly topic: string;
  readonly name: string;
}

/** Encodes and decodes {@link DeleteScheduleRequest}. */
export const DeleteScheduleRequest: MessageCodec<DeleteScheduleRequest> = {
  encode: (message) => encodeWith(message, writeDeleteScheduleRequest, 0),
  decode: (bytes) => readDeleteScheduleRequest(new ProtoReader(bytes)),
};

export function writeDeleteScheduleRequest(writer: ProtoWriter, message: DeleteScheduleRequest): void {
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(18);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readDeleteScheduleRequest(reader: ProtoReader): DeleteScheduleRequest {
  let topic: string = '';
  let name: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 18:
        name = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, name };
}

/** The message DeleteScheduleResponse. */
export interface DeleteScheduleResponse {
  readonly existed: boolean;
}

/** Encodes and decodes {@link DeleteScheduleResponse}. */
export const DeleteScheduleResponse: MessageCodec<DeleteScheduleResponse> = {
  encode: (message) => encodeWith(message, writeDeleteScheduleResponse, 0),
  decode: (bytes) => readDeleteScheduleResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDeleteScheduleResponse(writer: ProtoWriter, message: DeleteScheduleResponse): void {
  if (message.existed) {
    writer.bool(message.existed);
    writer.tag(8);
  }
}

export function readDeleteScheduleResponse(reader: ProtoReader): DeleteScheduleResponse {
  let existed: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        existed = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { existed };
}

/** The message ListSchedulesRequest. */
export interface ListSchedulesRequest {
  /** Empty: all topics that the user may read. */
  readonly topic: string;
}

/** Encodes and decodes {@link ListSchedulesRequest}. */
export const ListSchedulesRequest: MessageCodec<ListSchedulesRequest> = {
  encode: (message) => encodeWith(message, writeListSchedulesRequest, 0),
  decode: (bytes) => readListSchedulesRequest(new ProtoReader(bytes)),
};

export function writeListSchedulesRequest(writer: ProtoWriter, message: ListSchedulesRequest): void {
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readListSchedulesRequest(reader: ProtoReader): ListSchedulesRequest {
  let topic: string = '';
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

/** The message ListSchedulesResponse. */
export interface ListSchedulesResponse {
  readonly schedules: readonly ScheduleState[];
}

/** Encodes and decodes {@link ListSchedulesResponse}. */
export const ListSchedulesResponse: MessageCodec<ListSchedulesResponse> = {
  encode: (message) => encodeWith(message, writeListSchedulesResponse, hintListSchedulesResponse(message)),
  encodeInParts: (message) => partsWith(message, writeListSchedulesResponse),
  decode: (bytes) => readListSchedulesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListSchedulesResponse(writer: ProtoWriter, message: ListSchedulesResponse): void {
  for (let index = message.schedules.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeScheduleState(writer, message.schedules[index] as ScheduleState);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintListSchedulesResponse(message: ListSchedulesResponse): number {
  let bytes = 64;
  for (const element of message.schedules) bytes += hintScheduleState(element);
  return bytes;
}

export function readListSchedulesResponse(reader: ProtoReader): ListSchedulesResponse {
  const schedules: ScheduleState[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        schedules.push(readScheduleState(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { schedules };
}

/** The methods of the service ottla.v1.Queues. */
export const queuesService: {
  /**
   * Delivers records of the partitions that this node leads. A worker opens a stream to each leader of its topic, and is
   * a member of the group while one is open. When the client ends its side, the records that it holds are released.
   */
  readonly work: RpcMethod<WorkRequest, WorkResponse>;
  /** Creates the share group if it is missing, and makes it read the topic. `Work` does that too. Any node serves it. */
  readonly createQueue: RpcMethod<CreateQueueRequest, CreateQueueResponse>;
  /** The numbers of records in each state. Any node serves it. */
  readonly describeQueues: RpcMethod<DescribeQueuesRequest, DescribeQueuesResponse>;
  /** Gives dead records to their group again, with all attempts. Other groups do not notice it. Any node serves it. */
  readonly redrive: RpcMethod<RedriveRequest, RedriveResponse>;
} = {
  work: {
    path: '/ottla.v1.Queues/Work',
    kind: 'bidirectional',
    request: WorkRequest,
    response: WorkResponse,
  },
  createQueue: {
    path: '/ottla.v1.Queues/CreateQueue',
    kind: 'unary',
    request: CreateQueueRequest,
    response: CreateQueueResponse,
  },
  describeQueues: {
    path: '/ottla.v1.Queues/DescribeQueues',
    kind: 'unary',
    request: DescribeQueuesRequest,
    response: DescribeQueuesResponse,
  },
  redrive: {
    path: '/ottla.v1.Queues/Redrive',
    kind: 'unary',
    request: RedriveRequest,
    response: RedriveResponse,
  },
};

/** Records that the cluster writes at planned times. Any node serves these calls. */
export const schedulesService: {
  /** Creates or replaces a schedule. If its times stay the same, so does its next run. */
  readonly putSchedule: RpcMethod<PutScheduleRequest, PutScheduleResponse>;
  readonly deleteSchedule: RpcMethod<DeleteScheduleRequest, DeleteScheduleResponse>;
  readonly listSchedules: RpcMethod<ListSchedulesRequest, ListSchedulesResponse>;
} = {
  putSchedule: {
    path: '/ottla.v1.Schedules/PutSchedule',
    kind: 'unary',
    request: PutScheduleRequest,
    response: PutScheduleResponse,
  },
  deleteSchedule: {
    path: '/ottla.v1.Schedules/DeleteSchedule',
    kind: 'unary',
    request: DeleteScheduleRequest,
    response: DeleteScheduleResponse,
  },
  listSchedules: {
    path: '/ottla.v1.Schedules/ListSchedules',
    kind: 'unary',
    request: ListSchedulesRequest,
    response: ListSchedulesResponse,
  },
};
