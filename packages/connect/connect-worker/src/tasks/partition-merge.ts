/**
 * Merges the partitions of one topic by the timestamps of their records, without I/O. A key moves to another partition when its topic grows,
 * or when the schema in its bytes changes. A sink that read each partition at its own pace would then write an old version over a new one.
 *
 * The merge works up to known end offsets. Only those tell a partition without further records from one whose records are not fetched yet.
 */
import { assert } from '@ottla/base';
import type { PartitionOffset } from '@ottla/connect';
import { queuedItemBytes } from '../limits.ts';
import type { StoredRecord } from './stages.ts';

interface Queue {
  readonly partition: number;
  /** Those from `next` on wait. */
  records: StoredRecord[];
  next: number;
  /** The consumer has returned all records below this offset. */
  position: number;
  /** Records from this offset on wait for later ends. */
  endOffset: number;
}

export class PartitionMerge {
  /** The size of the waiting records. It is 0 only if there are none. */
  bytes = 0;
  readonly #queues = new Map<number, Queue>();

  get partitions(): number[] {
    return [...this.#queues.keys()];
  }

  positionOf(partition: number): number {
    return this.#queues.get(partition)?.position ?? 0;
  }

  /** Whether all records below the ends were taken. */
  get needsEnds(): boolean {
    return [...this.#queues.values()].every((queue) => offsetOf(queue) >= queue.endOffset);
  }

  /** The new partition may have earlier records than the others, so all wait for new ends. */
  assign(partition: number): void {
    this.revoke(partition);
    this.#queues.set(partition, { partition, records: [], next: 0, position: 0, endOffset: 0 });
    for (const queue of this.#queues.values()) queue.endOffset = 0;
  }

  revoke(partition: number): void {
    const queue = this.#queues.get(partition);
    for (const record of queue?.records.slice(queue.next) ?? []) this.bytes -= sizeOf(record);
    this.#queues.delete(partition);
  }

  add(record: StoredRecord): void {
    const queue = this.#queues.get(record.partition);
    if (queue === undefined) return;
    queue.records.push(record);
    this.bytes += sizeOf(record);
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
    open.sort((one, other) => compare(other, one));
    const taken: StoredRecord[] = [];
    for (let queue = open.pop(); queue !== undefined && taken.length < recordsMax; queue = open.pop()) {
      const record = queue.records[queue.next++];
      assert(record !== undefined, 'each open partition has a waiting record');
      taken.push(record);
      this.bytes -= sizeOf(record);
      if (isEmpty(queue)) {
        queue.records = [];
        queue.next = 0;
      }
      if (offsetOf(queue) >= queue.endOffset) continue;
      if (isEmpty(queue)) break;
      insert(open, queue);
    }
    return taken;
  }
}

/** The earliest queue stays last. */
function insert(open: Queue[], queue: Queue): void {
  let index = open.length;
  for (; index > 0 && compare(open[index - 1] as Queue, queue) < 0; index--) open[index] = open[index - 1] as Queue;
  open[index] = queue;
}

/** At equal times the lower partition goes first, because it is the older one. */
function compare(one: Queue, other: Queue): number {
  return timeOf(one) - timeOf(other) || one.partition - other.partition;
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

function sizeOf({ key, value }: StoredRecord): number {
  return queuedItemBytes + (key?.length ?? 0) + (value?.length ?? 0);
}
