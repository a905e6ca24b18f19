/** The internal entry, for the packages of this repository. Users get `ottla.ts`. */
export { ottlaVersion } from '@ottla/base';
export type { StartClusterOptions } from './cluster/cluster-options.ts';
export type { Cluster } from './embedded/cluster.ts';
export type { ClusterClock } from './embedded/cluster-clock.ts';
export type { ClusterClientPlatform } from './embedded/machine.ts';
export type { FailingApi } from './embedded/planned-errors.ts';
export * from './embedded/start-cluster.ts';
export { resolveImageSettings } from './image/start-in-image.ts';
export * from './launch/memory-disk.ts';
export * from './launch/start-node.ts';
export * from './node/assemble.ts';
export type { NodePorts } from './node/ports-file.ts';
export { RestartNeeded } from './node/restart-needed.ts';
export * from './node-error.ts';
export { banner } from './process/process-io.ts';
export * from './process/run-node.ts';
export { replaceAuthority } from './security/replace-authority.ts';
export {
  initSecurity,
  issueCertificates,
  renewCertificates,
  type SecurityFile,
} from './security/security-directory.ts';
export type { TestSecurity } from './security/test-security.ts';
export { configNameProblem } from './settings/config-names.ts';
export { environmentWarnings } from './settings/environment-warnings.ts';
export { hasDefaultMemory } from './settings/memory.ts';
export { mirrorSettings } from './settings/mirror-settings.ts';
export * from './settings/node-settings.ts';
export { expectsPeers } from './settings/peer-port.ts';
export * from './settings/resolve.ts';
export * from './settings/sources.ts';
export { hasBucket, storageSettings } from './settings/storage-settings.ts';
export { tlsSettingDeclarations } from './settings/tls-settings.ts';
export { typedConfig, typedConfigProblem } from './settings/typed-configs.ts';
export type { BackupLocation } from './snapshot/backup-location.ts';
export { readLogFile } from './snapshot/log-file.ts';
export * from './snapshot/recover-node.ts';
export {
  type ListedBackupPoint,
  listBackupPoints,
  type RestoreBackupOptions,
  type RestoredBackup,
  type RestoredOffsets,
  type RestoredSecurity,
  restoreBackup,
} from './snapshot/restore-backup.ts';
export { type RestoredSnapshot, type RestoreSnapshotOptions, restoreSnapshot } from './snapshot/restore-snapshot.ts';
export { type SnapshotDescription, type SnapshotWriter, snapshotWriter } from './snapshot/snapshot-file.ts';
export * from './snapshot/verify-backup.ts';
export * from './supervisor/run-brokers.ts';
