import { expect, test } from 'vitest';
import { variableMistakes } from '../src/options/profile.ts';

test('a password is a mistake without a user, but not if its login is for other addresses', () => {
  const password = { OTTLA_SASL_PASSWORD: 'secret' };

  expect(variableMistakes(password, false)).toMatchObject([{ advice: 'set OTTLA_SASL_USERNAME too' }]);
  expect(variableMistakes({ ...password, OTTLA_SASL_USERNAME: 'ada' }, false)).toEqual([]);
});
