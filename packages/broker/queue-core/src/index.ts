export { Queue } from './queue.ts';
export { needsLoad, readsKeys } from './rules.ts';
export * from './types.ts';
