/** Picks a *fate* for random machines: they die, stay away, join, fill up or are cordoned. Only the balancer moves replicas. */
import type { BrokerId, PartitionIndex } from '@ottla/base';
import { completeReplicas, type MetadataCommand } from '@ottla/metadata-core';
import { foundersCount, type Member } from '../cluster/cluster.ts';
import type { MembershipOptions } from '../cluster/membership.ts';
import { StrandedPartitions } from '../cluster/stranded-partitions.ts';
import { minInsyncReplicas } from '../workload/topic-configs.ts';
import { newestMetadata } from '../world/machine.ts';

/** The `balancer.broker.away.ms` setting of the runs: how long a broker may be away before its replicas are replaced. */
export const awayMs = 1500;

const fates = ['dies', 'dies', 'stays away', 'stays away', 'joins', 'fills up', 'is cordoned'] as const;
const repeatMs = 200;
/** The timeout of a request. It is needed because a node that was killed never responds. */
const responseWithinMs = 5000;

export class Fates {
  readonly stranded: StrandedPartitions = new StrandedPartitions();
  readonly #options: MembershipOptions;
  readonly #dead: Member[] = [];
  /** Absences, full disks and cordons that have not ended. */
  readonly #pending: Promise<void>[] = [];
  readonly #joined = new Set<Member>();

  constructor(options: MembershipOptions) {
    this.#options = options;
  }

  /** Resolves when all machines that are not dead run again. */
  async run(): Promise<void> {
    const { chance, swarm, pause, history, cluster } = this.#options;
    history.leadersChange = true;
    for (const member of cluster.members) this.#joined.add(member);
    this.#pending.push(this.#assignByHand());
    if (swarm.faults.length === 0) return this.#grow();
    history.disturbed = true;
    const count = chance.between(3, 5);
    for (let number = 0; number < count; number += 1) {
      await pause(chance.between(1, swarm.safetyMs / count));
      await this.#applyFate(chance.pick(fates), chance.pick(cluster.members));
    }
    await Promise.all(this.#pending);
  }

  /** Nothing fails, so the moves to the new machines must also keep the records that were acknowledged with acks=1. */
  async #grow(): Promise<void> {
    const { cluster, pause } = this.#options;
    await pause(repeatMs);
    for (const spare of cluster.spares) if (!this.#joined.has(spare)) await this.#applyFate('joins', spare);
    await Promise.all(this.#pending);
  }

  async #applyFate(fate: (typeof fates)[number], member: Member): Promise<void> {
    const { cluster, note, history } = this.#options;
    const spare = cluster.spares.find((one) => !this.#joined.has(one));
    const isPossible = fate === 'joins' ? spare !== undefined : fate !== 'dies' || this.#mayDie(member);
    // Keep at least one member, because the other faults pick their victims among the members.
    const isLast = cluster.members.length === 1 && (fate === 'dies' || fate === 'stays away');
    if (!isPossible || isLast) return;
    note(`${fate === 'joins' ? spare?.host : member.host} ${fate}`);
    history.tally.add(`node ${fate}`);
    if (fate === 'dies') await this.#die(member);
    else if (fate === 'stays away') await this.#stayAway(member);
    else if (fate === 'fills up') this.#pending.push(this.#fill(member));
    else if (fate === 'is cordoned') this.#pending.push(this.#cordon(member));
    else if (spare !== undefined) this.#pending.push(this.#start(spare));
  }

  /**
   * Enough brokers must remain for all replicas, and a majority of the voters. The balancer promises no repair once at least two hosts,
   * and more than 40% of them, are out of service (docs/reference/balancer-rules.md).
   */
  #mayDie({ id }: Member): boolean {
    const isVoterLost = this.#dead.some((dead) => dead.id <= foundersCount);
    const isLargeOutage = this.#dead.length > 0 && this.#dead.length + 1 > 0.4 * this.#joined.size;
    return (
      !isLargeOutage && this.#joined.size - this.#dead.length > foundersCount && (id > foundersCount || !isVoterLost)
    );
  }

  /** Kills the machine for good. It first waits until the machine has no partition's only complete replica. */
  async #die(member: Member): Promise<void> {
    this.#dead.push(member);
    await this.#withdraw(member);
    while (!this.#isDispensable(member)) await this.#options.pause(repeatMs);
    member.machine.powerLoss();
    this.stranded.lose([member]);
  }

  /**
   * Whether each partition that has a complete replica on this machine has another, and none on a machine that died earlier.
   * `min.insync.replicas=2` promises only two copies (docs/operations/durability.md), so a partition survives one loss at a time.
   */
  #isDispensable(member: Member): boolean {
    const image = newestMetadata(this.#options.cluster.all)?.image();
    if (image === undefined) return false;
    const isDead = (id: number): boolean => this.#dead.some((dead) => dead.id === id);
    const survives = (complete: readonly number[]): boolean =>
      !complete.includes(member.id) || (complete.length > 1 && complete.filter(isDead).length === 1);
    return [...image.topics.values()].every(({ partitions }) => partitions.map(completeReplicas).every(survives));
  }

  /** Powers the machine off for a while. It may return before, during or after the replacement of its replicas. */
  async #stayAway(member: Member): Promise<void> {
    const { chance, pause } = this.#options;
    await this.#withdraw(member);
    member.machine.powerLoss();
    this.#pending.push(pause(chance.between(awayMs / 2, 3 * awayMs)).then(() => this.#start(member)));
  }

  /** Takes the machine out of `cluster.members`, so that other faults leave it alone, and waits until its node runs. */
  async #withdraw(member: Member): Promise<void> {
    const { cluster, crashes } = this.#options;
    cluster.retire(member);
    await crashes.restarted(member);
    await member.supervisor.up();
    member.machine.resume();
  }

  async #start(member: Member): Promise<void> {
    this.#joined.add(member);
    await member.supervisor.up();
    this.#options.cluster.join(member);
  }

  /** Shrinks the volume for a while, so that it is 75% full. It may fill up completely before its replicas have moved. */
  async #fill(member: Member): Promise<void> {
    const { chance, pause, crashes } = this.#options;
    member.machine.disk.capacityBytes = Math.ceil(member.machine.disk.usedBytes / 0.75);
    await pause(chance.between(1000, 2 * awayMs));
    member.machine.disk.capacityBytes = Number.POSITIVE_INFINITY;
    if (member.supervisor.isWell || crashes.isDown(member)) return;
    crashes.kill(member);
    await crashes.restarted(member);
  }

  async #cordon({ id }: Member): Promise<void> {
    const { chance, pause } = this.#options;
    await submitted(this.#options, brokerConfig(String(id), 'cordoned.log.dirs', '*'));
    await pause(chance.between(1000, 2 * awayMs));
    await submitted(this.#options, brokerConfig(String(id), 'cordoned.log.dirs', ''));
  }

  /** Creates a manually placed topic that is as uneven as possible. The balancer may move it only for a repair. */
  #assignByHand(): Promise<void> {
    const replicas = [1, 2, 3] as BrokerId[];
    const assignments = [0, 1, 2].map((partition) => ({ partition: partition as PartitionIndex, replicas }));
    const configs = new Map([['min.insync.replicas', String(minInsyncReplicas)]]);
    const topics = [{ name: 'by-hand', partitions: -1, replicationFactor: -1, assignments, configs }];
    return submitted(this.#options, { kind: 'createTopics', topics, validateOnly: false });
  }
}

export function brokerConfig(broker: string, name: string, value: string): MetadataCommand {
  const resources = [{ type: 4, name: broker, changes: [{ name, operation: 'set', value } as const] }];
  return { kind: 'incrementalAlterConfigs', resources, validateOnly: false };
}

/** Sends a command to random nodes until it is committed. */
export async function submitted(
  { cluster, chance, pause }: MembershipOptions,
  command: MetadataCommand,
): Promise<void> {
  for (;;) {
    const { node } = chance.pick(cluster.all).machine;
    const result = node && (await Promise.race([node.metadata.submit(command), pause(responseWithinMs)]));
    if (result?.kind === 'committed') return;
    await pause(repeatMs);
  }
}
