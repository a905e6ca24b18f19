/** Describes the damaged and the repaired replicas of this broker, for `ottla doctor`. */
import type { LogManager, PartitionLog } from '@ottla/log';
import { repairShownMs, unconfirmedShownMax } from '../limits.ts';
import type { RepairObstacle, Replica, ReplicaRepairs } from './replica-repairs.ts';
import type { SetAsideRecords } from './set-aside-records.ts';

/** See `DamagedReplica` in `diagnosis.proto`. */
export interface DamagedReplica extends Replica {
  readonly state:
    | RepairObstacle
    | 'waiting'
    | 'copying'
    | 'oldFilesKept'
    | 'rebuilt'
    | 'copied'
    | 'diverged'
    | 'setAside'
    | 'unconfirmed';
  readonly path: string;
  readonly reason: string;
}

/** Without `repairs` the broker does not replicate. Replicas that need the operator come first. */
export function damagedReplicas(
  logManager: Pick<LogManager, 'logs' | 'offline' | 'setAsideLogs'>,
  repairs: Pick<ReplicaRepairs, 'obstacleOf' | 'differs'> | undefined,
  nowMs: number,
  setAside?: Pick<SetAsideRecords, 'files' | 'blocked'>,
): readonly DamagedReplica[] {
  const damaged = ({ topicId, partition }: Replica, path: string, reason: string): DamagedReplica => {
    const state = repairs === undefined ? 'noSource' : (repairs.obstacleOf({ topicId, partition }) ?? 'waiting');
    return { topicId, partition, state, path, reason };
  };
  const logs = [...logManager.logs.values()];
  const files = (setAside?.files ?? []).map(
    ({ topicId, partition, path, startOffset, endOffset, isCommitted }): DamagedReplica => {
      const reason = `offsets ${startOffset} to ${endOffset - 1}`;
      return { topicId, partition, state: isCommitted ? 'setAside' : 'unconfirmed', path, reason };
    },
  );
  return [
    ...Array.from(setAside?.blocked ?? [], ([{ log }, reason]): DamagedReplica => {
      return { topicId: log.topicId, partition: log.partition, state: 'diverged', path: pathOf(log, ''), reason };
    }),
    ...files.filter(({ state }) => state === 'setAside'),
    ...logs.flatMap((log) =>
      log.damage === undefined ? [] : damaged(log, pathOf(log, log.damage.file), log.damage.reason),
    ),
    ...logManager.offline.filter(({ isDamaged }) => isDamaged).map((log) => damaged(log, log.directory, log.message)),
    ...[...logManager.setAsideLogs.values()].map((log): DamagedReplica => {
      const { topicId, partition, oldFiles } = log;
      const state = repairs?.differs(log) === true ? 'oldFilesKept' : 'copying';
      return { topicId, partition, state, path: oldFiles[0]?.directory ?? '', reason: '' };
    }),
    ...logs.flatMap((log) => lastRepairOf(log, nowMs) ?? []),
    ...files.filter(({ state }) => state === 'unconfirmed').slice(-unconfirmedShownMax),
  ];
}

function lastRepairOf(log: PartitionLog, nowMs: number): DamagedReplica | undefined {
  const last = log.describe().repairs.at(-1);
  if (last === undefined || nowMs - last.repairedMs > repairShownMs) return undefined;
  const { topicId, partition } = log;
  return {
    topicId,
    partition,
    state: last.file === '' ? 'copied' : 'rebuilt',
    path: pathOf(log, last.file),
    reason: '',
  };
}

function pathOf(log: PartitionLog, file: string): string {
  const { directory } = log.describe();
  return file === '' ? directory : `${directory}/${file}`;
}
