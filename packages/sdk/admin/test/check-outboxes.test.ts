import { expect, test } from 'vitest';
import { checkOutboxes } from '../src/doctor/check-outboxes.ts';

async function found(values: Readonly<Record<string, object | string>>): Promise<string[]> {
  const findings = await checkOutboxes({
    async *list(prefix) {
      for (const [name, value] of Object.entries(await Promise.resolve(values))) {
        const bytes = Buffer.from(typeof value === 'string' ? value : JSON.stringify(value));
        yield { path: prefix + name, value: bytes, createRevision: 1, modRevision: 1, version: 1, sessionId: 0 };
      }
    },
  });
  return findings.map(({ level, found }) => `${level}: ${found}`);
}

const shop = { name: 'shop.ottla', schema: 'ottla' };

test('a relay is behind only after the time that a takeover may need', async () => {
  const after = (oldestSeconds: number) => found({ 'a/report': { ...shop, waiting: 2, oldestSeconds }, 'a/relay': '' });

  expect(await after(12)).toEqual(['ok: shop.ottla has a relay, and no row is stuck']);
  expect(await after(30)).toEqual(['warning: the relay of shop.ottla is behind; the oldest of 2 rows has waited 30 s']);
});

test('the relay of one outbox does not count for another, and foreign keys are ignored', async () => {
  expect(await found({ 'a/report': shop, 'b/relay': '', 'c/report': 'null', 'd/report': '{' })).toEqual([
    'warning: shop.ottla has no relay',
  ]);
});
