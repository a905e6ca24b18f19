/**
 * Serves an operator's requests: status, switch, promote, rewind, drill and unpair. A request only starts the work, which the site's
 * coordinating broker continues without the client. So a request can be repeated.
 */
import { counted, messageOf, RpcError } from '@ottla/base';
import { joinEncodedRecords, type StandbyState, wrongPhase } from '@ottla/metadata-core';
import {
  type ChangeSiteRequest,
  type DescribeOwnRoundResponse,
  type DescribeStandbyResponse,
  type SiteLack,
  type SiteReport,
  sitesService,
} from '@ottla/rpc';
import type { Contact } from './contact.ts';
import {
  anyVersion,
  changeSite,
  currentSite,
  describeRound,
  enterPhase,
  refusal,
  type StandbyContext,
} from './context.ts';
import { isPrimary, whyEraIsLost } from './core/roles.ts';
import { decodeSyncState, pointDuringRewind } from './core/sync-state.ts';
import { setAsideListedMax, switchAgeMsMax } from './limits.ts';
import type { OtherReport, SiteClient } from './site-client.ts';

const silentCoordinator = 'The broker that coordinates this site does not respond; see "ottla doctor".';

export class Administration {
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  readonly #contact: Contact;

  constructor(context: StandbyContext, client: SiteClient, contact: Contact) {
    this.#context = context;
    this.#client = client;
    this.#contact = contact;
  }

  async describe(): Promise<Partial<DescribeStandbyResponse>> {
    const before = await currentSite(this.#context);
    const [other, described] = await Promise.all([
      this.#contact.exchange(before, isPrimary(before)).catch(messageOf),
      describeRound(this.#context),
    ]);
    const site = await currentSite(this.#context);
    // Hide the stop reason once this site no longer follows. A lagging coordinator would advise the promotion that has just run.
    const round = described && site.phase !== 'following' ? withoutStop(described) : described;
    const setAside = [...site.setAside.values()].sort((one, next) => next.records - one.records);
    const pointAgeMs = this.#contact.pointAgeMs(site);
    const ofOther = typeof other === 'string' ? '' : stopOfOther(before, site, other);
    const stopReason = ofOther || (round?.stopReason ?? '');
    const problems = [
      stopReason,
      ...(typeof other === 'string' ? [other] : this.#differences(other)),
      round?.problem ?? silentCoordinator,
      lackText(round?.lacking),
    ];
    return {
      phase: site.phase,
      era: site.era,
      otherClusterId: site.other.clusterId,
      otherAddresses: site.other.addresses,
      otherPhase: typeof other === 'string' ? '' : other.phase,
      ...(pointAgeMs !== undefined && { pointAgeMs }),
      ...(site.point && { pointTakenAtMs: site.point.takenAtMs, incomplete: site.point.incomplete }),
      remainingOffsets: round?.remainingOffsets ?? 0,
      problems: [...new Set(problems)].filter((problem) => problem !== ''),
      isStopped: stopReason !== '',
      setAsideRecords: setAside.reduce((sum, { records }) => sum + records, 0),
      setAside: setAside.slice(0, setAsideListedMax),
    };
  }

  async change({ action, force, acceptIncomplete }: ChangeSiteRequest): Promise<void> {
    const context = this.#context;
    const site = await currentSite(context);
    switch (action) {
      case 'switch':
        return site.phase === 'promoting' ? undefined : this.#beginSwitch(site, acceptIncomplete);
      case 'promote':
        if (site.phase === 'following' && !force) await this.#rejectIfPrimaryResponds(site);
        return enterPhase(context, anyVersion, 'promoting', { acceptsIncomplete: acceptIncomplete });
      case 'rewind':
        return this.#beginRewind(site);
      case 'startDrill':
        return site.phase === 'drill' ? undefined : enterPhase(context, anyVersion, 'drillStarting');
      case 'endDrill':
        return enterPhase(context, anyVersion, 'drillEnding');
      case 'unpair':
        return changeSite(context, anyVersion, { kind: 'unpair', force, nowMs: Math.floor(context.clock.wallMs()) });
      default:
        throw refusal('The action is one of switch, promote, rewind, startDrill, endDrill and unpair.');
    }
  }

  async #beginRewind(site: StandbyState): Promise<void> {
    if (site.phase !== 'following') throw refusal(wrongPhase(site.phase));
    if (decodeSyncState(site).kind === 'rewinding') return;
    const round = await describeRound(this.#context);
    if (round === undefined) throw new RpcError('unavailable', silentCoordinator);
    if (round.stopReason === '' || site.point === undefined)
      throw refusal('This standby has not stopped, so there is nothing to rewind; see "ottla standby status".');
    await changeSite(this.#context, site.version, {
      kind: 'copy',
      records: joinEncodedRecords([]),
      point: pointDuringRewind(site.point),
    });
  }

  async #beginSwitch(site: StandbyState, acceptsIncomplete: boolean): Promise<void> {
    if (site.phase !== 'following') throw refusal(wrongPhase(site.phase));
    const other = await this.#contact.exchange(site).catch((error: unknown) => {
      throw refusal(
        `A switch needs both sites; if the primary is lost, run "ottla standby promote". ${messageOf(error)}`,
      );
    });
    if (other.phase === 'closing' || other.phase === 'replaced') return;
    const [difference] = this.#differences(other);
    if (difference !== undefined) throw refusal(difference);
    const round = await describeRound(this.#context);
    if (round !== undefined && round.stopReason !== '') throw refusal(round.stopReason);
    if ((this.#contact.pointAgeMs(site) ?? Infinity) > switchAgeMsMax)
      throw refusal(
        `The standby has no complete point of the last ${switchAgeMsMax / 1000} s, so a switch would stop the writes for long; see "ottla standby status".`,
      );
    const lack = acceptsIncomplete ? '' : lackText(round?.lacking);
    if (lack !== '') throw refusal(lack);
    await this.#client.call(sitesService.closeSite, { era: site.era });
  }

  async #rejectIfPrimaryResponds(site: StandbyState): Promise<void> {
    const other = await this.#contact.exchange(site).catch(() => undefined);
    if (other === undefined || !isPrimary(other)) return;
    // A standby that has stopped refuses a switch, so that would be no advice.
    const stopReason = whyEraIsLost(site, other) ?? (await describeRound(this.#context))?.stopReason ?? '';
    throw refusal(
      stopReason === ''
        ? 'The primary responds. "ottla standby switch" loses nothing; --force promotes all the same, and gives up the writes after the point.'
        : `The primary responds, so a promotion needs --force. ${stopReason}`,
    );
  }

  #differences({ settings }: SiteReport): string[] {
    return this.#context.sharedSettings.flatMap((own, index) =>
      own === settings[index]
        ? []
        : [`This site has ${own}, and the other one ${settings[index]}. Give the nodes of both the same setting.`],
    );
  }
}

function withoutStop(round: DescribeOwnRoundResponse): DescribeOwnRoundResponse {
  return round.stopReason === '' ? round : { ...round, stopReason: '', problem: '' };
}

/** Why the standby has stopped following, by the other site's report. Empty if this site's phase has changed since it asked (`before`). */
function stopOfOther(before: StandbyState, site: StandbyState, other: OtherReport): string {
  if (site.phase !== before.phase) return '';
  return whyEraIsLost(before, other) ?? (other.phase === 'following' ? other.stopReason : '');
}

/** Empty if the standby lacks nothing. */
function lackText(lacking: readonly SiteLack[] = []): string {
  const [first] = lacking;
  if (first === undefined) return '';
  const offsets = lacking.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
  return `The standby has deleted the oldest ${counted(offsets, 'offset')} of ${counted(lacking.length, 'partition')}, which the primary still has, such as those below ${first.endOffset} of ${first.topic}-${first.partition}. Wait until the primary deletes them too, or give them up with "ottla standby switch --accept-incomplete".`;
}
