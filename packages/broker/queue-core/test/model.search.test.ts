/** The queue beside a model that keeps one object for each record, and searches all of them for each decision. */
import { expect, it } from 'vitest';
import type { QueueRules, Verdict } from '../src/index.ts';
import { type LoggedRecord, offsetsOf, Rig, randomOf } from './rig.ts';

interface Modelled extends LoggedRecord {
  readonly offset: number;
  phase: 'open' | 'held' | 'dying' | 'dead' | 'finished';
  deliveries: number;
  notBeforeMs: number;
  holder: number;
  untilMs: number;
  wasRedriven: boolean;
}

class Model {
  records: Modelled[] = [];
  readonly rules: QueueRules;

  constructor(rules: QueueRules) {
    this.rules = rules;
  }

  add(offset: number, record: LoggedRecord): void {
    const unheld = { holder: -1, untilMs: 0, wasRedriven: false };
    this.records.push({ ...record, ...unheld, offset, phase: 'open', deliveries: 0, notBeforeMs: record.dueMs ?? 0 });
  }

  in(...phases: readonly Modelled['phase'][]): Modelled[] {
    return this.records.filter(({ phase }) => phases.includes(phase));
  }

  advance(nowMs: number): void {
    for (const record of this.in('held')) if (record.untilMs <= nowMs) this.retry(record, nowMs, true);
  }

  retry(record: Modelled, nowMs: number, backsOff: boolean): void {
    if (record.deliveries >= this.rules.deliveriesMax) {
      this.fail(record);
      return;
    }
    record.phase = 'open';
    record.notBeforeMs = backsOff ? nowMs + this.rules.backoff.firstMs : 0;
  }

  fail(record: Modelled): void {
    record.phase = this.rules.hasDeadLetters ? 'dying' : 'finished';
  }

  apply(record: Modelled, verdict: Verdict, nowMs: number): void {
    if (verdict === 'accept' || verdict === 'gap') record.phase = 'finished';
    else if (verdict === 'reject') this.fail(record);
    else if (verdict === 'renew') record.untilMs = nowMs + this.rules.lockMs;
    else if (verdict === 'putBack') Object.assign(record, { phase: 'open', deliveries: record.deliveries - 1 });
    else this.retry(record, nowMs, true);
  }

  /** The unfinished records with the key of this one, without it. */
  rivals(record: Modelled): Modelled[] {
    if (!this.rules.ordersByKey || record.key === undefined) return [];
    return this.in('open', 'held', 'dying').filter((other) => other.key === record.key && other !== record);
  }

  /** A redriven record has no fixed position among those of its key. */
  may(record: Modelled, nowMs: number): boolean {
    const isBefore = (other: Modelled): boolean =>
      other.deliveries > 0 || (other.offset < record.offset && !other.wasRedriven && !record.wasRedriven);
    return record.phase === 'open' && record.notBeforeMs <= nowMs && !this.rivals(record).some(isBefore);
  }

  must(record: Modelled, nowMs: number): boolean {
    const hasFixedPosition = [record, ...this.rivals(record)].every(({ wasRedriven }) => !wasRedriven);
    return this.may(record, nowMs) && (hasFixedPosition || this.rivals(record).length === 0);
  }
}

const copied = (records: readonly Modelled[]): Modelled[] => records.map((record) => ({ ...record }));

const verdicts: readonly Verdict[] = ['accept', 'accept', 'accept', 'release', 'retry', 'reject', 'renew', 'putBack'];

function play(seed: number): void {
  const draw = randomOf(seed);
  const rig = new Rig({
    lockMs: 100,
    deliveriesMax: 1 + draw(5),
    locksMax: 1_000,
    backoff: { type: 'fixed', firstMs: 40 * draw(2), maxMs: 0, jitter: 0 },
    ordersByKey: draw(2) === 0,
    keepsLocks: draw(2) === 0,
    hasDeadLetters: draw(2) === 0,
    deadMs: 1e9,
  });
  rig.readOffsets = 1 + draw(400);
  const { rules } = rig.queue;
  const model = new Model(rules);
  // With few keys, whole pages have none.
  const keyedShare = draw(3) === 0 ? 1 : 6;
  let stored: Modelled[] = [];
  const advance = (): void => {
    rig.queue.advance(rig.now);
    model.advance(rig.nowMs);
  };
  const take = (holder: number, recordsMax: number): number => {
    const ranges = rig.queue.acquire(holder, recordsMax, rig.now);
    for (const range of ranges)
      for (const offset of offsetsOf([range])) {
        const record = model.records.find((one) => one.offset === offset) as Modelled;
        if (!model.may(record, rig.nowMs) || range.deliveries !== record.deliveries + 1)
          throw new Error(`delivery ${range.deliveries} of ${JSON.stringify(record)} at ${rig.nowMs}`);
        Object.assign(record, { phase: 'held', holder, deliveries: range.deliveries, untilMs: rig.nowMs + 100 });
      }
    expect(offsetsOf(ranges).length).toBeLessThanOrEqual(recordsMax);
    return ranges.length;
  };
  const writeLetters = (): void => {
    const offsets = rig.queue.deadLetterIntents(1_000).map(({ offset }) => offset);
    expect(offsets).toEqual(model.in('dying').map(({ offset }) => offset));
    rig.queue.deadLettersWritten(offsets, rig.now);
    for (const record of model.in('dying')) record.phase = 'dead';
  };
  const store = (): void => {
    rig.store();
    stored = copied(model.records);
  };
  const append = (): void => {
    // Markers and aborted records leave gaps, some of them longer than a page.
    for (let gap = draw(4) === 0 ? draw(600) : 0; gap > 0; gap -= 1) rig.log.push(undefined);
    for (let count = draw(8); count > 0; count -= 1) {
      const dueMs = draw(4) === 0 ? rig.nowMs + draw(300) : undefined;
      const record = { key: draw(8) < keyedShare ? draw(6) : undefined, dueMs };
      model.add(rig.log.length, record);
      rig.log.push(record);
    }
  };
  const acknowledge = (): void => {
    const [holder, verdict] = [draw(3), verdicts[draw(verdicts.length)] as Verdict];
    const chosen = model.records.filter((one) =>
      one.phase === 'held' && one.holder === holder ? draw(3) : draw(400) === 0,
    );
    const holds = chosen.every((one) => one.phase === 'held' && one.holder === holder);
    expect(
      rig.report(
        holder,
        verdict,
        chosen.map(({ offset }) => offset),
      ),
    ).toBe(holds);
    if (holds) for (const record of chosen) model.apply(record, verdict, rig.nowMs);
  };
  /** A worker names its delivery, so the record may be that of a lost connection or of the last leader. */
  const acknowledgeByNumber = (): void => {
    const [holder, held] = [draw(3), model.in('held')];
    const record = held[draw(held.length + 1)];
    if (record === undefined) return;
    const { offset, deliveries } = record;
    for (const verdict of ['renew', verdicts[draw(verdicts.length)] as Verdict] as const) {
      const one = { startOffset: offset, endOffset: offset + 1, verdict, deliveries };
      expect(rig.queue.acknowledge(holder, [{ ...one, deliveries: deliveries + 1 }], rig.now)).toBe(false);
      expect(rig.queue.acknowledge(holder, [one], rig.now)).toBe(true);
      record.holder = holder;
      model.apply(record, verdict, rig.nowMs);
    }
  };
  const leave = (): void => {
    const [holder, isLost] = [draw(3), draw(2) === 0];
    rig.queue.abandon(holder, isLost ? 'lost' : 'closed', rig.now);
    for (const record of model.in('held').filter((one) => one.holder === holder)) {
      if (isLost && (rules.ordersByKey || rules.keepsLocks)) record.holder = -1;
      else model.retry(record, rig.nowMs, isLost);
    }
  };
  const failOver = (): void => {
    const later = model.records.slice(stored.length);
    model.records = copied(stored);
    for (const { offset, key, dueMs } of later) model.add(offset, { key, dueMs });
    const untilMs = rig.nowMs + rules.lockMs;
    for (const record of model.in('held')) Object.assign(record, { holder: -1, untilMs });
    rig.failOver();
  };
  const redrive = (): void => {
    expect(rig.queue.redrive(0, Infinity).count).toBe(model.in('dead').length);
    for (const record of model.in('dead'))
      Object.assign(record, { phase: 'open', deliveries: 0, notBeforeMs: 0, wasRedriven: true });
  };
  const compare = (): void => {
    rig.read();
    const { ready, blocked, delayed, held, dying, dead } = rig.queue.counts;
    const phases = (['open', 'held', 'dying', 'dead'] as const).map((phase) => model.in(phase).length);
    expect([ready + blocked + delayed, held, dying, dead]).toEqual(phases);
    expect(rig.queue.startOffset).toBe(model.in('open', 'held', 'dying')[0]?.offset ?? rig.log.length);
    for (let holder = 10; take(holder, 50) > 0;) holder += 1_000 + draw(1e6);
    const left = model.in('open').filter((record) => model.must(record, rig.nowMs));
    // Only suspects stay, while the holder of the last call has one.
    if (!rig.queue.mayDeliver) expect(left).toEqual([]);
  };
  const wait = (): void => {
    rig.nowMs += draw(60);
  };
  const read = (): void => rig.read(1 + draw(3));
  const fetch = (): void => void take(draw(3), 1 + draw(6));
  const loseWrite = (): void => rig.queue.writeFailed(rig.queue.takeWrite());
  const often = [
    append,
    read,
    read,
    fetch,
    fetch,
    fetch,
    acknowledge,
    acknowledge,
    acknowledge,
    acknowledgeByNumber,
    wait,
    store,
  ];
  const steps = [...often, ...often, leave, failOver, redrive, writeLetters, compare, loseWrite];

  for (let step = 0; step < 300; step += 1) {
    steps[draw(steps.length)]?.();
    advance();
  }

  for (let round = 0; model.in('open', 'held', 'dying').length > 0; round += 1) {
    expect(round).toBeLessThan(500);
    rig.nowMs += 50;
    advance();
    rig.read();
    take(0, 1_000);
    const held = model.in('held').filter(({ holder }) => holder === 0);
    expect(
      rig.report(
        0,
        'accept',
        held.map(({ offset }) => offset),
      ),
    ).toBe(true);
    for (const record of held) record.phase = 'finished';
    writeLetters();
  }
  rig.read();
  rig.store();
  expect(rig.queue.startOffset).toBe(rig.log.length);
  if (model.in('dead').length === 0) expect(rig.pages.size).toBe(0);
}

it('the queue does what the model does, for 200 seeds (FAULT-204, FAULT-207, FAULT-211, FAULT-213)', () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    try {
      play(seed);
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause });
    }
  }
});
