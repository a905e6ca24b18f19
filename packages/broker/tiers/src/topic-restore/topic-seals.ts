/**
 * A *seal* keeps clients from writing to a topic that a restore is about to replace. It lasts while the backup point is taken that can undo
 * the replacement. Records written after that point would be in neither the old topic nor the new one.
 *
 *   open ── request ──▶ sealed ── leaders are at rest, the point is complete ──▶ replaced
 *     ▲───────────────────┘ the requests have ended, or their broker is gone
 */
import { randomHex, type TopicId } from '@ottla/base';
import { isActive, type MetadataImage, type SealedEnds, type TopicSeal, type TopicState } from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { peerBackupService } from '@ottla/rpc';
import type { StorageContext } from '../context.ts';
import { undoPointIdleMsMax } from '../limits.ts';

interface OwnSeal {
  readonly seal: TopicSeal;
  /** The requests in progress, and when the last one has ended. */
  requests: number;
  usedAtMs: number;
}

export class TopicSeals {
  readonly #context: StorageContext;
  readonly #own = new Map<TopicId, OwnSeal>();
  readonly #opening = new Set<TopicId>();
  #sealedCache: { readonly of: MetadataImage['topics']; readonly sealed: readonly TopicState[] } | undefined;

  constructor(context: StorageContext, findPartition: (topicId: TopicId, index: number) => Partition | undefined) {
    this.#context = context;
    context.server.handle(peerBackupService.describeSealedTopic, ({ topicId, sealId }) => {
      const topic = context.metadata.image().topics.get(topicId as TopicId);
      if (topic?.seal?.id !== sealId) return Promise.resolve({ endOffsets: [] });
      return Promise.resolve({
        endOffsets: topic.partitions.map((_, index) => finalEndOf(findPartition(topic.id, index))),
      });
    });
  }

  /** Seals the topic for the work and for `undoPointIdleMsMax` after it. The work gets the ends, or the reason why they may still move. */
  async during<Result>(topicId: TopicId, work: (ends: SealedEnds | string) => Promise<Result>): Promise<Result> {
    const { metadata, randomness, clock, nodeId: brokerId } = this.#context;
    const present = metadata.image().topics.get(topicId)?.seal;
    let own = this.#own.get(topicId);
    // A seal that was removed never returns, because clients may have written in between.
    if (own === undefined || present === undefined)
      own = { seal: { id: randomHex(randomness), brokerId }, requests: 0, usedAtMs: 0 };
    this.#own.set(topicId, own);
    own.requests += 1;
    try {
      if (present === undefined) await metadata.submit({ kind: 'sealTopic', topicId, seal: own.seal, isSealed: true });
      return await work(await this.#endsOf(topicId));
    } finally {
      own.requests -= 1;
      own.usedAtMs = clock.monotonicMs();
    }
  }

  /** Opens the topics whose replacement was given up. */
  runDueWork(): void {
    const { metadata, clock, nodeId } = this.#context;
    const { topics, brokers } = metadata.image();
    for (const [topicId, { requests, usedAtMs }] of this.#own)
      if (requests === 0 && clock.monotonicMs() - usedAtMs > undoPointIdleMsMax) this.#own.delete(topicId);
    if (this.#sealedCache?.of !== topics)
      this.#sealedCache = { of: topics, sealed: [...topics.values()].filter(({ seal }) => seal !== undefined) };
    for (const { id: topicId, seal } of this.#sealedCache.sealed) {
      if (seal === undefined || this.#opening.has(topicId)) continue;
      if (seal.brokerId === nodeId ? this.#own.has(topicId) : isActive(brokers.get(seal.brokerId))) continue;
      this.#opening.add(topicId);
      void metadata
        .submit({ kind: 'sealTopic', topicId, seal, isSealed: false })
        .then(() => this.#opening.delete(topicId));
    }
  }

  /** The seal of another broker serves too, for as long as it stays. */
  async #endsOf(topicId: TopicId): Promise<SealedEnds | string> {
    const { metadata, peers } = this.#context;
    const topic = metadata.image().topics.get(topicId);
    if (topic?.seal === undefined) return 'the metadata has no leader';
    const sealId = topic.seal.id;
    const leaders = [...new Set(topic.partitions.map(({ leader }) => leader))].filter((id) => id >= 0);
    const responses = await Promise.all(
      leaders.map((id) => peers.call(id, peerBackupService.describeSealedTopic, { topicId, sealId })),
    );
    const endOffsets = topic.partitions.map(
      ({ leader }, index) => responses[leaders.indexOf(leader)]?.endOffsets[index] ?? -1,
    );
    const unfinished = endOffsets.indexOf(-1);
    return unfinished < 0
      ? { sealId, endOffsets }
      : `partition ${unfinished} of ${topic.name} has no leader that has finished its writes`;
  }
}

/** The final end offset of a sealed partition; -1 until all of its records are durable, because a point would miss the others. */
function finalEndOf(partition: Partition | undefined): number {
  if (partition?.isLeader !== true) return -1;
  const { mode, log } = partition;
  // A link goes on copying, but its source keeps those records.
  if (mode.kind !== 'open') return log.endOffset;
  return mode.isSealed === true && log.durableEndOffset === log.endOffset ? log.endOffset : -1;
}
