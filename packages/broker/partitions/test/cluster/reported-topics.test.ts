/** The report to the balancer of a broker with very many logs. */
import type { BrokerId, LeaderEpoch, PartitionIndex, TopicId } from '@ottla/base';
import { emptyImage, type PartitionState, reportedLogsMax } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { reportedTopics } from '../../src/cluster/reported-topics.ts';
import { logsReportedPerTurnMax } from '../../src/limits.ts';

const topicId = 'a'.repeat(32) as TopicId;
const nodeId = 1 as BrokerId;
const count = 50_000;
const state: PartitionState = {
  ...{ replicas: [nodeId], isr: [nodeId], eligibleLeaders: [], leader: nodeId },
  ...{ leaderEpoch: 0 as LeaderEpoch, partitionEpoch: 0, recovering: false },
};

test('a report reads few logs in one turn, and has the damaged ones and the largest', async () => {
  const partitions = Array.from({ length: count }, () => state);
  const image = { ...emptyImage, topics: emptyImage.topics.set(topicId, { id: topicId, name: 't', partitions }) };
  const reads = { inTurn: 0, most: 0, all: 0 };
  const logOf = (partition: number) => ({
    ...{ topicId, partition: partition as PartitionIndex, damage: undefined, deletedFileBytes: 3 },
    get sizeBytes(): number {
      reads.inTurn += 1;
      reads.all += 1;
      reads.most = Math.max(reads.most, reads.inTurn);
      return 1 + ((partition * 7) % count);
    },
  });
  const logs = new Map(partitions.map((_, partition) => [String(partition), logOf(partition)]));
  const soon = (task: () => void): void =>
    void setImmediate(() => {
      reads.inTurn = 0;
      task();
    });
  const timers = { soon, next: queueMicrotask, after: () => expect.fail('a report needs no timer') };
  // Each read takes 10 µs.
  const clock = { monotonicMs: () => reads.all / 100 };

  const logManager = { logs, offline: [], setAsideLogs: new Set(['0']) };
  const report = await reportedTopics({ nodeId, metadata: { image: () => image }, logManager, clock, timers });
  const [topic] = report.topics;

  expect(report.deletedFileBytes).toBe(3 * count);
  expect(reads.most).toBe(logsReportedPerTurnMax);
  expect([topic?.damaged, topic?.partitions.length]).toEqual([[0], reportedLogsMax]);
  expect(Math.min(...(topic?.bytes.slice(1) ?? []))).toBe(count - reportedLogsMax + 2);
});
