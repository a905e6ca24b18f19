/**
 * One run of two clusters from one seed. The target mirrors a plain and a compacted topic, while both clusters and the network between
 * them have faults.
 *
 *   writes, deletions and faults ─▶ end of faults ─▶ the copy catches up ─▶ promotion ─▶ new producers ─▶ power loss ─▶ new producers
 *
 * In half of the runs the promotion is forced during the faults, and the source goes on.
 */
import type { TopicId } from '@ottla/base';
import type { MirrorRules } from '@ottla/mirror';
import type { Partition } from '@ottla/partitions';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { unsettled } from '../cluster/invariants/full-isr.ts';
import { ClusterNemesis } from '../cluster/nemesis.ts';
import { type ClusterSimulationResult, clusterResult } from '../cluster/simulate-cluster.ts';
import { type ClusterSwarm, drawClusterSwarm } from '../cluster/swarm.ts';
import { History, partitionKey } from '../history/history.ts';
import { clusterRecoverWithinMs, recoveryCheckMs } from '../limits.ts';
import { RunControl, type RunOptions } from '../run-control.ts';
import { appendRecords, readContents } from './batches.ts';
import { Site, tieredConfigs } from './site.ts';
import { producerIds, SourcePartition } from './source-partition.ts';

const writeEveryMs = 40;
const compacted = {
  'cleanup.policy': 'compact,delete',
  'min.cleanable.dirty.ratio': '0',
  'max.compaction.lag.ms': '1000',
};

export function simulateMirror(options: RunOptions, rules: MirrorRules): Promise<ClusterSimulationResult> {
  return new MirrorSimulation(options, rules).run();
}

class MirrorSimulation {
  readonly #control: RunControl;
  readonly #chance: SeededRandomness;
  /** The configuration drawn from the seed. */
  readonly #swarm: ClusterSwarm;
  readonly #history = new History();
  readonly #isTiered: boolean;
  readonly #source: Site;
  readonly #target: Site;
  readonly #partitions = [
    new SourcePartition('plain', 0, false),
    new SourcePartition('plain', 1, false),
    new SourcePartition('compacted', 0, true),
  ];
  readonly #keys = this.#partitions.map(({ topic, index }) => partitionKey(topic, index));
  readonly #mirrorIds: TopicId[] = [];
  #isWriting = true;
  #comparedRecords = 0;

  constructor(options: RunOptions, rules: MirrorRules) {
    const control = new RunControl(options);
    const chance = createSeededRandomness(options.seed).stream('mirror');
    const drawn = drawClusterSwarm(chance.stream('swarm'));
    const faults = drawn.faults.filter((fault) => fault !== 'client-kill' && fault !== 'crash-at-step');
    const swarm: ClusterSwarm = { ...drawn, faults, flushPolicy: 'group', safetyMs: Math.max(drawn.safetyMs, 5000) };
    this.#control = control;
    this.#chance = chance;
    this.#swarm = swarm;
    this.#isTiered = chance.chance(0.3);
    control.timeline.note('world', `seed ${options.seed}: ${JSON.stringify({ ...swarm, isTiered: this.#isTiered })}`);
    this.#source = new Site({ name: 'source', control, chance: chance.stream('source'), swarm });
    this.#target = new Site({
      name: 'target',
      control,
      chance: chance.stream('target'),
      swarm,
      rules,
      beside: this.#source,
      hasBucket: this.#isTiered,
    });
  }

  async run(): Promise<ClusterSimulationResult> {
    await this.#control.play(this.#play());
    return clusterResult(this.#control, [...this.#source.cluster.all, ...this.#target.cluster.all], {
      acknowledgedRecords: this.#partitions.reduce((sum, { endOffset }) => sum + endOffset, 0),
      polledRecords: this.#comparedRecords,
      faults: this.#swarm.faults,
      events: this.#history.tally.counts,
    });
  }

  async #play(): Promise<void> {
    const control = this.#control;
    const { safetyMs } = this.#swarm;
    await this.#within('start', this.#setUp());
    const injectors = [
      this.#createFaultInjector(this.#source, this.#target),
      this.#createFaultInjector(this.#target, this.#source),
    ];
    const isForced = this.#chance.chance(0.5);
    const work = [...injectors.map((injector) => injector.run()), this.#disturbMirror()];
    if (isForced)
      work.push(control.pause(this.#chance.between(Math.floor(safetyMs / 2), safetyMs)).then(() => this.#promote()));
    await control.pass(safetyMs);
    this.#isWriting = false;
    await this.#within('recovery', Promise.all([...injectors.map((injector) => injector.heal()), ...work]));
    await this.#until('full-isr', () => unsettled(this.#source.cluster.members, this.#keys));
    if (!isForced) {
      // A frozen node may pass on a request to pause when it wakes up, long after the operator has repeated it elsewhere and resumed.
      if (this.#target.isMirrorPaused) await this.#setPaused(false);
      await this.#until('mirror-liveness', () => this.#firstProblem((one) => this.#whyBehind(one)));
      await this.#checkReplicas();
      if (this.#chance.chance(0.3)) await this.#emptyIdleSource();
      await this.#within('promotion', this.#promote());
    }
    this.#history.tally.add(isForced ? 'forced promotion' : 'planned promotion');
    await this.#writeAsNewProducers(0);
    for (const { machine } of this.#source.cluster.members) machine.kill();
    for (const { machine } of this.#target.cluster.members) machine.powerLoss();
    await this.#within('start', this.#target.cluster.up());
    await this.#writeAsNewProducers(1);
  }

  async #setUp(): Promise<void> {
    const source = this.#source;
    const target = this.#target;
    await Promise.all([source.cluster.up(), target.cluster.up()]);
    await Promise.all([source.mirrorFrom(target), target.mirrorFrom(source)]);
    const plainId = await source.create('plain', {}, { partitions: 2 });
    const compactedId = await source.create('compacted', compacted);
    void this.#write();
    await this.#control.pause(this.#chance.pick([0, 2000]));
    this.#mirrorIds.push(
      await target.create('plain', this.#isTiered ? tieredConfigs : {}, { partitions: 2, sourceTopicId: plainId }),
      await target.create('compacted', compacted, { sourceTopicId: compactedId }),
    );
  }

  /** Writes and deletes records on the source during the faults, and sometimes compares the mirror's leader with it. */
  async #write(): Promise<void> {
    const chance = this.#chance.stream('writes');
    const deletes = chance.pick([0, 0.02, 0.05]);
    const { time } = this.#control;
    while (this.#isWriting) {
      for (const one of this.#partitions) this.#observe(one);
      const one = chance.pick(this.#partitions);
      const leader = this.#source.leader(one.topic, one.index);
      if (leader?.hasEnoughReplicas === true) {
        if (chance.chance(deletes)) one.deleteSome(leader, chance);
        else one.write(leader, chance, time.clock.wallMs());
      }
      const mirror = this.#target.leader(one.topic, one.index);
      if (mirror !== undefined && chance.chance(0.15)) void this.#check(one, mirror);
      await this.#control.pause(writeEveryMs);
    }
    const last = chance.pick(this.#partitions);
    const leader = this.#source.leader(last.topic, last.index);
    if (leader !== undefined && deletes > 0) last.deleteSome(leader, chance);
  }

  /** Pauses or slows the mirror, or cuts its network, so that the source compacts and deletes records that were not copied. */
  async #disturbMirror(): Promise<void> {
    const chance = this.#chance.stream('link');
    const target = this.#target;
    await this.#control.pause(chance.between(500, 3000));
    while (this.#isWriting) {
      const fault = chance.pick(['mirror-paused', 'mirror-limited', 'mirror-cut'] as const);
      this.#history.tally.add(fault);
      this.#control.timeline.note('nemesis', fault);
      const lasted = this.#control.pause(chance.between(200, 2500));
      if (fault === 'mirror-cut') {
        const links = this.#source.cluster.hosts.flatMap((from) =>
          target.cluster.hosts.map((to) => [from, to] as const),
        );
        await lasted.then(target.cluster.stall(links));
      } else {
        await target.change({
          kind: 'update',
          definition: fault === 'mirror-paused' ? { isPaused: true } : { bytesPerSecond: 2000 },
        });
        await lasted;
        this.#mustNotBeStopped();
        await target.change({ kind: 'update', definition: { isPaused: false, bytesPerSecond: 0 } });
      }
      await this.#control.pause(chance.between(500, 3000));
    }
  }

  /** One partition gets a last batch and loses all records while the mirror is paused. No later batch tells the copy its offsets. */
  async #emptyIdleSource(): Promise<void> {
    const one = this.#chance.pick(this.#partitions);
    this.#history.tally.add('source-emptied');
    await this.#setPaused(true);
    const leader = this.#source.leader(one.topic, one.index);
    if (leader !== undefined) one.write(leader, this.#chance, this.#control.time.clock.wallMs());
    await this.#until('full-isr', () => unsettled(this.#source.cluster.members, this.#keys));
    this.#observe(one);
    if (leader?.isLeader === true) await this.#within('deletion', one.deleteBefore(leader, one.endOffset));
    await this.#setPaused(false);
    await this.#until('mirror-liveness', () => this.#whyBehind(one));
  }

  #setPaused(isPaused: boolean): Promise<void> {
    return this.#within('pause', this.#target.change({ kind: 'update', definition: { isPaused } }));
  }

  async #promote(): Promise<void> {
    this.#control.timeline.note('operator', 'promotes');
    await this.#target.change({ kind: 'promote', topicIds: this.#mirrorIds });
    for (const one of this.#partitions) one.notePromoted();
  }

  /** Checks that the promoted topics accept new producers that reuse the source's even or odd producer ids from sequence 0. */
  async #writeAsNewProducers(parity: number): Promise<void> {
    await this.#until('mirror-liveness', () =>
      this.#firstProblem(({ topic, index }) => {
        const leader = this.#target.leader(topic, index);
        return leader === undefined ? 'no leader' : leader.refusalOf('client')?.message;
      }),
    );
    this.#mustNotBeStopped();
    await this.#checkReplicas();
    const timestampMs = this.#control.time.clock.wallMs();
    for (const { topic, index } of this.#partitions) {
      const leader = this.#target.leader(topic, index);
      if (leader === undefined) continue;
      if (leader.log.firstUnstableOffset !== undefined)
        this.#control.violate('mirror-sealed', `${topic}-${index} has an open transaction`);
      for (const producerId of producerIds.filter((id) => id % 2 === parity)) {
        const outcome = appendRecords(leader, { records: [['new', 'new']], timestampMs, producerId, baseSequence: 0 });
        if (outcome.kind !== 'appended')
          this.#control.violate(
            'mirror-sealed',
            `${topic}-${index}, new producer ${producerId}: ${JSON.stringify(outcome)}`,
          );
      }
    }
  }

  #whyBehind(one: SourcePartition): string | undefined {
    this.#observe(one);
    const source = this.#source.leader(one.topic, one.index);
    const mirror = this.#target.leader(one.topic, one.index);
    if (source === undefined || mirror === undefined) return 'no leader';
    if (mirror.highWatermark !== source.log.endOffset)
      return `the copy ends at ${mirror.highWatermark}, not at ${source.log.endOffset}`;
    if (mirror.records.startOffset < source.log.startOffset)
      return `the copy starts at ${mirror.records.startOffset}, not at ${source.log.startOffset}`;
    const open = mirror.log.producers.firstOpenTransaction;
    return open === undefined || one.isOpenAt(open) ? undefined : `the transaction at ${open} is open only in the copy`;
  }

  async #checkReplicas(): Promise<void> {
    await this.#until('full-isr', () => unsettled(this.#target.cluster.members, this.#keys));
    const checks = this.#partitions.flatMap((one) =>
      this.#target.replicas(one.topic, one.index).map(async (replica) => {
        while (!(await this.#check(one, replica))) await this.#control.pause(recoveryCheckMs);
        const copiedEnd = Math.min(this.#copiedEnd(one), replica.highWatermark);
        if (copiedEnd > one.endOffset)
          this.#control.violate(
            'mirror-equal-offsets',
            `${one.topic}-${one.index} has copied up to ${copiedEnd}, the source ends at ${one.endOffset}`,
          );
      }),
    );
    await this.#within('comparison', Promise.all(checks));
  }

  /** Compares one replica of the mirror with the source. Resolves with false if the replica could not be read. */
  async #check(one: SourcePartition, replica: Partition): Promise<boolean> {
    // The image may be unavailable later, and a leader knows the end before it appends a marker there.
    const isKnown = this.#target.cluster.members.some(
      ({ id, machine }) => id === replica.state.leader && machine.node !== undefined,
    );
    const copiedEnd = this.#copiedEnd(one);
    const contents = isKnown ? await readContents(replica).catch(() => undefined) : undefined;
    if (contents === undefined) return false;
    this.#observe(one);
    this.#comparedRecords += contents.values.size;
    this.#control.report(one.check(contents, copiedEnd));
    return true;
  }

  #copiedEnd({ topic, index }: SourcePartition): number {
    return this.#target.topic(topic)?.mirror?.ends.get(index)?.endOffset ?? Infinity;
  }

  #observe(one: SourcePartition): void {
    const leader = this.#source.leader(one.topic, one.index);
    if (leader !== undefined) one.observe(leader);
  }

  /** Reports a mirror that has stopped. None may, because no fault here makes the source lose a committed record. */
  #mustNotBeStopped(): void {
    for (const { name, mirror } of this.#target.image.topics.values())
      if (mirror !== undefined && mirror.reason !== '')
        this.#control.violate('mirror-liveness', `${name} has stopped: ${mirror.reason}`);
  }

  #firstProblem(problemOf: (one: SourcePartition) => string | undefined): string | undefined {
    for (const one of this.#partitions) {
      const problem = problemOf(one);
      if (problem !== undefined) return `${one.topic}-${one.index}: ${problem}`;
    }
    return undefined;
  }

  async #until(invariant: string, problem: () => string | undefined): Promise<void> {
    if (await this.#control.until(clusterRecoverWithinMs, recoveryCheckMs, () => problem() === undefined)) return;
    this.#control.violate(invariant, `after ${clusterRecoverWithinMs} ms: ${problem()}`);
    throw new Error('the clusters do not recover');
  }

  async #within(what: string, work: Promise<unknown>): Promise<void> {
    await this.#control.within(clusterRecoverWithinMs, what, work);
  }

  #createFaultInjector({ name, cluster }: Site, other: Site): ClusterNemesis {
    return new ClusterNemesis({
      cluster,
      control: this.#control,
      history: this.#history,
      chance: this.#chance.stream(`nemesis of ${name}`),
      // Faults are less frequent than usual, because the copy advances only while both clusters work.
      swarm: { ...this.#swarm, faultEveryMs: this.#swarm.faultEveryMs + 500 },
      keys: () => this.#keys,
      clients: () => other.cluster.hosts,
    });
  }
}
