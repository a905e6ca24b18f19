/**
 * The watermarks that a task commits, as the metadata of its offsets. A watermark is the event time that a stream has reached: a record
 * with an earlier time comes only if the input itself is out of order. Windows close when the watermark has passed them.
 *
 * A repartition topic mixes the records of several tasks, so its timestamps give no watermark. Suppose task 0 has reached 10:05, and task 1,
 * with a backlog, only 10:01. A reader that trusted task 0's record from 10:05 would close the window of 10:02, and then drop task 1's
 * records as late. So each task commits its watermark for that topic, and the reader adopts the earliest one: 10:01.
 *
 * All times are milliseconds since 1970, or -1 while they are unknown.
 */
import { marksSeparator } from '../order/marks.ts';

/** What a task commits with the offset of one input partition. */
export interface Watermarks {
  /** The watermark of this input partition. */
  readonly timeMs: number;
  /** For a repartition topic: the time to which its operators advance without a record of their own. Never above `timeMs`. */
  readonly reachedMs: number;
  /** Whether the partition was idle at the commit. An idle partition holds no watermark back. */
  readonly wasIdle: boolean;
  /** For each repartition topic that the task writes, by its name in the topology. */
  readonly outputs: ReadonlyMap<string, OutputWatermark>;
}

/** How far one task has come in writing a repartition topic. */
export interface OutputWatermark {
  /** The watermark of the task's records in that topic. */
  readonly timeMs: number;
  /** The latest time of a record that it has written. */
  readonly writtenMs: number;
  /** Whether all inputs that lead to the topic were idle. */
  readonly isIdle: boolean;
}

/** The stored form, as JSON. */
type Encoded = readonly [
  version: 1,
  timeMs: number,
  reachedMs: number,
  wasIdle: boolean,
  ...outputs: [topic: string, timeMs: number, writtenMs: number, isIdle: boolean][],
];

const encodedPattern = /^\[1(,-?\d+){2},(true|false)(,\["[\w.-]+"(,-?\d+){2},(true|false)\])*\]$/;

/** For a task that has committed nothing for the topic. It holds the readers' watermark back. */
export const noOutput: OutputWatermark = { timeMs: -1, writtenMs: -1, isIdle: false };

export function encodeWatermarks({ timeMs, reachedMs, wasIdle, outputs }: Watermarks): string {
  const rows = Array.from(outputs, ([name, output]) => [name, output.timeMs, output.writtenMs, output.isIdle]);
  return JSON.stringify([1, timeMs, reachedMs, wasIdle, ...rows]);
}

/** An offset that a tool or version 0.3.0 has committed has no watermarks. Its times are unknown until its task commits. */
export function decodeWatermarks(text: string): Watermarks {
  const [metadata = ''] = text.split(marksSeparator, 1);
  if (!encodedPattern.test(metadata)) return { timeMs: -1, reachedMs: -1, wasIdle: false, outputs: new Map() };
  const [, timeMs, reachedMs, wasIdle, ...rows] = JSON.parse(metadata) as Encoded;
  const outputs = new Map(rows.map(([name, time, writtenMs, isIdle]) => [name, { timeMs: time, writtenMs, isIdle }]));
  return { timeMs, reachedMs, wasIdle, outputs };
}
