import { silentLogger, type TopicId } from '@ottla/base';
import { VirtualDisk, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { unconfirmedKeptMs } from '../../src/limits.ts';
import { SetAsideRecords } from '../../src/replication/set-aside-records.ts';

test('after a start, only unconfirmed records expire, and a file that the operator has removed is forgotten', async () => {
  const files = new VirtualDisk();
  const time = new VirtualTime();
  await files.makeDirectory('/logs/t');
  for (const name of ['0.diverged-5-9-1.log', '0.unconfirmed-9-10-2.log', '1.diverged-0-3-1.log.tmp'])
    await (await files.open(`/logs/t/${name}`, 'create')).close();
  let nowMs = 0;
  const logs = {
    files,
    logDirectory: '/logs',
    logManager: { topicIds: new Set(['t' as TopicId]) },
    spareBytes: () => Infinity,
  };
  const setAside = new SetAsideRecords({ ...logs, timers: time.timers, nowMs: () => nowMs, logger: silentLogger });

  setAside.start();
  await time.advance(10_000);
  expect(setAside.files).toMatchObject([{ startOffset: 5, isCommitted: true }, { isCommitted: false }]);
  nowMs = unconfirmedKeptMs;
  await time.advance(10_000);
  expect(await files.list('/logs/t')).toMatchObject([{ name: '0.diverged-5-9-1.log' }]);
  await files.remove('/logs/t/0.diverged-5-9-1.log');
  await time.advance(10_000);
  expect(setAside.files).toEqual([]);
});
