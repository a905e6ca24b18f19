import { type BrokerId, ErrorCode, messageOf, noTopicId } from '@ottla/base';
import type { MetadataResponse } from '@ottla/kafka-protocol';
import { SourceClient } from '@ottla/kafka-source';
import type { MirrorState } from '@ottla/metadata-core';
import { peerMirrorService } from '@ottla/rpc';
import { sourceConfigOf } from '../context.ts';
import { RateLimit } from '../core/pacing.ts';
import { stopReason } from '../core/stop-reasons.ts';
import { routesAgeMsMax } from '../limits.ts';
import { FetchLoop, refusalOf } from './fetch-loop.ts';
import type { CopyContext, PartitionCopier } from './partition-copier.ts';

type SourceTopic = MetadataResponse['topics'][number];

/** One version of a mirror on this broker. It finds the leader of each partition in the source, and gives it to the loop of that broker. */
export class MirrorFetcher {
  readonly mirror: MirrorState;
  readonly #context: CopyContext;
  readonly #rate: RateLimit;
  /** The other brokers of this cluster that lead partitions of the mirror. */
  #peerIds: readonly BrokerId[] = [];
  /** By the id of the source's broker. */
  readonly #loops = new Map<number, FetchLoop>();
  /** A partition is in the loop that this map names, and in no other. */
  readonly #routes = new Map<PartitionCopier, FetchLoop | undefined>();
  #client: SourceClient | undefined;
  #routedAtMs = -Infinity;
  #isRouting = false;

  constructor(context: CopyContext, mirror: MirrorState) {
    this.#context = context;
    this.mirror = mirror;
    this.#rate = new RateLimit(context.clock.monotonicMs());
  }

  get spareBytesPerSecond(): number {
    return this.#rate.spare;
  }

  /** Sets the partitions to copy. The rate of the mirror is divided among the brokers that have any. */
  assign(copiers: ReadonlySet<PartitionCopier>, peerIds: readonly BrokerId[]): void {
    this.#peerIds = peerIds;
    this.#rate.share = this.mirror.bytesPerSecond / (1 + peerIds.length);
    for (const [copier, loop] of this.#routes) {
      if (copiers.has(copier)) continue;
      loop?.remove(copier);
      this.#routes.delete(copier);
    }
    for (const copier of copiers) if (!this.#routes.has(copier)) this.#unroute(copier);
  }

  /** Borrows the rate that the other brokers leave unused. One that does not respond may still copy, so it lends nothing. Never rejects. */
  async borrowRateIfDue(): Promise<void> {
    const { clock, peers } = this.#context;
    if (!this.#rate.tick(clock.monotonicMs())) return;
    const request = { link: this.mirror.name };
    const responses = await Promise.all(
      this.#peerIds.map((id) => peers.call(id, peerMirrorService.describeSpareRate, request)),
    );
    this.#rate.borrow(responses.map((response) => response?.bytesPerSecond ?? 0));
  }

  routeIfDue(): void {
    if (this.#isRouting) return;
    const nowMs = this.#context.clock.monotonicMs();
    const isOld = nowMs - this.#routedAtMs >= routesAgeMsMax;
    if (isOld) this.#routedAtMs = nowMs;
    const due: PartitionCopier[] = [];
    for (const [copier, loop] of this.#routes)
      if (isOld || (loop === undefined && !copier.isBackingOff)) due.push(copier);
    if (due.length > 0) void this.#route(due);
  }

  close(): void {
    this.assign(new Set(), []);
    this.#client?.close();
  }

  async #route(copiers: readonly PartitionCopier[]): Promise<void> {
    this.#isRouting = true;
    // `next` makes each copier read its last batch, from whose timestamp it estimates its lag even if the source is gone.
    for (const copier of copiers) copier.next();
    try {
      this.#client ??= new SourceClient(this.#context, sourceConfigOf(this.#context, this.mirror), {
        clusterId: this.mirror.sourceClusterId,
      });
      const client = this.#client;
      const response = await client.metadata([...new Set(copiers.map(({ partition }) => partition.topicName))]);
      const topics = new Map(response.topics.map((topic) => [topic.name, inOrder(topic)]));
      for (const copier of copiers)
        if (this.#routes.has(copier) && copier.isCopying)
          this.#routeOne(client, copier, topics.get(copier.partition.topicName));
    } catch (error) {
      for (const copier of copiers)
        if (this.#routes.has(copier) && this.#routes.get(copier) === undefined) copier.fail(messageOf(error));
    } finally {
      this.#isRouting = false;
    }
  }

  #routeOne(client: SourceClient, copier: PartitionCopier, topic: SourceTopic | undefined): void {
    const ids = [copier.sourceTopicId, topic?.topicId ?? noTopicId];
    if (!ids.includes(noTopicId) && ids[0] !== ids[1]) {
      this.#unroute(copier);
      copier.stop(stopReason('recreated', copier.copiedPartition));
      return;
    }
    const found = topic?.partitions[copier.partition.index];
    if (found?.partitionIndex !== copier.partition.index || found.leaderId < 0) {
      const missing = found === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE;
      this.#lostRoute(
        copier,
        refusalOf(
          topic === undefined || topic.errorCode === ErrorCode.NONE ? missing : topic.errorCode,
          copier.copiedPartition,
        ),
      );
      return;
    }
    const loop = this.#loops.getOrInsertComputed(
      found.leaderId,
      () => new FetchLoop(this.#context, { client, rate: this.#rate, lostRoute: this.#lostRoute }, found.leaderId),
    );
    if (this.#routes.get(copier) !== loop) this.#routes.get(copier)?.remove(copier);
    this.#routes.set(copier, loop);
    loop.add(copier, found.leaderEpoch);
  }

  readonly #lostRoute = (copier: PartitionCopier, problem: string): void => {
    this.#unroute(copier);
    copier.fail(problem);
  };

  #unroute(copier: PartitionCopier): void {
    this.#routes.get(copier)?.remove(copier);
    this.#routes.set(copier, undefined);
    // Compare the last batch again before the next fetch. A source that was started from an old snapshot reuses leader epochs, so only its
    // batches show the change. The same holds for a topic that was created again in a source without topic ids.
    copier.forgetPosition();
  }
}

function inOrder(topic: SourceTopic): SourceTopic {
  return { ...topic, partitions: topic.partitions.toSorted((one, other) => one.partitionIndex - other.partitionIndex) };
}
