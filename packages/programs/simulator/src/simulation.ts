/**
 * One run from one seed: a node and its clients, first with faults and then without, and finally the checks. The run
 * depends on nothing but the seed, from which it draws its configuration (the *swarm*). The *nemesis* injects faults, and a *plant*
 * is a deliberate bug that the checks must find.
 *
 *   safety phase (faults) ─▶ end of faults ─▶ recovery (every producer gets acknowledgements) ─▶ drain ─▶ final read
 *     ─▶ power loss ─▶ final read again ─▶ checkers
 */
import { assert, messageOf } from '@ottla/base';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import { createMemoryRpc } from '@ottla/rpc';
import { createSeededRandomness, livingRpc, VirtualNetwork, type VirtualTime } from '@ottla/testing';
import { checkRun } from './checkers/history-checkers.ts';
import { minimumTraffic } from './checkers/traffic.ts';
import type { Violation } from './checkers/violation.ts';
import { History, indexOf, topicOf } from './history/history.ts';
import {
  drainMs,
  finalReadWithinMs,
  recoverWithinMs,
  recoveryCheckMs,
  sampleEveryMs,
  startWithinMs,
} from './limits.ts';
import { RunControl, type RunOptions } from './run-control.ts';
import type { Timeline } from './trace/timeline.ts';
import { Catalog } from './workload/catalog.ts';
import { Clients } from './workload/clients.ts';
import { readEverything } from './workload/final-reader.ts';
import type { Context, Phase } from './workload/surroundings.ts';
import { grpcPort, Machine, nodeHost } from './world/machine.ts';
import { Nemesis } from './world/nemesis.ts';
import { nodeSettingsOf } from './world/node-settings.ts';
import type { Plant } from './world/plant.ts';
import { Sampler } from './world/sampler.ts';
import { Supervisor } from './world/supervisor.ts';
import { describeSwarm, drawSwarm, type Swarm } from './world/swarm.ts';

/** The options of a run. */
export interface SimulationOptions extends RunOptions {
  readonly plant?: Plant;
}

/** The result of a run. */
export interface SimulationResult {
  readonly seed: number;
  readonly hash: string;
  readonly violations: readonly Violation[];
  readonly virtualMs: number;
  readonly events: number;
  readonly sends: number;
  readonly acknowledgedRecords: number;
  readonly polledRecords: number;
  readonly starts: number;
  readonly faults: readonly string[];
  readonly timeline: Timeline;
}

/** Runs one seed to its end. */
export async function simulate(options: SimulationOptions): Promise<SimulationResult> {
  return new Simulation(options).run();
}

class Simulation {
  readonly #seed: number;
  readonly #control: RunControl;
  readonly #history = new History();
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
        if (this.#swarm.faults.length === 0)
          this.#control.report({ invariant: 'error-without-fault', message: `${event} ${text}` });
      },
    });
    this.#sampler = new Sampler((violation) => {
      this.#control.report(violation);
    });
    this.#supervisor = new Supervisor({
      machine: this.#machine,
      sampler: this.#sampler,
      pause: (delayMs) => this.#control.pause(delayMs),
      clearFaults: () => {
        this.#nemesis.clearDisk();
      },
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
      logStartOf: (key) => this.#machine.logStartOf(topicOf(key), indexOf(key)),
    };
    this.#clients = new Clients(this.#context);
    this.#nemesis = new Nemesis({
      machine: this.#machine,
      supervisor: this.#supervisor,
      sampler: this.#sampler,
      network,
      time,
      history: this.#history,
      timeline,
      randomness: chance.stream('nemesis'),
      swarm: this.#swarm,
      clients: () => this.#clients.hosts,
      killClient: (name) => {
        this.#clients.replace(name);
      },
      isOver: () => this.#isSafetyOver,
      pause: (delayMs) => this.#control.pause(delayMs),
    });
  }

  async run(): Promise<SimulationResult> {
    this.#control.timeline.note('world', `seed ${this.#seed}: ${describeSwarm(this.#swarm)}`);
    try {
      await this.#play();
    } catch (error) {
      this.#control.report({ invariant: 'run', message: `the run broke off: ${messageOf(error)}` });
    }
    for (const violation of checkRun(this.#history)) this.#control.report(violation);
    return this.#result();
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
    if (!this.#supervisor.isWell) {
      this.#machine.kill();
      await this.#control.within(startWithinMs, 'start', this.#supervisor.up());
    }
    const before = this.#clients.acknowledged();
    if (await this.#control.until(recoverWithinMs, recoveryCheckMs, () => this.#isServed(before))) return;
    const message = `not every client is served ${recoverWithinMs} ms after the last fault`;
    this.#control.report({ invariant: 'liveness', message });
  }

  /** Whether each running producer has more acknowledgements than in `before`, and the whole run had enough traffic. */
  #isServed(before: ReadonlyMap<string, number>): boolean {
    const now = this.#clients.acknowledged();
    const isEach = [...before].every(([name, count]) => (now.get(name) ?? 0) > count);
    return isEach && minimumTraffic.check(this.#history).length === 0;
  }

  async #readAll(): Promise<void> {
    this.#history.finalReads += 1;
    await this.#control.within(
      finalReadWithinMs,
      'final read',
      readEverything(this.#context, this.#history.finalReads),
    );
  }

  #sample(): void {
    this.#control.time.timers.after(sampleEveryMs, () => {
      const { node } = this.#machine;
      if (node !== undefined) this.#sampler.inspect(node);
      if (this.#phase !== 'over') this.#sample();
    });
  }

  #result(): SimulationResult {
    const { sends, polls } = this.#history;
    const acknowledged = sends.filter(({ outcome }) => outcome === 'ok');
    const { time, timeline, violations } = this.#control;
    return {
      seed: this.#seed,
      hash: timeline.hash,
      violations,
      virtualMs: time.elapsedMs,
      events: timeline.count,
      sends: sends.length,
      acknowledgedRecords: acknowledged.reduce((sum, { values }) => sum + values.length, 0),
      polledRecords: polls.reduce((sum, { records }) => sum + records.length, 0),
      starts: this.#machine.starts,
      faults: this.#swarm.faults,
      timeline,
    };
  }
}

function networkOf(
  time: VirtualTime,
  swarm: Swarm,
  randomness: ReturnType<typeof createSeededRandomness>,
): VirtualNetwork {
  const delays = randomness.stream('delays');
  const [least, most] = swarm.wireMs;
  return new VirtualNetwork({
    timers: time.timers,
    ...(swarm.choppedStreams ? { randomness: randomness.stream('chunks') } : {}),
    delayMs: () => least + ((most - least) * delays.below(1000)) / 1000,
  });
}
