import { afterEach, expect, it, vi } from 'vitest';
import { second } from '../src/text/format.ts';
import { chooseZone, withZone } from '../src/time-zone.ts';

afterEach(() => {
  vi.unstubAllEnvs();
});

it.each([
  ['Europe/Berlin', '2026-01-15T12:00:00Z', '2026-01-15 13:00:00'],
  ['Europe/Berlin', '2026-07-15T12:00:00Z', '2026-07-15 14:00:00'],
  ['America/St_Johns', '2026-01-15T02:00:00Z', '2026-01-14 22:30:00'],
])('in %s, %s is shown as %s, and that text can be typed', (name, instant, shown) => {
  vi.stubEnv('TZ', name);
  chooseZone('local');

  expect(second(Date.parse(instant))).toBe(shown);
  expect(Date.parse(withZone(shown))).toBe(Date.parse(instant));
  for (const text of ['2h', instant, '1700000000000', '2026-13-45']) expect(withZone(text)).toBe(text);

  chooseZone('UTC');
  expect(second(Date.parse(instant))).toBe(instant.slice(0, 19).replace('T', ' '));
  expect(withZone(shown)).toBe(shown);
});
