/** One outage of the replicas of a partition: copy the files, fail one after another, change the files, return in any order, check. */
import { assert, type BrokerId, type Offset } from '@ottla/base';
import { isActive } from '@ottla/metadata-core';
import type { SeededRandomness } from '@ottla/testing';
import type { Cluster, Member } from '../cluster/cluster.ts';
import { unsettled } from '../cluster/invariants/full-isr.ts';
import { logOn, stateOn } from '../cluster/replicas.ts';
import type { PartitionKey } from '../history/operations.ts';
import { clusterRecoverWithinMs, recoveryCheckMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import { checkHeld } from './held-records.ts';
import { epochsOf, ReplicaFiles } from './replica-files.ts';
import { type Fate, type Setup, waitMs } from './setup.ts';

export interface OutageOptions {
  readonly control: RunControl;
  readonly cluster: Cluster;
  readonly chance: SeededRandomness;
  readonly setup: Setup;
  readonly key: PartitionKey;
  /** Starts a producer, and returns a function that stops it. */
  readonly write: () => () => void;
}

interface Victim extends Member, Fate {
  /** Replaces its files with an older copy. */
  putBack?: () => unknown;
  /** The leader epoch of each record that it has at the end of the outage, by offset. */
  held: readonly number[];
  /** It was out of service when another broker started on an older copy, which looks like any other restart. */
  missedRestore?: boolean;
}

/** The longest pause lets a session expire. */
const pausesMs = [0, 30, 300, 2500];

export class Outage {
  readonly #options: OutageOptions;
  readonly #victims: readonly Victim[];
  readonly #files: ReplicaFiles;
  readonly #committedEpochs: number[] = [];

  /** The partition must be settled. */
  constructor(options: OutageOptions, fates: readonly Fate[], isLeaderLast: boolean) {
    const { cluster, key } = options;
    this.#options = options;
    const rank = (member: Member): number => Number(isLeaderLast && stateOn(member, key)?.leader === member.id);
    const members = this.#shuffled(cluster.brokers).sort((one, other) => rank(one) - rank(other));
    this.#victims = members.map((member, index) => ({
      ...member,
      end: 'none',
      files: 'intact',
      ...fates[index],
      held: [],
    }));
    const log = members[0] && logOn(members[0], key);
    assert(log !== undefined, 'each broker has a replica');
    this.#files = new ReplicaFiles(log);
  }

  async run(): Promise<void> {
    const { control, chance, write } = this.#options;
    const stopWriting = write();
    await control.pass(500);
    for (const victim of this.#victims)
      if (victim.files.startsWith('older')) await this.#await(this.#copyFiles(victim));
    control.onStep = () => this.#noteCommitted();
    await control.pass(1500);
    for (const victim of this.#victims) {
      await this.#await(this.#fail(victim));
      await control.pass(chance.pick(pausesMs));
    }
    for (const victim of this.#victims) await this.#await(this.#changeFiles(victim));
    control.onStep = undefined;
    await this.#bringNodesBack();
    await control.pass(1000);
    stopWriting();
    await untilSettled(this.#options);
    await this.#await(this.#check());
  }

  /** Stops or kills the node, copies its files for `putBack`, and restarts it. A copy after a kill is like a volume snapshot. */
  async #copyFiles(victim: Victim): Promise<void> {
    const { machine, supervisor, files } = victim;
    if (files === 'older-directory' && this.#options.chance.chance(0.5)) machine.kill();
    else await machine.stop();
    victim.putBack = files === 'older-directory' ? machine.copyData() : await this.#files.copy(machine);
    await supervisor.up();
  }

  #noteCommitted(): void {
    const committed = this.#committedEpochs;
    for (const victim of this.#victims) {
      const log = logOn(victim, this.#options.key);
      if (log === undefined) continue;
      while (committed.length < log.highWatermark) committed.push(log.epochOfOffset(committed.length as Offset));
    }
  }

  async #fail({ machine, end }: Victim): Promise<void> {
    if (end === 'pause') machine.pause();
    else if (end === 'stop') await machine.stop();
    else if (end !== 'none') machine.powerLossOrKill(end === 'power-loss');
  }

  async #changeFiles(victim: Victim): Promise<void> {
    const { control, key } = this.#options;
    const { machine, host, files } = victim;
    if (files === 'no-partition') await this.#files.remove(machine);
    await victim.putBack?.();
    victim.held = machine.isDown ? await this.#files.epochs(machine, control.time) : epochsOf(logOn(victim, key));
    control.timeline.note(
      host,
      `files: ${files}, with ${victim.held.length} records; ${this.#committedEpochs.length} are committed`,
    );
  }

  /** Starts the victims in random order, the late one last. Any node may be killed once more meanwhile, also the metadata leader. */
  async #bringNodesBack(): Promise<void> {
    const { control, chance, cluster } = this.#options;
    const order = this.#shuffled(this.#victims).sort(
      (one, other) => Number(one.isLate === true) - Number(other.isLate === true),
    );
    for (const { machine, supervisor, isLate, putBack } of order) {
      if (isLate === true) await control.pass(waitMs + 5000);
      if (putBack !== undefined) for (const other of order) other.missedRestore = !isInService(other);
      machine.resume();
      void supervisor.up();
      await control.pass(chance.pick(pausesMs));
      const killedAgain = chance.pick(cluster.members);
      if (!chance.chance(0.15) || killedAgain.machine.node === undefined || killedAgain.machine.isPaused) continue;
      killedAgain.machine.kill();
      for (const other of order)
        if (other.id === killedAgain.id && order.some((one) => one.putBack)) other.missedRestore = true;
      void control.pause(1).then(() => killedAgain.supervisor.up());
    }
    await this.#await(cluster.up());
  }

  /** Checks that no committed record that a replica still held is lost. `counts`: the election had to consider that replica. */
  async #check(): Promise<void> {
    const { control, key } = this.#options;
    for (const victim of this.#victims) {
      const setAside = await this.#files.takeSetAside(victim.machine);
      const counts =
        this.#isProtected &&
        !this.#mayLoseToOlderCopy(victim) &&
        !this.#mayLoseToDivergedCopy(victim) &&
        victim.isLate !== true &&
        (victim.missedRestore !== true || victim.putBack !== undefined);
      control.report(checkHeld(this.#committedEpochs, epochsOf(logOn(victim, key)), { ...victim, counts, setAside }));
    }
  }

  /** Whether the election must keep all committed records. Without log comparisons, it needs `flush.policy=group` and few lost replicas. */
  get #isProtected(): boolean {
    const { configs, comparesLogs } = this.#options.setup;
    if (configs['unclean.leader.election.enable'].value === 'true') return false;
    const losses = this.#victims.filter(({ files }) => files !== 'intact').length;
    return (
      comparesLogs ||
      (configs['flush.policy'].value === 'group' && losses < Number(configs['min.insync.replicas'].value))
    );
  }

  /**
   * Older copies are detected from feature level 12 on, and logs are compared from level 11 on (docs/reference/feature-levels.md). Below
   * that, a leader on an older copy yields only to a follower whose last record has the epoch of its own (`LongerFollowers`).
   */
  #mayLoseToOlderCopy({ held }: Victim): boolean {
    const endsInOtherEpoch = (one: Victim): boolean => one.held.length > 0 && one.held.at(-1) !== held.at(-1);
    return (
      !this.#options.setup.comparesLogs &&
      this.#victims.some((one) => one.putBack !== undefined && endsInOtherEpoch(one))
    );
  }

  /**
   * A copy may end with a record that its replica truncated later. That looks like a record which was committed in a later epoch, and only
   * the high watermark of the other replica disproves it. A crash can lose that ("A cloned or reverted directory" in runbook-rare.md).
   */
  #mayLoseToDivergedCopy({ end }: Victim): boolean {
    const committed = this.#committedEpochs;
    const hasDiverged = ({ held }: Victim): boolean => held.some((epoch, at) => epoch !== (committed[at] ?? epoch));
    return (
      (end === 'kill' || end === 'power-loss') &&
      this.#victims.some((one) => one.putBack !== undefined && hasDiverged(one))
    );
  }

  async #await(work: Promise<unknown>): Promise<void> {
    await this.#options.control.within(clusterRecoverWithinMs, 'a step of the outage', work);
  }

  #shuffled<Item>(items: readonly Item[]): Item[] {
    const rest = [...items];
    return items.flatMap(() => rest.splice(this.#options.chance.below(rest.length), 1));
  }
}

/** Waits until all replicas are in sync and equal. With all brokers running, that must not take the wait of a comparison. */
export async function untilSettled({ control, cluster, key }: OutageOptions): Promise<void> {
  const problem = (): string | undefined => unsettled(cluster.brokers, [key]);
  if (!(await control.until(waitMs / 2, recoveryCheckMs, () => problem() === undefined))) throw new Error(problem());
}

function isInService({ id, machine }: Member): boolean {
  const { node, isPaused } = machine;
  return !isPaused && node?.broker.ready === true && isActive(node.metadata.image().brokers.get(id as BrokerId));
}
