/** Lists of the newest records, their times, the limits on kept records, and changes by state. */
import { expect, it, vi } from 'vitest';
import { type ListableState, listedStates } from '../src/index.ts';
import { ListKind, listKindOf } from '../src/lists/stored-list.ts';
import { RecordTable } from '../src/record-table.ts';
import { Rig } from './rig.ts';

const timed = { hasDeadLetters: true, readsOptions: true, keepsFailures: true, storesDurations: true, resultsMs: 1e6 };

function newest(rig: Rig, states: readonly ListableState[], countMax: number): number[] {
  const { jobs } = rig.queue.jobs.list(states, { fromOffset: Number.MAX_SAFE_INTEGER, direction: -1, countMax });
  return jobs.map(({ offset }) => offset);
}

function kill(rig: Rig, offsets: readonly number[]): void {
  rig.report(1, 'reject', offsets);
  rig.queue.deadLettersWritten(offsets, rig.now);
  rig.queue.advance(rig.now);
}

/** The number of records whose state the work has read. */
function recordsVisitedBy(work: () => unknown): number {
  using state = vi.spyOn(RecordTable.prototype, 'state');
  using scan = vi.spyOn(RecordTable.prototype, 'first');
  work();
  // A scan passes over records without a call for each.
  expect(scan).not.toHaveBeenCalled();
  return state.mock.calls.length;
}

it('the first page visits as many records among a million as among 100', () => {
  // Both logs end at the same position in a page, because a search starts at the end of a page.
  const [few = [], many = []] = [100, 1_000_036].map((count) => {
    const rig = new Rig(timed);
    rig.readOffsets = 10_000;
    rig.append(count);
    kill(rig, rig.take(1, 20));
    rig.report(1, 'accept', rig.take(1, 20));
    rig.take(1, 20);
    const lists: ListableState[][] = [['dead'], ['completed'], ['active'], ['delayed'], [...listedStates, 'completed']];
    expect(lists.map((states) => newest(rig, states, 20)[0])).toEqual([19, 39, 59, undefined, count - 1]);
    return lists.map((states) => recordsVisitedBy(() => newest(rig, states, 20)));
  });

  expect(many).toEqual(few);
  expect(few[0]).toBeGreaterThan(20);
});

it('the newest of 100,000 dead records is found at once, also by the next leader', () => {
  const rig = new Rig({ hasDeadLetters: true });
  rig.readOffsets = 10_000;
  rig.append(100_000);
  for (let taken = rig.take(1, 1_000); taken.length > 0; taken = rig.take(1, 1_000)) kill(rig, taken);
  rig.store();
  rig.failOver();

  expect(newest(rig, ['dead'], 2)).toEqual([99_999, 99_998]);
  expect(recordsVisitedBy(() => newest(rig, ['dead'], 2))).toBeLessThan(256);
});

it('each attempt has its start and its end, which a renewal does not move and the next leader knows', () => {
  const rig = new Rig({ ...timed, deliveriesMax: 2 });
  rig.skewMs = 1_000;
  rig.append(2);
  const run = (startMs: number, endMs: number, verdicts: readonly ('retry' | 'accept')[]): void => {
    rig.nowMs = startMs;
    const offsets = rig.take(1);
    rig.nowMs += 1;
    rig.report(1, 'renew', offsets);
    expect(rig.queue.jobs.status(0)).toMatchObject({ state: 'active', startedMs: 1_000 + startMs });
    rig.nowMs = endMs;
    for (const [offset, verdict] of verdicts.entries()) rig.report(1, verdict, [offset]);
  };
  run(10, 30, ['retry', 'retry']);
  run(100, 150, ['accept', 'retry']);
  rig.queue.deadLettersWritten([1], rig.now);
  rig.store();
  rig.failOver();

  const first = { atMs: 1_030, ranMs: 20 };
  expect([0, 1].map((offset) => rig.queue.jobs.status(offset))).toMatchObject([
    { state: 'completed', startedMs: 1_100, finishedMs: 1_150, failures: { attempts: [first] } },
    { state: 'dead', startedMs: 1_100, finishedMs: 1_150, failures: { attempts: [first, { atMs: 1_150, ranMs: 50 }] } },
  ]);
});

it('below their feature level, events and failures are stored without durations', () => {
  const rig = new Rig({ ...timed, storesDurations: false });
  rig.append(1);
  rig.report(1, 'retry', rig.take(1));
  rig.report(1, 'accept', rig.take(1));
  rig.store();
  rig.failOver();

  const stored = (kind: number): string =>
    Buffer.from([...rig.pages].find(([index]) => listKindOf(index) === kind)?.[1] ?? []).toString();
  expect(stored(ListKind.events)).toBe('[[0,"completed",0,"",2,0,"","",-1]]');
  expect(stored(ListKind.failures)).toContain('has failed\\"]]');
  expect(rig.queue.jobs.status(0)).toMatchObject({ state: 'completed', startedMs: undefined });
});

it('a count keeps the records that completed last, and the others reach their listeners before they go', () => {
  const rig = new Rig({ resultsMs: 1e6, completedMax: 2 });
  rig.append(4);
  rig.take(1);
  rig.report(1, 'accept', [1, 2, 3, 0]);
  rig.store();
  rig.failOver();
  const after = (ms: number): unknown[] => {
    rig.nowMs += ms;
    rig.queue.advance(rig.now);
    return [rig.list('completed'), rig.queue.jobs.completed, rig.queue.jobs.events(0, Infinity).events.length];
  };

  expect(after(0)).toEqual([[0, 3], 2, 4]);
  expect(after(60_000)).toEqual([[0, 3], 2, 2]);
});

it('a count keeps the newest dead records, also after their time was lowered, and returns the memory of the others', () => {
  const rig = new Rig({ hasDeadLetters: true });
  rig.append(10);
  kill(rig, rig.take(1));
  rig.queue.configure({ ...rig.queue.rules, deadMs: 1_000, deadMax: 3 });
  rig.append(30_000);

  for (let taken = rig.take(1, 500); taken.length > 0; taken = rig.take(1, 500)) kill(rig, taken);

  expect(rig.list('dead')).toEqual([30_007, 30_008, 30_009]);
  expect(rig.queue.keptOffset).toBe(30_007);
  expect(rig.memory.deadBytes).toBeLessThan(150_000);
});

it('removing the ready records spares those that were blocked behind them, also over several steps', () => {
  const rig = new Rig({ ordersByKey: true, readsOptions: true });
  for (let index = 0; index < 30_000; index += 1) rig.append(1, { key: index % 15_000 });
  rig.read();

  const counts: number[] = [];
  for (let step = { count: 0, endOffset: 30_000 }; step.endOffset > 0; counts.push(step.count))
    step = rig.queue.jobs.changeAll('remove', ['ready'], step.endOffset);

  expect(counts).toEqual([10_000, 5_000]);
  expect([rig.list('ready')[0], rig.queue.counts.ready]).toEqual([15_000, 15_000]);
});

it('removed outcomes stay removed at the next leader', () => {
  const rig = new Rig(timed);
  rig.append(3);
  rig.report(1, 'accept', rig.take(1));

  rig.queue.jobs.changeAll('remove', ['completed'], 2);
  rig.store();
  rig.failOver();

  expect([rig.list('completed'), rig.queue.jobs.status(0).state]).toEqual([[2], 'finished']);
});
