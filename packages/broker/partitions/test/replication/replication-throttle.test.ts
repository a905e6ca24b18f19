/** The throttle of replication (KIP-73): which replicas it delays, and by how much. */
import type { BrokerEpoch, BrokerId, PartitionIndex } from '@ottla/base';
import { type ConfigOperation, type MetadataCommand, topicByName } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { replicaThrottleMsMax } from '../../src/limits.ts';
import { ReplicationThrottle, type ThrottledPartition } from '../../src/replication/replication-throttle.ts';
import { RegistrationRig } from '../cluster/registration/rig.ts';

const [one, two, three] = [1, 2, 3] as BrokerId[] as [BrokerId, BrokerId, BrokerId];

/** Broker 3 follows the partition 0 of broker 1 and the partition 1 of broker 2, and is not in sync. */
async function setUp() {
  const { metadata, time } = await RegistrationRig.started();
  const submit = (command: MetadataCommand) => time.settle(metadata.submit(command));
  for (const brokerId of [one, two, three]) {
    const incarnationId = String(brokerId).repeat(32);
    await submit({ kind: 'registerBroker', brokerId, incarnationId, endpoints: [], rack: undefined, fenced: false });
  }
  const assignments = [one, two].map((leader, index) => ({
    partition: index as PartitionIndex,
    replicas: [leader, three],
  }));
  const topic = { name: 't', partitions: -1, replicationFactor: -1, assignments, configs: new Map() };
  await submit({ kind: 'createTopics', topics: [topic], validateOnly: false });
  const fence = (brokerId: BrokerId) => {
    const brokerEpoch = metadata.image().brokers.get(brokerId)?.epoch as BrokerEpoch;
    return submit({ kind: 'setBrokerState', brokerId, brokerEpoch, fenced: true, shuttingDown: false });
  };
  await fence(three);
  let lookups = 0;
  const throttle = new ReplicationThrottle({
    nodeId: one,
    image: () => {
      lookups += 1;
      return metadata.image();
    },
    defaults: { brokerId: one, texts: new Map() },
    nowMs: () => time.clock.monotonicMs(),
  });
  metadata.subscribe((delta) => throttle.follow(delta));
  const partition = (): ThrottledPartition => {
    const state = topicByName(metadata.image(), 't')?.partitions[0];
    if (state === undefined) throw new Error('there is no partition');
    return { topicName: 't', index: 0 as PartitionIndex, state };
  };
  const set = (type: 2 | 4, name: string, config: string, value: string) => {
    const changes: ConfigOperation[] = [{ name: config, operation: 'set', value }];
    return submit({ kind: 'incrementalAlterConfigs', resources: [{ type, name, changes }], validateOnly: false });
  };
  return { time, throttle, partition, set, fence, lookups: () => lookups };
}

test('a leader delays the records for a throttled replica that is not in sync, up to its rate', async () => {
  const { time, throttle, partition, set } = await setUp();
  await set(4, '1', 'leader.replication.throttled.rate', '1000');
  await set(2, 't', 'leader.replication.throttled.replicas', '1:1');
  throttle.sent(partition(), three, 50_000);
  const notListed = throttle.delayMs(partition(), three);

  await set(2, 't', 'leader.replication.throttled.replicas', '0:1,1:1');
  throttle.sent(partition(), three, 20_000);
  const inSync = throttle.delayMs({ ...partition(), state: { ...partition().state, isr: [one, three] } }, three);
  const delayed = throttle.delayMs(partition(), three);
  await time.advance(20_000);

  expect([notListed, inSync, delayed]).toEqual([0, 0, replicaThrottleMsMax]);
  expect(throttle.delayMs(partition(), three)).toBe(0);
});

test('the leaders of a follower share its rate', async () => {
  const { throttle, partition, set, fence } = await setUp();
  await set(4, '', 'follower.replication.throttled.rate', '1000');
  await set(2, 't', 'follower.replication.throttled.replicas', '*');

  // Two leaders may each send 500 bytes per second, measured over ten seconds.
  throttle.sent(partition(), three, 4_900);
  const within = throttle.delayMs(partition(), three);
  throttle.sent(partition(), three, 1_000);

  expect(within).toBe(0);
  expect(throttle.delayMs(partition(), three)).toBeGreaterThan(0);

  // Without the other leader, this one may send as much as the follower receives.
  await fence(two);
  expect(throttle.delayMs(partition(), three)).toBe(0);
});

test('the settings are looked up once, not for each read of a follower', async () => {
  const { throttle, partition, set, lookups } = await setUp();
  await set(4, '', 'follower.replication.throttled.rate', '1000');
  await set(2, 't', 'follower.replication.throttled.replicas', '*');
  const state = partition();
  throttle.delayMs(state, three);
  const before = lookups();

  for (let read = 0; read < 10; read += 1) throttle.sent(state, three, 1);

  expect(lookups()).toBe(before);
});

const mebibyte = 1024 * 1024;

/** Brokers 2 and 3 copy a partition with a throttle of 2 MiB a second, while producers write 10 MiB a second. */
async function busyPartition(isMoving: boolean) {
  const { time, throttle, partition, set } = await setUp();
  await set(4, '', 'leader.replication.throttled.rate', String(2 * mebibyte));
  await set(2, 't', 'leader.replication.throttled.replicas', '*');
  const state = { ...partition().state, ...(isMoving && { reassignment: { adding: [two, three], removing: [] } }) };
  const busy = { ...partition(), state, log: { sizeBytes: 0 } };
  /** The mebibytes per second that these followers get together in 44 seconds, which are four windows. */
  const rateOf = async (followers: readonly BrokerId[]): Promise<number> => {
    let sent = 0;
    for (let tick = 0; tick < 440; tick += 1) {
      await time.advance(100);
      busy.log.sizeBytes += mebibyte;
      for (const follower of followers)
        for (; throttle.delayMs(busy, follower) === 0; sent += 1) throttle.sent(busy, follower, mebibyte);
    }
    return sent / 44;
  };
  await rateOf([two, three]);
  return { rateOf };
}

test.each([
  ['a move gains on its leader by a rate that is below the write rate', true, 2 * 10 + 2],
  ['the rate includes new records if the partition does not move', false, 2],
])('%s', async (_, isMoving, expected) => {
  const { rateOf } = await busyPartition(isMoving);

  expect(await rateOf([two, three])).toBeCloseTo(expected, 0);
});

test('the records that a new replica has missed while it was down are throttled', async () => {
  const { rateOf } = await busyPartition(true);

  await rateOf([]);

  expect(await rateOf([three])).toBeCloseTo(10 + 2, -0.3);
});
