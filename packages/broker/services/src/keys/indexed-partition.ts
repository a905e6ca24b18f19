import type { DiskSpace } from '@ottla/admission';
import { type Budget, ErrorCode, messageOf, type Platform, type ThrottledLog } from '@ottla/base';
import { KeyIndex, KeyIndexError, type KeyIndexShared } from '@ottla/log';
import type { Partition } from '@ottla/partitions';
import { keyIndexRetryMs, keyWaitMsMax } from '../limits.ts';
import { KeyRefusal } from './keys-types.ts';

/** What the indexed partitions of a node share. */
export interface IndexContext extends Pick<Platform, 'clock' | 'timers'> {
  readonly shared: KeyIndexShared;
  readonly diskSpace: Pick<DiskSpace, 'freeBytes' | 'minBytes'>;
  readonly turns: Readonly<Record<BackgroundWork, Budget>>;
  /** Limits the concurrent index steps. The budgets are separate, so that a hung bucket does not stop the other indexes. */
  readonly steps: Readonly<Record<'disk' | 'bucket', Budget>>;
  readonly problems: ThrottledLog;
}

type BackgroundWork = 'scan' | 'upkeep';

/** Keeps the index by key of one replica up to date. Followers have one too, so that a new leader serves reads by key at once. */
export class IndexedPartition {
  readonly partition: Partition;
  readonly #context: IndexContext;
  #index: KeyIndex;
  /** When each kind of background work may begin again; Infinity while it runs. */
  readonly #dueMs: Record<BackgroundWork, number> = { scan: -Infinity, upkeep: -Infinity };
  /** The step of the index that is running. All who wait for the index share it. */
  #step: Promise<void> | undefined;
  #isClosed = false;

  constructor(context: IndexContext, partition: Partition, previous: Promise<void>) {
    this.#context = context;
    this.partition = partition;
    this.#index = new KeyIndex(context.shared, partition, previous);
  }

  get index(): KeyIndex {
    if (!this.#index.isCurrent && !this.#isClosed)
      this.#index = new KeyIndex(this.#context.shared, this.partition, this.#index.close());
    return this.#index;
  }

  /** Begins the background work that is due. */
  runDueWork(): void {
    const { index } = this;
    const { diskSpace } = this.#context;
    const spareBytes = (): number => (diskSpace.freeBytes < 0 ? Infinity : diskSpace.freeBytes - diskSpace.minBytes);
    // The scan stops at the current end. It would otherwise run once for each small append.
    const { committedEnd } = index;
    if (index.needsAdvance)
      void this.#repeat(
        'scan',
        () => this.#advance(index),
        () => isBehind(index, committedEnd),
      );
    if (index.needsUpkeep)
      void this.#repeat(
        'upkeep',
        () => index.upkeep(spareBytes()),
        () => index.needsUpkeep,
      );
  }

  /** The index, when it has all records that are committed now. */
  async caughtUp(): Promise<KeyIndex> {
    const { index } = this;
    const { committedEnd } = index;
    index.ensureCurrent();
    if (index.endOffset >= committedEnd) return index;
    let isLate = false;
    const advance = async (): Promise<void> => {
      while (isBehind(index, committedEnd)) {
        if (isLate) return;
        await this.#advance(index);
        index.ensureCurrent();
      }
    };
    await this.#withTimeout(advance(), () => {
      isLate = true;
      return `The index by key is being built, and has reached offset ${index.endOffset} of ${committedEnd}; try again later.`;
    });
    return index;
  }

  /** Resolves when the high watermark has reached an offset. */
  async committed(endOffset: number): Promise<void> {
    const { partition } = this;
    const isDoneWaiting = (): boolean => !partition.isLeader || partition.highWatermark >= endOffset;
    if (!isDoneWaiting()) {
      const { promise: reached, resolve } = Promise.withResolvers<void>();
      const changed = (): void => (isDoneWaiting() ? resolve() : undefined);
      const waiter = { moreBytes: changed, changed };
      partition.watch(waiter);
      const reason = 'Earlier records of the partition still wait for a replica; try again shortly.';
      await this.#withTimeout(reached, () => reason).finally(() => partition.unwatch(waiter));
    }
    if (!partition.isLeader) throw new KeyRefusal(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#index.close();
  }

  #advance(index: KeyIndex): Promise<void> {
    const steps = this.#context.steps[index.endOffset < this.partition.log.startOffset ? 'bucket' : 'disk'];
    this.#step ??= steps.use(1, () => index.advance()).finally(() => (this.#step = undefined));
    return this.#step;
  }

  #withTimeout(work: Promise<void>, late: () => string): Promise<void> {
    return new Promise((resolve, reject) => {
      const timer = this.#context.timers.after(keyWaitMsMax, () =>
        reject(new KeyRefusal(ErrorCode.OFFSET_NOT_AVAILABLE, late())),
      );
      work.finally(() => timer.cancel()).then(resolve, reject);
    });
  }

  async #repeat(work: BackgroundWork, step: () => Promise<void>, hasMore: () => boolean): Promise<void> {
    const { clock, turns, problems, shared } = this.#context;
    if (clock.monotonicMs() < this.#dueMs[work]) return;
    this.#dueMs[work] = Infinity;
    try {
      do await turns[work].use(1, step);
      while (hasMore());
      this.#dueMs[work] = -Infinity;
    } catch (error) {
      this.#dueMs[work] = clock.monotonicMs() + keyIndexRetryMs;
      if (this.#isClosed || (error instanceof KeyIndexError && error.code !== 'unreadable')) return;
      const { topicName: topic, index: partition } = this.partition;
      shared.faults.failed.add(1);
      problems.warn(work, 'key_index.failed', { topic, partition, work, reason: messageOf(error) });
    }
  }
}

/**
 * Whether the index has yet to reach an offset. The goal is capped at the committed end: during a truncation it may be unreachable, and a
 * loop towards it would block the event loop, and with it the truncation.
 */
function isBehind(index: KeyIndex, goalOffset: number): boolean {
  return index.endOffset < Math.min(goalOffset, index.committedEnd);
}
