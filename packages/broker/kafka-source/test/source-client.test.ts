/** The client against a whole broker, on a virtual network that splits the bytes at random positions. */
import { BufferPool, noTopicId, type TopicId } from '@ottla/base';
import {
  allMechanisms,
  batchOf,
  createUser,
  listenWithSasl,
  saslPort,
  startTestNode,
  verifyToken,
} from '@ottla/broker/testing';
import { ApiKey, type FetchRequestInput } from '@ottla/kafka-protocol';
import { createSeededRandomness } from '@ottla/testing';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { Connection } from '../src/connection.ts';
import { SourceClient, type SourceConfig, type TokenProvider } from '../src/index.ts';
import { securityOf, type VersionsMax, withVersions } from './support.ts';

const node = await startTestNode({ settings: allMechanisms, verifyToken, networkSeed: 1 });
await listenWithSasl(node);
await createUser(node, 'a,b=c', 'pässword');
const topicId = (await node.createTopic('orders')) as TopicId;
const batch = batchOf(['x'.repeat(100_000)]);
const topicData = [{ name: 'orders', partitionData: [{ index: 0, records: batch }] }];
await node.settle((await node.connect()).send(ApiKey.Produce, 9, { acks: -1, timeoutMs: 1_000, topicData }));
afterAll(() => node.stop());

const plain = { 'bootstrap.servers': 'node:9092' };
const sasl = { 'bootstrap.servers': `node:${saslPort}`, 'security.protocol': 'SASL_PLAINTEXT' };
const user = { ...sasl, 'sasl.mechanism': 'PLAIN', 'sasl.username': 'a,b=c', 'sasl.password': 'pässword' };
const bearer = { ...sasl, 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.provider': 'cloud' };
const tokenOf = (name: string, lifetimeMs: number): string => `${name}@${node.time.clock.wallMs() + lifetimeMs}`;
const listGroups = (client: SourceClient): Promise<unknown> => node.settle(client.request('any', 'ListGroups', {}));
let hosts = 0;

/** Each client has an address of its own, so failed logins do not slow other tests. */
function clientOf(
  config: SourceConfig,
  {
    provider,
    clusterId,
    versionsMax = {},
  }: { provider?: TokenProvider; clusterId?: string; versionsMax?: VersionsMax } = {},
): SourceClient {
  hosts += 1;
  const ports = {
    bytes: withVersions(node.network.host(`mirror-${hosts}`), versionsMax),
    clock: node.time.clock,
    timers: node.time.timers,
    randomness: createSeededRandomness(hosts),
    buffers: new BufferPool({ poison: true }),
    security: { ...securityOf(), tokenProviders: new Map(provider && [['cloud', provider]]) },
  };
  const client = new SourceClient(ports, config, { clusterId });
  onTestFinished(() => client.close());
  return client;
}

function fetchFrom(fetchOffset: number, id?: TopicId): FetchRequestInput {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000_000 }];
  return { maxWaitMs: 5_000, minBytes: 1, topics: [{ topic: 'orders', topicId: id, partitions }] };
}

test.each([topicId, undefined])('a fetch with the topic id %s has the batch in its buffer', async (id) => {
  const { response, buffer } = await node.settle(clientOf(plain).fetch(1, fetchFrom(0, id)));

  const records = response.responses[0]!.partitions[0]!.records!;
  expect(response.responses[0]?.topic).toBe('orders');
  expect(Buffer.compare(records.subarray(16), batch.subarray(16))).toBe(0);
  expect(records.buffer).toBe(buffer.bytes.buffer);
});

test('a source with Fetch 11 and Metadata 8, as Redpanda 24.3, is read without topic ids and epochs', async () => {
  const client = clientOf(plain, { versionsMax: { [ApiKey.Fetch]: 11, [ApiKey.Metadata]: 8 } });
  const partitions = [{ partition: 0, fetchOffset: 0, lastFetchedEpoch: 0, partitionMaxBytes: 1_000_000 }];

  const { topics } = await node.settle(client.metadata(['orders']));
  const { response } = await node.settle(
    client.fetch(1, { ...fetchFrom(0), topics: [{ topic: 'orders', partitions }] }),
  );

  expect(topics).toMatchObject([{ name: 'orders', topicId: noTopicId }]);
  expect(response.responses[0]?.partitions[0]?.records).toHaveLength(batch.length);
});

test('a waiting fetch delays no other request, and its wait is no timeout', async () => {
  const client = clientOf({ ...plain, 'request.timeout.ms': '1000' });
  const fetched = client.fetch(1, fetchFrom(1));
  await node.time.advance(500);

  expect(await node.settle(Promise.race([fetched, client.metadata()]))).toHaveProperty('clusterId');
  expect((await node.settle(fetched)).response.errorCode).toBe(0);
});

test('a dead bootstrap server is passed over, and a question about a topic does not create it', async () => {
  const client = clientOf({ 'bootstrap.servers': 'node:1,node:9092' });

  await node.settle(client.metadata(['missing']));

  expect((await node.settle(client.metadata())).topics.map(({ name }) => name)).not.toContain('missing');
});

test('a silent broker causes a timeout, and the next call connects again', async () => {
  const client = clientOf(plain);
  await listGroups(client);

  node.network.stall('node', `mirror-${hosts}`);
  await expect(listGroups(client)).rejects.toMatchObject({ code: 'timedOut' });
  node.network.heal();

  expect(await listGroups(client)).toMatchObject({ errorCode: 0 });
});

test.each([0, 500])('closing after %i ms rejects open calls and later ones', async (delayMs) => {
  const client = clientOf(plain);
  node.time.timers.after(delayMs, () => client.close());

  await expect(node.settle(client.fetch(1, fetchFrom(1)))).rejects.toMatchObject({ code: 'closed' });
  await expect(listGroups(client)).rejects.toMatchObject({ code: 'closed' });
});

test('M19 an address that leads to another cluster is refused', async () => {
  await expect(listGroups(clientOf(plain, { clusterId: 'former' }))).rejects.toMatchObject({ code: 'otherCluster' });
});

test.each([
  ['announces 1213486160 bytes', Buffer.from('HTTP/1.1 400 Bad Request')],
  ['another request', Buffer.from('0000000400000063', 'hex')],
  ['not valid', Buffer.from('000000050000000000', 'hex')],
])('the response of another kind of server is refused with "%s"', async (message, bytes) => {
  const ignore = (): void => undefined;
  const { address } = await node.network.host('web').listen({ host: '0.0.0.0', port: 0 }, (connection) => ({
    data: () => void connection.write([bytes]),
    drained: ignore,
    ended: ignore,
    closed: ignore,
  }));

  await expect(listGroups(clientOf({ 'bootstrap.servers': `web:${address.port}` }))).rejects.toThrow(message);
});

test.each(['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'])('%s logs in with the right password only', async (mechanism) => {
  const right = { ...user, 'sasl.mechanism': mechanism };

  expect(await listGroups(clientOf(right))).toMatchObject({ errorCode: 0 });
  await expect(listGroups(clientOf({ ...right, 'sasl.password': 'canary' }))).rejects.toThrow(
    'wrong user name or password',
  );
});

test('a missing login and a needless one are named', async () => {
  await expect(listGroups(clientOf({ 'bootstrap.servers': `node:${saslPort}` }))).rejects.toThrow('needs a login');
  await expect(listGroups(clientOf({ ...user, ...plain }))).rejects.toThrow('takes no login');
});

test('M27 no request fails when tokens expire and each has another principal', async () => {
  let logins = 0;
  const client = clientOf(bearer, { provider: async () => ({ token: tokenOf(`session-${++logins}`, 10_000) }) });

  for (let round = 0; round < 12; round += 1) {
    expect(await listGroups(client)).toMatchObject({ errorCode: 0 });
    await node.time.advance(3_000);
  }

  expect(logins).toBe(4);
});

test('M28 each login asks for a fresh token, and each kind of failure is shown', async () => {
  const results: TokenProvider[] = [
    async () => 'stale',
    () => Promise.reject(new Error('the role has expired')),
    () => new Promise(() => undefined),
    async () => ({ accessToken: 'x' }),
    async () => tokenOf('role', 60_000),
  ];
  const client = clientOf(bearer, { provider: (request) => results.shift()!(request) });

  for (const reason of ['Authentication failed', 'the role has expired', 'no result in', 'must be the token'])
    await expect(listGroups(client)).rejects.toThrow(reason);

  expect(await listGroups(client)).toMatchObject({ errorCode: 0 });
});

test('a connection works beyond its last correlation id', async () => {
  const { clock, timers } = node.time;
  const ports = {
    bytes: node.network.host('old-mirror'),
    clock,
    timers,
    randomness: createSeededRandomness(1),
    buffers: new BufferPool(),
    security: securityOf(),
  };
  const settings = { bootstrap: [], tls: undefined, login: undefined, clientId: 'mirror', requestTimeoutMs: 1_000 };
  const connection = new Connection(ports, settings, { host: 'node', port: 9092 }, 2 ** 31 - 2);
  onTestFinished(() => connection.close());
  await node.settle(connection.open(undefined));

  const responses = await node.settle(Promise.all([1, 2, 3].map(() => connection.request('ListGroups', {}))));

  expect(responses.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0]);
});
