/**
 * The times of the last keep-alives, which only the metadata leader has. They are not in the log: a new leader first gives
 * every session its full timeout, so a leader change never ends a session early (FAULT-30).
 *
 * A keep-alive is one write to a map. Each session is in the time slot at which it is checked next. If it had a keep-alive
 * since, it moves to a later slot then. So the cost of a check depends on the number of due sessions, not of all sessions.
 *
 * During a pause of the process no keep-alive can be received, so `postpone` extends all sessions by that time.
 *
 * INV-SCLK-1: a session is reported as expired only if now >= its last keep-alive + its timeout. INV-SCLK-2: every session
 * of the clock is in exactly one slot, or was reported as expired.
 */
import type { SessionId, SessionState } from '@ottla/metadata-core';
import { leftInSlotsMin, sessionClockSlotMs } from '../limits.ts';

interface Watched {
  readonly timeoutMs: number;
  /** The time at which it expires without another keep-alive. */
  deadlineMs: number;
}

export class SessionClock {
  readonly #watched = new Map<SessionId, Watched>();
  readonly #slots = new Map<number, SessionId[]>();
  /** Reported as expired, and not ended yet. */
  readonly #overdue = new Set<SessionId>();
  #checkedSlot = Number.NEGATIVE_INFINITY;
  #endedInSlots = 0;

  get size(): number {
    return this.#watched.size + this.#overdue.size;
  }

  /** The number of sessions in the slots, including ended ones. */
  get idsInSlots(): number {
    return [...this.#slots.values()].reduce((sum, ids) => sum + ids.length, 0);
  }

  /** This node has become the leader: all sessions get their full timeout from now on. */
  begin(sessions: Iterable<SessionState>, nowMs: number): void {
    this.end();
    this.#checkedSlot = slotOf(nowMs);
    for (const session of sessions) this.opened(session, nowMs);
  }

  /** This node is no longer the leader. */
  end(): void {
    this.#watched.clear();
    this.#slots.clear();
    this.#overdue.clear();
  }

  opened({ id, timeoutMs }: SessionState, nowMs: number): void {
    const deadlineMs = nowMs + timeoutMs;
    this.#watched.set(id, { timeoutMs, deadlineMs });
    this.#put(id, deadlineMs);
  }

  /**
   * The session has ended. It is removed from its slot when the slot is checked, or when too many ended sessions are
   * waiting for that.
   */
  ended(id: SessionId): void {
    this.#overdue.delete(id);
    if (this.#watched.delete(id)) this.#endedInSlots += 1;
    if (this.#endedInSlots > this.#watched.size + leftInSlotsMin) this.#rebuildSlots();
  }

  /** No keep-alive could be received for this number of milliseconds. */
  postpone(ms: number): void {
    for (const watched of this.#watched.values()) watched.deadlineMs += ms;
  }

  /** Extends a session. Returns false if it has already expired or is unknown. */
  keepAlive(id: SessionId, nowMs: number): boolean {
    const watched = this.#watched.get(id);
    if (watched === undefined) return false;
    watched.deadlineMs = nowMs + watched.timeoutMs;
    return true;
  }

  /** The milliseconds until the session expires without another keep-alive; undefined if the session is unknown. */
  leftMs(id: SessionId, nowMs: number): number | undefined {
    if (this.#overdue.has(id)) return 0;
    const watched = this.#watched.get(id);
    return watched === undefined ? undefined : Math.max(0, watched.deadlineMs - nowMs);
  }

  /**
   * All expired sessions that have not ended yet, including those that were reported before, because the command to end
   * them may have failed.
   */
  expired(nowMs: number): readonly SessionId[] {
    const nowSlot = slotOf(nowMs);
    if (this.#watched.size === 0) this.#slots.clear();
    if (this.#slots.size > 0)
      for (let slot = this.#firstSlot(nowSlot); slot <= nowSlot; slot += 1) this.#checkSlot(slot, nowMs);
    this.#checkedSlot = nowSlot;
    return [...this.#overdue];
  }

  /** After a long pause of the process, the check starts at the first occupied slot, instead of stepping through empty ones. */
  #firstSlot(nowSlot: number): number {
    if (nowSlot - this.#checkedSlot <= this.#slots.size) return this.#checkedSlot;
    return Math.min(...this.#slots.keys());
  }

  #checkSlot(slot: number, nowMs: number): void {
    const ids = this.#slots.get(slot);
    if (ids === undefined) return;
    this.#slots.delete(slot);
    for (const id of ids) {
      const watched = this.#watched.get(id);
      if (watched === undefined) continue;
      if (watched.deadlineMs > nowMs) this.#put(id, watched.deadlineMs);
      else {
        this.#watched.delete(id);
        this.#overdue.add(id);
      }
    }
  }

  #rebuildSlots(): void {
    this.#endedInSlots = 0;
    this.#slots.clear();
    for (const [id, { deadlineMs }] of this.#watched) this.#put(id, deadlineMs);
  }

  #put(id: SessionId, deadlineMs: number): void {
    const slot = slotOf(deadlineMs);
    this.#slots.getOrInsert(slot, []).push(id);
  }
}

function slotOf(ms: number): number {
  return Math.ceil(ms / sessionClockSlotMs);
}
