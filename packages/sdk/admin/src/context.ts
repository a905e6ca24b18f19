/**
 * `Admin`, its areas (such as `admin.users`) and the functions behind them all work on one `AdminContext`.
 *
 * A call copies its arguments into its request before its first `await`, so the application may change them as soon as the call returns.
 */
import type { CallGuard, Connection, LeaderCalls, MetadataView } from '@ottla/client-core';
import type { Coordination } from '@ottla/coordination';

/** Sends a request to any node, and tries the next one if that node cannot be reached. */
export type Call = Connection['callAny'];

export interface AdminContext {
  readonly connection: Connection;
  readonly call: Call;
  /** Each public method passes its work to the guard, which checks the options and handles the signal. */
  readonly guard: CallGuard;
  readonly metadata: MetadataView;
  /** Sends requests to the leaders of partitions. */
  readonly leaders: LeaderCalls;
  /** The client for coordination keys, created at its first use. `purpose` is the subject of the error after `close`. */
  readonly coordination: (purpose: string) => Coordination;
}
