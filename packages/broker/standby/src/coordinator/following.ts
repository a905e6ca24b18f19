/**
 * Brings a standby from one point to the next.
 *
 * 1. The primary takes a point. `judgePoint` decides whether the standby follows it.
 * 2. Its serial is stored, and its new topics and partitions are created. They belong to no point yet.
 * 3. The leaders copy their logs up to its cuts.
 * 4. One commit applies its metadata and stores its cuts.
 *
 * INV-STANDBY-4: until step 4, the site has all of the previous point, except for the parts that it has marked as incomplete before.
 */
import { counted, type TopicId } from '@ottla/base';
import {
  emptyImage,
  hasCapability,
  type MetadataImage,
  type MetadataRecord,
  type StagedTopic,
  withIncomplete,
} from '@ottla/metadata-core';
import { type SiteLack, sitesService, type TakeSitePointResponse } from '@ottla/rpc';
import { DivergenceError } from '../context.ts';
import type { PointDecision } from '../core/judge-point.ts';
import { cutsByTopic, rangeChanges } from '../cuts.ts';
import { changesBetween, withPage } from '../followed-metadata.ts';
import { loggedTopicsMax, stagedPartitionsMax } from '../limits.ts';
import type { SiteClient } from '../site-client.ts';
import { rewind } from './rewind.ts';
import type { Round } from './round.ts';

export class Following {
  readonly #client: SiteClient;
  /** The metadata of the last point that was taken. The primary sends only the changes since then. */
  #taken = { id: '', image: emptyImage };
  /** The version that this node has last given the site. With `image`, the site has exactly that metadata of the primary. */
  #own: { readonly version: number; readonly image?: MetadataImage } | undefined;
  #lacking: readonly SiteLack[] = [];
  #unprotected = '';
  #stopReason = '';
  /** Whether the last copy has failed while a volume of this site was full. */
  #isFull = false;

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

  /** Empty unless the primary has gone backwards. It stays until a point is copied or a rewind starts. */
  get stopReason(): string {
    return this.#stopReason;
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
    const { cuts, generation, closedVersion, incomplete, pairProof } = taken;
    const { image } = this.#taken;
    const judged = context.rules.judgePoint(site, context.metadata.image().topics, taken);
    if (judged.kind === 'follow') logUnknownTopics(round, taken);
    const decision = judged.kind === 'follow' ? await this.#copy(round, taken) : judged;
    this.#stopReason = decision.kind === 'stop' ? decision.message : '';
    if (decision.kind === 'stop') throw new Error(decision.message);
    if (decision.kind === 'rewind') {
      await rewind(round, taken);
      return false;
    }
    this.#lacking = round.lacking;
    this.#unprotected = unprotectedText(taken, image);
    const from = this.#own.image ?? context.metadata.image();
    function* changes(): Generator<MetadataRecord> {
      yield* changesBetween(from, image);
      yield* rangeChanges(site, cuts);
    }
    const isOneNode = taken.isOneNode && hasCapability(context.metadata.image(), 'emptyPrimaries');
    await round.apply(changes(), {
      point: {
        takenAtMs,
        generation,
        isFinal: closedVersion !== undefined,
        incomplete,
        ...(isOneNode && { isOneNode }),
        ...(isOneNode && pairProof !== '' && { pairProof }),
      },
    });
    this.#own = { version: round.version, image };
    if (closedVersion === undefined) return false;
    await this.#client.call(sitesService.replaceSite, { closedVersion });
    return true;
  }

  async #take({ site, context }: Round): Promise<TakeSitePointResponse> {
    const { cluster, topics } = context.metadata.image();
    const taken = await this.#client.call(sitesService.takeSitePoint, {
      era: site.era,
      metadataLevel: cluster.metadataLevel,
      baseId: this.#taken.id,
      seenSerial: site.seen?.serial ?? 0,
      topicIds: [...topics.keys()],
    });
    const { id, hasBase, firstPage, pageCount } = taken;
    let image = withPage(hasBase ? this.#taken.image : emptyImage, firstPage);
    for (let index = 1; index < pageCount; index += 1)
      image = withPage(image, (await this.#client.call(sitesService.readSitePage, { id, index })).page);
    this.#taken = { id, image };
    return taken;
  }

  /** Steps 2 and 3. The decision changes if a leader finds that the primary lacks records. */
  async #copy(round: Round, taken: TakeSitePointResponse): Promise<PointDecision> {
    const { site, context } = round;
    const { cuts, nodes, serial, generation } = taken;
    const { image } = this.#taken;
    const freesSpace = this.#isFull;
    this.#isFull = false;
    try {
      const isNew = serial !== site.seen?.serial || generation !== site.seen.generation;
      if (isNew && hasCapability(context.metadata.image(), 'pointSerials'))
        await round.apply([], { seen: { serial, generation } });
      if (freesSpace) await deleteTopicsEarly(round, image);
      await stage(round, taken, image);
      await round.reach(cuts, { nodes, freesSpace });
      return { kind: 'follow' };
    } catch (error) {
      if (error instanceof DivergenceError) return context.rules.judgeLoss(site, taken, error.message);
      const fullNodes = await context.volumes.fullNodes();
      this.#isFull = fullNodes.length > 0;
      throw this.#isFull ? new Error(fullText(fullNodes), { cause: error }) : error;
    }
  }
}

/** The primary has no record of these deletions. `judgePoint` has concluded them from the serial. */
function logUnknownTopics({ context }: Round, { unknownTopicIds }: TakeSitePointResponse): void {
  const { topics } = context.metadata.image();
  const names = unknownTopicIds.flatMap((id) => topics.get(id as TopicId)?.name ?? []);
  if (names.length === 0) return;
  context.logger.warn('standby.unknown_topics_deleted', {
    count: names.length,
    topics: names.slice(0, loggedTopicsMax).join(','),
    reason: 'the primary lacks these topics and has not gone backwards, so it has deleted them and forgotten that',
  });
}

/** The standby rejects deletions by clients, so the usual advice for a full volume would not work there. */
function fullText(nodeIds: readonly number[]): string {
  return `No point completes, because the standby's volume is full on ${nodeIds.length === 1 ? 'node' : 'nodes'} ${nodeIds.join(', ')}. Enlarge it, or delete topics or records on the primary, or shorten their retention there; the standby then deletes them too.`;
}

function unprotectedText({ cuts }: TakeSitePointResponse, { topics }: MetadataImage): string {
  const short = cuts.filter(({ uncommittedOffsets }) => uncommittedOffsets > 0);
  const [first] = short;
  if (first === undefined) return '';
  const offsets = short.reduce((sum, { uncommittedOffsets }) => sum + uncommittedOffsets, 0);
  const name = `${topics.get(first.topicId as TopicId)?.name}-${first.partition}`;
  return `The point lacks the last ${counted(offsets, 'offset')} of ${counted(short.length, 'partition')} with too few in-sync replicas, such as ${name}; run "ottla doctor" on the primary.`;
}

/** Step 4 would delete these topics too, but a full volume keeps the round from reaching it. */
async function deleteTopicsEarly(round: Round, primary: MetadataImage): Promise<void> {
  const { topics, standby } = round.context.metadata.image();
  const deleted = [...topics.values()].filter(({ id }) => !primary.topics.has(id));
  if (deleted.length === 0) return;
  let point = standby?.point;
  for (const { id, name } of deleted) if (round.site.ranges.has(id)) point = withIncomplete(point, name);
  await round.apply(
    deleted.map(({ id }): MetadataRecord => ({ kind: 'topicDeleted', topicId: id })),
    { point },
  );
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
