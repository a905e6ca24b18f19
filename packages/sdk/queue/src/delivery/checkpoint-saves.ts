import { ErrorCode } from '@ottla/base';
import { InvalidStateError } from '@ottla/client-core';

/** One call of `saveCheckpoint`. */
export interface CheckpointSave {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

/** Why a node refuses a checkpoint although the job is locked, by its error code. */
export const checkpointRefusals: ReadonlyMap<number | undefined, string> = new Map([
  [ErrorCode.INVALID_REQUEST, 'checkpoints need feature level 14; run "ottla cluster upgrade --execute"'],
  [
    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
    'its partition has no memory for more checkpoints; save smaller values, or remove dead jobs, which keep theirs',
  ],
]);

/**
 * The calls of `saveCheckpoint` in one attempt that have no result yet. Only the latest one is sent or repeated, because the repetition
 * of an earlier one could overwrite it. The earlier ones share its result.
 */
export class CheckpointSaves {
  readonly #jobId: string;
  /** The oldest first. */
  readonly #pending: CheckpointSave[] = [];

  constructor(jobId: string) {
    this.#jobId = jobId;
  }

  add(save: CheckpointSave): void {
    this.#pending.push(save);
  }

  isLatest(save: CheckpointSave): boolean {
    return this.#pending.at(-1) === save;
  }

  confirm(save: CheckpointSave): void {
    for (const { resolve } of this.#takeThrough(save)) resolve();
  }

  refuse(save: CheckpointSave, reason: string): void {
    for (const { reject } of this.#takeThrough(save)) reject(unsavedError(this.#jobId, reason));
  }

  /** The worker sends nothing more about the job. */
  end(): void {
    const message = `the checkpoint of job ${this.#jobId} may not be saved: the attempt has ended or lost its lock before the confirmation`;
    for (const { reject } of this.#pending.splice(0)) reject(new InvalidStateError(message, { outcome: 'unknown' }));
  }

  #takeThrough(save: CheckpointSave): CheckpointSave[] {
    return this.#pending.splice(0, this.#pending.indexOf(save) + 1);
  }
}

export function unsavedError(jobId: string, reason: string): InvalidStateError {
  return new InvalidStateError(`the checkpoint of job ${jobId} is not saved: ${reason}`);
}
