/**
 * The producer with a leader that loses responses and refuses batches: acknowledged records are in the log once and in
 * order, and errors tell correctly whether records may be stored (FAULT-86, FAULT-182).
 */
import { ErrorCode } from '@ottla/base';
import type { OttlaClientError } from '@ottla/client-core';
import { batchRecordCount } from '@ottla/record-batch';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Producer, type ProducerOptions, type RecordMetadata } from '../src/index.ts';
import { type BatchOutcome, VirtualLeader } from './virtual-leader.ts';

async function start(options: ProducerOptions<string, string> = {}, partitions = 1, seed = 1) {
  const leader = new VirtualLeader(partitions, seed);
  await leader.listen();
  const producer = new Producer<string, string>({
    bootstrapServers: `n:${leader.port}`,
    platform: leader.platform,
    ...options,
  });
  return { leader, producer, time: leader.platform.time };
}

/** Sends values one after the other without waiting. Returns the result of each. */
function sendAll(producer: Producer<string, string>, values: readonly string[], partition = 0) {
  return Promise.all(
    values.map((value) =>
      producer.send({ topic: 't', value, partition }).then(
        (metadata) => ({ value, metadata, error: undefined }),
        (error: unknown) => ({ value, metadata: undefined, error: error as OttlaClientError }),
      ),
    ),
  );
}

const values = (count: number): string[] => Array.from({ length: count }, (_, index) => `v${index}`);

describe('a producer', () => {
  it('returns the partition and offset of each record', async () => {
    const { producer, time, leader } = await start();
    const sent = await time.settle(sendAll(producer, values(5)));
    expect(sent.map(({ metadata }) => metadata?.offset)).toEqual([0, 1, 2, 3, 4]);
    expect(leader.requests).toHaveLength(1);
  });

  it('stores strings of any length and script unchanged, also if they wait for metadata', async () => {
    const { producer, time, leader } = await start();
    const lengths = [0, 1, 16, 17, 128, 129, 1_365, 2_048, 4_096, 4_097];
    const texts = values(4).flatMap(() => ['a', 'é', '€', '😀'].flatMap((one) => lengths.map((n) => one.repeat(n))));

    await time.settle(sendAll(producer, [...texts, 'half \ud83d']));

    expect(leader.logs[0]).toEqual([...texts, 'half \ufffd']);
  });

  it('collects the records within lingerMs into one batch', async () => {
    const { producer, time, leader } = await start({ lingerMs: 50 });
    await time.settle(producer.send({ topic: 't', value: 'first' }));
    leader.requests.length = 0;
    const promises = sendAll(producer, ['a', 'b']);
    await time.advance(20);
    const more = sendAll(producer, ['c']);
    await time.settle(Promise.all([promises, more]));
    expect(leader.requests).toHaveLength(1);
  });

  it('has at most maxInFlightRequestsPerConnection requests in flight', async () => {
    const { producer, time, leader } = await start({ batchSize: 100, maxInFlightRequestsPerConnection: 2 });
    // The first batch of a partition is sent alone.
    await time.settle(producer.send({ topic: 't', value: 'first' }));
    leader.requests.length = 0;
    leader.latencyMs = 500;
    const all = sendAll(producer, values(200));
    await time.advance(400);
    expect(leader.requests).toHaveLength(2);
    await time.settle(all);
    expect(leader.logs[0]).toEqual(['first', ...values(200)]);
  });

  it('sends again if the response was lost, and the log has the records once', async () => {
    const { producer, time, leader } = await start();
    let losses = 2;
    leader.batchOutcome = () => (losses-- > 0 ? 'lostAfter' : 'work');
    const sent = await time.settle(sendAll(producer, values(3)));
    expect(sent.map(({ metadata }) => metadata?.offset)).toEqual([0, 1, 2]);
    expect(leader.logs[0]).toEqual(values(3));
  });

  it('sends to available partitions while another leader is unavailable, and continues after the records for that one have failed', async () => {
    const { producer, time, leader } = await start({ deliveryTimeoutMs: 5_000 }, 2);
    leader.away.add(1);
    const lost = sendAll(producer, values(10), 1);
    const sent = await time.settle(sendAll(producer, values(100), 0));
    expect(sent.map(({ metadata }) => metadata?.offset)).toEqual(Array.from({ length: 100 }, (_, at) => at));
    expect(time.elapsedMs).toBeLessThan(100);
    await time.advance(1_000);
    expect(producer.unreachable()).toMatchObject([{ topic: 't', partition: 1, nodeIds: [2] }]);

    const errors = (await time.settle(lost)).map(({ error }) => error?.code);
    expect(new Set(errors)).toEqual(new Set(['connectionFailed']));
    expect(time.elapsedMs).toBeGreaterThan(3_900);

    expect(producer.unreachable()).toEqual([]);
    const [next] = await time.settle(sendAll(producer, ['next'], 0));
    expect(next?.metadata?.offset).toBe(100);
    expect(leader.logs[0]).toEqual([...values(100), 'next']);
  });

  it('sends again to a leader that was missing from the metadata during its restart, and is no bootstrap server', async () => {
    const leader = new VirtualLeader(1);
    await leader.listen();
    const { time } = leader.platform;
    const producer = new Producer<string, string>({
      bootstrapServers: leader.otherNode,
      platform: leader.platform,
      metadataMaxAgeMs: 1_000,
      lingerMs: 100,
    });
    await time.settle(sendAll(producer, ['before']));

    leader.isMissingNode = true;
    await time.advance(1_500);
    const sent = sendAll(producer, ['after']);
    await time.advance(1_000);
    leader.isMissingNode = false;

    const [after] = await time.settle(sent);
    expect(after).toMatchObject({ error: undefined, metadata: { offset: 1 } });
  });

  it('leaves a leader that does not respond as soon as another one leads', async () => {
    const { producer, time, leader } = await start();
    leader.suspended.add(0);
    const sent = sendAll(producer, values(3));
    await time.advance(4_000);
    leader.suspended.clear();
    await time.settle(sent);

    expect(leader.logs[0]).toEqual(values(3));
    expect(time.elapsedMs).toBeLessThan(5_500);
  });

  it('stays with a slow leader', async () => {
    const { producer, time, leader } = await start();
    leader.latencyMs = 8_000;
    await time.settle(sendAll(producer, values(3)));

    expect(leader.requests).toHaveLength(1);
  });

  it('sends to a partition that was added after its last metadata request, and fails for one that does not exist', async () => {
    const { producer, time, leader } = await start();
    await time.settle(sendAll(producer, ['a'], 0));
    leader.logs.push([]);

    const [added] = await time.settle(sendAll(producer, ['b'], 1));
    const [missing] = await time.settle(sendAll(producer, ['c'], 2));

    expect(added?.metadata).toMatchObject({ partition: 1, offset: 0 });
    expect(missing?.error?.message).toBe('topic t has no partition 2; it has partitions 0 to 1');
    expect(time.elapsedMs).toBeLessThan(1_000);
  });

  it('stores waiting records when there is a leader', async () => {
    const { producer, time, leader } = await start({}, 2);
    leader.leaderless.add(1);
    const waiting = sendAll(producer, values(10), 1);
    await time.settle(sendAll(producer, ['a'], 0));
    await time.advance(3_000);
    expect(leader.logs).toEqual([['a'], []]);
    expect(producer.unreachable()).toMatchObject([
      { partition: 1, reason: expect.stringContaining('t-1 has no leader') },
    ]);

    leader.leaderless.clear();
    await time.settle(waiting);
    expect(leader.logs[1]).toEqual(values(10));
    expect(time.elapsedMs).toBeLessThan(4_500);
  });

  it('sends records without a key only to partitions with a leader', async () => {
    const { producer, time, leader } = await start({ batchSize: 100 }, 4);
    for (const partition of [0, 2]) leader.leaderless.add(partition);
    await time.settle(Promise.all(values(100).map((value) => producer.send({ topic: 't', value }))));
    expect(leader.logs.map(({ length }) => length > 0)).toEqual([false, true, false, true]);
    expect(leader.logs.flat().sort()).toEqual(values(100).sort());
  });

  it.each([
    ['large records, one after the other', 100_000, 80, 1],
    ['a trickle of small records', 10, 80, 1],
    ['one burst below batchSize', 8_200, 96, 96],
  ])('spreads records without a key evenly: %s', async (_, bytes, count, atOnce) => {
    const { producer, time, leader } = await start({}, 4);
    const records = Array.from({ length: atOnce }, () => ({ topic: 't', value: 'x'.repeat(bytes) }));
    for (let sent = 0; sent < count; sent += atOnce) await time.settle(producer.sendMany(records));
    expect(leader.logs.map(({ length }) => length)).toEqual([0, 1, 2, 3].map(() => count / 4));
  });

  it('keeps small records without a key in one batch, and each producer begins elsewhere', async () => {
    const used: number[] = [];
    for (let seed = 1; seed <= 20; seed += 1) {
      const { producer, time, leader } = await start({}, 4, seed);
      await time.settle(producer.sendMany(values(50).map((value) => ({ topic: 't', value }))));
      used.push(leader.logs.findIndex(({ length }) => length === 50));
    }
    expect(new Set(used)).toEqual(new Set([0, 1, 2, 3]));
  });

  it('waits for a topic that is being created', async () => {
    const { producer, time, leader } = await start();
    leader.missing = 3;
    const [sent] = await time.settle(sendAll(producer, ['a']));
    expect(sent?.metadata?.offset).toBe(0);
  });

  it('reports a missing topic immediately if it may not create it', async () => {
    const { producer, time, leader } = await start({ allowAutoTopicCreation: false });
    leader.missing = 100;
    const [sent] = await time.settle(sendAll(producer, ['a']));
    expect(sent?.error).toMatchObject({
      code: 'requestFailed',
      kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION',
      outcome: 'definitelyFailed',
    });
  });

  it('sends the first record after a refused topic has become usable', async () => {
    const { producer, time, leader } = await start({ allowAutoTopicCreation: false });
    leader.missing = 100;
    const [refused] = await time.settle(sendAll(producer, ['a']));
    await time.advance(1_000);
    leader.missing = 0;
    const [sent] = await time.settle(sendAll(producer, ['b']));
    expect(refused?.error).toBeDefined();
    expect(sent?.error).toBeUndefined();
  });

  it('fails a record with a known result if no server could be reached within maxBlockMs', async () => {
    const { leader, time } = await start();
    const producer = new Producer({ bootstrapServers: 'gone:1', platform: leader.platform, maxBlockMs: 2_000 });
    const failure = await time.settle(producer.send({ topic: 't', value: 'a' }).catch((error: unknown) => error));
    expect(failure).toMatchObject({ code: 'timedOut', outcome: 'definitelyFailed', retriable: true });
  });

  it('fails a record after deliveryTimeoutMs, as unknown if an attempt may have stored it', async () => {
    const { producer, time, leader } = await start({ deliveryTimeoutMs: 3_000, requestTimeoutMs: 1_000 });
    leader.batchOutcome = () => 'silent';
    const [sent] = await time.settle(sendAll(producer, ['a']));
    expect(sent?.error).toMatchObject({ outcome: 'unknown' });
    expect(time.elapsedMs).toBeLessThan(4_500);
  });

  it('fails a record after deliveryTimeoutMs, with a known result if each attempt was refused', async () => {
    const { producer, time, leader } = await start({ deliveryTimeoutMs: 3_000 });
    leader.batchOutcome = () => ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const [sent] = await time.settle(sendAll(producer, ['a']));
    expect(sent?.error).toMatchObject({ outcome: 'definitelyFailed', kafkaError: 'NOT_LEADER_OR_FOLLOWER' });
  });

  it('continues after a batch with a final error', async () => {
    const { producer, time, leader } = await start();
    leader.batchOutcome = () => ErrorCode.MESSAGE_TOO_LARGE;
    const [sent] = await time.settle(sendAll(producer, ['a']));
    leader.batchOutcome = () => 'work';
    const [next] = await time.settle(sendAll(producer, ['b']));
    expect(sent?.error).toMatchObject({ outcome: 'definitelyFailed', kafkaError: 'MESSAGE_TOO_LARGE' });
    expect(next?.metadata?.offset).toBe(0);
  });

  it('waits while bufferMemory is full, and fails a record that waits too long', async () => {
    const { producer, time, leader } = await start({ bufferMemory: 1_000, batchSize: 200, maxBlockMs: 500 });
    await time.settle(producer.send({ topic: 't', value: 'first' }));
    leader.batchOutcome = () => 'silent';
    const all = sendAll(producer, values(200));
    let isReady = false;
    void producer.ready().then(() => {
      isReady = true;
    });
    await time.advance(100);
    expect(isReady).toBe(false);
    await time.advance(1_000);
    expect(isReady).toBe(true);
    void producer.close(0);
    const sent = await time.settle(all);
    const codes = new Set(sent.map(({ error }) => error?.code));
    expect(codes).toEqual(new Set(['closed', 'bufferFull']));
    expect(
      sent
        .filter(({ error }) => error?.code === 'bufferFull')
        .every(({ error }) => error?.outcome === 'definitelyFailed'),
    ).toBe(true);
  });

  it('flushes without lingerMs', async () => {
    const { producer, time } = await start({ lingerMs: 1_000_000 });
    let metadata: RecordMetadata | undefined;
    void producer.send({ topic: 't', value: 'a' }).then((sent) => {
      metadata = sent;
    });
    await time.settle(producer.flush());
    expect(metadata?.offset).toBe(0);
    expect(time.elapsedMs).toBeLessThan(1_000);
  });

  it('refuses records after close, and records that it cannot serialize', async () => {
    const { producer, time } = await start();
    await expect(producer.send({ topic: 't', value: 5 as never })).rejects.toMatchObject({ code: 'serialization' });
    await expect(producer.send({ topic: 't', value: 'a', timestamp: 0.5 })).rejects.toMatchObject({
      code: 'serialization',
    });
    await time.settle(producer.close());
    await expect(producer.send({ topic: 't', value: 'a' })).rejects.toMatchObject({ code: 'closed' });
  });

  it('names a partition that does not exist', async () => {
    const { producer, time } = await start();
    const [sent] = await time.settle(sendAll(producer, ['a'], 7));
    expect(sent?.error).toMatchObject({ code: 'requestFailed', outcome: 'definitelyFailed' });
  });

  it('settles sendMany once, with the offset ranges of the records', async () => {
    const { producer, time, leader } = await start({ batchSize: 150 }, 2);
    const records = values(20).map((value, index) => ({ topic: 't', value, partition: index % 2 }));
    const ranges = await time.settle(producer.sendMany(records));
    expect(ranges.reduce((sum, { recordCount }) => sum + recordCount, 0)).toBe(20);
    expect(leader.logs.map(({ length }) => length)).toEqual([10, 10]);
  });

  it('splits a batch that is too large for its topic, keeps the order, and creates smaller ones from then on', async () => {
    const { producer, time, leader } = await start({ compressionType: 'gzip' });
    leader.batchOutcome = (_, { batches }) =>
      batchRecordCount(batches, 0) > 300 ? ErrorCode.MESSAGE_TOO_LARGE : 'work';
    const records = values(1_000).map((value) => ({ topic: 't', value }));
    const single = producer.send({ topic: 't', value: 'first' });
    const sending = producer.sendMany(records);
    while (leader.requests.length < 2) await time.advance(1);
    expect(producer.unreachable()).toEqual([]);

    const ranges = await time.settle(sending);

    expect(leader.logs[0]).toEqual(['first', ...values(1_000)]);
    expect((await single).offset).toBe(0);
    expect(ranges.map(({ baseOffset }) => baseOffset)).toEqual([1, 251, 501, 751]);
    expect(ranges.reduce((sum, { recordCount }) => sum + recordCount, 0)).toBe(1_000);
    leader.requests.length = 0;
    await time.settle(producer.sendMany(records));
    expect(leader.requests.length).toBeLessThan(7);
  });

  it('settleMany returns the stored records together with the first error', async () => {
    const { producer, time, leader } = await start({}, 2);
    leader.batchOutcome = (_, { partition }) => (partition === 1 ? ErrorCode.INVALID_RECORD : 'work');
    const records = values(20).map((value, index) => ({ topic: 't', value, partition: index < 15 ? 0 : 1 }));

    const { stored, error } = await time.settle(producer.settleMany(records));

    expect(stored).toEqual([{ topic: 't', partition: 0, baseOffset: 0, recordCount: 15 }]);
    expect(error).toMatchObject({ kafkaError: 'INVALID_RECORD', outcome: 'definitelyFailed' });
  });

  it('requests metadata only for topics in use, so that a deleted topic is not created again', async () => {
    const { producer, time, leader } = await start({ metadataMaxAgeMs: 1_000 });
    await time.settle(producer.send({ topic: 'deleted', value: 'a' }));
    leader.metadataAsked.length = 0;

    for (let round = 0; round < 5; round += 1) {
      await time.settle(producer.send({ topic: 't', value: 'a' }));
      await time.advance(600);
    }
    expect(leader.metadataAsked.length).toBeGreaterThan(1);
    expect(new Set(leader.metadataAsked.flat())).toEqual(new Set(['t']));

    await time.settle(producer.send({ topic: 'deleted', value: 'b' }));
    expect(leader.metadataAsked.at(-1)).toEqual(['deleted']);
  });

  it('refuses inconsistent options', () => {
    expect(() => new Producer({ acks: 1, enableIdempotence: true })).toThrow(/acks/);
    expect(() => new Producer({ maxInFlightRequestsPerConnection: 0 })).toThrow(/PerConnection is 0/);
    expect(() => new Producer({ batchSize: 0 })).toThrow(/batchSize is 0/);
    expect(() => new Producer({ compressionType: 'rar' as never })).toThrow(/rar/);
  });

  it('with any failures, acknowledged records are in the log once and in order, and certainly failed ones are not', async () => {
    const batchOutcomes = fc.array(
      fc.constantFrom<BatchOutcome>(
        'work',
        'work',
        'lostBefore',
        'lostAfter',
        'silent',
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        ErrorCode.MESSAGE_TOO_LARGE,
        ErrorCode.UNKNOWN_PRODUCER_ID,
        ErrorCode.REQUEST_TIMED_OUT,
      ),
      { maxLength: 12 },
    );
    const run = fc.property(batchOutcomes, fc.nat(1_000), async (script, seed) => {
      const { producer, time, leader } = await start(
        { batchSize: 110, deliveryTimeoutMs: 20_000, requestTimeoutMs: 2_000 },
        2,
        seed,
      );
      const left = [...script];
      leader.batchOutcome = () => left.shift() ?? 'work';
      const outcomes = await time.settle(
        Promise.all([sendAll(producer, values(30), 0), sendAll(producer, values(30), 1)]),
      );
      for (const [partition, sent] of outcomes.entries()) {
        const log = leader.logs[partition]!;
        expect(new Set(log).size).toBe(log.length);
        const acknowledged = sent.filter(({ metadata }) => metadata !== undefined);
        for (const { value, metadata } of acknowledged) expect(log[metadata!.offset]).toBe(value);
        for (const { value, error } of sent)
          if (error?.outcome === 'definitelyFailed') expect(log).not.toContain(value);
        const order = acknowledged.map(({ value }) => log.indexOf(value));
        expect(order).toEqual([...order].sort((left, right) => left - right));
      }
      await time.settle(producer.close());
    });
    await fc.assert(run, { numRuns: 150 });
  });
});
