/**
 * One run of two paired clusters from one seed. Applications work on the primary, through a planned switch, a disaster with its way back,
 * a drill and an operator's mistake, in a drawn order. During each step, both clusters and the network between them have faults.
 * A run with `onlyMistakes` has small sites, one writer and no faults, so that hundreds of seeds are affordable.
 * The *swarm* is the configuration drawn from the seed, and a *plant* is a deliberate bug that the checks must find.
 */
import { messageOf } from '@ottla/base';
import type { SitePhase } from '@ottla/metadata-core';
import { Producer } from '@ottla/producer';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { ClusterNemesis } from '../cluster/nemesis.ts';
import { type ClusterSimulationResult, clusterResult } from '../cluster/simulate-cluster.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { History, partitionKey } from '../history/history.ts';
import { RunControl, type RunOptions } from '../run-control.ts';
import { Applications, Confirmed, drillPrefix } from './applications.ts';
import { valuesOf, whyDifferent, whyNotExact, whyNotKept } from './checks.ts';
import { type Mistake, prepareMistake } from './mistakes.ts';
import { PairedSite } from './paired-site.ts';
import { plantSettings, type StandbyPlant } from './plants.ts';
import { drawCalmSwarm, drawSwarmWithFaults, withDrawnSize } from './swarms.ts';

const faultsMs = 2500;
/** Enough for a site to start, and to write beyond the offsets that it has lost. */
const mistakeMs = 5000;
/** It covers the locks of a killed worker, and the timeout of a transaction. */
const settleMsMax = 120_000;
const compacted = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0', 'max.compaction.lag.ms': '1000' };

interface StandbyOptions extends RunOptions {
  readonly onlyMistakes?: boolean;
}

export function simulateStandby(
  options: StandbyOptions,
  plant: (() => StandbyPlant) | undefined,
): Promise<ClusterSimulationResult> {
  return new StandbySimulation(options, plant).run();
}

class StandbySimulation {
  readonly #control: RunControl;
  readonly #chance: SeededRandomness;
  readonly #swarm: ClusterSwarm;
  readonly #onlyMistakes: boolean;
  readonly #history = new History();
  readonly #handledJobs = new Set<string>();
  #primary: PairedSite;
  #standby: PairedSite;
  #confirmed = new Confirmed();
  #applications: Applications | undefined;
  #lastId = 0;

  constructor(options: StandbyOptions, plant: (() => StandbyPlant) | undefined) {
    const control = new RunControl(options);
    const chance = createSeededRandomness(options.seed).stream('standby');
    const { onlyMistakes = false } = options;
    const drawn = (onlyMistakes ? drawCalmSwarm : drawSwarmWithFaults)(chance.stream('swarm'));
    const swarm: ClusterSwarm = { ...drawn, ...(plant && { settings: plantSettings }) };
    this.#control = control;
    this.#chance = chance;
    this.#swarm = swarm;
    this.#onlyMistakes = onlyMistakes;
    control.timeline.note('world', `seed ${options.seed}: ${JSON.stringify(swarm)}`);
    const siteNamed = (name: string): ConstructorParameters<typeof PairedSite>[0] => ({
      name,
      control,
      chance: chance.stream(name),
      swarm: onlyMistakes ? withDrawnSize(swarm, chance) : swarm,
      plant: plant?.(),
    });
    this.#primary = new PairedSite(siteNamed('east'));
    this.#standby = new PairedSite({ ...siteNamed('west'), beside: this.#primary });
  }

  async run(): Promise<ClusterSimulationResult> {
    await this.#control.play(this.#control.within(10 * settleMsMax, 'the run', this.#play()));
    return clusterResult(this.#control, [...this.#primary.cluster.all, ...this.#standby.cluster.all], {
      acknowledgedRecords: this.#confirmed.inputs.size,
      polledRecords: this.#handledJobs.size,
      faults: this.#swarm.faults,
      events: this.#history.tally.counts,
    });
  }

  async #play(): Promise<void> {
    await Promise.all([this.#primary.cluster.up(), this.#standby.cluster.up()]);
    await this.#primary.admin.createTopics([
      { name: 'inputs', partitions: 2 },
      { name: 'latest', partitions: 1, configs: compacted },
      ...(this.#onlyMistakes ? [] : ['results', 'purged', 'jobs']).map((name) => ({ name, partitions: 1 })),
    ]);
    this.#applications = this.#start(this.#primary, this.#confirmed);
    await this.#standby.follow(this.#primary);
    await this.#withFaults('first copy', [this.#primary, this.#standby], () => Promise.resolve());
    const operations = this.#onlyMistakes
      ? []
      : [() => this.#plannedSwitch(), () => this.#disaster(), () => this.#drill()];
    const steps = [...operations, () => this.#mistake()];
    while (steps.length > 0) {
      await this.#control.pause(1000);
      await this.#waitForRecoveryPoint();
      await steps.splice(this.#chance.below(steps.length), 1)[0]?.();
    }
    await this.#untilExact(this.#applications);
    await this.#waitForRecoveryPoint();
    await this.#until('standby-equal', () => whyDifferent(this.#primary, this.#standby));
  }

  async #plannedSwitch(): Promise<void> {
    const next = this.#standby;
    await this.#withFaults('switch', [this.#primary, next], async () => {
      await this.#command(next, 'primary', () => next.admin.standby.switchOver());
      this.#moveApplications();
    });
    await this.#waitForRecoveryPoint();
    if (this.#standby.image.standby?.setAside.size !== 0)
      this.#control.violate('standby-switch', 'a planned switch has set records aside');
  }

  /** Powers the primary off or cuts it off, and promotes the standby. The old primary must then set aside the inputs that are undone. */
  async #disaster(): Promise<void> {
    const lost = this.#primary;
    const next = this.#standby;
    const all = this.#confirmed;
    await this.#control.pause(this.#chance.between(0, 1500));
    // Track the old primary's highest revision, from which fencing tokens come. The new primary must start above it.
    let before = lost.image.coordination.revision;
    this.#control.onStep = () => {
      const { standby, coordination } = lost.image;
      if (standby?.phase === 'primary' && coordination.revision > before) before = coordination.revision;
    };
    if (this.#chance.chance(0.5)) lost.losePower();
    else next.cluster.stall(next.linksTo(lost));
    await this.#withFaults('disaster', [next], async () => {
      await this.#command(next, 'primary', () => next.admin.standby.promote({ force: true }));
      this.#confirmed = all.before(next.image.standby?.point?.takenAtMs ?? Infinity);
      this.#control.onStep = undefined;
      const { coordination, standby } = next.image;
      if (coordination.revision <= before)
        this.#control.violate(
          'standby-tokens',
          `era ${standby?.era} begins with revision ${coordination.revision}, after ${before}`,
        );
      this.#moveApplications();
    });
    await lost.cluster.up();
    await this.#withFaults('way back', [lost, next], () => Promise.resolve());
    await this.#waitForRecoveryPoint();
    await this.#until('standby-set-aside', async () => {
      const kept = await valuesOf(next, 'inputs');
      const undone = [...all.inputs.keys()].filter((id) => !kept.includes(id)).length;
      const ranges = [...(lost.image.standby?.setAside.values() ?? [])].filter(({ topic }) => topic === 'inputs');
      const count = ranges.reduce((sum, { records }) => sum + records, 0);
      if (undone > 0) this.#history.tally.add('inputs set aside');
      return count >= undone ? undefined : `${undone} acknowledged inputs are undone, and ${count} set aside`;
    });
  }

  /** Runs applications on the standby during a failover drill, checks their results, and ends the drill. */
  async #drill(): Promise<void> {
    const site = this.#standby;
    const applications = await this.#withFaults('drill start', [this.#primary, site], async () => {
      await this.#command(site, 'drill', () => site.admin.standby.startDrill());
      return this.#start(site, this.#confirmed.before(site.image.standby?.point?.takenAtMs ?? Infinity), drillPrefix);
    });
    await this.#until('standby-drill', async () =>
      (await valuesOf(site, 'results')).some((id) => id.startsWith(drillPrefix))
        ? undefined
        : 'the drill has no result',
    );
    await this.#untilExact(applications);
    applications.isWriting = true;
    await this.#withFaults('drill end', [this.#primary, site], () =>
      this.#command(site, 'following', () => site.admin.standby.endDrill()),
    );
    applications.kill();
  }

  /** Makes an operator's mistake on one site, checks that the other site keeps its acknowledged records, and repairs the pair. */
  async #mistake(): Promise<void> {
    const control = this.#control;
    const isOnPrimary = this.#chance.chance(0.67);
    const site = isOnPrimary ? this.#primary : this.#standby;
    const other = isOnPrimary ? this.#standby : this.#primary;
    site.expectsErrors = true;
    other.expectsErrors = true;
    const preparedAtMs = control.time.clock.wallMs();
    const mistake = prepareMistake(site, this.#chance);
    await site.cluster.up();
    await this.#until('standby-liveness', () => this.#writeNewerTopic().then(() => undefined, messageOf));
    await this.#waitForRecoveryPoint();
    const step = `${mistake.name} on the ${isOnPrimary ? 'primary' : 'standby'}`;
    control.timeline.note('operator', step);
    this.#history.tally.add(step);
    const confirmedInPoint = this.#confirmed.before(this.#standby.image.standby?.point?.takenAtMs ?? Infinity);
    const isForked = isOnPrimary && mistake.losesRecords;
    if (isForked) this.#applications?.kill();
    const correct = await mistake.make();
    const confirmedInFork = this.#confirmed.before(mistake.name === 'reverted site' ? preparedAtMs : 0);
    site.tryToStart();
    if (isForked) this.#applications = this.#start(site, confirmedInFork);
    await control.pause(mistakeMs);
    const isWell = site.cluster.members.every(({ supervisor }) => supervisor.isWell);
    const mustStop = isForked && isWell && mistake.name !== 'same cluster id';
    const isStopped = async (): Promise<boolean> => (await other.admin.standby.status()).isStopped;
    await this.#until('standby-stops', async () => {
      const problem = await whyNotKept(other, confirmedInPoint.inputs.keys(), 'newer');
      if (problem !== undefined) this.#fail('standby-mistake', `after a ${step}, ${problem}`);
      return !mustStop || (await isStopped()) ? undefined : `the standby has not stopped after a ${step}`;
    });
    if (mustStop) return this.#resolveStoppedStandby(mistake, confirmedInFork);
    // A site may repair itself, for example when the other replicas fill a node with missing logs.
    if (!isWell || isForked || mistake.name === 'full disk' || mistake.name === 'same cluster id') correct();
    if (isForked) this.#applications?.kill();
    await site.restartUnwell();
    if (isForked) this.#applications = this.#start(site, this.#confirmed);
  }

  async #writeNewerTopic(): Promise<void> {
    const { admin, image } = this.#primary;
    if (!image.topicIds.has('newer')) await admin.createTopics([{ name: 'newer', partitions: 1 }]);
    const producer = new Producer(this.#primary.client());
    await producer.send({ topic: 'newer', value: 'newer' }).finally(() => producer.close());
  }

  /** Rewinds or promotes a standby that has stopped. `confirmedInFork` is what the primary has confirmed in its second history. */
  async #resolveStoppedStandby(mistake: Mistake, confirmedInFork: Confirmed): Promise<void> {
    const site = this.#standby;
    if (mistake.name === 'reverted site' && this.#chance.chance(0.5)) {
      this.#confirmed = confirmedInFork;
      await this.#withFaults('rewind', [this.#primary, site], () =>
        this.#until('standby-liveness', async () => {
          const reason = await site.admin.standby.rewind().then(() => 'the rewind has kept the topic', messageOf);
          // While all nodes are down, the site has no phase and no topics.
          return site.phase === undefined || site.image.topicIds.has('newer') ? reason : undefined;
        }),
      );
      if (![...(site.image.standby?.setAside.values() ?? [])].some(({ topic }) => topic === 'newer'))
        this.#control.violate('standby-mistake', 'a rewind has deleted a topic without setting it aside');
      return;
    }
    await this.#withFaults('promotion after a stop', [site], async () => {
      await this.#command(site, 'primary', () => site.admin.standby.promote({ force: true }));
      this.#confirmed = this.#confirmed.before(site.image.standby?.point?.takenAtMs ?? Infinity);
      this.#moveApplications();
    });
  }

  #untilExact(applications: Applications): Promise<void> {
    const { site, confirmed, handledJobs } = applications.options;
    applications.isWriting = false;
    return this.#until('standby-exact', () => whyNotExact(site, confirmed, handledJobs));
  }

  #start(site: PairedSite, confirmed: Confirmed, prefix = ''): Applications {
    const handledJobs = prefix === '' ? this.#handledJobs : new Set(this.#handledJobs);
    return new Applications({
      control: this.#control,
      site,
      confirmed,
      handledJobs,
      onlyWrites: this.#onlyMistakes,
      nextId: () => `${prefix}${++this.#lastId}`,
    });
  }

  #moveApplications(): void {
    this.#applications?.kill();
    [this.#primary, this.#standby] = [this.#standby, this.#primary];
    this.#applications = this.#start(this.#primary, this.#confirmed);
  }

  /** Repeats a command, as an operator would, until the site has the phase. */
  #command(site: PairedSite, phase: SitePhase, run: () => Promise<unknown>): Promise<void> {
    return this.#until('standby-liveness', async () => {
      const reason = await run().then(() => `${site.name} is not ${phase}`, messageOf);
      return site.phase === phase ? undefined : reason;
    });
  }

  #waitForRecoveryPoint(): Promise<void> {
    const wallMs = this.#control.time.clock.wallMs();
    const site = this.#standby;
    return this.#until('standby-liveness', () =>
      Promise.resolve(site.hasPointAfter(wallMs) ? undefined : `${site.name} is ${site.phase}, without a new point`),
    );
  }

  /** Runs `work` while these sites have faults. Resolves when the work is done and the faults have ended. */
  async #withFaults<Result>(step: string, sites: readonly PairedSite[], work: () => Promise<Result>): Promise<Result> {
    const control = this.#control;
    control.timeline.note('operator', step);
    this.#history.tally.add(step);
    if (this.#onlyMistakes) return work();
    const injectors = sites.map((site) => this.#createFaultInjector(site, step));
    for (const injector of injectors) void injector.run();
    if (this.#swarm.faults.length > 0 && this.#chance.chance(0.3))
      void control
        .pause(this.#chance.below(faultsMs))
        .then(() => this.#primary.cluster.stall(this.#primary.linksTo(this.#standby)));
    const [result] = await Promise.all([
      control.pause(this.#chance.below(1000)).then(work),
      control.pause(faultsMs).then(() => Promise.all(injectors.map((injector) => injector.heal()))),
    ]);
    return result;
  }

  async #until(invariant: string, check: () => Promise<string | undefined>): Promise<void> {
    const { time } = this.#control;
    const endMs = time.elapsedMs + settleMsMax;
    for (let problem = await check(); problem !== undefined; problem = await check()) {
      if (time.elapsedMs > endMs) this.#fail(invariant, problem);
      await this.#control.pause(500);
    }
  }

  #fail(invariant: string, message: string): never {
    this.#control.violate(invariant, message);
    throw new Error(message);
  }

  #createFaultInjector(site: PairedSite, step: string): ClusterNemesis {
    const other = site === this.#primary ? this.#standby : this.#primary;
    return new ClusterNemesis({
      cluster: site.cluster,
      control: this.#control,
      history: this.#history,
      chance: this.#chance.stream(`nemesis of ${site.name} during ${step}`),
      swarm: this.#swarm,
      keys: () => [partitionKey('inputs', 0), partitionKey('results', 0), partitionKey('jobs', 0)],
      clients: () => other.cluster.hosts,
    });
  }
}
