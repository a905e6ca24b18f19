/**
 * FAULT-152, FAULT-160: every route of the HTTP port is sent without a login, without rights, with all but one of the rights of its
 * rule, and with exactly these rights. The routes come from the router, so none can lack a rule in `httpRules`.
 */
import { Admin } from '@ottla/admin';
import { Coordination, type Session } from '@ottla/coordination';
import { createHttpRoutes, httpRules, type NodeAccess } from '@ottla/http';
import { Producer } from '@ottla/producer';
import { StepQueue } from '@ottla/queue';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { parameters, samples, schema } from './route-samples.ts';

let node: Node;
let admin: Admin;
let coordination: Coordination;
let session: Session;
let producer: Producer;
let guid = '';

beforeAll(async () => {
  const settings = {
    'http.security.protocol': 'SASL_PLAINTEXT',
    'http.token.secrets': 's'.repeat(32),
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
  };
  node = await startNode({ memory: true, security: true, settings });
  const client = { bootstrapServers: node.grpcBootstrap, ...node.security!.clientOptions };
  admin = new Admin(client);
  coordination = new Coordination(client);
  session = await coordination.openSession({ timeoutMs: 600_000 });
  producer = new Producer({ ...client, transactionalId: 'x', transactionTimeoutMs: 600_000 });
  for (const user of ['alice', 'bob']) await admin.users.create(user, `password of ${user}`);
});

afterAll(async () => {
  await Promise.all([admin.close(), coordination.close(), producer.close(0)]);
  await node.stop();
});

/** Alice always lacks a right, and Bob never does. */
type User = 'admin' | 'alice' | 'bob' | undefined;

/** The status and the body. Of a stream of events: the part up to its first record or failure. */
async function send(user: User, method: string, path: string, body?: unknown): Promise<string> {
  const password = user === 'admin' ? node.security!.password : `password of ${user}`;
  const response = await fetch(`http://127.0.0.1:${node.ports.http}${path}`, {
    method,
    headers: {
      'content-type': 'application/json',
      ...(user && { authorization: `Basic ${btoa(`${user}:${password}`)}` }),
    },
    body: body === undefined ? null : JSON.stringify(body),
    redirect: 'manual',
  });
  const isStream = response.headers.get('content-type') === 'text/event-stream';
  let text = '';
  for await (const part of response.body ?? []) {
    text += Buffer.from(part).toString();
    if (isStream && /^data: \{"/m.test(text)) break;
  }
  return `${response.status} ${text}`;
}

/** Deletions are last, and those of parts before those of the whole. */
const probes = Object.entries(httpRules)
  .map(([title, rule]) => {
    const [name = '', variant] = title.split(': ');
    const [method = '', pattern = ''] = name.split(' ');
    const {
      body,
      query = '',
      topic = 't',
      queue = 'q',
      permitted = /^20\d (?!.*AUTHORIZATION_FAILED)/s,
    } = samples[title] ?? samples[name] ?? {};
    const path = (): string =>
      (variant === undefined ? pattern : pattern.replace(/\/:\w+\?$/, '')).replace(
        /:(\w+)(\{.*?\})?\??/g,
        (_, parameter: string) => ({ ...parameters, topic, queue, guid, session: `${session.id}` })[parameter]!,
      );
    const turn = method === 'DELETE' ? 1000 - pattern.length : 0;
    return { ...rule, title, name, turn, permitted, send: (user: User) => send(user, method, path() + query, body) };
  })
  .sort((one, other) => one.turn - other.turn);

/** Creates one resource of each kind, with contents. */
async function furnish(): Promise<void> {
  await admin.createTopics([{ name: 't', partitions: 1, configs: { 'retention.ms': '123456789' } }]);
  await admin.createTopics([{ name: 'keyed', partitions: 1, configs: { 'key.index.enable': 'true' } }]);
  const responses = [
    await send('admin', 'POST', '/api/v1/topics/keyed/records', { key: 'k', value: 'secret' }),
    await send('admin', 'POST', '/api/v1/topics/t/records', { value: 'secret' }),
    await send('admin', 'POST', '/api/v1/groups/g/reset', { offsets: [{ topic: 't', partition: 0, offset: 1 }] }),
    await send('admin', 'PUT', '/config/s', { compatibility: 'FULL' }),
    await send('admin', 'PUT', '/mode/s', { mode: 'READWRITE' }),
    await send('admin', 'POST', '/subjects/s/versions', schema),
  ];
  expect(responses.filter((response) => !response.startsWith('200'))).toEqual([]);
  await Promise.all([coordination.put('/k', 'secret'), session.lock('l'), session.campaign('e')]);
  await admin.queues.create('q', 't');
  await using runs = new StepQueue('runs', { bootstrapServers: node.grpcBootstrap, ...node.security!.clientOptions });
  await runs.add('secret');
  await admin.schedules.put({ topic: 't', name: 'n', everyMs: 86_400_000, value: 'secret' });
  await admin.users.create('carol', 'password of carol');
  await (await producer.beginTransaction()).send({ topic: 't', value: 'open' });
  guid = JSON.parse(responses.at(-1)!.slice(4)).guid;
}

/** Every durable change moves one of these positions. */
async function state(): Promise<unknown> {
  const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name);
  const topics = names.length === 0 ? [] : await admin.describeTopics(names);
  const ends = topics.map(({ name, partitions }) => [name, partitions.map(({ highWatermark }) => highWatermark)]);
  return [(await admin.describeQuorum()).quorum!.committedPosition, ends];
}

async function withRights<Result>(
  principal: User,
  rights: readonly string[],
  use: () => Promise<Result>,
): Promise<Result> {
  const acls = rights.map((right) => {
    const [operation, resourceType] = right.split(' ');
    const resourceName = resourceType === 'cluster' ? 'kafka-cluster' : '*';
    return { principal, operation, resourceType, resourceName } as Parameters<Admin['acls']['create']>[0][0];
  });
  if (acls.length > 0) await admin.acls.create(acls);
  const result = await use();
  if (acls.length > 0) await admin.acls.delete(acls);
  return result;
}

/** The responses to a user who lacks a right for each of these routes. */
async function refusalsOf(some: typeof probes): Promise<ReadonlyMap<string, string>> {
  const before = await state();
  const responses = new Map<string, string>();
  for (const probe of some) {
    const response = await probe.send('alice');
    if (probe.rights.length > 0 && !probe.isListing) expect.soft(response, probe.title).toMatch(/^403 /);
    responses.set(probe.title, response.replaceAll(guid, 'guid'));
  }
  expect.soft(await state(), some.map(({ title }) => title).join()).toEqual(before);
  return responses;
}

it('has a rule for each route, and a route for each rule', () => {
  // Nothing of the node is used before a request.
  const { names } = createHttpRoutes({ platform: {} } as NodeAccess);

  expect(new Set(probes.map(({ name }) => name))).toEqual(new Set(names));
});

it('demands a login on every route that is not declared as public', async () => {
  guid = '00000000-0000-0000-0000-000000000000';

  for (const probe of probes.filter(({ isPublic }) => isPublic !== true))
    expect.soft(await probe.send(undefined), probe.title).toMatch(/^401 /);
});

it('refuses a route, without an effect and without a trace of its resources, unless the user has all rights of its rule', async () => {
  const ofEmptyCluster = await refusalsOf(probes);
  await furnish();
  const refusals = await refusalsOf(probes);

  expect.soft(refusals).toEqual(ofEmptyCluster);
  for (const probe of probes.filter(({ rights }) => rights.length > 0)) {
    for (const missing of probe.rights.length > 1 ? probe.rights : []) {
      const others = probe.rights.filter((right) => right !== missing);
      await withRights('alice', others, () => refusalsOf([probe]));
    }
    const response = await withRights('bob', probe.rights, () => probe.send('bob'));
    expect.soft(response, `${probe.title} with its rights`).toMatch(probe.permitted);
    expect.soft(response, `${probe.title} with its rights`).not.toBe(refusals.get(probe.title));
  }
});
