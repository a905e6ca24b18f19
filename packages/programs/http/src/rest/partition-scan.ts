/** Reads the partitions of a topic in steps, in either direction. A log can only be read forward, so a step backward reads a window. */
import type { Clock } from '@ottla/base';
import type { Consumer, TopicPartition } from '@ottla/consumer';
import { HttpError } from '../http-error.ts';
import { pollMs } from './read-records.ts';
import { bytesOf, type StoredRecord, withOwnBytes } from './record-shape.ts';

/** The scan of one partition. Its offsets are positions between records: 5 is before the record with the offset 5. */
export interface Lane {
  readonly place: TopicPartition;
  /** How far the log has been read. */
  position: number;
  /** Where the scan ends. */
  readonly goal: number;
  /** The offsets of the next step backward. It doubles in a gap, such as one that compaction has left. */
  window: number;
}

export interface StepOptions {
  readonly isBackward: boolean;
  /** Of each partition. The first record is read whatever its size. */
  readonly recordsMax: number;
  readonly bytesMax: number;
  /** Of all partitions together. Above: the step fails. */
  readonly allBytesMax: number;
  readonly clock: Clock;
  readonly deadlineMs: number;
}

interface Step {
  readonly lane: Lane;
  readonly records: StoredRecord[];
  bytes: number;
  /** The step has all records from `start` to before `end`. */
  start: number;
  end: number;
}

/** Moves the position of each lane, and returns the records that it has passed, in the order of the scan. */
export async function step(reader: Consumer, lanes: readonly Lane[], options: StepOptions): Promise<StoredRecord[][]> {
  const { isBackward, clock, deadlineMs } = options;
  const steps = lanes.map((lane): Step => {
    const { position, goal, window } = lane;
    const [start, end] = isBackward ? [Math.max(goal, position - window), position] : [position, goal];
    return { lane, records: [], bytes: 0, start, end };
  });
  const open = new Map(steps.map((one) => [one.lane.place.partition, one]));
  reader.assign(lanes.map(({ place }) => place));
  for (const { lane, start } of steps) reader.seek(lane.place, start);
  while (open.size > 0) {
    if (clock.monotonicMs() > deadlineMs) {
      const reason = reader.unreachable()[0]?.reason ?? 'no answer';
      throw new HttpError(504, `partition ${[...open.keys()].join(', ')} could not be read: ${reason}`);
    }
    for (const record of await reader.poll(pollMs)) {
      const one = open.get(record.partition);
      if (one !== undefined && record.offset < one.end) take(one, record, options);
    }
    if (steps.reduce((sum, { bytes }) => sum + bytes, 0) > options.allBytesMax)
      throw new HttpError(400, 'the records are too large to merge so many partitions; choose a partition');
    const done = [...open.values()].filter(({ lane, end }) => (reader.positionNow(lane.place) ?? -1) >= end);
    for (const { lane } of done) open.delete(lane.place.partition);
    if (done.length > 0) reader.assign([...open.values()].map(({ lane }) => lane.place));
  }
  return steps.map(({ lane, records, start, end }) => {
    const wasCut = start > lane.position - lane.window;
    lane.window = wasCut ? Math.max(1, end - start) : lane.window * (records.length * 2 < options.recordsMax ? 2 : 1);
    lane.position = isBackward ? start : end;
    return isBackward ? records.reverse() : records;
  });
}

/** Keeps the records that are nearest to the position. */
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
