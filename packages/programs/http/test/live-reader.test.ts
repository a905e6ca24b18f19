import { expect, it } from 'vitest';
import { sharedEvent } from '../src/live/event-buffer.ts';
import { liveQuietMsMax, liveStallMsMax } from '../src/live/limits.ts';
import { LiveReader } from '../src/live/live-reader.ts';

/** A live reader at offset 0, whose feed is at 7. */
async function started(expiresAtMs = Infinity) {
  const time = { nowMs: 0 };
  const removals: unknown[] = [];
  const unsent = { bytes: 0 };
  const clock = { wallMs: () => time.nowMs, monotonicMs: () => time.nowMs };
  const offsets = [7];
  const reader = new LiveReader(
    { clock, unsent, offsets, catchUp: async () => undefined, remove: (_, cutOff) => void removals.push(cutOff) },
    { key: 'k', tokenId: undefined, expiresAtMs },
    { lifeId: 't', partition: 0, offset: 0, isPinned: false, skipsDeleted: false },
  );
  reader.position.acceptPage({ records: [], isFull: false, endOffset: 0, logStartOffset: 0 });
  reader.announceIfLive();
  await reader.read();
  return { reader, time, removals, unsent };
}

it('sends what arrived before the expiry of the token, then the failure, and nothing later', async () => {
  const { reader, time } = await started(1_000);

  reader.offer(0, 7, sharedEvent('early\n'));
  time.nowMs = 1_000;
  reader.offer(0, 8, sharedEvent('late\n'));

  const { bytes, isLast } = await reader.read();
  expect(Buffer.from(bytes).toString()).toMatch(/^early\nevent: failure\nid: t\.0:8\ndata: .*TOKEN_EXPIRED.*\n\n$/);
  expect(isLast).toBe(true);
});

it('moves the cursor of a quiet key with a keep-alive', async () => {
  const { reader } = await started();
  const next = reader.read();

  reader.check(liveQuietMsMax);

  expect(Buffer.from((await next).bytes).toString()).toBe('id: t.0:7\n\n');
});

it('sends no keep-alive after a disconnect', async () => {
  const { reader, unsent, removals } = await started();
  const next = reader.read();

  reader.end();
  reader.check(liveQuietMsMax);

  await expect(next).rejects.toThrow('ended');
  expect([unsent.bytes, removals]).toEqual([0, [undefined]]);
});

it('cuts off a client that takes nothing for too long, and frees its events', async () => {
  const { reader, unsent, removals } = await started();
  reader.offer(0, 7, sharedEvent('event'));

  reader.check(liveStallMsMax - 1);
  expect(removals).toEqual([]);
  reader.check(liveStallMsMax);

  expect([unsent.bytes, removals]).toEqual([0, ['slow']]);
});
