/** Made by scripts/generate.ts from ottla/peer/v1/learners.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The message AssignNodeIdRequest. */
export interface AssignNodeIdRequest {
  readonly clusterId: string;
  /** The address of the caller's peer port, `host:port`. */
  readonly address: string;
}

/** Encodes and decodes {@link AssignNodeIdRequest}. */
export const AssignNodeIdRequest: MessageCodec<AssignNodeIdRequest> = {
  encode: (message) => encodeWith(message, writeAssignNodeIdRequest, 0),
  decode: (bytes) => readAssignNodeIdRequest(new ProtoReader(bytes)),
};

export function writeAssignNodeIdRequest(writer: ProtoWriter, message: AssignNodeIdRequest): void {
  if (message.address !== '') {
    writer.string(message.address);
    writer.tag(18);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readAssignNodeIdRequest(reader: ProtoReader): AssignNodeIdRequest {
  let clusterId: string = '';
  let address: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 18:
        address = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, address };
}

/** The message AssignNodeIdResponse. */
export interface AssignNodeIdResponse {
  /** The id that the cluster knows at this address, or else an unused one. */
  readonly assignedId: number;
}

/** Encodes and decodes {@link AssignNodeIdResponse}. */
export const AssignNodeIdResponse: MessageCodec<AssignNodeIdResponse> = {
  encode: (message) => encodeWith(message, writeAssignNodeIdResponse, 0),
  decode: (bytes) => readAssignNodeIdResponse(ProtoReader.ofResponse(bytes)),
};

export function writeAssignNodeIdResponse(writer: ProtoWriter, message: AssignNodeIdResponse): void {
  if (message.assignedId !== 0) {
    writer.int64(message.assignedId);
    writer.tag(8);
  }
}

export function readAssignNodeIdResponse(reader: ProtoReader): AssignNodeIdResponse {
  let assignedId: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        assignedId = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { assignedId };
}

/** The message JoinQuorumRequest. */
export interface JoinQuorumRequest {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The address of its peer port for the other nodes, `host:port`, with an IPv6 address in brackets. */
  readonly address: string;
  /** Its data directory has no metadata yet. If a broker with this id was registered before, its replicas are lost. */
  readonly isNew: boolean;
}

/** Encodes and decodes {@link JoinQuorumRequest}. */
export const JoinQuorumRequest: MessageCodec<JoinQuorumRequest> = {
  encode: (message) => encodeWith(message, writeJoinQuorumRequest, 0),
  decode: (bytes) => readJoinQuorumRequest(new ProtoReader(bytes)),
};

export function writeJoinQuorumRequest(writer: ProtoWriter, message: JoinQuorumRequest): void {
  if (message.isNew) {
    writer.bool(message.isNew);
    writer.tag(32);
  }
  if (message.address !== '') {
    writer.string(message.address);
    writer.tag(26);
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

export function readJoinQuorumRequest(reader: ProtoReader): JoinQuorumRequest {
  let clusterId: string = '';
  let nodeId: number = 0;
  let address: string = '';
  let isNew: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 16:
        nodeId = reader.int64();
        break;
      case 26:
        address = reader.string();
        break;
      case 32:
        isNew = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, nodeId, address, isNew };
}

/** The message JoinQuorumResponse. */
export interface JoinQuorumResponse {
  /** An error code of Kafka. 0: the sender is a learner. */
  readonly errorCode: number;
  /** The reason for an error. */
  readonly message: string;
}

/** Encodes and decodes {@link JoinQuorumResponse}. */
export const JoinQuorumResponse: MessageCodec<JoinQuorumResponse> = {
  encode: (message) => encodeWith(message, writeJoinQuorumResponse, 0),
  decode: (bytes) => readJoinQuorumResponse(ProtoReader.ofResponse(bytes)),
};

export function writeJoinQuorumResponse(writer: ProtoWriter, message: JoinQuorumResponse): void {
  if (message.message !== '') {
    writer.string(message.message);
    writer.tag(18);
  }
  if (message.errorCode !== 0) {
    writer.int32(message.errorCode);
    writer.tag(8);
  }
}

export function readJoinQuorumResponse(reader: ProtoReader): JoinQuorumResponse {
  let errorCode: number = 0;
  let message: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        errorCode = reader.int32();
        break;
      case 18:
        message = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { errorCode, message };
}

/** The methods of the service ottla.peer.v1.Learners. */
export const learnersService: {
  /** Adds the sender as a learner, or changes its address. The leader probes the sender first. The call can be repeated. */
  readonly joinQuorum: RpcMethod<JoinQuorumRequest, JoinQuorumResponse>;
  /** Returns a node id for a machine with an empty data directory. Only the leader responds. From feature level 13 on. */
  readonly assignNodeId: RpcMethod<AssignNodeIdRequest, AssignNodeIdResponse>;
} = {
  joinQuorum: {
    path: '/ottla.peer.v1.Learners/JoinQuorum',
    kind: 'unary',
    request: JoinQuorumRequest,
    response: JoinQuorumResponse,
  },
  assignNodeId: {
    path: '/ottla.peer.v1.Learners/AssignNodeId',
    kind: 'unary',
    request: AssignNodeIdRequest,
    response: AssignNodeIdResponse,
  },
};
