export { type MirrorContext, mirrorFieldsOf } from './context.ts';
export type { PartitionCopy } from './copy/copy-status.ts';
export { declareMirrorMetrics } from './copy/metrics.ts';
export { type MirrorRules, mirrorRules } from './core/rules.ts';
export { NodeMirroring } from './node-mirroring.ts';
export { declareSyncMetrics } from './sync/metrics.ts';
export type { HttpGet } from './sync/sync-context.ts';
