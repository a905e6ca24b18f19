/**
 * One run of a metadata cluster from one seed. Its nodes have only the role `metadata`. The *swarm* is the configuration drawn from
 * the seed, the *nemesis* injects faults, and a *plant* is a deliberate bug that the checks must find.
 *
 *   start ─▶ safety phase (clients and faults) ─▶ end of faults ─▶ all clients get responses again ─▶ clients end
 *     ─▶ abandoned sessions have expired ─▶ all nodes have the same state ─▶ checkers
 */
import { imageHash } from '@ottla/metadata-core';
import type { MetadataService, ReplicatedLog } from '@ottla/metadata-service';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { checkLinearizability } from '../checkers/linearizability/check-linearizability.ts';
import { checkRevisions } from '../checkers/linearizability/check-revisions.ts';
import { Recorder } from '../checkers/linearizability/recorder.ts';
import { metadataCallsMin, metadataRecoverWithinMs, metadataStartWithinMs, recoveryCheckMs } from '../limits.ts';
import { RunControl, type RunOptions, type RunOutcome } from '../run-control.ts';
import type { ClientContext } from './client-context.ts';
import { MetadataCluster } from './cluster.ts';
import { Acknowledged } from './invariants/acknowledged.ts';
import { equalStates } from './invariants/equal-states.ts';
import { fencingTokens } from './invariants/fencing-tokens.ts';
import { SessionsKept } from './invariants/sessions.ts';
import { RevisionsKnown } from './invariants/watches.ts';
import { keyClient, keysPrefix } from './key-client.ts';
import { MetadataNemesis } from './nemesis.ts';
import { topicMaker, watcher } from './other-clients.ts';
import type { MetadataPlant } from './plant.ts';
import { locks, sessionClient } from './session-client.ts';
import { Standbys, withStandbys } from './standbys.ts';
import { drawMetadataSwarm, type MetadataSwarm } from './swarm.ts';

export interface MetadataSimulationOptions extends RunOptions {
  readonly plant?: MetadataPlant | undefined;
  readonly hasStandbys?: boolean;
}

export interface MetadataSimulationResult extends RunOutcome {
  readonly virtualMs: number;
  readonly calls: number;
  readonly responded: number;
  readonly nodes: number;
  readonly lives: number;
  readonly replacedVoters: number;
  readonly faults: readonly string[];
}

export function simulateMetadata(options: MetadataSimulationOptions): Promise<MetadataSimulationResult> {
  return new MetadataSimulation(options).run();
}

class MetadataSimulation {
  readonly #options: MetadataSimulationOptions;
  readonly #control: RunControl;
  readonly #chance: SeededRandomness;
  readonly #swarm: MetadataSwarm;
  readonly #cluster: MetadataCluster;
  readonly #nemesis: MetadataNemesis;
  readonly #recorder: Recorder;
  readonly #served = new Set<string>();
  readonly #context: ClientContext;
  readonly #standbys: Standbys;
  readonly #checkEqualStates = equalStates((invariant, message) => this.#control.violate(invariant, message));
  readonly #clients: Promise<void>[] = [];
  readonly #clientsToServe: string[] = [];
  #moment = 0;
  #startCount = 0;
  #isOver = false;

  constructor(options: MetadataSimulationOptions) {
    const { seed, plant } = options;
    this.#options = options;
    const control = new RunControl(options);
    const { time, timeline } = control;
    const chance = createSeededRandomness(seed).stream('metadata');
    this.#control = control;
    this.#chance = chance;
    const swarm = { ...drawMetadataSwarm(chance.stream('swarm')), ...plant?.swarm };
    this.#swarm = options.hasStandbys === true ? withStandbys(swarm, chance.stream('standbys')) : swarm;
    const report = control.violate;
    // Each call returns a different time, so that calls within one event have an order too.
    this.#recorder = new Recorder({
      now: () => (this.#moment += 1),
      write: (line) => timeline.note('client', line),
    });
    const { standbys = 0 } = this.#swarm;
    this.#cluster = new MetadataCluster({
      control,
      chance: chance.stream('cluster'),
      swarm: this.#swarm,
      layout: {
        spares: { running: standbys, later: 0 },
        settings: { roles: 'metadata', ...(standbys > 0 && { 'metadata.voter.away.ms': '2000' }) },
      },
      plant,
      onService: (node, service, log) => this.#watchImages(node, service, log),
    });
    for (const { machine } of this.#cluster.spares) machine.changedSettings = { 'metadata.standby': 'true' };
    this.#nemesis = new MetadataNemesis({
      cluster: this.#cluster,
      control,
      chance: chance.stream('nemesis'),
      swarm: this.#swarm,
      trustsEmptyDisks: plant?.trustsEmptyDisks === true,
    });
    this.#context = {
      cluster: this.#cluster,
      time,
      swarm: this.#swarm,
      plant,
      recorder: this.#recorder,
      acknowledged: new Acknowledged(report),
      tokens: fencingTokens(locks, report),
      sessions: new SessionsKept(() => time.elapsedMs, report),
      revisions: new RevisionsKnown(keysPrefix, report),
      report,
      note: (what) => timeline.note('cluster', what),
      pause: control.pause,
      isOver: () => this.#isOver,
      served: (client) => void this.#served.add(client),
    };
    this.#standbys = new Standbys(this.#context);
  }

  async run(): Promise<MetadataSimulationResult> {
    const { time, timeline } = this.#control;
    timeline.note('world', `seed ${this.#options.seed}: ${JSON.stringify(this.#swarm)}`);
    await this.#control.play(this.#play());
    const history = this.#recorder.history();
    this.#evaluate(history);
    return {
      ...this.#control.outcome,
      virtualMs: time.elapsedMs,
      calls: history.length,
      responded: this.#recorder.responded,
      nodes: this.#cluster.all.length,
      lives: this.#startCount,
      replacedVoters: this.#standbys.replacements,
      faults: this.#swarm.faults,
    };
  }

  async #play(): Promise<void> {
    const control = this.#control;
    const { standbys = 0, safetyMs } = this.#swarm;
    await control.within(metadataStartWithinMs, 'start', this.#cluster.up());
    this.#startClients();
    void this.#takeSnapshots();
    const faults = this.#nemesis.run();
    await control.pass(safetyMs);
    await control.within(metadataRecoverWithinMs, 'heal', Promise.all([this.#nemesis.heal(), faults]));
    if (standbys > 0) await control.within(metadataRecoverWithinMs, 'replacement', this.#standbys.loseVoters(standbys));
    this.#served.clear();
    const isServed = await this.#until(() => this.#clientsToServe.every((name) => this.#served.has(name)));
    if (!isServed)
      this.#control.violate(
        'liveness',
        `not served again: ${this.#clientsToServe.filter((name) => !this.#served.has(name)).join(', ')}`,
      );
    if (!(await this.#until(() => this.#recorder.responded >= metadataCallsMin)))
      this.#control.violate('traffic', `only ${this.#recorder.responded} calls had a response`);
    this.#isOver = true;
    await control.within(metadataRecoverWithinMs, 'clients end', Promise.all(this.#clients));
    await this.#settle();
    const stops = this.#cluster.running.map(({ machine }) => machine.stopOrThrow());
    await control.within(metadataRecoverWithinMs, 'stop', Promise.all(stops));
  }

  #startClients(): void {
    const kinds = { watcher, topics: topicMaker, sessions: sessionClient, keys: keyClient };
    const wanted = [
      'watcher',
      'topics',
      'sessions',
      'sessions',
      ...Array.from({ length: this.#swarm.clients }, () => 'keys'),
    ] as const;
    for (const [index, kind] of wanted.entries()) {
      const name = `${kind}${index}`;
      if (kind !== 'watcher') this.#clientsToServe.push(name);
      this.#clients.push(
        kinds[kind as keyof typeof kinds]({ ...this.#context, name, chance: this.#chance.stream(name) }),
      );
    }
  }

  /** Triggers snapshots regularly, because a run has far fewer records than nodes need to write one by themselves. */
  async #takeSnapshots(): Promise<void> {
    const isOver = (): boolean => this.#isOver;
    for (let turn = 0; ; turn += 1) {
      await this.#context.pause(this.#swarm.snapshotEveryMs);
      if (isOver()) return;
      const { running } = this.#cluster;
      void running[turn % Math.max(1, running.length)]?.machine.node?.metadata.quorum.takeSnapshot();
    }
  }

  /** Waits until all sessions have expired, then checks that all nodes have the same state, with every acknowledged change. */
  async #settle(): Promise<void> {
    const images = () => this.#cluster.members.flatMap(({ machine }) => machine.node?.metadata.image() ?? []);
    const openSessions = () => Math.max(0, ...images().map((image) => image.coordination.sessions.size));
    if (!(await this.#until(() => openSessions() === 0)))
      this.#control.violate('sessions', `${openSessions()} sessions without keep-alives have not ended`);
    const hashes = () => new Set(images().map(imageHash));
    if (!(await this.#until(() => hashes().size === 1)))
      this.#control.violate('equal-states', `in the end there are ${hashes().size} different images`);
    const [image] = images();
    if (image !== undefined) this.#context.acknowledged.check(image);
    this.#context.note(`in the end ${[...hashes()].join(' ')}`);
  }

  #evaluate(history: ReturnType<Recorder['history']>): void {
    const verdict = checkLinearizability(history);
    if (verdict.kind === 'illegal') this.#control.violate('linearizability', verdict.message);
    // An undecided search must be reported, but does not count as finding a planted bug.
    if (verdict.kind === 'undecided' && this.#options.plant === undefined)
      this.#control.violate('undecided', verdict.message);
    for (const problem of checkRevisions(history)) this.#control.violate('revisions', problem);
  }

  /** Passes each image that this process publishes to the invariant checks, also those from the replay of its log. */
  #watchImages(node: number, service: MetadataService, log: ReplicatedLog): void {
    this.#startCount += 1;
    const life = this.#startCount;
    const { tokens, sessions, revisions } = this.#context;
    service.subscribe((delta, image, position) => {
      const published = { node, life, position, image, delta };
      this.#checkEqualStates(published);
      if (this.#options.hasStandbys === true) this.#standbys.check(log);
      tokens.published(published);
      sessions.published(published);
      revisions.published(published);
    });
  }

  #until(goal: () => boolean): Promise<boolean> {
    return this.#control.until(metadataRecoverWithinMs, recoveryCheckMs, goal);
  }
}
