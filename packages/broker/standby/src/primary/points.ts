/**
 * Takes points for the standby. As for a backup, all leaders hold their acknowledgements while the metadata is read, so nothing in a point is
 * the effect of something outside of it. The hold ends before the response is sent, and no record is kept for the standby.
 */
import { type BrokerId, type RpcCallInfo, randomHex, type TopicId } from '@ottla/base';
import {
  emptyImage,
  hasCapability,
  highestLeaderEpoch,
  isRestoring,
  type MetadataImage,
  type MetadataRecord,
  replayAll,
  type Site,
  wasDeleted,
} from '@ottla/metadata-core';
import { endpointFor } from '@ottla/partitions';
import {
  peerStandbyService,
  type ReadSitePageRequest,
  type SiteCut,
  type TakeSitePointRequest,
  type TakeSitePointResponse,
} from '@ottla/rpc';
import { changeSite, currentSite, refusal, type StandbyContext } from '../context.ts';
import { isPrimary } from '../core/roles.ts';
import { changesBetween, pagesOf } from '../followed-metadata.ts';

export class Points {
  readonly #context: StandbyContext;
  #last: { readonly id: string; readonly image: MetadataImage; readonly pages: readonly Uint8Array[] } | undefined;

  constructor(context: StandbyContext) {
    this.#context = context;
  }

  async take(request: TakeSitePointRequest, call: RpcCallInfo): Promise<TakeSitePointResponse> {
    const { era, metadataLevel, baseId, seenSerial, topicIds } = request;
    const { metadata, randomness } = this.#context;
    const site = await currentSite(this.#context);
    if (!isPrimary(site) || site.era !== era)
      throw refusal(`it is not the primary of era ${era}, but ${site.phase} in era ${site.era}`);
    if (metadataLevel < metadata.image().cluster.metadataLevel)
      throw refusal(
        'it has a higher feature level; upgrade the standby, and run "ottla cluster upgrade --execute" there',
      );
    const id = randomHex(randomness);
    const isFinal = site.phase === 'closing';
    const { image, cuts, incomplete } = await this.#chooseMoment(id, isFinal);
    const serial = await this.#count(site, seenSerial);
    const base = this.#last?.id === baseId ? this.#last.image : undefined;
    const pages = await pagesOf(changesBetween(base ?? emptyImage, image), this.#context);
    this.#last = { id, image, pages };
    const nodes = [...image.brokers.values()].flatMap((broker) => {
      const endpoint = endpointFor(broker.endpoints, 'grpc', call.listener);
      return endpoint === undefined ? [] : [{ id: broker.id, host: endpoint.host, port: endpoint.port }];
    });
    return {
      id,
      hasBase: base !== undefined,
      firstPage: this.page({ id, index: 0 }),
      pageCount: pages.length,
      cuts,
      nodes,
      highestLeaderEpoch: highestLeaderEpoch(image),
      generation: site.generation,
      incomplete,
      serial,
      unknownTopicIds: (topicIds as TopicId[]).filter(
        (id) => !image.topics.has(id) && !wasDeleted(image.deletedTopics, id),
      ),
      ...(isFinal && { closedVersion: site.version }),
    };
  }

  page({ id, index }: ReadSitePageRequest): Uint8Array {
    const page = this.#last?.id === id ? this.#last.pages[index] : undefined;
    if (page === undefined) throw refusal('it has taken another point meanwhile');
    return page;
  }

  /** It follows the hold, so every snapshot with this serial has all of the point. */
  async #count({ version, pointSerial = 0 }: Site, seenSerial: number): Promise<number> {
    const { metadata, clock } = this.#context;
    // INV-STANDBY-5
    if (pointSerial < seenSerial || !hasCapability(metadata.image(), 'pointSerials')) return pointSerial;
    await changeSite(this.#context, version, { kind: 'countPoint', nowMs: Math.floor(clock.wallMs()) });
    return metadata.image().standby?.pointSerial ?? 0;
  }

  async #chooseMoment(
    attempt: string,
    isFinal: boolean,
  ): Promise<{ image: MetadataImage; cuts: SiteCut[]; incomplete: string[] }> {
    const { metadata, peers } = this.#context;
    const leaders = leadersOf(withoutUnfinishedRestores(metadata.image()));
    const ask = (step: string): Promise<(readonly SiteCut[])[]> =>
      Promise.all(
        leaders.map(async (id) => {
          const response = await peers.call(id, peerStandbyService.holdForStandby, { attempt, step, isFinal });
          if (response?.problem !== '') throw refusal(`node ${id}: ${response?.problem ?? 'no response'}`);
          return response.cuts;
        }),
      );
    // A broker that does not respond would make the others hold until their timeout.
    await ask('check');
    const held = async (): Promise<{ whole: MetadataImage; reported: SiteCut[] }> => {
      const reported = (await ask('hold')).flat();
      await currentSite(this.#context);
      return { whole: metadata.image(), reported };
    };
    const { whole, reported } = await held().catch(async (error: unknown) => {
      await ask('release').catch(() => undefined);
      throw error;
    });
    await ask('release');
    const image = withoutUnfinishedRestores(whole);
    // The point has neither the topic that a restore has replaced, nor the new one.
    const replacing = [...whole.topics.values()].filter(
      (topic) => isRestoring(topic) && topic.restore?.replaced !== undefined,
    );
    return { image, cuts: currentCuts(image, reported), incomplete: replacing.map(({ name }) => name) };
  }
}

/** The standby could not finish them, because it lacks the bucket. */
function withoutUnfinishedRestores(image: MetadataImage): MetadataImage {
  const unfinished = [...image.topics.values()].filter(isRestoring);
  return replayAll(
    image,
    unfinished.map(({ id }): MetadataRecord => ({ kind: 'topicDeleted', topicId: id })),
  );
}

function leadersOf({ topics }: MetadataImage): BrokerId[] {
  const leaders = new Set<BrokerId>();
  for (const { name, partitions } of topics.values())
    for (const [index, { leader }] of partitions.entries()) {
      if (leader < 0) throw refusal(`${name}-${index} has no leader`);
      leaders.add(leader);
    }
  return [...leaders];
}

/** One cut for each partition, from the broker that led it when all were held. */
function currentCuts({ topics }: MetadataImage, reported: readonly SiteCut[]): SiteCut[] {
  const byLeadership = new Map(reported.map((cut) => [`${cut.topicId}/${cut.partition}/${cut.leaderEpoch}`, cut]));
  return [...topics.values()].flatMap(({ id, name, partitions }) =>
    partitions.map(({ leaderEpoch }, index) => {
      const cut = byLeadership.get(`${id}/${index}/${leaderEpoch}`);
      if (cut === undefined) throw refusal(`the leader of ${name}-${index} is not ready`);
      return cut;
    }),
  );
}
