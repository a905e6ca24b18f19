import { type ResolvedSettings, resolveSettings } from '@ottla/base';
import { expect, test } from 'vitest';
import { loginSettingDeclarations, loginSettingProblems, loginSettings } from '../src/login-settings.ts';

const resolved = (name: string, text: string): ResolvedSettings =>
  resolveSettings(loginSettingDeclarations, [{ name: 'test', texts: new Map([[name, text]]) }]);

test('the passwords of sasl.users may contain separators and escaped quotes', () => {
  const settings = resolved('sasl.users', String.raw`alice="a b,c;d", bob="say \"hi\""`);

  expect(loginSettingProblems(settings)).toEqual([]);
  expect(Object.fromEntries(loginSettings(settings).users)).toEqual({ alice: 'a b,c;d', bob: 'say "hi"' });
});

test.each(['alice=hunter2', 'alice=""', 'alice="hunter2" bob', 'alice="hunter2'])(
  'sasl.users=%s is refused, and the message has no password',
  (text) => {
    const problems = loginSettingProblems(resolved('sasl.users', text));

    expect(problems).toEqual([expect.stringContaining('sasl.users must look like')]);
    expect(problems.join()).not.toContain('hunter2');
  },
);

const entry = {
  'jwks.endpoint.url': 'http://127.0.0.1/keys',
  'expected.issuer': 'a',
  'expected.audience': ['x', 'y'],
  'user.prefix': 'a:',
};

test('a list of issuers is enough to enable tokens', () => {
  const settings = resolved('sasl.oauthbearer.issuers', JSON.stringify([entry]));

  expect(loginSettingProblems(settings)).toEqual([]);
  expect(loginSettings(settings).issuers).toMatchObject([{ audiences: ['x', 'y'], userClaim: 'sub' }]);
});

test.each<[string, unknown]>([
  ['must be a list', entry],
  ['must be a list', [{ ...entry, expected: { issuer: 'a' } }]],
  ['groups.claim.names', [{ ...entry, 'groups.claim.name': 'groups' }]],
  ['user.prefix must end with a colon', [{ ...entry, 'user.prefix': undefined }]],
  ['needs expected.audience', [{ ...entry, 'expected.audience': undefined }]],
  ['must begin with https', [{ ...entry, 'jwks.endpoint.url': undefined }]],
  ['jwks.token.file needs an https', [{ ...entry, 'jwks.token.file': 'token' }]],
  ['its own user.prefix', [entry, { ...entry, 'user.prefix': 'a:b:' }]],
])('a wrong list of issuers is refused with "%s"', (problem, list) => {
  expect(loginSettingProblems(resolved('sasl.oauthbearer.issuers', JSON.stringify(list)))).toEqual([
    expect.stringContaining(problem),
  ]);
});

test('OAUTHBEARER is refused without keys for its tokens', () => {
  expect(loginSettingProblems(resolved('sasl.enabled.mechanisms', 'PLAIN,OAUTHBEARER'))).toEqual([
    expect.stringContaining('has OAUTHBEARER, which needs'),
  ]);
});
