/** The reference of Connect, from the declarations of its plug-ins. */
import type { Configurable, Plugin, Setting } from '@ottla/connect';
import { commonSettings, connectMetrics, PluginTable, pluginKinds } from '@ottla/connect-worker';
import { createPrometheusMetrics } from '@ottla/platform-node';
import { restDifferences } from '../../test-e2e/connect/workers/connect-differences.ts';
import { page, table } from './markdown.ts';

const titles = {
  source: 'Sources',
  sink: 'Sinks',
  converter: 'Converters',
  transform: 'Transforms',
  predicate: 'Predicates',
};

export function connectDocument(): string {
  const { all } = new PluginTable([]);
  const metrics = createPrometheusMetrics({ processMetrics: false });
  connectMetrics(metrics);
  metrics.close();
  return page(
    'Connect',
    'This page lists the settings of connectors, converters and transforms. The [guide](../guides/connect.md) explains how to use them. Any other key is rejected with an error that identifies it. Durations and sizes can have units, such as `30s` or `8MiB`.',
    '## All connectors',
    ...settingsOf(commonSettings),
    ...pluginKinds.flatMap((kind) => [
      `## ${titles[kind]}`,
      ...all.filter((plugin) => plugin.kind === kind).flatMap(sectionOf),
    ]),
    '## Metrics',
    'A worker serves these metrics and its process metrics at `/metrics`. The `/metrics`, `/health` and `/livez` routes need no authentication.',
    table(
      ['metric', 'labels', 'meaning'],
      metrics.declared().map(({ name, labels, help }) => [code(name), codes(labels), help]),
    ),
    "## Differences from Kafka Connect's REST API",
    table(
      ['route', 'fields', 'difference'],
      restDifferences.map(({ route, fields, reason }) => [route === '' ? 'all' : code(route), codes(fields), reason]),
    ),
  );
}

function sectionOf(plugin: Plugin): string[] {
  const { name, doc, classNames = [] } = plugin;
  return [
    `### ${name}`,
    doc,
    ...(classNames.length > 0 ? [`Java class names: ${codes(classNames)}.`] : []),
    ...settingsOf(plugin),
  ];
}

function settingsOf({
  settings,
  ignored = [],
  fixed = {},
  unsupported = {},
}: Omit<Configurable, 'validate'>): string[] {
  const rows = Object.entries(settings).map(([name, setting]) => rowOf(name, setting));
  const only = Object.entries(fixed).map(([key, values]) => code(`${key}=${values.join(' or ')}`));
  const refused = Object.entries(unsupported).map(([key, advice]) => [code(key), advice]);
  return [
    rows.length > 0 ? table(['setting', 'type', 'default', 'meaning'], rows) : '',
    only.length > 0 ? `Accepted only with these values: ${only.join(', ')}.` : '',
    ignored.length > 0 ? `Accepted but ignored: ${codes(ignored)}.` : '',
    refused.length > 0 ? table(['not supported', 'details'], refused) : '',
  ].filter((part) => part !== '');
}

function rowOf(name: string, setting: Setting): string[] {
  const { type, allowed, min, max, aliases = [], doc } = setting;
  const bounds = min === undefined && max === undefined ? '' : ` ${min ?? ''}…${max ?? ''}`;
  const kind = allowed === undefined ? type + bounds : `${type === 'list' ? 'list of ' : ''}${allowed.join(', ')}`;
  const text = JSON.stringify(String(setting.default ?? '')).slice(1, -1);
  const fallback = setting.required === true ? 'required' : text && code(text);
  return [
    code(type === 'map' ? `${name}.*` : name),
    kind,
    fallback,
    aliases.length > 0 ? `${doc} Also accepted as ${codes(aliases)}.` : doc,
  ];
}

function code(text: string): string {
  return `\`${text}\``;
}

function codes(texts: readonly string[]): string {
  return texts.map(code).join(', ');
}
