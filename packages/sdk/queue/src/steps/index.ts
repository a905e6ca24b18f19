/** The part of a queue with steps that is loaded at its first use. */
export { describeRun } from './describe-run.ts';
export { startRunner } from './runner.ts';
export { requireSteps, signalJob, stepsOfJob } from './tools.ts';
