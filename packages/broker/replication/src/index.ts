export * from './follower/compare-logs.ts';
export * from './follower/removed-records.ts';
export * from './leader/isr.ts';
export * from './leader/leader-state.ts';
export * from './leader/messages.ts';
export { stepLeader } from './leader/step-leader.ts';
export type { WaitId } from './leader/wait-queue.ts';
export * from './replication-rules.ts';
