/** Made by scripts/generate.ts from ottla/v1/replicas.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, type ItemError } from './common.ts';

/** Which leader to elect. */
export const ElectionType = {
  /** Not allowed in requests. */
  unspecified: 0,
  /** The first replica, if it is in sync. */
  preferred: 1,
  /** Any active replica of a partition without a leader. Records that only other replicas have are lost. */
  unclean: 2,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type ElectionType = (typeof ElectionType)[keyof typeof ElectionType];

function knownElectionType(value: number): ElectionType {
  return value >= 0 && value <= 2 ? (value as ElectionType) : ElectionType.unrecognized;
}

/** A partition of a topic. */
export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** Encodes and decodes {@link PartitionName}. */
export const PartitionName: MessageCodec<PartitionName> = {
  encode: (message) => encodeWith(message, writePartitionName, 0),
  decode: (bytes) => readPartitionName(new ProtoReader(bytes)),
};

export function writePartitionName(writer: ProtoWriter, message: PartitionName): void {
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readPartitionName(reader: ProtoReader): PartitionName {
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

/** The message ElectLeadersRequest. */
export interface ElectLeadersRequest {
  readonly type: ElectionType;
  readonly partitions: readonly PartitionName[];
  /** All partitions; the list above must be empty then. */
  readonly allPartitions: boolean;
}

/** Encodes and decodes {@link ElectLeadersRequest}. */
export const ElectLeadersRequest: MessageCodec<ElectLeadersRequest> = {
  encode: (message) => encodeWith(message, writeElectLeadersRequest, 0),
  decode: (bytes) => readElectLeadersRequest(new ProtoReader(bytes)),
};

export function writeElectLeadersRequest(writer: ProtoWriter, message: ElectLeadersRequest): void {
  if (message.allPartitions) {
    writer.bool(message.allPartitions);
    writer.tag(24);
  }
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writePartitionName(writer, message.partitions[index] as PartitionName);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.type !== 0) {
    writer.int32(message.type);
    writer.tag(8);
  }
}

export function readElectLeadersRequest(reader: ProtoReader): ElectLeadersRequest {
  let type: ElectionType = 0;
  const partitions: PartitionName[] = [];
  let allPartitions: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        type = knownElectionType(reader.int32());
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readPartitionName(reader));
        reader.leave(outer);
        break;
      }
      case 24:
        allPartitions = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { type, partitions, allPartitions };
}

/** The message ElectLeadersResponse. */
export interface ElectLeadersResponse {
  /** One result for each partition of the request. For all partitions: only those that needed an election. */
  readonly partitions: readonly PartitionResult[];
}

/** Encodes and decodes {@link ElectLeadersResponse}. */
export const ElectLeadersResponse: MessageCodec<ElectLeadersResponse> = {
  encode: (message) => encodeWith(message, writeElectLeadersResponse, 0),
  decode: (bytes) => readElectLeadersResponse(ProtoReader.ofResponse(bytes)),
};

export function writeElectLeadersResponse(writer: ProtoWriter, message: ElectLeadersResponse): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writePartitionResult(writer, message.partitions[index] as PartitionResult);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readElectLeadersResponse(reader: ProtoReader): ElectLeadersResponse {
  const partitions: PartitionResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readPartitionResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The message PartitionResult. */
export interface PartitionResult {
  readonly partition?: PartitionName | undefined;
  readonly error?: ItemError | undefined;
}

/** Encodes and decodes {@link PartitionResult}. */
export const PartitionResult: MessageCodec<PartitionResult> = {
  encode: (message) => encodeWith(message, writePartitionResult, 0),
  decode: (bytes) => readPartitionResult(new ProtoReader(bytes)),
};

export function writePartitionResult(writer: ProtoWriter, message: PartitionResult): void {
  if (message.error !== undefined) {
    const mark2 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.partition !== undefined) {
    const mark1 = writer.written;
    writePartitionName(writer, message.partition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readPartitionResult(reader: ProtoReader): PartitionResult {
  let partition: PartitionName | undefined;
  let error: ItemError | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        partition = readPartitionName(reader);
        reader.leave(outer);
        break;
      }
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
  return { partition, error };
}

/** The message ProposeMovesRequest. */
export interface ProposeMovesRequest {
  readonly aim?:
    /** Another number of replicas for a topic. */
    | { readonly kind: 'replicationFactor'; readonly value: ReplicationFactorAim }
    /** The id of the node whose replicas are moved to others. */
    | { readonly kind: 'decommissionNodeId'; readonly value: number }
    /** Replicas and preferred leaders are distributed evenly. */
    | { readonly kind: 'rebalance' }
    /** The id of a node. The replicas of all brokers on its host are moved to other hosts. */
    | { readonly kind: 'decommissionHostOf'; readonly value: number }
    | undefined;
}

/** Encodes and decodes {@link ProposeMovesRequest}. */
export const ProposeMovesRequest: MessageCodec<ProposeMovesRequest> = {
  encode: (message) => encodeWith(message, writeProposeMovesRequest, 0),
  decode: (bytes) => readProposeMovesRequest(new ProtoReader(bytes)),
};

export function writeProposeMovesRequest(writer: ProtoWriter, message: ProposeMovesRequest): void {
  if (message.aim?.kind === 'decommissionHostOf') {
    writer.int32(message.aim.value);
    writer.tag(32);
  }
  if (message.aim?.kind === 'rebalance') {
    writer.int32(0);
    writer.tag(26);
  }
  if (message.aim?.kind === 'decommissionNodeId') {
    writer.int32(message.aim.value);
    writer.tag(16);
  }
  if (message.aim?.kind === 'replicationFactor') {
    const mark1 = writer.written;
    writeReplicationFactorAim(writer, message.aim.value);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readProposeMovesRequest(reader: ProtoReader): ProposeMovesRequest {
  let aim: ProposeMovesRequest['aim'];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        aim = { kind: 'replicationFactor', value: readReplicationFactorAim(reader) };
        reader.leave(outer);
        break;
      }
      case 16:
        aim = { kind: 'decommissionNodeId', value: reader.int32() };
        break;
      case 26: {
        const outer = reader.enter();
        readRebalanceAim(reader);
        aim = { kind: 'rebalance' };
        reader.leave(outer);
        break;
      }
      case 32:
        aim = { kind: 'decommissionHostOf', value: reader.int32() };
        break;
      default:
        reader.skip(tag);
    }
  }
  return { aim };
}

/** The message ReplicationFactorAim. */
export interface ReplicationFactorAim {
  readonly topic: string;
  readonly replicationFactor: number;
}

/** Encodes and decodes {@link ReplicationFactorAim}. */
export const ReplicationFactorAim: MessageCodec<ReplicationFactorAim> = {
  encode: (message) => encodeWith(message, writeReplicationFactorAim, 0),
  decode: (bytes) => readReplicationFactorAim(new ProtoReader(bytes)),
};

export function writeReplicationFactorAim(writer: ProtoWriter, message: ReplicationFactorAim): void {
  if (message.replicationFactor !== 0) {
    writer.int32(message.replicationFactor);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readReplicationFactorAim(reader: ProtoReader): ReplicationFactorAim {
  let topic: string = '';
  let replicationFactor: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        replicationFactor = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, replicationFactor };
}

/** The message RebalanceAim. */
export interface RebalanceAim {
}

/** Encodes and decodes {@link RebalanceAim}. */
export const RebalanceAim: MessageCodec<RebalanceAim> = {
  encode: (message) => encodeWith(message, writeRebalanceAim, 0),
  decode: (bytes) => readRebalanceAim(new ProtoReader(bytes)),
};

export function writeRebalanceAim(_writer: ProtoWriter, _message: RebalanceAim): void {
}

export function readRebalanceAim(reader: ProtoReader): RebalanceAim {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ProposeMovesResponse. */
export interface ProposeMovesResponse {
  readonly moves: readonly ProposedMove[];
}

/** Encodes and decodes {@link ProposeMovesResponse}. */
export const ProposeMovesResponse: MessageCodec<ProposeMovesResponse> = {
  encode: (message) => encodeWith(message, writeProposeMovesResponse, 0),
  decode: (bytes) => readProposeMovesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeProposeMovesResponse(writer: ProtoWriter, message: ProposeMovesResponse): void {
  for (let index = message.moves.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeProposedMove(writer, message.moves[index] as ProposedMove);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readProposeMovesResponse(reader: ProtoReader): ProposeMovesResponse {
  const moves: ProposedMove[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        moves.push(readProposedMove(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { moves };
}

/** The message ProposedMove. */
export interface ProposedMove {
  readonly partition?: PartitionName | undefined;
  /** Node ids; the first is the preferred leader. */
  readonly presentReplicaIds: readonly number[];
  readonly proposedReplicaIds: readonly number[];
}

/** Encodes and decodes {@link ProposedMove}. */
export const ProposedMove: MessageCodec<ProposedMove> = {
  encode: (message) => encodeWith(message, writeProposedMove, 0),
  decode: (bytes) => readProposedMove(new ProtoReader(bytes)),
};

export function writeProposedMove(writer: ProtoWriter, message: ProposedMove): void {
  if (message.proposedReplicaIds.length > 0) {
    const mark3 = writer.written;
    for (let index = message.proposedReplicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.proposedReplicaIds[index] as number);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.presentReplicaIds.length > 0) {
    const mark2 = writer.written;
    for (let index = message.presentReplicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.presentReplicaIds[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.partition !== undefined) {
    const mark1 = writer.written;
    writePartitionName(writer, message.partition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readProposedMove(reader: ProtoReader): ProposedMove {
  let partition: PartitionName | undefined;
  const presentReplicaIds: number[] = [];
  const proposedReplicaIds: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        partition = readPartitionName(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        reader.element();
        presentReplicaIds.push(reader.int32());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          presentReplicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 24:
        reader.element();
        proposedReplicaIds.push(reader.int32());
        break;
      case 26: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          proposedReplicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partition, presentReplicaIds, proposedReplicaIds };
}

/** The message ReassignPartitionsRequest. */
export interface ReassignPartitionsRequest {
  readonly partitions: readonly Reassignment[];
  /** True if the replicas are from ProposeMoves. Otherwise the partitions count as placed by hand, and the balancer leaves them alone. */
  readonly proposed?: boolean | undefined;
}

/** Encodes and decodes {@link ReassignPartitionsRequest}. */
export const ReassignPartitionsRequest: MessageCodec<ReassignPartitionsRequest> = {
  encode: (message) => encodeWith(message, writeReassignPartitionsRequest, 0),
  decode: (bytes) => readReassignPartitionsRequest(new ProtoReader(bytes)),
};

export function writeReassignPartitionsRequest(writer: ProtoWriter, message: ReassignPartitionsRequest): void {
  if (message.proposed !== undefined) {
    writer.bool(message.proposed);
    writer.tag(16);
  }
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeReassignment(writer, message.partitions[index] as Reassignment);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReassignPartitionsRequest(reader: ProtoReader): ReassignPartitionsRequest {
  const partitions: Reassignment[] = [];
  let proposed: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readReassignment(reader));
        reader.leave(outer);
        break;
      }
      case 16:
        proposed = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { partitions, proposed };
}

/** The message Reassignment. */
export interface Reassignment {
  readonly partition?: PartitionName | undefined;
  /** Node ids; the first is the preferred leader. Empty: cancels the move, and the partition has its earlier replicas. */
  readonly replicaIds: readonly number[];
}

/** Encodes and decodes {@link Reassignment}. */
export const Reassignment: MessageCodec<Reassignment> = {
  encode: (message) => encodeWith(message, writeReassignment, 0),
  decode: (bytes) => readReassignment(new ProtoReader(bytes)),
};

export function writeReassignment(writer: ProtoWriter, message: Reassignment): void {
  if (message.replicaIds.length > 0) {
    const mark2 = writer.written;
    for (let index = message.replicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.replicaIds[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.partition !== undefined) {
    const mark1 = writer.written;
    writePartitionName(writer, message.partition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReassignment(reader: ProtoReader): Reassignment {
  let partition: PartitionName | undefined;
  const replicaIds: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        partition = readPartitionName(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        reader.element();
        replicaIds.push(reader.int32());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          replicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partition, replicaIds };
}

/** The message ReassignPartitionsResponse. */
export interface ReassignPartitionsResponse {
  /** One result for each partition of the request, in the same order. */
  readonly partitions: readonly PartitionResult[];
}

/** Encodes and decodes {@link ReassignPartitionsResponse}. */
export const ReassignPartitionsResponse: MessageCodec<ReassignPartitionsResponse> = {
  encode: (message) => encodeWith(message, writeReassignPartitionsResponse, 0),
  decode: (bytes) => readReassignPartitionsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReassignPartitionsResponse(writer: ProtoWriter, message: ReassignPartitionsResponse): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writePartitionResult(writer, message.partitions[index] as PartitionResult);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReassignPartitionsResponse(reader: ProtoReader): ReassignPartitionsResponse {
  const partitions: PartitionResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readPartitionResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The message ListReassignmentsRequest. */
export interface ListReassignmentsRequest {
}

/** Encodes and decodes {@link ListReassignmentsRequest}. */
export const ListReassignmentsRequest: MessageCodec<ListReassignmentsRequest> = {
  encode: (message) => encodeWith(message, writeListReassignmentsRequest, 0),
  decode: (bytes) => readListReassignmentsRequest(new ProtoReader(bytes)),
};

export function writeListReassignmentsRequest(_writer: ProtoWriter, _message: ListReassignmentsRequest): void {
}

export function readListReassignmentsRequest(reader: ProtoReader): ListReassignmentsRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ListReassignmentsResponse. */
export interface ListReassignmentsResponse {
  readonly partitions: readonly OngoingReassignment[];
}

/** Encodes and decodes {@link ListReassignmentsResponse}. */
export const ListReassignmentsResponse: MessageCodec<ListReassignmentsResponse> = {
  encode: (message) => encodeWith(message, writeListReassignmentsResponse, 0),
  decode: (bytes) => readListReassignmentsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListReassignmentsResponse(writer: ProtoWriter, message: ListReassignmentsResponse): void {
  for (let index = message.partitions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeOngoingReassignment(writer, message.partitions[index] as OngoingReassignment);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListReassignmentsResponse(reader: ProtoReader): ListReassignmentsResponse {
  const partitions: OngoingReassignment[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        partitions.push(readOngoingReassignment(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The message OngoingReassignment. */
export interface OngoingReassignment {
  readonly partition?: PartitionName | undefined;
  /** All present replicas, with those that are being added or removed. */
  readonly replicaIds: readonly number[];
  readonly addingReplicaIds: readonly number[];
  readonly removingReplicaIds: readonly number[];
  readonly inSyncReplicaIds: readonly number[];
}

/** Encodes and decodes {@link OngoingReassignment}. */
export const OngoingReassignment: MessageCodec<OngoingReassignment> = {
  encode: (message) => encodeWith(message, writeOngoingReassignment, 0),
  decode: (bytes) => readOngoingReassignment(new ProtoReader(bytes)),
};

export function writeOngoingReassignment(writer: ProtoWriter, message: OngoingReassignment): void {
  if (message.inSyncReplicaIds.length > 0) {
    const mark5 = writer.written;
    for (let index = message.inSyncReplicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.inSyncReplicaIds[index] as number);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.removingReplicaIds.length > 0) {
    const mark4 = writer.written;
    for (let index = message.removingReplicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.removingReplicaIds[index] as number);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.addingReplicaIds.length > 0) {
    const mark3 = writer.written;
    for (let index = message.addingReplicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.addingReplicaIds[index] as number);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.replicaIds.length > 0) {
    const mark2 = writer.written;
    for (let index = message.replicaIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.replicaIds[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.partition !== undefined) {
    const mark1 = writer.written;
    writePartitionName(writer, message.partition);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readOngoingReassignment(reader: ProtoReader): OngoingReassignment {
  let partition: PartitionName | undefined;
  const replicaIds: number[] = [];
  const addingReplicaIds: number[] = [];
  const removingReplicaIds: number[] = [];
  const inSyncReplicaIds: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        partition = readPartitionName(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        reader.element();
        replicaIds.push(reader.int32());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          replicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 24:
        reader.element();
        addingReplicaIds.push(reader.int32());
        break;
      case 26: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          addingReplicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 32:
        reader.element();
        removingReplicaIds.push(reader.int32());
        break;
      case 34: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          removingReplicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 40:
        reader.element();
        inSyncReplicaIds.push(reader.int32());
        break;
      case 42: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          inSyncReplicaIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { partition, replicaIds, addingReplicaIds, removingReplicaIds, inSyncReplicaIds };
}

/** The methods of the service ottla.v1.Replicas. */
export const replicasService: {
  /** Elects partition leaders. */
  readonly electLeaders: RpcMethod<ElectLeadersRequest, ElectLeadersResponse>;
  /** Computes which replicas to move for an aim, and changes nothing. */
  readonly proposeMoves: RpcMethod<ProposeMovesRequest, ProposeMovesResponse>;
  /** Begins to move replicas, or cancels it. Responds before the replicas are copied. */
  readonly reassignPartitions: RpcMethod<ReassignPartitionsRequest, ReassignPartitionsResponse>;
  /** The partitions whose replicas are being moved. */
  readonly listReassignments: RpcMethod<ListReassignmentsRequest, ListReassignmentsResponse>;
} = {
  electLeaders: {
    path: '/ottla.v1.Replicas/ElectLeaders',
    kind: 'unary',
    request: ElectLeadersRequest,
    response: ElectLeadersResponse,
  },
  proposeMoves: {
    path: '/ottla.v1.Replicas/ProposeMoves',
    kind: 'unary',
    request: ProposeMovesRequest,
    response: ProposeMovesResponse,
  },
  reassignPartitions: {
    path: '/ottla.v1.Replicas/ReassignPartitions',
    kind: 'unary',
    request: ReassignPartitionsRequest,
    response: ReassignPartitionsResponse,
  },
  listReassignments: {
    path: '/ottla.v1.Replicas/ListReassignments',
    kind: 'unary',
    request: ListReassignmentsRequest,
    response: ListReassignmentsResponse,
  },
};
