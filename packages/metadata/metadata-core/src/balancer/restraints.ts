/** The reasons for which the balancer begins no moves, or only urgent ones. */
import { counted, nodesText } from '@ottla/base';
import { hasCapability, levelOf } from '../features/levels.ts';
import type { BrokerLoad, Layout } from './layout.ts';
import { isInService } from './rules.ts';

/** Nothing is begun or cancelled. */
export interface Halt {
  readonly state: 'off' | 'paused' | 'stopped';
  readonly summary: string;
}

export function haltOf(layout: Layout): Halt | undefined {
  const { mode, isModeChosen, isPaused } = layout.input.settings;
  if (mode === 'off') {
    const why = isModeChosen ? 'the mode is off' : 'off, because the cluster was created by an earlier version';
    return { state: 'off', summary: `${why}; "ottla cluster balancer mode balance" turns it on` };
  }
  if (isPaused) return { state: 'paused', summary: 'no move begins until "ottla cluster balancer resume"' };
  const summary = upgradeText(layout) ?? outageText(layout);
  return summary === undefined ? undefined : { state: 'stopped', summary };
}

/** Why an upgrade stops the balancer. Only brokers in service count, or one lost during an upgrade would never be replaced. */
function upgradeText({ input, brokers }: Layout): string | undefined {
  const { image, version } = input;
  if (!hasCapability(image, 'balancer'))
    return `the upgrade is not complete: the balancer needs feature level ${levelOf('balancer')}, and the cluster is at ${image.cluster.metadataLevel}; when every node runs this version, run "ottla cluster upgrade --execute"`;
  const others = brokers.filter(({ disk }) => disk !== undefined && disk.version !== version);
  if (others.length === 0) return undefined;
  return `an upgrade is running: the metadata leader has version ${version}, unlike ${idsText(others)}; the balancer continues when all have the same`;
}

/**
 * A broker that the operator has cordoned or unregistered is known to go, and is no sign of an outage. Each host has the same weight, which
 * its brokers share. So the loss of one machine is repaired, however many brokers it had.
 */
function outageText({ brokers, input }: Layout): string | undefined {
  const away = brokers.filter((broker) => !isInService(broker) && !broker.isLeaving && broker.presentCount > 0);
  const all = [...away, ...brokers.filter(isInService)];
  const total = hostsOf(all).length;
  const affected = hostsOf(away);
  const awayPercent = affected.reduce((sum, host) => sum + (100 * countOn(host, away)) / countOn(host, all), 0) / total;
  const { awayPercentMax } = input.settings;
  if (affected.length < 2 || awayPercent <= awayPercentMax) return undefined;
  if (total < all.length)
    return `brokers on ${affected.length} of ${total} hosts are out of service (${idsText(away)}), which is more than ${awayPercentMax} %; start them, or run "ottla cluster remove ID --host --execute" for each host that is lost`;
  return `${away.length} of ${total} brokers are out of service (${idsText(away)}), which is more than ${awayPercentMax} %; start them, or run "ottla cluster remove ID --execute" for each that is lost`;
}

function hostsOf(brokers: readonly BrokerLoad[]): readonly number[] {
  return [...new Set(brokers.map(({ hostId }) => hostId))];
}

function countOn(host: number, brokers: readonly BrokerLoad[]): number {
  return brokers.filter(({ hostId }) => hostId === host).length;
}

/** Why the moves for racks and shares wait; undefined if they need not. */
export function delayOf({ brokers, receivers, moving, input }: Layout): string | undefined {
  const away = brokers.filter(({ state, presentCount }) => state === 'away' && presentCount > 0);
  if (away.length > 0) return `${idsText(away)} may return`;
  if (!input.observed.isSettled) return 'brokers have just come or gone';
  const silent = receivers.filter(({ disk }) => disk === undefined);
  if (silent.length > 0) return `the report about the disk of ${idsText(silent)} is missing`;
  if (moving.some(({ state }) => state.reassignment?.origin === 'growth')) return 'topics are getting more replicas';
  const foreign = moving.filter(({ state }) => (state.reassignment?.origin ?? 'hand') === 'hand').length;
  return foreign > 0 ? `a command moves ${counted(foreign, 'partition')}` : undefined;
}

function idsText(brokers: readonly BrokerLoad[]): string {
  return nodesText(brokers.map(({ id }) => id));
}
