/**
 * The moves that this node has proposed last. Clients of version 0.3.0 do not say whether they submit a proposal or replicas that a
 * person has chosen. But they ask the same node for both, so it can recognise its own proposals.
 */
import type { ProposedMove, ReassignedPartition } from '@ottla/metadata-core';
import { rememberedProposalsMax } from '../limits.ts';

export class RecentProposals {
  #newer = new Set<string>();
  #older = new Set<string>();

  /** Clients begin with the first moves of a proposal, so these are kept if it has too many. */
  add(moves: readonly ProposedMove[]): void {
    if (this.#newer.size >= rememberedProposalsMax) [this.#older, this.#newer] = [this.#newer, new Set()];
    for (const { topic, partition, to } of moves.slice(0, rememberedProposalsMax))
      this.#newer.add(keyOf({ topic, partition, replicas: to }));
  }

  hasAll(partitions: readonly ReassignedPartition[]): boolean {
    return partitions.map(keyOf).every((key) => this.#newer.has(key) || this.#older.has(key));
  }
}

function keyOf({ topic, partition, replicas }: ReassignedPartition): string {
  return [topic, partition, replicas].join(' ');
}
