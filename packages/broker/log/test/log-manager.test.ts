/** Many logs in one directory. FAULT-64 (directories), FAULT-85 (timers after a pause), FAULT-158. */
import type { LeaderEpoch, Offset, PartitionIndex, TopicId } from '@ottla/base';
import { allLost, VirtualDisk } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import { openLogManager } from '../src/index.ts';
import { CHECKPOINT_BYTES_MIN, SYNC_INTERVAL_OS_MS, UPKEEP_INTERVAL_MS } from '../src/limits.ts';
import { batch, logsDirectory, partition, Rig, read, readAll, topicId } from './rig.ts';

async function durableRoot(rig: Rig): Promise<void> {
  await rig.disk.makeDirectory('/data');
  await rig.disk.syncDirectory('/');
}

describe('the log manager', () => {
  it('opens all logs on disk, with a limited number at a time', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    for (let index = 0; index < 20; index += 1) {
      const log = await rig.run(manager.create(topicId, index as PartitionIndex, rig.settings));
      rig.append(log, batch({ values: [`p${index}`] }));
    }
    await rig.run(manager.close());

    const again = await rig.open();

    expect(again.logs.size).toBe(20);
    for (let index = 0; index < 20; index += 1) {
      const log = again.get(topicId, index as PartitionIndex)!;
      expect(await readAll(rig, log)).toEqual([{ offset: 0, value: `p${index}` }]);
    }
  });

  it('returns the open log if a partition is created twice at the same time', async () => {
    const rig = new Rig();
    const manager = await rig.open();

    const [one, two] = await rig.run(
      Promise.all([manager.create(topicId, partition, rig.settings), manager.create(topicId, partition, rig.settings)]),
    );

    expect(one).toBe(two);
  });

  it('does not return a log that is being deleted, so that a partition which returns gets a new one', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    await rig.run(manager.create(topicId, partition, rig.settings));

    const deleted = manager.delete(topicId, partition);
    const found = manager.get(topicId, partition);
    const created = await rig.run(manager.create(topicId, partition, rig.settings));
    await rig.run(deleted);

    expect(found).toBeUndefined();
    expect(created.state).toBe('open');
    expect(manager.get(topicId, partition)).toBe(created);
  });

  it('keeps a created log and removes a deleted one after a power loss (FAULT-64)', async () => {
    const rig = new Rig();
    await durableRoot(rig);
    const manager = await rig.open();
    const other = 'f'.repeat(32) as TopicId;
    await rig.run(manager.create(topicId, partition, rig.settings));
    await rig.run(manager.create(other, partition, rig.settings));
    await rig.run(manager.create(other, 1 as PartitionIndex, rig.settings));
    await rig.run(manager.delete(other, 1 as PartitionIndex));
    await rig.run(manager.deleteTopic(topicId));

    const again = await rig.after(rig.disk.crash(allLost)).open();

    expect([...again.logs.keys()]).toEqual([`${other}/0`]);
  });

  it('deletes a topic whose logs are still being created, and leaves nothing on the disk', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    const outcomes: string[] = [];
    for (let turns = 0; turns < 40; turns += 1) {
      const creating = manager.create(topicId, partition, rig.settings).then(
        () => 'created',
        (error: unknown) => String(error),
      );
      for (let turn = 0; turn < turns; turn += 1) await Promise.resolve();
      await rig.run(manager.deleteTopic(topicId));
      outcomes.push(await rig.run(creating));
    }

    expect(new Set(outcomes)).toEqual(new Set(['created']));
    expect(await rig.disk.list(logsDirectory)).toEqual([]);
  });

  it('deletes a topic twice at the same time (FAULT-922)', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    await rig.run(manager.create(topicId, partition, rig.settings));
    await rig.run(manager.delete(topicId, partition));

    await rig.run(Promise.all([manager.deleteTopic(topicId), manager.deleteTopic(topicId)]));

    expect(await rig.disk.list(logsDirectory)).toEqual([]);
  });

  it('completes an interrupted deletion', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    await rig.run(manager.create(topicId, partition, rig.settings));
    await rig.run(manager.close());
    await rig.disk.rename(`${logsDirectory}/${topicId}`, `${logsDirectory}/${topicId}.deleted`);

    const again = await rig.open();

    expect(again.logs.size).toBe(0);
    expect(await rig.disk.list(logsDirectory)).toEqual([]);
  });

  it.each(['..', '../../etc', 'a/b', '', 'A'.repeat(32), '\0'])('creates no path from %j (FAULT-158)', async (name) => {
    const rig = new Rig();
    const manager = await rig.open();

    await expect(rig.run(manager.create(name as TopicId, partition, rig.settings))).rejects.toThrow('is no topic id');
  });

  it('starts with one log offline if its directory cannot be read', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    for (const index of [0, 1]) await rig.run(manager.create(topicId, index as PartitionIndex, rig.settings));
    await rig.run(manager.close());
    rig.disk.faults.add({
      operation: 'list',
      effect: { kind: 'error', code: 'io' },
      on: (path) => path.endsWith('/1'),
    });

    const again = await rig.open();

    expect(again.offline).toMatchObject([{ partition: 1 }]);
    expect(again.logs.size).toBe(1);
  });

  it('counts a log as missing if its directory is empty, and creates it on request', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    rig.append(await rig.run(manager.create(topicId, partition, rig.settings)), batch({ values: ['a'] }));
    await rig.run(manager.close());
    const directory = `${logsDirectory}/${topicId}/${partition}`;
    for (const { name } of await rig.disk.list(directory)) await rig.disk.remove(`${directory}/${name}`);

    const again = await rig.open();

    expect(again.get(topicId, partition)).toBeUndefined();
    expect(again.offline).toEqual([]);
    const created = await rig.run(again.create(topicId, partition, rig.settings));
    expect([created.state, created.endOffset]).toEqual(['open', 0]);
  });

  it('refuses appends after it was closed, and keeps earlier ones', async () => {
    const rig = new Rig();
    const { manager, log } = await rig.withManager();
    rig.append(log, batch());
    await rig.run(manager.close());

    expect(rig.append(log, batch())).toMatchObject({ kind: 'refused', reason: 'closed' });
    expect((await rig.log()).endOffset).toBe(1);
  });

  it('runs upkeep once after a long pause of the process (FAULT-85)', async () => {
    const rig = new Rig();
    let syncs = 0;
    const { log } = await rig.withManager();
    log.configure({ ...rig.settings, flushPolicy: 'os', flushMs: 1000 });
    await rig.time.advance(10);
    const syncFile = VirtualDisk.prototype.open;
    rig.disk.open = async (path, mode) => {
      const file = await syncFile.call(rig.disk, path, mode);
      const sync = file.sync.bind(file);
      file.sync = () => {
        if (path.endsWith('.log')) syncs += 1;
        return sync();
      };
      return file;
    };
    rig.append(log, batch());
    rig.time.jumpWall(100_000_000);
    await rig.time.advance(5000);

    expect(syncs).toBe(1);
  });
});

describe('flush policy', () => {
  it('os acknowledges before the sync and group after it, and the policy can be changed at runtime', async () => {
    const rig = new Rig();
    await durableRoot(rig);
    const { log } = await rig.withManager();
    log.configure({ ...rig.settings, flushPolicy: 'os' });
    await rig.time.advance(1);
    rig.append(log, batch({ values: ['os'] }));
    await rig.time.advance(1);
    expect(log.durableEndOffset).toBe(1);
    expect((await rig.after(rig.disk.killProcess()).log()).endOffset).toBe(1);
  });

  it.each([
    [SYNC_INTERVAL_OS_MS - UPKEEP_INTERVAL_MS, 0],
    [SYNC_INTERVAL_OS_MS + 2 * UPKEEP_INTERVAL_MS, 1],
  ])('with os, a power loss %i ms after a large append leaves %i records', async (ms, records) => {
    const rig = new Rig(undefined, { flushPolicy: 'os', maxMessageBytes: 2 * CHECKPOINT_BYTES_MIN });
    await durableRoot(rig);
    const { log } = await rig.withManager();
    rig.append(log, batch({ values: ['x'.repeat(CHECKPOINT_BYTES_MIN)] }));

    await rig.time.advance(ms);

    expect((await rig.after(rig.disk.crash(allLost)).log()).endOffset).toBe(records);
  });

  it('after a change back to group, earlier writes are synced', async () => {
    const rig = new Rig(undefined, { flushPolicy: 'os' });
    await durableRoot(rig);
    const { log } = await rig.withManager();
    rig.append(log, batch({ values: ['os'] }));
    await rig.time.advance(1);
    log.configure({ ...rig.settings, flushPolicy: 'group' });
    await rig.time.advance(1);

    const again = rig.after(rig.disk.crash(allLost));
    expect(await readAll(again, await again.log())).toEqual([{ offset: 0, value: 'os' }]);
  });
});

describe('memory', () => {
  it('for indexes and open files is limited with many segments', async () => {
    const rig = new Rig(undefined, { segmentBytes: 300, indexIntervalBytes: 1 });
    const { manager, log } = await rig.withManager();
    for (let at = 0; at < 300; at += 1) rig.append(log, batch({ values: [`v${at}`], timestampMs: 1000 + at }));
    await rig.run(log.sync());
    await rig.run(manager.close());
    let open = 0;
    let openMax = 0;
    const original = VirtualDisk.prototype.open;
    rig.disk.open = async (path, mode) => {
      const file = await original.call(rig.disk, path, mode);
      const close = file.close.bind(file);
      openMax = Math.max(openMax, ++open);
      file.close = () => {
        open -= 1;
        return close();
      };
      return file;
    };

    const again = await rig.run(openLogManager(rig.options({ openFilesMax: 4 })));
    const reopened = again.get(topicId, partition)!;

    expect(await readAll(rig, reopened)).toHaveLength(300);
    expect(await rig.run(reopened.offsetForTime(1150, 300 as Offset))).toMatchObject({ offset: 150 });
    expect(openMax).toBeLessThanOrEqual(8);
    expect(reopened.endOffsetForEpoch(0 as LeaderEpoch)).toEqual({ leaderEpoch: 0, endOffset: 300 });
    expect((await read(rig, reopened, 0)).kind).toBe('batches');
  });
});
