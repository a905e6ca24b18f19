/** `ottla produce` against a node, as a user runs it. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { Admin } from '@ottla/admin';
import { type Node, startNode } from '@ottla/node';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ottla } from '../typed.ts';

/** A node in memory may need long to start on a busy machine. */
const withinMs = 240_000;

let node: Node;
let admin: Admin;
let directory: string;

beforeAll(async () => {
  node = await startNode({ memory: true });
  process.env['OTTLA_BOOTSTRAP_SERVER'] = node.grpcBootstrap;
  admin = new Admin({ bootstrapServers: node.grpcBootstrap });
  directory = await mkdtemp(join(tmpdir(), 'ottla-produce-'));
}, withinMs);

afterAll(async () => {
  await admin.close();
  await node.stop();
  await rm(directory, { recursive: true });
});

async function fileOf(lines: readonly string[]): Promise<string> {
  const file = join(directory, 'records');
  await writeFile(file, lines.join('\n'));
  return file;
}

/** Runs a command whose standard input is a terminal on which these lines are typed. */
async function withTerminal<Result>(typed: string, run: () => Promise<Result>): Promise<Result> {
  const stdin = Object.getOwnPropertyDescriptor(process, 'stdin');
  const terminal = Object.assign(Readable.from([Buffer.from(typed)]), { isTTY: true });
  Object.defineProperty(process, 'stdin', { configurable: true, value: terminal });
  try {
    return await run();
  } finally {
    Object.defineProperty(process, 'stdin', stdin ?? {});
  }
}

test('the error for a refused record has the number of the records that were stored', {
  timeout: withinMs,
}, async () => {
  await admin.createTopics([{ name: 't', configs: { 'max.message.bytes': '10000' } }]);
  // The refusal arrives while other records are being sent.
  const lines = Array.from({ length: 100_000 }, (_, number) => `record ${number}`);
  const file = await fileOf(['x'.repeat(20_000), ...lines]);

  const { code, err } = await ottla('produce', 't', '--file', file, '--batch-size', '3000000', '--quiet');
  const [end] = await admin.listOffsets([{ topic: 't', partition: 0 }], 'latest');

  expect(code).toBe(1);
  expect(end?.offset).toBeGreaterThan(0);
  expect(err).toContain(`(at least ${end?.offset} records were stored)`);
});

test('the error reports it if no record was acknowledged', async () => {
  await admin.createTopics([{ name: 'small', configs: { 'max.message.bytes': '10000' } }]);

  const { code, err } = await ottla('produce', 'small', '--file', await fileOf(['x'.repeat(20_000)]), '--quiet');

  expect(code).toBe(1);
  expect(err).toContain('(no record was acknowledged)');
});

test('a topic that did not exist is named, because it may be a typing error', async () => {
  await admin.createTopics([{ name: 'payments' }]);
  const file = await fileOf(['a']);

  const misspelled = await ottla('produce', 'paymnets', '--file', file, '--quiet');
  const again = await ottla('produce', 'paymnets', '--file', file, '--quiet');
  const other = await ottla('produce', 'weather', '--file', file, '--json');

  expect(misspelled.err).toBe(
    'ottla: topic paymnets did not exist and was created with 1 partition. Did you mean payments?\n',
  );
  expect(again).toEqual({ code: 0, out: '', err: '' });
  expect(other.err).toBe('');
  expect(JSON.parse(other.out)).toMatchObject({ topic: 'weather', topicCreated: true, records: 1 });
});

test('the summary has the number of records without a match of --key-pattern', async () => {
  await admin.createTopics([{ name: 'keyed' }]);
  const file = await fileOf(['a:1', 'none', 'b:2', 'nor here']);
  const produce = ['produce', 'keyed', '--file', file, '--key-pattern', '^(\\w):'] as const;

  const text = await ottla(...produce, '--quiet');
  const json = await ottla(...produce, '--json');

  expect(text).toEqual({ code: 0, out: '', err: 'ottla: 2 records had no match of --key-pattern, and so no key\n' });
  expect(JSON.parse(json.out)).toMatchObject({ topic: 'keyed', records: 4, withoutKeyMatch: 2 });
});

test('in a terminal, the command explains how to end the input', async () => {
  const lines = await withTerminal('a\nb\n', () => ottla('produce', 'typed'));
  const documents = await withTerminal('a--b', () => ottla('produce', 'typed', '--delimiter', '--'));
  const quiet = await withTerminal('a\n', () => ottla('produce', 'typed', '--quiet'));

  expect(lines.err).toMatch(/^ottla: type one record a line; Ctrl-D on an empty line ends\n/);
  expect(lines.err).toContain('typed: 2 records, ');
  expect(documents.err).toMatch(/^ottla: type records with -- between them; Ctrl-D/);
  expect(quiet).toEqual({ code: 0, out: '', err: '' });
});
