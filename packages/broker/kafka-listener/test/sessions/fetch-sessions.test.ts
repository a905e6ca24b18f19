/**
 * FAULT-132: compares incremental fetch sessions with a client that fetches all partitions each time. An incremental
 * response may omit only what has not changed since the last full response.
 */
import { type BrokerId, ErrorCode } from '@ottla/base';
import { topicNamed } from '@ottla/broker';
import { batchOf, startTestNode, type TestClient, type TestNode, testCaller } from '@ottla/broker/testing';
import { ApiKey, type FetchResponse } from '@ottla/kafka-protocol';
import { failedFetch } from '@ottla/services';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FetchSession } from '../../src/sessions/fetch-session.ts';

interface Ask {
  readonly partition: number;
  readonly offset: number;
}

interface WatchUpdate {
  readonly error: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly bytes: string;
}

function request(
  asks: readonly Ask[],
  session: { id: number; epoch: number },
  forgotten: readonly number[] = [],
): unknown {
  const partitions = asks.map(({ partition, offset }) => ({
    partition,
    fetchOffset: offset,
    partitionMaxBytes: 1 << 20,
  }));
  return {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: 1 << 20,
    sessionId: session.id,
    sessionEpoch: session.epoch,
    topics: asks.length === 0 ? [] : [{ topic: 't', partitions }],
    forgottenTopicsData: forgotten.length === 0 ? [] : [{ topic: 't', partitions: forgotten }],
  };
}

function reportedBy(response: FetchResponse): Map<number, WatchUpdate> {
  const reported = new Map<number, WatchUpdate>();
  for (const { partitions } of response.responses) {
    for (const one of partitions) {
      const bytes = Buffer.from(one.records ?? []).toString('base64');
      const { errorCode: error, highWatermark, logStartOffset } = one;
      reported.set(one.partitionIndex, { error, highWatermark, logStartOffset, bytes });
    }
  }
  return reported;
}

async function ask(node: TestNode, client: TestClient, body: unknown): Promise<FetchResponse> {
  return node.settle(client.send<FetchResponse>(ApiKey.Fetch, 12, body));
}

const step = fc.oneof(
  fc.record({ kind: fc.constant('ask' as const), partition: fc.nat(3), offset: fc.nat(6) }),
  fc.record({ kind: fc.constant('forget' as const), partition: fc.nat(3) }),
  fc.record({ kind: fc.constant('produce' as const), partition: fc.nat(3) }),
  fc.record({ kind: fc.constant('deleteRecords' as const), partition: fc.nat(3) }),
  fc.record({ kind: fc.constant('fetch' as const) }),
  fc.record({ kind: fc.constant('fetch' as const) }),
);

const forgottenAndAskedAgain = [
  { kind: 'ask' as const, partition: 1, offset: 0 },
  { kind: 'fetch' as const },
  { kind: 'forget' as const, partition: 1 },
  { kind: 'ask' as const, partition: 1, offset: 0 },
  { kind: 'fetch' as const },
];

test('an incremental response has exactly the differences between two full responses', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 30 }), async (steps) => {
      const node = await startTestNode();
      await node.createTopic('t', 3);
      const [client, full] = [await node.connect(), await node.connect()];
      const requested = new Map<number, number>([[0, 0]]);
      const known = new Map<number, WatchUpdate>();
      let changed = new Set<number>();
      let forgotten = new Set<number>();
      const first = await ask(node, client, request([{ partition: 0, offset: 0 }], { id: 0, epoch: 0 }));
      for (const [partition, reported] of reportedBy(first)) known.set(partition, reported);
      const session = { id: first.sessionId, epoch: 1 };
      expect(session.id).toBeGreaterThan(0);

      for (const one of steps) {
        if (one.kind === 'ask') {
          requested.set(one.partition, one.offset);
          changed.add(one.partition);
          forgotten.delete(one.partition);
        } else if (one.kind === 'forget') {
          if (requested.size === 1 || !requested.delete(one.partition)) continue;
          forgotten.add(one.partition);
          changed.delete(one.partition);
        } else if (one.kind === 'produce') {
          await node.settle(full.produce('t', batchOf(['x']), { partition: one.partition % 3 }));
        } else if (one.kind === 'deleteRecords') {
          const topic = topicNamed('t');
          await node.settle(
            node.broker.services.offsets.deleteRecords(testCaller, [
              { topic, partition: one.partition % 3, beforeOffset: -1 },
            ]),
          );
        } else {
          // A partition that was forgotten and asked for again between two requests stays in the session.
          for (const partition of forgotten) known.delete(partition);
          const asks = [...changed].map((partition) => ({ partition, offset: requested.get(partition) ?? 0 }));
          const response = await ask(node, client, request(asks, session, [...forgotten]));
          const everything = [...requested].map(([partition, offset]) => ({ partition, offset }));
          const truth = reportedBy(await ask(node, full, request(everything, { id: 0, epoch: -1 })));
          expect(response.errorCode).toBe(ErrorCode.NONE);
          const reported = reportedBy(response);
          for (const partition of reported.keys()) expect(requested.has(partition)).toBe(true);
          for (const [partition, wanted] of truth) {
            const incremental = reported.get(partition);
            if (incremental !== undefined) expect(incremental).toEqual(wanted);
            else expect({ ...known.get(partition), bytes: '', error: 0 }).toEqual(wanted);
            known.set(partition, wanted);
          }
          changed = new Set();
          forgotten = new Set();
          session.epoch += 1;
        }
      }
      await node.stop();
    }),
    { numRuns: 25, examples: [[forgottenAndAskedAgain]] },
  );
});

test('a wrong epoch and an unknown session are returned as errors, and the client can start a new session', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  const asks = [{ partition: 0, offset: 0 }];
  const { sessionId } = await ask(node, client, request(asks, { id: 0, epoch: 0 }));

  const skipped = await ask(node, client, request([], { id: sessionId, epoch: 5 }));
  const unknown = await ask(node, client, request([], { id: sessionId + 1, epoch: 1 }));
  const next = await ask(node, client, request([], { id: sessionId, epoch: 1 }));
  const repeated = await ask(node, client, request([], { id: sessionId, epoch: 1 }));
  const anew = await ask(node, client, request(asks, { id: sessionId, epoch: 0 }));
  const old = await ask(node, client, request([], { id: sessionId, epoch: 2 }));
  const closing = await ask(node, client, request(asks, { id: anew.sessionId, epoch: -1 }));
  const gone = await ask(node, client, request([], { id: anew.sessionId, epoch: 1 }));

  expect([skipped, unknown, next, repeated].map(({ errorCode }) => errorCode)).toEqual([
    ErrorCode.INVALID_FETCH_SESSION_EPOCH,
    ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
    ErrorCode.NONE,
    ErrorCode.INVALID_FETCH_SESSION_EPOCH,
  ]);
  expect(anew.sessionId).not.toBe(sessionId);
  expect([old.errorCode, closing.errorCode, closing.sessionId]).toEqual([ErrorCode.FETCH_SESSION_ID_NOT_FOUND, 0, 0]);
  expect(gone.errorCode).toBe(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
  await node.stop();
});

test('without a free slot, fetches work without a session; a session without recent use is replaced', async () => {
  const settings = {
    'max.incremental.fetch.session.cache.slots': '2',
    'min.incremental.fetch.session.eviction.ms': '1000',
  };
  const node = await startTestNode({ settings });
  await node.createTopic('t');
  const client = await node.connect();
  const begin = async (): Promise<number> =>
    (await ask(node, client, request([{ partition: 0, offset: 0 }], { id: 0, epoch: 0 }))).sessionId;

  const first = [await begin(), await begin(), await begin()];
  await node.time.advance(2000);
  const later = await begin();

  expect(first.map((id) => id > 0)).toEqual([true, true, false]);
  expect(later).toBeGreaterThan(0);
  await node.stop();
});

test('a client that sends a new leader epoch in its session is checked against that epoch', async () => {
  const node = await startTestNode();
  await node.createTopic('t');
  const client = await node.connect();
  const withEpoch = (currentLeaderEpoch: number, session: { id: number; epoch: number }): unknown => ({
    ...(request([], session) as object),
    topics: [
      { topic: 't', partitions: [{ partition: 0, fetchOffset: 0, currentLeaderEpoch, partitionMaxBytes: 100 }] },
    ],
  });
  const epochOf = (): number => [...node.metadata.image().topics.values()][0]!.partitions[0]!.leaderEpoch;
  const first = await ask(node, client, withEpoch(epochOf(), { id: 0, epoch: 0 }));

  const wrong = await ask(node, client, withEpoch(epochOf() + 1, { id: first.sessionId, epoch: 1 }));
  const right = await ask(node, client, withEpoch(epochOf(), { id: first.sessionId, epoch: 2 }));

  expect(reportedBy(wrong).get(0)?.error).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH);
  expect(reportedBy(right).get(0)?.error).toBe(ErrorCode.NONE);
  await node.stop();
});

test('FAULT-57: a preferred replica is reported in a session, although nothing else has changed', () => {
  const session = new FetchSession(1, false, 0);
  const item = { topic: topicNamed('t'), partition: 0, fetchOffset: 0, bytesMax: 1, currentLeaderEpoch: -1 };
  session.put([{ key: 't:0', ask: { ...item, lastFetchedEpoch: -1 } }]);
  const unchanged = { ...failedFetch(ErrorCode.NONE), highWatermark: 5 };

  const reported = [unchanged, unchanged, { ...unchanged, preferredReplica: 2 as BrokerId }, unchanged];

  expect(reported.map((result) => session.notify('t:0', result))).toEqual([true, false, true, false]);
});
