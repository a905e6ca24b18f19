/** Partitions with an unavailable leader do not delay the others, and the consumer reports them. */
import type { Logger } from '@ottla/base';
import { describe, expect, it } from 'vitest';
import { Consumer, type ConsumerOptions, serdes } from '../../src/index.ts';
import { VirtualNodes } from '../virtual-nodes.ts';

type Text = string | null;

const partitions = [0, 1, 2].map((partition) => ({ topic: 't', partition }));

async function start(options: ConsumerOptions<Text, Text> = {}) {
  const nodes = new VirtualNodes([['a', 'b'], ['c'], ['d', 'e']]);
  await nodes.start();
  const consumer = new Consumer<Text, Text>({
    bootstrapServers: nodes.bootstrapServers,
    platform: nodes.platform,
    autoOffsetReset: 'earliest',
    keyDeserializer: serdes.string,
    valueDeserializer: serdes.string,
    ...options,
  });
  consumer.assign(partitions);
  return { nodes, consumer, time: nodes.platform.time };
}

type Started = Awaited<ReturnType<typeof start>>;

/** The records that arrive within a time. */
async function readFor({ consumer, time, nodes }: Started, durationMs: number): Promise<Text[]> {
  const values: Text[] = [];
  const endsAtMs = time.elapsedMs + durationMs;
  while (time.elapsedMs < endsAtMs) {
    const polled = await time.settle(consumer.poll(Math.min(500, endsAtMs - time.elapsedMs)));
    values.push(...polled.map(({ value }) => value));
    if (polled.length === 0) await time.advance(1);
  }
  expect(nodes.logs.length).toBe(3);
  return values;
}

const unreachable = ({ consumer }: Started): readonly number[] =>
  consumer.unreachable().map(({ partition }) => partition);

describe('an unavailable leader', () => {
  it('delays no record of the others, is reported, and is read again after its return', async () => {
    const started = await start();

    expect(await readFor(started, 300)).toEqual(['a', 'b']);
    expect(unreachable(started)).toEqual([1, 2]);
    expect(started.consumer.unreachable()[0]).toMatchObject({ topic: 't', nodeIds: [2] });

    await readFor(started, 5_000);
    const forMs = started.consumer.unreachable()[0]?.forMs ?? 0;
    expect(forMs).toBeGreaterThan(5_000);
    expect(forMs).toBeLessThan(5_400);

    await started.nodes.up();
    expect((await readFor(started, 2_000)).sort()).toEqual(['c', 'd', 'e']);
    expect(unreachable(started)).toEqual([]);
    await started.consumer.close();
  });

  it('is read again after a restart during which it was missing from the metadata', async () => {
    const started = await start();
    await started.nodes.up();
    expect((await readFor(started, 2_000)).sort()).toEqual(['a', 'b', 'c', 'd', 'e']);

    await started.nodes.down();
    started.nodes.isFenced = true;
    await readFor(started, 2_000);
    started.nodes.isFenced = false;
    await started.nodes.up();
    started.nodes.logs = [
      ['a', 'b'],
      ['c', 'new'],
      ['d', 'e'],
    ];

    expect(await readFor(started, 5_000)).toEqual(['new']);
    await started.consumer.close();
  });

  it('is left when it hangs and another node leads', async () => {
    const started = await start();
    await started.nodes.up();
    expect((await readFor(started, 2_000)).sort()).toEqual(['a', 'b', 'c', 'd', 'e']);

    started.nodes.isHung = true;
    started.nodes.isReplaced = true;
    started.nodes.logs = [
      ['a', 'b'],
      ['c', 'new'],
      ['d', 'e'],
    ];

    expect(await readFor(started, 4_000)).toEqual(['new']);
    await started.consumer.close();
  });

  it('is reported with the reason of its failure, also when another node leads since', async () => {
    const started = await start({ retryBackoffMs: 3_000, retryBackoffMaxMs: 3_000 });
    await readFor(started, 100);
    started.nodes.isReplaced = true;
    const calls = started.nodes.metadataCalls;
    while (started.nodes.metadataCalls === calls) await started.time.advance(10);
    await started.time.advance(10);

    expect(started.consumer.unreachable()).toMatchObject([
      { partition: 1, nodeIds: [2] },
      { partition: 2, nodeIds: [2] },
    ]);
    await started.consumer.close();
  });

  it('is contacted again at growing intervals', async () => {
    const started = await start({ retryBackoffMs: 100, retryBackoffMaxMs: 1_000 });
    await readFor(started, 60_000);
    // A metadata request follows each failure: about one per second. One every 100 ms would be 600.
    expect(started.nodes.metadataCalls).toBeGreaterThan(20);
    expect(started.nodes.metadataCalls).toBeLessThan(140);
    await started.consumer.close();
  });

  it('without a successor is looked up at growing intervals, and reported with its brokers', async () => {
    const started = await start();
    started.nodes.isFenced = true;
    expect(await readFor(started, 60_000)).toEqual(['a', 'b']);
    expect(started.nodes.metadataCalls).toBeLessThan(140);
    expect(started.consumer.unreachable()).toMatchObject([
      { partition: 1, nodeIds: [2], reason: expect.stringMatching(/t-1 has no leader; .*broker 2/) },
      { partition: 2, nodeIds: [2] },
    ]);
    await started.consumer.close();
  });

  it('that hangs does not delay the others, neither at the start nor later', async () => {
    const started = await start({ requestTimeoutMs: 1_000 });
    started.nodes.isHung = true;
    await started.nodes.up();
    expect(await readFor(started, 900)).toEqual(['a', 'b']);
    await readFor(started, 1_000);
    expect(unreachable(started)).toEqual([1, 2]);

    started.nodes.isHung = false;
    expect((await readFor(started, 4_000)).sort()).toEqual(['c', 'd', 'e']);
    await started.consumer.close();
  });

  it('keeps the positions of its partitions if it becomes unavailable during reads', async () => {
    const started = await start();
    await started.nodes.up();
    expect((await readFor(started, 1_000)).sort()).toEqual(['a', 'b', 'c', 'd', 'e']);
    await started.nodes.down();
    expect(await readFor(started, 3_000)).toEqual([]);
    expect(unreachable(started)).toEqual([1, 2]);
    await started.nodes.up();
    expect(await readFor(started, 3_000)).toEqual([]);
    expect(unreachable(started)).toEqual([]);
    expect(partitions.map((topicPartition) => started.consumer.positionNow(topicPartition))).toEqual([2, 1, 2]);
    await started.consumer.close();
  });
});

describe('offsets', () => {
  it('are returned by each leader independently', async () => {
    const { consumer, time } = await start();
    const [first, ...others] = consumer.lookUp(partitions, { at: 'latest', timeoutMs: 3_000 });
    const failures = others.map((other) => other?.catch((error: unknown) => error));
    expect(await time.settle(first!)).toMatchObject({ partition: 0, offset: 2 });
    expect(time.elapsedMs).toBeLessThan(100);
    for (const failure of failures) expect(await time.settle(failure)).toMatchObject({ code: 'timedOut' });
    expect(time.elapsedMs).toBeLessThan(3_100);
    await consumer.close();
  });

  it('are not requested after the consumer was closed', async () => {
    const { consumer, time } = await start();
    const failure = consumer.endOffsets(partitions, 60_000).catch((error: unknown) => error);
    await time.advance(1_000);
    await consumer.close();
    expect(await time.settle(failure)).toMatchObject({ code: 'closed' });
    expect(time.elapsedMs).toBeLessThan(2_500);
  });
});

describe('the leader epoch', () => {
  it('is sent with each request, and updated from newer metadata', async () => {
    const started = await start();
    await started.nodes.up();
    await readFor(started, 500);
    const epochs = started.nodes.askedOfTwo.flatMap(({ partitions }) =>
      partitions.map(({ currentLeaderEpoch }) => currentLeaderEpoch),
    );
    expect(new Set(epochs)).toEqual(new Set([3]));

    started.nodes.leaderEpoch = 5;
    await readFor(started, 2_000);
    expect(started.nodes.askedOfTwo.at(-1)?.partitions[0]?.currentLeaderEpoch).toBe(5);
    expect(unreachable(started)).toEqual([]);
    await started.consumer.close();
  });
});

describe('a consumer that is closed', () => {
  /** All log events. */
  function listening(events: string[]): Logger {
    const hear = (event: string): void => void events.push(event);
    const logger: Logger = { debug: hear, info: hear, warn: hear, error: hear, child: () => logger };
    return logger;
  }

  it('reports no failure of its cancelled requests', async () => {
    const events: string[] = [];
    const started = await start({ logger: listening(events) });
    await started.nodes.up();
    await readFor(started, 1_000);

    await started.consumer.close();
    await started.time.advance(5_000);

    expect(events).toEqual([]);
  });

  it('reports no failure of the metadata that it was waiting for', async () => {
    const events: string[] = [];
    const { consumer, time } = await start({ logger: listening(events), bootstrapServers: 'gone:1' });
    await time.advance(50);

    await consumer.close();
    await time.advance(5_000);

    expect(events).toEqual([]);
  });
});
