/** The status of a site, for people. */
import type { StandbyPhase, StandbyStatus } from '@ottla/admin';
import { durationText } from '../output/duration-text.ts';
import { printLines, printTable } from '../output/print.ts';
import { counted } from './client-options.ts';

export const phaseWords: Readonly<Record<StandbyPhase, string>> = {
  unpaired: 'is not paired; "ottla standby pair --help" says how to add a second site',
  primary: 'is the primary',
  closing: 'is closed for a switch',
  replaced: 'is closed, and waits for the new primary',
  returning: 'becomes the standby, and sets aside any record that only it has',
  following: 'is the standby',
  promoting: 'is being promoted',
  drillStarting: 'is the standby, and starts a drill',
  drill: 'is the standby, and is open for a drill; its writes will be discarded',
  drillEnding: 'is the standby, and discards the writes of a drill',
};

export function printStandby(status: StandbyStatus): void {
  const { clusterId, phase, otherClusterId, otherAddresses, otherPhase, incomplete, remainingOffsets, setAside } =
    status;
  printLines(`this site, cluster ${clusterId}, ${phaseWords[phase]}`);
  if (phase === 'unpaired') return;
  printLines(
    `the other site, cluster ${otherClusterId} (${otherAddresses}), ${otherPhase === undefined ? 'does not respond' : phaseWords[otherPhase]}`,
    protection(status),
  );
  if (remainingOffsets > 0) printLines(`the next point lacks ${counted(remainingOffsets, 'offset')}`);
  if (incomplete.length > 0)
    printLines(
      `${phase === 'primary' ? 'incomplete at the promotion' : 'incomplete until the next point'}: ${incomplete.join(', ')}`,
    );
  for (const problem of status.problems) printLines(`problem: ${problem}`);
  if (phase === 'following' && otherPhase === undefined && status.pointTakenAtMs !== undefined)
    printLines('if the primary is lost, "ottla standby promote" opens this site');
  if (setAside.length === 0) return;
  const internal = setAside
    .filter(({ topic }) => topic.startsWith('__'))
    .reduce((sum, { records }) => sum + records, 0);
  printLines(
    '',
    `this site has set aside ${counted(status.setAsideRecords, 'record')}; "ottla record dump FILE --json" reads them on their node`,
    ...(internal > 0
      ? [`${internal} of them are offsets and states in internal topics, which nobody needs to write again`]
      : []),
  );
  printTable(
    ['TOPIC', 'PARTITION', 'OFFSETS', 'RECORDS', 'NODE', 'FILE'],
    setAside.map((one) => [
      one.topic,
      one.partition,
      `${one.startOffset}-${one.endOffset - 1}`,
      one.records,
      one.nodeId,
      one.path,
    ]),
  );
  printLines(
    'deleted files stay in this list; files of earlier disasters are not listed, and stay in the same directories',
  );
  if (phase === 'following')
    printLines(
      'after a disaster, logs/set-aside/era-N.metadata.jsonl on the broker with the lowest id has the former keys, schemas and configs',
    );
}

function protection({ pointAgeMs, phase, otherPhase }: StandbyStatus): string {
  if (otherPhase === 'replaced' || otherPhase === 'returning')
    return 'new writes are protected when the other site has become the standby, which it does by itself';
  if (pointAgeMs === undefined) return 'no complete point of the standby is known, so count nothing as protected';
  const age = `the newest complete point is ${durationText(pointAgeMs)} old`;
  return phase === 'drill' || otherPhase === 'drill'
    ? `${age}; all later writes to the primary are unprotected until "ottla standby drill end"`
    : age;
}
