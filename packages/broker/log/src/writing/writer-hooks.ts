/** What the log does after events of the writer. */
export interface WriterHooks {
  /** A write failed. All queued bytes were dropped. */
  writeFailed(error: unknown): void;
  /** A sync failed, so it is unknown what is on the disk. */
  syncFailed(error: unknown): void;
  /** Enough was written for a checkpoint, or a segment was closed. */
  wantCheckpoint(): void;
}
