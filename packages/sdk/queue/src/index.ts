/** The internal entry, for the packages of this repository. Users get `public.ts`. */
export type {
  CancelJobOptions,
  DrainOptions,
  JobEvent,
  JobFailure,
  JobPage,
  JobState,
  JobStatus,
  ListableJobState,
  ListedJobState,
  ListJobsOptions,
  QueueDeletion,
  QueueDescription,
  QueuePartition,
  ScheduleDescription,
} from '@ottla/admin';
export type { Backoff } from '@ottla/client-core';
export {
  type AbortOptions,
  BufferFullError,
  type ClientErrorCode,
  ClosedError,
  ConnectionFailedError,
  DeserializationError,
  type Duration,
  type FailureOutcome,
  InvalidOptionError,
  InvalidStateError,
  JobFailedError,
  OttlaClientError,
  RejectJobError,
  RequestFailedError,
  RetryLaterError,
  SerializationError,
  StepFailedError,
  serdes,
  TimedOutError,
} from '@ottla/client-core';
export { CommitUnknownError, ProducerFencedError, TransactionFailedError } from '@ottla/producer';
export type { AddedJob } from './adding/added-job.ts';
export type { QueueEvent, QueueListener } from './events/event-feed.ts';
export type { BatchHandler, BatchJob, Job, JobHandler, Priority } from './job.ts';
export type { KeepLimit, KeepOptions, TopicRetention } from './options/keep.ts';
export type * from './options/options.ts';
export type { StepOptions } from './options/step-settings.ts';
export { Queue } from './queue.ts';
export type { JobInfo, QueueTopic } from './records/job-codec.ts';
export type { RequeuedJob } from './requeue.ts';
export { groupConfigsOf } from './setup/group-configs.ts';
export { journalTopicConfigs } from './setup/journal-topic.ts';
export type * from './step-job.ts';
export { loadSteps, StepQueue } from './step-queue.ts';
export type { StepClients } from './steps/tools.ts';
export type { StopReason, UntilEmptyOptions } from './worker/until-empty.ts';
export type { BatchOptions } from './worker/work-settings.ts';
export type { Worker } from './worker/worker.ts';
