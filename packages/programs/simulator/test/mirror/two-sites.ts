/** Two whole clusters on virtual time, which mirror each other. Each test creates the topic `t` anew. */
import { type Offset, type TopicId } from '@ottla/base';
import { type BrokerServices } from '@ottla/broker';
import type { NewTopic } from '@ottla/metadata-core';
import type { PartitionCopy } from '@ottla/mirror';
import type { Partition } from '@ottla/partitions';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { RecordBatchBuilder } from '@ottla/record-batch';
import { createSeededRandomness } from '@ottla/testing';
import { afterEach, beforeAll, expect } from 'vitest';
import { withVersions } from '../../../../broker/kafka-source/test/support.ts';
import { drawClusterSwarm } from '../../src/cluster/swarm.ts';
import { appendRecords, type Contents, type NewBatch, readContents } from '../../src/mirror/batches.ts';
import { Site } from '../../src/mirror/site.ts';
import { RunControl } from '../../src/run-control.ts';
import { type Machine } from '../../src/world/machine.ts';

export const control: RunControl = new RunControl({ seed: 1 });
const chance = createSeededRandomness(1);
const swarm = {
  ...drawClusterSwarm(chance),
  syncMs: [1, 2],
  wireMs: [1, 2],
  sessionTimeoutMs: 1500,
  replicaLagMs: 1000,
} as const;
/** Of the source, for new connections of the mirror. */
export const versionsMax: Record<number, number> = {};
export const source: Site = new Site({ name: 'source', control, chance: chance.stream('source'), swarm });
export const target: Site = new Site({
  name: 'target',
  control,
  chance: chance.stream('target'),
  swarm,
  beside: source,
  hasBucket: true,
  sourceNetwork: (network) => withVersions(network, versionsMax),
});
export const compacted = {
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0',
  'max.compaction.lag.ms': '100',
  'delete.retention.ms': '1',
};
/** What the target had loaded before it had a mirror. */
export const atStart = { hadLoadedMirroring: true };

export const nowMs = (): number => control.time.clock.wallMs();
export const leader = (site: Site): Partition => site.leader('t') as Partition;
export const machineOf = (site: Site, id: number = leader(site).state.leader): Machine =>
  site.cluster.members[id - 1]?.machine as Machine;
export const services = (): BrokerServices => machineOf(target).node?.broker.services as BrokerServices;
export const contents = async (site: Site): Promise<Contents> => (await settle(readContents(leader(site)))) as Contents;
export const status = async (): Promise<PartitionCopy> => (await settle(target.status()))[0] as PartitionCopy;
export const pause = (isPaused: boolean): Promise<void> =>
  settle(target.change({ kind: 'update', definition: { isPaused } }));
export const copied = (): Promise<void> =>
  until(() => target.leader('t')?.highWatermark === leader(source).log.endOffset);
export const stopped = (): Promise<void> => until(() => target.topic('t')?.mirror?.phase === 'stopped');
export const startsAt = (offset: number): Promise<void> =>
  until(() => target.replicas('t').every(({ records }) => records.startOffset === offset));
export const deleteBefore = (offset: number): Promise<Offset> =>
  settle(leader(source).deleteRecordsBefore(offset as Offset));
export const remove = (site: Site): Promise<unknown> =>
  settle(site.submit({ kind: 'deleteTopics', topics: [{ name: 't', topicId: undefined }] }));

export async function settle<Result>(work: Promise<Result>): Promise<Result> {
  await control.within(30_000, 'the work', work);
  return work;
}

export async function until(holds: () => boolean): Promise<void> {
  if (!(await control.until(30_000, 20, holds)))
    throw new Error(
      `never ${holds.toString()}\n${JSON.stringify(await status())}\n${control.timeline.last(8).join('\n')}`,
    );
}

export async function create(
  site: Site,
  configs = {},
  layout: Partial<NewTopic> & { sourceTopicId?: TopicId } = {},
): Promise<TopicId> {
  const id = await settle(site.create('t', configs, layout));
  await until(() => site.leader('t')?.topicId === id);
  return id;
}

export async function mirror(targetConfigs = {}, sourceConfigs = {}): Promise<void> {
  await create(target, targetConfigs, { sourceTopicId: await create(source, sourceConfigs) });
}

/** One batch with a record for each value. */
export async function write(values: readonly string[], how: Partial<NewBatch> = {}, site = source): Promise<void> {
  const records = values.map((value) => ['key', value] as const);
  expect(appendRecords(leader(site), { records, timestampMs: nowMs(), ...how })).toMatchObject({ kind: 'appended' });
  await until(() => leader(site).highWatermark === leader(site).log.endOffset);
}

export async function promote(): Promise<void> {
  await settle(target.change({ kind: 'promote', topicIds: [leader(target).topicId] }));
  await until(() => leader(target).mode.kind === 'open');
}

export async function failOver(site: Site): Promise<void> {
  machineOf(site).kill();
  await until(() => site.leader('t')?.knowsCommitted === true);
  await settle(site.cluster.up());
}

/** Overwrites the key until the source has no record up to this offset. */
export async function compactSource(offset: number): Promise<void> {
  while ([...(await contents(source)).values.keys()].some((kept) => kept <= offset)) {
    await write(['later']);
    await control.pass(1100);
  }
}

export function batchAt(baseOffset: number): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset: baseOffset as Offset });
  builder.tryAppend({ key: null, value: Buffer.from('a'), timestampMs: nowMs() });
  return builder.build(createNodeCompression(), nodeCrc32c);
}

/** Starts the sites for the tests of a file, and resets them after each test. */
export function useTwoSites(): void {
  beforeAll(async () => {
    await settle(Promise.all([source.cluster.up(), target.cluster.up()]));
    atStart.hadLoadedMirroring = target.hasLoadedMirroring;
    await settle(Promise.all([source.mirrorFrom(target), target.mirrorFrom(source)]));
  });

  afterEach(async () => {
    await settle(source.cluster.up());
    await remove(target);
    await remove(source);
    await settle(target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 0 } }));
  });
}
