/** The steps and the invariant of runs in which standbys take the votes of nodes that are down or cut off. */
import type { Membership, NodeId } from '@ottla/raft-core';
import type { SeededRandomness } from '@ottla/testing';
import type { ClientContext } from './client-context.ts';
import { addressOf, type MetadataMachine } from './machine.ts';
import type { MetadataFault, MetadataSwarm } from './swarm.ts';

const pollMs = 50;
/** Their repairs change the members, which INV-VOTER-1 could not tell from a mistake. */
const operatorFaults: readonly MetadataFault[] = ['members', 'wipe', 'bit-flip'];

/** Each run has partitions, and many of them last longer than the two seconds after which a voter is lost. */
export function withStandbys(swarm: MetadataSwarm, chance: SeededRandomness): MetadataSwarm {
  return {
    ...swarm,
    standbys: chance.between(1, 2),
    faults: [
      ...swarm.faults.filter((fault) => !operatorFaults.includes(fault)),
      'isolate',
      'isolate',
      'one-way',
      'pause',
    ],
    faultEveryMs: chance.pick([1_000, 2_500]),
    safetyMs: 30_000,
    thinkMs: 10 * swarm.thinkMs,
  };
}

export class Standbys {
  /** The replacements that were committed. */
  replacements = 0;
  readonly #context: ClientContext;
  /** The newest committed membership that is not joint, and a commit index at which it was seen. */
  #committed: { readonly membership: Membership; readonly commit: number } | undefined;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  async add(count: number): Promise<void> {
    const { cluster, pause } = this.#context;
    const voters = cluster.initialVoters as readonly NodeId[];
    const learners = Array.from({ length: count }, (_, index) => (voters.length + 1 + index) as NodeId);
    await Promise.all(learners.map((id) => cluster.add(id).start()));
    const target = { voters, learners, labels: new Map(learners.map((id) => [id, addressOf(id)])) };
    while (
      (await cluster.machines.get(cluster.leader ?? -1)?.log?.member?.changeMembership(target))?.kind !== 'committed'
    )
      await pause(pollMs);
  }

  /** Called for each image that a node publishes. */
  check({ log }: MetadataMachine): void {
    const status = log?.member?.status();
    if (status === undefined || !status.isMembershipCommitted || status.membership.outgoing.length > 0) return;
    const { membership, commit } = status;
    const before = this.#committed ?? { membership, commit };
    if (commit < before.commit || before.membership.learners.length === 0) return;
    this.#committed = { membership, commit };
    const { cluster, report, note } = this.#context;
    const { voters, learners } = membership;
    const text = `the voters are ${voters.join()}, and the learners ${learners.join()}`;
    if (voters.length !== cluster.initialVoters.length || voters.length + learners.length !== cluster.all.length)
      report('INV-VOTER-1', text);
    if (voters.join() === before.membership.voters.join()) return;
    this.replacements += 1;
    note(text);
  }

  /** Ends one voter after the other, each when the one before has lost its vote. Then all of them return. */
  async loseVoters(count: number): Promise<void> {
    const { cluster, pause } = this.#context;
    const votes = ({ id }: MetadataMachine): boolean =>
      this.#committed?.membership.voters.includes(id as NodeId) === true;
    const lost = cluster.all.filter(votes).slice(0, count);
    for (const machine of lost) {
      await machine.powerLoss();
      while (votes(machine)) await pause(pollMs);
    }
    await Promise.all(lost.map((machine) => machine.start()));
  }
}
