/** Sends requests to the partition leaders of one topic. It keeps the metadata and the streams, and pauses between attempts. */
import { ErrorCode, type RpcMethod, type TopicLife } from '@ottla/base';
import {
  addressText,
  asClientError,
  ClosedError,
  type Connection,
  type Correlated,
  errorOfRpc,
  InvalidOptionError,
  leaderlessError,
  leaderOf,
  MetadataView,
  type OttlaClientError,
  RequestFailedError,
  RequestStream,
  retryPauseMs,
  type ServerAddress,
  StalePositionError,
  TimedOutError,
  type TopicView,
  wait,
} from '@ottla/client-core';
import type { ItemError, KeyedPartition } from '@ottla/rpc';
import { requestsPerStreamMax } from './limits.ts';

/** The attempts of one request. */
export interface Attempts {
  count: number;
  /** On the monotonic clock. */
  readonly untilMs: number;
}

interface LeaderRequest<Request, Response> {
  readonly method: RpcMethod<Request, Response>;
  readonly partition: number;
  readonly make: (correlationId: number, target: KeyedPartition) => Request;
  readonly errorOf: (response: Response) => ItemError | undefined;
  /** The approximate size of a request, for a method that writes. */
  readonly bytesOf?: (request: Request) => number;
}

/** A topic that was just created may be missing on the node that is asked first. */
const missingTopicAttemptsMax = 4;

export class TopicLink {
  readonly name: string;
  readonly connection: Connection;
  readonly #timeoutMs: number;
  readonly #metadata: MetadataView;
  /** By method and node. */
  readonly #streams = new Map<string, Pick<RequestStream<Correlated, Correlated>, 'inFlight' | 'close'>[]>();
  /** Ends the pauses at the close. */
  readonly #closing = new AbortController();
  /** The topic at the first use. */
  #topicAtFirstUse: TopicView | undefined;

  constructor(name: string, connection: Connection, timeoutMs: number) {
    this.name = name;
    this.connection = connection;
    this.#timeoutMs = timeoutMs;
    this.#metadata = new MetadataView(connection, {
      allowAutoCreate: false,
      maxAgeMs: connection.settings.metadataMaxAgeMs,
    });
  }

  /** The result is a promise only if the metadata must be requested. */
  partitionCount(): number | Promise<number> {
    const known = this.#metadata.topic(this.name);
    if (known !== undefined && !this.#metadata.isStale()) return known.partitions.length;
    return this.repeating(async () => {
      await this.#metadata.refresh();
      return this.#topic().partitions.length;
    });
  }

  /** The topic's incarnation, which a `send` in the same turn states. A leader refuses an outdated one. Throws a client error. */
  get life(): TopicLife {
    return this.#topic().life;
  }

  /** Whether the name belongs to another topic than at the first use. Throws a client error. */
  get hasChangedTopic(): boolean {
    return this.#topic().topicId !== this.#topicAtFirstUse?.topicId;
  }

  newAttempts(): Attempts {
    return { count: 0, untilMs: this.connection.platform.clock.monotonicMs() + this.#timeoutMs };
  }

  /** Repeats work that changes nothing. */
  async repeating<Result>(work: () => Promise<Result>): Promise<Result> {
    for (const attempts = this.newAttempts(); ;) {
      try {
        return await work();
      } catch (thrown) {
        await this.prepareRetry(asClientError(thrown, `topic ${this.name}`), attempts);
      }
    }
  }

  /** Pauses and refreshes the metadata. Rejects if no further attempt should follow. */
  async prepareRetry(error: OttlaClientError, attempts: Attempts): Promise<void> {
    const { platform, settings } = this.connection;
    const { kafkaError, message } = error;
    this.ensureOpen();
    attempts.count += 1;
    // The position may come from a client that knows a newer life than this one does.
    const mayBeNewer = error instanceof StalePositionError && attempts.count === 1;
    if (!error.retriable && !mayBeNewer) throw error;
    if (kafkaError === 'UNKNOWN_TOPIC_OR_PARTITION' && attempts.count >= missingTopicAttemptsMax)
      throw new RequestFailedError(`${message} (a keyed topic needs key.index.enable=true)`, { kafkaError });
    const pauseMs = retryPauseMs({ platform, settings }, attempts.count);
    if (platform.clock.monotonicMs() + pauseMs > attempts.untilMs)
      throw new TimedOutError(`no result within ${this.#timeoutMs} ms: ${message}`, { cause: error, kafkaError });
    await wait(platform.timers, pauseMs, this.#closing.signal);
    this.ensureOpen();
    // If the refresh fails, the next attempt uses the old metadata, and reports its own error.
    await this.#metadata.refresh().catch(() => undefined);
  }

  /** One attempt. Rejects with a client error. */
  send<Request extends Correlated, Response extends Correlated>(
    request: LeaderRequest<Request, Response>,
  ): Promise<Response> {
    const { name: topic, connection } = this;
    const { partition, make, errorOf } = request;
    return new Promise((resolve, reject) => {
      this.ensureOpen();
      const { topicId, life, partitions } = this.#topic();
      if (partitions[partition] === undefined)
        throw new InvalidOptionError(
          `partition is ${partition}; topic ${topic} has the partitions 0 to ${partitions.length - 1}`,
        );
      const leader = leaderOf(this.#metadata.view, topic, partition);
      if (leader === undefined) throw leaderlessError(this.#metadata.view, topic, partition);
      const target = { topic, topicId, lifeId: life.id, partition, currentLeaderEpoch: leader.leaderEpoch };
      const stream = this.#streamTo(leader.address, request);
      stream.send((correlationId) => make(correlationId, target), connection.settings.requestTimeoutMs, {
        responded: (response) => {
          const isRefused = errorOf(response)?.code === ErrorCode.NOT_LEADER_OR_FOLLOWER;
          if (isRefused) connection.avoid(leader.address);
          resolve(response);
        },
        failed: (error) => {
          connection.avoid(leader.address);
          reject(errorOfRpc(error, `partition ${topic}-${partition}`));
        },
      });
    });
  }

  ensureOpen(): void {
    if (this.connection.isClosed) throw new ClosedError(`the client of topic ${this.name} is closed`);
  }

  close(): void {
    for (const stream of [...this.#streams.values()].flat()) stream.close();
    this.connection.close();
    this.#closing.abort();
  }

  #topic(): TopicView {
    const topic = this.#metadata.topic(this.name);
    if (topic === undefined) throw leaderlessError(this.#metadata.view, this.name, 0);
    this.#topicAtFirstUse ??= topic;
    // A call in flight has chosen its partition by the old number, and would split its key.
    if (
      topic.topicId === this.#topicAtFirstUse.topicId ||
      topic.partitions.length === this.#topicAtFirstUse.partitions.length
    )
      return topic;
    throw new RequestFailedError(
      `topic ${this.name} was deleted and created again with another number of partitions, so its old positions are invalid; use a new KeyedTopic`,
      { kafkaError: 'UNKNOWN_TOPIC_ID' },
    );
  }

  #streamTo<Request extends Correlated, Response extends Correlated>(
    address: ServerAddress,
    { method, bytesOf }: LeaderRequest<Request, Response>,
  ): RequestStream<Request, Response> {
    const { channels, platform, settings } = this.connection;
    const name = `${method.path} ${address.nodeId} ${addressText(address)}`;
    const streams = this.#streams.get(name) ?? [];
    const known = streams.find(({ inFlight }) => inFlight < requestsPerStreamMax);
    // The name contains the method, so the stream has its types.
    if (known !== undefined) return known as RequestStream<Request, Response>;
    const stream = new RequestStream(channels.streams(address, method), {
      timers: platform.timers,
      clientId: settings.clientId,
      budget: bytesOf && { bytesOf, applies: 'afterBreak' },
    });
    this.#streams.set(name, [...streams, stream]);
    return stream;
  }
}
