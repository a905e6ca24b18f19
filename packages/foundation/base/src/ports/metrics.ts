/**
 * The metrics port. Names begin with `ottla_` and end with the unit, as in Prometheus. For frequent measurements,
 * resolve the labels once by `with` and keep the result; each measurement is then a single addition. Use `reading` for
 * values that can be computed at the scrape.
 */
export interface Metrics {
  counter<Label extends string = never>(options: MetricOptions<Label>): Counter<Label>;
  gauge<Label extends string = never>(options: MetricOptions<Label>): Gauge<Label>;
  histogram<Label extends string = never>(
    options: MetricOptions<Label> & { readonly buckets: readonly number[] },
  ): Histogram<Label>;
  /** A gauge whose values are computed at each scrape. */
  reading<Label extends string = never>(options: MetricOptions<Label>, read: Reading): void;
  /** Calls `collect` before each scrape, for values that are computed and not counted. */
  beforeScrape(collect: () => void): void;
  /** All declared metrics, for the generated documents. */
  declared(): readonly MetricDeclaration[];
  /** All metrics as Prometheus text. */
  scrape(): Promise<string>;
}

export interface MetricOptions<Label extends string> {
  readonly name: string;
  readonly help: string;
  readonly labels?: readonly Label[];
}

/** A metric as it was declared. */
export interface MetricDeclaration {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
  /** The upper bounds of a histogram's buckets. */
  readonly buckets: readonly number[];
}

export type LabelValues<Label extends string> = Readonly<Record<Label, string>>;

/**
 * Reports all current values. `labelValues` have the order of the labels. If a metric has too many series, the others
 * are added up under `overflow`.
 */
export type Reading = (report: (value: number, ...labelValues: readonly string[]) => void) => void;

/** One series of a counter. */
export interface Count {
  add(value: number): void;
}
/** One series of a histogram. */
export interface Distribution {
  observe(value: number): void;
}

export interface Counter<Label extends string = never> {
  add(value: number, labels?: LabelValues<Label>): void;
  /** The series of these labels. Keep it for frequent use. */
  with(labels: LabelValues<Label>): Count;
  /** Removes the series of these labels. */
  remove(labels: LabelValues<Label>): void;
}
export interface Gauge<Label extends string = never> {
  set(value: number, labels?: LabelValues<Label>): void;
  /** Removes the value of these labels. */
  remove(labels: LabelValues<Label>): void;
}
export interface Histogram<Label extends string = never> {
  observe(value: number, labels?: LabelValues<Label>): void;
  /** The series of these labels. Keep it for frequent use. */
  with(labels: LabelValues<Label>): Distribution;
}

/** Declares a gauge with one value, which `read` computes at each scrape. The gauge is absent while that is undefined. */
export function declareValue(metrics: Metrics, name: string, help: string, read: () => number | undefined): void {
  metrics.reading({ name, help }, (report) => {
    const value = read();
    if (value !== undefined) report(value);
  });
}

const nothing = (): void => undefined;
const dropped = { add: nothing, set: nothing, observe: nothing, remove: nothing };

/** Metrics that are not recorded. */
export const silentMetrics: Metrics = {
  counter: () => ({ ...dropped, with: () => dropped }),
  gauge: () => dropped,
  histogram: () => ({ ...dropped, with: () => dropped }),
  reading: nothing,
  beforeScrape: nothing,
  declared: () => [],
  scrape: () => Promise.resolve(''),
};
