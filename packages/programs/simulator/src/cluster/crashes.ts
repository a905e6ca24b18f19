/** Ends processes and machines of the cluster, and starts them again after a while. */
import type { SeededRandomness } from '@ottla/testing';
import type { PartitionKey } from '../history/operations.ts';
import type { Cluster, Member } from './cluster.ts';
import type { NewestStates } from './replicas.ts';
import type { ClusterSwarm } from './swarm.ts';

export interface CrashesOptions {
  readonly cluster: Cluster;
  readonly chance: SeededRandomness;
  readonly swarm: ClusterSwarm;
  readonly states: NewestStates;
  readonly keys: () => readonly PartitionKey[];
  readonly pause: (delayMs: number) => Promise<void>;
}

export class Crashes {
  readonly #options: CrashesOptions;
  /** Machines that are down, and their restarts. */
  readonly #restarts = new Map<Member, Promise<void>>();
  #isOver = false;

  constructor(options: CrashesOptions) {
    this.#options = options;
  }

  isDown(member: Member): boolean {
    return this.#restarts.has(member);
  }

  /** A power loss. Often the last syncs take long, so that there is much unsynced data. */
  async losePower(members: readonly Member[]): Promise<void> {
    const { chance, pause } = this.#options;
    if (chance.chance(0.4)) {
      for (const { machine } of members)
        machine.disk.faults.add({ operation: 'sync', effect: { kind: 'slow', delayMs: 2000 }, times: 4 });
      await pause(chance.between(20, 300));
    }
    if (!this.#isOver) for (const member of members) this.losePowerNow(member);
  }

  losePowerNow(member: Member, restartWithinMs?: number): void {
    this.#crash(member, () => member.machine.powerLoss(), restartWithinMs);
  }

  kill(member: Member, restartWithinMs?: number): void {
    this.#crash(member, () => member.machine.kill(), restartWithinMs);
  }

  /**
   * Stops the process cleanly, and resolves when it runs again. With `flush.policy=os`, another in-sync replica must run, as for a crash:
   * the cluster may not yet know of the crash of the one that takes over.
   */
  async stop(member: Member, restartWithinMs?: number): Promise<void> {
    if (this.#options.swarm.flushPolicy === 'os' && !this.#hasCopies(member)) return;
    const stop = async (): Promise<void> => {
      member.machine.resume();
      await member.machine.stop();
    };
    await this.#restart(member, stop, restartWithinMs);
  }

  /** Stops and starts one node after another, as for an upgrade. */
  async restartAll(): Promise<void> {
    for (const member of this.#options.cluster.members) if (!this.#isOver) await this.stop(member, 200);
  }

  /** Resolves when this machine is not being restarted. */
  async restarted(member: Member): Promise<void> {
    await this.#restarts.get(member);
  }

  /** Stops causing crashes. Resolves when all machines that were down run again. */
  async end(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#restarts.values());
  }

  /**
   * Ends the process, even if it starts or stops, and restarts it after a while. With `flush.policy=os`, another in-sync replica must run: after
   * any crash the cluster assumes that the broker has lost records.
   */
  #crash(member: Member, down: () => void, restartWithinMs?: number): void {
    if (this.#options.swarm.flushPolicy === 'os' && !this.#hasCopies(member)) return;
    if (this.#restarts.has(member)) down();
    else void this.#restart(member, down, restartWithinMs);
  }

  #restart(member: Member, down: () => unknown, withinMs?: number): Promise<void> {
    const { chance, pause } = this.#options;
    const runningRestart = this.#restarts.get(member);
    if (runningRestart !== undefined) return runningRestart;
    // A node that was removed does not start again.
    if (!this.#options.cluster.members.includes(member)) return Promise.resolve();
    const restart = async (): Promise<void> => {
      await down();
      await pause(chance.between(1, withinMs ?? chance.pick([50, 2500])));
      await member.supervisor.up();
      this.#restarts.delete(member);
    };
    const restarted = restart();
    this.#restarts.set(member, restarted);
    return restarted;
  }

  /** Whether each partition of this broker has another running in-sync replica. The `elections` scenario tests the rest. */
  #hasCopies({ id }: Member): boolean {
    const { cluster, states, keys } = this.#options;
    const running = new Set<number>(
      cluster.members.filter(({ machine }) => machine.node !== undefined).map((one) => one.id),
    );
    return keys().every((key) => {
      const { isr = [], replicas = [], comparison } = states.of(key) ?? {};
      if (!replicas.some((replica) => replica === id)) return true;
      // While the whole ISR is down or has lost records, a replica that has left it may have the last copy.
      return comparison === undefined && isr.some((member) => member !== id && running.has(member));
    });
  }
}
