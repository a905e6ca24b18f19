/** `connect` and `keyToken` with a node that requires TLS and a login. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { silentLogger } from '@ottla/base';
import { type Cluster, startCluster } from '@ottla/node';
import { SchemaRegistry } from '@ottla/schemas';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Client, connect } from '../src/index.ts';

/** It ends each connection at once, like a proxy without a node behind it. */
const broken = createServer((socket) => socket.destroy());
const guest = { username: 'guest', password: 'the password of guest' };
let brokenAddress: string;
let cluster: Cluster;
let profile: string;
let httpUrl: string;

beforeAll(async () => {
  await once(broken.listen(0, '127.0.0.1'), 'listening');
  brokenAddress = `127.0.0.1:${(broken.address() as AddressInfo).port}`;
  cluster = await startCluster({ brokers: 1, security: true, settings: { 'http.token.secrets': 'a1'.repeat(32) } });
  httpUrl = `127.0.0.1:${cluster.nodes[0]!.ports.http}`;
  profile = join(cluster.security!.directory, 'own.yaml');
  const lines = [
    `bootstrap-server: [${cluster.grpcBootstrap}]`,
    `http-url: ${httpUrl}`,
    'tls-ca-file: ca.pem',
    'sasl-username: admin',
    'sasl-password-file: admin.password',
  ];
  writeFileSync(profile, `\ufeff${lines.join('\r\n')}`);
  const admin = await (await cluster.connect()).admin();
  await admin.users.create(guest.username, guest.password);
  await admin.createTopics([{ name: 'ledger', configs: { 'key.index.enable': 'true' } }]);
});

afterAll(async () => {
  broken.close();
  await cluster.stop();
});

async function statusOfFollowing(key: string, token: string): Promise<number | undefined> {
  const url = `https://${httpUrl}/api/v1/topics/ledger/key/events?key=${encodeURIComponent(key)}`;
  const request = get(url, { ca: cluster.security!.ca, headers: { 'ottla-token': token } });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  response.destroy();
  return response.statusCode;
}

test('one profile configures parts, tokens and the registry', async () => {
  await using client = await connect({ env: { OTTLA_PROFILE: profile } });

  await (await client.keyedTopic('ledger')).append('zoë/1', [{ value: 1 }], { expected: null });
  const forKey = await client.keyToken('ledger', { key: 'zoë/1', expiresIn: '10m' });
  const forPrefix = await client.keyToken('ledger', { prefix: Buffer.from('zoë/') });

  expect(await statusOfFollowing('zoë/1', forKey.token)).toBe(200);
  expect(await statusOfFollowing('zoë/2', forKey.token)).toBe(403);
  expect(await statusOfFollowing('zoë/2', forPrefix.token)).toBe(200);
  expect(forPrefix.expiresAtMs - forKey.expiresAtMs).toBeGreaterThanOrEqual(300_000);
  expect(await new SchemaRegistry({ client }).subjects()).toEqual([]);
});

test("the environment's login does not go to a cluster at other addresses", async () => {
  vi.stubEnv('OTTLA_PROFILE', profile);
  vi.stubEnv('OTTLA_BOOTSTRAP_SERVER', brokenAddress);
  onTestFinished(() => void vi.unstubAllEnvs());
  const bootstrapServers = cluster.grpcBootstrap;

  await expect(connect({ bootstrapServers })).rejects.toThrow('also pass env: process.env');
  await using client = await connect({ bootstrapServers, env: process.env });

  expect(client.httpUrls()).toEqual([`https://${httpUrl}`]);
});

test('a variable overrides the profile, and an option overrides both', async () => {
  const env = { OTTLA_SASL_USERNAME: 'guest', OTTLA_SASL_PASSWORD: guest.password };
  await using asGuest = await connect({ profile, env });
  await using asAdmin = await connect({
    ...cluster.clientOptions,
    profile,
    env: { ...env, OTTLA_BOOTSTRAP_SERVER: brokenAddress },
  });

  await expect(asGuest.keyToken('ledger', { key: 'ada' })).rejects.toMatchObject({
    code: 'requestFailed',
    kafkaError: 'TOPIC_AUTHORIZATION_FAILED',
  });
  expect(await (await asAdmin.admin()).listTopics()).toHaveLength(1);
});

test.each([
  [{ OTTLA_SASL_USERNAME: 'guest' }, /guest needs a password.*OTTLA_SASL_PASSWORD/],
  [{ OTTLA_SASL_USERNAME: 'guest', OTTLA_SASL_PASSWORD: 'wrong' }, /password/],
  [{ OTTLA_SASL_PASSWORD: 'wrong' }, /password/],
  [{ OTTLA_BOOTSTRAP_SERVER: ' ' }, /OTTLA_BOOTSTRAP_SERVER is empty/],
  [{ OTTLA_TLS: 'yes' }, /OTTLA_TLS must be true or false/],
  [{ OTTLA_HTTP_URL: '9095' }, /OTTLA_HTTP_URL.*must be a URL/],
  [{ OTTLA_TLS_CA_FILE: 'missing.pem' }, /missing\.pem/],
])('connect names what is wrong with %o', async (env, message) => {
  await expect(connect({ profile, env })).rejects.toThrow(message);
});

test('connect names an address without a node, unless it is lazy', async () => {
  const options = { bootstrapServers: brokenAddress, env: {}, logger: silentLogger };

  await expect(connect(options)).rejects.toThrow(brokenAddress);
  await using client = await connect({ ...options, lazy: true });

  await expect(client.ping()).rejects.toMatchObject({ code: 'connectionFailed' });
  expect(() => client.httpUrls()).toThrow('give connect the option httpUrl');
});

test('an unknown option is named once, and not again by each part', async () => {
  const warnings: unknown[] = [];
  const logger = {
    ...silentLogger,
    warn: (event: string, fields: unknown) => {
      if (event.endsWith('unknown')) warnings.push(fields);
    },
  };

  await (await cluster.connect({ logger, clientID: 'shop' } as object)).queue('jobs');

  expect(warnings).toMatchObject([{ option: 'clientID' }]);
});

test('keyToken tries the next address, and refuses a request that would open the wrong keys', async () => {
  const client = await cluster.connect({ httpUrl: `${brokenAddress}, ${httpUrl}/` });

  expect(await client.keyToken('ledger', { key: 'ada' })).toHaveProperty('token');
  await expect(client.keyToken('ledger', {})).rejects.toThrow('either key or prefix');
  await expect(client.keyToken('ledger', { prefix: '' })).rejects.toThrow('would open all keys');
  await expect(client.keyToken('ledger', { key: 7 as never })).rejects.toThrow('text or bytes');
  await expect((await cluster.connect({ httpUrl: brokenAddress })).keyToken('ledger', { key: 'ada' })).rejects.toThrow(
    `${brokenAddress} cannot be reached`,
  );
});

test('all parts wait for one call of the function that gets a token', async () => {
  let calls = 0;
  const token = (): string => `refused-${(calls += 1)}`;
  const client = await cluster.connect({ sasl: { token }, lazy: true });
  const parts = [await client.admin(), await client.admin()];

  await Promise.allSettled([...parts.map((admin) => admin.listTopics()), client.keyToken('ledger', { key: 'ada' })]);

  expect(calls).toBe(1);
});

test('the default HTTP addresses are beside the default gRPC port', () => {
  const client = new Client({ bootstrapServers: 'a.invalid,[::1]:9093,b.invalid:7000', tls: true });

  expect(client.httpUrls()).toEqual(['https://a.invalid:9095', 'https://[::1]:9095']);
});
