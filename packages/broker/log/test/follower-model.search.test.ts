/**
 * A log that was copied in random portions, with restarts, truncations and compaction in between, responds to everything as
 * its leader's log does: reads, epochs, lookups by time, transactions, and the next batches of each producer. FAULT-88,
 * FAULT-93.
 */
import type { LeaderEpoch, Offset } from '@ottla/base';
import { batchRecordCount } from '@ottla/record-batch';
import { allLost, createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { describe, expect, it } from 'vitest';
import type { AppendOutcome, JournalOptions, LogManager, PartitionLog } from '../src/index.ts';
import {
  committedRecords,
  compactedSettings,
  endTransaction,
  firstOpenOffset,
  keyedBatch,
  latestValues,
} from './compacted.ts';
import { copyLog } from './replicas.ts';
import { journalOfSeed, Rig, read } from './rig.ts';

interface Producer {
  readonly id: number;
  epoch: number;
  sequence: number;
  readonly transactional: boolean;
  isOpen: boolean;
}

interface Side {
  rig: Rig;
  manager: LogManager;
  log: PartitionLog;
}

class Pair {
  readonly random: SeededRandomness;
  readonly compacted: boolean;
  readonly journal: JournalOptions | undefined;
  readonly producers: Producer[] = Array.from({ length: 4 }, (_, id) => ({
    id,
    epoch: 0,
    sequence: 0,
    transactional: id > 1,
    isOpen: false,
  }));
  leader!: Side;
  follower!: Side;
  epoch = 0;
  committed = 0;

  constructor(seed: number, compacted: boolean) {
    this.random = createSeededRandomness(seed);
    this.compacted = compacted;
    this.journal = journalOfSeed(seed);
  }

  async open(): Promise<void> {
    const settings = this.compacted
      ? { ...compactedSettings, segmentBytes: 400, segmentMs: 1e9, deleteRetentionMs: 1e9 }
      : { segmentBytes: this.random.pick([300, 900]), indexIntervalBytes: 200, retentionMs: -1 };
    const leader = new Rig(undefined, settings);
    const follower = new Rig(undefined, settings);
    leader.journal = follower.journal = this.journal;
    await follower.disk.makeDirectory('/data');
    await follower.disk.syncDirectory('/');
    this.leader = { rig: leader, ...(await leader.withManager()) };
    this.follower = { rig: follower, ...(await follower.withManager()) };
  }

  async step(): Promise<void> {
    const choice = this.random.below(20);
    if (choice < 9) await this.append();
    else if (choice < 14) await this.copy();
    else if (choice < 16) await this.truncate();
    else if (choice === 16) await this.restart(this.follower);
    else if (choice === 17) this.commit();
    else if (choice === 18) await this.maintain();
    else {
      this.epoch += 1;
      this.leader.log.startEpoch(this.epoch as LeaderEpoch);
    }
  }

  async append(): Promise<void> {
    const { rig, log } = this.leader;
    for (let more = this.random.between(1, 4); more > 0; more -= 1) this.appendOne(rig, log);
    await rig.run(log.sync());
  }

  appendOne(rig: Rig, log: PartitionLog): void {
    const { random } = this;
    const producer = random.pick(this.producers);
    const leaderEpoch = this.epoch as LeaderEpoch;
    if (producer.isOpen && random.chance(0.3)) {
      const marker = endTransaction(producer.id, random.pick(['commit', 'abort']), producer.epoch);
      expect(rig.append(log, marker, { origin: 'coordinator', leaderEpoch }).kind).toBe('appended');
      producer.isOpen = false;
      return;
    }
    if (!producer.isOpen && random.chance(0.05)) Object.assign(producer, { epoch: producer.epoch + 1, sequence: 0 });
    const bytes = this.batchOf(producer, producer.sequence, random.between(1, 3));
    expect(rig.append(log, bytes, { leaderEpoch }).kind).toBe('appended');
    producer.sequence += batchRecordCount(bytes, 0);
    producer.isOpen = producer.transactional;
  }

  batchOf({ id, epoch, transactional }: Producer, sequence: number, count: number): Uint8Array {
    const records = Array.from(
      { length: count },
      (_, at) => [`key ${(sequence + at) % 5}`, `${id}/${epoch}/${sequence + at}`] as const,
    );
    const timestampMs = 1_000_000 + this.random.below(300);
    return keyedBatch({ records, producer: { id, epoch, sequence }, transactional, timestampMs });
  }

  async copy(): Promise<void> {
    const { leader, follower, random } = this;
    const endOffset = random.between(follower.log.endOffset, leader.log.endOffset);
    await copyLog(leader, follower, { endOffset, bytesMax: random.pick([1, 300, 2000]) });
  }

  /** The follower truncates nothing that is committed. */
  async truncate(): Promise<void> {
    const { log, rig } = this.follower;
    const offset = this.random.between(Math.min(this.committed, log.endOffset), log.endOffset);
    expect(await rig.run(log.truncateTo(offset as Offset))).toBeLessThanOrEqual(offset);
  }

  commit(): void {
    this.committed = this.random.between(this.committed, Math.max(this.committed, this.follower.log.endOffset));
    for (const { log } of [this.leader, this.follower]) log.noteHighWatermark(this.committed as Offset);
  }

  async maintain(): Promise<void> {
    const { rig, manager } = this.random.pick([this.leader, this.follower]);
    await rig.time.advance(2000);
    await rig.run(manager.upkeep());
    await rig.run(manager.compact());
  }

  /** Closes the log, kills its process, or cuts the power. */
  async restart(side: Side): Promise<void> {
    const { disk } = side.rig;
    const { durableEndOffset } = side.log;
    if (this.random.chance(0.4)) await side.rig.run(side.manager.close());
    const rig = side.rig.after(this.random.chance(0.5) ? disk.killProcess() : disk.crash(allLost));
    rig.cleanStopLineBytesMax = this.random.pick([0, undefined]);
    Object.assign(side, { rig, ...(await rig.withManager()) });
    expect(side.log.endOffset).toBeGreaterThanOrEqual(durableEndOffset);
    side.log.noteHighWatermark(Math.min(this.committed, side.log.endOffset) as Offset);
  }

  async compare(): Promise<void> {
    const { leader, follower } = this;
    await copyLog(leader, follower);
    expect(follower.log.endOffset).toBe(leader.log.endOffset);
    expect(follower.log.lastEpoch).toBe(leader.log.lastEpoch);
    expect(firstOpenOffset(follower.log)).toBe(firstOpenOffset(leader.log));
    if (this.compacted) {
      const [wanted, found] = await Promise.all([leader, follower].map(({ rig, log }) => committedRecords(rig, log)));
      expect(latestValues(found ?? [])).toEqual(latestValues(wanted ?? []));
    } else {
      expect(await stateOf(follower, this.epoch)).toEqual(await stateOf(leader, this.epoch));
    }
  }

  /** Repeated, missing, next and stale batches of each producer get the same outcome from both logs. */
  compareOutcomes(): void {
    for (const producer of this.producers) {
      const { sequence } = producer;
      const sent = Array.from({ length: 9 }, (_, back) => sequence - 8 + back).filter((first) => first >= 0);
      const batches = [...sent, sequence + 2, sequence].flatMap((first) =>
        [1, 2, 3].map((count) => this.batchOf(producer, first, count)),
      );
      const stale = this.batchOf({ ...producer, epoch: producer.epoch - 1 }, sequence, 1);
      for (const bytes of producer.epoch > 0 ? [...batches, stale] : batches)
        expect(this.outcomeOf(this.follower, bytes), `producer ${producer.id} at ${sequence}`).toEqual(
          this.outcomeOf(this.leader, bytes),
        );
    }
  }

  outcomeOf({ rig, log }: Side, bytes: Uint8Array): AppendOutcome {
    return rig.append(log, bytes.slice(), { leaderEpoch: (this.epoch + 1) as LeaderEpoch });
  }
}

/** All results of a log without compaction. */
async function stateOf({ rig, log }: Side, epochMax: number): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  for (let offset = 0; offset < log.endOffset;) {
    const found = await read(rig, log, offset);
    if (found.kind !== 'batches') throw new Error(JSON.stringify(found));
    chunks.push(...found.chunks.map((chunk) => chunk.slice()));
    offset = found.nextOffset;
  }
  const epochs = Array.from({ length: epochMax }, (_, epoch) => log.endOffsetForEpoch(epoch as LeaderEpoch));
  const times = Array.from({ length: 10 }, (_, at) => 1_000_000 + at * 33);
  return {
    batches: Buffer.concat(chunks).toString('hex'),
    epochs: epochs.filter(({ leaderEpoch }) => leaderEpoch >= 0 && leaderEpoch < log.lastEpoch),
    producers: log.producers.describe().toSorted((left, right) => left.producerId - right.producerId),
    aborted: await rig.run(log.abortedTransactions(0 as Offset, log.endOffset)),
    latest: await rig.run(log.offsetOfMaxTimestamp(log.endOffset)),
    byTime: await Promise.all(times.map((time) => rig.run(log.offsetForTime(time, log.endOffset)))),
  };
}

describe.each([
  ['', false],
  [' with compaction', true],
])('a follower and its leader%s', (_, compacted) => {
  it.each(Array.from({ length: 25 }, (_, seed) => seed + 1))('agree (seed %d)', async (seed) => {
    const pair = new Pair(seed, compacted);
    await pair.open();

    for (let round = 0; round < 4; round += 1) {
      for (let step = 0; step < 15; step += 1) await pair.step();
      await pair.compare();
    }

    pair.compareOutcomes();
  });
});
