/** Made by scripts/generate.ts from ottla/v1/balancer.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The message DescribeBalancerRequest. */
export interface DescribeBalancerRequest {
}

/** Encodes and decodes {@link DescribeBalancerRequest}. */
export const DescribeBalancerRequest: MessageCodec<DescribeBalancerRequest> = {
  encode: (message) => encodeWith(message, writeDescribeBalancerRequest, 0),
  decode: (bytes) => readDescribeBalancerRequest(new ProtoReader(bytes)),
};

export function writeDescribeBalancerRequest(_writer: ProtoWriter, _message: DescribeBalancerRequest): void {
}

export function readDescribeBalancerRequest(reader: ProtoReader): DescribeBalancerRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeBalancerResponse. */
export interface DescribeBalancerResponse {
  /** off, repair or balance. */
  readonly mode: string;
  /** False if the mode is the default of this cluster. */
  readonly modeChosen: boolean;
  readonly paused: boolean;
  /**
   * off; paused; stopped: an upgrade runs, or many brokers are out of service; moving; blocked: only obstacles are left;
   * waiting: for a broker to return, or for the cluster to settle; idle.
   */
  readonly state: string;
  /** The state in a sentence. */
  readonly summary: string;
  readonly leaderId: number;
  /** The running moves, and then the planned ones in their order. A balancer that is off, paused or stopped plans too. */
  readonly moves: readonly BalancerMove[];
  /** Whether the plan has more moves than the list. */
  readonly morePlanned: boolean;
  readonly obstacles: readonly BalancerObstacle[];
  readonly brokers: readonly BalancedBroker[];
  /** Replicas on lost brokers. */
  readonly lostReplicas: number;
  /** Those of them whose replacement cannot proceed. 0 in the mode off. */
  readonly blockedRepairs: number;
  /** Partitions that were placed by hand, and the first 100 of their topics. */
  readonly manualPartitions: number;
  readonly manualTopics: readonly string[];
}

/** Encodes and decodes {@link DescribeBalancerResponse}. */
export const DescribeBalancerResponse: MessageCodec<DescribeBalancerResponse> = {
  encode: (message) => encodeWith(message, writeDescribeBalancerResponse, 0),
  decode: (bytes) => readDescribeBalancerResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeBalancerResponse(writer: ProtoWriter, message: DescribeBalancerResponse): void {
  for (let index = message.manualTopics.length - 1; index >= 0; index -= 1) {
    writer.string(message.manualTopics[index] as string);
    writer.tag(114);
  }
  if (message.manualPartitions !== 0) {
    writer.int32(message.manualPartitions);
    writer.tag(104);
  }
  if (message.blockedRepairs !== 0) {
    writer.int32(message.blockedRepairs);
    writer.tag(96);
  }
  if (message.lostReplicas !== 0) {
    writer.int32(message.lostReplicas);
    writer.tag(88);
  }
  for (let index = message.brokers.length - 1; index >= 0; index -= 1) {
    const mark10 = writer.written;
    writeBalancedBroker(writer, message.brokers[index] as BalancedBroker);
    writer.lengthSince(mark10);
    writer.tag(82);
  }
  for (let index = message.obstacles.length - 1; index >= 0; index -= 1) {
    const mark9 = writer.written;
    writeBalancerObstacle(writer, message.obstacles[index] as BalancerObstacle);
    writer.lengthSince(mark9);
    writer.tag(74);
  }
  if (message.morePlanned) {
    writer.bool(message.morePlanned);
    writer.tag(64);
  }
  for (let index = message.moves.length - 1; index >= 0; index -= 1) {
    const mark7 = writer.written;
    writeBalancerMove(writer, message.moves[index] as BalancerMove);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.leaderId !== 0) {
    writer.int32(message.leaderId);
    writer.tag(48);
  }
  if (message.summary !== '') {
    writer.string(message.summary);
    writer.tag(42);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(34);
  }
  if (message.paused) {
    writer.bool(message.paused);
    writer.tag(24);
  }
  if (message.modeChosen) {
    writer.bool(message.modeChosen);
    writer.tag(16);
  }
  if (message.mode !== '') {
    writer.string(message.mode);
    writer.tag(10);
  }
}

export function readDescribeBalancerResponse(reader: ProtoReader): DescribeBalancerResponse {
  let mode: string = '';
  let modeChosen: boolean = false;
  let paused: boolean = false;
  let state: string = '';
  let summary: string = '';
  let leaderId: number = 0;
  const moves: BalancerMove[] = [];
  let morePlanned: boolean = false;
  const obstacles: BalancerObstacle[] = [];
  const brokers: BalancedBroker[] = [];
  let lostReplicas: number = 0;
  let blockedRepairs: number = 0;
  let manualPartitions: number = 0;
  const manualTopics: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        mode = reader.string();
        break;
      case 16:
        modeChosen = reader.bool();
        break;
      case 24:
        paused = reader.bool();
        break;
      case 34:
        state = reader.string();
        break;
      case 42:
        summary = reader.string();
        break;
      case 48:
        leaderId = reader.int32();
        break;
      case 58: {
        const outer = reader.enter();
        reader.element();
        moves.push(readBalancerMove(reader));
        reader.leave(outer);
        break;
      }
      case 64:
        morePlanned = reader.bool();
        break;
      case 74: {
        const outer = reader.enter();
        reader.element();
        obstacles.push(readBalancerObstacle(reader));
        reader.leave(outer);
        break;
      }
      case 82: {
        const outer = reader.enter();
        reader.element();
        brokers.push(readBalancedBroker(reader));
        reader.leave(outer);
        break;
      }
      case 88:
        lostReplicas = reader.int32();
        break;
      case 96:
        blockedRepairs = reader.int32();
        break;
      case 104:
        manualPartitions = reader.int32();
        break;
      case 114:
        reader.element();
        manualTopics.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { mode, modeChosen, paused, state, summary, leaderId, moves, morePlanned, obstacles, brokers, lostReplicas, blockedRepairs, manualPartitions, manualTopics };
}

/** One replica goes to another broker. */
export interface BalancerMove {
  readonly topic: string;
  readonly partition: number;
  readonly fromId: number;
  readonly toId: number;
  /** repair, disk, rack, topic or bytes. */
  readonly reason: string;
  /** The reason in a sentence. */
  readonly why: string;
  /** copying, stalled or planned. */
  readonly state: string;
  /** Both are from the last reports of the brokers. */
  readonly sizeBytes: number;
  readonly copiedBytes: number;
}

/** Encodes and decodes {@link BalancerMove}. */
export const BalancerMove: MessageCodec<BalancerMove> = {
  encode: (message) => encodeWith(message, writeBalancerMove, 0),
  decode: (bytes) => readBalancerMove(new ProtoReader(bytes)),
};

export function writeBalancerMove(writer: ProtoWriter, message: BalancerMove): void {
  if (message.copiedBytes !== 0) {
    writer.int64(message.copiedBytes);
    writer.tag(72);
  }
  if (message.sizeBytes !== 0) {
    writer.int64(message.sizeBytes);
    writer.tag(64);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(58);
  }
  if (message.why !== '') {
    writer.string(message.why);
    writer.tag(50);
  }
  if (message.reason !== '') {
    writer.string(message.reason);
    writer.tag(42);
  }
  if (message.toId !== 0) {
    writer.int32(message.toId);
    writer.tag(32);
  }
  if (message.fromId !== 0) {
    writer.int32(message.fromId);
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

export function readBalancerMove(reader: ProtoReader): BalancerMove {
  let topic: string = '';
  let partition: number = 0;
  let fromId: number = 0;
  let toId: number = 0;
  let reason: string = '';
  let why: string = '';
  let state: string = '';
  let sizeBytes: number = 0;
  let copiedBytes: number = 0;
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
        fromId = reader.int32();
        break;
      case 32:
        toId = reader.int32();
        break;
      case 42:
        reason = reader.string();
        break;
      case 50:
        why = reader.string();
        break;
      case 58:
        state = reader.string();
        break;
      case 64:
        sizeBytes = reader.int64();
        break;
      case 72:
        copiedBytes = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, fromId, toId, reason, why, state, sizeBytes, copiedBytes };
}

/** Moves that are needed and cannot be made. */
export interface BalancerObstacle {
  /** As for a move. */
  readonly reason: string;
  readonly nodeId: number;
  /** 0 if it concerns the node as a whole. */
  readonly partitions: number;
  readonly found: string;
  readonly remedy: string;
}

/** Encodes and decodes {@link BalancerObstacle}. */
export const BalancerObstacle: MessageCodec<BalancerObstacle> = {
  encode: (message) => encodeWith(message, writeBalancerObstacle, 0),
  decode: (bytes) => readBalancerObstacle(new ProtoReader(bytes)),
};

export function writeBalancerObstacle(writer: ProtoWriter, message: BalancerObstacle): void {
  if (message.remedy !== '') {
    writer.string(message.remedy);
    writer.tag(42);
  }
  if (message.found !== '') {
    writer.string(message.found);
    writer.tag(34);
  }
  if (message.partitions !== 0) {
    writer.int32(message.partitions);
    writer.tag(24);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(16);
  }
  if (message.reason !== '') {
    writer.string(message.reason);
    writer.tag(10);
  }
}

export function readBalancerObstacle(reader: ProtoReader): BalancerObstacle {
  let reason: string = '';
  let nodeId: number = 0;
  let partitions: number = 0;
  let found: string = '';
  let remedy: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        reason = reader.string();
        break;
      case 16:
        nodeId = reader.int32();
        break;
      case 24:
        partitions = reader.int32();
        break;
      case 34:
        found = reader.string();
        break;
      case 42:
        remedy = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { reason, nodeId, partitions, found, remedy };
}

/** The message BalancedBroker. */
export interface BalancedBroker {
  readonly id: number;
  /** active; cordoned; away: out of service; lost: out of service for `balancer.broker.away.ms`. */
  readonly state: string;
  readonly rack?: string | undefined;
  readonly replicas: number;
  readonly logBytes: number;
  /** Absent without a recent report. */
  readonly diskPercent?: number | undefined;
  /** For how long the metadata leader has seen it out of service. */
  readonly awayMs?: number | undefined;
}

/** Encodes and decodes {@link BalancedBroker}. */
export const BalancedBroker: MessageCodec<BalancedBroker> = {
  encode: (message) => encodeWith(message, writeBalancedBroker, 0),
  decode: (bytes) => readBalancedBroker(new ProtoReader(bytes)),
};

export function writeBalancedBroker(writer: ProtoWriter, message: BalancedBroker): void {
  if (message.awayMs !== undefined) {
    writer.int64(message.awayMs);
    writer.tag(56);
  }
  if (message.diskPercent !== undefined) {
    writer.int32(message.diskPercent);
    writer.tag(48);
  }
  if (message.logBytes !== 0) {
    writer.int64(message.logBytes);
    writer.tag(40);
  }
  if (message.replicas !== 0) {
    writer.int32(message.replicas);
    writer.tag(32);
  }
  if (message.rack !== undefined) {
    writer.string(message.rack);
    writer.tag(26);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readBalancedBroker(reader: ProtoReader): BalancedBroker {
  let id: number = 0;
  let state: string = '';
  let rack: string | undefined;
  let replicas: number = 0;
  let logBytes: number = 0;
  let diskPercent: number | undefined;
  let awayMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 18:
        state = reader.string();
        break;
      case 26:
        rack = reader.string();
        break;
      case 32:
        replicas = reader.int32();
        break;
      case 40:
        logBytes = reader.int64();
        break;
      case 48:
        diskPercent = reader.int32();
        break;
      case 56:
        awayMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, state, rack, replicas, logBytes, diskPercent, awayMs };
}

/** The message AdoptTopicRequest. */
export interface AdoptTopicRequest {
  readonly topic: string;
}

/** Encodes and decodes {@link AdoptTopicRequest}. */
export const AdoptTopicRequest: MessageCodec<AdoptTopicRequest> = {
  encode: (message) => encodeWith(message, writeAdoptTopicRequest, 0),
  decode: (bytes) => readAdoptTopicRequest(new ProtoReader(bytes)),
};

export function writeAdoptTopicRequest(writer: ProtoWriter, message: AdoptTopicRequest): void {
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readAdoptTopicRequest(reader: ProtoReader): AdoptTopicRequest {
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

/** The message AdoptTopicResponse. */
export interface AdoptTopicResponse {
  /** The number of partitions that were placed by hand. */
  readonly partitions: number;
}

/** Encodes and decodes {@link AdoptTopicResponse}. */
export const AdoptTopicResponse: MessageCodec<AdoptTopicResponse> = {
  encode: (message) => encodeWith(message, writeAdoptTopicResponse, 0),
  decode: (bytes) => readAdoptTopicResponse(ProtoReader.ofResponse(bytes)),
};

export function writeAdoptTopicResponse(writer: ProtoWriter, message: AdoptTopicResponse): void {
  if (message.partitions !== 0) {
    writer.int32(message.partitions);
    writer.tag(8);
  }
}

export function readAdoptTopicResponse(reader: ProtoReader): AdoptTopicResponse {
  let partitions: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        partitions = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { partitions };
}

/** The methods of the service ottla.v1.Balancer. */
export const balancerService: {
  /** What the balancer does and plans. Any node asks the metadata leader. */
  readonly describeBalancer: RpcMethod<DescribeBalancerRequest, DescribeBalancerResponse>;
  /** Lets the balancer move the partitions of a topic that were placed by hand. */
  readonly adoptTopic: RpcMethod<AdoptTopicRequest, AdoptTopicResponse>;
} = {
  describeBalancer: {
    path: '/ottla.v1.Balancer/DescribeBalancer',
    kind: 'unary',
    request: DescribeBalancerRequest,
    response: DescribeBalancerResponse,
  },
  adoptTopic: {
    path: '/ottla.v1.Balancer/AdoptTopic',
    kind: 'unary',
    request: AdoptTopicRequest,
    response: AdoptTopicResponse,
  },
};
