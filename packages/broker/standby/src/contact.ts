/**
 * Exchanges reports with the other site. A report has a site's phase, such as `primary` or `following`, and its era, which counts
 * promotions. From it, an old primary learns that it was replaced, and a standby that it may finish a planned switch.
 */
import type { Site } from '@ottla/metadata-core';
import type { SiteReport } from '@ottla/rpc';
import { enterPhase, type StandbyContext } from './context.ts';
import { isPrimary, phaseAfterReport } from './core/roles.ts';
import type { OtherReport, SiteClient } from './site-client.ts';

export class Contact {
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  /** On a primary: the monotonic time of the standby's recovery point, according to its last report. */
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

  async exchange(site: Site, withStopReason = false): Promise<OtherReport> {
    const other = await this.#client.exchange(this.reportOf(site), withStopReason);
    await this.learn(other);
    return other;
  }

  /** Notes the other site's report, and enters the phase that follows from it, if any. */
  async learn(other: SiteReport): Promise<void> {
    const { metadata, clock } = this.#context;
    const site = metadata.image().standby;
    if (site?.other.clusterId !== other.clusterId) return;
    this.#otherPointMs = other.pointAgeMs === undefined ? undefined : clock.monotonicMs() - other.pointAgeMs;
    const phase = phaseAfterReport(site, other);
    if (phase !== undefined) await enterPhase(this.#context, site.version, phase, { isPlanned: phase === 'promoting' });
  }
}
