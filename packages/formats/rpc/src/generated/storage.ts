/** Made by scripts/generate.ts from ottla/v1/storage.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The message DescribeStorageRequest. */
export interface DescribeStorageRequest {
}

/** Encodes and decodes {@link DescribeStorageRequest}. */
export const DescribeStorageRequest: MessageCodec<DescribeStorageRequest> = {
  encode: (message) => encodeWith(message, writeDescribeStorageRequest, 0),
  decode: (bytes) => readDescribeStorageRequest(new ProtoReader(bytes)),
};

export function writeDescribeStorageRequest(_writer: ProtoWriter, _message: DescribeStorageRequest): void {
}

export function readDescribeStorageRequest(reader: ProtoReader): DescribeStorageRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeStorageResponse. */
export interface DescribeStorageResponse {
  /** Empty if the node has no bucket. */
  readonly url: string;
  readonly backupEnabled: boolean;
  readonly backupIntervalMs: number;
  /** Why the last attempt at a point has failed, or what it waits for. Empty if nothing is wrong. */
  readonly backupProblem: string;
  /** The time of the node. */
  readonly timeMs: number;
  /** The complete points, the newest first. */
  readonly points: readonly StoredBackupPoint[];
  readonly nodes: readonly BucketUser[];
  /** The tiered partitions, and with a backup all others, as far as their leaders have responded. */
  readonly partitions: readonly StoredPartition[];
  /** The records that new points lack too, because their objects are lost. Empty if the last sweep has found none. */
  readonly backupDamage: string;
  /** The time after which the whole backup is read again. */
  readonly proofIntervalMs: number;
  /** Empty if a node proves the points in the background. */
  readonly whyNoProofs: string;
  /** The topics that come from a point, finished or not. */
  readonly restoredTopics: readonly RestoredTopic[];
}

/** Encodes and decodes {@link DescribeStorageResponse}. */
export const DescribeStorageResponse: MessageCodec<DescribeStorageResponse> = {
  encode: (message) => encodeWith(message, writeDescribeStorageResponse, 0),
  decode: (bytes) => readDescribeStorageResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeStorageResponse(writer: ProtoWriter, message: DescribeStorageResponse): void {
  for (let index = message.restoredTopics.length - 1; index >= 0; index -= 1) {
    const mark20 = writer.written;
    writeRestoredTopic(writer, message.restoredTopics[index] as RestoredTopic);
    writer.lengthSince(mark20);
    writer.tag(162);
  }
  if (message.whyNoProofs !== '') {
    writer.string(message.whyNoProofs);
    writer.tag(90);
  }
  if (message.proofIntervalMs !== 0) {
    writer.int64(message.proofIntervalMs);
    writer.tag(80);
  }
  if (message.backupDamage !== '') {
    writer.string(message.backupDamage);
    writer.tag(74);
  }
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark8 = writer.written;
    writeStoredPartition(writer, message.partitions[index] as StoredPartition);
    writer.lengthSince(mark8);
    writer.tag(66);
  }
  for (let index = message.nodes.length - 1; index >= 0; index -= 1) {
    const mark7 = writer.written;
    writeBucketUser(writer, message.nodes[index] as BucketUser);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  for (let index = message.points.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeStoredBackupPoint(writer, message.points[index] as StoredBackupPoint);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.timeMs !== 0) {
    writer.int64(message.timeMs);
    writer.tag(40);
  }
  if (message.backupProblem !== '') {
    writer.string(message.backupProblem);
    writer.tag(34);
  }
  if (message.backupIntervalMs !== 0) {
    writer.int64(message.backupIntervalMs);
    writer.tag(24);
  }
  if (message.backupEnabled) {
    writer.bool(message.backupEnabled);
    writer.tag(16);
  }
  if (message.url !== '') {
    writer.string(message.url);
    writer.tag(10);
  }
}

export function readDescribeStorageResponse(reader: ProtoReader): DescribeStorageResponse {
  let url: string = '';
  let backupEnabled: boolean = false;
  let backupIntervalMs: number = 0;
  let backupProblem: string = '';
  let timeMs: number = 0;
  const points: StoredBackupPoint[] = [];
  const nodes: BucketUser[] = [];
  const partitions: StoredPartition[] = [];
  let backupDamage: string = '';
  let proofIntervalMs: number = 0;
  let whyNoProofs: string = '';
  const restoredTopics: RestoredTopic[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        url = reader.string();
        break;
      case 16:
        backupEnabled = reader.bool();
        break;
      case 24:
        backupIntervalMs = reader.int64();
        break;
      case 34:
        backupProblem = reader.string();
        break;
      case 40:
        timeMs = reader.int64();
        break;
      case 50: {
        const outer = reader.enter();
        reader.element();
        points.push(readStoredBackupPoint(reader));
        reader.leave(outer);
        break;
      }
      case 58: {
        const outer = reader.enter();
        reader.element();
        nodes.push(readBucketUser(reader));
        reader.leave(outer);
        break;
      }
      case 66: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readStoredPartition(reader));
        reader.leave(outer);
        break;
      }
      case 74:
        backupDamage = reader.string();
        break;
      case 80:
        proofIntervalMs = reader.int64();
        break;
      case 90:
        whyNoProofs = reader.string();
        break;
      case 162: {
        const outer = reader.enter();
        reader.element();
        restoredTopics.push(readRestoredTopic(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { url, backupEnabled, backupIntervalMs, backupProblem, timeMs, points, nodes, partitions, backupDamage, proofIntervalMs, whyNoProofs, restoredTopics };
}

/** The message StoredBackupPoint. */
export interface StoredBackupPoint {
  readonly id: number;
  readonly takenAtMs: number;
  /** Empty unless it is kept until it is released. */
  readonly name: string;
  /** When a node last finished reading it, and found it whole; 0 if none has. */
  readonly provedAtMs: number;
  /** That proof has read each object after this time. Those that earlier points have too were read for them. */
  readonly readSinceMs: number;
  /** One of its objects that is missing or damaged. Empty if none is known. */
  readonly damage: string;
}

/** Encodes and decodes {@link StoredBackupPoint}. */
export const StoredBackupPoint: MessageCodec<StoredBackupPoint> = {
  encode: (message) => encodeWith(message, writeStoredBackupPoint, 0),
  decode: (bytes) => readStoredBackupPoint(new ProtoReader(bytes)),
};

export function writeStoredBackupPoint(writer: ProtoWriter, message: StoredBackupPoint): void {
  if (message.damage !== '') {
    writer.string(message.damage);
    writer.tag(50);
  }
  if (message.readSinceMs !== 0) {
    writer.int64(message.readSinceMs);
    writer.tag(40);
  }
  if (message.provedAtMs !== 0) {
    writer.int64(message.provedAtMs);
    writer.tag(32);
  }
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(26);
  }
  if (message.takenAtMs !== 0) {
    writer.int64(message.takenAtMs);
    writer.tag(16);
  }
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function readStoredBackupPoint(reader: ProtoReader): StoredBackupPoint {
  let id: number = 0;
  let takenAtMs: number = 0;
  let name: string = '';
  let provedAtMs: number = 0;
  let readSinceMs: number = 0;
  let damage: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      case 16:
        takenAtMs = reader.int64();
        break;
      case 26:
        name = reader.string();
        break;
      case 32:
        provedAtMs = reader.int64();
        break;
      case 40:
        readSinceMs = reader.int64();
        break;
      case 50:
        damage = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, takenAtMs, name, provedAtMs, readSinceMs, damage };
}

/** A broker. */
export interface BucketUser {
  readonly id: number;
  /** Why it cannot use the bucket, or what its last sweep has found. Empty if nothing is wrong. */
  readonly problem: string;
  /** Set with `problem`: "damage", "lifecycleRule", "contested" or "other". Later versions may add codes. */
  readonly problemCode?: string | undefined;
}

/** Encodes and decodes {@link BucketUser}. */
export const BucketUser: MessageCodec<BucketUser> = {
  encode: (message) => encodeWith(message, writeBucketUser, 0),
  decode: (bytes) => readBucketUser(new ProtoReader(bytes)),
};

export function writeBucketUser(writer: ProtoWriter, message: BucketUser): void {
  if (message.problemCode !== undefined) {
    writer.string(message.problemCode);
    writer.tag(26);
  }
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readBucketUser(reader: ProtoReader): BucketUser {
  let id: number = 0;
  let problem: string = '';
  let problemCode: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 18:
        problem = reader.string();
        break;
      case 26:
        problemCode = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, problem, problemCode };
}

/** The message StoredPartition. */
export interface StoredPartition {
  readonly topic: string;
  readonly partition: number;
  readonly tiered: boolean;
  readonly startOffset: number;
  /** The first offset on the disk of the leader. */
  readonly localStartOffset: number;
  readonly uploadedEndOffset: number;
  readonly endOffset: number;
  readonly localBytes: number;
  readonly remoteBytes: number;
  readonly remoteSegments: number;
  /** An estimate of the bytes that are not uploaded. */
  readonly pendingBytes: number;
  /** Why the last upload or download has failed. Empty if nothing is wrong. */
  readonly problem: string;
}

/** Encodes and decodes {@link StoredPartition}. */
export const StoredPartition: MessageCodec<StoredPartition> = {
  encode: (message) => encodeWith(message, writeStoredPartition, 0),
  decode: (bytes) => readStoredPartition(new ProtoReader(bytes)),
};

export function writeStoredPartition(writer: ProtoWriter, message: StoredPartition): void {
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(98);
  }
  if (message.pendingBytes !== 0) {
    writer.int64(message.pendingBytes);
    writer.tag(88);
  }
  if (message.remoteSegments !== 0) {
    writer.int64(message.remoteSegments);
    writer.tag(80);
  }
  if (message.remoteBytes !== 0) {
    writer.int64(message.remoteBytes);
    writer.tag(72);
  }
  if (message.localBytes !== 0) {
    writer.int64(message.localBytes);
    writer.tag(64);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(56);
  }
  if (message.uploadedEndOffset !== 0) {
    writer.int64(message.uploadedEndOffset);
    writer.tag(48);
  }
  if (message.localStartOffset !== 0) {
    writer.int64(message.localStartOffset);
    writer.tag(40);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(32);
  }
  if (message.tiered) {
    writer.bool(message.tiered);
    writer.tag(24);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readStoredPartition(reader: ProtoReader): StoredPartition {
  let topic: string = '';
  let partition: number = 0;
  let tiered: boolean = false;
  let startOffset: number = 0;
  let localStartOffset: number = 0;
  let uploadedEndOffset: number = 0;
  let endOffset: number = 0;
  let localBytes: number = 0;
  let remoteBytes: number = 0;
  let remoteSegments: number = 0;
  let pendingBytes: number = 0;
  let problem: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 24:
        tiered = reader.bool();
        break;
      case 32:
        startOffset = reader.int64();
        break;
      case 40:
        localStartOffset = reader.int64();
        break;
      case 48:
        uploadedEndOffset = reader.int64();
        break;
      case 56:
        endOffset = reader.int64();
        break;
      case 64:
        localBytes = reader.int64();
        break;
      case 72:
        remoteBytes = reader.int64();
        break;
      case 80:
        remoteSegments = reader.int64();
        break;
      case 88:
        pendingBytes = reader.int64();
        break;
      case 98:
        problem = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, tiered, startOffset, localStartOffset, uploadedEndOffset, endOffset, localBytes, remoteBytes, remoteSegments, pendingBytes, problem };
}

/** The message RequestBackupPointRequest. */
export interface RequestBackupPointRequest {
}

/** Encodes and decodes {@link RequestBackupPointRequest}. */
export const RequestBackupPointRequest: MessageCodec<RequestBackupPointRequest> = {
  encode: (message) => encodeWith(message, writeRequestBackupPointRequest, 0),
  decode: (bytes) => readRequestBackupPointRequest(new ProtoReader(bytes)),
};

export function writeRequestBackupPointRequest(_writer: ProtoWriter, _message: RequestBackupPointRequest): void {
}

export function readRequestBackupPointRequest(reader: ProtoReader): RequestBackupPointRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message RequestBackupPointResponse. */
export interface RequestBackupPointResponse {
  /** Points with a higher id are taken after the request. */
  readonly afterId: number;
}

/** Encodes and decodes {@link RequestBackupPointResponse}. */
export const RequestBackupPointResponse: MessageCodec<RequestBackupPointResponse> = {
  encode: (message) => encodeWith(message, writeRequestBackupPointResponse, 0),
  decode: (bytes) => readRequestBackupPointResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRequestBackupPointResponse(writer: ProtoWriter, message: RequestBackupPointResponse): void {
  if (message.afterId !== 0) {
    writer.int64(message.afterId);
    writer.tag(8);
  }
}

export function readRequestBackupPointResponse(reader: ProtoReader): RequestBackupPointResponse {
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

/** The message KeepBackupPointRequest. */
export interface KeepBackupPointRequest {
  /** 0: the call only fails if a new point could not get the name. */
  readonly id: number;
  readonly name: string;
}

/** Encodes and decodes {@link KeepBackupPointRequest}. */
export const KeepBackupPointRequest: MessageCodec<KeepBackupPointRequest> = {
  encode: (message) => encodeWith(message, writeKeepBackupPointRequest, 0),
  decode: (bytes) => readKeepBackupPointRequest(new ProtoReader(bytes)),
};

export function writeKeepBackupPointRequest(writer: ProtoWriter, message: KeepBackupPointRequest): void {
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function readKeepBackupPointRequest(reader: ProtoReader): KeepBackupPointRequest {
  let id: number = 0;
  let name: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      case 18:
        name = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, name };
}

/** The message KeepBackupPointResponse. */
export interface KeepBackupPointResponse {
}

/** Encodes and decodes {@link KeepBackupPointResponse}. */
export const KeepBackupPointResponse: MessageCodec<KeepBackupPointResponse> = {
  encode: (message) => encodeWith(message, writeKeepBackupPointResponse, 0),
  decode: (bytes) => readKeepBackupPointResponse(ProtoReader.ofResponse(bytes)),
};

export function writeKeepBackupPointResponse(_writer: ProtoWriter, _message: KeepBackupPointResponse): void {
}

export function readKeepBackupPointResponse(reader: ProtoReader): KeepBackupPointResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ReleaseBackupPointRequest. */
export interface ReleaseBackupPointRequest {
  readonly name: string;
}

/** Encodes and decodes {@link ReleaseBackupPointRequest}. */
export const ReleaseBackupPointRequest: MessageCodec<ReleaseBackupPointRequest> = {
  encode: (message) => encodeWith(message, writeReleaseBackupPointRequest, 0),
  decode: (bytes) => readReleaseBackupPointRequest(new ProtoReader(bytes)),
};

export function writeReleaseBackupPointRequest(writer: ProtoWriter, message: ReleaseBackupPointRequest): void {
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(10);
  }
}

export function readReleaseBackupPointRequest(reader: ProtoReader): ReleaseBackupPointRequest {
  let name: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        name = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { name };
}

/** The message ReleaseBackupPointResponse. */
export interface ReleaseBackupPointResponse {
  /** 0 if no point had this name. */
  readonly id: number;
}

/** Encodes and decodes {@link ReleaseBackupPointResponse}. */
export const ReleaseBackupPointResponse: MessageCodec<ReleaseBackupPointResponse> = {
  encode: (message) => encodeWith(message, writeReleaseBackupPointResponse, 0),
  decode: (bytes) => readReleaseBackupPointResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReleaseBackupPointResponse(writer: ProtoWriter, message: ReleaseBackupPointResponse): void {
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function readReleaseBackupPointResponse(reader: ProtoReader): ReleaseBackupPointResponse {
  let id: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id };
}

/** The message TakeOverBucketRequest. */
export interface TakeOverBucketRequest {
}

/** Encodes and decodes {@link TakeOverBucketRequest}. */
export const TakeOverBucketRequest: MessageCodec<TakeOverBucketRequest> = {
  encode: (message) => encodeWith(message, writeTakeOverBucketRequest, 0),
  decode: (bytes) => readTakeOverBucketRequest(new ProtoReader(bytes)),
};

export function writeTakeOverBucketRequest(_writer: ProtoWriter, _message: TakeOverBucketRequest): void {
}

export function readTakeOverBucketRequest(reader: ProtoReader): TakeOverBucketRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message TakeOverBucketResponse. */
export interface TakeOverBucketResponse {
  /** False: the cluster was the owner already. */
  readonly changed: boolean;
}

/** Encodes and decodes {@link TakeOverBucketResponse}. */
export const TakeOverBucketResponse: MessageCodec<TakeOverBucketResponse> = {
  encode: (message) => encodeWith(message, writeTakeOverBucketResponse, 0),
  decode: (bytes) => readTakeOverBucketResponse(ProtoReader.ofResponse(bytes)),
};

export function writeTakeOverBucketResponse(writer: ProtoWriter, message: TakeOverBucketResponse): void {
  if (message.changed) {
    writer.bool(message.changed);
    writer.tag(8);
  }
}

export function readTakeOverBucketResponse(reader: ProtoReader): TakeOverBucketResponse {
  let changed: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        changed = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { changed };
}

/** The message RestoreTopicRequest. */
export interface RestoreTopicRequest {
  /** The name in the point. */
  readonly topic: string;
  /** The name of the new topic. Empty: the same. */
  readonly name: string;
  /** The id or the name of a point. Empty: the newest one that has the topic. */
  readonly point: string;
  /** Whether consumer groups and queues get their positions from the point. */
  readonly groups: boolean;
  /** Whether an existing topic of the new name is deleted. */
  readonly replace: boolean;
  /** 0: as in the point. */
  readonly replicationFactor: number;
  /** They replace those in the point. */
  readonly configs: readonly RestoredConfig[];
  /** Whether a partition with lost objects begins after the last of them. */
  readonly skipLost: boolean;
  /** The id of a topic that the same request has restored before, and that `replace` may delete all the same. */
  readonly againTopicId: string;
  /** Whether `replace` deletes the topic without taking a point of the present first. */
  readonly skipUndoPoint: boolean;
}

/** Encodes and decodes {@link RestoreTopicRequest}. */
export const RestoreTopicRequest: MessageCodec<RestoreTopicRequest> = {
  encode: (message) => encodeWith(message, writeRestoreTopicRequest, 0),
  decode: (bytes) => readRestoreTopicRequest(new ProtoReader(bytes)),
};

export function writeRestoreTopicRequest(writer: ProtoWriter, message: RestoreTopicRequest): void {
  if (message.skipUndoPoint) {
    writer.bool(message.skipUndoPoint);
    writer.tag(80);
  }
  if (message.againTopicId !== '') {
    writer.string(message.againTopicId);
    writer.tag(74);
  }
  if (message.skipLost) {
    writer.bool(message.skipLost);
    writer.tag(64);
  }
  for (let index = message.configs.length - 1; index >= 0; index -= 1) {
    const mark7 = writer.written;
    writeRestoredConfig(writer, message.configs[index] as RestoredConfig);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.replicationFactor !== 0) {
    writer.int32(message.replicationFactor);
    writer.tag(48);
  }
  if (message.replace) {
    writer.bool(message.replace);
    writer.tag(40);
  }
  if (message.groups) {
    writer.bool(message.groups);
    writer.tag(32);
  }
  if (message.point !== '') {
    writer.string(message.point);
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

export function readRestoreTopicRequest(reader: ProtoReader): RestoreTopicRequest {
  let topic: string = '';
  let name: string = '';
  let point: string = '';
  let groups: boolean = false;
  let replace: boolean = false;
  let replicationFactor: number = 0;
  const configs: RestoredConfig[] = [];
  let skipLost: boolean = false;
  let againTopicId: string = '';
  let skipUndoPoint: boolean = false;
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
        point = reader.string();
        break;
      case 32:
        groups = reader.bool();
        break;
      case 40:
        replace = reader.bool();
        break;
      case 48:
        replicationFactor = reader.int32();
        break;
      case 58: {
        const outer = reader.enter();
        reader.element();
        configs.push(readRestoredConfig(reader));
        reader.leave(outer);
        break;
      }
      case 64:
        skipLost = reader.bool();
        break;
      case 74:
        againTopicId = reader.string();
        break;
      case 80:
        skipUndoPoint = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, name, point, groups, replace, replicationFactor, configs, skipLost, againTopicId, skipUndoPoint };
}

/** The message RestoredConfig. */
export interface RestoredConfig {
  readonly name: string;
  readonly value: string;
}

/** Encodes and decodes {@link RestoredConfig}. */
export const RestoredConfig: MessageCodec<RestoredConfig> = {
  encode: (message) => encodeWith(message, writeRestoredConfig, 0),
  decode: (bytes) => readRestoredConfig(new ProtoReader(bytes)),
};

export function writeRestoredConfig(writer: ProtoWriter, message: RestoredConfig): void {
  if (message.value !== '') {
    writer.string(message.value);
    writer.tag(18);
  }
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(10);
  }
}

export function readRestoredConfig(reader: ProtoReader): RestoredConfig {
  let name: string = '';
  let value: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        name = reader.string();
        break;
      case 18:
        value = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { name, value };
}

/** The message RestoreTopicResponse. */
export interface RestoreTopicResponse {
  readonly topicId: string;
  /** False: an earlier request has begun this restore. */
  readonly begun: boolean;
  /** True: the node still reads the point, and no topic was changed. Repeat the request to this node within a minute. */
  readonly checking: boolean;
  readonly checkedBytes: number;
  /** An estimate of all bytes that the check reads. */
  readonly allBytes: number;
  /** At least this many offsets are older than the retention of the new topic. */
  readonly expiredOffsets: number;
  /** Set with `checking` while a point of the present is taken. Name this point in further requests, because it is soon not the newest. */
  readonly chosenPointId: number;
  /** Set if this request has replaced a topic, unless the backup is off or the request has `skip_undo_point`. */
  readonly undoPoint?: UndoPoint | undefined;
  /** Set if the new topic has got configs that keep its records from expiring. */
  readonly pausedRetention?: PausedRetention | undefined;
  /** Sentences for the operator about the chosen point and the undo point. Set only with `begun`. */
  readonly warnings: readonly string[];
}

/** Encodes and decodes {@link RestoreTopicResponse}. */
export const RestoreTopicResponse: MessageCodec<RestoreTopicResponse> = {
  encode: (message) => encodeWith(message, writeRestoreTopicResponse, 0),
  decode: (bytes) => readRestoreTopicResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRestoreTopicResponse(writer: ProtoWriter, message: RestoreTopicResponse): void {
  for (let index = message.warnings.length - 1; index >= 0; index -= 1) {
    writer.string(message.warnings[index] as string);
    writer.tag(82);
  }
  if (message.pausedRetention !== undefined) {
    const mark9 = writer.written;
    writePausedRetention(writer, message.pausedRetention);
    writer.lengthSince(mark9);
    writer.tag(74);
  }
  if (message.undoPoint !== undefined) {
    const mark8 = writer.written;
    writeUndoPoint(writer, message.undoPoint);
    writer.lengthSince(mark8);
    writer.tag(66);
  }
  if (message.chosenPointId !== 0) {
    writer.int64(message.chosenPointId);
    writer.tag(56);
  }
  if (message.expiredOffsets !== 0) {
    writer.int64(message.expiredOffsets);
    writer.tag(48);
  }
  if (message.allBytes !== 0) {
    writer.int64(message.allBytes);
    writer.tag(40);
  }
  if (message.checkedBytes !== 0) {
    writer.int64(message.checkedBytes);
    writer.tag(32);
  }
  if (message.checking) {
    writer.bool(message.checking);
    writer.tag(24);
  }
  if (message.begun) {
    writer.bool(message.begun);
    writer.tag(16);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(10);
  }
}

export function readRestoreTopicResponse(reader: ProtoReader): RestoreTopicResponse {
  let topicId: string = '';
  let begun: boolean = false;
  let checking: boolean = false;
  let checkedBytes: number = 0;
  let allBytes: number = 0;
  let expiredOffsets: number = 0;
  let chosenPointId: number = 0;
  let undoPoint: UndoPoint | undefined;
  let pausedRetention: PausedRetention | undefined;
  const warnings: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topicId = reader.string();
        break;
      case 16:
        begun = reader.bool();
        break;
      case 24:
        checking = reader.bool();
        break;
      case 32:
        checkedBytes = reader.int64();
        break;
      case 40:
        allBytes = reader.int64();
        break;
      case 48:
        expiredOffsets = reader.int64();
        break;
      case 56:
        chosenPointId = reader.int64();
        break;
      case 66: {
        const outer = reader.enter();
        undoPoint = readUndoPoint(reader);
        reader.leave(outer);
        break;
      }
      case 74: {
        const outer = reader.enter();
        pausedRetention = readPausedRetention(reader);
        reader.leave(outer);
        break;
      }
      case 82:
        reader.element();
        warnings.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, begun, checking, checkedBytes, allBytes, expiredOffsets, chosenPointId, undoPoint, pausedRetention, warnings };
}

/** A point that has the replaced topic. */
export interface UndoPoint {
  readonly id: number;
  readonly takenAtMs: number;
  readonly keptUntilMs: number;
}

/** Encodes and decodes {@link UndoPoint}. */
export const UndoPoint: MessageCodec<UndoPoint> = {
  encode: (message) => encodeWith(message, writeUndoPoint, 0),
  decode: (bytes) => readUndoPoint(new ProtoReader(bytes)),
};

export function writeUndoPoint(writer: ProtoWriter, message: UndoPoint): void {
  if (message.keptUntilMs !== 0) {
    writer.int64(message.keptUntilMs);
    writer.tag(24);
  }
  if (message.takenAtMs !== 0) {
    writer.int64(message.takenAtMs);
    writer.tag(16);
  }
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function readUndoPoint(reader: ProtoReader): UndoPoint {
  let id: number = 0;
  let takenAtMs: number = 0;
  let keptUntilMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      case 16:
        takenAtMs = reader.int64();
        break;
      case 24:
        keptUntilMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, takenAtMs, keptUntilMs };
}

/** The message PausedRetention. */
export interface PausedRetention {
  /** The retention of the topic without the pause. */
  readonly retentionMs: number;
  /** `retention.paused`. Below feature level 11: `retention.ms`, and for a tiered topic `local.retention.ms`. */
  readonly configs: readonly RestoredConfig[];
}

/** Encodes and decodes {@link PausedRetention}. */
export const PausedRetention: MessageCodec<PausedRetention> = {
  encode: (message) => encodeWith(message, writePausedRetention, 0),
  decode: (bytes) => readPausedRetention(new ProtoReader(bytes)),
};

export function writePausedRetention(writer: ProtoWriter, message: PausedRetention): void {
  for (let index = message.configs.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeRestoredConfig(writer, message.configs[index] as RestoredConfig);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.retentionMs !== 0) {
    writer.int64(message.retentionMs);
    writer.tag(8);
  }
}

export function readPausedRetention(reader: ProtoReader): PausedRetention {
  let retentionMs: number = 0;
  const configs: RestoredConfig[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        retentionMs = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        configs.push(readRestoredConfig(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { retentionMs, configs };
}

/** The message SkippedOffsets. */
export interface SkippedOffsets {
  /** The name in the point. */
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link SkippedOffsets}. */
export const SkippedOffsets: MessageCodec<SkippedOffsets> = {
  encode: (message) => encodeWith(message, writeSkippedOffsets, 0),
  decode: (bytes) => readSkippedOffsets(new ProtoReader(bytes)),
};

export function writeSkippedOffsets(writer: ProtoWriter, message: SkippedOffsets): void {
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
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readSkippedOffsets(reader: ProtoReader): SkippedOffsets {
  let topic: string = '';
  let partition: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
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
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, startOffset, endOffset };
}

/** The message RestoredTopic. */
export interface RestoredTopic {
  readonly topic: string;
  readonly topicId: string;
  readonly sourceTopic: string;
  readonly pointId: number;
  readonly takenAtMs: number;
  /** Whether clients can use the topic. */
  readonly finished: boolean;
  /** The sum of the offset ranges of the partitions in the point. */
  readonly offsets: number;
  readonly copiedOffsets: number;
  /** The markers that were added for transactions which were open at the point. */
  readonly markers: number;
  readonly groups: number;
  /** Groups whose id belongs to another kind of group by now. */
  readonly skippedGroups: number;
  /** Why a step fails. Empty if none does. */
  readonly problem: string;
  /** The offsets that `skip_lost` has given up. */
  readonly skipped: readonly SkippedOffsets[];
}

/** Encodes and decodes {@link RestoredTopic}. */
export const RestoredTopic: MessageCodec<RestoredTopic> = {
  encode: (message) => encodeWith(message, writeRestoredTopic, 0),
  decode: (bytes) => readRestoredTopic(new ProtoReader(bytes)),
};

export function writeRestoredTopic(writer: ProtoWriter, message: RestoredTopic): void {
  for (let index = message.skipped.length - 1; index >= 0; index -= 1) {
    const mark13 = writer.written;
    writeSkippedOffsets(writer, message.skipped[index] as SkippedOffsets);
    writer.lengthSince(mark13);
    writer.tag(106);
  }
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(98);
  }
  if (message.skippedGroups !== 0) {
    writer.int64(message.skippedGroups);
    writer.tag(88);
  }
  if (message.groups !== 0) {
    writer.int64(message.groups);
    writer.tag(80);
  }
  if (message.markers !== 0) {
    writer.int64(message.markers);
    writer.tag(72);
  }
  if (message.copiedOffsets !== 0) {
    writer.int64(message.copiedOffsets);
    writer.tag(64);
  }
  if (message.offsets !== 0) {
    writer.int64(message.offsets);
    writer.tag(56);
  }
  if (message.finished) {
    writer.bool(message.finished);
    writer.tag(48);
  }
  if (message.takenAtMs !== 0) {
    writer.int64(message.takenAtMs);
    writer.tag(40);
  }
  if (message.pointId !== 0) {
    writer.int64(message.pointId);
    writer.tag(32);
  }
  if (message.sourceTopic !== '') {
    writer.string(message.sourceTopic);
    writer.tag(26);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(18);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readRestoredTopic(reader: ProtoReader): RestoredTopic {
  let topic: string = '';
  let topicId: string = '';
  let sourceTopic: string = '';
  let pointId: number = 0;
  let takenAtMs: number = 0;
  let finished: boolean = false;
  let offsets: number = 0;
  let copiedOffsets: number = 0;
  let markers: number = 0;
  let groups: number = 0;
  let skippedGroups: number = 0;
  let problem: string = '';
  const skipped: SkippedOffsets[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 18:
        topicId = reader.string();
        break;
      case 26:
        sourceTopic = reader.string();
        break;
      case 32:
        pointId = reader.int64();
        break;
      case 40:
        takenAtMs = reader.int64();
        break;
      case 48:
        finished = reader.bool();
        break;
      case 56:
        offsets = reader.int64();
        break;
      case 64:
        copiedOffsets = reader.int64();
        break;
      case 72:
        markers = reader.int64();
        break;
      case 80:
        groups = reader.int64();
        break;
      case 88:
        skippedGroups = reader.int64();
        break;
      case 98:
        problem = reader.string();
        break;
      case 106: {
        const outer = reader.enter();
        reader.element();
        skipped.push(readSkippedOffsets(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { topic, topicId, sourceTopic, pointId, takenAtMs, finished, offsets, copiedOffsets, markers, groups, skippedGroups, problem, skipped };
}

/** Any node responds. */
export const storageService: {
  readonly describeStorage: RpcMethod<DescribeStorageRequest, DescribeStorageResponse>;
  /** Asks for a backup point, and does not wait for it. */
  readonly requestBackupPoint: RpcMethod<RequestBackupPointRequest, RequestBackupPointResponse>;
  /** Keeps a point under a name until it is released. */
  readonly keepBackupPoint: RpcMethod<KeepBackupPointRequest, KeepBackupPointResponse>;
  /** Removes the name, so that the point expires like any other. */
  readonly releaseBackupPoint: RpcMethod<ReleaseBackupPointRequest, ReleaseBackupPointResponse>;
  /**
   * Makes this cluster the owner of its bucket, after its metadata was restored from a copy or the URL was changed. Another
   * cluster that uses the bucket stops its uploads, and loses objects.
   */
  readonly takeOverBucket: RpcMethod<TakeOverBucketRequest, TakeOverBucketResponse>;
  /**
   * Creates a topic from a backup point, and does not wait for its records; `DescribeStorage` has the progress. A repeated request
   * changes nothing. Deleting the topic cancels the restore. With `replace` or `skip_lost`, the node first reads all records.
   */
  readonly restoreTopic: RpcMethod<RestoreTopicRequest, RestoreTopicResponse>;
} = {
  describeStorage: {
    path: '/ottla.v1.Storage/DescribeStorage',
    kind: 'unary',
    request: DescribeStorageRequest,
    response: DescribeStorageResponse,
  },
  requestBackupPoint: {
    path: '/ottla.v1.Storage/RequestBackupPoint',
    kind: 'unary',
    request: RequestBackupPointRequest,
    response: RequestBackupPointResponse,
  },
  keepBackupPoint: {
    path: '/ottla.v1.Storage/KeepBackupPoint',
    kind: 'unary',
    request: KeepBackupPointRequest,
    response: KeepBackupPointResponse,
  },
  releaseBackupPoint: {
    path: '/ottla.v1.Storage/ReleaseBackupPoint',
    kind: 'unary',
    request: ReleaseBackupPointRequest,
    response: ReleaseBackupPointResponse,
  },
  takeOverBucket: {
    path: '/ottla.v1.Storage/TakeOverBucket',
    kind: 'unary',
    request: TakeOverBucketRequest,
    response: TakeOverBucketResponse,
  },
  restoreTopic: {
    path: '/ottla.v1.Storage/RestoreTopic',
    kind: 'unary',
    request: RestoreTopicRequest,
    response: RestoreTopicResponse,
  },
};
