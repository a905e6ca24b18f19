import { type BrokerId, type Logger, silentLogger, success } from '@ottla/base';
import {
  type BrokerRegistration,
  deltaBetween,
  electionsPerCommandMax,
  emptyImage,
  type MetadataDelta,
  type MetadataImage,
} from '@ottla/metadata-core';
import { createRecordingLogger, VirtualTime } from '@ottla/testing';
import { expect, test } from 'vitest';
import { LeaderElector } from '../../src/service/leader-elector.ts';

interface Rig {
  readonly time: VirtualTime;
  readonly elector: LeaderElector;
  /** The kinds of the submitted commands, with their times. */
  readonly submitted: (readonly [string, number])[];
}

/** `changed` are the replies to the commands that continue elections. */
function rig(
  texts: readonly [string, string][] = [],
  changed: number[] = [],
  image: MetadataImage = emptyImage,
  logger: Logger = silentLogger,
): Rig {
  const time = new VirtualTime();
  const submitted: (readonly [string, number])[] = [];
  const elector = new LeaderElector({
    platform: { timers: time.timers, clock: time.clock, logger },
    image: () => image,
    node: { brokerId: 1 as BrokerId, texts: new Map(texts) },
    log: { member: undefined },
    submit: ({ kind }) => {
      submitted.push([kind, time.elapsedMs]);
      const reply = { elected: 0, changed: changed.shift() ?? 0 };
      return Promise.resolve({ kind: 'committed', reply: reply as never, position: 1 as never });
    },
  });
  return { time, elector, submitted };
}

test('preferred leaders are elected every five minutes while the node leads the metadata', async () => {
  const { time, elector, submitted } = rig();

  await time.advance(600_000);
  elector.begin();
  await time.advance(600_000);
  elector.end();
  await time.advance(600_000);

  expect(submitted).toEqual([
    ['balanceLeaders', 900_000],
    ['balanceLeaders', 1_200_000],
  ]);
});

test('the interval can be changed, and the election switched off', async () => {
  const often = rig([['leader.imbalance.check.interval.seconds', '60']]);
  const off = rig([['auto.leader.rebalance.enable', 'false']]);

  often.elector.begin();
  off.elector.begin();
  await often.time.advance(180_000);
  await off.time.advance(600_000);

  expect(often.submitted.map(([, atMs]) => atMs)).toEqual([60_000, 120_000, 180_000]);
  expect(off.submitted).toEqual([]);
});

test('elections that did not fit into one command continue until none is missing', async () => {
  const { time, elector, submitted } = rig([], [7, 1, 0]);
  const few: MetadataDelta = { ...deltaBetween(emptyImage, emptyImage), brokers: [{ id: 1 } as never] };
  const many = { ...few, partitions: Array.from({ length: electionsPerCommandMax }, () => ({}) as never) };

  elector.begin();
  elector.follow(few);
  elector.follow(many);
  await time.advance(0);

  expect(submitted.map(([kind]) => kind)).toEqual(['continueElections', 'continueElections', 'continueElections']);
});

test('an unclean election is logged with the partition and its new leader', () => {
  const logger = createRecordingLogger();
  const { elector } = rig([], [], emptyImage, logger);
  const change = (recovering: boolean) => ({ recovering, leader: 3 }) as never;
  const partition = { topicId: 't', topicName: 'orders', index: 1, before: change(false), after: change(true) };
  const delta = deltaBetween(emptyImage, emptyImage);

  elector.follow({ ...delta, partitions: [{ ...partition, after: change(false) } as never] });
  expect(logger.events).toEqual([]);
  elector.follow({ ...delta, partitions: [partition as never] });

  expect(logger.events).toMatchObject([
    {
      event: 'partitions.unclean_election',
      fields: { topics: ['orders'], first: { topic: 'orders', partition: 1, leader: 3 } },
    },
  ]);
});

test('a new metadata leader continues the elections of the earlier one', async () => {
  const fenced = { id: 2, fenced: true, shuttingDown: false } as BrokerRegistration;
  const state = { leader: 2, isr: [2], replicas: [2, 3] } as never;
  const topic = { id: 't', name: 't', partitions: [state] } as never;
  const image = {
    ...emptyImage,
    brokers: emptyImage.brokers.set(fenced.id, fenced),
    topics: emptyImage.topics.set('t' as never, topic),
  };
  const { time, elector, submitted } = rig([], [1], image);

  elector.begin();
  await time.advance(0);

  expect(submitted.map(([kind]) => kind)).toEqual(['continueElections', 'continueElections']);
});

test('a broker that responds again before an election succeeds stays in the ISRs', async () => {
  const time = new VirtualTime();
  const active = (id: number) => [id, { id, fenced: false, shuttingDown: false }] as unknown as [BrokerId, never];
  const brokers = [active(2), active(3)].reduce((all, [id, broker]) => all.set(id, broker), emptyImage.brokers);
  const followers = [2, 3].map((id) => ({ id, ticksSinceContact: 0 }));
  const leaving: unknown[] = [];
  const elector = new LeaderElector({
    platform: { timers: time.timers, clock: time.clock, logger: silentLogger },
    image: () => ({ ...emptyImage, brokers }),
    node: { brokerId: 1 as BrokerId, texts: new Map() },
    log: { member: { tickMs: 100, status: () => ({ followers }) } as never },
    submit: (command) => {
      if (command.kind === 'continueElections') leaving.push(command.leaving);
      return Promise.resolve({ kind: 'refused', outcome: success });
    },
  });

  elector.begin();
  followers[0]!.ticksSinceContact = 30;
  await time.advance(1_000);
  followers[0]!.ticksSinceContact = 0;
  await time.advance(1_000);
  const partitions = Array.from({ length: electionsPerCommandMax }, () => ({}) as never);
  elector.follow({ ...deltaBetween(emptyImage, emptyImage), brokers: [{ id: 1 } as never], partitions });
  await time.advance(0);
  elector.end();

  expect(leaving).toEqual([[2], []]);
});

/** An elector whose broker 2 can be fenced. `elected` are the replies to the balances. */
function outageRig(elected: number[], texts: readonly [string, string][] = []) {
  const time = new VirtualTime();
  const balancedAtMs: number[] = [];
  let image = emptyImage;
  const elector = new LeaderElector({
    platform: { timers: time.timers, clock: time.clock, logger: silentLogger },
    image: () => image,
    node: { brokerId: 2 as BrokerId, texts: new Map(texts) },
    log: { member: undefined },
    submit: () => {
      balancedAtMs.push(time.elapsedMs);
      const reply = { elected: elected.shift() ?? 0 };
      return Promise.resolve({ kind: 'committed', reply: reply as never, position: 1 as never });
    },
  });
  const setFenced = (fenced: boolean): void => {
    const broker = { id: 2, fenced, shuttingDown: false } as BrokerRegistration;
    image = { ...image, brokers: image.brokers.set(broker.id, broker) };
    elector.follow({ ...deltaBetween(emptyImage, emptyImage), brokers: [{ id: 2 } as never] });
  };
  elector.begin();
  return { time, elector, setFenced, balancedAtMs };
}

test('FAULT-316: leaders are balanced soon after the loss of a broker, batch after batch', async () => {
  const { time, setFenced, balancedAtMs } = outageRig([1_000, 300]);

  setFenced(true);
  await time.advance(60_000);

  expect(balancedAtMs).toEqual([5_000, 10_000, 15_000]);
});

test('no early balance follows a quick restart, the end of the leadership, or a loss while the balance is off', async () => {
  const restarted = outageRig([]);
  const deposed = outageRig([]);
  const off = outageRig([], [['auto.leader.rebalance.enable', 'false']]);

  for (const { setFenced } of [restarted, deposed, off]) setFenced(true);
  restarted.setFenced(false);
  deposed.elector.end();

  for (const { time, balancedAtMs } of [restarted, deposed, off]) {
    await time.advance(60_000);
    expect(balancedAtMs).toEqual([]);
  }
});
