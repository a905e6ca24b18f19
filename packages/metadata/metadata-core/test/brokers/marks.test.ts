/** The cluster remembers how far the directory of each broker has come, and treats one that shows less as incomplete. */
import { type BrokerEpoch, type BrokerId, ErrorCode } from '@ottla/base';
import { expect, test } from 'vitest';
import { type DirectoryMark, type MetadataImage, topicByName } from '../../src/index.ts';
import { createTopics, incarnation, newTopic, run, withSessions } from '../cluster-of-tests.ts';

const one = 1 as BrokerId;
const markOf = (epoch: number, count: number): DirectoryMark => ({ brokerEpoch: epoch as BrokerEpoch, count });
const report = (mark: DirectoryMark) => ({ kind: 'reportMark', brokerId: one, mark }) as const;

function register(image: MetadataImage, id: number, more: object = {}): MetadataImage {
  const broker = { brokerId: id as BrokerId, incarnationId: incarnation(id), endpoints: [], rack: undefined };
  return run(image, { kind: 'registerBroker', ...broker, fenced: false, ...more }).image;
}

/** Broker 1 has reported the mark 1/5, and is the last in-sync replica. Broker 2 is down. */
function cluster(): MetadataImage {
  const both = register(register(withSessions(0), 1), 2);
  const created = run(both, createTopics(newTopic('t', { partitions: 1, replicationFactor: 2 }))).image;
  const fence = { kind: 'setBrokerState', brokerId: 2 as BrokerId, brokerEpoch: 2 as BrokerEpoch } as const;
  return run(run(created, { ...fence, fenced: true, shuttingDown: false }).image, report(markOf(1, 5))).image;
}

const restart = (image: MetadataImage, mark: DirectoryMark, process = 7): MetadataImage =>
  register(image, 1, { incarnationId: incarnation(process), mark });
const stateOf = (image: MetadataImage) => topicByName(image, 't')?.partitions[0];

test.each([
  ['the reported mark', markOf(1, 5)],
  ['a mark that it has written but not reported', markOf(1, 6)],
])('a broker that restarts with %s leads at once', (_, mark) => {
  expect(stateOf(restart(cluster(), mark))?.leader).toBe(1);
});

test.each([
  ['a snapshot of the running process', markOf(1, 4)],
  ['a copy from before its last start', markOf(0, 9)],
  ['no mark', markOf(-1, 0)],
])('a broker that restarts with %s waits for the other replicas', (_, mark) => {
  expect(stateOf(restart(cluster(), mark))).toMatchObject({ leader: -1, comparison: { awaitsAbsent: true } });
});

test('a restart that reports no new mark does not make the cluster forget the old one', () => {
  const crashed = restart(cluster(), markOf(1, 5));

  expect(stateOf(restart(crashed, markOf(1, 4), 8))?.leader).toBe(-1);
});

test('a late report and the report of a replaced process change nothing', () => {
  const replaced = run(restart(cluster(), markOf(1, 5)), report(markOf(1, 6)));

  expect(run(cluster(), report(markOf(1, 4))).records).toEqual([]);
  expect(replaced).toMatchObject({ records: [], reply: { outcome: { code: ErrorCode.STALE_BROKER_EPOCH } } });
});

test('after a restore with a generation, the copy of a broker leads', () => {
  const restored = run(cluster(), { kind: 'beginGeneration', generation: 1, nowMs: 1000 }).image;

  expect(stateOf(restart(restored, markOf(1, 4)))?.leader).toBe(1);
});
