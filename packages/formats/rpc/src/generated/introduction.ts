/** Made by scripts/generate.ts from ottla/peer/v1/introduction.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The enumeration PeerStanding. */
export const PeerStanding = {
  unspecified: 0,
  /** Its log is not open yet, or it waits for other initial voters. */
  starting: 1,
  /** It is a cluster of its own, which no other node can join. */
  alone: 2,
  /** It was never a member of a quorum, and waits until it is added to one. */
  waiting: 3,
  /** It is in the latest membership in its log. */
  member: 4,
  /** It is not in the latest membership in its log. */
  left: 5,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type PeerStanding = (typeof PeerStanding)[keyof typeof PeerStanding];

function knownPeerStanding(value: number): PeerStanding {
  return value >= 0 && value <= 5 ? (value as PeerStanding) : PeerStanding.unrecognized;
}

/** The message CompareMetadataRequest. */
export interface CompareMetadataRequest {
  readonly clusterId: string;
  /** The first entry that the requested checksum does not cover. */
  readonly position: number;
}

/** Encodes and decodes {@link CompareMetadataRequest}. */
export const CompareMetadataRequest: MessageCodec<CompareMetadataRequest> = {
  encode: (message) => encodeWith(message, writeCompareMetadataRequest, 0),
  decode: (bytes) => readCompareMetadataRequest(new ProtoReader(bytes)),
};

export function writeCompareMetadataRequest(writer: ProtoWriter, message: CompareMetadataRequest): void {
  if (message.position !== 0) {
    writer.int64(message.position);
    writer.tag(16);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readCompareMetadataRequest(reader: ProtoReader): CompareMetadataRequest {
  let clusterId: string = '';
  let position: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 16:
        position = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, position };
}

/** The message CompareMetadataResponse. */
export interface CompareMetadataResponse {
  /** Missing if the node has not reached the requested position, or is far beyond it. */
  readonly requestedChecksum?: number | undefined;
  /** The position of the node, and its checksum there. */
  readonly position: number;
  readonly checksum: number;
  /** The term of the node if it is the leader, otherwise 0. */
  readonly ledTerm: number;
  /** The last entry of its log. */
  readonly lastIndex: number;
  /** Why the node does not serve, as part of a sentence. Empty unless its metadata differs from that of the cluster. */
  readonly difference: string;
  /** The term of the node if it has committed entries that the leader of this term lacks, otherwise 0. */
  readonly forkedTerm: number;
  /** The node has caught up with a leader since its start, so it lacks nothing that it once confirmed, even if its disk is an older copy. */
  readonly hasCaughtUp: boolean;
}

/** Encodes and decodes {@link CompareMetadataResponse}. */
export const CompareMetadataResponse: MessageCodec<CompareMetadataResponse> = {
  encode: (message) => encodeWith(message, writeCompareMetadataResponse, 0),
  decode: (bytes) => readCompareMetadataResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCompareMetadataResponse(writer: ProtoWriter, message: CompareMetadataResponse): void {
  if (message.hasCaughtUp) {
    writer.bool(message.hasCaughtUp);
    writer.tag(64);
  }
  if (message.forkedTerm !== 0) {
    writer.int64(message.forkedTerm);
    writer.tag(56);
  }
  if (message.difference !== '') {
    writer.string(message.difference);
    writer.tag(50);
  }
  if (message.lastIndex !== 0) {
    writer.int64(message.lastIndex);
    writer.tag(40);
  }
  if (message.ledTerm !== 0) {
    writer.int64(message.ledTerm);
    writer.tag(32);
  }
  if (message.checksum !== 0) {
    writer.int64(message.checksum);
    writer.tag(24);
  }
  if (message.position !== 0) {
    writer.int64(message.position);
    writer.tag(16);
  }
  if (message.requestedChecksum !== undefined) {
    writer.int64(message.requestedChecksum);
    writer.tag(8);
  }
}

export function readCompareMetadataResponse(reader: ProtoReader): CompareMetadataResponse {
  let requestedChecksum: number | undefined;
  let position: number = 0;
  let checksum: number = 0;
  let ledTerm: number = 0;
  let lastIndex: number = 0;
  let difference: string = '';
  let forkedTerm: number = 0;
  let hasCaughtUp: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        requestedChecksum = reader.int64();
        break;
      case 16:
        position = reader.int64();
        break;
      case 24:
        checksum = reader.int64();
        break;
      case 32:
        ledTerm = reader.int64();
        break;
      case 40:
        lastIndex = reader.int64();
        break;
      case 50:
        difference = reader.string();
        break;
      case 56:
        forkedTerm = reader.int64();
        break;
      case 64:
        hasCaughtUp = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { requestedChecksum, position, checksum, ledTerm, lastIndex, difference, forkedTerm, hasCaughtUp };
}

/** The message ProbeBackRequest. */
export interface ProbeBackRequest {
  readonly clusterId: string;
  /** The caller. */
  readonly nodeId: number;
}

/** Encodes and decodes {@link ProbeBackRequest}. */
export const ProbeBackRequest: MessageCodec<ProbeBackRequest> = {
  encode: (message) => encodeWith(message, writeProbeBackRequest, 0),
  decode: (bytes) => readProbeBackRequest(new ProtoReader(bytes)),
};

export function writeProbeBackRequest(writer: ProtoWriter, message: ProbeBackRequest): void {
  if (message.nodeId !== 0) {
    writer.int64(message.nodeId);
    writer.tag(16);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readProbeBackRequest(reader: ProtoReader): ProbeBackRequest {
  let clusterId: string = '';
  let nodeId: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 16:
        nodeId = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, nodeId };
}

/** The message ProbeBackResponse. */
export interface ProbeBackResponse {
  /** Why the caller was not reached, as part of a sentence. Empty if it was. */
  readonly fault: string;
  /** The address that was tried. */
  readonly address: string;
  /** The `process_id` of the node that has responded there. */
  readonly processId: string;
}

/** Encodes and decodes {@link ProbeBackResponse}. */
export const ProbeBackResponse: MessageCodec<ProbeBackResponse> = {
  encode: (message) => encodeWith(message, writeProbeBackResponse, 0),
  decode: (bytes) => readProbeBackResponse(ProtoReader.ofResponse(bytes)),
};

export function writeProbeBackResponse(writer: ProtoWriter, message: ProbeBackResponse): void {
  if (message.processId !== '') {
    writer.string(message.processId);
    writer.tag(26);
  }
  if (message.address !== '') {
    writer.string(message.address);
    writer.tag(18);
  }
  if (message.fault !== '') {
    writer.string(message.fault);
    writer.tag(10);
  }
}

export function readProbeBackResponse(reader: ProtoReader): ProbeBackResponse {
  let fault: string = '';
  let address: string = '';
  let processId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        fault = reader.string();
        break;
      case 18:
        address = reader.string();
        break;
      case 26:
        processId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { fault, address, processId };
}

/** The message IntroduceRequest. */
export interface IntroduceRequest {
  /** The caller, if it asks for `caller_directory_id`. */
  readonly nodeId?: number | undefined;
  /** Set by a leader that is about to add the receiver. A receiver with an empty directory then creates no cluster of its own. */
  readonly invitation?: MemberInvitation | undefined;
}

/** Encodes and decodes {@link IntroduceRequest}. */
export const IntroduceRequest: MessageCodec<IntroduceRequest> = {
  encode: (message) => encodeWith(message, writeIntroduceRequest, 0),
  decode: (bytes) => readIntroduceRequest(new ProtoReader(bytes)),
};

export function writeIntroduceRequest(writer: ProtoWriter, message: IntroduceRequest): void {
  if (message.invitation !== undefined) {
    const mark2 = writer.written;
    writeMemberInvitation(writer, message.invitation);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.nodeId !== undefined) {
    writer.int64(message.nodeId);
    writer.tag(8);
  }
}

export function readIntroduceRequest(reader: ProtoReader): IntroduceRequest {
  let nodeId: number | undefined;
  let invitation: MemberInvitation | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        invitation = readMemberInvitation(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, invitation };
}

/** The message MemberInvitation. */
export interface MemberInvitation {
  readonly clusterId: string;
  readonly from: number;
  readonly to: number;
  /** The address of the leader's peer port, host:port. */
  readonly address: string;
}

/** Encodes and decodes {@link MemberInvitation}. */
export const MemberInvitation: MessageCodec<MemberInvitation> = {
  encode: (message) => encodeWith(message, writeMemberInvitation, 0),
  decode: (bytes) => readMemberInvitation(new ProtoReader(bytes)),
};

export function writeMemberInvitation(writer: ProtoWriter, message: MemberInvitation): void {
  if (message.address !== '') {
    writer.string(message.address);
    writer.tag(34);
  }
  if (message.to !== 0) {
    writer.int64(message.to);
    writer.tag(24);
  }
  if (message.from !== 0) {
    writer.int64(message.from);
    writer.tag(16);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readMemberInvitation(reader: ProtoReader): MemberInvitation {
  let clusterId: string = '';
  let from: number = 0;
  let to: number = 0;
  let address: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 16:
        from = reader.int64();
        break;
      case 24:
        to = reader.int64();
        break;
      case 34:
        address = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, from, to, address };
}

/** The message IntroduceResponse. */
export interface IntroduceResponse {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly standing: PeerStanding;
  /** The voters in the latest membership in the log of the node, by ascending id. */
  readonly voters: readonly number[];
  /** All members in it, voters and learners. */
  readonly members: readonly number[];
  /** Whether that membership is committed. */
  readonly settled: boolean;
  /** The commit index of the node. 0: none. */
  readonly commit: number;
  /** The leader that the node knows. -1: unknown. */
  readonly leaderId: number;
  /** The node has only the role `broker`, so it stays a learner. */
  readonly onlyBroker: boolean;
  /** The highest level of `metadata.version` that the node supports. 0: its version does not report it. */
  readonly metadataLevelMax: number;
  /** The term of the entry at `commit`, if that is the current term of the node; otherwise -1. */
  readonly commitTerm: number;
  /** The generation that the node has, or would begin as the leader. Missing: it has no metadata yet. */
  readonly generation?: number | undefined;
  /** Random, and new at every start. It tells a node from a copy of it. */
  readonly processId: string;
  /** The term of the entry at `commit`, also if it is an earlier one. 0: nothing is committed. */
  readonly lastCommitTerm: number;
  /** The id of the bootstrap of its cluster. Missing below feature level 13, and before the node has received it. */
  readonly bootstrapId?: string | undefined;
  /** The node was started with `join`, so the leader makes it a voter if the cluster needs one. */
  readonly wantsVote?: boolean | undefined;
  /** The address of the leader's peer port, host:port. */
  readonly leaderAddress?: string | undefined;
  /** The id of the caller's data directory in the membership. Only voters have one. */
  readonly callerDirectoryId?: string | undefined;
  /** With PEER_STANDING_ALONE: why no node can join, and what to change, as part of a sentence. */
  readonly closedBecause?: string | undefined;
}

/** Encodes and decodes {@link IntroduceResponse}. */
export const IntroduceResponse: MessageCodec<IntroduceResponse> = {
  encode: (message) => encodeWith(message, writeIntroduceResponse, 0),
  decode: (bytes) => readIntroduceResponse(ProtoReader.ofResponse(bytes)),
};

export function writeIntroduceResponse(writer: ProtoWriter, message: IntroduceResponse): void {
  if (message.closedBecause !== undefined) {
    writer.string(message.closedBecause);
    writer.tag(154);
  }
  if (message.callerDirectoryId !== undefined) {
    writer.string(message.callerDirectoryId);
    writer.tag(146);
  }
  if (message.leaderAddress !== undefined) {
    writer.string(message.leaderAddress);
    writer.tag(138);
  }
  if (message.wantsVote !== undefined) {
    writer.bool(message.wantsVote);
    writer.tag(128);
  }
  if (message.bootstrapId !== undefined) {
    writer.string(message.bootstrapId);
    writer.tag(122);
  }
  if (message.lastCommitTerm !== 0) {
    writer.int64(message.lastCommitTerm);
    writer.tag(112);
  }
  if (message.processId !== '') {
    writer.string(message.processId);
    writer.tag(106);
  }
  if (message.generation !== undefined) {
    writer.int64(message.generation);
    writer.tag(96);
  }
  if (message.commitTerm !== 0) {
    writer.int64(message.commitTerm);
    writer.tag(88);
  }
  if (message.metadataLevelMax !== 0) {
    writer.int32(message.metadataLevelMax);
    writer.tag(80);
  }
  if (message.onlyBroker) {
    writer.bool(message.onlyBroker);
    writer.tag(72);
  }
  if (message.leaderId !== 0) {
    writer.int64(message.leaderId);
    writer.tag(64);
  }
  if (message.commit !== 0) {
    writer.int64(message.commit);
    writer.tag(56);
  }
  if (message.settled) {
    writer.bool(message.settled);
    writer.tag(48);
  }
  if (message.members.length > 0) {
    const mark5 = writer.written;
    for (let index = message.members.length - 1; index >= 0; index -= 1)
      writer.int64(message.members[index] as number);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.voters.length > 0) {
    const mark4 = writer.written;
    for (let index = message.voters.length - 1; index >= 0; index -= 1)
      writer.int64(message.voters[index] as number);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.standing !== 0) {
    writer.int32(message.standing);
    writer.tag(24);
  }
  if (message.nodeId !== 0) {
    writer.int64(message.nodeId);
    writer.tag(16);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readIntroduceResponse(reader: ProtoReader): IntroduceResponse {
  let clusterId: string = '';
  let nodeId: number = 0;
  let standing: PeerStanding = 0;
  const voters: number[] = [];
  const members: number[] = [];
  let settled: boolean = false;
  let commit: number = 0;
  let leaderId: number = 0;
  let onlyBroker: boolean = false;
  let metadataLevelMax: number = 0;
  let commitTerm: number = 0;
  let generation: number | undefined;
  let processId: string = '';
  let lastCommitTerm: number = 0;
  let bootstrapId: string | undefined;
  let wantsVote: boolean | undefined;
  let leaderAddress: string | undefined;
  let callerDirectoryId: string | undefined;
  let closedBecause: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 16:
        nodeId = reader.int64();
        break;
      case 24:
        standing = knownPeerStanding(reader.int32());
        break;
      case 32:
        reader.element();
        voters.push(reader.int64());
        break;
      case 34: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          voters.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 40:
        reader.element();
        members.push(reader.int64());
        break;
      case 42: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          members.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 48:
        settled = reader.bool();
        break;
      case 56:
        commit = reader.int64();
        break;
      case 64:
        leaderId = reader.int64();
        break;
      case 72:
        onlyBroker = reader.bool();
        break;
      case 80:
        metadataLevelMax = reader.int32();
        break;
      case 88:
        commitTerm = reader.int64();
        break;
      case 96:
        generation = reader.int64();
        break;
      case 106:
        processId = reader.string();
        break;
      case 112:
        lastCommitTerm = reader.int64();
        break;
      case 122:
        bootstrapId = reader.string();
        break;
      case 128:
        wantsVote = reader.bool();
        break;
      case 138:
        leaderAddress = reader.string();
        break;
      case 146:
        callerDirectoryId = reader.string();
        break;
      case 154:
        closedBecause = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, nodeId, standing, voters, members, settled, commit, leaderId, onlyBroker, metadataLevelMax, commitTerm, generation, processId, lastCommitTerm, bootstrapId, wantsVote, leaderAddress, callerDirectoryId, closedBecause };
}

/** The methods of the service ottla.peer.v1.Introduction. */
export const introductionService: {
  /** Needs no authentication: the public gRPC port gives the same data to every client. */
  readonly introduce: RpcMethod<IntroduceRequest, IntroduceResponse>;
  /** Opens a new connection to the peer port of the caller, at the address in the metadata of this node. From feature level 10 on. */
  readonly probeBack: RpcMethod<ProbeBackRequest, ProbeBackResponse>;
  /** Returns checksums of the metadata of this node. */
  readonly compareMetadata: RpcMethod<CompareMetadataRequest, CompareMetadataResponse>;
} = {
  introduce: {
    path: '/ottla.peer.v1.Introduction/Introduce',
    kind: 'unary',
    request: IntroduceRequest,
    response: IntroduceResponse,
  },
  probeBack: {
    path: '/ottla.peer.v1.Introduction/ProbeBack',
    kind: 'unary',
    request: ProbeBackRequest,
    response: ProbeBackResponse,
  },
  compareMetadata: {
    path: '/ottla.peer.v1.Introduction/CompareMetadata',
    kind: 'unary',
    request: CompareMetadataRequest,
    response: CompareMetadataResponse,
  },
};
