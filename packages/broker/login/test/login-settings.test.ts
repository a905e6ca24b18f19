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

test('OAUTHBEARER is refused without keys for its tokens', () => {
  expect(loginSettingProblems(resolved('sasl.enabled.mechanisms', 'PLAIN,OAUTHBEARER'))).toEqual([
    expect.stringContaining('has OAUTHBEARER, which needs'),
  ]);
});
