/** A member whose connection breaks, with real nodes on virtual time. */
import { Admin } from '@ottla/admin';
import { type RpcChannel, RpcError, type RpcStreamHandler, silentLogger, type Timers } from '@ottla/base';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { afterEach, expect, test } from 'vitest';
import { Consumer, type ConsumerOptions } from '../../src/index.ts';

type Options = ConsumerOptions<Uint8Array | null, Uint8Array | null>;

let cluster: Cluster;
const members: Member[] = [];
const advance = (ms: number): Promise<void> => cluster.clock.advance(ms);
const online = () => ({
  bootstrapServers: cluster.grpcBootstrap,
  platform: cluster.clientPlatform,
  logger: silentLogger,
});
const nowMs = (): number => cluster.clientPlatform.clock.monotonicMs();

/** A consumer behind a proxy. It has a backlog, and starts a handler ten times a second. */
class Member {
  readonly consumer: Consumer;
  readonly started: { readonly partition: number; readonly offset: number; readonly atMs: number }[] = [];
  readonly changes: string[] = [];
  /** What happens to calls other than fetches: a member that is cut off may still have records in its buffer. */
  link: 'open' | 'refusing' | 'silent' = 'open';
  /** A node whose machine is off. */
  silentAddress: string | undefined;
  readonly #streams = new Set<{ abort(error: RpcError): void; handler: RpcStreamHandler<never> }>();
  /** The tasks that wait for a blocked event loop. */
  #overdue: (() => void)[] | undefined;

  constructor(options: Options = {}) {
    const { rpc, timers } = cluster.clientPlatform;
    const channel: typeof rpc.channel = (to) => this.#proxied(rpc.channel(to), `${to.host}:${to.port}`);
    const platform = {
      ...cluster.clientPlatform,
      timers: this.#blockable(timers),
      rpc: Object.assign(Object.create(rpc) as typeof rpc, { channel }),
    };
    const common = { groupId: 'g', autoOffsetReset: 'earliest', logger: silentLogger } as const;
    this.consumer = new Consumer({ bootstrapServers: cluster.grpcBootstrap, platform, ...common, ...options });
    const note = (change: string) => (): void => void this.changes.push(change);
    this.consumer.subscribe(['t'], { assigned: note('assigned'), revoked: note('revoked'), lost: note('lost') });
    void this.consumer.run({
      eachRecord: ({ partition, offset }) => {
        this.started.push({ partition, offset, atMs: nowMs() });
        return new Promise<void>((resolve) => void platform.timers.after(100, resolve));
      },
    });
    members.push(this);
  }

  /** The longest time in which no handler has started, up to now. */
  get longestPauseMs(): number {
    const times = [...this.started.map(({ atMs }) => atMs), nowMs()];
    return Math.max(...times.slice(1).map((atMs, index) => atMs - (times[index] as number)));
  }

  /** Closes the connection to the coordinator, on both sides or only on that of the node. */
  cut(link: Member['link'], isNoticed = true): void {
    this.link = link;
    const error = new RpcError('unavailable', 'the connection is closed');
    for (const { abort, handler } of [...this.#streams]) {
      abort(error);
      if (isNoticed) this.#run(() => handler.failed(error));
    }
    this.#streams.clear();
  }

  /** Returns the function that ends it. Timers then run before the network is read, as in Node. */
  block(): () => void {
    const tasks: (() => void)[] = [];
    this.#overdue = tasks;
    return () => {
      this.#overdue = undefined;
      for (const task of tasks) task();
    };
  }

  #run(task: () => void): void {
    if (this.#overdue === undefined) task();
    else this.#overdue.push(task);
  }

  #blockable(timers: Timers): Timers {
    return {
      soon: (task) => timers.soon(task),
      next: (task) => timers.next(task),
      after: (ms, fire) => {
        let isCancelled = false;
        const timer = timers.after(ms, () => this.#run(() => isCancelled || fire()));
        return {
          cancel: () => {
            isCancelled = true;
            timer.cancel();
          },
        };
      },
    };
  }

  #proxied(channel: RpcChannel, address: string): RpcChannel {
    const refusal = new RpcError('unavailable', 'the connection is refused');
    const ignore = (): void => undefined;
    return {
      close: () => channel.close(),
      unary: (...call) => (this.link === 'open' ? channel.unary(...call) : Promise.reject(refusal)),
      open: (method, handler, options) => {
        if (!method.path.endsWith('/Join')) return channel.open(method, handler, options);
        if (this.link === 'refusing') cluster.clientPlatform.timers.after(1, () => handler.failed(refusal));
        let isCut = this.link !== 'open' || address === this.silentAddress;
        const pass = (task: () => void): void => (isCut ? undefined : this.#run(task));
        const stream = channel.open(
          method,
          {
            message: (...parts) => pass(() => handler.message(...parts)),
            drained: ignore,
            ended: () => pass(() => handler.ended()),
            failed: (error) => pass(() => handler.failed(error)),
          },
          options,
        );
        const abort = (error: RpcError): void => {
          isCut = true;
          stream.abort(error);
        };
        this.#streams.add({ abort, handler });
        const write: typeof stream.write = (...parts) => isCut || stream.write(...parts);
        return { write, abort, end: () => (isCut ? undefined : stream.end()) } as typeof stream;
      },
    };
  }
}

/** Two members with one partition each. */
async function startGroup(
  options: Options = {},
  brokers = 1,
  further: Record<string, string> = {},
): Promise<[Member, Member]> {
  const settings = { 'offsets.topic.num.partitions': '1', ...further };
  cluster = await startCluster({ brokers, clock: 'virtual', settings });
  const admin = new Admin(online());
  const producer = new Producer(online());
  await cluster.clock.settle(admin.createTopics([{ name: 't', partitions: 2 }]));
  const records = Array.from({ length: 3_000 }, (_, index) => ({ topic: 't', partition: index % 2, value: 'a' }));
  await cluster.clock.settle(producer.sendMany(records));
  await cluster.clock.settle(Promise.all([admin.close(), producer.close()]));
  const pair: [Member, Member] = [new Member(options), new Member()];
  await advance(7_000);
  for (const member of pair) {
    expect(member.consumer.assignment()).toHaveLength(1);
    member.changes.length = 0;
  }
  return pair;
}

async function secondsUntilBothPartitions({ consumer }: Member): Promise<number> {
  const sinceMs = nowMs();
  while (consumer.assignment().length < 2 && nowMs() - sinceMs < 60_000) await advance(100);
  return (nowMs() - sinceMs) / 1_000;
}

/** No partition has moved, no record was repeated, and both members still work. */
async function expectNoRebalance(): Promise<void> {
  await advance(20_000);
  for (const { changes, started } of members) {
    expect(changes).toEqual([]);
    expect(new Set(started.map(({ partition, offset }) => `${partition}/${offset}`)).size).toBe(started.length);
    expect(nowMs() - (started.at(-1)?.atMs ?? 0)).toBeLessThanOrEqual(100);
  }
}

afterEach(async () => {
  await cluster.clock.settle(Promise.all(members.splice(0).map(({ consumer }) => consumer.close(0))));
  await cluster.stop();
});

test.each<[Options, number, number]>([
  [{}, 5, 5.5],
  [{ sessionTimeoutMs: 45_000 }, 40, 45.5],
  [{ groupInstanceId: 'one' }, 40, 45.5],
])('with the options %j, the partitions of a killed member move after %d to %d s', async (options, least, most) => {
  const [killed, other] = await startGroup(options);

  killed.cut('silent', false);

  const seconds = await secondsUntilBothPartitions(other);
  expect(seconds).toBeGreaterThanOrEqual(least);
  expect(seconds).toBeLessThanOrEqual(most);
});

test('a proxy that cuts streams and refuses them for 4 s causes no rebalance, even with a long backoff', async () => {
  const [member] = await startGroup({ retryBackoffMs: 10_000, retryBackoffMaxMs: 10_000 });

  for (const breakMs of [0, 4_000, 0, 4_000]) {
    member.cut('refusing');
    await advance(breakMs);
    member.link = 'open';
    await advance(1_000);
  }

  await expectNoRebalance();
});

test('a member whose blocked event loop has cost it its connection keeps its partitions', async () => {
  const [member] = await startGroup();

  const unblock = member.block();
  await advance(10_000);
  member.cut('open');
  await advance(15_000);
  unblock();

  await expectNoRebalance();
});

test.each([0, 1, 2])('a member reconnects in time, although it may ask a silent node first (%i)', async (index) => {
  const [member] = await startGroup({}, 3);
  if (index !== (await indexOfCoordinator())) member.silentAddress = cluster.nodes[index]?.grpcBootstrap;

  for (let round = 0; round < 3; round += 1) {
    member.cut('open');
    await advance(6_000);
  }

  await expectNoRebalance();
});

test.each(['kill', 'pause'] as const)('a %s of the coordinator causes no rebalance', async (fault) => {
  await startGroup({}, 3);
  const index = await indexOfCoordinator();

  await cluster.clock.settle(Promise.resolve(cluster[fault](index)));
  await advance(15_000);
  if (fault === 'pause') cluster.resume(index);

  await expectNoRebalance();
});

test('a restart of the only node that takes 20 s causes no rebalance', async () => {
  await startGroup();

  await cluster.clock.settle(cluster.kill(0));
  await advance(20_000);
  await cluster.clock.settle(cluster.restart(0));

  await expectNoRebalance();
});

test('members work through their buffered records while the only node is stopped', async () => {
  await startGroup();

  await cluster.clock.settle(cluster.nodes[0]?.stop() as Promise<void>);
  await advance(20_000);

  for (const member of members) expect(member.longestPauseMs).toBeLessThanOrEqual(200);
});

test('members keep working while no node can take over from a killed coordinator', async () => {
  await startGroup({}, 3, { 'offsets.topic.replication.factor': '1' });

  await cluster.clock.settle(cluster.kill(await indexOfCoordinator()));
  await advance(20_000);

  for (const member of members) expect(member.longestPauseMs).toBeLessThanOrEqual(200);
});

test('a node that was paused gives a member the whole time to reconnect', async () => {
  const [member] = await startGroup();

  member.cut('refusing');
  await advance(100);
  cluster.pause(0);
  await advance(6_000);
  cluster.resume(0);
  await advance(100);
  member.link = 'open';

  await expectNoRebalance();
});

test.each([
  ['refusing', true, 5_100],
  ['silent', false, 10_100],
] as const)('a member that is cut off (%s) stops in time, and cannot commit', async (link, isNoticed, withinMs) => {
  const [member, other] = await startGroup({ enableAutoCommit: false });
  const partitions = member.consumer.assignment();
  const cutAtMs = nowMs();

  member.cut(link, isNoticed);
  await advance(20_000);

  expect(other.consumer.assignment()).toHaveLength(2);
  expect((member.started.at(-1)?.atMs ?? 0) - cutAtMs).toBeLessThanOrEqual(withinMs);
  expect(member.changes).toEqual([]);
  member.link = 'open';
  const commit = member.consumer.commit(partitions.map((topicPartition) => ({ ...topicPartition, offset: 1_400 })));
  await expect(cluster.clock.settle(commit)).rejects.toMatchObject({ kafkaError: 'UNKNOWN_MEMBER_ID' });
  await advance(25_000);
  expect(member.changes).toEqual(['lost', 'assigned']);
  expect(nowMs() - (member.started.at(-1)?.atMs ?? 0)).toBeLessThanOrEqual(100);
});

async function indexOfCoordinator(): Promise<number> {
  const admin = new Admin(online());
  const [topic] = await cluster.clock.settle(admin.describeTopics(['__consumer_offsets']));
  await cluster.clock.settle(admin.close());
  return cluster.nodes.findIndex(({ nodeId }) => nodeId === topic?.partitions[0]?.leaderId);
}
