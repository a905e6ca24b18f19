/** An application loses the volume of its embedded node, and gets its jobs back from the bucket. */
import { execFile } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { type Logger, messageOf, silentLogger } from '@ottla/base';
import { type Node, startNode } from '@ottla/node';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';

const program = fileURLToPath(new URL('../bin/ottla.js', import.meta.url));
let root: string;
let dataDir: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "ottla-lost volume's-"));
  dataDir = join(root, 'data');
  mkdirSync(join(root, 'bucket'));
  return () => rmSync(root, { recursive: true });
});

function start(more: object = {}, directory = dataDir, logger: Logger = silentLogger): Promise<Node> {
  const settings = { 'remote.storage.url': pathToFileURL(join(root, 'bucket')).href, 'backup.enable': true, ...more };
  return startNode({ dataDir: directory, settings, logger });
}

/** Moves the date forward. If it `standsStill` afterwards, a wait for a later one cannot end by itself. */
function skip(durationMs: number, { standsStill = false } = {}): void {
  const now = Date.now() + durationMs;
  vi.useRealTimers();
  vi.useFakeTimers({ toFake: ['Date'], now, shouldAdvanceTime: !standsStill });
  onTestFinished(() => void vi.useRealTimers());
}

async function add(node: Node, data: string): Promise<void> {
  await (await (await node.connect()).queue<string>('emails')).add(data);
}

async function jobsOf(node: Node): Promise<string[]> {
  const emails = await (await node.connect()).queue<string>('emails');
  const jobs: string[] = [];
  await emails.work(({ data }) => void jobs.push(data)).untilEmpty();
  return jobs.sort();
}

/** Runs the line of the message that is a command. */
async function runPrinted(message: string, moreFlags = ''): Promise<void> {
  const [, words] = /^npx ottla (.*)$/m.exec(message) ?? [];
  await promisify(execFile)('sh', ['-c', `"$0" "$1" ${words} ${moreFlags}`, process.execPath, program]);
}

/** The node cannot stop in order without its directory, so the bucket is left as after a crash. */
async function loseVolumeWhileRunning(): Promise<void> {
  const node = await start();
  await add(node, 'ada');
  const client = await node.connect();
  await (await client.admin()).storage.backUp();
  rmSync(dataDir, { recursive: true, maxRetries: 9 });
  void (await client.queue('emails')).add('lost').catch(() => undefined);
  await node.failed;
  await client.close(0).catch(() => undefined);
  await node.stop();
}

test('after an orderly stop, the printed command restores every job, and failed starts leave nothing behind', async () => {
  const old = await start();
  await add(old, 'ada');
  await add(old, 'grace');
  await old.stop();
  rmSync(dataDir, { recursive: true });

  const message = await start().then(() => '', messageOf);
  expect(existsSync(dataDir)).toBe(false);
  mkdirSync(dataDir);
  await expect(start()).rejects.toThrow(message);
  expect(readdirSync(dataDir)).toEqual([]);
  await runPrinted(message);

  await using node = await start();
  expect(await jobsOf(node)).toEqual(['ada', 'grace']);
});

test('after a crash, the error says how long the command must wait, and how to skip that', async () => {
  await loseVolumeWhileRunning();

  const message = await start().then(() => '', messageOf);
  await expect(runPrinted(message)).rejects.toThrow('may still run');
  await expect(start()).rejects.toThrow('--take-over');
  await runPrinted(message, /wait \d+ s first, or add (--force)/.exec(message)?.[1]);

  await using node = await start();
  expect(await jobsOf(node)).toEqual(['ada']);
});

test('with restore.if.empty, a node begins with an unused bucket, and survives the loss of each volume', async () => {
  for (const data of ['ada', 'grace']) {
    const node = await start({ 'restore.if.empty': true });
    await add(node, data);
    await node.stop();
    rmSync(dataDir, { recursive: true });
    skip(30_000);
  }

  await using node = await start({ 'restore.if.empty': true });

  expect(await jobsOf(node)).toEqual(['ada', 'grace']);
});

test('with restore.if.empty, a start after a crash waits until the old node has been silent for three minutes', async () => {
  await loseVolumeWhileRunning();
  skip(177_000);
  const startMs = performance.now();

  await using node = await start({ 'restore.if.empty': true });

  expect(performance.now() - startMs).toBeGreaterThan(1000);
  expect(await jobsOf(node)).toEqual(['ada']);
});

test('restore.if.empty leaves the bucket to a node that has started again after an orderly stop', async () => {
  await (await start()).stop();
  await using running = await start();
  const other = join(root, 'other');
  await expect.poll(() => start({}, other).catch(messageOf)).toContain('may still run');

  let refusal: unknown;
  void start({ 'restore.if.empty': true }, other).catch((error: unknown) => {
    refusal = messageOf(error);
  });
  const { storage } = await (await running.connect()).admin();
  await expect.poll(() => storage.backUp().then(() => refusal), { timeout: 30_000 }).toContain('still runs');

  expect(existsSync(other)).toBe(false);
  await expect(add(running, 'ada')).resolves.toBeUndefined();
});

test('restore.if.empty leaves the bucket to an application that is between two of its processes', async () => {
  skip(0, { standsStill: true });
  await (await start()).stop();
  skip(29_000, { standsStill: true });
  const other = join(root, 'other');
  const warnings = new EventEmitter();
  const logger: Logger = { ...silentLogger, warn: (event) => void warnings.emit(event), child: () => logger };
  // Each poll of `vi.waitUntil` would advance the date, and so end the wait on a busy machine.
  const waiting = once(warnings, 'restore.waiting');

  const refusal = start({ 'restore.if.empty': true }, other, logger).then((node) => node.stop(), messageOf);
  await waiting;
  await using next = await start();

  expect(await refusal).toContain('still runs');
  expect(existsSync(other)).toBe(false);
  await expect(add(next, 'ada')).resolves.toBeUndefined();
});

test('a node that returns after restore.if.empty has taken its bucket accepts no job', async () => {
  const old = await start();
  await add(old, 'ada');
  await old.stop();
  skip(30_000);
  await using _restored = await start({ 'restore.if.empty': true }, join(root, 'other'));

  await using late = await start();

  const producer = await (await late.connect({ logger: silentLogger })).producer({
    enableIdempotence: false,
    retries: 0,
  });
  await expect(producer.send({ topic: 'emails', value: '"grace"' })).rejects.toThrow('another one has replaced it');
});

test('a node counts as running from the moment at which restore.if.empty has given it the bucket', async () => {
  await (await start()).stop();
  skip(180_000);
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  // The port keeps the node from starting, so it writes nothing after its restore.
  const settings = { 'restore.if.empty': true, 'http.port': (server.address() as AddressInfo).port };
  await expect(start(settings, join(root, 'second'))).rejects.toThrow('in use');

  await expect(start({}, join(root, 'third'))).rejects.toThrow('may still run');
});

test('restore.if.empty is refused with data.dir.required, and without a bucket', async () => {
  await (await start()).stop();
  rmSync(dataDir, { recursive: true });

  await expect(start({ 'restore.if.empty': true, 'data.dir.required': true })).rejects.toThrow('data.dir.required');
  await expect(startNode({ dataDir, settings: { 'restore.if.empty': true } })).rejects.toThrow('needs a bucket');

  expect(existsSync(dataDir)).toBe(false);
});
