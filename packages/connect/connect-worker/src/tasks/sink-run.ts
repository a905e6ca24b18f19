/** Runs a sink task as a member of the connector's consumer group. Batches, flushes and rebalances take turns. */
import { messageOf } from '@ottla/base';
import { deadLetterBytesMax, isUnauthorized, OttlaClientError } from '@ottla/client-core';
import {
  ConnectConfigError,
  isRetriable,
  type PartitionOffset,
  type SinkConnector,
  type SinkRecord,
  type SinkTask,
  sinkBatchRecordsDefault,
  type TopicPartition,
  warn,
} from '@ottla/connect';
import { Consumer, type MissedOffsets, partitionKey, type RebalanceListener } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import { decodedRecordsPerTurn, rememberedSkipsMax, sinkCallMsMax } from '../limits.ts';
import { BadRecords } from './bad-records.ts';
import { DeadLetters } from './dead-letters.ts';
import { rejectInDrill } from './drill.ts';
import { failsOnMissed, missedError, rejectExpiredTopics } from './incomplete-copy.ts';
import { LagWatch } from './lag-watch.ts';
import { historyOf, metadataOf, missedWarningOf, readEndOf, withGap } from './missed-records.ts';
import { checkTombstones, type ReadPartition } from './missed-tombstones.ts';
import { type Refills, serveRebuilds } from './rebuilds.ts';
import { SinkInput } from './sink-input.ts';
import { SinkLives } from './sink-lives.ts';
import { SinkTopics } from './sink-topics.ts';
import { type Bytes, Origin, Stages, type StoredRecord } from './stages.ts';
import { type TaskRun, unlessAborted } from './task-run.ts';
import { consumerGroupOf, describeTopic, ensureDeadLetterTopic, offsetScopeOf, rebuildCommandOf } from './topics.ts';

export async function runSink(run: TaskRun, connector: SinkConnector): Promise<boolean> {
  const { runtime, pipeline } = run.spec;
  const { common } = pipeline;
  const stages = await Stages.create(run);
  const refills = await serveRebuilds(run, connector, stages);
  const bad = new BadRecords(run);
  let producer: Producer<Bytes, Bytes> | undefined;
  if (bad.topic !== undefined) {
    await ensureDeadLetterTopic(runtime.admin, bad.topic, pipeline);
    const compressionType = common['producer.override.compression.type'];
    producer = new Producer({ ...runtime.client, compressionType, maxRequestSize: deadLetterBytesMax });
    run.defer(() => producer?.close(0));
  }
  const letters = new DeadLetters(bad, producer);
  // Clean-ups run in reverse, so the partitions go to another task only after this one has stopped writing.
  const consumers: Consumer[] = [];
  run.defer(() => consumers[0]?.close());
  await rejectInDrill(runtime, pipeline);
  const sink = await connector.start(pipeline.config, {
    ...run.context,
    ...(await offsetScopeOf(runtime, pipeline)),
    bufferBytesMax: () => runtime.memory.share.bufferBytes,
    partitionCountOf: async (topic) => (await describeTopic(runtime.admin, topic)).partitions.length,
    rebuildCommandOf: (topic) => rebuildCommandOf(runtime, pipeline, topic),
    reject: async (record, error) => {
      const { topic, partition, offset } = record.origin;
      const stored = Origin.storedOf(record.origin) ?? { ...record, topic, partition, offset, headers: [] };
      letters.add(stored, 'TASK_PUT', error);
      await letters.send();
    },
  });
  run.defer(() => sink.stop?.());
  const recordsMax = common['consumer.override.max.poll.records'] ?? sink.batchRecordsMax ?? sinkBatchRecordsDefault;
  const consumer: Consumer = new Consumer({
    ...runtime.client,
    groupId: consumerGroupOf(runtime.group, pipeline),
    enableAutoCommit: false,
    autoOffsetReset: common['consumer.override.auto.offset.reset'],
    isolationLevel: common['consumer.override.isolation.level'],
    onMissed: (gap) => flow.missed(gap),
    maxPollRecords: recordsMax,
    sessionTimeoutMs: runtime.sessionTimeoutMs,
    maxPollIntervalMs: sinkCallMsMax,
  });
  consumers.push(consumer);
  const topics = new SinkTopics(run, sink.needsWholeTopics === true);
  const { hasWholeTopics } = topics;
  const input = new SinkInput(run, consumer, {
    recordsMax,
    hasWholeTopics,
    needsKeyOrder: sink.needsKeyOrder === true,
  });
  const lives = new SinkLives(run, sink);
  const flow = new SinkFlow({ run, stages, letters, sink, consumer, topics, input, lives, refills });
  run.started();
  await flow.run();
  return false;
}

interface FlowParts {
  readonly run: TaskRun;
  readonly stages: Stages;
  readonly letters: DeadLetters;
  readonly sink: SinkTask;
  readonly consumer: Consumer;
  readonly topics: SinkTopics;
  readonly input: SinkInput;
  readonly lives: SinkLives;
  readonly refills: Refills;
}

interface Owned extends ReadPartition {
  /** The offset after the records that the sink has been given. */
  offset: number | undefined;
  committed: number | undefined;
  /** The offset after the records that the sink has stored. It may be ahead of `committed`, since a deleted topic accepts no commit. */
  flushed?: number;
  /** The offset of the group at the assignment. */
  readonly startOffset: number;
  /** The number of the last postponement that has rewound it. */
  lastRewind?: number;
  /** The offsets of unreadable records from `flushed` on. A rewind reads them again, and must not repeat their dead letters. */
  readonly skipped: Set<number>;
  /** The warning that is shown about the missed records in `history`. */
  warning?: { readonly message: string; readonly end: () => void } | undefined;
}

class SinkFlow {
  readonly #parts: FlowParts;
  readonly #owned = new Map<string, Owned>();
  /** The last call of the sink. After a failure it stays rejected, so that no further call is made. */
  #lastSinkCall: Promise<void> = Promise.resolve();
  readonly #lagWatch: LagWatch;
  #isOver = false;
  #rewinds = 0;
  /** Fails the task before it writes the records behind a gap. */
  #gapError: Error | undefined;

  constructor(parts: FlowParts) {
    this.#parts = parts;
    const { run, sink, topics } = parts;
    this.#lagWatch = new LagWatch(run.context, {
      lag: () => this.#lag(),
      advice: () => `${sink.behindAdvice ?? ''} ${topics.adviceOnTasks([...this.#owned.values()])}`.trim(),
    });
  }

  async run(): Promise<void> {
    const { run, consumer, topics, input } = this.#parts;
    const { pipeline, stopping } = run.spec;
    const intervalMs = pipeline.common['offset.flush.interval.ms'];
    const { clock, signal } = run.context;
    // The loop below reports a failure of these calls.
    const listen = (call: () => Promise<void>): Promise<void> =>
      unlessAborted(this.#afterEarlierCalls(call), signal).catch(() => undefined);
    const listener: RebalanceListener = {
      assigned: (partitions) => listen(() => this.#open(partitions)),
      revoked: (partitions) => listen(() => this.#flush(true).then(() => this.#close(partitions))),
      lost: (partitions) => listen(() => this.#close(partitions)),
    };
    run.repeat(() => this.#checkTombstones([...this.#owned.values()]));
    run.repeat(() => this.#lagWatch.check());
    let dueMs = clock.monotonicMs() + intervalMs;
    while (!stopping.aborted && !signal.aborted) {
      input.followBudget();
      const subscription = await topics.changed();
      if (subscription !== undefined) consumer.subscribe(subscription, listener);
      const waitMs = input.mayHaveMore ? 0 : Math.min(intervalMs, 200);
      const polled = topics.isSubscribed ? await consumer.poll(waitMs) : await run.context.sleep(waitMs).then(() => []);
      if (this.#gapError !== undefined) throw this.#gapError;
      const reached = consumer.assignment().flatMap(({ topic, partition }) => {
        const owned = this.#owned.get(partitionKey({ topic, partition }));
        const offset = consumer.positionNow({ topic, partition });
        return owned === undefined || offset === undefined ? [] : { topic, partition, offset, owned };
      });
      const rewinds = this.#rewinds;
      await this.#afterEarlierCalls(async () => {
        // The flush of a rebalance may have rewound partitions since the poll.
        const isCurrent = (one: TopicPartition): boolean =>
          rewinds === this.#rewinds || (this.#owned.get(partitionKey(one))?.lastRewind ?? 0) <= rewinds;
        const positions = reached.filter(isCurrent);
        const batch = await input.take(rewinds === this.#rewinds ? polled : polled.filter(isCurrent), positions);
        for (const part of input.split(batch)) await this.#put(part, batch);
        for (const { owned, offset } of positions) owned.offset = input.waitingAt(owned) ?? offset;
        if (clock.monotonicMs() < dueMs) return;
        await this.#flush(false);
        dueMs = clock.monotonicMs() + intervalMs;
      });
    }
    await this.#afterEarlierCalls(async () => {
      await this.#flush(true);
      await this.#close([...this.#owned.values()].map(({ topic, partition }) => ({ topic, partition })));
      this.#isOver = true;
    });
  }

  /** The consumer has skipped offsets that the log does not have any more. */
  missed(gap: MissedOffsets): void {
    const { run, sink } = this.#parts;
    const owned = this.#owned.get(partitionKey(gap));
    if (owned === undefined) return;
    const history = withGap(owned.history, gap, owned.startOffset, run.context.clock.wallMs());
    const count = history.missedCount - owned.history.missedCount;
    if (count > 0 && failsOnMissed(run, sink)) {
      this.#gapError ??= missedError(run, gap, count);
      return;
    }
    owned.history = history;
    owned.committed = undefined;
    run.spec.runtime.metrics.missed.add(count, { connector: run.context.connector });
    this.#showLoss(owned);
  }

  async #lag(): Promise<number> {
    const owned = [...this.#owned.values()];
    const ends = await this.#parts.consumer.endOffsets(owned);
    return owned.reduce(
      (lag, { offset, startOffset }, index) => lag + Math.max(0, (ends[index]?.offset ?? 0) - (offset ?? startOffset)),
      0,
    );
  }

  async #checkTombstones(partitions: readonly Owned[]): Promise<void> {
    for (const owned of await checkTombstones(this.#parts.run, partitions)) {
      owned.committed = undefined;
      if (this.#owned.get(partitionKey(owned)) === owned) this.#showLoss(owned);
    }
  }

  #showLoss(owned: Owned): void {
    const { context } = this.#parts.run;
    const message = missedWarningOf(owned, owned.history, context.clock.wallMs());
    if (message === owned.warning?.message) return;
    owned.warning?.end();
    owned.warning = message === undefined ? undefined : { message, end: warn(context, message) };
  }

  #afterEarlierCalls(call: () => Promise<void>): Promise<void> {
    this.#lastSinkCall = this.#lastSinkCall.then(() =>
      this.#isOver || this.#parts.run.context.signal.aborted ? undefined : call(),
    );
    return this.#lastSinkCall;
  }

  async #open(partitions: readonly TopicPartition[]): Promise<void> {
    const { run, sink, consumer, letters } = this.#parts;
    if (partitions.some(({ topic }) => topic === letters.topic))
      throw new ConnectConfigError('topics.regex matches the dead-letter topic. Change one of them.');
    const stored = (await run.retrying(() => sink.open?.(partitions))) ?? [];
    const committed = partitions.length === 0 ? [] : await consumer.committed(partitions);
    const positioned = new Set(stored.map(partitionKey));
    const carried = await this.#parts.lives.open(
      partitions,
      partitions.filter((one) => !positioned.has(partitionKey(one))),
    );
    // `carried` has offsets from before the topic was restored or replaced. The group's offset wins if the sink had come further.
    const ofGroup = new Map(partitions.map((one, index) => [partitionKey(one), committed[index]?.offset ?? -1]));
    const starts = [...stored, ...carried.filter((one) => one.offset > (ofGroup.get(partitionKey(one)) ?? -1))];
    this.#parts.topics.assignmentChanged();
    const assigned = new Set(consumer.assignment().map(partitionKey));
    for (const one of starts) if (assigned.has(partitionKey(one))) consumer.seek(one, one.offset);
    const sought = new Map(starts.map((one) => [partitionKey(one), one.offset]));
    const isLatest = run.spec.pipeline.common['consumer.override.auto.offset.reset'] === 'latest';
    const unread = partitions.filter((one, index) => committed[index] === undefined && !sought.has(partitionKey(one)));
    if (!isLatest && sink.needsKeyOrder === true && failsOnMissed(run, sink)) await rejectExpiredTopics(run, unread);
    for (const [index, { topic, partition }] of partitions.entries()) {
      const history = historyOf(committed[index]?.metadata);
      if (history.hasPlainRows) this.#parts.stages.deletions?.plainTopics.add(topic);
      const startOffset = committed[index]?.offset ?? 0;
      const resumesAt = sought.get(partitionKey({ topic, partition })) ?? (history.putOffset === 0 ? 0 : startOffset);
      this.#parts.input.assign({ topic, partition });
      this.#owned.set(partitionKey({ topic, partition }), {
        topic,
        partition,
        offset: undefined,
        committed: undefined,
        startOffset,
        uncheckedOffset: resumesAt === 0 ? 0 : readEndOf(history, resumesAt, startOffset),
        skipped: new Set(),
        history,
      });
      run.spec.events.usesTopic(run.spec.pipeline.scrubber.text(topic));
    }
    // After a crash before the first flush, the next task would begin at a later end of the log.
    await this.#commit(
      partitions.flatMap(({ topic, partition }, index) => {
        const isNew = isLatest && committed[index] === undefined && assigned.has(partitionKey({ topic, partition }));
        const offset = isNew ? consumer.positionNow({ topic, partition }) : undefined;
        return offset === undefined ? [] : { topic, partition, offset };
      }),
    );
    await this.#checkTombstones(partitions.flatMap((one) => this.#owned.get(partitionKey(one)) ?? []));
  }

  async #close(partitions: readonly TopicPartition[]): Promise<void> {
    const flushed: PartitionOffset[] = [];
    for (const topicPartition of partitions) {
      const offset = this.#owned.get(partitionKey(topicPartition))?.flushed;
      if (offset !== undefined) flushed.push({ ...topicPartition, offset });
      this.#owned.get(partitionKey(topicPartition))?.warning?.end();
      this.#owned.delete(partitionKey(topicPartition));
      this.#parts.input.revoke(topicPartition);
    }
    if (partitions.length > 0) await this.#parts.sink.close?.(partitions);
    await this.#parts.lives.close(flushed);
    this.#parts.topics.assignmentChanged();
  }

  async #put(part: readonly StoredRecord[], batch: readonly StoredRecord[]): Promise<void> {
    const { run, stages, letters, sink } = this.#parts;
    const records: SinkRecord[] = [];
    const decoded: StoredRecord[] = [];
    let bytes = 0;
    let failure: { readonly error: unknown; readonly stored: StoredRecord } | undefined;
    let count = 0;
    for (const stored of part) {
      if (++count % decodedRecordsPerTurn === 0) await new Promise<void>((resolve) => run.context.timers.soon(resolve));
      try {
        let record: SinkRecord | null;
        try {
          const result = stages.decode(stored);
          record = result instanceof Promise ? await result : result;
        } catch (error) {
          if (!isRetriable(error)) throw error;
          record = await run.retrying(() => stages.decode(stored));
        }
        if (record === null) continue;
        records.push(record);
        decoded.push(stored);
        bytes += (stored.key?.length ?? 0) + (stored.value?.length ?? 0);
      } catch (error) {
        failure = this.#skip(stored, error);
        if (failure !== undefined) break;
      }
    }
    await letters.send();
    let calls = 0;
    if (records.length > 0)
      await run.retrying(async () => {
        // The sink may have changed the records before it failed.
        const given = ++calls === 1 ? records : await stages.decodeAgain(decoded);
        await this.#lagWatch.timed(() => sink.put(given));
      });
    this.#notePut(records);
    run.spec.events.moved(records.length, bytes);
    if (failure !== undefined) await this.#stopAt(batch.slice(0, batch.indexOf(failure.stored)), failure.error);
  }

  #notePut(records: readonly SinkRecord[]): void {
    let index = 0;
    for (const { origin } of records) {
      const next = records[++index]?.origin;
      if (next?.partition === origin.partition && next.topic === origin.topic) continue;
      const owned = this.#owned.get(partitionKey(origin));
      const hasPlainRows = this.#parts.stages.deletions?.plainTopics.has(origin.topic) === true;
      if (owned !== undefined) owned.history = { ...owned.history, putOffset: origin.offset + 1, hasPlainRows };
    }
  }

  /** Rewinds the partitions whose records the sink has postponed. Returns the offsets, none beyond such a record. */
  #rewind(offsets: readonly PartitionOffset[]): readonly PartitionOffset[] {
    const postponed = this.#parts.sink.takePostponed?.() ?? [];
    if (postponed.length === 0) return offsets;
    this.#rewinds += 1;
    this.#parts.input.postpone(postponed);
    for (const one of postponed) {
      const owned = this.#owned.get(partitionKey(one));
      if (owned === undefined) continue;
      owned.offset = one.offset;
      owned.lastRewind = this.#rewinds;
    }
    return offsets.map((one) => ({
      ...one,
      offset: Math.min(one.offset, this.#owned.get(partitionKey(one))?.offset ?? Infinity),
    }));
  }

  #skip(stored: StoredRecord, cause: unknown): { readonly error: unknown; readonly stored: StoredRecord } | undefined {
    const owned = this.#owned.get(partitionKey(stored));
    if (owned?.lastRewind !== undefined && owned.skipped.has(stored.offset)) return undefined;
    try {
      this.#parts.letters.add(stored, this.#parts.stages.stage, cause);
      if (owned !== undefined && owned.skipped.size < rememberedSkipsMax) owned.skipped.add(stored.offset);
      return undefined;
    } catch (error) {
      return { error, stored };
    }
  }

  /** Commits the records before a bad one, so that each restart does not write them again. */
  async #stopAt(done: readonly StoredRecord[], error: unknown): Promise<never> {
    for (const record of done) {
      const owned = this.#owned.get(partitionKey(record));
      if (owned !== undefined) owned.offset = record.offset + 1;
    }
    await this.#flush(true);
    throw error;
  }

  async #flush(closing: boolean): Promise<void> {
    const { run, sink, letters } = this.#parts;
    const offsets = [...this.#owned.values()].flatMap(({ topic, partition, offset }) =>
      offset === undefined ? [] : [{ topic, partition, offset }],
    );
    const flushed = await run.retrying(() => this.#lagWatch.timed(() => sink.flush?.(offsets, closing)));
    const allowed = this.#rewind(flushed ?? offsets);
    await letters.send();
    await this.#parts.refills.report(allowed);
    for (const owned of this.#owned.values()) this.#showLoss(owned);
    const changed = allowed.flatMap((one) => {
      const owned = this.#owned.get(partitionKey(one));
      if (owned === undefined) return [];
      owned.flushed = one.offset;
      for (const offset of owned.skipped) if (offset < one.offset) owned.skipped.delete(offset);
      return owned.committed === one.offset ? [] : { ...one, metadata: metadataOf(owned.history) };
    });
    await this.#commit(changed);
  }

  async #commit(changed: readonly (PartitionOffset & { readonly metadata?: string })[]): Promise<void> {
    const { run, consumer } = this.#parts;
    if (changed.length === 0 || run.context.signal.aborted) return;
    try {
      await consumer.commit(changed);
    } catch (error) {
      if (!(error instanceof OttlaClientError) || isUnauthorized(error)) throw error;
      // The next flush commits again, or the next owner repeats the records.
      run.context.logger.warn('connect.commit.failed', { reason: messageOf(error) });
      return;
    }
    for (const one of changed) {
      const owned = this.#owned.get(partitionKey(one));
      // A loss that was noticed during the commit needs another one.
      if (owned !== undefined && one.metadata === metadataOf(owned.history)) owned.committed = one.offset;
    }
  }
}
