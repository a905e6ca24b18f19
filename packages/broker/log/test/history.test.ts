/** The size of a coordinator's log and the producer states follow what is live, not the history. */
import { expect, test } from 'vitest';
import { ENDED_PRODUCERS_KEPT, REPLAYED_ROLL_MS_MIN, STANDBY_WAIT_MS_MAX } from '../src/limits.ts';
import { ProducerStates } from '../src/producers/producer-states.ts';
import { committedRecords, keyedBatch, storeAll } from './compacted.ts';
import { Rig } from './rig.ts';

const padding = 'x'.repeat(10_000);

async function compactedLog(isReplayed: boolean) {
  const rig = new Rig(undefined, { compacted: true, retentionMs: -1, isReplayed });
  const { log } = await rig.withManager();
  /** Writes 20 values of one key. */
  const write = async (): Promise<void> => {
    await storeAll(
      rig,
      log,
      Array.from({ length: 20 }, () => keyedBatch({ records: [['key', padding]] })),
    );
    log.noteHighWatermark(log.endOffset);
  };
  const offsetsAfter = async (ms: number): Promise<number[]> => {
    await rig.time.advance(ms);
    return (await committedRecords(rig, log)).map(({ offset }) => offset);
  };
  return { log, write, offsetsAfter };
}

test('a log that was written without early compaction shrinks without a further append', async () => {
  const { log, write, offsetsAfter } = await compactedLog(false);
  await write();
  expect(await offsetsAfter(REPLAYED_ROLL_MS_MIN)).toHaveLength(20);

  log.configure({ ...log.settings, isReplayed: true });

  expect(await offsetsAfter(REPLAYED_ROLL_MS_MIN)).toEqual([19]);
});

test('early compaction waits while a standby copies its point, but not for one that is gone', async () => {
  const { log, write, offsetsAfter } = await compactedLog(true);
  log.noteRecoveryPoint(5);
  await write();
  expect(await offsetsAfter(REPLAYED_ROLL_MS_MIN)).toHaveLength(20);

  log.noteRecoveryPoint(20);
  log.noteRecoveryPoint(20);
  await write();

  expect(await offsetsAfter(REPLAYED_ROLL_MS_MIN)).toHaveLength(21);
  expect(await offsetsAfter(STANDBY_WAIT_MS_MAX)).toEqual([39]);
});

test('a log forgets old producers between two transactions, and no others', () => {
  const states = new ProducerStates();
  const batch = { producerEpoch: 0, baseSequence: 0, lastSequence: 0, isTransactional: true, timestampMs: 0 };
  const end = (producerId: number, producerEpoch: number, offset: number, nowMs: number) =>
    states.noteMarker({ producerId, producerEpoch, coordinatorEpoch: 0, offset, aborted: false }, nowMs);
  const kept = { open: 0, sameEpoch: 1, uncommitted: 2, recent: 3 };
  for (let id = 0; id < 1_000; id += 1)
    states.note({ ...batch, producerId: id }, { startOffset: id, endOffset: id + 1, nowMs: 0 });
  end(kept.sameEpoch, 0, 1_000, 0);
  end(kept.uncommitted, 1, 2_000, 0);
  end(kept.recent, 1, 1_001, 11);
  for (let id = 4; id < 1_000; id += 1) end(id, 1, 1_000 + id, 0);

  states.forgetEnded(10, 2_000);

  expect(states.count).toBe(ENDED_PRODUCERS_KEPT + 4);
  for (const id of Object.values(kept)) expect(states.describeOne(id)).toBeDefined();
  const next = { ...batch, producerId: 4, producerEpoch: 1 };
  expect(states.check(next).kind).toBe('next');
  expect(states.check({ ...next, baseSequence: 1, lastSequence: 1 }).kind).toBe('refused');
});
