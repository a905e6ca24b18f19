import { type BufferRef, ErrorCode, type ProtocolOutcome, releaseAll } from '@ottla/base';
import type { Caller } from '@ottla/login';
import {
  type Cancel,
  DelayedFetch,
  findPartition,
  findPermitted,
  nothingToCancel,
  type Purgatory,
} from '@ottla/partitions';
import { fetchWaitMsMax, fullResponseBytes, idleFetches, partitionsReadPerTurnMax } from '../limits.ts';
import type { RefusalMetrics } from '../measuring/refusal-metrics.ts';
import { type RightsLost, StreamRights } from '../stream-rights.ts';
import { FetchMemory, memoryOfResponse, type ReadRoom } from './fetch-memory.ts';
import { type ReadContext, readPartition } from './fetch-partition.ts';
import { failedFetch, withoutLeader } from './fetch-results.ts';
import type { FetchReply, FetchRequest, FetchResult } from './fetch-types.ts';

/** A fetch that may still wait. After its reply neither function has an effect. */
export interface OpenFetch {
  readonly cancel: Cancel;
  /** Ends the wait: the fetch returns the available records, as at the end of its wait time. */
  readonly respondNow: () => void;
}

/** The byte limits for a partition that is left for the next response. */
const noBytes: ReadRoom = Object.freeze({ bytesMax: 0, rangeBytesMax: 0, minOneBatch: false });
const finishedFetch: OpenFetch = Object.freeze({ cancel: nothingToCancel, respondNow: () => undefined });

/** The collaborators and settings of the service. */
export interface FetchContext extends ReadContext {
  readonly waiting: Purgatory;
  readonly refusals: RefusalMetrics;
  /** Runs a task after other work had its turn. */
  readonly soon: (task: () => void) => void;
  /** `fetch.max.bytes`. */
  readonly bytesMax: number;
  /** Whether the metadata leader does not respond to this broker, so that others may lead its partitions. */
  readonly isSilent: () => boolean;
}

/**
 * Reads batches, and waits if there are too few. A waiting fetch holds no batches. It only remembers how many bytes are
 * missing, and reads everything again when they are there.
 */
export class FetchService {
  readonly #context: FetchContext;

  constructor(context: FetchContext) {
    this.#context = context;
  }

  /** Calls `respond` once, possibly before this returns, and never after a cancel. */
  fetch(caller: Caller, request: FetchRequest, respond: (reply: FetchReply) => void): OpenFetch {
    return new Fetch(this.#context, { caller, request, respond }).begin();
  }

  /** Begins a call that follows one topic, or returns the refusal. The call is ended when its caller loses the right. */
  subscribe(caller: Caller, topic: string): ProtocolOutcome | undefined {
    const refusal = this.readRefusal(caller, topic);
    if (refusal === undefined) caller.openCall?.keepWhile('topic', () => this.readRefusal(caller, topic));
    return refusal;
  }

  /** For a reader that does not fetch itself, because one fetch serves many. A refusal goes to the audit log. */
  readRefusal(caller: Caller, topic: string): ProtocolOutcome | undefined {
    return this.#context.admission.refusal(caller, 'read', { kind: 'topic', name: topic });
  }

  /** For a stream of requests, which closes the result at its end. */
  watchRights(caller: Caller, onLost: RightsLost): StreamRights {
    return new StreamRights(this.#context, caller, 'read', onLost);
  }

  /** Returns the response memory of a reply (`FetchReply.heldBytes`). */
  release(heldBytes: number): void {
    this.#context.admission.responseMemory.give(heldBytes);
  }
}

/** When a fetch stops waiting. Long waits are rounded up to share timers, unless `minBytes` > 1 can make records wait for the end. */
export function deadlineOf(
  { maxWaitMs, minBytes }: Pick<FetchRequest, 'maxWaitMs' | 'minBytes'>,
  nowMs: number,
): number {
  const waitMs = Math.min(Math.max(maxWaitMs, 0), fetchWaitMsMax);
  const deadlineMs = nowMs + waitMs;
  if (minBytes > 1 || waitMs < idleFetches.waitMsMin) return deadlineMs;
  const stepMs = Math.min(waitMs * idleFetches.lateShareMax, idleFetches.lateMsMax);
  return Math.ceil(deadlineMs / stepMs) * stepMs;
}

/** A fetch request with its client and its callback. */
interface FetchCall {
  readonly caller: Caller;
  readonly request: FetchRequest;
  readonly respond: (reply: FetchReply) => void;
}

/**
 * One fetch request from its first read to its reply.
 *
 *   reading ── enough, an error, or time over ──▶ finished
 *      ▲ └──── too little ──▶ waiting ── bytes, change, memory, time over ──┘
 */
class Fetch {
  readonly #context: FetchContext;
  readonly #call: FetchCall;
  readonly #request: FetchRequest;
  readonly #deadlineMs: number;
  readonly #memory: FetchMemory;
  #delayed: DelayedFetch | undefined;
  #isFinished = false;
  #reading = false;
  /** The current or last read has waited for the disk, or has let other work run. */
  #readHasYielded = false;
  /** The current read ends the fetch, whatever it finds. */
  #isLastRead = false;
  /** The current read has left out records that are available. */
  #hasMore = false;
  /** The fetch should have waited, but too many requests were waiting already. */
  #wasPurgatoryFull = false;
  #results: FetchResult[] = [];
  #bytes = 0;
  /** The part of `#bytes` that is in ranges of files. */
  #rangeBytes = 0;
  /** The pooled memory of the batches, if any. */
  #bufferRefs: BufferRef[] = [];

  constructor(context: FetchContext, call: FetchCall) {
    this.#context = context;
    this.#call = call;
    this.#request = call.request;
    this.#memory = new FetchMemory(context.admission.responseMemory, call.request, context.bytesMax);
    this.#deadlineMs = deadlineOf(call.request, context.waiting.after(0));
  }

  begin(): OpenFetch {
    this.#read(false);
    if (this.#isFinished) return finishedFetch;
    return {
      cancel: () => this.#cancel(),
      respondNow: () => {
        if (!this.#isFinished) this.#expired();
      },
    };
  }

  #cancel(): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.#memory.giveBack();
    this.#releaseBatches();
    this.#unpark();
  }

  /** Reads all partitions, and then responds or waits. */
  #read(last: boolean): void {
    this.#memory.take();
    this.#results = [];
    this.#bytes = 0;
    this.#rangeBytes = 0;
    this.#isLastRead = last;
    this.#hasMore = false;
    this.#readHasYielded = false;
    this.#reading = true;
    this.#readFrom(0);
  }

  /**
   * Reads from the partition at `slot` on. The loop ends if a read must wait for the disk, or if other work needs its
   * turn.
   */
  #readFrom(slot: number): void {
    const { partitions } = this.#request;
    for (let next = slot; next < partitions.length; next += 1) {
      if (next - slot === partitionsReadPerTurnMax) {
        this.#readHasYielded = true;
        this.#context.soon(() => {
          if (!this.#isFinished) this.#readFrom(next);
        });
        return;
      }
      const item = partitions[next];
      if (item === undefined) break;
      const room = this.#isFull ? noBytes : this.#memory.roomAfter(this.#bytes, this.#rangeBytes);
      const result = readPartition(this.#context, this.#call, item, room);
      if (result instanceof Promise) {
        this.#readHasYielded = true;
        void result
          .catch(() => failedFetch(ErrorCode.KAFKA_STORAGE_ERROR))
          .then((found) => this.#continueRead(next, found));
        return;
      }
      this.#addResult(next, result);
    }
    this.#respondOrWait();
  }

  #continueRead(slot: number, result: FetchResult): void {
    if (this.#isFinished) {
      releaseAll(result.bufferRefs);
      return;
    }
    this.#addResult(slot, result);
    this.#readFrom(slot + 1);
  }

  #addResult(slot: number, result: FetchResult): void {
    this.#results[slot] = result;
    for (const bufferRef of result.bufferRefs) this.#bufferRefs.push(bufferRef);
    this.#bytes += result.bytes;
    if (result.range !== undefined) this.#rangeBytes += result.bytes;
    const { error, divergingEpoch, preferredReplica } = result;
    if (error !== ErrorCode.NONE || divergingEpoch !== undefined || preferredReplica !== undefined)
      this.#isLastRead = true;
    if (result.hasMore) this.#hasMore = true;
  }

  get #memoryBytes(): number {
    return memoryOfResponse(this.#bytes, this.#rangeBytes);
  }

  /** Whether the remaining partitions are left for the next response. */
  get #isFull(): boolean {
    const { takesTurns, minBytes } = this.#request;
    return takesTurns === true && this.#bytes >= Math.max(minBytes, fullResponseBytes);
  }

  /**
   * Whole batches rarely fill a limit exactly. If the minimum and a partition's limit are both 1 MiB, a read of a backlog ends just
   * below the minimum, and no wait would make it larger.
   */
  get #isEnough(): boolean {
    return this.#bytes >= this.#request.minBytes || (this.#hasMore && this.#bytes > 0);
  }

  /**
   * Ends a read. The fetch responds if it has enough bytes or may not wait, and has memory for them. If only the memory is missing, it
   * waits, or after its last read responds without results.
   */
  #respondOrWait(): void {
    this.#reading = false;
    const { minBytes, partitions } = this.#request;
    if (this.#readHasYielded && this.#hasLostRight()) this.#readAgain();
    else if (!this.#isLastRead && !this.#isEnough && partitions.length > 0) this.#wait(minBytes - this.#bytes);
    else if (this.#memory.holdAll(this.#memoryBytes)) this.#complete();
    else if (this.#isLastRead) this.#withhold();
    else this.#wait(minBytes);
  }

  /** Whether the right to batches was withdrawn while the read waited. */
  #hasLostRight(): boolean {
    const [context, { caller }] = [this.#context, this.#call];
    if (!context.admission.authorizer.isEnforced) return false;
    return this.#request.partitions.some(
      (item, slot) =>
        (this.#results[slot]?.bytes ?? 0) > 0 &&
        findPermitted(context, caller, 'read', item).error === ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    );
  }

  #readAgain(): void {
    this.#memory.giveBack();
    this.#releaseBatches();
    this.#read(true);
  }

  #complete(): void {
    this.#isFinished = true;
    this.#unpark();
    if (this.#bytes > 0 && this.#request.mayGive?.(this.#bytes) === false) {
      this.#withhold();
      return;
    }
    this.#memory.handOver(this.#memoryBytes);
    if (this.#context.isSilent()) this.#results = withoutLeader(this.#context, this.#request, this.#results);
    this.#measure();
    const bufferRefs = this.#bufferRefs;
    this.#bufferRefs = [];
    this.#call.respond({
      isWithheld: false,
      hadNoRoom: this.#wasPurgatoryFull,
      results: this.#results,
      bytes: this.#bytes,
      heldBytes: this.#memoryBytes,
      bufferRefs,
    });
  }

  #withhold(): void {
    this.#isFinished = true;
    this.#unpark();
    this.#memory.giveBack();
    this.#releaseBatches();
    this.#call.respond({ isWithheld: true, results: [], bytes: 0, heldBytes: 0, bufferRefs: [] });
  }

  #measure(): void {
    for (const { error, traffic, bytes, messages } of this.#results) {
      if (bytes > 0) {
        traffic?.bytesOut.add(bytes);
        traffic?.messagesOut.add(messages);
      } else if (error !== ErrorCode.NONE) this.#context.refusals.partitionFailed('Fetch', error);
    }
  }

  /** Drops the batches and waits for `lackingBytes` more, a change, free memory, or the end of the wait time. */
  #wait(lackingBytes: number): void {
    const { lacksMemory } = this.#memory;
    this.#memory.giveBack();
    this.#releaseBatches();
    const { waiting } = this.#context;
    if (this.#delayed === undefined) {
      const isLate = this.#deadlineMs <= waiting.after(0);
      this.#wasPurgatoryFull = !isLate && !waiting.hasRoomForReads;
      if (isLate || !waiting.takesReads) this.#read(true);
      else this.#park(lackingBytes);
    } else {
      this.#delayed.rearm(lackingBytes);
    }
    if (lacksMemory && !this.#isFinished && !this.#reading) this.#memory.whenFree(() => this.#delayed?.wakeNow());
  }

  #releaseBatches(): void {
    releaseAll(this.#bufferRefs);
    this.#bufferRefs = [];
    this.#results = [];
  }

  #park(lackingBytes: number): void {
    const delayed = new DelayedFetch(this.#deadlineMs, lackingBytes, {
      isolation: this.#request.isolation,
      wake: () => this.#context.soon(() => this.#woken()),
      expired: () => this.#expired(),
    });
    this.#delayed = delayed;
    this.#context.waiting.enter(delayed);
    for (const item of this.#request.partitions) {
      const { partition } = findPartition(this.#context, item.topic, item.partition);
      if (partition !== undefined) delayed.watch(partition);
    }
    // New records may have arrived during a slow read, when nothing watched for them.
    if (this.#readHasYielded) delayed.wakeNow();
  }

  /** It runs after the turn of the event. So producers get their responses first, and one response has all batches of that turn. */
  #woken(): void {
    if (!this.#isFinished && !this.#reading) this.#read(false);
  }

  #expired(): void {
    if (this.#reading) this.#isLastRead = true;
    else this.#read(true);
  }

  #unpark(): void {
    this.#memory.stopWaiting();
    if (this.#delayed === undefined) return;
    this.#context.waiting.leave(this.#delayed);
    this.#delayed.stop();
    this.#delayed = undefined;
  }
}
