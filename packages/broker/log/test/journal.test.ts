/** The journal for small appends: its use, its limits, and its reaction to faults. Crashes are in `journal-crash.search.test.ts`. */
import { BufferRef, type Offset } from '@ottla/base';
import { nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { allLost, createSeededRandomness, type VirtualDisk } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import { JOURNAL_AGE_MS, JOURNAL_FREE_SIZES_MIN, JOURNAL_GROUP_BYTES_MAX, JournalError } from '../src/index.ts';
import { decodeHeader, encodeHeader } from '../src/journal/format.ts';
import { isJournal, isSegment, Story } from './journaled.ts';
import { batch, compression, directory, logsDirectory, topicId } from './rig.ts';

const ioError = { kind: 'error', code: 'io' } as const;
/** The tests with this journal do not fill a file. */
const roomy = { bytes: 65_536 };
/** Reads do not come from the tail cache. */
const uncached = { tailCacheBytesMax: 1 };

async function storeRounds(story: Story, rounds: number, partitions = [0]): Promise<void> {
  for (let round = 0; round < rounds; round += 1) await story.store(partitions);
}

async function overwrite(story: Story, disk: VirtualDisk, at: { path: string; position: number }, bytes: Uint8Array) {
  const file = await story.rig.run(disk.open(at.path, 'write'));
  await story.rig.run(file.write([bytes], at.position));
}

it('the files of the journal keep their order after the last generation', async () => {
  const story = await Story.begin();
  // The older file stays in use until its segment is written.
  story.disk.faults.add({ operation: 'write', effect: { kind: 'slow', delayMs: 60_000 }, on: isSegment });
  while (!story.records().some(({ path }) => path.endsWith('journal-1'))) await story.store();
  const disk = story.disk.crash(allLost);

  for (const path of [0, 1].map((index) => `${logsDirectory}/journal-${index}`)) {
    const header = decodeHeader(await story.rig.run(disk.readFile(path)), nodeCrc32c)!;
    const aged = encodeHeader({ ...header, generation: header.generation + 2 ** 32 - 1 }, nodeCrc32c);
    await overwrite(story, disk, { path, position: 0 }, aged);
  }

  expect(await story.recover(disk)).toEqual(story.contents);
});

describe('small appends', () => {
  it('of several logs share one write and one sync, and no segment is touched', async () => {
    const story = await Story.begin({ partitions: 3 });
    const since = story.disk.boundary;

    await story.store([0, 1, 2]);

    expect(story.steps('write', since)).toEqual([`${logsDirectory}/journal-0`]);
    expect(story.steps('sync', since)).toEqual([`${logsDirectory}/journal-0`]);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('are not durable before the sync of the journal has ended', async () => {
    const story = await Story.begin();
    story.disk.faults.add({ operation: 'sync', effect: { kind: 'slow', delayMs: 100 }, on: isJournal });

    const stored = story.append(0);
    await story.rig.time.advance(99);

    expect(story.log().durableEndOffset).toBe(story.log().endOffset - 1);
    await story.rig.run(stored);
    expect(story.log().durableEndOffset).toBe(story.log().endOffset);
  });

  it('are read from memory until their segment has them', async () => {
    const story = await Story.begin({ journal: roomy, manager: uncached });
    const since = story.disk.boundary;

    await storeRounds(story, 8);

    expect(story.steps('write', since).filter(isSegment)).toEqual([]);
    expect(await story.read()).toEqual(story.contents);
    expect(await story.rig.run(story.log().recordFrom(7 as Offset, story.log().endOffset))).toMatchObject({
      offset: 7,
    });
  });

  it('reach their segment in one write when the file of the journal is old', async () => {
    const story = await Story.begin({ journal: roomy });
    const since = story.disk.boundary;
    await storeRounds(story, 8);

    await story.rig.time.advance(JOURNAL_AGE_MS + 2000);

    expect(story.steps('write', since).filter(isSegment)).toHaveLength(1);
    expect(story.clears).toBe(1);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('continue when their segment is closed during a sync for the journal', async () => {
    const story = await Story.begin({ settings: { segmentBytes: 800 } });
    story.disk.faults.add({ operation: 'sync', effect: { kind: 'slow', delayMs: 100 }, on: isSegment });

    await storeRounds(story, 12);
    await story.rig.time.advance(JOURNAL_AGE_MS + 2000);

    expect(story.events('journal.')).toEqual([]);
    expect([story.log().describe().segmentCount, story.clears]).toEqual([2, 2]);
  });
});

it('a large group is written once, after the small ones before it', async () => {
  const story = await Story.begin({ journal: { bytes: 1 << 20 } });
  await storeRounds(story, 40);
  expect(story.records()).not.toEqual([]);
  const since = story.disk.boundary;

  await story.store([0], JOURNAL_GROUP_BYTES_MAX);

  expect(story.records(since)).toEqual([]);
  expect(await story.afterPowerLoss()).toEqual(story.contents);
});

describe('the files of the journal', () => {
  it('are not created until that is allowed', async () => {
    let isAllowed = false;
    const story = await Story.begin({ journal: { isAllowed: () => isAllowed } });
    await story.rig.time.advance(2000);
    expect(await story.journalFiles()).toEqual([]);

    isAllowed = true;
    await story.rig.time.advance(2000);
    await story.store();

    expect(story.records()).toHaveLength(1);
  });

  it('are created at the second attempt if the first one fails', async () => {
    let isAllowed = false;
    const story = await Story.begin({ journal: { isAllowed: () => isAllowed } });
    story.disk.faults.add({ operation: 'sync', effect: ioError, on: (path) => path.includes('journal-1') });
    isAllowed = true;
    await story.rig.time.advance(2000);
    expect(story.events('journal.')).toEqual(['journal.not_created']);
    expect(await story.journalFiles()).toEqual([]);

    await story.store();
    await story.rig.time.advance(2000);
    await story.store();

    expect(story.records()).not.toEqual([]);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('are removed by a clean shutdown, also with an append in flight', async () => {
    const story = await Story.begin();
    await story.store();
    const stored = story.append(0);
    await story.rig.time.runUntil(() => story.records().length === 2);

    await story.rig.run(Promise.all([story.manager.close(), stored]));

    const disk = story.disk.crash(allLost);
    expect(await story.journalFiles(disk)).toEqual([]);
    expect(await story.recover(disk)).toEqual(story.contents);
  });

  it('are replayed and removed by a start without a journal', async () => {
    const story = await Story.begin();
    await storeRounds(story, 2);
    const rig = story.after(story.disk.crash(allLost));

    const manager = await rig.open({ journal: undefined });

    expect(rig.events.map(({ event }) => event)).toContain('journal.replayed');
    expect(await story.read(rig, manager)).toEqual(story.contents);
    expect(await story.journalFiles(rig.disk)).toEqual([]);
  });
});

describe('a volume that is full after the acknowledgement', () => {
  async function stuck(): Promise<Story> {
    const story = await Story.begin({ partitions: 2, manager: uncached });
    await storeRounds(story, 2, [0, 1]);
    story.disk.capacityBytes = story.disk.usedBytes;
    await story.rig.time.advance(2000);
    expect(story.events('journal.')).toEqual(['journal.stuck']);
    return story;
  }

  it('refuses new records, serves the acknowledged ones, and keeps them at a power loss', async () => {
    const story = await stuck();

    await expect(story.rig.store(story.log(), batch())).rejects.toThrow('the disk is full');
    await story.rig.time.advance(2000);

    expect(story.log().state).toBe('noSpace');
    expect(await story.read()).toEqual(story.contents);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('is used again without a restart when it has space', async () => {
    const story = await stuck();
    await expect(story.rig.store(story.log(), batch())).rejects.toThrow('the disk is full');

    story.disk.capacityBytes = Number.POSITIVE_INFINITY;
    await story.rig.time.advance(2000);
    const since = story.disk.boundary;
    await storeRounds(story, 2, [0, 1]);

    expect(story.events('journal.')).toEqual(['journal.stuck', 'journal.resumed']);
    expect(story.records(since)).not.toEqual([]);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('lets the topic be deleted, which frees the journal', async () => {
    const story = await stuck();

    await story.rig.run(story.manager.deleteTopic(topicId));
    await story.rig.time.advance(2000);

    expect(story.events('journal.')).toEqual(['journal.stuck', 'journal.resumed']);
    expect(await story.afterPowerLoss()).toEqual([[], []]);
  });

  it('lets the next start replay the journal in the space of its unused file', async () => {
    const story = await Story.begin();
    await storeRounds(story, 2);
    const disk = story.disk.crash(allLost);
    disk.capacityBytes = disk.usedBytes;

    expect(story.records()).toHaveLength(2);
    expect(await story.recover(disk)).toEqual(story.contents);
  });

  it('keeps the journal at a shutdown', async () => {
    const story = await stuck();

    story.manager.noteLossReported();
    await story.rig.run(story.manager.close());

    expect(await story.afterPowerLoss()).toEqual(story.contents);
    const disk = story.disk.crash(allLost);
    disk.capacityBytes = Number.POSITIVE_INFINITY;
    expect((await story.after(disk).open()).isComplete).toBe(false);
  });
});

it('the journal is emptied and pauses while the volume has little space', async () => {
  const story = await Story.begin();
  await story.store();

  story.disk.capacityBytes = story.disk.usedBytes + (JOURNAL_FREE_SIZES_MIN - 1) * story.rig.journal!.bytes;
  await story.rig.time.advance(2000);
  await story.store();

  expect([story.records().length, story.clears]).toEqual([1, 1]);
});

describe('a disk error', () => {
  it.each(['write', 'sync'] as const)('in a %s of the journal ends the journal, and no log', async (operation) => {
    const story = await Story.begin({ partitions: 2 });
    await story.store([0, 1]);
    story.disk.faults.add({ operation, effect: ioError, on: isJournal });

    await storeRounds(story, 3, [0, 1]);

    expect(story.events('journal.')).toEqual(['journal.failed']);
    expect(story.manager.journalProblem?.event).toBe('failed');
    expect(await story.journalFiles()).toEqual([]);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('in a write of held bytes is retried', async () => {
    const story = await Story.begin();
    await story.store();
    story.disk.faults.add({ operation: 'write', effect: { ...ioError, writtenBytes: 30 }, on: isSegment });

    await story.rig.time.advance(JOURNAL_AGE_MS + 3000);

    expect(story.events('journal.')).toEqual(['journal.stuck', 'journal.resumed']);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it.each(['power loss', 'kill', 'shutdown'] as const)(
    'in the sync of a segment stops its log, and the start after a %s restores it',
    async (end) => {
      const story = await Story.begin({ partitions: 2 });
      await storeRounds(story, 2, [0, 1]);
      story.disk.faults.add({ operation: 'sync', effect: ioError, on: (path) => path.startsWith(directory) });
      await story.rig.time.advance(JOURNAL_AGE_MS + 3000);

      expect(story.log().state).toBe('failed');
      await story.store([1]);
      if (end === 'shutdown') await story.rig.run(story.manager.close());

      expect([story.events('journal.'), story.clears]).toEqual([['journal.stuck'], 0]);
      const disk = end === 'power loss' ? story.disk.crash(allLost) : story.disk.killProcess();
      expect(await story.recover(disk)).toEqual(story.contents);
      expect(await story.recover(disk.crash(allLost))).toEqual(story.contents);
    },
  );

  it('in the sync of a segment is final even if its cause is a lack of space', async () => {
    const story = await Story.begin();
    await storeRounds(story, 2);
    story.disk.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'noSpace' }, on: isSegment });
    await story.rig.time.advance(JOURNAL_AGE_MS + 3000);

    expect(story.log().state).toBe('failed');
    expect(story.events('log.waits_for_space')).toEqual([]);
  });

  it('during the replay refuses the start, and the next start succeeds', async () => {
    const story = await Story.begin();
    await storeRounds(story, 2);
    const disk = story.disk.crash(allLost);
    disk.faults.add({ operation: 'sync', effect: ioError, on: isSegment });

    await expect(story.after(disk).open()).rejects.toThrow(JournalError);

    expect(await story.recover(disk)).toEqual(story.contents);
    expect(await story.recover(disk.crash(allLost))).toEqual(story.contents);
  });
});

describe('the start after a power loss', () => {
  async function crashed(): Promise<{ readonly story: Story; readonly disk: VirtualDisk }> {
    const story = await Story.begin();
    await storeRounds(story, 3);
    expect(story.records()).toHaveLength(3);
    return { story, disk: story.disk.crash(allLost) };
  }

  it.each([0, 17, 22, 29])('is refused if byte %d of a header is damaged', async (position) => {
    const { story, disk } = await crashed();

    disk.flipBit(`${logsDirectory}/journal-0`, position);

    await expect(story.after(disk).open()).rejects.toThrow(JournalError);
    expect(await story.journalFiles(disk)).toEqual(['journal-0', 'journal-1']);
  });

  it.each([0, 9, 12, 19, 22, 40, 120])('is refused if byte %d of a middle record is damaged', async (at) => {
    const { story, disk } = await crashed();
    const { path, position } = story.records()[1]!;

    disk.flipBit(path, position + at);

    await expect(story.after(disk).open()).rejects.toThrow(JournalError);
  });

  it('is refused if a file was shortened', async () => {
    const { story, disk } = await crashed();
    const file = await story.rig.run(disk.open(`${logsDirectory}/journal-0`, 'write'));
    await story.rig.run(file.truncate(600));

    await expect(story.after(disk).open()).rejects.toThrow(JournalError);
  });

  it('drops a torn last record', async () => {
    const { story, disk } = await crashed();
    const { path, position, bytes } = story.records()[2]!;

    await overwrite(story, disk, { path, position: position + bytes.length - 40 }, new Uint8Array(40));

    expect(await story.recover(disk)).toEqual([story.contents[0]!.slice(0, -1)]);
  });

  it('ignores the records of an earlier use of the file', async () => {
    const story = await Story.begin();
    await storeRounds(story, 4);
    await story.rig.run(story.truncate(0, 3));
    await story.store();
    await story.rig.run(story.truncate(0, 3));

    await story.store();

    const [first, last] = [story.records()[0]!, story.records().at(-1)!];
    expect([last.path, last.position, last.bytes.length]).toEqual([first.path, first.position, first.bytes.length]);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('ignores a torn record whose data contains a record of another journal', async () => {
    const other = await Story.begin({ journal: { randomness: createSeededRandomness(2) } });
    await other.store();
    const story = await Story.begin();
    await story.store();
    await story.rig.store(story.log(), batchWith(other.records()[0]!.bytes));
    const disk = story.disk.crash(allLost);

    await overwrite(story, disk, story.records()[1]!, new Uint8Array(20));

    expect(await story.recover(disk)).toEqual(story.contents);
  });
});

describe('the memory of held bytes', () => {
  /** Appends a batch in a buffer of its own. The set contains the buffer until its last release. */
  async function storeTracked(story: Story, live: Set<Uint8Array>): Promise<void> {
    const bytes = batch({ values: ['x'.repeat(1000)] });
    const bufferRef = new BufferRef(bytes, bytes.length, (memory) => {
      expect(live.delete(bytes)).toBe(true);
      memory.fill(0xdb);
    });
    live.add(bytes);
    story.rig.append(story.log(), bufferRef.bytes, { bufferRef });
    bufferRef.release();
    await story.rig.run(story.log().sync());
  }

  it('is bounded while the segment is slow', async () => {
    const story = await Story.begin({ journal: { ...roomy, heldBytesMax: 8000 }, manager: uncached });
    const effect = { kind: 'slow', delayMs: 50 } as const;
    story.disk.faults.add({ operation: 'write', effect, on: isSegment, times: Number.POSITIVE_INFINITY });
    const live = new Set<Uint8Array>();
    let liveMax = 0;

    for (let round = 0; round < 25; round += 1) {
      await storeTracked(story, live);
      liveMax = Math.max(liveMax, live.size);
    }

    expect(story.records().length).toBeGreaterThan(10);
    expect(liveMax).toBeLessThanOrEqual(8000 / 1000);
    expect((await story.afterPowerLoss())[0]).toHaveLength(27);
  });

  it.each(['a shutdown', 'a truncation', 'a failed journal', 'a full volume', 'a deletion on a full volume'] as const)(
    'is released exactly once after %s',
    async (event) => {
      const story = await Story.begin({ journal: roomy, manager: uncached });
      const live = new Set<Uint8Array>();
      for (let round = 0; round < 3; round += 1) await storeTracked(story, live);
      expect(live.size).toBe(3);

      if (event === 'a failed journal') story.disk.faults.add({ operation: 'sync', effect: ioError, on: isJournal });
      await storeTracked(story, live);
      if (event.endsWith('a full volume')) story.disk.capacityBytes = story.disk.usedBytes;
      if (event === 'a truncation') await story.rig.run(story.truncate(0, 3));
      if (event === 'a deletion on a full volume') await story.rig.run(story.delete(0));
      if (event === 'a shutdown' || event === 'a full volume') await story.rig.run(story.manager.close());
      await story.rig.time.advance(2000);

      expect(live.size).toBe(0);
    },
  );
});

describe('a change of the flush policy', () => {
  it('to os acknowledges no record that a kill would lose', async () => {
    const story = await Story.begin();
    await story.store();
    story.disk.faults.add({ operation: 'write', effect: { kind: 'slow', delayMs: 100 }, on: isJournal });
    const log = story.log();
    const stored = story.append(0);
    await story.rig.time.advance(1);

    log.configure({ ...story.rig.settings, flushPolicy: 'os' });
    await story.rig.time.runUntil(() => log.durableEndOffset === log.endOffset);

    expect(story.records()).toHaveLength(2);
    await story.rig.run(stored);
    await story.store();
    expect(story.records()).toHaveLength(2);
    expect(await story.recover(story.disk.killProcess())).toEqual(story.contents);
  });

  it('to group syncs the earlier records before the journal takes one', async () => {
    const story = await Story.begin();
    const log = story.log();
    log.configure({ ...story.rig.settings, flushPolicy: 'os' });
    await story.rig.time.advance(10);
    story.rig.append(log, batch({ values: ['unsynced'] }));
    await story.rig.time.advance(10);

    log.configure(story.rig.settings);
    await storeRounds(story, 3);

    expect(story.records()).not.toEqual([]);
    const [records] = await story.afterPowerLoss();
    expect(records).toEqual(story.contents[0]!.toSpliced(2, 0, '2=unsynced'));
  });
});

function batchWith(value: Uint8Array): Uint8Array {
  const builder = new RecordBatchBuilder({ codec: 0, transactional: false });
  builder.tryAppend({ key: null, value, timestampMs: 1_704_067_200_000 });
  return builder.build(compression, nodeCrc32c);
}
