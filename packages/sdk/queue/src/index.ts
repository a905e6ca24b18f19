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
export type { AddedJob } from './added-job.ts';
export type { QueueEvent, QueueListener } from './event-feed.ts';
export { groupConfigsOf } from './group-configs.ts';
export type { BatchHandler, BatchJob, Job, JobHandler, Priority } from './job.ts';
export type { JobInfo, QueueTopic } from './job-codec.ts';
export { journalTopicConfigs } from './journal-topic.ts';
export type { KeepLimit, KeepOptions, TopicRetention } from './keep.ts';
export type {
  AddManyOptions,
  AddOptions,
  CommonJobOptions,
  JobOptions,
  NewJob,
  QueueOptions,
  RateLimit,
  ScheduleTimes,
  WorkOptions,
} from './options.ts';
export { Queue } from './queue.ts';
export type { RequeuedJob } from './requeue.ts';
export type {
  ChildrenOptions,
  JsonOf,
  Signal,
  SignalOptions,
  StepContext,
  StepHandler,
  StepInfo,
  StepJob,
  StepJobInfo,
  StepOptions,
  StepQueueOptions,
  StepWorkOptions,
  WaitForOptions,
} from './step-job.ts';
export { loadSteps, StepQueue } from './step-queue.ts';
export type { StepClients } from './steps/tools.ts';
export type { StopReason, UntilEmptyOptions } from './until-empty.ts';
export type { BatchOptions } from './work-settings.ts';
export type { Worker } from './worker.ts';
