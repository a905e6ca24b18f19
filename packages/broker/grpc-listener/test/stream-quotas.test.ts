/** Quotas for streams of the gRPC listener: the measured usage, delayed responses, and the throttling of reads. */

import { Admission } from '@ottla/admission';
import type { Clock } from '@ottla/base';
import { batchOf, limitEveryClient, noLogins, openAuthorizer, openStream, startGrpcRig } from '@ottla/broker/testing';
import { IsolationLevel, logService, messagesService } from '@ottla/rpc';
import { createRecordingMetrics, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { ReadingGate } from '../src/reading-gate.ts';

const slowMachine = (): Clock => {
  let checks = 0;
  return { monotonicMs: () => (checks += 50), wallMs: () => 0 };
};

const fetchOf = (correlationId: number) => ({
  correlationId,
  maxWaitMs: 0,
  minBytes: 1,
  maxBytes: 1_000_000,
  isolationLevel: IsolationLevel.readUncommitted,
  partitions: [
    {
      topic: 't',
      topicId: '',
      partition: 0,
      currentLeaderEpoch: -1,
      fetchOffset: 0,
      partitionMaxBytes: 1_000_000,
      lastFetchedEpoch: -1,
    },
  ],
});

const produceOf = (correlationId: number, bytes: number) => ({
  correlationId,
  acks: -1,
  timeoutMs: 1000,
  transactionalId: undefined,
  partitions: [{ topic: 't', topicId: '', partition: 0, batches: batchOf(['x'.repeat(bytes)]) }],
});

const fromTheStart = {
  topic: 't',
  partitions: [],
  start: { at: { kind: 'earliest' as const } },
  maxInFlight: 0,
  stopAtEnd: true,
  readCommitted: false,
};

test('a response that a quota holds back is not counted, and earlier responses still count as response memory', async () => {
  const { node, channel } = await startGrpcRig();
  await node.createTopic('t', 1, { 'max.message.bytes': '3000000' });
  await limitEveryClient(node, 'consumer_byte_rate', 1000);
  const { responseMemory } = node.broker.admission;
  const reader = openStream(channel, logService.fetch);
  reader.stream.pause();
  for (const id of [1, 2, 3]) reader.stream.write({ ...fetchOf(id), maxWaitMs: 10_000 });
  await node.time.advance(100);

  openStream(channel, logService.produce).stream.write(produceOf(1, 2_000_000));
  await node.time.advance(100);
  const heldBytes = responseMemory.usedBytes;
  reader.stream.resume();
  await node.time.advance(100);

  expect(heldBytes).toBeGreaterThan(2_000_000);
  expect(reader.responses.map(({ partitions }) => partitions.length)).toEqual([1, 0, 0]);
  expect(node.metrics.value('ottla_topic_messages_out_total', { topic: 't' })).toBe(1);
  expect(node.metrics.value('ottla_door_bytes_total', { door: 'grpc', direction: 'out' })).toBeLessThan(2_100_000);
  expect(responseMemory.usedBytes).toBe(0);
  await node.stop();
});

test('a longer throttle time replaces a shorter one, but not vice versa', async () => {
  const time = new VirtualTime();
  const admission = new Admission({
    ...noLogins(time),
    authorizer: openAuthorizer(),
    connectionsMax: 1,
    connectionsPerAddressMax: 1,
    requestMemoryBytes: 1000,
    readAheadMemoryBytes: 1000,
    responseMemoryBytes: 1000,
    pendingWrites: { bytes: 0, whenAtMost: () => undefined },
    pendingWriteBytesMax: 1 << 20,
    quotas: { clock: time.clock, metrics: createRecordingMetrics(), samples: 11, sampleMs: 1000 },
  });
  const resumedMs: number[] = [];
  const stream = { pause: () => undefined, resume: () => void resumedMs.push(time.elapsedMs) };
  const gate = new ReadingGate(stream, { admission, platform: time });

  gate.throttle(1000);
  gate.throttle(5000);
  gate.throttle(2000);
  await time.advance(20_000);

  expect(resumedMs).toEqual([5000]);
});

test.each([
  ['produce', logService.produce, produceOf(1, 10)],
  ['fetch', logService.fetch, fetchOf(1)],
  ['publish', messagesService.publish, { records: [{ id: 1, topic: 't', headers: [] }], acks: 0 }],
] as const)('the processor time of requests on a %s stream counts for the quota', async (_name, method, request) => {
  const { node, channel } = await startGrpcRig({ clock: slowMachine() });
  await node.createTopic('t');
  await limitEveryClient(node, 'request_percentage', 0.1);
  const { stream, responses } = openStream(channel, method as typeof logService.fetch);

  stream.write(request as ReturnType<typeof fetchOf>);
  await node.time.advance(100);
  stream.write(request as ReturnType<typeof fetchOf>);
  await node.time.advance(500);
  const early = responses.length;
  await node.time.advance(1000);

  expect([early, responses.length]).toEqual([1, 2]);
  await node.stop();
});

test('a subscription counts as a request, and its reads use processor time', async () => {
  const { node, channel } = await startGrpcRig({ clock: slowMachine() });
  await node.createTopic('t');
  openStream(channel, logService.produce).stream.write(produceOf(1, 10));
  await node.time.advance(100);
  await limitEveryClient(node, 'request_rate', 0.05);
  await limitEveryClient(node, 'request_percentage', 0.1);

  const { stream, responses } = openStream(channel, messagesService.subscribe);
  stream.write(fromTheStart);
  await node.time.advance(5000);
  const early = responses.length;
  await node.time.advance(20_000);

  expect([early, responses.length]).toEqual([0, 1]);
  expect(node.metrics.value('ottla_throttled_requests_total', { quota: 'request_rate' })).toBe(1);
  expect(node.metrics.value('ottla_throttled_requests_total', { quota: 'request_percentage' })).toBe(1);
  await node.stop();
});
