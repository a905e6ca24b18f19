/**
 * A task runs the operators of one stage for one partition, without I/O. Records and time go in; records and store changes come out. The
 * test driver and the runtime drive it alike:
 *
 * 1. Add records to `inputs`, and call `run`, `tick` and `idle`.
 * 2. Start the `calls` of `mapAsync`, and `resume` each in their order.
 * 3. To commit, `flush` until the `calls` allow it. Write `outputs`, the changes of `stores` and `offsetToCommit` of each input with
 *    its `metadataOf` together. Then write the changes to the store partitions.
 * 4. Give the updates of a `TimeBoard` to `receive`.
 */
import type { Codec, Header } from '../encoding/codec.ts';
import type { AsyncCall, Node, Receiver, Source, StoreSpec, TaskContext, Timing, TopicRef } from '../graph/graph.ts';
import type { Stage } from '../graph/plan.ts';
import { decodeMarks, encodeMarks, noMarks } from '../order/marks.ts';
import type { StorePartition } from '../state/storage.ts';
import { type Journal, Store } from '../state/store.ts';
import type { Updates } from '../time/time-board.ts';
import type { TimePlan } from '../time/time-plan.ts';
import { toBranches } from './branches.ts';
import { CallQueue } from './call-queue.ts';
import { fail, markOf, originOf } from './failures.ts';
import { Input, type InputRecord } from './input.ts';
import { InputChecks } from './input-checks.ts';
import { entryName } from './notices.ts';
import { PostponedSteps } from './postponed-steps.ts';
import type { OutputRecord } from './records.ts';
import { SortedInput } from './sorted-input.ts';
import { TaskOrder } from './task-order.ts';
import type { TaskSetup } from './task-setup.ts';
import { type IdleHook, TaskTime } from './task-time.ts';
import type { RecordStep } from './task-tracing.ts';
import { topicWriter } from './topic-writer.ts';
import { WallTimers } from './wall-timers.ts';

const noHeaders: readonly Header[] = [];

export class Task implements TaskContext, Journal {
  readonly stage: Stage;
  readonly partition: number;
  readonly partitionCount: number;
  readonly inputs: readonly Input[];
  readonly stores: Map<StoreSpec, Store> = new Map();
  readonly time: TaskTime;
  /** Undefined unless the stage reads or writes a sorted topic. */
  readonly order: TaskOrder | undefined;
  readonly undo: (() => void)[] | undefined;
  readonly recordBytesMax: number;
  readonly calls: CallQueue;
  /** In the order of the operators. */
  readonly idleHooks: IdleHook[] = [];
  outputs: OutputRecord[] = [];
  wallMs = 0;
  /** All input from before this wall-clock time is processed, so timers up to it may fire. A driver with a backlog lowers it. */
  caughtUpMs: number = Infinity;
  horizonMs = 0;
  unsentBytes = 0;
  changed = 0;
  /** That of the current record, as in `Cause`. */
  sequence = 0;
  readonly #setup: TaskSetup;
  readonly #receivers = new Map<Node, Receiver>();
  readonly #wallTimers = new WallTimers();
  readonly #timings = new Map<Node, Timing>();
  readonly #times: TimePlan;
  readonly #checks: InputChecks;
  readonly #process: RecordStep;
  readonly #postponed = new PostponedSteps();
  /** The input whose first record belongs to the same update as the last one. */
  #otherHalf: Input | undefined;
  #building: Node | undefined;
  #record: InputRecord | undefined;
  /** Those that a processor has set. */
  #headers: readonly Header[] | undefined;
  #takenCount = 0;
  #hasResults = false;

  /** `partitionsOf`: the number of partitions of an input. */
  constructor(
    setup: TaskSetup,
    times: TimePlan,
    { stage, partition }: Pick<Task, 'stage' | 'partition'>,
    partitionsOf: (topic: string) => number,
  ) {
    this.#times = times;
    this.#setup = setup;
    this.stage = stage;
    this.partition = partition;
    this.partitionCount = times.taskCounts[stage.index] ?? 1;
    this.recordBytesMax = setup.recordBytesMax;
    this.undo = setup.onError === 'stop' ? undefined : [];
    const { order } = times;
    // The committed event time of an input is that of its latest record, which must not be ahead of its committed offset.
    const commitsTimes = stage.sources.some((source) => times.commitsTimeOf(source) || order.sources.has(source));
    this.calls = new CallQueue(commitsTimes ? [] : stage.finalCalls);
    this.#readClock();
    this.inputs = order
      .inTieOrder(stage.sources)
      .map(
        (source) =>
          new (order.isSorted(source) ? SortedInput : Input)(
            source,
            setup.plan.topicOf(source.topic),
            this.writesDeadLetters,
          ),
      )
      .filter(({ topic }) => partition < partitionsOf(topic));
    const isOrdered = stage.sources.some((source) => order.sources.has(source));
    this.order = isOrdered ? new TaskOrder(order, this.inputs, partition) : undefined;
    for (const node of stage.nodes.toReversed()) this.receiverOf(node);
    for (const input of this.inputs) input.receiver = this.receiverOf(input.source.node);
    this.#checks = new InputChecks(setup, times, this, partitionsOf);
    const step: RecordStep = (input, record) => {
      if (input.failure !== undefined) throw input.failure.thrown;
      this.#checks.check(input, record);
      input.receiver(input.key, input.value, input.timestamp);
      if (this.#postponed.isEmpty) return;
      this.#otherHalf = this.order?.otherHalf(this.horizonMs);
      if (this.#otherHalf === undefined) this.#postponed.run();
    };
    this.#process = setup.tracing?.processing(partition, step) ?? step;
    this.time = new TaskTime(times, this.inputs);
    this.time.connect(stage, this.#timings, this.stores);
  }

  get writesDeadLetters(): boolean {
    return typeof this.#setup.onError === 'object';
  }

  get headers(): readonly Header[] {
    return this.#headers ?? this.#record?.headers ?? noHeaders;
  }

  get pendingMs(): number {
    return this.calls.length > 0 ? -1 : (this.order?.pendingMs ?? Infinity);
  }

  get heldMs(): number {
    return Math.min(this.time.heldMs, this.order?.heldMs ?? Infinity);
  }

  get record(): InputRecord | undefined {
    return this.#record;
  }

  /** Whether records were written, or stores or times have changed since the last commit. */
  get hasChanges(): boolean {
    return (
      this.#hasResults ||
      this.changed > 0 ||
      this.order?.hasChanged === true ||
      this.inputs.some(({ clock, source }) => clock.hasChanged && this.#times.tracked.has(source))
    );
  }

  /** The offset of the first record that has had no effect. It is valid while the calls allow a commit. */
  offsetToCommit({ topic, nextOffset }: Input): number {
    return Math.min(nextOffset, this.calls.firstOffsetIn(topic));
  }

  /** The metadata for the offset of an input. Call it after `flush`. */
  metadataOf(input: Input): string {
    const { processed } = input;
    const keys = this.#setup.evidence.factsOf(input.source);
    const marks =
      this.order?.marksOf(input, this.#takenCount, this.time.heldMs) ??
      ((processed ?? keys) && { ...noMarks, processed });
    return this.time.metadataOf(input) + (marks === undefined ? '' : encodeMarks({ ...marks, keys }));
  }

  /** Continues with the committed metadata of an input. Throws if it shows that a join can miss pairs. */
  restore(input: Input, metadata: string): void {
    const marks = decodeMarks(metadata);
    this.#setup.evidence.add(input.source, marks.keys);
    this.time.resume(input, metadata);
    this.order?.resume(input, marks);
    if (marks.processed !== undefined) input.resume(marks.processed);
    this.#takenCount = Math.max(this.#takenCount, marks.sequence);
  }

  receive(updates: Updates): void {
    for (const { source, clock } of this.inputs) {
      const update = updates.timeOf(source, this.partition);
      if (update !== undefined) clock.receive(update);
    }
    this.order?.receive(updates.order);
  }

  committed(): void {
    if (this.order !== undefined) this.order.hasChanged = false;
    this.#hasResults = false;
    for (const { clock } of this.inputs) clock.hasChanged = false;
    this.changed = 0;
    this.unsentBytes = 0;
  }

  /**
   * Processes waiting records, the earliest first, and returns their number. It stops at an empty input that has a backlog, because its
   * next record may be the earliest one. `isFull` ends it early. Throws a `StreamsError` if a record fails and the policy is `stop`.
   */
  run(isFull: () => boolean): number {
    let count = 0;
    this.#readClock();
    this.time.wakeTogether();
    this.order?.sort();
    for (;;) {
      const input = this.#otherHalf ?? (this.calls.isFull || isFull() ? undefined : this.#next());
      if (input === undefined) break;
      this.#otherHalf = undefined;
      this.#record = input.take();
      this.#takenCount += 1;
      this.sequence = this.#takenCount;
      const outputs = this.outputs.length;
      const calls = this.calls.length;
      try {
        this.#process(input, this.#record);
      } catch (thrown) {
        fail(this, this.#setup, { thrown, mark: { undo: 0, outputs, calls } });
      }
      if (this.undo !== undefined) this.undo.length = 0;
      count += 1;
    }
    this.#record = undefined;
    this.order?.advance(this.horizonMs, this.calls.length > 0);
    for (const input of this.inputs)
      input.clock.reach(input instanceof SortedInput ? input.sortedOffset : input.nextOffset, input.position);
    this.time.wakeTogether();
    this.#setup.counts.processed += count;
    this.#hasResults ||= count > 0;
    return count;
  }

  /** Continues behind the oldest call, which must have ended. */
  resume(): void {
    const { record, sequence, outcome, finish } = this.calls.takeEnded();
    this.#record = record;
    this.sequence = sequence;
    this.#alone(() => {
      if ('thrown' in outcome) throw outcome.thrown;
      finish(outcome.result);
    });
    this.#record = undefined;
  }

  /** Calls the processors whose interval is over, or whose timers are due. */
  tick(): void {
    this.#wallTimers.runDue(this.#readClock(), this.caughtUpMs, (work) => this.#alone(work));
  }

  /** Advances the time of the operators, and makes them pass on what they have held back. That may cause calls. */
  flush(): void {
    if (!this.#postponed.isEmpty) this.#alone(() => undefined);
    this.time.settle();
    this.order?.advance(this.horizonMs, this.calls.length > 0);
  }

  /** No record has come for this time, and none is on its way. */
  idle(quietMs: number): void {
    for (const { timeoutMs, advance } of this.idleHooks) if (quietMs >= timeoutMs) advance(Infinity);
  }

  drop(operator: string, part: 'key' | 'value'): void {
    this.#setup.notices.dropped(operator, part, this.#origin);
  }

  unmatched(join: string, isDropped: boolean): void {
    this.#setup.notices.unmatched(join, isDropped, this.#origin);
  }

  late(spec: StoreSpec, timestamp: number): void {
    const { timeMs, recordTimeMs } = this.store(spec);
    // An idle timeout can move the time of a store beyond the horizon too, but not that of a record.
    const isAhead = recordTimeMs > this.horizonMs || this.inputs.some(({ clock }) => clock.reachedMs > this.horizonMs);
    this.#setup.notices.late(spec.name, { timestamp, timeMs, isAhead }, this.#origin);
  }

  warnOnce(...warning: Parameters<TaskContext['warnOnce']>): void {
    this.#setup.notices.warnOnce(...warning);
  }

  graceOf(spec: StoreSpec): number {
    return this.#setup.plan.graceOf(spec);
  }

  runsAhead(node: Node, other: Node): boolean {
    return this.#times.order.runsAhead(node, other);
  }

  sampleOf(source: Source): unknown {
    return this.#setup.plan.samples.get(source);
  }

  store(spec: StoreSpec): Store {
    const known = this.stores.get(spec);
    if (known !== undefined) return known;
    const { notices, storePartitionOf } = this.#setup;
    const store = new Store(storePartitionOf(spec, this.partition), spec.value, this);
    store.nameOf = (id) => entryName(spec, id);
    store.onLoss = notices.lossesIn(`store ${spec.name}`);
    if (store.recordTimeMs > this.horizonMs) notices.storeAhead(spec.name, store.recordTimeMs);
    this.stores.set(spec, store);
    return store;
  }

  globalStorePartition(spec: StoreSpec): StorePartition {
    return this.#setup.storePartitionOf(spec, 0);
  }

  receiverOf(node: Node): Receiver {
    const known = this.#receivers.get(node);
    if (known !== undefined) return known;
    const forward = toBranches(node.children, (child) => this.receiverOf(child));
    this.#building = node;
    if (node.isAsync === true) this.onTime({ hasCalls: () => this.calls.length > 0 });
    const receiver = node.create(this, forward);
    this.#receivers.set(node, receiver);
    return receiver;
  }

  writerTo(ref: TopicRef, keys: Codec, values: Codec): ReturnType<TaskContext['writerTo']> {
    const topic = this.#setup.plan.topicOf(ref);
    const write = topicWriter(this, this.#setup, { ref, topic, keys, values });
    return this.#setup.tracing?.writing(this, topic, write) ?? write;
  }

  emitDue(receiver: Receiver, key: unknown, value: unknown, timestamp: number, old?: unknown): void {
    const mark = markOf(this);
    const record = this.#record;
    const headers = this.#headers;
    this.#record = undefined;
    this.#headers = undefined;
    try {
      (this.#setup.tracing?.detached(receiver) ?? receiver)(key, value, timestamp, old);
    } catch (thrown) {
      fail(this, this.#setup, { thrown, mark, result: { key, value } });
    } finally {
      this.#record = record;
      this.#headers = headers;
    }
  }

  onIdle(spec: StoreSpec, close: (limitMs: number) => void): void {
    const timeoutMs = this.#times.idleTimeoutOf(spec, this.#setup.partitionIdleMs);
    const advance = (inputTimeMs: number): void => {
      const { timeMs } = this.store(spec);
      this.#alone(() => close(this.time.limitOf(spec, inputTimeMs)));
      this.flush();
      this.#hasResults ||= inputTimeMs === Infinity || this.store(spec).timeMs > timeMs;
    };
    if (timeoutMs !== undefined) this.idleHooks.unshift({ timeoutMs, sources: this.#times.inputsOf(spec), advance });
  }

  onTick(intervalMs: number, tick: (wallMs: number) => void): void {
    this.#wallTimers.addTick(intervalMs, tick);
  }

  onWallTime(timers: StoreSpec, fire: (wallMs: number) => void): void {
    this.#wallTimers.addTimers(timers, fire);
  }

  /** The stores that have a wall-clock timer at or before this time. */
  dueWallTimers(wallMs: number): StoreSpec[] {
    return this.#wallTimers.stores.filter((timers) => this.store(timers).dueMs <= wallMs);
  }

  onTime(timing: Timing): void {
    const { catchUp, flush } = timing;
    this.#timings.set(this.#building as Node, {
      ...timing,
      ...(catchUp && { catchUp: () => this.#alone(catchUp) }),
      ...(flush && { flush: () => this.#alone(flush) }),
    });
  }

  withHeaders(headers: readonly Header[], work: () => void): void {
    const outer = this.#headers;
    this.#headers = headers;
    try {
      work();
    } finally {
      this.#headers = outer;
    }
  }

  defer(given: AsyncCall): void {
    const headers = this.#headers;
    const call =
      headers === undefined
        ? given
        : { ...given, finish: (result: unknown) => this.withHeaders(headers, () => given.finish(result)) };
    this.calls.add(this.#setup.tracing?.deferred(call) ?? call, { record: this.#record, sequence: this.sequence });
  }

  postponed(step: () => void, isLast = false): () => void {
    return this.#postponed.add(isLast ? Infinity : this.stage.nodes.indexOf(this.#building as Node), step);
  }

  #readClock(): number {
    this.wallMs = this.#setup.wallMs();
    this.horizonMs = this.wallMs + this.#setup.maxAheadMs;
    return this.wallMs;
  }

  readonly #origin = (): string => originOf(this);

  #next(): Input | undefined {
    const earliest = this.order === undefined ? this.#earliest() : this.order.next(this.horizonMs);
    const input = earliest && this.#checks.choose(earliest, this.inputs);
    return input !== undefined && this.calls.length > 0 && this.#wouldOvertake(input.source) ? undefined : input;
  }

  /** The halves of an update run together, so both wait for the calls if one of them must. */
  #wouldOvertake(source: Source): boolean {
    const { paired } = this.#times.order;
    return this.stage.overtaking.some((one) => one === source || (paired.has(one) && paired.has(source)));
  }

  #earliest(): Input | undefined {
    let earliest: Input | undefined;
    for (const input of this.inputs) {
      if (input.peek(this.horizonMs)) {
        if (earliest === undefined || input.rank < earliest.rank) earliest = input;
      } else if (input.hasBacklog) return undefined;
    }
    return earliest;
  }

  #alone(work: () => void): void {
    const mark = markOf(this);
    try {
      work();
      this.#postponed.run();
    } catch (thrown) {
      fail(this, this.#setup, { thrown, mark });
    }
    if (this.undo !== undefined) this.undo.length = 0;
    this.#hasResults ||= this.outputs.length > 0;
  }
}
