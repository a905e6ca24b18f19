/** The process of the HTTP routes, and what crosses its link to the node. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Logger, silentLogger } from '@ottla/base';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';

let node: Node;
const events: { readonly event: string; readonly processId?: number }[] = [];
const processIds = (): number[] => events.flatMap(({ processId }) => processId ?? []);

beforeAll(async () => {
  const keep: Logger['info'] = (event, fields) => {
    if (event.startsWith('http.')) events.push({ event, ...fields });
  };
  const logger: Logger = { ...silentLogger, info: keep, warn: keep, error: keep, child: () => logger };
  node = await startNode({ memory: true, logger });
});
afterAll(() => node.stop());

function send(path: string, body?: unknown): Promise<Response> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return fetch(`http://127.0.0.1:${node.ports.http}${path}`, body === undefined ? {} : post);
}
const json = async <Body = unknown>(path: string, body?: unknown): Promise<Body> =>
  (await send(path, body)).json() as Body;

it('is started by the first request that needs it', async () => {
  for (const path of ['/livez', '/readyz', '/readyz/replicas', '/metrics']) await (await send(path)).text();
  expect(events).toEqual([]);

  await Promise.all([json('/subjects'), json('/api/v1/topics')]);

  expect(events).toEqual([{ event: 'http.process.started', processId: expect.any(Number) }]);
});

it.runIf(existsSync('/proc/self/oom_score_adj'))('is the first process that Linux ends if memory runs out', () => {
  expect(readFileSync(`/proc/${processIds()[0]!}/oom_score_adj`, 'utf8')).toBe('1000\n');
});

it('does not load the code of the broker', () => {
  const files = new Set(['http-main.js']);
  const packages = new Set<string>();
  for (const file of files) {
    const text = readFileSync(new URL(`../../../../../dist/${file}`, import.meta.url), 'utf8');
    for (const [, imported] of text.matchAll(/"\.\/((?:chunk|serve-routes)-\w+\.js)"/g)) files.add(imported!);
    for (const [, name] of text.matchAll(/^\/\/ packages\/broker\/([\w-]+)/gm)) packages.add(name!);
  }

  expect([...packages].sort()).toEqual(['login', 'registry']);
});

it('takes a doubled slash for one, and applies the same guards', async () => {
  const statusOf = (path: string, headers = {}): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      request({ port: node.ports.http, host: '127.0.0.1', path, headers }, (response) =>
        resolve(response.resume().statusCode),
      )
        .on('error', reject)
        .end();
    });
  await send('//subjects//a%2F%2Fb/versions', { schema: '"int"' });

  expect(await json('//subjects?subjectPrefix=a//')).toEqual(['a//b']);
  for (const path of ['//readyz', '//', '/api/v1//topics', '///api//v1/cluster//', 'http://localhost//subjects'])
    expect([path, await statusOf(path)]).toEqual([path, 200]);
  for (const headers of [{ origin: 'http://localhost:1' }, { host: 'other.example' }])
    for (const path of ['//subjects', '//localhost/api/v1/topics', '//console/../api/v1/topics'])
      expect([path, await statusOf(path, headers)]).toEqual([path, 403]);
});

it('sends lists of many steps whole, and by pages', async () => {
  const names = Array.from({ length: 150 }, (_, index) => `list${1_000 + index}${'x'.repeat(1_000)}`);
  const [first] = await Promise.all(
    names.map((name) => json<{ id: number }>(`/subjects/${name}/versions`, { schema: '"long"' })),
  );

  expect(await json('/subjects?subjectPrefix=list')).toEqual(names);
  expect(await json('/subjects?subjectPrefix=list&offset=70&limit=70')).toEqual(names.slice(70, 140));
  expect(await json(`/schemas/ids/${first!.id}/subjects`)).toEqual(names);
  expect(await json('/schemas?subjectPrefix=list')).toMatchObject(names.map((subject) => ({ subject })));
});

it('decodes every record of a topic whose JSON is too large for one page', async () => {
  const item = { type: 'record', name: 'Item', fields: [{ name: 'n'.repeat(4_000), type: 'null', default: null }] };
  await send('/subjects/wide/versions', { schema: JSON.stringify({ type: 'array', items: item }) });
  const encoded = await json('/api/v1/subjects/wide/encode', { value: Array(1_000).fill({}) });
  await send('/api/v1/topics/wide/records', Array(10).fill(encoded));
  type Page = { records: { offset: number; decodedValue: object }[]; to: string; remaining: number };

  const seen: unknown[] = [];
  for (let page: Page | undefined; page?.remaining !== 0;) {
    page = await json<Page>(`/api/v1/topics/wide/browse${page === undefined ? '' : `?cursor=${page.to}`}`);
    seen.push(...page.records.map(({ offset, decodedValue }) => [offset, 'json' in decodedValue]));
  }

  expect(seen).toEqual([9, 8, 7, 6, 5, 4, 3, 2, 1, 0].map((offset) => [offset, true]));
});

it('serves requests that share a connection in order, also behind a body that nobody reads', async () => {
  const head = (line: string, more = ''): string => `${line} HTTP/1.1\r\nhost: localhost\r\n${more}\r\n`;
  const socket = connect(node.ports.http, '127.0.0.1');

  socket.write(head('POST /subjects/s', 'content-length: 500000\r\n') + 'x'.repeat(500_000));
  socket.write(head('HEAD /api/v1/topics/wide/events') + head('GET /schemas/types', 'connection: close\r\n'));

  const text = Buffer.concat(await socket.toArray()).toString();
  expect(text.match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 415', 'HTTP/1.1 200', 'HTTP/1.1 200']);
  expect(text).toMatch(/content-length: \d+\r\n[^[]*\["[A-Z",]+\]$/);
});

it('ends without its node, and is started again', async () => {
  const stream = await send('/api/v1/topics/wide/events');
  const waiting = request({
    port: node.ports.http,
    host: '127.0.0.1',
    method: 'POST',
    path: '/api/v1/topics',
    headers: { 'content-type': 'application/json', 'content-length': 9, expect: '100-continue' },
  });
  await new Promise((resolve) => waiting.once('continue', resolve));
  const status = new Promise((resolve) => waiting.once('response', (response) => resolve(response.statusCode)));

  process.kill(processIds()[0]!, 'SIGKILL');

  await expect(stream.text()).rejects.toThrow();
  expect(await status).toBe(503);
  waiting.on('error', () => undefined).destroy();
  expect(await json('/api/v1/topics/wide/records?limit=1')).toMatchObject({ records: [{ offset: 0 }] });
  expect(events.map(({ event }) => event)).toEqual([
    'http.process.started',
    'http.process.ended',
    'http.process.started',
  ]);
});

it('ends with its node, after it has told open streams', async () => {
  const stream = await send('/api/v1/topics/wide/events');

  await node.stop();

  expect(await stream.text()).toContain('event: failure');
  expect(() => process.kill(processIds()[1]!, 0)).toThrow('ESRCH');
});

const root = fileURLToPath(new URL('../../../../..', import.meta.url));

it('does not serve a node of another version', async () => {
  const child = spawn(process.execPath, [join(root, 'dist/http-main.js'), '0.0.1']);

  const [printed, [code]] = await Promise.all([child.stderr.toArray(), once(child, 'exit')]);

  expect([Buffer.concat(printed).toString(), code]).toEqual([expect.stringContaining('restart the node'), 1]);
});

/** Runs a program beside a copy of the built package. `preload` runs first in the process of the routes. */
function runBuilt(program: string, { missing = '', preload = '', env = {} }): ChildProcessWithoutNullStreams {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-routes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const filter = (path: string): boolean => !path.endsWith('types') && (missing === '' || !path.endsWith(missing));
  cpSync(join(root, 'dist/cjs'), folder, { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'junction');
  writeFileSync(join(folder, 'preload.cjs'), `if (process.send) { ${preload} }`);
  const whole = `
    const log = (event) => event.startsWith('http.') && console.log(event);
    const logger = { debug() {}, info: log, warn: log, error: log, child: () => logger };
    require('./index.js').startNode({ memory: true, logger }).then(async (node) => {
      const url = 'http://127.0.0.1:' + node.ports.http + '/api/v1/topics/t/records';
      ${program}
    });`;
  const options = { cwd: folder, env: { ...process.env, NODE_OPTIONS: '--require ./preload.cjs', ...env } };
  return spawn(process.execPath, ['-e', whole], options);
}

async function outcomeOf(child: ChildProcessWithoutNullStreams): Promise<readonly unknown[]> {
  child.stderr.pipe(process.stderr);
  const [printed, [code]] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
  return [Buffer.concat(printed).toString(), code];
}

it.each([
  ['as CommonJS', {}, 'started'],
  ['with the environment of node --watch', { env: { WATCH_REPORT_DEPENDENCIES: '1' } }, 'started'],
  ['without the program of the routes', { missing: 'http-main.js' }, 'unavailable'],
  ['if a preloaded module fails in a second process', { preload: 'throw new Error("port in use")' }, 'unavailable'],
])('the built package serves the routes %s, and leaves no process', async (_, options, event) => {
  const program = `
    await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"value":"v"}' });
    console.log((await (await fetch(url)).json()).records[0].value);
    await node.stop();`;

  expect(await outcomeOf(runBuilt(program, options))).toEqual([`http.process.${event}\nv\n`, 0]);
});

it('does not hold up the stop of its node if it never gets ready', async () => {
  const preload = `require('fs').writeFileSync('waits', ''); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200_000);`;
  const program = `
    fetch(url).catch(() => undefined);
    while (!require('fs').existsSync('waits')) await require('timers/promises').setTimeout(10);
    await node.stop();`;

  expect(await outcomeOf(runBuilt(program, { preload }))).toEqual(['', 0]);
});

it('ends when its node is killed', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  // This connection keeps no process alive, and ends with the one that has it.
  const preload = `require('net').connect(${(server.address() as AddressInfo).port}, '127.0.0.1').unref();`;

  const child = runBuilt(`await fetch(url); process.kill(process.pid, 'SIGKILL');`, { preload });

  const ofRoutes = once(server, 'connection').then(([socket]) => (socket as Socket).toArray());
  expect(await Promise.all([outcomeOf(child), ofRoutes])).toEqual([[expect.any(String), null], []]);
});
