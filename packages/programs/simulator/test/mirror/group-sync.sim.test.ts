/** The offsets of groups follow a source while both clusters have faults, up to a promotion by the calls of an administrator. */
import { ErrorCode, noTopicId } from '@ottla/base';
import { type BrokerServices, nodeCaller } from '@ottla/broker';
import { mirrorCoordinator } from '@ottla/metadata-core';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { ClusterNemesis } from '../../src/cluster/nemesis.ts';
import { type ClusterSwarm, drawClusterSwarm } from '../../src/cluster/swarm.ts';
import { History, partitionKey } from '../../src/history/history.ts';
import { appendRecords } from '../../src/mirror/batches.ts';
import { Site } from '../../src/mirror/site.ts';
import { RunControl } from '../../src/run-control.ts';

const seeds = [1, 2, 3];
const faultsMs = 12_000;
const offsetsTopic = '__consumer_offsets';
const position = { topic: 't', topicId: noTopicId, partition: 0 };

type Respond<Reply> = (result: { ok: true; reply: Reply } | { ok: false }) => void;

class Run {
  readonly control: RunControl;
  readonly source: Site;
  readonly target: Site;
  readonly #chance: SeededRandomness;
  readonly #swarm: ClusterSwarm;

  constructor(seed: number) {
    const control = new RunControl({ seed });
    const chance = createSeededRandomness(seed);
    const swarm: ClusterSwarm = {
      ...drawClusterSwarm(chance),
      faults: ['kill', 'power-loss', 'pause', 'isolate', 'one-way', 'reset', 'clean-stop'],
      faultEveryMs: 1500,
      sessionTimeoutMs: 1500,
      replicaLagMs: 1000,
    };
    this.control = control;
    this.#chance = chance;
    this.#swarm = swarm;
    this.source = new Site({ name: 'source', control, chance: chance.stream('source'), swarm });
    this.target = new Site({ name: 'target', control, chance: chance.stream('target'), swarm, beside: this.source });
  }

  async setUp(): Promise<void> {
    const { source, target } = this;
    await Promise.all([source.cluster.up(), target.cluster.up()]);
    await Promise.all([source.mirrorFrom(target), target.mirrorFrom(source)]);
    await source.create('t', {});
    for (const site of [source, target]) await servicesOf(site, 1)?.groups.findCoordinator(nodeCaller, 'any');
    const options = { source: [], acceptedSettings: [], syncIntervalMs: 200, replicationFactor: 3 };
    await this.#mirrors()?.call(nodeCaller, 'update', { name: 'other', options });
  }

  nemesis({ name, cluster }: Site, other: Site): ClusterNemesis {
    return new ClusterNemesis({
      cluster,
      control: this.control,
      history: new History(),
      chance: this.#chance.stream(`nemesis of ${name}`),
      swarm: this.#swarm,
      keys: () => [partitionKey('t', 0), partitionKey(offsetsTopic, 0)],
      clients: () => other.cluster.hosts,
    });
  }

  /** Appends a record at the source. Returns the offset up to which a consumer can have read. */
  write(): Promise<number> {
    return this.repeat(async () => {
      const leader = this.source.leader('t');
      if (leader?.hasEnoughReplicas !== true) return undefined;
      appendRecords(leader, { records: [['key', 'value']], timestampMs: this.control.time.clock.wallMs() });
      await this.control.pause(100);
      return leader.highWatermark > 0 ? leader.highWatermark : undefined;
    });
  }

  async commit(site: Site, groupId: string, offset: number): Promise<void> {
    const offsets = [{ ...position, offset, leaderEpoch: -1, metadata: '' }];
    const request = { groupId, memberId: '', instanceId: null, generation: -1, retentionMs: -1, offsets };
    const codes = await this.#ask(site, (groups, respond) => groups.ask(nodeCaller, 'commitOffsets', request, respond));
    expect(codes).toEqual([ErrorCode.NONE]);
  }

  /** An attempt without a response may have removed the group only from the memory of a coordinator that then fails. */
  async delete(groupId: string): Promise<void> {
    while ((await this.offsetOf(this.source, groupId)) !== -1)
      await this.#ask(this.source, (groups, respond) => groups.delete(nodeCaller, groupId, respond));
  }

  async offsetOf(site: Site, groupId: string): Promise<number> {
    const [fetched] = await this.#ask<readonly { offset: number }[]>(site, (groups, respond) =>
      groups.ask(nodeCaller, 'fetchOffsets', { groupId, partitions: [position] }, respond),
    );
    return fetched!.offset;
  }

  async promote(): Promise<void> {
    const request = {
      name: 'other',
      topics: [],
      force: false,
      ignoreMembers: false,
      keepOffsets: true,
      quietMs: 500,
      attempt: 'one',
    };
    await this.repeat(async () => {
      const result = await this.#mirrors()?.call(nodeCaller, 'promote', request);
      return result?.ok === true ? result.reply.report : undefined;
    });
  }

  /** Until there is a result. A node that was killed never responds. */
  async repeat<Result>(attempt: () => Promise<Result | undefined>): Promise<Result> {
    for (;;) {
      const result = await Promise.race([attempt(), this.control.pause(3000).then(() => undefined)]);
      if (result !== undefined) return result;
      await this.control.pause(100);
    }
  }

  #ask<Reply>(site: Site, ask: (groups: BrokerServices['groups'], respond: Respond<Reply>) => unknown): Promise<Reply> {
    return this.repeat(async () => {
      const groups = servicesOf(site, site.leader(offsetsTopic)?.state.leader)?.groups;
      if (groups === undefined) return undefined;
      return new Promise<Reply | undefined>(
        (resolve) => void ask(groups, (result) => resolve(result.ok ? result.reply : undefined)),
      );
    });
  }

  #mirrors(): BrokerServices['mirrors'] | undefined {
    return servicesOf(this.target, mirrorCoordinator(this.target.image))?.mirrors;
  }
}

function servicesOf({ cluster }: Site, nodeId: number | undefined): BrokerServices | undefined {
  return cluster.members.find(({ id }) => id === nodeId)?.machine.node?.broker.services;
}

async function play(run: Run): Promise<Record<string, number>> {
  const { control, source, target } = run;
  await run.setUp();
  await run.write();
  for (const group of ['busy', 'idle', 'moved', 'reset', 'deleted']) {
    await run.commit(source, group, 1);
    await run.repeat(async () => (await run.offsetOf(target, group)) === 1 || undefined);
  }
  await run.commit(target, 'moved', 0);

  const nemeses = [run.nemesis(source, target), run.nemesis(target, source)];
  for (const nemesis of nemeses) void nemesis.run();
  const healed = control.pause(faultsMs).then(() => Promise.all(nemeses.map((nemesis) => nemesis.heal())));
  let busy = 1;
  for (const untilMs = control.time.elapsedMs + faultsMs / 2; control.time.elapsedMs < untilMs;) {
    busy = Math.max(busy, await run.write());
    await run.commit(source, 'busy', busy);
    const copied = await run.offsetOf(target, 'busy');
    expect(copied).toBeLessThanOrEqual(Math.min(busy, target.leader('t')?.log.endOffset ?? Infinity));
    expect(await run.offsetOf(target, 'idle')).not.toBe(-1);
  }
  await Promise.all([run.delete('deleted'), run.commit(source, 'reset', 0), run.commit(source, 'late', 1)]);
  await run.promote();
  await run.commit(source, 'busy', 0);
  await run.delete('idle');
  await healed;
  await control.pause(1000);
  return { busy, idle: 1, moved: 0, reset: 0, deleted: -1, late: 1 };
}

test.each(seeds)(
  'M5, M7, M17, M18: under faults, a promotion leaves each group at its last offset (seed %i)',
  { timeout: 60_000 },
  async (seed) => {
    const run = new Run(seed);
    const check = async (expected: Record<string, number>): Promise<void> => {
      for (const [group, offset] of Object.entries(expected))
        expect(await run.offsetOf(run.target, group), group).toBe(offset);
    };

    await run.control.within(120_000, 'the move', play(run).then(check));

    expect(run.control.violations).toEqual([]);
  },
);
