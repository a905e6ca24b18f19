import { expect, test } from 'vitest';
import { connectionsAllowed } from '../src/connection-limits.ts';

test('the connections of a port leave some open files for logs, and may use most of them if the limit is high', () => {
  const unlimited = Number.MAX_SAFE_INTEGER;
  expect(connectionsAllowed(unlimited, 1_024)).toBe(256);
  expect(connectionsAllowed(unlimited, 20_000)).toBe(12_000);
  expect(connectionsAllowed(100, 20_000)).toBe(100);
  expect(connectionsAllowed(500)).toBe(500);
});
