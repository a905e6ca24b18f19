/** Made by scripts/generate.ts from ottla/v1/groups.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, type ItemError } from './common.ts';

/** The message FindCoordinatorsRequest. */
export interface FindCoordinatorsRequest {
  readonly groupIds: readonly string[];
}

/** Encodes and decodes {@link FindCoordinatorsRequest}. */
export const FindCoordinatorsRequest: MessageCodec<FindCoordinatorsRequest> = {
  encode: (message) => encodeWith(message, writeFindCoordinatorsRequest, 0),
  decode: (bytes) => readFindCoordinatorsRequest(new ProtoReader(bytes)),
};

export function writeFindCoordinatorsRequest(writer: ProtoWriter, message: FindCoordinatorsRequest): void {
  for (let index = message.groupIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.groupIds[index] as string);
    writer.tag(10);
  }
}

export function readFindCoordinatorsRequest(reader: ProtoReader): FindCoordinatorsRequest {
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

/** The message FindCoordinatorsResponse. */
export interface FindCoordinatorsResponse {
  /** One result for each group of the request, in the same order. */
  readonly coordinators: readonly GroupCoordinator[];
}

/** Encodes and decodes {@link FindCoordinatorsResponse}. */
export const FindCoordinatorsResponse: MessageCodec<FindCoordinatorsResponse> = {
  encode: (message) => encodeWith(message, writeFindCoordinatorsResponse, 0),
  decode: (bytes) => readFindCoordinatorsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeFindCoordinatorsResponse(writer: ProtoWriter, message: FindCoordinatorsResponse): void {
  for (let index = message.coordinators.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeGroupCoordinator(writer, message.coordinators[index] as GroupCoordinator);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readFindCoordinatorsResponse(reader: ProtoReader): FindCoordinatorsResponse {
  const coordinators: GroupCoordinator[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        coordinators.push(readGroupCoordinator(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { coordinators };
}

/** The message GroupCoordinator. */
export interface GroupCoordinator {
  readonly groupId: string;
  readonly error?: ItemError | undefined;
  /** The id of the coordinator, or -1 if there is none now. */
  readonly nodeId: number;
  /** The partition of `__consumer_offsets` that the group belongs to, or -1 if it is unknown. */
  readonly partition: number;
}

/** Encodes and decodes {@link GroupCoordinator}. */
export const GroupCoordinator: MessageCodec<GroupCoordinator> = {
  encode: (message) => encodeWith(message, writeGroupCoordinator, 0),
  decode: (bytes) => readGroupCoordinator(new ProtoReader(bytes)),
};

export function writeGroupCoordinator(writer: ProtoWriter, message: GroupCoordinator): void {
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(32);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(24);
  }
  if (message.error !== undefined) {
    const mark2 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readGroupCoordinator(reader: ProtoReader): GroupCoordinator {
  let groupId: string = '';
  let error: ItemError | undefined;
  let nodeId: number = 0;
  let partition: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 24:
        nodeId = reader.int32();
        break;
      case 32:
        partition = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, error, nodeId, partition };
}

/** The message ListGroupsRequest. */
export interface ListGroupsRequest {
}

/** Encodes and decodes {@link ListGroupsRequest}. */
export const ListGroupsRequest: MessageCodec<ListGroupsRequest> = {
  encode: (message) => encodeWith(message, writeListGroupsRequest, 0),
  decode: (bytes) => readListGroupsRequest(new ProtoReader(bytes)),
};

export function writeListGroupsRequest(_writer: ProtoWriter, _message: ListGroupsRequest): void {
}

export function readListGroupsRequest(reader: ProtoReader): ListGroupsRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ListGroupsResponse. */
export interface ListGroupsResponse {
  readonly groups: readonly GroupListing[];
}

/** Encodes and decodes {@link ListGroupsResponse}. */
export const ListGroupsResponse: MessageCodec<ListGroupsResponse> = {
  encode: (message) => encodeWith(message, writeListGroupsResponse, 0),
  decode: (bytes) => readListGroupsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListGroupsResponse(writer: ProtoWriter, message: ListGroupsResponse): void {
  for (let index = message.groups.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeGroupListing(writer, message.groups[index] as GroupListing);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListGroupsResponse(reader: ProtoReader): ListGroupsResponse {
  const groups: GroupListing[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        groups.push(readGroupListing(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groups };
}

/** The message GroupListing. */
export interface GroupListing {
  readonly groupId: string;
  /**
   * `Empty`, `PreparingRebalance`, `CompletingRebalance`, `Stable` or `Dead`. With server-side assignment also
   * `Assigning` and `Reconciling`.
   */
  readonly state: string;
  /** `consumer` for ordinary consumers. Empty if the group has only committed offsets. */
  readonly protocolType: string;
}

/** Encodes and decodes {@link GroupListing}. */
export const GroupListing: MessageCodec<GroupListing> = {
  encode: (message) => encodeWith(message, writeGroupListing, 0),
  decode: (bytes) => readGroupListing(new ProtoReader(bytes)),
};

export function writeGroupListing(writer: ProtoWriter, message: GroupListing): void {
  if (message.protocolType !== '') {
    writer.string(message.protocolType);
    writer.tag(26);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readGroupListing(reader: ProtoReader): GroupListing {
  let groupId: string = '';
  let state: string = '';
  let protocolType: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18:
        state = reader.string();
        break;
      case 26:
        protocolType = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { groupId, state, protocolType };
}

/** The message DescribeGroupsRequest. */
export interface DescribeGroupsRequest {
  readonly groupIds: readonly string[];
}

/** Encodes and decodes {@link DescribeGroupsRequest}. */
export const DescribeGroupsRequest: MessageCodec<DescribeGroupsRequest> = {
  encode: (message) => encodeWith(message, writeDescribeGroupsRequest, 0),
  decode: (bytes) => readDescribeGroupsRequest(new ProtoReader(bytes)),
};

export function writeDescribeGroupsRequest(writer: ProtoWriter, message: DescribeGroupsRequest): void {
  for (let index = message.groupIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.groupIds[index] as string);
    writer.tag(10);
  }
}

export function readDescribeGroupsRequest(reader: ProtoReader): DescribeGroupsRequest {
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

/** The message DescribeGroupsResponse. */
export interface DescribeGroupsResponse {
  /** One result for each group of the request, in the same order. */
  readonly groups: readonly GroupDescription[];
}

/** Encodes and decodes {@link DescribeGroupsResponse}. */
export const DescribeGroupsResponse: MessageCodec<DescribeGroupsResponse> = {
  encode: (message) => encodeWith(message, writeDescribeGroupsResponse, 0),
  decode: (bytes) => readDescribeGroupsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeGroupsResponse(writer: ProtoWriter, message: DescribeGroupsResponse): void {
  for (let index = message.groups.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeGroupDescription(writer, message.groups[index] as GroupDescription);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDescribeGroupsResponse(reader: ProtoReader): DescribeGroupsResponse {
  const groups: GroupDescription[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        groups.push(readGroupDescription(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groups };
}

/** The message GroupDescription. */
export interface GroupDescription {
  readonly groupId: string;
  readonly error?: ItemError | undefined;
  /** As in GroupListing. */
  readonly state: string;
  /** As in GroupListing. */
  readonly protocolType: string;
  /** The assignor that the members have agreed on, or empty. */
  readonly protocol: string;
  readonly members: readonly GroupMember[];
  readonly offsets: readonly CommittedOffset[];
}

/** Encodes and decodes {@link GroupDescription}. */
export const GroupDescription: MessageCodec<GroupDescription> = {
  encode: (message) => encodeWith(message, writeGroupDescription, 0),
  decode: (bytes) => readGroupDescription(new ProtoReader(bytes)),
};

export function writeGroupDescription(writer: ProtoWriter, message: GroupDescription): void {
  for (let index = message.offsets.length - 1; index >= 0; index -= 1) {
    const mark7 = writer.written;
    writeCommittedOffset(writer, message.offsets[index] as CommittedOffset);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  for (let index = message.members.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeGroupMember(writer, message.members[index] as GroupMember);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.protocol !== '') {
    writer.string(message.protocol);
    writer.tag(42);
  }
  if (message.protocolType !== '') {
    writer.string(message.protocolType);
    writer.tag(34);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(26);
  }
  if (message.error !== undefined) {
    const mark2 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readGroupDescription(reader: ProtoReader): GroupDescription {
  let groupId: string = '';
  let error: ItemError | undefined;
  let state: string = '';
  let protocolType: string = '';
  let protocol: string = '';
  const members: GroupMember[] = [];
  const offsets: CommittedOffset[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 26:
        state = reader.string();
        break;
      case 34:
        protocolType = reader.string();
        break;
      case 42:
        protocol = reader.string();
        break;
      case 50: {
        const outer = reader.enter();
        reader.element();
        members.push(readGroupMember(reader));
        reader.leave(outer);
        break;
      }
      case 58: {
        const outer = reader.enter();
        reader.element();
        offsets.push(readCommittedOffset(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groupId, error, state, protocolType, protocol, members, offsets };
}

/** The message GroupMember. */
export interface GroupMember {
  readonly memberId: string;
  /** The `group.instance.id` of a static member. */
  readonly instanceId?: string | undefined;
  readonly clientId: string;
  readonly clientHost: string;
  /** The assigned partitions. Empty during a rebalance. */
  readonly partitions: readonly GroupPartition[];
}

/** Encodes and decodes {@link GroupMember}. */
export const GroupMember: MessageCodec<GroupMember> = {
  encode: (message) => encodeWith(message, writeGroupMember, 0),
  decode: (bytes) => readGroupMember(new ProtoReader(bytes)),
};

export function writeGroupMember(writer: ProtoWriter, message: GroupMember): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeGroupPartition(writer, message.partitions[index] as GroupPartition);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.clientHost !== '') {
    writer.string(message.clientHost);
    writer.tag(34);
  }
  if (message.clientId !== '') {
    writer.string(message.clientId);
    writer.tag(26);
  }
  if (message.instanceId !== undefined) {
    writer.string(message.instanceId);
    writer.tag(18);
  }
  if (message.memberId !== '') {
    writer.string(message.memberId);
    writer.tag(10);
  }
}

export function readGroupMember(reader: ProtoReader): GroupMember {
  let memberId: string = '';
  let instanceId: string | undefined;
  let clientId: string = '';
  let clientHost: string = '';
  const partitions: GroupPartition[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        memberId = reader.string();
        break;
      case 18:
        instanceId = reader.string();
        break;
      case 26:
        clientId = reader.string();
        break;
      case 34:
        clientHost = reader.string();
        break;
      case 42: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readGroupPartition(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { memberId, instanceId, clientId, clientHost, partitions };
}

/** The message GroupPartition. */
export interface GroupPartition {
  readonly topic: string;
  readonly partition: number;
}

/** Encodes and decodes {@link GroupPartition}. */
export const GroupPartition: MessageCodec<GroupPartition> = {
  encode: (message) => encodeWith(message, writeGroupPartition, 0),
  decode: (bytes) => readGroupPartition(new ProtoReader(bytes)),
};

export function writeGroupPartition(writer: ProtoWriter, message: GroupPartition): void {
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readGroupPartition(reader: ProtoReader): GroupPartition {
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

/** The message CommittedOffset. */
export interface CommittedOffset {
  readonly topic: string;
  readonly partition: number;
  /** The next offset to read. */
  readonly offset: number;
  /** The leader epoch of the last consumed record, or -1. */
  readonly leaderEpoch: number;
  /** Text that the client has stored with the offset. */
  readonly metadata: string;
}

/** Encodes and decodes {@link CommittedOffset}. */
export const CommittedOffset: MessageCodec<CommittedOffset> = {
  encode: (message) => encodeWith(message, writeCommittedOffset, 0),
  decode: (bytes) => readCommittedOffset(new ProtoReader(bytes)),
};

export function writeCommittedOffset(writer: ProtoWriter, message: CommittedOffset): void {
  if (message.metadata !== '') {
    writer.string(message.metadata);
    writer.tag(42);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(32);
  }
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

export function readCommittedOffset(reader: ProtoReader): CommittedOffset {
  let topic: string = '';
  let partition: number = 0;
  let offset: number = 0;
  let leaderEpoch: number = 0;
  let metadata: string = '';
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
      case 32:
        leaderEpoch = reader.int32();
        break;
      case 42:
        metadata = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, offset, leaderEpoch, metadata };
}

/** The message DeleteGroupsRequest. */
export interface DeleteGroupsRequest {
  readonly groupIds: readonly string[];
}

/** Encodes and decodes {@link DeleteGroupsRequest}. */
export const DeleteGroupsRequest: MessageCodec<DeleteGroupsRequest> = {
  encode: (message) => encodeWith(message, writeDeleteGroupsRequest, 0),
  decode: (bytes) => readDeleteGroupsRequest(new ProtoReader(bytes)),
};

export function writeDeleteGroupsRequest(writer: ProtoWriter, message: DeleteGroupsRequest): void {
  for (let index = message.groupIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.groupIds[index] as string);
    writer.tag(10);
  }
}

export function readDeleteGroupsRequest(reader: ProtoReader): DeleteGroupsRequest {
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

/** The message DeleteGroupsResponse. */
export interface DeleteGroupsResponse {
  /** One result for each group of the request, in the same order. */
  readonly groups: readonly DeleteGroupResult[];
}

/** Encodes and decodes {@link DeleteGroupsResponse}. */
export const DeleteGroupsResponse: MessageCodec<DeleteGroupsResponse> = {
  encode: (message) => encodeWith(message, writeDeleteGroupsResponse, 0),
  decode: (bytes) => readDeleteGroupsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDeleteGroupsResponse(writer: ProtoWriter, message: DeleteGroupsResponse): void {
  for (let index = message.groups.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeDeleteGroupResult(writer, message.groups[index] as DeleteGroupResult);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDeleteGroupsResponse(reader: ProtoReader): DeleteGroupsResponse {
  const groups: DeleteGroupResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        groups.push(readDeleteGroupResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groups };
}

/** The message DeleteGroupResult. */
export interface DeleteGroupResult {
  readonly groupId: string;
  readonly error?: ItemError | undefined;
}

/** Encodes and decodes {@link DeleteGroupResult}. */
export const DeleteGroupResult: MessageCodec<DeleteGroupResult> = {
  encode: (message) => encodeWith(message, writeDeleteGroupResult, 0),
  decode: (bytes) => readDeleteGroupResult(new ProtoReader(bytes)),
};

export function writeDeleteGroupResult(writer: ProtoWriter, message: DeleteGroupResult): void {
  if (message.error !== undefined) {
    const mark2 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readDeleteGroupResult(reader: ProtoReader): DeleteGroupResult {
  let groupId: string = '';
  let error: ItemError | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groupId, error };
}

/** The message SetGroupOffsetsRequest. */
export interface SetGroupOffsetsRequest {
  readonly groupId: string;
  readonly offsets: readonly CommittedOffset[];
}

/** Encodes and decodes {@link SetGroupOffsetsRequest}. */
export const SetGroupOffsetsRequest: MessageCodec<SetGroupOffsetsRequest> = {
  encode: (message) => encodeWith(message, writeSetGroupOffsetsRequest, 0),
  decode: (bytes) => readSetGroupOffsetsRequest(new ProtoReader(bytes)),
};

export function writeSetGroupOffsetsRequest(writer: ProtoWriter, message: SetGroupOffsetsRequest): void {
  for (let index = message.offsets.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeCommittedOffset(writer, message.offsets[index] as CommittedOffset);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readSetGroupOffsetsRequest(reader: ProtoReader): SetGroupOffsetsRequest {
  let groupId: string = '';
  const offsets: CommittedOffset[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        offsets.push(readCommittedOffset(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groupId, offsets };
}

/** The message SetGroupOffsetsResponse. */
export interface SetGroupOffsetsResponse {
  /** One result for each offset of the request, in the same order. */
  readonly offsets: readonly GroupOffsetResult[];
}

/** Encodes and decodes {@link SetGroupOffsetsResponse}. */
export const SetGroupOffsetsResponse: MessageCodec<SetGroupOffsetsResponse> = {
  encode: (message) => encodeWith(message, writeSetGroupOffsetsResponse, 0),
  decode: (bytes) => readSetGroupOffsetsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeSetGroupOffsetsResponse(writer: ProtoWriter, message: SetGroupOffsetsResponse): void {
  for (let index = message.offsets.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeGroupOffsetResult(writer, message.offsets[index] as GroupOffsetResult);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readSetGroupOffsetsResponse(reader: ProtoReader): SetGroupOffsetsResponse {
  const offsets: GroupOffsetResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        offsets.push(readGroupOffsetResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { offsets };
}

/** The message DeleteGroupOffsetsRequest. */
export interface DeleteGroupOffsetsRequest {
  readonly groupId: string;
  readonly partitions: readonly GroupPartition[];
}

/** Encodes and decodes {@link DeleteGroupOffsetsRequest}. */
export const DeleteGroupOffsetsRequest: MessageCodec<DeleteGroupOffsetsRequest> = {
  encode: (message) => encodeWith(message, writeDeleteGroupOffsetsRequest, 0),
  decode: (bytes) => readDeleteGroupOffsetsRequest(new ProtoReader(bytes)),
};

export function writeDeleteGroupOffsetsRequest(writer: ProtoWriter, message: DeleteGroupOffsetsRequest): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeGroupPartition(writer, message.partitions[index] as GroupPartition);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(10);
  }
}

export function readDeleteGroupOffsetsRequest(reader: ProtoReader): DeleteGroupOffsetsRequest {
  let groupId: string = '';
  const partitions: GroupPartition[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        groupId = reader.string();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readGroupPartition(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { groupId, partitions };
}

/** The message DeleteGroupOffsetsResponse. */
export interface DeleteGroupOffsetsResponse {
  /** One result for each partition of the request, in the same order. */
  readonly partitions: readonly GroupOffsetResult[];
}

/** Encodes and decodes {@link DeleteGroupOffsetsResponse}. */
export const DeleteGroupOffsetsResponse: MessageCodec<DeleteGroupOffsetsResponse> = {
  encode: (message) => encodeWith(message, writeDeleteGroupOffsetsResponse, 0),
  decode: (bytes) => readDeleteGroupOffsetsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDeleteGroupOffsetsResponse(writer: ProtoWriter, message: DeleteGroupOffsetsResponse): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeGroupOffsetResult(writer, message.partitions[index] as GroupOffsetResult);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDeleteGroupOffsetsResponse(reader: ProtoReader): DeleteGroupOffsetsResponse {
  const partitions: GroupOffsetResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readGroupOffsetResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The message GroupOffsetResult. */
export interface GroupOffsetResult {
  readonly topic: string;
  readonly partition: number;
  readonly error?: ItemError | undefined;
}

/** Encodes and decodes {@link GroupOffsetResult}. */
export const GroupOffsetResult: MessageCodec<GroupOffsetResult> = {
  encode: (message) => encodeWith(message, writeGroupOffsetResult, 0),
  decode: (bytes) => readGroupOffsetResult(new ProtoReader(bytes)),
};

export function writeGroupOffsetResult(writer: ProtoWriter, message: GroupOffsetResult): void {
  if (message.error !== undefined) {
    const mark3 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark3);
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

export function readGroupOffsetResult(reader: ProtoReader): GroupOffsetResult {
  let topic: string = '';
  let partition: number = 0;
  let error: ItemError | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 26: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, error };
}

/**
 * The coordinator of a group is the leader of one partition of the internal topic `__consumer_offsets`. Other nodes
 * respond to requests about the group with the error 16 NOT_COORDINATOR.
 */
export const groupsService: {
  /** The coordinators of groups. The first call creates the internal topic. */
  readonly findCoordinators: RpcMethod<FindCoordinatorsRequest, FindCoordinatorsResponse>;
  /** The groups that the responding node coordinates. */
  readonly listGroups: RpcMethod<ListGroupsRequest, ListGroupsResponse>;
  /** Groups with their members and committed offsets. */
  readonly describeGroups: RpcMethod<DescribeGroupsRequest, DescribeGroupsResponse>;
  /** Deletes groups without members, with their committed offsets. */
  readonly deleteGroups: RpcMethod<DeleteGroupsRequest, DeleteGroupsResponse>;
  /** Sets committed offsets of a group without members. A group that does not exist is created. */
  readonly setGroupOffsets: RpcMethod<SetGroupOffsetsRequest, SetGroupOffsetsResponse>;
  /** Deletes committed offsets of topics that no member of the group subscribes to. */
  readonly deleteGroupOffsets: RpcMethod<DeleteGroupOffsetsRequest, DeleteGroupOffsetsResponse>;
} = {
  findCoordinators: {
    path: '/ottla.v1.Groups/FindCoordinators',
    kind: 'unary',
    request: FindCoordinatorsRequest,
    response: FindCoordinatorsResponse,
  },
  listGroups: {
    path: '/ottla.v1.Groups/ListGroups',
    kind: 'unary',
    request: ListGroupsRequest,
    response: ListGroupsResponse,
  },
  describeGroups: {
    path: '/ottla.v1.Groups/DescribeGroups',
    kind: 'unary',
    request: DescribeGroupsRequest,
    response: DescribeGroupsResponse,
  },
  deleteGroups: {
    path: '/ottla.v1.Groups/DeleteGroups',
    kind: 'unary',
    request: DeleteGroupsRequest,
    response: DeleteGroupsResponse,
  },
  setGroupOffsets: {
    path: '/ottla.v1.Groups/SetGroupOffsets',
    kind: 'unary',
    request: SetGroupOffsetsRequest,
    response: SetGroupOffsetsResponse,
  },
  deleteGroupOffsets: {
    path: '/ottla.v1.Groups/DeleteGroupOffsets',
    kind: 'unary',
    request: DeleteGroupOffsetsRequest,
    response: DeleteGroupOffsetsResponse,
  },
};
