/** Following a key over HTTP, on one node with logins. The suite `live-pages` has a cluster, a browser and 10,000 readers. */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { get as getWithTls } from 'node:https';
import { Admin } from '@ottla/admin';
import { type Logger, silentLogger } from '@ottla/base';
import { Producer } from '@ottla/producer';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { followKey } from '../../../../sdk/keys/src/browser.ts';
import { KeyTokens } from '../../../http/src/live/key-tokens.ts';
import type { NodeAccess } from '../../../http/src/node-access.ts';
import { type Node, startNode } from '../../src/index.ts';

type Fields = Record<string, string>;

const [newSecret, oldSecret] = ['n'.repeat(32), 'o'.repeat(32)];
const origin = 'https://shop.example';
const patiently = { timeout: 60_000 };
const logged: string[] = [];
const issued: string[] = [];
const responses: IncomingMessage[] = [];
let node: Node;
let admin: Admin;
let producer: Producer;
let url: string;

const client = () => ({ bootstrapServers: node.grpcBootstrap, ...node.security!.clientOptions });
const loginOf = (user: string): Fields => ({
  authorization: `Basic ${btoa(`${user}:${user === 'admin' ? node.security!.password : `password of ${user}`}`)}`,
});
const create = (name: string, partitions = 1) =>
  admin.createTopics([{ name, partitions, configs: { 'key.index.enable': 'true' } }]);
const write = (topic: string, value: string, partition = 0, key = 'k') =>
  producer.send({ topic, key, value, partition });

beforeAll(async () => {
  const log = (...line: unknown[]): void => void logged.push(JSON.stringify(line));
  const logger: Logger = { ...silentLogger, debug: log, info: log, warn: log, error: log, child: () => logger };
  const settings = {
    'http.security.protocol': 'SASL_PLAINTEXT',
    'http.token.secrets': `${newSecret}, ${oldSecret}`,
    'http.allowed.origins': 'HTTPS://Shop.example:443/',
    'transaction.state.log.num.partitions': 1,
  };
  node = await startNode({ memory: true, security: true, settings, logger });
  url = `http://127.0.0.1:${node.ports.http}`;
  admin = new Admin(client());
  producer = new Producer(client());
  await create('shop');
});
afterEach(() => {
  for (const response of responses.splice(0)) response.destroy();
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await node.stop();
});

async function issue(topic: string, body: object, user = 'admin'): Promise<string> {
  const headers = { 'content-type': 'application/json', ...loginOf(user) };
  const response = await fetch(`${url}/api/v1/topics/${topic}/key/tokens`, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  const { token, error } = (await response.json()) as Fields;
  if (token === undefined) throw new Error(`${response.status} ${error}`);
  issued.push(token);
  return token;
}

async function open(topic: string, query: Fields = {}, headers: Fields = 'token' in query ? {} : loginOf('admin')) {
  const target = `${url}/api/v1/topics/${topic}/key/events?${new URLSearchParams({ key: 'k', ...query }).toString()}`;
  return streamOf((await once(get(target, { headers }), 'response'))[0]);
}

/** `take` returns the value of a record, the code of a failure, or the name of another event; fewer if the stream ends. */
function streamOf(response: IncomingMessage) {
  responses.push(response);
  const parts = response.setEncoding('utf8')[Symbol.asyncIterator]();
  const events: Fields[] = [];
  let blocks = [''];
  const take = async (count: number): Promise<string[]> => {
    const taken: string[] = [];
    while (taken.length < count) {
      if (blocks.length === 1) {
        const { value } = await parts.next().catch(() => ({ value: undefined }));
        if (value === undefined) break;
        blocks = `${blocks[0]}${value}`.split('\n\n');
        continue;
      }
      const event: Fields = Object.fromEntries(
        blocks
          .shift()!
          .split('\n')
          .map((line) => line.split(/: (.*)/s)),
      );
      if (event['data'] === undefined) continue;
      const { value, code } = JSON.parse(event['data']);
      events.push(event);
      taken.push(value?.trim() ?? code ?? event['event']);
    }
    return taken;
  };
  return { response, events, take, lastId: () => events.at(-1)!['id']! };
}

async function refusal(...request: Parameters<typeof open>): Promise<string> {
  const { response } = await open(...request);
  return response.statusCode === 200
    ? 'none'
    : `${response.statusCode} ${JSON.parse((await response.toArray()).join('')).code}`;
}

async function metric(series: string): Promise<number> {
  const lines = (await (await fetch(`${url}/metrics`)).text()).split('\n');
  return Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length) ?? 0);
}

describe('the stream of a key', () => {
  it('has the history, stays open for new records, cannot be cached, and resumes after each event', async () => {
    await create('plain', 3);
    await Promise.all([write('plain', 'a', 1), write('plain', 'other', 1, 'k2'), write('plain', 'b\n\nid: x', 1)]);

    const stream = await open('plain');
    expect(await stream.take(3)).toEqual(['a', 'b\n\nid: x', 'live']);
    await Promise.all([write('plain', 'other', 1, 'k2'), write('plain', 'c', 1)]);
    expect(await stream.take(1)).toEqual(['c']);

    const [first, second] = stream.events as [Fields, Fields];
    expect(stream.response.headers['cache-control']).toBe('no-store');
    expect(stream.response.headers.etag).toBeUndefined();
    expect(Number(first['retry'])).toBeGreaterThanOrEqual(1_000);
    expect(JSON.parse(second['data']!)).toMatchObject({ partition: 1, position: 2 });
    for (const resumed of [
      await open('plain', { after: '2' }),
      await open('plain', { after: '0', cursor: second['id']! }),
      await open('plain', { cursor: first['id']! }, { ...loginOf('admin'), 'last-event-id': second['id']! }),
    ])
      expect(await resumed.take(2)).toEqual(['c', 'live']);
  });

  it('gives the same order to readers that join during concurrent writes, and reads a record once for all', async () => {
    await create('busy');
    const streams = [];
    const stored: string[] = [];
    const store = async (value: string) => (stored[(await write('busy', value)).offset] = value);
    for (let round = 0; round < 10; round += 1) {
      const writes = Array.from({ length: 50 }, (_, index) => store(`${round}.${index}`));
      streams.push((await Promise.all([open('busy'), ...writes]))[0]);
    }
    for (const { take } of streams) expect((await take(501)).filter((value) => value !== 'live')).toEqual(stored);
    const bytesOut = () => metric('ottla_topic_bytes_out_total{topic="busy"}');
    const before = await bytesOut();

    await write('busy', 'large'.padEnd(100_000));

    for (const { take } of streams) expect(await take(1)).toEqual(['large']);
    expect(Math.round(((await bytesOut()) - before) / 100_000)).toBe(1);
  });

  it('has no record of an open or aborted transaction', async () => {
    await create('atomic');
    const transactional = new Producer({ ...client(), transactionalId: 'x' });
    const aborted = await transactional.beginTransaction();
    await aborted.send({ topic: 'atomic', key: 'k', value: 'aborted' });
    await write('atomic', 'behind');
    const stream = await open('atomic');

    await aborted.abort();
    const committed = await transactional.beginTransaction();
    await committed.send({ topic: 'atomic', key: 'k', value: 'committed' });
    await committed.commit();
    await transactional.close();

    expect(await stream.take(3)).toEqual(['live', 'behind', 'committed']);
    expect(await (await open('atomic')).take(3)).toEqual(['behind', 'committed', 'live']);
  });

  it('continues after a record that the index has, while a transaction of another key holds back the feed', async () => {
    await create('held', 2);
    const transactional = new Producer({ ...client(), transactionalId: 'y' });
    const transaction = await transactional.beginTransaction();
    await transaction.send({ topic: 'held', key: 'other', value: 'open', partition: 1 });
    const { offset } = await write('held', 'a', 1);

    const stream = await open('held', { after: `${offset}` });
    await write('held', 'b', 1);
    await transaction.commit();
    await transactional.close();

    expect(await stream.take(2)).toEqual(['live', 'b']);
  });

  it('leaves the HTTP server, which would send chunks, also if a proxy has added a length', async () => {
    for (const added of [{}, { 'content-length': '0' }] as Fields[]) {
      const { response, take } = await open('shop', {}, { ...loginOf('admin'), ...added });

      expect(await take(1)).toEqual(['live']);
      expect(response.headers['transfer-encoding']).toBeUndefined();
    }
  });

  it.each([0, 1])('finds a new key in partition %i, and fails if another one gets it too', async (partition) => {
    const topic = `placed${partition}`;
    await create(topic, 2);
    const stream = await open(topic);

    await write(topic, 'a', partition);
    expect(await stream.take(2)).toEqual(['live', 'a']);
    await write(topic, 'b', 1 - partition);

    expect(await stream.take(2)).toEqual(['SPLIT_KEY']);
    expect(await refusal(topic, { cursor: stream.lastId() })).toBe('409 SPLIT_KEY');
    expect(await (await open(topic, { partition: `${1 - partition}` })).take(2)).toEqual(['b', 'live']);
  });

  it('reports that history is deleted', async () => {
    await create('short', 2);
    await Promise.all([write('short', 'a'), write('short', 'x', 0, 'gone'), write('short', 'b'), write('short', 'c')]);
    await admin.deleteRecords({ topic: 'short', partition: 0 }, 3);

    for (const query of [{ after: '0' }, { after: '99' }, { key: 'gone', after: '1' }] as Fields[])
      expect(await refusal('short', query)).toBe('409 OFFSET_OUT_OF_RANGE');
    for (const query of [{}, { after: '0', skipDeleted: 'true' }] as Fields[])
      expect(await (await open('short', query)).take(3)).toEqual(['deleted', 'c', 'live']);
    expect(await (await open('short', { after: '2' })).take(2)).toEqual(['c', 'live']);
    expect(await (await open('short', { key: 'gone' })).take(2)).toEqual(['deleted', 'live']);
  });

  it('ends with its topic, whose cursors and tokens open no later topic of that name', async () => {
    await create('again');
    const token = await issue('again', { key: 'k' });
    const stream = await open('again');

    await admin.deleteTopics(['again']);
    expect(await refusal('again')).toBe('404 UNKNOWN_TOPIC_OR_PARTITION');
    await create('again');

    expect(await stream.take(3)).toEqual(['live', 'UNKNOWN_TOPIC_ID']);
    expect(await refusal('again', { cursor: stream.lastId() })).toBe('409 UNKNOWN_TOPIC_ID');
    expect(await refusal('again', { token })).toBe('409 UNKNOWN_TOPIC_ID');
  });

  it('cuts off a slow reader, which resumes without a gap, and does not hold up a fast one', async () => {
    await create('large');
    const slow = await open('large');
    const fast = await open('large');
    await Promise.all([slow.take(1), fast.take(1)]);
    const values: string[] = [];

    while ((await metric('ottla_live_cutoffs_total{reason="slow"}')) === 0) {
      expect(values.push(`${values.length}`)).toBeLessThan(100);
      await write('large', values.at(-1)!.padEnd(900_000));
      expect(await fast.take(1)).toEqual(values.slice(-1));
    }

    const before = await slow.take(Infinity);
    const after = await (await open('large', { cursor: slow.lastId() })).take(values.length - before.length + 1);
    expect([...before, ...after]).toEqual([...values, 'live']);
  });

  it('refuses what it cannot follow', async () => {
    await admin.createTopics([{ name: 'unindexed' }]);

    expect(await refusal('unindexed')).toBe('400 INVALID_CONFIG');
    expect(await refusal('shop', { partition: '1' })).toBe('404 NOT_FOUND');
    for (const query of [
      { cursor: '7' },
      { key: 'a!b', keyEncoding: 'base64' },
      { key: 'k'.repeat(1_025) },
    ] as Fields[])
      expect(await refusal('shop', query)).toBe('400 INVALID_REQUEST');
  });
});

describe('a token', () => {
  it('opens its key or prefix, and nothing else', async () => {
    const token = await issue('shop', { key: 'k' });
    const ofPrefix = await issue('shop', { prefix: 'ü/' });

    expect(await refusal('shop', { token })).toBe('none');
    expect(await refusal('shop', { token: ofPrefix, key: 'ü/1' })).toBe('none');
    expect(await refusal('shop', { token: ofPrefix, key: 'ü' })).toBe('403 FORBIDDEN');
    expect(await refusal('shop', { token, key: 'k2' }, loginOf('admin'))).toBe('403 FORBIDDEN');
    expect(await refusal('plain', { token })).toBe('403 FORBIDDEN');
    for (const damaged of ['', token.slice(0, -4)])
      expect(await refusal('shop', { token: damaged })).toBe('401 TOKEN_INVALID');
    const headers = { 'ottla-token': token, authorization: `Bearer ${token}` };
    for (const route of ['GET records', 'GET events', 'GET key', 'POST key/tokens', 'POST key/events']) {
      const [method, path] = route.split(' ') as [string, string];
      expect(
        (await fetch(`${url}/api/v1/topics/shop/${path}?key=k&token=${token}`, { method, headers })).status,
        route,
      ).toBe(401);
    }
  });

  it('needs a key or a prefix, and a short life', async () => {
    for (const body of [
      {},
      { prefix: '' },
      { key: 'k', prefix: 'k' },
      { key: 'k', expiresIn: '2d' },
      { key: 'k', expiresIn: '60' },
    ])
      await expect(issue('shop', body)).rejects.toThrow(/^400 /);
  });

  it('is the only way in for another origin, and only for an allowed one', async () => {
    const token = await issue('shop', { key: 'k' });
    const seen = async (query: Fields, headers: Fields) => {
      const { response } = await open('shop', query, headers);
      return [response.statusCode, response.headers['access-control-allow-origin']];
    };

    expect(await seen({ token }, { origin })).toEqual([200, origin]);
    expect(await seen({ token: 'x' }, { origin })).toEqual([401, origin]);
    expect(await seen({ token }, { origin: `${origin}.org` })).toEqual([403, undefined]);
    expect(await seen({}, { origin, ...loginOf('admin') })).toEqual([403, undefined]);
    expect(
      (await fetch(`${url}/api/v1/topics?token=${token}`, { headers: { origin, ...loginOf('admin') } })).status,
    ).toBe(403);
  });

  it('ends with the right or the user of its issuer, while the readers of others continue', async () => {
    await create('rights');
    const reading = (principal: string) =>
      ({ principal, operation: 'read', resourceType: 'topic', resourceName: 'rights' }) as const;
    for (const user of ['first', 'second']) await admin.users.create(user, `password of ${user}`);
    await expect(issue('rights', { key: 'k' }, 'first')).rejects.toThrow(/^403 /);
    await admin.acls.create([reading('first'), reading('second')]);
    const token = await issue('rights', { key: 'k' }, 'first');
    const first = await open('rights', { token });
    const second = await open('rights', { token: await issue('rights', { key: 'k' }, 'second') });
    const third = await open('rights');

    await admin.users.delete('second');
    await write('rights', 'a');
    expect(await first.take(2)).toEqual(['live', 'a']);
    await admin.acls.delete([reading('first')]);
    await write('rights', 'b');

    expect(await first.take(2)).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    expect(await second.take(3)).toEqual(['live', 'LOGIN_FAILED']);
    expect(await third.take(3)).toEqual(['live', 'a', 'b']);
    expect(await refusal('rights', { token })).toBe('403 TOPIC_AUTHORIZATION_FAILED');
  });

  it('is made with the first secret, and accepted with any', async () => {
    const tokensOf = (...tokenSecrets: string[]) =>
      new KeyTokens({ tokenSecrets, platform: { clock: { wallMs: () => 0 } } } as unknown as NodeAccess);
    const claims = await tokensOf(newSecret).verify(await issue('shop', { key: 'k' }));

    expect(await refusal('shop', { token: await tokensOf(oldSecret).issue(claims) })).toBe('none');
    expect(await refusal('shop', { token: await tokensOf('removed').issue(claims) })).toBe('401 TOKEN_INVALID');
    expect(await refusal('shop', { token: await tokensOf(newSecret).issue({ ...claims, expiresAtMs: 1 }) })).toBe(
      '401 TOKEN_EXPIRED',
    );
    await expect(tokensOf().issue(claims)).rejects.toThrow('http.token.secrets');
  });

  it('serves a limited number of readers, and tells the next one to try again', async () => {
    const token = await issue('shop', { key: 'k' });
    await Promise.all(Array.from({ length: 100 }, () => open('shop', { token })));

    const { take, events } = await open('shop', { token });

    expect(await take(2)).toEqual(['TOO_MANY_REQUESTS']);
    expect(events[0]).toMatchObject({ retry: expect.any(String), data: expect.stringContaining('"retriable":true') });
  });
});

describe('followKey', () => {
  it('renews an expired token, also after a failure of the backend, and gets what was written meanwhile', async () => {
    await create('renewed');
    await write('renewed', 'a');
    const tokens = [
      () => issue('renewed', { key: 'k', expiresIn: '300ms' }),
      () => Promise.reject(new Error('the backend is down')),
      () => write('renewed', 'b').then(() => issue('renewed', { key: 'k' })),
    ];
    const values = [];

    for await (const { value } of followKey({
      urls: [`${url}/`],
      topic: 'renewed',
      key: 'k',
      token: () => tokens.shift()!(),
    }))
      if (values.push(value) === 2) break;

    expect(values).toEqual(['a', 'b']);
  });

  it('throws if it is denied, and ends quietly with its signal', async () => {
    const options = { urls: [url], topic: 'shop', key: 'k', token: () => issue('shop', { key: 'k' }) };
    const stop = new AbortController();

    await expect(followKey({ ...options, key: 'k2' }).next()).rejects.toMatchObject({ code: 'FORBIDDEN' });
    expect(await followKey({ ...options, signal: stop.signal, onStatus: () => stop.abort() }).next()).toMatchObject({
      done: true,
    });
  });
});

it('keeps nothing of readers that have gone, and shows no token or secret', async () => {
  await fetch(`${url}/api/v1/topics/shop/key/events?key=k`, { method: 'HEAD', headers: loginOf('admin') });
  await expect
    .poll(() => Promise.all([metric('ottla_live_readers'), metric('ottla_live_topics')]), patiently)
    .toEqual([0, 0]);

  const configs = await (await fetch(`${url}/api/v1/nodes/1/configs`, { headers: loginOf('admin') })).text();
  expect(logged.join()).toContain('http.process.started');
  for (const secret of [...issued, newSecret, oldSecret]) expect(logged.join() + configs).not.toContain(secret);
});

it('sends a whole stream over TLS, up to its last event', async () => {
  const secure = await startNode({ memory: true, security: true });
  const options = { bootstrapServers: secure.grpcBootstrap, ...secure.security!.clientOptions };
  const secureAdmin = new Admin(options);
  const writer = new Producer(options);
  onTestFinished(() => Promise.all([secureAdmin.close(), writer.close()]).then(() => secure.stop()));
  await secureAdmin.createTopics([{ name: 't', configs: { 'key.index.enable': 'true' } }]);
  await writer.send({ topic: 't', key: 'k', value: 'stored' });
  const target = `https://127.0.0.1:${secure.ports.http}/api/v1/topics/t/key/events?key=k`;
  const request = getWithTls(target, { rejectUnauthorized: false, auth: `admin:${secure.security!.password}` });
  const { take } = streamOf((await once(request, 'response'))[0]);

  await writer.send({ topic: 't', key: 'k', value: 'new'.padEnd(100_000) });
  expect(await take(3)).toEqual(['stored', 'live', 'new']);
  await secureAdmin.deleteTopics(['t']);

  expect(await take(2)).toEqual(['UNKNOWN_TOPIC_ID']);
});

it.each([
  ['http.allowed.origins', 'shop.example'],
  ['http.allowed.origins', 'https://*.example'],
  ['http.token.secrets', 'short'],
])('does not start with %s=%s', async (name, value) => {
  await expect(startNode({ memory: true, settings: { [name]: value } })).rejects.toThrow(name);
});
