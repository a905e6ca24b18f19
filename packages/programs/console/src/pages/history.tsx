/** The charts of the last hour, which the nodes keep. */

import type { ReactNode } from 'react';
import { queryOf } from '../address.ts';
import { type Reading, useApi } from '../api.ts';
import { historyRefreshMs } from '../limits.ts';
import type { RestResponse } from '../rest-types.ts';
import { sentence } from '../text/format.ts';
import { Chart, type Point } from '../ui/chart.tsx';
import { Loaded } from '../ui/states.tsx';

type History = RestResponse<'describeHistory'>;

export function useHistory(of: Partial<Record<'topic' | 'group' | 'node', string>> = {}): Reading<History> {
  return useApi<History>(`api/v1/cluster/history${queryOf(of)}`, historyRefreshMs);
}

interface HistoryChartProps {
  readonly history: Reading<History>;
  readonly figure: keyof typeof units;
  /** The present value, which follows the last point. */
  readonly now?: number | undefined;
}

const units = { recordsPerSecond: 'records/s written', lag: 'records behind' };

const lowPointsRemark = (because: string | undefined): ReactNode =>
  because !== undefined && <p className="remark">Points may be too low. {sentence(because)}</p>;

export function HistoryChart({ history, figure, now }: HistoryChartProps): ReactNode {
  return (
    <Loaded query={history}>
      {({ points, stepMs, incompleteBecause }) => (
        <>
          <Chart
            unit={units[figure]}
            points={[
              ...points.map((one) => ({ timeMs: one.timeMs, value: one[figure] })),
              ...(now === undefined
                ? []
                : [{ timeMs: (points.at(-1)?.timeMs ?? 0) + stepMs, value: now, isNow: true } as const]),
            ]}
          />
          {lowPointsRemark(incompleteBecause)}
        </>
      )}
    </Loaded>
  );
}

interface JobChartsProps {
  readonly queue: { readonly group: string; readonly topic: string };
  /** The jobs that wait now, if all partitions have reported them. */
  readonly waiting: number | undefined;
}

/** The completed, failed and waiting jobs of a queue. */
export function JobCharts({ queue: { group, topic }, waiting }: JobChartsProps): ReactNode {
  const history = useHistory({ group, topic });
  return (
    <Loaded query={history}>
      {({ points, stepMs, incompleteBecause }) => {
        const samples = points.flatMap(({ timeMs, jobs }) => (jobs === undefined ? [] : [{ timeMs, ...jobs }]));
        const perMinute = (figure: 'completedPerSecond' | 'failedPerSecond'): Point[] =>
          samples.map((sample) => ({ timeMs: sample.timeMs, value: sample[figure] * 60 }));
        const waited = samples.flatMap(({ timeMs, waiting: value }) =>
          value === undefined ? [] : [{ timeMs, value }],
        );
        const now: Point[] =
          waiting === undefined ? [] : [{ timeMs: (points.at(-1)?.timeMs ?? 0) + stepMs, value: waiting, isNow: true }];
        return (
          <div className="card job-charts">
            <Chart unit="completed per minute" points={perMinute('completedPerSecond')} />
            <Chart unit="failed permanently per minute" tone="bad" points={perMinute('failedPerSecond')} />
            <Chart unit="waiting" tone="warning" points={[...waited, ...now]} />
            {lowPointsRemark(incompleteBecause)}
          </div>
        );
      }}
    </Loaded>
  );
}
