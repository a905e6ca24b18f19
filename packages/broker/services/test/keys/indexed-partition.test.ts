import { Budget, type Offset, silentLogger, silentMetrics, ThrottledLog } from '@ottla/base';
import { KeyIndexShared } from '@ottla/log';
import type { Partition } from '@ottla/partitions';
import { VirtualDisk, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { keyedBatch } from '../../../log/test/compacted.ts';
import { Rig } from '../../../log/test/rig.ts';
import { IndexedPartition } from '../../src/keys/indexed-partition.ts';

const stepsMax = 100;

/** Ends a loop that never lets the event loop turn, which no timeout could. */
class CountingBudget extends Budget {
  steps = 0;

  override use<Result>(amount: number, work: () => Promise<Result>): Promise<Result> {
    this.steps += 1;
    return this.steps < stepsMax ? super.use(amount, work) : Promise.reject(new Error('too many steps'));
  }
}

test.each(['runDueWork', 'caughtUp'] as const)('%s ends if a running truncation removes its goal', async (method) => {
  const time = new VirtualTime();
  const rig = Object.assign(new Rig(new VirtualDisk({ timing: { timers: time.timers, delayMs: () => 1 } })), { time });
  const { log } = await rig.withManager();
  for (const key of 'abcd') await rig.store(log, keyedBatch({ records: [[key, 'v']] }));
  log.noteHighWatermark(log.endOffset);
  const disk = new CountingBudget(1);
  const context = {
    clock: time.clock,
    timers: time.timers,
    shared: new KeyIndexShared({ ...rig.options().ports, metrics: silentMetrics }, () => 1),
    diskSpace: { freeBytes: -1, minBytes: 0 },
    turns: { scan: new Budget(1), upkeep: new Budget(1) },
    steps: { disk, bucket: disk },
    problems: new ThrottledLog(silentLogger, time.clock),
  };
  const indexed = new IndexedPartition(
    context,
    { log, records: log, isClosed: false } as unknown as Partition,
    Promise.resolve(),
  );

  await rig.run(Promise.allSettled([log.truncateTo(2 as Offset), indexed[method]()]));

  expect(disk.steps).toBeLessThan(stepsMax);
  expect((await rig.run(indexed.caughtUp())).endOffset).toBe(2);
});
