/** The sites tell each other their phase and their era. That alone closes a replaced primary, and ends a switch. */
import type { Site } from '@ottla/metadata-core';
import type { SiteReport } from '@ottla/rpc';
import { enterPhase, type StandbyContext } from './context.ts';
import type { SiteClient } from './site-client.ts';

export function isPrimary({ phase }: { readonly phase: string }): boolean {
  return phase === 'primary' || phase === 'closing';
}

export class Contact {
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  /** On a primary: the monotonic time of the standby's point, as far as this node has heard. */
  #otherPointMs: number | undefined;

  constructor(context: StandbyContext, client: SiteClient) {
    this.#context = context;
    this.#client = client;
  }

  /** The age of the standby's newest point, whichever site that is. Undefined while a part of it is incomplete. */
  pointAgeMs(site: Site): number | undefined {
    const { clock } = this.#context;
    if (isPrimary(site))
      return this.#otherPointMs === undefined ? undefined : Math.round(clock.monotonicMs() - this.#otherPointMs);
    return site.point === undefined || site.point.incomplete.length > 0 || site.phase === 'replaced'
      ? undefined
      : Math.max(0, Math.round(clock.wallMs() - site.point.takenAtMs));
  }

  reportOf(site: Site): SiteReport {
    const { metadata, sharedSettings: settings } = this.#context;
    const pointAgeMs = isPrimary(site) ? undefined : this.pointAgeMs(site);
    return {
      clusterId: metadata.image().cluster.clusterId,
      phase: site.phase,
      era: site.era,
      settings,
      ...(pointAgeMs !== undefined && { pointAgeMs }),
    };
  }

  async exchange(site: Site): Promise<SiteReport> {
    const other = await this.#client.exchange(this.reportOf(site));
    await this.learn(other);
    return other;
  }

  /** A report may be old. Both rules rest on facts that stay true: an era has begun, or its primary was replaced. */
  async learn(other: SiteReport): Promise<void> {
    const { metadata, clock } = this.#context;
    const site = metadata.image().standby;
    if (site?.other.clusterId !== other.clusterId) return;
    this.#otherPointMs = other.pointAgeMs === undefined ? undefined : clock.monotonicMs() - other.pointAgeMs;
    if (isPrimary(site) && other.era > site.era) await enterPhase(this.#context, site.version, 'replaced');
    const isHandedOver = other.phase === 'replaced' && other.era === site.era && site.point?.isFinal === true;
    if (site.phase === 'following' && isHandedOver)
      await enterPhase(this.#context, site.version, 'promoting', { isPlanned: true });
  }
}
