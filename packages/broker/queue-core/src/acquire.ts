/**
 * Selects the records of a delivery. A holder is the connection or stream that gets them. A suspect is a record that may crash its
 * worker. `mayBegin` is whether records may have their first delivery.
 */
import { assert } from '@ottla/base';
import type { QueueParts } from './changes.ts';
import { deliveredCheckpointCharsMax, dyingRecordsMax, recordsPerStepMax } from './limits.ts';
import { Phase } from './record-table.ts';
import { returnedRank } from './state/key-rotation.ts';
import { lockMsOf, newLock } from './state/locks.ts';
import type { Level } from './state/ready-records.ts';
import type { Records } from './state/records.ts';
import type { AcquiredRange, Holder, WaitReason, WorkerProfile } from './types.ts';

/** The reason why no record at all is delivered now. */
export function obstacleOf({ records, locks, intake }: QueueParts): WaitReason | undefined {
  const { rules } = records;
  if (rules.isPaused) return 'resume';
  if (records.causes.size >= dyingRecordsMax) return 'deadLetters';
  if (locks.size >= records.limiter.locksMax) return 'locks';
  // The records that workers hold from the last leader count for their keys.
  if (rules.keyConcurrency > 0 && !intake.knowsHeldKeys) return 'read';
  return records.limiter.rate.isReached ? 'rate' : undefined;
}

/** The highest priority with a record for this holder, which may still have to wait for the rate of the queue. */
export function levelFor(parts: QueueParts, holder: Holder, mayBegin: boolean): Level | undefined {
  const { ready } = parts.records;
  const obstacle = obstacleOf(parts);
  if (obstacle !== undefined && obstacle !== 'rate') return undefined;
  return ready.levels.find(
    (level) => ready.firstOffset(level, mayBegin, false) < Infinity || takesSuspects(parts, level, holder),
  );
}

/**
 * Locks up to `recordsMax` ready records for the holder, within the limits of the queue and of their keys. All records have the same
 * priority. A delivery is read in the order of the offsets and cut at a size, so older records could otherwise push an urgent one out of it
 * again and again. For the same reason, the records that a fair queue has got back are delivered without others.
 */
export function acquire(
  parts: QueueParts,
  { holder, worker }: { readonly holder: Holder; readonly worker: WorkerProfile },
  recordsMax: number,
  mayBegin: boolean,
): AcquiredRange[] {
  const level = levelFor(parts, holder, mayBegin);
  if (level === undefined || parts.records.limiter.rate.isReached) return [];
  const { records, locks } = parts;
  const { table, rules, ready, limiter } = records;
  if (limiter.rate.room <= 0) limiter.rate.want(recordsMax, ready.size);
  const lock = newLock({
    holder,
    workerName: worker.name,
    workerId: worker.id ?? 0,
    sinceMs: records.now.monotonicMs,
    untilMs: records.now.monotonicMs + lockMsOf(rules, worker),
    hasSuspects: takesSuspects(parts, level, holder),
    isReserved: false,
  });
  // A worker that crashes would otherwise use up the deliveries and stalls of the records that it has only fetched ahead.
  const reserved = rules.storesWorkers && worker.id !== undefined ? newLock({ ...lock, isReserved: true }) : lock;
  const offsets: number[] = [];
  let checkpointChars = 0;
  const room = Math.min(recordsMax, limiter.locksMax - locks.size, limiter.rate.room);
  let hasReturned = false;
  for (let sizeMax = room, skipped = 0; offsets.length < sizeMax && skipped < dyingRecordsMax;) {
    limiter.unparkWindowless();
    const heap = lock.hasSuspects ? level.suspects : ready.lowest(level, mayBegin);
    const offset = ready.first(heap);
    if (offset === Infinity) break;
    const isReturned = rules.isFair && heap.rank === returnedRank;
    if (hasReturned && !isReturned) break;
    const deliveries = table.deliveries(offset) + 1;
    const deliveriesMax = records.deliveriesMax(offset);
    if (lock.hasSuspects)
      sizeMax = Math.min(sizeMax, records.stalls.isAtLimit(offset) ? 1 : suspectsMax(room, deliveries, deliveriesMax));
    if (offsets.length >= sizeMax || checkpointChars >= deliveredCheckpointCharsMax) break;
    heap.pop();
    if (records.failIfUsedUp(offset, worker) || limiter.tryPark(offset)) {
      skipped += 1;
      continue;
    }
    table.setPhase(offset, Phase.held);
    table.setDeliveries(offset, deliveries);
    locks.add(offset, records.needsBegin(offset) ? reserved : lock);
    checkpointChars += records.checkpoints.of(offset)?.length ?? 0;
    offsets.push(offset);
    hasReturned = isReturned;
    limiter.acquired(offset);
  }
  assert(offsets.length <= recordsMax, 'a holder gets no more records than it has asked for');
  assert(locks.size <= limiter.locksMax, 'a delivery keeps the limit of locks');
  return rangesOf(parts, offsets);
}

/**
 * Drops outdated entries, and parks the next records while their keys are at a limit, so the first ready one can be delivered.
 * False if a further step must continue.
 */
export function parkLimited({ ready, limiter }: Records): boolean {
  let left = recordsPerStepMax;
  for (const { fresh, retries, suspects } of ready.levels)
    for (const heap of [fresh, retries, suspects])
      for (; left > 0 && ready.first(heap) < Infinity && limiter.tryPark(heap.first); left -= 1) {
        heap.pop();
        limiter.unparkWindowless();
      }
  return left > 0;
}

/** Whether other records wait for the held records in `ranges`: for their keys, or because the queue has no lock left. */
export function holdsUp({ records, locks }: QueueParts, ranges: readonly AcquiredRange[]): boolean {
  const { table, chains, limiter } = records;
  if (locks.size >= limiter.locksMax) return true;
  if (chains.size + table.parked === 0) return false;
  for (const { startOffset, endOffset } of ranges)
    for (let offset = startOffset; offset < endOffset; offset += 1)
      if (chains.holdsUp(offset) || limiter.holdsUp(table.key(offset))) return true;
  return false;
}

/** A holder has one group of suspects at a time. */
function takesSuspects({ records, locks }: QueueParts, level: Level, holder: Holder): boolean {
  return records.ready.first(level.suspects) < Infinity && !locks.heldBy(holder).some(({ hasSuspects }) => hasSuspects);
}

/** One record can crash a worker. So late deliveries get smaller, and the last one has a single record. */
function suspectsMax(room: number, deliveries: number, deliveriesMax: number): number {
  if (deliveries >= deliveriesMax) return 1;
  return Math.max(1, Math.floor(room / 2 ** Math.max(1, deliveries - Math.ceil(deliveriesMax / 2))));
}

/** Merges held offsets into ranges. It sorts them first, because an unparked record may have been taken after a later one. */
export function rangesOf({ records: { table }, locks }: QueueParts, offsets: number[]): AcquiredRange[] {
  const ranges: (AcquiredRange & { endOffset: number })[] = [];
  for (const offset of offsets.sort((one, other) => one - other)) {
    const deliveries = table.deliveries(offset);
    const isReserved = locks.of(offset)?.isReserved === true || undefined;
    const last = ranges[ranges.length - 1];
    if (last?.endOffset === offset && last.deliveries === deliveries && last.isReserved === isReserved)
      last.endOffset += 1;
    else ranges.push({ startOffset: offset, endOffset: offset + 1, deliveries, ...(isReserved && { isReserved }) });
  }
  return ranges;
}
