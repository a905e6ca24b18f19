import { expect, test } from 'vitest';
import { withOfflineAccess } from '../../src/login/offline-access.ts';

const basic = ['openid', 'profile', 'email'];
const keycloak = { authorization_endpoint: 'https://login.test/realms/company/protocol/openid-connect/auth' };
const google = { authorization_endpoint: 'https://login.test/o/oauth2/v2/auth' };
const duende = { authorization_endpoint: 'https://login.test/connect/authorize' };
const withScope = { scope: 'openid offline_access' };

test.each([
  ['lists the scope', { scopes_supported: [...basic, 'offline_access'] }, withScope, withScope],
  ['is Keycloak', { ...keycloak, scopes_supported: [...basic, 'offline_access'] }, { scope: 'openid' }, withScope],
  ['is Duende', { ...duende, scopes_supported: [...basic, 'offline_access'] }, { scope: 'openid' }, withScope],
  ['lists no scopes', {}, { scope: 'openid' }, withScope],
  ['lists only openid', { scopes_supported: ['openid'] }, { scope: 'openid' }, withScope],
])('a provider that %s gets a configured offline_access', (_, metadata, byDefault, ifConfigured) => {
  const server = { issuer: 'https://login.test', ...metadata };

  expect(withOfflineAccess(['openid'], server)).toEqual(byDefault);
  expect(withOfflineAccess(['openid', 'offline_access'], server)).toEqual(ifConfigured);
});

test('a provider without the scope never gets it, and only Google is asked for its consent page', () => {
  const server = { issuer: 'https://login.test', scopes_supported: basic };
  const scopes = ['openid', 'offline_access'];
  const expected = { scope: 'openid', access_type: 'offline' };

  expect(withOfflineAccess(scopes, server)).toEqual(expected);
  expect(withOfflineAccess(scopes, { ...server, ...google })).toEqual({ ...expected, prompt: 'consent' });
});

test.each([
  ['Dex', '/auth', 'openid groups offline_access'],
  ['Okta', '/oauth2/default/v1/authorize', 'openid groups offline_access'],
  ['Authelia', '/api/oidc/authorization', 'openid groups offline_access'],
  ['Duende or OpenIddict', '/connect/authorize', 'openid groups'],
])('with a scope for groups, %s at %s gets "%s"', (_, path, scope) => {
  const issuer = 'https://login.test';
  const server = { issuer, authorization_endpoint: issuer + path, scopes_supported: [...basic, 'offline_access'] };

  expect(withOfflineAccess(['openid', 'groups'], server)).toEqual({ scope });
});
