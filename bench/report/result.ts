/** The results of scenarios: figures with their ranges, tables, and data for pictures. All of it is plain JSON. */
import type { Spread } from '../lib/statistics.ts';

/** A figure with a target. */
export interface Measure {
  readonly name: string;
  readonly unit: string;
  readonly value: Spread;
  /** The target, as `>= 0.5` or `<= 1.3`. It is printed next to the figure and never enforced. */
  readonly wanted?: string;
}

/** Rows of text with headings. */
export interface Table {
  readonly title: string;
  readonly note?: string;
  readonly columns: readonly string[];
  readonly rows: ReadonlyArray<readonly string[]>;
}

/** A bar chart: a group for each label, a bar for each series. */
export interface BarFigure {
  readonly kind: 'bars';
  readonly id: string;
  readonly title: string;
  readonly unit: string;
  readonly series: readonly string[];
  readonly groups: ReadonlyArray<{ readonly label: string; readonly values: readonly number[] }>;
}

/** A line chart. */
export interface CurveFigure {
  readonly kind: 'curve';
  readonly id: string;
  readonly title: string;
  readonly xTitle: string;
  readonly yTitle: string;
  /** `percentiles`: x is a percentile on an axis that is stretched towards 100, and y is logarithmic. */
  readonly axes: 'percentiles' | 'linear';
  readonly lines: ReadonlyArray<{ readonly label: string; readonly points: ReadonlyArray<readonly [number, number]> }>;
}

export type Figure = BarFigure | CurveFigure;

/** The result of one scenario. */
export interface ScenarioResult {
  readonly measures: readonly Measure[];
  readonly tables: readonly Table[];
  readonly figures: readonly Figure[];
  /** Skipped parts, with the reasons. */
  readonly skipped: readonly string[];
}

/** A whole run. */
export interface BenchRun {
  readonly version: 2;
  readonly startedAt: string;
  readonly quick: boolean;
  readonly commit: string;
  readonly machine: Readonly<Record<string, string>>;
  readonly options: object;
  readonly scenarios: ReadonlyArray<{
    readonly name: string;
    readonly part?: string | undefined;
    readonly peer?: string | undefined;
    readonly seconds: number;
    readonly result: ScenarioResult;
  }>;
}

/** An empty result. */
export const nothing: ScenarioResult = { measures: [], tables: [], figures: [], skipped: [] };

/** Merges several results. */
export function merged(parts: readonly ScenarioResult[]): ScenarioResult {
  return {
    measures: parts.flatMap(({ measures }) => measures),
    tables: parts.flatMap(({ tables }) => tables),
    figures: parts.flatMap(({ figures }) => figures),
    skipped: parts.flatMap(({ skipped }) => skipped),
  };
}

/** Whether a figure meets its target; undefined without a target. */
export function isReached({ wanted, value }: Measure): boolean | undefined {
  const [, sign, bound] = /^(>=|<=) ([\d.]+)/.exec(wanted ?? '') ?? [];
  if (sign === undefined) return undefined;
  return sign === '>=' ? value.median >= Number(bound) : value.median <= Number(bound);
}
