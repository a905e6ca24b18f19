/**
 * The *nemesis* (Jepsen's word for a fault injector) of a single node. It injects the faults in the *swarm*, the configuration drawn from
 * the seed, one after another, and ends them.
 */
import type { SeededRandomness, VirtualNetwork } from '@ottla/testing';
import type { History } from '../history/history.ts';
import type { RunControl } from '../run-control.ts';
import { type Machine, nodeHost } from './machine.ts';
import type { Sampler } from './sampler.ts';
import type { Supervisor } from './supervisor.ts';
import type { FaultKind, Swarm } from './swarm.ts';

/** The parts of the simulation that the nemesis affects. */
export interface NemesisOptions {
  readonly machine: Machine;
  readonly supervisor: Supervisor;
  readonly sampler: Sampler;
  readonly network: VirtualNetwork;
  readonly history: History;
  readonly control: RunControl;
  readonly randomness: SeededRandomness;
  readonly swarm: Swarm;
  /** The hosts of the running clients. */
  readonly clients: () => readonly string[];
  /** Kills one client and starts a new one. */
  readonly killClient: (name: string) => void;
  readonly isOver: () => boolean;
}

/** Injects faults. */
export class Nemesis {
  readonly #options: NemesisOptions;
  readonly #random: SeededRandomness;

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.#random = options.randomness;
  }

  /** Injects random faults until `isOver`, and restarts the node if one of them has stopped it. */
  async run(): Promise<void> {
    const { swarm, isOver, control, supervisor } = this.#options;
    if (swarm.faults.length === 0) return;
    while (!isOver()) {
      await control.pause(this.#random.between(1, 2 * swarm.faultEveryMs));
      if (isOver()) return;
      await this.#inject(this.#random.pick(swarm.faults));
      if (!supervisor.isWell) await this.#repair();
    }
  }

  /** Ends all faults. Stopped processes are not started. */
  heal(): void {
    const { network } = this.#options;
    this.#note('heals everything');
    this.clearDisk();
    network.heal();
  }

  /** Ends the faults of the disk. */
  clearDisk(): void {
    const { machine } = this.#options;
    machine.clearDiskFaults();
    machine.stores.faults.failingBatches = 0;
  }

  async #inject(kind: FaultKind): Promise<void> {
    this.#note(kind);
    switch (kind) {
      case 'power-loss':
        return this.#crash(true);
      case 'process-kill':
        return this.#crash(false);
      case 'clean-stop':
        return this.#restartCleanly();
      case 'wall-jump':
        this.#options.control.time.jumpWall(this.#random.between(-3_600_000, 3_600_000));
        return;
      case 'slow-disk':
        this.#slowDisk();
        return;
      case 'sync-error':
        this.#diskError(this.#random.pick(['sync', 'syncDirectory'] as const));
        return;
      case 'write-error':
        this.#diskError('write');
        return;
      case 'read-error':
        this.#diskError('read');
        return;
      case 'name-error':
        this.#diskError(this.#random.pick(['open', 'rename', 'remove', 'list', 'truncate'] as const));
        return;
      case 'no-space':
        return this.#fillDisk();
      case 'store-error':
        this.#options.machine.stores.faults.failingBatches = 1;
        this.#options.history.disturbed = true;
        return;
      case 'cut':
        return this.#cut();
      case 'one-way':
        return this.#stall();
      case 'client-kill':
        this.#killClient();
        return;
    }
  }

  async #crash(isPowerLoss: boolean): Promise<void> {
    const { machine, sampler, history, supervisor, control } = this.#options;
    if (machine.node !== undefined) sampler.inspect(machine.node);
    history.disturbed = true;
    if (isPowerLoss && this.#random.chance(0.4)) await this.#delaySyncs();
    machine.powerLossOrKill(isPowerLoss);
    await control.pause(this.#random.between(1, 400));
    if (this.#random.chance(0.2)) await this.#crashWhileStarting(isPowerLoss);
    await supervisor.up();
  }

  /** Slow syncs, so that there is much unsynced data at the power loss. */
  async #delaySyncs(): Promise<void> {
    const { machine, control } = this.#options;
    machine.disk.faults.add({ operation: 'sync', effect: { kind: 'slow', delayMs: 2000 }, times: 4 });
    await control.pause(this.#random.between(20, 300));
  }

  /** The second crash happens during the recovery from the first. */
  async #crashWhileStarting(isPowerLoss: boolean): Promise<void> {
    const { machine, supervisor, control } = this.#options;
    const up = supervisor.up();
    await control.pause(this.#random.between(0, 12));
    if (machine.node === undefined) {
      this.#note('while starting');
      machine.powerLossOrKill(isPowerLoss);
    }
    await up;
  }

  async #restartCleanly(): Promise<void> {
    const { machine, sampler, supervisor } = this.#options;
    if (machine.node !== undefined) sampler.inspect(machine.node);
    await machine.stop();
    await supervisor.up();
  }

  #slowDisk(): void {
    const { disk } = this.#options.machine;
    const delayMs = this.#random.between(50, 3000);
    const operation = this.#random.pick(['sync', 'write', 'read', 'syncDirectory'] as const);
    disk.faults.add({ operation, effect: { kind: 'slow', delayMs }, times: this.#random.between(1, 3) });
  }

  #diskError(operation: Parameters<Machine['disk']['faults']['add']>[0]['operation']): void {
    const { machine, history } = this.#options;
    history.disturbed = true;
    const writtenBytes = operation === 'write' ? this.#random.below(300) : 0;
    machine.disk.faults.add({
      operation,
      effect: { kind: 'error', code: 'io', writtenBytes },
      on: (path) => path.startsWith('/data/logs'),
      nth: this.#random.between(1, 4),
      times: this.#random.between(1, 2),
    });
  }

  async #fillDisk(): Promise<void> {
    const { machine, history, control } = this.#options;
    const free = this.#random.pick([0, 700, 20_000]);
    history.disturbed = true;
    machine.disk.capacityBytes = machine.disk.usedBytes + free;
    await control.pause(this.#random.between(100, 2500));
    machine.disk.capacityBytes = Number.POSITIVE_INFINITY;
    this.#note('space again');
  }

  async #cut(): Promise<void> {
    const { network, control } = this.#options;
    const host = this.#someClient();
    if (host === undefined) return;
    network.cut(nodeHost, host);
    await control.pause(this.#random.between(1, 1500));
    network.heal();
  }

  async #stall(): Promise<void> {
    const { network, control } = this.#options;
    const host = this.#someClient();
    if (host === undefined) return;
    if (this.#random.chance(0.5)) network.stall(nodeHost, host);
    else network.stall(host, nodeHost);
    await control.pause(this.#random.between(1, 4000));
    network.heal();
  }

  #killClient(): void {
    const host = this.#someClient();
    if (host !== undefined) this.#options.killClient(host);
  }

  /** The node, or a part of it, has stopped. It is restarted after a while. */
  async #repair(): Promise<void> {
    const { machine, supervisor, control, swarm } = this.#options;
    await control.pause(this.#random.between(10, 1000));
    if (supervisor.isWell) return;
    const mayLosePower = swarm.faults.includes('power-loss');
    await this.#crash(mayLosePower && this.#random.chance(0.5));
    if (machine.node === undefined) await supervisor.up();
  }

  #someClient(): string | undefined {
    const clients = this.#options.clients();
    return clients.length === 0 ? undefined : this.#random.pick(clients);
  }

  #note(what: string): void {
    this.#options.control.timeline.note('nemesis', what);
  }
}
