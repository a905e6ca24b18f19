/**
 * Brings a standby from one point to the next.
 *
 * 1. The primary takes a point.
 * 2. Its new topics and partitions are created. They belong to no point yet.
 * 3. The leaders copy their logs up to its cuts.
 * 4. One commit applies its metadata and stores its cuts.
 *
 * INV-STANDBY-4: until step 4, the site has all of the previous point, except for the parts that it has marked as incomplete before.
 */
import { counted, type TopicId } from '@ottla/base';
import { emptyImage, type MetadataImage, type MetadataRecord, type StagedTopic } from '@ottla/metadata-core';
import { type SiteLack, sitesService, type TakeSitePointResponse } from '@ottla/rpc';
import { cutsByTopic, rangeChanges } from '../cuts.ts';
import { changesBetween, withPage } from '../followed-metadata.ts';
import { stagedPartitionsMax } from '../limits.ts';
import type { SiteClient } from '../site-client.ts';
import type { Round } from './round.ts';

export class Following {
  readonly #client: SiteClient;
  /** The metadata of the last point that was taken. The primary sends only the changes since then. */
  #taken = { id: '', image: emptyImage };
  /** The version that this node has last given the site. With `image`, the site has exactly that metadata of the primary. */
  #own: { readonly version: number; readonly image?: MetadataImage } | undefined;
  #lacking: readonly SiteLack[] = [];
  #unprotected = '';

  constructor(client: SiteClient) {
    this.#client = client;
  }

  /** See `Round.lacking`. */
  get lacking(): readonly SiteLack[] {
    return this.#lacking;
  }

  /** A sentence about acknowledged records that the newest point has left out, or empty. */
  get unprotected(): string {
    return this.#unprotected;
  }

  /** Resolves with whether the primary has handed over. */
  async advance(round: Round): Promise<boolean> {
    const { site, context } = round;
    if (this.#own?.version !== site.version) {
      // An earlier coordinator must not complete its point after records were copied for a later one (INV-STANDBY-3).
      await round.apply([]);
      this.#own = { version: round.version };
    }
    const takenAtMs = Math.floor(context.clock.wallMs());
    const taken = await this.#take(round);
    const { cuts, nodes, generation, closedVersion, incomplete } = taken;
    const { image } = this.#taken;
    await stage(round, taken, image);
    await round.reach(cuts, nodes);
    this.#lacking = round.lacking;
    this.#unprotected = unprotectedText(taken, image);
    const from = this.#own.image ?? context.metadata.image();
    function* changes(): Generator<MetadataRecord> {
      yield* changesBetween(from, image);
      yield* rangeChanges(site, cuts);
    }
    await round.apply(changes(), { takenAtMs, generation, isFinal: closedVersion !== undefined, incomplete });
    this.#own = { version: round.version, image };
    if (closedVersion === undefined) return false;
    await this.#client.call(sitesService.replaceSite, { closedVersion });
    return true;
  }

  async #take({ site, context }: Round): Promise<TakeSitePointResponse> {
    const { metadataLevel } = context.metadata.image().cluster;
    const taken = await this.#client.call(sitesService.takeSitePoint, {
      era: site.era,
      metadataLevel,
      baseId: this.#taken.id,
    });
    const { id, hasBase, firstPage, pageCount } = taken;
    const generation = site.point?.generation ?? -1;
    // Its metadata may be older than ours, and what is absent there is no reason to delete.
    if (generation !== -1 && generation !== taken.generation)
      throw new Error(
        'The primary was restored or recovered, so this standby may have more than it. Keep that with "ottla standby promote --force", or follow the primary with "ottla standby pair".',
      );
    let image = withPage(hasBase ? this.#taken.image : emptyImage, firstPage);
    for (let index = 1; index < pageCount; index += 1)
      image = withPage(image, (await this.#client.call(sitesService.readSitePage, { id, index })).page);
    this.#taken = { id, image };
    return taken;
  }
}

function unprotectedText({ cuts }: TakeSitePointResponse, { topics }: MetadataImage): string {
  const short = cuts.filter(({ uncommittedOffsets }) => uncommittedOffsets > 0);
  const [first] = short;
  if (first === undefined) return '';
  const offsets = short.reduce((sum, { uncommittedOffsets }) => sum + uncommittedOffsets, 0);
  const name = `${topics.get(first.topicId as TopicId)?.name}-${first.partition}`;
  return `The point lacks the last ${counted(offsets, 'offset')} of ${counted(short.length, 'partition')} with too few in-sync replicas, such as ${name}; run "ottla doctor" on the primary.`;
}

async function stage(
  round: Round,
  { cuts, highestLeaderEpoch: leaderEpoch }: TakeSitePointResponse,
  primary: MetadataImage,
): Promise<void> {
  const own = round.context.metadata.image();
  const topics: StagedTopic[] = [];
  let count = 0;
  for (const [topicId, group] of cutsByTopic(cuts)) {
    if (group.length <= (own.topics.get(topicId)?.partitions.length ?? 0)) continue;
    topics.push({
      topicId,
      name: primary.topics.get(topicId)?.name ?? '',
      partitions: group.length,
      replicationFactor: group[0]?.replicas ?? 1,
    });
    count += group.length;
    if (count < stagedPartitionsMax) continue;
    await round.change({ kind: 'stage', topics: topics.splice(0), leaderEpoch });
    count = 0;
  }
  if (topics.length > 0 || leaderEpoch >= round.site.leaderEpoch)
    await round.change({ kind: 'stage', topics, leaderEpoch });
}
