/** Several logs with a small journal on a recorded disk, and the records that each of them must have after a crash. */
import type { Offset, PartitionIndex } from '@ottla/base';
import { allLost, VirtualDisk, type VirtualDiskOptions, VirtualTime } from '@ottla/testing';
import { expect } from 'vitest';
import type { JournalOptions, LogManager, LogManagerOptions, LogSettings, PartitionLog } from '../src/index.ts';
import { batch, logsDirectory, Rig, readAll, smallJournal, topicId } from './rig.ts';

export const isJournal = (path: string): boolean => /\/journal-[0-9a-f]+$/.test(path);
export const isSegment = (path: string): boolean => path.endsWith('.log');

/** The records of each partition, as `offset=value`. */
export type Contents = readonly (readonly string[])[];

/** An operation on one log, with the boundaries of the disk at its start and at its acknowledgement. */
interface Change {
  readonly from: number;
  to: number;
  readonly records: readonly string[];
}

export interface StoryOptions {
  readonly partitions?: number;
  readonly settings?: Partial<LogSettings>;
  readonly journal?: Partial<JournalOptions>;
  readonly manager?: Partial<LogManagerOptions>;
  readonly delayMs?: NonNullable<VirtualDiskOptions['timing']>['delayMs'];
}

export class Story {
  readonly rig: Rig;
  readonly disk: VirtualDisk;
  manager!: LogManager;
  readonly #changes: Change[][];
  #count = 0;

  private constructor({ partitions = 1, settings, journal, delayMs = () => 0 }: StoryOptions) {
    const time = new VirtualTime();
    this.disk = new VirtualDisk({ record: true, timing: { timers: time.timers, delayMs } });
    this.rig = Object.assign(new Rig(this.disk, { fileDeleteDelayMs: 0, ...settings }), { time });
    this.rig.journal = smallJournal(journal);
    this.#changes = Array.from({ length: partitions }, () => []);
  }

  /** Each log has synced its first records itself afterwards, and the files of the journal exist. */
  static async begin(options: StoryOptions = {}): Promise<Story> {
    const story = new Story(options);
    const { rig, disk } = story;
    await rig.run(disk.makeDirectory('/data'));
    await rig.run(disk.syncDirectory('/'));
    story.manager = await rig.open(options.manager);
    for (const partition of story.#changes.keys()) await story.create(partition);
    await story.store([...story.#changes.keys()]);
    await story.store([0]);
    await rig.time.advance(200);
    return story;
  }

  log(partition = 0): PartitionLog {
    return this.manager.get(topicId, partition as PartitionIndex)!;
  }

  /** The records after all operations so far. */
  get contents(): Contents {
    return this.#changes.map((changes) => changes.at(-1)?.records ?? []);
  }

  async create(partition: number): Promise<void> {
    await this.rig.run(this.manager.create(topicId, partition as PartitionIndex, this.rig.settings));
  }

  /** Appends one record. Resolves when it is acknowledged. */
  append(partition: number, padding = 0): Promise<void> {
    const log = this.log(partition);
    const value = `v${this.#count++}${'x'.repeat(padding)}`;
    const records = [...this.contents[partition]!, `${log.endOffset}=${value}`];
    expect(this.rig.append(log, batch({ values: [value], timestampMs: this.rig.nowMs })).kind).toBe('appended');
    return this.#change(partition, records, log.sync());
  }

  /** Appends to these logs in one turn. */
  async store(partitions: readonly number[] = [0], padding = 0): Promise<void> {
    await this.rig.run(Promise.all(partitions.map((partition) => this.append(partition, padding))));
  }

  /** Runs an operation that leaves the records from `start` to `end`. */
  remove(partition: number, [start, end]: readonly [number, number], operation: Promise<unknown>): Promise<void> {
    const isKept = (record: string): boolean =>
      Number.parseInt(record, 10) >= start && Number.parseInt(record, 10) < end;
    return this.#change(partition, this.contents[partition]!.filter(isKept), operation);
  }

  truncate(partition: number, offset: number): Promise<void> {
    return this.remove(partition, [0, offset], this.log(partition).truncateTo(offset as Offset));
  }

  delete(partition: number): Promise<void> {
    return this.remove(partition, [0, 0], this.manager.delete(topicId, partition as PartitionIndex));
  }

  /** The paths of the steps of one kind since a boundary. */
  steps(kind: string, since = 0): string[] {
    const entries = this.disk.recording.entries.slice(since);
    return entries.filter(({ step }) => step.kind === kind).map(({ path }) => path);
  }

  /** The records in the journal's files since a boundary, in the order of their writes. */
  records(since = 0): { readonly path: string; readonly position: number; readonly bytes: Uint8Array }[] {
    return this.#journalWrites(since).filter(({ position }) => position > 0);
  }

  /** How often a file of the journal was cleared. */
  get clears(): number {
    return this.#journalWrites(0).filter(({ position }) => position === 0).length;
  }

  events(prefix: string): string[] {
    return this.rig.events.map(({ event }) => event).filter((event) => event.startsWith(prefix));
  }

  async journalFiles(disk: VirtualDisk = this.disk): Promise<string[]> {
    const entries = await this.rig.run(disk.list(logsDirectory));
    return entries.map(({ name }) => name).filter((name) => name.startsWith('journal'));
  }

  /** The rig of the next process. */
  after(disk: VirtualDisk): Rig {
    return Object.assign(this.rig.after(disk), { time: this.rig.time });
  }

  async read(rig: Rig = this.rig, manager: LogManager = this.manager): Promise<Contents> {
    const contents: string[][] = [];
    for (const partition of this.#changes.keys()) {
      const log = manager.get(topicId, partition as PartitionIndex);
      const values = log === undefined ? [] : await readAll(rig, log);
      contents.push(values.map(({ offset, value }) => `${offset}=${value}`));
    }
    return contents;
  }

  /** Starts on the disk and reads all logs. None of them may be reported as damaged. */
  async recover(disk: VirtualDisk, description = ''): Promise<Contents> {
    const rig = this.after(disk);
    const manager = await rig.open();
    const contents = await this.read(rig, manager);
    const damage = rig.events.filter(({ event }) => /damaged|short|lost|missing|offline|failed/.test(event));
    expect(damage, description).toEqual([]);
    return contents;
  }

  afterPowerLoss(): Promise<Contents> {
    return this.recover(this.disk.crash(allLost));
  }

  /** Operations that were acknowledged at the boundary are complete. The one in flight may be complete in part. */
  expectAt(boundary: number, found: Contents, description: string): void {
    for (const [partition, changes] of this.#changes.entries()) {
      const before = changes.findLast(({ to }) => to <= boundary)?.records ?? [];
      const after = changes.findLast(({ from }) => from <= boundary)?.records ?? [];
      const records = found[partition]!;
      const lost = before.filter((record) => after.includes(record) && !records.includes(record));
      const unknown = records.filter((record) => !before.includes(record) && !after.includes(record));
      if (lost.length + unknown.length > 0) expect({ lost, unknown }, description).toEqual({ lost: [], unknown: [] });
    }
  }

  async #change(partition: number, records: readonly string[], operation: Promise<unknown>): Promise<void> {
    const change = { from: this.disk.boundary, to: Number.POSITIVE_INFINITY, records };
    this.#changes[partition]!.push(change);
    await operation;
    change.to = this.disk.boundary;
  }

  #journalWrites(since: number): ReturnType<Story['records']> {
    return this.disk.recording.entries
      .slice(since)
      .flatMap(({ step, path }) => (step.kind === 'write' && isJournal(path) ? [{ ...step, path }] : []));
  }
}
