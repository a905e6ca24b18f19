import { expect, test } from 'vitest';
import { Postponed } from '../../src/sink/postponed.ts';

test('a postponed topic is read again from its least dropped offsets, and warns until it is written', () => {
  const warnings = new Set<string>();
  const postponed = new Postponed((message) => {
    warnings.add(message);
    return () => void warnings.delete(message);
  });
  const at = (topic: string, partition: number, offset: number) => ({ topic, partition, offset });

  postponed.add('a', 'It is locked.');
  postponed.add('a', 'A consequence.');
  const dropped = [at('a', 0, 9), at('b', 0, 1), at('a', 0, 4), at('a', 1, 7)].map((one) => postponed.drops(one));

  expect(dropped).toEqual([true, false, true, true]);
  expect(postponed.take()).toEqual([at('a', 0, 4), at('a', 1, 7)]);
  expect(postponed.drops(at('a', 0, 4))).toBe(false);
  expect([...warnings]).toEqual(['The records of a wait, and are tried again. It is locked.']);
  postponed.resolve([at('a', 0, 5)]);
  expect(warnings.size).toBe(0);
});
