export type { QueueDescription, QueuePartition, ScheduleDescription } from '@ottla/admin';
export { OttlaClientError, serdes } from '@ottla/client-core';
export { type Job, type JobHandler, RejectJobError } from './job.ts';
export type { QueueTopic } from './job-codec.ts';
export type { AddOptions, Backoff, Duration, NewJob, QueueOptions, ScheduleTimes, WorkOptions } from './options.ts';
export { Queue } from './queue.ts';
export type { Worker } from './worker.ts';
