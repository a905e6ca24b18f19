/** Ids that stay taken for a period, and debounced records. */
import { expect, it } from 'vitest';
import { takenIdsMin } from '../src/limits.ts';
import { Rig, randomOf } from './rig.ts';

const add = (rig: Rig, customId: string, periodMs = 1_000, addedMs = rig.nowMs): void =>
  rig.append(1, { options: { customId, periodMs, addedMs } });

function runAll(rig: Rig): number[] {
  const offsets = rig.take(1);
  rig.report(1, 'accept', offsets);
  return offsets;
}

it('a record from within the period is a duplicate, although the next leader reads it after the period', () => {
  const rig = new Rig({ readsOptions: true });
  add(rig, 'a');
  runAll(rig);
  rig.store();
  add(rig, 'a', 1_000, 999);
  add(rig, 'a', 1_000, 1_000);

  rig.nowMs = 5_000;
  rig.failOver();
  rig.queue.advance(rig.now);

  expect(runAll(rig)).toEqual([2]);
});

it('the period holds for a producer whose clock is behind, and then leaves nothing stored', () => {
  const rig = new Rig({ readsOptions: true });
  rig.skewMs = 3_600_000;
  add(rig, 'a');
  runAll(rig);
  rig.nowMs = 999;
  runAll(rig);

  add(rig, 'a');
  expect(runAll(rig)).toEqual([]);
  rig.nowMs = 1_000;
  runAll(rig);
  rig.store();

  expect([rig.pages.size, rig.memory.takenIdBytes, rig.queue.isBusy]).toEqual([0, 0, false]);
});

it('a record that an unclean election has removed takes no id', () => {
  const rig = new Rig({ readsOptions: true });
  add(rig, 'a');
  runAll(rig);
  rig.store();

  rig.log[0] = {};
  rig.storedOffset = 0;
  rig.failOver();
  add(rig, 'a');

  expect(runAll(rig)).toEqual([0, 1]);
});

it.each<[string, (rig: Rig) => unknown, number[]]>([
  ['a cancellation frees', (rig) => rig.queue.jobs.cancel(0), [1]],
  ['a drain frees', (rig) => rig.queue.jobs.drain(0, 1, true), [1]],
  ['a loss frees', (rig) => rig.queue.dropBelow(1), [1]],
  ['a cancellation of a held record frees', (rig) => rig.queue.jobs.cancelHeld(rig.take(1)[0]!), [1]],
  ['a failure keeps', (rig) => rig.report(1, 'reject', rig.take(1)), []],
])('%s the id', (_, end, delivered) => {
  const rig = new Rig({ readsOptions: true });
  add(rig, 'a');
  rig.read();

  end(rig);
  add(rig, 'a');
  rig.read();
  rig.report(1, 'accept', [0]);

  expect(runAll(rig)).toEqual(delivered);
});

it('without memory, the ids that expire next are freed and counted', () => {
  const rig = new Rig({ readsOptions: true });
  rig.memory.bytesMax = 1_000;
  for (let index = 0; index < takenIdsMin; index += 1) add(rig, `long ${index}`, 9_000);
  add(rig, 'short');
  runAll(rig);
  expect([rig.queue.totals.evicted, rig.queue.takenIdsRatio]).toEqual([1, 1]);

  add(rig, 'long 0');
  add(rig, 'short');

  expect(runAll(rig)).toEqual([takenIdsMin + 2]);
});

it('with keys, failovers and torn writes, exactly the first record of each period and the last of each burst run', () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const draw = randomOf(seed);
    const rig = new Rig({ readsOptions: true, ordersByKey: true });
    rig.readOffsets = 1 + draw(5);
    const expected = new Set<number>();
    const last = new Map<number, { offset: number; untilMs: number }>();
    const ran: number[] = [];
    for (let step = 0; step < 60; step += 1) {
      for (let count = draw(4); count > 0; count -= 1) {
        const key = draw(4);
        const debounces = key < 2;
        const offset = rig.log.length;
        const untilMs = rig.nowMs + 100;
        const options = { customId: `id ${key}`, addedMs: rig.nowMs, debounces, periodMs: debounces ? undefined : 100 };
        rig.log.push({ key, dueMs: debounces ? untilMs : undefined, options });
        const before = last.get(key);
        if (before !== undefined && rig.nowMs < before.untilMs) {
          if (!debounces) continue;
          expected.delete(before.offset);
        }
        expected.add(offset);
        last.set(key, { offset, untilMs });
      }
      for (let failovers = draw(3); failovers > 0; failovers -= 1) {
        rig.read(draw(4));
        if (draw(2) === 0) rig.store();
        else rig.storePages(rig.queue.takeWrite().pages.slice(0, draw(3)));
        rig.failOver();
      }
      rig.nowMs += step === 59 ? 100 : draw(80);
      ran.push(...runAll(rig));
      rig.store();
    }

    expect(
      ran.sort((one, other) => one - other),
      `seed ${seed}`,
    ).toEqual([...expected]);
  }
});
