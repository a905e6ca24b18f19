export * from './disk-log-manager.ts';
export { JournalError } from './journal/replay.ts';
export * from './limits.ts';
export * from './log-manager.ts';
export * from './partition-log.ts';
export * from './reading/read-outcome.ts';
export * from './settings.ts';
export * from './writing/append-outcome.ts';
export * from './writing/pending-total.ts';
