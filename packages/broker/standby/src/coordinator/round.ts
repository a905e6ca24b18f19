/**
 * One attempt of a site's coordinating broker at its current work, such as copying a recovery point or a promotion. A round commits changes
 * to the site's metadata, and has the leaders bring their logs to given ranges of offsets, called cuts.
 *
 * Each commit names the version of the site that it expects, and raises it. If an operator promotes the standby in the middle of a copy,
 * the version changes, and the next commit of that round fails. The same fences a coordinator that was replaced.
 */
import { type BrokerId, randomHex, type TopicId } from '@ottla/base';
import type { MetadataRecord, SitePhase, StandbyChange, StandbyState } from '@ottla/metadata-core';
import { wholeMetadata } from '@ottla/metadata-core';
import { peerStandbyService, type SiteCut, type SiteLack, type SiteNode } from '@ottla/rpc';
import { allEnded, changeSite, DivergenceError, enterPhase, type StandbyContext } from '../context.ts';
import { pagesOf } from '../followed-metadata.ts';

interface ReachOptions {
  /** The brokers of the primary. */
  readonly nodes?: readonly SiteNode[];
  /** A volume is full, so the leaders delete the records below the cuts before the point is complete. */
  readonly freesSpace?: boolean;
  /** The leaders copy nothing, and set aside the records that the primary lacks. */
  readonly rewinds?: boolean;
}

export class Round {
  readonly context: StandbyContext;
  /** At the beginning of the round. */
  readonly site: StandbyState;
  readonly #isWanted: () => boolean;
  /** The offsets that are left to copy, by the id of the leader. */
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

  /** With a `leaderEpochSum`, the change fails if a partition has elected a leader since the sum was taken. */
  enter(phase: SitePhase, leaderEpochSum?: number): Promise<void> {
    return enterPhase(this.context, this.#version, phase, { leaderEpochSum });
  }

  /**
   * Commits metadata records, with `point` and `seen` in the last commit. If they need several commits, the metadata is a mixture of two
   * points in between, so it is marked as incomplete first.
   */
  async apply(
    changes: Iterable<MetadataRecord>,
    last: Pick<Extract<StandbyChange, { kind: 'copy' }>, 'point' | 'seen'> = {},
  ): Promise<void> {
    const pages = await pagesOf(changes, this.context);
    if (last.point !== undefined && pages.length > 1)
      await changeSite(this.context, this.#version, { kind: 'markIncomplete', name: wholeMetadata });
    for (const records of pages) await this.change({ kind: 'copy', records, ...(records === pages.at(-1) && last) });
  }

  /** Resolves when all in-sync replicas of this site have their logs at these cuts. A `DivergenceError` comes before other errors. */
  async reachCuts(
    all: readonly SiteCut[],
    { nodes = [], freesSpace = false, rewinds = false }: ReachOptions = {},
  ): Promise<void> {
    const { metadata, peers, randomness } = this.context;
    const { topics } = metadata.image();
    const attempt = randomHex(randomness);
    const byLeader = Map.groupBy(all, ({ topicId, partition }): BrokerId => {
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
          const work = { attempt, version: this.#version, cuts, nodes, freesSpace };
          const response = rewinds
            ? (await peers.call(id, peerStandbyService.rewindToCuts, { work }))?.progress
            : await peers.call(id, peerStandbyService.reachCuts, work);
          if (response?.hasDiverged === true) throw new DivergenceError(response.problem);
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
