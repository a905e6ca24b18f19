/** The files of the journal: their checksums, growth, erasure and directory. */
import { nodeCrc32c } from '@ottla/platform-node';
import { allLost, enumerateCrashes, type VirtualDisk } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import { JOURNAL_ERASE_MS, JOURNAL_FIRST_FILE_BYTES, JOURNAL_GROUP_BYTES_MAX } from '../src/index.ts';
import { crcOfBatches } from '../src/journal/record-crc.ts';
import { isJournal, Story } from './journaled.ts';
import { batch, logsDirectory, smallJournal } from './rig.ts';

const paths = [`${logsDirectory}/journal-0`, `${logsDirectory}/journal-1`] as const;

it('the checksum that follows from those of the batches is that of their bytes', () => {
  const lengths = [...Array.from({ length: 600 }, (_, length) => length), 16_384, 70_001, JOURNAL_GROUP_BYTES_MAX];
  let previous = 0;
  for (const length of lengths) {
    const batches = Buffer.concat([batch({ values: ['x'.repeat(length)] }), batch()]);
    const expected = nodeCrc32c(batches, previous);

    expect(crcOfBatches(batches, previous)).toBe(expected);
    previous = expected;
  }
});

it('a file grows after it was full, and a crash meanwhile loses nothing', async () => {
  const grownBytes = JOURNAL_FIRST_FILE_BYTES + 4096;
  const story = await Story.begin({ journal: { bytes: 2 * grownBytes } });
  while (story.records().length === 0) await story.store();
  for (let round = 0; round < 9; round += 1) await story.store([0], 120_000);
  await story.rig.time.advance(100);

  const found = await story.rig.run(Promise.all(paths.map((path) => story.disk.stat(path))));

  expect(found.map((file) => file?.size)).toEqual([grownBytes, JOURNAL_FIRST_FILE_BYTES]);
  const at = (boundary: number): boolean => boundary > story.disk.boundary - 4;
  for (const point of enumerateCrashes(story.disk, { unitsMax: 0, samples: 1, at }))
    story.expectAt(point.boundary, await story.recover(point.disk(), point.description), point.description);
});

it.each(['idle', 'in use'])('an old record is erased from a journal that is %s', async (use) => {
  const story = await Story.begin();
  for (let round = 0; round < 2; round += 1) await story.store([0], 800);
  const haveValue = async (): Promise<boolean[]> => {
    const files = await story.rig.run(Promise.all(paths.map((path) => story.disk.readFile(path))));
    return files.map((bytes) => Buffer.from(bytes).includes('xxxx'));
  };
  await story.rig.time.advance(30_000);
  expect(await haveValue()).toEqual([true, true]);

  for (let passedMs = 0; passedMs < JOURNAL_ERASE_MS; passedMs += 6000) {
    if (use === 'in use') await story.store();
    await story.rig.time.advance(6000);
  }

  expect(await haveValue()).toEqual([false, false]);
  expect(await story.afterPowerLoss()).toEqual(story.contents);
});

describe('a journal in a directory of its own', () => {
  const path = '/fast';

  async function written(isAllowed = true): Promise<Story> {
    const story = await Story.begin({ journal: { ownDirectory: { path, isAllowed: () => isAllowed } } });
    await story.store();
    return story;
  }

  const filesIn = async (story: Story, disk: VirtualDisk): Promise<string[]> =>
    (await story.rig.run(disk.list(path))).map(({ name }) => `${path}/${name}`).filter(isJournal);

  it('is replayed and removed also after the setting has changed', async () => {
    const story = await written();
    const disk = story.disk.crash(allLost);
    expect(await filesIn(story, disk)).toContain(story.records().at(-1)?.path);

    story.rig.journal = smallJournal();

    expect(await story.recover(disk)).toEqual(story.contents);
    expect([await filesIn(story, disk), await story.journalFiles(disk)]).toEqual([[], []]);
  });

  it.each([0, 1, 'all'] as const)('refuses a start without its files (%s), until they are back', async (which) => {
    const story = await written();
    const disk = story.disk.crash(allLost);
    const missing = which === 'all' ? path : (await filesIn(story, disk))[which]!;
    await story.rig.run(disk.rename(missing, '/away'));

    await expect(story.after(disk).open()).rejects.toThrow(/the journal is in \/fast\/journal-\w+, which is missing/);

    await story.rig.run(disk.rename('/away', missing));
    expect(await story.recover(disk)).toEqual(story.contents);
  });

  it('can be given up as the refusal advises, with the loss of its records', async () => {
    const story = await written();
    const disk = story.disk.crash(allLost);
    await story.rig.run(disk.removeDirectory(path));

    for (const link of paths) await story.rig.run(disk.remove(link));

    expect(await story.recover(disk)).toEqual([story.contents[0]!.slice(0, -1)]);
  });

  it('is not needed after a clean stop', async () => {
    const story = await written();
    await story.rig.run(story.manager.close());
    expect(await filesIn(story, story.disk)).toEqual([]);

    await story.rig.run(story.disk.removeDirectory(path));

    expect(await story.recover(story.disk)).toEqual(story.contents);
  });

  it('refuses an unusable directory, and the next start still knows of the clean stop', async () => {
    const story = await written();
    story.manager.noteLossReported();
    await story.rig.run(story.manager.close());
    const otherNode = await story.rig.run(story.disk.lock(path));

    await expect(story.after(story.disk).open()).rejects.toThrow('cannot be used');

    await story.rig.run(otherNode.release());
    expect((await story.after(story.disk).open()).isComplete).toBe(true);
  });

  it('is not taken from a running node by a start on a copy of its data', async () => {
    const story = await written();

    await expect(story.after(story.disk).open({ journal: undefined })).rejects.toThrow('cannot be used');

    expect(await filesIn(story, story.disk)).toHaveLength(2);
  });

  it('stops no log when its volume fails', async () => {
    const story = await written();
    const on = (file: string): boolean => file.startsWith(path);
    for (const operation of ['write', 'remove'] as const)
      story.disk.faults.add({ operation, on, effect: { kind: 'error', code: 'io' }, times: Number.POSITIVE_INFINITY });

    await story.store();
    await story.rig.time.advance(100);

    expect(story.events('journal.')).toEqual(['journal.failed', 'journal.not_removed', 'journal.not_removed']);
    expect(await story.journalFiles()).toEqual([]);
    expect(await story.afterPowerLoss()).toEqual(story.contents);
  });

  it('stays beside the logs while an earlier version may open them', async () => {
    const story = await written(false);

    expect(story.events('journal.')).toEqual(['journal.directory_unused']);
    expect(story.records().map((record) => record.path)).toEqual([paths[0]]);
  });
});
