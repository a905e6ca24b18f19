/** Selects and encodes the batches for the next requests. It removes them from their queues and sends nothing. */

import { type ClientPlatform, type ClusterView, type ServerAddress, type TopicView } from '@ottla/client-core';
import { setBatchProducer } from '@ottla/record-batch';
import type { PartitionQueue } from '../batching/partition-queue.ts';
import type { PendingBatch } from '../batching/pending-batch.ts';
import { recordOverheadBytesMax } from '../limits.ts';
import type { ProducerSettings } from '../options.ts';
import type { HeldIdentity } from './identity.ts';
import type { ProduceStream } from './produce-streams.ts';

/** A request to send. */
export interface Collected {
  readonly nodeId: number;
  readonly stream: ProduceStream;
  readonly batches: { readonly queue: PartitionQueue; readonly batch: PendingBatch; readonly topic: TopicView }[];
}

export interface Collecting {
  readonly requests: readonly Collected[];
  /** Whether a batch has no known leader. */
  readonly needsMetadata: boolean;
  /** When the next batch that lingers, or pauses after a failure, may be sent. Infinity: there is none. */
  readonly nextAtMs: number;
}

export interface CollectOptions {
  readonly nowMs: number;
  readonly lingerMs: number;
  readonly settings: Pick<ProducerSettings, 'idempotent' | 'maxRequestSize'>;
  readonly streamOf: (nodeId: number, address: ServerAddress) => ProduceStream;
}

/** The state of a node in this round: the request that still accepts batches, and how many more requests may begin. */
interface NodeRequests {
  readonly nodeId: number;
  readonly stream: ProduceStream;
  request: Collected | undefined;
  sizeBytes: number;
  requestsLeft: number;
}

/** Packs the batches that may be sent now into requests for their leaders, within `maxRequestSize` and each node's `InFlightLimit`. */
export function collect(active: Iterable<PartitionQueue>, view: ClusterView, options: CollectOptions): Collecting {
  const round = new Round(view, options);
  // Each pass takes one batch of each partition, the oldest first. So a partition with a backlog cannot use up the requests.
  for (let queues = [...active]; queues.length > 0;) {
    queues = queues.filter(({ waiting }) => waiting.length > 0).sort(byOldestBatch);
    queues = queues.filter((queue) => round.takeFirst(queue));
  }
  return round;
}

function byOldestBatch(left: PartitionQueue, right: PartitionQueue): number {
  return (left.waiting[0]?.order ?? 0) - (right.waiting[0]?.order ?? 0);
}

/** Assigns sequence numbers to a batch and encodes it, when it is first sent with this epoch. */
export function finishBatch(
  queue: PartitionQueue,
  batch: PendingBatch,
  held: HeldIdentity | undefined,
  { compression, crc32c }: ClientPlatform,
): void {
  if (held !== undefined && batch.producer === undefined) {
    batch.producer = { ...held, baseSequence: queue.nextSequence(batch.recordCount) };
    if (batch.bytes === undefined) batch.builder.setProducer(batch.producer);
    else {
      // A request of an earlier attempt may still read the bytes: they never change after they were sent.
      batch.bytes = batch.bytes.slice();
      setBatchProducer(batch.bytes, 0, batch.producer, crc32c);
    }
  }
  batch.bytes ??= batch.builder.build(compression, crc32c);
}

class Round implements Collecting {
  readonly requests: Collected[] = [];
  needsMetadata = false;
  nextAtMs = Infinity;
  readonly #view: ClusterView;
  readonly #options: CollectOptions;
  readonly #byStream = new Map<ProduceStream, NodeRequests>();
  /** A request has at most one batch of a partition. */
  readonly #lastRequests = new Map<PartitionQueue, Collected>();

  constructor(view: ClusterView, options: CollectOptions) {
    this.#view = view;
    this.#options = options;
  }

  /** Moves the first batch of a queue into a request. False if it may not be sent. */
  takeFirst(queue: PartitionQueue): boolean {
    if (this.#options.settings.idempotent && queue.isAtRetryLimit) return false;
    const atMs = queue.sendableAtMs(this.#options.lingerMs);
    if (atMs === undefined) return false;
    if (atMs > this.#options.nowMs) {
      this.nextAtMs = Math.min(this.nextAtMs, atMs);
      return false;
    }
    const leader = this.#leaderOf(queue);
    if (leader === undefined) {
      this.needsMetadata = true;
      return false;
    }
    const request = this.#requestFor(queue, this.#requestsOf(leader.nodeId, leader.address));
    const batch = request === undefined ? undefined : queue.take();
    if (request === undefined || batch === undefined) return false;
    request.batches.push({ queue, batch, topic: leader.topic });
    this.#lastRequests.set(queue, request);
    return true;
  }

  /**
   * The request for the queue's first batch, created if necessary; undefined if enough requests to this node are in
   * flight.
   */
  #requestFor(queue: PartitionQueue, node: NodeRequests): Collected | undefined {
    const { maxRequestSize } = this.#options.settings;
    const sizeBytes = (queue.waiting[0]?.sizeBytes ?? 0) + recordOverheadBytesMax;
    const { request } = node;
    const hasPartition = this.#lastRequests.get(queue) === request;
    if (request !== undefined && !hasPartition && node.sizeBytes + sizeBytes <= maxRequestSize) {
      node.sizeBytes += sizeBytes;
      return request;
    }
    if (node.requestsLeft <= 0 || !node.stream.writable) return undefined;
    const begun: Collected = { nodeId: node.nodeId, stream: node.stream, batches: [] };
    this.requests.push(begun);
    node.request = begun;
    node.sizeBytes = sizeBytes;
    node.requestsLeft -= 1;
    return begun;
  }

  #requestsOf(nodeId: number, address: ServerAddress): NodeRequests {
    const stream = this.#options.streamOf(nodeId, address);
    const known = this.#byStream.get(stream);
    if (known !== undefined) return known;
    const requestsLeft = stream.limit.requests - stream.inFlight;
    const node: NodeRequests = { nodeId, stream, request: undefined, sizeBytes: 0, requestsLeft };
    this.#byStream.set(stream, node);
    return node;
  }

  #leaderOf(
    queue: PartitionQueue,
  ): { readonly nodeId: number; readonly address: ServerAddress; readonly topic: TopicView } | undefined {
    const topic = this.#view.topics.get(queue.topic);
    const nodeId = topic?.partitions[queue.partition]?.leaderId ?? -1;
    const address = this.#view.nodes.get(nodeId);
    return topic === undefined || address === undefined ? undefined : { nodeId, address, topic };
  }
}
