import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { type ApplyError, readClusterFile, yamlOf } from '../src/index.ts';
import { saved } from './files.ts';

const problemsOf = (content: string | Buffer): Promise<string[]> =>
  readClusterFile(saved(content)).then(
    () => [],
    (error: unknown) => (error as ApplyError).problems.map(({ line = '-', message }) => `${line}: ${message}`),
  );

it.each<[string, (text: string) => string | Buffer]>([
  ['a byte-order mark', (text) => `\ufeff${text}`],
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['UTF-16 from PowerShell', (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16 in big-endian order', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('a file and its schema are read with %s', async (_, encode) => {
  const schema = '// Größe\nmessage A {}\n';

  const file = await readClusterFile(
    saved(encode('schemas:\n  größe:\n    file: .\\a.proto\n'), { 'a.proto': encode(schema) }),
  );

  expect(file.schemas).toMatchObject([{ subject: 'größe', line: 3, type: 'PROTOBUF', schema }]);
});

it('units are converted, anchors are shared, and names and long numbers keep their digits', async () => {
  const file = await readClusterFile(
    saved(`
x-kept: &kept { retention.ms: 7d, retention.bytes: 1GB }
topics:
  007:
    configs: { retention.ms: 1h30m, <<: *kept, cleanup.policy: [Compact, delete], flush.ms: 9223372036854775807 }
  1.10:
schedules: [{ topic: 007, name: a, every: 2 hours, data: { id: 12345678901234567890 } }]`),
  );

  expect(file.topics.map(({ name }) => name)).toEqual(['007', '1.10']);
  expect(file.topics[0]?.configs).toEqual({
    'retention.ms': '5400000',
    'retention.bytes': '1000000000',
    'cleanup.policy': 'compact,delete',
    'flush.ms': '9223372036854775807',
  });
  expect(file.schedules).toMatchObject([{ everyMs: 7_200_000, value: Buffer.from('{"id":12345678901234567890}') }]);
});

const config = (line: string): string => `topics:\n  a:\n    configs:\n      ${line}`;
const schedule = (line: string): string => `schedules:\n  - topic: a\n    name: b\n    ${line}`;

it.each<[string | Buffer, RegExp]>([
  ['# nothing\n', /^1: the file is empty/],
  ['topcis:\n  a:', /^1: .*Did you mean topics\?/],
  ['topics:\n  a:\n    partitons: 3', /^3: .*Did you mean partitions\?/],
  ['{\n\t"topics": {\n\t\t"a": { "replication_factor": 3 }\n\t}\n}', /^3: .*Did you mean replicationFactor\?/],
  ['topics:\n  a:\n    retention.ms: 7d', /^3: .*under "configs:"/],
  ['topics:\n  a:\n  partitions: 3', /^3: partitions is "3", but it must be a map/],
  ['topics:\n  a:\n    partitions: 0', /^3: .*whole number from 1/],
  ['topics:\n  - name: a', /^1: .*no dashes/],
  ['topics:\n\ta:', /^2: .*plain spaces/],
  ['topics:\n\u00a0\u00a0a:', /^2: .*no-break space/],
  ['topics:\n  a:\n  a:', /^3: a is already in line 2/],
  ['topics:\n  a.b:\n  a_b:', /^3: .*already in line 2/],
  ['topics:\n  __consumer_offsets:', /^2: the cluster manages/],
  ['topics:\n---\nacls:', /^2: a second document/],
  ['topics: &a\n  b: *a', /^2: there is no anchor/],
  [config('retention.sm: 7d'), /^4: .*Did you mean retention.ms\?/],
  [config('retention.ms: 30'), /^4: .*write 30d for days/],
  [config('retention.ms: 1GB'), /^4: retention.ms is set to "1GB"/],
  [config('retention.ms:'), /^4: retention.ms has no value/],
  ['queues:\n  a:\n    attempts: 3\n    backoff: { dealy: 1s }', /^4: backoff has no option "dealy"/],
  ['groups: { a: }\nqueues: { a: }', /^2: the group of this queue is already in line 1/],
  [schedule('cron: */5 * * * *'), /^4: .*in quotes/],
  [schedule('cron: 61 * * * *'), /^2: The cron expression .* is invalid/],
  [schedule('cron: “0 3 * * *”'), /^4: .*typographic quote/],
  [schedule('evrey: 1h'), /^4: .*Did you mean every\?/],
  [schedule('every: hourly'), /^4: every is set to "hourly"/],
  ['acls:\n  - principal: a\n    topic: *\n    operations: read', /^3: .*in quotes/],
  ['acls:\n  - { principal: a, topic: b, operations: [raed] }', /^2: .*Did you mean read\?/],
  ['acls:\n  - { principal: a, topic: b, operations: read, deny: yes }', /^2: deny cannot be "yes"/],
  ['quotas:\n  - { user: a, request_rate: 0 }', /^2: .*above 0/],
  ['quotas:\n  - { user: "*", request_rate: 5 }\n  - { user: "*", request_rate: 6 }', /^3: .*already in line 2/],
  ['schemas:\n  a:\n    file: gone.avsc', /^3: .*gone.avsc/],
  ['schemas:\n  a: { type: avro, schema: x, references: [subject: a] }', /^2: .*lead back/],
  [Buffer.from('topics:\n# Größe', 'latin1'), /is not UTF-8 text/],
  [Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), /is not UTF-8 text/],
])('%j is refused with one problem', async (content, message) => {
  expect(await problemsOf(content)).toEqual([expect.stringMatching(message)]);
});

it('all problems are reported at once, by line', async () => {
  expect(await problemsOf('acls: 1\ntopics: 2')).toEqual([
    expect.stringMatching(/^1: /),
    expect.stringMatching(/^2: /),
  ]);
});

it('aliases count with their content', async () => {
  const lines = Array.from({ length: 30 }, (_, level) => `x-${level + 1}: &a${level + 1} [*a${level}, *a${level}]`);

  expect(await problemsOf(['x-0: &a0 1', ...lines].join('\n'))).toEqual([
    expect.stringContaining('more than 1000000 values'),
  ]);
});

it('a directory is named as such', async () => {
  await expect(readClusterFile(dirname(saved('')))).rejects.toThrow(/directory/);
});

it.each([
  '',
  'null',
  '007',
  '*',
  '<<',
  ' a ',
  '\n',
  'a\r\nb',
  'a\n\tb\n\n',
  'a\n \n',
  '“a”',
  '\ufeffa',
  'a\u001b[2J\u009b\u202e',
  'a: #b',
])('the text %j survives an export', async (text) => {
  const yaml = yamlOf({ schedules: [{ topic: 'a', name: 'b', every: '1h', value: text, headers: { [text]: text } }] });

  const { schedules } = await readClusterFile(saved(yaml));

  expect(schedules).toMatchObject([{ value: Buffer.from(text), headers: { [text]: text } }]);
  expect(yaml.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
});

it.each(['max.connections', 'ssl.client.auth'])(
  '%s, which a node reads at its start, is not called unknown',
  async (name) => {
    expect(await problemsOf(`brokers:\n  all:\n    configs: { ${name}: 1 }`)).toEqual([
      `3: there is no broker config "${name}" that can be changed while the nodes run. If it is a setting that a node reads at its start, set it with --set or in the settings file.`,
    ]);
  },
);

it('a viewer gets all resources only if the entry names none and asks for nothing else', async () => {
  const { acls } = await readClusterFile(saved('acls: [{ principal: "Group:ops", role: viewer }]'));

  expect(acls.map(({ acl }) => acl)).toContainEqual(
    expect.objectContaining({ principal: 'Group:ops', operation: 'read', resourceType: 'topic', resourceName: '*' }),
  );
  for (const rest of [
    'viewer, topic: []',
    'viewer, cluster: false',
    'viewer, topc: a',
    'viewer, operations: all',
    '[viewer, producer]',
  ])
    expect(await problemsOf(`acls: [{ principal: a, role: ${rest} }]`), rest).not.toEqual([]);
});
