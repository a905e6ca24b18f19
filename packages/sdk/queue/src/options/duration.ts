import { type Duration, jobMsOf as msOf } from '@ottla/client-core';
import { timeoutMsMax } from '../limits.ts';

export { type Duration, msOf };

/** The `timeout` option of `work` and `result`; Infinity without one. */
export function timeLimitMsOf(timeout: Duration | undefined): number {
  return timeout === undefined ? Infinity : msOf('timeout', timeout, 1, timeoutMsMax);
}
