/**
 * The metrics port. A scrape is divided into turns of the event loop, so that requests are served meanwhile, however many
 * series there are.
 */
import { assert, type MetricDeclaration, type Metrics } from '@ottla/base';
import { linesPerTurnMax, scrapeTurnMsMax } from '../limits.ts';
import { counterOf, type Declared, gaugeOf, histogramOf, type Line, type Metric, readingOf } from './metric.ts';
import { ProcessMetrics } from './process-metrics.ts';

export interface PrometheusMetricsOptions {
  /** Whether to include metrics of the process: memory, processor time, event loop. Default: true. */
  readonly processMetrics?: boolean;
}

/** Metrics that must be closed, because they measure the event loop from the first scrape on. */
export interface PrometheusMetrics extends Metrics {
  close(): void;
}

/** Makes an empty set of metrics. */
export function createPrometheusMetrics(options: PrometheusMetricsOptions = {}): PrometheusMetrics {
  const metrics = new Map<string, Metric>();
  const collectors: (() => void)[] = [];
  const register = <Handle>({ metric, handle }: Declared<Handle>): Handle => {
    assert(!metrics.has(metric.name), `the metric ${metric.name} is declared once`);
    metrics.set(metric.name, metric);
    return handle;
  };
  const own: Metrics = {
    counter: (metric) => register(counterOf(metric)),
    gauge: (metric) => register(gaugeOf(metric)),
    histogram: (metric) => register(histogramOf(metric)),
    reading: (metric, read) => register({ metric: readingOf(metric, read), handle: undefined }),
    beforeScrape: (collect) => void collectors.push(collect),
    declared: () => [...metrics.values()],
    scrape: async () => {
      watched?.start();
      for (const collect of collectors) collect();
      return print([...metrics.values()]);
    },
  };
  const watched = options.processMetrics === false ? undefined : new ProcessMetrics(own);
  return { ...own, close: () => watched?.close() };
}

async function print(metrics: readonly Metric[]): Promise<string> {
  const texts: string[] = [];
  let lines = 0;
  let sinceMs = performance.now();
  for (const metric of metrics) {
    if (lines >= linesPerTurnMax || performance.now() - sinceMs >= scrapeTurnMsMax) {
      lines = 0;
      await nextTurn();
      sinceMs = performance.now();
    }
    const values = metric.lines();
    lines += values.length;
    texts.push(formatMetric(metric, values));
  }
  return `${texts.join('\n\n')}\n`;
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve));
}

/** The two comments of a metric and its samples, without a final line break. */
function formatMetric({ name, help, type }: MetricDeclaration, lines: readonly Line[]): string {
  const samples = lines.map(({ metricName = name, labels, value }) => {
    return `${metricName}${formatLabels(labels)} ${formatValue(value)}`;
  });
  return [`# HELP ${name} ${escapeHelp(help)}`, `# TYPE ${name} ${type}`, ...samples].join('\n');
}

function formatLabels(labels: Line['labels']): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escapeLabel(String(value))}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

function formatValue(value: number): string {
  if (value === Infinity) return '+Inf';
  if (value === -Infinity) return '-Inf';
  // Prometheus ignores the case of NaN. Earlier Ottla releases spell it like this.
  return Number.isNaN(value) ? 'Nan' : String(value);
}

function escapeHelp(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

function escapeLabel(text: string): string {
  return escapeHelp(text).replaceAll('"', '\\"');
}
