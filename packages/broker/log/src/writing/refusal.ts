/** Why a log takes no append, whatever its batches contain. */
import { ErrorCode } from '@ottla/base';
import { PENDING_BYTES_MAX } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { RefusedAppend } from '../outcomes/append-outcome.ts';

/** Why an append of this size is refused; undefined if it is accepted. */
export function refusal(core: LogCore, bytes: number): RefusedAppend | undefined {
  const { pendingBytes } = core.commit;
  if (core.status.state === 'open' && !core.status.rewinding) {
    if (pendingBytes === 0 || pendingBytes + bytes <= PENDING_BYTES_MAX) return undefined;
    return refused('busy', ErrorCode.KAFKA_STORAGE_ERROR, `${pendingBytes} bytes wait for the disk, try again`);
  }
  const where = `the log of ${core.location.topicId}-${core.location.partition}`;
  const why = core.status.fault === undefined ? '' : `: ${core.status.fault.message}`;
  if (core.status.state === 'noSpace')
    return refused('noSpace', ErrorCode.KAFKA_STORAGE_ERROR, `${where} has no space on its volume${why}`);
  if (core.status.state === 'failed')
    return refused('failed', ErrorCode.KAFKA_STORAGE_ERROR, `${where} has failed${why}`);
  if (core.status.state === 'closed') return refused('closed', ErrorCode.NOT_LEADER_OR_FOLLOWER, `${where} is closed`);
  return refused('busy', ErrorCode.KAFKA_STORAGE_ERROR, `${where} is being cut, try again`);
}

/** The outcome of a refused append. */
export function refused(reason: RefusedAppend['reason'], errorCode: ErrorCode, message: string): RefusedAppend {
  return { kind: 'refused', reason, errorCode, message };
}
