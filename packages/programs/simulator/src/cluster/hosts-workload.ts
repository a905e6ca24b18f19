/**
 * A run on four hosts, of which some have several brokers. Beside the faults of single brokers, whole hosts lose power, stop or are cut
 * off, while replicas move within and between them. Then one host is lost for good, at a random moment.
 */

import { type BrokerId, succeeded } from '@ottla/base';
import type { SeededRandomness } from '@ottla/testing';
import { clusterRecoverWithinMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import { foundersCount, type Link, type Member } from './cluster.ts';
import type { ClusterExtension } from './extension.ts';
import type { ClusterView } from './invariants/cluster-invariant.ts';
import { SeparateHosts } from './invariants/separate-hosts.ts';
import { anyMetadata, type MembershipOptions, moveReplicas } from './membership.ts';
import { StrandedPartitions } from './stranded-partitions.ts';
import type { ClusterSwarm } from './swarm.ts';

const hostCount = foundersCount + 1;
const pauseMsMax = 600;
/** The timeout of a request. It is needed because a node that was killed never responds. */
const responseWithinMs = 1000;

export class HostsWorkload implements ClusterExtension {
  readonly #chance: SeededRandomness;
  readonly #separateHosts = new SeparateHosts();
  readonly #stranded = new StrandedPartitions();
  #options: MembershipOptions | undefined;

  constructor(chance: SeededRandomness) {
    this.#chance = chance;
  }

  /** Overrides the drawn configuration with more brokers. No disk errors or `flush.policy=os`: with a lost host, they lose records. */
  swarm(drawn: ClusterSwarm): Partial<ClusterSwarm> {
    const chance = this.#chance;
    const further = Array.from(
      { length: chance.between(2, 3) },
      (_, index) => [hostCount + 1 + index, chance.between(1, hostCount)] as const,
    );
    const faults = drawn.faults.filter((fault) => fault !== 'disk-error' && fault !== 'full-disk');
    return {
      faults: [...new Set([...faults, 'kill'] as const)],
      faultEveryMs: Math.max(drawn.faultEveryMs, 1000),
      safetyMs: 6000,
      flushPolicy: 'group',
      newcomer: 'none',
      replicaAdministrators: 0,
      spares: { running: 1 + further.length, later: 0 },
      hostIds: Object.fromEntries(further),
    };
  }

  /** Disturbs hosts and moves replicas at random. Then it destroys one host, and moves that host's replicas to the others. */
  async operate(given: MembershipOptions, nowMs: () => number): Promise<void> {
    const options = { ...given, chance: this.#chance };
    const { chance, swarm, pause, history } = options;
    this.#options = options;
    history.disturbed = true;
    history.leadersChange = true;
    const lossMs = nowMs() + chance.between(swarm.safetyMs / 2, swarm.safetyMs - pauseMsMax);
    while (nowMs() < lossMs) {
      if (chance.chance(0.2)) disturbHost(options);
      else await Promise.race([move(options), pause(responseWithinMs)]);
      await pause(chance.between(1, pauseMsMax));
    }
    this.#stranded.lose(await loseHost(options, this.#stranded));
    await emptyLostHost(options);
  }

  inspect(view: ClusterView): void {
    this.#separateHosts.inspect(view);
    if (this.#options !== undefined) this.#stranded.inspect(this.#options);
  }

  /** Moves replicas off the lost host once more: topics created before its brokers were fenced can have replicas there. */
  async settle(control: RunControl): Promise<void> {
    if (this.#options !== undefined)
      await control.within(clusterRecoverWithinMs, 'repair', emptyLostHost(this.#options));
  }
}

/** The brokers of a random host. A host with many brokers is more likely. */
function anyHost({ cluster, chance }: MembershipOptions): readonly Member[] {
  const { hostId } = chance.pick(cluster.members);
  return cluster.members.filter((member) => member.hostId === hostId);
}

function disturbHost(options: MembershipOptions): void {
  const { cluster, crashes, chance, pause } = options;
  const brokers = anyHost(options);
  const fault = chance.pick(['loses power', 'stops', 'is cut off'] as const);
  announce(options, brokers, fault);
  if (fault === 'loses power') void crashes.losePower(brokers);
  else if (fault === 'stops') for (const broker of brokers) void crashes.stop(broker);
  else {
    const others = cluster.members.filter((member) => !brokers.includes(member));
    const out = brokers.flatMap(({ host }) => others.map((other): Link => [host, other.host]));
    void pause(chance.between(100, 4000)).then(cluster.stall([...out, ...out.map(([from, to]): Link => [to, from])]));
  }
}

/** Reassigns a random partition, or cancels its move. Most replicas stay on their hosts; some others must be refused. */
async function move(options: MembershipOptions): Promise<void> {
  const { cluster, chance, history, note } = options;
  const metadata = anyMetadata(options);
  const all = [...(metadata?.image().topics.values() ?? [])].flatMap(({ name, partitions }) =>
    partitions.map((state, partition) => ({ topic: name, partition, state })),
  );
  if (metadata === undefined || all.length === 0) return;
  const { topic, partition, state } = chance.pick(all);
  const successorOf = (id: BrokerId): BrokerId => {
    const onHost = cluster.members.filter(({ hostId }) => hostId === cluster.all[id - 1]?.hostId);
    return chance.pick(chance.chance(0.8) ? onHost : cluster.members).id as BrokerId;
  };
  const cancels = state.reassignment !== undefined && chance.chance(0.3);
  const replicas = cancels ? undefined : state.replicas.slice(0, foundersCount).map(successorOf);
  note(`moves ${topic}-${partition} to ${replicas?.join(' ') ?? 'its earlier replicas'}`);
  const partitions = [{ topic, partition, replicas }];
  const result = await metadata.submit({ kind: 'reassignPartitions', partitions, allowReplicationFactorChange: false });
  if (result.kind === 'committed')
    for (const { outcome } of result.reply.partitions)
      history.tally.add(succeeded(outcome) ? 'reassigned' : 'reassignment refused');
}

/** Powers a random host off for good, and returns its brokers. */
async function loseHost(options: MembershipOptions, stranded: StrandedPartitions): Promise<readonly Member[]> {
  const { cluster, crashes, pause } = options;
  const brokers = anyHost(options);
  for (const broker of brokers) cluster.retire(broker);
  // A restart that has begun would bring the broker back.
  for (const broker of brokers) {
    await crashes.restarted(broker);
    await broker.supervisor.up();
  }
  while (stranded.awaitsCopiesFrom(brokers)) await pause(pauseMsMax);
  announce(options, brokers, 'is lost');
  for (const { machine } of brokers) {
    machine.resume();
    machine.powerLoss();
  }
  return brokers;
}

/** Resolves when the other hosts have all replicas. */
async function emptyLostHost(options: MembershipOptions): Promise<void> {
  const { all, members } = options.cluster;
  for (const { id } of all.filter((member) => !members.includes(member)))
    await moveReplicas(options, id, 'decommissionHost');
}

function announce({ note, history }: MembershipOptions, brokers: readonly Member[], fault: string): void {
  note(`the host of ${brokers.map(({ host }) => host).join(' ')} ${fault}`);
  history.tally.add(`host ${fault}`);
}
