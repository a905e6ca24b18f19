/** A standby that protects less than it should. */
import { standbyAgeWarningMs } from '../limits.ts';
import type { StandbyStatus } from '../standby-types.ts';
import { type Finding, fine } from './finding.ts';

/** The findings of `ottla doctor` for the status of a site. A site that is not paired has none. */
export function checkStandby({ phase, otherPhase, otherClusterId, pointAgeMs, problems }: StandbyStatus): Finding[] {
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
