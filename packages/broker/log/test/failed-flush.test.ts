/** A flush ends also if the bytes that it should sync were given up before it began. FAULT-903. */
import { VirtualDisk } from '@ottla/testing';
import { expect, test } from 'vitest';
import type { PartitionLog } from '../src/index.ts';
import { batch, Rig } from './rig.ts';

async function withUnsyncedRecord(): Promise<{ readonly rig: Rig; readonly log: PartitionLog }> {
  const plain = new Rig(undefined, { flushPolicy: 'os' });
  // On a disk without delays, the rollback would end by itself while a flush repeats its sync.
  const disk = new VirtualDisk({ timing: { timers: plain.time.timers, delayMs: () => 1 } });
  const rig = Object.assign(plain, { disk });
  const log = await rig.log();
  rig.append(log, batch());
  await rig.time.runUntil(() => log.durableEndOffset > 0, 1000);
  return { rig, log };
}

test('a sync is rejected while the log takes back a write to a full volume, and succeeds afterwards', async () => {
  const { rig, log } = await withUnsyncedRecord();
  rig.disk.faults.add({ operation: 'write', effect: { kind: 'error', code: 'noSpace' }, times: 1 });
  const rejected = new Promise((resolve) => {
    const onRolledBack = (): void => void log.sync().catch(resolve);
    log.listen({ onDurable: () => undefined, onRolledBack, onFailed: () => undefined });
  });

  rig.append(log, batch());

  expect(await rig.run(rejected)).toMatchObject({ code: 'noSpace' });
  await rig.time.runUntil(() => log.state === 'open', 60_000);
  await rig.run(log.sync());
});
