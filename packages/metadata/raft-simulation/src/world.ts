/**
 * A cluster under faults, from one seed. In each step, each node gets about one tick. First the faults of the swarm
 * occur. Then all faults end, and the nodes must agree and accept writes.
 */

import {
  bootstrapSnapshot,
  emptyMembership,
  membershipOf,
  type NodeId,
  type RaftRules,
  type RaftStatus,
  raftRules,
  type Snapshot,
} from '@ottla/raft-core';
import { createSeededRandomness, type SeededRandomness } from '@ottla/testing';
import { Clients } from './clients.ts';
import { Disk } from './hosts/disk.ts';
import { Host, type HostListener } from './hosts/host.ts';
import { target } from './hosts/target.ts';
import { acknowledgedStays } from './invariants/acknowledged-stays.ts';
import { committedIsDurable } from './invariants/committed-is-durable.ts';
import { electionSafety } from './invariants/election-safety.ts';
import type { Invariant } from './invariants/invariant.ts';
import { leaderCompleteness } from './invariants/leader-completeness.ts';
import { leadersReachAQuorum } from './invariants/leaders-reach-a-quorum.ts';
import { learnersNeverVote } from './invariants/learners-never-vote.ts';
import { Linearizability } from './invariants/linearizable.ts';
import { logMatching } from './invariants/log-matching.ts';
import { neverBack } from './invariants/never-back.ts';
import { oneChangeAtATime } from './invariants/one-change-at-a-time.ts';
import { preVotesAreEarned } from './invariants/pre-votes-are-earned.ts';
import { promisesAreDurable } from './invariants/promises-are-durable.ts';
import { stateMachineSafety } from './invariants/state-machine-safety.ts';
import type { Plant } from './plants.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import { drawSwarm, type Swarm } from './swarm.ts';
import { Trace } from './trace.ts';

const electionTicks = 10;

export class World {
  readonly swarm: Swarm;
  readonly hosts: readonly Host[];
  readonly network: SimulatedNetwork;
  readonly clients: Clients;
  readonly history: Linearizability = new Linearizability();
  readonly trace: Trace = new Trace();
  readonly randomness: SeededRandomness;
  /** The nodes that never become voters. */
  readonly learnerIds: readonly number[];
  /** Paused hosts, with the step at which they continue. */
  readonly pausedUntil: Map<number, number> = new Map();
  /** Hosts that have lost their disk. */
  readonly wiped: Set<number> = new Set();
  now = 0;
  readonly #invariants: readonly Invariant[];
  readonly #plant: Plant | undefined;
  readonly #bootstrap: Snapshot;
  /**
   * The state of a node changes only by inputs. So its status after the last input is its status before the next one.
   */
  readonly #lastStatus = new Map<number, RaftStatus>();

  constructor(seed: number, plant?: Plant, change: Partial<Swarm> = {}) {
    const randomness = createSeededRandomness(seed);
    this.randomness = randomness.stream('world');
    this.swarm = { ...drawSwarm(randomness.stream('swarm')), ...change };
    this.network = new SimulatedNetwork(randomness.stream('post'), this.swarm);
    this.clients = new Clients(this.history, randomness.stream('clients'));
    this.#plant = plant;
    const { voters, joiners, learners } = this.swarm;
    const initialVoters = Array.from({ length: voters }, (_, index) => index + 1);
    this.learnerIds = Array.from({ length: learners }, (_, index) => voters + joiners + index + 1);
    this.#bootstrap = bootstrapSnapshot(membershipOf(target(initialVoters, this.learnerIds)));
    const disks = new Map<number, Disk>();
    this.#invariants = [
      electionSafety(),
      logMatching(),
      stateMachineSafety(),
      leaderCompleteness(),
      committedIsDurable(disks, this.wiped),
      promisesAreDurable(),
      acknowledgedStays(this.wiped),
      leadersReachAQuorum(electionTicks),
      neverBack(),
      preVotesAreEarned(electionTicks),
      oneChangeAtATime(),
      learnersNeverVote(this.learnerIds),
    ];
    this.hosts = this.#makeHosts(randomness.stream('hosts'), disks);
    for (const host of this.hosts) this.start(host);
  }

  get ids(): readonly number[] {
    return this.hosts.map(({ id }) => id);
  }

  isRunning(host: Host): boolean {
    return host.isUp && (this.pausedUntil.get(host.id) ?? 0) <= this.now;
  }

  /** A node that continues after a pause gets client requests first, and ticks and messages in the next step. */
  isAwake(host: Host): boolean {
    return host.isUp && (this.pausedUntil.get(host.id) ?? -1) < this.now;
  }

  /** Passes an input to a node and checks the invariants. An input that returns false has changed nothing. */
  input(host: Host, act: () => unknown): boolean {
    const before = this.#lastStatus.get(host.id) ?? host.node.status();
    if (act() === false) return false;
    const after = host.node.status();
    this.#lastStatus.set(host.id, after);
    for (const one of this.#invariants) one.stepped?.(host, before, after, before.membership);
    return true;
  }

  start(host: Host): void {
    host.start({ abstains: this.wiped.has(host.id) && this.#plant?.trustsEmptyDisks !== true });
    this.#lastStatus.delete(host.id);
    this.trace.note(this.now, `${host.id} starts`);
    for (const one of this.#invariants) one.started?.(host);
  }

  crash(host: Host): void {
    const kept = this.randomness.below(host.disk.pending.length + 1);
    this.trace.note(this.now, `${host.id} crashes, ${kept} writes kept`);
    host.crash(kept);
    this.clients.forget(host);
  }

  /** A host loses its disk. Its node restarts with an empty disk. A voter abstains from votes. */
  wipe(host: Host): void {
    this.wiped.add(host.id);
    this.trace.note(this.now, `${host.id} loses its disk`);
    host.crash();
    this.clients.forget(host);
    host.disk.wipe(this.learnerIds.includes(host.id) ? bootstrapSnapshot(emptyMembership) : this.#bootstrap);
  }

  /** One step of all hosts. */
  step(tickRate: number, syncRate: number): void {
    this.now += 1;
    for (const host of this.hosts) if (this.isAwake(host) && this.randomness.chance(tickRate)) this.#tick(host);
    this.#deliver();
    for (const host of this.hosts) {
      if (!this.isAwake(host)) continue;
      this.turns(host);
      if (this.network.isCalm || this.randomness.chance(0.1)) this.input(host, () => host.verifySnapshot());
      const most = host.disk.pending.length;
      if (this.#plant?.confirmsUnsyncedWrites === true) this.#confirmUnsyncedWrite(host);
      else if (most > 0 && this.randomness.chance(syncRate))
        this.input(host, () => void host.sync(1 + this.randomness.below(most)));
      this.turns(host);
    }
  }

  /** Runs turns of the host until it has nothing more to do. */
  turns(host: Host): void {
    for (let turn = 0; turn < 100; turn += 1) {
      if (!this.input(host, () => host.turn())) return;
    }
    throw new Error(`node ${host.id} never comes to an end`);
  }

  #tick(host: Host): void {
    this.input(host, () => host.node.tick());
    for (const one of this.#invariants) one.ticked?.(host);
  }

  #deliver(): void {
    const canTake = (id: number) => this.hosts.some((host) => host.id === id && this.isAwake(host));
    for (const message of this.network.take(this.now, canTake)) {
      const host = this.hosts.find(({ id }) => id === message.to);
      if (host === undefined) continue;
      for (const received of this.#plant?.receives?.(message) ?? [message]) {
        for (const one of this.#invariants) one.received?.(host, received);
        this.input(host, () => host.node.step(received));
      }
    }
  }

  #confirmUnsyncedWrite(host: Host): void {
    const last = host.disk.pending.at(-1);
    if (last !== undefined) this.input(host, () => host.node.persisted(last.number));
  }

  #makeHosts(randomness: SeededRandomness, disks: Map<number, Disk>): readonly Host[] {
    const { voters, joiners, preVote, retainedEntries, appendBytesMax, snapshotChunkBytes } = this.swarm;
    const all = Array.from({ length: voters + joiners + this.learnerIds.length }, (_, index) => index + 1);
    const bootstrap = this.#bootstrap;
    const rules: RaftRules = { ...raftRules, ...this.#plant?.rules };
    return all.map((id) => {
      const disk = new Disk(id <= voters ? bootstrap : bootstrapSnapshot(emptyMembership));
      disks.set(id, disk);
      const options = {
        electionTicks,
        // The same value as on real nodes.
        idleTicks: 1,
        preVote: preVote === 'all' || (preVote === 'some' && randomness.chance(0.5)),
        randomness: () => randomness.stream(`life ${randomness.uint32()}`),
        limits: {
          retainedEntries: randomness.pick(retainedEntries),
          snapshotChunkBytes,
          snapshotChunksInFlightMax: 2,
          appendBytesMax,
          appendsInFlightMax: 4,
        },
      };
      const host = new Host(id as NodeId, disk, options, this.#listener(), rules);
      host.verifiesLater = randomness.chance(0.3);
      host.findsSnapshotsSound = () => this.network.isCalm || !this.randomness.chance(this.swarm.damageRate);
      return host;
    });
  }

  #listener(): HostListener {
    const hostOf = (id: number) => this.hosts.find((host) => host.id === id);
    return {
      sent: (message) => {
        const host = hostOf(message.from);
        this.trace.send(this.now, message);
        if (host !== undefined) for (const one of this.#invariants) one.sent?.(host, message);
        this.network.send(message, this.now);
      },
      took: (host, ready) => {
        this.trace.took(this.now, host.id, ready);
        for (const one of this.#invariants) one.took?.(host, ready);
      },
      applied: (host, entry) => {
        this.trace.applied(this.now, host.id, entry);
        for (const one of this.#invariants) one.applied?.(host, entry);
        this.clients.applied(host, entry);
      },
      restored: (host, snapshot) => {
        this.trace.note(this.now, `${host.id} restores ${snapshot.index}`);
        for (const one of this.#invariants) one.restored?.(host, snapshot);
      },
      read: (host, outcome) => this.clients.outcome(host, outcome),
    };
  }
}
