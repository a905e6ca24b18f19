/** The consumer reads the records of partitions, each partition in order, alone or as a member of a group. */

import {
  type AbortOptions,
  type ByteSize,
  CallGuard,
  ClosedError,
  callSafely,
  type Duration,
  InvalidStateError,
  offerTransactionalReader,
  partitionsArgument,
  type UnreachablePartition,
  waitArgument,
} from '@ottla/client-core';
import { type ConsumerParts, closeParts, consumerParts } from './consumer-parts.ts';
import type { ConsumerGroup, GroupMetadata } from './groups/consumer-group.ts';
import type { CommittedOffset } from './groups/coordinator-calls.ts';
import { type RebalanceListener, subscriptionOf } from './groups/subscription.ts';
import { offsetsTimeoutMsDefault } from './limits.ts';
import { findPosition, partitionsOf } from './look-ups.ts';
import { type ConsumerMetrics, metricsOf, prometheusText } from './metrics.ts';
import { type ByteLimits, byteLimitsDefault, type ConsumerOptions, resolveByteLimits } from './options.ts';
import { identity } from './ownership/assignment.ts';
import type { Ownership } from './ownership/ownership.ts';
import type {
  ConsumerRecord,
  OffsetAndTimestamp,
  OffsetAt,
  OffsetToCommit,
  PartitionPosition,
  TopicPartition,
} from './record.ts';
import { commitOffsets, iterateRecords, pollRecords } from './running/read-calls.ts';
import { runHandlers } from './running/run-handlers.ts';
import {
  type RecordsHandler,
  type RunInBatchesOptions,
  type RunOptions,
  type RunSettings,
  resolveBatchOptions,
  resolveRunOptions,
} from './running/run-options.ts';
import { pollTraced, withTracedHandlers } from './running/traced-reads.ts';
import { transactionalReader } from './transactional.ts';

/**
 * Reads records, alone or in a group. Only one poll, loop or `run` can be active at a time. States: open → closed.
 *
 * @example
 * const client = await connect();
 * const consumer = await client.consumer({ groupId: 'shop', valueDeserializer: serdes.string });
 * consumer.subscribe(['orders']);
 * await consumer.run({ eachRecord: (record) => console.log(record.offset, record.value) });
 */
export class Consumer<Key = Uint8Array | null, Value = Uint8Array | null> {
  readonly #parts: ConsumerParts<Key, Value>;
  readonly #guard: CallGuard;
  #closing: Promise<void> | undefined;

  /** Throws an `InvalidOptionError` if an option is invalid. */
  constructor(options: ConsumerOptions<Key, Value, Duration, ByteSize> = {}) {
    this.#parts = consumerParts(options);
    this.#guard = new CallGuard(this.#parts.connection.platform, 'consumer.option.unknown');
    this.#parts.connection.closeWithClient('reader', this);
    offerTransactionalReader(this, () => transactionalReader(this.#parts, this.#ofGroup('sendOffsets')));
  }

  /**
   * Joins the group and reads this member's share of the topics. Pass a list, or an RE2 pattern that matches whole
   * names. Partitions start at their committed offset, or else at `autoOffsetReset`. Partitions added later start at
   * their first record.
   */
  subscribe(topics: readonly string[] | RegExp, listener: RebalanceListener = {}): void {
    this.#assertOpen();
    const group = this.#ofGroup('subscribe');
    // Partitions of the group may still be assigned after `unsubscribe`.
    if (this.#parts.assignment.assigned.some(({ terms }) => terms === undefined))
      throw new InvalidStateError('partitions are assigned; call assign([]) before subscribe');
    group.subscribe(subscriptionOf(topics, listener, this.#parts.connection.platform.logger));
  }

  /** Leaves the group. Unfinished records are delivered again to the next member. */
  unsubscribe(options?: AbortOptions): Promise<void> {
    return this.#guard.run('unsubscribe', options, async () => {
      const group = this.#ofGroup('unsubscribe');
      if (group.isSubscribed) this.#parts.delivery.end('failed');
      this.#parts.changed();
      await group.unsubscribe();
    });
  }

  /**
   * Reads exactly these partitions from now on, without joining a group. Partitions that were already assigned keep
   * their positions. With a `groupId`, new ones start at their committed offset.
   */
  assign(partitions: readonly TopicPartition[]): void {
    this.#assertOpen();
    const { assignment, metadata, group, changed } = this.#parts;
    if (group?.isSubscribed === true)
      throw new InvalidStateError('the group assigns the partitions; call unsubscribe before assign');
    const { added, released } = assignment.set(partitionsArgument('partitions', partitions));
    metadata.want(partitions.map(({ topic }) => topic));
    if (group === undefined) {
      assignment.end(released);
      for (const owner of added) owner.restored({ kind: 'unknown', rule: 'policy' });
    } else group.assigned(added, released);
    changed();
  }

  /** The assigned partitions. */
  assignment(): TopicPartition[] {
    return this.#parts.assignment.assigned.map(identity);
  }

  /**
   * Commits the position after all returned records or, in `run`, after those whose handler has finished. If you pass
   * `offsets`, it commits those instead; each is the offset of the next record to read. If the member has lost some of
   * the partitions in the meantime, it commits the others and rejects with UNKNOWN_MEMBER_ID.
   */
  commit(offsets?: readonly OffsetToCommit[], options?: AbortOptions): Promise<void> {
    return this.#guard.run('commit', options, () => commitOffsets(this.#parts, this.#ofGroup('commit'), offsets));
  }

  /** The committed offset of each partition; undefined if there is none. */
  committed(
    partitions: readonly TopicPartition[],
    timeoutMs: Duration = offsetsTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<(CommittedOffset | undefined)[]> {
    return this.#guard.read('committed', options, () =>
      this.#ofGroup('committed').coordinator.fetch(
        partitionsArgument('partitions', partitions),
        waitArgument('timeoutMs', timeoutMs),
      ),
    );
  }

  /** The identity of this member. */
  groupMetadata(): GroupMetadata {
    return this.#ofGroup('groupMetadata').metadata;
  }

  /** The partitions of a topic. Rejects if the topic does not exist. */
  partitionsFor(topic: string, options?: AbortOptions): Promise<TopicPartition[]> {
    return this.#guard.read('partitionsFor', options, async () => {
      this.#assertOpen();
      return partitionsOf(this.#parts.metadata, topic);
    });
  }

  /**
   * Returns at most `maxPollRecords` records, and waits up to `timeoutMs` for the first one. The positions advance
   * after the returned records. The next call marks them as finished, so their offsets can be committed. If a record
   * cannot be read, it rejects with a `DeserializationError` or `CorruptBatchError`. It keeps rejecting until you call
   * `skip()` or seek past it.
   *
   * @example
   * for (const record of await consumer.poll('1s')) console.log(record.offset, record.value);
   */
  async poll(timeoutMs: Duration, options?: AbortOptions): Promise<ConsumerRecord<Key, Value>[]> {
    this.#assertOpen();
    const { tracing, connection } = this.#parts;
    if (tracing === undefined) return pollRecords(this.#parts, timeoutMs, options);
    return pollTraced(tracing, connection.platform.clock, () => pollRecords(this.#parts, timeoutMs, options));
  }

  /**
   * Changes these options for later fetches and polls, so that several consumers can share the memory of a process.
   *
   * @example
   * consumer.setByteLimits({ maxPollBytes: '4MiB' });
   */
  setByteLimits(limits: Partial<ByteLimits<ByteSize>>): void {
    const { settings, changed } = this.#parts;
    this.#guard.checkFields(limits, { of: 'setByteLimits', names: byteLimitsDefault });
    Object.assign(settings, resolveByteLimits(limits, settings));
    changed();
  }

  /**
   * Iterates over records until the consumer is closed. A record is finished when the next one is requested. In a
   * group, if you exit the loop, the current record is delivered again unless you called `commit`.
   */
  [Symbol.asyncIterator](): AsyncGenerator<ConsumerRecord<Key, Value>, void> {
    return iterateRecords(this.#parts, () => this.#closing);
  }

  /**
   * Processes records until the consumer is closed, up to `concurrency` at a time. It resolves after `close` has
   * committed and left the group. Offsets are never committed past a record that is not finished. If a record fails
   * its last attempt and there is no `deadLetterTopic`, it commits the finished records and rejects with that error;
   * the next run starts at the first unfinished record.
   *
   * @example
   * await consumer.run({ eachRecord: (record) => console.log(record.value), attempts: 3, deadLetterTopic: 'orders.dead' });
   */
  async run(options: RunOptions<Key, Value>): Promise<void> {
    this.#assertOpen();
    const { settings, connection } = this.#parts;
    await this.#run(resolveRunOptions(options, settings.maxPollRecords, connection.platform.logger));
  }

  /**
   * Like `run`, but the handler gets the records of all partitions in one array, as for a bulk insert.
   *
   * @example
   * await consumer.runInBatches((records) => console.log(records.length), { size: 1000, maxWait: '1s' });
   */
  async runInBatches(
    handler: RecordsHandler<Key, Value>,
    options: RunInBatchesOptions<Key, Value> = {},
  ): Promise<void> {
    this.#assertOpen();
    await this.#run(resolveBatchOptions(handler, options, this.#parts.connection.platform.logger));
  }

  /**
   * The consumer's membership, its unfinished records, its oldest running handler, and totals. It sends no request.
   *
   * @example
   * const { membership, isRunning, oldestHandler } = consumer.metrics();
   * console.log(membership === 'member' && isRunning && (oldestHandler?.forMs ?? 0) < 60_000 ? 'healthy' : 'unhealthy');
   */
  metrics(): ConsumerMetrics {
    return metricsOf(this.#parts);
  }

  /** The metrics in the text format of Prometheus. */
  metricsText(): string {
    return prometheusText(this.#parts.settings.group?.groupId ?? '', this.metrics());
  }

  /**
   * Calls `work` in a span that continues the trace of a record from `poll`, a loop or `eachBatch`, and returns its
   * result. Without the `openTelemetry` option, it just calls `work`.
   */
  traceRecord<Result>(record: ConsumerRecord<Key, Value>, work: () => Result): Result {
    const { tracing } = this.#parts;
    return tracing === undefined ? work() : tracing.startProcessing(record, {}, tracing.active).run(work);
  }

  /** The offset of the next record that `poll` will return, if it is already known. */
  positionNow(topicPartition: TopicPartition): number | undefined {
    const { startAt, reader } = this.#owner(topicPartition).state;
    return startAt === undefined ? reader.position : undefined;
  }

  /**
   * The number of readable offsets from the position on, as of the latest fetch. During `run`, it includes the records
   * that wait for a handler. Undefined before the first fetch.
   */
  currentLag(topicPartition: TopicPartition): number | undefined {
    const { unreadRecords, waitingRecords } = this.#owner(topicPartition);
    if (unreadRecords === undefined) return undefined;
    return this.#parts.runs.current === undefined ? unreadRecords : unreadRecords + waitingRecords;
  }

  /** The offset of the next record that `poll` will return. Waits until it is known. */
  position(
    topicPartition: TopicPartition,
    timeoutMs: Duration = offsetsTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<number> {
    return this.#guard.read('position', options, () =>
      findPosition(this.#owner(topicPartition), this.#parts, waitArgument('timeoutMs', timeoutMs)),
    );
  }

  /**
   * Sets the position to an offset. With `orderBy: 'key'`, a handler can seek to its own record to receive it again.
   * Earlier records that are waiting under other keys are still processed.
   */
  seek(topicPartition: TopicPartition, offset: number): void {
    if (!Number.isSafeInteger(offset) || offset < 0)
      throw new InvalidStateError(`${offset} is no offset; seek needs an integer from 0 on`);
    this.#owner(topicPartition);
    const skippedOffset = this.#parts.assignment.seek(topicPartition, offset);
    if (skippedOffset !== undefined)
      this.#parts.connection.platform.logger.warn('consumer.retry.skipped', {
        ...identity(topicPartition),
        reason: `this seek skips the offsets ${skippedOffset} to ${offset - 1}, which an earlier seek has asked for again`,
        advice: 'to retry after a delay, call seek and pause in the handler, and only resume in the timer',
      });
    this.#parts.changed();
  }

  /** Sets the position to the first available record. Without an argument: for all assigned partitions. */
  seekToBeginning(partitions: readonly TopicPartition[] = this.assignment()): void {
    this.#change(partitions, (owner) => owner.restart('earliest'));
  }

  /** Sets the position after the last record. Without an argument: for all assigned partitions. */
  seekToEnd(partitions: readonly TopicPartition[] = this.assignment()): void {
    this.#change(partitions, (owner) => owner.restart('latest'));
  }

  /**
   * Skips the record or batch that made the last `poll` fail. Has no effect if the partition has moved to another
   * member since.
   */
  skip(): void {
    this.#assertOpen();
    this.#parts.source.skip();
    this.#parts.changed();
  }

  /** Stops returning records from these partitions, including in a loop or `run`. They keep their positions. */
  pause(partitions: readonly TopicPartition[]): void {
    this.#change(partitions, ({ state }) => (state.paused = true));
  }

  /**
   * Resumes paused partitions from their current positions. It ignores those that the group has taken away, and has no
   * effect after `close`, so you can call it from a timer.
   */
  resume(partitions: readonly TopicPartition[]): void {
    const { assignment, group } = this.#parts;
    if (this.#closing !== undefined) return;
    const isKept = (topicPartition: TopicPartition): boolean =>
      group?.isSubscribed !== true || assignment.find(topicPartition)?.isAnnounced === true;
    this.#change(partitionsArgument('partitions', partitions).filter(isKept), ({ state }) => (state.paused = false));
  }

  /** The paused partitions. */
  paused(): TopicPartition[] {
    return this.#parts.assignment.assigned.filter(({ state }) => state.paused).map(identity);
  }

  /** The first record at or after a timestamp, for each partition; undefined if there is none. */
  offsetsForTimes(
    questions: readonly (TopicPartition & { readonly timestamp: number })[],
    timeoutMs: Duration = offsetsTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<(OffsetAndTimestamp | undefined)[]> {
    return this.#guard.read('offsetsForTimes', options, async () => {
      this.#assertOpen();
      const requested = questions.map(({ timestamp, ...topicPartition }) => ({ ...topicPartition, at: { timestamp } }));
      return Promise.all(this.#parts.offsets.offsets(requested, waitArgument('timeoutMs', timeoutMs)));
    });
  }

  /** The offset of the first available record, for each partition. */
  beginningOffsets(
    partitions: readonly TopicPartition[],
    timeoutMs: Duration = offsetsTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<PartitionPosition[]> {
    return this.#guard.read('beginningOffsets', options, () => this.#bounds(partitions, { at: 'earliest', timeoutMs }));
  }

  /** The offset after the last readable record, for each partition. */
  endOffsets(
    partitions: readonly TopicPartition[],
    timeoutMs: Duration = offsetsTimeoutMsDefault,
    options?: AbortOptions,
  ): Promise<PartitionPosition[]> {
    return this.#guard.read('endOffsets', options, () => this.#bounds(partitions, { at: 'latest', timeoutMs }));
  }

  /**
   * Looks up offsets and returns a promise for each partition: the first offset, the one after the last record, or
   * that of the first record at or after a timestamp (undefined if there is none). Each promise settles as soon as its
   * leader has responded. Each rejects with a client error, or with a `TimedOutError` after `timeoutMs`.
   */
  lookUp(
    partitions: readonly TopicPartition[],
    options: { readonly at: OffsetAt; readonly timeoutMs?: Duration } & AbortOptions,
  ): Promise<OffsetAndTimestamp | undefined>[] {
    return this.#guard.runEach(
      { method: 'lookUp', names: { at: true, timeoutMs: true } },
      options,
      (options) => {
        this.#assertOpen();
        const { at, timeoutMs = offsetsTimeoutMsDefault } = options;
        const requested = partitions.map((topicPartition) => ({ ...topicPartition, at }));
        return this.#parts.offsets.offsets(requested, waitArgument('timeoutMs', timeoutMs));
      },
      'read',
    );
  }

  /**
   * The assigned partitions that cannot be read at the moment, with the reason. They are retried indefinitely, with a
   * backoff. Meanwhile `poll` returns the records of the others.
   */
  unreachable(): UnreachablePartition[] {
    const nowMs = this.#parts.connection.platform.clock.monotonicMs();
    return this.#parts.assignment.assigned.flatMap(({ state }) => {
      const { topic, partition, fault = state.loadFault } = state;
      if (fault === undefined) return [];
      return { topic, partition, nodeIds: fault.nodeIds, forMs: nowMs - fault.sinceMs, reason: fault.reason };
    });
  }

  /** Makes the pending `poll`, or else the next one, reject with a `WakeupError`. */
  wakeup(): void {
    this.#parts.source.wakeup();
  }

  /**
   * Disconnects. A waiting `poll` fails with a `ClosedError`. A group member first waits for the running handlers of
   * `run` (so do not await this in a handler), commits, and leaves. Unfinished records go to the next member, unless
   * you commit. With `orderBy: 'key'`, a record may still be waiting when a later one in its partition has started. It
   * is processed too, so that both can be committed and neither is repeated. `timeout` limits the wait for handlers,
   * and leaves one more second for the commit. By default, it waits `requestTimeoutMs` for handlers, and five more
   * seconds for the commit.
   */
  close(timeout?: Duration): Promise<void> {
    this.#closing ??= closeParts(this.#parts, timeout);
    return this.#closing;
  }

  [Symbol.dispose](): void {
    callSafely(
      () => this.close(),
      (thrown) => this.#parts.group?.handover.report(thrown),
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #ofGroup(call: string): ConsumerGroup {
    if (this.#parts.connection.isClosed) throw new ClosedError('the consumer is closed; make a new one');
    if (this.#parts.group !== undefined) return this.#parts.group;
    throw new InvalidStateError(`${call} needs a consumer group; set the option groupId`);
  }

  /** Changes all partitions, or none if one is not assigned. */
  #change(partitions: readonly TopicPartition[], change: (owner: Ownership) => unknown): void {
    const owners = partitionsArgument('partitions', partitions).map((topicPartition) => this.#owner(topicPartition));
    for (const owner of owners) change(owner);
    this.#parts.changed();
  }

  async #bounds(
    partitions: readonly TopicPartition[],
    options: Parameters<typeof this.lookUp>[1],
  ): Promise<PartitionPosition[]> {
    const found = await Promise.all(this.lookUp(partitions, options));
    return partitions.map((topicPartition, index) => ({
      ...identity(topicPartition),
      offset: found[index]?.offset ?? -1,
    }));
  }

  #run(given: RunSettings<Key, Value>): Promise<void> {
    const { tracing } = this.#parts;
    const settings = tracing === undefined ? given : withTracedHandlers(tracing, given);
    return runHandlers(this.#parts, settings, () => this.#closing);
  }

  /** `close` waits for running handlers and listeners, so their calls do not fail. */
  #owner(topicPartition: TopicPartition): Ownership {
    if (this.#closing !== undefined && this.#parts.assignment.find(topicPartition)?.isInUse !== true)
      this.#assertOpen();
    return this.#parts.assignment.get(topicPartition);
  }

  #assertOpen(): void {
    if (this.#closing !== undefined) throw new ClosedError('the consumer is closed; make a new one');
  }
}
