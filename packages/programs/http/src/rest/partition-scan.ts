/** Reads the partitions of a topic in steps, in either direction. A log can only be read forward, so a step backward reads a window. */
import type { Clock } from '@ottla/base';
import type { Consumer, TopicPartition } from '@ottla/consumer';
import { HttpError } from '@ottla/http-guards';
import { pollMs } from './read-records.ts';
import { bytesOf, type StoredRecord, withOwnBytes } from './record-shape.ts';

/** The scan of one partition. Its offsets are positions between records: 5 is before the record with the offset 5. */
export interface Scan {
  readonly topicPartition: TopicPartition;
  /** How far the log has been read. */
  position: number;
  /** Where the scan ends. */
  readonly goal: number;
  /** How many offsets the next backward step reads. It doubles while steps find few records, as after compaction. */
  window: number;
}

export interface StepOptions {
  readonly isBackward: boolean;
  /** The limits for one partition in a step. Its first record is read whatever its size. */
  readonly recordsMax: number;
  readonly bytesMax: number;
  /** The limit for all partitions together. Beyond it, some partitions are left for another step. */
  readonly allBytesMax: number;
  readonly clock: Clock;
  readonly deadlineMs: number;
}

interface Step<One extends Scan = Scan> {
  readonly scan: One;
  readonly records: StoredRecord[];
  bytes: number;
  /** The step has all records from `start` to before `end`. */
  start: number;
  end: number;
}

/** Moves the position of at least one scan. Returns those scans with the records that they have passed, in the order of the scan. */
export async function step<One extends Scan>(
  reader: Consumer,
  scans: readonly One[],
  options: StepOptions,
): Promise<Map<One, StoredRecord[]>> {
  const { isBackward, clock, deadlineMs } = options;
  const open = new Map<number, Step<One>>();
  for (const scan of scans) {
    const { position, goal, window } = scan;
    const [start, end] = isBackward ? [Math.max(goal, position - window), position] : [position, goal];
    open.set(scan.topicPartition.partition, { scan, records: [], bytes: 0, start, end });
  }
  const finished: Step<One>[] = [];
  reader.assign(scans.map(({ topicPartition }) => topicPartition));
  for (const { scan, start } of open.values()) reader.seek(scan.topicPartition, start);
  while (open.size > 0) {
    if (clock.monotonicMs() > deadlineMs) {
      const reason = reader.unreachable()[0]?.reason ?? 'no answer';
      throw new HttpError(504, `partition ${[...open.keys()].join(', ')} could not be read: ${reason}`);
    }
    for (const record of await reader.poll(pollMs)) {
      const one = open.get(record.partition);
      if (one !== undefined && record.offset < one.end) take(one, record, options);
    }
    const openBefore = open.size;
    for (const [partition, one] of open)
      if ((reader.positionNow(one.scan.topicPartition) ?? -1) >= one.end && open.delete(partition)) finished.push(one);
    let bytes = [...finished, ...open.values()].reduce((sum, one) => sum + one.bytes, 0);
    for (const [partition, one] of [...open].reverse()) {
      if (bytes <= options.allBytesMax || finished.length + open.size === 1) break;
      open.delete(partition);
      bytes -= one.bytes;
    }
    if (open.size < openBefore) reader.assign([...open.values()].map(({ scan }) => scan.topicPartition));
  }
  return new Map(
    finished.map(({ scan, records, start, end }) => {
      const wasCut = start > scan.position - scan.window;
      scan.window = wasCut ? Math.max(1, end - start) : scan.window * (records.length * 2 < options.recordsMax ? 2 : 1);
      scan.position = isBackward ? start : end;
      return [scan, isBackward ? records.reverse() : records];
    }),
  );
}

/** The record at an offset, unless it has been removed. */
export async function recordAt(
  reader: Consumer,
  topicPartition: TopicPartition,
  offset: number,
  options: StepOptions,
): Promise<StoredRecord | undefined> {
  const scan = { topicPartition, position: offset, goal: offset + 1, window: 1 };
  return (await step(reader, [scan], { ...options, isBackward: false })).get(scan)?.[0];
}

/** Adds a record to the step. At a limit, narrows the step's range to the records that are nearest to the scan's position. */
function take(one: Step, record: StoredRecord, { isBackward, recordsMax, bytesMax }: StepOptions): void {
  const { records } = one;
  records.push(withOwnBytes(record));
  one.bytes += bytesOf(record);
  if (!isBackward && (records.length >= recordsMax || one.bytes >= bytesMax)) one.end = record.offset + 1;
  while (isBackward && records.length > 1 && (records.length > recordsMax || one.bytes > bytesMax)) {
    const dropped = records.shift() ?? record;
    one.bytes -= bytesOf(dropped);
    one.start = dropped.offset + 1;
  }
}
