import { isFormerKey, type Schema } from '@ottla/connect';
import { expect, test } from 'vitest';
import { inPresentUnits, presentKeyOf } from '../../src/source/former-keys.ts';
import { named, textType } from '../../src/values/column-types.ts';

const keyOf = (name: string, schema: Schema): Schema => ({ type: 'struct', fields: [{ name, schema }] });
const event = { key: { id: 1 }, value: { op: 'c', source: {}, after: { id: 1, code: 'a', note: null } } };

test.each([
  [{ id: 'a' }, false],
  [{ id: 1 }, true],
  [{ code: 'a' }, true],
  [{ id: 'a', part: 1 }, true],
  ['Struct{id=a}', false],
  [null, false],
])('beside a key with the text id, %j has a former form: %s', (key, isFormer) => {
  expect(isFormerKey(key, keyOf('id', { type: 'string' }))).toBe(isFormer);
});

test.each([
  ['code', { code: 'a' }],
  ['id', { id: '1' }],
  ['note', undefined],
  ['added', undefined],
])('with the text %s as the new key, an old record has the key %j', (name, key) => {
  const columns = [{ name, type: textType() }];

  expect(presentKeyOf(event, columns)).toEqual(key);
  expect(presentKeyOf({ key: event.key, value: event.value.after }, columns)).toEqual(key);
});

test('only a key from before a timestamp was widened changes its unit', () => {
  const columns = [{ name: 'at', type: textType(named('int64', 'time.MicroTimestamp')) }];

  expect(inPresentUnits({ at: 5 }, keyOf('at', named('int64', 'time.Timestamp')), columns)).toEqual({ at: 5_000n });
  expect(inPresentUnits({ at: 5 }, keyOf('at', named('int64', 'time.MicroTimestamp')), columns)).toEqual({ at: 5 });
});
