/** Serves the calls of the other site. The listener has checked its secret. */
import { type RpcCallInfo, type RpcMethod, type RpcStream, wait } from '@ottla/base';
import { sitesService } from '@ottla/rpc';
import type { Contact } from './contact.ts';
import { currentSite, describeRound, enterPhase, refusal, type StandbyContext } from './context.ts';
import { cutOf } from './cuts.ts';
import { exchangeMsMax } from './limits.ts';
import { Points } from './primary/points.ts';
import { sendBatches } from './primary/read-batches.ts';

type Handler<Request = never, Response = unknown> = (
  request: Request,
  call: RpcCallInfo,
  stream: RpcStream<Response>,
) => Promise<Response> | Response;

/** By the path of the method. */
export function siteHandlers(context: StandbyContext, contact: Contact): ReadonlyMap<string, Handler> {
  const points = new Points(context);
  return new Map([
    handler(sitesService.exchangeSites, async ({ site, withStopReason }) => {
      if (site !== undefined) await contact.learn(site);
      // A coordinator that does not respond must not make the whole site appear unreachable.
      const round = withStopReason
        ? await Promise.race([describeRound(context), wait(context.timers, exchangeMsMax / 4).then(() => undefined)])
        : undefined;
      return { site: contact.reportOf(await currentSite(context)), stopReason: round?.stopReason ?? '' };
    }),
    handler(sitesService.takeSitePoint, (request, call) => points.take(request, call)),
    handler(sitesService.readSitePage, (request) => ({ page: points.page(request) })),
    handler(sitesService.readSiteBatches, async ({ reads }, _call, stream) => {
      await sendBatches(context, reads, stream);
      return { results: [] };
    }),
    handler(sitesService.closeSite, async ({ era }) => {
      const site = await currentSite(context);
      if (site.era !== era) throw refusal(`it is in era ${site.era}, not ${era}`);
      if (site.phase !== 'replaced') await enterPhase(context, site.version, 'closing');
      return {};
    }),
    // Ends the primary's role in a planned switch. It fails if the site has accepted writes again, because its version has changed then.
    handler(sitesService.replaceSite, async ({ closedVersion }) => {
      await enterPhase(context, closedVersion, 'replaced');
      return {};
    }),
    handler(sitesService.describeEra, async () => {
      const { era, point, ranges, seen } = await currentSite(context);
      if (point === undefined) throw refusal('it has no point');
      const cuts = [...ranges].flatMap(([topicId, own]) =>
        own.endOffsets.map((_, index) => cutOf(topicId, index, own)),
      );
      const { takenAtMs, isFinal } = point;
      return {
        era,
        takenAtMs,
        isFinal,
        cuts,
        ...(seen && { seenSerial: seen.serial, seenGeneration: seen.generation }),
      };
    }),
  ]);
}

function handler<Request, Response>(
  { path }: RpcMethod<Request, Response>,
  serve: Handler<Request, NoInfer<Response>>,
): [string, Handler] {
  return [path, serve];
}
