export type { Point } from './bucket/catalog.ts';
export { NodeStorage, type NodeStorageOptions } from './node-storage.ts';
export { Backup, type OpenPoint, type RestoredRecords, restoredLogSettings } from './restore/restore.ts';
export { restoredImage } from './restore/restored-image.ts';
export { type TierRules, tierRules } from './rules.ts';
