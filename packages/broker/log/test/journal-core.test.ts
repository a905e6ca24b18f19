/** The core of the journal with a model of the disk. Inputs, delays and failures come from a seed. */
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import { headerBytes } from '../src/journal/format.ts';
import { JournalCore } from '../src/journal/journal-core.ts';
import type { Admission, JournalEffect, JournalInput, JournalTask } from '../src/journal/journal-steps.ts';
import { JOURNAL_ERASE_MS } from '../src/limits.ts';

interface Segment {
  readonly path: string;
  readonly name: Uint8Array;
  end: number;
  syncedEnd: number;
}

interface Entry {
  readonly segment: Segment;
  readonly end: number;
  /** Its index among all entries. */
  readonly number: number;
}

const fileBytes = 2048;
const failure = { error: new Error('the disk has failed') };

class Model {
  readonly core = new JournalCore<Segment>({ bytes: 2 * fileBytes, heldBytesMax: 1000 });
  readonly seen = new Set<string>();
  /** The entries that a replay may find. Undefined if the file does not exist. */
  readonly files: (Entry[] | undefined)[] = [undefined, undefined];
  readonly releases = new Map<number, { readonly segment: Segment; readonly position: number }>();
  /** The ends of the effects that are running. */
  readonly running: (() => void)[] = [];
  /** One in this many operations fails; 0: none. */
  failsEvery: number;
  isClosed = false;
  readonly #chance: SeededRandomness;
  readonly #segments: Segment[] = ['a', 'b', 'c'].map((path) => ({
    path,
    name: new Uint8Array(8),
    end: 0,
    syncedEnd: 0,
  }));
  /** The entries of this pass. */
  readonly #taken: Entry[] = [];
  readonly #generations = [0, 1];
  #storedGeneration = 0;
  readonly #fileEnds = [headerBytes, headerBytes];
  #acknowledged: Entry[] = [];
  #count = 0;
  #nowMs = 0;
  #hasTask = false;
  #store: 'none' | 'running' | 'failed' = 'none';

  constructor(seed: number) {
    this.#chance = createSeededRandomness(seed);
    this.failsEvery = [0, 40, 8][seed % 3]!;
  }

  act(): void {
    const draw = this.#chance.between(0, 99);
    if (draw < 35) this.offer();
    else if (draw < 42) this.tick();
    else if (draw < 45) this.#release();
    else if (draw < 47 && this.#fails()) this.step({ kind: 'segmentFailed', failure });
    else this.endOne();
  }

  /** One pass of the commit loop. Returns whether the journal has taken a group. */
  offer(): boolean {
    const admissions = this.#segments.slice(this.#chance.below(3)).map((segment) => this.#offerOf(segment));
    this.step({ kind: 'passEnded', nowMs: this.#nowMs });
    check(this.#taken.length === 0, 'the groups of a pass are stored at its end');
    check(!admissions.includes('wait') || this.running.length > 0, 'a group waits only for running work');
    if (admissions.includes('wait') && this.#store === 'none') this.seen.add('full');
    return admissions.includes('taken');
  }

  #offerOf(segment: Segment): Admission {
    // A log takes no appends while it is being truncated.
    if ([...this.releases.values()].some((release) => release.segment === segment)) return 'refused';
    const bytes = this.#chance.between(60, 400);
    const admission = this.core.offer(segment, segment.end, bytes, 0);
    if (admission !== 'taken') return admission;
    segment.end += bytes;
    this.#taken.push({ segment, end: segment.end, number: this.#count++ });
    return admission;
  }

  tick(): void {
    this.#nowMs += this.#chance.chance(0.1) ? JOURNAL_ERASE_MS : 3000;
    this.step({ kind: 'tick', nowMs: this.#nowMs, mayCreate: true });
  }

  endOne(): void {
    if (this.running.length > 0) this.running.splice(this.#chance.between(0, this.running.length - 1), 1)[0]!();
  }

  endAll(): void {
    for (let steps = 0; this.running.length > 0; steps += 1) {
      check(steps < 100, 'the journal comes to rest');
      this.endOne();
    }
  }

  step(input: JournalInput): void {
    for (const effect of this.core.step(input)) this.#perform(effect);
    this.#acknowledged = this.#acknowledged.filter(({ segment, end }) => end > segment.syncedEnd);
    const onDisk = this.#onDisk;
    check(
      this.#acknowledged.every((entry) => onDisk.includes(entry)),
      'an acknowledged group is in its segment or in the journal',
    );
  }

  get #onDisk(): Entry[] {
    return this.files.flatMap((entries) => entries ?? []);
  }

  #fails(): boolean {
    return this.failsEvery > 0 && this.#chance.between(1, this.failsEvery) === 1;
  }

  #release(): void {
    const segment = this.#chance.pick(this.#segments);
    const [id, position] = [this.#count++, this.#chance.between(0, segment.end)];
    this.releases.set(id, { segment, position });
    this.step({ kind: 'release', id, path: segment.path, position });
  }

  #perform(effect: JournalEffect<Segment>): void {
    this.seen.add(effect.kind === 'report' ? effect.event : effect.kind);
    if (effect.kind === 'storeRecord') this.#storeRecord(effect);
    else if (effect.kind === 'released') this.#released(effect.id, effect.failure === undefined);
    else if (effect.kind === 'closed') this.isClosed = true;
    else if (effect.kind !== 'wantTick' && effect.kind !== 'report' && effect.kind !== 'resumed') this.#start(effect);
  }

  #storeRecord({ file, position, bytes }: Extract<JournalEffect<Segment>, { kind: 'storeRecord' }>): void {
    check(this.#store === 'none', 'a record is stored after the one before it is durable');
    check(position === this.#fileEnds[file] && position + bytes <= fileBytes, 'a record continues its file');
    check(this.#generations[file]! >= this.#storedGeneration, 'a replay finds the records in their order');
    this.#storedGeneration = this.#generations[file]!;
    const entries = this.#taken.splice(0);
    this.#store = 'running';
    this.#fileEnds[file] = position + bytes;
    // Also a write that fails may reach the disk.
    this.files[file]!.push(...entries);
    this.running.push(() => {
      this.#store = this.#fails() && this.#fails() ? 'failed' : 'none';
      if (this.#store === 'none') this.#acknowledged.push(...entries);
      this.step({ kind: 'stored', failure: this.#store === 'failed' ? failure : undefined });
    });
  }

  #released(id: number, isReleased: boolean): void {
    const { segment, position } = this.releases.get(id)!;
    this.releases.delete(id);
    const left = this.#onDisk.filter((entry) => entry.segment === segment);
    check(!isReleased || left.every(({ end }) => end <= position), 'no replay restores released bytes');
  }

  #start(task: JournalTask<Segment>): void {
    check(!this.#hasTask, 'one task runs at a time');
    this.#hasTask = true;
    if (task.kind === 'clearFile' || task.kind === 'removeFile') this.#checkEmptying(task.file);
    if (task.kind === 'createFiles') this.files.splice(0, 2, [], []);
    const ends = task.kind === 'settle' ? task.segments.map((segment) => ({ segment, end: segment.end })) : [];
    this.running.push(() => {
      this.#hasTask = false;
      if (this.#fails()) {
        this.step({ kind: 'taskEnded', failure });
        return;
      }
      if (task.kind === 'checkSpace') {
        this.step({ kind: 'spaceChecked', freeBytes: this.#fails() ? 0 : 1e9 });
        return;
      }
      for (const { segment, end } of ends) segment.syncedEnd = end;
      if (task.kind === 'clearFile') this.#generations[task.file] = task.clearing.generation;
      if (task.kind === 'clearFile' || task.kind === 'removeFile') {
        this.files[task.file] = task.kind === 'clearFile' ? [] : undefined;
        this.#fileEnds[task.file] = headerBytes;
      }
      this.step({ kind: 'taskEnded', failure: undefined });
    });
  }

  #checkEmptying(file: number): void {
    const [entries = [], others = []] = [this.files[file], this.files[1 - file]];
    check(
      entries.every(({ segment, end }) => end <= segment.syncedEnd),
      'a file is emptied after its segments are synced',
    );
    check((entries[0]?.number ?? 0) <= (others[0]?.number ?? Infinity), 'the older file is emptied first');
  }
}

function check(isTrue: boolean, truth: string): void {
  if (!isTrue) expect.fail(`not true: ${truth}`);
}

/** Runs with failures, and then without them until the journal is at rest. */
function run(seed: number): Model {
  const model = new Model(seed);
  for (let steps = 0; steps < 400; steps += 1) model.act();
  model.failsEvery = 0;
  return model;
}

const seeds = Array.from({ length: 300 }, (_, index) => index + 1);

describe('in any order of groups, ticks, releases and failures', () => {
  it('no acknowledged group is lost, and a close leaves no file', () => {
    const seen = new Set<string>();
    for (const seed of seeds) {
      const model = run(seed);

      model.step({ kind: 'close' });
      model.endAll();

      const { isClosed, files, releases } = model;
      expect({ isClosed, files, waiting: releases.size }, `seed ${seed}`).toEqual({
        isClosed: true,
        files: [undefined, undefined],
        waiting: 0,
      });
      for (const kind of model.seen) seen.add(kind);
    }
    expect([...seen]).toEqual(
      expect.arrayContaining(['clearFile', 'full', 'not_created', 'failed', 'stuck', 'resumed']),
    );
  });

  it('an idle journal is emptied, and takes groups again unless its own files have failed', () => {
    for (const seed of seeds) {
      const model = run(seed);
      model.endAll();
      model.offer();

      for (let ticks = 0; ticks < 6; ticks += 1) {
        model.tick();
        model.endAll();
      }

      expect([model.core.isEmpty, model.offer()], `seed ${seed}`).toEqual([true, !model.seen.has('failed')]);
    }
  });
});
