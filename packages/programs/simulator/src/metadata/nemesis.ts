/**
 * The *nemesis* (fault injector) of the metadata scenario. It injects the faults in the *swarm*, the configuration drawn from the seed.
 * It also does the operator's part: it restarts nodes, and replaces those whose data is lost.
 * It destroys one disk at a time, and only while all nodes run, so a majority of the voters always keeps its data.
 */
import { messageOf } from '@ottla/base';
import type { MetadataService } from '@ottla/metadata-service';
import { NodeError } from '@ottla/node';
import type { SeededRandomness } from '@ottla/testing';
import type { Link, Member } from '../cluster/cluster.ts';
import type { RunControl } from '../run-control.ts';
import { callService, flipStoredBit, type MetadataCluster } from './cluster.ts';
import type { MetadataFault, MetadataSwarm } from './swarm.ts';

interface NemesisOptions {
  readonly cluster: MetadataCluster;
  readonly control: RunControl;
  readonly chance: SeededRandomness;
  readonly swarm: MetadataSwarm;
  readonly trustsEmptyDisks: boolean;
}

const pollMs = 20;

export class MetadataNemesis {
  readonly #options: NemesisOptions;
  /** The machines that a fault has taken down and not started again. No second fault hits them. */
  readonly #busy = new Set<Member>();
  #isOver = false;
  /** A machine is being added, removed or replaced. No other such change begins meanwhile. */
  #isChangingMembers = false;
  #leaving: Member | undefined;
  #joining: Member | undefined;

  constructor(options: NemesisOptions) {
    this.#options = options;
  }

  async run(): Promise<void> {
    const { swarm, chance, control } = this.#options;
    if (swarm.faults.length === 0) return;
    for (;;) {
      await control.pause(swarm.faultEveryMs * (0.5 + chance.below(100) / 100));
      if (this.#isOver) return;
      this.#inject(chance.pick(swarm.faults));
    }
  }

  /** Ends all faults. Resolves when the members have stopped changing, and all of them run. */
  async heal(): Promise<void> {
    const { cluster, control } = this.#options;
    this.#isOver = true;
    cluster.lateRate = 0;
    this.#healNetwork();
    for (const { machine } of cluster.members) machine.resume();
    while (this.#busy.size > 0 || this.#isChangingMembers || !this.#areAllRunning) await control.pause(pollMs);
  }

  get #areAllRunning(): boolean {
    const { running, members } = this.#options.cluster;
    return running.length === members.length;
  }

  #inject(fault: MetadataFault): void {
    const { cluster, chance, control } = this.#options;
    const victim = chance.pick(cluster.members);
    const { machine } = victim;
    if (this.#busy.has(victim)) return;
    this.#note(`${fault} ${victim.host}`);
    switch (fault) {
      case 'power-loss':
        return void this.#restart(victim, () => machine.powerLoss());
      case 'power-loss-of-all':
        for (const member of cluster.members) void this.#restart(member, () => member.machine.powerLoss());
        return;
      case 'clean-stop':
        machine.resume();
        return void this.#restart(victim, () => machine.shutDown());
      case 'pause':
        machine.pause();
        return void control.pause(chance.between(50, 4_000)).then(() => machine.resume());
      case 'store-error':
        machine.stores.faults.failingBatches = 1;
        machine.stores.faults.failingBatchLeaves = chance.pick(['nothing', 'everything'] as const);
        return void this.#restart(victim, () => control.pause(1_000).then(() => machine.powerLoss()));
      case 'wall-jump':
        machine.clockSkewMs += chance.between(-3_600_000, 3_600_000);
        return;
      case 'transfer':
        return void this.#callAnyNode(({ quorum }) => quorum.transferLeadership(victim.id));
      case 'snapshot':
        return void machine.node?.metadata.quorum.takeSnapshot();
      case 'members':
        return void this.#changeMembers(() => this.#growOrShrink());
      case 'wipe':
      case 'bit-flip':
        if (this.#areAllRunning) void this.#changeMembers(() => this.#destroyData(victim, fault));
        return;
      case 'dead-connections':
        cluster.wires.killConnections();
        return;
      default:
        this.#cut(this.#linksToCut(fault, victim));
    }
  }

  /** `ring`: each node reaches only the nodes with the next lower and the next higher id. */
  #linksToCut(fault: 'isolate' | 'one-way' | 'ring', victim: Member): readonly Link[] {
    const { cluster, chance } = this.#options;
    const { all } = cluster;
    const isOutgoing = chance.chance(0.5);
    const isCut = (from: Member, to: Member): boolean => {
      if (fault === 'isolate') return from === victim || to === victim;
      if (fault === 'one-way') return (isOutgoing ? from : to) === victim;
      return ![1, all.length - 1].includes(Math.abs(from.id - to.id));
    };
    return all.flatMap((from) =>
      all.filter((to) => to !== from && isCut(from, to)).map((to): Link => [from.host, to.host]),
    );
  }

  /** Replaces the current partition. The messages in these directions are either lost, or delivered when it ends. */
  #cut(links: readonly Link[]): void {
    const { cluster, chance, control } = this.#options;
    this.#healNetwork();
    if (chance.chance(0.5)) cluster.stall(links);
    else cluster.wires.isCut = (from, to) => links.some((link) => link[0] === from && link[1] === to);
    void control.pause(chance.between(200, 4_000)).then(() => this.#healNetwork());
  }

  #healNetwork(): void {
    const { cluster } = this.#options;
    cluster.wires.isCut = () => false;
    cluster.heal();
  }

  /** Takes the node down, and starts it again after a while. */
  async #restart(member: Member, takeDown: () => void | Promise<void>): Promise<void> {
    const { cluster, chance, control } = this.#options;
    if (this.#busy.has(member)) return;
    this.#busy.add(member);
    await takeDown();
    await control.pause(chance.between(10, 2_000));
    this.#busy.delete(member);
    if (cluster.members.includes(member)) await this.#start(member);
  }

  /** Starts the node, and reports a refused start as a violation, unless another fault or its removal explains it. */
  async #start(member: Member): Promise<void> {
    const result = await member.machine.start();
    if (result.kind !== 'refused' || this.#busy.has(member) || member === this.#leaving) return;
    // A new leader has undone its addition while it was down. The operator follows the advice of the refusal.
    if (member === this.#joining && result.error instanceof NodeError && result.error.code === 'removed') {
      member.machine.wipe();
      await this.#start(member);
      return;
    }
    const message = `${member.host} with an intact disk does not start: ${messageOf(result.error)}`;
    this.#options.control.violate('start', message);
  }

  async #changeMembers(change: () => Promise<void>): Promise<void> {
    if (this.#isChangingMembers || this.#options.cluster.leader === undefined) return;
    this.#isChangingMembers = true;
    await change();
    this.#isChangingMembers = false;
  }

  /** The node loses its whole disk, its metadata store, or one bit of that. It must refuse to start, and is then replaced. */
  async #destroyData(member: Member, fault: 'wipe' | 'bit-flip'): Promise<void> {
    const { cluster, control, chance, trustsEmptyDisks } = this.#options;
    const { machine, host } = member;
    this.#busy.add(member);
    if (chance.chance(0.5)) await this.#makeEntriesDependOn(member);
    machine.powerLoss();
    if (fault === 'bit-flip') await flipStoredBit(machine, chance);
    else if (trustsEmptyDisks || chance.chance(0.5)) machine.wipeStores();
    else machine.wipe();
    await control.pause(100);
    const { kind } = await machine.start();
    this.#busy.delete(member);
    if (kind === 'up' && fault === 'wipe' && !trustsEmptyDisks)
      control.violate('damage-told', `${host} has lost its data and starts as if it had none`);
    if (kind === 'up') return;
    cluster.retire(member);
    this.#note(`${host} is lost: ${fault}`);
    await this.#addVoter([member]);
  }

  /**
   * Prepares the worst moment for a loss of data. Of three voters, n3 misses some entries, and then n1 is cut off. If n2 now forgets
   * those entries and still votes, it elects n3, and they are lost.
   */
  async #makeEntriesDependOn(member: Member): Promise<void> {
    const { cluster, control, chance } = this.#options;
    const lagging = chance.pick(cluster.members.filter((other) => other !== member && other !== cluster.leader));
    cluster.wires.isCut = (from, to) => from === lagging.host || to === lagging.host;
    await control.pause(300);
    const holder = chance.pick(cluster.members.filter((other) => other !== member && other !== lagging));
    this.#cut(this.#linksToCut('isolate', holder));
  }

  async #growOrShrink(): Promise<void> {
    const { cluster, chance } = this.#options;
    if (cluster.members.length > 3 && chance.chance(0.5)) await this.#removeVoter(chance.pick(cluster.members));
    else if (cluster.members.length < 6) await this.#addVoter([]);
  }

  async #removeVoter(member: Member): Promise<void> {
    this.#leaving = member;
    await this.#changeVoters([], [member]);
    this.#options.cluster.retire(member);
    member.machine.resume();
    await member.machine.shutDown();
  }

  /** The new machine gets the addresses of the current members, and its node waits until it is added. */
  async #addVoter(replaced: readonly Member[]): Promise<void> {
    const { cluster } = this.#options;
    const known = cluster.members.map(({ id, peerAddress }) => `${id}@${peerAddress}`).join();
    const member = cluster.addMachine();
    member.machine.changedSettings = { 'metadata.nodes': known };
    this.#joining = member;
    void this.#start(member);
    await this.#changeVoters([member], replaced);
    this.#joining = undefined;
  }

  /** Repeats the request until the change is done. */
  async #changeVoters(added: readonly Member[], removed: readonly Member[]): Promise<void> {
    const add = added.map(({ id, peerAddress: address }) => ({ id, address }));
    const remove = removed.map(({ id }) => id);
    this.#note(`members: add ${add.map(({ id }) => id).join()}, remove ${remove.join()}`);
    for (;;) {
      const outcome = await this.#callAnyNode(({ quorum }) => quorum.changeMembers({ add, remove }));
      if (outcome?.code === 0 || (await this.#isDone(added, remove))) break;
      if (outcome !== undefined) this.#note(`members: ${String(outcome.code)} ${outcome.message}`);
      await this.#options.control.pause(300);
    }
    this.#note('members: done');
  }

  /** Whether the change is done although its response was lost. */
  async #isDone(added: readonly Member[], remove: readonly number[]): Promise<boolean> {
    const described = await this.#callAnyNode(({ quorum }) => quorum.describe());
    if (described === undefined || !('members' in described) || described.isChanging) return false;
    const voters = described.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
    return added.every(({ id }) => voters.includes(id)) && !described.members.some(({ id }) => remove.includes(id));
  }

  async #callAnyNode<Result>(call: (service: MetadataService) => Promise<Result>): Promise<Result | undefined> {
    const { cluster, chance } = this.#options;
    const { running } = cluster;
    return running.length === 0 ? undefined : await callService(chance.pick(running).machine, call);
  }

  #note(what: string): void {
    this.#options.control.timeline.note('nemesis', what);
  }
}
