/** Made by scripts/generate.ts from ottla/peer/v1/calls.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readReplicationHello, writeReplicationHello, type ReplicationHello } from './replication.ts';

const noBytes = new Uint8Array(0);

/** The message ReadClockRequest. */
export interface ReadClockRequest {
}

/** Encodes and decodes {@link ReadClockRequest}. */
export const ReadClockRequest: MessageCodec<ReadClockRequest> = {
  encode: (message) => encodeWith(message, writeReadClockRequest, 0),
  decode: (bytes) => readReadClockRequest(new ProtoReader(bytes)),
};

export function writeReadClockRequest(_writer: ProtoWriter, _message: ReadClockRequest): void {
}

export function readReadClockRequest(reader: ProtoReader): ReadClockRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ReadClockResponse. */
export interface ReadClockResponse {
  /** The clock of the machine, in milliseconds since the epoch. */
  readonly wallMs: number;
  /** Whether the broker waits after a jump of that clock. */
  readonly hasJumped: boolean;
}

/** Encodes and decodes {@link ReadClockResponse}. */
export const ReadClockResponse: MessageCodec<ReadClockResponse> = {
  encode: (message) => encodeWith(message, writeReadClockResponse, 0),
  decode: (bytes) => readReadClockResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReadClockResponse(writer: ProtoWriter, message: ReadClockResponse): void {
  if (message.hasJumped) {
    writer.bool(message.hasJumped);
    writer.tag(16);
  }
  if (message.wallMs !== 0) {
    writer.int64(message.wallMs);
    writer.tag(8);
  }
}

export function readReadClockResponse(reader: ProtoReader): ReadClockResponse {
  let wallMs: number = 0;
  let hasJumped: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        wallMs = reader.int64();
        break;
      case 16:
        hasJumped = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { wallMs, hasJumped };
}

/** The message CarryRequest. */
export interface CarryRequest {
  /** Only in the first message. */
  readonly hello?: ReplicationHello | undefined;
  /** Only in the first message. It increases with each stream that the process opens. */
  readonly streamNumber: number;
  readonly calls: readonly PeerCall[];
}

/** Encodes and decodes {@link CarryRequest}. */
export const CarryRequest: MessageCodec<CarryRequest> = {
  encode: (message) => encodeWith(message, writeCarryRequest, hintCarryRequest(message)),
  encodeInParts: (message) => partsWith(message, writeCarryRequest),
  decode: (bytes) => readCarryRequest(new ProtoReader(bytes)),
};

export function writeCarryRequest(writer: ProtoWriter, message: CarryRequest): void {
  for (let index = message.calls.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writePeerCall(writer, message.calls[index] as PeerCall);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.streamNumber !== 0) {
    writer.int64(message.streamNumber);
    writer.tag(16);
  }
  if (message.hello !== undefined) {
    const mark1 = writer.written;
    writeReplicationHello(writer, message.hello);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintCarryRequest(message: CarryRequest): number {
  let bytes = 64;
  for (const element of message.calls) bytes += hintPeerCall(element);
  return bytes;
}

export function readCarryRequest(reader: ProtoReader): CarryRequest {
  let hello: ReplicationHello | undefined;
  let streamNumber: number = 0;
  const calls: PeerCall[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        hello = readReplicationHello(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        streamNumber = reader.int64();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        calls.push(readPeerCall(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { hello, streamNumber, calls };
}

/** The message SyncLogRequest. */
export interface SyncLogRequest {
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
}

/** Encodes and decodes {@link SyncLogRequest}. */
export const SyncLogRequest: MessageCodec<SyncLogRequest> = {
  encode: (message) => encodeWith(message, writeSyncLogRequest, 0),
  decode: (bytes) => readSyncLogRequest(new ProtoReader(bytes)),
};

export function writeSyncLogRequest(writer: ProtoWriter, message: SyncLogRequest): void {
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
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

export function readSyncLogRequest(reader: ProtoReader): SyncLogRequest {
  let topicId: string = '';
  let partition: number = 0;
  let leaderEpoch: number = 0;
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
        leaderEpoch = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, partition, leaderEpoch };
}

/** The message SyncLogResponse. */
export interface SyncLogResponse {
  /** The called broker leads in that epoch, and all that it had appended is on stable storage. */
  readonly isSynced: boolean;
}

/** Encodes and decodes {@link SyncLogResponse}. */
export const SyncLogResponse: MessageCodec<SyncLogResponse> = {
  encode: (message) => encodeWith(message, writeSyncLogResponse, 0),
  decode: (bytes) => readSyncLogResponse(ProtoReader.ofResponse(bytes)),
};

export function writeSyncLogResponse(writer: ProtoWriter, message: SyncLogResponse): void {
  if (message.isSynced) {
    writer.bool(message.isSynced);
    writer.tag(8);
  }
}

export function readSyncLogResponse(reader: ProtoReader): SyncLogResponse {
  let isSynced: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        isSynced = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { isSynced };
}

/** The message CompareDisksRequest. */
export interface CompareDisksRequest {
  readonly nodeId: number;
  /** For `ottla doctor`. Empty if the disk works again. */
  readonly problem: string;
}

/** Encodes and decodes {@link CompareDisksRequest}. */
export const CompareDisksRequest: MessageCodec<CompareDisksRequest> = {
  encode: (message) => encodeWith(message, writeCompareDisksRequest, 0),
  decode: (bytes) => readCompareDisksRequest(new ProtoReader(bytes)),
};

export function writeCompareDisksRequest(writer: ProtoWriter, message: CompareDisksRequest): void {
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(18);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(8);
  }
}

export function readCompareDisksRequest(reader: ProtoReader): CompareDisksRequest {
  let nodeId: number = 0;
  let problem: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int32();
        break;
      case 18:
        problem = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, problem };
}

/** The message CompareDisksResponse. */
export interface CompareDisksResponse {
  /** The longest recent wait of the called broker for its own disk. */
  readonly waitMs: number;
}

/** Encodes and decodes {@link CompareDisksResponse}. */
export const CompareDisksResponse: MessageCodec<CompareDisksResponse> = {
  encode: (message) => encodeWith(message, writeCompareDisksResponse, 0),
  decode: (bytes) => readCompareDisksResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCompareDisksResponse(writer: ProtoWriter, message: CompareDisksResponse): void {
  if (message.waitMs !== 0) {
    writer.int64(message.waitMs);
    writer.tag(8);
  }
}

export function readCompareDisksResponse(reader: ProtoReader): CompareDisksResponse {
  let waitMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        waitMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { waitMs };
}

/** The message PeerCall. */
export interface PeerCall {
  readonly id: number;
  /** The path of a unary method. */
  readonly path: string;
  readonly request: Uint8Array;
}

/** Encodes and decodes {@link PeerCall}. */
export const PeerCall: MessageCodec<PeerCall> = {
  encode: (message) => encodeWith(message, writePeerCall, hintPeerCall(message)),
  encodeInParts: (message) => partsWith(message, writePeerCall),
  decode: (bytes) => readPeerCall(new ProtoReader(bytes)),
};

export function writePeerCall(writer: ProtoWriter, message: PeerCall): void {
  if (message.request.length > 0) {
    writer.bytes(message.request);
    writer.tag(26);
  }
  if (message.path !== '') {
    writer.string(message.path);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function hintPeerCall(message: PeerCall): number {
  let bytes = 64;
  bytes += message.request.length + 8;
  return bytes;
}

export function readPeerCall(reader: ProtoReader): PeerCall {
  let id: number = 0;
  let path: string = '';
  let request: Uint8Array = noBytes;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      case 18:
        path = reader.string();
        break;
      case 26:
        request = reader.bytes();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, path, request };
}

/** The message CarryResponse. */
export interface CarryResponse {
  readonly results: readonly PeerResult[];
}

/** Encodes and decodes {@link CarryResponse}. */
export const CarryResponse: MessageCodec<CarryResponse> = {
  encode: (message) => encodeWith(message, writeCarryResponse, hintCarryResponse(message)),
  encodeInParts: (message) => partsWith(message, writeCarryResponse),
  decode: (bytes) => readCarryResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCarryResponse(writer: ProtoWriter, message: CarryResponse): void {
  for (let index = message.results.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writePeerResult(writer, message.results[index] as PeerResult);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintCarryResponse(message: CarryResponse): number {
  let bytes = 64;
  for (const element of message.results) bytes += hintPeerResult(element);
  return bytes;
}

export function readCarryResponse(reader: ProtoReader): CarryResponse {
  const results: PeerResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        results.push(readPeerResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { results };
}

/** The message PeerResult. */
export interface PeerResult {
  readonly id: number;
  /** Absent: the broker does not serve the method, or is too busy. */
  readonly response?: Uint8Array | undefined;
}

/** Encodes and decodes {@link PeerResult}. */
export const PeerResult: MessageCodec<PeerResult> = {
  encode: (message) => encodeWith(message, writePeerResult, hintPeerResult(message)),
  encodeInParts: (message) => partsWith(message, writePeerResult),
  decode: (bytes) => readPeerResult(new ProtoReader(bytes)),
};

export function writePeerResult(writer: ProtoWriter, message: PeerResult): void {
  if (message.response !== undefined) {
    writer.bytes(message.response);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function hintPeerResult(message: PeerResult): number {
  let bytes = 64;
  if (message.response !== undefined) bytes += message.response.length + 8;
  return bytes;
}

export function readPeerResult(reader: ProtoReader): PeerResult {
  let id: number = 0;
  let response: Uint8Array | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      case 18:
        response = reader.bytes();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, response };
}

/** The message EnlistPartitionsRequest. */
export interface EnlistPartitionsRequest {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** True: the producer has added the partitions itself, and the coordinator only checks that. */
  readonly verifyOnly: boolean;
  readonly partitions: readonly EnlistedPartition[];
}

/** Encodes and decodes {@link EnlistPartitionsRequest}. */
export const EnlistPartitionsRequest: MessageCodec<EnlistPartitionsRequest> = {
  encode: (message) => encodeWith(message, writeEnlistPartitionsRequest, 0),
  decode: (bytes) => readEnlistPartitionsRequest(new ProtoReader(bytes)),
};

export function writeEnlistPartitionsRequest(writer: ProtoWriter, message: EnlistPartitionsRequest): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeEnlistedPartition(writer, message.partitions[index] as EnlistedPartition);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.verifyOnly) {
    writer.bool(message.verifyOnly);
    writer.tag(32);
  }
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(24);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
    writer.tag(16);
  }
  if (message.transactionalId !== '') {
    writer.string(message.transactionalId);
    writer.tag(10);
  }
}

export function readEnlistPartitionsRequest(reader: ProtoReader): EnlistPartitionsRequest {
  let transactionalId: string = '';
  let producerId: number = 0;
  let producerEpoch: number = 0;
  let verifyOnly: boolean = false;
  const partitions: EnlistedPartition[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        transactionalId = reader.string();
        break;
      case 16:
        producerId = reader.int64();
        break;
      case 24:
        producerEpoch = reader.int32();
        break;
      case 32:
        verifyOnly = reader.bool();
        break;
      case 42: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readEnlistedPartition(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { transactionalId, producerId, producerEpoch, verifyOnly, partitions };
}

/** The message EnlistedPartition. */
export interface EnlistedPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Encodes and decodes {@link EnlistedPartition}. */
export const EnlistedPartition: MessageCodec<EnlistedPartition> = {
  encode: (message) => encodeWith(message, writeEnlistedPartition, 0),
  decode: (bytes) => readEnlistedPartition(new ProtoReader(bytes)),
};

export function writeEnlistedPartition(writer: ProtoWriter, message: EnlistedPartition): void {
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readEnlistedPartition(reader: ProtoReader): EnlistedPartition {
  let topic: string = '';
  let partition: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition };
}

/** The message EnlistPartitionsResponse. */
export interface EnlistPartitionsResponse {
  /** Kafka's error code for each partition of the request, in the same order. */
  readonly codes: readonly number[];
  /** The leader epoch of the coordinator's partition. */
  readonly coordinatorEpoch: number;
}

/** Encodes and decodes {@link EnlistPartitionsResponse}. */
export const EnlistPartitionsResponse: MessageCodec<EnlistPartitionsResponse> = {
  encode: (message) => encodeWith(message, writeEnlistPartitionsResponse, 0),
  decode: (bytes) => readEnlistPartitionsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeEnlistPartitionsResponse(writer: ProtoWriter, message: EnlistPartitionsResponse): void {
  if (message.coordinatorEpoch !== 0) {
    writer.int32(message.coordinatorEpoch);
    writer.tag(16);
  }
  if (message.codes.length > 0) {
    const mark1 = writer.written;
    for (let index = message.codes.length - 1; index >= 0; index -= 1)
      writer.int32(message.codes[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readEnlistPartitionsResponse(reader: ProtoReader): EnlistPartitionsResponse {
  const codes: number[] = [];
  let coordinatorEpoch: number = 0;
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
      case 16:
        coordinatorEpoch = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { codes, coordinatorEpoch };
}

/** The message WriteMarkersRequest. */
export interface WriteMarkersRequest {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly commit: boolean;
  /** Whether `producer_epoch` is the epoch after that of the transaction. */
  readonly hasNextEpoch: boolean;
  readonly partitions: readonly MarkedPartition[];
}

/** Encodes and decodes {@link WriteMarkersRequest}. */
export const WriteMarkersRequest: MessageCodec<WriteMarkersRequest> = {
  encode: (message) => encodeWith(message, writeWriteMarkersRequest, 0),
  decode: (bytes) => readWriteMarkersRequest(new ProtoReader(bytes)),
};

export function writeWriteMarkersRequest(writer: ProtoWriter, message: WriteMarkersRequest): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeMarkedPartition(writer, message.partitions[index] as MarkedPartition);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.hasNextEpoch) {
    writer.bool(message.hasNextEpoch);
    writer.tag(40);
  }
  if (message.commit) {
    writer.bool(message.commit);
    writer.tag(32);
  }
  if (message.coordinatorEpoch !== 0) {
    writer.int32(message.coordinatorEpoch);
    writer.tag(24);
  }
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(16);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
    writer.tag(8);
  }
}

export function readWriteMarkersRequest(reader: ProtoReader): WriteMarkersRequest {
  let producerId: number = 0;
  let producerEpoch: number = 0;
  let coordinatorEpoch: number = 0;
  let commit: boolean = false;
  let hasNextEpoch: boolean = false;
  const partitions: MarkedPartition[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        producerId = reader.int64();
        break;
      case 16:
        producerEpoch = reader.int32();
        break;
      case 24:
        coordinatorEpoch = reader.int32();
        break;
      case 32:
        commit = reader.bool();
        break;
      case 40:
        hasNextEpoch = reader.bool();
        break;
      case 50: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readMarkedPartition(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { producerId, producerEpoch, coordinatorEpoch, commit, hasNextEpoch, partitions };
}

/** The message MarkedPartition. */
export interface MarkedPartition {
  readonly topic: string;
  readonly partition: number;
  /** The marker is written only in this leader epoch. -1: in any. */
  readonly leaderEpoch: number;
}

/** Encodes and decodes {@link MarkedPartition}. */
export const MarkedPartition: MessageCodec<MarkedPartition> = {
  encode: (message) => encodeWith(message, writeMarkedPartition, 0),
  decode: (bytes) => readMarkedPartition(new ProtoReader(bytes)),
};

export function writeMarkedPartition(writer: ProtoWriter, message: MarkedPartition): void {
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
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

export function readMarkedPartition(reader: ProtoReader): MarkedPartition {
  let topic: string = '';
  let partition: number = 0;
  let leaderEpoch: number = 0;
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
        leaderEpoch = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, leaderEpoch };
}

/** The message WriteMarkersResponse. */
export interface WriteMarkersResponse {
  /** Kafka's error code for each partition of the request, in the same order. */
  readonly codes: readonly number[];
}

/** Encodes and decodes {@link WriteMarkersResponse}. */
export const WriteMarkersResponse: MessageCodec<WriteMarkersResponse> = {
  encode: (message) => encodeWith(message, writeWriteMarkersResponse, 0),
  decode: (bytes) => readWriteMarkersResponse(ProtoReader.ofResponse(bytes)),
};

export function writeWriteMarkersResponse(writer: ProtoWriter, message: WriteMarkersResponse): void {
  if (message.codes.length > 0) {
    const mark1 = writer.written;
    for (let index = message.codes.length - 1; index >= 0; index -= 1)
      writer.int32(message.codes[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readWriteMarkersResponse(reader: ProtoReader): WriteMarkersResponse {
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

/** The message MeasureLagsRequest. */
export interface MeasureLagsRequest {
  readonly positions: readonly LagPosition[];
  /** No record is read: markers and removed records count too, and `next_ms` is -1. */
  readonly offsetsOnly: boolean;
}

/** Encodes and decodes {@link MeasureLagsRequest}. */
export const MeasureLagsRequest: MessageCodec<MeasureLagsRequest> = {
  encode: (message) => encodeWith(message, writeMeasureLagsRequest, 0),
  decode: (bytes) => readMeasureLagsRequest(new ProtoReader(bytes)),
};

export function writeMeasureLagsRequest(writer: ProtoWriter, message: MeasureLagsRequest): void {
  if (message.offsetsOnly) {
    writer.bool(message.offsetsOnly);
    writer.tag(16);
  }
  for (let index = message.positions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeLagPosition(writer, message.positions[index] as LagPosition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readMeasureLagsRequest(reader: ProtoReader): MeasureLagsRequest {
  const positions: LagPosition[] = [];
  let offsetsOnly: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        positions.push(readLagPosition(reader));
        reader.leave(outer);
        break;
      }
      case 16:
        offsetsOnly = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { positions, offsetsOnly };
}

/** A committed offset. */
export interface LagPosition {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Encodes and decodes {@link LagPosition}. */
export const LagPosition: MessageCodec<LagPosition> = {
  encode: (message) => encodeWith(message, writeLagPosition, 0),
  decode: (bytes) => readLagPosition(new ProtoReader(bytes)),
};

export function writeLagPosition(writer: ProtoWriter, message: LagPosition): void {
  if (message.offset !== 0) {
    writer.int64(message.offset);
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

export function readLagPosition(reader: ProtoReader): LagPosition {
  let topic: string = '';
  let partition: number = 0;
  let offset: number = 0;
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
        offset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, offset };
}

/** The message MeasureLagsResponse. */
export interface MeasureLagsResponse {
  /** In the order of the request. */
  readonly lags: readonly MeasuredLag[];
}

/** Encodes and decodes {@link MeasureLagsResponse}. */
export const MeasureLagsResponse: MessageCodec<MeasureLagsResponse> = {
  encode: (message) => encodeWith(message, writeMeasureLagsResponse, 0),
  decode: (bytes) => readMeasureLagsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeMeasureLagsResponse(writer: ProtoWriter, message: MeasureLagsResponse): void {
  for (let index = message.lags.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeMeasuredLag(writer, message.lags[index] as MeasuredLag);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readMeasureLagsResponse(reader: ProtoReader): MeasureLagsResponse {
  const lags: MeasuredLag[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        lags.push(readMeasuredLag(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { lags };
}

/** The message MeasuredLag. */
export interface MeasuredLag {
  /** Offsets from the next record to the end. -1: unknown. */
  readonly lag: number;
  /** The timestamp of the next record. -1: there is none. */
  readonly nextMs: number;
}

/** Encodes and decodes {@link MeasuredLag}. */
export const MeasuredLag: MessageCodec<MeasuredLag> = {
  encode: (message) => encodeWith(message, writeMeasuredLag, 0),
  decode: (bytes) => readMeasuredLag(new ProtoReader(bytes)),
};

export function writeMeasuredLag(writer: ProtoWriter, message: MeasuredLag): void {
  if (message.nextMs !== 0) {
    writer.int64(message.nextMs);
    writer.tag(16);
  }
  if (message.lag !== 0) {
    writer.int64(message.lag);
    writer.tag(8);
  }
}

export function readMeasuredLag(reader: ProtoReader): MeasuredLag {
  let lag: number = 0;
  let nextMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        lag = reader.int64();
        break;
      case 16:
        nextMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { lag, nextMs };
}

/** The methods of the service ottla.peer.v1.PeerCalls. */
export const peerCallsService: {
  /**
   * Carries the calls of one broker to another one. The server begins them in the order of the stream. It ends the call with
   * FAILED_PRECONDITION if the hello names another cluster or node, or if the broker has opened a later stream.
   */
  readonly carry: RpcMethod<CarryRequest, CarryResponse>;
} = {
  carry: {
    path: '/ottla.peer.v1.PeerCalls/Carry',
    kind: 'bidirectional',
    request: CarryRequest,
    response: CarryResponse,
  },
};

/** These methods are not served by themselves: `PeerCalls.Carry` carries them. */
export const peerTransactionsService: {
  /** From the leader of partitions to the coordinator of a transaction, before the first write of the transaction. */
  readonly enlistPartitions: RpcMethod<EnlistPartitionsRequest, EnlistPartitionsResponse>;
  /** From the coordinator of a transaction to the leader of partitions. The response is sent when the markers are committed. */
  readonly writeMarkers: RpcMethod<WriteMarkersRequest, WriteMarkersResponse>;
} = {
  enlistPartitions: {
    path: '/ottla.peer.v1.PeerTransactions/EnlistPartitions',
    kind: 'unary',
    request: EnlistPartitionsRequest,
    response: EnlistPartitionsResponse,
  },
  writeMarkers: {
    path: '/ottla.peer.v1.PeerTransactions/WriteMarkers',
    kind: 'unary',
    request: WriteMarkersRequest,
    response: WriteMarkersResponse,
  },
};

/** Carried by `PeerCalls.Carry` too. */
export const peerGroupsService: {
  /** From the coordinator of consumer groups to the leader of partitions, for the metrics. */
  readonly measureLags: RpcMethod<MeasureLagsRequest, MeasureLagsResponse>;
} = {
  measureLags: {
    path: '/ottla.peer.v1.PeerGroups/MeasureLags',
    kind: 'unary',
    request: MeasureLagsRequest,
    response: MeasureLagsResponse,
  },
};

/** Carried by `PeerCalls.Carry` too. */
export const peerClocksService: {
  /** Each broker compares its clock with those of some others. */
  readonly readClock: RpcMethod<ReadClockRequest, ReadClockResponse>;
} = {
  readClock: {
    path: '/ottla.peer.v1.PeerClocks/ReadClock',
    kind: 'unary',
    request: ReadClockRequest,
    response: ReadClockResponse,
  },
};

/** Carried by `PeerCalls.Carry` too. */
export const peerDisksService: {
  /** From a broker whose disk hangs to all other active brokers, periodically, and once more when the disk works again. */
  readonly compareDisks: RpcMethod<CompareDisksRequest, CompareDisksResponse>;
  /** From a damaged replica to its leader, before the replica gives up its files. */
  readonly syncLog: RpcMethod<SyncLogRequest, SyncLogResponse>;
} = {
  compareDisks: {
    path: '/ottla.peer.v1.PeerDisks/CompareDisks',
    kind: 'unary',
    request: CompareDisksRequest,
    response: CompareDisksResponse,
  },
  syncLog: {
    path: '/ottla.peer.v1.PeerDisks/SyncLog',
    kind: 'unary',
    request: SyncLogRequest,
    response: SyncLogResponse,
  },
};
