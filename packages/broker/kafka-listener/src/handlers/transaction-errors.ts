/** Errors of transactions for clients that do not know the newer codes. */
import { ErrorCode } from '@ottla/base';

/** PRODUCER_FENCED is known from `fromVersion` on. */
export function fencedIn(version: number, fromVersion: number, code: ErrorCode): ErrorCode {
  return code === ErrorCode.PRODUCER_FENCED && version < fromVersion ? ErrorCode.INVALID_PRODUCER_EPOCH : code;
}

/** TRANSACTION_ABORTABLE is known from `fromVersion` on. */
export function abortableIn(version: number, fromVersion: number, code: ErrorCode): ErrorCode {
  return code === ErrorCode.TRANSACTION_ABORTABLE && version < fromVersion ? ErrorCode.INVALID_TXN_STATE : code;
}
