/** Made by scripts/generate.ts from ottla/v1/quorum.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, type ItemError } from './common.ts';

const noBytes = new Uint8Array(0);

/** The role of a node in the quorum. */
export const QuorumRole = {
  unspecified: 0,
  leader: 1,
  follower: 2,
  /** It requests votes. */
  candidate: 3,
  /** It requests pre-votes. */
  preCandidate: 4,
  /** It receives the metadata, but does not vote. */
  learner: 5,
  /** It is not a member, or not yet. */
  outsider: 6,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type QuorumRole = (typeof QuorumRole)[keyof typeof QuorumRole];

function knownQuorumRole(value: number): QuorumRole {
  return value >= 0 && value <= 6 ? (value as QuorumRole) : QuorumRole.unrecognized;
}

/** The enumeration QuorumMemberRole. */
export const QuorumMemberRole = {
  unspecified: 0,
  voter: 1,
  /** It votes until the current membership change is complete. */
  outgoing: 2,
  /** It receives the metadata, but does not vote. */
  learner: 3,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type QuorumMemberRole = (typeof QuorumMemberRole)[keyof typeof QuorumMemberRole];

function knownQuorumMemberRole(value: number): QuorumMemberRole {
  return value >= 0 && value <= 3 ? (value as QuorumMemberRole) : QuorumMemberRole.unrecognized;
}

/** The message DescribeQuorumRequest. */
export interface DescribeQuorumRequest {
}

/** Encodes and decodes {@link DescribeQuorumRequest}. */
export const DescribeQuorumRequest: MessageCodec<DescribeQuorumRequest> = {
  encode: (message) => encodeWith(message, writeDescribeQuorumRequest, 0),
  decode: (bytes) => readDescribeQuorumRequest(new ProtoReader(bytes)),
};

export function writeDescribeQuorumRequest(_writer: ProtoWriter, _message: DescribeQuorumRequest): void {
}

export function readDescribeQuorumRequest(reader: ProtoReader): DescribeQuorumRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeQuorumResponse. */
export interface DescribeQuorumResponse {
  /** The state of the responding node. */
  readonly asked?: QuorumNode | undefined;
  /** Absent if no leader responded; `error` has the reason. */
  readonly quorum?: QuorumView | undefined;
  readonly error?: ItemError | undefined;
  /** From the metadata of the responding node. Sorted by id. */
  readonly brokers: readonly BrokerHealth[];
}

/** Encodes and decodes {@link DescribeQuorumResponse}. */
export const DescribeQuorumResponse: MessageCodec<DescribeQuorumResponse> = {
  encode: (message) => encodeWith(message, writeDescribeQuorumResponse, 0),
  decode: (bytes) => readDescribeQuorumResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeQuorumResponse(writer: ProtoWriter, message: DescribeQuorumResponse): void {
  for (let index = message.brokers.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeBrokerHealth(writer, message.brokers[index] as BrokerHealth);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.error !== undefined) {
    const mark3 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.quorum !== undefined) {
    const mark2 = writer.written;
    writeQuorumView(writer, message.quorum);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.asked !== undefined) {
    const mark1 = writer.written;
    writeQuorumNode(writer, message.asked);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDescribeQuorumResponse(reader: ProtoReader): DescribeQuorumResponse {
  let asked: QuorumNode | undefined;
  let quorum: QuorumView | undefined;
  let error: ItemError | undefined;
  const brokers: BrokerHealth[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        asked = readQuorumNode(reader);
        reader.leave(outer);
        break;
      }
      case 18: {
        const outer = reader.enter();
        quorum = readQuorumView(reader);
        reader.leave(outer);
        break;
      }
      case 26: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        reader.element();
        brokers.push(readBrokerHealth(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { asked, quorum, error, brokers };
}

/** Positions are indexes in the metadata log, inclusive. 0: none. */
export interface QuorumNode {
  readonly nodeId: number;
  readonly role: QuorumRole;
  readonly term: number;
  /** -1: unknown. */
  readonly leaderId: number;
  /** The commit index. */
  readonly committedPosition: number;
  /** The last entry that the node has applied. */
  readonly appliedPosition: number;
  readonly lastPosition: number;
  /** The first entry in the log. Earlier entries are only in the snapshot. */
  readonly firstPosition: number;
  readonly snapshotPosition: number;
}

/** Encodes and decodes {@link QuorumNode}. */
export const QuorumNode: MessageCodec<QuorumNode> = {
  encode: (message) => encodeWith(message, writeQuorumNode, 0),
  decode: (bytes) => readQuorumNode(new ProtoReader(bytes)),
};

export function writeQuorumNode(writer: ProtoWriter, message: QuorumNode): void {
  if (message.snapshotPosition !== 0) {
    writer.int64(message.snapshotPosition);
    writer.tag(72);
  }
  if (message.firstPosition !== 0) {
    writer.int64(message.firstPosition);
    writer.tag(64);
  }
  if (message.lastPosition !== 0) {
    writer.int64(message.lastPosition);
    writer.tag(56);
  }
  if (message.appliedPosition !== 0) {
    writer.int64(message.appliedPosition);
    writer.tag(48);
  }
  if (message.committedPosition !== 0) {
    writer.int64(message.committedPosition);
    writer.tag(40);
  }
  if (message.leaderId !== 0) {
    writer.int32(message.leaderId);
    writer.tag(32);
  }
  if (message.term !== 0) {
    writer.int64(message.term);
    writer.tag(24);
  }
  if (message.role !== 0) {
    writer.int32(message.role);
    writer.tag(16);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(8);
  }
}

export function readQuorumNode(reader: ProtoReader): QuorumNode {
  let nodeId: number = 0;
  let role: QuorumRole = 0;
  let term: number = 0;
  let leaderId: number = 0;
  let committedPosition: number = 0;
  let appliedPosition: number = 0;
  let lastPosition: number = 0;
  let firstPosition: number = 0;
  let snapshotPosition: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int32();
        break;
      case 16:
        role = knownQuorumRole(reader.int32());
        break;
      case 24:
        term = reader.int64();
        break;
      case 32:
        leaderId = reader.int32();
        break;
      case 40:
        committedPosition = reader.int64();
        break;
      case 48:
        appliedPosition = reader.int64();
        break;
      case 56:
        lastPosition = reader.int64();
        break;
      case 64:
        firstPosition = reader.int64();
        break;
      case 72:
        snapshotPosition = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, role, term, leaderId, committedPosition, appliedPosition, lastPosition, firstPosition, snapshotPosition };
}

/** The quorum from the view of its leader. */
export interface QuorumView {
  /** -1: there is no leader. */
  readonly leaderId: number;
  readonly term: number;
  readonly committedPosition: number;
  /** A membership change is in progress. */
  readonly changing: boolean;
  /** Sorted by id. */
  readonly members: readonly QuorumMember[];
}

/** Encodes and decodes {@link QuorumView}. */
export const QuorumView: MessageCodec<QuorumView> = {
  encode: (message) => encodeWith(message, writeQuorumView, 0),
  decode: (bytes) => readQuorumView(new ProtoReader(bytes)),
};

export function writeQuorumView(writer: ProtoWriter, message: QuorumView): void {
  for (let index = message.members.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeQuorumMember(writer, message.members[index] as QuorumMember);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.changing) {
    writer.bool(message.changing);
    writer.tag(32);
  }
  if (message.committedPosition !== 0) {
    writer.int64(message.committedPosition);
    writer.tag(24);
  }
  if (message.term !== 0) {
    writer.int64(message.term);
    writer.tag(16);
  }
  if (message.leaderId !== 0) {
    writer.int32(message.leaderId);
    writer.tag(8);
  }
}

export function readQuorumView(reader: ProtoReader): QuorumView {
  let leaderId: number = 0;
  let term: number = 0;
  let committedPosition: number = 0;
  let changing: boolean = false;
  const members: QuorumMember[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        leaderId = reader.int32();
        break;
      case 16:
        term = reader.int64();
        break;
      case 24:
        committedPosition = reader.int64();
        break;
      case 32:
        changing = reader.bool();
        break;
      case 42: {
        const outer = reader.enter();
        reader.element();
        members.push(readQuorumMember(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { leaderId, term, committedPosition, changing, members };
}

/** The message QuorumMember. */
export interface QuorumMember {
  readonly id: number;
  /** The address of its peer port for the other nodes, `host:port`. Empty: unknown. */
  readonly address: string;
  readonly role: QuorumMemberRole;
  /** The last entry that it has confirmed as durable. Absent: unknown. */
  readonly lastPosition?: number | undefined;
  /** Milliseconds since its last message to the leader. Absent: unknown. */
  readonly silentMs?: number | undefined;
}

/** Encodes and decodes {@link QuorumMember}. */
export const QuorumMember: MessageCodec<QuorumMember> = {
  encode: (message) => encodeWith(message, writeQuorumMember, 0),
  decode: (bytes) => readQuorumMember(new ProtoReader(bytes)),
};

export function writeQuorumMember(writer: ProtoWriter, message: QuorumMember): void {
  if (message.silentMs !== undefined) {
    writer.int64(message.silentMs);
    writer.tag(40);
  }
  if (message.lastPosition !== undefined) {
    writer.int64(message.lastPosition);
    writer.tag(32);
  }
  if (message.role !== 0) {
    writer.int32(message.role);
    writer.tag(24);
  }
  if (message.address !== '') {
    writer.string(message.address);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readQuorumMember(reader: ProtoReader): QuorumMember {
  let id: number = 0;
  let address: string = '';
  let role: QuorumMemberRole = 0;
  let lastPosition: number | undefined;
  let silentMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 18:
        address = reader.string();
        break;
      case 24:
        role = knownQuorumMemberRole(reader.int32());
        break;
      case 32:
        lastPosition = reader.int64();
        break;
      case 40:
        silentMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, address, role, lastPosition, silentMs };
}

/** A broker's registration. */
export interface BrokerHealth {
  readonly id: number;
  /** The broker epoch, which increases with each registration of the broker. */
  readonly epoch: number;
  /** Out of service: it leads no partition and gets no new ones. */
  readonly fenced: boolean;
  readonly shuttingDown: boolean;
  readonly rack: string;
  /** The first node of its host. Missing if that is this broker. */
  readonly hostId?: number | undefined;
}

/** Encodes and decodes {@link BrokerHealth}. */
export const BrokerHealth: MessageCodec<BrokerHealth> = {
  encode: (message) => encodeWith(message, writeBrokerHealth, 0),
  decode: (bytes) => readBrokerHealth(new ProtoReader(bytes)),
};

export function writeBrokerHealth(writer: ProtoWriter, message: BrokerHealth): void {
  if (message.hostId !== undefined) {
    writer.int32(message.hostId);
    writer.tag(48);
  }
  if (message.rack !== '') {
    writer.string(message.rack);
    writer.tag(42);
  }
  if (message.shuttingDown) {
    writer.bool(message.shuttingDown);
    writer.tag(32);
  }
  if (message.fenced) {
    writer.bool(message.fenced);
    writer.tag(24);
  }
  if (message.epoch !== 0) {
    writer.int64(message.epoch);
    writer.tag(16);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readBrokerHealth(reader: ProtoReader): BrokerHealth {
  let id: number = 0;
  let epoch: number = 0;
  let fenced: boolean = false;
  let shuttingDown: boolean = false;
  let rack: string = '';
  let hostId: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 16:
        epoch = reader.int64();
        break;
      case 24:
        fenced = reader.bool();
        break;
      case 32:
        shuttingDown = reader.bool();
        break;
      case 42:
        rack = reader.string();
        break;
      case 48:
        hostId = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, epoch, fenced, shuttingDown, rack, hostId };
}

/** The message ChangeMembersRequest. */
export interface ChangeMembersRequest {
  /** Nodes to add as voters. For a node that is a voter already, only the address is changed. */
  readonly add: readonly NewQuorumMember[];
  /** Nodes to remove. */
  readonly remove: readonly number[];
}

/** Encodes and decodes {@link ChangeMembersRequest}. */
export const ChangeMembersRequest: MessageCodec<ChangeMembersRequest> = {
  encode: (message) => encodeWith(message, writeChangeMembersRequest, 0),
  decode: (bytes) => readChangeMembersRequest(new ProtoReader(bytes)),
};

export function writeChangeMembersRequest(writer: ProtoWriter, message: ChangeMembersRequest): void {
  if (message.remove.length > 0) {
    const mark2 = writer.written;
    for (let index = message.remove.length - 1; index >= 0; index -= 1)
      writer.int32(message.remove[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  for (let index = message.add.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeNewQuorumMember(writer, message.add[index] as NewQuorumMember);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readChangeMembersRequest(reader: ProtoReader): ChangeMembersRequest {
  const add: NewQuorumMember[] = [];
  const remove: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        add.push(readNewQuorumMember(reader));
        reader.leave(outer);
        break;
      }
      case 16:
        reader.element();
        remove.push(reader.int32());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          remove.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { add, remove };
}

/** The message NewQuorumMember. */
export interface NewQuorumMember {
  readonly id: number;
  /** The address of its peer port for the other nodes, `host:port`, with an IPv6 address in brackets. */
  readonly address: string;
}

/** Encodes and decodes {@link NewQuorumMember}. */
export const NewQuorumMember: MessageCodec<NewQuorumMember> = {
  encode: (message) => encodeWith(message, writeNewQuorumMember, 0),
  decode: (bytes) => readNewQuorumMember(new ProtoReader(bytes)),
};

export function writeNewQuorumMember(writer: ProtoWriter, message: NewQuorumMember): void {
  if (message.address !== '') {
    writer.string(message.address);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readNewQuorumMember(reader: ProtoReader): NewQuorumMember {
  let id: number = 0;
  let address: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 18:
        address = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, address };
}

/** The message ChangeMembersResponse. */
export interface ChangeMembersResponse {
}

/** Encodes and decodes {@link ChangeMembersResponse}. */
export const ChangeMembersResponse: MessageCodec<ChangeMembersResponse> = {
  encode: (message) => encodeWith(message, writeChangeMembersResponse, 0),
  decode: (bytes) => readChangeMembersResponse(ProtoReader.ofResponse(bytes)),
};

export function writeChangeMembersResponse(_writer: ProtoWriter, _message: ChangeMembersResponse): void {
}

export function readChangeMembersResponse(reader: ProtoReader): ChangeMembersResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message TransferLeaderRequest. */
export interface TransferLeaderRequest {
  /** The id of a voter. */
  readonly to: number;
}

/** Encodes and decodes {@link TransferLeaderRequest}. */
export const TransferLeaderRequest: MessageCodec<TransferLeaderRequest> = {
  encode: (message) => encodeWith(message, writeTransferLeaderRequest, 0),
  decode: (bytes) => readTransferLeaderRequest(new ProtoReader(bytes)),
};

export function writeTransferLeaderRequest(writer: ProtoWriter, message: TransferLeaderRequest): void {
  if (message.to !== 0) {
    writer.int32(message.to);
    writer.tag(8);
  }
}

export function readTransferLeaderRequest(reader: ProtoReader): TransferLeaderRequest {
  let to: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        to = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { to };
}

/** The message TransferLeaderResponse. */
export interface TransferLeaderResponse {
}

/** Encodes and decodes {@link TransferLeaderResponse}. */
export const TransferLeaderResponse: MessageCodec<TransferLeaderResponse> = {
  encode: (message) => encodeWith(message, writeTransferLeaderResponse, 0),
  decode: (bytes) => readTransferLeaderResponse(ProtoReader.ofResponse(bytes)),
};

export function writeTransferLeaderResponse(_writer: ProtoWriter, _message: TransferLeaderResponse): void {
}

export function readTransferLeaderResponse(reader: ProtoReader): TransferLeaderResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message TakeSnapshotRequest. */
export interface TakeSnapshotRequest {
}

/** Encodes and decodes {@link TakeSnapshotRequest}. */
export const TakeSnapshotRequest: MessageCodec<TakeSnapshotRequest> = {
  encode: (message) => encodeWith(message, writeTakeSnapshotRequest, 0),
  decode: (bytes) => readTakeSnapshotRequest(new ProtoReader(bytes)),
};

export function writeTakeSnapshotRequest(_writer: ProtoWriter, _message: TakeSnapshotRequest): void {
}

export function readTakeSnapshotRequest(reader: ProtoReader): TakeSnapshotRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message TakeSnapshotResponse. */
export interface TakeSnapshotResponse {
  /** The responding node. */
  readonly nodeId: number;
  /** The last position in its latest snapshot. */
  readonly position: number;
}

/** Encodes and decodes {@link TakeSnapshotResponse}. */
export const TakeSnapshotResponse: MessageCodec<TakeSnapshotResponse> = {
  encode: (message) => encodeWith(message, writeTakeSnapshotResponse, 0),
  decode: (bytes) => readTakeSnapshotResponse(ProtoReader.ofResponse(bytes)),
};

export function writeTakeSnapshotResponse(writer: ProtoWriter, message: TakeSnapshotResponse): void {
  if (message.position !== 0) {
    writer.int64(message.position);
    writer.tag(16);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(8);
  }
}

export function readTakeSnapshotResponse(reader: ProtoReader): TakeSnapshotResponse {
  let nodeId: number = 0;
  let position: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int32();
        break;
      case 16:
        position = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, position };
}

/** The message SaveSnapshotRequest. */
export interface SaveSnapshotRequest {
}

/** Encodes and decodes {@link SaveSnapshotRequest}. */
export const SaveSnapshotRequest: MessageCodec<SaveSnapshotRequest> = {
  encode: (message) => encodeWith(message, writeSaveSnapshotRequest, 0),
  decode: (bytes) => readSaveSnapshotRequest(new ProtoReader(bytes)),
};

export function writeSaveSnapshotRequest(_writer: ProtoWriter, _message: SaveSnapshotRequest): void {
}

export function readSaveSnapshotRequest(reader: ProtoReader): SaveSnapshotRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** A part of the snapshot. */
export interface SaveSnapshotResponse {
  readonly clusterId: string;
  /** The last position in the snapshot. */
  readonly position: number;
  /** Metadata records in their stored format. Each part can be decoded by itself. */
  readonly records: Uint8Array;
  readonly recordCount: number;
  /** This is the last part. If the stream ends without it, the snapshot is incomplete. */
  readonly last: boolean;
}

/** Encodes and decodes {@link SaveSnapshotResponse}. */
export const SaveSnapshotResponse: MessageCodec<SaveSnapshotResponse> = {
  encode: (message) => encodeWith(message, writeSaveSnapshotResponse, hintSaveSnapshotResponse(message)),
  encodeInParts: (message) => partsWith(message, writeSaveSnapshotResponse),
  decode: (bytes) => readSaveSnapshotResponse(ProtoReader.ofResponse(bytes)),
};

export function writeSaveSnapshotResponse(writer: ProtoWriter, message: SaveSnapshotResponse): void {
  if (message.last) {
    writer.bool(message.last);
    writer.tag(40);
  }
  if (message.recordCount !== 0) {
    writer.int32(message.recordCount);
    writer.tag(32);
  }
  if (message.records.length > 0) {
    writer.bytes(message.records);
    writer.tag(26);
  }
  if (message.position !== 0) {
    writer.int64(message.position);
    writer.tag(16);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function hintSaveSnapshotResponse(message: SaveSnapshotResponse): number {
  let bytes = 64;
  bytes += message.records.length + 8;
  return bytes;
}

export function readSaveSnapshotResponse(reader: ProtoReader): SaveSnapshotResponse {
  let clusterId: string = '';
  let position: number = 0;
  let records: Uint8Array = noBytes;
  let recordCount: number = 0;
  let last: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 16:
        position = reader.int64();
        break;
      case 26:
        records = reader.bytes();
        break;
      case 32:
        recordCount = reader.int32();
        break;
      case 40:
        last = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, position, records, recordCount, last };
}

/** The message UnregisterBrokerRequest. */
export interface UnregisterBrokerRequest {
  readonly id: number;
}

/** Encodes and decodes {@link UnregisterBrokerRequest}. */
export const UnregisterBrokerRequest: MessageCodec<UnregisterBrokerRequest> = {
  encode: (message) => encodeWith(message, writeUnregisterBrokerRequest, 0),
  decode: (bytes) => readUnregisterBrokerRequest(new ProtoReader(bytes)),
};

export function writeUnregisterBrokerRequest(writer: ProtoWriter, message: UnregisterBrokerRequest): void {
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readUnregisterBrokerRequest(reader: ProtoReader): UnregisterBrokerRequest {
  let id: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id };
}

/** The message UnregisterBrokerResponse. */
export interface UnregisterBrokerResponse {
}

/** Encodes and decodes {@link UnregisterBrokerResponse}. */
export const UnregisterBrokerResponse: MessageCodec<UnregisterBrokerResponse> = {
  encode: (message) => encodeWith(message, writeUnregisterBrokerResponse, 0),
  decode: (bytes) => readUnregisterBrokerResponse(ProtoReader.ofResponse(bytes)),
};

export function writeUnregisterBrokerResponse(_writer: ProtoWriter, _message: UnregisterBrokerResponse): void {
}

export function readUnregisterBrokerResponse(reader: ProtoReader): UnregisterBrokerResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message RaiseFeatureLevelsRequest. */
export interface RaiseFeatureLevelsRequest {
  /** Only return the levels. */
  readonly validateOnly: boolean;
}

/** Encodes and decodes {@link RaiseFeatureLevelsRequest}. */
export const RaiseFeatureLevelsRequest: MessageCodec<RaiseFeatureLevelsRequest> = {
  encode: (message) => encodeWith(message, writeRaiseFeatureLevelsRequest, 0),
  decode: (bytes) => readRaiseFeatureLevelsRequest(new ProtoReader(bytes)),
};

export function writeRaiseFeatureLevelsRequest(writer: ProtoWriter, message: RaiseFeatureLevelsRequest): void {
  if (message.validateOnly) {
    writer.bool(message.validateOnly);
    writer.tag(8);
  }
}

export function readRaiseFeatureLevelsRequest(reader: ProtoReader): RaiseFeatureLevelsRequest {
  let validateOnly: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        validateOnly = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { validateOnly };
}

/** The message RaiseFeatureLevelsResponse. */
export interface RaiseFeatureLevelsResponse {
  readonly features: readonly FeatureLevel[];
}

/** Encodes and decodes {@link RaiseFeatureLevelsResponse}. */
export const RaiseFeatureLevelsResponse: MessageCodec<RaiseFeatureLevelsResponse> = {
  encode: (message) => encodeWith(message, writeRaiseFeatureLevelsResponse, 0),
  decode: (bytes) => readRaiseFeatureLevelsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRaiseFeatureLevelsResponse(writer: ProtoWriter, message: RaiseFeatureLevelsResponse): void {
  for (let index = message.features.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeFeatureLevel(writer, message.features[index] as FeatureLevel);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readRaiseFeatureLevelsResponse(reader: ProtoReader): RaiseFeatureLevelsResponse {
  const features: FeatureLevel[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        features.push(readFeatureLevel(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { features };
}

/** The message FeatureLevel. */
export interface FeatureLevel {
  /** For example `metadata.version`. */
  readonly name: string;
  /** The level before the call. */
  readonly level: number;
  /** The highest level that all nodes support. Unless `validate_only` is set, it is the new level. */
  readonly highest: number;
  /**
   * The nodes whose version does not have the highest level of the responding node, and nodes with only the role `metadata` that do not
   * respond. Sorted.
   */
  readonly olderBrokerIds: readonly number[];
  /** What the levels above `level` up to `highest` enable, in words for people. */
  readonly enables: readonly string[];
}

/** Encodes and decodes {@link FeatureLevel}. */
export const FeatureLevel: MessageCodec<FeatureLevel> = {
  encode: (message) => encodeWith(message, writeFeatureLevel, 0),
  decode: (bytes) => readFeatureLevel(new ProtoReader(bytes)),
};

export function writeFeatureLevel(writer: ProtoWriter, message: FeatureLevel): void {
  for (let index = message.enables.length - 1; index >= 0; index -= 1) {
    writer.string(message.enables[index] as string);
    writer.tag(42);
  }
  if (message.olderBrokerIds.length > 0) {
    const mark4 = writer.written;
    for (let index = message.olderBrokerIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.olderBrokerIds[index] as number);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.highest !== 0) {
    writer.int32(message.highest);
    writer.tag(24);
  }
  if (message.level !== 0) {
    writer.int32(message.level);
    writer.tag(16);
  }
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(10);
  }
}

export function readFeatureLevel(reader: ProtoReader): FeatureLevel {
  let name: string = '';
  let level: number = 0;
  let highest: number = 0;
  const olderBrokerIds: number[] = [];
  const enables: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        name = reader.string();
        break;
      case 16:
        level = reader.int32();
        break;
      case 24:
        highest = reader.int32();
        break;
      case 32:
        reader.element();
        olderBrokerIds.push(reader.int32());
        break;
      case 34: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          olderBrokerIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 42:
        reader.element();
        enables.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { name, level, highest, olderBrokerIds, enables };
}

/** The methods of the service ottla.v1.Quorum. */
export const quorumService: {
  /** The state of the responding node, the quorum from the view of its leader, and the brokers. Works without a leader too. */
  readonly describeQuorum: RpcMethod<DescribeQuorumRequest, DescribeQuorumResponse>;
  /**
   * Adds and removes members. The response is sent when the change is complete. New members first receive the metadata as learners. Then
   * they become voters, in the same step in which the others are removed. The leader probes new members before it writes anything, and
   * removes them again if they make no progress. During a change, a call for one of its new members takes the change over, and any other call
   * is refused. The call may fail with REQUEST_TIMED_OUT while new members are still catching up. Completed steps then remain in effect, and
   * the same call continues from there. The message of any other error describes the state of the change.
   */
  readonly changeMembers: RpcMethod<ChangeMembersRequest, ChangeMembersResponse>;
  /** Transfers the leadership of the metadata to a voter. The response is sent when that node is the leader. */
  readonly transferLeader: RpcMethod<TransferLeaderRequest, TransferLeaderResponse>;
  /** Writes a snapshot of the metadata on the responding node now, and compacts the log before it. */
  readonly takeSnapshot: RpcMethod<TakeSnapshotRequest, TakeSnapshotResponse>;
  /**
   * The current metadata of the running cluster: topics, settings, quotas, ACLs, credentials and keys, without the records of topics. The
   * caller must be authorized to alter the cluster.
   */
  readonly saveSnapshot: RpcMethod<SaveSnapshotRequest, SaveSnapshotResponse>;
  /** Removes the registration of a broker that is permanently out of service. Refused if the broker is in service. */
  readonly unregisterBroker: RpcMethod<UnregisterBrokerRequest, UnregisterBrokerResponse>;
  /**
   * After an upgrade of all nodes: raises the feature levels to the highest ones that all registered brokers support. Nodes of versions
   * without these levels are refused from then on. A level cannot be lowered.
   */
  readonly raiseFeatureLevels: RpcMethod<RaiseFeatureLevelsRequest, RaiseFeatureLevelsResponse>;
} = {
  describeQuorum: {
    path: '/ottla.v1.Quorum/DescribeQuorum',
    kind: 'unary',
    request: DescribeQuorumRequest,
    response: DescribeQuorumResponse,
  },
  changeMembers: {
    path: '/ottla.v1.Quorum/ChangeMembers',
    kind: 'unary',
    request: ChangeMembersRequest,
    response: ChangeMembersResponse,
  },
  transferLeader: {
    path: '/ottla.v1.Quorum/TransferLeader',
    kind: 'unary',
    request: TransferLeaderRequest,
    response: TransferLeaderResponse,
  },
  takeSnapshot: {
    path: '/ottla.v1.Quorum/TakeSnapshot',
    kind: 'unary',
    request: TakeSnapshotRequest,
    response: TakeSnapshotResponse,
  },
  saveSnapshot: {
    path: '/ottla.v1.Quorum/SaveSnapshot',
    kind: 'serverStream',
    request: SaveSnapshotRequest,
    response: SaveSnapshotResponse,
  },
  unregisterBroker: {
    path: '/ottla.v1.Quorum/UnregisterBroker',
    kind: 'unary',
    request: UnregisterBrokerRequest,
    response: UnregisterBrokerResponse,
  },
  raiseFeatureLevels: {
    path: '/ottla.v1.Quorum/RaiseFeatureLevels',
    kind: 'unary',
    request: RaiseFeatureLevelsRequest,
    response: RaiseFeatureLevelsResponse,
  },
};
