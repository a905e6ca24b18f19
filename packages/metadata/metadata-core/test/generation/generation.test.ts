/** A new generation ends all sessions and keeps all other metadata. */
import { ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  decodeRecords,
  deltaBetween,
  encodeRecords,
  leaderEpochsPerGeneration,
  type MetadataImage,
  type RevisionChanges,
  replayAll,
  replayFollowing,
  type SessionId,
  type Transact,
} from '../../src/index.ts';
import { createTopics, newTopic, run, withSessions } from '../cluster-of-tests.ts';
import { checkCoordination } from '../coordination/invariants.ts';

const nowMs = 1_800_000_000_000;
const one = 1 as SessionId;

function put(path: string, session?: SessionId): Transact {
  const operation = { kind: 'put', path, sequential: false, value: Uint8Array.of(1), session } as const;
  return { kind: 'transact', conditions: [], operations: [operation], otherwise: [] };
}

function used(): MetadataImage {
  let image = run(withSessions(2), put('/stays')).image;
  image = run(image, put('/goes', one)).image;
  return run(image, {
    kind: 'campaign',
    purpose: 'lock',
    name: 'l',
    sessionId: one,
    value: new Uint8Array(),
    wait: true,
  }).image;
}

test('it ends every session with its keys and locks, keeps other keys, and continues above every earlier revision', () => {
  const before = used();

  const { image, reply } = run(before, { kind: 'beginGeneration', generation: 1, nowMs });

  const { sessions, keys, candidates, revision } = image.coordination;
  expect(reply.outcome.code).toBe(0);
  expect([sessions.size, candidates.size, [...keys.values()].map(({ path }) => path)]).toEqual([0, 0, ['/stays']]);
  expect(keys.get('/stays')).toEqual(before.coordination.keys.get('/stays'));
  expect(revision).toBe(nowMs * 1_000);
  expect(image.generation).toEqual({ number: 1, due: 1 });
  checkCoordination(before.coordination, image.coordination);
});

test('leader epochs and producer ids continue above those that logs may have from after the backup', () => {
  const before = run(withSessions(1, ['a']), createTopics(newTopic('t', { partitions: 2 }))).image;

  const { image, records } = run(before, { kind: 'beginGeneration', generation: 1, nowMs });

  const [topic] = [...image.topics.values()];
  const [copied] = [...before.topics.values()];
  expect(topic?.partitions).toHaveLength(2);
  for (const [index, { leaderEpoch }] of (topic?.partitions ?? []).entries())
    expect(leaderEpoch).toBe((copied?.partitions[index]?.leaderEpoch ?? 0) + leaderEpochsPerGeneration);
  expect(image.nextProducerId).toBe(nowMs * 1_000);
  expect(deltaBetween(before, image).partitions.map(({ after }) => after)).toEqual(topic?.partitions);
  expect(replayAll(before, decodeRecords(encodeRecords(records)))).toEqual(image);
});

test('it starts once, and a follower of revisions must restart', () => {
  const before = used();
  const { image, records } = run(before, { kind: 'beginGeneration', generation: 1, nowMs });
  const revisions: RevisionChanges[] = [];

  replayFollowing(before, records, revisions);

  expect(revisions).toEqual([]);
  expect(deltaBetween(before, image).coordination?.revision).toBe(image.coordination.revision);
  expect(run(image, { kind: 'beginGeneration', generation: 1, nowMs }).records).toEqual([]);
});

test('a cluster at an older level refuses it', () => {
  const before = { ...used(), cluster: { clusterId: 'tests', metadataLevel: 2 } };

  const { reply, records } = run(before, { kind: 'beginGeneration', generation: 1, nowMs });

  expect(reply.outcome.code).toBe(ErrorCode.UNSUPPORTED_VERSION);
  expect(records).toEqual([]);
});
