/** The times that a task commits, as the metadata of its offsets. */

/** The time of the records that a task writes to a repartition topic. */
export interface ResultMark {
  /** Later records are no further behind this time than the disorder of the input. */
  readonly timeMs: number;
  /** The latest time of a written record. */
  readonly writtenMs: number;
  /** Whether all inputs that lead to the topic were idle. */
  readonly isIdle: boolean;
}

export interface Marks {
  /** Of this input partition, as in `InputClock`. */
  readonly timeMs: number;
  readonly reachedMs: number;
  readonly wasIdle: boolean;
  /** By the name of the repartition topic in the topology. */
  readonly results: ReadonlyMap<string, ResultMark>;
}

type Packed = readonly [
  version: 1,
  timeMs: number,
  reachedMs: number,
  wasIdle: boolean,
  ...[string, number, number, boolean][],
];

export const noResult: ResultMark = { timeMs: -1, writtenMs: -1, isIdle: false };

export function packMarks({ timeMs, reachedMs, wasIdle, results }: Marks): string {
  const rows = Array.from(results, ([name, mark]) => [name, mark.timeMs, mark.writtenMs, mark.isIdle]);
  return JSON.stringify([1, timeMs, reachedMs, wasIdle, ...rows]);
}

/** An offset that a tool or version 0.3.0 has committed has no times, and holds the time back until its task commits. */
export function unpackMarks(metadata: string): Marks {
  const isOurs = /^\[1(,-?\d+){2},(true|false)(,\["[\w.-]+"(,-?\d+){2},(true|false)\])*\]$/.test(metadata);
  const [, timeMs, reachedMs, wasIdle, ...rows]: Packed = isOurs
    ? (JSON.parse(metadata) as Packed)
    : [1, -1, -1, false];
  const results = new Map(rows.map(([name, time, writtenMs, isIdle]) => [name, { timeMs: time, writtenMs, isIdle }]));
  return { timeMs, reachedMs, wasIdle, results };
}
