/**
 * Generates documents from code: settings, topic configs, error codes, API versions, metrics and limits. Fills in the
 * tests of docs/internals/faults.md. With `--check` it writes nothing, and fails if one is out of date.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { allErrors, formatSetting, type MetricDeclaration, type SettingDeclaration, silentLogger } from '@ottla/base';
import { brokerSettingDeclarations, servedApis } from '@ottla/broker';
import { findApi } from '@ottla/kafka-protocol';
import { brokerConfigsOfNodes, topicConfigsByName } from '@ottla/metadata-core';
import { assembleNode, environmentNameOf, flagOf, nodeSettings, resolveNodeSettings } from '@ottla/node';
import {
  createMemoryFileSystem,
  createMemoryKeyValueStores,
  createNodePlatform,
  createPrometheusMetrics,
} from '@ottla/platform-node';
import { createGrpcNetwork } from '@ottla/rpc';

const root = new URL('..', import.meta.url).pathname;
const check = process.argv.includes('--check');
let stale = 0;

write('docs/reference/settings.md', settingsDocument());
write('docs/reference/topic-configs.md', topicConfigsDocument());
write('docs/reference/errors.md', errorsDocument());
write('docs/reference/kafka-apis.md', apisDocument());
write('docs/reference/metrics.md', await metricsDocument());
write('docs/reference/limits.md', limitsDocument());
write('docs/internals/faults.md', faultsDocument());
process.exit(stale === 0 ? 0 : 1);

function write(path: string, content: string): void {
  const there = existsSync(`${root}${path}`) ? readFileSync(`${root}${path}`, 'utf8') : '';
  if (there === content) return;
  if (check) {
    console.error(`${path} is stale; run npm run fix`);
    stale += 1;
    return;
  }
  writeFileSync(`${root}${path}`, content);
}

function settingsDocument(): string {
  const node = (Object.values(nodeSettings) as SettingDeclaration[]).map((setting) => [
    `\`${setting.name}\``,
    `\`${flagOf(setting.name)}\``,
    `\`${environmentNameOf(setting.name)}\``,
    defaultOf(setting),
    boundOf(setting),
    setting.documentation,
  ]);
  const broker = [...brokerSettingDeclarations, ...brokerConfigsOfNodes].map((setting) => [
    `\`${setting.name}\``,
    `\`${environmentNameOf(setting.name)}\``,
    defaultOf(setting),
    boundOf(setting),
    setting.documentation,
  ]);
  return page(
    'Settings of a node',
    'Flags override the environment, the environment overrides the file (`--config`), and the file overrides the defaults. Set a setting that has no flag with `--set name=value`. All mistakes are reported at once.',
    '## Node',
    table(['setting', 'flag', 'environment', 'default', 'bound', 'meaning'], node),
    '## Broker',
    table(['setting', 'environment', 'default', 'bound', 'meaning'], broker),
  );
}

function topicConfigsDocument(): string {
  const rows = [...topicConfigsByName.values()].map((setting) => [
    `\`${setting.name}\``,
    defaultOf(setting),
    boundOf(setting),
    setting.documentation,
  ]);
  return page(
    'Settings of a topic',
    'Set them when a topic is created (`ottla topic create NAME --config name=value`) or later (`ottla config set topic NAME name=value`). They take effect immediately.',
    table(['setting', 'default', 'bound', 'meaning'], rows),
  );
}

function errorsDocument(): string {
  const rows = allErrors().map((error) => [
    String(error.code),
    error.name,
    error.retriable ? 'yes' : 'no',
    error.sentence,
  ]);
  return page(
    'Protocol errors',
    "The error codes of both listeners, with Kafka's numbers.",
    table(['code', 'name', 'retriable', 'meaning'], rows),
  );
}

function apisDocument(): string {
  const rows = servedApis.map((api) => [
    String(api.apiKey),
    findApi(api.apiKey)?.name ?? '',
    `${api.minVersion}–${api.maxVersion}`,
  ]);
  return page(
    'Kafka APIs served',
    'The versions that ApiVersions advertises.',
    table(['key', 'API', 'versions'], rows),
  );
}

/** The metrics that a node declares, from a real in-memory node. */
async function metricsDocument(): Promise<string> {
  const metrics = createPrometheusMetrics();
  const platform = createNodePlatform({
    rpc: createGrpcNetwork,
    logger: silentLogger,
    metrics,
    overrides: { files: createMemoryFileSystem(), keyValueStores: createMemoryKeyValueStores() },
  });
  const anyPort = ['kafka.port', 'grpc.port', 'peer.port', 'http.port'].map((name) => [name, '0'] as const);
  const settings = resolveNodeSettings([{ name: 'any ports', texts: new Map(anyPort) }]);
  const node = await assembleNode(platform, { settings, directory: '/ottla', onFailure: () => undefined });
  const declared = metrics.declared().toSorted((left, right) => (left.name < right.name ? -1 : 1));
  await node.stop();
  metrics.close();
  const lists = declared.filter(({ type }) => type === 'histogram');
  return page(
    'Metrics of a node',
    'The metrics of `GET /metrics` on the HTTP port, in the Prometheus format. Times are in seconds, sizes in bytes. A metric has at most `metricSeriesMax` label combinations (docs/reference/limits.md); further ones are counted under `overflow`. docs/operations/monitor.md lists the metrics to monitor.',
    table(['metric', 'type', 'labels', 'meaning'], declared.map(metricRow)),
    '## Buckets',
    table(
      ['histogram', 'upper bounds'],
      lists.map(({ name, buckets }) => [`\`${name}\``, buckets.join(', ')]),
    ),
  );
}

function metricRow({ name, type, labels, help }: MetricDeclaration): string[] {
  return [`\`${name}\``, type, labels.map((label) => `\`${label}\``).join(', '), help];
}

/** The page with the tests that name each fault in the last column. The rest of the page is written by hand. */
function faultsDocument(): string {
  const tests = filesOf('packages/*.test.ts', 'packages/*/contracts/*.ts', 'test-e2e/*.ts', 'fuzz/*.ts').map(
    (path) => ({ path, text: readFileSync(`${root}${path}`, 'utf8') }),
  );
  return readFileSync(`${root}docs/internals/faults.md`, 'utf8').replace(
    /^(\| (FAULT-\d+) \| .* \|).*\|$/gm,
    (_, line: string, fault: string) => {
      const links = tests
        .filter(({ text }) => new RegExp(`${fault}\\b`).test(text))
        .map(({ path }) => `[${shortNameOf(path)}](../../${path})`);
      return `${line} ${links.join(', ')} |`;
    },
  );
}

/** `log/crash` for `packages/broker/log/test/crash.test.ts`, `test-e2e/disk` for `test-e2e/faults/disk.ts`. */
function shortNameOf(path: string): string {
  const parts = path.split('/');
  const home = parts[0] === 'packages' ? parts[2] : parts[0];
  return `${home}/${parts.at(-1)?.replace(/(\.test)?\.ts$/, '')}`;
}

function filesOf(...patterns: readonly string[]): string[] {
  return execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard', ...patterns], {
    cwd: root,
    encoding: 'utf8',
  })
    .split('\n')
    .filter((path) => path !== '' && existsSync(`${root}${path}`))
    .sort();
}

/** Every exported constant of a `limits.ts` or of a file in `src/limits/`, with its doc comment. */
function limitsDocument(): string {
  const parts: string[] = [];
  for (const path of [...filesOf('packages/**/limits.ts'), ...filesOf('packages/**/src/limits/*.ts')].sort()) {
    const text = readFileSync(`${root}${path}`, 'utf8');
    const rows = [
      ...text.matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*export const (\w+)(?:: [\w<>[\] ]+)? = ([^;]+);/g),
    ].map(([, comment = '', name = '', value = '']) => [
      `\`${name}\``,
      `\`${value.replace(/\s+/g, ' ')}\``,
      comment.replace(/\s*\n\s*\*\s?/g, ' ').trim(),
    ]);
    if (rows.length > 0)
      parts.push(
        `## ${path
          .replace('packages/', '')
          .replace('/src/limits.ts', '')
          .replace(/\/src\/limits\/(.*)\.ts/, ': $1')}`,
        table(['limit', 'value', 'what happens at the bound'], rows),
      );
  }
  return page(
    'Limits',
    'Every queue, cache, frame, array and loop is bounded; each bound has a name. Settings can move some of them.',
    ...parts,
  );
}

function defaultOf(setting: SettingDeclaration): string {
  const text = formatSetting(setting.default);
  return text === '' ? '(empty)' : `\`${text}\``;
}

function boundOf(setting: SettingDeclaration): string {
  switch (setting.kind) {
    case 'boolean':
      return 'true, false';
    case 'enum':
      return setting.allowed.join(', ');
    case 'list':
      return setting.allowed === undefined ? 'list' : `list of ${setting.allowed.join(', ')}`;
    case 'string':
      return setting.charsMax === undefined ? 'text' : `text, at most ${setting.charsMax} characters`;
    default: {
      const min = setting.min === undefined ? '' : formatSetting(setting.min);
      const max = setting.max === undefined ? '' : formatSetting(setting.max);
      return `${setting.kind} ${min}${min === '' && max === '' ? '' : '…'}${max}`.trim();
    }
  }
}

function page(title: string, lead: string, ...parts: readonly string[]): string {
  return `# ${title}\n\nMade from code by \`scripts/generate-docs.ts\`.\n\n${lead}\n\n${parts.join('\n\n')}\n`;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${head.map(() => '---').join('|')}|`, ...rows.map(line)].join('\n');
}
