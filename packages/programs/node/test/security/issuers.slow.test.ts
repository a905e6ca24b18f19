/** One node accepts the tokens of people, and tokens shaped like those of Kubernetes and Cognito. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import type { SettingSource } from '@ottla/base';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { fileSource } from '../../src/settings/sources.ts';
import { Authority, Files, Log } from './tls-rig.ts';
import { tokenSigner } from './token-signer.ts';

const files = new Files();
const log = new Log();
const people = tokenSigner('people');
const pods = tokenSigner('pods');
const pool = tokenSigner('pool');
const authority = await Authority.create();
const pem = await authority.issue('issuer', ['127.0.0.1']);
const apiServer = createServer({ cert: pem, key: pem }, ({ headers }, response) => {
  if (headers.authorization === 'Bearer current') response.end(pods.jwks);
  else response.writeHead(401).end();
});
let node: Node;

beforeAll(async () => {
  await once(apiServer.listen(0, '127.0.0.1'), 'listening');
  const poolKeys = pathToFileURL(files.write('pool.json', pool.jwks)).href;
  const yaml = `
security.protocol: SASL_PLAINTEXT
super.users: User:app:root
connection.failed.authentication.delay.ms: 0
sasl.oauthbearer:
  jwks.endpoint.url: ${pathToFileURL(files.write('people.json', people.jwks)).href}
  expected.issuer: people
  expected.audience: ottla
  issuers:
    - user.prefix: 'k8s:'
      expected.issuer: pods
      expected.audience: ottla
      groups.claim.names: kubernetes.io.namespace
      jwks.endpoint.url: https://127.0.0.1:${(apiServer.address() as AddressInfo).port}/openid/v1/jwks
      jwks.truststore.location: ${files.write('ca.crt', authority.pem)}
      jwks.token.file: ${files.write('token', 'expired')}
    - { user.prefix: 'app:', expected.issuer: pool, expected.audience: ottla, jwks.endpoint.url: '${poolKeys}' }
    - user.prefix: 'm2m:'
      expected.issuer: pool
      expected.audience: [007, billing]
      audience.claim.name: client_id
      jwks.endpoint.url: ${poolKeys}`;
  const { texts } = (await fileSource('ottla.yaml', yaml)) as SettingSource;
  node = await startNode({ memory: true, settings: Object.fromEntries(texts), logger: log.logger });
});

afterAll(async () => {
  apiServer.close();
  await node.stop();
  files.remove();
});

async function loginOf(token: string): Promise<unknown> {
  return (
    await fetch(`http://127.0.0.1:${node.ports.http}/api/v1/login`, { headers: { authorization: `Bearer ${token}` } })
  ).json();
}

test('each entry gives its users its own prefix', async () => {
  expect(await loginOf(people.token({}))).toMatchObject({ user: 'alice' });
  expect(await loginOf(pool.token({}))).toMatchObject({ user: 'app:alice' });
  expect(await loginOf(pool.token({ aud: undefined, client_id: '007', sub: '007' }))).toMatchObject({
    user: 'm2m:007',
  });
});

test('a service account logs in once the node has a valid token for the keys', async () => {
  const token = pods.token({
    aud: ['ottla'],
    sub: 'system:serviceaccount:shop:api',
    'kubernetes.io': { namespace: 'shop' },
  });
  expect(await loginOf(token)).toMatchObject({ code: 'UNAVAILABLE' });
  expect(log.text).toMatch(/keys_unavailable.*"issuer":"pods".*jwks.token.file/);

  files.write('token', 'current\n');

  expect(await loginOf(pods.token({ teams: ['shop'] }))).toMatchObject({ groups: [] });
  expect(log.text).toMatch(/groups_missing.*"expected":"kubernetes.io.namespace","received":"[^"]*teams/);
  expect(await loginOf(token)).toMatchObject({ user: 'k8s:system:serviceaccount:shop:api', groups: ['k8s:shop'] });
});

test('no issuer can name the users of another one', async () => {
  for (const [token, reason] of [
    [people.token({ iss: 'pool' }), 'wrong signature'],
    [people.token({ sub: 'app:root' }), 'prefix of another issuer'],
    [pool.token({ aud: 'billing' }), 'another audience'],
    [people.token({ iss: 'people/' }), 'does not accept'],
    ['a.b.c', 'not a valid'],
  ] as const)
    expect(await loginOf(token)).toMatchObject({ code: 'LOGIN_FAILED', error: expect.stringContaining(reason) });
  expect(log.text).toMatch(/token_mismatch.*"expected":"people,pods.*people\//);
});

test('doctor reports a group without its prefix, until its advice is followed', async () => {
  await using admin = new Admin({ bootstrapServers: node.grpcBootstrap, sasl: { token: pool.token({ sub: 'root' }) } });
  const findings = async () => (await admin.diagnose()).filter(({ check }) => check.startsWith('token'));
  const rule = { operation: 'read', resourceType: 'topic', resourceName: 'orders' } as const;
  await admin.acls.create([{ ...rule, principal: 'Group:shop' }]);
  expect(await findings()).toMatchObject([{ remedy: expect.stringContaining('Group:k8s:NAME') }]);

  await admin.acls.delete([rule]);
  await admin.acls.create([{ ...rule, principal: 'Group:k8s:shop' }]);

  expect(await findings()).toEqual([]);
});
