/** When the writers of a turn begin, and when they wait. */
import type { Timers } from '@ottla/base';
import { VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { CommitLoop } from '../src/commit/commit-loop.ts';
import { CHECKPOINT_BYTES_MIN, SYNC_INTERVAL_OS_MS, TURN_BYTES_MAX, TURN_LOG_BYTES_MAX } from '../src/limits.ts';
import { isJournal, isSegment, Story } from './journaled.ts';
import { batch } from './rig.ts';

/** Lets each of these logs append, and returns how many writers have begun before and after the end of the turn. */
function begun(logs: number, bytesOfEach: number): readonly [number, number] {
  const [next, soon]: [(() => void)[], (() => void)[]] = [[], []];
  const timers: Timers = {
    after: () => expect.fail('a turn needs no timer'),
    next: (task) => void next.push(task),
    soon: (task) => void soon.push(task),
  };
  const loop = new CommitLoop({ timers, clock: new VirtualTime().clock }, undefined);
  let count = 0;
  for (let log = 0; log < logs; log += 1) {
    loop.add({
      beginGroup: () => {
        count += 1;
        return 'refused';
      },
      recordBegan: () => expect.fail('there is no journal'),
      recordEnded: () => expect.fail('there is no journal'),
    });
    loop.noteBytes(bytesOfEach);
  }
  for (const task of next) task();
  const early = count;
  for (const task of soon) task();
  return [early, count];
}

test.each([
  ['a few bytes of one log wait for the end of the turn', 1, TURN_LOG_BYTES_MAX - 1, 0],
  ['many bytes of one log do not', 1, TURN_LOG_BYTES_MAX, 1],
  ['small appends of many logs wait', 64, TURN_BYTES_MAX / 64 - 1, 0],
  ['unless they are many bytes together', 64, TURN_BYTES_MAX / 64, 64],
])('%s, and each writer is called once', (_, logs, bytes, early) => {
  expect(begun(logs, bytes)).toEqual([early, logs]);
});

test('the appends of all logs that arrive during a record are the next record', async () => {
  const story = await Story.begin({ partitions: 3 });
  story.disk.faults.add({ operation: 'sync', effect: { kind: 'slow', delayMs: 100 }, on: isJournal });
  const stored: Promise<void>[] = [];

  for (const partition of [0, 1, 0, 2, 1]) {
    stored.push(story.append(partition));
    await story.rig.time.advance(10);
  }
  await story.rig.run(Promise.all(stored));

  expect(story.records()).toHaveLength(2);
  expect(await story.afterPowerLoss()).toEqual(story.contents);
});

/** Both files are full, because the segment of partition 0 is slow. An append to partition 1 has waited for 100 ms. */
async function full(): Promise<{ readonly story: Story; readonly stored: Promise<void> }> {
  const story = await Story.begin({ partitions: 2 });
  story.disk.faults.add({ operation: 'write', effect: { kind: 'slow', delayMs: 500 }, on: isSegment });
  for (let round = 0; round < 2; round += 1) await story.store([0], 700);
  const stored = story.append(1, 700);
  await story.rig.time.advance(100);
  expect(story.log(1).describe().pendingBytes).toBeGreaterThan(700);
  return { story, stored };
}

test('an append waits for a full journal, and then goes through it', async () => {
  const { story, stored } = await full();

  await story.rig.run(stored);

  expect(story.records()).toHaveLength(3);
  expect(await story.afterPowerLoss()).toEqual(story.contents);
});

test.each([
  ['is stuck', isSegment],
  ['has failed', isJournal],
])('a waiting append is synced in its segment when the journal %s', async (_, on) => {
  const { story, stored } = await full();

  story.disk.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' }, on });
  await story.rig.run(stored);

  expect(story.records()).toHaveLength(2);
  expect(await story.afterPowerLoss()).toEqual(story.contents);
});

test('a shutdown stores a waiting append', async () => {
  const { story, stored } = await full();

  await story.rig.run(Promise.all([story.manager.close(), stored]));

  expect(await story.afterPowerLoss()).toEqual(story.contents);
});

test('the periodic syncs of policy os leave one of four threads to the writes', async () => {
  let isSlow = false;
  let syncs = 0;
  const delayMs = (operation: string): number => {
    if (!isSlow || operation !== 'sync') return 0;
    syncs += 1;
    return 10 * SYNC_INTERVAL_OS_MS;
  };
  const settings = { flushPolicy: 'os', maxMessageBytes: 2 * CHECKPOINT_BYTES_MIN } as const;
  const story = await Story.begin({ partitions: 4, settings, delayMs });
  const values = ['x'.repeat(CHECKPOINT_BYTES_MIN)];
  for (const partition of [0, 1, 2, 3])
    story.rig.append(story.log(partition), batch({ values, timestampMs: story.rig.nowMs }));

  isSlow = true;
  await story.rig.time.advance(2 * SYNC_INTERVAL_OS_MS);

  expect(syncs).toBe(3);
});
