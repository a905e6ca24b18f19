import type { Connection, OttlaClientError } from '@ottla/client-core';
import type { TransactRequest } from '@ottla/rpc';
import { commitVisibilityMsMax } from '../limits.ts';
import type { ProducerSettings } from '../options.ts';
import type { CoordinatorCall } from './transaction-state.ts';

interface DueCallParts {
  readonly transactionalId: string;
  readonly settings: ProducerSettings;
  readonly connection: Connection;
}

/**
 * One call to the coordinator, over all its attempts. A commit waits for its markers, so that its caller sees its effects. While a
 * partition has no leader, it stops waiting: the transaction is committed, and an error would say that this is unknown.
 */
export class DueCall {
  readonly #parts: DueCallParts;
  readonly #due: CoordinatorCall;
  /** A commit with appends never stops waiting. The next command could otherwise read its key without their events. */
  readonly #hasAppends: boolean;
  readonly #startMs: number;
  #hasStoppedWaiting = false;

  constructor(parts: DueCallParts, due: CoordinatorCall, hasAppends: boolean) {
    this.#parts = parts;
    this.#due = due;
    this.#hasAppends = hasAppends;
    this.#startMs = this.#nowMs;
  }

  get content(): TransactRequest['call'] {
    if (this.#due === 'init') return { kind: 'init', value: { timeoutMs: this.#parts.settings.transactionTimeoutMs } };
    return { kind: 'end', value: { commit: this.#due === 'commit', awaitMarkers: this.#awaitsMarkers || undefined } };
  }

  /** See `LinkCall`. The coordinator responds with CONCURRENT_TRANSACTIONS after a second without the markers. */
  readonly fallsBack = ({ kafkaError }: OttlaClientError, isLastAttempt: boolean): boolean => {
    if (!this.#awaitsMarkers || this.#hasAppends || kafkaError !== 'CONCURRENT_TRANSACTIONS') return false;
    this.#hasStoppedWaiting = isLastAttempt || this.#nowMs - this.#startMs >= commitVisibilityMsMax;
    return this.#hasStoppedWaiting;
  };

  succeeded(): void {
    if (!this.#hasStoppedWaiting) return;
    this.#parts.connection.platform.logger.warn('producer.commit.not_visible', {
      transactionalId: this.#parts.transactionalId,
      advice:
        'the transaction is committed, but one of its partitions is unavailable, so readers do not see all of it yet; "ottla doctor" names the partition',
    });
  }

  get #awaitsMarkers(): boolean {
    if (this.#due !== 'commit') return false;
    return this.#hasAppends || (this.#parts.settings.awaitVisibility && !this.#hasStoppedWaiting);
  }

  get #nowMs(): number {
    return this.#parts.connection.platform.clock.monotonicMs();
  }
}
