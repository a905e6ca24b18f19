/** The changes of single records that come from outside of a queue: stored pages and acknowledgements. */
import { assert } from '@ottla/base';
import type { Intake } from './intake.ts';
import { pageOffsets } from './limits.ts';
import { decoder } from './lists/utf8.ts';
import { decodePage, needsKeys } from './page-codec.ts';
import { Flag, Phase, pageOf, phaseMask, Trait } from './record-table.ts';
import { type Lock, type Locks, type LockTerms, lockMsOf, newLock } from './state/locks.ts';
import { causeOf, type Records } from './state/records.ts';
import type { Acknowledgement, Holder, JobEvent, StoredPage, WorkerProfile } from './types.ts';

export interface QueueParts {
  readonly records: Records;
  readonly intake: Intake;
  readonly locks: Locks;
}

/**
 * Restores the records of a stored page. Held ones get locks with these terms and their stored workers. False if the page is unreadable.
 */
export function restorePage({ records, intake, locks }: QueueParts, page: StoredPage, terms: LockTerms): boolean {
  const { table, rules, unseen } = records;
  const runs = decodePage(page);
  if (runs === undefined) return false;
  const mayHaveKeys = needsKeys(page, rules);
  for (const {
    startOffset,
    length,
    state,
    deliveries,
    traits,
    wallMs,
    sinceMs,
    cause,
    isCancelled,
    workerId,
    isReserved,
    stalls,
  } of runs) {
    const phase = state & phaseMask;
    const lock = phase === Phase.held ? newLock({ ...terms, workerId, isReserved }) : undefined;
    const isUnread = phase !== Phase.dead && (mayHaveKeys || (rules.readsDelays && deliveries === 0));
    const endOffset = Math.min(startOffset + length, intake.nextOffset);
    // Without a stored bound, as after an upgrade, the group has seen the records from its first unfinished one on.
    if (phase !== Phase.finished) unseen.below = Math.min(unseen.below, startOffset);
    for (let offset = startOffset; offset < endOffset; offset += 1) {
      table.setState(offset, state);
      table.setDeliveries(offset, deliveries);
      table.setTraits(offset, traits);
      if (stalls !== undefined) records.stalls.set(offset, stalls);
      if (phase === Phase.available && sinceMs > 0) table.setTime(offset, sinceMs);
      if (isCancelled) records.cancellations.add(offset);
      if (isUnread) intake.markUnread(offset, !mayHaveKeys);
      if (phase === Phase.dead) records.bury(offset, sinceMs, wallMs);
      else if (cause !== undefined) records.die(offset, cause);
      else if (phase === Phase.waiting) records.wait(offset, wallMs);
      else if (lock !== undefined) locks.add(offset, lock);
      else records.offer(offset);
    }
  }
  // The page may list records behind `nextOffset`, from a write that was interrupted.
  if ((page.index + 1) * pageOffsets <= intake.nextOffset) table.markClean(page.index);
  else table.markDirty(page.index);
  return true;
}

/** Whether every record of the acknowledgement is still locked for this holder or worker, in the delivery that it refers to. */
export function holds(
  { records, locks }: QueueParts,
  holder: Holder,
  worker: WorkerProfile,
  one: Acknowledgement,
): boolean {
  const { startOffset, endOffset, deliveries } = one;
  for (let offset = startOffset; offset < endOffset; offset += 1) {
    const lock = locks.of(offset);
    if (lock === undefined || !appliesTo(lock, holder, worker, one)) return false;
    if (deliveries !== undefined && records.table.deliveries(offset) !== deliveries) return false;
  }
  return true;
}

/** After a delivery that did not count, the next one has the same number. A late message about the first must not end the second. */
function appliesTo(lock: Lock, holder: Holder, { id }: WorkerProfile, one: Acknowledgement): boolean {
  const { deliveries, verdict, lockedBeforeMs } = one;
  const isOwn = id !== undefined && lock.workerId === id;
  if (lockedBeforeMs !== undefined) return isOwn && lock.sinceMs < lockedBeforeMs;
  if (verdict === 'begin') return isOwn;
  if (verdict === 'checkpoint') return isOwn && !lock.isReserved;
  if (deliveries === undefined || verdict === 'putBack' || (verdict === 'postpone' && isOwn))
    return lock.holder === holder;
  return isOwn || id === undefined || lock.workerId === undefined;
}

/**
 * Applies the verdict to each record of the range: it renews or ends the lock, and moves the record to its next phase. The holder must hold
 * the records.
 */
export function apply(parts: QueueParts, holder: Holder, worker: WorkerProfile, one: Acknowledgement): void {
  const { startOffset, endOffset, verdict, reason, stack, delayMs, value } = one;
  const { records, locks } = parts;
  if (verdict === 'checkpoint') {
    saveCheckpoint(records, startOffset, value as string);
    return;
  }
  const cause = causeOf(verdict === 'reject' ? 'rejected' : 'failed', reason);
  const renews = verdict === 'renew' || verdict === 'begin';
  let renewed: Lock | undefined;
  const event = eventOf(one, cause.reason);
  for (let offset = startOffset; offset < endOffset; offset += 1) {
    const startedMs = verdict === 'putBack' ? undefined : locks.of(offset)?.startedMs;
    if (renews) renewed = renew(parts, offset, { holder, worker, begins: verdict === 'begin' }, renewed);
    else locks.remove(offset);
    if (!renews && records.cancellations.has(offset)) {
      if (verdict === 'putBack') undoDelivery(parts, offset, one);
      records.cancel(offset, startedMs);
      continue;
    }
    if (verdict === 'retry' || verdict === 'postpone') records.stalls.noteVerdict(offset);
    if (verdict === 'accept') records.totals.accepted += 1;
    if (event !== undefined) records.addEvent(offset, event, renews ? undefined : startedMs);
    if (verdict === 'renew' && value !== undefined) records.history.note(offset, { progress: value });
    if (verdict === 'accept') records.finish(offset);
    else if (verdict === 'gap') records.lose(offset);
    else if (verdict === 'putBack' || verdict === 'postpone') undoDelivery(parts, offset, one);
    else if (!renews)
      records.retry(offset, {
        cause,
        isSuspect: verdict === 'release',
        delayMs,
        workerName: worker.name,
        stack,
        startedMs,
      });
  }
}

/** A changed checkpoint also resets the stalls of the job. A job that makes progress is unlikely to be what crashes its workers. */
function saveCheckpoint({ checkpoints, stalls, table }: Records, offset: number, value: string): void {
  if (value !== checkpoints.of(offset) && stalls.of(offset) !== undefined) {
    stalls.delete(offset);
    table.markDirty(pageOf(offset));
  }
  checkpoints.set(offset, value);
}

/** Returns the new lock of the record. It shares that of the previous record if their terms are equal. */
function renew(
  { records, locks }: QueueParts,
  offset: number,
  { holder, worker, begins }: { readonly holder: Holder; readonly worker: WorkerProfile; readonly begins: boolean },
  previous: Lock | undefined,
): Lock {
  const before = locks.of(offset) as Lock;
  const isReserved = before.isReserved && !begins;
  const sinceMs = records.now.monotonicMs;
  const untilMs = sinceMs + lockMsOf(records.rules, worker);
  const startedMs = before.isReserved && begins ? sinceMs : (before.startedMs as number);
  const lock =
    previous?.isReserved === isReserved && previous.workerId === before.workerId && previous.startedMs === startedMs
      ? previous
      : newLock({ ...before, holder, workerName: worker.name, sinceMs, untilMs, startedMs, isReserved });
  locks.remove(offset);
  locks.add(offset, lock);
  if (isReserved !== before.isReserved) records.table.markDirty(pageOf(offset));
  return lock;
}

function eventOf(
  { verdict, value }: Acknowledgement,
  reason: Uint8Array,
): Pick<JobEvent, 'kind' | 'value' | 'error'> | undefined {
  if (verdict === 'accept')
    return { kind: 'completed', value: value ?? '', error: reason.length === 0 ? '' : decoder.decode(reason) };
  return verdict === 'renew' && value !== undefined ? { kind: 'progress', value, error: '' } : undefined;
}

/**
 * Takes back the delivery of a held record, so that it does not use up an attempt. A postponed delivery has begun, so it still counts for
 * the rate limits.
 */
export function undoDelivery(
  { records, intake }: QueueParts,
  offset: number,
  { verdict, delayMs = 0 }: Pick<Acknowledgement, 'verdict' | 'delayMs'>,
): void {
  const { table } = records;
  assert(table.phase(offset) === Phase.held, 'only a delivery can be undone');
  const isPostponed = verdict === 'postpone';
  records.limiter.release(offset, isPostponed);
  table.setPhase(offset, Phase.available);
  table.setDeliveries(offset, table.deliveries(offset) - 1);
  if (isPostponed) table.setTrait(offset, Trait.ownTime, true);
  // The note tells `keepsOneMore` that a handler has started on the record.
  if (isPostponed && table.has(offset, Trait.hasId)) records.history.note(offset, {});
  // Without a delivery, the record belongs to another pass of reads.
  if ((table.state(offset) & Flag.unread) !== 0) intake.markUnread(offset);
  records.offerAfter(offset, isPostponed ? delayMs : 0, !isPostponed);
}
