/**
 * Decides when a comparison of logs ends (the unclean recovery of KIP-966). In a comparison, the replicas of a partition without a leader
 * report their logs. The last complete replicas are its last ISR and its eligible leaders.
 *
 *     begun --a last complete replica reports--> timed wait --all have reported, or the time is over--> the most complete log leads
 *
 * The first wait has no limit, because committed records may be on no other replica. Only an unclean election ends it.
 *
 * INV-ELECT-1: no election loses a committed record that a reachable replica holds, unless the topic allows unclean ones.
 */
import type { BrokerId } from '@ottla/base';
import type { MetadataImage } from '../image.ts';
import { isActive } from '../state/broker.ts';
import { completeReplicas, type PartitionState, type ReportedLog } from '../state/partition.ts';
import { commonEnd, mostComplete } from './most-complete.ts';

type Brokers = MetadataImage['brokers'];

/**
 * Whose reports a comparison needs. `all`: those of `awaitedReplicas`. `lastComplete`: the timeout has passed, so that of one last complete
 * replica. `active`: those of the active brokers, if the topic allows unclean elections. `nobody`: an unclean election was requested.
 */
export type ComparisonWait = 'all' | 'lastComplete' | 'active' | 'nobody';

export interface ComparisonResult {
  readonly leader: BrokerId;
  /** The replicas that lack records of the leader. */
  readonly behind: readonly BrokerId[];
  /** A replica that did not report may have more committed records. */
  readonly isUnclean: boolean;
}

/** The replica with the most complete log, once the replicas that `wait` demands have reported. Undefined until then. */
export function comparisonResult(
  state: PartitionState,
  brokers: Brokers,
  wait: ComparisonWait,
): ComparisonResult | undefined {
  const awaited = awaitedReplicas(state, brokers);
  const isTimed = isWaitTimed(state, brokers);
  const hasReported = (id: BrokerId): boolean => currentReport(state, brokers, id) !== undefined;
  const isOver = {
    all: awaited.length === 0,
    lastComplete: isTimed,
    active: state.replicas.every((id) => hasReported(id) || !isActive(brokers.get(id))),
    nobody: true,
  }[wait];
  const logs = readableLogs(state, brokers);
  const best = isOver ? mostComplete(state, logs) : undefined;
  if (best === undefined) return undefined;
  return {
    leader: best.brokerId,
    behind: logs.filter((log) => commonEnd(log, best) < best.endOffset).map(({ brokerId }) => brokerId),
    isUnclean: !isTimed || (awaited.length > 0 && state.comparison?.awaitsAbsent === true),
  };
}

/** The replicas whose logs a comparison waits for. Empty without a comparison. */
export function awaitedReplicas(state: PartitionState, brokers: Brokers): readonly BrokerId[] {
  const { comparison, replicas } = state;
  if (comparison === undefined) return [];
  const needed = isWaitTimed(state, brokers) ? [] : completeReplicas(state);
  return replicas.filter((id) => {
    if (needed.includes(id)) return true;
    const report = currentReport(state, brokers, id);
    return comparison.awaitsAbsent
      ? brokers.has(id) && !isReadable(report)
      : isActive(brokers.get(id)) && report === undefined;
  });
}

/** Whether one of the last complete replicas has reported, so that `unclean.recovery.timeout.ms` limits the wait. */
export function isWaitTimed(state: PartitionState, brokers: Brokers): boolean {
  return completeReplicas(state).some((id) => isReadable(currentReport(state, brokers, id)));
}

/** A report counts while its broker is in service with the same epoch, because a restart may change the log. */
export function currentReport({ comparison }: PartitionState, brokers: Brokers, id: BrokerId): ReportedLog | undefined {
  const broker = brokers.get(id);
  if (!isActive(broker)) return undefined;
  return comparison?.logs.find(({ brokerId, brokerEpoch }) => brokerId === id && brokerEpoch === broker.epoch);
}

function readableLogs(state: PartitionState, brokers: Brokers): readonly ReportedLog[] {
  return state.replicas.map((id) => currentReport(state, brokers, id)).filter(isReadable);
}

function isReadable(log: ReportedLog | undefined): log is ReportedLog {
  return log !== undefined && log.endOffset >= 0;
}
