/** The responses of an identity provider to a refresh token. The status 401 ends the session, and 503 keeps its current token. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { silentLogger } from '@ottla/base';
import type { SignIn } from '@ottla/http';
import { VirtualTime } from '@ottla/testing';
import { expect, onTestFinished, test } from 'vitest';
import { openIdProvider } from '../../src/login/openid-provider.ts';
import { tokenSettings, tokenSigner } from './token-signer.ts';

const exp = Math.floor(Date.now() / 1000) + 3600;

/** Renews a sign-in of alice. The provider responds with these fields, and with an ID token for `sub`. */
async function renew(status: number, fields: object, sub = 'alice'): Promise<SignIn> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const discovery = { issuer, token_endpoint: `${issuer}/token`, id_token_signing_alg_values_supported: ['ES256'] };
  const tokens = { access_token: 'access', token_type: 'Bearer', id_token: tokenSigner(issuer).token({ sub, exp }) };
  server.on('request', ({ url }, response) => {
    response.writeHead(url === '/token' ? status : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(url === '/token' ? { ...tokens, ...fields } : discovery));
  });
  const settings = {
    tokens: tokenSettings(issuer, `${issuer}/keys`),
    consoleUrl: `${issuer}/console/`,
    clientId: 'ottla',
    clientSecret: '',
    scopes: ['openid'],
    asksForRefreshToken: true,
  };
  const { clock, timers } = new VirtualTime();
  const provider = await openIdProvider(settings, { clock, timers, logger: silentLogger });
  return provider.renew({ authorization: 'Bearer old', subject: 'alice', expiresAtMs: 0, refreshToken: 'old' });
}

test.each([
  ['new', { refresh_token: 'new' }],
  ['old', {}],
])(
  'a renewal has the new ID token, and the %s refresh token if the provider sends %j',
  async (refreshToken, fields) => {
    expect(await renew(200, fields)).toEqual({
      authorization: expect.stringMatching(/^Bearer ey/),
      subject: 'alice',
      expiresAtMs: exp * 1000,
      refreshToken,
    });
  },
);

test.each([
  ['a revoked refresh token', 401, () => renew(400, { error: 'invalid_grant' })],
  ['a revoked refresh token that is reported as unauthorized', 401, () => renew(401, { error: 'invalid_grant' })],
  ['the token of another user', 401, () => renew(200, {}, 'bob')],
  ['a missing ID token', 401, () => renew(200, { id_token: undefined })],
  ['a wrong client secret', 503, () => renew(401, { error: 'invalid_client' })],
  ['a rate limit', 503, () => renew(429, { error: 'slow_down' })],
  ['an outage', 503, () => renew(500, {})],
])('%s fails with the status %i', async (_, status, attempt) => {
  await expect(attempt()).rejects.toMatchObject({ status });
});
