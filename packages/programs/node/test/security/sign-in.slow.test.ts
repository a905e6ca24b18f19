/** Single sign-on against a small provider with a private CA, which can make the mistakes of real ones. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { nodeClock, nodeTimers } from '@ottla/platform-node';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { IssuerKeys } from '../../src/login/issuer-keys.ts';
import { openIdProvider } from '../../src/login/openid-provider.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';
import { signInSettings } from '../../src/settings/sign-in-settings.ts';
import { Authority, Files, Log } from './tls-rig.ts';
import { tokenSigner } from './token-signer.ts';

const files = new Files();
const log = new Log();
const authority = await Authority.create();
const pem = await authority.issue('issuer', ['127.0.0.1']);
const server = createServer({ cert: pem, key: pem }, (request, response) => {
  void text(request).then((form) => {
    const body = responseTo(request.url ?? '', new URLSearchParams(form), request.headers.authorization);
    response.writeHead('error' in body ? 400 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const issuer = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
const signer = tokenSigner(issuer);
const settings = {
  'security.protocol': 'SASL_PLAINTEXT',
  'super.users': 'admin',
  'http.public.url': 'https://tools.test/ottla',
  'http.oidc.client.id': 'ottla',
  'http.oidc.client.secret': 'hunter2',
  'sasl.oauthbearer.jwks.endpoint.url': `${issuer}/keys`,
  'sasl.oauthbearer.jwks.truststore.location': files.write('ca.pem', authority.pem),
  'sasl.oauthbearer.expected.issuer': issuer,
  'sasl.oauthbearer.expected.audience': 'ottla',
  'sasl.oauthbearer.groups.claim.names': 'groups',
  'sasl.oauthbearer.user.prefix': 'sso:',
};
const current = { authorization: 'Bearer old', subject: 'alice', expiresAtMs: 1, refreshToken: 'valid' };
let node: Node;
let quirks: { claims?: object; userInfo?: object; tokens?: object };

/** A code is the query of the authorization request. */
function responseTo(path: string, form: URLSearchParams, authorization: string | undefined): object {
  if (path === '/keys') return JSON.parse(signer.jwks) as object;
  if (path === '/user') return { sub: 'alice', ...quirks.userInfo };
  if (path !== '/token')
    return {
      issuer,
      scopes_supported: ['openid', 'profile', 'email', 'offline_access'],
      id_token_signing_alg_values_supported: ['ES256'],
      authorization_endpoint: `${issuer}/auth`,
      token_endpoint: `${issuer}/token`,
      userinfo_endpoint: `${issuer}/user`,
    };
  if (authorization !== `Basic ${btoa('ottla:hunter2')}`) return { error: 'invalid_client' };
  const asked = new URLSearchParams(form.get('code') ?? '');
  const challenge = createHash('sha256')
    .update(form.get('code_verifier') ?? '')
    .digest('base64url');
  const isOwnCode =
    asked.get('code_challenge') === challenge && form.get('redirect_uri') === 'https://tools.test/ottla/';
  if (!isOwnCode && form.get('refresh_token') !== 'valid') return { error: 'invalid_grant' };
  const token = signer.token({ nonce: asked.get('nonce') ?? undefined, groups: ['ops'], ...quirks.claims });
  return { token_type: 'Bearer', access_token: 'opaque', id_token: token, ...quirks.tokens };
}

beforeAll(async () => {
  node = await startNode({ memory: true, settings });
  await call('api/v1/login');
}, 60_000);
beforeEach(() => {
  quirks = {};
});
afterAll(async () => {
  await node.stop();
  server.close();
  files.remove();
});

function call(path: string, body?: object, more: object = {}, target = node): Promise<Response> {
  const headers = {
    'content-type': 'application/json',
    'x-requested-with': 'ottla-console',
    origin: 'https://tools.test',
    ...more,
  };
  return fetch(`http://127.0.0.1:${target.ports.http}/${path}`, {
    headers,
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
}

async function attempt(changes: object = {}): Promise<{ verifier: string; query: string }> {
  const { url, verifier } = (await (await call('console/sign-in/start', {})).json()) as {
    url: string;
    verifier: string;
  };
  const { search, searchParams } = new URL(url);
  return {
    verifier,
    query: new URLSearchParams({ code: search, state: searchParams.get('state')!, ...changes }).toString(),
  };
}

const finish = (body: object, headers?: object): Promise<Response> => call('console/sign-in/finish', body, headers);
const resolve = (changes: object) =>
  resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries({ ...settings, ...changes })) }]).resolved;
const providerWith = (changes: object) =>
  openIdProvider(signInSettings(resolve(changes))!, {
    clock: nodeClock,
    timers: nodeTimers,
    logger: { ...log.logger, error: (event, fields) => log.logger.warn(event, fields) },
  });

test('two tabs sign in at once, and a user without rights is told so', async () => {
  expect((await call('api/v1/login')).headers.get('www-authenticate')).toBe('Form schemes="Basic Bearer OpenID"');

  for (const tab of [await attempt(), await attempt()]) {
    const cookie = (await finish(tab)).headers.get('set-cookie');

    expect(cookie).toMatch(/=\w{64}; Path=\/; HttpOnly; SameSite=Strict; Secure$/);
    expect(await (await call('api/v1/login', undefined, { cookie })).json()).toMatchObject({
      user: 'sso:alice',
      groups: ['sso:ops'],
      isSession: true,
    });
    expect(await (await call('api/v1/acls', undefined, { cookie })).text()).toContain('groups (sso:ops)');
  }
});

test("another tab's response, a foreign page and a malformed request get no session", async () => {
  const own = await attempt();

  expect(await (await finish({ ...(await attempt()), query: own.query })).text()).toContain('not started in this tab');
  expect(await (await finish(await attempt({ code: new URLSearchParams(own.query).get('code') }))).text()).toContain(
    'invalid_grant',
  );
  expect(await (await finish(await attempt({ error: 'access_denied' }))).text()).toContain('access_denied');
  expect((await finish(own, { 'sec-fetch-site': 'cross-site' })).status).toBe(403);
  for (const body of [{}, { ...own, rest: 'x'.repeat(20_000) }]) expect((await finish(body)).status).toBe(400);
});

test('a link cannot sign in a tab that has started no attempt', async () => {
  const state = createHash('sha256').update('state ').digest('base64url');

  const response = await finish({ verifier: '', query: `code=other&state=${state}` });

  expect(await response.text()).toContain('not started in this tab');
});

test.each<[string, typeof quirks]>([
  ['login.provider_failed', { claims: { nonce: 'other' } }],
  ['login.provider_failed', { claims: { aud: 'other' } }],
  ['missing from the ID token', { claims: { groups: undefined }, userInfo: { groups: ['interns'] } }],
  ['login.provider_failed', { claims: { groups: undefined }, userInfo: { sub: 'bob' } }],
  ['has a link', { claims: { groups: undefined, _claim_names: { groups: 'src1' } } }],
])('a flawed ID token is rejected with "%s"', async (reason, given) => {
  quirks = given;

  const response = await finish(await attempt());

  expect(await response.text()).toContain(reason);
  expect(['set-cookie', 'www-authenticate'].filter((name) => response.headers.has(name))).toEqual([]);
});

test.each([
  [{}, 'openid profile email offline_access'],
  [{ 'http.oidc.scopes': 'profile,email,groups' }, 'openid profile email groups offline_access'],
  [{ 'http.oidc.scopes': 'email,offline_access' }, 'openid email offline_access'],
  [{ 'http.oidc.offline.access': 'false' }, 'openid profile email'],
])('with the settings %o, a node requests "%s"', async (changes, scope) => {
  await using other = await startNode({ memory: true, settings: { ...settings, ...changes } });

  const { url } = (await (await call('console/sign-in/start', {}, {}, other)).json()) as { url: string };

  expect(new URL(url).searchParams.get('scope')).toBe(scope);
});

test('only the first sign-in without a refresh token is logged', async () => {
  const provider = await providerWith({});
  const reportsAfterSignIn = async (tokens: object): Promise<number> => {
    quirks = { tokens };
    await provider.finish(await attempt());
    return log.text.match(/login\.refresh_token_missing.*offline_access/g)?.length ?? 0;
  };

  expect(await reportsAfterSignIn({ refresh_token: 'valid' })).toBe(0);
  expect(await reportsAfterSignIn({})).toBe(1);
  expect(await reportsAfterSignIn({})).toBe(1);
});

test('a renewal keeps or replaces the refresh token, and needs an ID token of the same user', async () => {
  const provider = await providerWith({});

  expect(await provider.renew(current)).toMatchObject({ refreshToken: 'valid' });
  quirks = { claims: { groups: undefined }, tokens: { refresh_token: 'next' } };
  expect(await provider.renew(current)).toMatchObject({ refreshToken: 'next' });
  await expect(provider.renew({ ...current, refreshToken: 'revoked' })).rejects.toMatchObject({ status: 401 });
  await expect(provider.renew({ ...current, subject: 'bob' })).rejects.toThrow('another user');
  quirks = { tokens: { id_token: undefined } };
  await expect(provider.renew(current)).rejects.toThrow('no ID token');
});

test('a failed userinfo call keeps the current ID token and the new refresh token', async () => {
  quirks = { claims: { groups: undefined }, tokens: { refresh_token: 'next' }, userInfo: { error: 'down' } };

  expect(await (await providerWith({})).renew(current)).toEqual({ ...current, refreshToken: 'next' });
  expect(log.text).toContain('/user has responded with the status 400');
});

test('an ID token that omits one of two claims with groups is rejected', async () => {
  const provider = await providerWith({ 'sasl.oauthbearer.groups.claim.names': 'groups,teams' });
  expect(await provider.renew(current)).not.toEqual(current);

  quirks = { userInfo: { teams: ['interns'] } };

  await expect(provider.renew(current)).rejects.toThrow('add the claim "teams"');
});

test('a client secret may come from a file with a byte order mark and a line break', async () => {
  const provider = await providerWith({ 'http.oidc.client.secret': '\uFEFFhunter2\r\n' });

  expect(await provider.renew(current)).not.toEqual(current);
});

/** An outbound proxy in the environment. It leads only to the provider, and drops all other requests. */
async function startProxy(): Promise<{ url: string; tunnels: string[] }> {
  const tunnels: string[] = [];
  const proxy = createPlainServer(({ socket }) => socket.destroy()).on('connect', ({ url }, socket) => {
    tunnels.push(`https://${url}`);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(Number(new URL(issuer).port), '127.0.0.1'), socket, () => undefined);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  vi.stubEnv('HTTPS_PROXY', url);
  for (const name of ['https_proxy', 'no_proxy', 'NO_PROXY', 'NODE_USE_ENV_PROXY']) vi.stubEnv(name, undefined);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    proxy.close();
  });
  return { url, tunnels };
}

test('if the provider is unreachable, the log explains how to use HTTPS_PROXY', async () => {
  const provider = await providerWith({ 'sasl.oauthbearer.expected.issuer': (await startProxy()).url });

  await expect(provider.start()).rejects.toMatchObject({ status: 503 });

  expect(log.text).toContain('set NODE_USE_ENV_PROXY=1');
});

test('a provider with a private CA is reached through HTTPS_PROXY', async () => {
  const { tunnels } = await startProxy();
  vi.stubEnv('NODE_USE_ENV_PROXY', '1');
  await using proxied = await startNode({ memory: true, settings });

  const response = await fetch(`http://127.0.0.1:${proxied.ports.http}/console/sign-in/start`, { method: 'POST' });

  expect([response.status, tunnels]).toEqual([200, [issuer]]);
}, 60_000);

test.each([
  ['http.oidc.client.secret', 'hunter3', 'http.oidc.client.secret'],
  ['sasl.oauthbearer.jwks.truststore.location', '', 'put the CA'],
  [
    'sasl.oauthbearer.expected.issuer',
    `${issuer}/`,
    `${issuer}\\", but sasl.oauthbearer.expected.issuer is \\"${issuer}/`,
  ],
])('the log explains a wrong %s', async (name, value, reason) => {
  await expect((await providerWith({ [name]: value })).renew(current)).rejects.toMatchObject({ status: 503 });

  expect(log.text).toContain(reason);
  expect(log.text).not.toContain('hunter');
});

test.each([
  ['http.oidc.client.secret', 'hunter3'],
  ['sasl.oauthbearer.expected.issuer', `${issuer}/`],
])('the user is told that %s is wrong', async (name, value) => {
  await expect((await providerWith({ [name]: value })).renew(current)).rejects.toThrow(name);
});

test("the log explains that the issuer's own URL has no keys", async () => {
  const { tokens } = signInSettings(resolve({ 'sasl.oauthbearer.jwks.endpoint.url': issuer }))!;

  await new IssuerKeys(tokens, { clock: nodeClock, timers: nodeTimers, logger: log.logger }).load();

  expect(log.text).toContain('use the jwks_uri');
});

test('settings that cannot work are refused at the start', () => {
  const other = {
    'jwks.endpoint.url': issuer,
    'expected.issuer': 'pods',
    'expected.audience': 'ottla',
    'user.prefix': 'k8s:',
  };
  const twoIssuers = { 'sasl.oauthbearer.issuers': JSON.stringify([other]) };

  expect(() => resolve({ 'http.public.url': 'tools.test' })).toThrow('http.public.url');
  expect(() => resolve({ 'http.oidc.client.id': 'console' })).toThrow('expected.audience');
  expect(() => resolve({ 'http.oidc.client.id': '' })).toThrow('needs http.oidc.client.id');
  expect(() => resolve({ 'http.security.protocol': 'PLAINTEXT' })).toThrow('needs logins');
  expect(() => resolve(twoIssuers)).toThrow('http.oidc.issuer');
  expect(signInSettings(resolve({ ...twoIssuers, 'http.oidc.issuer': issuer }))?.tokens.userPrefix).toBe('sso:');
});
