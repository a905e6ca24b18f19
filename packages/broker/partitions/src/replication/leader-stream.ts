/**
 * The stream to a broker that leads partitions of which this broker has replicas. It carries all of them. After a failure it is opened
 * again on a new connection, and every replica subscribes again with the end of its log.
 *
 *     waiting --after a pause--> opening --welcome--> open
 *        ^                          |                   |
 *        '------ failure -----------'<------------------'        closed: from any state, final
 */
import {
  type BrokerId,
  type BufferRef,
  backoffMs,
  type Logger,
  type Offset,
  type RpcChannel,
  RpcError,
  type RpcStream,
  type RpcStreamHandler,
  retryGraceMs,
  ThrottledLog,
  type Timer,
} from '@ottla/base';
import {
  type ReplicaDurableEnd,
  type ReplicaSubscription,
  type ReplicateRequest,
  type ReplicateResponse,
  type ReplicationHello,
  replicationService,
} from '@ottla/rpc';
import {
  replicaRetryMsMax,
  replicaRetryMsMin,
  replicationCreditBytes,
  replicationPauseMsMax,
  replicationPauseMsMin,
} from '../limits.ts';
import type { Partition } from '../partition/partition.ts';
import { bytesOf, FollowedReplica, type ReplicaLink } from './followed-replica.ts';
import type { ReplicationParts } from './replication-types.ts';

/** Where a leader is, and the first message of this broker. */
export interface LeaderAddress {
  readonly host: string;
  readonly port: number;
  readonly hello: ReplicationHello;
}

export interface LeaderStreamOptions
  extends Pick<ReplicaLink, 'nodeId' | 'setAside'>,
    ReplicationParts<'timers' | 'nowMs' | 'logger'> {
  readonly to: BrokerId;
  /** The registered address of the leader. Undefined while one of the two brokers is not registered. */
  readonly address: () => LeaderAddress | undefined;
  readonly connect: (address: LeaderAddress) => RpcChannel;
  readonly wallMs: () => number;
  /** A number from 0 to below 1, so that brokers do not reconnect at the same moment. */
  readonly chance: () => number;
  /** Whether the volume of this broker has too little free space for records of clients. */
  readonly lacksSpace: () => boolean;
}

export class LeaderStream implements ReplicaLink {
  readonly to: BrokerId;
  readonly lacksSpace: () => boolean;
  readonly wallMs: () => number;
  readonly logger: Logger;
  readonly problems: ThrottledLog;
  readonly nodeId: BrokerId;
  readonly setAside: ReplicaLink['setAside'];
  readonly #options: LeaderStreamOptions;
  readonly #replicas = new Map<Partition, FollowedReplica>();
  readonly #subscribed = new Map<number, FollowedReplica>();
  readonly #retrying = new Set<FollowedReplica>();
  #phase: 'waiting' | 'opening' | 'open' | 'closed' = 'waiting';
  #stream: RpcStream<ReplicateRequest> | undefined;
  #channel: RpcChannel | undefined;
  #address: LeaderAddress | undefined;
  #retry: Timer | undefined;
  #retries = 0;
  #pause: Timer | undefined;
  #failures = 0;
  #lastId = 0;
  /** What is sent at the end of this turn. */
  #subscribe: ReplicaSubscription[] = [];
  #unsubscribe: number[] = [];
  #durable = new Map<number, Offset>();
  #creditBytes = 0;
  #isScheduled = false;

  constructor(options: LeaderStreamOptions) {
    this.#options = options;
    this.to = options.to;
    this.lacksSpace = options.lacksSpace;
    this.nodeId = options.nodeId;
    this.setAside = options.setAside;
    this.wallMs = options.wallMs;
    this.logger = options.logger;
    this.problems = new ThrottledLog(options.logger, { monotonicMs: options.nowMs });
    this.#open();
  }

  get isEmpty(): boolean {
    return this.#replicas.size === 0;
  }

  /** Replicates the partition from this leader, or notes its new leader epoch. */
  follow(partition: Partition): void {
    this.#retrySoon();
    const known = this.#replicas.get(partition);
    if (known !== undefined) {
      if (this.#phase === 'open') known.roleChanged();
      return;
    }
    const replica = new FollowedReplica(partition, this);
    this.#replicas.set(partition, replica);
    if (this.#phase === 'open') replica.subscribe();
  }

  leave(partition: Partition): void {
    const replica = this.#replicas.get(partition);
    this.#replicas.delete(partition);
    replica?.close();
    if (replica !== undefined) this.#retrying.delete(replica);
  }

  /** A registration has changed: connects again if the address or the epoch is another one, or if there was none. */
  brokersChanged(): void {
    if (this.#phase === 'waiting') this.#open();
    else if (this.#phase !== 'closed' && !isSameAddress(this.#address, this.#options.address()))
      this.#fail(new RpcError('cancelled', 'a broker has registered again'), retryGraceMs);
  }

  /** The free space of this broker has changed. */
  spaceChanged(): void {
    this.#schedule();
  }

  close(): void {
    this.#phase = 'closed';
    this.#pause?.cancel();
    this.#retry?.cancel();
    for (const replica of this.#replicas.values()) replica.close();
    this.#replicas.clear();
    this.#disconnect(new RpcError('cancelled', 'this broker follows no partition of that leader'));
  }

  nextId(replica: FollowedReplica): number {
    this.#lastId += 1;
    this.#subscribed.set(this.#lastId, replica);
    return this.#lastId;
  }

  subscribe(subscription: ReplicaSubscription): void {
    this.#subscribe.push(subscription);
    this.#schedule();
  }

  unsubscribe(id: number): void {
    this.#subscribed.delete(id);
    this.#durable.delete(id);
    this.#unsubscribe.push(id);
    this.#schedule();
  }

  durable(id: number, endOffset: Offset): void {
    this.#durable.set(id, endOffset);
    this.#schedule();
  }

  grant(bytes: number): void {
    this.#creditBytes += bytes;
    if (bytes > 0) this.#schedule();
  }

  retryLater(replica: FollowedReplica): void {
    this.#retrying.add(replica);
    this.#retry ??= this.#retryTimer();
  }

  /** The leader may learn of a new partition or epoch a moment later than this broker, so the pauses begin with the shortest. */
  #retrySoon(): void {
    if (this.#retries === 0) return;
    this.#retries = 0;
    if (this.#retry === undefined) return;
    this.#retry.cancel();
    this.#retry = this.#retryTimer();
  }

  #retryTimer(): Timer {
    const pauseMs = backoffMs(
      { firstMs: replicaRetryMsMin, maxMs: replicaRetryMsMax },
      this.#retries + 1,
      this.#options.chance(),
    );
    return this.#options.timers.after(pauseMs, () => {
      this.#retry = undefined;
      this.#retries += 1;
      const replicas = [...this.#retrying];
      this.#retrying.clear();
      if (this.#phase === 'open') for (const waiting of replicas) waiting.retry();
    });
  }

  #schedule(): void {
    if (this.#isScheduled || this.#phase !== 'open') return;
    this.#isScheduled = true;
    this.#options.timers.next(() => {
      this.#isScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#phase !== 'open') return;
    const durable = Array.from(
      this.#durable,
      ([subscription, endOffset]): ReplicaDurableEnd => ({
        subscription,
        endOffset,
        startOffset: this.#subscribed.get(subscription)?.partition.log.startOffset ?? 0,
      }),
    );
    const request = { unsubscribe: this.#unsubscribe, subscribe: this.#subscribe, durable };
    const creditBytes = this.#creditBytes;
    this.#clear();
    this.#stream?.write({ ...request, creditBytes, lacksSpace: this.#options.lacksSpace() });
  }

  #clear(): void {
    this.#unsubscribe = [];
    this.#subscribe = [];
    this.#durable = new Map();
    this.#creditBytes = 0;
  }

  #open(): void {
    this.#pause?.cancel();
    this.#address = this.#options.address();
    if (this.#address === undefined) {
      this.#openLater();
      return;
    }
    const { hello } = this.#address;
    this.#phase = 'opening';
    this.#channel = this.#options.connect(this.#address);
    const handler: RpcStreamHandler<ReplicateResponse> = {
      message: (response, bufferRef) => {
        if (this.#stream === stream) this.#onResponse(response, bufferRef);
      },
      drained: () => undefined,
      ended: () => {
        if (this.#stream === stream)
          this.#fail(new RpcError('unavailable', 'the leader ended the stream'), retryGraceMs);
      },
      failed: (error) => {
        // A new stream also fails if the leader is still starting, or has already seen the next registration of this broker.
        if (this.#stream === stream) this.#fail(error, this.#phase === 'opening' ? retryGraceMs : 0);
      },
    };
    const stream = this.#channel.open(replicationService.replicate, handler, { borrowsResponses: true });
    this.#stream = stream;
    const lacksSpace = this.#options.lacksSpace();
    stream.write({
      hello,
      unsubscribe: [],
      subscribe: [],
      durable: [],
      creditBytes: replicationCreditBytes,
      lacksSpace,
    });
  }

  #onResponse(response: ReplicateResponse, bufferRef: BufferRef | undefined): void {
    const { welcome, batches, progress, divergences, refusals } = response;
    if (welcome !== undefined) this.#onWelcome(welcome.clusterId, welcome.nodeId);
    for (const item of progress) this.#subscribed.get(item.subscription)?.progressed(item);
    for (const item of batches) {
      const replica = this.#subscribed.get(item.subscription);
      if (replica === undefined) this.grant(bytesOf(item.batches));
      else replica.take(item, bufferRef);
    }
    for (const { subscription, leaderEpoch, endOffset } of divergences)
      void this.#removeSubscription(subscription)?.diverged({
        leaderEpoch: leaderEpoch as never,
        endOffset: endOffset as Offset,
      });
    for (const { subscription, code } of refusals) this.#removeSubscription(subscription)?.refused(code as never);
  }

  /** Forgets a subscription that the leader has ended, and returns its replica. */
  #removeSubscription(id: number): FollowedReplica | undefined {
    const replica = this.#subscribed.get(id);
    this.#subscribed.delete(id);
    this.#durable.delete(id);
    return replica;
  }

  #onWelcome(clusterId: string, nodeId: number): void {
    if (this.#phase !== 'opening') return;
    if (clusterId !== this.#address?.hello.clusterId || nodeId !== this.to) {
      this.#fail(new RpcError('failedPrecondition', `node ${nodeId} of cluster ${clusterId} responded instead`));
      return;
    }
    this.#phase = 'open';
    this.#failures = 0;
    this.#clear();
    this.problems.over('stream', 'replication.connected', { leader: this.to });
    for (const replica of this.#replicas.values()) replica.subscribe();
  }

  #fail(error: RpcError, graceMs = 0): void {
    if (this.#phase === 'closed') return;
    this.#phase = 'waiting';
    this.problems.warn('stream', 'replication.disconnected', { leader: this.to, reason: error.message }, graceMs);
    this.#disconnect(error);
    this.#openLater();
  }

  #disconnect(reason: RpcError): void {
    const stream = this.#stream;
    const channel = this.#channel;
    this.#stream = undefined;
    this.#channel = undefined;
    this.#subscribed.clear();
    this.#clear();
    for (const replica of this.#replicas.values()) replica.disconnected();
    stream?.abort(reason);
    channel?.close();
  }

  #openLater(): void {
    if (this.#phase === 'closed') return;
    this.#phase = 'waiting';
    const { timers, chance } = this.#options;
    this.#failures += 1;
    const pauseMs = backoffMs(
      { firstMs: replicationPauseMsMin, maxMs: replicationPauseMsMax },
      this.#failures,
      chance(),
    );
    this.#pause = timers.after(pauseMs, () => this.#open());
  }
}

function isSameAddress(one: LeaderAddress | undefined, other: LeaderAddress | undefined): boolean {
  return one?.host === other?.host && one?.port === other?.port && one?.hello.fromEpoch === other?.hello.fromEpoch;
}
