/** The models keep their rules, and read the log at once. Here the rules change and reads are late, and the queue's assertions are the check. */
import { expect, it } from 'vitest';
import type { QueueRules, Verdict } from '../src/index.ts';
import { type LoggedRecord, offsetsOf, plainRules, Rig, randomOf } from './rig.ts';

const verdicts: readonly Verdict[] = ['accept', 'retry', 'release', 'reject', 'renew', 'putBack', 'postpone', 'gap'];

it('no assertion fails when the rules change under held and unread records', () => {
  const failures = new Map<string, number>();
  // With the first two seeds, a held record is still undecided when the options are read again.
  for (const seed of [359, 1919, ...Array(90).keys()]) {
    try {
      run(randomOf(seed), seed >= 60 && seed < 90);
    } catch (error) {
      if (!failures.has(String(error))) failures.set(String(error), seed);
    }
  }

  expect([...failures]).toEqual([]);
});

function rulesOf(draw: (below: number) => number, takesTurns: boolean): QueueRules {
  const readsOptions = draw(3) > 0;
  return {
    ...plainRules,
    readsOptions,
    readsDelays: readsOptions || draw(2) === 0,
    lockMs: 300,
    deadMs: 1_000,
    deliveriesMax: 1 + draw(4),
    locksMax: 1 + draw(20),
    backoff: { ...plainRules.backoff, firstMs: 20 * draw(2) },
    ordersByKey: draw(2) === 0,
    hasDeadLetters: draw(3) > 0,
    rate: { max: 5 * draw(2), windowMs: 100 },
    keyRate: { max: draw(3), windowMs: 100 },
    keyConcurrency: draw(3),
    resultsMs: 500 * draw(2),
    ...(takesTurns && { isFair: draw(4) > 0, activeMax: draw(6) }),
  };
}

function run(draw: (below: number) => number, takesTurns: boolean): void {
  const rig = new Rig(rulesOf(draw, takesTurns));
  rig.readOffsets = 1 + draw(10);
  const log: (LoggedRecord | undefined)[] = [];
  const recent = (): number => Math.max(0, log.length - 1 - draw(12));
  const add = (): unknown =>
    log.push({
      key: draw(2) === 0 ? draw(3) : undefined,
      dueMs: draw(5) === 0 ? rig.nowMs + draw(200) : undefined,
      options: { priority: draw(3) - 1, customId: ['a', 'b'][draw(3)], keepsOneMore: draw(3) > 0 },
    });
  const read = (): void => {
    const { readsOptions } = rig.queue.rules;
    rig.log.splice(0, Infinity, ...log.map((one) => (readsOptions ? one : one && { ...one, options: undefined })));
    rig.read(1 + draw(3));
  };
  const delivered: number[] = [];
  const take = (): unknown => delivered.unshift(...offsetsOf(rig.queue.acquire(1, 1 + draw(4), rig.now)));
  const acknowledge = (): void => {
    const startOffset = delivered[draw(5)] ?? 0;
    const deliveries = rig.queue.jobs.status(startOffset).attempts;
    const one = { startOffset, endOffset: startOffset + 1, verdict: verdicts[draw(8)]!, deliveries, delayMs: draw(30) };
    if (!rig.queue.needsRead(one)) rig.queue.acknowledge(1, [one], rig.now);
  };
  const load = (): void => {
    rig.queue.configure(rulesOf(draw, takesTurns));
    rig.failOver();
  };
  const rare = [
    () => rig.failOver(),
    () => rig.queue.jobs.cancel(recent()),
    () => rig.queue.jobs.promote(recent()),
    () => rig.queue.jobs.drain(recent(), Infinity, draw(2) === 0),
    () => rig.queue.redrive(0, Infinity),
    () => rig.queue.dropBelow(draw(1 + recent())),
    () => rig.queue.abandon(1, draw(2) === 0 ? 'lost' : 'closed', rig.now),
    () => log.splice(recent(), 1, undefined),
    load,
    load,
  ];
  const bury = (): void => rig.queue.deadLettersWritten(delivered.slice(0, 5), rig.now);
  const steps = [add, add, read, read, take, acknowledge, bury, () => rig.store(), () => rare[draw(rare.length)]!()];
  for (let step = 0; step < 300; step += 1) {
    rig.nowMs += draw(8);
    steps[draw(steps.length)]!();
  }
}
