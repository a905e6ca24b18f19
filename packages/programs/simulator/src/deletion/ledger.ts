/** A *ledger* lists what clients wrote to one partition, and decides whether a record may be deleted. Its times have no clock skew. */
import { partitionKey } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';

/** The tolerance for timestamps. A node with a wrong clock uses the time of the others, which it knows only to within a round trip. */
const stampErrorMs = 500;

export interface SentRecord {
  readonly key: string;
  /** Null for a tombstone. */
  readonly value: string | null;
  readonly sentMs: number;
  /** The size of its batch. */
  readonly bytes: number;
  /** The record's offset; undefined unless it was acknowledged. */
  offset?: number;
  /** Without a response, it may have arrived after later records. */
  hasResponse?: boolean;
  /** A broker that could not know the time may have given it a timestamp of any age. */
  mayLookOld?: boolean;
}

export class Ledger {
  readonly topic: string;
  readonly key: PartitionKey;
  readonly configs: ReadonlyMap<string, string>;
  readonly sent: SentRecord[] = [];
  /** The values of the jobs whose handler has run. */
  readonly finished: Set<string | null> = new Set();
  /** The highest offset of a DeleteRecords request, whatever its outcome. */
  requestedStart = 0;
  /** The acknowledged records that are not known to be deleted, by offset. */
  readonly present: Map<number, SentRecord> = new Map();

  constructor(topic: string, configs: Readonly<Record<string, string>>) {
    this.topic = topic;
    this.key = partitionKey(topic, 0);
    this.configs = new Map(Object.entries(configs));
  }

  get isTiered(): boolean {
    return this.configs.has('remote.storage.enable');
  }

  get isCompacted(): boolean {
    return this.configs.has('cleanup.policy');
  }

  get isQueue(): boolean {
    return this.configs.has('retention.keep.unfinished');
  }

  /** The value of a numeric config such as `retention.ms`; Infinity if it is unset or negative. */
  limit(name: string): number {
    const value = Number(this.configs.get(name) ?? -1);
    return value < 0 ? Infinity : value;
  }

  acknowledge(record: SentRecord, offset: number): void {
    record.offset = offset;
    this.present.set(offset, record);
  }

  /** Marks the records that are on their way, if brokers set their timestamps. */
  distrustTimestamps(): void {
    if (this.configs.get('message.timestamp.type') !== 'LogAppendTime') return;
    for (const record of this.sent) if (record.hasResponse !== true) record.mayLookOld = true;
  }

  /** The reason why the log start may have passed this record; undefined if the record must still exist. */
  reasonToDelete(record: SentRecord, nowMs: number): string | undefined {
    if ((record.offset ?? Infinity) < this.requestedStart) return 'request';
    if (this.isQueue && !this.finished.has(record.value)) return undefined;
    if (ageMsMax(record, nowMs) > this.limit('retention.ms')) return 'age';
    const laterBytes = this.#possiblyLaterRecords(record).reduce((sum, { bytes }) => sum + bytes, 0);
    return laterBytes >= this.limit('retention.bytes') ? 'size' : undefined;
  }

  /** Whether compaction may have removed this record. */
  mayBeCompacted(record: SentRecord, nowMs: number): boolean {
    if (!this.isCompacted) return false;
    const ageMs = ageMsMax(record, nowMs);
    if (record.value === null && ageMs > this.limit('delete.retention.ms')) return true;
    return (
      ageMs > this.limit('min.compaction.lag.ms') &&
      this.#possiblyLaterRecords(record).some(({ key }) => key === record.key)
    );
  }

  #possiblyLaterRecords(record: SentRecord): SentRecord[] {
    const own = this.sent.indexOf(record);
    return this.sent.filter(({ offset, hasResponse }, index) =>
      offset === undefined ? index > own || hasResponse !== true : offset > (record.offset ?? 0),
    );
  }
}

function ageMsMax({ sentMs, mayLookOld }: SentRecord, nowMs: number): number {
  return mayLookOld === true ? Number.MAX_VALUE : nowMs - sentMs + stampErrorMs;
}
