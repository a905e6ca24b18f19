import {
  ErrorCode,
  type LeaderEpoch,
  messageOf,
  nextMultipleMs,
  nextTurn,
  type Offset,
  randomHex,
  type Timer,
  wait,
} from '@ottla/base';
import type { Partition, ReadWaiter } from '@ottla/partitions';
import { type Moment, needsLoad, Queue } from '@ottla/queue-core';
import type { ShareAddress } from '@ottla/rpc';
import { type ShareRules, shareRulesOf } from '../groups/share-rules.ts';
import {
  deadLettersAtOnceMax,
  openTransactionWaitMs,
  queueCheckMs,
  queueIdleMsMax,
  queuePagesPerTurnMax,
  queueRetryMs,
} from '../limits.ts';
import type { WallClockTimers } from '../wall-clock-timers.ts';
import { momentOf } from './context.ts';
import { writeDeadLetters } from './dead-letters.ts';
import { QueueReport, type ReportHost } from './queue-report.ts';
import { type LoadedState, loadState } from './queue-store.ts';
import { defaultStart } from './queue-topics.ts';
import { QueueWaiters } from './queue-waiters.ts';
import { requestPermits } from './rate-permits.ts';
import { scanLog } from './scan-log.ts';
import { ScannedBatches, type ScannedMemory } from './scanned-batches.ts';
import { type Loss, StateWriter } from './state-writer.ts';

export interface QueueHost extends ReportHost {
  readonly scannedMemory: ScannedMemory;
  readonly wallClockTimers: WallClockTimers;
  readonly closed: (queue: LedQueue) => void;
}

/** The errors of a load that are not retried, each with the code for clients. */
const loadErrors = new Map<ErrorCode, ErrorCode>([
  [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  [ErrorCode.INVALID_GROUP_ID, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  [ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.NOT_LEADER_OR_FOLLOWER],
]);

/**
 * The shell of one group's queue on a partition, for one leader epoch. It loads the state, reads the log for the core,
 * sets its timer, stores its changes and writes its dead letters.
 *
 *   loading ──▶ open ── other leader or epoch, fenced, other kind of order, idle ──▶ closed
 */
export class LedQueue implements ReadWaiter {
  readonly address: ShareAddress;
  readonly partition: Partition;
  readonly epoch: LeaderEpoch;
  readonly scanned: ScannedBatches;
  /** Woken after each step, and when the queue closes. */
  readonly waiters: QueueWaiters;
  rules: ShareRules;
  /** Defined exactly while the queue is open. */
  core: Queue | undefined;
  /** Why the queue was closed. NONE: another one may be opened at once. */
  closedWith: ErrorCode | undefined;
  /** Why the last read of the log has failed. */
  readError: ErrorCode = ErrorCode.NONE;
  /** The average size of the records in the last read. */
  bytesPerOffset = 1_024;
  readonly #host: QueueHost;
  readonly #report: QueueReport;
  /** At most one read of the log, one write of dead letters and one request for permits are in flight. */
  readonly #inFlight = { read: false, deadLetters: false, permits: false };
  #isStepScheduled = false;
  /** Set together with `core`. */
  #writer: StateWriter | undefined;
  #timer: Timer | undefined;
  /** When `#timer` fires at the latest, on the monotonic clock. */
  #timerDueMs = Infinity;
  /** The core has dropped its records below this start offset of the log; -1 while it has more to drop. */
  #droppedBelow = -1;
  /** The lost records of earlier loads. */
  #lostBefore = 0;
  #loss: Loss = { lostRecords: 0, lostAtMs: 0 };

  constructor(host: QueueHost, groupId: string, partition: Partition) {
    this.#host = host;
    this.address = {
      groupId,
      topicId: partition.topicId,
      partition: partition.index,
      owner: randomHex(host.randomness),
    };
    this.partition = partition;
    this.scanned = new ScannedBatches(partition, host.clock, host.scannedMemory);
    this.rules = shareRulesOf(host, groupId, partition.topicName);
    this.#report = new QueueReport(host, { group: groupId, topic: partition.topicName, partition: partition.index });
    this.epoch = partition.leaderEpoch;
    this.waiters = new QueueWaiters(host.clock);
    partition.watch(this);
    this.#runLogged(
      'queue.load.failed',
      () => this.#load(),
      () => this.close(ErrorCode.KAFKA_STORAGE_ERROR),
    );
  }

  /** Whether the queue has loaded its state, and has read what it needs of the log. */
  get isCaughtUp(): boolean {
    return this.core !== undefined && this.core.nextRead(this.readEnd) === undefined;
  }

  /** The lost records so far, with those of earlier loads. */
  get loss(): Loss {
    const lostRecords = this.#lostBefore + (this.core?.totals.lost ?? 0);
    if (lostRecords > this.#loss.lostRecords)
      this.#loss = { lostRecords, lostAtMs: Math.floor(this.#host.clock.wallMs()) };
    return this.#loss;
  }

  /** Resolves when the test passes, when the queue closes, or at this time of the monotonic clock. */
  waitUntil(test: (core: Queue) => boolean, untilMs: number): Promise<void> {
    const { timers, clock } = this.#host;
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel();
        this.waiters.delete(check);
        resolve();
      };
      const check = (): void => {
        if (this.core === undefined ? this.closedWith !== undefined : test(this.core)) end();
      };
      const timer = timers.after(untilMs - clock.monotonicMs(), end);
      this.waiters.add(check);
      check();
    });
  }

  /**
   * Waits a moment for the open transactions of other clients, which hide the jobs that the caller may have committed behind them.
   * Transactions that begin later hide only later jobs.
   */
  whenStable(endOffset: number = this.partition.highWatermark): Promise<void> {
    if (this.readEnd >= endOffset) return Promise.resolve();
    return this.waitUntil(() => this.readEnd >= endOffset, this.#host.clock.monotonicMs() + openTransactionWaitMs);
  }

  /** The core has changed. Resolves with NONE when that is replicated (INV-QUEUE-1). */
  stored(): Promise<ErrorCode> {
    this.stepSoon();
    return this.#writer?.stored() ?? Promise.resolve(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  /** Requests the permits that an acquisition has lacked, if any. The waiters are woken after the response. */
  requestPermits(): void {
    const { core } = this;
    if (core === undefined || core.rate.wanted === 0) return;
    this.#runExclusive('permits', 'queue.permits.failed', () => requestPermits(this.#host, this.address, core));
  }

  /** Schedules one step for all changes of this turn of the event loop. */
  stepSoon(): void {
    if (this.#isStepScheduled) return;
    this.#isStepScheduled = true;
    this.#host.timers.soon(() => {
      this.#isStepScheduled = false;
      this.#step();
    });
  }

  /**
   * Drops the records that retention has removed. Held records are skipped, so `force` searches again although the start
   * of the log has not moved. Returns false if there are too many for one step; the next steps drop the others.
   */
  dropDeletedRecords(force = false): boolean {
    const { startOffset } = this.partition.records;
    if (this.core === undefined || (!force && startOffset === this.#droppedBelow)) return true;
    const isDone = this.core.dropBelow(startOffset);
    this.#droppedBelow = isDone ? startOffset : -1;
    if (!isDone) this.stepSoon();
    return isDone;
  }

  /** The configs of the group may have changed. Keys and delays are read only by a new load. */
  configure(): void {
    const rules = shareRulesOf(this.#host, this.address.groupId, this.partition.topicName);
    if (rules === this.rules) return;
    if (needsLoad(this.rules, rules) && this.core !== undefined) {
      this.close(ErrorCode.NONE);
      return;
    }
    this.rules = rules;
    this.core?.configure(rules);
    this.stepSoon();
  }

  moreBytes(): void {
    this.stepSoon();
  }

  changed(): void {
    const { leaderEpoch, mode } = this.partition;
    const isLeader = this.partition.isLeader && mode.kind !== 'standby';
    if (isLeader && leaderEpoch === this.epoch) this.stepSoon();
    else this.close(isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  close(code: ErrorCode): void {
    if (this.closedWith !== undefined) return;
    this.closedWith = code;
    if (this.core !== undefined) this.#report.update(this.core);
    this.core?.close();
    this.core = undefined;
    this.scanned.close();
    this.#writer?.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.#timer?.cancel();
    this.partition.unwatch(this);
    this.#host.closed(this);
    // The partition calls this while it changes its role, and a woken session would see half of that change.
    this.#host.timers.soon(() => this.#wake());
  }

  /** The end of what the group may see. */
  get readEnd(): Offset {
    return this.partition.readEnd(this.rules.isolation);
  }

  async #load(): Promise<void> {
    const host = this.#host;
    // A load that fails at once would unregister this queue before the constructor's caller has registered it.
    await nextTurn(host.timers);
    while (this.closedWith === undefined) {
      const state = this.partition.knowsCommitted ? await loadState(host, this.address, this.epoch) : undefined;
      // The configs decide where a group begins. With outdated ones it could skip records for good.
      if (typeof state === 'object' && (state.progress.nextOffset >= 0 || (await host.metadata.caughtUp()))) {
        await this.#open(state, await this.#firstOffset(state));
        return;
      }
      const code = typeof state === 'number' ? loadErrors.get(state) : undefined;
      if (code !== undefined) this.close(code);
      else if (this.#isIdle) this.close(ErrorCode.NONE);
      else await wait(host.timers, queueRetryMs);
    }
  }

  /** The offset at which reading continues. A stored `nextOffset` of -1 means that the group has no position here yet. */
  async #firstOffset({ progress: { nextOffset }, writtenEpoch, beginsAtStart }: LoadedState): Promise<number> {
    const { log, records } = this.partition;
    if (nextOffset < 0) {
      const { start = defaultStart(this.#host, this.address.groupId, this.partition.topicName) } = this.rules;
      if (beginsAtStart || start === 'earliest') return records.startOffset;
      const end = this.readEnd;
      if (start === 'latest') return end;
      return (await records.offsetForTime(Math.max(0, this.#host.clock.wallMs() - start), end))?.offset ?? end;
    }
    if (writtenEpoch < 0) return Math.max(records.startOffset, Math.min(nextOffset, log.endOffset));
    // After an unclean election, offsets that only the old leader had now hold other records, which must be read again.
    const { endOffset } = log.endOffsetForEpoch(writtenEpoch as LeaderEpoch);
    const commonEnd = endOffset < 0 ? log.endOffset : Math.max(endOffset, records.startOffset);
    if (commonEnd < nextOffset)
      this.#host.logger.warn('queue.log.truncated', { ...this.#report.names, from: nextOffset, to: commonEnd });
    return Math.min(nextOffset, commonEnd);
  }

  /** Builds the queue from its stored pages, over several turns of the event loop, and starts the writer of its state. */
  async #open({ pages, progress }: LoadedState, nextOffset: number): Promise<void> {
    const host = this.#host;
    const { rules } = this;
    const core = new Queue(nextOffset, {
      rules,
      memory: host.memory,
      random: () => host.randomness.uint32() / 2 ** 32,
      brokerCount: () => host.metadata.image().brokers.size,
      partition: this.partition.index,
      partitionCount: () => host.metadata.image().topics.get(this.partition.topicId)?.partitions.length ?? 1,
    });
    for (let from = 0; from < pages.length && this.closedWith === undefined; from += queuePagesPerTurnMax) {
      if (from > 0) await nextTurn(host.timers);
      if (core.restore(pages.slice(from, from + queuePagesPerTurnMax), momentOf(host))) continue;
      core.close();
      throw new Error('the stored state cannot be read; set the offsets of the group to begin again');
    }
    if (this.closedWith !== undefined) {
      core.close();
      return;
    }
    if (nextOffset > progress.nextOffset) core.markSkipped(progress.nextOffset);
    this.core = core;
    this.#lostBefore = progress.lostRecords;
    this.#loss = { lostRecords: progress.lostRecords, lostAtMs: progress.lostAtMs };
    const fenced = (): void => this.close(ErrorCode.NONE);
    this.#writer = new StateWriter(host, { address: this.address, core, loss: () => this.loss, fenced });
    void this.stored();
    // The configs may have changed between two turns.
    this.rules = rules;
    this.configure();
  }

  get #isIdle(): boolean {
    return this.waiters.unusedMs >= queueIdleMsMax;
  }

  #step(): void {
    const { core } = this;
    if (core === undefined) return;
    const now = momentOf(this.#host);
    const mayRead = this.dropDeletedRecords();
    core.advance(now);
    this.scanned.expire();
    const needsDeadLetters = core.deadLetterIntents(1).length > 0;
    if (this.#isIdle && !core.isDirty && !core.isBusy) {
      this.close(ErrorCode.NONE);
      return;
    }
    const { isCaughtUp } = this;
    if (isCaughtUp) this.readError = ErrorCode.NONE;
    else if (mayRead) this.#runExclusive('read', 'queue.read.failed', () => this.#read(core));
    if (needsDeadLetters)
      this.#runExclusive('deadLetters', 'queue.dead_letters.failed', () => this.#writeDeadLetters(core));
    this.#writer?.storeSoon();
    this.#report.update(core, this.readEnd - core.nextOffset);
    this.#setTimer(core, now);
    this.#wake();
  }

  #wake(): void {
    this.waiters.wake((holder) => this.core?.heldCount(holder) ?? 0);
  }

  /**
   * Schedules the next step. Periodic steps notice changes that raise no event, such as free memory. A resting queue needs one only when a
   * result or an id expires.
   */
  #setTimer(core: Queue, now: Moment): void {
    const isResting = core.isResting && core.nextOffset >= this.readEnd && this.scanned.isEmpty;
    const checkMs = nextMultipleMs(now.monotonicMs + (isResting ? core.expiresInMs(now) : 0), queueCheckMs);
    const dueMs = Math.min(Math.ceil(now.monotonicMs + core.wakeInMs(now)), checkMs);
    if (this.#timer !== undefined && dueMs >= this.#timerDueMs) return;
    this.#timer?.cancel();
    this.#timerDueMs = dueMs;
    this.#timer = this.#host.wallClockTimers.at(dueMs, () => {
      this.#timer = undefined;
      this.#step();
    });
  }

  async #read(core: Queue): Promise<void> {
    const wanted = core.nextRead(this.readEnd);
    const scan =
      wanted &&
      (await scanLog(this.#host, this.partition, this.rules, {
        ...wanted,
        bytesPerOffset: this.bytesPerOffset,
        scanned: this.scanned,
      }));
    if (this.core !== core) return;
    if (wanted === undefined || scan === undefined) return wait(this.#host.timers, queueRetryMs);
    this.readError = 'errorCode' in scan ? (scan.errorCode as ErrorCode) : ErrorCode.NONE;
    if ('errorCode' in scan) {
      core.readFailed(wanted);
      throw new Error(scan.message);
    }
    this.bytesPerOffset = scan.bytesPerOffset;
    if (this.dropDeletedRecords()) core.admit(scan, momentOf(this.#host));
    // An idle worker gets a new record in this turn of the event loop, and not with the next step.
    if (core.mayDeliver) this.#wake();
  }

  /** The intent is stored first, so a record with a dead letter is never delivered again by itself. */
  async #writeDeadLetters(core: Queue): Promise<void> {
    const intents = core.deadLetterIntents(deadLettersAtOnceMax);
    if ((await this.stored()) !== ErrorCode.NONE) return;
    const source = {
      groupId: this.address.groupId,
      partition: this.partition,
      rules: this.rules,
      bytesPerOffset: this.bytesPerOffset,
    };
    core.deadLettersWritten(await writeDeadLetters(this.#host, source, intents), momentOf(this.#host));
    this.dropDeletedRecords(true);
    await this.stored();
  }

  #runExclusive(kind: 'read' | 'deadLetters' | 'permits', event: string, work: () => Promise<void>): void {
    if (this.#inFlight[kind]) return;
    this.#inFlight[kind] = true;
    const done = (): void => {
      this.#inFlight[kind] = false;
      this.stepSoon();
    };
    this.#runLogged(
      event,
      () => work().then(done),
      () => this.#host.timers.after(4 * queueRetryMs, done),
    );
  }

  #runLogged(event: string, work: () => Promise<void>, failed: () => void): void {
    work().catch((error: unknown) => {
      if (this.closedWith === undefined) this.#report.warn(event, { reason: messageOf(error) });
      failed();
    });
  }
}
