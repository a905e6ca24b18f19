/**
 * One run of a cluster of whole nodes. The run depends on nothing but its seed, from which it draws its configuration (the *swarm*).
 * The *nemesis* injects faults, and a *plant* is a deliberate bug that the checks must find.
 *
 *   start ─▶ safety phase (clients and faults) ─▶ end of faults ─▶ full ISR, every producer gets acknowledgements ─▶ drain
 *     ─▶ final read, comparison of replicas ─▶ all nodes lose power ─▶ both again ─▶ clean stop ─▶ checkers
 */
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { checkRun } from '../checkers/history-checkers.ts';
import { History, partitionKeys } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import {
  clusterRecoverWithinMs,
  clusterSampleEveryMs,
  drainMs,
  finalReadWithinMs,
  recoveryCheckMs,
  startWithinMs,
} from '../limits.ts';
import { RunControl, type RunOptions, type RunOutcome } from '../run-control.ts';
import { Catalog } from '../workload/catalog.ts';
import { Clients } from '../workload/clients.ts';
import { readEverything } from '../workload/final-reader.ts';
import type { Context, Phase } from '../workload/surroundings.ts';
import { LogStarts } from '../world/log-starts.ts';
import { Cluster, clientLife, foundersCount, type Member } from './cluster.ts';
import type { ClusterExtension } from './extension.ts';
import { checkHungDisk } from './hung-disk.ts';
import { AcknowledgedOnDisks } from './invariants/acknowledged-on-disks.ts';
import type { ClusterInvariant, ClusterView } from './invariants/cluster-invariant.ts';
import { CommittedOnIsr } from './invariants/committed-on-isr.ts';
import { compareReplicas } from './invariants/equal-replicas.ts';
import { unsettled } from './invariants/full-isr.ts';
import { ClusterNemesis } from './nemesis.ts';
import { PartitionChanges } from './partition-changes.ts';
import type { ClusterPlant } from './plants/cluster-plant.ts';
import { NewestStates } from './replicas.ts';
import { type ClusterSwarm, drawClusterSwarm } from './swarm.ts';

/** Log start offsets change rarely, so only every eighth sample reads them. */
const logStartEverySamples = 8;

export interface ClusterSimulationOptions extends RunOptions {
  readonly plant?: ClusterPlant | undefined;
  readonly extension?: ClusterExtension;
  /** Replaces parameters that the seed has selected. */
  readonly swarm?: Partial<ClusterSwarm>;
}

export interface ClusterSimulationResult extends RunOutcome {
  readonly virtualMs: number;
  readonly acknowledgedRecords: number;
  readonly polledRecords: number;
  readonly starts: number;
  readonly faults: readonly string[];
  /** The numbers of faults, of changes of the cluster, and of successful requests of administrators. */
  readonly events: Readonly<Record<string, number>>;
}

export function simulateCluster(options: ClusterSimulationOptions): Promise<ClusterSimulationResult> {
  return new ClusterSimulation(options).run();
}

/** The result of a run with these machines. */
export function clusterResult(
  control: RunControl,
  members: readonly Member[],
  figures: Pick<ClusterSimulationResult, 'acknowledgedRecords' | 'events'> & Partial<ClusterSimulationResult>,
): ClusterSimulationResult {
  const { acknowledgedRecords, polledRecords = 0, faults = [], events } = figures;
  const starts = members.reduce((sum, { machine }) => sum + machine.starts, 0);
  const virtualMs = control.time.elapsedMs;
  return { ...control.outcome, virtualMs, acknowledgedRecords, polledRecords, starts, faults, events };
}

class ClusterSimulation {
  readonly #control: RunControl;
  readonly #swarm: ClusterSwarm;
  readonly #extension: ClusterExtension | undefined;
  readonly #extensionKeys: readonly PartitionKey[];
  readonly #history = new History();
  readonly #cluster: Cluster;
  readonly #context: Context;
  readonly #clients: Clients;
  readonly #nemesis: ClusterNemesis;
  readonly #view: ClusterView;
  readonly #invariants: readonly ClusterInvariant[] = [new CommittedOnIsr(), new AcknowledgedOnDisks()];
  readonly #changes = new PartitionChanges();
  readonly #logStarts = new LogStarts();
  #samples = 0;
  #phase: Phase = 'working';

  constructor(options: ClusterSimulationOptions) {
    const control = new RunControl(options);
    const chance = createSeededRandomness(options.seed).stream('cluster');
    const { time, timeline } = control;
    this.#control = control;
    const { extension } = options;
    const drawn = drawClusterSwarm(chance.stream('swarm'));
    this.#extension = extension;
    this.#extensionKeys = extension?.keys ?? partitionKeys(extension?.topics ?? []);
    this.#swarm = { ...drawn, ...options.swarm, ...extension?.swarm(drawn), ...options.plant?.swarm };
    timeline.note('world', `seed ${options.seed}: ${JSON.stringify(this.#swarm)}`);
    this.#cluster = new Cluster({
      control,
      chance: chance.stream('machines'),
      swarm: this.#swarm,
      plant: options.plant,
      bucket: extension?.bucket?.(time),
      onStep: (member, step) => {
        extension?.stepped?.(member, step);
        this.#nemesis.stepped(member, step);
      },
      onError: (message) => {
        if (this.#swarm.faults.length === 0) control.violate('error-without-fault', message);
      },
    });
    this.#context = this.#contextOf(chance.stream('clients'));
    this.#clients = new Clients(this.#context);
    const keys = (): readonly PartitionKey[] => this.#context.catalog.keys;
    const states = new NewestStates(this.#cluster.all);
    this.#view = { members: this.#cluster.all, states, keys, history: this.#history, report: control.violate };
    control.onStep = () => extension?.step?.(this.#view);
    this.#nemesis = new ClusterNemesis({
      control,
      cluster: this.#cluster,
      history: this.#history,
      chance: chance.stream('nemesis'),
      swarm: this.#swarm,
      states,
      keys: () => [...keys(), ...this.#extensionKeys],
      clients: () => this.#clients.hosts,
      killClient: (name) => this.#clients.replace(name),
      extension,
    });
  }

  async run(): Promise<ClusterSimulationResult> {
    await this.#control.play(this.#play());
    for (const violation of checkRun(this.#history)) this.#control.report(violation);
    for (const violation of this.#extension?.check?.() ?? []) this.#control.report(violation);
    const { acknowledgedRecords, polledRecords, tally } = this.#history;
    const figures = { acknowledgedRecords, polledRecords, faults: this.#swarm.faults, events: tally.counts };
    return clusterResult(this.#control, this.#cluster.all, figures);
  }

  async #play(): Promise<void> {
    const control = this.#control;
    await control.within(startWithinMs, 'start', this.#cluster.up());
    await control.within(startWithinMs, 'topics', this.#clients.makeTopics(this.#extension?.topics));
    this.#sample();
    this.#clients.start();
    this.#extension?.start?.(this.#clients, this.#context, () => this.#cluster.members);
    const fault = this.#nemesis.run();
    await control.pass(this.#swarm.safetyMs);
    await control.within(clusterRecoverWithinMs, 'recovery', Promise.all([this.#nemesis.heal(), fault]));
    // Skip this check with an extension, which may have destroyed machines for good.
    if (this.#extension === undefined && this.#swarm.faults.includes('hung-disk'))
      await checkHungDisk(control, this.#view, this.#cluster);
    this.#extension?.healed?.(this.#context);
    await this.#clients.untilServed(control, clusterRecoverWithinMs);
    this.#phase = 'draining';
    await control.pass(drainMs);
    this.#phase = 'over';
    await control.within(clusterRecoverWithinMs, 'clients', this.#clients.ended());
    await this.#extension?.settle?.(control, this.#view);
    await this.#readAll();
    for (const { machine } of this.#cluster.members) machine.powerLossOrKill(this.#swarm.flushPolicy === 'group');
    await control.within(startWithinMs, 'start', this.#cluster.up());
    await this.#readAll();
    const stops = this.#cluster.members.map(({ machine }) => machine.stop());
    await control.within(startWithinMs, 'stop', Promise.all(stops));
  }

  /** Waits for equal replicas, and reads everything from the leaders and from all logs. */
  async #readAll(): Promise<void> {
    const { members } = this.#view;
    // After a power loss, a leader has an earlier high watermark until its followers have reported.
    const keys = (): readonly PartitionKey[] => [...this.#view.keys(), ...this.#extensionKeys];
    const isSettled = (): boolean => unsettled(members, keys()) === undefined;
    if (!(await this.#control.until(clusterRecoverWithinMs, recoveryCheckMs, isSettled)))
      this.#control.violate('full-isr', `after ${clusterRecoverWithinMs} ms: ${unsettled(members, keys())}`);
    this.#history.finalReads += 1;
    const { finalReads } = this.#history;
    await this.#control.within(finalReadWithinMs, 'final read', readEverything(this.#context, finalReads));
    if (this.#extension?.readAll !== undefined)
      await this.#control.within(finalReadWithinMs, 'final read', this.#extension.readAll(this.#context));
    await this.#control.within(finalReadWithinMs, 'comparison', compareReplicas(this.#view));
  }

  #sample(): void {
    this.#control.time.timers.after(clusterSampleEveryMs, () => {
      for (const invariant of this.#invariants) invariant.inspect(this.#view);
      this.#changes.inspect(this.#view);
      this.#extension?.inspect?.(this.#view);
      this.#samples += 1;
      if (this.#samples % logStartEverySamples === 0)
        for (const key of this.#view.keys()) this.#logStarts.of(key, this.#cluster.all);
      if (this.#phase !== 'over') this.#sample();
    });
  }

  #contextOf(randomness: SeededRandomness): Context {
    const { time, timeline } = this.#control;
    const cluster = this.#cluster;
    const { bootstrapServers } = cluster;
    const hosts = cluster.brokers.map(({ host }) => host);
    return {
      history: this.#history,
      timeline,
      randomness,
      clock: time.clock,
      timers: time.timers,
      network: cluster.network,
      rpcOf: (host) => cluster.links.of(host, clientLife),
      brokers: {
        hosts,
        bootstrapServers,
        replicationFactor: foundersCount,
        setMinInsync: this.#swarm.settings?.['min.insync.replicas'] !== undefined,
        isLeaving: (id) => id === cluster.leaving,
      },
      tools: { compression: createNodeCompression(), crc32c: nodeCrc32c },
      swarm: this.#swarm,
      catalog: new Catalog(),
      phase: () => this.#phase,
      logStartOf: (key) => this.#logStarts.of(key, this.#cluster.all),
    };
  }
}
