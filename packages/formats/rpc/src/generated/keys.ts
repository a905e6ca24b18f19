/** Made by scripts/generate.ts from ottla/v1/keys.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, hintHeader, readHeader, writeHeader, type ItemError, type Header } from './common.ts';

const noBytes = new Uint8Array(0);

/** The partition of a request. */
export interface KeyedPartition {
  /** The name of the topic. May be empty when topic_id is set. */
  readonly topic: string;
  /** The id of the topic as 32 hexadecimal digits. May be empty when topic is set. If both are set, they must match. */
  readonly topicId: string;
  readonly partition: number;
  /** The leader epoch that the client knows. A leader with another one refuses the request. */
  readonly currentLeaderEpoch?: number | undefined;
  /** The life of the topic to which the positions belong; see TopicLife. In another life, the leader responds with UNKNOWN_TOPIC_ID. */
  readonly lifeId?: string | undefined;
}

/** Encodes and decodes {@link KeyedPartition}. */
export const KeyedPartition: MessageCodec<KeyedPartition> = {
  encode: (message) => encodeWith(message, writeKeyedPartition, 0),
  decode: (bytes) => readKeyedPartition(new ProtoReader(bytes)),
};

export function writeKeyedPartition(writer: ProtoWriter, message: KeyedPartition): void {
  if (message.lifeId !== undefined) {
    writer.string(message.lifeId);
    writer.tag(42);
  }
  if (message.currentLeaderEpoch !== undefined) {
    writer.int32(message.currentLeaderEpoch);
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
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readKeyedPartition(reader: ProtoReader): KeyedPartition {
  let topic: string = '';
  let topicId: string = '';
  let partition: number = 0;
  let currentLeaderEpoch: number | undefined;
  let lifeId: string | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 18:
        topicId = reader.string();
        break;
      case 24:
        partition = reader.int32();
        break;
      case 32:
        currentLeaderEpoch = reader.int32();
        break;
      case 42:
        lifeId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, topicId, partition, currentLeaderEpoch, lifeId };
}

/** The message ReadKeyRequest. */
export interface ReadKeyRequest {
  /** Chosen by the client. Unique among the requests in flight on this stream. */
  readonly correlationId: number;
  readonly target?: KeyedPartition | undefined;
  readonly key: Uint8Array;
  /** The lowest position to read. Beyond the end of the partition: OFFSET_OUT_OF_RANGE. */
  readonly startOffset: number;
  /** Only positions below it are read. Absent: no bound. */
  readonly endOffset?: number | undefined;
  /** Begin with the newest record of the range. */
  readonly backwards: boolean;
  /** 0: as many as a page takes. */
  readonly maxRecords: number;
  /** Also read the records of open and aborted transactions. */
  readonly readUncommitted: boolean;
  /** How long the server may wait if the range has no record yet, in milliseconds. */
  readonly maxWaitMs: number;
  /** The records of this open transaction count as committed. */
  readonly transaction?: KeyTransaction | undefined;
  /**
   * The node first confirms with the metadata leader that it still leads the partition, so the page has every record that was acknowledged
   * before the request. Nodes before feature level 15 ignore it.
   */
  readonly confirmLeader?: boolean | undefined;
}

/** Encodes and decodes {@link ReadKeyRequest}. */
export const ReadKeyRequest: MessageCodec<ReadKeyRequest> = {
  encode: (message) => encodeWith(message, writeReadKeyRequest, hintReadKeyRequest(message)),
  encodeInParts: (message) => partsWith(message, writeReadKeyRequest),
  decode: (bytes) => readReadKeyRequest(new ProtoReader(bytes)),
};

export function writeReadKeyRequest(writer: ProtoWriter, message: ReadKeyRequest): void {
  if (message.confirmLeader !== undefined) {
    writer.bool(message.confirmLeader);
    writer.tag(88);
  }
  if (message.transaction !== undefined) {
    const mark10 = writer.written;
    writeKeyTransaction(writer, message.transaction);
    writer.lengthSince(mark10);
    writer.tag(82);
  }
  if (message.maxWaitMs !== 0) {
    writer.int32(message.maxWaitMs);
    writer.tag(72);
  }
  if (message.readUncommitted) {
    writer.bool(message.readUncommitted);
    writer.tag(64);
  }
  if (message.maxRecords !== 0) {
    writer.int32(message.maxRecords);
    writer.tag(56);
  }
  if (message.backwards) {
    writer.bool(message.backwards);
    writer.tag(48);
  }
  if (message.endOffset !== undefined) {
    writer.int64(message.endOffset);
    writer.tag(40);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(32);
  }
  if (message.key.length > 0) {
    writer.bytes(message.key);
    writer.tag(26);
  }
  if (message.target !== undefined) {
    const mark2 = writer.written;
    writeKeyedPartition(writer, message.target);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.correlationId !== 0) {
    writer.int64(message.correlationId);
    writer.tag(8);
  }
}

export function hintReadKeyRequest(message: ReadKeyRequest): number {
  let bytes = 64;
  bytes += message.key.length + 8;
  return bytes;
}

export function readReadKeyRequest(reader: ProtoReader): ReadKeyRequest {
  let correlationId: number = 0;
  let target: KeyedPartition | undefined;
  let key: Uint8Array = noBytes;
  let startOffset: number = 0;
  let endOffset: number | undefined;
  let backwards: boolean = false;
  let maxRecords: number = 0;
  let readUncommitted: boolean = false;
  let maxWaitMs: number = 0;
  let transaction: KeyTransaction | undefined;
  let confirmLeader: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        correlationId = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        target = readKeyedPartition(reader);
        reader.leave(outer);
        break;
      }
      case 26:
        key = reader.bytes();
        break;
      case 32:
        startOffset = reader.int64();
        break;
      case 40:
        endOffset = reader.int64();
        break;
      case 48:
        backwards = reader.bool();
        break;
      case 56:
        maxRecords = reader.int32();
        break;
      case 64:
        readUncommitted = reader.bool();
        break;
      case 72:
        maxWaitMs = reader.int32();
        break;
      case 82: {
        const outer = reader.enter();
        transaction = readKeyTransaction(reader);
        reader.leave(outer);
        break;
      }
      case 88:
        confirmLeader = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { correlationId, target, key, startOffset, endOffset, backwards, maxRecords, readUncommitted, maxWaitMs, transaction, confirmLeader };
}

/** A transaction of the service Transactions. */
export interface KeyTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Encodes and decodes {@link KeyTransaction}. */
export const KeyTransaction: MessageCodec<KeyTransaction> = {
  encode: (message) => encodeWith(message, writeKeyTransaction, 0),
  decode: (bytes) => readKeyTransaction(new ProtoReader(bytes)),
};

export function writeKeyTransaction(writer: ProtoWriter, message: KeyTransaction): void {
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(24);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
    writer.tag(16);
  }
  if (message.transactionalId !== '') {
    writer.string(message.transactionalId);
    writer.tag(10);
  }
}

export function readKeyTransaction(reader: ProtoReader): KeyTransaction {
  let transactionalId: string = '';
  let producerId: number = 0;
  let producerEpoch: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        transactionalId = reader.string();
        break;
      case 16:
        producerId = reader.int64();
        break;
      case 24:
        producerEpoch = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { transactionalId, producerId, producerEpoch };
}

/** The message ReadKeyResponse. */
export interface ReadKeyResponse {
  readonly correlationId: number;
  readonly error?: ItemError | undefined;
  readonly records: readonly KeyedRecord[];
  /** The range may have further records. Continue beyond the last one of this page. */
  readonly full: boolean;
  /** The end of what could be read of this key. Unless the page is full, a reader that follows the key continues there. */
  readonly endOffset: number;
  /** The key has a record at end_offset whose transaction may still be open. */
  readonly blocked: boolean;
  /** The records of the partition below it are deleted. */
  readonly logStartOffset: number;
}

/** Encodes and decodes {@link ReadKeyResponse}. */
export const ReadKeyResponse: MessageCodec<ReadKeyResponse> = {
  encode: (message) => encodeWith(message, writeReadKeyResponse, hintReadKeyResponse(message)),
  encodeInParts: (message) => partsWith(message, writeReadKeyResponse),
  decode: (bytes) => readReadKeyResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReadKeyResponse(writer: ProtoWriter, message: ReadKeyResponse): void {
  if (message.logStartOffset !== 0) {
    writer.int64(message.logStartOffset);
    writer.tag(56);
  }
  if (message.blocked) {
    writer.bool(message.blocked);
    writer.tag(48);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(40);
  }
  if (message.full) {
    writer.bool(message.full);
    writer.tag(32);
  }
  for (let index = message.records.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeKeyedRecord(writer, message.records[index] as KeyedRecord);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.error !== undefined) {
    const mark2 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.correlationId !== 0) {
    writer.int64(message.correlationId);
    writer.tag(8);
  }
}

export function hintReadKeyResponse(message: ReadKeyResponse): number {
  let bytes = 64;
  for (const element of message.records) bytes += hintKeyedRecord(element);
  return bytes;
}

export function readReadKeyResponse(reader: ProtoReader): ReadKeyResponse {
  let correlationId: number = 0;
  let error: ItemError | undefined;
  const records: KeyedRecord[] = [];
  let full: boolean = false;
  let endOffset: number = 0;
  let blocked: boolean = false;
  let logStartOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        correlationId = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 26: {
        const outer = reader.enter();
        reader.element();
        records.push(readKeyedRecord(reader));
        reader.leave(outer);
        break;
      }
      case 32:
        full = reader.bool();
        break;
      case 40:
        endOffset = reader.int64();
        break;
      case 48:
        blocked = reader.bool();
        break;
      case 56:
        logStartOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { correlationId, error, records, full, endOffset, blocked, logStartOffset };
}

/** A record that was read. */
export interface KeyedRecord {
  readonly position: number;
  /** Milliseconds since 1970. */
  readonly timestampMs: number;
  /** Absent: no value (null). */
  readonly value?: Uint8Array | undefined;
  readonly headers: readonly Header[];
}

/** Encodes and decodes {@link KeyedRecord}. */
export const KeyedRecord: MessageCodec<KeyedRecord> = {
  encode: (message) => encodeWith(message, writeKeyedRecord, hintKeyedRecord(message)),
  encodeInParts: (message) => partsWith(message, writeKeyedRecord),
  decode: (bytes) => readKeyedRecord(new ProtoReader(bytes)),
};

export function writeKeyedRecord(writer: ProtoWriter, message: KeyedRecord): void {
  for (let index = message.headers.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeHeader(writer, message.headers[index] as Header);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.value !== undefined) {
    writer.bytes(message.value);
    writer.tag(26);
  }
  if (message.timestampMs !== 0) {
    writer.int64(message.timestampMs);
    writer.tag(16);
  }
  if (message.position !== 0) {
    writer.int64(message.position);
    writer.tag(8);
  }
}

export function hintKeyedRecord(message: KeyedRecord): number {
  let bytes = 64;
  if (message.value !== undefined) bytes += message.value.length + 8;
  for (const element of message.headers) bytes += hintHeader(element);
  return bytes;
}

export function readKeyedRecord(reader: ProtoReader): KeyedRecord {
  let position: number = 0;
  let timestampMs: number = 0;
  let value: Uint8Array | undefined;
  const headers: Header[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        position = reader.int64();
        break;
      case 16:
        timestampMs = reader.int64();
        break;
      case 26:
        value = reader.bytes();
        break;
      case 34: {
        const outer = reader.enter();
        reader.element();
        headers.push(readHeader(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { position, timestampMs, value, headers };
}

/** The message AppendToKeysRequest. */
export interface AppendToKeysRequest {
  /** Chosen by the client. Unique among the requests in flight on this stream. */
  readonly correlationId: number;
  readonly target?: KeyedPartition | undefined;
  /** At most 1000. Each one succeeds or fails by itself. */
  readonly appends: readonly ConditionalAppend[];
}

/** Encodes and decodes {@link AppendToKeysRequest}. */
export const AppendToKeysRequest: MessageCodec<AppendToKeysRequest> = {
  encode: (message) => encodeWith(message, writeAppendToKeysRequest, hintAppendToKeysRequest(message)),
  encodeInParts: (message) => partsWith(message, writeAppendToKeysRequest),
  decode: (bytes) => readAppendToKeysRequest(new ProtoReader(bytes)),
};

export function writeAppendToKeysRequest(writer: ProtoWriter, message: AppendToKeysRequest): void {
  for (let index = message.appends.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeConditionalAppend(writer, message.appends[index] as ConditionalAppend);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.target !== undefined) {
    const mark2 = writer.written;
    writeKeyedPartition(writer, message.target);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.correlationId !== 0) {
    writer.int64(message.correlationId);
    writer.tag(8);
  }
}

export function hintAppendToKeysRequest(message: AppendToKeysRequest): number {
  let bytes = 64;
  for (const element of message.appends) bytes += hintConditionalAppend(element);
  return bytes;
}

export function readAppendToKeysRequest(reader: ProtoReader): AppendToKeysRequest {
  let correlationId: number = 0;
  let target: KeyedPartition | undefined;
  const appends: ConditionalAppend[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        correlationId = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        target = readKeyedPartition(reader);
        reader.leave(outer);
        break;
      }
      case 26: {
        const outer = reader.enter();
        reader.element();
        appends.push(readConditionalAppend(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { correlationId, target, appends };
}

/** Records of one key, of which all or none are stored. */
export interface ConditionalAppend {
  readonly key: Uint8Array;
  /** The position that the key must have; -1 if it must have no record. Exactly one of this field and `terms` must be set. */
  readonly expectedPosition?: number | undefined;
  /** At least one. Together they must fit into `max.message.bytes`. */
  readonly records: readonly NewKeyedRecord[];
  /**
   * At most 128 bytes that no other append of this key has. The last record stores them in the header `ottla-append-id`. Empty: a
   * repetition of this append is a conflict.
   */
  readonly id: Uint8Array;
  /** The append was never sent before. This saves the search for its id. */
  readonly firstAttempt: boolean;
  /** Needs feature level 11. It replaces expected_position, so that a node that does not know it responds with INVALID_REQUEST. */
  readonly terms?: AppendTerms | undefined;
}

/** Encodes and decodes {@link ConditionalAppend}. */
export const ConditionalAppend: MessageCodec<ConditionalAppend> = {
  encode: (message) => encodeWith(message, writeConditionalAppend, hintConditionalAppend(message)),
  encodeInParts: (message) => partsWith(message, writeConditionalAppend),
  decode: (bytes) => readConditionalAppend(new ProtoReader(bytes)),
};

export function writeConditionalAppend(writer: ProtoWriter, message: ConditionalAppend): void {
  if (message.terms !== undefined) {
    const mark6 = writer.written;
    writeAppendTerms(writer, message.terms);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.firstAttempt) {
    writer.bool(message.firstAttempt);
    writer.tag(40);
  }
  if (message.id.length > 0) {
    writer.bytes(message.id);
    writer.tag(34);
  }
  for (let index = message.records.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeNewKeyedRecord(writer, message.records[index] as NewKeyedRecord);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.expectedPosition !== undefined) {
    writer.int64(message.expectedPosition);
    writer.tag(16);
  }
  if (message.key.length > 0) {
    writer.bytes(message.key);
    writer.tag(10);
  }
}

export function hintConditionalAppend(message: ConditionalAppend): number {
  let bytes = 64;
  bytes += message.key.length + 8;
  for (const element of message.records) bytes += hintNewKeyedRecord(element);
  bytes += message.id.length + 8;
  return bytes;
}

export function readConditionalAppend(reader: ProtoReader): ConditionalAppend {
  let key: Uint8Array = noBytes;
  let expectedPosition: number | undefined;
  const records: NewKeyedRecord[] = [];
  let id: Uint8Array = noBytes;
  let firstAttempt: boolean = false;
  let terms: AppendTerms | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        key = reader.bytes();
        break;
      case 16:
        expectedPosition = reader.int64();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        records.push(readNewKeyedRecord(reader));
        reader.leave(outer);
        break;
      }
      case 34:
        id = reader.bytes();
        break;
      case 40:
        firstAttempt = reader.bool();
        break;
      case 50: {
        const outer = reader.enter();
        terms = readAppendTerms(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { key, expectedPosition, records, id, firstAttempt, terms };
}

/** The condition of an append in a transaction, or with deduplication. */
export interface AppendTerms {
  /** As in ConditionalAppend. Absent: INVALID_REQUEST. */
  readonly expectedPosition?: number | undefined;
  /** The records count only if it commits. Until it ends, it holds the key: no other conditional append of the key is stored. */
  readonly transaction?: KeyTransaction | undefined;
  /**
   * In a transaction: the producer's next sequence number in the partition. No other write of it may be in flight there. The records use
   * up their numbers unless the result is an error, a conflict or a duplicate.
   */
  readonly baseSequence: number;
  /**
   * The append is a duplicate if the key got one with this field and this id less than so many milliseconds ago, whatever position is
   * expected. The last record stores the leader's time, the number of records and the expected position in the header
   * `ottla-append-stamp`, as in `1700000000000:2:17`. 0 only stores that header, for a writer that has searched the history itself.
   */
  readonly deduplicateMs?: number | undefined;
}

/** Encodes and decodes {@link AppendTerms}. */
export const AppendTerms: MessageCodec<AppendTerms> = {
  encode: (message) => encodeWith(message, writeAppendTerms, 0),
  decode: (bytes) => readAppendTerms(new ProtoReader(bytes)),
};

export function writeAppendTerms(writer: ProtoWriter, message: AppendTerms): void {
  if (message.deduplicateMs !== undefined) {
    writer.int64(message.deduplicateMs);
    writer.tag(32);
  }
  if (message.baseSequence !== 0) {
    writer.int32(message.baseSequence);
    writer.tag(24);
  }
  if (message.transaction !== undefined) {
    const mark2 = writer.written;
    writeKeyTransaction(writer, message.transaction);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.expectedPosition !== undefined) {
    writer.int64(message.expectedPosition);
    writer.tag(8);
  }
}

export function readAppendTerms(reader: ProtoReader): AppendTerms {
  let expectedPosition: number | undefined;
  let transaction: KeyTransaction | undefined;
  let baseSequence: number = 0;
  let deduplicateMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        expectedPosition = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        transaction = readKeyTransaction(reader);
        reader.leave(outer);
        break;
      }
      case 24:
        baseSequence = reader.int32();
        break;
      case 32:
        deduplicateMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { expectedPosition, transaction, baseSequence, deduplicateMs };
}

/** A record to append. */
export interface NewKeyedRecord {
  /** Absent: no value (null), which deletes the key in a compacted topic. */
  readonly value?: Uint8Array | undefined;
  readonly headers: readonly Header[];
  /** Milliseconds since 1970. Absent: the server's time. */
  readonly timestampMs?: number | undefined;
}

/** Encodes and decodes {@link NewKeyedRecord}. */
export const NewKeyedRecord: MessageCodec<NewKeyedRecord> = {
  encode: (message) => encodeWith(message, writeNewKeyedRecord, hintNewKeyedRecord(message)),
  encodeInParts: (message) => partsWith(message, writeNewKeyedRecord),
  decode: (bytes) => readNewKeyedRecord(new ProtoReader(bytes)),
};

export function writeNewKeyedRecord(writer: ProtoWriter, message: NewKeyedRecord): void {
  if (message.timestampMs !== undefined) {
    writer.int64(message.timestampMs);
    writer.tag(24);
  }
  for (let index = message.headers.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeHeader(writer, message.headers[index] as Header);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.value !== undefined) {
    writer.bytes(message.value);
    writer.tag(10);
  }
}

export function hintNewKeyedRecord(message: NewKeyedRecord): number {
  let bytes = 64;
  if (message.value !== undefined) bytes += message.value.length + 8;
  for (const element of message.headers) bytes += hintHeader(element);
  return bytes;
}

export function readNewKeyedRecord(reader: ProtoReader): NewKeyedRecord {
  let value: Uint8Array | undefined;
  const headers: Header[] = [];
  let timestampMs: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        value = reader.bytes();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        headers.push(readHeader(reader));
        reader.leave(outer);
        break;
      }
      case 24:
        timestampMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { value, headers, timestampMs };
}

/** The message AppendToKeysResponse. */
export interface AppendToKeysResponse {
  readonly correlationId: number;
  /** One result for each append of the request, in the same order. */
  readonly results: readonly ConditionalAppendResult[];
}

/** Encodes and decodes {@link AppendToKeysResponse}. */
export const AppendToKeysResponse: MessageCodec<AppendToKeysResponse> = {
  encode: (message) => encodeWith(message, writeAppendToKeysResponse, 0),
  decode: (bytes) => readAppendToKeysResponse(ProtoReader.ofResponse(bytes)),
};

export function writeAppendToKeysResponse(writer: ProtoWriter, message: AppendToKeysResponse): void {
  for (let index = message.results.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeConditionalAppendResult(writer, message.results[index] as ConditionalAppendResult);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.correlationId !== 0) {
    writer.int64(message.correlationId);
    writer.tag(8);
  }
}

export function readAppendToKeysResponse(reader: ProtoReader): AppendToKeysResponse {
  let correlationId: number = 0;
  const results: ConditionalAppendResult[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        correlationId = reader.int64();
        break;
      case 18: {
        const outer = reader.enter();
        reader.element();
        results.push(readConditionalAppendResult(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { correlationId, results };
}

/** The records are stored if there is neither an error nor a conflict. */
export interface ConditionalAppendResult {
  readonly error?: ItemError | undefined;
  /** The key has another position than the expected one. */
  readonly conflict: boolean;
  /** The position of the last appended record; after a conflict, that of the key. */
  readonly position: number;
  /** An earlier append with this id has stored the records. Not set for an earlier attempt with the same transaction and sequence number. */
  readonly duplicate: boolean;
  /**
   * With an error: this attempt may have stored the records. With a conflict: an earlier attempt may have, because it had no id, or
   * because compaction or retention may have removed its records.
   */
  readonly mayBeStored: boolean;
  /** With CONCURRENT_TRANSACTIONS: another open transaction holds the key. `position` is the one before its records. */
  readonly held: boolean;
  /** With INVALID_REQUEST: the append that ends at `position` has this id and other records. */
  readonly idReused: boolean;
}

/** Encodes and decodes {@link ConditionalAppendResult}. */
export const ConditionalAppendResult: MessageCodec<ConditionalAppendResult> = {
  encode: (message) => encodeWith(message, writeConditionalAppendResult, 0),
  decode: (bytes) => readConditionalAppendResult(new ProtoReader(bytes)),
};

export function writeConditionalAppendResult(writer: ProtoWriter, message: ConditionalAppendResult): void {
  if (message.idReused) {
    writer.bool(message.idReused);
    writer.tag(56);
  }
  if (message.held) {
    writer.bool(message.held);
    writer.tag(48);
  }
  if (message.mayBeStored) {
    writer.bool(message.mayBeStored);
    writer.tag(40);
  }
  if (message.duplicate) {
    writer.bool(message.duplicate);
    writer.tag(32);
  }
  if (message.position !== 0) {
    writer.int64(message.position);
    writer.tag(24);
  }
  if (message.conflict) {
    writer.bool(message.conflict);
    writer.tag(16);
  }
  if (message.error !== undefined) {
    const mark1 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readConditionalAppendResult(reader: ProtoReader): ConditionalAppendResult {
  let error: ItemError | undefined;
  let conflict: boolean = false;
  let position: number = 0;
  let duplicate: boolean = false;
  let mayBeStored: boolean = false;
  let held: boolean = false;
  let idReused: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        conflict = reader.bool();
        break;
      case 24:
        position = reader.int64();
        break;
      case 32:
        duplicate = reader.bool();
        break;
      case 40:
        mayBeStored = reader.bool();
        break;
      case 48:
        held = reader.bool();
        break;
      case 56:
        idReused = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { error, conflict, position, duplicate, mayBeStored, held, idReused };
}

/** The methods of the service ottla.v1.Keys. */
export const keysService: {
  /** Reads a page of a key's history, or waits for its next record. */
  readonly readKey: RpcMethod<ReadKeyRequest, ReadKeyResponse>;
  /** Appends records if their key has the expected position. The response is sent when all in-sync replicas have them. */
  readonly appendToKeys: RpcMethod<AppendToKeysRequest, AppendToKeysResponse>;
} = {
  readKey: {
    path: '/ottla.v1.Keys/ReadKey',
    kind: 'bidirectional',
    request: ReadKeyRequest,
    response: ReadKeyResponse,
  },
  appendToKeys: {
    path: '/ottla.v1.Keys/AppendToKeys',
    kind: 'bidirectional',
    request: AppendToKeysRequest,
    response: AppendToKeysResponse,
  },
};
