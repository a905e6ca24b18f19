/** The status of a site, for people. */
import type { StandbyPhase, StandbyStatus } from '@ottla/admin';
import { counted, nodesText } from '@ottla/base';
import { durationText } from '../output/duration-text.ts';
import { printLines, printTable } from '../output/print.ts';

export const phaseWords: Readonly<Record<StandbyPhase, string>> = {
  unpaired: 'is not paired; "ottla standby pair --help" says how to add a standby cluster',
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
  const { clusterId, phase, otherClusterId, otherAddresses, otherPhase, incomplete, remainingOffsets } = status;
  printLines(`this site, cluster ${clusterId}, ${phaseWords[phase]}`);
  if (phase === 'unpaired') {
    printSetAside(status);
    printOtherFiles(status);
    return;
  }
  printLines(
    `the other site, cluster ${otherClusterId} (${otherAddresses}), ${otherPhase === undefined ? 'does not respond' : phaseWords[otherPhase]}`,
    protection(status),
  );
  if (phase === 'following' && status.era > 0)
    printLines('this site sends Kafka clients away: its Kafka ports are closed until it is the primary again');
  if (remainingOffsets > 0) printLines(`the next point lacks ${counted(remainingOffsets, 'offset')}`);
  if (incomplete.length > 0)
    printLines(
      `${phase === 'primary' ? 'incomplete at the promotion' : 'incomplete until the next point'}: ${incomplete.join(', ')}`,
    );
  for (const problem of status.problems) printLines(`problem: ${problem}`);
  if (phase === 'following' && otherPhase === undefined && status.pointTakenAtMs !== undefined)
    printLines('if the primary is lost, "ottla standby promote" opens this site');
  printSetAside(status);
  printOtherFiles(status);
}

function printOtherFiles({ keptPaths, unreportedNodeIds }: StandbyStatus): void {
  for (const { nodeId, path } of keptPaths)
    printLines(`warning: node ${nodeId} keeps ${path}; "ottla doctor" says what it has, and when to delete it`);
  if (unreportedNodeIds.length > 0)
    printLines(
      `warning: the set-aside files of ${nodesText(unreportedNodeIds)} are unknown; a broker reports them only while it runs`,
    );
}

function printSetAside({ setAside, setAsideFiles, setAsideRecords }: StandbyStatus): void {
  if (setAsideFiles.length === 0) {
    // The files were removed.
    if (setAside.length > 0)
      printLines(`this site has set aside ${counted(setAsideRecords, 'record')} in this era; --json lists their files`);
    return;
  }
  const ranges = new Map(setAside.map((range) => [`${range.nodeId} ${range.path}`, range]));
  printLines(
    '',
    `warning: this site has set data aside in ${counted(setAsideFiles.length, 'file')}. Recover what you need, and then move or delete them`,
  );
  printTable(
    ['CONTENT', 'NODE', 'FILE'],
    setAsideFiles.map(({ nodeId, path }) => [contentOf(path, ranges.get(`${nodeId} ${path}`)), nodeId, path]),
  );
  printLines(
    '"ottla record dump FILE --json" reads a .log file on its node; a .jsonl file has the former keys, schemas, configs and ACLs',
  );
  if (setAside.some(({ topic }) => topic.startsWith('__')))
    printLines('topics that start with __ have offsets and states, which nobody needs to write again');
}

/** The metadata counts the records of this era. For other files, the name has the partition and the offsets. */
function contentOf(path: string, range: StandbyStatus['setAside'][number] | undefined): string {
  if (range !== undefined)
    return `${counted(range.records, 'record')} of ${range.topic}-${range.partition}, offsets ${range.startOffset}-${range.endOffset - 1}`;
  if (path.endsWith('.jsonl')) return 'metadata';
  const [, partition, start, end] =
    /\/era-\d+(?:\.rewind-\d+)?\.([^/]+)\.(\d+)-(\d+)--?\d+\.\w+\.log$/.exec(path) ?? [];
  return partition === undefined ? 'unknown' : `records of ${partition}, offsets ${start}-${Number(end) - 1}`;
}

function protection({ pointAgeMs, phase, otherPhase }: StandbyStatus): string {
  if (otherPhase === 'replaced' || otherPhase === 'returning')
    return 'new writes are unprotected until the other site has become the standby; "ottla standby status" there shows its progress, or what stops it';
  if (pointAgeMs === undefined) return 'no complete point of the standby is known, so count nothing as protected';
  const age = `the newest complete point is ${durationText(pointAgeMs)} old`;
  return phase === 'drill' || otherPhase === 'drill'
    ? `${age}; all later writes to the primary are unprotected until "ottla standby drill end"`
    : age;
}
