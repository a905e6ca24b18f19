/**
 * FAULT-71: the number of files that are open for writing is limited for any number of logs, and closing one loses
 * nothing.
 */
import { FileSystemError, type LeaderEpoch, type PartitionIndex } from '@ottla/base';
import { allLost, VirtualDisk } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import { type LogManager, type LogSettings, openLogManager, type PartitionLog } from '../src/index.ts';
import { OPEN_PARALLEL_MAX, WRITE_OPENS_PARALLEL_MAX } from '../src/limits.ts';
import { batch, Rig, readAll, topicId } from './rig.ts';

async function logsOf(
  rig: Rig,
  manager: LogManager,
  count: number,
  overrides: Partial<LogSettings> = {},
): Promise<PartitionLog[]> {
  const logs: PartitionLog[] = [];
  const settings = { ...rig.settings, ...overrides };
  for (let index = 0; index < count; index += 1)
    logs.push(await rig.run(manager.create(topicId, index as PartitionIndex, settings)));
  return logs;
}

/** Counts the open handles on segment files, and their maximum. */
function countOpen(rig: Rig): { readonly open: () => number; readonly most: () => number } {
  const { disk } = rig;
  const open = disk.open.bind(disk);
  let count = 0;
  let most = 0;
  disk.open = async (path, mode) => {
    const file = await open(path, mode);
    if (!path.endsWith('.log') || mode !== 'write') return file;
    count += 1;
    most = Math.max(most, count);
    const close = file.close.bind(file);
    file.close = () => {
      count -= 1;
      return close();
    };
    return file;
  };
  return { open: () => count, most: () => most };
}

/** A disk whose operations take a millisecond each, so that many logs are busy at the same time. */
async function slowRig(settings: Partial<LogSettings> = {}): Promise<Rig> {
  const plain = new Rig(undefined, settings);
  const disk = new VirtualDisk({ timing: { timers: plain.time.timers, delayMs: () => 1 } });
  const rig = Object.assign(plain, { disk });
  await rig.run(disk.makeDirectory('/data').then(() => disk.syncDirectory('/')));
  return rig;
}

/**
 * Refuses to open segment files, or to sync directories, as for a process without a free file descriptor, until `over`.
 */
function runOutOfFiles(
  rig: Rig,
  what: 'open' | 'syncDirectory',
  suffix = '.log',
): { readonly refused: () => number; over: () => void } {
  let refused = 0;
  const over = rig.disk.faults.add({
    operation: what,
    effect: { kind: 'error', code: 'tooManyOpenFiles' },
    times: Number.POSITIVE_INFINITY,
    on: (path) => {
      const isMet = what === 'syncDirectory' || path.endsWith(suffix);
      if (isMet) refused += 1;
      return isMet;
    },
  });
  return { refused: () => refused, over };
}

describe('files for writing', () => {
  it('are created for a few logs at a time, and a log with a full segment does not wait for them', async () => {
    const rig = await slowRig({ segmentBytes: 100 });
    const files = countOpen(rig);
    const logs = await logsOf(rig, await rig.open(), 6 * WRITE_OPENS_PARALLEL_MAX);
    const write = (log: PartitionLog): Promise<unknown> => {
      log.append(batch(), { leaderEpoch: 0 as LeaderEpoch, origin: 'client', nowMs: rig.time.clock.wallMs() });
      return log.sync();
    };
    const busy = logs.pop() as PartitionLog;
    await rig.run(write(busy));

    const firstWrites = Promise.all(logs.map(write));
    const openAfterRoll = await rig.run(write(busy).then(files.open));
    await rig.run(firstWrites);

    expect(openAfterRoll).toBeLessThan(3 * WRITE_OPENS_PARALLEL_MAX);
    expect(files.most()).toBeGreaterThan(logs.length);
  });

  it('stay open for the logs in use when one more log needs a file', async () => {
    const rig = await slowRig({ flushPolicy: 'os' });
    const files = countOpen(rig);
    const logs = await logsOf(rig, await rig.open({ writeFilesMax: 20 }), 21);

    for (const some of [logs.slice(0, 20), logs.slice(1)]) {
      for (const log of some)
        log.append(batch(), { leaderEpoch: 0 as LeaderEpoch, origin: 'client', nowMs: rig.time.clock.wallMs() });
      await rig.time.advance(200);
    }

    expect(files.open()).toBe(20);
  });

  it('are limited over many logs, without a loss of records, also after a power loss', async () => {
    const rig = new Rig();
    await rig.disk.makeDirectory('/data');
    await rig.disk.syncDirectory('/');
    const files = countOpen(rig);
    const manager = await rig.open({ writeFilesMax: 3 });
    const logs = await logsOf(rig, manager, 12);

    for (let round = 0; round < 3; round += 1) {
      for (const log of logs) await rig.store(log, batch({ values: [`${log.partition}-${round}`] }));
      expect(files.open()).toBeLessThanOrEqual(3);
    }

    const again = await rig.after(rig.disk.crash(allLost)).open();
    for (let index = 0; index < 12; index += 1) {
      const found = await readAll(rig, again.get(topicId, index as PartitionIndex)!);
      expect(found.map(({ value }) => value)).toEqual([`${index}-0`, `${index}-1`, `${index}-2`]);
    }
  });

  it('are limited when a killed node starts again: a log opens its file at its next write', async () => {
    const rig = new Rig();
    await rig.disk.makeDirectory('/data');
    await rig.disk.syncDirectory('/');
    for (const log of await logsOf(rig, await rig.open(), 40)) await rig.store(log, batch({ values: ['before'] }));

    const again = rig.after(rig.disk.crash(allLost));
    const files = countOpen(again);
    const manager = await again.open({ writeFilesMax: 3 });
    const openAfterStart = files.open();
    for (const log of manager.logs.values()) await again.store(log, batch({ values: ['after'] }));

    expect([openAfterStart, files.open(), files.most() <= OPEN_PARALLEL_MAX]).toEqual([0, 3, true]);
    for (const log of manager.logs.values())
      expect((await readAll(again, log)).map(({ value }) => value)).toEqual(['before', 'after']);
  });

  it('can be closed: the log still rolls, is checkpointed and is read like any other', async () => {
    const rig = new Rig(undefined, { segmentBytes: 300 });
    const manager = await rig.open({ writeFilesMax: 1 });
    const [one, two] = await logsOf(rig, manager, 2);

    for (let round = 0; round < 12; round += 1) {
      await rig.store(one!, batch({ values: [`one-${round}`] }));
      await rig.store(two!, batch({ values: [`two-${round}`] }));
    }
    const segments = one!.describe().segmentCount;
    await rig.run(manager.close());
    const again = await rig.open();

    expect(segments).toBeGreaterThan(2);
    const found = await readAll(rig, again.get(topicId, 0 as PartitionIndex)!);
    expect(found.map(({ value }) => value)).toEqual(Array.from({ length: 12 }, (_, round) => `one-${round}`));
  });

  it('of another log are closed if the process has no file descriptor left', async () => {
    const rig = new Rig();
    const manager = await rig.open();
    const logs = await logsOf(rig, manager, 2);
    await rig.store(logs[0]!, batch({ values: ['a'] }));
    const files = countOpen(rig);
    const open = rig.disk.open.bind(rig.disk);
    let refused = 0;
    rig.disk.open = (path, mode) => {
      if (!path.endsWith('.log') || mode !== 'write' || refused > 0) return open(path, mode);
      refused += 1;
      return Promise.reject(new FileSystemError('tooManyOpenFiles', path, 'no file is left'));
    };

    await rig.store(logs[1]!, batch({ values: ['b'] }));
    await rig.store(logs[0]!, batch({ values: ['c'] }), { leaderEpoch: 0 as LeaderEpoch });

    expect([refused, files.open()]).toEqual([1, 2]);
    expect((await readAll(rig, logs[0]!)).map(({ value }) => value)).toEqual(['a', 'c']);
    expect(logs.map(({ state }) => state)).toEqual(['open', 'open']);
  });

  it('are limited if logs without an imminent sync are first in the queue (policy os)', async () => {
    const rig = new Rig();
    await rig.disk.makeDirectory('/data');
    await rig.disk.syncDirectory('/');
    const files = countOpen(rig);
    const manager = await rig.open({ writeFilesMax: 3 });
    const lazy = await logsOf(rig, manager, 20, { flushPolicy: 'os' });
    const prompt = (await logsOf(rig, manager, 60)).slice(20);

    for (const log of [...lazy, ...prompt]) {
      rig.append(log, batch({ values: [`${log.partition}`] }));
      await rig.run(rig.time.advance(20));
    }

    expect([files.most(), lazy.every((log) => log.writtenEndOffset === 1)]).toEqual([3, true]);
    const again = await rig.after(rig.disk.crash(allLost)).open();
    for (const log of lazy.slice(0, 17)) expect(again.get(topicId, log.partition)?.endOffset).toBe(1);
  });

  it('are limited if many more logs are written at the same time', async () => {
    const rig = await slowRig();
    const files = countOpen(rig);
    const manager = await rig.open({ writeFilesMax: 3 });
    const logs = await logsOf(rig, manager, 40);

    for (let round = 0; round < 3; round += 1) for (const log of logs) rig.append(log, batch());
    await rig.run(Promise.all(logs.map((log) => log.sync())));

    expect(files.most()).toBe(3);
    expect(logs.map((log) => log.durableEndOffset)).toEqual(logs.map(() => 3));
  });

  it('remain open if the log is written to while its file is being closed, and nothing is lost', async () => {
    const rig = await slowRig({ flushPolicy: 'os' });
    const manager = await rig.open({ writeFilesMax: 1 });
    const [one, two] = await logsOf(rig, manager, 2);
    rig.append(one!, batch({ values: ['a'] }));
    await rig.time.runUntil(() => one!.writtenEndOffset === 1);
    rig.disk.faults.add({
      operation: 'sync',
      effect: { kind: 'slow', delayMs: 50 },
      on: (path) => path.endsWith('.log'),
    });

    rig.append(two!, batch({ values: ['b'] }));
    await rig.time.advance(10);
    rig.append(one!, batch({ values: ['c'] }));
    await rig.run(Promise.all([one!.sync(), two!.sync()]));

    const again = rig.after(rig.disk.crash(allLost));
    Object.assign(again, { time: rig.time });
    const reopened = await again.open();
    const found = [one, two].map((log) => readAll(again, reopened.get(topicId, log!.partition)!));
    expect((await Promise.all(found)).map((read) => read.map(({ value }) => value))).toEqual([['a', 'c'], ['b']]);
  });

  it('whose last sync fails stop their log, and no other one', async () => {
    const rig = new Rig(undefined, { flushPolicy: 'os' });
    const manager = await rig.open({ writeFilesMax: 1 });
    const [one, two] = await logsOf(rig, manager, 2);
    rig.append(one!, batch());
    await rig.time.advance(1);
    rig.disk.faults.add({
      operation: 'sync',
      effect: { kind: 'error', code: 'io' },
      on: (path) => path.endsWith('.log'),
    });

    rig.append(two!, batch());
    await rig.time.advance(1);

    expect([one!.state, two!.state, two!.writtenEndOffset]).toEqual(['failed', 'open', 1]);
  });

  it.each(['open', 'syncDirectory'] as const)(
    'are created later for a log that kept its appends because the process had no file descriptor at %s',
    async (what) => {
      const rig = new Rig();
      await rig.disk.makeDirectory('/data');
      await rig.disk.syncDirectory('/');
      const { log } = await rig.withManager();
      const none = runOutOfFiles(rig, what);

      rig.append(log, batch({ values: ['a'] }));
      await rig.time.advance(1000);
      rig.append(log, batch({ values: ['b'] }));
      await rig.time.advance(1000);
      expect([none.refused() > 2, log.state, log.endOffset, log.durableEndOffset]).toEqual([true, 'open', 2, 0]);
      expect(rig.events.filter(({ event }) => event === 'log.waits_for_file')).toHaveLength(1);
      none.over();
      await rig.time.advance(1000);

      expect([log.state, log.durableEndOffset]).toEqual(['open', 2]);
      const again = rig.after(rig.disk.crash(allLost));
      expect((await readAll(again, await again.log())).map(({ value }) => value)).toEqual(['a', 'b']);
    },
  );

  it('that are still missing when the log is closed fail its appends', async () => {
    const rig = new Rig();
    const { manager, log } = await rig.withManager();
    const failed: number[] = [];
    log.listen({ onDurable: () => undefined, onRolledBack: () => undefined, onFailed: (end) => failed.push(end) });
    runOutOfFiles(rig, 'open');
    rig.append(log, batch());
    await rig.time.advance(1000);

    await rig.run(manager.close());

    expect(failed).toEqual([0]);
  });
});

describe('a process without a free file descriptor', () => {
  it.each(['open', 'syncDirectory'] as const)('takes no partition offline at its start (%s)', async (what) => {
    const rig = new Rig();
    await rig.disk.makeDirectory('/data');
    await rig.disk.syncDirectory('/');
    const logs = await logsOf(rig, await rig.open(), 3);
    for (const log of logs) await rig.store(log, batch());
    const again = rig.after(rig.disk.crash(allLost));
    const none = runOutOfFiles(again, what);

    const opening = openLogManager(again.options());
    await again.time.advance(1000);
    const refused = none.refused();
    none.over();
    const manager = await again.run(opening);

    expect([refused > 2, manager.offline, manager.logs.size]).toEqual([true, [], 3]);
    for (const log of manager.logs.values()) expect(log.endOffset).toBe(1);
  });

  it.each(['open', 'syncDirectory'] as const)('creates and deletes partitions later (%s)', async (what) => {
    const rig = new Rig();
    const manager = await rig.open();
    const none = runOutOfFiles(rig, what, '');

    const making = manager.create(topicId, 0 as PartitionIndex, rig.settings);
    await rig.time.advance(1000);
    none.over();
    const log = await rig.run(making);
    await rig.store(log, batch());
    const noneAgain = runOutOfFiles(rig, what, '');
    const removing = manager.delete(topicId, 0 as PartitionIndex);
    await rig.time.advance(1000);
    noneAgain.over();
    await rig.run(removing);

    expect([none.refused() > 2, manager.logs.size]).toEqual([true, 0]);
    expect((await rig.after(rig.disk.crash(allLost)).open()).logs.size).toBe(0);
  });

  it('keeps a log whose end is rolled back on a full volume', async () => {
    const rig = new Rig();
    const { log } = await rig.withManager();
    await rig.store(log, batch({ values: ['a'] }));
    const full = rig.disk.faults.add({
      operation: 'write',
      effect: { kind: 'error', code: 'noSpace' },
      times: Number.POSITIVE_INFINITY,
    });
    const none = runOutOfFiles(rig, 'syncDirectory');

    rig.append(log, batch({ values: ['b'] }));
    await rig.time.advance(1000);
    const during = log.state;
    full();
    none.over();
    await rig.time.advance(2000);
    await rig.store(log, batch({ values: ['c'] }));

    expect([none.refused() > 2, during, log.state]).toEqual([true, 'noSpace', 'open']);
    expect((await readAll(rig, log)).map(({ value }) => value)).toEqual(['a', 'c']);
  });
});
