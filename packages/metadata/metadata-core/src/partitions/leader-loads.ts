/** Counts the partitions that each broker leads, and evens the counts out among the replicas that can lead. It elects nobody itself. */
import type { BrokerId } from '@ottla/base';
import { leaderChoicesComparedMax, leaderSurplusPercentMax } from '../limits.ts';
import { noBroker } from '../state/broker.ts';
import type { PartitionState } from '../state/partition.ts';

/** The number of partitions that each broker leads, in one topic or in the cluster. */
export class LeaderCounts {
  readonly #counts = new Map<BrokerId, number>();
  readonly #cluster: LeaderCounts | undefined;
  #sum = 0;

  /** The counts of a topic pass each change on to those of the cluster. */
  constructor(cluster?: LeaderCounts) {
    this.#cluster = cluster;
  }

  of(id: BrokerId): number {
    return this.#counts.get(id) ?? 0;
  }

  add(id: BrokerId, count: number): void {
    this.#counts.set(id, this.of(id) + count);
    this.#sum += count;
    this.#cluster?.add(id, count);
  }

  /** The most partitions that one of `brokerCount` brokers should lead. */
  limitFor(brokerCount: number): number {
    const share = this.#sum / brokerCount;
    return Math.max(Math.ceil(share), Math.floor((share * (100 + leaderSurplusPercentMax)) / 100));
  }
}

/** A partition whose leader is still to be chosen. */
export interface LeaderChoice {
  readonly state: PartitionState;
  /** See `candidatesOf`. */
  readonly candidates: readonly BrokerId[];
  readonly topicCounts: LeaderCounts;
  /** One of the candidates, counted in `topicCounts`. Change it with `moveLeader`. */
  leader: BrokerId;
}

/** The in-sync replicas on brokers in service, in order of preference. */
export function candidatesOf({ replicas, isr }: PartitionState, inService: ReadonlySet<BrokerId>): BrokerId[] {
  return replicas.filter((id) => inService.has(id) && isr.includes(id));
}

/** The broker that leads once a requested hand-over has ended. Undefined if the partition needs an election. */
export function expectedLeader(state: PartitionState, inService: ReadonlySet<BrokerId>): BrokerId | undefined {
  const requested = state.electsPreferred === true ? state.replicas[0] : state.successor;
  if (requested !== undefined && inService.has(requested)) return requested;
  return inService.has(state.leader) ? state.leader : undefined;
}

export function moveLeader(choice: LeaderChoice, to: BrokerId): void {
  choice.topicCounts.add(choice.leader, -1);
  choice.topicCounts.add(to, 1);
  choice.leader = to;
}

interface Levelling {
  /** Brokers that lead at most this many partitions pass none on, except in a chain. */
  readonly limit: number;
  readonly movesMax?: number;
  /** Whether no partition may go to a broker that leads more of its topic already. The counts may then stay less even. */
  readonly sparesTopics?: boolean;
}

/**
 * Relieves the brokers that lead more than `limit` partitions, the busiest first. If broker 2 shares
 * partitions only with broker 3, which is as busy, a chain helps: 2 passes one to 3, and 3 passes another one to 4.
 *
 * Each chain ends at a broker with at least two fewer, which lowers the sum of the squared counts, so the loop ends. When no chain is
 * left, no choice of leaders gives the busiest broker fewer, as with the augmenting paths of a matching.
 */
export function levelLeaders(
  choices: readonly LeaderChoice[],
  counts: LeaderCounts,
  { limit, movesMax = Number.POSITIVE_INFINITY, sparesTopics = false }: Levelling,
): void {
  if (!choices.some(({ leader }) => counts.of(leader) > limit)) return;
  const graph = new MoveGraph(choices);
  let moves = 0;
  for (const surplusMin of sparesTopics ? mildSurpluses : [...mildSurpluses, Number.NEGATIVE_INFINITY]) {
    const stuck = new Set<BrokerId>();
    for (;;) {
      let busiest = noBroker;
      for (const id of graph.leaders()) if (!stuck.has(id) && counts.of(id) > counts.of(busiest)) busiest = id;
      const count = counts.of(busiest);
      if (count <= limit) break;
      const chain = graph.shortestChain(busiest, (id) => counts.of(id) <= count - 2, surplusMin);
      if (chain.length === 0) stuck.add(busiest);
      moves += chain.length;
      if (moves > movesMax) return;
      for (const move of chain) graph.apply(move);
    }
  }
}

/**
 * The surplus of a move is how many more partitions of its topic the old leader has than the new one. Moves with a surplus leave the
 * topic as even as it was, so they are tried first. Moves between equals come next.
 */
const mildSurpluses = [1, 0];

interface Move {
  readonly choice: LeaderChoice;
  readonly to: BrokerId;
}

/** The partitions that each broker could pass to each other one. With it, the search for a chain reads only a few partitions. */
class MoveGraph {
  /** By leader, and then by another candidate. No set is empty. */
  readonly #edges = new Map<BrokerId, Map<BrokerId, Set<LeaderChoice>>>();

  constructor(choices: readonly LeaderChoice[]) {
    for (const choice of choices) this.#add(choice);
  }

  leaders(): Iterable<BrokerId> {
    return this.#edges.keys();
  }

  /** A breadth-first search. Empty if there is no chain. */
  shortestChain(start: BrokerId, isEnd: (id: BrokerId) => boolean, surplusMin: number): readonly Move[] {
    const chains = new Map<BrokerId, readonly Move[]>([[start, []]]);
    for (const [from, before] of chains) {
      for (const [to, edge] of this.#edges.get(from) ?? []) {
        const choice = chains.has(to) ? undefined : findMovable(edge, to, surplusMin);
        if (choice === undefined) continue;
        const chain = [...before, { choice, to }];
        if (isEnd(to)) return chain;
        chains.set(to, chain);
      }
    }
    return [];
  }

  apply({ choice, to }: Move): void {
    this.#remove(choice);
    moveLeader(choice, to);
    this.#add(choice);
  }

  #add(choice: LeaderChoice): void {
    const edges = this.#edges.getOrInsertComputed(choice.leader, () => new Map());
    for (const to of choice.candidates)
      if (to !== choice.leader) edges.getOrInsertComputed(to, () => new Set()).add(choice);
  }

  #remove(choice: LeaderChoice): void {
    const edges = this.#edges.get(choice.leader);
    for (const to of choice.candidates) {
      const edge = edges?.get(to);
      edge?.delete(choice);
      if (edge?.size === 0) edges?.delete(to);
    }
  }
}

/** A partition whose move has at least this surplus. Unsuitable ones go to the back of the set, so that the next search reads others. */
function findMovable(edge: Set<LeaderChoice>, to: BrokerId, surplusMin: number): LeaderChoice | undefined {
  let left = Math.min(edge.size, leaderChoicesComparedMax);
  for (const choice of edge) {
    if (choice.topicCounts.of(choice.leader) - choice.topicCounts.of(to) >= surplusMin) return choice;
    edge.delete(choice);
    edge.add(choice);
    left -= 1;
    if (left === 0) break;
  }
  return undefined;
}
