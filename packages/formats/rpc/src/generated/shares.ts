/** Made by scripts/generate.ts from ottla/peer/v1/shares.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readQueuePartition, writeQueuePartition, type QueuePartition } from './queues.ts';

const noBytes = new Uint8Array(0);

/** A partition as one group sees it. */
export interface ShareAddress {
  readonly groupId: string;
  readonly topicId: string;
  readonly partition: number;
  /** Names the load that may write. */
  readonly owner: string;
}

/** Encodes and decodes {@link ShareAddress}. */
export const ShareAddress: MessageCodec<ShareAddress> = {
  encode: (message) => encodeWith(message, writeShareAddress, 0),
  decode: (bytes) => readShareAddress(new ProtoReader(bytes)),
};

export function writeShareAddress(writer: ProtoWriter, message: ShareAddress): void {
  if (message.owner !== '') {
    writer.string(message.owner);
    writer.tag(34);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(24);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readShareAddress(reader: ProtoReader): ShareAddress {
  let groupId: string = '';
  let topicId: string = '';
  let partition: number = 0;
  let owner: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        topicId = reader.string();
        break;
      case 24:
        partition = reader.int32();
        break;
      case 34:
        owner = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topicId, partition, owner };
}

/** The message ShareOffsets. */
export interface ShareOffsets {
  readonly nextOffset: number;
  readonly startOffset: number;
  readonly keptOffset: number;
  readonly lostRecords: number;
  /** The wall time at which the last loss was counted. */
  readonly lostAtMs: number;
  /** Records are held or wait for their dead letter, or results and windows must expire. */
  readonly isBusy: boolean;
}

/** Encodes and decodes {@link ShareOffsets}. */
export const ShareOffsets: MessageCodec<ShareOffsets> = {
  encode: (message) => encodeWith(message, writeShareOffsets, 0),
  decode: (bytes) => readShareOffsets(new ProtoReader(bytes)),
};

export function writeShareOffsets(writer: ProtoWriter, message: ShareOffsets): void {
  if (message.isBusy) {
    writer.bool(message.isBusy);
    writer.tag(48);
  }
  if (message.lostAtMs !== 0) {
    writer.int64(message.lostAtMs);
    writer.tag(40);
  }
  if (message.lostRecords !== 0) {
    writer.int64(message.lostRecords);
    writer.tag(32);
  }
  if (message.keptOffset !== 0) {
    writer.int64(message.keptOffset);
    writer.tag(24);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(16);
  }
  if (message.nextOffset !== 0) {
    writer.int64(message.nextOffset);
    writer.tag(8);
  }
}

export function readShareOffsets(reader: ProtoReader): ShareOffsets {
  let nextOffset: number = 0;
  let startOffset: number = 0;
  let keptOffset: number = 0;
  let lostRecords: number = 0;
  let lostAtMs: number = 0;
  let isBusy: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nextOffset = reader.int64();
        break;
      case 16:
        startOffset = reader.int64();
        break;
      case 24:
        keptOffset = reader.int64();
        break;
      case 32:
        lostRecords = reader.int64();
        break;
      case 40:
        lostAtMs = reader.int64();
        break;
      case 48:
        isBusy = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nextOffset, startOffset, keptOffset, lostRecords, lostAtMs, isBusy };
}

/** The message ShareStatePage. */
export interface ShareStatePage {
  readonly index: number;
  readonly bytes: Uint8Array;
}

/** Encodes and decodes {@link ShareStatePage}. */
export const ShareStatePage: MessageCodec<ShareStatePage> = {
  encode: (message) => encodeWith(message, writeShareStatePage, hintShareStatePage(message)),
  encodeInParts: (message) => partsWith(message, writeShareStatePage),
  decode: (bytes) => readShareStatePage(new ProtoReader(bytes)),
};

export function writeShareStatePage(writer: ProtoWriter, message: ShareStatePage): void {
  if (message.bytes.length > 0) {
    writer.bytes(message.bytes);
    writer.tag(18);
  }
  if (message.index !== 0) {
    writer.int64(message.index);
    writer.tag(8);
  }
}

export function hintShareStatePage(message: ShareStatePage): number {
  let bytes = 64;
  bytes += message.bytes.length + 8;
  return bytes;
}

export function readShareStatePage(reader: ProtoReader): ShareStatePage {
  let index: number = 0;
  let bytes: Uint8Array = noBytes;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        index = reader.int64();
        break;
      case 18:
        bytes = reader.bytes();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { index, bytes };
}

/** The message LoadShareRequest. */
export interface LoadShareRequest {
  readonly address?: ShareAddress | undefined;
  readonly leaderEpoch: number;
  readonly fromPage: number;
}

/** Encodes and decodes {@link LoadShareRequest}. */
export const LoadShareRequest: MessageCodec<LoadShareRequest> = {
  encode: (message) => encodeWith(message, writeLoadShareRequest, 0),
  decode: (bytes) => readLoadShareRequest(new ProtoReader(bytes)),
};

export function writeLoadShareRequest(writer: ProtoWriter, message: LoadShareRequest): void {
  if (message.fromPage !== 0) {
    writer.int64(message.fromPage);
    writer.tag(24);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(16);
  }
  if (message.address !== undefined) {
    const mark1 = writer.written;
    writeShareAddress(writer, message.address);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readLoadShareRequest(reader: ProtoReader): LoadShareRequest {
  let address: ShareAddress | undefined;
  let leaderEpoch: number = 0;
  let fromPage: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        address = readShareAddress(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        leaderEpoch = reader.int32();
        break;
      case 24:
        fromPage = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { address, leaderEpoch, fromPage };
}

/** The message LoadShareResponse. */
export interface LoadShareResponse {
  readonly code: number;
  readonly progress?: ShareOffsets | undefined;
  /** The leader epoch of the last write, or -1. */
  readonly writtenEpoch: number;
  readonly beginsAtStart: boolean;
  readonly pages: readonly ShareStatePage[];
  readonly hasMore: boolean;
}

/** Encodes and decodes {@link LoadShareResponse}. */
export const LoadShareResponse: MessageCodec<LoadShareResponse> = {
  encode: (message) => encodeWith(message, writeLoadShareResponse, hintLoadShareResponse(message)),
  encodeInParts: (message) => partsWith(message, writeLoadShareResponse),
  decode: (bytes) => readLoadShareResponse(ProtoReader.ofResponse(bytes)),
};

export function writeLoadShareResponse(writer: ProtoWriter, message: LoadShareResponse): void {
  if (message.hasMore) {
    writer.bool(message.hasMore);
    writer.tag(48);
  }
  for (let index = message.pages.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeShareStatePage(writer, message.pages[index] as ShareStatePage);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.beginsAtStart) {
    writer.bool(message.beginsAtStart);
    writer.tag(32);
  }
  if (message.writtenEpoch !== 0) {
    writer.int32(message.writtenEpoch);
    writer.tag(24);
  }
  if (message.progress !== undefined) {
    const mark2 = writer.written;
    writeShareOffsets(writer, message.progress);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function hintLoadShareResponse(message: LoadShareResponse): number {
  let bytes = 64;
  for (const element of message.pages) bytes += hintShareStatePage(element);
  return bytes;
}

export function readLoadShareResponse(reader: ProtoReader): LoadShareResponse {
  let code: number = 0;
  let progress: ShareOffsets | undefined;
  let writtenEpoch: number = 0;
  let beginsAtStart: boolean = false;
  const pages: ShareStatePage[] = [];
  let hasMore: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        code = reader.int32();
        break;
      case 18: {
        const outer = reader.enter();
        progress = readShareOffsets(reader);
        reader.leave(outer);
        break;
      }
      case 24:
        writtenEpoch = reader.int32();
        break;
      case 32:
        beginsAtStart = reader.bool();
        break;
      case 42: {
        const outer = reader.enter();
        reader.element();
        pages.push(readShareStatePage(reader));
        reader.leave(outer);
        break;
      }
      case 48:
        hasMore = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { code, progress, writtenEpoch, beginsAtStart, pages, hasMore };
}

/** The message WriteShareRequest. */
export interface WriteShareRequest {
  readonly address?: ShareAddress | undefined;
  readonly sequence: number;
  readonly progress?: ShareOffsets | undefined;
  readonly pages: readonly ShareStatePage[];
}

/** Encodes and decodes {@link WriteShareRequest}. */
export const WriteShareRequest: MessageCodec<WriteShareRequest> = {
  encode: (message) => encodeWith(message, writeWriteShareRequest, hintWriteShareRequest(message)),
  encodeInParts: (message) => partsWith(message, writeWriteShareRequest),
  decode: (bytes) => readWriteShareRequest(new ProtoReader(bytes)),
};

export function writeWriteShareRequest(writer: ProtoWriter, message: WriteShareRequest): void {
  for (let index = message.pages.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeShareStatePage(writer, message.pages[index] as ShareStatePage);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.progress !== undefined) {
    const mark3 = writer.written;
    writeShareOffsets(writer, message.progress);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.sequence !== 0) {
    writer.int64(message.sequence);
    writer.tag(16);
  }
  if (message.address !== undefined) {
    const mark1 = writer.written;
    writeShareAddress(writer, message.address);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintWriteShareRequest(message: WriteShareRequest): number {
  let bytes = 64;
  for (const element of message.pages) bytes += hintShareStatePage(element);
  return bytes;
}

export function readWriteShareRequest(reader: ProtoReader): WriteShareRequest {
  let address: ShareAddress | undefined;
  let sequence: number = 0;
  let progress: ShareOffsets | undefined;
  const pages: ShareStatePage[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        address = readShareAddress(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        sequence = reader.int64();
        break;
      case 26: {
        const outer = reader.enter();
        progress = readShareOffsets(reader);
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        reader.element();
        pages.push(readShareStatePage(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { address, sequence, progress, pages };
}

/** The message WriteShareResponse. */
export interface WriteShareResponse {
  readonly code: number;
}

/** Encodes and decodes {@link WriteShareResponse}. */
export const WriteShareResponse: MessageCodec<WriteShareResponse> = {
  encode: (message) => encodeWith(message, writeWriteShareResponse, 0),
  decode: (bytes) => readWriteShareResponse(ProtoReader.ofResponse(bytes)),
};

export function writeWriteShareResponse(writer: ProtoWriter, message: WriteShareResponse): void {
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function readWriteShareResponse(reader: ProtoReader): WriteShareResponse {
  let code: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        code = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { code };
}

/** The message ReportWorkerRequest. */
export interface ReportWorkerRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly topic: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly readsFromStart: boolean;
  readonly leaves: boolean;
}

/** Encodes and decodes {@link ReportWorkerRequest}. */
export const ReportWorkerRequest: MessageCodec<ReportWorkerRequest> = {
  encode: (message) => encodeWith(message, writeReportWorkerRequest, 0),
  decode: (bytes) => readReportWorkerRequest(new ProtoReader(bytes)),
};

export function writeReportWorkerRequest(writer: ProtoWriter, message: ReportWorkerRequest): void {
  if (message.leaves) {
    writer.bool(message.leaves);
    writer.tag(56);
  }
  if (message.readsFromStart) {
    writer.bool(message.readsFromStart);
    writer.tag(48);
  }
  if (message.clientHost !== '') {
    writer.string(message.clientHost);
    writer.tag(42);
  }
  if (message.clientId !== '') {
    writer.string(message.clientId);
    writer.tag(34);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(26);
  }
  if (message.memberId !== '') {
    writer.string(message.memberId);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readReportWorkerRequest(reader: ProtoReader): ReportWorkerRequest {
  let groupId: string = '';
  let memberId: string = '';
  let topic: string = '';
  let clientId: string = '';
  let clientHost: string = '';
  let readsFromStart: boolean = false;
  let leaves: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        memberId = reader.string();
        break;
      case 26:
        topic = reader.string();
        break;
      case 34:
        clientId = reader.string();
        break;
      case 42:
        clientHost = reader.string();
        break;
      case 48:
        readsFromStart = reader.bool();
        break;
      case 56:
        leaves = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, memberId, topic, clientId, clientHost, readsFromStart, leaves };
}

/** The message ReportWorkerResponse. */
export interface ReportWorkerResponse {
  readonly code: number;
  readonly message: string;
}

/** Encodes and decodes {@link ReportWorkerResponse}. */
export const ReportWorkerResponse: MessageCodec<ReportWorkerResponse> = {
  encode: (message) => encodeWith(message, writeReportWorkerResponse, 0),
  decode: (bytes) => readReportWorkerResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReportWorkerResponse(writer: ProtoWriter, message: ReportWorkerResponse): void {
  if (message.message !== '') {
    writer.string(message.message);
    writer.tag(18);
  }
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function readReportWorkerResponse(reader: ProtoReader): ReportWorkerResponse {
  let code: number = 0;
  let message: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        code = reader.int32();
        break;
      case 18:
        message = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { code, message };
}

/** The message ListSharesRequest. */
export interface ListSharesRequest {
  /** Partitions of `__consumer_offsets` that the receiver leads. */
  readonly coordinators: readonly number[];
  /** Empty: all groups. */
  readonly groupId: string;
}

/** Encodes and decodes {@link ListSharesRequest}. */
export const ListSharesRequest: MessageCodec<ListSharesRequest> = {
  encode: (message) => encodeWith(message, writeListSharesRequest, 0),
  decode: (bytes) => readListSharesRequest(new ProtoReader(bytes)),
};

export function writeListSharesRequest(writer: ProtoWriter, message: ListSharesRequest): void {
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(18);
  }
  if (message.coordinators.length > 0) {
    const mark1 = writer.written;
    for (let index = message.coordinators.length - 1; index >= 0; index -= 1)
      writer.int32(message.coordinators[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListSharesRequest(reader: ProtoReader): ListSharesRequest {
  const coordinators: number[] = [];
  let groupId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        reader.element();
        coordinators.push(reader.int32());
        break;
      case 10: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          coordinators.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 18:
        groupId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { coordinators, groupId };
}

/** The message ListSharesResponse. */
export interface ListSharesResponse {
  readonly code: number;
  readonly shares: readonly ListedShare[];
}

/** Encodes and decodes {@link ListSharesResponse}. */
export const ListSharesResponse: MessageCodec<ListSharesResponse> = {
  encode: (message) => encodeWith(message, writeListSharesResponse, 0),
  decode: (bytes) => readListSharesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListSharesResponse(writer: ProtoWriter, message: ListSharesResponse): void {
  for (let index = message.shares.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeListedShare(writer, message.shares[index] as ListedShare);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function readListSharesResponse(reader: ProtoReader): ListSharesResponse {
  let code: number = 0;
  const shares: ListedShare[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        code = reader.int32();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        shares.push(readListedShare(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { code, shares };
}

/** A group with one of its topics. */
export interface ListedShare {
  readonly groupId: string;
  readonly topicId: string;
  readonly members: number;
  /** For each partition. */
  readonly owners: readonly string[];
  readonly keptOffsets: readonly number[];
  /** The partitions with `is_busy`. */
  readonly busyPartitions: readonly number[];
}

/** Encodes and decodes {@link ListedShare}. */
export const ListedShare: MessageCodec<ListedShare> = {
  encode: (message) => encodeWith(message, writeListedShare, 0),
  decode: (bytes) => readListedShare(new ProtoReader(bytes)),
};

export function writeListedShare(writer: ProtoWriter, message: ListedShare): void {
  if (message.busyPartitions.length > 0) {
    const mark6 = writer.written;
    for (let index = message.busyPartitions.length - 1; index >= 0; index -= 1)
      writer.int32(message.busyPartitions[index] as number);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.keptOffsets.length > 0) {
    const mark5 = writer.written;
    for (let index = message.keptOffsets.length - 1; index >= 0; index -= 1)
      writer.int64(message.keptOffsets[index] as number);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  for (let index = message.owners.length - 1; index >= 0; index -= 1) {
    writer.string(message.owners[index] as string);
    writer.tag(34);
  }
  if (message.members !== 0) {
    writer.int32(message.members);
    writer.tag(24);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readListedShare(reader: ProtoReader): ListedShare {
  let groupId: string = '';
  let topicId: string = '';
  let members: number = 0;
  const owners: string[] = [];
  const keptOffsets: number[] = [];
  const busyPartitions: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        topicId = reader.string();
        break;
      case 24:
        members = reader.int32();
        break;
      case 34:
        reader.element();
        owners.push(reader.string());
        break;
      case 40:
        reader.element();
        keptOffsets.push(reader.int64());
        break;
      case 42: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          keptOffsets.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 48:
        reader.element();
        busyPartitions.push(reader.int32());
        break;
      case 50: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          busyPartitions.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groupId, topicId, members, owners, keptOffsets, busyPartitions };
}

/** The message MeasureSharesRequest. */
export interface MeasureSharesRequest {
  readonly addresses: readonly ShareAddress[];
}

/** Encodes and decodes {@link MeasureSharesRequest}. */
export const MeasureSharesRequest: MessageCodec<MeasureSharesRequest> = {
  encode: (message) => encodeWith(message, writeMeasureSharesRequest, 0),
  decode: (bytes) => readMeasureSharesRequest(new ProtoReader(bytes)),
};

export function writeMeasureSharesRequest(writer: ProtoWriter, message: MeasureSharesRequest): void {
  for (let index = message.addresses.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeShareAddress(writer, message.addresses[index] as ShareAddress);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readMeasureSharesRequest(reader: ProtoReader): MeasureSharesRequest {
  const addresses: ShareAddress[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        addresses.push(readShareAddress(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { addresses };
}

/** The message MeasureSharesResponse. */
export interface MeasureSharesResponse {
  /** In the order of the request. */
  readonly partitions: readonly QueuePartition[];
}

/** Encodes and decodes {@link MeasureSharesResponse}. */
export const MeasureSharesResponse: MessageCodec<MeasureSharesResponse> = {
  encode: (message) => encodeWith(message, writeMeasureSharesResponse, 0),
  decode: (bytes) => readMeasureSharesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeMeasureSharesResponse(writer: ProtoWriter, message: MeasureSharesResponse): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeQueuePartition(writer, message.partitions[index] as QueuePartition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readMeasureSharesResponse(reader: ProtoReader): MeasureSharesResponse {
  const partitions: QueuePartition[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readQueuePartition(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The message RedriveShareRequest. */
export interface RedriveShareRequest {
  readonly address?: ShareAddress | undefined;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link RedriveShareRequest}. */
export const RedriveShareRequest: MessageCodec<RedriveShareRequest> = {
  encode: (message) => encodeWith(message, writeRedriveShareRequest, 0),
  decode: (bytes) => readRedriveShareRequest(new ProtoReader(bytes)),
};

export function writeRedriveShareRequest(writer: ProtoWriter, message: RedriveShareRequest): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(16);
  }
  if (message.address !== undefined) {
    const mark1 = writer.written;
    writeShareAddress(writer, message.address);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readRedriveShareRequest(reader: ProtoReader): RedriveShareRequest {
  let address: ShareAddress | undefined;
  let startOffset: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        address = readShareAddress(reader);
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
  return { address, startOffset, endOffset };
}

/** The message RedriveShareResponse. */
export interface RedriveShareResponse {
  readonly code: number;
  readonly records: number;
}

/** Encodes and decodes {@link RedriveShareResponse}. */
export const RedriveShareResponse: MessageCodec<RedriveShareResponse> = {
  encode: (message) => encodeWith(message, writeRedriveShareResponse, 0),
  decode: (bytes) => readRedriveShareResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRedriveShareResponse(writer: ProtoWriter, message: RedriveShareResponse): void {
  if (message.records !== 0) {
    writer.int64(message.records);
    writer.tag(16);
  }
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function readRedriveShareResponse(reader: ProtoReader): RedriveShareResponse {
  let code: number = 0;
  let records: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        code = reader.int32();
        break;
      case 16:
        records = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { code, records };
}

/** The message GrantPermitsRequest. */
export interface GrantPermitsRequest {
  /** The partition that wants to deliver records. */
  readonly address?: ShareAddress | undefined;
  readonly wanted: number;
}

/** Encodes and decodes {@link GrantPermitsRequest}. */
export const GrantPermitsRequest: MessageCodec<GrantPermitsRequest> = {
  encode: (message) => encodeWith(message, writeGrantPermitsRequest, 0),
  decode: (bytes) => readGrantPermitsRequest(new ProtoReader(bytes)),
};

export function writeGrantPermitsRequest(writer: ProtoWriter, message: GrantPermitsRequest): void {
  if (message.wanted !== 0) {
    writer.int32(message.wanted);
    writer.tag(16);
  }
  if (message.address !== undefined) {
    const mark1 = writer.written;
    writeShareAddress(writer, message.address);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readGrantPermitsRequest(reader: ProtoReader): GrantPermitsRequest {
  let address: ShareAddress | undefined;
  let wanted: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        address = readShareAddress(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        wanted = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { address, wanted };
}

/** The message GrantPermitsResponse. */
export interface GrantPermitsResponse {
  readonly permits: number;
  /** The time until the permits expire. Without permits: until there may be some. */
  readonly endsInMs: number;
}

/** Encodes and decodes {@link GrantPermitsResponse}. */
export const GrantPermitsResponse: MessageCodec<GrantPermitsResponse> = {
  encode: (message) => encodeWith(message, writeGrantPermitsResponse, 0),
  decode: (bytes) => readGrantPermitsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeGrantPermitsResponse(writer: ProtoWriter, message: GrantPermitsResponse): void {
  if (message.endsInMs !== 0) {
    writer.int64(message.endsInMs);
    writer.tag(16);
  }
  if (message.permits !== 0) {
    writer.int32(message.permits);
    writer.tag(8);
  }
}

export function readGrantPermitsResponse(reader: ProtoReader): GrantPermitsResponse {
  let permits: number = 0;
  let endsInMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        permits = reader.int32();
        break;
      case 16:
        endsInMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { permits, endsInMs };
}

/** The message AppendDeadLettersRequest. */
export interface AppendDeadLettersRequest {
  readonly topic: string;
  readonly partition: number;
  readonly batch: Uint8Array;
}

/** Encodes and decodes {@link AppendDeadLettersRequest}. */
export const AppendDeadLettersRequest: MessageCodec<AppendDeadLettersRequest> = {
  encode: (message) => encodeWith(message, writeAppendDeadLettersRequest, hintAppendDeadLettersRequest(message)),
  encodeInParts: (message) => partsWith(message, writeAppendDeadLettersRequest),
  decode: (bytes) => readAppendDeadLettersRequest(new ProtoReader(bytes)),
};

export function writeAppendDeadLettersRequest(writer: ProtoWriter, message: AppendDeadLettersRequest): void {
  if (message.batch.length > 0) {
    writer.bytes(message.batch);
    writer.tag(26);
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

export function hintAppendDeadLettersRequest(message: AppendDeadLettersRequest): number {
  let bytes = 64;
  bytes += message.batch.length + 8;
  return bytes;
}

export function readAppendDeadLettersRequest(reader: ProtoReader): AppendDeadLettersRequest {
  let topic: string = '';
  let partition: number = 0;
  let batch: Uint8Array = noBytes;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 26:
        batch = reader.bytes();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, batch };
}

/** The message AppendDeadLettersResponse. */
export interface AppendDeadLettersResponse {
  readonly code: number;
  readonly message: string;
}

/** Encodes and decodes {@link AppendDeadLettersResponse}. */
export const AppendDeadLettersResponse: MessageCodec<AppendDeadLettersResponse> = {
  encode: (message) => encodeWith(message, writeAppendDeadLettersResponse, 0),
  decode: (bytes) => readAppendDeadLettersResponse(ProtoReader.ofResponse(bytes)),
};

export function writeAppendDeadLettersResponse(writer: ProtoWriter, message: AppendDeadLettersResponse): void {
  if (message.message !== '') {
    writer.string(message.message);
    writer.tag(18);
  }
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function readAppendDeadLettersResponse(reader: ProtoReader): AppendDeadLettersResponse {
  let code: number = 0;
  let message: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        code = reader.int32();
        break;
      case 18:
        message = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { code, message };
}

/** The methods of the service ottla.peer.v1.PeerShares. */
export const peerSharesService: {
  /** From the leader of a partition to the coordinator of the group. The first part makes the sender the only writer. */
  readonly loadShare: RpcMethod<LoadShareRequest, LoadShareResponse>;
  /** The same way. The response is sent when the write is committed. */
  readonly writeShare: RpcMethod<WriteShareRequest, WriteShareResponse>;
  /** To the coordinator of the group, for a worker that is connected to the sender. */
  readonly reportWorker: RpcMethod<ReportWorkerRequest, ReportWorkerResponse>;
  /** To a broker that coordinates groups. */
  readonly listShares: RpcMethod<ListSharesRequest, ListSharesResponse>;
  /** To the leader of the partitions. */
  readonly measureShares: RpcMethod<MeasureSharesRequest, MeasureSharesResponse>;
  /** To the leader of the partition. The response is sent when the change is stored. */
  readonly redriveShare: RpcMethod<RedriveShareRequest, RedriveShareResponse>;
  /** To the leader of partition 0, for a group with a rate limit, which needs feature level 10. Permits are sent when they are stored. */
  readonly grantPermits: RpcMethod<GrantPermitsRequest, GrantPermitsResponse>;
  /** To the leader of a partition of the topic for dead letters. The response is sent when they are committed. */
  readonly appendDeadLetters: RpcMethod<AppendDeadLettersRequest, AppendDeadLettersResponse>;
} = {
  loadShare: {
    path: '/ottla.peer.v1.PeerShares/LoadShare',
    kind: 'unary',
    request: LoadShareRequest,
    response: LoadShareResponse,
  },
  writeShare: {
    path: '/ottla.peer.v1.PeerShares/WriteShare',
    kind: 'unary',
    request: WriteShareRequest,
    response: WriteShareResponse,
  },
  reportWorker: {
    path: '/ottla.peer.v1.PeerShares/ReportWorker',
    kind: 'unary',
    request: ReportWorkerRequest,
    response: ReportWorkerResponse,
  },
  listShares: {
    path: '/ottla.peer.v1.PeerShares/ListShares',
    kind: 'unary',
    request: ListSharesRequest,
    response: ListSharesResponse,
  },
  measureShares: {
    path: '/ottla.peer.v1.PeerShares/MeasureShares',
    kind: 'unary',
    request: MeasureSharesRequest,
    response: MeasureSharesResponse,
  },
  redriveShare: {
    path: '/ottla.peer.v1.PeerShares/RedriveShare',
    kind: 'unary',
    request: RedriveShareRequest,
    response: RedriveShareResponse,
  },
  grantPermits: {
    path: '/ottla.peer.v1.PeerShares/GrantPermits',
    kind: 'unary',
    request: GrantPermitsRequest,
    response: GrantPermitsResponse,
  },
  appendDeadLetters: {
    path: '/ottla.peer.v1.PeerShares/AppendDeadLetters',
    kind: 'unary',
    request: AppendDeadLettersRequest,
    response: AppendDeadLettersResponse,
  },
};
