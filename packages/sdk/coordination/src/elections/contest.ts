/**
 * The candidacy of one session in an election or for a lock.
 *
 *   joining ──▶ waiting ──▶ holding ──▶ given up
 *      └───────────┴── gave up waiting ──▶ leaving ──▶ given up
 *
 * Candidates wait in a queue for each name, and a session can be in it only once. Until the cluster has certainly removed a
 * candidacy, the session cannot start a new one for that name. Otherwise a late request for the removal could end the new one.
 */

import type { Timer } from '@ottla/base';
import { asClientError, ClosedError, detach, hasError, type OttlaClientError, TimedOutError } from '@ottla/client-core';
import type { Candidacy } from '@ottla/rpc';
import type { Caller } from '../calls/caller.ts';
import { isGone, type SessionLife } from '../sessions/session-life.ts';
import type { FollowOptions, WatchUpdate } from '../watching/follow.ts';
import { Stop } from '../watching/stop.ts';
import { Hold } from './hold.ts';

/** The parts of the session that a contest uses. */
export interface ContestParts {
  readonly caller: Caller;
  /** The session's id, and a signal that is aborted when the session ends. */
  readonly life: SessionLife;
  readonly follow: (options: FollowOptions) => AsyncIterable<WatchUpdate>;
}

/** The options of a contest. */
export interface ContestOptions {
  readonly name: string;
  readonly lock: boolean;
  readonly value: Uint8Array;
  /** How long to wait for the lock. 0: fail if it is taken. Undefined: wait as long as the session lives. */
  readonly waitMs: number | undefined;
  readonly signal: AbortSignal | undefined;
}

export class Contest {
  readonly #parts: ContestParts;
  readonly #options: ContestOptions;
  readonly #about: string;
  readonly #requestId: string;
  readonly #freeName: () => void;
  #mayHaveSentCampaign = false;
  /** The revision at which the session joined the queue, which identifies the candidacy. Undefined until the cluster responds. */
  #candidacyRevision: number | undefined;
  #leaving: Promise<void> | undefined;

  /** `freeName` is called when the session may start a new candidacy for the same name. */
  constructor(parts: ContestParts, options: ContestOptions, freeName: () => void) {
    this.#parts = parts;
    this.#options = options;
    this.#freeName = freeName;
    this.#about = titleOf(options);
    this.#requestId = parts.caller.newRequestId();
  }

  /**
   * The removal of the candidacy, once it has started. Undefined if the candidacy is active, or if the removal has
   * failed.
   */
  get leaving(): Promise<void> | undefined {
    return this.#leaving;
  }

  /** Resolves when the session leads or has the lock. */
  async win(): Promise<Hold> {
    const { life } = this.#parts;
    const { signal, waitMs } = this.#options;
    const stop = new Stop([life.signal, signal]);
    const timer = this.#stopAfter(waitMs, stop);
    try {
      const token = await this.#acquireToken(stop.signal);
      stop.signal.throwIfAborted();
      return new Hold(this.#options, { token, life, giveUp: () => this.#resign() });
    } catch (thrown) {
      this.#cleanUpAfterFailure(thrown);
      throw hasError(thrown, 'DUPLICATE_RESOURCE') ? this.#notFree('just now', thrown) : thrown;
    } finally {
      timer?.cancel();
      stop.release();
    }
  }

  #stopAfter(waitMs: number | undefined, stop: Stop): Timer | undefined {
    if (waitMs === undefined || waitMs <= 0) return undefined;
    const { timers } = this.#parts.caller.connection.platform;
    return timers.after(waitMs, () => stop.abort(this.#notFree(`within ${waitMs} ms`)));
  }

  async #acquireToken(signal: AbortSignal): Promise<number> {
    const { campaigned, token } = await this.#join(signal);
    // The fencing token is 0 while another session is ahead in the queue.
    return token === 0 ? this.#waitForTurn(campaigned, signal) : token;
  }

  async #join(signal: AbortSignal): Promise<Candidacy> {
    signal.throwIfAborted();
    this.#mayHaveSentCampaign = true;
    const { name, lock, value, waitMs } = this.#options;
    const { caller, life } = this.#parts;
    const requested = { election: { name, lock }, sessionId: life.id, value, immediate: waitMs === 0 };
    const ask = { kind: 'campaign', value: requested } as const;
    const options = { about: this.#about, repeatable: true, requestId: this.#requestId, signal };
    const bounds = waitMs === 0 ? {} : { untilMs: Infinity };
    const { result } = await caller.call('campaign', ask, { ...options, ...bounds });
    this.#candidacyRevision = result.value.campaigned;
    return result.value;
  }

  /** Waits until all earlier candidates are gone, and returns the fencing token. */
  async #waitForTurn(campaigned: number, signal: AbortSignal): Promise<number> {
    const { name, lock } = this.#options;
    const reported = this.#parts.follow({ prefixes: [], elections: [{ name, lock }], afterRevision: 0, signal });
    for await (const { leaders } of reported)
      for (const { leader } of leaders)
        if (leader?.sessionId === this.#parts.life.id && leader.campaigned === campaigned) return leader.token;
    signal.throwIfAborted();
    throw new ClosedError(`${this.#about}: its watch has ended`);
  }

  #resign(): Promise<void> {
    const { life } = this.#parts;
    const left = life.signal.aborted ? Promise.resolve() : this.#leave(life.signal, undefined);
    return this.#freeNameAfter(left);
  }

  /** Frees the name after the removal. A failed removal also counts if the session has ended, because that removes the candidacy. */
  #freeNameAfter(left: Promise<void>): Promise<void> {
    this.#leaving = left.then(this.#freeName, (thrown: unknown) => {
      this.#leaving = undefined;
      if (!this.#parts.life.signal.aborted) throw thrown;
      this.#freeName();
    });
    return this.#leaving;
  }

  /** If the cluster may have queued the candidacy, removes it in the background, with retries for as long as the session lives. */
  #cleanUpAfterFailure(thrown: unknown): void {
    const { life } = this.#parts;
    const error = asClientError(thrown, this.#about);
    if (isGone(error)) life.lose('the cluster has ended it', error);
    const mayBeQueued = this.#mayHaveSentCampaign && (this.#candidacyRevision !== undefined || !isRefusal(error));
    if (!mayBeQueued || life.signal.aborted) {
      this.#freeName();
      return;
    }
    detach(
      this.#parts.caller.connection.platform.timers,
      this.#freeNameAfter(this.#leave(life.signal, Infinity)).catch(() => {
        // The candidacy could not be removed and the session lives. So the next contest of this session is refused.
      }),
    );
  }

  /** Removes the candidacy from the cluster. */
  async #leave(signal: AbortSignal, untilMs: number | undefined): Promise<void> {
    const { caller, life } = this.#parts;
    const { name, lock } = this.#options;
    const about = `give up ${this.#about}`;
    try {
      // If the campaign got no response, repeat it to learn the revision. The same request id returns the first result.
      const campaigned = this.#candidacyRevision ?? (await this.#join(signal)).campaigned;
      const ask = { kind: 'resign', value: { election: { name, lock }, sessionId: life.id, campaigned } } as const;
      const bounds = untilMs === undefined ? {} : { untilMs };
      await caller.call('resigned', ask, { about, repeatable: true, signal, ...bounds });
    } catch (thrown) {
      // The candidacy does not exist. It was never created, an earlier attempt removed it, or the session has ended.
      if (!isRefusal(asClientError(thrown, about))) throw thrown;
    }
  }

  #notFree(when: string, cause?: unknown): TimedOutError {
    return new TimedOutError(`${this.#about} was not free ${when}; try again, or wait longer`, { cause });
  }
}

/** Names the election or lock in error messages. */
export function titleOf({ name, lock }: Pick<ContestOptions, 'name' | 'lock'>): string {
  return lock ? `lock ${name}` : `election ${name}`;
}

/** Whether the cluster refused the request without an effect. */
function isRefusal({ kafkaError, outcome }: OttlaClientError): boolean {
  return kafkaError !== undefined && outcome === 'definitelyFailed';
}
