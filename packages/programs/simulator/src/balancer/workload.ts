/**
 * The cluster and its faults, with a balancer that is quick enough to act within a run. When the faults and the clients have ended:
 *
 *     all replicas are on living nodes and in sync ─▶ one volume becomes 86 % full ─▶ the balancer comes to rest ─▶ it begins no move
 */
import type { BalancerStatus } from '@ottla/metadata-core';
import type { SeededRandomness } from '@ottla/testing';
import type { Member } from '../cluster/cluster.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import type { ClusterView } from '../cluster/invariants/cluster-invariant.ts';
import type { MembershipOptions } from '../cluster/membership.ts';
import type { Step } from '../cluster/steps.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import { clusterRecoverWithinMs, clusterSampleEveryMs, recoveryCheckMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import { newestMetadata } from '../world/machine.ts';
import { awayMs, brokerConfig, Fates, submitted } from './fates.ts';
import { NoHarm } from './no-harm.ts';

const intervalMs = 400;
/** Longer than a broker may be away, so that no late repair can follow. */
const restMs = awayMs + intervalMs;

/** A run without faults, in which machines only join. Many records are written with acks=1 while leaders move. */
export const undisturbed: Partial<ClusterSwarm> = {
  faults: [],
  safetyMs: 3500,
  spares: { running: 0, later: 2 },
  plainProducers: 3,
  plainAcks: ['leader', 'leader', 'leader', 'all'],
  compacts: false,
  valueBytesMax: 200,
  thinkMs: 10,
  // With fast disks and uneven links, a leader changes within the lag of a follower.
  syncMs: [0.2, 2],
  wireMs: [1, 30],
};

export class BalancerWorkload implements ClusterExtension {
  readonly #chance: SeededRandomness;
  readonly #movesMax: number;
  readonly #isDisturbed: boolean;
  #options: MembershipOptions | undefined;
  #noHarm: NoHarm | undefined;
  #fates: Fates | undefined;

  constructor(chance: SeededRandomness, isDisturbed: boolean) {
    this.#isDisturbed = isDisturbed;
    this.#chance = chance;
    this.#movesMax = chance.pick([1, 3, 6]);
  }

  /** Overrides the drawn configuration with spare nodes and a fast balancer. No disk errors: with a dead machine, they lose records. */
  swarm(drawn: ClusterSwarm): Partial<ClusterSwarm> {
    const chance = this.#chance;
    const faults = drawn.faults.filter((fault) => fault !== 'disk-error' && fault !== 'full-disk');
    return {
      faults: [...new Set([...faults, 'metadata-leader'] as const)],
      faultEveryMs: chance.pick([1000, 2000]),
      safetyMs: 6000,
      sessionTimeoutMs: 1500,
      flushPolicy: 'group',
      journalBytes: Math.min(drawn.journalBytes, 16_384),
      newcomer: 'none',
      spares: { running: chance.between(1, 2), later: 1 },
      racks: chance.pick([0, 0, 3]),
      partitions: chance.between(3, 5),
      valueBytesMax: 2000,
      batchRecordsMax: 2,
      idempotentProducers: 1,
      sdkConsumers: 0,
      groupConsumers: 0,
      compressed: false,
      thinkMs: 200,
      replicaAdministrators: 0,
      classicMembers: 0,
      assignedMembers: 0,
      settings: {
        'balancer.mode': 'balance',
        'balancer.broker.away.ms': String(awayMs),
        'balancer.interval.ms': String(intervalMs),
        'balancer.moves.max': String(this.#movesMax),
        'balancer.bytes.per.second': String(chance.pick([30_000, 1_000_000])),
        'log.scrub.interval.ms': '3000',
      },
      ...(this.#isDisturbed ? {} : undisturbed),
    };
  }

  /** Runs during the faults: lets machines die, leave, join and fill up (`Fates`), and starts to check the moves (`NoHarm`). */
  operate(options: MembershipOptions, nowMs: () => number): Promise<void> {
    this.#options = options;
    this.#noHarm = new NoHarm(this.#movesMax, nowMs);
    this.#fates = new Fates(options);
    return this.#fates.run();
  }

  inspect(view: ClusterView): void {
    this.#noHarm?.inspect(view);
    if (this.#options !== undefined) this.#fates?.stranded.inspect(this.#options);
  }

  stepped(member: Member, step: Step): void {
    this.#noHarm?.stepped(member, step);
  }

  /** Waits for full replication, fills one volume to 86%, and checks that the balancer relieves or reports it and then stops moving. */
  async settle(control: RunControl, view: ClusterView): Promise<void> {
    const [options, noHarm] = [this.#options, this.#noHarm];
    if (options === undefined || noHarm === undefined) return;
    const { members } = options.cluster;
    // The run samples the nodes only while its clients work.
    const sample = (): void => {
      this.inspect(view);
      timer = control.time.timers.after(clusterSampleEveryMs, sample);
    };
    let timer = control.time.timers.after(0, sample);
    const waitUntilSolved = async (invariant: string, problemOf: () => string | undefined): Promise<void> => {
      const isReached = (): boolean => problemOf() === undefined;
      if (!(await control.until(clusterRecoverWithinMs, recoveryCheckMs, isReached)))
        control.violate(invariant, `${problemOf()}; the balancer says: ${statusOf(members)?.summary}`);
    };
    await waitUntilSolved('fully-replicated', () => findUnderReplicated(members));
    const { machine, host } = options.chance.pick(members);
    // A volume that shrinks is a fault: a copy to it may just have begun, and fail.
    if (options.swarm.faults.length > 0) machine.disk.capacityBytes = Math.ceil(machine.disk.usedBytes / 0.86);
    const restWatcher = new RestWatcher(members, noHarm, () => control.time.elapsedMs);
    await waitUntilSolved('INV-BALANCE-2', () => restWatcher.problem(control) ?? findUnderReplicated(members));
    timer.cancel();
    const isDiskReported = statusOf(members)?.obstacles.some(({ reason }) => reason === 'disk') === true;
    // No replica moves away for deleted segments that wait for their removal (docs/reference/balancer-rules.md).
    const logs = [...(machine.node?.logs.logs.values() ?? [])];
    const keptBytes = logs.reduce((bytes, log) => bytes - log.deletedFileBytes, machine.disk.usedBytes);
    const percent = (100 * keptBytes) / machine.disk.capacityBytes;
    if (percent > 0) view.history.tally.add(isDiskReported ? 'full disk named' : 'full disk relieved');
    if (percent > 80 && !isDiskReported) control.violate('disks-relieved', `${host} is ${percent} % full`);
    // Pause the balancer. Otherwise the power losses that follow would begin new moves while the replicas are compared.
    await control.within(
      clusterRecoverWithinMs,
      'pause',
      submitted(options, brokerConfig('', 'balancer.paused', 'true')),
    );
  }
}

/** The first partition of any topic whose replicas are not all in sync on living nodes. */
function findUnderReplicated(members: readonly Member[]): string | undefined {
  for (const { name, partitions } of newestMetadata(members)?.image().topics.values() ?? []) {
    for (const [index, { replicas, isr, reassignment }] of partitions.entries()) {
      const isWhole = replicas.every((id) => isr.includes(id) && members.some((member) => member.id === id));
      if (!isWhole || reassignment !== undefined)
        return `${name}-${index} has the ISR ${isr.join()} of ${replicas.join()}`;
    }
  }
  return undefined;
}

function statusOf(members: readonly Member[]): BalancerStatus | undefined {
  return members
    .map(({ machine }) => machine.node?.metadata.balancer.lastStatus)
    .find((status) => status !== undefined);
}

/**
 * Watches the cluster come to rest. A plan without moves is not enough, because its reports may be older than the last change of a disk.
 * For example, a replica that moves away also frees its compacted segments that wait for their deletion, and the next report shows room
 * for a share. So the rest begins when no disk has changed for as long as a report and a plan take, and that plan has no move.
 */
class RestWatcher {
  readonly #members: readonly Member[];
  readonly #noHarm: NoHarm;
  readonly #nowMs: () => number;
  #lastDiskUsage = '';
  #lastMoveCount = 0;
  #changedMs = 0;
  #isResting = false;

  constructor(members: readonly Member[], noHarm: NoHarm, nowMs: () => number) {
    this.#members = members;
    this.#noHarm = noHarm;
    this.#nowMs = nowMs;
  }

  /** Returns the problem to report while the balancer is still active; undefined when it has rested long enough. */
  problem(control: RunControl): string | undefined {
    const disks = this.#members.map(({ machine }) => machine.disk.usedBytes).join();
    const hasMoved = this.#noHarm.begun > this.#lastMoveCount;
    if (hasMoved && this.#isResting) control.violate('INV-BALANCE-2', 'a move has begun at rest');
    if (hasMoved || disks !== this.#lastDiskUsage) this.#changedMs = this.#nowMs();
    [this.#lastDiskUsage, this.#lastMoveCount] = [disks, this.#noHarm.begun];
    const calmMs = this.#nowMs() - this.#changedMs;
    this.#isResting = calmMs >= 3 * intervalMs && isAtRest(statusOf(this.#members));
    return this.#isResting && calmMs >= 3 * intervalMs + restMs ? undefined : 'the balancer does not come to rest';
  }
}

/** Whether the plan has no moves, and is based on the disk reports of all brokers that are not lost. */
function isAtRest(status: BalancerStatus | undefined): boolean {
  const isInformed = status?.brokers.every(({ state, diskPercent }) => state === 'lost' || diskPercent !== undefined);
  return isInformed === true && status?.moves.length === 0;
}
