/**
 * Keeps a session alive, and knows until when it certainly lives. The cluster keeps a session for its whole timeout
 * after it has received a keep-alive. It cannot receive a keep-alive before it was sent. So counting from the sending
 * is safe, provided that the clocks run at about the same speed.
 *
 *   alive ──deadline passed, or the cluster reports its end──▶ lost
 *     └──────────────────────── close() ────────────────────▶ closed
 *
 * INV-SDK-SESSION: deadline = when the last acknowledged keep-alive was sent + timeout − margin; the signal is aborted
 * before the deadline passes.
 */

import type { Timer } from '@ottla/base';
import {
  asClientError,
  blockedLoopAdvice,
  ClosedError,
  detach,
  type OttlaClientError,
  SessionLostError,
} from '@ottla/client-core';
import type { Caller } from '../calls/caller.ts';
import { abortController } from '../calls/many-listeners.ts';
import { keepAlivesPerTimeout, sessionMarginShare } from '../limits.ts';

export interface OpenedSession {
  readonly id: number;
  readonly timeoutMs: number;
  /** When the request to open the session was sent. */
  readonly sentMs: number;
}

export class SessionLife {
  readonly id: number;
  readonly timeoutMs: number;
  /** Resolves with the reason when the session is lost; never if it is closed. */
  readonly lost: Promise<SessionLostError>;
  readonly #caller: Caller;
  readonly #ending = abortController();
  readonly #loss = Promise.withResolvers<SessionLostError>();
  #deadlineMs: number;
  #deadline: Timer | undefined;
  /** Undefined while a keep-alive is in flight. */
  #nextKeepAlive: Timer | undefined;
  /** When `#nextKeepAlive` is due, or was last. */
  #keepAliveDueMs = 0;
  /** By how much the last keep-alive was sent too late. */
  #lateMs = 0;
  readonly #stopListening: () => void;

  constructor(caller: Caller, { id, timeoutMs, sentMs }: OpenedSession) {
    this.#caller = caller;
    this.id = id;
    this.timeoutMs = timeoutMs;
    this.lost = this.#loss.promise;
    this.#deadlineMs = this.#deadlineFor(sentMs);
    this.#watchDeadline();
    this.#scheduleKeepAlive(sentMs + this.#intervalMs);
    // Send a keep-alive at once when the stream breaks. The cluster may have ended the session meanwhile, for example in a restore.
    this.#stopListening = caller.streams.onLoss(
      () => this.#nextKeepAlive !== undefined && this.#scheduleKeepAlive(this.#nowMs()),
    );
  }

  /** Aborted when the session is closed, lost, or not certain to live. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /**
   * Whether the session certainly lives at this moment. It uses the clock, so it is correct immediately after a pause
   * of the process.
   */
  get isAlive(): boolean {
    return !this.signal.aborted && this.#nowMs() < this.#deadlineMs;
  }

  /** The cluster reported that the session has ended. */
  lose(why: string, cause?: unknown): void {
    if (this.signal.aborted) return;
    const overdueMs = this.#nowMs() - (this.#nextKeepAlive === undefined ? this.#deadlineMs : this.#keepAliveDueMs);
    const advice = blockedLoopAdvice(Math.max(this.#lateMs, overdueMs), this.timeoutMs, 'timeoutMs');
    const message = `session ${this.id} is lost: ${why}; open another one and start again${advice}`;
    const error = new SessionLostError(message, { cause });
    this.#end(error);
    this.#loss.resolve(error);
  }

  /**
   * Ends the session immediately in this process, and then in the cluster. Rejects if no node could be reached; the
   * session then ends at its timeout.
   */
  async close(): Promise<void> {
    if (this.signal.aborted) return;
    this.#end(new ClosedError(`session ${this.id} was closed`));
    const about = `close session ${this.id}`;
    try {
      const ask = { kind: 'closeSession', value: { sessionId: this.id } } as const;
      await this.#caller.call('sessionClosed', ask, { about, repeatable: true });
    } catch (error) {
      if (!isGone(asClientError(error, about))) throw error;
    }
  }

  #end(reason: OttlaClientError): void {
    this.#deadline?.cancel();
    this.#nextKeepAlive?.cancel();
    this.#stopListening();
    this.#ending.abort(reason);
  }

  #scheduleKeepAlive(atMs: number): void {
    this.#nextKeepAlive?.cancel();
    this.#keepAliveDueMs = Math.max(atMs, this.#nowMs());
    this.#nextKeepAlive = this.#timers.after(Math.max(0, atMs - this.#nowMs()), () =>
      detach(this.#timers, this.#sendKeepAlive()),
    );
  }

  async #sendKeepAlive(): Promise<void> {
    this.#nextKeepAlive = undefined;
    this.#lateMs = this.#nowMs() - this.#keepAliveDueMs;
    const about = `keep session ${this.id} alive`;
    const ask = { kind: 'keepAlive', value: { sessionId: this.id } } as const;
    const bounds = { attemptMs: this.#intervalMs, untilMs: this.#deadlineMs, signal: this.signal };
    try {
      const { sentMs } = await this.#caller.call('keptAlive', ask, { about, repeatable: true, ...bounds });
      this.#keepAliveAcknowledged(sentMs);
    } catch (thrown) {
      if (this.signal.aborted) return;
      const error = asClientError(thrown, about);
      if (isGone(error)) this.lose('the cluster has ended it', error);
      else if (error.code === 'closed') this.lose('the client was closed', error);
      // There may be time for another keep-alive. The deadline decides.
      else this.#scheduleKeepAlive(this.#nowMs() + this.#intervalMs);
    }
  }

  #keepAliveAcknowledged(sentMs: number): void {
    if (this.signal.aborted) return;
    if (!this.isAlive) {
      this.lose('no keep-alive was answered in time');
      return;
    }
    this.#lateMs = 0;
    this.#deadlineMs = Math.max(this.#deadlineMs, this.#deadlineFor(sentMs));
    this.#watchDeadline();
    this.#scheduleKeepAlive(sentMs + this.#intervalMs);
  }

  #watchDeadline(): void {
    this.#deadline?.cancel();
    this.#deadline = this.#timers.after(Math.max(0, this.#deadlineMs - this.#nowMs()), () => {
      if (this.isAlive) this.#watchDeadline();
      else this.lose(`no keep-alive was answered within ${this.timeoutMs} ms`);
    });
  }

  #deadlineFor(sentMs: number): number {
    return sentMs + this.timeoutMs - this.timeoutMs / sessionMarginShare;
  }

  get #intervalMs(): number {
    return this.timeoutMs / keepAlivesPerTimeout;
  }

  get #timers() {
    return this.#caller.connection.platform.timers;
  }

  #nowMs(): number {
    return this.#caller.connection.platform.clock.monotonicMs();
  }
}

/** Whether an error means that the session does not exist. */
export function isGone(error: OttlaClientError): boolean {
  return error.kafkaError === 'FENCED_MEMBER_EPOCH';
}
