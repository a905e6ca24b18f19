/**
 * Runs a source task. A reader polls and converts batches into a bounded queue. A writer commits all queued batches with their
 * positions in one transaction, so transactions grow with the load.
 */
import { deadLetterBytesMax } from '@ottla/client-core';
import {
  type ConnectRecord,
  DataError,
  isRetriable,
  type SourceBatch,
  type SourceConnector,
  type SourcePosition,
  type SourceTask,
  sourcePartitionKey,
} from '@ottla/connect';
import type { Producer, Transaction } from '@ottla/producer';
import { isTopicName } from '../config/pipeline.ts';
import {
  idlePauseMs,
  idleTransactionMs,
  keyChangePauseMs,
  queuedItemBytes,
  transactionGapMs,
  transactionOpenMsMax,
} from '../limits.ts';
import { BadRecords, sizeOf } from './bad-records.ts';
import { rejectInDrill } from './drill.ts';
import { KeyChanges } from './key-changes.ts';
import { Positions } from './positions.ts';
import { endOfTopicLike, followRequests, otherWritersLike, publishedLike, transformed } from './snapshots.ts';
import { SourceTopics } from './source-topics.ts';
import { type Bytes, type Encoded, type Stage, Stages } from './stages.ts';
import { type TaskRun, unlessAborted } from './task-run.ts';
import { ensureDeadLetterTopic } from './topics.ts';

/** The batches for the next transaction. */
class Queue {
  readonly records: Encoded[] = [];
  readonly positions = new Map<string, SourcePosition>();
  readonly acknowledgements: (() => unknown)[] = [];
  /** Records with the ids of the written topics. They are stored with the positions. */
  readonly topicRecords: Encoded[] = [];
  /** How many of `records` are dead letters. */
  letters = 0;
  /** The size of the keys and values. */
  payloadBytes = 0;
  headerBytes = 0;
  /** Set when a series of batches that must commit together has ended. A further batch might start another, and delay the commit. */
  isClosed = false;

  get bytes(): number {
    const items = this.records.length + this.topicRecords.length + this.positions.size + this.acknowledgements.length;
    return this.payloadBytes + this.headerBytes + queuedItemBytes * items;
  }
}

/** Resolves with true if the source has no more data. */
export async function runSource(run: TaskRun, connector: SourceConnector): Promise<boolean> {
  const { runtime, pipeline, task } = run.spec;
  const positions = new Positions(runtime, pipeline.name);
  const stages = await Stages.create(run);
  const bad = new BadRecords(run);
  await positions.createTopic();
  if (bad.topic !== undefined) await ensureDeadLetterTopic(runtime.admin, bad.topic, pipeline);
  const compressionType = pipeline.common['producer.override.compression.type'];
  const producer = positions.producerOf(task, { compressionType, maxRequestSize: deadLetterBytesMax });
  run.defer(() => producer.close(1_000));
  // After the fence no predecessor can commit, so the positions that are read next are final.
  await producer.initTransactions();
  const requestsOf = connector.takesSnapshots === true ? await followRequests(run) : undefined;
  const { positions: known, topics: written, isEmpty } = await positions.readWithTopics(run.context.signal);
  const isOutbox = pipeline.steps.some((step) => step.plugin.name === 'outbox');
  const keyChanges = connector.takesSnapshots === true ? new KeyChanges() : undefined;
  const flow = new SourceFlow({ run, stages, bad, positions, producer, keyChanges }, known);
  const offsets = new Map(known.map(({ partition, offset }) => [sourcePartitionKey(partition), offset]));
  await rejectInDrill(runtime, pipeline);
  run.context.signal.throwIfAborted();
  const routed = (topic: string): string | undefined => transformed(stages, { topic, value: {} })?.topic;
  const source = await connector.start(pipeline.config, {
    ...run.context,
    positions: known,
    position: (partition) => offsets.get(sourcePartitionKey(partition)) ?? undefined,
    reject: (record, error) => flow.skip(record, 'TASK_POLL', error),
    published: (sample, options) => publishedLike(run, stages, sample, options?.withFormerKeys),
    endOf: (sample) => endOfTopicLike(run, stages, sample),
    otherWriters: (sample) => otherWritersLike(run, stages, sample),
    // A topic that does not exist yet may be created with compaction.
    mayBeCompacted: async (origin): Promise<boolean> => {
      const topic = routed(origin);
      return topic === undefined || topics.mayBeCompacted(topic).catch(() => true);
    },
    isOutbox,
    ...(requestsOf && { snapshotRequests: requestsOf(known) }),
  });
  run.defer(() => source.stop?.());
  const topics: SourceTopics = new SourceTopics({ run, positions, source, isOutbox, isFirstStart: isEmpty }, written);
  await topics.start(routed);
  run.started();
  return flow.run(source, topics);
}

interface FlowParts {
  readonly run: TaskRun;
  readonly stages: Stages;
  readonly bad: BadRecords;
  readonly positions: Positions;
  readonly producer: Producer<Bytes, Bytes>;
  /** Detects changes of a key's schema. Only for a source of tables, because others may change their schema with each record. */
  readonly keyChanges: KeyChanges | undefined;
}

class SourceFlow {
  readonly #parts: FlowParts;
  /** The last queued offset of each partition, as JSON. An idle source that repeats it causes no transaction. */
  readonly #offsets: Map<string, string>;
  #queue = new Queue();
  /** The dead letters of the batch that is being polled or converted. */
  #deadLetters: Encoded[] = [];
  #isReading = true;
  /** Whether the last batch must be committed with the next one. */
  #continues = false;
  #waiting: (() => void)[] = [];

  constructor(parts: FlowParts, known: readonly SourcePosition[]) {
    this.#parts = parts;
    this.#offsets = new Map(
      known.map(({ partition, offset }) => [sourcePartitionKey(partition), JSON.stringify(offset)]),
    );
  }

  /** If the reader fails, the batches before the failure are still committed. */
  async run(source: SourceTask, topics: SourceTopics): Promise<boolean> {
    const reading = unlessAborted(this.#read(source, topics), this.#parts.run.spec.stopping);
    const end = (): void => {
      this.#isReading = false;
      this.#notifyChange();
    };
    reading.then(end, end);
    await this.#write().finally(end);
    return (await reading) === true;
  }

  skip(record: ConnectRecord, stage: Stage, error: unknown): void {
    const { topic, key, value } = record;
    const headers = record.headers?.map((header) => [header.name, header.value] as const);
    const letter = this.#parts.bad.skip({ topic, key, value, headers }, stage, error);
    if (letter !== undefined) this.#deadLetters.push(letter);
  }

  async #read(source: SourceTask, topics: SourceTopics): Promise<boolean> {
    const { run } = this.#parts;
    const { clock, timers } = run.context;
    const isReading = (): boolean => this.#isReading && !run.context.signal.aborted;
    while (isReading()) {
      if (this.#queue.bytes >= run.spec.runtime.memory.share.queueBytes || this.#queue.isClosed) {
        await this.#waitForChange();
        continue;
      }
      const polledAtMs = clock.monotonicMs();
      const batch = await run.retrying(() => source.poll());
      const records = isReading() ? await this.#convert(batch.records, topics) : [];
      if (!isReading()) break;
      const changes = topics.takeChanges();
      this.#queue.topicRecords.push(...changes.records);
      const isNew = this.#enqueue({ ...batch, positions: [...(batch.positions ?? []), ...changes.positions] }, records);
      if (batch.done === true) return true;
      const pauseMs = isNew ? 0 : polledAtMs + idlePauseMs - clock.monotonicMs();
      // The writer's responses need a turn of the event loop, also if the source never waits.
      await (pauseMs > 0 ? run.context.sleep(pauseMs) : new Promise<void>((resolve) => timers.soon(resolve)));
    }
    return false;
  }

  async #convert(records: readonly ConnectRecord[], topics: SourceTopics): Promise<Encoded[]> {
    const { run, stages, keyChanges } = this.#parts;
    const converted: Encoded[] = [];
    for (const record of records) {
      let encoded: Encoded | null;
      try {
        try {
          const result = stages.encode(record);
          encoded = result instanceof Promise ? await result : result;
        } catch (error) {
          if (!isRetriable(error)) throw error;
          encoded = await run.retrying(() => stages.encode(record));
        }
        if (encoded === null) continue;
        this.#check(encoded, topics.has(encoded.topic, record.topic));
      } catch (error) {
        this.skip(record, stages.stage, error);
        continue;
      }
      if (!topics.has(encoded.topic, record.topic)) await topics.add(encoded, record);
      if (encoded.key !== null && topics.isRestoring(encoded.topic)) continue;
      const needsKey = encoded.key === null && topics.isCompacted(encoded.topic);
      if (needsKey !== false && (await needsKey)) encoded = await this.#withKey(record, topics);
      if (encoded === null) continue;
      keyChanges?.add(record, encoded);
      converted.push(encoded);
    }
    return converted;
  }

  /** Throws a `DataError` for a record that the producer would refuse, which would fail the whole transaction. */
  #check(record: Encoded, isKnownTopic: boolean): void {
    const bytesMax = this.#parts.run.spec.pipeline.common['producer.override.max.request.size'];
    this.#parts.stages.stage = 'KAFKA_PRODUCE';
    if (sizeOf(record) > bytesMax)
      throw new DataError(
        `It has ${sizeOf(record)} bytes, more than producer.override.max.request.size (${bytesMax}).`,
      );
    if (!isKnownTopic && !isTopicName(record.topic))
      throw new DataError(
        `Its topic would be ${JSON.stringify(record.topic)}. The name of a topic has 1 to 249 letters, digits, dots, dashes or underscores.`,
      );
    if (record.timestamp !== undefined && !(Number.isSafeInteger(record.timestamp) && record.timestamp >= 0))
      throw new DataError('Its timestamp is no number of milliseconds since 1970.');
  }

  /** Gives a keyless record its `compactionKey`, or skips it (null). A compacted topic would refuse the whole transaction. */
  async #withKey(record: ConnectRecord, topics: SourceTopics): Promise<Encoded | null> {
    const { run, stages, bad } = this.#parts;
    const keyed =
      record.compactionKey && (await run.retrying(() => stages.encode({ ...record, ...record.compactionKey })));
    if (keyed !== undefined && keyed?.key !== null) return keyed;
    if (!topics.mayDrop || (bad.topic !== undefined && run.spec.pipeline.common['errors.tolerance'] === 'all'))
      this.skip(
        record,
        'KAFKA_PRODUCE',
        new DataError(
          'It has no key, and its topic is compacted. Give it a key, or give the topic cleanup.policy=delete.',
        ),
      );
    else run.spec.events.skipped();
    if (topics.mayDrop) topics.droppedKeyless(record.topic);
    return null;
  }

  /** Adds a whole batch in one step. Returns whether it had records or new positions. */
  #enqueue(
    { records: polled, positions = [], committed, continues = false }: SourceBatch,
    records: readonly Encoded[],
  ): boolean {
    const queue = this.#queue;
    let isNew = polled.length > 0;
    for (const record of this.#deadLetters.length === 0 ? records : [...records, ...this.#deadLetters]) {
      queue.records.push(record);
      queue.payloadBytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
      if (record.headers === undefined) continue;
      for (const [name, value] of record.headers)
        queue.headerBytes += queuedItemBytes + name.length + (value?.length ?? 0);
    }
    queue.letters += this.#deadLetters.splice(0).length;
    for (const { partition, offset } of positions) {
      const [key, text] = [sourcePartitionKey(partition), JSON.stringify(offset)];
      if (text === (this.#offsets.get(key) ?? 'null')) continue;
      isNew = true;
      if (offset === null) this.#offsets.delete(key);
      else this.#offsets.set(key, text);
      // A copy, because the source may change its object while it reads on.
      queue.positions.set(key, JSON.parse(`{"partition":${key},"offset":${text}}`) as SourcePosition);
    }
    if (committed !== undefined) queue.acknowledgements.push(committed);
    queue.isClosed = this.#continues && !continues && queue.bytes > 0;
    this.#continues = continues;
    this.#notifyChange();
    return isNew;
  }

  async #write(): Promise<void> {
    const { run, producer } = this.#parts;
    const { clock, signal } = run.context;
    let startMs = clock.monotonicMs();
    while ((this.#isReading || this.#queue.bytes > 0) && !signal.aborted) {
      if (this.#queue.bytes === 0) {
        await this.#idleUntil(startMs + idleTransactionMs);
        continue;
      }
      startMs = clock.monotonicMs();
      const nextStartMs = startMs + gapMsAfter(this.#queue.records.length);
      const acknowledgements = await producer.transaction((open) => this.#send(open, startMs + transactionOpenMsMax));
      if (acknowledgements === undefined) return;
      for (const acknowledge of acknowledgements) if (!run.context.signal.aborted) await acknowledge();
      const gapMs = nextStartMs - clock.monotonicMs();
      const hasTime = gapMs > 0 && this.#isReading && !this.#queue.isClosed;
      if (hasTime && this.#queue.bytes < run.spec.runtime.memory.share.queueBytes / 4) await run.context.sleep(gapMs);
    }
  }

  /** Waits for work. At `dueMs` it queues a harmless tombstone, because a producer is fenced after a week without a transaction. */
  async #idleUntil(dueMs: number): Promise<void> {
    const { clock, timers } = this.#parts.run.context;
    const timer = timers.after(Math.max(0, dueMs - clock.monotonicMs()), () => this.#notifyChange());
    await this.#waitForChange();
    timer.cancel();
    if (clock.monotonicMs() >= dueMs) this.#queue.topicRecords.push(this.#parts.positions.recordOfTopic('', null));
  }

  /** Fills a transaction. Aborts it, and returns undefined, if the reader ends at a batch that continues. */
  async #send(open: Transaction<Bytes, Bytes>, endMs: number): Promise<Queue['acknowledgements'] | undefined> {
    const { run, positions } = this.#parts;
    const acknowledgements: Queue['acknowledgements'] = [];
    while (true) {
      const [queue, continues, isLast] = [this.#queue, this.#continues, !this.#isReading];
      if (continues && isLast) return open.abort().then(() => undefined);
      const count = queue.records.length - queue.letters;
      this.#queue = new Queue();
      this.#notifyChange();
      for (const position of queue.positions.values()) queue.records.push(positions.recordOf(position));
      queue.records.push(...queue.topicRecords);
      if (queue.records.length > 0) await this.#sendRecords(open, queue.records.splice(0));
      run.spec.events.moved(count, queue.payloadBytes);
      for (const acknowledge of queue.acknowledgements) acknowledgements.push(acknowledge);
      if (!continues || run.context.clock.monotonicMs() > endMs) return acknowledgements;
      if (this.#queue.bytes > 0 || !this.#continues || !this.#isReading) continue;
      const timer = run.context.timers.after(endMs - run.context.clock.monotonicMs(), () => this.#notifyChange());
      await this.#waitForChange();
      timer.cancel();
    }
  }

  async #sendRecords(open: Transaction<Bytes, Bytes>, records: Encoded[]): Promise<void> {
    const { run, keyChanges } = this.#parts;
    for (const [index, part] of (keyChanges?.split(records) ?? [records]).entries()) {
      if (index > 0) await run.context.sleep(keyChangePauseMs);
      // The producer copies the records, so they need not stay in memory until the response.
      if (part.length > 0) await open.sendMany(part.splice(0));
    }
  }

  #waitForChange(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #notifyChange(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

/** A transaction without records stores only positions. No reader waits for those, so it is followed by the longest gap. */
function gapMsAfter(recordCount: number): number {
  const { min, max } = transactionGapMs;
  return recordCount === 0 ? max : Math.min(min + recordCount, max);
}
