/** The functions of a virtual disk that its open files use. */
import type { DiskFaultEffect, DiskOperation } from './disk-faults.ts';
import type { DiskState } from './disk-state.ts';
import type { DiskStep, InodeId } from './journal.ts';

/** The internal interface of a virtual disk. */
export interface DiskAccess {
  readonly boundary: number;
  readonly capacityBytes: number;
  readonly isDead: boolean;
  /** The files whose pages are not in memory from a position on. */
  readonly coldFiles: Map<InodeId, number>;
  /** Waits for the duration of the operation, and applies the faults that a test has set. */
  begin(operation: DiskOperation, path: string, bytes?: number): Promise<DiskFaultEffect | undefined>;
  /** Performs a step, and records it if recording is enabled. */
  step(step: DiskStep, path: string): void;
  /** The state that reads use. Fails if the disk has crashed. */
  view(path: string): DiskState;
}
