import { assert, type RpcCallInfo, RpcError, type RpcStream } from '@ottla/base';
import { type MetadataImage, mirrorCoordinator, type SitePhase } from '@ottla/metadata-core';
import {
  type ChangeSiteRequest,
  type DescribeStandbyResponse,
  type PairSiteRequest,
  peerStandbyService,
} from '@ottla/rpc';
import type { PairedNode } from '@ottla/services';
import { Administration } from './administration.ts';
import { Contact } from './contact.ts';
import { anyVersion, changeSite, type StandbyContext } from './context.ts';
import { Coordinator } from './coordinator/coordinator.ts';
import { type StandbyRules, standbyRules } from './core/judge-point.ts';
import { isPrimary } from './core/roles.ts';
import { LeaderWork } from './leader/leader-work.ts';
import { declareStandbyMetrics } from './metrics.ts';
import { registerHolds } from './primary/holds.ts';
import { otherSiteOf, SiteClient } from './site-client.ts';
import { siteHandlers } from './site-server.ts';

/** All of the package on one node, whichever role its site has. */
export class NodeStandby implements PairedNode {
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  readonly #contact: Contact;
  readonly #work: LeaderWork;
  readonly #administration: Administration;
  readonly #handlers: ReturnType<typeof siteHandlers>;
  #phase: SitePhase | undefined;
  #coordinator: Coordinator | undefined;
  #unsubscribe: (() => void) | undefined;

  constructor(ports: Omit<StandbyContext, 'rules'>, rules: StandbyRules = standbyRules) {
    const context = { ...ports, rules, randomness: ports.randomness.stream('standby') };
    this.#context = context;
    this.#client = new SiteClient(context);
    this.#contact = new Contact(context, this.#client);
    this.#work = new LeaderWork(context, this.#client);
    this.#administration = new Administration(context, this.#client, this.#contact);
    this.#handlers = siteHandlers(context, this.#contact);
  }

  async start(): Promise<void> {
    const { server, metadata, metrics, clock } = this.#context;
    registerHolds(this.#context);
    server.handle(peerStandbyService.reachCuts, (request) => this.#work.serve(request, 'reach'));
    server.handle(peerStandbyService.rewindToCuts, async ({ work }) => {
      if (work === undefined) throw new RpcError('invalidArgument', 'The request to rewind has no field "work".');
      return { progress: await this.#work.serve(work, 'rewind') };
    });
    server.handle(peerStandbyService.describeOwnRound, () =>
      Promise.resolve(
        this.#coordinator?.describe() ?? { problem: '', remainingOffsets: 0, lacking: [], stopReason: '' },
      ),
    );
    declareStandbyMetrics(metrics, () => {
      const site = metadata.image().standby;
      if (site === undefined || this.#coordinator === undefined) return undefined;
      return {
        phase: site.phase,
        ageMs: this.#contact.pointAgeMs(site) ?? clock.monotonicMs() - this.#coordinator.beganMs,
      };
    });
    this.#unsubscribe = metadata.subscribe((_, image) => this.#follow(image));
    // Ask the other site first, so that a primary that was replaced while it was down accepts no write. The coordinator logs failures.
    const site = metadata.image().standby;
    if (site !== undefined && isPrimary(site)) await this.#contact.exchange(site).catch(() => undefined);
  }

  close(): void {
    this.#unsubscribe?.();
    this.#coordinator?.close();
    this.#coordinator = undefined;
    this.#context.holds.end();
    this.#work.close();
    this.#client.close();
  }

  describe(): Promise<Partial<DescribeStandbyResponse>> {
    return this.#administration.describe();
  }

  async pair(request: PairSiteRequest): Promise<void> {
    const { isStandby, era, validateOnly } = request;
    await changeSite(this.#context, anyVersion, {
      kind: 'pair',
      other: otherSiteOf(this.#context, request),
      isStandby,
      era,
      validateOnly,
    });
  }

  change(request: ChangeSiteRequest): Promise<void> {
    return this.#administration.change(request);
  }

  admits(call: RpcCallInfo): boolean {
    return this.#client.admits(call);
  }

  async serve(path: string, request: unknown, call: RpcCallInfo, stream: RpcStream<unknown>): Promise<unknown> {
    const handler = this.#handlers.get(path);
    assert(handler !== undefined, 'each method of Sites has a handler');
    return await handler(request as never, call, stream);
  }

  #follow(image: MetadataImage): void {
    const { nodeId, logger } = this.#context;
    const site = image.standby;
    const coordinates = site !== undefined && mirrorCoordinator(image) === nodeId;
    const hasNewPhase = site?.phase !== this.#phase;
    this.#phase = site?.phase;
    if (hasNewPhase) {
      logger.info('standby.phase', { phase: site?.phase ?? 'unpaired', era: site?.era ?? 0 });
      if (site === undefined) this.#client.disconnect();
      else this.#client.interrupt();
    }
    if (hasNewPhase || !coordinates) {
      this.#coordinator?.close();
      this.#coordinator = undefined;
    }
    if (coordinates) this.#coordinator ??= new Coordinator(this.#context, this.#client, this.#contact);
  }
}
