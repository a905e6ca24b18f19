/**
 * Merges the partitions of one topic by the timestamps of their records, without I/O. A key moves to another partition when its topic grows,
 * or when the schema in its bytes changes. A sink that read each partition at its own pace would then write an old version over a new one.
 *
 * The merge works up to known end offsets. Only those tell a partition without further records from one whose records are not fetched yet.
 */
import { assert, partitionOfKey } from '@ottla/base';
import type { PartitionOffset } from '@ottla/connect';
import { queuedItemBytes } from '../limits.ts';
import type { Bytes, StoredRecord } from './stages.ts';

interface Queue {
  readonly partition: number;
  /** The polled records. Those from index `next` on are not taken yet. */
  records: StoredRecord[];
  next: number;
  /** The size of all `records`, because the taken ones stay in memory until the last one is taken, or a new one is added. */
  bytes: number;
  /** The records from `next` to this index have the same timestamp. It is outdated unless `next < tieEnd`. */
  tieEnd: number;
  /** The index behind the last of those whose key has moved to another partition. */
  movedEnd: number;
  /** The consumer has returned all records below this offset. */
  position: number;
  /** The last known end offset. Records from there on wait until newer end offsets are known. */
  endOffset: number;
}

export class PartitionMerge {
  /** The size of the waiting records. It is 0 only if there are none. */
  bytes = 0;
  /** The topic's number of partitions, including those of other tasks; 0 until it is known. */
  partitionCount = 0;
  readonly #queues = new Map<number, Queue>();

  get partitions(): number[] {
    return [...this.#queues.keys()];
  }

  get waitingCount(): number {
    let count = 0;
    for (const { records, next } of this.#queues.values()) count += records.length - next;
    return count;
  }

  positionOf(partition: number): number {
    return this.#queues.get(partition)?.position ?? 0;
  }

  /** Whether all records below the ends were taken. */
  get needsEnds(): boolean {
    return [...this.#queues.values()].every((queue) => offsetOf(queue) >= queue.endOffset);
  }

  /** Adds a partition. It may have earlier records than the others, so all wait for new end offsets. */
  assign(partition: number): void {
    this.revoke(partition);
    this.#queues.set(partition, {
      partition,
      records: [],
      next: 0,
      bytes: 0,
      tieEnd: 0,
      movedEnd: 0,
      position: 0,
      endOffset: 0,
    });
    for (const queue of this.#queues.values()) queue.endOffset = 0;
  }

  revoke(partition: number): void {
    this.bytes -= this.#queues.get(partition)?.bytes ?? 0;
    this.#queues.delete(partition);
  }

  add(record: StoredRecord): void {
    const queue = this.#queues.get(record.partition);
    if (queue === undefined) return;
    // With live traffic, a queue may never become empty.
    if (queue.next > 0) for (const waiting of this.#clear(queue)) this.add(waiting);
    queue.records.push(record);
    const bytes = sizeOf(record);
    queue.bytes += bytes;
    queue.tieEnd = 0;
    this.bytes += bytes;
  }

  /**
   * Drops the last waiting records of a partition that has more bytes than that. The first one stays, because the merge needs its time.
   * Returns the offset from which the partition must then be fetched again.
   */
  trim(partition: number, bytesMax: number): number | undefined {
    const queue = this.#queues.get(partition);
    if (queue === undefined || queue.bytes <= bytesMax || queue.records.length === 1) return undefined;
    const waiting = this.#clear(queue);
    for (const record of waiting) {
      if (queue.bytes > 0 && queue.bytes + sizeOf(record) > bytesMax) break;
      this.add(copyOf(record));
    }
    queue.position = waiting[queue.records.length]?.offset ?? queue.position;
    return queue.position;
  }

  setPosition(partition: number, position: number): void {
    const queue = this.#queues.get(partition);
    if (queue !== undefined) queue.position = position;
  }

  /** Has no effect if a partition was assigned since the ends were requested. */
  setEnds(ends: readonly Pick<PartitionOffset, 'partition' | 'offset'>[]): void {
    const offsets = new Map(ends.map(({ partition, offset }) => [partition, offset]));
    if (this.partitions.some((partition) => !offsets.has(partition))) return;
    for (const queue of this.#queues.values()) queue.endOffset = offsets.get(queue.partition) ?? 0;
  }

  /** The offset of the first waiting record of a partition. */
  waitingAt(partition: number): number | undefined {
    const queue = this.#queues.get(partition);
    return queue?.records[queue.next]?.offset;
  }

  /** The earliest records. It stops when a partition has unfetched records, because one of those may be the next. */
  take(recordsMax: number): StoredRecord[] {
    const open = [...this.#queues.values()].filter((queue) => offsetOf(queue) < queue.endOffset);
    if (open.some(isEmpty)) return [];
    open.sort((one, other) => compare(other, one, this.partitionCount));
    const taken: StoredRecord[] = [];
    for (let queue = open.pop(); queue !== undefined && taken.length < recordsMax; queue = open.pop()) {
      const record = queue.records[queue.next++];
      assert(record !== undefined, 'each open partition has a waiting record');
      taken.push(record);
      if (isEmpty(queue)) this.#clear(queue);
      if (offsetOf(queue) >= queue.endOffset) continue;
      if (isEmpty(queue)) break;
      insert(open, queue, this.partitionCount);
    }
    return taken;
  }

  /** Returns the records that were waiting. */
  #clear(queue: Queue): StoredRecord[] {
    const waiting = queue.records.slice(queue.next);
    this.bytes -= queue.bytes;
    queue.bytes = 0;
    queue.records = [];
    queue.next = 0;
    return waiting;
  }
}

/** Inserts a queue into `open`, which is sorted so that the queue with the earliest record is last. */
function insert(open: Queue[], queue: Queue, partitionCount: number): void {
  let index = open.length;
  for (; index > 0 && compare(open[index - 1] as Queue, queue, partitionCount) < 0; index--)
    open[index] = open[index - 1] as Queue;
  open[index] = queue;
}

/**
 * When a topic grows from 2 to 3 partitions, a key may move from partition 1 to 0 within a millisecond. So at equal times, records from
 * before the growth go first. Without a sign of that, the lower partition does, because it is the older one.
 */
function compare(one: Queue, other: Queue, partitionCount: number): number {
  return (
    timeOf(one) - timeOf(other) ||
    Number(precedesGrowth(other, partitionCount)) - Number(precedesGrowth(one, partitionCount)) ||
    one.partition - other.partition
  );
}

/** Whether the next record, or a later one with the same time, has a key that our partitioner now puts elsewhere. */
function precedesGrowth(queue: Queue, partitionCount: number): boolean {
  if (queue.next >= queue.tieEnd && partitionCount > 0) {
    queue.movedEnd = 0;
    queue.tieEnd = queue.next;
    while (queue.records[queue.tieEnd]?.timestamp === timeOf(queue)) {
      const { key } = queue.records[queue.tieEnd++] as StoredRecord;
      if (key !== null && partitionOfKey(key, partitionCount) !== queue.partition) queue.movedEnd = queue.tieEnd;
    }
  }
  return queue.next < queue.movedEnd;
}

function timeOf({ records, next }: Queue): number {
  return records[next]?.timestamp ?? -1;
}

function offsetOf({ records, next, position }: Queue): number {
  return records[next]?.offset ?? position;
}

function isEmpty({ records, next }: Queue): boolean {
  return next === records.length;
}

/** A record's size in memory, with an estimate for its objects. */
export function sizeOf({ key, value, headers }: StoredRecord): number {
  let bytes = queuedItemBytes + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += queuedItemBytes + header.key.length + (header.value?.length ?? 0);
  return bytes;
}

/** Copies the bytes, because a fetched record keeps its whole response in memory. */
function copyOf(record: StoredRecord): StoredRecord {
  const copy = (bytes: Bytes): Bytes => bytes && Buffer.from(bytes);
  const headers = record.headers.map(({ key, value }) => ({ key, value: copy(value) }));
  return { ...record, key: copy(record.key), value: copy(record.value), headers };
}
