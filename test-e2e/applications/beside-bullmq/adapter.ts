/** The queue that the test program sees. An adapter translates names and shapes, and adds no behaviour. */
import type { Priority } from '@ottla/queue';

export type ListedState = 'ready' | 'active' | 'delayed' | 'dead' | 'completed';

export interface AddOptions {
  readonly name?: string;
  readonly priority?: Priority;
  readonly delay?: number;
  readonly attempts?: number;
  readonly backoff?: { readonly type: 'fixed' | 'exponential'; readonly delay: number; readonly jitter: 0 };
  /** An id by which the job can be found. */
  readonly jobId?: string;
  readonly deduplication?: { readonly id: string; readonly keepLastIfActive?: boolean; readonly ttl?: number };
  readonly debounce?: { readonly id: string; readonly ms: number };
}

export interface JobStatus {
  readonly data: string | undefined;
  readonly state: string;
  readonly attempts: number;
  readonly error: string | undefined;
  readonly progress: unknown;
  /** Only for a delayed job before its first attempt. */
  readonly dueMs: number | undefined;
}

export interface ListedJob {
  readonly data: string | undefined;
  readonly startedMs: number | undefined;
  readonly finishedMs: number | undefined;
}

export interface Attempt {
  /** The data of the job, or the last value that was passed to `save`. */
  readonly data: string;
  readonly name: string | undefined;
  readonly attempt: number;
  progress(value: object): unknown;
  save(data: string): Promise<unknown>;
  /** The handler returns these two. */
  retryLater(delayMs: number): Promise<never>;
  reject(message: string): Promise<never>;
}

export interface WorkerControl {
  concurrency: number;
  pause(): Promise<void>;
  resume(): unknown;
}

export interface QueueAdapter {
  /** What the workers of this client have reported: "stalled" with the id of a job, or "failed" with its data. */
  readonly workerEvents: readonly string[];
  add(data: string, options?: AddOptions): Promise<string>;
  get(id: string): Promise<JobStatus | undefined>;
  /** The data of the jobs, oldest first. */
  list(state: ListedState): Promise<unknown[]>;
  newest(states: readonly ListedState[], limit: number): Promise<ListedJob[]>;
  cancel(id: string): Promise<boolean>;
  promote(id: string): Promise<unknown>;
  drain(delayed: boolean): Promise<unknown>;
  /** Resolves with the number of removed jobs. */
  clean(state: 'completed' | 'dead' | 'delayed'): Promise<number>;
  promoteAll(): Promise<unknown>;
  freeId(id: string): Promise<boolean>;
  setMaxActive(count: number): Promise<unknown>;
  redrive(id: string): Promise<unknown>;
  result(id: string): Promise<unknown>;
  listen(listener: (type: string, id: string, value: unknown) => unknown): Promise<unknown>;
  work(handler: (attempt: Attempt) => unknown, concurrency?: number): WorkerControl;
  /** Starts a worker in another process, which dies in its first job. */
  crashWorker(): Promise<void>;
  close(): Promise<unknown>;
}

export interface QueueSettings {
  readonly rateLimit?: { readonly max: number; readonly per: number };
  /** Numbers of jobs. */
  readonly keep?: { readonly completed: number; readonly dead: number };
  readonly maxStalls?: number;
  readonly backoffMs?: (attempt: number, error: unknown) => number;
}

/** Each call makes a client with connections of its own, like that of another process. */
export type OpenQueue = (name: string, settings?: QueueSettings) => QueueAdapter;
