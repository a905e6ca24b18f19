/** The changes of single records that come from outside of a queue: stored pages and acknowledgements. */
import { assert } from '@ottla/base';
import type { Intake } from './intake.ts';
import { pageOffsets } from './limits.ts';
import { type Lock, type Locks, lockMsOf, newLock } from './locks.ts';
import { decodePage, needsKeys } from './page-codec.ts';
import { Flag, Phase, phaseMask, Trait } from './record-table.ts';
import { causeOf, type Records } from './records.ts';
import type { Acknowledgement, Holder, JobEvent, StoredPage, WorkerProfile } from './types.ts';
import { decoder } from './utf8.ts';

export interface QueueParts {
  readonly records: Records;
  readonly intake: Intake;
  readonly locks: Locks;
}

/** The held records of the page get this lock. False if the page cannot be read. */
export function restorePage({ records, intake, locks }: QueueParts, page: StoredPage, lock: Lock): boolean {
  const { table, rules } = records;
  const runs = decodePage(page);
  if (runs === undefined) return false;
  const mayHaveKeys = needsKeys(page, rules);
  for (const { startOffset, length, state, deliveries, traits, wallMs, cause, isCancelled } of runs) {
    const phase = state & phaseMask;
    const isUnread = phase !== Phase.dead && (mayHaveKeys || (rules.readsDelays && deliveries === 0));
    const endOffset = Math.min(startOffset + length, intake.nextOffset);
    for (let offset = startOffset; offset < endOffset; offset += 1) {
      table.setState(offset, state);
      table.setDeliveries(offset, deliveries);
      table.setTraits(offset, traits);
      if (isCancelled) records.cancellations.add(offset);
      if (isUnread) intake.markUnread(offset, !mayHaveKeys);
      if (phase === Phase.dead) records.bury(offset, wallMs);
      else if (cause !== undefined) records.die(offset, cause);
      else if (phase === Phase.waiting) records.wait(offset, wallMs);
      else if (phase === Phase.held) locks.add(offset, lock);
      else records.offer(offset);
    }
  }
  // The page may list records behind `nextOffset`, from a write that was interrupted.
  if ((page.index + 1) * pageOffsets <= intake.nextOffset) table.markClean(page.index);
  else table.markDirty(page.index);
  return true;
}

export function holds({ records, locks }: QueueParts, holder: Holder, one: Acknowledgement): boolean {
  const { startOffset, endOffset, deliveries, verdict } = one;
  // After `putBack` the next holder gets the same number.
  const needsHolder = deliveries === undefined || verdict === 'putBack';
  for (let offset = startOffset; offset < endOffset; offset += 1) {
    const lock = locks.of(offset);
    if (lock === undefined || (needsHolder && lock.holder !== holder)) return false;
    if (deliveries !== undefined && records.table.deliveries(offset) !== deliveries) return false;
  }
  return true;
}

/** The holder must hold the records. */
export function apply(parts: QueueParts, holder: Holder, worker: WorkerProfile, one: Acknowledgement): void {
  const { startOffset, endOffset, verdict, reason, stack, delayMs, value } = one;
  const { records, locks } = parts;
  const { rules, now } = records;
  const cause = causeOf(verdict === 'reject' ? 'rejected' : 'failed', reason);
  const hasSuspects = locks.of(startOffset)?.hasSuspects;
  const untilMs = now.monotonicMs + lockMsOf(rules, worker);
  const renewed = verdict === 'renew' ? newLock(holder, worker.name, untilMs, hasSuspects) : undefined;
  const event = eventOf(one, cause.reason);
  for (let offset = startOffset; offset < endOffset; offset += 1) {
    locks.remove(offset);
    if (renewed === undefined && records.cancellations.has(offset)) {
      if (verdict === 'putBack') undoDelivery(parts, offset, one);
      records.cancel(offset);
      continue;
    }
    if (verdict === 'accept') records.totals.accepted += 1;
    if (event !== undefined) records.addEvent(offset, event);
    if (verdict === 'renew' && value !== undefined) records.history.note(offset, { progress: value });
    if (verdict === 'accept') records.finish(offset);
    else if (verdict === 'gap') records.lose(offset);
    else if (renewed !== undefined) locks.add(offset, renewed);
    else if (verdict === 'putBack' || verdict === 'postpone') undoDelivery(parts, offset, one);
    else records.retry(offset, { cause, isSuspect: verdict === 'release', delayMs, workerName: worker.name, stack });
  }
}

function eventOf(
  { verdict, value }: Acknowledgement,
  reason: Uint8Array,
): Pick<JobEvent, 'kind' | 'value' | 'error'> | undefined {
  if (verdict === 'accept')
    return { kind: 'completed', value: value ?? '', error: reason.length === 0 ? '' : decoder.decode(reason) };
  return verdict === 'renew' && value !== undefined ? { kind: 'progress', value, error: '' } : undefined;
}

/** A postponed delivery has begun, so it still counts for the rate limits. */
function undoDelivery(
  { records, intake }: QueueParts,
  offset: number,
  { verdict, delayMs = 0 }: Acknowledgement,
): void {
  const { table } = records;
  assert(table.phase(offset) === Phase.held, 'only a delivery can be undone');
  const isPostponed = verdict === 'postpone';
  records.limiter.release(offset, isPostponed);
  table.setPhase(offset, Phase.available);
  table.setDeliveries(offset, table.deliveries(offset) - 1);
  if (isPostponed) table.setTrait(offset, Trait.ownTime, true);
  // Without a delivery, the record belongs to another pass of reads.
  if ((table.state(offset) & Flag.unread) !== 0) intake.markUnread(offset);
  records.offerAfter(offset, isPostponed ? delayMs : 0);
}
