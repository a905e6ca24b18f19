/** A chart of one figure over time. */
import { type ReactNode, useState } from 'react';
import { count, short, time } from '../text/format.ts';
import { zoneName } from '../time-zone.ts';
import type { Tone } from './states.tsx';

export interface Point {
  readonly timeMs: number;
  readonly value: number;
  /** It is the present value, and its time only positions it. */
  readonly isNow?: true;
}

interface ChartProps {
  readonly unit: string;
  readonly points: readonly Point[];
  readonly tone?: Tone;
}

const spanMsMin = 60_000;

export function Chart({ unit, points, tone }: ChartProps): ReactNode {
  const [pointer, setPointer] = useState<number>();
  const last = points.at(-1);
  const endMs = last?.timeMs ?? 0;
  const spanMs = Math.max(spanMsMin, Math.round((endMs - (points[0]?.timeMs ?? 0)) / 1000) * 1000);
  const top = roundedUp(Math.max(1, ...points.map((point) => point.value * 1.1)));
  const x = ({ timeMs }: Point): number => 100 - ((endMs - timeMs) / spanMs) * 100;
  const y = (point: Point): number => 100 - (point.value / top) * 100;
  const line = points.map((point) => `${x(point)},${y(point)}`).join(' ');
  const pointed = pointer === undefined ? undefined : (points.find((point) => x(point) >= pointer) ?? last);
  const shown = pointed ?? last;
  const value = shown?.value;
  return (
    <figure className={tone === undefined ? 'chart' : `chart ${tone}`}>
      <figcaption>
        <strong>{count(value !== undefined && value >= 10 ? Math.round(value) : value)}</strong> {unit}
        <span className="muted">
          {pointed && !pointed.isNow && `${time(pointed.timeMs).slice(11, 19)} ${zoneName()}`}
          {last === undefined && 'The first point comes within 10 s'}
        </span>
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
        <span>{spanMs < 300_000 ? `${spanMs / 1000} s` : `${Math.round(spanMs / 60_000)} min`} ago</span>
        <span>now</span>
      </div>
    </figure>
  );
}

function roundedUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(value));
  return ([1, 2, 4, 6, 8].find((factor) => factor * power >= value) ?? 10) * power;
}
