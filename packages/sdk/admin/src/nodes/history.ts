/** Adds up the histories of several nodes. */
import type { DescribeHistoryResponse, JobHistory } from '@ottla/rpc';

/** The last hour of throughput and lag. */
export interface History {
  /** The time between two points. */
  readonly stepMs: number;
  /**
   * The data points, oldest first, timed by this process's clock. `lag` counts offsets, so it includes transaction
   * markers and removed records.
   */
  readonly points: readonly {
    readonly timeMs: number;
    readonly recordsPerSecond: number;
    readonly lag: number;
    /** The jobs of a queue. Set if you pass both its `topic` and its `group`. */
    readonly jobs?:
      | {
          readonly completedPerSecond: number;
          /** Jobs that failed permanently. */
          readonly failedPerSecond: number;
          /** Ready, delayed and blocked jobs. Undefined after ten minutes without a worker or a request for the queue. */
          readonly waiting: number | undefined;
        }
      | undefined;
  }[];
  /** The topics with the most writes in the last step, busiest first. */
  readonly busiestTopics: readonly { readonly topic: string; readonly recordsPerSecond: number }[];
  /** Set if data is missing, so that the values may be too low. Contains the reason. */
  readonly incompleteBecause: string | undefined;
}

/** The response of a node, with the time at which it arrived. */
export interface NodeHistory extends DescribeHistoryResponse {
  readonly nodeId: number;
  readonly receivedMs: number;
}

/** The samples are matched by their age, so a wrong clock does not shift them. The last point is the last that all nodes have. */
export function sumOfHistories(histories: readonly NodeHistory[], problems: readonly string[]): History {
  const stepMs = histories[0]?.stepMs ?? 0;
  const endOf = ({ receivedMs, ageMs }: NodeHistory): number => receivedMs - ageMs;
  const endMs = Math.min(...histories.filter(({ records }) => records.length > 0).map(endOf));
  // `length` counts a node's samples up to the common end time.
  const aligned = histories.map((one) => ({
    ...one,
    length: one.records.length && Math.max(0, one.records.length - Math.round((endOf(one) - endMs) / stepMs)),
  }));
  const length = Math.max(0, ...aligned.map((one) => one.length));
  const perSecond = (records: number): number => (records * 1000) / stepMs;
  const hasJobs = histories.some(({ jobs }) => jobs !== undefined);
  const points = Array.from({ length }, (_, index) => {
    const sum = (valuesOf: (one: NodeHistory) => readonly number[] | undefined): number =>
      aligned.reduce((total, one) => total + (valuesOf(one)?.[one.length - length + index] ?? 0), 0);
    const jobSum = (figure: keyof JobHistory): number => sum((one) => one.jobs?.[figure]);
    const jobs = {
      completedPerSecond: perSecond(jobSum('completed')),
      failedPerSecond: perSecond(jobSum('failed')),
      waiting: jobSum('loadedPartitions') === 0 ? undefined : jobSum('waiting'),
    };
    const timeMs = Math.round(endMs - (length - 1 - index) * stepMs);
    const point = { timeMs, recordsPerSecond: perSecond(sum((one) => one.records)), lag: sum((one) => one.lags) };
    return hasJobs ? { ...point, jobs } : point;
  });
  const topics = new Map<string, number>();
  for (const { topic, records } of histories.flatMap(({ busiestTopics }) => busiestTopics))
    topics.set(topic, records + (topics.get(topic) ?? 0));
  const reasons = [
    ...problems,
    // Nodes that start together may differ by a sample or two.
    ...aligned
      .filter((one) => one.length < length - 2)
      .map(({ nodeId }) => `node ${nodeId} has no samples from before its last start`),
    ...aligned
      .filter(({ isPartial }) => isPartial)
      .map(({ nodeId }) => `node ${nodeId} has left out some topics or groups`),
  ];
  return {
    stepMs,
    points,
    busiestTopics: [...topics]
      .sort(([, one], [, other]) => other - one)
      .map(([topic, records]) => ({ topic, recordsPerSecond: perSecond(records) })),
    incompleteBecause: reasons.length === 0 ? undefined : reasons.join('; '),
  };
}
