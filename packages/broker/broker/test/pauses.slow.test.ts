/**
 * Each reason to pause a client ends by the event that removes it. The virtual time stands still in these tests, so
 * no timer and no periodic check can resume a client.
 */

import { streamRequestsInFlightMax } from '@ottla/grpc-listener';
import { fetchesWaitingPerConnectionMax, requestsInFlightPerConnectionMax } from '@ottla/kafka-listener';
import { ApiKey } from '@ottla/kafka-protocol';
import { logService, messagesService } from '@ottla/rpc';
import { describe, expect, test } from 'vitest';
import { batchOf } from './support/batches.ts';
import { type GrpcRig, limitEveryClient, openStream, startGrpcRig } from './support/grpc-rig.ts';
import { type TestNode, testCaller } from './support/test-node.ts';

const mebibyte = 1024 * 1024;
const withMemory = (mebibytes: number) => ({ 'memory.max.bytes': String(mebibytes * mebibyte) });

/** Handles everything that is due now, without advancing the clock. */
const standStill = (node: TestNode): Promise<void> => node.time.advance(0);

const appended = (node: TestNode): number => [...node.logManager.logs.values()][0]?.endOffset ?? 0;

/** A client that writes to the topic `t`, one record with each request. */
interface Writer {
  write(count: number, bytes: number): void;
  responded(): number;
}

const writers: Record<string, (rig: GrpcRig) => Promise<Writer>> = {
  Kafka: async ({ node }) => {
    const client = await node.connect();
    return {
      write: (count, bytes) => {
        const batch = batchOf(['x'.repeat(bytes)]);
        for (let sent = 0; sent < count; sent += 1)
          client.produce('t', batch, { timeoutMs: 30_000 }).catch(() => undefined);
      },
      responded: () => client.respondedIds.length,
    };
  },
  'gRPC produce': async ({ channel }) => {
    const { stream, responses } = openStream(channel, logService.produce);
    return {
      write: (count, bytes) => {
        const partitions = [{ topic: 't', topicId: '', partition: 0, batches: batchOf(['x'.repeat(bytes)]) }];
        for (let correlationId = 0; correlationId < count; correlationId += 1)
          stream.write({ correlationId, acks: -1, timeoutMs: 30_000, transactionalId: undefined, partitions });
      },
      responded: () => responses.length,
    };
  },
  'gRPC publish': async ({ channel }) => {
    const { stream, responses } = openStream(channel, messagesService.publish);
    return {
      write: (count, bytes) => {
        const value = new Uint8Array(bytes);
        for (let id = 0; id < count; id += 1)
          stream.write({ records: [{ id, topic: 't', value, headers: [] }], acks: 0 });
      },
      responded: () => responses.length,
    };
  },
};

/** Syncs take 10 ms, far less than the period of any check. */
const syncMs = 10;

/** Lets syncs end one after another, and expects the client to have continued at the moment of each. */
async function expectProgressWithEachSync(node: TestNode, writer: Writer, count: number): Promise<void> {
  await standStill(node);
  expect(appended(node), 'the client is paused').toBeLessThan(count);
  while (writer.responded() < count) {
    expect(node.logManager.pendingBytes, 'the disk has work while the client waits').toBeGreaterThan(0);
    await node.time.advance(syncMs);
  }
  expect(appended(node)).toBe(count);
}

describe.each(Object.entries(writers))('a %s client', (_name, connect) => {
  async function start(settings: Record<string, string>, configs: Record<string, string> = {}) {
    const rig = await startGrpcRig({ syncMs, settings });
    await rig.node.createTopic('t', 1, configs);
    return { node: rig.node, writer: await connect(rig) };
  }

  test.each([
    [100, 100_000],
    [12, 1_000_000],
  ])(
    'that is paused because the disk is behind continues when the sync ends: %i records of %i bytes',
    async (count, bytes) => {
      const { node, writer } = await start(withMemory(64));

      writer.write(count, bytes);

      await expectProgressWithEachSync(node, writer, count);
      await node.stop();
    },
  );

  test('that is paused because the disk is behind continues when the write fails', async () => {
    const { node, writer } = await start(withMemory(64));
    node.files.faults.add({ operation: 'write', effect: { kind: 'slow', delayMs: syncMs } });
    node.files.faults.add({ operation: 'sync', effect: { kind: 'error', code: 'io' } });

    writer.write(40, 100_000);
    await standStill(node);
    const early = writer.responded();
    await node.time.advance(3 * syncMs);

    expect([early, writer.responded()]).toEqual([0, 40]);
    await node.stop();
  });

  test('that is paused because the disk is behind continues when the topic is deleted', async () => {
    const { node, writer } = await start({ ...withMemory(64), 'auto.create.topics.enable': 'false' });

    writer.write(40, 100_000);
    await standStill(node);
    const early = writer.responded();
    void node.broker.services.topics.delete(testCaller, [{ name: 't', topicId: undefined }]);
    await node.time.advance(10 * syncMs);

    expect([early, writer.responded(), node.logManager.pendingBytes]).toEqual([0, 40, 0]);
    await node.stop();
  });

  test('with too many requests in flight continues when they complete', async () => {
    const { node, writer } = await start({});
    const count = 3 * Math.max(requestsInFlightPerConnectionMax, streamRequestsInFlightMax);

    writer.write(count, 10);

    await expectProgressWithEachSync(node, writer, count);
    await node.stop();
  });

  test('that waits for request memory continues when it is returned', async () => {
    const { node, writer } = await start({});
    const { requestMemory } = node.broker.admission;
    requestMemory.charge(requestMemory.totalBytes);

    writer.write(3, 100_000);
    await standStill(node);
    const early = appended(node);
    requestMemory.give(requestMemory.totalBytes);
    await standStill(node);

    expect(early).toBeLessThan(3);
    expect(appended(node)).toBe(3);
    await node.stop();
  });

  test('that exceeds its quota continues at the end of its throttle time, between two sweeps too', async () => {
    const { node, writer } = await start({}, { 'flush.policy': 'os' });
    await limitEveryClient(node, 'producer_byte_rate', 10_000);

    writer.write(1, 102_500);
    await node.time.advance(50);
    writer.write(1, 10);
    await node.time.advance(150);
    const early = appended(node);
    await node.time.advance(100);

    expect([early, appended(node)]).toEqual([1, 2]);
    await node.stop();
  });
});

describe('a Kafka client', () => {
  test('with too many bytes in flight continues when they complete', async () => {
    const rig = await startGrpcRig({ syncMs, settings: withMemory(4096) });
    await rig.node.createTopic('t');
    const writer = await writers['Kafka']!(rig);

    writer.write(20, 1_000_000);

    await expectProgressWithEachSync(rig.node, writer, 20);
    await rig.node.stop();
  });

  test('with too many waiting fetches continues when a record arrives', async () => {
    const { node } = await startGrpcRig();
    await node.createTopic('t');
    const [reader, writer] = [await node.connect(), await node.connect()];
    const count = 2 * fetchesWaitingPerConnectionMax;

    for (let sent = 0; sent < count; sent += 1) void reader.fetch([{ topic: 't', offset: 0 }], { maxWaitMs: 30_000 });
    await standStill(node);
    const early = reader.respondedIds.length;
    void writer.produce('t', batchOf(['x']));
    await standStill(node);

    expect([early, reader.respondedIds.length]).toEqual([0, count]);
    await node.stop();
  });

  test('continues behind a request that must be alone when that one completes', async () => {
    const { node } = await startGrpcRig();
    const client = await node.connect();
    const topics = [{ name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];

    void client.send(ApiKey.CreateTopics, 7, { topics, timeoutMs: 30_000 });
    void client.produce('t', batchOf(['x']));
    await standStill(node);

    expect([client.respondedIds.length, appended(node)]).toEqual([2, 1]);
    await node.stop();
  });

  test('that does not read its responses continues when it reads them', async () => {
    const { node } = await startGrpcRig();
    await node.createTopic('t');
    const client = await node.connect();
    await node.settle(client.produce('t', batchOf(['x'.repeat(900_000)])));

    client.pause();
    for (let sent = 0; sent < 4; sent += 1) void client.fetch([{ topic: 't', offset: 0 }]);
    await standStill(node);
    void client.produce('t', batchOf(['y']));
    await standStill(node);
    const early = appended(node);
    client.resume();
    await standStill(node);

    expect([early, appended(node), client.respondedIds.length]).toEqual([1, 2, 6]);
    await node.stop();
  });
});

describe('a gRPC reader', () => {
  const partition = { topic: 't', topicId: '', partition: 0, currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
  const fetch = {
    correlationId: 1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: mebibyte,
    isolationLevel: 0,
    partitions: [{ ...partition, fetchOffset: 0, partitionMaxBytes: mebibyte }],
  } as const;

  test('that does not read its responses continues when it reads them', async () => {
    const { node, channel } = await startGrpcRig();
    await node.createTopic('t');
    await node.settle((await node.connect()).produce('t', batchOf(['x'.repeat(900_000)])));
    const { stream, responses } = openStream(channel, logService.fetch);
    const given = (): number | undefined => node.metrics.value('ottla_topic_messages_out_total', { topic: 't' });

    stream.pause();
    for (let sent = 0; sent < 20; sent += 1) {
      stream.write(fetch);
      await standStill(node);
    }
    const early = given();
    stream.resume();
    await standStill(node);

    expect(early).toBeLessThan(20);
    expect(responses).toHaveLength(20);
    await node.stop();
  });

  test('is not paused while the disk is behind', async () => {
    const rig = await startGrpcRig({ syncMs, settings: withMemory(64) });
    await rig.node.createTopic('t');
    (await writers['Kafka']!(rig)).write(40, 100_000);
    await standStill(rig.node);
    const { stream, responses } = openStream(rig.channel, logService.fetch);

    for (let sent = 0; sent < 3; sent += 1) {
      stream.write(fetch);
      await standStill(rig.node);
    }

    expect([rig.node.broker.admission.writeBacklog.isHigh, responses.length]).toEqual([true, 3]);
    await rig.node.stop();
  });
});
