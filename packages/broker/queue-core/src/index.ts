export { Queue } from './queue.ts';
export * from './types.ts';
