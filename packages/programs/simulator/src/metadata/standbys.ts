/**
 * The steps and the invariant of runs in which standbys take the votes of nodes that are down or cut off.
 *
 * INV-VOTER-1: such a replacement keeps the number of voters, and removes no member. The lost voter becomes a learner.
 */
import type { ReplicatedLog } from '@ottla/metadata-service';
import type { Membership, NodeId } from '@ottla/raft-core';
import type { SeededRandomness } from '@ottla/testing';
import type { Member } from '../cluster/cluster.ts';
import type { ClientContext } from './client-context.ts';
import type { MetadataFault, MetadataSwarm } from './swarm.ts';

const pollMs = 50;
/** Faults that these runs leave out: their repairs change the members, which INV-VOTER-1 could not tell from a bug. */
const operatorFaults: readonly MetadataFault[] = ['members', 'wipe', 'bit-flip'];

/** Adds standbys and network partitions to the drawn configuration. Many outlast the two seconds after which a voter is lost. */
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

  /** Checks INV-VOTER-1 on the newest committed membership, and counts replacements. Called for each image that a node publishes. */
  check(log: ReplicatedLog): void {
    const status = log.member?.status();
    if (status === undefined || !status.isMembershipCommitted || status.membership.outgoing.length > 0) return;
    const { membership, commit } = status;
    const before = this.#committed ?? { membership, commit };
    const { cluster, swarm, report, note } = this.#context;
    const haveAllJoined = before.membership.learners.length === swarm.standbys;
    if (commit < before.commit || (this.#committed === undefined && !haveAllJoined)) return;
    this.#committed = { membership, commit };
    const { voters, learners } = membership;
    const text = `the voters are ${voters.join()}, and the learners ${learners.join()}`;
    if (voters.length !== swarm.initialVoters || voters.length + learners.length !== cluster.all.length)
      report('INV-VOTER-1', text);
    if (voters.join() === before.membership.voters.join()) return;
    this.replacements += 1;
    note(text);
  }

  /** Ends one voter after the other, each when the one before has lost its vote. Then all of them return. */
  async loseVoters(count: number): Promise<void> {
    const { cluster, pause } = this.#context;
    const votes = ({ id }: Member): boolean => this.#committed?.membership.voters.includes(id as NodeId) === true;
    const lost = cluster.all.filter(votes).slice(0, count);
    if (lost.length < count) throw new Error('the standbys have never joined');
    for (const member of lost) {
      member.machine.powerLoss();
      while (votes(member)) await pause(pollMs);
    }
    await cluster.up();
  }
}
