/** Stalls and checkpoints: the rules that a single worker of the SDK does not show. */
import { expect, test } from 'vitest';
import type { QueueRules, Verdict, WorkerProfile } from '../src/index.ts';
import { lapsedReservationsMax } from '../src/limits.ts';
import { ListKind, listKindOf } from '../src/lists/stored-list.ts';
import { offsetsOf, Rig } from './rig.ts';

class StallRig extends Rig {
  /** The current worker. Its id is also its holder. */
  worker: WorkerProfile & { readonly id: number } = { name: '', hasGrace: false, id: 1, knowsStalls: true };

  constructor(records: number, rules: Partial<QueueRules> = {}) {
    super({ keepsLocks: true, storesWorkers: true, stallsMax: 1, ...rules });
    this.append(records);
  }

  give(count = 100): number[] {
    this.read();
    return offsetsOf(this.queue.acquire(this.worker.id, count, this.now, this.worker));
  }

  send(verdict: Verdict, offsets: readonly number[], value?: string): boolean {
    const all = offsets.map((offset) => ({ startOffset: offset, endOffset: offset + 1, verdict, value }));
    return this.queue.acknowledge(this.worker.id, all, this.now, this.worker);
  }

  /** The locks of the worker expire, and another one replaces it. */
  crash(): void {
    this.nowMs += 30_000;
    this.queue.advance(this.now);
    this.worker = { ...this.worker, id: this.worker.id + 1 };
  }

  checkpoints(): (string | undefined)[] {
    return this.queue.statesOf([{ startOffset: 0, endOffset: 100, deliveries: 1 }]).map((one) => one.checkpoint);
  }
}

test.each([-1, 0, 1])(
  'with a limit of %i stalls, a record that never starts outlasts 11 crashes per delivery',
  (stallsMax) => {
    const rig = new StallRig(1, { stallsMax, deliveriesMax: 2 });
    let crashes = 0;

    for (; rig.give().length > 0; crashes += 1) rig.crash();

    // Without the limit, the first delivery is not reserved.
    const perDelivery = lapsedReservationsMax.perRecord + 1;
    expect(crashes).toBe(perDelivery + (stallsMax < 0 ? 1 : perDelivery));
  },
);

test('records run together after one stall, and one by one before their last', () => {
  const rig = new StallRig(3, { stallsMax: 2, deliveriesMax: 1 });
  const sizes: number[] = [];

  for (let round = 0; round < 3; round += 1) {
    const offsets = [...rig.give(), ...rig.give()];
    sizes.push(offsets.length);
    rig.send('begin', offsets);
    rig.store();
    rig.failOver();
    rig.crash();
  }

  expect(sizes).toEqual([3, 3, 1]);
});

test('a record over the limit fails without a worker that would run it', () => {
  const rig = new StallRig(1, { stallsMax: 0 });
  rig.send('begin', rig.give());
  rig.crash();

  rig.worker = { ...rig.worker, knowsStalls: false };

  expect([rig.give(), rig.queue.totals.failed]).toEqual([[], 1]);
});

test('a record over the limit fails if the worker that reports it crashes too', () => {
  const rig = new StallRig(1, { stallsMax: 0 });

  for (let round = 0; round < 2; round += 1) {
    rig.send('begin', rig.give());
    rig.crash();
  }

  expect([rig.give(), rig.queue.totals.failed]).toEqual([[], 1]);
});

test("the expired lock of Kafka's consumer counts, and has its back-off", () => {
  const rig = new StallRig(1, { backoff: { type: 'fixed', firstMs: 60_000, maxMs: 0, jitter: 0 } });
  rig.take(9);

  rig.crash();

  expect(rig.queue.jobs.status(0)).toMatchObject({ state: 'delayed', attempts: 1 });
});

test('only the worker that has begun a record saves its checkpoint', () => {
  const rig = new StallRig(1);
  const { worker } = rig;
  rig.send('begin', rig.give());
  rig.crash();
  rig.give();

  expect(rig.send('checkpoint', [0], '1')).toBe(false);
  rig.send('begin', [0]);
  const late = { startOffset: 0, endOffset: 1, deliveries: 1, verdict: 'checkpoint', value: '2' } as const;
  expect(rig.queue.acknowledge(worker.id, [late], rig.now, worker)).toBe(false);
  expect(rig.send('checkpoint', [0], '3')).toBe(true);
});

test('a delivery has few large checkpoints', () => {
  const rig = new StallRig(10, { stallsMax: -1 });
  const offsets = rig.give();
  rig.send('checkpoint', offsets, 'x'.repeat(60_000));
  rig.send('retry', offsets);

  expect([rig.give(), rig.give()]).toEqual([
    [0, 1],
    [2, 3],
  ]);
});

test('a checkpoint leaves the store after its record, and with a record that the log has lost', () => {
  const rig = new StallRig(3, { stallsMax: -1 });
  for (const offset of rig.give()) rig.send('checkpoint', [offset], `"of ${offset}"`);
  rig.store();
  rig.send('accept', [0]);

  const write = rig.queue.takeWrite();
  expect(write.pages.map(({ index }) => listKindOf(index))).toEqual([0, ListKind.checkpoints]);
  rig.storePages(write.pages.slice(0, 1));
  rig.failOver(2);
  rig.store();

  expect(rig.checkpoints()).toEqual(['"of 1"']);
  expect([...rig.pages.keys()].map(listKindOf)).toEqual([0, ListKind.checkpoints]);
});

test.each([
  ['a new checkpoint in each run outlasts any number of stalls', (run: number) => run, 20],
  ['the same checkpoint in each run reaches the limit', () => 0, 3],
])('a record with %s', (_, checkpointOf, expectedRuns) => {
  const rig = new StallRig(1, { stallsMax: 2, deliveriesMax: 1 });
  rig.worker = { ...rig.worker, knowsStalls: false };
  let runs = 0;

  for (; runs < 20 && rig.give().length > 0; runs += 1) {
    rig.send('begin', [0]);
    rig.store();
    rig.send('checkpoint', [0], String(checkpointOf(runs)));
    rig.store();
    rig.failOver();
    rig.crash();
  }

  expect(runs).toBe(expectedRuns);
});
