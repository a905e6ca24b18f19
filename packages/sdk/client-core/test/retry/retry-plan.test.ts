/** Retries end, and the error tells correctly whether the request may have taken effect (FAULT-182). */
import { ErrorCode, RpcError, type RpcStatusName } from '@ottla/base';
import { describe, expect, it } from 'vitest';
import { backoff, type Failure, planRetry, type RetryState } from '../../src/index.ts';

const state: RetryState = {
  attempts: 1,
  retries: 3,
  leftMs: 10_000,
  backoffMs: 100,
  backoffMsMax: 1_000,
  mayHaveTakenEffect: false,
  chance: 0.5,
};
const code = (number: number): Failure => ({ kind: 'code', code: number });
const call = (status: RpcStatusName, sent = true): Failure => ({
  kind: 'call',
  error: new RpcError(status, 'x'),
  sent,
});

describe('a retry plan', () => {
  it('retries after a retriable error, with new metadata if the leader may have changed', () => {
    expect(planRetry(code(ErrorCode.NOT_LEADER_OR_FOLLOWER), state)).toEqual({
      kind: 'retry',
      afterMs: 100,
      refreshMetadata: true,
      outcome: 'definitelyFailed',
    });
    expect(planRetry(code(ErrorCode.NOT_ENOUGH_REPLICAS), state)).toMatchObject({
      kind: 'retry',
      refreshMetadata: false,
    });
  });

  it('stops immediately after a final error, and the write has certainly failed', () => {
    const plan = planRetry(code(ErrorCode.MESSAGE_TOO_LARGE), state);
    expect(plan).toEqual({ kind: 'fail', outcome: 'definitelyFailed' });
  });

  it('stops after the last retry, or if the pause would exceed the time limit', () => {
    const failure = code(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(planRetry(failure, { ...state, attempts: 4 }).kind).toBe('fail');
    expect(planRetry(failure, { ...state, attempts: 3 }).kind).toBe('retry');
    expect(planRetry(failure, { ...state, leftMs: 50 }).kind).toBe('fail');
  });

  it('has an unknown result if the response was lost', () => {
    for (const status of ['unavailable', 'deadlineExceeded', 'cancelled', 'internal'] as const)
      expect(planRetry(call(status), { ...state, retries: 0 })).toEqual({ kind: 'fail', outcome: 'unknown' });
    expect(planRetry(code(ErrorCode.REQUEST_TIMED_OUT), { ...state, retries: 0 }).outcome).toBe('unknown');
  });

  it('has a known result if nothing was sent', () => {
    expect(planRetry(call('unavailable', false), { ...state, retries: 0 }).outcome).toBe('definitelyFailed');
  });

  it('has a known result if the server refused the call before it began', () => {
    const error = new RpcError('unavailable', 'refused', { isUnprocessed: true });
    expect(planRetry({ kind: 'call', error, sent: true }, state)).toMatchObject({
      kind: 'retry',
      outcome: 'definitelyFailed',
    });
  });

  it('keeps the unknown result of an earlier attempt', () => {
    const plan = planRetry(code(ErrorCode.MESSAGE_TOO_LARGE), { ...state, mayHaveTakenEffect: true });
    expect(plan).toEqual({ kind: 'fail', outcome: 'unknown' });
  });

  it('does not retry an invalid request', () => {
    expect(planRetry(call('invalidArgument'), state)).toEqual({ kind: 'fail', outcome: 'definitelyFailed' });
  });

  it('does not retry after a fixed token has expired, and a write in flight may be stored', () => {
    expect(planRetry(call('unauthenticated'), state)).toEqual({ kind: 'fail', outcome: 'unknown' });
  });

  it('doubles its pauses up to the maximum, with a jitter of a fifth', () => {
    const pauses = [1, 2, 3, 4, 5, 50].map((attempts) => backoff({ ...state, attempts }));
    expect(pauses).toEqual([100, 200, 400, 800, 1_000, 1_000]);
    expect(backoff({ ...state, chance: 0 })).toBe(80);
    expect(backoff({ ...state, chance: 0.999 })).toBe(120);
  });
});
