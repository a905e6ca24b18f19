/**
 * Random sequences of all public calls that change a consumer, beside a model. The calls come from handlers and from outside, while the
 * program reads in each way and the coordinator moves partitions, fences the member and refuses commits.
 */
import { ErrorCode } from '@ottla/base';
import { DeserializationError, serdes, WakeupError } from '@ottla/client-core';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions, ConsumerRecord, TopicPartition } from '../src/index.ts';
import { VirtualCoordinator } from './groups/virtual-coordinator.ts';

type Text = string | null;
type Draw = (limit: number) => number;
type Options = Pick<ConsumerOptions<Text, Text>, 'autoOffsetReset' | 'enableAutoCommit'>;

const length = 50;
/** With `latest`, a log has only these records until its partition is assigned for the first time. */
const lengthAtStart = 5;
const partitions = [0, 1];
const values = Array.from({ length }, (_, offset) => (offset % 17 === 9 ? 'bad' : 'aabcab'.charAt(offset % 6)));
const loading = { code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, message: 'loading' };
const failure = new Error('the handler fails');

const valueDeserializer = {
  deserialize: (bytes: Uint8Array | null, topic: string): Text => {
    const value = serdes.string.deserialize(bytes, topic);
    if (value === 'bad') throw new Error('it is bad');
    return value;
  },
};

/** What the program knows about a partition. */
class PartitionModel {
  /** Records that the program has processed, or has skipped on purpose. */
  readonly settled = new Set<number>();
  /** The offset of the next record; undefined if it may be any up to `firstOpen`. */
  next: number | undefined;
  /** Changes with each jump of the position. */
  jumps = 0;
  /** The highest offset that the program has received. */
  highest = -1;
  isOwned = false;
  /** The group's partitions stay until they are revoked, also through `unsubscribe` and `assign`. */
  isOfGroup = false;
  isPaused = false;

  get firstOpen(): number {
    let offset = 0;
    while (this.settled.has(offset)) offset += 1;
    return offset;
  }

  jump(next: number | undefined): void {
    this.next = next;
    this.jumps += 1;
  }

  seek(offset: number): void {
    this.jump(offset);
    for (let before = 0; before < offset; before += 1) this.settled.add(before);
  }

  own(isOfGroup: boolean): void {
    this.jump(undefined);
    this.isOfGroup = isOfGroup;
    this.isOwned = true;
    this.isPaused = false;
  }
}

class Program {
  readonly problems: string[] = [];
  readonly trace: string[] = [];
  readonly models = partitions.map(() => new PartitionModel());
  readonly consumer: Consumer<Text, Text>;
  /** No more calls and no more failures. */
  isCalm = false;
  #state: 'subscribed' | 'outside' | 'assigned' | 'closed' = 'outside';
  #way: 'poll' | 'loop' | 'run' | 'key' = 'poll';
  /** The records of a poll or loop that `commit` finishes. */
  #inHand: readonly ConsumerRecord<Text, Text>[] = [];
  readonly #keysInUse = new Set<string>();
  readonly #coordinator: VirtualCoordinator;
  readonly #draw: Draw;

  constructor(coordinator: VirtualCoordinator, draw: Draw, options: Options) {
    this.#coordinator = coordinator;
    this.#draw = draw;
    const timing = { autoCommitIntervalMs: 200, requestTimeoutMs: 2000, fetchMaxWaitMs: 1000 };
    this.consumer = coordinator.consumer({ ...timing, ...options, valueDeserializer, maxPollRecords: 1 + draw(20) });
    if (options.autoOffsetReset === 'latest') {
      coordinator.nodes.logs = partitions.map(() => values.slice(0, lengthAtStart));
      for (const model of this.models) model.seek(lengthAtStart);
    }
    const { committed } = coordinator;
    const set = committed.set.bind(committed);
    committed.set = (partition, offset) => {
      const { firstOpen } = this.#model({ partition });
      this.#check(offset <= firstOpen, `${partition}/${offset} is committed, and ${firstOpen} is not processed`);
      return set(partition, offset);
    };
  }

  async read(): Promise<void> {
    const ways = [this.#poll, this.#loop, this.#run, this.#runBatches, this.#runByKey];
    while (this.#state !== 'closed') {
      await ways[this.#draw(ways.length)]?.call(this).catch((error: unknown) => this.#caught(error));
      this.#inHand = [];
    }
  }

  subscribe(): void {
    if (this.#state === 'assigned') this.#assign([]);
    this.#state = 'subscribed';
    const { committed, nodes } = this.#coordinator;
    const drop = (partitions: readonly TopicPartition[]): void => {
      for (const topicPartition of partitions)
        if (this.#model(topicPartition).isOfGroup) this.#model(topicPartition).isOwned = false;
    };
    const assigned = async (partitions: readonly TopicPartition[]): Promise<void> => {
      this.trace.push(`assigned ${partitions.map(({ partition }) => partition).join()}`);
      for (const topicPartition of partitions) {
        const position = this.consumer.positionNow(topicPartition);
        this.#check(
          position !== undefined,
          `${topicPartition.partition} has no position at ${committed.get(topicPartition.partition)}`,
        );
        this.#model(topicPartition).own(true);
        nodes.logs = nodes.logs.map((log, partition) => (partition === topicPartition.partition ? values : log));
      }
      await this.#wait(this.#draw(100));
    };
    this.consumer.subscribe(['t'], { assigned, revoked: drop });
  }

  resume(partitions: readonly TopicPartition[]): void {
    this.consumer.resume(partitions);
    for (const topicPartition of partitions) this.#model(topicPartition).isPaused = false;
  }

  close(): Promise<void> {
    this.#state = 'closed';
    return this.consumer.close();
  }

  /** One random call. */
  call(): void {
    if (this.#state === 'closed' || this.isCalm || this.#coordinator.nodes.logs.some((log) => log !== values)) return;
    const assigned = this.consumer.assignment();
    const topicPartition = assigned[this.#draw(assigned.length)];
    const call = this.#draw(20);
    this.trace.push(`call ${call} for ${topicPartition?.partition}`);
    if (call < 10) {
      if (topicPartition !== undefined) this.#callFor(topicPartition, call);
    } else if (call < 12) this.consumer.wakeup();
    else if (call < 14) this.commit();
    else if (call === 14) this.#unsubscribe();
    else if (call < 18) this.subscribe();
    else if (this.#state !== 'subscribed') this.#assign(partitions.filter(() => this.#draw(3) > 0));
  }

  #callFor(topicPartition: TopicPartition, call: number): void {
    const { consumer } = this;
    const model = this.#model(topicPartition);
    if (call < 2) {
      consumer.pause([topicPartition]);
      model.isPaused = true;
    } else if (call < 5) this.resume([topicPartition]);
    else if (call < 7) {
      model.seek(this.#draw(Math.min(length, model.firstOpen + 3)));
      this.trace.push(`seek to ${model.next}`);
      consumer.seek(topicPartition, model.next ?? 0);
    } else if (call === 7) {
      const isEnd = this.#draw(8) === 0;
      model.seek(isEnd ? length : 0);
      if (isEnd) consumer.seekToEnd([topicPartition]);
      else consumer.seekToBeginning([topicPartition]);
    } else if (call === 8)
      void consumer.commit([{ ...topicPartition, offset: model.firstOpen }]).catch(() => undefined);
    else void consumer.position(topicPartition, 500).catch(() => undefined);
    const isPaused = consumer.paused().some(({ partition }) => partition === topicPartition.partition);
    this.#check(isPaused === model.isPaused, `${topicPartition.partition} is paused: ${isPaused}`);
    const position = this.#way === 'poll' || this.#way === 'loop' ? consumer.positionNow(topicPartition) : undefined;
    this.#check(
      (position ?? model.next) === (model.next ?? position),
      `${position} is the position, not ${model.next}`,
    );
  }

  commit(): void {
    for (const record of this.#inHand) this.#model(record).settled.add(record.offset);
    this.#inHand = [];
    void this.consumer.commit().catch(() => undefined);
  }

  #unsubscribe(): void {
    if (this.#state !== 'subscribed') return;
    this.#state = 'outside';
    this.#inHand = [];
    for (const model of this.models) model.jump(undefined);
    void this.consumer.unsubscribe();
  }

  #assign(wanted: readonly number[]): void {
    for (const [partition, model] of this.models.entries()) {
      if (!wanted.includes(partition)) model.isOwned &&= model.isOfGroup;
      else if (model.isOfGroup || !model.isOwned) model.own(false);
    }
    this.#state = 'assigned';
    this.consumer.assign(wanted.map((partition) => ({ topic: 't', partition })));
  }

  async #poll(): Promise<void> {
    this.#way = 'poll';
    const records = await this.consumer.poll(this.#draw(500));
    this.#inHand = records;
    for (const record of records) this.#received(record);
    await this.#work();
    for (const record of records) this.#model(record).settled.add(record.offset);
  }

  async #loop(): Promise<void> {
    this.#way = 'loop';
    for await (const record of this.consumer) {
      this.#inHand = [record];
      const giveUp = this.#received(record);
      await this.#work();
      if (!this.isCalm && this.#draw(8) === 0) {
        if (this.#inHand.length > 0) giveUp();
        return;
      }
      this.#inHand = [];
      this.#model(record).settled.add(record.offset);
    }
  }

  #run(): Promise<void> {
    this.#way = 'run';
    return this.consumer.run({ concurrency: 1 + this.#draw(2), eachRecord: (record) => this.#handle([record]) });
  }

  #runBatches(): Promise<void> {
    this.#way = 'run';
    return this.consumer.run({ concurrency: 2, eachBatch: ({ records }) => this.#handle(records) });
  }

  async #runByKey(): Promise<void> {
    this.#way = 'key';
    const eachRecord = async (record: ConsumerRecord<Text, Text>): Promise<void> => {
      const key = `${record.partition}/${record.key}`;
      this.#check(!this.#keysInUse.has(key), `two handlers have the key ${key}`);
      const { settled } = this.#model(record);
      const open = values.findIndex((value, offset) => value === record.key && !settled.has(offset));
      this.#check(open < 0 || open >= record.offset, `${record.offset} of the key ${key} comes before ${open}`);
      this.#keysInUse.add(key);
      await this.#handle([record]).finally(() => this.#keysInUse.delete(key));
    };
    await this.consumer.run({ concurrency: 5, orderBy: 'key', eachRecord }).finally(() => {
      for (const model of this.models) model.jump(undefined);
    });
  }

  /** A handler is done, fails, or asks for its records again. */
  async #handle(records: readonly ConsumerRecord<Text, Text>[]): Promise<void> {
    const [giveUp] = records.map((record) => this.#received(record));
    const first = records[0]!;
    const model = this.#model(first);
    await this.#work();
    const outcome = this.isCalm ? 'done' : ['fails', 'retries', 'retries'][this.#draw(15)];
    const isAssigned =
      this.#state !== 'closed' && this.consumer.assignment().some(({ partition }) => partition === first.partition);
    this.trace.push(`${first.partition}/${first.offset} ${outcome ?? 'done'}`);
    if (outcome === 'fails') {
      giveUp?.();
      throw failure;
    }
    if (outcome === 'retries' && isAssigned) {
      this.consumer.seek(first, first.offset);
      model.jump(first.offset);
    } else for (const { offset } of records) model.settled.add(offset);
  }

  /** Checks a delivery. Returns the function for a record that the program gives up. */
  #received({ partition, offset }: TopicPartition & { readonly offset: number }): () => void {
    const model = this.#model({ partition });
    const { jumps, next, firstOpen } = model;
    const name = `${partition}/${offset} by ${this.#way}`;
    this.trace.push(name);
    const isGap = this.#state === 'closed' && this.#way === 'key' && offset < model.highest;
    const isReading = this.#state === (model.isOfGroup ? 'subscribed' : 'assigned') || isGap;
    model.highest = Math.max(model.highest, offset);
    this.#check(isReading && model.isOwned && !model.isPaused, `${name} is not wanted`);
    if (this.#way !== 'key')
      this.#check(next === undefined ? offset <= firstOpen : offset === next, `${name}, not ${next ?? firstOpen}`);
    model.next = offset + 1;
    return () => {
      if (model.jumps === jumps) model.next = offset;
    };
  }

  #caught(error: unknown): void {
    this.trace.push(String(error).slice(0, 60));
    if (this.#state === 'closed' || error === failure || error instanceof WakeupError) return;
    if (!(error instanceof DeserializationError)) throw error;
    this.#received(error);
    this.#model(error).settled.add(error.offset);
    this.consumer.skip();
  }

  async #work(): Promise<void> {
    if (this.#draw(6) === 0) this.call();
    await this.#wait(1 + this.#draw(this.#draw(8) === 0 ? 600 : 60));
    if (this.#draw(10) === 0) this.call();
  }

  #wait(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#coordinator.time.timers.after(ms, resolve));
  }

  #model({ partition }: { readonly partition: number }): PartitionModel {
    return this.models[partition]!;
  }

  #check(holds: boolean, problem: string): void {
    if (!holds && this.problems.length === 0)
      this.problems.push(`${problem}, after:\n${this.trace.slice(-25).join('\n')}`);
  }
}

function seeded(seed: number): Draw {
  let state = Math.imul(seed, 0x9e37_79b9);
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    return Math.floor(((state >>> 0) / 2 ** 32) * limit);
  };
}

async function live(seed: number, options: Options = {}): Promise<readonly string[]> {
  const draw = seeded(seed);
  const coordinator = await VirtualCoordinator.start([values, values], partitions);
  const { time, nodes } = coordinator;
  nodes.keyOf = (value) => value;
  const program = new Program(coordinator, draw, options);
  program.subscribe();
  const reading = program.read();

  for (let step = 0; step < 60; step += 1) {
    await time.advance(1 + draw(200));
    const event = draw(20);
    if (event < 2) coordinator.assign(...partitions.filter(() => draw(3) > 0));
    else if (event === 2) coordinator.fence();
    else if (event === 3) coordinator.commitRefusal = draw(3) === 0 ? loading : undefined;
    else program.call();
  }
  await time.advance(1);
  program.isCalm = true;
  coordinator.commitRefusal = undefined;
  program.subscribe();
  coordinator.assign(...partitions);
  await time.advance(3000);
  program.resume(program.consumer.assignment());
  const isCommitted = (): boolean => partitions.every((partition) => coordinator.committed.get(partition) === length);
  for (let waited = 0; waited < 60 && !isCommitted(); waited += 1) {
    if (options.enableAutoCommit === false) program.commit();
    await time.advance(1000);
  }
  const problems = isCommitted()
    ? []
    : [`only ${[...coordinator.committed].join(' ')} is committed, after:\n${program.trace.slice(-25).join('\n')}`];
  await time.settle(Promise.all([program.close(), reading]));
  return [...program.problems, ...problems];
}

test.each(Array.from({ length: 140 }, (_, index) => index + 1))(
  'a consumer delivers exactly the records that the calls ask for, and commits no other, with seed %i',
  async (seed) => {
    expect(await live(seed)).toEqual([]);
  },
);

test.each(Array.from({ length: 10 }, (_, index) => index + 41))(
  'the same holds from the end of the log, and without automatic commits, with seed %i',
  async (seed) => {
    expect(await live(seed, { autoOffsetReset: 'latest' })).toEqual([]);
    expect(await live(seed, { enableAutoCommit: false })).toEqual([]);
  },
);
