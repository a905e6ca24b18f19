/** A mirror stops if its source has lost copied records, and continues if the source has only compacted them. */
import { type BrokerId, noTopicId, type PartitionIndex } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import { ApiKey } from '@ottla/kafka-protocol';
import { expect, onTestFinished, test } from 'vitest';
import { kafkaPort } from '../../src/world/machine.ts';
import {
  compacted,
  compactSource,
  contents,
  control,
  copied,
  create,
  failOver,
  leader,
  machineOf,
  pause,
  promote,
  remove,
  services,
  settle,
  source,
  status,
  stopped,
  target,
  until,
  useTwoSites,
  versionsMax,
  write,
} from './two-sites.ts';

useTwoSites();

/** The source loses the copied record at offset 1, and writes others. */
async function electUncleanly(topicConfigs = {}, beforeElection?: () => Promise<void>): Promise<void> {
  const assignments = [{ partition: 0 as PartitionIndex, replicas: [1, 2] as BrokerId[] }];
  const configs = { ...topicConfigs, 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' };
  const id = await create(source, configs, { partitions: -1, replicationFactor: -1, assignments });
  await create(target, topicConfigs, { sourceTopicId: ApiKey.Metadata in versionsMax ? noTopicId : id });
  await write(['kept']);
  machineOf(source, 2).kill();
  await write(['lost']);
  await copied();
  await beforeElection?.();
  machineOf(source, 1).kill();
  await settle(machineOf(source, 2).start());
  await until(() => source.leader('t') !== undefined);
  await write(['other']);
  await write(['more']);
}

test('M4: a new leader notices an unclean election after the source has compacted that offset', async () => {
  await electUncleanly(compacted, () => pause(true));
  await compactSource(1);
  await failOver(target);

  await pause(false);
  await stopped();

  expect(target.topic('t')?.mirror?.reason).toContain('partition 0 at offset 1, as after an unclean election');
});

/** As the sync does, which these mirrors do not run. */
async function noteOttlaSource(): Promise<void> {
  const note = (value: string | null) =>
    settle(target.change({ kind: 'note', notes: new Map([['ottla-source', value]]) }));
  await note('true');
  onTestFinished(() => note(null));
}

test.each([true, false])(
  'M4: an unclean election at an Ottla stops a compacted topic; allowed by its config: %s',
  async (isAllowed) => {
    await noteOttlaSource();
    await electUncleanly(
      {
        ...compacted,
        'unclean.leader.election.enable': `${isAllowed}`,
        ...(isAllowed ? {} : { 'max.compaction.lag.ms': '3600000' }),
      },
      () => pause(true),
    );
    if (isAllowed) await compactSource(1);

    await pause(false);

    await stopped();
  },
);

test.each(['all', 'the end'])(
  'a mirror continues after the source has compacted %s of its last epoch, and moved the partition',
  async (part) => {
    await noteOttlaSource();
    const partition = 0 as PartitionIndex;
    const layout = { partitions: -1, replicationFactor: -1, assignments: [{ partition, replicas: [1 as BrokerId] }] };
    const moveTo = async (id: number): Promise<void> => {
      await settle(
        source.submit({
          kind: 'reassignPartitions',
          allowReplicationFactorChange: false,
          partitions: [{ topic: 't', partition, replicas: [id as BrokerId] }],
        }),
      );
      await until(() => source.leader('t')?.state.replicas.join() === `${id}`);
    };
    await create(target, compacted, {
      sourceTopicId: await create(source, { ...compacted, 'min.insync.replicas': '1' }, layout),
    });
    await write([], { records: [['other', 'kept']] });
    if (part === 'all') await moveTo(2);
    await write(['a']);
    await copied();
    await pause(true);
    await moveTo(3);
    while ((await contents(source)).values.has(1)) {
      await write(['later']);
      await control.pass(1100);
    }
    await moveTo(1);

    await pause(false);

    await copied();
  },
);

test('M4: a source with Fetch 11 and Metadata 8 is checked and copied, and its unclean election stops the mirror', async () => {
  Object.assign(versionsMax, {
    [ApiKey.Fetch]: 11,
    [ApiKey.Metadata]: 8,
    [ApiKey.ListOffsets]: 4,
    [ApiKey.ListGroups]: 2,
  });
  onTestFinished(() => {
    for (const key of Object.keys(versionsMax)) Reflect.deleteProperty(versionsMax, key);
  });
  await pause(true);
  await pause(false);

  await electUncleanly({}, async () => {
    const options = {
      source: [{ name: 'bootstrap.servers', value: `${source.cluster.hosts[0]}:${kafkaPort}` }],
      acceptedSettings: [],
    };
    expect(await settle(services().mirrors.call(nodeCaller, 'check', { options }))).toMatchObject({
      reply: { plan: { topics: [{ name: 't', records: 2 }] } },
    });
  });
  await stopped();

  expect([...(await contents(target)).values.values()]).toEqual(['kept', 'lost']);
});

test('M4: an unclean election on the source stops the mirror, also after a resume', async () => {
  await electUncleanly();

  await stopped();
  await pause(false);
  await stopped();

  expect(target.topic('t')?.mirror?.reason).toContain('partition 0 at offset 1, as after an unclean election');
  expect(target.topic('t')?.mirror?.reason).toContain('"ottla mirror promote other t --force"');
  expect([...(await contents(target)).values.values()]).toEqual(['kept', 'lost']);
});

test.each([true, false])(
  'M29: a source topic that was created again stops the mirror (with topic ids: %s)',
  async (hasIds) => {
    const id = await create(source);
    await create(target, {}, { sourceTopicId: hasIds ? id : noTopicId });
    await write(['old']);
    await copied();

    await remove(source);
    await control.pass(1000);
    expect((await status()).problem).toContain('If its topic was deleted');
    await create(source);
    await write(['new']);
    await write(['newer']);
    await stopped();

    expect([...(await contents(target)).values.values()]).toEqual(['old']);
  },
);

test.each([
  ['when it has as many records', ['x']],
  ['when it has more records', ['x', 'y', 'z']],
])('a source that starts twice from one snapshot stops the mirror %s', async (_, later) => {
  const machines = source.cluster.members.map(({ machine }) => machine);
  const restart = async (meanwhile: () => void): Promise<void> => {
    for (const machine of machines) machine.kill();
    meanwhile();
    await settle(source.cluster.up());
    await until(() => source.leader('t')?.knowsCommitted === true);
  };
  // With one replica, both starts lead to the same leader epoch.
  const assignments = [{ partition: 0 as PartitionIndex, replicas: [1 as BrokerId] }];
  const layout = { partitions: -1, replicationFactor: -1, assignments };
  await create(target, {}, { sourceTopicId: await create(source, { 'min.insync.replicas': '1' }, layout) });
  await write(['a']);
  let copies: (() => void)[] = [];
  await restart(() => void (copies = machines.map((machine) => machine.copyData())));
  await write(['b']);
  await copied();
  const { leaderEpoch } = leader(source);
  const resume = source.cluster.stall(
    source.cluster.hosts.flatMap((host) => target.cluster.hosts.map((own) => [own, host] as const)),
  );

  await restart(() => copies.forEach((putBack) => putBack()));
  for (const value of later) await write([value]);
  resume();
  await stopped();

  expect(leader(source).leaderEpoch).toBe(leaderEpoch);
  expect(target.topic('t')?.mirror?.reason).toMatch(
    /reverted snapshot.*Delete the mirror topic.*promote other t --force/,
  );
  expect([...(await contents(target)).values.values()]).toEqual(['a', 'b']);
  await promote();
  expect([...(await contents(target)).values.values()].slice(0, 2)).toEqual(['a', 'b']);
});
