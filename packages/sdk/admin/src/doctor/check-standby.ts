/**
 * The checks of `ottla doctor` for a site, which is one of two paired clusters. They report a standby whose point, its last consistent copy
 * of the primary, is old or missing. They also report files with data that the site has set aside: removed from its logs, and saved.
 */
import { counted, nodesText } from '@ottla/base';
import { standbyAgeWarningMs } from '../limits.ts';
import type { StandbyStatus } from '../standby/standby-types.ts';
import { type Finding, fine, warning } from './finding.ts';

/** The findings of `ottla doctor` for the status of a site. One that is not paired has findings only for the files that it keeps. */
export function checkStandby(status: StandbyStatus): Finding[] {
  return [...checkProtection(status), ...checkSetAside(status), ...checkKept(status), ...checkUnreported(status)];
}

function checkSetAside({ setAsideFiles }: StandbyStatus): Finding[] {
  const [first] = setAsideFiles;
  if (first === undefined) return [];
  return [
    warning(
      'standby',
      `this site has set aside data that its topics and metadata do not have, in ${counted(setAsideFiles.length, 'file')} such as ${first.path} on node ${first.nodeId}`,
      '"ottla standby status" lists the files; recover what you need, and then move or delete them',
    ),
  ];
}

function checkKept({ keptPaths }: StandbyStatus): Finding[] {
  return keptPaths.map(({ nodeId, path }) =>
    warning(
      'standby',
      `node ${nodeId} keeps ${path}, because this site may have lost data`,
      '"ottla doctor" says what it has, and when to delete it',
    ),
  );
}

/** Reports brokers that have not listed their files. Otherwise the warning about a file would disappear when its broker stops. */
function checkUnreported({ phase, unreportedNodeIds }: StandbyStatus): Finding[] {
  if (phase === 'unpaired' || unreportedNodeIds.length === 0) return [];
  return [
    warning(
      'standby',
      `the set-aside files of ${nodesText(unreportedNodeIds)} are unknown`,
      'a broker reports them only while it runs; start it',
    ),
  ];
}

function checkProtection({ phase, otherPhase, otherClusterId, pointAgeMs, problems }: StandbyStatus): Finding[] {
  const finding = (
    level: Finding['level'],
    found: string,
    remedy = 'run "ottla standby status" on both sites',
  ): Finding[] => [{ level, check: 'standby', node: undefined, found, remedy }];
  if (phase === 'unpaired') return [];
  const [problem] = problems;
  if (problem !== undefined) return finding('problem', problem);
  if (pointAgeMs === undefined)
    return finding('warning', 'the standby has no complete point, so a disaster would lose more than the last writes');
  const age = `the standby's point is ${Math.round(pointAgeMs / 1000)} s old`;
  if (phase === 'drill' || otherPhase === 'drill')
    return finding(
      'warning',
      `${age}, and a drill keeps it from copying`,
      'run "ottla standby drill end" on the standby',
    );
  return pointAgeMs >= standbyAgeWarningMs
    ? finding('problem', age)
    : [
        fine(
          'standby',
          undefined,
          `paired with ${otherClusterId}, as its ${phase === 'primary' ? 'primary' : 'standby'}; ${age}`,
        ),
      ];
}
