/** Internals that released versions of `ottla` export. They keep working, and this list does not grow. */
export {
  /** @deprecated An internal of the `ottla` command. */
  type AssembledNode,
  /** @deprecated An internal of the `ottla` command. */
  type AssembleOptions,
  /** @deprecated An internal of the `ottla` command. */
  allSettings,
  /** @deprecated An internal of the `ottla` command. */
  type BackupLocation,
  /** @deprecated An internal of the `ottla` command. */
  banner,
  /** @deprecated An internal of the `ottla` command. */
  configNameProblem,
  /** @deprecated An internal of the `ottla` command. */
  createMemoryDisk,
  /** @deprecated An internal of the `ottla` command. */
  environmentNameOf,
  /** @deprecated An internal of the `ottla` command. */
  environmentSource,
  /** @deprecated An internal of the `ottla` command. */
  environmentWarnings,
  /** @deprecated An internal of the `ottla` command. */
  fileSource,
  /** @deprecated An internal of the `ottla` command. */
  flagOf,
  /** @deprecated An internal of the `ottla` command. */
  foreignVariable,
  /** @deprecated An internal of the `ottla` command. */
  hasBucket,
  /** @deprecated An internal of the `ottla` command. */
  hasDefaultMemory,
  /** @deprecated An internal of the `ottla` command. */
  isSecurityFile,
  /** @deprecated An internal of the `ottla` command. */
  type ListedBackupPoint,
  /** @deprecated An internal of the `ottla` command. */
  type LostBackupObject,
  /** @deprecated An internal of the `ottla` command. */
  type MemoryDisk,
  /** @deprecated An internal of the `ottla` command. */
  mirrorSettings,
  /** @deprecated An internal of the `ottla` command. */
  type NodeSettingDeclarations,
  /** @deprecated An internal of the `ottla` command. */
  type NodeSettings,
  /** @deprecated An internal of the `ottla` command. */
  nodeSettings,
  /** @deprecated An internal of the `ottla` command. */
  type PlatformChoice,
  /** @deprecated An internal of the `ottla` command. */
  type ProcessControl,
  /** @deprecated An internal of the `ottla` command. */
  type RecoveredNode,
  /** @deprecated An internal of the `ottla` command. */
  type RecoverNodeOptions,
  /** @deprecated An internal of the `ottla` command. */
  type RestoreBackupOptions,
  /** @deprecated An internal of the `ottla` command. */
  type RestoredBackup,
  /** @deprecated An internal of the `ottla` command. */
  type RestoredOffsets,
  /** @deprecated An internal of the `ottla` command. */
  type RestoredSecurity,
  /** @deprecated An internal of the `ottla` command. */
  type RestoredSnapshot,
  /** @deprecated An internal of the `ottla` command. */
  type RestoreSnapshotOptions,
  /** @deprecated An internal of the `ottla` command. */
  resolveImageSettings,
  /** @deprecated An internal of the `ottla` command. */
  resolveNodeSettings,
  /** @deprecated An internal of the `ottla` command. */
  type SecurityFile,
  /** @deprecated An internal of the `ottla` command. */
  type SnapshotDescription,
  /** @deprecated An internal of the `ottla` command. */
  type SnapshotWriter,
  /** @deprecated An internal of the `ottla` command. */
  type SourceProblem,
  /** @deprecated An internal of the `ottla` command. */
  settingNameOf,
  /** @deprecated An internal of the `ottla` command. */
  settingNames,
  /** @deprecated An internal of the `ottla` command. */
  settingsFileBytesMax,
  /** @deprecated An internal of the `ottla` command. */
  snapshotWriter,
  /** @deprecated An internal of the `ottla` command. */
  storageSettings,
  /** @deprecated An internal of the `ottla` command. */
  tlsSettingDeclarations,
  /** @deprecated An internal of the `ottla` command. */
  typedConfig,
  /** @deprecated An internal of the `ottla` command. */
  typedConfigProblem,
  /** @deprecated An internal of the `ottla` command. */
  type VerifiedBackup,
  /** @deprecated An internal of the `ottla` command. */
  type VerifyBackupOptions,
} from './index.ts';
export {
  /** @deprecated An internal of the `ottla` command. Use `startNode`. */
  assembleNode,
  /** @deprecated An internal of the `ottla` command. */
  initSecurity,
  /** @deprecated An internal of the `ottla` command. */
  issueCertificates,
  /** @deprecated An internal of the `ottla` command. */
  listBackupPoints,
  /** @deprecated An internal of the `ottla` command. */
  readLogFile,
  /** @deprecated An internal of the `ottla` command. */
  recoverNode,
  /** @deprecated An internal of the `ottla` command. */
  renewCertificates,
  /** @deprecated An internal of the `ottla` command. */
  restoreBackup,
  /** @deprecated An internal of the `ottla` command. */
  restoreSnapshot,
  /** @deprecated An internal of the `ottla` command. */
  runBrokers,
  /** @deprecated An internal of the `ottla` command. Use `startNode`. */
  runNode,
  /** @deprecated An internal of the `ottla` command. */
  runSupervised,
  /** @deprecated An internal of the `ottla` command. Use `startNode`. */
  startNodeWith,
  /** @deprecated An internal of the `ottla` command. */
  verifyBackup,
} from './lazy-exports.ts';
