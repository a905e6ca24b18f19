/** Collects the moves and obstacles of a plan while the balancer's goals add to it. */
import { obstaclePartitionsNamedMax, plannedMovesMax } from '../limits.ts';
import type { PartitionName } from '../partitions/election-commands.ts';
import type { MoveReason } from '../state/partition.ts';
import type { BrokerLoad, Layout, PartitionPlacement } from './layout.ts';

/** One replica goes to another broker. */
export interface Move {
  readonly partition: PartitionPlacement;
  readonly from: BrokerLoad;
  readonly to: BrokerLoad;
  readonly reason: MoveReason;
}

export type Cause =
  | 'noSource'
  | 'damagedSource'
  | 'noBroker'
  | 'noRoom'
  | 'targetAway'
  | 'stuck'
  | 'suspect'
  | 'operatorMove'
  | 'nothingToMove';

/** Why the replicas of one broker do not move, or do not arrive there. */
export interface Obstacle {
  readonly cause: Cause;
  readonly reason: MoveReason;
  readonly broker: BrokerLoad;
  count: number;
  readonly named: PartitionName[];
}

export class Draft {
  readonly layout: Layout;
  /** In the order of their urgency. The moves of one group begin together. */
  readonly groups: (readonly Move[])[] = [];
  readonly #obstacles = new Map<string, Obstacle>();
  #count = 0;

  constructor(layout: Layout) {
    this.layout = layout;
  }

  get obstacles(): readonly Obstacle[] {
    return [...this.#obstacles.values()];
  }

  /** Whether the plan has more moves than `groups` lists. */
  get isFull(): boolean {
    return this.#count > plannedMovesMax;
  }

  add(...group: readonly Move[]): void {
    for (const { partition, from, to } of group) this.layout.move(partition, from, to);
    this.#count += group.length;
    if (!this.isFull) this.groups.push(group);
  }

  block(given: Cause, { reason, broker }: Pick<Obstacle, 'reason' | 'broker'>, partition?: PartitionPlacement): void {
    const isOfTarget = given === 'noRoom' && (reason === 'rack' || reason === 'topic');
    const cause = isOfTarget && broker.isSuspect ? 'suspect' : given;
    const key = `${cause} ${reason} ${broker.id}`;
    const obstacle = this.#obstacles.getOrInsert(key, { cause, reason, broker, count: 0, named: [] });
    if (partition === undefined) return;
    obstacle.count += 1;
    if (obstacle.named.length < obstaclePartitionsNamedMax)
      obstacle.named.push({ topic: partition.topicPlacement.topic.name, partition: partition.index });
  }
}
