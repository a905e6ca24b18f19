import { expect, test } from 'vitest';
import type { Probe } from '../../src/identity/facts.ts';
import { withNextStep } from '../../src/identity/reasons.ts';

const failed = (faultReason: Probe['faultReason']): Probe => ({ address: 'a:9094', fault: 'any words', faultReason });

test.each([
  ['refused', 'start that node'],
  ['unresolved', 'correct the name'],
  ['noRoute', 'check the address'],
  ['timedOut', 'check the address'],
  ['tlsRequired', 'both need'],
  ['tlsFailed', 'both need'],
] as const)('a fault with the reason %s is followed by one step', (reason, step) => {
  expect(withNextStep([failed(reason)]).split('; ')).toEqual(['any words', expect.stringContaining(step)]);
});

test('a step stands once for several nodes, and a fault with its own advice gets none', () => {
  expect(withNextStep([failed('refused'), failed('refused')]).match(/start that node/g)).toHaveLength(1);
  expect(withNextStep([failed(undefined)])).toBe('any words');
});
