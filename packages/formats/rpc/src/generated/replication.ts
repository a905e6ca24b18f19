/** Made by scripts/generate.ts from ottla/peer/v1/replication.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** Everything that a follower has to send in one turn. */
export interface ReplicateRequest {
  /** Only in the first request. */
  readonly hello?: ReplicationHello | undefined;
  /** Subscriptions that end. They are handled before new ones. */
  readonly unsubscribe: readonly number[];
  readonly subscribe: readonly ReplicaSubscription[];
  readonly durable: readonly ReplicaDurableEnd[];
  /** The number of bytes of batches that the leader may send in addition to earlier grants. */
  readonly creditBytes: number;
  /**
   * Whether the volume of the follower's logs has less free space than clients need for writes. The leader then sends no records of
   * clients, except those of internal topics.
   */
  readonly lacksSpace: boolean;
}

/** Encodes and decodes {@link ReplicateRequest}. */
export const ReplicateRequest: MessageCodec<ReplicateRequest> = {
  encode: (message) => encodeWith(message, writeReplicateRequest, 0),
  decode: (bytes) => readReplicateRequest(new ProtoReader(bytes)),
};

export function writeReplicateRequest(writer: ProtoWriter, message: ReplicateRequest): void {
  if (message.lacksSpace) {
    writer.bool(message.lacksSpace);
    writer.tag(48);
  }
  if (message.creditBytes !== 0) {
    writer.int64(message.creditBytes);
    writer.tag(40);
  }
  for (let index = message.durable.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeReplicaDurableEnd(writer, message.durable[index] as ReplicaDurableEnd);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  for (let index = message.subscribe.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeReplicaSubscription(writer, message.subscribe[index] as ReplicaSubscription);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.unsubscribe.length > 0) {
    const mark2 = writer.written;
    for (let index = message.unsubscribe.length - 1; index >= 0; index -= 1)
      writer.int64(message.unsubscribe[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.hello !== undefined) {
    const mark1 = writer.written;
    writeReplicationHello(writer, message.hello);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReplicateRequest(reader: ProtoReader): ReplicateRequest {
  let hello: ReplicationHello | undefined;
  const unsubscribe: number[] = [];
  const subscribe: ReplicaSubscription[] = [];
  const durable: ReplicaDurableEnd[] = [];
  let creditBytes: number = 0;
  let lacksSpace: boolean = false;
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
        reader.element();
        unsubscribe.push(reader.int64());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          unsubscribe.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 26: {
        const outer = reader.enter();
        reader.element();
        subscribe.push(readReplicaSubscription(reader));
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        reader.element();
        durable.push(readReplicaDurableEnd(reader));
        reader.leave(outer);
        break;
      }
      case 40:
        creditBytes = reader.int64();
        break;
      case 48:
        lacksSpace = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { hello, unsubscribe, subscribe, durable, creditBytes, lacksSpace };
}

/** The message ReplicationHello. */
export interface ReplicationHello {
  readonly clusterId: string;
  readonly from: number;
  /** The broker epoch of the follower. */
  readonly fromEpoch: number;
  readonly to: number;
}

/** Encodes and decodes {@link ReplicationHello}. */
export const ReplicationHello: MessageCodec<ReplicationHello> = {
  encode: (message) => encodeWith(message, writeReplicationHello, 0),
  decode: (bytes) => readReplicationHello(new ProtoReader(bytes)),
};

export function writeReplicationHello(writer: ProtoWriter, message: ReplicationHello): void {
  if (message.to !== 0) {
    writer.int64(message.to);
    writer.tag(32);
  }
  if (message.fromEpoch !== 0) {
    writer.int64(message.fromEpoch);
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

export function readReplicationHello(reader: ProtoReader): ReplicationHello {
  let clusterId: string = '';
  let from: number = 0;
  let fromEpoch: number = 0;
  let to: number = 0;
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
        fromEpoch = reader.int64();
        break;
      case 32:
        to = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, from, fromEpoch, to };
}

/** Requests the records of one partition, from the end of the follower's log on. */
export interface ReplicaSubscription {
  /** Chosen by the follower, and never used twice on one stream. */
  readonly id: number;
  readonly topicId: string;
  readonly partition: number;
  /** The leader epoch that the follower knows. */
  readonly leaderEpoch: number;
  /** The end of the follower's log. */
  readonly endOffset: number;
  /** The epoch of the last record in it. -1: it has no record. */
  readonly lastEpoch: number;
  /** The end of what the follower's disk has confirmed. */
  readonly durableEndOffset: number;
  /** The end of the tombstones whose removal by compaction the follower knows. */
  readonly removedTombstonesEnd: number;
  /** The first offset of the follower's log. */
  readonly startOffset?: number | undefined;
}

/** Encodes and decodes {@link ReplicaSubscription}. */
export const ReplicaSubscription: MessageCodec<ReplicaSubscription> = {
  encode: (message) => encodeWith(message, writeReplicaSubscription, 0),
  decode: (bytes) => readReplicaSubscription(new ProtoReader(bytes)),
};

export function writeReplicaSubscription(writer: ProtoWriter, message: ReplicaSubscription): void {
  if (message.startOffset !== undefined) {
    writer.int64(message.startOffset);
    writer.tag(72);
  }
  if (message.removedTombstonesEnd !== 0) {
    writer.int64(message.removedTombstonesEnd);
    writer.tag(64);
  }
  if (message.durableEndOffset !== 0) {
    writer.int64(message.durableEndOffset);
    writer.tag(56);
  }
  if (message.lastEpoch !== 0) {
    writer.int32(message.lastEpoch);
    writer.tag(48);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(40);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(32);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(24);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int64(message.id);
    writer.tag(8);
  }
}

export function readReplicaSubscription(reader: ProtoReader): ReplicaSubscription {
  let id: number = 0;
  let topicId: string = '';
  let partition: number = 0;
  let leaderEpoch: number = 0;
  let endOffset: number = 0;
  let lastEpoch: number = 0;
  let durableEndOffset: number = 0;
  let removedTombstonesEnd: number = 0;
  let startOffset: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int64();
        break;
      case 18:
        topicId = reader.string();
        break;
      case 24:
        partition = reader.int32();
        break;
      case 32:
        leaderEpoch = reader.int32();
        break;
      case 40:
        endOffset = reader.int64();
        break;
      case 48:
        lastEpoch = reader.int32();
        break;
      case 56:
        durableEndOffset = reader.int64();
        break;
      case 64:
        removedTombstonesEnd = reader.int64();
        break;
      case 72:
        startOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, topicId, partition, leaderEpoch, endOffset, lastEpoch, durableEndOffset, removedTombstonesEnd, startOffset };
}

/** The message ReplicaDurableEnd. */
export interface ReplicaDurableEnd {
  readonly subscription: number;
  readonly endOffset: number;
  /** The first offset of the follower's log. Sent again when the follower has deleted records. */
  readonly startOffset: number;
}

/** Encodes and decodes {@link ReplicaDurableEnd}. */
export const ReplicaDurableEnd: MessageCodec<ReplicaDurableEnd> = {
  encode: (message) => encodeWith(message, writeReplicaDurableEnd, 0),
  decode: (bytes) => readReplicaDurableEnd(new ProtoReader(bytes)),
};

export function writeReplicaDurableEnd(writer: ProtoWriter, message: ReplicaDurableEnd): void {
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(16);
  }
  if (message.subscription !== 0) {
    writer.int64(message.subscription);
    writer.tag(8);
  }
}

export function readReplicaDurableEnd(reader: ProtoReader): ReplicaDurableEnd {
  let subscription: number = 0;
  let endOffset: number = 0;
  let startOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        subscription = reader.int64();
        break;
      case 16:
        endOffset = reader.int64();
        break;
      case 24:
        startOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { subscription, endOffset, startOffset };
}

/** Everything that a leader sends in one turn. */
export interface ReplicateResponse {
  /** Only in the first response. */
  readonly welcome?: ReplicationWelcome | undefined;
  readonly batches: readonly ReplicaBatches[];
  readonly progress: readonly ReplicaProgress[];
  /** Subscriptions that did not begin because the logs differ. */
  readonly divergences: readonly ReplicaDivergence[];
  /** Subscriptions that have ended, or did not begin. */
  readonly refusals: readonly ReplicaRefusal[];
}

/** Encodes and decodes {@link ReplicateResponse}. */
export const ReplicateResponse: MessageCodec<ReplicateResponse> = {
  encode: (message) => encodeWith(message, writeReplicateResponse, hintReplicateResponse(message)),
  encodeInParts: (message) => partsWith(message, writeReplicateResponse),
  decode: (bytes) => readReplicateResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReplicateResponse(writer: ProtoWriter, message: ReplicateResponse): void {
  for (let index = message.refusals.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeReplicaRefusal(writer, message.refusals[index] as ReplicaRefusal);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  for (let index = message.divergences.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeReplicaDivergence(writer, message.divergences[index] as ReplicaDivergence);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  for (let index = message.progress.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeReplicaProgress(writer, message.progress[index] as ReplicaProgress);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  for (let index = message.batches.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeReplicaBatches(writer, message.batches[index] as ReplicaBatches);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.welcome !== undefined) {
    const mark1 = writer.written;
    writeReplicationWelcome(writer, message.welcome);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintReplicateResponse(message: ReplicateResponse): number {
  let bytes = 64;
  for (const element of message.batches) bytes += hintReplicaBatches(element);
  return bytes;
}

export function readReplicateResponse(reader: ProtoReader): ReplicateResponse {
  let welcome: ReplicationWelcome | undefined;
  const batches: ReplicaBatches[] = [];
  const progress: ReplicaProgress[] = [];
  const divergences: ReplicaDivergence[] = [];
  const refusals: ReplicaRefusal[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        welcome = readReplicationWelcome(reader);
        reader.leave(outer);
        break;
      }
      case 18: {
        const outer = reader.enter();
        reader.element();
        batches.push(readReplicaBatches(reader));
        reader.leave(outer);
        break;
      }
      case 26: {
        const outer = reader.enter();
        reader.element();
        progress.push(readReplicaProgress(reader));
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        reader.element();
        divergences.push(readReplicaDivergence(reader));
        reader.leave(outer);
        break;
      }
      case 42: {
        const outer = reader.enter();
        reader.element();
        refusals.push(readReplicaRefusal(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { welcome, batches, progress, divergences, refusals };
}

/** The message ReplicationWelcome. */
export interface ReplicationWelcome {
  readonly clusterId: string;
  readonly nodeId: number;
}

/** Encodes and decodes {@link ReplicationWelcome}. */
export const ReplicationWelcome: MessageCodec<ReplicationWelcome> = {
  encode: (message) => encodeWith(message, writeReplicationWelcome, 0),
  decode: (bytes) => readReplicationWelcome(new ProtoReader(bytes)),
};

export function writeReplicationWelcome(writer: ProtoWriter, message: ReplicationWelcome): void {
  if (message.nodeId !== 0) {
    writer.int64(message.nodeId);
    writer.tag(16);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readReplicationWelcome(reader: ProtoReader): ReplicationWelcome {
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

/** Successive record batches as the leader stores them, or a piece of one large batch. */
export interface ReplicaBatches {
  readonly subscription: number;
  /** Each element contains one or more complete batches. */
  readonly batches: readonly Uint8Array[];
  /** The bytes of the batch that follow in the next messages. 0: the batches are complete. */
  readonly remainingBytes: number;
  /**
   * The end of the follower's log before these batches. A compacted log may continue at a higher offset. If the follower's log has another
   * end, something was lost, and the follower subscribes again.
   */
  readonly startOffset: number;
  /**
   * The time by which these batches had arrived in the partition. Retention counts from then, so a new replica does not keep old
   * records for another full period. 0: unknown.
   */
  readonly arrivedMs: number;
}

/** Encodes and decodes {@link ReplicaBatches}. */
export const ReplicaBatches: MessageCodec<ReplicaBatches> = {
  encode: (message) => encodeWith(message, writeReplicaBatches, hintReplicaBatches(message)),
  encodeInParts: (message) => partsWith(message, writeReplicaBatches),
  decode: (bytes) => readReplicaBatches(new ProtoReader(bytes)),
};

export function writeReplicaBatches(writer: ProtoWriter, message: ReplicaBatches): void {
  if (message.arrivedMs !== 0) {
    writer.int64(message.arrivedMs);
    writer.tag(40);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(32);
  }
  if (message.remainingBytes !== 0) {
    writer.int64(message.remainingBytes);
    writer.tag(24);
  }
  for (let index = message.batches.length - 1; index >= 0; index -= 1) {
    writer.bytes(message.batches[index] as Uint8Array);
    writer.tag(18);
  }
  if (message.subscription !== 0) {
    writer.int64(message.subscription);
    writer.tag(8);
  }
}

export function hintReplicaBatches(message: ReplicaBatches): number {
  let bytes = 64;
  for (const element of message.batches) bytes += element.length + 8;
  return bytes;
}

export function readReplicaBatches(reader: ProtoReader): ReplicaBatches {
  let subscription: number = 0;
  const batches: Uint8Array[] = [];
  let remainingBytes: number = 0;
  let startOffset: number = 0;
  let arrivedMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        subscription = reader.int64();
        break;
      case 18:
        reader.element();
        batches.push(reader.bytes());
        break;
      case 24:
        remainingBytes = reader.int64();
        break;
      case 32:
        startOffset = reader.int64();
        break;
      case 40:
        arrivedMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { subscription, batches, remainingBytes, startOffset, arrivedMs };
}

/** The message ReplicaProgress. */
export interface ReplicaProgress {
  readonly subscription: number;
  readonly highWatermark: number;
  /** The first offset of the leader's log. The follower deletes the records before it. */
  readonly logStartOffset: number;
  /** The end of the last tombstone that compaction has removed from the leader's log because of its age. */
  readonly removedTombstonesEnd: number;
}

/** Encodes and decodes {@link ReplicaProgress}. */
export const ReplicaProgress: MessageCodec<ReplicaProgress> = {
  encode: (message) => encodeWith(message, writeReplicaProgress, 0),
  decode: (bytes) => readReplicaProgress(new ProtoReader(bytes)),
};

export function writeReplicaProgress(writer: ProtoWriter, message: ReplicaProgress): void {
  if (message.removedTombstonesEnd !== 0) {
    writer.int64(message.removedTombstonesEnd);
    writer.tag(32);
  }
  if (message.logStartOffset !== 0) {
    writer.int64(message.logStartOffset);
    writer.tag(24);
  }
  if (message.highWatermark !== 0) {
    writer.int64(message.highWatermark);
    writer.tag(16);
  }
  if (message.subscription !== 0) {
    writer.int64(message.subscription);
    writer.tag(8);
  }
}

export function readReplicaProgress(reader: ProtoReader): ReplicaProgress {
  let subscription: number = 0;
  let highWatermark: number = 0;
  let logStartOffset: number = 0;
  let removedTombstonesEnd: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        subscription = reader.int64();
        break;
      case 16:
        highWatermark = reader.int64();
        break;
      case 24:
        logStartOffset = reader.int64();
        break;
      case 32:
        removedTombstonesEnd = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { subscription, highWatermark, logStartOffset, removedTombstonesEnd };
}

/** The follower must truncate its log, and subscribe again. */
export interface ReplicaDivergence {
  readonly subscription: number;
  /**
   * The largest epoch of the leader's log that is at most the follower's last epoch, and its end. -1: the leader's log begins after the
   * end of the follower's log, or has nothing in common with it. Then the follower removes everything and begins at `end_offset`.
   */
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link ReplicaDivergence}. */
export const ReplicaDivergence: MessageCodec<ReplicaDivergence> = {
  encode: (message) => encodeWith(message, writeReplicaDivergence, 0),
  decode: (bytes) => readReplicaDivergence(new ProtoReader(bytes)),
};

export function writeReplicaDivergence(writer: ProtoWriter, message: ReplicaDivergence): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(24);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(16);
  }
  if (message.subscription !== 0) {
    writer.int64(message.subscription);
    writer.tag(8);
  }
}

export function readReplicaDivergence(reader: ProtoReader): ReplicaDivergence {
  let subscription: number = 0;
  let leaderEpoch: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        subscription = reader.int64();
        break;
      case 16:
        leaderEpoch = reader.int32();
        break;
      case 24:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { subscription, leaderEpoch, endOffset };
}

/** The message ReplicaRefusal. */
export interface ReplicaRefusal {
  readonly subscription: number;
  /** An error code of the Kafka protocol. */
  readonly code: number;
}

/** Encodes and decodes {@link ReplicaRefusal}. */
export const ReplicaRefusal: MessageCodec<ReplicaRefusal> = {
  encode: (message) => encodeWith(message, writeReplicaRefusal, 0),
  decode: (bytes) => readReplicaRefusal(new ProtoReader(bytes)),
};

export function writeReplicaRefusal(writer: ProtoWriter, message: ReplicaRefusal): void {
  if (message.code !== 0) {
    writer.int32(message.code);
    writer.tag(16);
  }
  if (message.subscription !== 0) {
    writer.int64(message.subscription);
    writer.tag(8);
  }
}

export function readReplicaRefusal(reader: ProtoReader): ReplicaRefusal {
  let subscription: number = 0;
  let code: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        subscription = reader.int64();
        break;
      case 16:
        code = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { subscription, code };
}

/** The methods of the service ottla.peer.v1.Replication. */
export const replicationService: {
  /**
   * A follower opens one stream to each broker that leads partitions of which it has a replica. The first request contains the hello,
   * and the first response the welcome. The server ends the call with FAILED_PRECONDITION if the hello names another cluster or node,
   * or an old broker epoch. After a broken stream, the follower subscribes again with what its log contains then.
   */
  readonly replicate: RpcMethod<ReplicateRequest, ReplicateResponse>;
} = {
  replicate: {
    path: '/ottla.peer.v1.Replication/Replicate',
    kind: 'bidirectional',
    request: ReplicateRequest,
    response: ReplicateResponse,
  },
};
