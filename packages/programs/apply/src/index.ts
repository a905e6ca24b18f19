export { type ApplyOptions, type ApplyResult, applyFile } from './apply.ts';
export { ApplyError } from './apply-error.ts';
export { applyAtStart, type StartedCluster } from './at-start.ts';
export { exportCluster, yamlOf } from './export.ts';
export { readClusterFile } from './main.ts';
export { type Section, sections } from './model.ts';
export type { ChangeDescription } from './plan/change.ts';
