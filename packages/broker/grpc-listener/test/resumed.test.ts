/** FAULT-165: an exception in a later turn of a call (in a timer or a callback of a log) ends only that call. */
import type { RpcError, RpcStream } from '@ottla/base';
import { batchOf, limitEveryClient, startGrpcRig, testCaller } from '@ottla/broker/testing';
import { clusterService, logService, messagesService } from '@ottla/rpc';
import { expect, test } from 'vitest';

const partition = { topic: 't', topicId: '', partition: 0 };
const produced = { correlationId: 1, acks: -1, timeoutMs: 1000, transactionalId: undefined };
const fetched = { correlationId: 1, maxWaitMs: 1000, minBytes: 1_000_000, maxBytes: 1_000_000, isolationLevel: 0 };
const position = { fetchOffset: 0, partitionMaxBytes: 1_000_000, currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
const from = { topic: 't', partitions: [], start: { at: { kind: 'earliest' } }, maxInFlight: 0 };

test.each([
  ['produce', logService.produce.path, { ...produced, partitions: [{ ...partition, batches: batchOf(['a']) }] }],
  ['fetch', logService.fetch.path, { ...fetched, partitions: [{ ...partition, ...position }] }],
  ['publish', messagesService.publish.path, { records: [{ id: 1, topic: 't', headers: [] }], acks: 0 }],
  ['subscribe', messagesService.subscribe.path, { ...from, stopAtEnd: false, readCommitted: false }],
  ['a delayed unary call', clusterService.describeCluster.path, {}],
])(
  'a response of %s that cannot be written ends the call, is logged, and leaves nothing behind',
  async (_, path, request) => {
    const { node, registrations } = await startGrpcRig();
    await node.createTopic('t');
    const partitions = [{ topic: { name: 't', topicId: undefined }, partition: 0, batches: batchOf(['a']) }];
    const inner = { acks: 'all', timeoutMs: 1000, transactionalId: undefined, partitions } as const;
    node.broker.services.produce.produce(testCaller, inner, () => undefined);
    await node.time.advance(100);
    if (path === clusterService.describeCluster.path) await limitEveryClient(node, 'request_rate', 0.05);
    const aborted: RpcError[] = [];
    const stream: RpcStream<unknown> = {
      write: () => {
        throw new TypeError('a defect');
      },
      pause: () => undefined,
      resume: () => undefined,
      end: () => undefined,
      abort: (error) => void aborted.push(error),
    };
    const registration = registrations.find(({ method }) => method.path === path);

    const call = { peer: 'p', metadata: new Map<string, string>(), deadlineMs: undefined };
    registration?.handler(stream, call).message(request);
    await node.time.advance(20_000);

    expect(aborted.map(({ code }) => code)).toEqual(['internal']);
    expect(node.logger.events.filter(({ event }) => event === 'grpc.call.failed')).toHaveLength(1);
    const { requestMemory, responseMemory } = node.broker.admission;
    expect([requestMemory.usedBytes, responseMemory.usedBytes]).toEqual([0, 0]);
    await node.stop();
  },
);
