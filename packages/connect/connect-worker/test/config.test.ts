import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineSink, defineTransform, type RawConfig } from '@ottla/connect';
import { afterAll, expect, test } from 'vitest';
import { assignTasks } from '../src/cluster/assignment.ts';
import { readConnectorFile } from '../src/config/config-file.ts';
import { masked, unmasked } from '../src/config/masking.ts';
import { pipelineOf, planPipeline, topicSettingsOf } from '../src/config/pipeline.ts';
import { PluginTable } from '../src/config/plugins.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ottla-connect-')));
afterAll(() => rmSync(folder, { recursive: true }));

const plugins = new PluginTable([
  defineSink({
    name: 'test-sink',
    doc: 'Drops records.',
    classNames: ['com.example.DropSinkConnector'],
    settings: { pin: { type: 'password', doc: 'A secret.' }, url: { type: 'string', doc: 'An address.' } },
    start: () => ({ put: () => undefined }),
  }),
]);
const scope = { plugins, directories: [], secretDirectories: [folder], variables: { PIN: 'marker' }, defaults: {} };
const base = { name: 'a', 'connector.class': 'DropSink', topics: 't' };
const problemsOf = (more: RawConfig): string[] =>
  planPipeline({ ...base, ...more }, scope).problems.map(({ message }) => message);

function read(name: string, content: string | Buffer): Promise<RawConfig[]> {
  writeFileSync(join(folder, name), content);
  return readConnectorFile(join(folder, name));
}

test('YAML keeps scalars as text, and flattens mappings and lists', async () => {
  const yaml =
    'pin: 0123\nempty:\ntopics: [a, b]\nerrors:\n  tolerance: no\ntransforms:\n  - type: x\n  - { alias: b, type: y }\n';

  expect(await read('orders.yaml', Buffer.from(`\ufeff${yaml.replaceAll('\n', '\r\n')}`, 'utf16le'))).toEqual([
    {
      name: 'orders',
      pin: '0123',
      topics: 'a,b',
      'errors.tolerance': 'no',
      transforms: '1,b',
      'transforms.1.type': 'x',
      'transforms.b.type': 'y',
    },
  ]);
});

test('the files of Kafka Connect are read as Java reads them', async () => {
  const properties = '# note\\\nname = a b \r\nlist: x,\\\n   y\npath=c:\\\\d\\u00e9\\\\\nkey\\:1 é\n';
  const json =
    '{\n\t"name": "a",\n\t"config": {"tasks.max": 2, "big": 9007199254740993, "no": null},\n\t"tasks": []\n}';

  expect(await read('a.properties', Buffer.from(properties, 'latin1'))).toEqual([
    { name: 'a b', list: 'x,y', path: 'c:\\dé\\', 'key:1': 'é' },
  ]);
  expect(await read('a.json', json)).toEqual([{ name: 'a', 'tasks.max': '2', big: '9007199254740993' }]);
});

test('a mistake in a file is named by its line, which is not quoted', async () => {
  await expect(read('bad.yaml', 'a: 1\npin: "marker\n')).rejects.toThrow(/^(?!.*marker).*mistake in line/s);
  await expect(read('empty.yaml', '# nothing')).rejects.toThrow('is empty');
  await expect(read('loop.yaml', 'a: &a\n  b: *a')).rejects.toThrow('contains itself');
});

test('each key that has no effect is named', () => {
  expect(problemsOf({})).toEqual([]);
  expect(
    problemsOf({ 'transforms.x.type': 'a', 'value.converter.schemas.enabled': 'false', 'consumer.override.x': '1' }),
  ).toEqual([
    expect.stringContaining('value.converter.schemas.enabled is not a supported setting. Did you mean schemas.enable?'),
    'transforms.x.type has no effect, because the list "transforms" lacks x.',
    expect.stringContaining('consumer.override.x is not a supported setting'),
  ]);
  expect(problemsOf({ 'connector.class': 'test-snik' })).toEqual([expect.stringContaining('Did you mean test-sink?')]);
  expect(problemsOf({ topics: '' })).toEqual([expect.stringContaining('topics or topics.regex is required')]);
});

test('secrets come from allowed variables and files', () => {
  writeFileSync(join(folder, 'pin'), 'whole\r\n');
  writeFileSync(join(folder, 'pins.properties'), 'db=keyed');
  const pinOf = (pin: string): unknown => pipelineOf({ ...base, pin }, scope).config['pin'];

  expect(
    ['${env:PIN}', '${file:pin}', '${file:pins.properties:db}', `\${dir:${folder}:pin}`, '${topic}'].map(pinOf),
  ).toEqual(['marker', 'whole', 'keyed', 'whole', '${topic}']);
  expect(problemsOf({ pin: '${env:OTHER}' })).toEqual([expect.stringContaining('--allow-env')]);
  expect(problemsOf({ pin: '${file:../other}' })).toEqual([expect.stringContaining('--secrets-dir')]);
  expect(problemsOf({ 'tasks.max': '${env:PIN}' }).join()).toMatch(/^(?!.*marker).*tasks\.max/);
});

test('a returned mask keeps the secret, and cannot move it to a visible location', () => {
  const stored = { ...base, pin: 'one', url: 'db://me:t@wo@host/x?password=three&a=b' };
  const shown = masked(stored, plugins);
  const restore = (more: RawConfig): ReturnType<typeof unmasked> => unmasked({ ...shown, ...more }, stored, plugins);

  expect(shown).toEqual({ ...base, pin: '********', url: 'db://me:********@host/x?password=********&a=b' });
  expect(restore({})).toEqual({ raw: stored, problems: [] });
  expect(restore({ url: 'db://me:********@other' }).raw['url']).toBe('db://me:t@wo@other');
  expect(restore({ url: 'db://me:new@host?password=********' }).raw['url']).toBe('db://me:new@host?password=three');
  expect(restore({ url: 'db://********' }).raw['url']).toBe('db://********');
  expect(unmasked(shown, {}, plugins).problems.map(({ setting }) => setting)).toEqual(['pin', 'url']);
});

test.each([
  ['url', 'db://host/x?password=a;marker b&c=d', 'db://host/x?password=********&c=d'],
  ['url', 'db://host;password={a;marker};c=d', 'db://host;password=********;c=d'],
  ['url', 'db://host;pwd=a&marker;c=d', 'db://host;pwd=********;c=d'],
  ['url', "password='a marker' host=h", 'password=******** host=h'],
  ['http.api.url', 'https://host:1/hooks/marker', 'https://host:1/********'],
  ['http.api.url', 'https://host?k=marker', 'https://host?********'],
  ['http.api.url', '${env:PIN}/marker', '${env:PIN}/********'],
  ['http.api.url', 'https://host/${env:PIN}', 'https://host/${env:PIN}'],
])('%s hides the secret of %s', (key, text, shown) => {
  const stored = { ...base, 'connector.class': key === 'url' ? 'DropSink' : 'http-sink', [key]: text };

  expect(masked(stored, plugins)[key]).toBe(shown);
  expect(unmasked(masked(stored, plugins), stored, plugins)).toEqual({ raw: stored, problems: [] });
});

test('no part of a secret becomes visible in another kind of URL', () => {
  const stored = { ...base, url: 'db://host?password=a;marker' };

  const { raw, problems } = unmasked({ ...base, url: 'db://host;password=********' }, stored, plugins);

  expect(raw['url']).not.toContain('marker');
  expect(problems).toHaveLength(1);
});

test('a key in the path of a URL is removed from messages, and its plain words are not', () => {
  const url = 'https://host/orders/marker0123456789ab';
  const { scrubber } = pipelineOf({ ...base, 'connector.class': 'http-sink', 'http.api.url': url }, scope);

  expect(scrubber.text('orders: no /orders/marker0123456789ab, key marker0123456789ab')).toBe(
    'orders: no ********, key ********',
  );
});

test('tasks are spread evenly, and only those move that must', () => {
  const tasks = ['a', 'b', 'c', 'd', 'e'];
  const alone = assignTasks(tasks, [1], new Map());
  const three = assignTasks(tasks, [3, 2, 1], alone);
  const two = assignTasks(tasks, [2, 3], three);

  expect([...three.values()].sort()).toEqual([1, 1, 2, 2, 3]);
  expect(assignTasks(tasks, [1, 2, 3], three)).toEqual(three);
  expect(tasks.filter((task) => two.get(task) !== three.get(task))).toEqual(
    tasks.filter((task) => three.get(task) === 1),
  );
  expect(assignTasks(tasks, [], three).size).toBe(0);
});

test('the keys of Debezium 1 are taken, and a real key that is missing is not called a misspelling', () => {
  const source = {
    ...{
      name: 'a',
      'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
      'database.hostname': 'db',
      'database.user': 'ann',
    },
    ...{ 'database.server.name': 'shop', 'table.whitelist': 'shop.orders', 'database.history.kafka.topic': 'history' },
  };
  const problems = (more: RawConfig): string =>
    planPipeline({ ...source, ...more }, scope)
      .problems.map(({ message }) => message)
      .join();

  expect(problems({ 'snapshot.mode': 'schema_only' })).toBe('');
  expect(problems({ 'snapshot.delay.ms': '1' })).toBe(
    'snapshot.delay.ms is not supported. Ottla has no equivalent of this Debezium setting.',
  );
  expect(problems({ 'value.converter': 'io.debezium.converters.CloudEventsConverter' })).not.toMatch(/spelling|mean/);
});

test("a program's own plug-in replaces a built-in one with its name or class", () => {
  const className = 'io.debezium.transforms.ByLogicalTableRouter';
  const own = ['outbox', 'shards'].map((name) =>
    defineTransform({ name, doc: 'Drops records.', classNames: [className], settings: {}, create: () => () => null }),
  );
  const table = new PluginTable(own);

  expect(['outbox', className].map((name) => table.find(name, ['transform'])?.plugin)).toEqual([own[0], own[0]]);
  expect(() => new PluginTable([...own, ...own])).toThrow('Two plug-ins are named outbox');
});

test('the first group that matches gives a new topic its settings', () => {
  const group = (name: string, config: object): object =>
    Object.fromEntries(Object.entries(config).map(([key, value]) => [`topic.creation.${name}.${key}`, value]));
  const config = {
    ...{ ...base, 'topic.creation.groups': 'logs,all' },
    ...group('default', { partitions: '5', 'cleanup.policy': 'compact' }),
    ...group('logs', { include: 'a\\.log.*, b', exclude: '.*old', 'retention.ms': '9' }),
    ...group('all', { include: 'a.*', partitions: '2' }),
  };

  expect(['a.logs', 'a.logs.old', 'bb'].map((topic) => topicSettingsOf(pipelineOf(config, scope), topic))).toEqual([
    { partitions: '5', 'retention.ms': '9' },
    { partitions: '2' },
    { partitions: '5', 'cleanup.policy': 'compact' },
  ]);
  expect(() => pipelineOf({ ...config, 'topic.creation.groups': 'logs' }, scope)).toThrow('add the group');
});

test.each([
  ['mongodb://a:27017,b:27017/?replicaSet=rs0', false],
  ['mongodb+srv://user:${env:PIN}@host/?tlsCertificateKeyFilePassword=${env:PIN}', false],
  ['mongodb://user:marker@host', true],
  ['mongodb://user:mar/ker@host', true],
  ['mongodb://host/?proxyPassword=marker', true],
  ['mongodb://host/?authMechanismProperties=AWS_SESSION_TOKEN:marker', true],
])('whether %s is a secret: %s', (uri, isSecret) => {
  const config = { 'connector.class': 'mongodb-sink', 'connection.uri': uri };
  const withMask = { ...config, 'connection.uri': '********' };

  expect(masked(config, plugins)).toEqual(isSecret ? withMask : config);
  expect(unmasked(withMask, config, plugins).raw).toEqual(config);
});
