/** The plans of a paired site. The simulator has the tests with two clusters. */
import type { BrokerEpoch, BrokerId, LeaderEpoch } from '@ottla/base';
import { expect, test } from 'vitest';
import {
  decodeRecords,
  emptyImage,
  encodeRecord,
  joinEncodedRecords,
  leaderEpochMax,
  levelOf,
  type MetadataImage,
  type MetadataRecord,
  metadataFeature,
  noBroker,
  type ReportedLog,
  replayAll,
  type SitePhase,
  type StandbyChange,
  snapshotRecords,
  soleMemberImage,
  topicByName,
} from '../src/index.ts';
import { ElectionRules } from '../src/partitions/election-rules.ts';
import { mostComplete } from '../src/partitions/most-complete.ts';
import { nextState } from '../src/partitions/next-state.ts';
import { partitionRecord } from '../src/partitions/partition-records.ts';
import { clusterOf, context, createTopics, newTopic, run } from './cluster-of-tests.ts';

const nowMs = 1_800_000_000_000;
const ids = (...numbers: number[]): BrokerId[] => numbers as BrokerId[];
const enter = (phase: SitePhase): StandbyChange => ({ kind: 'enter', phase, nowMs });
const empty = replayAll(clusterOf([undefined, undefined, undefined]), [
  { kind: 'featureLevelSet', name: metadataFeature, level: levelOf('standby') },
]);

function changed(image: MetadataImage, ...changes: StandbyChange[]): MetadataImage {
  return changes.reduce((before, change) => {
    const { image: after, reply } = run(before, { kind: 'changeStandby', version: -1, change });
    expect(reply.outcome).toMatchObject({ code: 0 });
    return after;
  }, image);
}

function paired(isStandby: boolean): MetadataImage {
  const other = { clusterId: 'other', addresses: 'other:9093', connection: '{}' };
  return changed(empty, { kind: 'pair', other, isStandby, era: 0, validateOnly: false });
}

function point(generation: number, ...records: MetadataRecord[]): StandbyChange {
  return {
    kind: 'copy',
    records: joinEncodedRecords(records.map(encodeRecord)),
    point: { takenAtMs: nowMs, isFinal: false, generation, incomplete: [] },
  };
}

test('a restored primary has another generation, by which its standby refuses to follow it back', () => {
  const primary = paired(false);

  const restored = soleMemberImage(primary, 1 as BrokerId, nowMs);

  expect(restored.standby?.generation).toBeGreaterThan(primary.standby!.generation);
});

test.each<[string, StandbyChange[]]>([
  ['opens by force', [{ kind: 'unpair', force: true, nowMs }]],
  [
    'is promoted before its first point',
    [point(-1), ...(['returning', 'following', 'promoting', 'primary'] as const).map(enter)],
  ],
])('a replaced primary that %s continues above the numbers of its successor', (_, changes) => {
  const successor = changed(paired(true), point(0), enter('promoting'), enter('primary'));

  const opened = changed(paired(false), enter('replaced'), ...changes);

  expect(opened.coordination.revision).toBeGreaterThan(successor.coordination.revision + 1e9);
  expect(opened.nextProducerId).toBeGreaterThan(successor.nextProducerId + 1e6);
  expect(opened.registry.nextId).toBeGreaterThan(successor.registry.nextId + 1000);
});

test('a replica that has missed a cut-back wins no comparison until it has been in the ISR', () => {
  const created = run(paired(true), createTopics(newTopic('t', { replicationFactor: 3 }))).image;
  const { id: topicId, partitions } = topicByName(created, 't')!;
  const away = partitionRecord(topicId, 0, { ...partitions[0]!, leader: 1 as BrokerId, isr: ids(1, 2) });
  const ranges = { startOffsets: [0], endOffsets: [100] };
  const logOf = (brokerId: number, endOffset: number): ReportedLog => ({
    brokerId: brokerId as BrokerId,
    brokerEpoch: 1 as BrokerEpoch,
    endOffset,
    highWatermark: endOffset,
    isDamaged: false,
    epochs: [{ leaderEpoch: 0, startOffset: 0 }],
  });
  const logs = [logOf(1, 100), logOf(3, 120)];

  const promoted = changed(
    created,
    point(0, away, { kind: 'pointRangesSet', topicId, ranges }),
    enter('promoting'),
    enter('primary'),
  );
  const stored = replayAll(
    emptyImage,
    decodeRecords(joinEncodedRecords([...snapshotRecords(promoted)].map(encodeRecord))),
  );
  const withIsr = (...isr: number[]) =>
    nextState(
      topicByName(stored, 't')!.partitions[0]!,
      { isr: ids(...isr) },
      new ElectionRules(stored, context()).of('t'),
    );

  expect(mostComplete(withIsr(1), logs)?.brokerId).toBe(1);
  expect(mostComplete(withIsr(1, 2, 3), logs)?.brokerId).toBe(3);
});

test('FAULT-921: a cut-back ends only with the leaders that have truncated their logs', () => {
  const topicId = context().randomTopicId();
  const cutting = changed(
    paired(true),
    { kind: 'stage', topics: [{ topicId, name: 't', partitions: 1, replicationFactor: 3 }], leaderEpoch: 0 },
    point(0, { kind: 'pointRangesSet', topicId, ranges: { startOffsets: [0], endOffsets: [35] } }),
    enter('promoting'),
  );
  const state = topicByName(cutting, 't')!.partitions[0]!;
  const leaderEpoch = (state.leaderEpoch + 1) as LeaderEpoch;
  const elected = replayAll(cutting, [partitionRecord(topicId, 0, { ...state, leaderEpoch })]);
  const phaseAfter = (leaderEpochSum: number) => {
    const change = { kind: 'enter', phase: 'primary', nowMs, leaderEpochSum } as const;
    return run(elected, { kind: 'changeStandby', version: -1, change }).image.standby?.phase;
  };

  expect([phaseAfter(state.leaderEpoch), phaseAfter(leaderEpoch)]).toEqual(['promoting', 'primary']);
});

test.each([10, 5_000])('a standby whose primary has %i leader epochs left does not pass the last one', (left) => {
  const topicId = context().randomTopicId();
  const topics = [{ topicId, name: 't', partitions: 1, replicationFactor: 3 }];
  const ranges = { startOffsets: [0], endOffsets: [0] };
  const staged = changed(paired(true), { kind: 'stage', topics, leaderEpoch: leaderEpochMax - left });
  const promoted = changed(
    staged,
    point(0, { kind: 'pointRangesSet', topicId, ranges }),
    enter('promoting'),
    enter('primary'),
  );

  const grown = run(promoted, {
    kind: 'createPartitions',
    topics: [{ name: 't', count: 2, assignments: undefined }],
    validateOnly: false,
  }).image;

  const ended = { leader: noBroker, leaderEpoch: leaderEpochMax };
  expect(topicByName(staged, 't')!.partitions[0]!.leaderEpoch).toBeLessThanOrEqual(leaderEpochMax);
  expect(topicByName(grown, 't')!.partitions).toMatchObject([ended, ended]);
});
