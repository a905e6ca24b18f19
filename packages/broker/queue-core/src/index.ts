export { Queue } from './queue.ts';
export { keepsLocks, needsLoad, readsKeys } from './rules.ts';
export * from './types.ts';
