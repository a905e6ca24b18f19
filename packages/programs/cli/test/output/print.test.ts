/** Ids with control characters reach no output unescaped. */
import { readdir, readFile } from 'node:fs/promises';
import { Admin } from '@ottla/admin';
import { Coordination } from '@ottla/coordination';
import { type Node, startNode } from '@ottla/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ottla } from '../typed.ts';

const id = 'a\u001b[2J\r\nb\u009b\u202ec';
const escaped = 'a\\x1b[2J\\x0d\\x0ab\\x9b\\u202ec';
const control = /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/;

let node: Node;
let coordination: Coordination;

beforeAll(async () => {
  node = await startNode({ memory: true, settings: { 'offsets.topic.num.partitions': 1 } });
  process.env['OTTLA_BOOTSTRAP_SERVER'] = node.grpcBootstrap;
  const admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  await admin.createTopics([{ name: 'orders' }]);
  await admin.setGroupOffsets(id, [{ topic: 'orders', partition: 0, offset: 0 }]);
  await admin.close();
  coordination = new Coordination({ bootstrapServers: node.grpcBootstrap });
  await coordination.openSession({ owner: id });
}, 60_000);

afterAll(async () => {
  await coordination.close();
  await node.stop();
});

test.each([
  ['a table', ['group', 'list']],
  ['a heading', ['group', 'describe', id]],
  ['a notice', ['group', 'reset-offsets', id, '--to', 'latest', '--execute']],
  ['an error', ['group', 'describe', `${id}x`]],
  ['a proposed spelling', ['session', 'list', '--owner', id.slice(0, -1)]],
  ['an empty list of keys', ['key', 'list', `/${id}`]],
  ['an empty list of locks', ['lock', 'list', id]],
])('%s shows the control characters of an id in one line', async (_, command) => {
  const { out, err } = await ottla(...command);

  expect(out + err).toContain(escaped);
  expect(out + err).not.toMatch(control);
});

test('JSON has the same id, and no control character', async () => {
  const { out } = await ottla('group', 'list', '--json');

  expect(JSON.parse(out)).toMatchObject([{ groupId: id }]);
  expect(out).not.toMatch(control);
});

test('only the files of output/ write to the standard streams', async () => {
  const source = new URL('../../src/', import.meta.url);
  const files = (await readdir(source, { recursive: true })).filter((file) => /^(?!output[\\/]).*\.ts$/.test(file));
  const texts = await Promise.all(files.map((file) => readFile(new URL(file, source), 'utf8')));

  expect(files.filter((_, index) => /std(out|err)\.write|console\./.test(texts[index] ?? ''))).toEqual([]);
});
