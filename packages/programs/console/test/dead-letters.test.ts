import { expect, it } from 'vitest';
import { isHollow } from '../src/records/dead-letters.ts';

const header = (key: string, value: string) => ({ key, value });
const origin = header('ottla.streams.topic', 'orders');

it('tells a letter without the bytes of its record from the letter of a tombstone', () => {
  expect(isHollow({ value: null, headers: [origin, header('ottla.streams.omitted', 'true')] })).toBe(true);
  expect(isHollow({ value: null, headers: [origin] })).toBe(false);
});
