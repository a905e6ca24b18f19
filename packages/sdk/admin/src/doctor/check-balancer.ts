/** The check of `ottla doctor` for the balancer: whether it replaces lost replicas, and what prevents that. Pure. */
import { counted } from '@ottla/base';
import type { BalancerStatus } from '../moves/balancer-admin.ts';
import { type Finding, fine, warning } from './finding.ts';

const check = 'balancer';

export function checkBalancer(status: BalancerStatus): readonly Finding[] {
  // A single broker has nowhere to move its replicas.
  if (status.brokers.length < 2) return [];
  if (status.state === 'off') return [offFinding(status)];
  if (status.state === 'paused' || status.state === 'stopped') return [haltFinding(status)];
  const obstacles = status.obstacles.map(({ reason, nodeId, found, remedy }): Finding => {
    return { level: reason === 'repair' ? 'problem' : 'warning', check, node: nodeId, found, remedy };
  });
  return status.state === 'blocked'
    ? obstacles
    : [fine(check, undefined, `mode ${status.mode}: ${status.summary}`), ...obstacles];
}

function offFinding({ modeChosen }: BalancerStatus): Finding {
  if (modeChosen) return fine(check, undefined, 'mode off: only commands move replicas');
  const found = 'off, because an earlier version has created the cluster: the replicas of a lost node are not replaced';
  const remedy =
    '"ottla cluster balancer status" shows what it would move; decide with "ottla cluster balancer mode balance", or repair, or off';
  return warning(check, found, remedy);
}

function haltFinding({ state, summary, blockedRepairs }: BalancerStatus): Finding {
  const waiting = blockedRepairs > 0 ? `; it does not replace ${counted(blockedRepairs, 'lost replica')}` : '';
  return {
    level: blockedRepairs > 0 ? 'problem' : 'warning',
    check,
    node: undefined,
    found: state + waiting,
    remedy: summary,
  };
}

/** The lost brokers on which no partition depends any more. */
export function replacedBrokers(status: BalancerStatus | undefined): readonly number[] {
  return (status?.brokers ?? [])
    .filter(({ state, replicas }) => state === 'lost' && replicas === 0)
    .map(({ id }) => id);
}

/** Adds to the remedy of a finding that the balancer is already repairing the partitions, or will do so. */
export function withRepairs(finding: Finding, status: BalancerStatus | undefined): Finding {
  if (finding.level === 'ok' || (status?.state !== 'moving' && status?.state !== 'waiting')) return finding;
  const isRepairing = status.moves.some(({ reason }) => reason === 'repair');
  if (!isRepairing && !status.brokers.some(({ state, replicas }) => state === 'away' && replicas > 0)) return finding;
  const what = isRepairing
    ? 'The balancer is replacing the replicas of lost nodes'
    : 'The balancer will replace the replicas of a node that stays away, if another broker can take them';
  return { ...finding, remedy: `${finding.remedy}. ${what}: see ottla cluster balancer status` };
}
