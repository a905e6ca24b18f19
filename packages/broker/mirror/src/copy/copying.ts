/** Runs the copying of records for the mirror partitions that this broker leads. */
import { type Repeater, repeat, ThrottledLog, untilWoken } from '@ottla/base';
import {
  isMirrorTopic,
  type MetadataDelta,
  type MetadataImage,
  type MirrorState,
  topicsOfMirror,
} from '@ottla/metadata-core';
import type { Partition } from '@ottla/partitions';
import { peerMirrorService } from '@ottla/rpc';
import type { MirrorContext } from '../context.ts';
import { mirrorRules } from '../core/rules.ts';
import { reconcileDelayMs, upkeepMs } from '../limits.ts';
import { describeCopies, describeOwnCopies, type PartitionCopy } from './copy-status.ts';
import { reportToMetadata } from './leader-reports.ts';
import { declareMirrorMetrics } from './metrics.ts';
import { MirrorFetcher } from './mirror-fetcher.ts';
import { type CopyContext, PartitionCopier } from './partition-copier.ts';

/** Has a copier for each partition, and a fetcher for each mirror. At a promotion it also ends the copying (see `core/sealing.ts`). */
export class Copying {
  readonly #context: CopyContext;
  /** A copier for each mirror partition led here. The map can lag behind the metadata, so a copier checks its role before each change. */
  #copiers = new Map<Partition, PartitionCopier>();
  /** By mirror. Only mirrors with partitions to fetch have one, so a paused mirror has no connection. */
  readonly #fetchers = new Map<string, MirrorFetcher>();
  /** No timer runs on a broker without mirror partitions. */
  readonly #dueWork: Repeater;
  #mustReconcile = false;
  #isReporting = false;

  constructor(context: MirrorContext) {
    this.#dueWork = repeat(context.timers, untilWoken, () => this.#runDueWork());
    this.#context = {
      ...context,
      rules: context.rules ?? mirrorRules,
      problems: new ThrottledLog(context.logger, context.clock),
      countersOf: declareMirrorMetrics(context.metrics, () => this.#copiers.values()),
    };
  }

  start(): void {
    this.#context.server.handle(peerMirrorService.describeOwnCopies, ({ link }) =>
      Promise.resolve({ copies: describeOwnCopies(this.#context, link, this.#copiers) }),
    );
    this.#context.server.handle(peerMirrorService.describeSpareRate, ({ link }) =>
      Promise.resolve({ bytesPerSecond: this.#fetchers.get(link)?.spareBytesPerSecond ?? 0 }),
    );
    this.#reconcileSoon();
  }

  follow({ links: mirrors, topicsCreated, topicsChanged, topicsDeleted }: MetadataDelta): void {
    const topics = [...topicsCreated, ...topicsChanged, ...topicsDeleted];
    if (mirrors.length > 0 || topics.some(({ mirror }) => mirror !== undefined)) this.#reconcileSoon();
  }

  roleChanged(partition: Partition): void {
    if (partition.mode.kind === 'mirror') this.#reconcileSoon();
  }

  /** Asks the leaders of all partitions of the mirror. Never rejects. */
  describe(link: string): Promise<PartitionCopy[]> {
    return describeCopies(this.#context, link);
  }

  close(): void {
    this.#dueWork.stop();
    for (const fetcher of this.#fetchers.values()) fetcher.close();
    this.#copiers.clear();
  }

  #reconcileSoon(): void {
    if (this.#mustReconcile) return;
    this.#mustReconcile = true;
    this.#dueWork.reschedule(reconcileDelayMs);
  }

  #runDueWork(): void {
    if (this.#mustReconcile) this.#reconcile();
    if (this.#copiers.size === 0) return;
    this.#dueWork.wake(upkeepMs);
    for (const fetcher of this.#fetchers.values()) {
      fetcher.routeIfDue();
      void fetcher.borrowRateIfDue();
    }
    for (const copier of this.#copiers.values()) copier.followStart();
    if (this.#isReporting) return;
    this.#isReporting = true;
    void reportToMetadata(this.#context, [...this.#copiers.values()]).finally(() => (this.#isReporting = false));
  }

  #reconcile(): void {
    this.#mustReconcile = false;
    const image = this.#context.metadata.image();
    const copiers = new Map<Partition, PartitionCopier>();
    for (const partition of this.#context.partitions) {
      const topic = image.topics.get(partition.topicId);
      if (!partition.isLeader || topic?.mirror === undefined || !isMirrorTopic(topic)) continue;
      copiers.set(
        partition,
        this.#copiers.get(partition) ?? new PartitionCopier(this.#context, partition, topic.mirror),
      );
    }
    this.#copiers = copiers;
    // A mirror that was deleted and created again may have the same version, but has other settings.
    for (const [name, { mirror }] of this.#fetchers) {
      const current = image.links.get(name);
      if (current?.version !== mirror.version || current.settings !== mirror.settings) this.#closeFetcher(name);
    }
    for (const mirror of image.links.values()) this.#assign(image, mirror);
  }

  #assign(image: MetadataImage, mirror: MirrorState): void {
    const own = [...this.#copiers.values()].filter(
      (copier) => copier.link === mirror.name && copier.mirror?.phase === 'copying',
    );
    if (own.length === 0 || mirror.isPaused) {
      this.#closeFetcher(mirror.name);
      return;
    }
    const copied = topicsOfMirror(image, mirror.name).filter(({ mirror }) => mirror.phase === 'copying');
    const leaders = new Set(copied.flatMap(({ partitions }) => partitions.map(({ leader }) => leader)));
    const fetcher = this.#fetchers.getOrInsertComputed(mirror.name, () => new MirrorFetcher(this.#context, mirror));
    const peerIds = [...leaders].filter((id) => id >= 0 && id !== this.#context.nodeId);
    fetcher.assign(new Set(own), peerIds);
  }

  #closeFetcher(link: string): void {
    this.#fetchers.get(link)?.close();
    this.#fetchers.delete(link);
  }
}
