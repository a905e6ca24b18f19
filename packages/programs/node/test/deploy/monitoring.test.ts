/** The alert rules and dashboards in deploy/monitoring use metrics, labels and documents that exist. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { pathToFileURL } from 'node:url';
import { type MetricDeclaration, silentLogger } from '@ottla/base';
import { declareMirrorMetrics, declareSyncMetrics } from '@ottla/mirror';
import {
  createMemoryFileSystem,
  createMemoryKeyValueStores,
  createNodePlatform,
  createPrometheusMetrics,
} from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';
import { declareStandbyMetrics } from '@ottla/standby';
import { beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { assembleNode, resolveNodeSettings } from '../../src/index.ts';
import { mergedMetrics } from '../../src/supervisor/merged-metrics.ts';

const root = new URL('../../../../../', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const dashboards = 'deploy/monitoring/grafana/dashboards/';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: { readonly summary: string; readonly runbook: string };
}

interface Target {
  readonly expr: string;
  readonly legendFormat: string;
}

interface Dashboard {
  readonly templating: { readonly list: readonly unknown[] };
  readonly panels: readonly { readonly title: string; readonly targets: readonly Target[] }[];
}

const rules = (parse(read('deploy/monitoring/alerts.yaml')) as { groups: { rules: Rule[] }[] }).groups.flatMap(
  (group) => group.rules,
);
const files = readdirSync(new URL(dashboards, root));
const queries: readonly (readonly [name: string, query: string, text: string])[] = [
  ...rules.map(({ alert, expr, annotations }) => [alert, expr, annotations.summary] as const),
  ...files.flatMap((file) =>
    (JSON.parse(read(`${dashboards}${file}`)) as Dashboard).panels.flatMap(({ title, targets }) =>
      targets.map(({ expr, legendFormat }) => [`${file}: ${title}`, expr, legendFormat] as const),
    ),
  ),
];

let declared: ReadonlyMap<string, MetricDeclaration>;
beforeAll(async () => {
  const metrics = createPrometheusMetrics();
  const overrides = { files: createMemoryFileSystem(), keyValueStores: createMemoryKeyValueStores() };
  const platform = createNodePlatform({ rpc: createGrpcNetwork, logger: silentLogger, metrics, overrides });
  const ports = ['kafka.port', 'grpc.port', 'peer.port', 'http.port'].map((name) => [name, '0'] as const);
  const bucket = mkdtempSync(`${tmpdir()}/ottla-monitoring-`);
  const texts = new Map<string, string>([...ports, ['remote.storage.url', pathToFileURL(bucket).href]]);
  const settings = resolveNodeSettings([{ name: 'test', texts }]);
  const node = await assembleNode(platform, { settings, directory: '/ottla', onFailure: () => undefined });
  // A node declares these with its first link.
  declareMirrorMetrics(metrics, () => []);
  declareSyncMetrics(metrics, () => []);
  declareStandbyMetrics(metrics, () => undefined);
  declared = new Map(metrics.declared().map((metric) => [metric.name, metric]));
  await node.stop();
  metrics.close();
  rmSync(bucket, { recursive: true });
});

/** Labels that Prometheus and a supervisor add, and the one of histogram buckets. */
const foreignLabels = ['instance', 'job', 'broker', 'le'];
const ofSupervisor = mergedMetrics([{ id: 1, restarts: 0, text: undefined }]);

it.each(queries)('%s uses metrics and labels of the program', (_, query, text) => {
  const names = [...new Set(query.match(/\b(?:ottla|process|nodejs)_\w+/g))].filter(
    (name) => !ofSupervisor.includes(`# TYPE ${name} `),
  );
  const metrics = names.map((name) => declared.get(name) ?? histogramOf(name));

  expect(names.filter((_name, index) => metrics[index] === undefined)).toEqual([]);
  const labels = [...foreignLabels, ...metrics.flatMap((metric) => metric?.labels ?? [])];
  expect(labels).toEqual(expect.arrayContaining(labelsOf(query)));
  expect(resultLabelsOf(query) ?? labels).toEqual(expect.arrayContaining(shownLabelsOf(text)));
});

it.each(queries.filter(([, query]) => /ottla_request_(station_)?seconds_/.test(query)))(
  '%s leaves out the time that requests wait for records or for other members of a group',
  (_, query) => expect(query).toContain('{api!~"Fetch|ShareFetch|Subscribe|JoinGroup|SyncGroup"}'),
);

it('a text that names an instance also names the broker, if the query has a series for each', () => {
  const ambiguous = queries.filter(([, query, text]) => {
    const hasBroker = resultLabelsOf(query)?.includes('broker') ?? !/^up\b|without \(broker\)/.test(query);
    return hasBroker && shownLabelsOf(text).includes('instance') && !/broker ?\}\}/.test(text);
  });

  expect(ambiguous).toEqual([]);
});

it.each(files)('%s works with any data source for Prometheus', (file) => {
  const sources = new Set<string>();
  const { templating } = JSON.parse(read(`${dashboards}${file}`), (key, value: unknown) => {
    if (key === 'datasource') sources.add(JSON.stringify(value));
    return value;
  }) as Dashboard;

  expect([...sources]).toEqual([JSON.stringify({ type: 'prometheus', uid: '${datasource}' })]);
  expect(templating.list[0]).toMatchObject({ name: 'datasource', type: 'datasource', query: 'prometheus' });
});

it('an alert fires if no node is left to be scraped', () => {
  expect(rules.filter(({ expr }) => /\bor absent\(ottla_\w+\)$/.test(expr))).toHaveLength(1);
});

it('the runbook has an entry for each alert, to which the alert leads', () => {
  const section = read('docs/operations/runbook-alerts.md').split('\n## Alerts\n')[1]?.split('\n## ')[0] ?? '';
  const entries = [...section.matchAll(/^\| `(\w+)` \| .+ \| .+ \|$/gm)].map(([, name]) => name);

  expect(entries).toEqual(rules.map(({ alert }) => alert));
  expect(new Set(rules.map(({ annotations }) => annotations.runbook))).toEqual(new Set(['ottla manual alerts']));
});

function histogramOf(name: string): MetricDeclaration | undefined {
  const metric = declared.get(name.replace(/_(bucket|sum|count)$/, ''));
  return metric?.type === 'histogram' ? metric : undefined;
}

/** The labels in `by (…)` and `{label="…"}`. */
function labelsOf(query: string): string[] {
  const grouped = [...query.matchAll(/\bby \(([^)]*)\)/g)].flatMap(([, list = '']) => list.split(/, */));
  const matched = [...query.matchAll(/[{,]\s*(\w+)\s*[!=]~?"/g)].map(([, label = '']) => label);
  return [...new Set([...grouped, ...matched])];
}

/** The labels that an aggregation keeps; undefined if the query has none. */
function resultLabelsOf(query: string): string[] | undefined {
  const grouped = [...query.matchAll(/\bby \(([^)]*)\)/g)].flatMap(([, list = '']) => list.split(/, */));
  return grouped.length > 0 || /\b(sum|max)\(/.test(query) ? grouped.filter((label) => label !== 'le') : undefined;
}

/** The labels in a legend (`{{label}}`) or in the text of an alert (`{{ $labels.label }}`). */
function shownLabelsOf(text: string): string[] {
  return [...text.matchAll(/\{\{(?: \$labels\.)?(\w+) ?\}\}/g)].map(([, label = '']) => label);
}
