import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { EventBuffer, sharedEvent } from '../src/live/event-buffer.ts';
import { KeyPosition } from '../src/live/key-position.ts';

const steps = [
  'write',
  'writeOther',
  'feed',
  'feedWithoutRoom',
  'readPage',
  'applyPage',
  'keepAlive',
  'reconnect',
] as const;
const positionAt = (offset: number | undefined) =>
  new KeyPosition({ lifeId: 't', partition: 0, offset, isPinned: false, skipsDeleted: false });

it('a reader gets each record once and in order, however pages, the feed and reconnects interleave', async () => {
  const property = fc.property(fc.array(fc.constantFrom(...steps), { maxLength: 80, size: 'max' }), (drawn) => {
    const written: number[] = [];
    const received: number[] = [];
    let endOffset = 0;
    let fed = 0;
    let reader = positionAt(undefined);
    let page: Parameters<KeyPosition['acceptPage']>[0] | undefined;
    const feed = (hasRoom: boolean): void => {
      if (written.includes(fed) && reader.acceptFromFeed(0, fed, hasRoom)) received.push(fed);
      fed = Math.min(fed + 1, endOffset);
    };
    const actions: Record<(typeof steps)[number], () => unknown> = {
      write: () => written.push(endOffset++),
      writeOther: () => endOffset++,
      feed: () => feed(true),
      feedWithoutRoom: () => feed(false),
      readPage: () => {
        const found = written.filter((offset) => offset >= (reader.offset ?? 0)).slice(0, 2);
        const records = found.map((position) => ({ position, partition: 0, timestamp: 0, value: null, headers: [] }));
        if (!reader.isLive) page ??= { records, isFull: found.length === 2, endOffset, logStartOffset: 0 };
      },
      applyPage: () => {
        if (page === undefined) return;
        received.push(...page.records.map(({ position }) => position));
        reader.acceptPage(page);
        page = undefined;
      },
      keepAlive: () => reader.advanceWithFeed([fed]),
      reconnect: () => {
        reader = positionAt(reader.offset);
        page = undefined;
      },
    };

    for (const step of [...drawn, ...drawn.flatMap(() => ['readPage', 'applyPage', 'feed'] as const)]) actions[step]();

    expect(received).toEqual(written);
  });
  await fc.assert(property, { numRuns: 1_000 });
});

it('an event counts once for all its readers, and until the last one has taken or dropped it', () => {
  const unsent = { bytes: 0 };
  const taking = new EventBuffer(unsent);
  const dropping = new EventBuffer(unsent);
  const texts = ['a', 'é'.repeat(10_000), 'b'];
  for (const event of texts.map(sharedEvent)) for (const buffer of [taking, dropping]) buffer.add(event);
  expect(unsent.bytes).toBeLessThan(21_000);

  expect(Buffer.concat([taking.take(), taking.take(), taking.take()]).toString()).toBe(texts.join(''));
  expect(unsent.bytes).toBeGreaterThan(20_000);
  dropping.clear();
  expect(unsent.bytes).toBe(0);
});
