/** Inquiries and reservations: the rules for workers with an id. */
import { expect, test } from 'vitest';
import type { Acknowledgement, QueueRules, Verdict, WorkerProfile } from '../src/index.ts';
import { lapsedReservationsMax } from '../src/limits.ts';
import { offsetsOf, Rig } from './rig.ts';

const ada = { name: 'ada', hasGrace: false, id: 2 ** 48 };
const bob = { name: 'bob', hasGrace: false, id: 7 };

class WorkerRig extends Rig {
  constructor(records: number, rules: Partial<QueueRules> = {}) {
    super({ keepsLocks: true, storesWorkers: true, deliveriesMax: 1, ...rules });
    this.append(records);
  }

  give(holder: number, worker: WorkerProfile, count: number): number[] {
    this.read();
    return offsetsOf(this.queue.acquire(holder, count, this.now, worker));
  }

  /** About the first delivery of offset 0. */
  send(holder: number, worker: WorkerProfile, verdict: Verdict, more: Partial<Acknowledgement> = {}): boolean {
    return this.queue.acknowledge(
      holder,
      [{ startOffset: 0, endOffset: 1, deliveries: 1, verdict, ...more }],
      this.now,
      worker,
    );
  }
}

test('the next leader asks each worker about its own records', () => {
  const rig = new WorkerRig(5);
  rig.give(1, ada, 2);
  rig.give(2, bob, 2);
  rig.store();
  rig.failOver();

  const asked = [ada, bob].map(({ id }) => offsetsOf(rig.queue.unconfirmed(3, id, { own: 0, other: 1 })).join());

  expect(asked).toEqual(['0,1', '2,3']);
  expect(rig.send(3, bob, 'putBack', { lockedBeforeMs: 1 })).toBe(false);
  expect(rig.send(3, ada, 'putBack', { lockedBeforeMs: 1 })).toBe(true);
});

test('a second response to an inquiry does not undo the next delivery', () => {
  const rig = new WorkerRig(1);
  rig.give(1, ada, 1);
  rig.nowMs = 10;
  rig.send(2, ada, 'putBack', { lockedBeforeMs: 10 });

  expect(rig.give(2, ada, 1)).toEqual([0]);
  expect(rig.send(2, ada, 'putBack', { lockedBeforeMs: 10 })).toBe(false);
});

test('of a dead worker, only the last deliveries that it has begun count, also at the next leader', () => {
  const rig = new WorkerRig(3);
  rig.give(1, ada, 3);
  rig.store();
  rig.send(1, ada, 'begin');
  rig.send(1, ada, 'renew', { endOffset: 3 });
  rig.store();
  rig.failOver();

  rig.nowMs += 30_000;

  expect(rig.give(2, bob, 3)).toEqual([1, 2]);
  expect(rig.queue.totals.failed).toBe(1);
});

test.each(['begin', 'renew', 'accept'] as const)('a late %s does not take a record from its next worker', (verdict) => {
  const rig = new WorkerRig(1);
  rig.give(1, ada, 1);
  rig.nowMs += 30_000;

  expect(rig.give(2, bob, 1)).toEqual([0]);
  expect(rig.send(1, ada, verdict)).toBe(false);
});

test('a record dies if each worker crashes when it receives it', () => {
  const rig = new WorkerRig(1);
  let deliveries = 0;

  for (let holder = 1; holder < 100; holder += 1) {
    deliveries += rig.give(holder, { ...ada, id: holder }, 1).length;
    rig.nowMs += 30_000;
  }

  expect([deliveries, rig.queue.totals.failed]).toEqual([lapsedReservationsMax.perRecord + 1, 1]);
});

test('records that were fetched behind many crashing ones do not die with them', () => {
  const rig = new WorkerRig(100);

  for (let holder = 1; holder <= 30; holder += 1) {
    const worker = { ...ada, id: holder };
    const [startOffset = 0] = [...rig.give(holder, worker, 100), ...rig.give(holder, worker, 100)];
    rig.send(holder, worker, 'begin', { startOffset, endOffset: startOffset + 1 });
    rig.nowMs += 30_000;
  }

  expect(rig.give(31, bob, 1)).toEqual([30]);
  expect(rig.queue.totals.failed).toBe(30);
  rig.store();
  rig.failOver();
  expect(rig.give(32, ada, 1)).toEqual([31]);
});

test('below its feature level, the id of a worker changes no stored byte', () => {
  const [withId, without] = [ada, { ...ada, id: undefined }].map((worker) => {
    const rig = new WorkerRig(3, { storesWorkers: false });
    rig.give(1, worker, 2);
    rig.store();
    return rig.pages;
  });

  expect(withId).toEqual(without);
});
