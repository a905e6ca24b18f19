/** Made by scripts/generate.ts from ottla/v1/common.proto. Do not edit. */
import type { MessageCodec } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The error of one item of a request. */
export interface ItemError {
  /**
   * Kafka's error code, never 0. For example 3 UNKNOWN_TOPIC_OR_PARTITION, 6 NOT_LEADER_OR_FOLLOWER,
   * 1 OFFSET_OUT_OF_RANGE.
   */
  readonly code: number;
  /** The error, the affected resource, and what to do. */
  readonly message: string;
}

/** Encodes and decodes {@link ItemError}. */
export const ItemError: MessageCodec<ItemError> = {
  encode: (message) => encodeWith(message, writeItemError, 0),
  decode: (bytes) => readItemError(new ProtoReader(bytes)),
};

export function writeItemError(writer: ProtoWriter, message: ItemError): void {
  if (message.message !== '') {
    writer.string(message.message);
    writer.tag(18);
  }
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(8);
  }
}

export function readItemError(reader: ProtoReader): ItemError {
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

/** The current leader of a partition. Part of errors that mean that the responding node is not the leader. */
export interface PartitionLeader {
  /** The id of the leader, or -1 if there is none. */
  readonly leaderId: number;
  /** The leader epoch, which increases with each change of the leader. */
  readonly leaderEpoch: number;
}

/** Encodes and decodes {@link PartitionLeader}. */
export const PartitionLeader: MessageCodec<PartitionLeader> = {
  encode: (message) => encodeWith(message, writePartitionLeader, 0),
  decode: (bytes) => readPartitionLeader(new ProtoReader(bytes)),
};

export function writePartitionLeader(writer: ProtoWriter, message: PartitionLeader): void {
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(16);
  }
  if (message.leaderId !== 0) {
    writer.int32(message.leaderId);
    writer.tag(8);
  }
}

export function readPartitionLeader(reader: ProtoReader): PartitionLeader {
  let leaderId: number = 0;
  let leaderEpoch: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        leaderId = reader.int32();
        break;
      case 16:
        leaderEpoch = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { leaderId, leaderEpoch };
}

/** A header of a record: a name and a value. A record may have several headers with the same name. */
export interface Header {
  readonly key: string;
  /** Absent: the header has no value (null), which is different from an empty one. */
  readonly value?: Uint8Array | undefined;
}

/** Encodes and decodes {@link Header}. */
export const Header: MessageCodec<Header> = {
  encode: (message) => encodeWith(message, writeHeader, hintHeader(message)),
  encodeInParts: (message) => partsWith(message, writeHeader),
  decode: (bytes) => readHeader(new ProtoReader(bytes)),
};

export function writeHeader(writer: ProtoWriter, message: Header): void {
  if (message.value !== undefined) {
    writer.bytes(message.value);
    writer.tag(18);
  }
  if (message.key !== '') {
    writer.string(message.key);
    writer.tag(10);
  }
}

export function hintHeader(message: Header): number {
  let bytes = 64;
  if (message.value !== undefined) bytes += message.value.length + 8;
  return bytes;
}

export function readHeader(reader: ProtoReader): Header {
  let key: string = '';
  let value: Uint8Array | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        key = reader.string();
        break;
      case 18:
        value = reader.bytes();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { key, value };
}

/** A node of the cluster with its address. */
export interface Node {
  readonly id: number;
  /** The host name or address of the gRPC listener for clients. */
  readonly host: string;
  /** The port of the gRPC listener. */
  readonly port: number;
  /** The rack or zone of the node, or empty. */
  readonly rack: string;
}

/** Encodes and decodes {@link Node}. */
export const Node: MessageCodec<Node> = {
  encode: (message) => encodeWith(message, writeNode, 0),
  decode: (bytes) => readNode(new ProtoReader(bytes)),
};

export function writeNode(writer: ProtoWriter, message: Node): void {
  if (message.rack !== '') {
    writer.string(message.rack);
    writer.tag(34);
  }
  if (message.port !== 0) {
    writer.int32(message.port);
    writer.tag(24);
  }
  if (message.host !== '') {
    writer.string(message.host);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readNode(reader: ProtoReader): Node {
  let id: number = 0;
  let host: string = '';
  let port: number = 0;
  let rack: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 18:
        host = reader.string();
        break;
      case 24:
        port = reader.int32();
        break;
      case 34:
        rack = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, host, port, rack };
}

/** Within one life of a topic, an offset names one record. A restore or a new creation uses offsets again, and so begins another life. */
export interface TopicLife {
  /** 32 hexadecimal digits. It is the id of the topic, except after a restore of the whole cluster. */
  readonly id: string;
  /** The life of positions that were stored without one. It equals `id` only in the first life of the first topic with this name. */
  readonly originId: string;
  /** The lives that this one was restored or mirrored from, and those that it has replaced. */
  readonly continues: readonly ContinuedLife[];
}

/** Encodes and decodes {@link TopicLife}. */
export const TopicLife: MessageCodec<TopicLife> = {
  encode: (message) => encodeWith(message, writeTopicLife, 0),
  decode: (bytes) => readTopicLife(new ProtoReader(bytes)),
};

export function writeTopicLife(writer: ProtoWriter, message: TopicLife): void {
  for (let index = message.continues.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeContinuedLife(writer, message.continues[index] as ContinuedLife);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.originId !== '') {
    writer.string(message.originId);
    writer.tag(18);
  }
  if (message.id !== '') {
    writer.string(message.id);
    writer.tag(10);
  }
}

export function readTopicLife(reader: ProtoReader): TopicLife {
  let id: string = '';
  let originId: string = '';
  const continues: ContinuedLife[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        id = reader.string();
        break;
      case 18:
        originId = reader.string();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        continues.push(readContinuedLife(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { id, originId, continues };
}

/** Another life, and the part that it has in common with the present one. */
export interface ContinuedLife {
  readonly id: string;
  /** By partition. Below its end, each offset names the same record in both lives. A missing end is 0. */
  readonly endOffsets: readonly number[];
  /** Where the other life had come to when a restore replaced it. Missing if that is unknown. */
  readonly replacedAt?: LifeEnd | undefined;
}

/** Encodes and decodes {@link ContinuedLife}. */
export const ContinuedLife: MessageCodec<ContinuedLife> = {
  encode: (message) => encodeWith(message, writeContinuedLife, 0),
  decode: (bytes) => readContinuedLife(new ProtoReader(bytes)),
};

export function writeContinuedLife(writer: ProtoWriter, message: ContinuedLife): void {
  if (message.replacedAt !== undefined) {
    const mark3 = writer.written;
    writeLifeEnd(writer, message.replacedAt);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.endOffsets.length > 0) {
    const mark2 = writer.written;
    for (let index = message.endOffsets.length - 1; index >= 0; index -= 1)
      writer.int64(message.endOffsets[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.id !== '') {
    writer.string(message.id);
    writer.tag(10);
  }
}

export function readContinuedLife(reader: ProtoReader): ContinuedLife {
  let id: string = '';
  const endOffsets: number[] = [];
  let replacedAt: LifeEnd | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        id = reader.string();
        break;
      case 16:
        reader.element();
        endOffsets.push(reader.int64());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          endOffsets.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 26: {
        const outer = reader.enter();
        replacedAt = readLifeEnd(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { id, endOffsets, replacedAt };
}

/** The last state of a life. */
export interface LifeEnd {
  /** By partition. */
  readonly endOffsets: readonly number[];
}

/** Encodes and decodes {@link LifeEnd}. */
export const LifeEnd: MessageCodec<LifeEnd> = {
  encode: (message) => encodeWith(message, writeLifeEnd, 0),
  decode: (bytes) => readLifeEnd(new ProtoReader(bytes)),
};

export function writeLifeEnd(writer: ProtoWriter, message: LifeEnd): void {
  if (message.endOffsets.length > 0) {
    const mark1 = writer.written;
    for (let index = message.endOffsets.length - 1; index >= 0; index -= 1)
      writer.int64(message.endOffsets[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readLifeEnd(reader: ProtoReader): LifeEnd {
  const endOffsets: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        reader.element();
        endOffsets.push(reader.int64());
        break;
      case 10: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          endOffsets.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { endOffsets };
}
