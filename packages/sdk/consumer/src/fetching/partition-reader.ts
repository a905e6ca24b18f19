/**
 * Reads single records from the fetched batches of a partition. All data is checked: checksums, sizes and codecs. If a
 * batch cannot be read, it throws a `CorruptBatchError`, and the application can skip that batch.
 *
 * INV-READ-1: the returned offsets never decrease between two calls of `seek`; control batches and aborted records are skipped.
 */
import type { Compression, Crc32c } from '@ottla/base';
import { CompressionError, messageOf } from '@ottla/base';
import { CorruptBatchError, InvalidStateError, missingCodecOf } from '@ottla/client-core';
import {
  BatchField,
  batchBaseOffset,
  batchCrc,
  batchEndOffset,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchMagic2,
  batchProducerId,
  DECOMPRESSION_LIMITS,
  decodeControlRecord,
  RecordBatchError,
  RecordCursor,
  wholeBatchBytes,
} from '@ottla/record-batch';
import type { AbortedTransaction } from '@ottla/rpc';
import type { TopicPartition } from '../record.ts';

export interface ReaderPorts {
  readonly compression: Compression;
  readonly crc32c: Crc32c;
  readonly checkCrcs: boolean;
  /** The option of the consumer with this name. */
  readonly maxDecompressedBatchBytes: number;
  readonly readCommitted: boolean;
}

/** The bytes of one response, with the aborted transactions in them. */
interface Chunk {
  bytes: Uint8Array;
  /** The calls of `releaseResponses` since it arrived. */
  age: number;
  /** Sorted by first offset. */
  readonly aborted: AbortedTransaction[];
  at: number;
}

export class PartitionReader {
  readonly #topicPartition: TopicPartition;
  readonly #ports: ReaderPorts;
  readonly #chunks: Chunk[] = [];
  readonly #abortedProducers = new Set<number>();
  #cursor: RecordCursor | undefined;
  /** Where the batch of the cursor starts in the first chunk. */
  #cursorAt = 0;
  #cursorEndOffset = 0;
  #cursorEpoch = -1;
  #isAtPosition = false;
  #bufferedBytes = 0;
  #decodedBytes = 0;
  #position = 0;
  #positionEpoch = -1;
  #endOffset = 0;
  #endEpoch = -1;
  #broken: CorruptBatchError | undefined;

  constructor(topicPartition: TopicPartition, ports: ReaderPorts) {
    this.#topicPartition = topicPartition;
    this.#ports = ports;
  }

  /** The offset of the next requested record. */
  get position(): number {
    return this.#position;
  }

  /** The leader epoch of the last record below `position`; -1 if it is unknown. */
  get positionEpoch(): number {
    return this.#positionEpoch;
  }

  /** The offset behind all buffered records, where the next fetch starts. */
  get endOffset(): number {
    return this.#endOffset;
  }

  /** The leader epoch of the last record below `endOffset`; -1 if it is unknown. */
  get endEpoch(): number {
    return this.#endEpoch;
  }

  /** The leader epoch of the record that `peek` returned. */
  get recordEpoch(): number {
    return this.#cursorEpoch;
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  /** The decompressed size of all batches that were ever opened. */
  get decodedBytes(): number {
    return this.#decodedBytes;
  }

  /** The decompressed size of the batch that is open. */
  get openBytes(): number {
    return this.#cursor?.decodedBytes ?? 0;
  }

  /** Drops all buffered records and continues at an offset. `leaderEpoch`: that of the record before it, if it is known. */
  seek(offset: number, leaderEpoch = -1): void {
    this.#chunks.length = 0;
    this.#broken = undefined;
    this.#abortedProducers.clear();
    this.#cursor = undefined;
    this.#isAtPosition = false;
    this.#bufferedBytes = 0;
    this.#position = offset;
    this.#positionEpoch = leaderEpoch;
    this.#endOffset = offset;
    this.#endEpoch = leaderEpoch;
  }

  /** Adds the bytes that were fetched from `endOffset` on. An incomplete batch at the end is ignored. */
  push(bytes: Uint8Array, aborted: readonly AbortedTransaction[]): void {
    let at = 0;
    for (;;) {
      const size = wholeBatchBytes(bytes, at, bytes.length);
      if (size <= 0) break;
      this.#endOffset = Math.max(this.#endOffset, batchEndOffset(bytes, at));
      this.#endEpoch = batchLeaderEpoch(bytes, at);
      at += size;
    }
    if (at === 0) return;
    const byFirst = [...aborted].sort((left, right) => left.firstOffset - right.firstOffset);
    this.#chunks.push({ bytes: bytes.subarray(0, at), age: 0, aborted: byFirst, at: 0 });
    this.#bufferedBytes += at;
  }

  /**
   * Copies the chunks that were already here at the previous call. A chunk is a view of a response for many partitions, so 100 bytes of
   * a slow partition could keep 32 MiB in memory.
   */
  releaseResponses(): void {
    for (const [index, chunk] of this.#chunks.entries()) {
      chunk.age += 1;
      if (chunk.age !== 2 || 2 * chunk.bytes.length > chunk.bytes.buffer.byteLength) continue;
      chunk.bytes = new Uint8Array(chunk.bytes);
      if (index === 0) this.#cursor?.moveTo(chunk.bytes, this.#cursorAt);
    }
  }

  /**
   * The record at `position`, or the next one after it; undefined if nothing is buffered. It remains the current one
   * until `advance`. Throws a `CorruptBatchError` with each call until `seek`. It opens no batch once `decodedBytes` has reached
   * `decodedBytesMax`.
   */
  peek(decodedBytesMax: number = Infinity): RecordCursor | undefined {
    if (this.#broken !== undefined) throw this.#broken;
    for (;;) {
      const cursor = this.#cursor;
      if (cursor === undefined) {
        if (this.#decodedBytes >= decodedBytesMax || !this.#openNext()) return undefined;
        continue;
      }
      if (this.#isAtPosition) return cursor;
      if (!this.#step(cursor)) {
        this.#passTo(this.#cursorEndOffset, this.#cursorEpoch);
        this.#cursor = undefined;
      } else if (cursor.offset >= this.#position) this.#isAtPosition = true;
    }
  }

  /** Moves behind the record that `peek` returned. */
  advance(): void {
    if (this.#cursor === undefined || !this.#isAtPosition) return;
    this.#passTo(this.#cursor.offset + 1, this.#cursorEpoch);
    this.#isAtPosition = false;
  }

  /**
   * Moves behind the current record or the damaged batch, which ends at this offset, and keeps the other buffered records. False if they
   * must be fetched again: with `read_committed`, the damaged batch may be the marker that ends an aborted transaction.
   */
  skipTo(endOffset: number): boolean {
    if (this.#broken === undefined) {
      if (this.#isAtPosition && this.#cursor?.offset === endOffset - 1) this.advance();
      return this.#position >= endOffset;
    }
    if (this.#ports.readCommitted) return false;
    this.#broken = undefined;
    this.#cursor = undefined;
    this.#passTo(endOffset, -1);
    return true;
  }

  #passTo(offset: number, leaderEpoch: number): void {
    if (offset <= this.#position) return;
    this.#position = offset;
    this.#positionEpoch = leaderEpoch;
  }

  #step(cursor: RecordCursor): boolean {
    try {
      return cursor.next();
    } catch (thrown) {
      throw this.#corrupt(messageOf(thrown), this.#position, this.#cursorEndOffset, thrown);
    }
  }

  /** Opens the next batch with records for the application; false if nothing more is buffered. */
  #openNext(): boolean {
    for (let chunk = this.#chunks[0]; chunk !== undefined; chunk = this.#chunks[0]) {
      const { bytes, at } = chunk;
      const size = wholeBatchBytes(bytes, at, bytes.length);
      if (size <= 0) {
        this.#chunks.shift();
        continue;
      }
      const wanted = batchEndOffset(bytes, at) > this.#position;
      if (wanted) this.#check(bytes, at, size);
      const skipped = !wanted || this.#isPassedOver(chunk);
      if (!skipped) this.#open(bytes, at);
      else this.#passTo(batchEndOffset(bytes, at), batchLeaderEpoch(bytes, at));
      chunk.at += size;
      this.#bufferedBytes -= size;
      if (!skipped) return true;
    }
    return false;
  }

  #open(bytes: Uint8Array, at: number): void {
    try {
      const { compression, maxDecompressedBatchBytes } = this.#ports;
      const limits = { ...DECOMPRESSION_LIMITS, outputBytesMax: maxDecompressedBatchBytes };
      this.#cursor = new RecordCursor(bytes, at, { compression, limits });
      this.#decodedBytes += this.#cursor.decodedBytes;
      this.#cursorAt = at;
      this.#cursorEndOffset = batchEndOffset(bytes, at);
      this.#cursorEpoch = batchLeaderEpoch(bytes, at);
      this.#isAtPosition = false;
    } catch (thrown) {
      // The batch is not damaged, so neither `skip` nor a policy for unreadable records may drop it.
      const missing = missingCodecOf(thrown);
      if (missing !== undefined)
        throw new InvalidStateError(`a batch cannot be opened: ${missing.message}`, { cause: missing });
      throw this.#corrupt(this.#reasonOf(thrown), batchBaseOffset(bytes, at), batchEndOffset(bytes, at), thrown);
    }
  }

  /** Why a batch cannot be opened. If it exceeds the limit, the message names the option and the necessary value. */
  #reasonOf(thrown: unknown): string {
    if (!(thrown instanceof RecordBatchError) || thrown.code !== 'tooLarge') return messageOf(thrown);
    const { maxDecompressedBatchBytes } = this.#ports;
    const needed = thrown.cause instanceof CompressionError ? thrown.cause.neededBytes : undefined;
    const size = needed === undefined ? 'more' : `${needed} bytes, more`;
    const wanted = needed === undefined ? 'a larger value' : `at least ${needed}`;
    return `decompressed it has ${size} than the option maxDecompressedBatchBytes allows (${maxDecompressedBatchBytes}); set it to ${wanted}`;
  }

  #check(bytes: Uint8Array, at: number, size: number): void {
    const fail = (reason: string): never => {
      throw this.#corrupt(reason, batchBaseOffset(bytes, at), batchEndOffset(bytes, at));
    };
    if (batchMagic(bytes, at) !== batchMagic2) fail(`its format ${batchMagic(bytes, at)} is not 2`);
    if (!this.#ports.checkCrcs) return;
    const crc = this.#ports.crc32c(bytes.subarray(at + BatchField.attributes, at + size));
    if (crc !== batchCrc(bytes, at)) fail('its checksum does not fit');
  }

  /** Whether to skip the batch: control batches always, and with `read_committed` also aborted transactions. */
  #isPassedOver({ bytes, at, aborted }: Chunk): boolean {
    const isControl = batchIsControl(bytes, at);
    if (!this.#ports.readCommitted) return isControl;
    const lastOffset = batchLastOffset(bytes, at);
    for (let first = aborted[0]; first !== undefined && first.firstOffset <= lastOffset; first = aborted[0]) {
      this.#abortedProducers.add(first.producerId);
      aborted.shift();
    }
    const producerId = batchProducerId(bytes, at);
    if (isControl) {
      if (this.#isAbortMarker(bytes, at)) this.#abortedProducers.delete(producerId);
      return true;
    }
    return batchIsTransactional(bytes, at) && this.#abortedProducers.has(producerId);
  }

  #isAbortMarker(bytes: Uint8Array, at: number): boolean {
    try {
      const cursor = new RecordCursor(bytes, at, { compression: this.#ports.compression });
      return cursor.next() && decodeControlRecord(cursor.key(), cursor.value()).kind === 'abort';
    } catch (thrown) {
      throw this.#corrupt(messageOf(thrown), batchBaseOffset(bytes, at), batchEndOffset(bytes, at), thrown);
    }
  }

  #corrupt(reason: string, offset: number, endOffset: number, cause?: unknown): CorruptBatchError {
    const { topic, partition } = this.#topicPartition;
    this.#broken = new CorruptBatchError(
      `the batch of ${topic}-${partition} from offset ${offset} cannot be read: ${reason}; seek to ${endOffset}, or call skip(), to go on behind it`,
      { topic, partition, offset, endOffset },
      { cause },
    );
    return this.#broken;
  }
}
