export type { Point, PointSecurity } from './bucket/catalog.ts';
export { NodeStorage, type NodeStorageOptions } from './node-storage.ts';
export { restoredLogSettings } from './restore/copy-partitions.ts';
export type { OpenPoint } from './restore/open-point.ts';
export { Backup, type RestoredRecords } from './restore/restore.ts';
export { restoredImage } from './restore/restored-image.ts';
export { type TierRules, tierRules } from './rules.ts';
