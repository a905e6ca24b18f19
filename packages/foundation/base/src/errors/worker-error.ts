import { OttlaError } from './ottla-error.ts';

/**
 * A task of a worker pool has no result. The pool is `closed` or `overloaded`, the task threw an error (`failed`), it
 * needed more time or memory than the pool allows (`exceeded`), or its worker ended during the task (`crashed`). The
 * `cause` of `exceeded` is `'time'` or `'memory'`.
 */
export class WorkerError extends OttlaError<'closed' | 'overloaded' | 'failed' | 'exceeded' | 'crashed'> {
  static override readonly ottlaName: string = 'WorkerError';
}
