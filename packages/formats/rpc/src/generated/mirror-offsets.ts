/** Made by scripts/generate.ts from ottla/peer/v1/mirror_offsets.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The message StoreMirroredOffsetsRequest. */
export interface StoreMirroredOffsetsRequest {
  /** The sender. A former coordinator of mirrors is refused. */
  readonly from: number;
  readonly groupId: string;
  readonly offsets: readonly MirroredOffset[];
  /** The offsets are the first unfinished records of a share group. From feature level 11. */
  readonly isShare: boolean;
  /** For a share group: the response is the same, but nothing is stored. */
  readonly validateOnly: boolean;
}

/** Encodes and decodes {@link StoreMirroredOffsetsRequest}. */
export const StoreMirroredOffsetsRequest: MessageCodec<StoreMirroredOffsetsRequest> = {
  encode: (message) => encodeWith(message, writeStoreMirroredOffsetsRequest, 0),
  decode: (bytes) => readStoreMirroredOffsetsRequest(new ProtoReader(bytes)),
};

export function writeStoreMirroredOffsetsRequest(writer: ProtoWriter, message: StoreMirroredOffsetsRequest): void {
  if (message.validateOnly) {
    writer.bool(message.validateOnly);
    writer.tag(40);
  }
  if (message.isShare) {
    writer.bool(message.isShare);
    writer.tag(32);
  }
  for (let index = message.offsets.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeMirroredOffset(writer, message.offsets[index] as MirroredOffset);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(18);
  }
  if (message.from !== 0) {
    writer.int32(message.from);
    writer.tag(8);
  }
}

export function readStoreMirroredOffsetsRequest(reader: ProtoReader): StoreMirroredOffsetsRequest {
  let from: number = 0;
  let groupId: string = '';
  const offsets: MirroredOffset[] = [];
  let isShare: boolean = false;
  let validateOnly: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        from = reader.int32();
        break;
      case 18:
        groupId = reader.string();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        offsets.push(readMirroredOffset(reader));
        reader.leave(outer);
        break;
      }
      case 32:
        isShare = reader.bool();
        break;
      case 40:
        validateOnly = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { from, groupId, offsets, isShare, validateOnly };
}

/** The message MirroredOffset. */
export interface MirroredOffset {
  readonly topicId: string;
  readonly partition: number;
  /** -1: the source has none, so a copied one is deleted. */
  readonly offset: number;
  readonly metadata: string;
}

/** Encodes and decodes {@link MirroredOffset}. */
export const MirroredOffset: MessageCodec<MirroredOffset> = {
  encode: (message) => encodeWith(message, writeMirroredOffset, 0),
  decode: (bytes) => readMirroredOffset(new ProtoReader(bytes)),
};

export function writeMirroredOffset(writer: ProtoWriter, message: MirroredOffset): void {
  if (message.metadata !== '') {
    writer.string(message.metadata);
    writer.tag(34);
  }
  if (message.offset !== 0) {
    writer.int64(message.offset);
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

export function readMirroredOffset(reader: ProtoReader): MirroredOffset {
  let topicId: string = '';
  let partition: number = 0;
  let offset: number = 0;
  let metadata: string = '';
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
        offset = reader.int64();
        break;
      case 34:
        metadata = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, partition, offset, metadata };
}

/** The message StoreMirroredOffsetsResponse. */
export interface StoreMirroredOffsetsResponse {
  readonly errorCode: number;
  /** The topics that clients of the group read in this cluster. Their offsets differ and were not changed. */
  readonly ownedTopics: readonly string[];
}

/** Encodes and decodes {@link StoreMirroredOffsetsResponse}. */
export const StoreMirroredOffsetsResponse: MessageCodec<StoreMirroredOffsetsResponse> = {
  encode: (message) => encodeWith(message, writeStoreMirroredOffsetsResponse, 0),
  decode: (bytes) => readStoreMirroredOffsetsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeStoreMirroredOffsetsResponse(writer: ProtoWriter, message: StoreMirroredOffsetsResponse): void {
  for (let index = message.ownedTopics.length - 1; index >= 0; index -= 1) {
    writer.string(message.ownedTopics[index] as string);
    writer.tag(18);
  }
  if (message.errorCode !== 0) {
    writer.int32(message.errorCode);
    writer.tag(8);
  }
}

export function readStoreMirroredOffsetsResponse(reader: ProtoReader): StoreMirroredOffsetsResponse {
  let errorCode: number = 0;
  const ownedTopics: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        errorCode = reader.int32();
        break;
      case 18:
        reader.element();
        ownedTopics.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { errorCode, ownedTopics };
}

/** The methods of the service ottla.peer.v1.MirrorOffsets. */
export const mirrorOffsetsService: {
  readonly storeMirroredOffsets: RpcMethod<StoreMirroredOffsetsRequest, StoreMirroredOffsetsResponse>;
} = {
  storeMirroredOffsets: {
    path: '/ottla.peer.v1.MirrorOffsets/StoreMirroredOffsets',
    kind: 'unary',
    request: StoreMirroredOffsetsRequest,
    response: StoreMirroredOffsetsResponse,
  },
};
