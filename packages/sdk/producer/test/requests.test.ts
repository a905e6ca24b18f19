/** How the records of a producer are divided into requests. */
import { expect, test } from 'vitest';
import { Producer, type ProducerOptions } from '../src/index.ts';
import { VirtualLeader } from './virtual-leader.ts';

const roundTripMs = 30;

/** Nine tenths of a request, for all of the six partitions. */
const callOf = (name: string) =>
  Array.from({ length: 6 }, (_, partition) => ({ topic: 't', partition, value: name.padEnd(15_000) }));

/** The first batch of each partition, which travels alone, is stored. */
async function start(options: ProducerOptions<string, string> = {}) {
  const leader = new VirtualLeader(6);
  await leader.listen();
  const { platform } = leader;
  const producer = new Producer({
    bootstrapServers: `n:${leader.port}`,
    platform,
    maxRequestSize: 100_000,
    ...options,
  });
  await platform.time.settle(producer.sendMany(callOf('first')));
  leader.requests.length = 0;
  leader.latencyMs = roundTripMs;
  const partitionsOfRequests = () => leader.requests.map(({ partitions }) => partitions.map((one) => one.partition));
  const send = (names: string) => Promise.all(Array.from(names, (name) => producer.sendMany(callOf(name))));
  return { leader, producer, time: platform.time, partitionsOfRequests, send };
}

test('five large calls of one turn become five requests, and need one round trip', async () => {
  const { leader, time, partitionsOfRequests, send } = await start();

  const sent = send('abcde');
  await time.advance(roundTripMs - 1);

  expect(partitionsOfRequests()).toEqual(Array.from({ length: 5 }, () => [0, 1, 2, 3, 4, 5]));
  await time.settle(sent);
  expect(leader.requests).toHaveLength(5);
  for (const log of leader.logs) expect(log.map((value) => value.trim()).join()).toBe('first,a,b,c,d,e');
});

test('twenty callers that each await a large call get more than twelve responses in a round trip', async () => {
  const { leader, producer, time } = await start({ batchSize: 99_000 });
  let responses = 0;
  const untilMs = leader.platform.clock.monotonicMs() + 20 * roundTripMs;
  const callers = Array.from({ length: 20 }, async () => {
    for (; leader.platform.clock.monotonicMs() < untilMs; responses += 1) await producer.sendMany(callOf('a'));
  });

  await time.settle(Promise.all(callers));

  expect(responses / 20).toBeGreaterThan(12);
});

test.each([{ lingerMs: 5 }, { maxInFlightRequestsPerConnection: 1 }])(
  'with %o the calls of a turn share their batches',
  async (options) => {
    const { time, partitionsOfRequests, send } = await start(options);

    await time.settle(send('abc'));

    expect(partitionsOfRequests().flat()).toEqual([0, 1, 2, 3, 4, 5]);
  },
);

test('records that wait for a free request share their batches', async () => {
  const { time, partitionsOfRequests, send } = await start();
  const first = send('abcde');
  await time.advance(1);

  await time.settle(Promise.all([first, send('fgh')]));

  expect(partitionsOfRequests().slice(5).flat()).toEqual([0, 1, 2, 3, 4, 5]);
});

test('the backlog of one partition does not delay an older batch of another', async () => {
  const { producer, time, partitionsOfRequests } = await start({
    batchSize: 70_000,
    maxInFlightRequestsPerConnection: 1,
  });
  const records = [0, 1, 0, 0].map((partition) => ({ topic: 't', partition, value: 'x'.repeat(60_000) }));

  await time.settle(producer.sendMany(records));

  expect(partitionsOfRequests()).toEqual([[0], [1], [0], [0]]);
});
