/** Made by scripts/generate.ts from ottla/v1/transactions.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, readNode, writeNode, type ItemError, type Node } from './common.ts';
import { readCommitOffsetsRequest, writeCommitOffsetsRequest, readCommitOffsetResult, writeCommitOffsetResult, type CommitOffsetsRequest, type CommitOffsetResult } from './membership.ts';

/** The message TransactRequest. */
export interface TransactRequest {
  /** Chosen by the client; the response has the same id. */
  readonly correlationId: number;
  readonly transactionalId: string;
  /** From the last response to `init` or `end`. For the first `init` of a producer, both are -1. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly call?:
    | { readonly kind: 'init'; readonly value: InitTransactions }
    | { readonly kind: 'commitOffsets'; readonly value: CommitOffsetsRequest }
    | { readonly kind: 'end'; readonly value: EndTransaction }
    | undefined;
}

/** Encodes and decodes {@link TransactRequest}. */
export const TransactRequest: MessageCodec<TransactRequest> = {
  encode: (message) => encodeWith(message, writeTransactRequest, 0),
  decode: (bytes) => readTransactRequest(new ProtoReader(bytes)),
};

export function writeTransactRequest(writer: ProtoWriter, message: TransactRequest): void {
  if (message.call?.kind === 'end') {
    const mark7 = writer.written;
    writeEndTransaction(writer, message.call.value);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.call?.kind === 'commitOffsets') {
    const mark6 = writer.written;
    writeCommitOffsetsRequest(writer, message.call.value);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.call?.kind === 'init') {
    const mark5 = writer.written;
    writeInitTransactions(writer, message.call.value);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(32);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
    writer.tag(24);
  }
  if (message.transactionalId !== '') {
    writer.string(message.transactionalId);
    writer.tag(18);
  }
  if (message.correlationId !== 0) {
    writer.int64(message.correlationId);
    writer.tag(8);
  }
}

export function readTransactRequest(reader: ProtoReader): TransactRequest {
  let correlationId: number = 0;
  let transactionalId: string = '';
  let producerId: number = 0;
  let producerEpoch: number = 0;
  let call: TransactRequest['call'];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        correlationId = reader.int64();
        break;
      case 18:
        transactionalId = reader.string();
        break;
      case 24:
        producerId = reader.int64();
        break;
      case 32:
        producerEpoch = reader.int32();
        break;
      case 42: {
        const outer = reader.enter();
        call = { kind: 'init', value: readInitTransactions(reader) };
        reader.leave(outer);
        break;
      }
      case 50: {
        const outer = reader.enter();
        call = { kind: 'commitOffsets', value: readCommitOffsetsRequest(reader) };
        reader.leave(outer);
        break;
      }
      case 58: {
        const outer = reader.enter();
        call = { kind: 'end', value: readEndTransaction(reader) };
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { correlationId, transactionalId, producerId, producerEpoch, call };
}

/**
 * Aborts an open transaction of the transactional id, and fences earlier producers. With a producer id and an epoch, it fails with
 * PRODUCER_FENCED if another producer has taken the transactional id.
 */
export interface InitTransactions {
  /** How long a transaction may stay open, in milliseconds. At most `transaction.max.timeout.ms`. */
  readonly timeoutMs: number;
}

/** Encodes and decodes {@link InitTransactions}. */
export const InitTransactions: MessageCodec<InitTransactions> = {
  encode: (message) => encodeWith(message, writeInitTransactions, 0),
  decode: (bytes) => readInitTransactions(new ProtoReader(bytes)),
};

export function writeInitTransactions(writer: ProtoWriter, message: InitTransactions): void {
  if (message.timeoutMs !== 0) {
    writer.int32(message.timeoutMs);
    writer.tag(8);
  }
}

export function readInitTransactions(reader: ProtoReader): InitTransactions {
  let timeoutMs: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        timeoutMs = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { timeoutMs };
}

/**
 * Ends the transaction. Send a commit only after all writes are acknowledged. The response means that the decision is stored;
 * readers see the records a moment later.
 */
export interface EndTransaction {
  /** False aborts. */
  readonly commit: boolean;
  /**
   * Respond only when all partitions have the outcome, so that the next read has the records. Repeat the call after
   * CONCURRENT_TRANSACTIONS.
   */
  readonly awaitMarkers?: boolean | undefined;
}

/** Encodes and decodes {@link EndTransaction}. */
export const EndTransaction: MessageCodec<EndTransaction> = {
  encode: (message) => encodeWith(message, writeEndTransaction, 0),
  decode: (bytes) => readEndTransaction(new ProtoReader(bytes)),
};

export function writeEndTransaction(writer: ProtoWriter, message: EndTransaction): void {
  if (message.awaitMarkers !== undefined) {
    writer.bool(message.awaitMarkers);
    writer.tag(16);
  }
  if (message.commit) {
    writer.bool(message.commit);
    writer.tag(8);
  }
}

export function readEndTransaction(reader: ProtoReader): EndTransaction {
  let commit: boolean = false;
  let awaitMarkers: boolean | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        commit = reader.bool();
        break;
      case 16:
        awaitMarkers = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { commit, awaitMarkers };
}

/** The message TransactResponse. */
export interface TransactResponse {
  readonly correlationId: number;
  /** Absent: the call has succeeded. */
  readonly error?: ItemError | undefined;
  /**
   * With NOT_COORDINATOR: the node to ask. `commit_offsets` goes to the coordinator of the group, the other calls go to the
   * coordinator of the transactional id.
   */
  readonly coordinator?: Node | undefined;
  /** After `init` and `end`: the identity for the next transaction. Otherwise -1. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** After `commit_offsets`: one result for each offset, in the same order. */
  readonly offsets: readonly CommitOffsetResult[];
  /** After `init` and `end`: the time without a transaction after which the transactional id expires. 0: unknown. */
  readonly idExpirationMs: number;
}

/** Encodes and decodes {@link TransactResponse}. */
export const TransactResponse: MessageCodec<TransactResponse> = {
  encode: (message) => encodeWith(message, writeTransactResponse, 0),
  decode: (bytes) => readTransactResponse(ProtoReader.ofResponse(bytes)),
};

export function writeTransactResponse(writer: ProtoWriter, message: TransactResponse): void {
  if (message.idExpirationMs !== 0) {
    writer.int64(message.idExpirationMs);
    writer.tag(56);
  }
  for (let index = message.offsets.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeCommitOffsetResult(writer, message.offsets[index] as CommitOffsetResult);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(40);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
    writer.tag(32);
  }
  if (message.coordinator !== undefined) {
    const mark3 = writer.written;
    writeNode(writer, message.coordinator);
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

export function readTransactResponse(reader: ProtoReader): TransactResponse {
  let correlationId: number = 0;
  let error: ItemError | undefined;
  let coordinator: Node | undefined;
  let producerId: number = 0;
  let producerEpoch: number = 0;
  const offsets: CommitOffsetResult[] = [];
  let idExpirationMs: number = 0;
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
        coordinator = readNode(reader);
        reader.leave(outer);
        break;
      }
      case 32:
        producerId = reader.int64();
        break;
      case 40:
        producerEpoch = reader.int32();
        break;
      case 50: {
        const outer = reader.enter();
        reader.element();
        offsets.push(readCommitOffsetResult(reader));
        reader.leave(outer);
        break;
      }
      case 56:
        idExpirationMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { correlationId, error, coordinator, producerId, producerEpoch, offsets, idExpirationMs };
}

/** The message ListTransactionsRequest. */
export interface ListTransactionsRequest {
  /** Only these states. Empty: all. */
  readonly states: readonly string[];
}

/** Encodes and decodes {@link ListTransactionsRequest}. */
export const ListTransactionsRequest: MessageCodec<ListTransactionsRequest> = {
  encode: (message) => encodeWith(message, writeListTransactionsRequest, 0),
  decode: (bytes) => readListTransactionsRequest(new ProtoReader(bytes)),
};

export function writeListTransactionsRequest(writer: ProtoWriter, message: ListTransactionsRequest): void {
  for (let index = message.states.length - 1; index >= 0; index -= 1) {
    writer.string(message.states[index] as string);
    writer.tag(10);
  }
}

export function readListTransactionsRequest(reader: ProtoReader): ListTransactionsRequest {
  const states: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        reader.element();
        states.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { states };
}

/** The message ListTransactionsResponse. */
export interface ListTransactionsResponse {
  readonly transactions: readonly TransactionDescription[];
}

/** Encodes and decodes {@link ListTransactionsResponse}. */
export const ListTransactionsResponse: MessageCodec<ListTransactionsResponse> = {
  encode: (message) => encodeWith(message, writeListTransactionsResponse, 0),
  decode: (bytes) => readListTransactionsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListTransactionsResponse(writer: ProtoWriter, message: ListTransactionsResponse): void {
  for (let index = message.transactions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeTransactionDescription(writer, message.transactions[index] as TransactionDescription);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListTransactionsResponse(reader: ProtoReader): ListTransactionsResponse {
  const transactions: TransactionDescription[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        transactions.push(readTransactionDescription(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { transactions };
}

/** The message TransactionDescription. */
export interface TransactionDescription {
  readonly transactionalId: string;
  /** `Empty`, `Ongoing`, `PrepareCommit`, `PrepareAbort`, `CompleteCommit` or `CompleteAbort`. */
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** The begin of the open or last transaction in milliseconds since 1970, or -1. */
  readonly startTimeMs: number;
  /** The partitions of the open transaction. Empty in a listing. */
  readonly topics: readonly TransactionTopic[];
}

/** Encodes and decodes {@link TransactionDescription}. */
export const TransactionDescription: MessageCodec<TransactionDescription> = {
  encode: (message) => encodeWith(message, writeTransactionDescription, 0),
  decode: (bytes) => readTransactionDescription(new ProtoReader(bytes)),
};

export function writeTransactionDescription(writer: ProtoWriter, message: TransactionDescription): void {
  for (let index = message.topics.length - 1; index >= 0; index -= 1) {
    const mark7 = writer.written;
    writeTransactionTopic(writer, message.topics[index] as TransactionTopic);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.startTimeMs !== 0) {
    writer.int64(message.startTimeMs);
    writer.tag(48);
  }
  if (message.timeoutMs !== 0) {
    writer.int32(message.timeoutMs);
    writer.tag(40);
  }
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(32);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
    writer.tag(24);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(18);
  }
  if (message.transactionalId !== '') {
    writer.string(message.transactionalId);
    writer.tag(10);
  }
}

export function readTransactionDescription(reader: ProtoReader): TransactionDescription {
  let transactionalId: string = '';
  let state: string = '';
  let producerId: number = 0;
  let producerEpoch: number = 0;
  let timeoutMs: number = 0;
  let startTimeMs: number = 0;
  const topics: TransactionTopic[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        transactionalId = reader.string();
        break;
      case 18:
        state = reader.string();
        break;
      case 24:
        producerId = reader.int64();
        break;
      case 32:
        producerEpoch = reader.int32();
        break;
      case 40:
        timeoutMs = reader.int32();
        break;
      case 48:
        startTimeMs = reader.int64();
        break;
      case 58: {
        const outer = reader.enter();
        reader.element();
        topics.push(readTransactionTopic(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { transactionalId, state, producerId, producerEpoch, timeoutMs, startTimeMs, topics };
}

/** The message TransactionTopic. */
export interface TransactionTopic {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** Encodes and decodes {@link TransactionTopic}. */
export const TransactionTopic: MessageCodec<TransactionTopic> = {
  encode: (message) => encodeWith(message, writeTransactionTopic, 0),
  decode: (bytes) => readTransactionTopic(new ProtoReader(bytes)),
};

export function writeTransactionTopic(writer: ProtoWriter, message: TransactionTopic): void {
  if (message.partitions.length > 0) {
    const mark2 = writer.written;
    for (let index = message.partitions.length - 1; index >= 0; index -= 1)
      writer.int32(message.partitions[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readTransactionTopic(reader: ProtoReader): TransactionTopic {
  let topic: string = '';
  const partitions: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        reader.element();
        partitions.push(reader.int32());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          partitions.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { topic, partitions };
}

/** The message DescribeTransactionRequest. */
export interface DescribeTransactionRequest {
  readonly transactionalId: string;
}

/** Encodes and decodes {@link DescribeTransactionRequest}. */
export const DescribeTransactionRequest: MessageCodec<DescribeTransactionRequest> = {
  encode: (message) => encodeWith(message, writeDescribeTransactionRequest, 0),
  decode: (bytes) => readDescribeTransactionRequest(new ProtoReader(bytes)),
};

export function writeDescribeTransactionRequest(writer: ProtoWriter, message: DescribeTransactionRequest): void {
  if (message.transactionalId !== '') {
    writer.string(message.transactionalId);
    writer.tag(10);
  }
}

export function readDescribeTransactionRequest(reader: ProtoReader): DescribeTransactionRequest {
  let transactionalId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        transactionalId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { transactionalId };
}

/** The call fails with 105 TRANSACTIONAL_ID_NOT_FOUND if the id is unknown. */
export interface DescribeTransactionResponse {
  /** Set if another node coordinates the transactional id. */
  readonly coordinator?: Node | undefined;
  readonly transaction?: TransactionDescription | undefined;
}

/** Encodes and decodes {@link DescribeTransactionResponse}. */
export const DescribeTransactionResponse: MessageCodec<DescribeTransactionResponse> = {
  encode: (message) => encodeWith(message, writeDescribeTransactionResponse, 0),
  decode: (bytes) => readDescribeTransactionResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeTransactionResponse(writer: ProtoWriter, message: DescribeTransactionResponse): void {
  if (message.transaction !== undefined) {
    const mark2 = writer.written;
    writeTransactionDescription(writer, message.transaction);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.coordinator !== undefined) {
    const mark1 = writer.written;
    writeNode(writer, message.coordinator);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDescribeTransactionResponse(reader: ProtoReader): DescribeTransactionResponse {
  let coordinator: Node | undefined;
  let transaction: TransactionDescription | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        coordinator = readNode(reader);
        reader.leave(outer);
        break;
      }
      case 18: {
        const outer = reader.enter();
        transaction = readTransactionDescription(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { coordinator, transaction };
}

/** The message AbortTransactionRequest. */
export interface AbortTransactionRequest {
  readonly transactionalId: string;
}

/** Encodes and decodes {@link AbortTransactionRequest}. */
export const AbortTransactionRequest: MessageCodec<AbortTransactionRequest> = {
  encode: (message) => encodeWith(message, writeAbortTransactionRequest, 0),
  decode: (bytes) => readAbortTransactionRequest(new ProtoReader(bytes)),
};

export function writeAbortTransactionRequest(writer: ProtoWriter, message: AbortTransactionRequest): void {
  if (message.transactionalId !== '') {
    writer.string(message.transactionalId);
    writer.tag(10);
  }
}

export function readAbortTransactionRequest(reader: ProtoReader): AbortTransactionRequest {
  let transactionalId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        transactionalId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { transactionalId };
}

/** The call fails with 105 TRANSACTIONAL_ID_NOT_FOUND if the id is unknown. */
export interface AbortTransactionResponse {
  /** Set if another node coordinates the transactional id. Nothing was aborted. */
  readonly coordinator?: Node | undefined;
  /** False if no transaction was open. */
  readonly aborted: boolean;
}

/** Encodes and decodes {@link AbortTransactionResponse}. */
export const AbortTransactionResponse: MessageCodec<AbortTransactionResponse> = {
  encode: (message) => encodeWith(message, writeAbortTransactionResponse, 0),
  decode: (bytes) => readAbortTransactionResponse(ProtoReader.ofResponse(bytes)),
};

export function writeAbortTransactionResponse(writer: ProtoWriter, message: AbortTransactionResponse): void {
  if (message.aborted) {
    writer.bool(message.aborted);
    writer.tag(16);
  }
  if (message.coordinator !== undefined) {
    const mark1 = writer.written;
    writeNode(writer, message.coordinator);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readAbortTransactionResponse(reader: ProtoReader): AbortTransactionResponse {
  let coordinator: Node | undefined;
  let aborted: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        coordinator = readNode(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        aborted = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { coordinator, aborted };
}

/** The message ListOpenTransactionsRequest. */
export interface ListOpenTransactionsRequest {
}

/** Encodes and decodes {@link ListOpenTransactionsRequest}. */
export const ListOpenTransactionsRequest: MessageCodec<ListOpenTransactionsRequest> = {
  encode: (message) => encodeWith(message, writeListOpenTransactionsRequest, 0),
  decode: (bytes) => readListOpenTransactionsRequest(new ProtoReader(bytes)),
};

export function writeListOpenTransactionsRequest(_writer: ProtoWriter, _message: ListOpenTransactionsRequest): void {
}

export function readListOpenTransactionsRequest(reader: ProtoReader): ListOpenTransactionsRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ListOpenTransactionsResponse. */
export interface ListOpenTransactionsResponse {
  /** The oldest open transaction of each partition. `read_committed` readers wait at its first offset. */
  readonly transactions: readonly OpenTransaction[];
}

/** Encodes and decodes {@link ListOpenTransactionsResponse}. */
export const ListOpenTransactionsResponse: MessageCodec<ListOpenTransactionsResponse> = {
  encode: (message) => encodeWith(message, writeListOpenTransactionsResponse, 0),
  decode: (bytes) => readListOpenTransactionsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListOpenTransactionsResponse(writer: ProtoWriter, message: ListOpenTransactionsResponse): void {
  for (let index = message.transactions.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeOpenTransaction(writer, message.transactions[index] as OpenTransaction);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListOpenTransactionsResponse(reader: ProtoReader): ListOpenTransactionsResponse {
  const transactions: OpenTransaction[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        transactions.push(readOpenTransaction(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { transactions };
}

/** The message OpenTransaction. */
export interface OpenTransaction {
  readonly topic: string;
  readonly partition: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The offset of its first record. */
  readonly startOffset: number;
  /** For how long this node has seen readers blocked at that offset, in milliseconds. The true time may be longer. */
  readonly blockingMs: number;
}

/** Encodes and decodes {@link OpenTransaction}. */
export const OpenTransaction: MessageCodec<OpenTransaction> = {
  encode: (message) => encodeWith(message, writeOpenTransaction, 0),
  decode: (bytes) => readOpenTransaction(new ProtoReader(bytes)),
};

export function writeOpenTransaction(writer: ProtoWriter, message: OpenTransaction): void {
  if (message.blockingMs !== 0) {
    writer.int64(message.blockingMs);
    writer.tag(48);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(40);
  }
  if (message.producerEpoch !== 0) {
    writer.int32(message.producerEpoch);
    writer.tag(32);
  }
  if (message.producerId !== 0) {
    writer.int64(message.producerId);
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

export function readOpenTransaction(reader: ProtoReader): OpenTransaction {
  let topic: string = '';
  let partition: number = 0;
  let producerId: number = 0;
  let producerEpoch: number = 0;
  let startOffset: number = 0;
  let blockingMs: number = 0;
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
        producerId = reader.int64();
        break;
      case 32:
        producerEpoch = reader.int32();
        break;
      case 40:
        startOffset = reader.int64();
        break;
      case 48:
        blockingMs = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, producerId, producerEpoch, startOffset, blockingMs };
}

/** The message AbortOpenTransactionRequest. */
export interface AbortOpenTransactionRequest {
  readonly topic: string;
  readonly partition: number;
  /** The offset of its first record. The call fails with INVALID_TXN_STATE if no open transaction begins there. */
  readonly startOffset: number;
}

/** Encodes and decodes {@link AbortOpenTransactionRequest}. */
export const AbortOpenTransactionRequest: MessageCodec<AbortOpenTransactionRequest> = {
  encode: (message) => encodeWith(message, writeAbortOpenTransactionRequest, 0),
  decode: (bytes) => readAbortOpenTransactionRequest(new ProtoReader(bytes)),
};

export function writeAbortOpenTransactionRequest(writer: ProtoWriter, message: AbortOpenTransactionRequest): void {
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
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

export function readAbortOpenTransactionRequest(reader: ProtoReader): AbortOpenTransactionRequest {
  let topic: string = '';
  let partition: number = 0;
  let startOffset: number = 0;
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
        startOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, startOffset };
}

/** The message AbortOpenTransactionResponse. */
export interface AbortOpenTransactionResponse {
}

/** Encodes and decodes {@link AbortOpenTransactionResponse}. */
export const AbortOpenTransactionResponse: MessageCodec<AbortOpenTransactionResponse> = {
  encode: (message) => encodeWith(message, writeAbortOpenTransactionResponse, 0),
  decode: (bytes) => readAbortOpenTransactionResponse(ProtoReader.ofResponse(bytes)),
};

export function writeAbortOpenTransactionResponse(_writer: ProtoWriter, _message: AbortOpenTransactionResponse): void {
}

export function readAbortOpenTransactionResponse(reader: ProtoReader): AbortOpenTransactionResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The coordinator of a transactional id is the leader of one partition of the internal topic `__transaction_state`. */
export const transactionsService: {
  /**
   * The calls of producers. A stream has many requests, of any transactional ids. Each gets one response with the same correlation
   * id, in the order in which the requests complete.
   */
  readonly transact: RpcMethod<TransactRequest, TransactResponse>;
  /** The transactional ids that the responding node coordinates. */
  readonly listTransactions: RpcMethod<ListTransactionsRequest, ListTransactionsResponse>;
  /** The state of one transactional id. */
  readonly describeTransaction: RpcMethod<DescribeTransactionRequest, DescribeTransactionResponse>;
  /** Aborts the open transaction of a transactional id, as its timeout would. */
  readonly abortTransaction: RpcMethod<AbortTransactionRequest, AbortTransactionResponse>;
  /** The open transactions in the partitions that the responding node leads. */
  readonly listOpenTransactions: RpcMethod<ListOpenTransactionsRequest, ListOpenTransactionsResponse>;
  /**
   * Aborts a transaction in one partition that the responding node leads. Only for a transaction that no coordinator knows:
   * otherwise its other partitions may still be committed.
   */
  readonly abortOpenTransaction: RpcMethod<AbortOpenTransactionRequest, AbortOpenTransactionResponse>;
} = {
  transact: {
    path: '/ottla.v1.Transactions/Transact',
    kind: 'bidirectional',
    request: TransactRequest,
    response: TransactResponse,
  },
  listTransactions: {
    path: '/ottla.v1.Transactions/ListTransactions',
    kind: 'unary',
    request: ListTransactionsRequest,
    response: ListTransactionsResponse,
  },
  describeTransaction: {
    path: '/ottla.v1.Transactions/DescribeTransaction',
    kind: 'unary',
    request: DescribeTransactionRequest,
    response: DescribeTransactionResponse,
  },
  abortTransaction: {
    path: '/ottla.v1.Transactions/AbortTransaction',
    kind: 'unary',
    request: AbortTransactionRequest,
    response: AbortTransactionResponse,
  },
  listOpenTransactions: {
    path: '/ottla.v1.Transactions/ListOpenTransactions',
    kind: 'unary',
    request: ListOpenTransactionsRequest,
    response: ListOpenTransactionsResponse,
  },
  abortOpenTransaction: {
    path: '/ottla.v1.Transactions/AbortOpenTransaction',
    kind: 'unary',
    request: AbortOpenTransactionRequest,
    response: AbortOpenTransactionResponse,
  },
};
