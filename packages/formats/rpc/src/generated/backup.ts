/** Made by scripts/generate.ts from ottla/peer/v1/backup.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readStoredPartition, writeStoredPartition, type StoredPartition } from './storage.ts';

/** The records of a partition that belong to a backup point. */
export interface PartitionCut {
  readonly topicId: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  /** The leader epoch of the last record. */
  readonly lastEpoch: number;
  /** The epoch in which the broker led the partition. */
  readonly leaderEpoch: number;
  /** The version of the partition's archive when the point was taken. The manifests of earlier ones may be deleted. */
  readonly archiveVersion: number;
}

/** Encodes and decodes {@link PartitionCut}. */
export const PartitionCut: MessageCodec<PartitionCut> = {
  encode: (message) => encodeWith(message, writePartitionCut, 0),
  decode: (bytes) => readPartitionCut(new ProtoReader(bytes)),
};

export function writePartitionCut(writer: ProtoWriter, message: PartitionCut): void {
  if (message.archiveVersion !== 0) {
    writer.int64(message.archiveVersion);
    writer.tag(56);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(48);
  }
  if (message.lastEpoch !== 0) {
    writer.int32(message.lastEpoch);
    writer.tag(40);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(32);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(10);
  }
}

export function readPartitionCut(reader: ProtoReader): PartitionCut {
  let topicId: string = '';
  let partition: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  let lastEpoch: number = 0;
  let leaderEpoch: number = 0;
  let archiveVersion: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topicId = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 24:
        startOffset = reader.int64();
        break;
      case 32:
        endOffset = reader.int64();
        break;
      case 40:
        lastEpoch = reader.int32();
        break;
      case 48:
        leaderEpoch = reader.int32();
        break;
      case 56:
        archiveVersion = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, partition, startOffset, endOffset, lastEpoch, leaderEpoch, archiveVersion };
}

/** The message CollectPartitionsRequest. */
export interface CollectPartitionsRequest {
  readonly attempt: string;
  readonly cuts: readonly PartitionCut[];
}

/** Encodes and decodes {@link CollectPartitionsRequest}. */
export const CollectPartitionsRequest: MessageCodec<CollectPartitionsRequest> = {
  encode: (message) => encodeWith(message, writeCollectPartitionsRequest, 0),
  decode: (bytes) => readCollectPartitionsRequest(new ProtoReader(bytes)),
};

export function writeCollectPartitionsRequest(writer: ProtoWriter, message: CollectPartitionsRequest): void {
  for (let index = message.cuts.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writePartitionCut(writer, message.cuts[index] as PartitionCut);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.attempt !== '') {
    writer.string(message.attempt);
    writer.tag(10);
  }
}

export function readCollectPartitionsRequest(reader: ProtoReader): CollectPartitionsRequest {
  let attempt: string = '';
  const cuts: PartitionCut[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        attempt = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        cuts.push(readPartitionCut(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { attempt, cuts };
}

/** The message CollectPartitionsResponse. */
export interface CollectPartitionsResponse {
  /** In the order of the request. */
  readonly partitions: readonly CollectedPartition[];
}

/** Encodes and decodes {@link CollectPartitionsResponse}. */
export const CollectPartitionsResponse: MessageCodec<CollectPartitionsResponse> = {
  encode: (message) => encodeWith(message, writeCollectPartitionsResponse, 0),
  decode: (bytes) => readCollectPartitionsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCollectPartitionsResponse(writer: ProtoWriter, message: CollectPartitionsResponse): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeCollectedPartition(writer, message.partitions[index] as CollectedPartition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readCollectPartitionsResponse(reader: ProtoReader): CollectPartitionsResponse {
  const partitions: CollectedPartition[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readCollectedPartition(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The message CollectedPartition. */
export interface CollectedPartition {
  /** The manifest with all records of the cut; empty until there is one. */
  readonly manifest: string;
  /** Whether there will be none. */
  readonly isLost: boolean;
  /** Why there is none. Empty while the upload proceeds. */
  readonly problem: string;
}

/** Encodes and decodes {@link CollectedPartition}. */
export const CollectedPartition: MessageCodec<CollectedPartition> = {
  encode: (message) => encodeWith(message, writeCollectedPartition, 0),
  decode: (bytes) => readCollectedPartition(new ProtoReader(bytes)),
};

export function writeCollectedPartition(writer: ProtoWriter, message: CollectedPartition): void {
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(26);
  }
  if (message.isLost) {
    writer.bool(message.isLost);
    writer.tag(16);
  }
  if (message.manifest !== '') {
    writer.string(message.manifest);
    writer.tag(10);
  }
}

export function readCollectedPartition(reader: ProtoReader): CollectedPartition {
  let manifest: string = '';
  let isLost: boolean = false;
  let problem: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        manifest = reader.string();
        break;
      case 16:
        isLost = reader.bool();
        break;
      case 26:
        problem = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { manifest, isLost, problem };
}

/** The message DescribeOwnStorageRequest. */
export interface DescribeOwnStorageRequest {
  readonly withPartitions: boolean;
}

/** Encodes and decodes {@link DescribeOwnStorageRequest}. */
export const DescribeOwnStorageRequest: MessageCodec<DescribeOwnStorageRequest> = {
  encode: (message) => encodeWith(message, writeDescribeOwnStorageRequest, 0),
  decode: (bytes) => readDescribeOwnStorageRequest(new ProtoReader(bytes)),
};

export function writeDescribeOwnStorageRequest(writer: ProtoWriter, message: DescribeOwnStorageRequest): void {
  if (message.withPartitions) {
    writer.bool(message.withPartitions);
    writer.tag(8);
  }
}

export function readDescribeOwnStorageRequest(reader: ProtoReader): DescribeOwnStorageRequest {
  let withPartitions: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        withPartitions = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { withPartitions };
}

/** The message DescribeOwnStorageResponse. */
export interface DescribeOwnStorageResponse {
  /** Why the broker cannot use the bucket. */
  readonly problem: string;
  readonly sweepProblem: string;
  readonly backupProblem: string;
  readonly partitions: readonly StoredPartition[];
  readonly damage: string;
  /** Set with `sweep_problem`. See `ottla.v1.BucketUser.problem_code`. */
  readonly sweepProblemCode?: string | undefined;
}

/** Encodes and decodes {@link DescribeOwnStorageResponse}. */
export const DescribeOwnStorageResponse: MessageCodec<DescribeOwnStorageResponse> = {
  encode: (message) => encodeWith(message, writeDescribeOwnStorageResponse, 0),
  decode: (bytes) => readDescribeOwnStorageResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeOwnStorageResponse(writer: ProtoWriter, message: DescribeOwnStorageResponse): void {
  if (message.sweepProblemCode !== undefined) {
    writer.string(message.sweepProblemCode);
    writer.tag(50);
  }
  if (message.damage !== '') {
    writer.string(message.damage);
    writer.tag(42);
  }
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeStoredPartition(writer, message.partitions[index] as StoredPartition);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.backupProblem !== '') {
    writer.string(message.backupProblem);
    writer.tag(26);
  }
  if (message.sweepProblem !== '') {
    writer.string(message.sweepProblem);
    writer.tag(18);
  }
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(10);
  }
}

export function readDescribeOwnStorageResponse(reader: ProtoReader): DescribeOwnStorageResponse {
  let problem: string = '';
  let sweepProblem: string = '';
  let backupProblem: string = '';
  const partitions: StoredPartition[] = [];
  let damage: string = '';
  let sweepProblemCode: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        problem = reader.string();
        break;
      case 18:
        sweepProblem = reader.string();
        break;
      case 26:
        backupProblem = reader.string();
        break;
      case 34: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readStoredPartition(reader));
        reader.leave(outer);
        break;
      }
      case 42:
        damage = reader.string();
        break;
      case 50:
        sweepProblemCode = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { problem, sweepProblem, backupProblem, partitions, damage, sweepProblemCode };
}

/** The message DescribeOwnRestoreRequest. */
export interface DescribeOwnRestoreRequest {
  readonly topicId: string;
}

/** Encodes and decodes {@link DescribeOwnRestoreRequest}. */
export const DescribeOwnRestoreRequest: MessageCodec<DescribeOwnRestoreRequest> = {
  encode: (message) => encodeWith(message, writeDescribeOwnRestoreRequest, 0),
  decode: (bytes) => readDescribeOwnRestoreRequest(new ProtoReader(bytes)),
};

export function writeDescribeOwnRestoreRequest(writer: ProtoWriter, message: DescribeOwnRestoreRequest): void {
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(10);
  }
}

export function readDescribeOwnRestoreRequest(reader: ProtoReader): DescribeOwnRestoreRequest {
  let topicId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topicId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId };
}

/** The message DescribeOwnRestoreResponse. */
export interface DescribeOwnRestoreResponse {
  readonly copiedOffsets: number;
  /** Why a step fails. Empty if none does. */
  readonly problem: string;
}

/** Encodes and decodes {@link DescribeOwnRestoreResponse}. */
export const DescribeOwnRestoreResponse: MessageCodec<DescribeOwnRestoreResponse> = {
  encode: (message) => encodeWith(message, writeDescribeOwnRestoreResponse, 0),
  decode: (bytes) => readDescribeOwnRestoreResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeOwnRestoreResponse(writer: ProtoWriter, message: DescribeOwnRestoreResponse): void {
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(18);
  }
  if (message.copiedOffsets !== 0) {
    writer.int64(message.copiedOffsets);
    writer.tag(8);
  }
}

export function readDescribeOwnRestoreResponse(reader: ProtoReader): DescribeOwnRestoreResponse {
  let copiedOffsets: number = 0;
  let problem: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        copiedOffsets = reader.int64();
        break;
      case 18:
        problem = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { copiedOffsets, problem };
}

/** The message ScheduleBackupPointRequest. */
export interface ScheduleBackupPointRequest {
}

/** Encodes and decodes {@link ScheduleBackupPointRequest}. */
export const ScheduleBackupPointRequest: MessageCodec<ScheduleBackupPointRequest> = {
  encode: (message) => encodeWith(message, writeScheduleBackupPointRequest, 0),
  decode: (bytes) => readScheduleBackupPointRequest(new ProtoReader(bytes)),
};

export function writeScheduleBackupPointRequest(_writer: ProtoWriter, _message: ScheduleBackupPointRequest): void {
}

export function readScheduleBackupPointRequest(reader: ProtoReader): ScheduleBackupPointRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ScheduleBackupPointResponse. */
export interface ScheduleBackupPointResponse {
  readonly afterId: number;
}

/** Encodes and decodes {@link ScheduleBackupPointResponse}. */
export const ScheduleBackupPointResponse: MessageCodec<ScheduleBackupPointResponse> = {
  encode: (message) => encodeWith(message, writeScheduleBackupPointResponse, 0),
  decode: (bytes) => readScheduleBackupPointResponse(ProtoReader.ofResponse(bytes)),
};

export function writeScheduleBackupPointResponse(writer: ProtoWriter, message: ScheduleBackupPointResponse): void {
  if (message.afterId !== 0) {
    writer.int64(message.afterId);
    writer.tag(8);
  }
}

export function readScheduleBackupPointResponse(reader: ProtoReader): ScheduleBackupPointResponse {
  let afterId: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        afterId = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { afterId };
}

/** Names the topic and its seal. */
export interface DescribeSealedTopicRequest {
  readonly topicId: string;
  readonly sealId: string;
}

/** Encodes and decodes {@link DescribeSealedTopicRequest}. */
export const DescribeSealedTopicRequest: MessageCodec<DescribeSealedTopicRequest> = {
  encode: (message) => encodeWith(message, writeDescribeSealedTopicRequest, 0),
  decode: (bytes) => readDescribeSealedTopicRequest(new ProtoReader(bytes)),
};

export function writeDescribeSealedTopicRequest(writer: ProtoWriter, message: DescribeSealedTopicRequest): void {
  if (message.sealId !== '') {
    writer.string(message.sealId);
    writer.tag(18);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(10);
  }
}

export function readDescribeSealedTopicRequest(reader: ProtoReader): DescribeSealedTopicRequest {
  let topicId: string = '';
  let sealId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topicId = reader.string();
        break;
      case 18:
        sealId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, sealId };
}

/** Empty if the node does not know the seal. */
export interface DescribeSealedTopicResponse {
  /** By partition. -1 if the node does not lead it, or has not finished its writes. */
  readonly endOffsets: readonly number[];
}

/** Encodes and decodes {@link DescribeSealedTopicResponse}. */
export const DescribeSealedTopicResponse: MessageCodec<DescribeSealedTopicResponse> = {
  encode: (message) => encodeWith(message, writeDescribeSealedTopicResponse, 0),
  decode: (bytes) => readDescribeSealedTopicResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeSealedTopicResponse(writer: ProtoWriter, message: DescribeSealedTopicResponse): void {
  if (message.endOffsets.length > 0) {
    const mark1 = writer.written;
    for (let index = message.endOffsets.length - 1; index >= 0; index -= 1)
      writer.int64(message.endOffsets[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDescribeSealedTopicResponse(reader: ProtoReader): DescribeSealedTopicResponse {
  const endOffsets: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        reader.element();
        endOffsets.push(reader.int64());
        break;
      case 10: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          endOffsets.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { endOffsets };
}

/** Carried by `PeerCalls.Carry`. */
export const peerBackupService: {
  /** Makes the leader upload these partitions up to their cuts. It does not wait for that. */
  readonly collectPartitions: RpcMethod<CollectPartitionsRequest, CollectPartitionsResponse>;
  /** The part of the description that only this broker knows. */
  readonly describeOwnStorage: RpcMethod<DescribeOwnStorageRequest, DescribeOwnStorageResponse>;
  /** The progress of the open steps of a topic's restore that this broker leads. */
  readonly describeOwnRestore: RpcMethod<DescribeOwnRestoreRequest, DescribeOwnRestoreResponse>;
  /** The ends of a topic that takes no more writes, because a restore is about to replace it. From feature level 11. */
  readonly describeSealedTopic: RpcMethod<DescribeSealedTopicRequest, DescribeSealedTopicResponse>;
  /** To the broker that takes the points. */
  readonly scheduleBackupPoint: RpcMethod<ScheduleBackupPointRequest, ScheduleBackupPointResponse>;
} = {
  collectPartitions: {
    path: '/ottla.peer.v1.PeerBackup/CollectPartitions',
    kind: 'unary',
    request: CollectPartitionsRequest,
    response: CollectPartitionsResponse,
  },
  describeOwnStorage: {
    path: '/ottla.peer.v1.PeerBackup/DescribeOwnStorage',
    kind: 'unary',
    request: DescribeOwnStorageRequest,
    response: DescribeOwnStorageResponse,
  },
  describeOwnRestore: {
    path: '/ottla.peer.v1.PeerBackup/DescribeOwnRestore',
    kind: 'unary',
    request: DescribeOwnRestoreRequest,
    response: DescribeOwnRestoreResponse,
  },
  describeSealedTopic: {
    path: '/ottla.peer.v1.PeerBackup/DescribeSealedTopic',
    kind: 'unary',
    request: DescribeSealedTopicRequest,
    response: DescribeSealedTopicResponse,
  },
  scheduleBackupPoint: {
    path: '/ottla.peer.v1.PeerBackup/ScheduleBackupPoint',
    kind: 'unary',
    request: ScheduleBackupPointRequest,
    response: ScheduleBackupPointResponse,
  },
};
