/** The keys of an issuer that has a private CA, changes its keys, and is sometimes down. */
import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { Admin } from '@ottla/admin';
import { Consumer } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { Authority, Files, Log } from './tls-rig.ts';

const authority = await Authority.create();
const pem = await authority.issue('issuer', ['127.0.0.1']);
const files = new Files();
const truststore = 'sasl.oauthbearer.jwks.truststore.location';

afterAll(() => files.remove());

async function startIssuer(scheme: 'http' | 'https' = 'http') {
  const issuer = { kid: 'first', keys: generateKeyPairSync('ed25519'), status: 200, loads: 0 };
  const serve: RequestListener = (_, response) => {
    issuer.loads += 1;
    const keys = [{ ...issuer.keys.publicKey.export({ format: 'jwk' }), kid: issuer.kid }];
    response.writeHead(issuer.status).end(JSON.stringify({ keys }));
  };
  const server = scheme === 'http' ? createPlainServer(serve) : createServer({ cert: pem, key: pem }, serve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const settings = {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.oauthbearer.jwks.endpoint.url': `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/keys`,
    'sasl.oauthbearer.expected.issuer': 'issuer',
    'sasl.oauthbearer.expected.audience': 'ottla',
    'connection.failed.authentication.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
  };
  const token = (sub = 'service', claims: object = {}): string => {
    const parts = [
      { alg: 'EdDSA', kid: issuer.kid },
      { iss: 'issuer', aud: 'ottla', sub, exp: Date.now() / 1000 + 600, ...claims },
    ];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${signed}.${sign(null, Buffer.from(signed), issuer.keys.privateKey).toString('base64url')}`;
  };
  const rotate = (kid: string): void => void Object.assign(issuer, { kid, keys: generateKeyPairSync('ed25519') });
  return { issuer, settings, token, rotate };
}

async function statusOf({ ports }: Node, token: string): Promise<number> {
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`http://127.0.0.1:${ports.http}/api/v1/topics`, { headers });
  await response.text();
  return response.status;
}

test('a new key during an outage of the issuer only delays a consumer, and known keys stay valid', async () => {
  const { issuer, settings, token, rotate } = await startIssuer();
  await using node = await startNode({ memory: true, settings });
  const options = { bootstrapServers: node.grpcBootstrap, sasl: { token: () => token() } };
  await using producer = new Producer(options);
  await producer.send({ topic: 't', value: 'x' });
  const earlier = token('other');
  rotate('second');
  issuer.status = 503;

  await using consumer = new Consumer({ ...options, groupId: 'g', autoOffsetReset: 'earliest' });
  consumer.subscribe(['t']);
  const received = new Promise((resolve, reject) => {
    consumer.run({ eachBatch: async ({ records }) => resolve(records.length) }).catch(reject);
  });
  expect(await Promise.all([statusOf(node, token('new')), statusOf(node, earlier)])).toEqual([503, 200]);
  issuer.status = 200;

  expect(await received).toBe(1);
});

test('a changed key with the same kid is loaded, once for all waiting tokens', async () => {
  const { issuer, settings, token, rotate } = await startIssuer();
  await using node = await startNode({ memory: true, settings });
  expect(await statusOf(node, token())).toBe(200);
  const earlier = token('other');
  rotate('first');

  expect(await Promise.all(['a', 'b', 'c'].map((user) => statusOf(node, token(user))))).toEqual([200, 200, 200]);
  expect(issuer.loads).toBe(2);
  expect(await statusOf(node, earlier)).toBe(401);
});

test('the log names the setting for the CA of the issuer, and that setting helps', async () => {
  const { settings, token } = await startIssuer('https');
  const log = new Log();
  await using without = await startNode({ memory: true, settings, logger: log.logger });
  expect(await statusOf(without, token())).toBe(503);
  expect(log.text).toContain(truststore);

  const trusting = (content: string) =>
    startNode({ memory: true, settings: { ...settings, [truststore]: files.write('ca.pem', content) } });
  await expect(trusting('no PEM')).rejects.toThrow(/jwks.truststore.location .* has no certificate/);
  await using node = await trusting(authority.pem);

  expect(await statusOf(node, token())).toBe(200);
});

test("the issuer's admin is refused, doctor names the users that a token could take, and a prefix ends both", async () => {
  const { settings, token } = await startIssuer();
  const common = {
    ...settings,
    'sasl.users': 'admin="secret" shop="secret"',
    'super.users': 'User:admin;User:sso:root',
  };
  await using shared = await startNode({ memory: true, settings: common });
  await using apart = await startNode({
    memory: true,
    settings: { ...common, 'sasl.oauthbearer.user.prefix': 'sso:' },
  });
  await using before = new Admin({
    bootstrapServers: shared.grpcBootstrap,
    sasl: { username: 'admin', password: 'secret' },
  });
  await using after = new Admin({ bootstrapServers: apart.grpcBootstrap, sasl: { token: token('admin') } });
  await using root = new Admin({ bootstrapServers: apart.grpcBootstrap, sasl: { token: token('root') } });
  const findings = async (admin: Admin) => (await admin.diagnose()).filter(({ check }) => check === 'token names');

  for (const name of ['admin', 'shop', 'ANONYMOUS']) expect(await statusOf(shared, token(name))).toBe(401);
  expect(await statusOf(shared, token('alice'))).toBe(200);
  expect(await findings(before)).toMatchObject([{ found: expect.stringMatching(/as the super user sso:root$/) }]);
  expect(await findings(root)).toEqual([]);
  await expect(after.users.list()).rejects.toThrow('sso:admin');
  await root.acls.create([
    { principal: 'sso:admin', operation: 'describe', resourceType: 'cluster', resourceName: 'kafka-cluster' },
  ]);
  expect(await after.users.list()).toHaveLength(2);
}, 60_000);

test('audience and user come from the configured claims, and the log explains a mismatch', async () => {
  const { settings, token } = await startIssuer();
  const log = new Log();
  const claimNames = {
    'sasl.oauthbearer.audience.claim.name': 'client_id',
    'sasl.oauthbearer.sub.claim.name': 'email',
    'sasl.oauthbearer.user.prefix': 'sso:',
  };
  await using node = await startNode({ memory: true, settings: { ...settings, ...claimNames }, logger: log.logger });
  const valid = { aud: undefined, client_id: 'ottla', email: 'a@example.com', email_verified: true };
  const statusWith = (claims: object): Promise<number> => statusOf(node, token('a', { ...valid, ...claims }));

  expect(await statusWith({})).toBe(200);
  expect(await statusWith({ client_id: ['shop', 'ottla'] })).toBe(200);
  expect(await statusWith({ client_id: undefined, aud: 'ottla' })).toBe(401);
  expect(await statusWith({ client_id: 'ottla-shop' })).toBe(401);
  expect(await statusWith({ iss: 'issuer/' })).toBe(401);
  expect(await statusWith({ email_verified: false })).toBe(401);
  expect(log.text).toMatch(/login.token_mismatch.*"expected":"ottla".*ottla-shop/);
  expect(log.text).toMatch(/login.token_mismatch.*"expected":"issuer".*issuer\//);
}, 60_000);
