/** A broker that no node reaches: other replicas lead its partitions before its session expires. */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import { type PartitionState, type SessionId, topicByName } from '@ottla/metadata-core';
import { afterEach, expect, test } from 'vitest';
import { create, register, ServiceCluster } from './service-cluster.ts';

const three = [1, 2, 3];
const hostOf = (id: number): string => `n${id}`;

/** Keeps the session of a broker alive. */
class Heartbeats {
  #isOver = false;

  constructor(cluster: ServiceCluster, id: number, session: SessionId) {
    const beat = async (): Promise<void> => {
      if (this.#isOver) return;
      await cluster.service(id).keepAlive(session);
      cluster.time.timers.after(1_000, () => void beat());
    };
    void beat();
  }

  end(): void {
    this.#isOver = true;
  }
}

const beats: Heartbeats[] = [];
afterEach(() => beats.splice(0).forEach((one) => one.end()));

/** Three brokers with a replicated partition, which this one leads. */
async function ledBy(leads: (leader: number) => number) {
  const cluster = await ServiceCluster.started({ initialVoters: three });
  const leader = await cluster.leader();
  await cluster.submit(leader, { kind: 'initialiseCluster', clusterId: 'cluster-a' });
  const updates = [{ name: 'metadata.version', level: 4 }];
  await cluster.submit(leader, { kind: 'updateFeatures', updates, validateOnly: false });
  const victim = leads(leader);
  for (const id of three) {
    const opened = await cluster.submit(id, { kind: 'openSession', owner: `broker ${id}`, timeoutMs: 9_000 });
    if (opened.kind !== 'committed') throw new Error('no session');
    const { sessionId } = opened.reply;
    await cluster.submit(id, { ...register(id), sessionId });
    beats.push(new Heartbeats(cluster, id, sessionId));
  }
  const replicas = [victim, ...three.filter((id) => id !== victim)] as BrokerId[];
  const assignments = [{ partition: 0 as PartitionIndex, replicas }];
  const topic = { ...create('t').topics[0]!, partitions: -1, replicationFactor: -1, assignments };
  await cluster.submit(leader, { kind: 'createTopics', topics: [topic], validateOnly: false });
  await cluster.agreed();
  return { cluster, victim, rest: three.filter((id) => id !== victim) };
}

const partitionOn = (cluster: ServiceCluster, id: number): PartitionState | undefined =>
  topicByName(cluster.service(id).image(), 't')?.partitions[0];

test.each([
  { who: 'a broker', leads: (leader: number) => (leader % 3) + 1, withinMs: 3_000 },
  { who: 'the metadata leader', leads: (leader: number) => leader, withinMs: 5_000 },
])('another replica leads soon after no node reaches $who, long before it is fenced', async ({ leads, withinMs }) => {
  const { cluster, victim, rest } = await ledBy(leads);
  const [other = 0] = rest;
  const isFenced = (): boolean | undefined =>
    cluster
      .service(other)
      .image()
      .brokers.get(victim as BrokerId)?.fenced;

  cluster.wires.isCut = (_from, to) => to === hostOf(victim);
  await cluster.until(() => partitionOn(cluster, other)?.leader !== victim, withinMs);
  const early = { ...partitionOn(cluster, other), isFenced: isFenced() };
  await cluster.time.advance(10_000);

  expect(early).toMatchObject({ leader: rest[0], isr: rest, isFenced: false });
  expect(isFenced()).toBe(true);
});

test('a node that responds a second late keeps its leaderships', async () => {
  const { cluster, victim, rest } = await ledBy((leader) => (leader % 3) + 1);

  cluster.wires.delayMs = (from, to) => ([from, to].includes(hostOf(victim)) ? 500 : 0);
  await cluster.time.advance(10_000);

  expect(partitionOn(cluster, rest[0] ?? 0)).toMatchObject({ leader: victim, leaderEpoch: 0 });
});
