/** The checks that the suites with real processes share with the simulations. */
export * from './checkers/linearizability/check-linearizability.ts';
export * from './checkers/linearizability/check-revisions.ts';
export * from './checkers/linearizability/key-call.ts';
export * from './checkers/linearizability/recorder.ts';
export { type KeyEvent, KeyHistory, keyNames, type SeenRecord } from './keys/history.ts';
export { compareWithScan, continueKeys, recordedAppend } from './keys/operations.ts';
export { type Attempt, type JobData, QueueHistory } from './queues/history.ts';
export { TransferAudit } from './transfers/audit.ts';
export { accountsTopic, Bank, type Booking, receiptsTopic, type TransferResult } from './transfers/bank.ts';
