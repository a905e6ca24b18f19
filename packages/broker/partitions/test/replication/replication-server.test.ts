/** The streams of followers, as a leader serves them. */
import { RpcError, type RpcStream, type RpcStreamHandler } from '@ottla/base';
import { batchOf, other, self, startTestNode, type TestNode, testPartition, testTopicId } from '@ottla/broker/testing';
import type { ReplicateRequest, ReplicateResponse, ReplicationHello } from '@ottla/rpc';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PartitionTable, ReplicationServer } from '../../src/index.ts';
import { ReplicationThrottle } from '../../src/replication/replication-throttle.ts';

let node: TestNode;
let partitions: PartitionTable;
let server: ReplicationServer;

beforeEach(async () => {
  node = await startTestNode();
  partitions = new PartitionTable();
  server = new ReplicationServer();
  const { clock, timers } = node.time;
  const nowMs = (): number => clock.monotonicMs();
  const image = () => node.metadata.image();
  const defaults = { brokerId: self, texts: new Map<string, string>() };
  const throttle = new ReplicationThrottle({ nodeId: self, image, defaults, nowMs });
  server.attach({
    nodeId: self,
    image,
    partitions,
    timers,
    nowMs,
    throttle,
    yieldsTo: () => false,
    mayJoin: () => undefined,
  });
});
afterEach(() => node.stop());

const request: ReplicateRequest = { unsubscribe: [], subscribe: [], durable: [], creditBytes: 1e6, lacksSpace: false };

/** A connection of the follower. `received` are the subscriptions whose records have arrived. */
function connect(): { readonly stream: RpcStreamHandler<ReplicateRequest>; readonly received: number[] } {
  const received: number[] = [];
  const responses: RpcStream<ReplicateResponse> = {
    write: ({ batches }) => {
      received.push(...batches.map(({ subscription }) => subscription));
      return true;
    },
    pause: () => undefined,
    resume: () => undefined,
    end: () => undefined,
    abort: () => undefined,
  };
  const call = { peer: 'follower', metadata: new Map<string, string>(), deadlineMs: undefined };
  const stream = server.registration.handler(responses, call) as RpcStreamHandler<ReplicateRequest>;
  const { clusterId } = node.metadata.image().cluster;
  const hello: ReplicationHello = { clusterId, from: other, fromEpoch: 1, to: self };
  stream.message({ ...request, hello });
  return { stream, received };
}

function subscribe(id: number): ReplicateRequest {
  const ends = { endOffset: 0, lastEpoch: -1, durableEndOffset: 0, removedTombstonesEnd: 0, startOffset: 0 };
  return { ...request, subscribe: [{ id, topicId: testTopicId, partition: 0, leaderEpoch: 1, ...ends }] };
}

test('FAULT-59: a subscription that arrives late on a lost connection does not replace the one on the present connection', async () => {
  const partition = await testPartition(node, self);
  partitions.addTopic(testTopicId, 'p').partitions[0] = partition;
  const lost = connect();
  const present = connect();
  present.stream.message(subscribe(2));

  lost.stream.message(subscribe(1));
  lost.stream.failed(new RpcError('unavailable', 'the connection was lost'));
  const outcome = partition.append(batchOf({ values: ['a'], timestampMs: 0 }), 0);
  if (outcome.kind !== 'appended') throw new Error(outcome.kind);
  await node.time.advance(100);

  expect(present.received).toEqual([2]);
  expect(partition.replicas?.holders(partition.log.startOffset)).toHaveLength(1);
  server.close();
});
