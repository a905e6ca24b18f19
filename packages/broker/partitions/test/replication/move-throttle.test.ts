/** The throttle of the balancer's moves. */
import type { BrokerId, LeaderEpoch, PartitionIndex } from '@ottla/base';
import { type BrokerRegistration, emptyImage, type PartitionState } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { ReplicationThrottle } from '../../src/replication/replication-throttle.ts';

const [one, two, three, four] = [1, 2, 3, 4] as BrokerId[] as [BrokerId, BrokerId, BrokerId, BrokerId];
const mebibyte = 1024 * 1024;

/** Broker 1 leads. The balancer moves the replica of 3 to 4, at 10 MiB a second, and 2 catches up after a restart. */
function setUp(image = emptyImage) {
  const clock = { nowMs: 0 };
  const texts = new Map([['balancer.bytes.per.second', '10MiB']]);
  const options = {
    nodeId: one,
    image: () => image,
    defaults: { brokerId: one, texts },
    nowMs: () => clock.nowMs,
  };
  const throttle = new ReplicationThrottle(options);
  const state: PartitionState = {
    ...{ replicas: [one, two, four, three], isr: [one, three], eligibleLeaders: [], leader: one },
    ...{ leaderEpoch: 0 as LeaderEpoch, partitionEpoch: 0, recovering: false },
    reassignment: { adding: [four], removing: [three], origin: 'bytes' },
  };
  const partition = { topicName: 't', index: 0 as PartitionIndex, state, log: { sizeBytes: 1000 * mebibyte } };
  /** The mebibytes that are sent in ten seconds, while clients append so many each second. */
  const copied = (appended: number): number => {
    let sent = 0;
    for (; clock.nowMs < 10_000; clock.nowMs += 10) {
      partition.log.sizeBytes += (appended * mebibyte) / 100;
      for (; throttle.delayMs(partition, four) === 0; sent += 1) throttle.sent(partition, four, mebibyte);
    }
    return sent;
  };
  return { throttle, partition, copied };
}

test('a move copies at its rate from the first second on', () => {
  expect(setUp().copied(0)).toBeCloseTo(101, -0.5);
});

test.each([
  ['leader', one],
  ['new replica', four],
])('the %s has half of the rate if its host has a second broker', (_, hostId) => {
  const second = { id: 9, hostId } as BrokerRegistration;
  const image = { ...emptyImage, brokers: emptyImage.brokers.set(second.id, second) };

  expect(setUp(image).copied(0)).toBeCloseTo(51, -0.5);
});

test('a partition that grows faster than the rate still gains on its leader by that rate', () => {
  expect(setUp().copied(30) - 300).toBeCloseTo(100, -0.7);
});

test('only the new replica is delayed: no in-sync replica, and none that catches up beside it (FAULT-309)', () => {
  const { throttle, partition } = setUp();

  throttle.sent(partition, four, 5 * mebibyte);

  expect([two, three, four].map((follower) => throttle.delayMs(partition, follower))).toEqual([0, 0, 450]);
});

test('the throttle ends with its move, and does not apply to the moves of commands (FAULT-308)', () => {
  const { throttle, partition } = setUp();
  const { reassignment, ...ended } = partition.state;
  const byHand = { ...ended, reassignment: { adding: [four], removing: [three], origin: 'hand' } } as const;

  throttle.sent(partition, four, 5 * mebibyte);

  const delays = [{ ...ended, reassignment }, ended, byHand].map((state) =>
    throttle.delayMs({ ...partition, state: state as PartitionState }, four),
  );
  expect(delays).toEqual([450, 0, 0]);
});
