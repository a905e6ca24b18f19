/**
 * Fetches records in advance. It keeps fetches waiting at the leaders of the assigned partitions while there is room in
 * the buffer, and looks up missing positions. It never blocks the application; `arrived` reports changes.
 */
import { chanceOf, type Timer } from '@ottla/base';
import {
  type Connection,
  detach,
  errorOfRpc,
  isClusterUnusable,
  isLoginRefused,
  LateResponses,
  type LeaderResult,
  type LeaderView,
  leaderlessError,
  leaderOf,
  type MetadataView,
  nodesOf,
  OffsetOutOfRangeError,
  RequestStream,
  type ServerAddress,
} from '@ottla/client-core';
import {
  type FetchRequest,
  type FetchResponse,
  IsolationLevel,
  type ListOffsetsPartitionResult,
  logService,
} from '@ottla/rpc';
import { fetchesPerNodeMax, fetchGraceMs } from '../limits.ts';
import type { ConsumerSettings } from '../options.ts';
import { type MissedOffsets, partitionKey } from '../record.ts';
import { applyNewTopic, applyResponse } from './apply-response.ts';
import { FetchPlan, type NodePlan } from './fetch-plan.ts';
import type { OffsetFinder, OffsetQuestion } from './offset-finder.ts';
import type { FailureMoment, PartitionState, StartAt } from './partition-state.ts';

type FetchStream = RequestStream<FetchRequest, FetchResponse>;

/** One partition of a request. It is current as long as it is the `request` of its state. */
interface Requested {
  readonly state: PartitionState;
  readonly topicId: string | undefined;
}

export interface FetcherParts {
  readonly connection: Connection;
  readonly metadata: MetadataView;
  readonly offsets: OffsetFinder;
  /** The partitions to read. */
  readonly assigned: () => readonly PartitionState[];
  readonly arrived: () => void;
  /** The position of this partition was looked up, by this rule. */
  readonly lookedUp: (state: PartitionState, rule: StartAt) => void;
  readonly missed: (missed: MissedOffsets) => void;
}

export class Fetcher {
  readonly #parts: FetcherParts;
  readonly #settings: ConsumerSettings;
  readonly #streams = new Map<string, FetchStream>();
  readonly #late: LateResponses;
  /** The buffered bytes of all partitions that are not paused. */
  #heldBytes = 0;
  /** The bytes that have arrived since the readers last released their responses. */
  #receivedBytes = 0;
  #lastServedSequence = 0;
  #scheduled = false;
  #refreshing = false;
  #timer: Timer | undefined;
  #closed = false;

  constructor(parts: FetcherParts, settings: ConsumerSettings) {
    this.#parts = parts;
    this.#settings = settings;
    this.#late = new LateResponses(parts.connection, parts.metadata, () => this.#refresh());
  }

  /** Schedules a check of all partitions for after the current turn of the event loop. */
  wake(): void {
    if (this.#scheduled || this.#closed) return;
    this.#scheduled = true;
    this.#parts.connection.platform.timers.soon(() => {
      this.#scheduled = false;
      this.#sendDueRequests();
    });
  }

  /** These bytes have left the buffer of a partition. Wakes only if that makes room, because a loop may free some with each record. */
  freed({ reader }: PartitionState, bytes: number): void {
    const { maxPartitionFetchBytes, prefetchBytes } = this.#settings;
    const fellBelow = (left: number, limit: number): boolean => left < limit && left + bytes >= limit;
    this.#heldBytes -= bytes;
    if (fellBelow(reader.bufferedBytes, maxPartitionFetchBytes) || fellBelow(this.#heldBytes, prefetchBytes))
      this.wake();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#late.close();
    for (const stream of this.#streams.values()) stream.close();
  }

  #nowMs(): number {
    return this.#parts.connection.platform.clock.monotonicMs();
  }

  #sendDueRequests(): void {
    if (this.#closed) return;
    const nowMs = this.#nowMs();
    const plan = new FetchPlan(nowMs, this.#parts.metadata.isStale());
    // The application does not take the records of paused partitions, so they would leave no room for the others.
    this.#heldBytes = 0;
    const states = this.#parts.assigned();
    for (const { paused, reader } of states) if (!paused) this.#heldBytes += reader.bufferedBytes;
    for (const state of states) {
      const hasRoom = this.#heldBytes < this.#settings.prefetchBytes;
      if (!this.#wantsPosition(state) && !(this.#wantsRecords(state) && hasRoom)) continue;
      if (plan.mustPause(state)) continue;
      const leader = this.#leaderOf(state);
      if (leader !== undefined && this.#isInOldTopic(state)) this.#leaveOldTopic(state);
      else if (leader !== undefined) plan.add(this.#nearestTo(state, leader), state);
      else {
        plan.needsMetadata = true;
        this.#leaderless(state);
      }
    }
    for (const node of plan.nodes()) {
      if (node.unpositioned.length > 0) this.#lookUpPositions(node.address, node.unpositioned);
      if (node.positioned.length > 0) this.#fetch(node);
    }
    if (plan.needsMetadata) this.#refresh();
    this.#sleepUntil(plan.wakeAtMs, nowMs);
  }

  #wantsPosition(state: PartitionState): boolean {
    if (state.startAt === undefined || state.problem !== undefined || state.request !== undefined) return false;
    return this.#startOf(state) !== undefined;
  }

  #wantsRecords(state: PartitionState): boolean {
    if (state.paused || state.isHeld || state.request !== undefined || state.startAt !== undefined) return false;
    return state.problem === undefined && state.reader.bufferedBytes < this.#settings.maxPartitionFetchBytes;
  }

  #leaderOf({ topic, partition }: PartitionState): LeaderView | undefined {
    // This call also adds the topic to later metadata requests.
    this.#parts.metadata.topic(topic);
    return leaderOf(this.#parts.metadata.view, topic, partition);
  }

  /** The node to fetch from: the preferred read replica, if that choice has not expired and its address is known, or else the leader. */
  #nearestTo({ nearest, startAt }: PartitionState, leader: LeaderView): LeaderView {
    if (nearest === undefined || startAt !== undefined || nearest.untilMs <= this.#nowMs()) return leader;
    const address = this.#parts.metadata.view.nodes.get(nearest.nodeId);
    return address === undefined ? leader : { ...leader, nodeId: nearest.nodeId, address };
  }

  /**
   * Whether the topic of the position was replaced: its leader does not know it, and the cluster has another topic with
   * the same name.
   */
  #isInOldTopic({ startAt, topic, topicId, isTopicGone }: PartitionState): boolean {
    if (startAt !== undefined || topicId === undefined || !isTopicGone) return false;
    return topicId !== this.#parts.metadata.view.topics.get(topic)?.topicId;
  }

  #leaveOldTopic(state: PartitionState): void {
    if (state.isOfGroup) {
      state.isHeld = true;
      return;
    }
    applyNewTopic(state, this.#settings.autoOffsetReset);
    if (state.startAt !== undefined) this.wake();
    if (state.problem !== undefined) this.#parts.arrived();
  }

  /**
   * Reports a partition as unreachable if current metadata contains no leader for it. If its topic cannot be used,
   * `poll` fails.
   */
  #leaderless(state: PartitionState): void {
    const { view, failure } = this.#parts.metadata;
    const { topic, partition } = state;
    const isKnown = view.topics.has(topic) || view.problems.has(topic);
    if (!isKnown && failure === undefined) return;
    const error = isKnown ? leaderlessError(view, topic, partition) : isClusterUnusable(failure) ? failure : undefined;
    state.failed(error?.message ?? failure?.message ?? '', this.#failureContext());
    if (error === undefined || error.retriable) return;
    state.problem = error;
    this.#parts.arrived();
  }

  #sleepUntil(atMs: number, nowMs: number): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (Number.isFinite(atMs))
      this.#timer = this.#parts.connection.platform.timers.after(Math.max(0, atMs - nowMs), () =>
        this.#sendDueRequests(),
      );
  }

  #fetch({ nodeId, address, positioned: states }: NodePlan): void {
    const stream = this.#streamTo(address);
    if (stream.inFlight >= fetchesPerNodeMax || !stream.writable) return;
    states.sort((one, other) => one.lastServed - other.lastServed);
    const requested = this.#requested(states);
    const { fetchMaxWaitMs } = this.#settings;
    // Partitions that are read from a follower do not show whether the node still leads.
    const partitions = states.filter(({ nearest }) => nearest?.nodeId !== nodeId);
    const request = { nodeId, stream, partitions };
    this.#late.sent(request, fetchMaxWaitMs);
    stream.send((correlationId) => this.#request(correlationId, states), fetchMaxWaitMs + fetchGraceMs, {
      responded: (response) => {
        this.#late.ended(request);
        this.#responded(requested, response, address);
      },
      failed: (error) => {
        this.#late.ended(request);
        if (this.#closed) return;
        this.#parts.connection.platform.logger.debug('consumer.fetch.failed', { reason: error.message });
        const moment = this.#failureContext();
        const reported = errorOfRpc(error, 'fetch');
        for (const { state } of requested.filter(settle)) {
          state.failed(error.message, moment);
          if (isLoginRefused(reported)) state.problem = reported;
        }
        if (isLoginRefused(reported)) this.#parts.arrived();
        this.wake();
        this.#refresh();
      },
    });
  }

  #requested(states: readonly PartitionState[]): Requested[] {
    const { topics } = this.#parts.metadata.view;
    return states.map((state) => {
      const topicId = state.topicId ?? topics.get(state.topic)?.topicId;
      const requested = { state, topicId };
      state.request = requested;
      return requested;
    });
  }

  #request(correlationId: number, states: readonly PartitionState[]): FetchRequest {
    const { fetchMaxWaitMs, fetchMinBytes, fetchMaxBytes, maxPartitionFetchBytes, rack, readCommitted } =
      this.#settings;
    const { view } = this.#parts.metadata;
    return {
      correlationId,
      maxWaitMs: fetchMaxWaitMs,
      minBytes: fetchMinBytes,
      maxBytes: fetchMaxBytes,
      rack,
      isolationLevel: readCommitted ? IsolationLevel.readCommitted : IsolationLevel.readUncommitted,
      partitions: states.map(({ topic, topicId, partition, reader }) => ({
        topic,
        topicId: topicId ?? view.topics.get(topic)?.topicId ?? '',
        partition,
        currentLeaderEpoch: leaderOf(view, topic, partition)?.leaderEpoch ?? -1,
        fetchOffset: reader.endOffset,
        partitionMaxBytes: maxPartitionFetchBytes,
        lastFetchedEpoch: reader.endEpoch,
      })),
    };
  }

  #streamTo(address: ServerAddress): FetchStream {
    const key = `${address.nodeId}@${address.host}:${address.port}`;
    const { channels, platform, settings } = this.#parts.connection;
    return this.#streams.getOrInsertComputed(key, () => {
      const options = { timers: platform.timers, clientId: settings.clientId, drained: () => this.wake() };
      return new RequestStream(channels.streams(address, logService.fetch), options);
    });
  }

  #responded(requested: readonly Requested[], response: FetchResponse, from: ServerAddress): void {
    const results = new Map(response.partitions.map((result) => [partitionKey(result), result]));
    const { nodes } = this.#parts.metadata.view;
    const hasAddress = (nodeId: number): boolean => nodes.has(nodeId);
    const known = { ...this.#failureContext(), settings: this.#settings, hasAddress };
    let refresh = false;
    let hasBacklog = false;
    for (const { state, topicId } of requested.filter(settle)) {
      const result = results.get(partitionKey(state));
      if (result?.error === undefined) state.topicId = topicId;
      // Partitions missing from the response have no new data.
      if (result === undefined) state.responded();
      else {
        const { endOffset } = state.reader;
        const { refreshMetadata, truncation, isCutOff } = applyResponse(state, result, known);
        if (state.reader.endOffset > endOffset) {
          state.lastServed = ++this.#lastServedSequence;
          hasBacklog ||= state.reader.endOffset < state.readableEndOffset;
        }
        refresh ||= refreshMetadata;
        if (isCutOff === true) this.#parts.connection.avoid(from);
        if (truncation !== undefined)
          this.#parts.connection.platform.logger.warn('consumer.log.truncated', { ...truncation });
      }
    }
    this.#releaseResponses(response);
    if (refresh) this.#refresh();
    if (hasBacklog) this.#fetchAhead();
    else {
      this.wake();
      this.#parts.arrived();
    }
  }

  /** After each `prefetchBytes` received, readers copy their old unread bytes, so that the responses around them can be freed. */
  #releaseResponses({ partitions }: FetchResponse): void {
    for (const { batches } of partitions) this.#receivedBytes += batches.length;
    if (this.#receivedBytes < this.#settings.prefetchBytes) return;
    this.#receivedBytes = 0;
    for (const { reader } of this.#parts.assigned()) reader.releaseResponses();
  }

  /**
   * Lets the next request leave the process before the application gets these records. An application that handles them in one turn of the
   * event loop would otherwise leave the node and the network idle meanwhile.
   */
  #fetchAhead(): void {
    const { timers } = this.#parts.connection.platform;
    timers.next(() => this.#sendDueRequests());
    timers.soon(() => this.#parts.arrived());
  }

  #failureContext(): FailureMoment {
    const chance = chanceOf(this.#parts.connection.platform.randomness);
    const { view } = this.#parts.metadata;
    const responsible: FailureMoment['nodesOf'] = ({ topic, partition }) => nodesOf(view, topic, partition);
    return { nodesOf: responsible, nowMs: this.#nowMs(), chance, settings: this.#settings };
  }

  #refresh(): void {
    if (this.#refreshing || this.#closed) return;
    this.#refreshing = true;
    detach(
      this.#parts.connection.platform.timers,
      this.#parts.metadata
        .refresh()
        .then(() => this.#late.refreshed())
        .catch((error: unknown) => {
          const { platform, interruptionLevel } = this.#parts.connection;
          if (!this.#closed) platform.logger[interruptionLevel]('consumer.metadata.failed', { reason: String(error) });
        })
        .then(() => {
          // Waits before the next metadata request, to avoid a fast loop.
          this.#parts.connection.platform.timers.after(this.#settings.retryBackoffMs, () => {
            this.#refreshing = false;
            this.wake();
          });
          this.wake();
        }),
    );
  }

  /** Asks a leader for the start of partitions without a position. */
  #lookUpPositions(address: ServerAddress, states: readonly PartitionState[]): void {
    const requested = this.#requested(states);
    const questions = states.map((state): OffsetQuestion => {
      const { topic, partition } = state;
      return { topic, partition, at: { kind: this.#startOf(state) ?? 'latest' } };
    });
    detach(
      this.#parts.connection.platform.timers,
      this.#parts.offsets.once(address, questions).then((results) => {
        if (this.#closed) return;
        for (const [index, one] of requested.entries())
          if (settle(one)) this.#applyLookedUpPosition(one, results[index]);
        this.#parts.arrived();
        this.wake();
      }),
    );
  }

  #applyLookedUpPosition(
    { state, topicId }: Requested,
    outcome: LeaderResult<ListOffsetsPartitionResult> | undefined,
  ): void {
    if (outcome === undefined) return;
    if (outcome.ok) {
      state.responded();
      const rule = state.startAt ?? 'policy';
      const { offset, leaderEpoch } = outcome.result;
      const { topic, partition, missedFrom = offset } = state;
      state.missedFrom = undefined;
      state.setPosition(offset, topicId, leaderEpoch);
      this.#parts.lookedUp(state, rule);
      if (missedFrom < offset) this.#parts.missed({ topic, partition, offset: missedFrom, continuesAt: offset });
      return;
    }
    const { error } = outcome;
    state.failed(error.message, this.#failureContext());
    if (!error.retriable) state.problem = error;
    else this.#refresh();
  }

  #startOf(state: PartitionState): 'earliest' | 'latest' | undefined {
    const at = state.startAt === 'policy' ? this.#settings.autoOffsetReset : state.startAt;
    if (at !== 'none') return at;
    const { topic, partition } = state;
    state.problem = new OffsetOutOfRangeError(
      `${topic}-${partition} has no position and autoOffsetReset is none; seek to one`,
      { topic, partition, offset: undefined },
    );
    this.#parts.arrived();
    return undefined;
  }
}

/** Ends a request. False if it is outdated: the position was set since, or the partition is not read any more. */
function settle(requested: Requested): boolean {
  if (requested.state.request !== requested) return false;
  requested.state.request = undefined;
  return true;
}
