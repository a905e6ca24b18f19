/** One attempt of the coordinator. Each change is based on the one before, so a round fails if anybody else has changed the site. */
import { type BrokerId, randomHex, type TopicId } from '@ottla/base';
import type { MetadataRecord, SitePhase, StandbyChange, StandbyPoint, StandbyState } from '@ottla/metadata-core';
import { wholeMetadata } from '@ottla/metadata-core';
import { peerStandbyService, type SiteCut, type SiteLack, type SiteNode } from '@ottla/rpc';
import { allEnded, changeSite, enterPhase, grouped, type StandbyContext } from '../context.ts';
import { pagesOf } from '../followed-metadata.ts';

export class Round {
  readonly context: StandbyContext;
  /** At the beginning of the round. */
  readonly site: StandbyState;
  readonly #isWanted: () => boolean;
  readonly #remaining = new Map<number, number>();
  /** The partitions that begin later than those of the primary, as their leaders have reported. */
  readonly lacking: SiteLack[] = [];
  #version: number;

  constructor(context: StandbyContext, site: StandbyState, isWanted: () => boolean) {
    this.context = context;
    this.site = site;
    this.#isWanted = isWanted;
    this.#version = site.version;
  }

  get version(): number {
    return this.#version;
  }

  get remainingOffsets(): number {
    return [...this.#remaining.values()].reduce((sum, offsets) => sum + offsets, 0);
  }

  async change(change: Extract<StandbyChange, { kind: 'stage' | 'copy' }>): Promise<void> {
    await changeSite(this.context, this.#version, change);
    this.#version += 1;
  }

  enter(phase: SitePhase): Promise<void> {
    return enterPhase(this.context, this.#version, phase);
  }

  /** Commits records, with `point` in the last commit. Between several commits, the metadata belongs to no point. */
  async apply(changes: Iterable<MetadataRecord>, point?: StandbyPoint): Promise<void> {
    const pages = await pagesOf(changes, this.context);
    if (point !== undefined && pages.length > 1)
      await changeSite(this.context, this.#version, { kind: 'markIncomplete', name: wholeMetadata });
    for (const records of pages)
      await this.change({ kind: 'copy', records, point: records === pages.at(-1) ? point : undefined });
  }

  /** Resolves when all in-sync replicas of this site have their logs at these cuts. */
  async reach(all: readonly SiteCut[], nodes: readonly SiteNode[] = []): Promise<void> {
    const { metadata, peers, randomness } = this.context;
    const { topics } = metadata.image();
    const attempt = randomHex(randomness);
    const byLeader = grouped(all, ({ topicId, partition }): BrokerId => {
      const topic = topics.get(topicId as TopicId);
      const leader = topic?.partitions[partition]?.leader;
      if (leader !== undefined && leader >= 0) return leader;
      const remedy =
        this.site.phase === 'promoting'
          ? `, or open the site without the topic: "ottla topic delete ${topic?.name} --force"`
          : '';
      throw new Error(`${topic?.name}-${partition} has no leader on this site. Follow "ottla doctor"${remedy}`);
    });
    await allEnded(
      [...byLeader].map(async ([id, cuts]) => {
        while (this.#isWanted()) {
          const response = await peers.call(id, peerStandbyService.reachCuts, {
            attempt,
            version: this.#version,
            cuts,
            nodes,
          });
          if (response?.problem !== '')
            throw new Error(`Node ${id} of this site: ${response?.problem ?? 'no response'}`);
          this.#remaining.set(id, response.remainingOffsets);
          if (!response.hasEnded) continue;
          this.lacking.push(...response.lacking);
          return;
        }
        throw new Error('The round was given up.');
      }),
    );
  }
}
