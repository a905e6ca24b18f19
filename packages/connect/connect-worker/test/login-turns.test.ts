import { expect, test } from 'vitest';
import { restLoginsPerUserMax, restLoginUsersPerAddressMax } from '../src/limits.ts';
import { LoginTurns } from '../src/rest/login-turns.ts';

test('an address that guesses gets one check for each user at a time, and takes no turn of another', async () => {
  const turns = new LoginTurns();
  const begun: string[] = [];
  let finish = (): void => undefined;
  const slow = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const check = (user: string): Promise<void> =>
    turns.inTurn('a', user, () => {
      begun.push(user);
      return slow;
    });

  const checks = Array.from({ length: restLoginsPerUserMax }, () => check('admin'));
  expect(() => turns.admit('a', 'admin')).toThrow('too many logins');
  turns.admit('a', 'other');
  checks.push(...Array.from({ length: restLoginUsersPerAddressMax - 1 }, (_, index) => check(`guest-${index}`)));
  expect(() => turns.admit('a', 'other')).toThrow('too many logins');
  turns.admit('b', 'admin');

  expect(await turns.inTurn('b', 'admin', () => Promise.resolve('checked'))).toBe('checked');
  expect(begun.filter((user) => user === 'admin')).toHaveLength(1);
  finish();
  await Promise.all(checks);
  turns.admit('a', 'admin');
});
