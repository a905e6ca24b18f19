/** The metrics of a client in the text format of Prometheus. */

type Labels = Readonly<Record<string, string | number>>;

/** A metric with its samples. It is a counter if its name ends with `_total`, and otherwise a gauge. */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly samples: readonly { readonly labels?: Labels; readonly value: number }[];
}

/** Each name gets the prefix, and each sample gets the `common` labels before its own. */
export function metricFamiliesText(prefix: string, common: Labels, families: readonly MetricFamily[]): string {
  const lines = families.flatMap(({ name, help, samples }) => [
    `# HELP ${prefix}${name} ${help}`,
    `# TYPE ${prefix}${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}`,
    ...samples.map(({ labels, value }) => `${prefix}${name}{${labelsText({ ...common, ...labels })}} ${value}`),
  ]);
  return `${lines.join('\n')}\n`;
}

function labelsText(labels: Labels): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${String(value).replace(/[\\"]/g, '\\$&').replaceAll('\n', '\\n')}"`)
    .join(',');
}
