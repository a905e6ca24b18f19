/**
 * Connects the session clock to the leader: it adds new sessions to the clock, handles keep-alives, and ends expired
 * sessions and those of removed brokers with commands. On other nodes it has no state.
 */
import { type Clock, type Logger, nextMultipleMs, type Repeater, repeat, type Timers } from '@ottla/base';
import {
  type EndSessions,
  type EndSessionsReply,
  type KeepAliveResult,
  type MetadataDelta,
  type MetadataImage,
  type SessionId,
  type SubmitResult,
  sessionsPerCommandMax,
} from '@ottla/metadata-core';
import { ownSessionChecksPerTimeout, sessionClockLateMs, sessionClockTickMs } from '../limits.ts';
import type { ReplicatedLog } from '../log/replicated-log.ts';
import { LeadershipCheck } from './leadership-check.ts';
import { SessionClock } from './session-clock.ts';

export interface SessionKeeperOptions {
  readonly platform: { readonly timers: Timers; readonly clock: Clock; readonly logger: Logger };
  readonly image: () => MetadataImage;
  /** The session of this node's broker, if it has one. */
  readonly ownSession: () => SessionId | undefined;
  readonly log: Pick<ReplicatedLog, 'leadership' | 'caughtUp'>;
  /** Sessions to end at once, even with keep-alives. */
  readonly unwanted: () => readonly SessionId[];
  /** Ends sessions with a command. Never rejects. Failures are repeated at the next tick. */
  readonly end: (command: EndSessions) => Promise<SubmitResult<EndSessionsReply>>;
}

export class SessionKeeper {
  readonly #options: SessionKeeperOptions;
  readonly #clock = new SessionClock();
  readonly #leadershipCheck: LeadershipCheck;
  #ticker: Repeater | undefined;
  /** When the next tick is due, on the monotonic clock. */
  #dueMs = 0;
  #isEnding = false;

  constructor(options: SessionKeeperOptions) {
    this.#options = options;
    this.#leadershipCheck = new LeadershipCheck(options.log, options.platform.timers);
  }

  /** Called when this node has become the leader and its image contains all earlier entries. */
  begin(): void {
    this.#clock.begin([...this.#options.image().coordination.sessions.values()], this.#nowMs());
    this.#leadershipCheck.begin();
    this.#ticker?.stop();
    this.#dueMs = this.#nowMs() + sessionClockTickMs;
    this.#ticker = repeat(this.#options.platform.timers, sessionClockTickMs, () => this.#tick());
  }

  /** Called when this node is no longer the leader, or stops. */
  end(): void {
    this.#ticker?.stop();
    this.#ticker = undefined;
    this.#clock.end();
    this.#leadershipCheck.end();
  }

  /** Called with committed changes. */
  follow({ coordination }: MetadataDelta): void {
    if (this.#ticker === undefined || coordination === undefined) return;
    for (const { key, after } of coordination.sessions) {
      if (after === undefined) this.#clock.ended(key);
      else this.#clock.opened(after, this.#nowMs());
    }
    // Ticks are rare while only this broker has a session (see `#periodMs`), so a change of the sessions brings the next one forward.
    const soonMs = this.#nowMs() + sessionClockTickMs;
    if (coordination.sessions.length === 0 || this.#dueMs <= soonMs) return;
    this.#dueMs = soonMs;
    this.#ticker.reschedule(sessionClockTickMs);
  }

  async keepAlive(id: SessionId): Promise<KeepAliveResult> {
    const [sign = 'notLeader'] = (await this.keepAliveAll([id])) ?? [];
    return sign;
  }

  /**
   * Handles keep-alives and returns their results; undefined if this node is not the leader, or cannot be sure of it.
   * The next leader gives every session its full timeout, so keep-alives that a leader has confirmed before remain
   * valid. Those of a deposed leader are not confirmed.
   */
  async keepAliveAll(ids: readonly SessionId[]): Promise<readonly KeepAliveResult[] | undefined> {
    const term = this.#leadershipCheck.leadingTerm;
    if (term === undefined || this.#ticker === undefined) return undefined;
    const nowMs = this.#nowMs();
    const signs = ids.map((id) => (this.#clock.keepAlive(id, nowMs) ? 'alive' : 'gone'));
    return (await this.#leadershipCheck.confirm(term)) ? signs : undefined;
  }

  /** The milliseconds until these sessions expire without another keep-alive; undefined if this node is not the leader. */
  timeLeft(ids: readonly SessionId[]): readonly (number | undefined)[] | undefined {
    if (this.#ticker === undefined) return undefined;
    const nowMs = this.#nowMs();
    return ids.map((id) => this.#clock.leftMs(id, nowMs));
  }

  #nowMs(): number {
    return this.#options.platform.clock.monotonicMs();
  }

  /** Returns the pause until the next tick. */
  #tick(): number {
    // During a pause of the process, keep-alives may have arrived, but could not be handled.
    const nowMs = this.#nowMs();
    const lateMs = nowMs - this.#dueMs;
    if (lateMs > sessionClockLateMs) this.#clock.postpone(lateMs);
    void this.#endSome();
    this.#dueMs = nextMultipleMs(nowMs, this.#periodMs());
    return this.#dueMs - nowMs;
  }

  #periodMs(): number {
    const { sessions } = this.#options.image().coordination;
    const ownId = this.#options.ownSession();
    const own = sessions.size === 1 && ownId !== undefined ? sessions.get(ownId) : undefined;
    return Math.max(sessionClockTickMs, (own?.timeoutMs ?? 0) / ownSessionChecksPerTimeout);
  }

  /** Ends expired sessions with one command at a time. */
  async #endSome(): Promise<void> {
    const overdue = this.#clock.expired(this.#nowMs());
    const unwanted = this.#options.unwanted();
    if (overdue.length + unwanted.length === 0 || this.#isEnding) return;
    const sessionIds = [...new Set([...unwanted, ...overdue])].slice(0, sessionsPerCommandMax);
    this.#isEnding = true;
    const result = await this.#options.end({ kind: 'endSessions', sessionIds, reason: 'expired' });
    this.#isEnding = false;
    const { logger } = this.#options.platform;
    if (result.kind === 'committed')
      logger.info('sessions.expired', { count: sessionIds.length, first: sessionIds[0] ?? 0 });
  }
}
