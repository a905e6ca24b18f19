/** A copy at the end of the log replaces a delayed record. Whatever happens meanwhile, the job runs once, unless it is cancelled. */
import { describe, expect, it } from 'vitest';
import { pageOffsets } from '../src/limits.ts';
import { Rig } from './rig.ts';

const dueMs = 1_000;
/** The original is at offset 0, in another page. */
const copy = pageOffsets;

function runWhenDue(rig: Rig): number[] {
  rig.read();
  rig.nowMs = 2 * dueMs;
  const all: number[] = [];
  for (let offsets = rig.take(1); offsets.length > 0; offsets = rig.take(1)) {
    all.push(...offsets);
    rig.say(1, 'accept', offsets);
  }
  return all;
}

describe.each([{}, { key: 7 }, { customId: 'a' }])('a job with %o', (job: { key?: number; customId?: string }) => {
  const { key, customId } = job;
  const addCopy = (rig: Rig): void => rig.append(1, { key, dueMs, options: { customId, copyOf: 0 } });

  function withOriginal(logStartOffset = 0): Rig {
    const rig = new Rig({ readsOptions: true, ordersByKey: true });
    rig.append(1, { key, dueMs, options: { customId } });
    rig.log.length = copy;
    rig.queue.dropBelow(logStartOffset);
    rig.read();
    rig.store();
    return rig;
  }

  it('runs once if two callers copy it', () => {
    const rig = withOriginal();

    addCopy(rig);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });

  it.each<[string, (rig: Rig) => unknown]>([
    ['nothing', () => undefined],
    ['a failover', (rig) => rig.failOver()],
    ['retention', (rig) => rig.queue.dropBelow(copy)],
  ])('stays cancelled, with %s before its copy', (_, happen) => {
    const rig = withOriginal();
    rig.queue.jobs.cancel(0);
    rig.store();

    happen(rig);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([]);
  });

  it.each([undefined, 'release', 'accept'] as const)('is not moved after a promotion, and then %s', (verdict) => {
    const rig = withOriginal();
    rig.queue.jobs.promote(0);
    if (verdict !== undefined) rig.say(1, verdict, rig.take(1));

    addCopy(rig);

    expect(runWhenDue(rig)).toEqual(verdict === 'accept' ? [] : [0]);
  });

  it.each([0, 1, 2, 3])('runs once if the leader dies after %i pages of its move, and leaves no state', (count) => {
    const rig = withOriginal();
    addCopy(rig);
    rig.read();

    rig.storePages(rig.queue.takeWrite().pages.slice(0, count));
    rig.failOver();
    rig.store();
    rig.store();
    rig.failOver();

    expect(runWhenDue(rig)).toEqual([copy]);
    rig.store();
    rig.store();
    expect(rig.pages.size).toBe(0);
  });

  it.each([0, copy])('runs as its copy if the log, which began at %i for the group, loses the original', (start) => {
    const rig = withOriginal(start);

    rig.queue.dropBelow(copy);
    addCopy(rig);

    expect(runWhenDue(rig)).toEqual([copy]);
  });
});

it.each([false, true])('a job that is added during a move overtakes none of its key (cancelled: %s)', (isCancelled) => {
  const rig = new Rig({ readsOptions: true, ordersByKey: true });
  rig.append(1, { key: 7, dueMs });
  rig.append(1, { key: 7 });
  rig.read();
  if (isCancelled) rig.queue.jobs.cancel(1);

  rig.append(1, { key: 7, dueMs, options: { copyOf: 0 } });

  expect(runWhenDue(rig)).toEqual(isCancelled ? [2] : [0, 1]);
});
