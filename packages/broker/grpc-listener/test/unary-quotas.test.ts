/** Quotas for unary calls of the gRPC listener: the measured usage, and delayed responses. */
import { type Clock, RpcError } from '@ottla/base';
import { type GrpcRig, limitEveryClient, openStream, startGrpcRig } from '@ottla/broker/testing';
import { Acks, clusterService, messagesService, type PublishBatchResponse } from '@ottla/rpc';
import { expect, test } from 'vitest';
import { heldResponseMsMax } from '../src/limits.ts';

async function rigWithQuota(name: string, value: number, clock?: Clock): Promise<GrpcRig> {
  const rig = await startGrpcRig(clock === undefined ? {} : { clock });
  await rig.node.createTopic('t');
  await limitEveryClient(rig.node, name, value);
  return rig;
}

function publish({ channel }: GrpcRig, bytes: number, deadlineMs = 1_000_000): Promise<PublishBatchResponse> {
  const record = { id: 1, topic: 't', headers: [], value: new Uint8Array(bytes) };
  return channel.unary(messagesService.publishBatch, { records: [record], acks: Acks.all }, { deadlineMs });
}

test('the request of a delayed response uses no memory', async () => {
  const rig = await rigWithQuota('producer_byte_rate', 10_000);
  const { node } = rig;

  const response = publish(rig, 150_000);
  await node.time.advance(1000);
  const usedBytes = node.broker.admission.requestMemory.usedBytes;
  const stored = node.metrics.value('ottla_topic_messages_in_total', { topic: 't' });
  const startMs = node.time.elapsedMs;
  const { results } = await node.settle(response);

  expect([usedBytes, stored]).toEqual([0, 1]);
  expect(results[0]?.offset).toBe(0);
  // 150 kB at 10 kB/s take 15 s. The window grants 10 to 11 s of it, and 1 s has passed.
  expect(node.time.elapsedMs - startMs).toBeGreaterThan(2500);
  expect(node.time.elapsedMs - startMs).toBeLessThan(4200);
  await node.stop();
});

// FAULT-166.
test('the bytes of headers count for the quota', async () => {
  const { node, channel } = await rigWithQuota('producer_byte_rate', 10_000);
  const record = { id: 1, topic: 't', headers: [{ key: 'k'.repeat(75_000), value: new Uint8Array(75_000) }] };
  const startMs = node.time.elapsedMs;

  await node.settle(channel.unary(messagesService.publishOne, { record, acks: Acks.all }));

  // 150 kB at 10 kB/s take 15 s, of which the window grants 10 to 11 s.
  expect(node.time.elapsedMs - startMs).toBeGreaterThan(3500);
  await node.stop();
});

test('a response is delayed for a limited time, and for at most half of the remaining deadline', async () => {
  const rig = await rigWithQuota('producer_byte_rate', 1);
  const { node } = rig;

  const startMs = node.time.elapsedMs;
  await node.settle(publish(rig, 100_000));
  const patientMs = node.time.elapsedMs - startMs;
  await node.settle(publish(rig, 100_000, 3000));
  const hurriedMs = node.time.elapsedMs - startMs - patientMs;

  expect(patientMs).toBeGreaterThanOrEqual(heldResponseMsMax - 100);
  expect(patientMs).toBeLessThan(heldResponseMsMax + 100);
  expect(hurriedMs).toBeGreaterThan(1000);
  expect(hurriedMs).toBeLessThan(1600);
  await node.stop();
});

test('a failed call is delayed like a successful one, so a client over its quota cannot fail faster', async () => {
  const rig = await rigWithQuota('request_rate', 0.01);
  const startMs = rig.node.time.elapsedMs;

  const failed = rig.channel.unary(messagesService.publishOne, { record: undefined, acks: Acks.all });
  const error = await rig.node.settle(failed.catch((thrown: unknown) => thrown));

  expect(error).toMatchObject({ code: 'invalidArgument' });
  expect(rig.node.time.elapsedMs - startMs).toBeGreaterThan(5000);
  await rig.node.stop();
});

test('a cancelled call leaves no timer behind', async () => {
  const rig = await rigWithQuota('producer_byte_rate', 1);
  const { node } = rig;
  const { stream, outcomes } = openStream(rig.channel, messagesService.publishBatch);
  const record = { id: 1, topic: 't', headers: [], value: new Uint8Array(100_000) };
  stream.write({ records: [record], acks: Acks.all });
  await node.time.advance(1000);

  const before = rig.liveTimers.size;
  stream.abort(new RpcError('cancelled', 'test'));
  await node.time.advance(1);

  expect([outcomes.length, before, rig.liveTimers.size]).toEqual([0, 1, 0]);
  await node.stop();
});

test('a node that stops sends its delayed responses immediately', async () => {
  const rig = await rigWithQuota('producer_byte_rate', 1);
  const { node } = rig;
  const response = publish(rig, 100_000);
  await node.time.advance(1000);
  const startMs = node.time.elapsedMs;

  const closed = rig.listener.close(60_000);
  const { results } = await node.settle(response);
  await node.settle(closed);

  expect(results[0]?.offset).toBe(0);
  expect(node.time.elapsedMs - startMs).toBeLessThan(100);
  await node.stop();
});

test('each unary call counts as a request', async () => {
  const rig = await rigWithQuota('request_rate', 1);
  const { node, channel } = rig;
  const startMs = node.time.elapsedMs;

  for (let call = 0; call < 20; call += 1) await node.settle(channel.unary(clusterService.describeCluster, {}));

  expect(node.time.elapsedMs - startMs).toBeGreaterThan(8000);
  await node.stop();
});

test('the processor time of unary calls counts for the quota', async () => {
  let checks = 0;
  const slowMachine: Clock = { monotonicMs: () => (checks += 50), wallMs: () => 0 };
  const rig = await rigWithQuota('request_percentage', 1, slowMachine);
  const { node, channel } = rig;
  const startMs = node.time.elapsedMs;

  // Each uses 5 % of a second. 10 to 11 s are granted.
  for (let call = 0; call < 3; call += 1) await node.settle(channel.unary(clusterService.describeCluster, {}));

  expect(node.time.elapsedMs - startMs).toBeGreaterThanOrEqual(1000);
  await node.stop();
});
