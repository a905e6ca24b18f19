/**
 * Decides where the records of a produced batch are opened. A quiet broker opens a small batch on the event loop, which adds no delay. A busy
 * one shares that work with worker threads. Large batches always go to the workers, in groups.
 *
 *   small, and the turn is long ──▶ `SharedOpening` ──▶ any fault, or no worker was in time ──▶ in place
 *   small otherwise ──▶ in place ──▶ too large when opened ──▶ group
 *   large ──▶ group ──▶ `readTimesTask` ──▶ any fault ──▶ `prepareBatchTask` alone
 */
import { ErrorCode, WorkerError } from '@ottla/base';
import {
  batchCodec,
  DECOMPRESSION_LIMITS,
  MAIN_THREAD_BATCH_BYTES_MAX,
  MAIN_THREAD_OPENED_BYTES_MAX,
  type PrepareBatchInput,
  prepareBatchTask,
  type ReadTimesOutput,
  readTimesTask,
} from '@ottla/record-batch';
import {
  awaitingGroupBytesMax,
  groupedOpenedBytesMax,
  openingGroupBytesMax,
  openingGroupBytesMin,
  openingGroupsPerThread,
} from '../limits.ts';
import { type BatchToOpen, type OpenerContext, type PreparedBatch, withTimes } from './prepared-batch.ts';
import { SharedOpening } from './shared-opening.ts';

interface Member {
  readonly toOpen: BatchToOpen;
  readonly resolve: (prepared: PreparedBatch | Promise<PreparedBatch>) => void;
}

export class BatchOpener {
  readonly #context: OpenerContext;
  readonly #shared: SharedOpening;
  /** The batches that wait for a group, the oldest first. Between two turns, they wait only if all groups are in flight. */
  readonly #awaitingGroup: Member[] = [];
  #awaitingGroupBytes = 0;
  #groupsInFlight = 0;
  /** The memory of the groups that have ended. A new buffer for each group would cost the event loop more than all else. */
  readonly #freeMemory: SharedArrayBuffer[] = [];
  #awaitsEndOfTurn = false;

  constructor(context: OpenerContext) {
    this.#context = context;
    this.#shared = new SharedOpening(context, (toOpen) => {
      try {
        return this.#openInMainThread(toOpen);
      } catch {
        // No connection is on the stack that could be closed instead of the process. A worker reports the error to the producer.
        return this.#openAlone(toOpen);
      }
    });
  }

  /** A promise never rejects. */
  open(toOpen: BatchToOpen): PreparedBatch | Promise<PreparedBatch> {
    if (toOpen.batch.length > MAIN_THREAD_BATCH_BYTES_MAX) return this.#openInWorker(toOpen);
    return this.#shared.offer(toOpen) ?? this.#openInMainThread(toOpen);
  }

  /** Opens the waiting small batches now, instead of at the end of this turn of the event loop. */
  hurry(): void {
    this.#shared.resolveAll();
  }

  #openInMainThread(toOpen: BatchToOpen): PreparedBatch | Promise<PreparedBatch> {
    const prepared = prepareBatchTask.run(inputOf(toOpen, MAIN_THREAD_OPENED_BYTES_MAX), this.#context);
    return prepared.isTooLargeToOpen ? this.#openInWorker(toOpen) : prepared;
  }

  #openInWorker(toOpen: BatchToOpen): Promise<PreparedBatch> {
    const { batch, codec } = toOpen;
    const suitsGroup = codec === batchCodec(batch, 0) && batch.length < openingGroupBytesMax;
    return suitsGroup && this.#awaitingGroupBytes < awaitingGroupBytesMax
      ? this.#openInGroup(toOpen)
      : this.#openAlone(toOpen);
  }

  get #hasRoomForGroup(): boolean {
    return this.#groupsInFlight < openingGroupsPerThread * Math.max(1, this.#context.workerPool.threads);
  }

  #openInGroup(toOpen: BatchToOpen): Promise<PreparedBatch> {
    return new Promise((resolve) => {
      this.#awaitingGroup.push({ toOpen, resolve });
      this.#awaitingGroupBytes += toOpen.batch.length;
      if (this.#awaitingGroupBytes >= openingGroupBytesMin && this.#hasRoomForGroup) this.#sendGroup();
      this.#sendAtEndOfTurn();
    });
  }

  #sendAtEndOfTurn(): void {
    if (this.#awaitsEndOfTurn) return;
    this.#awaitsEndOfTurn = true;
    this.#context.timers.soon(() => {
      this.#awaitsEndOfTurn = false;
      this.#sendGroups();
    });
  }

  #sendGroups(): void {
    while (this.#awaitingGroup.length > 0 && this.#hasRoomForGroup) this.#sendGroup();
  }

  /** Copies waiting batches into shared memory, and has one worker task read their timestamps. A batch without a result is opened alone. */
  #sendGroup(): void {
    // The last batch may start just below the limit, and be nearly as large.
    const memory = this.#freeMemory.pop() ?? new SharedArrayBuffer(2 * openingGroupBytesMax);
    const bytes = Buffer.from(memory);
    let at = 0;
    let count = 0;
    for (const { toOpen } of this.#awaitingGroup) {
      if (at >= openingGroupBytesMax) break;
      // `set` would copy into shared memory byte by byte.
      bytes.fill(toOpen.batch, at, at + toOpen.batch.length);
      at += toOpen.batch.length;
      count += 1;
    }
    const members = this.#awaitingGroup.splice(0, count);
    this.#awaitingGroupBytes -= at;
    const ended = (times: ReadTimesOutput | undefined): void => {
      this.#groupsInFlight -= 1;
      this.#freeMemory.push(memory);
      this.#sendGroups();
      members.forEach(({ toOpen, resolve }, index) => {
        const earliestMs = times?.earliestMs[index] ?? Number.NaN;
        const latestMs = times?.latestMs[index] ?? Number.NaN;
        resolve(Number.isNaN(latestMs) ? this.#openAlone(toOpen) : withTimes(earliestMs, latestMs));
      });
    };
    this.#groupsInFlight += 1;
    const needsKeys = members.map(({ toOpen }) => Math.min(toOpen.keylessMax, 1));
    const { ratioMax } = DECOMPRESSION_LIMITS;
    this.#context.workerPool
      .run(readTimesTask, {
        batches: bytes.subarray(0, at),
        needsKeys,
        outputBytesMax: groupedOpenedBytesMax,
        ratioMax,
      })
      .then(ended, () => ended(undefined));
  }

  #openAlone(toOpen: BatchToOpen): Promise<PreparedBatch> {
    const input = inputOf(toOpen, DECOMPRESSION_LIMITS.outputBytesMax);
    return this.#context.workerPool.run(prepareBatchTask, input).catch(unprepared);
  }
}

function inputOf({ batch, codec, batchBytesMax, keylessMax }: BatchToOpen, outputBytesMax: number): PrepareBatchInput {
  return { batch, codec, batchBytesMax, keylessMax, outputBytesMax, ratioMax: DECOMPRESSION_LIMITS.ratioMax };
}

/** Converts a failure of the worker pool into a retriable error, because the batch was not stored. */
function unprepared(error: unknown): PreparedBatch {
  if (!(error instanceof WorkerError)) throw error;
  const faultCode = error.code === 'closed' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.KAFKA_STORAGE_ERROR;
  return { ...withTimes(-1, -1), faultCode, faultMessage: error.message };
}
