/**
 * The planned changes of the leaders on this broker: the end of a move, a preferred election, and a clean stop. All take the same steps, so
 * that records with acks=1 survive them:
 *
 * 1. The leader stops acknowledging records that only it has (`HandOverChanged`).
 * 2. It waits until each member of the ISR has the earlier ones.
 * 3. It lets the metadata elect: by a proposal with `isHandedOver`, or by the announcement of its shutdown.
 */
import { type BrokerId, type Repeater, repeat, untilWoken, wait } from '@ottla/base';
import {
  awaitsHandOver,
  awaitsMoveEnd,
  hasCapability,
  hostCountOf,
  isActive,
  type MetadataAccess,
} from '@ottla/metadata-core';
import { handOverCheckMs, stopAwaitsAllMsMax, stopAwaitsAnyMsMax, unreplicatedShownMax } from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicationParts } from './replication-types.ts';

interface HandOversOptions extends ReplicationParts<'partitions' | 'timers' | 'nowMs' | 'logger'> {
  readonly metadata: Pick<MetadataAccess, 'image'>;
  /** Calls `proposalFor` and submits its result, unless a proposal of the partition is open. */
  readonly check: (partition: Partition) => void;
}

export interface IsrProposal {
  readonly isr: readonly BrokerId[];
  /** See `ChangePartition.isHandedOver`. */
  readonly isHandedOver?: true;
}

export class HandOvers {
  readonly #options: HandOversOptions;
  /** The partitions whose hand-over, or confirmation of a move, the metadata has requested. */
  readonly #requested = new Set<Partition>();
  readonly #checks: Repeater;
  /** The followers for which a stopping broker waits; undefined if it does not stop. */
  #stopAwaits: 'all' | 'any' | undefined;

  constructor(options: HandOversOptions) {
    this.#options = options;
    this.#checks = repeat(options.timers, untilWoken, () => this.#checkRequested());
  }

  /** The state of the partition in the metadata has changed. */
  follow(partition: Partition): void {
    const { replicas, state } = partition;
    if (replicas === undefined) return;
    if (this.#stopAwaits !== undefined) replicas.setHandingOver(true);
    const mayBeCancelled = replicas.isHandingOver && this.#stopAwaits === undefined;
    if (!awaitsHandOver(state, state.isr) && !awaitsMoveEnd(state) && !mayBeCancelled) return;
    this.#requested.add(partition);
    this.#checks.wake(handOverCheckMs);
  }

  /**
   * Begins or cancels the hand-over of a partition without an open proposal, and returns what to propose now. `next` is the ISR that follows
   * from the lags, if it differs from the current one.
   */
  proposalFor({ replicas, state }: Partition, next: readonly BrokerId[] | undefined): IsrProposal | undefined {
    if (replicas === undefined) return undefined;
    const image = this.#options.metadata.image();
    const isr = next ?? state.isr;
    const isRequested = awaitsHandOver(state, isr);
    replicas.setHandingOver(isRequested || this.#stopAwaits !== undefined);
    const complete = isr.filter((id) => replicas.hasAcknowledged(id));
    const isComplete = complete.length === isr.length;
    // A successor on this host is not enough, because the whole host may be stopping.
    if (this.#stopAwaits === 'any' && !isComplete && hostCountOf(image, complete) > 1) return { isr: complete };
    // Below that level the metadata does not wait for the leader, so the proposal that ends a move must wait.
    if (isRequested && !hasCapability(image, 'handOvers')) return isComplete ? { isr } : undefined;
    if (isRequested && isComplete) return { isr, isHandedOver: true };
    // A copy on this host joins a single replica only once it has all acks=1 records, because it could be elected after a power loss.
    if (isRequested && state.isr.length === 1 && hostCountOf(image, isr) === 1) return undefined;
    const confirmsMove = !isRequested && awaitsMoveEnd(state);
    return next !== undefined || state.recovering || confirmsMove ? { isr } : undefined;
  }

  /** Resolves when other replicas can take over all partitions without a loss, or after `stopAwaitsAnyMsMax`. A second call does not wait. */
  async prepareStop(): Promise<void> {
    if (this.#stopAwaits !== undefined) return;
    const { partitions, timers, nowMs, logger, check } = this.#options;
    const beganMs = nowMs();
    this.#stopAwaits = 'all';
    for (const partition of partitions) this.follow(partition);
    let waiting = this.#irreplaceable();
    while (waiting.length > 0 && nowMs() - beganMs < stopAwaitsAnyMsMax) {
      if (nowMs() - beganMs >= stopAwaitsAllMsMax) this.#stopAwaits = 'any';
      for (const partition of waiting) check(partition);
      await wait(timers, handOverCheckMs);
      waiting = this.#irreplaceable();
    }
    // A replica that joins the ISR from now on must have the records too.
    this.#stopAwaits = 'any';
    // The stop does not wait for an eligible leader that is down, but that one may return first.
    const unreplicated = [...partitions].filter(
      ({ replicas, state }) => replicas?.mayBeReplaced(state.eligibleLeaders) === false,
    );
    if (unreplicated.length === 0) return;
    logger.warn('broker.stop.unreplicated', {
      count: unreplicated.length,
      partitions: unreplicated.slice(0, unreplicatedShownMax).map(({ topicName, index }) => `${topicName}-${index}`),
      hint: 'followers are down or did not catch up in time; if one of them becomes the leader, the last records with acks=1 are lost. Start this node before those that are down',
    });
  }

  close(): void {
    this.#checks.stop();
  }

  #checkRequested(): void {
    const requested = [...this.#requested];
    this.#requested.clear();
    for (const partition of requested) {
      this.#options.check(partition);
      this.follow(partition);
    }
  }

  #irreplaceable(): readonly Partition[] {
    const { brokers } = this.#options.metadata.image();
    return [...this.#options.partitions].filter(
      ({ replicas, state }) =>
        replicas?.mayBeReplaced(state.eligibleLeaders.filter((id) => isActive(brokers.get(id)))) === false,
    );
  }
}
