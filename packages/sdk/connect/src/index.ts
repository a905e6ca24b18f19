/** The internal entry, for the packages of this repository. Users get `public.ts`. */
export * from './decimal.ts';
export * from './double-text.ts';
export * from './errors.ts';
export { sinkBatchRecordsDefault } from './limits.ts';
export * from './main.ts';
export * from './parse-config.ts';
export * from './plugin.ts';
export type * from './rebuild.ts';
export * from './record.ts';
export * from './schema.ts';
export * from './settings.ts';
export * from './testing/contract.ts';
export * from './testing/sink-harness.ts';
export * from './testing/source-harness.ts';
