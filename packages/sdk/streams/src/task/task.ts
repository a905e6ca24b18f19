/**
 * A task runs the operators of one stage for one partition, without I/O. Records and time go in; records and store changes come out. The
 * test driver and the runtime drive it alike:
 *
 * 1. Add records to `inputs`, and call `run`, `tick` and `idle`.
 * 2. Start the `calls` of `mapAsync`, and `resume` each in their order.
 * 3. To commit, `flush` until no call is left. Write `outputs`, the changes of `stores` and the positions of `inputs` together. Then write the changes to the shelves.
 */
import { messageOf } from '@ottla/base';
import { type Codec, type Header, plainOutput } from '../encoding/codec.ts';
import { StreamsError } from '../errors.ts';
import type { AsyncCall, Node, Receiver, StoreSpec, TaskContext, TopicRef } from '../graph/graph.ts';
import type { Plan, Stage } from '../graph/plan.ts';
import { errorTextCharsMax, waitingCallsFactorMax } from '../limits.ts';
import type { Shelf } from '../state/storage.ts';
import { type Journal, Store } from '../state/store.ts';
import { Input, type InputRecord } from './input.ts';

/** What happens to a record that fails: the application stops, the record is skipped, or it goes to a topic. */
export type ErrorPolicy = 'stop' | 'skip' | { readonly deadLetterTopic: string };

export interface OutputRecord {
  readonly topic: string;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp?: number;
  readonly partition?: number;
  readonly headers?: readonly (readonly [string, string | Uint8Array | null])[];
}

export interface Counts {
  processed: number;
  late: number;
  dropped: number;
  failed: number;
}

export interface TaskSetup {
  readonly plan: Plan;
  readonly onError: ErrorPolicy;
  readonly recordBytesMax: number;
  readonly counts: Counts;
  readonly shelfOf: (spec: StoreSpec, partition: number) => Shelf;
  /** A record has failed, and the task goes on. */
  readonly skipped: (error: StreamsError) => void;
}

/** A call with the record that has caused it. */
export interface WaitingCall extends AsyncCall {
  readonly record: InputRecord | undefined;
}

export type CallOutcome = { readonly result: unknown } | { readonly thrown: unknown };

const noHeaders: readonly Header[] = [];

export class Task implements TaskContext, Journal {
  readonly stage: Stage;
  readonly partition: number;
  readonly inputs: readonly Input[];
  readonly stores: Map<StoreSpec, Store> = new Map();
  readonly counts: Counts;
  readonly undo: (() => void)[] | undefined;
  readonly recordBytesMax: number;
  /** The calls that are not resumed, oldest first. */
  readonly calls: WaitingCall[] = [];
  /** In the order of the operators. */
  readonly idleHooks: { readonly timeoutMs: number; readonly close: () => void }[] = [];
  outputs: OutputRecord[] = [];
  unsentBytes = 0;
  changed = 0;
  /** With as many calls, the task takes no record. */
  callsMax = 1;
  readonly #setup: TaskSetup;
  readonly #receivers = new Map<Node, Receiver>();
  readonly #ticks: { readonly intervalMs: number; readonly tick: (wallMs: number) => void; dueMs?: number }[] = [];
  readonly #flushes: (() => void)[] = [];
  #record: InputRecord | undefined;
  #hasResults = false;

  /** `hasPartition`: whether a topic has the partition of this task. */
  constructor(setup: TaskSetup, stage: Stage, partition: number, hasPartition: (topic: string) => boolean) {
    this.#setup = setup;
    this.stage = stage;
    this.partition = partition;
    this.counts = setup.counts;
    this.recordBytesMax = setup.recordBytesMax;
    this.undo = setup.onError === 'stop' ? undefined : [];
    for (const node of stage.nodes.toReversed()) this.receiverOf(node);
    this.inputs = stage.sources
      .map((source) => new Input(source, setup.plan.topicOf(source.topic), this.receiverOf(source.node)))
      .filter(({ topic }) => hasPartition(topic));
  }

  get headers(): readonly Header[] {
    return this.#record?.headers ?? noHeaders;
  }

  /** Whether records were written or stores were changed since the last commit. */
  get hasChanges(): boolean {
    return this.#hasResults || this.changed > 0;
  }

  committed(): void {
    this.#hasResults = false;
    this.changed = 0;
    this.unsentBytes = 0;
  }

  /**
   * Processes waiting records, the earliest first, and returns their number. It stops at an empty input that has a backlog, because its
   * next record may be the earliest one. `isFull` ends it early. Throws a `StreamsError` if a record fails and the policy is `stop`.
   */
  run(isFull: () => boolean): number {
    let count = 0;
    while (this.calls.length < this.callsMax && !isFull()) {
      const input = this.#earliest();
      if (input === undefined || (this.calls.length > 0 && this.stage.overtaking.includes(input.source))) break;
      const { key, value, timestamp } = input;
      this.#record = input.take();
      const outputs = this.outputs.length;
      const calls = this.calls.length;
      try {
        if (input.failure !== undefined) throw input.failure.thrown;
        input.receiver(key, value, timestamp);
      } catch (thrown) {
        this.#fail(thrown, { undo: 0, outputs, calls });
      }
      if (this.undo !== undefined) this.undo.length = 0;
      count += 1;
    }
    this.#record = undefined;
    this.counts.processed += count;
    this.#hasResults ||= count > 0;
    return count;
  }

  /** Continues behind the oldest call. */
  resume(outcome: CallOutcome): void {
    const call = this.calls.shift();
    this.#record = call?.record;
    this.#alone(() => {
      if ('thrown' in outcome) throw outcome.thrown;
      call?.finish(outcome.result);
    });
    this.#record = undefined;
  }

  /** Calls the processors whose interval is over. */
  tick(wallMs: number): void {
    for (const entry of this.#ticks) {
      entry.dueMs ??= wallMs + entry.intervalMs;
      if (wallMs < entry.dueMs) continue;
      entry.dueMs = wallMs + entry.intervalMs - ((wallMs - entry.dueMs) % entry.intervalMs);
      this.#alone(() => entry.tick(wallMs));
    }
  }

  /** Makes operators pass on what they have held back. That may cause calls. */
  flush(): void {
    for (const flush of this.#flushes) this.#alone(flush);
  }

  /** No record has come for this time, and none is on its way. */
  idle(quietMs: number): void {
    for (const { timeoutMs, close } of this.idleHooks) {
      if (quietMs < timeoutMs) continue;
      this.#alone(close);
      this.flush();
    }
    // The time of a store may have advanced.
    this.#hasResults = true;
  }

  store(spec: StoreSpec): Store {
    const store = this.stores.get(spec) ?? new Store(this.#setup.shelfOf(spec, this.partition), spec.value, this);
    this.stores.set(spec, store);
    return store;
  }

  globalShelf(spec: StoreSpec): Shelf {
    return this.#setup.shelfOf(spec, 0);
  }

  receiverOf(node: Node): Receiver {
    const receiver =
      this.#receivers.get(node) ?? node.create(this, toAll(node.children.map((child) => this.receiverOf(child))));
    this.#receivers.set(node, receiver);
    return receiver;
  }

  writerTo(ref: TopicRef, keys: Codec, values: Codec): ReturnType<TaskContext['writerTo']> {
    const topic = this.#setup.plan.topicOf(ref);
    const writesHeaders = keys.writesHeaders || values.writesHeaders;
    return (key, value, timestamp, partition) => {
      const own = writesHeaders ? [...this.headers] : undefined;
      const keyBytes = key === null ? null : keys.encode(key, own);
      const valueBytes = value === null ? null : values.encode(value, own);
      const headers = own ?? this.headers;
      let bytes = (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
      for (const header of headers) bytes += header.key.length * 3 + (header.value?.length ?? 0);
      if (bytes > this.recordBytesMax)
        throw new RangeError(`a record for ${topic} has ${bytes} bytes; keep it smaller, or raise maxRequestSize`);
      this.unsentBytes += bytes;
      let record: OutputRecord = { topic, key: keyBytes, value: valueBytes, timestamp };
      if (partition !== undefined) record = { ...record, partition };
      this.outputs.push(headers.length === 0 ? record : { ...record, headers: pairsOf(headers) });
    };
  }

  emitDue(receiver: Receiver, key: unknown, value: unknown, timestamp: number, old?: unknown): void {
    const mark = this.#mark();
    const record = this.#record;
    this.#record = undefined;
    try {
      receiver(key, value, timestamp, old);
    } catch (thrown) {
      this.#fail(thrown, mark, { key, value });
    } finally {
      this.#record = record;
    }
  }

  onIdle(spec: StoreSpec, close: () => void): void {
    const timeoutMs = this.#setup.plan.idleTimeoutOf(spec);
    if (timeoutMs !== undefined) this.idleHooks.unshift({ timeoutMs, close });
  }

  onTick(intervalMs: number, tick: (wallMs: number) => void): void {
    this.#ticks.unshift({ intervalMs, tick });
  }

  onCommit(flush: () => void): void {
    this.#flushes.unshift(flush);
  }

  defer(call: AsyncCall): void {
    this.callsMax = Math.max(this.callsMax, call.concurrency * waitingCallsFactorMax);
    this.calls.push({ ...call, record: this.#record });
  }

  #earliest(): Input | undefined {
    let earliest: Input | undefined;
    for (const input of this.inputs) {
      if (input.peek()) {
        if (earliest === undefined || input.timestamp < earliest.timestamp) earliest = input;
      } else if (input.hasBacklog) return undefined;
    }
    return earliest;
  }

  #alone(work: () => void): void {
    const mark = this.#mark();
    try {
      work();
    } catch (thrown) {
      this.#fail(thrown, mark);
    }
    if (this.undo !== undefined) this.undo.length = 0;
    this.#hasResults ||= this.outputs.length > 0;
  }

  #mark(): Mark {
    return { undo: this.undo?.length ?? 0, outputs: this.outputs.length, calls: this.calls.length };
  }

  /** Takes back all that has happened since the mark, and applies the policy. */
  #fail(thrown: unknown, mark: Mark, result?: { readonly key: unknown; readonly value: unknown }): void {
    const record = this.#record;
    const { onError, skipped } = this.#setup;
    if (onError === 'stop' && thrown instanceof StreamsError && thrown.code === 'recordFailed') throw thrown;
    const what =
      record === undefined
        ? `a timer or a closed window in partition ${this.partition}`
        : `the record at offset ${record.offset} of ${record.topic}-${this.partition}`;
    const advice = onError === 'stop' ? '; correct the program, or set onError to go on behind such records' : '';
    const error = new StreamsError('recordFailed', `${what} has failed: ${messageOf(thrown)}${advice}`, {
      cause: thrown,
    });
    this.counts.failed += 1;
    if (onError === 'stop') throw error;
    for (const step of this.undo?.splice(mark.undo).reverse() ?? []) step();
    this.outputs.length = mark.outputs;
    this.calls.length = mark.calls;
    skipped(error);
    if (onError === 'skip') return;
    const origin = record && { topic: record.topic, partition: this.partition, offset: record.offset };
    const facts = { error: messageOf(thrown).slice(0, errorTextCharsMax), ...origin };
    const own = Object.entries(facts).map(([name, fact]) => [`ottla.streams.${name}`, String(fact)] as const);
    const letter = {
      topic: onError.deadLetterTopic,
      key: record === undefined ? shownBytes(result?.key) : record.key,
      value: record === undefined ? shownBytes(result?.value) : record.value,
      headers: [...pairsOf(this.headers), ...own],
    };
    // A letter that the producer refuses would stop the application. The headers say where the bytes are.
    const isTooLarge = sizeOf(letter) > this.recordBytesMax;
    const omitted = [
      ...own.map(([name, fact]) => [name, fact.slice(0, 128)] as const),
      ['ottla.streams.omitted', 'true'] as const,
    ];
    this.outputs.push(isTooLarge ? { ...letter, key: null, value: null, headers: omitted } : letter);
  }
}

/** The lengths of the lists of a task. */
interface Mark {
  readonly undo: number;
  readonly outputs: number;
  readonly calls: number;
}

function toAll(receivers: readonly Receiver[]): Receiver {
  const [only] = receivers;
  if (only !== undefined && receivers.length === 1) return only;
  return (key, value, timestamp, old) => {
    for (const receiver of receivers) receiver(key, value, timestamp, old);
  };
}

function pairsOf(headers: readonly Header[]): (readonly [string, Uint8Array | null])[] {
  return headers.map(({ key, value }) => [key, value]);
}

function sizeOf({ key, value, headers = [] }: OutputRecord): number {
  const parts = [key, value, ...headers.flat()];
  return parts.reduce((sum, part) => sum + (part === null ? 0 : Buffer.byteLength(part)) + 4, 0);
}

/** The dead letter of a result has no original bytes. */
function shownBytes(data: unknown): Uint8Array | null {
  if (data === undefined || data === null) return null;
  try {
    return plainOutput.encode(data);
  } catch {
    // Its encoding may be the failure that the letter reports.
    return null;
  }
}
