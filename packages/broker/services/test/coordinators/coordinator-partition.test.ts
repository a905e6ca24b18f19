/**
 * The runtime of coordinators, with a simple one that adds numbers. FAULT-117: after the end of the leadership it
 * refuses requests, and its waiting requests fail. FAULT-118: while it loads, it returns an error for that.
 */
import { type BrokerId, ErrorCode, type LeaderEpoch, type PartitionIndex, type TopicId } from '@ottla/base';
import { startTestNode } from '@ottla/broker/testing';
import type { CoordinatorMachine, CoordinatorRecord, RequestId } from '@ottla/coordinators';
import { defaultLogSettings } from '@ottla/log';
import type { PartitionState } from '@ottla/metadata-core';
import { Deadlines, Partition } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { expect, test } from 'vitest';
import { CoordinatorPartition } from '../../src/coordinators/coordinator-partition.ts';
import { LoadQueue } from '../../src/coordinators/load-queue.ts';
import { BrokerMetrics } from '../../src/index.ts';

const topicId = 'a'.repeat(32) as TopicId;
const self = 7 as BrokerId;
const other = 8 as BrokerId;

function stateOf(leader: BrokerId, leaderEpoch: number): PartitionState {
  return {
    replicas: [self, other],
    isr: [leader],
    eligibleLeaders: [],
    leader,
    leaderEpoch: leaderEpoch as LeaderEpoch,
    partitionEpoch: leaderEpoch,
    recovering: false,
  };
}

interface Add {
  readonly to: RequestId;
  readonly number: number;
}

/** Adds numbers. The last record of the log has the sum. To add 0 is a read, without a record. Each new sum is sent. */
class Sum implements CoordinatorMachine<Add, number, number> {
  #sum = 0;

  replay({ value }: CoordinatorRecord): boolean {
    this.#sum = Number(Buffer.from(value ?? []).toString());
    return true;
  }

  started(): [] {
    return [];
  }

  handle({ to, number }: Add) {
    this.#sum += number;
    const record = { key: Buffer.from('sum'), value: Buffer.from(String(this.#sum)) };
    const reply = { kind: 'reply', to, when: 'committed', reply: this.#sum } as const;
    if (number === 0) return [reply];
    return [{ kind: 'append', records: [record] } as const, { kind: 'send', message: this.#sum } as const, reply];
  }

  expired(): [] {
    return [];
  }
}

async function setUp(tailCacheBytesMax?: number) {
  const node = await startTestNode({ syncMs: 10, ...(tailCacheBytesMax === undefined ? {} : { tailCacheBytesMax }) });
  const log = await node.settle(node.logManager.create(topicId, 0 as PartitionIndex, defaultLogSettings));
  const { traffic } = new BrokerMetrics(node.metrics, node.time.clock);
  const identity = { topicId, topicName: 'sums', index: 0 as PartitionIndex, log, traffic: traffic.of('sums') };
  const partition = new Partition(identity, stateOf(self, 0), {
    nodeId: self,
    nowMs: () => node.time.clock.monotonicMs(),
    roleChanged: () => undefined,
  });
  partition.takeRole(stateOf(self, 0), 1);
  const sent: number[] = [];
  const coordinator = new CoordinatorPartition<Add, number, number>(partition, {
    clock: node.time.clock,
    timers: node.time.timers,
    compression: createNodeCompression(),
    crc32c: nodeCrc32c,
    deadlines: new Deadlines(node.time),
    logger: node.logger,
    loads: new LoadQueue(),
    create: () => new Sum(),
    send: (sum) => void sent.push(sum),
  });
  await node.time.advance(20);
  return { node, partition, coordinator, sent };
}

/** The results in the order of their arrival. */
function add(coordinator: CoordinatorPartition<Add, number, number>, ...numbers: number[]): (number | string)[] {
  const results: (number | string)[] = [];
  for (const number of numbers)
    coordinator.ask((to) => ({ to, number }), {
      replied: (sum) => void results.push(sum),
      failed: (code) => void results.push(`error ${code}`),
    });
  return results;
}

test('the records of one turn are appended together, and the responses are sent in order when they are durable', async () => {
  const { node, partition, coordinator } = await setUp();

  const results = add(coordinator, 1, 2, 3);
  await node.time.advance(5);
  expect(results).toEqual([]);
  await node.time.advance(50);

  expect(results).toEqual([1, 3, 6]);
  expect(partition.log.endOffset).toBe(3);
  await node.stop();
});

test('waiting requests fail when the leadership ends, and the next leadership continues from the log', async () => {
  const { node, partition, coordinator } = await setUp();
  add(coordinator, 5);
  await node.time.advance(50);

  const waiting = add(coordinator, 1);
  await node.time.advance(1);
  partition.takeRole(stateOf(other, 1), 1);
  expect([...waiting, ...add(coordinator, 1)]).toEqual([
    `error ${ErrorCode.NOT_COORDINATOR}`,
    `error ${ErrorCode.NOT_COORDINATOR}`,
  ]);
  await node.time.advance(50);
  partition.takeRole(stateOf(self, 2), 1);
  expect(add(coordinator, 1)).toEqual([`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`]);
  await node.time.advance(50);

  const results = add(coordinator, 10);
  await node.time.advance(50);
  // The record of the failed request was in the log, so its client does not know whether it counts.
  expect(results).toEqual([16]);
  await node.stop();
});

test('FAULT-50: a leader that cannot load the state because of a damaged batch hands over', async () => {
  const { node, partition, coordinator } = await setUp(0);
  add(coordinator, 5);
  await node.time.advance(50);

  node.files.flipBit(`/data/logs/${topicId}/0/00000000000000000000.log`, 70);
  partition.takeRole(stateOf(self, 1), 1);
  await node.time.advance(50);

  expect(partition.isDamaged).toBe(true);
  expect(add(coordinator, 1)).toEqual([`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`]);
  await node.stop();
});

test('after a failed append, the state is loaded from the log again', async () => {
  const { node, coordinator } = await setUp();
  add(coordinator, 5);
  await node.time.advance(50);

  node.files.capacityBytes = 0;
  const failed = add(coordinator, 100);
  await node.time.advance(50);
  node.files.capacityBytes = Number.POSITIVE_INFINITY;
  await node.settle(node.logManager.upkeep());
  await node.time.advance(2000);
  const results = add(coordinator, 1);
  await node.time.advance(50);

  expect([...failed, ...results]).toEqual([`error ${ErrorCode.NOT_COORDINATOR}`, 6]);
  await node.stop();
});

test('a read that depends on a record completes as soon as enough replicas have the record', async () => {
  const { node, partition, coordinator } = await setUp();
  partition.requireReplicas(2);
  const written = add(coordinator, 5);
  await node.time.advance(50);

  const read = add(coordinator, 0);
  await node.time.advance(50);
  expect([written, read]).toEqual([[`error ${ErrorCode.COORDINATOR_NOT_AVAILABLE}`], []]);
  partition.requireReplicas(1);

  expect(read).toEqual([5]);
  await node.stop();
});

test('a request whose records the other replicas do not confirm fails after some seconds', async () => {
  const { node, partition, coordinator } = await setUp();
  partition.takeRole({ ...stateOf(self, 0), partitionEpoch: 1, isr: [self, other] }, 1);

  const results = add(coordinator, 1);
  await node.time.advance(4_900);
  expect(results).toEqual([]);
  await node.time.advance(200);

  expect(results).toEqual([`error ${ErrorCode.COORDINATOR_NOT_AVAILABLE}`]);
  await node.stop();
});

test('INV-TXN-1 a message leaves when the records before it are committed, and never after the leadership', async () => {
  const { node, partition, coordinator, sent } = await setUp();

  add(coordinator, 1, 2);
  await node.time.advance(5);
  expect(sent).toEqual([]);
  await node.time.advance(50);
  add(coordinator, 4);
  await node.time.advance(1);
  partition.takeRole(stateOf(other, 1), 1);
  await node.time.advance(50);

  expect(sent).toEqual([1, 3]);
  await node.stop();
});
