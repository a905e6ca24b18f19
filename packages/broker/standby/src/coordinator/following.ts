/**
 * Brings a standby from one recovery point of its primary to the next. A point is the primary's metadata at one moment, and the range of
 * offsets that each partition had then, called its cut. One broker of the standby, its coordinator, calls `advance` for each round:
 *
 * 1. The primary takes a point. `judgePoint` decides whether the standby follows it, or stops because the primary has lost data.
 *    After a stop, an operator can order a *rewind*: the standby saves the records that the primary lacks in files, and follows again.
 * 2. The standby stores the point's serial number, by which it would notice a later revert of the primary. It creates the new topics and
 *    partitions, which belong to no point yet.
 * 3. The leaders of the standby copy their logs up to the cuts.
 * 4. One commit applies the point's metadata and stores its cuts. The point is now complete.
 *
 * For example, `orders-0` ends at 100 in the complete point and at 200 in the next, and the primary fails when 150 are copied. A promotion
 * then truncates the log at 100, where the records fit the committed offsets and all other topics.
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
  /** The primary's metadata in the last point that it has sent. For the next point, it sends only the changes. */
  #received = { id: '', image: emptyImage };
  /** The version of the site after this node's last commit. If `image` is set, the site has exactly that metadata of the primary. */
  #applied: { readonly version: number; readonly image?: MetadataImage } | undefined;
  #lacking: readonly SiteLack[] = [];
  #unprotected = '';
  #stopReason = '';
  /** Whether the last copy has failed while a volume of this site was full. */
  #isVolumeFull = false;

  constructor(client: SiteClient) {
    this.#client = client;
  }

  /** The ranges of offsets that the primary has, but that are below the log start offsets of the standby. */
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

  /** Resolves with true if the point was the final one of a planned switch, and the primary has given up its role. */
  async advance(round: Round): Promise<boolean> {
    const { site, context } = round;
    if (this.#applied?.version !== site.version) {
      // An empty commit raises the version, and so fences an earlier coordinator. That one must not complete its point after records were
      // copied for a later one (INV-STANDBY-3).
      await round.apply([]);
      this.#applied = { version: round.version };
    }
    const takenAtMs = Math.floor(context.clock.wallMs());
    const taken = await this.#requestPoint(round);
    const { cuts, generation, closedVersion, incomplete, pairProof } = taken;
    const { image } = this.#received;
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
    const from = this.#applied.image ?? context.metadata.image();
    function* changes(): Generator<MetadataRecord> {
      yield* changesBetween(from, image);
      yield* rangeChanges(site, cuts);
    }
    // The point keeps `pairProof` for a primary on one host, which can then recognize this standby even after losing its data directory.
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
    this.#applied = { version: round.version, image };
    // The primary sends `closedVersion` only after it has stopped accepting writes for a planned switch.
    if (closedVersion === undefined) return false;
    await this.#client.call(sitesService.replaceSite, { closedVersion });
    return true;
  }

  async #requestPoint({ site, context }: Round): Promise<TakeSitePointResponse> {
    const { cluster, topics } = context.metadata.image();
    const taken = await this.#client.call(sitesService.takeSitePoint, {
      era: site.era,
      metadataLevel: cluster.metadataLevel,
      baseId: this.#received.id,
      seenSerial: site.seen?.serial ?? 0,
      topicIds: [...topics.keys()],
    });
    const { id, hasBase, firstPage, pageCount } = taken;
    let image = withPage(hasBase ? this.#received.image : emptyImage, firstPage);
    for (let index = 1; index < pageCount; index += 1)
      image = withPage(image, (await this.#client.call(sitesService.readSitePage, { id, index })).page);
    this.#received = { id, image };
    return taken;
  }

  /** Steps 2 and 3. The decision changes if a leader finds that the primary lacks records. */
  async #copy(round: Round, taken: TakeSitePointResponse): Promise<PointDecision> {
    const { site, context } = round;
    const { cuts, nodes, serial, generation } = taken;
    const { image } = this.#received;
    const freesSpace = this.#isVolumeFull;
    this.#isVolumeFull = false;
    try {
      const isNew = serial !== site.seen?.serial || generation !== site.seen.generation;
      if (isNew && hasCapability(context.metadata.image(), 'pointSerials'))
        await round.apply([], { seen: { serial, generation } });
      if (freesSpace) await deleteTopicsEarly(round, image);
      await stageTopics(round, taken, image);
      await round.reachCuts(cuts, { nodes, freesSpace });
      return { kind: 'follow' };
    } catch (error) {
      if (error instanceof DivergenceError) return context.rules.judgeLoss(site, taken, error.message);
      const fullNodes = await context.volumes.fullNodes();
      this.#isVolumeFull = fullNodes.length > 0;
      throw this.#isVolumeFull ? new Error(fullText(fullNodes), { cause: error }) : error;
    }
  }
}

/** The standby is about to delete topics whose deletion the primary has forgotten, so the log is the only trace of that decision. */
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

/**
 * Creates the topics and partitions that are new in this point. It also keeps the standby's leader epochs above the primary's, so that
 * batches written after a promotion have a higher epoch than all copied ones (INV-STANDBY-2).
 */
async function stageTopics(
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
