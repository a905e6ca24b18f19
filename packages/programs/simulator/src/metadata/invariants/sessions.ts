/**
 * INV-META-SIM-3: a session does not expire while its leader confirms keep-alives in time. A session without
 * keep-alives expires within a limit. INV-META-SIM-4: the keys of a session are deleted with it.
 */

import type { Report } from '../../checkers/violation.ts';
import { clockRateMax } from '../../limits.ts';
import type { Published } from './invariant.ts';

interface TrackedSession {
  readonly timeoutMs: number;
  /** The time at which the last confirmed keep-alive was sent. */
  sentAtMs: number;
  isClosing: boolean;
}

export class SessionsKept {
  readonly #sessions = new Map<number, TrackedSession>();
  readonly #nowMs: () => number;
  readonly #report: Report;

  constructor(nowMs: () => number, report: Report) {
    this.#nowMs = nowMs;
    this.#report = report;
  }

  opened(id: number, timeoutMs: number, sentAtMs: number): void {
    this.#sessions.set(id, { timeoutMs, sentAtMs, isClosing: false });
  }

  confirmed(id: number, sentAtMs: number): void {
    const session = this.#sessions.get(id);
    if (session !== undefined) session.sentAtMs = Math.max(session.sentAtMs, sentAtMs);
  }

  /** The owner has requested the end of the session, and may never get a response. */
  closing(id: number): void {
    const session = this.#sessions.get(id);
    if (session !== undefined) session.isClosing = true;
  }

  published({ node, image, delta }: Published): void {
    for (const { key, after } of delta.coordination?.sessions ?? []) {
      const session = this.#sessions.get(key);
      if (after !== undefined || session === undefined) continue;
      this.#sessions.delete(key);
      const livedMs = this.#nowMs() - session.sentAtMs;
      if (!session.isClosing && livedMs * clockRateMax < session.timeoutMs)
        this.#report(
          'sessions',
          `session ${key} ended on n${node} ${livedMs} ms after a keep-alive, and its timeout is ${session.timeoutMs} ms`,
        );
    }
    for (const { after } of delta.coordination?.keys ?? [])
      if (after?.session !== undefined && image.coordination.sessions.get(after.session) === undefined)
        this.#report('sessions', `${after.path} belongs to session ${after.session} on n${node}, which has ended`);
  }
}
