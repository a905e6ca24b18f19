/** The waiting records of one partition of a task. The first one is decoded, because its event time decides what runs next. */
import { shown } from '@ottla/client-core';
import type { Header } from '../encoding/codec.ts';
import type { Receiver, Source } from '../graph/graph.ts';
import { eventTimeMsMax } from '../limits.ts';

export interface InputRecord {
  readonly topic: string;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
}

export class Input {
  readonly source: Source;
  readonly topic: string;
  readonly receiver: Receiver;
  /** Whether the log has records behind the waiting ones. */
  hasBacklog = false;
  /** Of the first record, after `peek`. */
  key: unknown = null;
  value: unknown = null;
  timestamp = -1;
  failure: { readonly thrown: unknown } | undefined;
  #records: InputRecord[] = [];
  #next = 0;
  #isDecoded = false;

  constructor(source: Source, topic: string, receiver: Receiver) {
    this.source = source;
    this.topic = topic;
    this.receiver = receiver;
  }

  get size(): number {
    return this.#records.length - this.#next;
  }

  /** The offset of the first waiting record. */
  get offset(): number | undefined {
    return this.#records[this.#next]?.offset;
  }

  /** Keeps the array. */
  add(records: InputRecord[]): void {
    this.#records = this.size === 0 ? records : this.#records.slice(this.#next).concat(records);
    this.#next = 0;
  }

  /** Decodes the first record; false if there is none. A record that cannot be decoded has the time -1, so it is handled next. */
  peek(): boolean {
    if (this.#isDecoded) return true;
    if (this.#next === this.#records.length) return false;
    const { key, value, timestamp, headers } = this.#records[this.#next] as InputRecord;
    const { source } = this;
    this.#isDecoded = true;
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
    return true;
  }

  take(): InputRecord {
    this.#isDecoded = false;
    this.#next += 1;
    return this.#records[this.#next - 1] as InputRecord;
  }
}

/** Returns a valid event time, or throws. */
export function eventTime(time: unknown): number {
  const timeMs = time instanceof Date ? time.getTime() : time;
  if (typeof timeMs === 'number' && timeMs >= 0 && timeMs <= eventTimeMsMax) return Math.floor(timeMs);
  const given = typeof timeMs === 'number' ? timeMs : shown(timeMs);
  throw new RangeError(`the event time is ${given}; it must be a Date or a number of milliseconds since 1970`);
}
