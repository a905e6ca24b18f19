/** The effects of fetch responses on a partition: only OFFSET_OUT_OF_RANGE changes the position (FAULT-126). */
import { ErrorCode } from '@ottla/base';
import type { FetchPartitionResult } from '@ottla/rpc';
import { describe, expect, it } from 'vitest';
import { applyResponse } from '../../src/fetching/apply-response.ts';
import { PartitionState } from '../../src/fetching/partition-state.ts';
import { resolveConsumerOptions } from '../../src/options.ts';
import { batch, ports } from '../batches.ts';

function stateAt(offset: number): PartitionState {
  const state = new PartitionState({ topic: 't', partition: 0 }, ports);
  state.setPosition(offset);
  return state;
}

function result(code: number, batches: Uint8Array = new Uint8Array(0)): FetchPartitionResult {
  const error = code === 0 ? undefined : { code, message: 'scripted' };
  return {
    topic: 't',
    topicId: '',
    partition: 0,
    error,
    highWatermark: 10,
    lastStableOffset: 10,
    logStartOffset: 0,
    abortedTransactions: [],
    batches,
  };
}

const known = (autoOffsetReset: 'earliest' | 'latest' | 'none') => ({
  nodesOf: () => [],
  nowMs: 1_000,
  chance: 0.5,
  settings: resolveConsumerOptions({ autoOffsetReset }),
});

describe('a fetch response', () => {
  it('has records', () => {
    const state = stateAt(0);
    expect(applyResponse(state, result(0, batch(0, ['a'])), known('none'))).toEqual({ refreshMetadata: false });
    expect(state.reader.endOffset).toBe(1);
    expect(state.readableEndOffset).toBe(10);
  });

  it.each([ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.LEADER_NOT_AVAILABLE])(
    'with code %i causes a metadata refresh and keeps the position',
    (code) => {
      const state = stateAt(5);
      const currentLeader = { leaderId: 2, leaderEpoch: 3 };
      expect(applyResponse(state, { ...result(code), currentLeader }, known('latest'))).toEqual({
        refreshMetadata: true,
      });
      expect(state.startAt).toBeUndefined();
      expect(state.reader.position).toBe(5);
      expect(state.notBeforeMs).toBeGreaterThan(1_000);
    },
  );

  it('of a node that does not know the leader causes a metadata refresh from another node, and is no fault', () => {
    const state = stateAt(5);
    const effect = applyResponse(state, result(ErrorCode.NOT_LEADER_OR_FOLLOWER), known('latest'));
    expect(effect).toEqual({ refreshMetadata: true, isCutOff: true });
    expect(state.fault).toBeUndefined();
    expect(state.reader.position).toBe(5);
    expect(state.notBeforeMs).toBeGreaterThan(1_000);
  });

  it('that names a nearer node without a known address causes a metadata refresh and a pause', () => {
    const state = stateAt(5);
    const nearer = { ...result(0), preferredReplica: 3 };
    const found = { ...known('none'), hasAddress: () => false };

    expect(applyResponse(state, nearer, found)).toEqual({ refreshMetadata: true });
    expect([state.nearest, state.notBeforeMs > 1_000]).toEqual([undefined, true]);
    expect(applyResponse(state, nearer, known('none'))).toEqual({ refreshMetadata: false });
    expect(state.nearest?.nodeId).toBe(3);
  });

  it('with CORRUPT_MESSAGE fails the poll after the buffered records, and keeps the position', () => {
    const state = stateAt(0);
    applyResponse(state, result(0, batch(0, ['a'])), known('none'));
    applyResponse(state, result(ErrorCode.CORRUPT_MESSAGE), known('earliest'));
    expect(state.problem).toBeUndefined();
    state.reader.peek();
    state.reader.advance();
    state.reader.peek();

    applyResponse(state, result(ErrorCode.CORRUPT_MESSAGE), known('earliest'));

    expect(state.problem).toMatchObject({ code: 'corruptBatch', topic: 't', partition: 0, offset: 1 });
    expect(state.startAt).toBeUndefined();
  });

  it('with OFFSET_OUT_OF_RANGE resets the position by the policy, or fails the next poll', () => {
    const reset = stateAt(5);
    applyResponse(reset, result(ErrorCode.OFFSET_OUT_OF_RANGE), known('earliest'));
    expect(reset.startAt).toBe('policy');

    const failing = stateAt(5);
    applyResponse(failing, result(ErrorCode.OFFSET_OUT_OF_RANGE), known('none'));
    expect(failing.problem).toMatchObject({ code: 'offsetOutOfRange', offset: 5, topic: 't', partition: 0 });
  });

  it('with OFFSET_OUT_OF_RANGE has no effect while records are buffered', () => {
    const state = stateAt(0);
    applyResponse(state, result(0, batch(0, ['a'])), known('earliest'));
    applyResponse(state, result(ErrorCode.OFFSET_OUT_OF_RANGE), known('earliest'));
    expect(state.startAt).toBeUndefined();
    expect(state.reader.peek()?.offset).toBe(0);
  });

  it('with a final error fails the next poll', () => {
    const state = stateAt(5);
    applyResponse(state, result(ErrorCode.TOPIC_AUTHORIZATION_FAILED), known('earliest'));
    expect(state.problem).toMatchObject({
      code: 'requestFailed',
      kafkaError: 'TOPIC_AUTHORIZATION_FAILED',
      retriable: false,
    });
  });
});
