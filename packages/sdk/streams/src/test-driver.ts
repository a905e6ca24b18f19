/** Runs a topology without a cluster. */
import type { Logger } from '@ottla/base';
import {
  type AnyHeaders,
  type Duration,
  InvalidStateError,
  type KnownOptions,
  partitionOfKey,
  platformOf,
  waitArgument,
  warnOfUnknownOptions,
  wordArgument,
} from '@ottla/client-core';
import { isTopicName, topicOf } from './dsl/checks.ts';
import type { InputTopic, OutputTopic } from './dsl/options.ts';
import { graphOf, type Topology } from './dsl/topology.ts';
import type { WindowedTable } from './dsl/types.ts';
import { type Header, headersOf } from './encoding/codec.ts';
import { bufferOf, bytesOfData } from './encoding/ids.ts';
import { invalidTopology } from './errors.ts';
import { checkedNumber, type StoreSpec } from './graph/graph.ts';
import { hasNewMatch, matchPatterns } from './graph/patterns.ts';
import type { Queryable } from './operators/processor.ts';
import { checkedPolicy, timeOptionsOf } from './options.ts';
import type { PartitionProgress } from './order/order-board.ts';
import { planOf } from './planning.ts';
import { specOf, type View, viewOf, type WindowView } from './queries/views.ts';
import { memoryStorage, type StorePartition } from './state/storage.ts';
import { CallRunner } from './task/call-runner.ts';
import { globalChange } from './task/global-rows.ts';
import type { InputRecord } from './task/input.ts';
import { KeyEvidence } from './task/key-evidence.ts';
import { Notices } from './task/notices.ts';
import type { OutputRecord } from './task/records.ts';
import { Task } from './task/task.ts';
import { type Counts, type ErrorPolicy, newCounts, type TaskSetup } from './task/task-setup.ts';
import { TimeBoard } from './time/time-board.ts';
import { TimePlan } from './time/time-plan.ts';

export interface TestDriverOptions<Time extends Duration = number> {
  /** The partitions of each topic. Default: 1. */
  readonly partitions?: number;
  /** As in `StreamsOptions`. Default: `stop`, so that `write` throws. */
  readonly onError?: ErrorPolicy;
  /** The wall-clock time at the start, which is also the default timestamp of records. Default: 0. */
  readonly wallMs?: number;
  /** As in `StreamsOptions`. Default: 0, so that no partition holds back the time of the one to which you write. */
  readonly partitionIdleMs?: Time;
  /** As in `StreamsOptions`. Default: no limit, because the clock starts at 0. */
  readonly maxAheadMs?: Time;
  /** As in `StreamsOptions`. Default: `process`. */
  readonly onAhead?: 'process' | 'fail';
  /** As in `StreamsOptions`. Default: `fail`. */
  readonly onMisplaced?: 'fail' | 'warn';
  /** Gets the warnings, such as that of the first late record. Default: they go to standard error. */
  readonly logger?: Logger;
}

/** A record that the topology has written. */
export interface TestRecord<Key, Value> {
  readonly key: Key;
  readonly value: Value;
  readonly timestamp: number;
  readonly partition: number;
  readonly headers: readonly Header[];
}

const optionNames: KnownOptions<TestDriverOptions> = {
  ...{ event: 'streams.option.unknown', of: 'new TestDriver' },
  names: {
    partitions: true,
    onError: true,
    wallMs: true,
    partitionIdleMs: true,
    maxAheadMs: true,
    onAhead: true,
    onMisplaced: true,
    logger: true,
  },
};

const recordNames: KnownOptions<TestRecord<unknown, unknown>> = {
  ...{ event: 'streams.option.unknown', of: 'TestDriver.write' },
  names: { key: true, value: true, timestamp: true, partition: true, headers: true },
};

type Written = InputRecord & { readonly partition: number };

/**
 * The same tasks as on a cluster, with topics in memory and a clock that you move. Each record is processed completely and committed
 * before `write` returns. Cached objects are dropped then, so a value that does not survive its store fails here too.
 */
export class TestDriver {
  /** Processed, late, dropped and failed records, and so on. */
  readonly counts: Readonly<Counts>;
  readonly #setup: TaskSetup;
  readonly #partitions: number;
  readonly #logger: Logger;
  #times: TimePlan;
  #board: TimeBoard;
  /** The committed times of each input partition. */
  readonly #metadata = new Map<string, string>();
  readonly #calls = new CallRunner();
  readonly #unread = new Map<string, Written[]>();
  readonly #endOffsets = new Map<string, number>();
  #tasks: Task[] = [];
  #wallMs: number;
  #lastWriteMs: number;

  constructor(topology: Topology, options: TestDriverOptions<Duration> = {}) {
    const storage = memoryStorage('test');
    const counts = newCounts();
    this.counts = counts;
    this.#logger = options.logger ?? platformOf({}).logger;
    warnOfUnknownOptions(this.#logger, options, optionNames);
    const plan = planOf(graphOf(topology), 'test', this.#logger);
    this.#setup = {
      plan,
      evidence: new KeyEvidence(
        plan.graph,
        wordArgument('onMisplaced', options.onMisplaced ?? 'fail', ['fail', 'warn']),
      ),
      onError: checkedPolicy(options.onError),
      recordBytesMax: 2 ** 20,
      ...{ counts, notices: new Notices(counts, this.#logger, 'test'), rules: new Map(), ...timeOptionsOf(options) },
      wallMs: () => this.#wallMs,
      storePartitionOf: ({ name }, partition) => storage.storePartition(`${name}/${partition}`),
      skipped: () => undefined,
    };
    this.#partitions = checkedNumber('partitions', options.partitions ?? 1, 1);
    [this.#times, this.#board] = this.#planTimes();
    this.#wallMs = options.wallMs ?? 0;
    this.#lastWriteMs = this.#wallMs;
    this.restart();
  }

  /** Processes a record. With `mapAsync`, await `settle` before you read the results. */
  write<Key = string, Value = string>(
    topic: string | OutputTopic<Key, Value>,
    record: {
      readonly key?: NoInfer<Key> | null;
      readonly value: NoInfer<Value> | null;
      readonly timestamp?: number;
      readonly partition?: number;
      readonly headers?: AnyHeaders;
    },
  ): void {
    const { name, ...codecs } = topicOf(topic);
    const { plan } = this.#setup;
    if (hasNewMatch(plan, [name])) this.#addInput(name);
    const inputs = [...plan.inputs('external'), ...plan.globals.map((spec) => spec.name)];
    if (!inputs.includes(name))
      throw invalidTopology(`the topology does not read ${name}; it reads ${inputs.join(', ')}`);
    warnOfUnknownOptions(this.#logger, record, recordNames);
    const { key = null, value, headers = {}, ...rest } = record;
    const own = headersOf(headers);
    this.#lastWriteMs = this.#wallMs;
    const bytes = {
      key: key === null ? null : codecs.key.encode(key, own),
      value: value === null ? null : codecs.value.encode(value, own),
    };
    this.#deliver({ ...rest, ...bytes, topic: name, headers: own.map((header) => [header.key, header.value]) }, false);
    this.#run();
  }

  /** The records that the topology has written to a topic since the last call. */
  read<Key = string | null, Value = string | null>(topic: string | InputTopic<Key, Value>): TestRecord<Key, Value>[] {
    const codecs = topicOf(topic);
    const { plan, onError } = this.#setup;
    const outputs = new Set(plan.outputs());
    if (typeof onError === 'object') outputs.add(onError.deadLetterTopic);
    if (!outputs.has(codecs.name) && !plan.graph.nodes.some(({ sink }) => sink?.isComputed === true))
      this.#logger.warn('streams.output.unknown', {
        topic: codecs.name,
        reason: `the topology does not write ${codecs.name}; it writes ${[...outputs].join(', ') || 'no topic'}`,
      });
    return (this.#unread.get(codecs.name)?.splice(0) ?? []).map(({ key, value, timestamp, partition, headers }) => ({
      key: codecs.key.decode(key, headers) as Key,
      value: codecs.value.decode(value, headers) as Value,
      ...{ timestamp, partition, headers },
    }));
  }

  /** Waits for the calls of `mapAsync`, and processes their results. */
  async settle(): Promise<void> {
    while (this.#tasks.some(({ calls }) => calls.length > 0)) {
      await this.#calls.ended();
      this.#run();
    }
  }

  /** Lets wall-clock time pass, for ticks, wall-clock timers and idle timeouts. */
  advanceTime(delay: Duration): void {
    this.#wallMs += waitArgument('delay', delay);
    this.#run();
    for (const task of this.#tasks) {
      task.tick();
      task.idle(this.#wallMs - this.#lastWriteMs);
      this.#run();
    }
  }

  /** Forgets everything but the committed state, as a new process does. */
  restart(): void {
    this.#assertSettled('a restart');
    this.#tasks = this.#setup.plan.stages.flatMap((stage) =>
      Array.from({ length: this.#times.taskCounts[stage.index] ?? 0 }, (_, partition) =>
        this.#start({ stage, partition }),
      ),
    );
    for (const task of this.#tasks) task.tick();
    this.#run();
  }

  /** Reads a table or store. */
  view<Key, Value>(table: WindowedTable<Key, Value>): WindowView<Key, Value>;
  view<Key = string, Value = unknown>(store: string | Queryable<Key, Value>): View<Key, Value>;
  view(store: string | { readonly name: string }): unknown {
    return viewOf(specOf(this.#setup.plan.graph, store), (spec) => this.#storePartitionsOf(spec));
  }

  /** The entries that a store has, with those for its time and timers. Use it to test that state stays bounded. */
  entryCount(store: string | { readonly name: string }): number {
    const storePartitions = this.#storePartitionsOf(specOf(this.#setup.plan.graph, store));
    return storePartitions.reduce(
      (sum, storePartition) => sum + storePartition.range('', '\u0100', Infinity).length,
      0,
    );
  }

  #planTimes(): [TimePlan, TimeBoard] {
    const { plan, partitionIdleMs } = this.#setup;
    const times = new TimePlan(
      plan,
      plan.taskCounts(() => this.#partitions),
    );
    return [times, new TimeBoard(times, partitionIdleMs)];
  }

  /** As on a cluster, the tasks start again when a new topic matches a pattern. */
  #addInput(name: string): void {
    const { plan } = this.#setup;
    this.#assertSettled('a new topic of a pattern');
    matchPatterns(plan, [...plan.inputs('external').filter(isTopicName), name], []);
    [this.#times, this.#board] = this.#planTimes();
    this.restart();
  }

  #assertSettled(cause: string): void {
    if (this.#tasks.some(({ calls }) => calls.length > 0))
      throw new InvalidStateError(`${cause} would lose records that wait for mapAsync; await settle first`);
  }

  /** A task with the committed state, at the end of its inputs. */
  #start(taskId: Pick<Task, 'stage' | 'partition'>): Task {
    const task = new Task(this.#setup, this.#times, taskId, (topic) => this.#partitionsOf(topic));
    for (const input of task.inputs) {
      input.position = this.#endOffsets.get(`${input.topic}/${task.partition}`) ?? 0;
      task.restore(input, this.#metadata.get(`${input.topic}/${task.partition}`) ?? '');
    }
    return task;
  }

  /** With `stop`, a task does not take back a failed record. On a cluster it ends there; here, a new one replaces it. */
  #process(task: Task): number {
    const hadCalls = task.calls.length > 0;
    try {
      const processed = task.run(() => false);
      task.flush();
      return processed;
    } catch (thrown) {
      if (!hadCalls) this.#tasks[this.#tasks.indexOf(task)] = this.#start(task);
      throw thrown;
    }
  }

  #storePartitionsOf(spec: StoreSpec): StorePartition[] {
    const owners = this.#tasks.filter(({ stage }) => stage.stores.includes(spec)).map(({ partition }) => partition);
    return (spec.global === undefined ? owners : [0]).map((partition) => this.#setup.storePartitionOf(spec, partition));
  }

  #run(): void {
    // A record that waits for its order needs two snapshots.
    const roundsMin = (): number => (this.#tasks.some(({ order }) => order?.isWaiting === true) ? 3 : 1);
    for (let quietRounds = 0; quietRounds < roundsMin();) {
      let isBusy = false;
      this.#calls.step(this.#tasks);
      this.#spreadTime();
      for (const task of this.#tasks) {
        const calls = task.calls.length;
        const processed = this.#process(task);
        isBusy ||= processed > 0 || task.outputs.length > 0 || task.calls.length > calls;
        for (const [spec, store] of task.stores) {
          this.#setup.storePartitionOf(spec, task.partition).write(store.takeChanges(), undefined);
          store.trim(0);
        }
        for (const output of task.outputs.splice(0)) this.#deliver(output, true);
        for (const input of task.inputs) {
          const [id, metadata] = [`${input.topic}/${task.partition}`, task.metadataOf(input)];
          isBusy ||= metadata !== (this.#metadata.get(id) ?? '');
          this.#metadata.set(id, metadata);
        }
      }
      quietRounds = isBusy ? 0 : quietRounds + 1;
    }
  }

  #spreadTime(): void {
    const snapshot = new Map([...this.#times.observed].map((source) => [source, [] as PartitionProgress[]]));
    for (const task of this.#tasks)
      for (const input of task.inputs) {
        const metadata = this.#metadata.get(`${input.topic}/${task.partition}`) ?? '';
        const offset = this.#times.order.sources.has(input.source) ? task.offsetToCommit(input) : input.nextOffset;
        snapshot.get(input.source)?.push({ offset, endOffset: input.position, metadata });
      }
    const updates = this.#board.computeUpdates(snapshot, this.#wallMs);
    for (const task of this.#tasks) task.receive(updates);
  }

  #deliver(output: OutputRecord, isReadable: boolean): void {
    const { topic, timestamp = this.#wallMs } = output;
    const key = bytesOfData(output.key);
    const value = bytesOfData(output.value);
    const count = this.#partitionsOf(topic);
    const partition = output.partition ?? (key === null ? 0 : partitionOfKey(key, count));
    if (partition >= count) throw invalidTopology(`topic ${topic} has no partition ${partition}; raise partitions`);
    const offset = this.#endOffsets.get(`${topic}/${partition}`) ?? 0;
    this.#endOffsets.set(`${topic}/${partition}`, offset + 1);
    const headers = headersOf(output.headers ?? []);
    const record = {
      topic,
      partition,
      offset,
      key: key && bufferOf(key),
      value: value && bufferOf(value),
      timestamp,
      headers,
    };
    const { plan, storePartitionOf } = this.#setup;
    plan.sample(topic, key);
    if (isReadable && !plan.inputs('internal').includes(topic)) {
      if (!this.#unread.has(topic)) this.#unread.set(topic, []);
      this.#unread.get(topic)?.push(record);
    }
    for (const spec of plan.globals) {
      const change = spec.name === topic ? globalChange(spec, record, this.#setup) : undefined;
      if (change !== undefined) storePartitionOf(spec, 0).write([change], undefined);
    }
    for (const input of this.#tasks.flatMap((task) => (task.partition === partition ? task.inputs : []))) {
      if (input.topic !== topic) continue;
      input.add([record]);
      input.position = offset + 1;
    }
  }

  #partitionsOf(topic: string): number {
    return this.#setup.plan.internalPartitions(topic, this.#times.taskCounts) ?? this.#partitions;
  }
}
