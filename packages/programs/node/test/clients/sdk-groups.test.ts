/** Consumer groups of the SDK over gRPC. */
import { Consumer, type ConsumerOptions, serdes } from '@ottla/consumer';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { GroupsRig, partitions, Received, topic } from './groups-rig.ts';
import { PausablePlatform } from './pausable-platform.ts';

type Member = Consumer<string | null, string | null>;

let rig: GroupsRig;
let members: Member[];

beforeEach(async () => {
  members = [];
  rig = await GroupsRig.start();
});

afterEach(async () => {
  await Promise.all(members.map((member) => member.close()));
  await rig.stop();
});

function newMember(options: ConsumerOptions<string | null, string | null> = {}): Member {
  const member = new Consumer({
    bootstrapServers: rig.node.grpcBootstrap,
    groupId: 'g',
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 50,
    requestTimeoutMs: 2000,
    valueDeserializer: serdes.string,
    keyDeserializer: serdes.string,
    ...options,
  });
  members.push(member);
  return member;
}

/** Reads until the consumer is closed. */
function read(member: Member, received: Received): Promise<void> {
  return member.run({ eachRecord: ({ value }) => received.add(value ?? '') });
}

/** Resolves when a member has this number of partitions. */
class Shares {
  readonly #waiting: (() => void)[] = [];

  readonly changed = (): void => {
    for (const check of this.#waiting) check();
  };

  async until(isReached: () => boolean): Promise<void> {
    while (!isReached())
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
      });
  }
}

test('two members share the partitions, and when one closes, the other continues at its committed offsets', async () => {
  const shares = new Shares();
  const listener = {
    assigned: () => void setImmediate(shares.changed),
    revoked: () => void setImmediate(shares.changed),
  };
  // The session outlasts the test, so only a member that leaves gives up its partitions.
  const [first, second] = [newMember({ sessionTimeoutMs: 120_000 }), newMember()];
  const [ofFirst, ofSecond] = [new Received(), new Received()];
  first.subscribe([topic], listener);
  const reading = [read(first, ofFirst)];
  await ofFirst.until(await rig.produce('a'));
  second.subscribe([topic], listener);
  reading.push(read(second, ofSecond));
  await shares.until(
    () => first.assignment().length === partitions / 2 && second.assignment().length === partitions / 2,
  );

  const b = await rig.produce('b');
  await Promise.all(
    [first, second].map(async (member, index) => {
      const mine = member.assignment().map(({ partition }) => b[partition]!);
      await [ofFirst, ofSecond][index]!.until(mine);
    }),
  );
  const closedAtMs = performance.now();
  await first.close();
  await shares.until(() => second.assignment().length === partitions);
  expect(performance.now() - closedAtMs, 'the milliseconds of the handover').toBeLessThan(15_000);
  await ofSecond.until(await rig.produce('c'));

  const all = [...ofFirst.values, ...ofSecond.values];
  expect(all.length).toBe(new Set(all).size);
  await second.close();
  await Promise.all(reading);
}, 60_000);

test('a member that was suspended longer than its session timeout returns no record of reassigned partitions', async () => {
  const process = new PausablePlatform();
  const lost: number[] = [];
  const paused = newMember({ platform: process.platform, sessionTimeoutMs: 1000 });
  const ofPaused = new Received();
  paused.subscribe([topic], { lost: (partitions) => void lost.push(partitions.length) });
  const reading = [read(paused, ofPaused)];
  await ofPaused.until(await rig.produce('a'));
  await paused.commit();

  process.pause();
  const other = newMember();
  const ofOther = new Received();
  other.subscribe([topic]);
  reading.push(read(other, ofOther));
  const b = await rig.produce('b');
  await ofOther.until(b);
  process.resume();

  const c = await rig.produce('c');
  while (!c.every((value) => ofOther.values.includes(value) || ofPaused.values.includes(value)))
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
  // The machine can be so busy that the short session times out more than once.
  expect(lost.at(-1)).toBeGreaterThan(0);
  expect([...ofPaused.values, ...ofOther.values].filter((value) => b.includes(value)).toSorted()).toEqual(b);
  await Promise.all([paused.close(), other.close()]);
  await Promise.all(reading);
}, 60_000);

test('after a crash of a member that processes records in parallel, no record is skipped', async () => {
  const process = new PausablePlatform();
  const finished = new Received();
  const crashing = newMember({ platform: process.platform, sessionTimeoutMs: 1000, autoCommitIntervalMs: 5 });
  const expected = (await Promise.all(['a', 'b', 'c', 'd'].map((name) => rig.produce(name)))).flat();
  let isDead = false;
  crashing.subscribe([topic]);
  const crashed = new Promise<void>((resolve) => {
    void crashing.run({
      concurrency: 5,
      orderBy: 'key',
      eachRecord: async ({ offset, value }) => {
        // The first record of each partition never ends.
        if (offset === 0) await new Promise(() => undefined);
        if (isDead) return;
        finished.add(value ?? '');
        if (finished.values.length >= 3) {
          isDead = true;
          process.pause();
          resolve();
        }
      },
    });
  });
  await crashed;

  const next = newMember();
  next.subscribe([topic]);
  const reading = read(next, finished);
  await finished.until(expected);

  members.shift();
  await next.close();
  await reading;
}, 60_000);

test('partitions that are added while the group runs are read from their first record, also with latest', async () => {
  const shares = new Shares();
  const member = newMember({ autoOffsetReset: 'latest', sessionTimeoutMs: 3000 });
  const received = new Received();
  await rig.produce('old');
  member.subscribe([topic], { assigned: () => void setImmediate(shares.changed) });
  const reading = read(member, received);
  await shares.until(() => member.assignment().length === partitions);

  const kafka = rig.kafka();
  const admin = kafka.admin();
  await admin.connect();
  await admin.createPartitions({ topicPartitions: [{ topic, count: partitions + 1 }] });
  await admin.disconnect();
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'first', partition: partitions }] });
  await producer.disconnect();
  await received.until(['first']);

  expect(received.values).toEqual(['first']);
  await member.close();
  await reading;
}, 60_000);

test('a member that joins right after partitions were added skips none of their records, also with latest', async () => {
  const shares = new Shares();
  const [before, late] = [newMember({ autoOffsetReset: 'latest' }), newMember({ autoOffsetReset: 'latest' })];
  const received = new Received();
  before.subscribe([topic], { assigned: () => void setImmediate(shares.changed) });
  const reading = [read(before, received)];
  await shares.until(() => before.assignment().length === partitions);

  const kafka = rig.kafka();
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await Promise.all([admin.connect(), producer.connect()]);
  await admin.createPartitions({ topicPartitions: [{ topic, count: 3 * partitions }] });
  const values = Array.from({ length: 2 * partitions }, (_, index) => `first ${index}`);
  const messages = values.map((value, index) => ({ value, partition: partitions + index }));
  await producer.send({ topic, messages });
  late.subscribe([topic]);
  reading.push(read(late, received));
  await received.until(values);

  expect([...received.values].sort()).toEqual([...values].sort());
  await Promise.all([admin.disconnect(), producer.disconnect(), before.close(), late.close()]);
  await Promise.all(reading);
}, 60_000);
