/** The queue that the test program sees. An adapter translates names and shapes, and adds no behaviour. */
import type { Priority } from '@ottla/queue';

export type ListedState = 'ready' | 'active' | 'delayed' | 'dead';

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

export interface Attempt {
  readonly data: string;
  readonly name: string | undefined;
  readonly attempt: number;
  progress(value: object): unknown;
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
  add(data: string, options?: AddOptions): Promise<string>;
  get(id: string): Promise<JobStatus | undefined>;
  /** The data of the jobs, oldest first. */
  list(state: ListedState): Promise<unknown[]>;
  cancel(id: string): Promise<boolean>;
  promote(id: string): Promise<unknown>;
  drain(delayed: boolean): Promise<unknown>;
  redrive(id: string): Promise<unknown>;
  result(id: string): Promise<unknown>;
  listen(listener: (type: string, id: string, value: unknown) => unknown): Promise<unknown>;
  work(handler: (attempt: Attempt) => unknown, concurrency?: number): WorkerControl;
  close(): Promise<unknown>;
}

export interface RateLimit {
  readonly max: number;
  readonly per: number;
}

/** Each call makes a client with connections of its own, like that of another process. */
export type OpenQueue = (name: string, rateLimit?: RateLimit) => QueueAdapter;
