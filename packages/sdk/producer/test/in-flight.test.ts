/** How many requests and batches a producer has in flight, and that their retries are stored once and in order (FAULT-909). */
import { ErrorCode } from '@ottla/base';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Producer, type ProducerOptions } from '../src/index.ts';
import { type BatchOutcome, VirtualLeader } from './virtual-leader.ts';

const roundTripMs = 30;
const partitions = 8;
/** A record of this size fills a batch and a request. */
const largeBytes = 600;

async function start(options: ProducerOptions<string, string> = {}) {
  const leader = new VirtualLeader(partitions);
  await leader.listen();
  leader.latencyMs = roundTripMs;
  const { platform } = leader;
  const { time } = platform;
  const sizes = { maxRequestSize: 1_000, batchSize: 50 };
  const producer = new Producer({ bootstrapServers: `n:${leader.port}`, platform, ...sizes, ...options });
  const sent = leader.logs.map((): string[] => []);
  const sendTo = (partition: number, bytes: number) => {
    const value = String(sent[partition]!.length).padEnd(bytes);
    sent[partition]!.push(value);
    return producer.send({ topic: 't', partition, value });
  };
  const send = (count: number, bytes = largeBytes, partitionCount = partitions) =>
    Promise.all(Array.from({ length: count }, (_, index) => sendTo(index % partitionCount, bytes)));
  /** The number of requests that a backlog causes before the first response. */
  const burst = async (partitionCount = partitions): Promise<number> => {
    const before = leader.requests.length;
    const sending = send(40, largeBytes, partitionCount);
    await time.advance(roundTripMs - 1);
    const count = leader.requests.length - before;
    await time.settle(sending);
    return count;
  };
  // The first batch of each partition travels alone.
  await time.settle(send(partitions, 1));
  return { leader, time, sent, send, burst };
}

test('large requests with quick responses raise the limit from 5 to 32', async () => {
  const { time, send, burst } = await start();

  expect(await burst()).toBe(5);
  await time.settle(send(100));

  expect(await burst()).toBe(32);
});

test.each([
  [{}, 5],
  [{ maxInFlightRequestsPerConnection: 20 }, 5],
  [{ maxInFlightRequestsPerConnection: 20, enableIdempotence: false }, 20],
])('with %o one partition has %i batches in flight', async (options, expected) => {
  const { time, send, burst } = await start(options);
  await time.settle(send(100));

  expect(await burst(1)).toBe(expected);
});

test.each([2, 5, 20])('maxInFlightRequestsPerConnection %i is the limit from first to last', async (limit) => {
  const { time, send, burst } = await start({ maxInFlightRequestsPerConnection: limit });

  expect(await burst()).toBe(limit);
  await time.settle(send(100));

  expect(await burst()).toBe(limit);
});

test('one request at a time does not raise the limit', async () => {
  const { time, send, burst } = await start();

  for (let count = 0; count < 10; count += 1) await time.settle(send(1));

  expect(await burst()).toBe(5);
});

test.each(['small requests', 'slow responses', 'a lost connection'])('the limit is 5 after %s', async (cause) => {
  const { leader, time, send, burst } = await start();
  await time.settle(send(100));

  if (cause === 'small requests') for (let count = 0; count < 30; count += 1) await time.settle(send(1, 1));
  if (cause === 'slow responses') {
    leader.latencyMs = 1_000;
    await time.settle(send(30));
  }
  if (cause === 'a lost connection') {
    const outcomes: BatchOutcome[] = ['lostAfter'];
    leader.batchOutcome = () => outcomes.shift() ?? 'work';
    await time.settle(send(1));
  }

  expect(await burst()).toBe(5);
});

test('a batch whose response is overtaken by later ones is recognized when it is retried', async () => {
  const { leader, time, sent, send } = await start({ maxInFlightRequestsPerConnection: 5 });
  const outcomes: BatchOutcome[] = ['silent'];
  leader.batchOutcome = () => outcomes.shift() ?? 'work';

  const stored = await time.settle(send(8, largeBytes, 1));

  expect(stored.map(({ offset }) => offset)).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
  expect(leader.logs).toEqual(sent);
});

test('with 32 requests in flight, lost connections and changes of the leader, each record is stored once and in order', async () => {
  const outcome = fc.oneof(
    { weight: 12, arbitrary: fc.constant<BatchOutcome>('work') },
    fc.constantFrom<BatchOutcome>('lostBefore', 'lostAfter', ErrorCode.NOT_LEADER_OR_FOLLOWER),
  );
  const steps = fc.array(fc.tuple(outcome, fc.constantFrom(1, roundTripMs, 500)), { minLength: 40, maxLength: 80 });
  const run = fc.property(steps, fc.integer({ min: 1, max: partitions }), async (script, partitionCount) => {
    const { leader, time, sent, send } = await start({ maxInFlightRequestsPerConnection: 32 });
    const left = [...script];
    leader.batchOutcome = () => {
      const [next, latencyMs] = left.shift() ?? ['work', roundTripMs];
      leader.latencyMs = latencyMs;
      return next;
    };

    const stored = await time.settle(send(80, largeBytes, partitionCount));

    expect(leader.logs).toEqual(sent);
    expect(stored.map(({ offset }) => offset)).toEqual(stored.map((_, at) => 1 + Math.floor(at / partitionCount)));
  });
  await fc.assert(run, { numRuns: 40 });
});
