/**
 * A session represents a live client. It takes part in elections and locks, and its ephemeral keys are deleted when it
 * ends.
 */
import {
  type AbortOptions,
  awaitUnlessAborted,
  type CallGuard,
  type Duration,
  durationOption,
  InvalidStateError,
  type SessionLostError,
  textArgument,
} from '@ottla/client-core';
import { Contest, type ContestOptions, type ContestParts, titleOf } from './elections/contest.ts';
import { type Hold, Leadership, Lock } from './elections/hold.ts';
import { bytesOf, type Value } from './keys/key.ts';

/** The options of a candidacy. */
export interface CampaignOptions {
  /** Cancels the wait. The campaign rejects with the signal's reason, and the candidacy is removed from the queue. */
  readonly signal?: AbortSignal;
}

/** The options of a lock request. */
export interface LockOptions<Time extends Duration = number> extends CampaignOptions {
  /** The maximum time to wait. With 0, the call does not wait. Default: as long as the session is alive. */
  readonly waitMs?: Time;
  /** The value that other clients see about the holder. */
  readonly value?: Value;
}

/** Created by `Coordination.openSession`. */
export class Session {
  readonly #parts: ContestParts;
  readonly #contests = new Map<string, Contest>();
  readonly #guard: CallGuard;

  /** @internal */
  constructor(guard: CallGuard, parts: ContestParts) {
    this.#guard = guard;
    this.#parts = parts;
  }

  /** The session id, which the cluster never reuses. You can pass it to `ottla session close`. */
  get id(): number {
    return this.#parts.life.id;
  }

  /** How long the session stays alive without a keep-alive. */
  get timeoutMs(): number {
    return this.#parts.life.timeoutMs;
  }

  /**
   * Aborted when the session is closed, lost, or may be lost. This happens before the cluster gives its locks and
   * leaderships to others.
   */
  get signal(): AbortSignal {
    return this.#parts.life.signal;
  }

  /** Resolves with the reason when the session is lost. Never resolves if the session is closed normally. */
  get lost(): Promise<SessionLostError> {
    return this.#parts.life.lost;
  }

  /** Whether the session is certain to be alive right now, according to the clock. */
  get isAlive(): boolean {
    return this.#parts.life.isAlive;
  }

  /**
   * Takes part in an election and resolves when this session becomes the leader. Other clients see `value`, for example
   * the leader's address. Rejects with a `SessionLostError` if the session is lost first, and with the signal's reason
   * if it is aborted.
   */
  campaign(name: string, value: Value = '', options: CampaignOptions = {}): Promise<Leadership> {
    return this.#guard.run(
      { method: 'campaign', readsSignal: true, allowsDatabase: true },
      options,
      async ({ signal }) =>
        new Leadership(await this.#contend({ name, lock: false, value: bytesOf(value), waitMs: undefined, signal })),
    );
  }

  /**
   * Waits for a lock. Rejects with a `TimedOutError` if it is not free within `waitMs`.
   *
   * @example
   * await using lock = await session.lock('nightly-report', { waitMs: '30s' });
   */
  lock(name: string, options: LockOptions<Duration> = {}): Promise<Lock> {
    return this.#guard.run(
      { method: 'lock', names: { waitMs: true, value: true }, readsSignal: true, allowsDatabase: true },
      options,
      async ({ waitMs: wait, value = '', signal }) => {
        const waitMs = wait === undefined ? undefined : durationOption('waitMs', wait, 0);
        return new Lock(await this.#contend({ name, lock: true, value: bytesOf(value), waitMs, signal }));
      },
    );
  }

  /**
   * Ends the session with its keys, leaderships and locks: immediately in this process, and then in the cluster.
   * Rejects if no node could be reached.
   */
  close(options?: AbortOptions): Promise<void> {
    return awaitUnlessAborted(this.#parts.life.close(), options);
  }

  /** For `await using session = await coordination.openSession(…)`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #contend(options: ContestOptions): Promise<Hold> {
    const title = titleOf({ ...options, name: textArgument('name', options.name) });
    for (let before = this.#contests.get(title); before !== undefined; before = this.#contests.get(title)) {
      if (before.leaving === undefined) throw this.#twice(title);
      await before.leaving.catch(() => undefined);
    }
    const contest = new Contest(this.#parts, options, () => void this.#contests.delete(title));
    this.#contests.set(title, contest);
    return contest.win();
  }

  #twice(title: string): InvalidStateError {
    return new InvalidStateError(
      `session ${this.id} is in the queue of ${title} already, and can be there only once; give that up first, or use another session`,
    );
  }
}
