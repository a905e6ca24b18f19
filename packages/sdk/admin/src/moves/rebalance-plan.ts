/**
 * The plan of a rebalance, which is kept while it fits the cluster. Planning occupies a broker, and a plan that was made in
 * the middle of another one may undo some of its moves.
 */

import { unlessTopicMissing } from '@ottla/client-core';
import type { AdminContext } from '../context.ts';
import { movesInFlightMax } from '../limits.ts';
import { proposeMoves } from '../topics/replicas.ts';
import { describeTopics } from '../topics/topics.ts';
import type { OngoingReassignment, ProposedMove, TopicPartition } from '../types.ts';
import { cordonedAmong } from './cordon.ts';

export class RebalancePlan {
  readonly #context: AdminContext;
  #moves: readonly ProposedMove[] = [];
  /** The active and the cordoned brokers when the plan was made. */
  #brokersAtPlanning = '';

  constructor(context: AdminContext) {
    this.#context = context;
  }

  /** The moves that have not begun. The first `movesInFlightMax` of them are checked against the cluster. */
  async remaining(
    activeIds: readonly number[],
    ongoing: readonly OngoingReassignment[],
  ): Promise<readonly ProposedMove[]> {
    const brokers = JSON.stringify([activeIds, await cordonedAmong(this.#context, activeIds)]);
    const next = this.#moves.slice(0, movesInFlightMax);
    const fits = brokers === this.#brokersAtPlanning && next.length > 0 && (await this.#areStillValid(next, ongoing));
    if (!fits) this.#moves = await proposeMoves(this.#context, { kind: 'rebalance' });
    this.#brokersAtPlanning = brokers;
    return this.#moves;
  }

  /** Removes the first `count` moves from the plan, because they have been started. */
  begun(count: number): void {
    this.#moves = this.#moves.slice(count);
  }

  /** Whether these partitions still have the replicas from which their moves were planned. */
  async #areStillValid(moves: readonly ProposedMove[], ongoing: readonly OngoingReassignment[]): Promise<boolean> {
    const names = [...new Set(moves.map(({ topic }) => topic))];
    const topics = await describeTopics(this.#context, names, false).catch(unlessTopicMissing);
    return moves.every(({ topic, partition, presentReplicaIds }) => {
      const isSame = (other: TopicPartition): boolean => other.topic === topic && other.partition === partition;
      const removing = ongoing.find(isSame)?.removingReplicaIds ?? [];
      const replicas = topics?.find(({ name }) => name === topic)?.partitions[partition]?.replicaIds ?? [];
      return replicas.filter((id) => !removing.includes(id)).join() === presentReplicaIds.join();
    });
  }
}
