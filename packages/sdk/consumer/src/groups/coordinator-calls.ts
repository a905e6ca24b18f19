/** Finds the coordinator of the group, and commits and fetches offsets there. */
import { doubledMs, errorByCode, type RpcMethod } from '@ottla/base';
import {
  addressText,
  type Connection,
  errorOfItem,
  markOutcomeUnknown,
  OttlaClientError,
  retryPauseMs,
  type ServerAddress,
  TimedOutError,
  wait,
} from '@ottla/client-core';
import {
  type CommitOffsetsRequest,
  type CommitOffsetsResponse,
  type FetchOffsetsRequest,
  type FetchOffsetsResponse,
  type ItemError,
  membershipService,
  type Node,
} from '@ottla/rpc';
import { coordinatorResponseMsMax, unknownTopicAttemptsMax } from '../limits.ts';
import type { SentOffset } from '../ownership/commit-queue.ts';
import type { ReadPosition, TopicPartition } from '../record.ts';

/** A committed offset. */
export interface CommittedOffset extends ReadPosition {
  readonly metadata: string;
}

/** The member that commits. */
export type Committer = Pick<CommitOffsetsRequest, 'memberId' | 'memberEpoch' | 'instanceId'>;

interface CallOptions {
  readonly about: string;
  readonly timeoutMs: number;
  /** The node to ask, unless it names another one. Default: `address`. */
  readonly preferred?: () => ServerAddress | undefined;
}

/** The response of a node that may not be the coordinator. */
interface OffsetsResponse {
  readonly coordinator?: Node | undefined;
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly error?: ItemError | undefined;
  }[];
}

export class CoordinatorCalls {
  /** The node that has last accepted this consumer as a member. Undefined without a session. */
  ofMember: ServerAddress | undefined;
  readonly #connection: Connection;
  readonly #groupId: string;
  #address: ServerAddress | undefined;
  #bootstrapIndex: number;

  constructor(connection: Connection, groupId: string) {
    this.#connection = connection;
    this.#groupId = groupId;
    this.#bootstrapIndex = connection.platform.randomness.uint32();
  }

  /** The coordinator, or a node that knows it. */
  get address(): ServerAddress {
    const { bootstrapServers } = this.#connection.settings;
    return this.#address ?? (bootstrapServers[this.#bootstrapIndex % bootstrapServers.length] as ServerAddress);
  }

  /** A node has named the coordinator. */
  moved(requested: ServerAddress, { id, host, port }: Node): void {
    this.#address = { host: host === '' ? requested.host : host, port, nodeId: id };
  }

  /** The coordinator does not respond. The next request goes to another node. */
  lost(): void {
    this.#address = undefined;
    this.#bootstrapIndex += 1;
  }

  /** Commits with retries. Both callbacks run for each attempt, because the epoch of a member changes, and partitions move. */
  async commit(offsets: () => readonly SentOffset[], committer: () => Committer, timeoutMs: number): Promise<void> {
    const make = (): CommitOffsetsRequest => ({
      groupId: this.#groupId,
      ...committer(),
      offsets: offsets().map(({ topic, topicId = '', partition, offset, leaderEpoch = -1, metadata = '' }) => {
        return { topic, topicId, partition, offset, leaderEpoch, metadata };
      }),
    });
    const options = { about: `commit of group ${this.#groupId}`, timeoutMs };
    await this.#call<CommitOffsetsRequest, CommitOffsetsResponse>(membershipService.commitOffsets, make, options);
  }

  /**
   * Undefined for partitions without a committed offset. Waits for open transactions with offsets; a broker without transactions ignores that.
   * A member asks the node that has assigned its partitions: another one may not know yet that it was replaced, and return old offsets.
   */
  async fetch(topicPartitions: readonly TopicPartition[], timeoutMs: number): Promise<(CommittedOffset | undefined)[]> {
    if (topicPartitions.length === 0) return [];
    const partitions = topicPartitions.map(({ topic, partition }) => ({ topic, partition }));
    const { offsets } = await this.#call<FetchOffsetsRequest, FetchOffsetsResponse>(
      membershipService.fetchOffsets,
      () => ({ groupId: this.#groupId, partitions, requireStable: true }),
      { about: `the committed offsets of group ${this.#groupId}`, timeoutMs, preferred: () => this.ofMember },
    );
    return offsets.map(({ topic, partition, offset, leaderEpoch, metadata }) =>
      offset < 0
        ? undefined
        : { topic, partition, offset, metadata, leaderEpoch: leaderEpoch < 0 ? undefined : leaderEpoch },
    );
  }

  /** Repeats the request while that can help. */
  async #call<Request, Response extends OffsetsResponse>(
    method: RpcMethod<Request, Response>,
    make: () => Request,
    { about, timeoutMs, preferred }: CallOptions,
  ): Promise<Response> {
    const { clock, timers } = this.#connection.platform;
    const { requestTimeoutMs } = this.#connection.settings;
    const endsAtMs = clock.monotonicMs() + timeoutMs;
    let isRedirected = false;
    let mayHaveTakenEffect = false;
    for (let attempts = 1; ; attempts += 1) {
      const requested: ServerAddress = (isRedirected ? undefined : preferred?.()) ?? this.address;
      isRedirected = false;
      // A coordinator that is cut off from the other nodes accepts a commit and cannot complete it.
      const responseMsMax = doubledMs(coordinatorResponseMsMax, requestTimeoutMs, attempts);
      let error: OttlaClientError;
      try {
        const response = await this.#connection.callAt(requested, method, make(), about, responseMsMax);
        const failures = response.offsets.filter((item) => item.error !== undefined);
        // Report an unknown topic only if no partition has a different error.
        const failed =
          failures.find(({ error: { code = 0 } = {} }) => !unknownTopics.has(errorByCode(code)?.name)) ?? failures[0];
        if (response.coordinator === undefined && failed?.error === undefined) return response;
        if (response.coordinator !== undefined) this.moved(requested, response.coordinator);
        isRedirected = response.coordinator !== undefined;
        const { topic = '', partition = -1, error: problem } = failed ?? {};
        error =
          problem === undefined
            ? new TimedOutError(`${about}: the coordinator has moved`)
            : errorOfItem(problem, `${about}: ${topic}-${partition}`);
        // Follow the first redirect without a backoff.
        if (response.coordinator !== undefined && attempts === 1) continue;
      } catch (thrown) {
        error = thrown as OttlaClientError;
        const isLost = error.code === 'connectionFailed' || error.code === 'timedOut';
        // The member may have found the next coordinator while this request waited.
        const isCurrent = addressText(requested) === addressText(this.address);
        if (isCurrent && (isLost || error.kafkaError === 'COORDINATOR_NOT_AVAILABLE')) this.lost();
      }
      mayHaveTakenEffect ||= error.outcome === 'unknown';
      const pauseMs = retryPauseMs(this.#connection, attempts);
      const isLate = clock.monotonicMs() + pauseMs > endsAtMs;
      if (isLate || this.#connection.isClosed || !mayRepeat(error, attempts))
        throw mayHaveTakenEffect ? markOutcomeUnknown(error) : error;
      await wait(timers, pauseMs);
    }
  }
}

const unknownTopics: ReadonlySet<string | undefined> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID']);

/** Whether a request failed only because topics do not exist. */
export function isUnknownTopic(thrown: unknown): boolean {
  return thrown instanceof OttlaClientError && unknownTopics.has((thrown as OttlaClientError).kafkaError);
}

/**
 * A commit with an epoch that has just changed succeeds with the new one. A topic that was just created can be unknown to the
 * coordinator for a moment.
 */
function mayRepeat(error: OttlaClientError, attempts: number): boolean {
  if (isUnknownTopic(error)) return attempts < unknownTopicAttemptsMax;
  return error.retriable || error.kafkaError === 'STALE_MEMBER_EPOCH';
}
