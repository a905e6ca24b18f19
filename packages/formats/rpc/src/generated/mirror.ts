/** Made by scripts/generate.ts from ottla/peer/v1/mirror.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The message DescribeOwnCopiesRequest. */
export interface DescribeOwnCopiesRequest {
  readonly link: string;
}

/** Encodes and decodes {@link DescribeOwnCopiesRequest}. */
export const DescribeOwnCopiesRequest: MessageCodec<DescribeOwnCopiesRequest> = {
  encode: (message) => encodeWith(message, writeDescribeOwnCopiesRequest, 0),
  decode: (bytes) => readDescribeOwnCopiesRequest(new ProtoReader(bytes)),
};

export function writeDescribeOwnCopiesRequest(writer: ProtoWriter, message: DescribeOwnCopiesRequest): void {
  if (message.link !== '') {
    writer.string(message.link);
    writer.tag(10);
  }
}

export function readDescribeOwnCopiesRequest(reader: ProtoReader): DescribeOwnCopiesRequest {
  let link: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        link = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { link };
}

/** The message DescribeOwnCopiesResponse. */
export interface DescribeOwnCopiesResponse {
  readonly copies: readonly OwnCopy[];
}

/** Encodes and decodes {@link DescribeOwnCopiesResponse}. */
export const DescribeOwnCopiesResponse: MessageCodec<DescribeOwnCopiesResponse> = {
  encode: (message) => encodeWith(message, writeDescribeOwnCopiesResponse, 0),
  decode: (bytes) => readDescribeOwnCopiesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeOwnCopiesResponse(writer: ProtoWriter, message: DescribeOwnCopiesResponse): void {
  for (let index = message.copies.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeOwnCopy(writer, message.copies[index] as OwnCopy);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDescribeOwnCopiesResponse(reader: ProtoReader): DescribeOwnCopiesResponse {
  const copies: OwnCopy[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        copies.push(readOwnCopy(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { copies };
}

/** Numbers are -1 while they are unknown. */
export interface OwnCopy {
  readonly topicId: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  readonly lagRecords: number;
  readonly lagMs: number;
  readonly openTransactions: number;
  readonly isWritable: boolean;
  readonly problem: string;
}

/** Encodes and decodes {@link OwnCopy}. */
export const OwnCopy: MessageCodec<OwnCopy> = {
  encode: (message) => encodeWith(message, writeOwnCopy, 0),
  decode: (bytes) => readOwnCopy(new ProtoReader(bytes)),
};

export function writeOwnCopy(writer: ProtoWriter, message: OwnCopy): void {
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(90);
  }
  if (message.isWritable) {
    writer.bool(message.isWritable);
    writer.tag(80);
  }
  if (message.openTransactions !== 0) {
    writer.int32(message.openTransactions);
    writer.tag(64);
  }
  if (message.lagMs !== 0) {
    writer.int64(message.lagMs);
    writer.tag(56);
  }
  if (message.lagRecords !== 0) {
    writer.int64(message.lagRecords);
    writer.tag(48);
  }
  if (message.sourceEndOffset !== 0) {
    writer.int64(message.sourceEndOffset);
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

export function readOwnCopy(reader: ProtoReader): OwnCopy {
  let topicId: string = '';
  let partition: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  let sourceEndOffset: number = 0;
  let lagRecords: number = 0;
  let lagMs: number = 0;
  let openTransactions: number = 0;
  let isWritable: boolean = false;
  let problem: string = '';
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
        sourceEndOffset = reader.int64();
        break;
      case 48:
        lagRecords = reader.int64();
        break;
      case 56:
        lagMs = reader.int64();
        break;
      case 64:
        openTransactions = reader.int32();
        break;
      case 80:
        isWritable = reader.bool();
        break;
      case 90:
        problem = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, partition, startOffset, endOffset, sourceEndOffset, lagRecords, lagMs, openTransactions, isWritable, problem };
}

/** The message DescribeSpareRateRequest. */
export interface DescribeSpareRateRequest {
  readonly link: string;
}

/** Encodes and decodes {@link DescribeSpareRateRequest}. */
export const DescribeSpareRateRequest: MessageCodec<DescribeSpareRateRequest> = {
  encode: (message) => encodeWith(message, writeDescribeSpareRateRequest, 0),
  decode: (bytes) => readDescribeSpareRateRequest(new ProtoReader(bytes)),
};

export function writeDescribeSpareRateRequest(writer: ProtoWriter, message: DescribeSpareRateRequest): void {
  if (message.link !== '') {
    writer.string(message.link);
    writer.tag(10);
  }
}

export function readDescribeSpareRateRequest(reader: ProtoReader): DescribeSpareRateRequest {
  let link: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        link = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { link };
}

/** The message DescribeSpareRateResponse. */
export interface DescribeSpareRateResponse {
  readonly bytesPerSecond: number;
}

/** Encodes and decodes {@link DescribeSpareRateResponse}. */
export const DescribeSpareRateResponse: MessageCodec<DescribeSpareRateResponse> = {
  encode: (message) => encodeWith(message, writeDescribeSpareRateResponse, 0),
  decode: (bytes) => readDescribeSpareRateResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeSpareRateResponse(writer: ProtoWriter, message: DescribeSpareRateResponse): void {
  if (message.bytesPerSecond !== 0) {
    writer.int64(message.bytesPerSecond);
    writer.tag(8);
  }
}

export function readDescribeSpareRateResponse(reader: ProtoReader): DescribeSpareRateResponse {
  let bytesPerSecond: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        bytesPerSecond = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { bytesPerSecond };
}

/** Carried by `PeerCalls.Carry`. */
export const peerMirrorService: {
  /** The partitions of a mirror that this broker leads. */
  readonly describeOwnCopies: RpcMethod<DescribeOwnCopiesRequest, DescribeOwnCopiesResponse>;
  /** The part of its share of a mirror's rate that this broker has not used lately. */
  readonly describeSpareRate: RpcMethod<DescribeSpareRateRequest, DescribeSpareRateResponse>;
} = {
  describeOwnCopies: {
    path: '/ottla.peer.v1.PeerMirror/DescribeOwnCopies',
    kind: 'unary',
    request: DescribeOwnCopiesRequest,
    response: DescribeOwnCopiesResponse,
  },
  describeSpareRate: {
    path: '/ottla.peer.v1.PeerMirror/DescribeSpareRate',
    kind: 'unary',
    request: DescribeSpareRateRequest,
    response: DescribeSpareRateResponse,
  },
};
