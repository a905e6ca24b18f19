/** Cancellation of the admin client's long operations. */

/** The option of an operation that can be cancelled. */
export interface AbortOptions {
  /** Ends the operation, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** Runs `work`, and stops waiting for it when the signal is aborted. So `work` must change nothing. */
export async function abortable<Result>(signal: AbortSignal | undefined, work: () => Promise<Result>): Promise<Result> {
  if (signal === undefined) return work();
  signal.throwIfAborted();
  let onAbort = (): void => undefined;
  const aborted = new Promise<void>((resolve) => {
    onAbort = resolve;
  }).then((): never => {
    throw signal.reason;
  });
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([work(), aborted]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}
