/** A new record with the id of one that has begun, and now waits for its next delivery. */
import { expect, it } from 'vitest';
import type { RecordOptions, Verdict } from '../src/index.ts';
import { Rig } from './rig.ts';

const worker = { name: '', hasGrace: false, id: 1, knowsStalls: true };

function add(rig: Rig, options: RecordOptions = { keepsOneMore: true }): void {
  rig.append(1, { options: { customId: 'a', ...options } });
  rig.read();
}

function send(rig: Rig, verdict: Verdict, value?: string): void {
  expect(rig.queue.acknowledge(1, [{ startOffset: 0, endOffset: 1, verdict, value }], rig.now, worker)).toBe(true);
}

function running(): Rig {
  const rig = new Rig({ readsOptions: true, hasDeadLetters: true, storesWorkers: true, stallsMax: 2 });
  add(rig);
  rig.queue.acquire(1, 1, rig.now, worker);
  send(rig, 'begin');
  return rig;
}

function interruptAfterCheckpoint(rig: Rig): void {
  send(rig, 'checkpoint', '50');
  send(rig, 'postpone');
}

function redriveAfterCheckpoint(rig: Rig): void {
  send(rig, 'checkpoint', '50');
  send(rig, 'reject');
  rig.queue.deadLettersWritten([0], rig.now);
  rig.queue.redrive(0, 1);
}

function runAll(rig: Rig): number[][] {
  const deliveries: number[][] = [];
  for (let taken = rig.take(2); taken.length > 0; taken = rig.take(2)) {
    deliveries.push(taken);
    rig.report(2, 'accept', taken);
  }
  return deliveries;
}

it.each<[string, (rig: Rig) => void]>([
  ['was interrupted after a checkpoint', interruptAfterCheckpoint],
  ['was interrupted without one', (rig) => send(rig, 'postpone')],
  ['has failed', (rig) => send(rig, 'retry')],
  ['has stalled', (rig) => rig.queue.abandon(1, 'closed', rig.now)],
  ['was redriven', redriveAfterCheckpoint],
])('keepOneMore keeps the latest record behind one that %s, also at the next leader', (_, interrupt) => {
  const rig = running();
  interrupt(rig);

  add(rig);
  rig.store();
  rig.failOver();
  add(rig);

  expect(runAll(rig)).toEqual([[0], [2]]);
});

it('a record that was only promoted, fetched and put back has not begun', () => {
  const rig = new Rig({ readsOptions: true });
  rig.append(1, { dueMs: 1_000, options: { customId: 'a' } });
  rig.read();
  rig.queue.jobs.promote(0);
  rig.report(1, 'putBack', rig.take(1));

  add(rig);

  expect(runAll(rig)).toEqual([[0]]);
});

it('a debounced record replaces a half-done one, and starts without its checkpoint', () => {
  const rig = running();
  interruptAfterCheckpoint(rig);

  add(rig, { debounces: true });

  expect([rig.queue.jobs.status(1).checkpoint, runAll(rig)]).toEqual([undefined, [[1]]]);
});
