import { ErrorCode, expiryMs } from '@ottla/base';
import type {
  CoordinatorEffect,
  CoordinatorMachine,
  CoordinatorRecord,
  Moment,
  RequestId,
  TransactionEnd,
} from '@ottla/coordinators';
import type { AppendWaiter, Cancel, Deadline, Deadlines, Partition, WriteOutcome } from '@ottla/partitions';
import { coordinatorCommitMsMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import { batchesOf } from './record-batches.ts';

/** Receives the result of one request, once. */
export interface ReplyReceiver<Reply> {
  replied(reply: Reply): void;
  /** The request has no result: this node does not coordinate, or the records were not committed. */
  failed(code: ErrorCode): void;
}

/** The parts of the broker that a coordinator uses. */
export interface ActiveContext extends ServiceContext<'clock' | 'timers' | 'compression' | 'crc32c' | 'logger'> {
  readonly deadlines: Deadlines;
}

/** The coordinator that has sent a message, as the receiver of the message sees it. */
export interface Sender<Input> {
  /** The leader epoch of its partition. A later coordinator has a higher one. */
  readonly epoch: number;
  /** False when the coordinator was dropped. */
  isOpen(): boolean;
  /** Reports a result to this coordinator only, not to its successor. */
  notify(input: Input): void;
}

/** Receives the messages of coordinators when the records before them are committed. */
export type SendMessage<Input, Message> = (message: Message, sender: Sender<Input>) => void;

/** A reply that waits until an append is committed. */
interface HeldReply<Reply> {
  readonly append: number;
  readonly to: RequestId;
  readonly reply: Reply;
  /** The end of the wait, on the monotonic clock. */
  readonly untilMs: number;
}

/**
 * A loaded coordinator while this node leads its partition. It performs the effects of its state machine. The records of one
 * turn of the event loop are appended together. Appends have numbers, and a held reply waits for the number of the last
 * append before it (INV-GROUP-2).
 */
export class ActiveCoordinator<Input, Reply, Message = never> implements AppendWaiter, Sender<Input> {
  readonly epoch: number;
  readonly #machine: CoordinatorMachine<Input, Reply, Message>;
  readonly #partition: Partition;
  readonly #context: ActiveContext & { readonly send?: SendMessage<Input, Message> };
  /** An append failed, so the state of the machine is ahead of the log. */
  readonly #onFailure: (code: ErrorCode) => void;
  readonly #receivers = new Map<RequestId, ReplyReceiver<Reply>>();
  readonly #timers = new Map<string, Deadline>();
  #lastRequestId = 0;
  /** The records of the next append. */
  #records: CoordinatorRecord[] = [];
  #held: HeldReply<Reply>[] = [];
  /** Messages that wait until an append is committed. They have no time limit. */
  #unsent: { readonly append: number; readonly message: Message }[] = [];
  /** The next check for held replies that wait too long. */
  #heldCheck: Deadline | undefined;
  /** The number of the last append, and of the last one that is committed. */
  #lastAppendNumber = 0;
  #committedAppendNumber = 0;
  /** The number of the last append that failed with NOT_ENOUGH_REPLICAS_AFTER_APPEND. */
  #rejectedAppendNumber = 0;
  #awaitsEnd = false;
  #isClosed = false;
  #endsWaits = false;

  constructor(
    machine: CoordinatorMachine<Input, Reply, Message>,
    partition: Partition,
    context: ActiveContext & { readonly send?: SendMessage<Input, Message> },
    onFailure: (code: ErrorCode) => void,
  ) {
    this.epoch = partition.leaderEpoch;
    this.#machine = machine;
    this.#partition = partition;
    this.#context = context;
    this.#onFailure = onFailure;
  }

  /** Starts the state machine. The log may end with records that are not committed yet, so replies that depend on them wait. */
  start(): void {
    this.#lastAppendNumber += 1;
    this.#awaitEnd();
    this.#perform(this.#machine.started(this.#now()));
  }

  /** Handles a request. The receiver may be called immediately. */
  ask(input: (to: RequestId) => Input, receiver: ReplyReceiver<Reply>): Cancel {
    this.#lastRequestId += 1;
    const to = this.#lastRequestId as RequestId;
    this.#receivers.set(to, receiver);
    this.#perform(this.#machine.handle(input(to), this.#now()));
    if (this.#endsWaits) this.#failWaiting();
    return () => void this.#receivers.delete(to);
  }

  /** Handles an event that has no reply. */
  notify(input: Input): void {
    if (!this.#isClosed) this.#perform(this.#machine.handle(input, this.#now()));
  }

  isOpen(): boolean {
    return !this.#isClosed;
  }

  /**
   * Appends a marker behind all records so far, and applies it to the machine. Later replies wait until it is committed.
   * Undefined if the coordinator was dropped.
   */
  appendMarker(batch: Uint8Array, end: TransactionEnd): WriteOutcome | undefined {
    this.#flush();
    if (this.#isClosed) return undefined;
    const write = { writer: 'transactionMarker', acks: 'all', waiter: this, slot: this.#lastAppendNumber + 1 } as const;
    const outcome = this.#partition.append(batch, this.#context.clock.wallMs(), write);
    if (outcome.kind === 'refused') return outcome;
    this.#lastAppendNumber += 1;
    this.#machine.transactionEnded?.(end);
    return outcome;
  }

  /**
   * The broker is stopping: requests that wait for other members fail, so that they do not delay it. Those that wait for
   * the disk get their responses.
   */
  endWaits(): void {
    this.#endsWaits = true;
    this.#failWaiting();
  }

  #failWaiting(): void {
    const held = new Set(this.#held.map(({ to }) => to));
    for (const [to, receiver] of [...this.#receivers]) {
      if (held.has(to)) continue;
      this.#receivers.delete(to);
      receiver.failed(ErrorCode.NOT_COORDINATOR);
    }
  }

  /** This node no longer coordinates, or loads the log again. All waiting requests fail. */
  close(code: ErrorCode): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#machine.closed?.();
    this.#records = [];
    this.#held = [];
    this.#unsent = [];
    for (const deadline of this.#timers.values()) this.#context.deadlines.remove(deadline);
    this.#timers.clear();
    if (this.#heldCheck !== undefined) this.#context.deadlines.remove(this.#heldCheck);
    const receivers = [...this.#receivers.values()];
    this.#receivers.clear();
    for (const receiver of receivers) receiver.failed(code);
  }

  acknowledged(append: number): void {
    this.#committedAppendNumber = Math.max(this.#committedAppendNumber, append);
    const first = this.#held.findIndex((held) => held.append > this.#committedAppendNumber);
    const ready = first < 0 ? this.#held : this.#held.slice(0, first);
    this.#held = first < 0 ? [] : this.#held.slice(first);
    this.#sendCommitted();
    for (const { to, reply } of ready) this.#respond(to, reply);
  }

  rejected(append: number, code: ErrorCode): void {
    if (this.#isClosed) return;
    if (code !== ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND) {
      this.#onFailure(code);
      return;
    }
    // The records are in the log, but the clients must not rely on them yet.
    this.#failHeld((held) => held.append === append);
    // They are committed when enough replicas are in sync again. Until then, later replies that depend on them wait.
    this.#rejectedAppendNumber = Math.max(this.#rejectedAppendNumber, append);
    this.#awaitEnd();
  }

  #failHeld(isFailed: (held: HeldReply<Reply>) => boolean): void {
    const failed = this.#held.filter(isFailed);
    this.#held = this.#held.filter((held) => !isFailed(held));
    for (const { to } of failed) {
      const receiver = this.#receivers.get(to);
      this.#receivers.delete(to);
      receiver?.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }
  }

  /** Schedules the timeout of held replies. This node may be cut off from the other replicas, and clients must not wait forever. */
  #checkHeldLater(): void {
    const [first] = this.#held;
    if (first === undefined || this.#heldCheck !== undefined) return;
    const atMs = first.untilMs;
    this.#heldCheck = {
      atMs,
      heapIndex: -1,
      expire: () => {
        this.#heldCheck = undefined;
        this.#failHeld(({ untilMs }) => untilMs <= atMs);
        this.#checkHeldLater();
      },
    };
    this.#context.deadlines.add(this.#heldCheck);
  }

  /** Waits until everything in the log is committed. There is one such wait at a time. */
  #awaitEnd(): void {
    if (this.#awaitsEnd) return;
    this.#awaitsEnd = true;
    const append = this.#lastAppendNumber;
    const ended = (end: () => void): void => {
      this.#awaitsEnd = false;
      end();
      if (!this.#isClosed && this.#rejectedAppendNumber > this.#committedAppendNumber) this.#awaitEnd();
    };
    const waiter: AppendWaiter = {
      acknowledged: () => ended(() => this.acknowledged(append)),
      rejected: (_, code) => ended(() => this.rejected(append, code)),
    };
    this.#partition.whenCommitted(this.#partition.log.endOffset, waiter, append);
  }

  /**
   * Performs the effects. Replies come last: a client may send its next request during the reply, and the records of that request belong
   * behind those of this one.
   */
  #perform(effects: readonly CoordinatorEffect<Reply, Message>[]): void {
    const ready: HeldReply<Reply>[] = [];
    for (const effect of effects) {
      if (effect.kind === 'append') {
        this.#append(effect.records);
      } else if (effect.kind === 'timer') {
        this.#setTimer(effect.key, effect.atMs);
      } else if (effect.kind === 'warn') {
        this.#context.logger.warn(effect.event, effect.fields);
      } else if (effect.kind === 'send') {
        this.#unsent.push({ append: this.#lastAppend, message: effect.message });
      } else {
        const { to, reply, when } = effect;
        const append = when === 'now' ? 0 : this.#lastAppend;
        const untilMs = this.#context.clock.monotonicMs() + coordinatorCommitMsMax;
        (append <= this.#committedAppendNumber ? ready : this.#held).push({ append, to, reply, untilMs });
      }
    }
    this.#checkHeldLater();
    this.#sendCommitted();
    for (const { to, reply } of ready) this.#respond(to, reply);
  }

  /** The number of the append that contains the last record so far. */
  get #lastAppend(): number {
    return this.#lastAppendNumber + (this.#records.length > 0 ? 1 : 0);
  }

  /** Sends the messages whose appends are committed. They leave in a later turn, because the partition may be in the middle of a step. */
  #sendCommitted(): void {
    if ((this.#unsent[0]?.append ?? Infinity) > this.#committedAppendNumber) return;
    const ready = this.#unsent.filter(({ append }) => append <= this.#committedAppendNumber);
    this.#unsent = this.#unsent.slice(ready.length);
    this.#context.timers.soon(() => {
      for (const { message } of ready) if (!this.#isClosed) this.#context.send?.(message, this);
    });
  }

  #respond(to: RequestId, reply: Reply): void {
    const receiver = this.#receivers.get(to);
    this.#receivers.delete(to);
    receiver?.replied(reply);
  }

  #append(records: readonly CoordinatorRecord[]): void {
    if (this.#records.length === 0) this.#context.timers.soon(() => this.#flush());
    for (const record of records) this.#records.push(record);
  }

  #flush(): void {
    if (this.#isClosed || this.#records.length === 0) return;
    const records = this.#records;
    this.#records = [];
    this.#lastAppendNumber += 1;
    const batches = batchesOf(records, this.#context);
    for (const [index, batch] of batches.entries()) {
      const acks = index === batches.length - 1 ? 'all' : 'none';
      const write = { writer: 'coordinator', acks, waiter: this, slot: this.#lastAppendNumber } as const;
      const outcome = this.#partition.append(batch, this.#context.clock.wallMs(), write);
      if (outcome.kind === 'refused') {
        this.#onFailure(outcome.errorCode as ErrorCode);
        return;
      }
    }
  }

  #setTimer(key: string, atMs: number): void {
    const { deadlines } = this.#context;
    const earlier = this.#timers.get(key);
    if (earlier !== undefined) deadlines.remove(earlier);
    if (atMs === Infinity) {
      this.#timers.delete(key);
      return;
    }
    const deadline: Deadline = {
      atMs,
      heapIndex: -1,
      expire: () => {
        this.#timers.delete(key);
        this.#perform(this.#machine.expired(key, this.#now()));
      },
    };
    this.#timers.set(key, deadline);
    deadlines.add(deadline);
  }

  #now(): Moment {
    const { clock } = this.#context;
    return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs(), pausesExpiry: expiryMs(clock) === -Infinity };
  }
}
