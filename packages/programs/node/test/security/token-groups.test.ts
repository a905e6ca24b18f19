import { expect, test } from 'vitest';
import { groupsOf } from '../../src/login/token-groups.ts';

const groupClaims = ['groups', 'realm_access.roles', 'kubernetes.io.namespace', 'https://example.com/teams'];
const settings = { groupClaims, userPrefix: 'sso:' };

test.each([
  [{}, []],
  [{ groups: 'a, b' }, ['sso:a, b']],
  [{ groups: ['/a', 'b'], realm_access: { roles: ['b', 'c'] } }, ['sso:/a', 'sso:b', 'sso:c']],
  [{ 'kubernetes.io': { namespace: 'shop' }, 'https://example.com/teams': ['a'] }, ['sso:shop', 'sso:a']],
])('the groups of %j are %j', (claims, groups) => {
  expect(groupsOf(claims, settings)).toEqual({ groups });
});

test('the roles of another client are not taken for a misspelling', () => {
  const claims = { resource_access: { account: { roles: ['view-profile'] } } };

  expect(groupsOf(claims, { ...settings, groupClaims: ['resource_access.ottla.roles'] })).toEqual({ groups: [] });
});

test.each([
  ['"group", but not "groups"', { group: 'a' }],
  ['"realm_access.Roles", but not "realm_access.roles"', { realm_access: { Roles: ['a'] } }],
  ['neither a text', { groups: ['a', { name: 'b' }] }],
  ['neither a text', { groups: 7 }],
  ['a link', { _claim_names: { groups: 'src1' } }],
  ['a link', { hasgroups: true }],
  ['bytes of groups', { groups: Array.from({ length: 2_000 }, (_, index) => `g${index}`) }],
])('a token whose groups cannot all be read has the fault "%s"', (fault, claims) => {
  expect(groupsOf(claims, settings)).toEqual({ fault: expect.stringContaining(fault) });
  expect(groupsOf(claims, { ...settings, groupClaims: [] })).toEqual({});
});
