/**
 * One run from one seed: a node and its clients, first with faults and then without, and finally the checks. The run
 * depends on nothing but the seed, from which it draws its configuration (the *swarm*). The *nemesis* injects faults, and a *plant*
 * is a deliberate bug that the checks must find.
 *
 *   safety phase (faults) ─▶ end of faults ─▶ recovery (every producer gets acknowledgements) ─▶ drain ─▶ final read
 *     ─▶ power loss ─▶ final read again ─▶ checkers
 */
import { assert } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createMemoryRpc } from '@ottla/rpc';
import {
  createSeededRandomness,
  livingRpc,
  type SeededRandomness,
  VirtualNetwork,
  type VirtualTime,
} from '@ottla/testing';
import { checkRun } from './checkers/history-checkers.ts';
import { History } from './history/history.ts';
import { drainMs, finalReadWithinMs, recoverWithinMs, sampleEveryMs, startWithinMs } from './limits.ts';
import { RunControl, type RunOptions, type RunOutcome } from './run-control.ts';
import { Catalog } from './workload/catalog.ts';
import { Clients } from './workload/clients.ts';
import { readEverything } from './workload/final-reader.ts';
import type { Context, Phase } from './workload/surroundings.ts';
import { LogStarts } from './world/log-starts.ts';
import { grpcPort, Machine, nodeHost } from './world/machine.ts';
import { Nemesis } from './world/nemesis.ts';
import { nodeSettingsOf } from './world/node-settings.ts';
import type { Plant } from './world/plant.ts';
import { Sampler } from './world/sampler.ts';
import { Supervisor } from './world/supervisor.ts';
import { describeSwarm, drawSwarm, type Swarm } from './world/swarm.ts';

/** The options of a run. */
export interface SimulationOptions extends RunOptions {
  readonly plant?: Plant | undefined;
}

/** The result of a run. */
export interface SimulationResult extends RunOutcome {
  readonly seed: number;
  readonly virtualMs: number;
  readonly events: number;
  readonly sends: number;
  readonly acknowledgedRecords: number;
  readonly polledRecords: number;
  readonly starts: number;
  readonly faults: readonly string[];
}

/** Runs one seed to its end. */
export async function simulate(options: SimulationOptions): Promise<SimulationResult> {
  return new Simulation(options).run();
}

class Simulation {
  readonly #seed: number;
  readonly #control: RunControl;
  readonly #history = new History();
  readonly #logStarts = new LogStarts();
  readonly #swarm: Swarm;
  readonly #machine: Machine;
  readonly #sampler: Sampler;
  readonly #supervisor: Supervisor;
  readonly #clients: Clients;
  readonly #nemesis: Nemesis;
  readonly #context: Context;
  #phase: Phase = 'working';
  #isSafetyOver = false;

  constructor(options: SimulationOptions) {
    const { seed } = options;
    this.#seed = seed;
    this.#control = new RunControl(options);
    const { time, timeline } = this.#control;
    const chance = createSeededRandomness(seed);
    this.#swarm = { ...drawSwarm(chance.stream('swarm')), ...options.plant?.swarm };
    const network = networkOf(time, this.#swarm, chance.stream('network'));
    const rpc = createMemoryRpc({ timers: time.timers });
    this.#machine = new Machine({
      host: nodeHost,
      time,
      network,
      rpc: livingRpc(rpc),
      randomness: chance.stream('machine'),
      timeline,
      syncMs: this.#swarm.syncMs,
      settings: nodeSettingsOf(this.#swarm),
      plant: options.plant,
      onError: ({ event, text }) => {
        if (this.#swarm.faults.length === 0) this.#control.violate('error-without-fault', `${event} ${text}`);
      },
    });
    this.#sampler = new Sampler(this.#control.violate);
    this.#supervisor = new Supervisor({
      machine: this.#machine,
      sampler: this.#sampler,
      pause: this.#control.pause,
      clearFaults: () => this.#nemesis.clearDisk(),
    });
    this.#context = {
      history: this.#history,
      timeline,
      randomness: chance.stream('clients'),
      clock: time.clock,
      timers: time.timers,
      network,
      rpcOf: () => rpc,
      brokers: { hosts: [nodeHost], bootstrapServers: `127.0.0.1:${grpcPort}`, replicationFactor: 1 },
      tools: { compression: createNodeCompression(), crc32c: nodeCrc32c },
      swarm: this.#swarm,
      catalog: new Catalog(),
      phase: () => this.#phase,
      logStartOf: (key) => this.#logStarts.of(key, [{ machine: this.#machine }]),
    };
    this.#clients = new Clients(this.#context);
    this.#nemesis = new Nemesis({
      machine: this.#machine,
      supervisor: this.#supervisor,
      sampler: this.#sampler,
      network,
      control: this.#control,
      history: this.#history,
      randomness: chance.stream('nemesis'),
      swarm: this.#swarm,
      clients: () => this.#clients.hosts,
      killClient: (name) => this.#clients.replace(name),
      isOver: () => this.#isSafetyOver,
    });
  }

  async run(): Promise<SimulationResult> {
    this.#control.timeline.note('world', `seed ${this.#seed}: ${describeSwarm(this.#swarm)}`);
    await this.#control.play(this.#play());
    for (const violation of checkRun(this.#history)) this.#control.report(violation);
    return {
      seed: this.#seed,
      ...this.#control.outcome,
      virtualMs: this.#control.time.elapsedMs,
      events: this.#control.timeline.count,
      sends: this.#history.sends.length,
      acknowledgedRecords: this.#history.acknowledgedRecords,
      polledRecords: this.#history.polledRecords,
      starts: this.#machine.starts,
      faults: this.#swarm.faults,
    };
  }

  async #play(): Promise<void> {
    await this.#control.within(startWithinMs, 'start', this.#supervisor.up());
    await this.#control.within(startWithinMs, 'topics', this.#clients.makeTopics());
    this.#sample();
    this.#clients.start();
    const fault = this.#nemesis.run();
    await this.#control.pass(this.#swarm.safetyMs);
    this.#isSafetyOver = true;
    await this.#control.within(recoverWithinMs, 'nemesis', fault);
    this.#nemesis.heal();
    await this.#recover();
    this.#phase = 'draining';
    await this.#control.pass(drainMs);
    this.#phase = 'over';
    await this.#control.within(recoverWithinMs, 'clients', this.#clients.ended());
    await this.#readAll();
    this.#machine.powerLossOrKill(this.#swarm.flushPolicy === 'group');
    await this.#control.within(startWithinMs, 'start', this.#supervisor.up());
    await this.#readAll();
    assert(this.#machine.node !== undefined, 'the node is up at the end');
    this.#sampler.inspect(this.#machine.node);
    await this.#control.within(startWithinMs, 'stop', this.#machine.stop());
  }

  /** After the end of all faults, the node must run, and each producer must get an acknowledgement. */
  async #recover(): Promise<void> {
    // A sync that began before the end of the faults can still fail its log, which then needs a restart.
    await this.#control.pass(this.#swarm.syncMs[1]);
    if (!this.#supervisor.isWell) {
      this.#machine.kill();
      await this.#control.within(startWithinMs, 'start', this.#supervisor.up());
    }
    await this.#clients.untilServed(this.#control, recoverWithinMs);
  }

  async #readAll(): Promise<void> {
    this.#history.finalReads += 1;
    const { finalReads } = this.#history;
    await this.#control.within(finalReadWithinMs, 'final read', readEverything(this.#context, finalReads));
  }

  #sample(): void {
    this.#control.time.timers.after(sampleEveryMs, () => {
      const { node } = this.#machine;
      if (node !== undefined) this.#sampler.inspect(node);
      for (const key of this.#context.catalog.keys) this.#context.logStartOf(key);
      if (this.#phase !== 'over') this.#sample();
    });
  }
}

function networkOf(time: VirtualTime, swarm: Swarm, randomness: SeededRandomness): VirtualNetwork {
  const delays = randomness.stream('delays');
  const [least, most] = swarm.wireMs;
  return new VirtualNetwork({
    timers: time.timers,
    ...(swarm.choppedStreams ? { randomness: randomness.stream('chunks') } : {}),
    delayMs: () => least + ((most - least) * delays.below(1000)) / 1000,
  });
}
