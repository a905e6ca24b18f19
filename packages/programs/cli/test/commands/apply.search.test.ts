/** `ottla apply` and `ottla export` against a node with logins, ACLs and a registry. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { type Node, startNode } from '@ottla/node';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Ended, ottla } from '../typed.ts';

const root = new URL('../../../../../', import.meta.url);
const sample = new URL('examples/apply/cluster.yaml', root);
const directory = mkdtempSync(join(tmpdir(), 'ottla-apply-'));
const path = join(directory, 'cluster.yaml');
let node: Node;

beforeAll(async () => {
  node = await startNode({ memory: true, security: true, apply: sample });
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap, ...node.security?.clientOptions });
  await admin.users.create('team', node.security?.password ?? '');
  await admin.close();
});

afterAll(async () => {
  await node.stop();
  rmSync(directory, { recursive: true });
});

function run(...args: readonly string[]): Promise<Ended> {
  const [command = '', ...rest] = args;
  const secrets = node.security?.directory ?? '';
  const servers = ['--bootstrap-server', node.grpcBootstrap, '--registry-url', `https://127.0.0.1:${node.ports.http}`];
  const login = [
    '--tls-ca-file',
    join(secrets, 'ca.pem'),
    '--sasl-username',
    'admin',
    '--sasl-password-file',
    join(secrets, 'admin.password'),
  ];
  return ottla(command, ...servers, ...login, ...rest);
}

function apply(text: string, ...flags: readonly string[]): Promise<Ended> {
  writeFileSync(path, text);
  return run('apply', path, ...flags);
}

const unchanged = { code: 0, out: 'nothing to change\n', err: '' };
const asTeam = ['--sasl-username', 'team'];
const record = (name: string, ...fields: readonly string[]): string =>
  `type: avro, schema: { type: record, name: ${name}, fields: [${fields.join()}] }`;

it('the guide shows the sample file', () => {
  expect(readFileSync(new URL('docs/guides/apply.md', root), 'utf8')).toContain(readFileSync(sample, 'utf8'));
});

it('--check reports a difference with exit code 3, and --json describes it', async () => {
  const text = 'topics:\n  hotel.bookings: { configs: { retention.ms: 60d, retention.bytes: 10GB } }';

  expect(await apply(text, '--check')).toMatchObject({
    code: 3,
    out: 'update topic hotel.bookings\n  retention.ms: 30d -> 60d\n1 change planned, none made\n',
  });
  expect(JSON.parse((await apply(text, '--json')).out)).toEqual({
    applied: true,
    changes: [
      {
        action: 'update',
        kind: 'topic',
        name: 'hotel.bookings',
        line: 2,
        fields: [{ name: 'retention.ms', from: '30d', to: '60d' }],
      },
    ],
    notes: [],
  });
  expect(await apply(text, '--check')).toEqual(unchanged);
});

it('a wrong file or scope gives exit code 2', async () => {
  const { code, err } = await apply('\ntopcis:', '--json');

  expect([code, JSON.parse(err)]).toMatchObject([2, { error: { code: 'invalidFile', problems: [{ line: 2 }] } }]);
  for (const flags of [['--delete-topics'], ['--prune', ''], ['--prune', 'a.*'], ['--prune', '--plan']])
    expect((await apply('{}', ...flags)).code).toBe(2);
});

it('an invalid or incompatible schema changes nothing, and the level of the same file counts', async () => {
  const fileOf = (entry: string): string =>
    `schemas:\n  first: { ${record('A')} }\n  hotel.bookings-value: { ${entry} }`;
  const incompatible = record('Booking', '{ name: guest, type: string }');
  const before = await run('export');

  for (const entry of [
    incompatible,
    record('Booking', '{ name: a, type: strnig }'),
    record('Booking', '{ name: a, type: int, default: x }'),
    `${record('Booking')}, compatibility: full`,
    `${record('Booking')}, references: [subject: gone]`,
  ])
    expect(await apply(fileOf(entry)), entry).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('cluster.yaml:3: schema'),
    });

  expect(await run('export')).toEqual(before);
  expect(await apply(fileOf(`${incompatible}, compatibility: none`))).toMatchObject({ code: 0, err: '' });
});

it('schemas are registered after those that they reference, and an export keeps the references', async () => {
  const text = `
schemas:
  r.order: { ${record('Order', '{ name: a, type: Money }')}, references: [{ name: Money, subject: r.money, version: 7 }] }
  r.money:
    compatibility: backward
    versions:
      - { ${record('Money')} }
      - { ${record('Money', '{ name: cents, type: int, default: 0 }')}, version: 7 }
      - { ${record('Money', '{ name: cents, type: long, default: 0 }')} }
  r.proto: { type: protobuf, schema: 'syntax = "proto3"; message A { int32 a = 1; }', normalize: true }
  r.json: { type: json, schema: { type: object }, metadata: { properties: { owner: a } } }`;

  expect(await apply(text)).toMatchObject({ code: 0, err: '' });
  expect(await apply(text)).toEqual(unchanged);
  const { out } = await run('export', '--prefix', 'r.');
  expect(await apply(out.replaceAll(' r.', ' copy.'))).toMatchObject({ code: 0, err: '' });

  expect(JSON.parse((await run('export', '--json')).out)).toMatchObject({
    schemas: {
      'r.order': { references: [{ version: 2 }] },
      'copy.order': { references: [{ version: 1 }] },
      'copy.money': {
        compatibility: 'BACKWARD',
        versions: [{ schema: expect.stringContaining('"int"') }, { version: 2 }],
      },
    },
  });
  expect(await run('export', path)).toMatchObject({ code: 2, err: expect.stringContaining('add --force') as string });
  expect(await run('export', path, '--force')).toMatchObject({ code: 0 });
  expect(await run('apply', path, '--prune', '*', '--delete-topics')).toEqual(unchanged);
});

it('FAULT-507: an object that the user may not see is not taken for a missing one', async () => {
  await apply(`
topics: { hidden:, half: { configs: { retention.ms: 1d } } }
acls:
  - { principal: team, topic: [hidden, half], operations: create }
  - { principal: team, topic: half, operations: describe }
  - { principal: team, group: hotel.emails, operations: describeConfigs }`);

  for (const text of [
    'topics: { hidden: }',
    'topics: { half: { configs: { retention.ms: null } } }',
    'queues: { hotel.emails: }',
    `schemas: { hotel.bookings-value: { ${record('Booking')} } }`,
  ])
    expect(await apply(text, '--plan', ...asTeam), text).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('User:team'),
    });
});

it('a team needs rights only on its own prefix', async () => {
  await apply(
    'acls: [{ principal: team, topic: [team., dlq.team.], group: team., subject: team., prefix: true, operations: all }]',
  );
  const text = `queues: { team.a: }\nschedules: [{ topic: team.a, name: s, every: 1d }]\nschemas: { team.a-value: { ${record('A')} } }`;

  expect(await apply(text, ...asTeam)).toMatchObject({ code: 0, err: '' });
  expect(await apply(text, ...asTeam)).toEqual(unchanged);
  expect(
    await apply(
      (await run('export', '--prefix', 'team.', '--only', 'topics,queues,schemas', ...asTeam)).out,
      ...asTeam,
    ),
  ).toEqual(unchanged);
});

it('a failure between two changes names those that were made', async () => {
  await apply('acls: [{ principal: team, topic: part, operations: [create, read, describeConfigs] }]');

  const { code, err } = await apply(
    'topics: { part: }\nschedules: [{ topic: part, name: s, every: 1d }]',
    '--json',
    ...asTeam,
  );

  expect([code, JSON.parse(err)]).toMatchObject([
    1,
    { error: { code: 'incomplete', problems: [{ line: 2 }] }, changes: [{ name: 'part' }] },
  ]);
});

it('FAULT-507: pruning keeps the topics of a queue that the user may not see', async () => {
  await apply(`
topics: { lent.old: , lent.plain: { configs: { retention.keep.unfinished: false } } }
queues: { foreign: { topic: [lent.jobs, lent.plain], deadLetterTopic: lent.dead } }
acls: [{ principal: team, topic: lent., prefix: true, operations: all }]`);

  const { out } = await apply('topics: {}', '--prune', 'lent.', '--delete-topics', ...asTeam);

  expect(out.match(/^delete .*/gm)).toEqual(['delete topic lent.old']);
  expect(out).toMatch(/lent.plain .* whose group you may not describe/);
});

it('an export has a replication factor only if somebody has chosen it', async () => {
  await apply('topics:\n  f.default: { partitions: 1 }\n  f.chosen: { partitions: 1, replicationFactor: 1 }');

  const { topics } = JSON.parse((await run('export', '--prefix', 'f.', '--json')).out) as { topics: object };

  expect(topics).toEqual({ 'f.default': { partitions: 1 }, 'f.chosen': { partitions: 1, replicationFactor: 1 } });
});
