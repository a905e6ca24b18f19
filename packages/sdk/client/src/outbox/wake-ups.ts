/**
 * Wakes an idle relay from another process. The signal goes through the cluster, because `NOTIFY` serializes commits, and `LISTEN` does
 * not work behind a pooler.
 *
 * The relay creates the key `/ottla-outbox/ID/idle`, and then backs off unless an open transaction has inserted a row. Another process
 * inserts its row, and then deletes the key if it exists. So either the relay sees the transaction, or the process sees the key. While
 * the relay is busy, nobody writes to the cluster's metadata.
 */
import { messageOf, ThrottledLog, type Timers } from '@ottla/base';
import { type ClientPlatform, detach, OttlaClientError, wait } from '@ottla/client-core';
import type { Coordination, Session, WatchEvent } from '@ottla/coordination';
import { wakeUpPauseMs } from './limits.ts';
import { clusterName } from './options.ts';
import type { TableIdentity } from './table.ts';

interface IdleKeyParts {
  readonly coordination: Coordination;
  readonly session: Session;
  readonly identity: TableIdentity;
  readonly woken: () => void;
}

/** Creates and watches the idle key, for as long as this process is the relay. */
export class IdleKey {
  readonly #parts: IdleKeyParts;
  readonly #stopWatch = new AbortController();
  #exists = false;
  #watchFailure: { readonly error: unknown } | undefined;

  constructor(parts: IdleKeyParts, timers: Timers) {
    this.#parts = parts;
    const watching = this.#watch().catch((error: unknown) => {
      this.#watchFailure = { error };
      if (!this.#stopWatch.signal.aborted) parts.woken();
    });
    detach(timers, watching);
  }

  /** Throws if the watch has failed, because nobody could wake the relay. */
  async create(stop: AbortSignal): Promise<void> {
    const { coordination, session, identity } = this.#parts;
    if (this.#watchFailure !== undefined) throw this.#watchFailure.error;
    if (this.#exists) return;
    // The watch may report a deletion before the response to the put arrives.
    this.#exists = true;
    await coordination.put(idleKeyOf(identity), '', { session, signal: stop });
  }

  close(): void {
    this.#stopWatch.abort();
  }

  async #watch(): Promise<void> {
    const { coordination, identity, woken } = this.#parts;
    const prefixes = [`/${clusterName}/${identity.id}/`];
    for await (const event of coordination.watch({ prefixes, signal: this.#stopWatch.signal })) {
      if (!isGoneIn(event, idleKeyOf(identity))) continue;
      this.#exists = false;
      woken();
    }
  }
}

interface WakerParts {
  readonly coordination: () => Coordination;
  readonly identity: () => TableIdentity;
  readonly platform: ClientPlatform;
  readonly stop: AbortSignal;
}

/** The side of a process that is not the relay. */
export class Waker {
  readonly #parts: WakerParts;
  readonly #failures: ThrottledLog;
  #isRequested = false;
  #isRunning = false;

  constructor(parts: WakerParts) {
    this.#parts = parts;
    this.#failures = new ThrottledLog(parts.platform.logger, parts.platform.clock);
  }

  /** Returns at once, because `add` must work without the cluster. Calls in quick succession share one request. */
  wakeRelay(): void {
    this.#isRequested = true;
    if (!this.#isRunning) detach(this.#parts.platform.timers, this.#run());
  }

  async #run(): Promise<void> {
    const { platform, stop } = this.#parts;
    this.#isRunning = true;
    while (this.#isRequested && !stop.aborted) {
      this.#isRequested = false;
      await this.#deleteKey().catch((error: unknown) => this.#warnOf(error));
      await wait(platform.timers, wakeUpPauseMs, stop);
    }
    this.#isRunning = false;
  }

  async #deleteKey(): Promise<void> {
    const { coordination, identity, stop } = this.#parts;
    const path = idleKeyOf(identity());
    if ((await coordination().get(path, { signal: stop })) !== undefined)
      await coordination().delete(path, { signal: stop });
  }

  #warnOf(error: unknown): void {
    const { identity, stop } = this.#parts;
    // The monitor reports a cluster that is down.
    if (stop.aborted || (error instanceof OttlaClientError && error.retriable)) return;
    this.#failures.warn('wake', 'outbox.wakeup.failed', {
      outbox: identity().name,
      error: messageOf(error),
      advice: 'an idle relay finds the rows of this process only after its pollInterval',
    });
  }
}

function idleKeyOf({ id }: TableIdentity): string {
  return `/${clusterName}/${id}/idle`;
}

function isGoneIn(event: WatchEvent, path: string): boolean {
  if (event.kind === 'snapshot') return !event.keys.some((key) => key.path === path);
  return event.changes.some((change) => change.path === path && change.key === undefined);
}
