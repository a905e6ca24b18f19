export type {
  JobEvent,
  JobPage,
  JobState,
  JobStatus,
  ListedJobState,
  ListJobsOptions,
  QueueDescription,
  QueuePartition,
  ScheduleDescription,
} from '@ottla/admin';
export { OttlaClientError, serdes } from '@ottla/client-core';
export type { AddedJob } from './added-job.ts';
export type { Duration } from './duration.ts';
export type { QueueEvent, QueueListener } from './event-feed.ts';
export { groupConfigsOf } from './group-configs.ts';
export { type Job, JobFailedError, type JobHandler, RejectJobError, RetryLaterError } from './job.ts';
export type { JobInfo, QueueTopic } from './job-codec.ts';
export type {
  AddOptions,
  Backoff,
  JobOptions,
  NewJob,
  Priority,
  QueueOptions,
  RateLimit,
  ScheduleTimes,
  WorkOptions,
} from './options.ts';
export { Queue } from './queue.ts';
export type { Worker } from './worker.ts';
