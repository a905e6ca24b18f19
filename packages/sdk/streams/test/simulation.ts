/** The tasks of an application with topics in memory. A seed decides who runs, fetches, commits, crashes and hears of the others. */
import { partitionOfKey } from '@ottla/client-core';
import { graphOf } from '../src/dsl/topology.ts';
import { bytesOfData } from '../src/encoding/ids.ts';
import type { Stage } from '../src/graph/plan.ts';
import type { Topology } from '../src/index.ts';
import { repartitionLagMax } from '../src/limits.ts';
import { decodeMarks } from '../src/order/marks.ts';
import { planOf } from '../src/planning.ts';
import { memoryStorage } from '../src/state/storage.ts';
import type { InputRecord } from '../src/task/input.ts';
import { KeyEvidence } from '../src/task/key-evidence.ts';
import { Notices } from '../src/task/notices.ts';
import type { OutputRecord } from '../src/task/records.ts';
import { Task } from '../src/task/task.ts';
import { type Counts, newCounts, type TaskSetup } from '../src/task/task-setup.ts';
import { TimeBoard } from '../src/time/time-board.ts';
import { TimePlan } from '../src/time/time-plan.ts';

/** Returns an integer below the bound. */
export type Below = (bound: number) => number;

export function seeded(seed: number): Below {
  let state = Math.imul(seed, 0x9e37_79b1);
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    return Math.floor(((state >>> 0) / 2 ** 32) * bound);
  };
}

export interface Runner {
  readonly stage: Stage;
  readonly partition: number;
  task: Task;
  board: TimeBoard;
  /** Each task has its own, as if it were alone on its instance. */
  evidence: KeyEvidence;
  /** The offsets that it has read, and not yet compared with the ends. */
  seen?: Simulation['committed'] | undefined;
}

export const partitionIdleMs = 1_000;

export class Simulation {
  readonly counts: Counts = newCounts();
  readonly runners: Runner[];
  /** By `topic/partition`. */
  readonly committed: Map<string, { readonly offset: number; readonly metadata: string }> = new Map();
  /** The reasons in the log. */
  readonly logged: string[] = [];
  nowMs = 0;
  readonly #lagMax: number;
  readonly #logs = new Map<string, InputRecord[]>();
  readonly #setup: Omit<TaskSetup, 'evidence'>;
  readonly #times: TimePlan;
  readonly #partitions: ReadonlyMap<string, number>;
  readonly #storage: ReturnType<typeof memoryStorage>;

  constructor(
    topology: Topology,
    partitions: ReadonlyMap<string, number>,
    lagMax: number = repartitionLagMax,
    storage: ReturnType<typeof memoryStorage> = memoryStorage('one'),
  ) {
    this.#storage = storage;
    const log = (_event: string, fields?: object): void => void this.logged.push((fields as { reason: string }).reason);
    this.#lagMax = lagMax;
    const [plan, { counts }] = [planOf(graphOf(topology), 'app', { warn: log }), this];
    this.#partitions = partitions;
    this.#times = new TimePlan(
      plan,
      plan.taskCounts((topic) => partitions.get(topic) ?? 1),
    );
    this.#setup = {
      ...{
        plan,
        counts,
        partitionIdleMs,
        notices: new Notices(counts, { info: log, warn: log }, 'app'),
        rules: new Map(),
        recordBytesMax: 2 ** 20,
      },
      ...{ onError: 'stop', onAhead: 'process', maxAheadMs: Infinity, wallMs: () => 0, skipped: () => undefined },
      storePartitionOf: ({ name }, partition) => storage.storePartition(`${name}/${partition}`),
    };
    this.runners = plan.stages.flatMap((stage) =>
      Array.from({ length: this.#times.taskCounts[stage.index]! }, (_, partition) => ({
        stage,
        partition,
        ...this.#start({ stage, partition }),
      })),
    );
  }

  /** The application with another topology, and with the topics, offsets and stores of this one. */
  continuedWith(topology: Topology): Simulation {
    const next = new Simulation(topology, this.#partitions, this.#lagMax, this.#storage);
    for (const entry of this.#logs) next.#logs.set(...entry);
    for (const entry of this.committed) next.committed.set(...entry);
    for (const runner of next.runners) next.crash(runner);
    return next;
  }

  log(topic: string, partition: number): InputRecord[] {
    const id = `${topic}/${partition}`;
    if (!this.#logs.has(id)) this.#logs.set(id, []);
    return this.#logs.get(id)!;
  }

  append({ topic, timestamp = 0, partition, headers = [], ...data }: OutputRecord): void {
    const key = bytesOfData(data.key);
    const value = bytesOfData(data.value);
    const log = this.log(topic, partition ?? partitionOfKey(key!, this.#partitionsOf(topic)));
    this.#setup.plan.sample(topic, key);
    log.push({
      topic,
      key: key && Buffer.from(key),
      value: value && Buffer.from(value),
      timestamp,
      offset: log.length,
      headers: headers.map(([name, bytes]) => ({ key: name, value: bytes as Uint8Array })),
    });
  }

  /** Fetches and processes at most so many records of each input. */
  run({ task, partition }: Runner, most: () => number): void {
    for (const input of task.inputs) {
      const log = this.log(input.topic, partition);
      const records = log.slice(input.position, input.position + most());
      if (records.length > 0) input.add(records);
      input.position += records.length;
      input.hasBacklog = input.position < log.length;
    }
    let left = most() * task.inputs.length;
    task.run(() => (left -= 1) < 0);
    for (let calls = Math.min(most(), task.calls.length); calls > 0; calls -= 1) runOldestCall(task);
  }

  /** Returns whether there was anything to commit. */
  commit({ task, partition, evidence }: Runner): boolean {
    do {
      while (task.calls.length > 0) runOldestCall(task);
      task.flush();
    } while (task.calls.length > 0);
    const { hasChanges } = task;
    for (const output of task.outputs.splice(0)) this.append(output);
    for (const [spec, store] of task.stores)
      this.#setup.storePartitionOf(spec, partition).write(store.takeChanges(), undefined);
    for (const input of task.inputs)
      this.committed.set(`${input.topic}/${partition}`, {
        offset: input.nextOffset,
        metadata: task.metadataOf(input),
      });
    task.committed();
    if (evidence.needsComparison) this.#compare(evidence);
    return hasChanges;
  }

  /** The task loses its uncommitted work, and continues elsewhere. */
  crash(runner: Runner): void {
    Object.assign(runner, this.#start(runner), { seen: undefined });
  }

  /** The first call reads the offsets, and the second one the ends. The hearers are the tasks of one instance. */
  listen(runner: Runner, hearers: readonly Runner[]): void {
    const { seen, board } = runner;
    runner.seen = seen === undefined ? new Map(this.committed) : undefined;
    if (seen === undefined) return;
    const progressOf = (topic: string) =>
      Array.from({ length: this.#partitionsOf(topic) }, (_, index) => ({
        ...(seen.get(`${topic}/${index}`) ?? { offset: 0, metadata: '' }),
        endOffset: this.log(topic, index).length,
      }));
    const snapshot = new Map(
      [...this.#times.observed].map((source) => [source, progressOf(this.#setup.plan.topicOf(source.topic))]),
    );
    const updates = board.computeUpdates(snapshot, this.nowMs);
    for (const { task } of hearers) task.receive(updates);
  }

  /** Runs these tasks until none has anything left to do. */
  drain(runners: readonly Runner[] = this.runners): void {
    for (let quietRounds = 0; quietRounds < 3;) {
      quietRounds += 1;
      runners[0]!.seen = new Map(this.committed);
      this.listen(runners[0]!, runners);
      for (const runner of runners) {
        this.run(runner, () => 20_000);
        if (this.commit(runner)) quietRounds = 0;
      }
    }
  }

  #compare(evidence: KeyEvidence): void {
    for (const source of evidence.sources)
      for (const [id, { metadata }] of this.committed)
        if (id.startsWith(`${source.topic.name}/`)) evidence.add(source, decodeMarks(metadata).keys);
    evidence.needsComparison = false;
  }

  #start(taskId: Pick<Runner, 'stage' | 'partition'>): Pick<Runner, 'task' | 'board' | 'evidence'> {
    const evidence = new KeyEvidence(this.#setup.plan.graph);
    const task = new Task({ ...this.#setup, evidence }, this.#times, taskId, (topic) => this.#partitionsOf(topic));
    for (const input of task.inputs) {
      const { offset = 0, metadata = '' } = this.committed.get(`${input.topic}/${taskId.partition}`) ?? {};
      input.position = offset;
      task.restore(input, metadata);
    }
    return { task, evidence, board: new TimeBoard(this.#times, partitionIdleMs, this.#lagMax) };
  }

  #partitionsOf(topic: string): number {
    return this.#setup.plan.internalPartitions(topic, this.#times.taskCounts) ?? this.#partitions.get(topic) ?? 1;
  }
}

function runOldestCall(task: Task): void {
  const call = task.calls.all[0]!;
  task.calls.end(call, { result: call.start() });
  task.resume();
}
