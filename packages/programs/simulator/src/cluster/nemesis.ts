/**
 * The *nemesis* (Jepsen's word for a fault injector) of a cluster. At random times it injects one of the faults in the *swarm*, the
 * configuration drawn from the seed. Faults may overlap.
 */
import type { PartitionKey } from '../history/operations.ts';
import type { RunControl } from '../run-control.ts';
import type { Link, Member } from './cluster.ts';
import { Crashes, type CrashesOptions } from './crashes.ts';
import type { ClusterExtension } from './extension.ts';
import { changeToLateSuccessor } from './late-successor.ts';
import { changeMembership, type MembershipOptions } from './membership.ts';
import { NewestStates } from './replicas.ts';
import { type Step, stepKinds, type Trap } from './steps.ts';
import type { ClusterFault } from './swarm.ts';

/** Too short for any timeout of a node. */
const shortLagMs = 400;

export interface ClusterNemesisOptions extends Pick<MembershipOptions, 'cluster' | 'history' | 'chance' | 'swarm'> {
  readonly control: RunControl;
  /** Default: its own view of the cluster. */
  readonly states?: NewestStates;
  readonly keys: () => readonly PartitionKey[];
  /** The hosts of the running clients. */
  readonly clients: () => readonly string[];
  /** Kills one client and starts a new one. */
  readonly killClient?: (name: string) => void;
  readonly extension?: ClusterExtension | undefined;
}

export class ClusterNemesis {
  readonly #options: ClusterNemesisOptions & MembershipOptions & CrashesOptions;
  readonly #crashes: Crashes;
  /** Machines whose disk has failed. An operator restarts them if a part of the node has stopped. */
  readonly #damaged = new Set<Member>();
  #trap: Trap | undefined;
  #membershipChanges: Promise<void> | undefined;
  #isOver = false;

  constructor(options: ClusterNemesisOptions) {
    const { control, cluster, states = new NewestStates(cluster.all) } = options;
    const shared = { ...options, states, pause: control.pause };
    this.#crashes = new Crashes(shared);
    this.#options = { ...shared, crashes: this.#crashes, note: (what) => control.timeline.note('nemesis', what) };
  }

  async run(): Promise<void> {
    const options = this.#options;
    const { swarm, chance, pause, extension, control } = options;
    this.#membershipChanges = extension?.operate?.(options, () => control.time.elapsedMs) ?? changeMembership(options);
    if (swarm.faults.length === 0) return;
    for (;;) {
      await pause(chance.between(1, 2 * swarm.faultEveryMs));
      if (this.#isOver) return;
      this.#inject(chance.pick(swarm.faults));
    }
  }

  /** Ends all faults, and starts all machines. */
  async heal(): Promise<void> {
    const { cluster, note, pause, swarm } = this.#options;
    this.#isOver = true;
    this.#trap = undefined;
    note('heals everything');
    cluster.heal();
    for (const { machine } of cluster.all) {
      machine.clearDiskFaults();
      machine.resume();
      machine.thawDisk();
    }
    await this.#crashes.end();
    await cluster.up();
    // The replicas of a removed node can move only to nodes whose logs are open.
    for (const member of cluster.members) if (member.id !== cluster.leaving) await this.#repair(member);
    await this.#membershipChanges;
    // A sync that began before the end of the faults can still fail its log, which then needs a restart.
    if (this.#damaged.size > 0) await pause(swarm.syncMs[1]);
    for (const member of cluster.members) await this.#repair(member);
  }

  /** Called after a step of a node. If a `Trap` waits for this kind of step, its victims lose power. */
  stepped(member: Member, step: Step): void {
    const trap = this.#trap;
    if (trap === undefined || trap.kind !== step.kind) return;
    const { cluster, chance, note, pause } = this.#options;
    const others = cluster.members.filter((other) => other !== member);
    const joining = cluster.members.filter(({ id }) => id === step.joining);
    if (trap.victim === 'joining' && joining.length === 0) return;
    this.#trap = undefined;
    const victims = {
      here: [member],
      joining,
      other: others.length === 0 ? [] : [chance.pick(others)],
      all: cluster.members,
    }[trap.victim];
    note(
      `${member.host} has taken the step ${step.kind}: ${victims.map(({ host }) => host).join(' ')} will lose power`,
    );
    if (trap.stalls) {
      const [leastMs, mostMs] = trap.stallMs ?? [100, 1500];
      const stalledMs = chance.between(leastMs, mostMs);
      for (const other of others) {
        // The records can arrive later at the joining broker than the request at the metadata leader.
        const additionalMs = other.id === step.joining ? chance.pick([0, 300]) : 0;
        void pause(stalledMs + additionalMs).then(cluster.stall([[member.host, other.host]]));
      }
    }
    void pause(chance.pick([0, 1, 5, 20])).then(() => {
      if (!this.#isOver) for (const victim of victims) this.#crashes.losePowerNow(victim, chance.pick([5, 500]));
    });
  }

  #inject(fault: ClusterFault): void {
    const { cluster, chance, note, history, clients, killClient, control, swarm } = this.#options;
    if (fault !== 'short-lag' && fault !== 'planned-restart') history.disturbed = true;
    history.leadersChange = true;
    const victim = this.#pickVictim();
    const { machine, host } = victim;
    note(`${fault} ${host}`);
    history.tally.add(fault);
    switch (fault) {
      case 'power-loss':
        void this.#crashes.losePower([victim]);
        return;
      case 'power-loss-of-all':
        void this.#crashes.losePower(cluster.members);
        return;
      case 'kill':
        this.#crashes.kill(victim);
        return;
      case 'clean-stop':
        void this.#crashes.stop(victim);
        return;
      case 'rolling-restart':
        void this.#crashes.restartAll();
        return;
      case 'crash-at-step':
        this.#trap = swarm.trap ?? {
          kind: chance.pick(stepKinds),
          victim: chance.pick(['here', 'joining', 'other', 'all'] as const),
          stalls: chance.chance(0.5),
        };
        return;
      case 'short-lag':
      case 'planned-restart':
        this.#injectHarmless(fault, victim);
        return;
      case 'pause':
        machine.pause();
        this.#endFaultLater(() => machine.resume());
        return;
      case 'hung-disk':
        machine.freezeDisk();
        // `heal` has thawed the disks of the members. A late thaw would end the freeze of `checkHungDisk`.
        this.#endFaultLater(() => {
          if (!this.#isOver || !cluster.members.includes(victim)) machine.thawDisk();
        });
        return;
      case 'slow-disk':
      case 'disk-error':
      case 'full-disk':
        this.#disturbDisk(fault, victim);
        return;
      case 'wall-jump':
        control.time.jumpWall(chance.between(-3_600_000, 3_600_000));
        return;
      case 'metadata-leader':
        void chance.pick(cluster.members).machine.node?.metadata.quorum.transferLeadership(victim.id);
        return;
      case 'late-successor':
        this.#changeToLateSuccessor();
        return;
      case 'client-kill':
        if (clients().length > 0) killClient?.(chance.pick(clients()));
        return;
      default:
        this.#cut(fault, host);
    }
  }

  /** Makes a follower lag briefly. For `planned-restart`, it also restarts the victim if all nodes run and are in sync. */
  #injectHarmless(fault: 'short-lag' | 'planned-restart', victim: Member): void {
    const { cluster, chance, pause } = this.#options;
    const follower = chance.pick(cluster.members.filter((member) => member !== victim));
    if (chance.chance(0.25)) {
      follower.machine.pause();
      void pause(shortLagMs).then(() => follower.machine.resume());
    } else void pause(shortLagMs).then(cluster.stall([[victim.host, follower.host]]));
    if (fault === 'planned-restart') void pause(chance.below(shortLagMs / 2)).then(() => this.#restartIfInSync(victim));
  }

  #restartIfInSync(victim: Member): void {
    const { cluster, states, keys } = this.#options;
    if (this.#isOver) return;
    const isInSync = keys().every((key) => states.of(key)?.isr.length === states.of(key)?.replicas.length);
    if (isInSync && !cluster.members.some((member) => this.#crashes.isDown(member))) void this.#crashes.stop(victim);
  }

  #changeToLateSuccessor(): void {
    const { chance, states, keys } = this.#options;
    const key = keys().length > 0 ? chance.pick(keys()) : undefined;
    const state = key === undefined ? undefined : states.of(key);
    if (key !== undefined && state !== undefined) void changeToLateSuccessor(this.#options, key, state);
  }

  /** Picks a random node, with a bias towards the leaders of partitions. */
  #pickVictim(): Member {
    const { cluster, chance, states, keys } = this.#options;
    const all = keys();
    const state = all.length > 0 && chance.chance(0.5) ? states.of(chance.pick(all)) : undefined;
    return cluster.members.find(({ id }) => id === state?.leader) ?? chance.pick(cluster.members);
  }

  /** Injects a network fault at this host: it resets, slows or stalls its links, in one or both directions. */
  #cut(fault: 'isolate' | 'one-way' | 'one-link' | 'slow-link' | 'reset', host: string): void {
    const { cluster, chance, clients } = this.#options;
    const others = cluster.hosts.filter((other) => other !== host);
    const other = chance.pick(others);
    if (fault === 'reset') {
      cluster.links.reset(host, other);
      if (this.#options.swarm.resetsClients === true) for (const client of clients()) cluster.links.reset(host, client);
      return;
    }
    if (fault === 'slow-link') {
      this.#endFaultLater(cluster.slow([host, other], chance.pick([20, 100, 1000])));
      return;
    }
    const isBoth = fault === 'isolate' || (fault === 'one-link' && chance.chance(0.5));
    const isOut = chance.chance(0.5);
    const all = fault === 'one-link' ? [other] : chance.chance(0.5) ? [...others, ...clients()] : others;
    const out = isBoth || isOut ? all.map((one): Link => [host, one]) : [];
    const back = isBoth || !isOut ? all.map((one): Link => [one, host]) : [];
    this.#endFaultLater(cluster.stall([...out, ...back]));
  }

  #disturbDisk(fault: 'slow-disk' | 'disk-error' | 'full-disk', member: Member): void {
    const { chance } = this.#options;
    const { disk } = member.machine;
    if (fault === 'slow-disk') {
      disk.faults.add({
        operation: chance.pick(['sync', 'write', 'read'] as const),
        effect: { kind: 'slow', delayMs: chance.between(50, 3000) },
        times: chance.between(1, 4),
      });
      return;
    }
    this.#damaged.add(member);
    if (fault === 'full-disk') disk.capacityBytes = disk.usedBytes + chance.pick([0, 700, 20_000]);
    else {
      disk.faults.add({
        operation: chance.pick(['sync', 'write', 'read'] as const),
        effect: { kind: 'error', code: 'io' },
        on: (path) => path.startsWith('/data/logs'),
      });
    }
    this.#endFaultLater(() => {
      member.machine.disk.capacityBytes = Number.POSITIVE_INFINITY;
      if (!this.#isOver && !this.#crashes.isDown(member) && !member.supervisor.isWell) this.#crashes.kill(member);
    });
  }

  /** Restarts a node whose disk had faults if one of its logs has stopped. */
  async #repair(member: Member): Promise<void> {
    if (!this.#damaged.has(member) || member.supervisor.isWell) return;
    member.machine.kill();
    await member.supervisor.up();
  }

  #endFaultLater(end: () => void): void {
    const { chance, pause } = this.#options;
    void pause(chance.between(100, chance.pick([1000, 4000, 12_000]))).then(end);
  }
}
