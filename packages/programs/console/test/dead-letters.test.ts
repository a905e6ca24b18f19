import { expect, it } from 'vitest';
import { checkConverted, isHollow, seenOriginOf } from '../src/records/dead-letters.ts';

const header = (key: string, value: string) => ({ key, value });
const origin = header('ottla.streams.topic', 'orders');

it('tells a letter without the bytes of its record from the letter of a tombstone', () => {
  expect(isHollow({ value: null, headers: [origin, header('ottla.streams.omitted', 'true')] })).toBe(true);
  expect(isHollow({ value: null, headers: [header('__dlq.errors.omitted', 'too-large')] })).toBe(true);
  expect(isHollow({ value: null, headers: [origin] })).toBe(false);
});

it('returns a letter only to a topic that the user has seen', () => {
  const letter = { offset: 7, value: 'x', headers: [origin, header('__connect.errors.topic', 'payments')] };

  expect(seenOriginOf(letter, ['orders', 'payments'])).toBe('payments');
  expect(() => seenOriginOf(letter, ['orders'])).toThrow('offset 7 names a further topic, payments');
  expect(() => seenOriginOf({ ...letter, headers: [] }, ['orders'])).toThrow('names no topic');
});

it('keeps the letter of a Connect source from the topic whose converter it has not passed', () => {
  const ofSource = [header('__connect.errors.topic', 'orders'), header('__connect.errors.stage', 'VALUE_CONVERTER')];
  const ofSink = [...ofSource, header('__connect.errors.offset', '3')];
  const check = (headers: typeof ofSink, topic: string) => checkConverted({ offset: 7, value: 'x', headers }, topic);

  expect(() => check(ofSource, 'orders')).toThrow('dead letter of a Connect source');
  expect(() => check([...ofSink, ...ofSource], 'orders')).toThrow('dead letter of a Connect source');
  expect([check(ofSource, 'archive'), check(ofSink, 'orders'), check([...ofSource, origin], 'orders')]).toEqual([
    'archive',
    'orders',
    'orders',
  ]);
});
