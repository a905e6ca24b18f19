/**
 * A node with a heap of 256 MiB and many resources of each kind, for the heaviest requests of each route. One runs at a time.
 * route-load.search.test.ts checks its responses and its heap, and the benchmark `routes` shows how long its event loop is held.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { Admin } from '@ottla/admin';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { Queue, StepQueue } from '@ottla/queue';
import { type Load, largeSchema, loads } from './route-loads.ts';
import { parameters, samples, schema } from './route-samples.ts';

/** What a load has cost the node's own thread. */
export interface Measurement {
  /** The first response with another status than that of the load. */
  readonly unexpected: string | undefined;
  /** The most CPU time between two turns of the event loop. */
  readonly holdMs: number;
  readonly heapBytes: number;
}

/** Deletions are last, and those of parts before those of the whole. */
const turnOf = (name: string): number => (name.startsWith('DELETE') ? 1_000 - name.length : 0);
/** The paths of the listener itself, and those that the router passes on for any method. */
const others = {
  'GET /metrics': [{ count: 10 }],
  'GET /readyz/replicas': [{ count: 100 }],
  'GET /connect/connectors': [{ count: 100, status: 404 }],
  'GET /console/missing.js': [{ count: 100, status: 404 }],
};
/** The name of each route with its loads, in the order in which they must be sent. */
export const routeLoads = Object.entries<readonly Load[]>({ ...loads, ...others }).sort(
  ([one], [other]) => turnOf(one) - turnOf(other),
);

const closings: (() => Promise<unknown>)[] = [];
const values: Record<string, string> = { ...parameters };
let node: ChildProcess;
let port = 0;

export async function startLoadedNode(): Promise<void> {
  const library = new URL('../../dist/index.js', import.meta.url).href;
  node = fork(new URL('./probed-node.mjs', import.meta.url), [library], { execArgv: ['--max-old-space-size=256'] });
  const [{ httpPort, grpcBootstrap }] = await once(node, 'message');
  port = httpPort;
  await furnish({ bootstrapServers: grpcBootstrap });
}

export async function stopLoadedNode(): Promise<void> {
  const open = closings.splice(0);
  if (node.connected) await Promise.allSettled(open.map((close) => close()));
  node.kill('SIGKILL');
}

export async function measureLoad(name: string, load: Load): Promise<Measurement> {
  await spent();
  const responses = await sendAll(name, load);
  return { ...(await spent()), unexpected: responses.find((response) => !response.startsWith(`${load.status ?? 20}`)) };
}

/** The status and the beginning of the body. A stream of events is left after its first megabyte. */
function send(method: string, path: string, body?: string): Promise<string> {
  const headers = { 'content-type': 'application/json' };
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, method, path, headers, agent: false }, (response) => {
      let [text, bytes] = [`${response.statusCode} `, 0];
      response.on('data', (part: Buffer) => {
        if (bytes < 300) text += part.toString('utf8', 0, 300);
        bytes += part.length;
        if (bytes < 2 ** 20 || response.headers['content-type'] !== 'text/event-stream') return;
        resolve(text);
        response.destroy();
      });
      response.on('end', () => resolve(text)).on('error', reject);
    })
      .on('error', reject)
      .end(body);
  });
}

async function prepare(method: string, path: string, body: unknown): Promise<string> {
  const response = await send(method, path, typeof body === 'string' ? body : JSON.stringify(body));
  assert.match(response, /^20/, `${path}: ${response}`);
  return response;
}

async function inGroups(count: number, make: (index: number) => Promise<unknown>): Promise<void> {
  for (let first = 0; first < count; first += 50)
    await Promise.all(Array.from({ length: 50 }, (_, index) => make(first + index)));
}

/** Creates the resources of the samples, and many of each kind for the listings. */
async function furnish(client: { readonly bootstrapServers: string }): Promise<void> {
  const [admin, coordination] = [new Admin(client), new Coordination(client)];
  const producer = new Producer({ ...client, transactionalId: 'x', transactionTimeoutMs: 600_000 });
  closings.push(() => Promise.all([admin.close(), coordination.close(), producer.close(0)]));
  const session = await coordination.openSession({ timeoutMs: 600_000 });
  await Promise.all([coordination.put('/k', 'v'), coordination.put('/large', 'x'.repeat(250_000))]);
  await inGroups(1_000, (index) => coordination.put(`/key${index}`, 'x'.repeat(100)));
  await inGroups(200, (index) => Promise.all([session.lock(`l${index}`), session.campaign(`e${index}`)]));
  await admin.createTopics([{ name: 't' }, { name: 'partitioned', partitions: 500 }]);
  const configs = { 'key.index.enable': 'true' };
  await admin.createTopics([
    { name: 'keyed', configs },
    { name: 'searched', partitions: 100, configs },
  ]);
  await prepare('POST', '/api/v1/topics/keyed/records', Array(10_000).fill({ key: 'k', value: 'x'.repeat(100) }));
  await prepare('POST', '/api/v1/topics/keyed/records', Array(4).fill({ key: 'large', value: 'x'.repeat(900_000) }));
  await admin.users.create('carol', 'password of carol');
  const acl = { operation: 'read', resourceType: 'topic', resourceName: 't' } as const;
  await admin.acls.create(Array.from({ length: 5_000 }, (_, index) => ({ ...acl, principal: `User:u${index}` })));
  const offsets = [{ topic: 't', partition: 0, offset: 0 }];
  await inGroups(200, (index) => admin.resetOffsets(index === 0 ? 'g' : `g${index}`, { offsets }));
  for (const topic of ['t', 'partitioned']) await admin.queues.create('q', topic);
  const queue = new Queue('todo', { ...client, group: 'w' });
  await queue.addMany(
    Array.from({ length: 1_001 }, (_, index) => ({ data: 'x'.repeat(index < 1_000 ? 2_000 : 900_000) })),
  );
  await queue.close();
  await furnishSteps(client);
  const daily = { topic: 't', everyMs: 86_400_000, value: 'x'.repeat(1_000) };
  await inGroups(200, (index) => admin.schedules.put({ ...daily, name: index === 0 ? 'n' : `n${index}` }));
  // An array of 900,000 integers in MessagePack.
  const packed = Buffer.concat([Buffer.of(0xdd, 0, 0x0d, 0xbb, 0xa0), Buffer.alloc(900_000, 0xe0)]);
  await prepare('POST', '/api/v1/topics/packed/records', { value: packed.toString('base64'), valueEncoding: 'base64' });
  await (await producer.beginTransaction()).send({ topic: 'open', value: 'open' });
  Object.assign(values, { session: `${session.id}`, guid: await furnishRegistry() });
}

/** A job whose journal has 36 MB. It waits for a signal that no request sends. */
async function furnishSteps(client: { readonly bootstrapServers: string }): Promise<void> {
  await using queue = new StepQueue('runs', client);
  await queue.add('large');
  await new Promise<void>((resolve) => {
    queue.work(async (job) => {
      for (let index = 0; index < 40; index += 1) await job.step(`step ${index}`, () => 'x'.repeat(890_000));
      resolve();
      await job.waitFor('never');
    });
  });
}

/** Resolves with the GUID of the schema of many subjects. */
async function furnishRegistry(): Promise<string> {
  const first = await prepare('POST', '/subjects/s/versions', schema);
  await prepare('PUT', '/config/s', { compatibility: 'FULL' });
  await prepare('PUT', '/mode/s', { mode: 'READWRITE' });
  // An item of this schema has no bytes, and 50 characters as JSON.
  const item = { type: 'record', name: 'Item', fields: [{ name: 'n'.repeat(40), type: 'null', default: null }] };
  await prepare('POST', '/subjects/wide/versions', { schema: JSON.stringify({ type: 'array', items: item }) });
  const thousandItems = { value: Buffer.of(0, 0, 0, 0, 2, 0xd0, 0x0f, 0).toString('base64'), valueEncoding: 'base64' };
  await prepare('POST', '/api/v1/topics/encoded/records', Array(300).fill(thousandItems));
  await prepare('PUT', '/config/large', { compatibility: 'FULL_TRANSITIVE' });
  await prepare('POST', '/subjects/large/versions', largeSchema(0));
  await inGroups(1_500, (index) => prepare('POST', `/subjects/subject${index}/versions`, schema));
  return /"guid":"(.*?)"/.exec(first)![1]!;
}

async function spent(): Promise<{ readonly holdMs: number; readonly heapBytes: number }> {
  node.send('report');
  return (await once(node, 'message'))[0];
}

function sendAll(name: string, load: Load): Promise<string[]> {
  const { path, body, count } = load;
  const [method = '', pattern = ''] = name.split(' ');
  const { query = '', body: sample, topic = 't', queue = 'q' } = samples[name] ?? {};
  const named: Record<string, string> = { ...values, queue, topic: load.topic ?? topic };
  const target = path ?? pattern.replace(/:(\w+)\??/g, (_, parameter: string) => named[parameter]!) + query;
  const bodies = Array.from({ length: count }, (_, number) => body?.(number) ?? JSON.stringify(sample));
  return Promise.all(bodies.map((text) => send(method, target, text)));
}
