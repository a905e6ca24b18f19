/** A live chart of one figure. */
import { type ReactNode, useState } from 'react';
import { chartPointsMax } from '../limits.ts';
import { count, short, time } from '../text/format.ts';

export interface Point {
  readonly timeMs: number;
  readonly value: number;
}

/** Collects the last points. A point with the time of the previous one is no new point. */
export function useHistory(point: Point | undefined): readonly Point[] {
  const [points, setPoints] = useState<readonly Point[]>([]);
  if (point !== undefined && point.timeMs !== points.at(-1)?.timeMs)
    setPoints([...points.slice(1 - chartPointsMax), point]);
  return points;
}

const spanMsMin = 30_000;

export function Chart({ unit, points }: { readonly unit: string; readonly points: readonly Point[] }): ReactNode {
  const [pointer, setPointer] = useState<number>();
  const last = points.at(-1);
  const endMs = last?.timeMs ?? 0;
  const spanMs = Math.max(spanMsMin, endMs - (points[0]?.timeMs ?? 0));
  const top = roundedUp(Math.max(1, ...points.map(({ value }) => value * 1.1)));
  const x = ({ timeMs }: Point): number => 100 - ((endMs - timeMs) / spanMs) * 100;
  const y = ({ value }: Point): number => 100 - (value / top) * 100;
  const line = points.map((point) => `${x(point)},${y(point)}`).join(' ');
  const pointed = pointer === undefined ? undefined : (points.find((point) => x(point) >= pointer) ?? last);
  const shown = pointed ?? last;
  return (
    <figure className="chart">
      <figcaption>
        <strong>{count(shown && Math.round(shown.value))}</strong> {unit}
        <span className="muted">{pointed && `${time(pointed.timeMs).slice(11, 19)} UTC`}</span>
      </figcaption>
      <div className="y" aria-hidden="true">
        <span>{short(top)}</span>
        <span>{short(top / 2)}</span>
        <span>0</span>
      </div>
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={({ currentTarget, clientX }) => {
          const { left, width } = currentTarget.getBoundingClientRect();
          setPointer(((clientX - left) / width) * 100);
        }}
        onPointerLeave={() => setPointer(undefined)}
      >
        <path className="grid" d="M0 0H100M0 50H100M0 100H100" />
        {points[0] && <polygon points={`${x(points[0])},100 ${line} 100,100`} />}
        <polyline points={line} />
        {shown && <path className="dot" d={`M${x(shown)} ${y(shown)}h0`} />}
        {pointed && <path className="pointer" d={`M${x(pointed)} 0V100`} />}
      </svg>
      <div className="x" aria-hidden="true">
        <span>{Math.round(spanMs / 1000)} s ago</span>
        <span>now</span>
      </div>
    </figure>
  );
}

function roundedUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return ([1, 2, 4, 6, 8].find((factor) => factor * power >= value) ?? 10) * power;
}
