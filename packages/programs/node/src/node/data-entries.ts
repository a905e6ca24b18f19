/** The files and folders at the top of a data directory. Code that creates one takes its name from here. */
export const dataEntries = {
  brokers: 'brokers',
  claimed: 'claimed',
  diskProbe: 'disk-probe.tmp',
  identity: 'node.json',
  kafkaVariables: 'kafka-variables',
  knownDirectories: 'founders.json',
  lastTime: 'last-time',
  leaving: 'leaving',
  lock: 'lock',
  logs: 'logs',
  metadata: 'metadata',
  metadataBeforeRecovery: 'metadata.before-recovery',
  newNode: 'new-node',
  ports: 'ports.json',
  protections: 'protections',
  recoveredMetadata: 'metadata.recovered',
  reserve: 'reserve',
  syncTimes: 'sync-times.tmp',
  unfinishedRestore: 'restoring',
  writeTest: '.write-test',
} as const;

const names: ReadonlySet<string> = new Set(Object.values(dataEntries));

/** Also true for the temporary file of an atomic write, and for a numbered copy such as `metadata.before-recovery-2`. */
export function isDataEntry(name: string): boolean {
  return names.has(name) || names.has(name.replace(/(\.new|\.tmp|(?<=recovery)-\d+)$/, ''));
}
