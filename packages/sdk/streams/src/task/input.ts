/** The waiting records of one partition of a task. The first one is decoded, because its event time decides what runs next. */
import { copyBytes } from '@ottla/client-core';
import type { Codec, Header } from '../encoding/codec.ts';
import type { Receiver, Source } from '../graph/graph.ts';
import { pollRecordsMax } from '../limits.ts';
import { decodeStamp, isProcessed, type Processed } from '../order/marks.ts';
import { unstamped } from '../order/sort-buffer.ts';
import { eventTime, InputClock } from '../time/clocks.ts';

export interface InputRecord {
  readonly topic: string;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
  /** For the dead letter, if the fields above are copies. A function may change the bytes that it gets, and then fail. */
  readonly stored?: InputRecord;
}

export class Input {
  readonly source: Source;
  readonly topic: string;
  /** The task sets it when its operators exist. */
  receiver: Receiver = () => undefined;
  readonly clock: InputClock = new InputClock();
  /** Behind the records that were added. The driver of the task sets it. */
  position = 0;
  /** Whether the log has records behind the waiting ones. */
  hasBacklog = false;
  /** Of the first record, after `peek`. */
  key: unknown = null;
  value: unknown = null;
  timestamp = -1;
  /** Whether the first record is too far ahead of the clock. */
  isAhead = false;
  failure: { readonly thrown: unknown } | undefined;
  /** The records behind the committed offset that a predecessor has processed. */
  protected resumed: Processed | undefined;
  readonly #writesDeadLetters: boolean;
  #records: InputRecord[] = [];
  #next = 0;
  #isDecoded = false;

  constructor(source: Source, topic: string, writesDeadLetters: boolean) {
    this.#writesDeadLetters = writesDeadLetters;
    this.source = source;
    this.topic = topic;
  }

  get size(): number {
    return this.#records.length - this.#next;
  }

  /** The offset of the first waiting record. */
  get offset(): number | undefined {
    return this.#records[this.#next]?.offset;
  }

  /** The offset to commit. */
  get nextOffset(): number {
    return this.offset ?? this.position;
  }

  /** Whether its partition should be paused. */
  get isFull(): boolean {
    return this.size >= pollRecordsMax;
  }

  /** All records below this offset have come, and none of them precedes the first waiting one. */
  get sortedOffset(): number {
    return this.position;
  }

  /** What a successor must skip. An earlier topology may have sorted this topic. */
  get processed(): Processed | undefined {
    return this.nextOffset < (this.resumed?.endOffset ?? 0) ? this.resumed : undefined;
  }

  /** Decides the order of inputs. A record that fails or is far ahead is handled next, so that it does not block those behind it. */
  get rank(): number {
    return this.isAhead ? -1 : this.timestamp;
  }

  resume(processed: Processed): void {
    this.resumed = processed;
  }

  /** Keeps the array. */
  add(all: InputRecord[]): void {
    const { processed } = this;
    const records =
      processed === undefined
        ? all
        : all.filter(
            ({ offset, headers }) => !isProcessed(processed, { ...(decodeStamp(headers) ?? unstamped), offset }),
          );
    this.clock.wake();
    this.#records = this.size === 0 ? records : this.#records.slice(this.#next).concat(records);
    this.#next = 0;
  }

  /** Decodes the first record; false if there is none. A record that cannot be decoded has the time -1. */
  peek(horizonMs: number): boolean {
    if (this.#isDecoded) return true;
    if (this.#next === this.#records.length) return false;
    this.#records[this.#next] = this.decode(this.#records[this.#next] as InputRecord, horizonMs);
    this.#isDecoded = true;
    return true;
  }

  /** Sets the fields of the first record, and returns the record for `take`. */
  protected decode(stored: InputRecord, horizonMs: number): InputRecord {
    const { source } = this;
    const record = this.#writesDeadLetters ? withOwnBytes(stored, source) : stored;
    const { key, value, timestamp, headers } = record;
    this.failure = undefined;
    try {
      this.key = source.key.decode(key, headers);
      this.value = source.value.decode(value, headers);
      const extract = source.timestamp;
      this.timestamp = eventTime(extract === undefined ? timestamp : extract(this.value, { key: this.key, timestamp }));
    } catch (thrown) {
      this.failure = { thrown };
      this.timestamp = -1;
    }
    this.isAhead = this.timestamp > horizonMs;
    if (!source.topic.isInternal) this.clock.observe(this.rank);
    return record;
  }

  take(): InputRecord {
    this.#isDecoded = false;
    const record = this.#records[this.#next] as InputRecord;
    this.#next += 1;
    this.clock.countRecord();
    // Processed records would otherwise survive until the next poll of this partition, and be copied by the garbage collector.
    if (this.size === 0) [this.#records, this.#next] = [[], 0];
    return record;
  }
}

/** Copies the bytes that the application can reach. */
function withOwnBytes(stored: InputRecord, source: Source): InputRecord {
  const exposes = ({ format }: Codec): boolean => format === 'bytes' || format === 'custom';
  if (stored.headers.length === 0 && !exposes(source.key) && !exposes(source.value)) return stored;
  return {
    ...stored,
    key: exposes(source.key) ? copyBytes(stored.key) : stored.key,
    value: exposes(source.value) ? copyBytes(stored.value) : stored.value,
    headers: stored.headers.map(({ key, value }) => ({ key, value: copyBytes(value) })),
    stored,
  };
}
