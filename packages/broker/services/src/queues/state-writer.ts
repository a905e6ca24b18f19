import { ErrorCode, nextTurn, type Timer, wait } from '@ottla/base';
import type { Queue } from '@ottla/queue-core';
import { peerSharesService, type ShareAddress, type ShareOffsets } from '@ottla/rpc';
import { queueLazyWriteMs, queueRetryMs, queueStoreWaitMsMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { callCoordinator } from './queue-store.ts';

/** The requests that wait for the same write. */
interface Wait {
  readonly sinceMs: number;
  readonly stored: Promise<ErrorCode>;
  readonly resolve: (code: ErrorCode) => void;
}

export type Loss = Pick<ShareOffsets, 'lostRecords' | 'lostAtMs'>;

export interface WrittenQueue {
  readonly address: ShareAddress;
  readonly core: Queue;
  /** The lost records so far, with those of earlier loads. */
  readonly loss: () => Loss;
  /** Another load, a reset or a deletion has ended the right to write. */
  readonly fenced: () => void;
}

/** Stores the changes of a queue at its coordinator. One write is in flight; the changes meanwhile share the next one. */
export class StateWriter {
  readonly #context: QueuesContext;
  readonly #queue: WrittenQueue;
  /** The requests that wait for the next write. Those whose write has started are in `#waitsInFlight`. */
  #nextWait: Wait | undefined;
  #waitsInFlight: Wait[] = [];
  #sequence = 0;
  #isWriting = false;
  #lazyWriteTimer: Timer | undefined;
  #closedWith: ErrorCode | undefined;

  constructor(context: QueuesContext, queue: WrittenQueue) {
    this.#context = context;
    this.#queue = queue;
  }

  /** Resolves with NONE when all changes of this turn are replicated, and this node still owns the state. */
  stored(): Promise<ErrorCode> {
    if (this.#closedWith !== undefined) return Promise.resolve(this.#closedWith);
    if (this.#nextWait === undefined) {
      const { promise: stored, resolve } = Promise.withResolvers<ErrorCode>();
      this.#nextWait = { sinceMs: this.#context.clock.monotonicMs(), stored, resolve };
      void this.#write();
    }
    return this.#nextWait.stored;
  }

  /** Stores changes for which nobody waits. */
  storeSoon(): void {
    if (this.#lazyWriteTimer !== undefined || this.#closedWith !== undefined || !this.#needsWrite) return;
    this.#lazyWriteTimer = this.#context.timers.after(queueLazyWriteMs, () => {
      this.#lazyWriteTimer = undefined;
      if (this.#needsWrite) void this.stored();
    });
  }

  close(code: ErrorCode): void {
    this.#closedWith = code;
    this.#lazyWriteTimer?.cancel();
    for (const wait of [...this.#waitsInFlight.splice(0), this.#nextWait]) wait?.resolve(code);
    this.#nextWait = undefined;
  }

  /** True if there are changes, or if the coordinator's store is full: only a write shows that it has memory again. */
  get #needsWrite(): boolean {
    const { isDirty, isStoreFull, isFull } = this.#queue.core;
    return isDirty || (isStoreFull && isFull);
  }

  async #write(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    const { timers } = this.#context;
    await nextTurn(timers);
    for (let isDone = false; this.#closedWith === undefined && (!isDone || this.#nextWait !== undefined);) {
      if (this.#nextWait !== undefined) this.#waitsInFlight.push(this.#nextWait);
      this.#nextWait = undefined;
      const result = await this.#writeOnce();
      isDone = result === 'complete';
      if (isDone) for (const { resolve } of this.#waitsInFlight.splice(0)) resolve(ErrorCode.NONE);
      if (result === 'failed') await wait(timers, queueRetryMs);
    }
    this.#isWriting = false;
  }

  /** Sends one write to the coordinator. THROTTLING_QUOTA_EXCEEDED means that the write is stored, but that the store is full. */
  async #writeOnce(): Promise<'complete' | 'partial' | 'failed'> {
    const { address, core, loss, fenced } = this.#queue;
    const write = core.takeWrite();
    const { nextOffset, pages, isComplete } = write;
    // Until all pages are stored, the next leader may need any record that is still in the log.
    const keptOffset = isComplete ? core.keptOffset : 0;
    const progress = { nextOffset, startOffset: core.startOffset, keptOffset, isBusy: core.isBusy, ...loss() };
    this.#sequence += 1;
    const request = { address, sequence: this.#sequence, progress, pages };
    const result = await callCoordinator(this.#context, address.groupId, peerSharesService.writeShare, request);
    if (result?.code === ErrorCode.NONE || result?.code === ErrorCode.THROTTLING_QUOTA_EXCEEDED) {
      core.isStoreFull = result.code !== ErrorCode.NONE;
      core.written(write);
      return isComplete ? 'complete' : 'partial';
    }
    core.writeFailed(write);
    if (result?.code === ErrorCode.FENCED_STATE_EPOCH || result?.code === ErrorCode.GROUP_ID_NOT_FOUND) fenced();
    const limitMs = this.#context.clock.monotonicMs() - queueStoreWaitMsMax;
    for (const { sinceMs, resolve } of this.#waitsInFlight)
      if (sinceMs <= limitMs) resolve(ErrorCode.REQUEST_TIMED_OUT);
    this.#waitsInFlight = this.#waitsInFlight.filter(({ sinceMs }) => sinceMs > limitMs);
    return 'failed';
  }
}
