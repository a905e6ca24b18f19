/**
 * The primary's side of a recovery point: on request, it tells the standby its metadata and the range of offsets in each partition, all
 * from one moment. The leaders hold back acknowledgements for that moment, and continue before the response is sent.
 *
 * The primary keeps no records for the standby. If retention deletes records of a point before they are copied, the standby asks for a
 * new point.
 */
import { messageOf, type RpcCallInfo, randomHex, type TopicId } from '@ottla/base';
import {
  emptyImage,
  hasCapability,
  highestLeaderEpoch,
  hostOf,
  isRestoring,
  type MetadataImage,
  mayHaveForgottenDeletions,
  type Site,
  wasDeleted,
} from '@ottla/metadata-core';
import { chooseMoment, endpointFor } from '@ottla/partitions';
import {
  PointPurpose,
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
  /** The next point sends only the changes to this metadata, if the standby has received it. */
  #last: { readonly id: string; readonly image: MetadataImage; readonly pages: readonly Uint8Array[] } | undefined;

  constructor(context: StandbyContext) {
    this.#context = context;
  }

  /**
   * Takes a point for the standby: the offsets at which the logs are cut, and the metadata of that moment. The metadata is sent as changes
   * since `baseId` if that is the last point, and otherwise whole.
   */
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
    const serial = await this.#raiseSerial(site, seenSerial);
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
      isOneNode: new Set([...image.brokers.keys()].map((broker) => hostOf(image, broker))).size === 1,
      pairProof: this.#context.pairProofFor?.(call) ?? '',
      highestLeaderEpoch: highestLeaderEpoch(image),
      generation: site.generation,
      incomplete,
      serial,
      unknownTopicIds: (topicIds as TopicId[]).filter(
        (id) => !image.topics.has(id) && !wasDeleted(image.deletedTopics, id),
      ),
      mayHaveForgottenDeletions: mayHaveForgottenDeletions(image.deletedTopics),
      ...(isFinal && { closedVersion: site.version }),
    };
  }

  page({ id, index }: ReadSitePageRequest): Uint8Array {
    const page = this.#last?.id === id ? this.#last.pages[index] : undefined;
    if (page === undefined) throw refusal('it has taken another point meanwhile');
    return page;
  }

  /**
   * Commits the serial of the new point, by which a standby notices a revert of its primary. That happens after the moment of the point, so
   * every disk snapshot with this serial has all of the point.
   */
  async #raiseSerial({ version, pointSerial = 0 }: Site, seenSerial: number): Promise<number> {
    const { metadata, clock } = this.#context;
    // A primary below the serial that the standby has seen was reverted, and must stay below it (INV-STANDBY-5).
    if (pointSerial < seenSerial || !hasCapability(metadata.image(), 'pointSerials')) return pointSerial;
    await changeSite(this.#context, version, { kind: 'countPoint', nowMs: Math.floor(clock.wallMs()) });
    return metadata.image().standby?.pointSerial ?? 0;
  }

  async #chooseMoment(
    attempt: string,
    isFinal: boolean,
  ): Promise<{ image: MetadataImage; cuts: SiteCut[]; incomplete: string[] }> {
    const purpose = isFinal ? PointPurpose.handOver : PointPurpose.standby;
    const { image, wholeImage, cuts } = await chooseMoment(this.#context, purpose, attempt).catch((error: unknown) => {
      throw refusal(messageOf(error));
    });
    // The point has neither the topic that a restore has replaced, nor the new one.
    const replacing = [...wholeImage.topics.values()].filter(
      (topic) => isRestoring(topic) && topic.restore?.replaced !== undefined,
    );
    return { image, cuts, incomplete: replacing.map(({ name }) => name) };
  }
}
