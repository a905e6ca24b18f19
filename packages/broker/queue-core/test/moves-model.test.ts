/** Random histories of delayed jobs that are moved. A job that is not cancelled runs once, unless a restore goes back before it was added. */
import { expect, it } from 'vitest';
import { pageOffsets } from '../src/limits.ts';
import { ListKind, listKindOf } from '../src/lists/stored-list.ts';
import { type LoggedRecord, Rig, randomOf } from './rig.ts';

const dueMs = 1_000;

interface JobRecord extends LoggedRecord {
  readonly job: number;
}

class History {
  readonly rig = new Rig({ readsOptions: true, ordersByKey: true, storesMoves: true, hasDeadLetters: true });
  /** The first offset of each job that must run. */
  readonly expected = new Map<number, number>();
  readonly #random: (below: number) => number;
  /** The copies that callers have made, and that are not in the log yet. */
  #inFlight: JobRecord[] = [];
  readonly #points: { readonly log: Rig['log']; readonly startOffset: number }[] = [];
  #startOffset = 0;
  #jobCount = 0;

  constructor(random: (below: number) => number) {
    this.#random = random;
    this.rig.isCompacted = true;
  }

  recordAt(offset: number): JobRecord {
    return this.rig.log[offset] as JobRecord;
  }

  add(): void {
    const job = this.#jobCount++;
    const options = job % 3 === 0 ? { customId: `job-${job}` } : undefined;
    const record: JobRecord = { job, dueMs, key: job % 2 === 0 ? job : undefined, options };
    this.expected.set(job, this.rig.log.push(record) - 1);
  }

  copy(): void {
    const copyOf = this.#someDelayed();
    if (copyOf === undefined) return;
    const record = this.recordAt(copyOf);
    this.#inFlight.push({ ...record, options: { ...record.options, copyOf } });
  }

  send(): void {
    this.rig.log.push(...this.#inFlight.splice(this.#random(2), 2));
  }

  moveOften(): void {
    for (let left = this.#random(20); left > 0; left -= 1) {
      this.copy();
      this.send();
      this.rig.read();
    }
  }

  cancel(): void {
    const offset = this.#someDelayed();
    if (offset === undefined || !this.rig.queue.jobs.cancel(offset)) return;
    this.rig.store();
    this.expected.delete(this.recordAt(offset).job);
  }

  die(): void {
    const { rig } = this;
    const offset = this.#someDelayed();
    if (offset !== undefined) rig.queue.jobs.promote(offset);
    const held = rig.take(1);
    rig.report(1, 'reject', held);
    rig.store();
    rig.queue.deadLettersWritten(held, rig.now);
    rig.store();
  }

  redrive(): void {
    this.rig.queue.redrive(0, Infinity);
    this.rig.store();
  }

  /** The original is lost before it is read. One copy is in the log, and another is in flight. */
  addLost(): void {
    const { log } = this.rig;
    const job = this.#jobCount++;
    const record: JobRecord = { job, dueMs, options: { copyOf: log.length } };
    log.length += 1;
    this.expected.set(job, log.push(record) - 1);
    this.#inFlight.push(record);
  }

  read(): void {
    this.rig.read(1 + this.#random(4));
  }

  /** Compaction has removed records before the group has read them. */
  skip(): void {
    this.rig.log.length += 1 + this.#random(pageOffsets);
  }

  retain(): void {
    this.rig.store();
    this.#startOffset = this.rig.queue.keptOffset;
    this.rig.log.fill(undefined, 0, this.#startOffset);
    this.rig.queue.dropBelow(this.#startOffset);
  }

  lackMemory(): void {
    const { rig } = this;
    rig.queue.isStoreFull = true;
    rig.queue.advance(rig.now);
    this.read();
    rig.queue.isStoreFull = false;
  }

  crash(): void {
    const { pages } = this.rig.queue.takeWrite();
    this.rig.storePages(pages.slice(0, this.#random(pages.length + 1)));
    this.rig.failOver();
    this.rig.queue.dropBelow(this.#startOffset);
  }

  backUp(): void {
    this.#points.push({ log: [...this.rig.log], startOffset: this.#startOffset });
  }

  restore(): void {
    const [point] = this.#points.splice(this.#random(this.#points.length + 1));
    if (point === undefined) return;
    const { rig } = this;
    rig.log.splice(0, Infinity, ...point.log);
    rig.failOver(point.log.length);
    this.#startOffset = point.startOffset;
    rig.queue.dropBelow(point.startOffset);
    // The shell ignores the header of a copy whose original the restore has removed.
    this.#inFlight = this.#inFlight.filter(({ options }) => options!.copyOf! < point.log.length);
    for (const [job, offset] of this.expected) if (offset >= point.log.length) this.expected.delete(job);
  }

  #someDelayed(): number | undefined {
    const { jobs } = this.rig.queue.jobs.list(['delayed'], { fromOffset: 0, direction: 1, countMax: 100 });
    return jobs[this.#random(Math.max(1, jobs.length))]?.offset;
  }
}

const steps = [
  'add',
  'copy',
  'copy',
  'send',
  'send',
  'moveOften',
  'cancel',
  'die',
  'redrive',
  'addLost',
  'read',
  'read',
  'skip',
  'retain',
  'lackMemory',
  'crash',
  'backUp',
  'restore',
] as const;

it('moves neither lose nor repeat a job, and leave nothing behind', () => {
  for (let seed = 1; seed <= 150; seed += 1) {
    const random = randomOf(seed);
    const history = new History(random);
    const { rig, expected } = history;
    history.add();

    for (let left = 80; left > 0; left -= 1) history[steps[random(steps.length)]!]();
    history.redrive();
    rig.read();
    rig.nowMs = dueMs;
    const ran: number[] = [];
    for (let offsets = rig.take(1); offsets.length > 0; offsets = rig.take(1)) {
      ran.push(...offsets.map((offset) => history.recordAt(offset).job));
      rig.report(1, 'accept', offsets);
    }
    rig.store();

    expect(
      ran.sort((one, other) => one - other),
      `seed ${seed}`,
    ).toEqual([...expected.keys()]);
    expect([...rig.pages.keys()].map(listKindOf), `seed ${seed}`).not.toContain(ListKind.moves);
  }
});
