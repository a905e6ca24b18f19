/** Groups the partitions that need a request in this turn by their leader. */
import type { LeaderView, ServerAddress } from '@ottla/client-core';
import type { PartitionState } from './partition-state.ts';

/** The partitions of one node. */
export interface NodePlan {
  readonly nodeId: number;
  readonly address: ServerAddress;
  /** Partitions without a position. */
  readonly unpositioned: PartitionState[];
  /** Partitions to fetch. */
  readonly positioned: PartitionState[];
}

export class FetchPlan {
  needsMetadata: boolean;
  /** When the first of the partitions that pause after a failure may be requested again. Infinity: none pauses. */
  wakeAtMs: number = Infinity;
  readonly #nowMs: number;
  readonly #byNode = new Map<number, NodePlan>();

  constructor(nowMs: number, needsMetadata: boolean) {
    this.#nowMs = nowMs;
    this.needsMetadata = needsMetadata;
  }

  /** Whether the partition is still pausing. The next turn then comes in time for it. */
  mustPause({ notBeforeMs }: PartitionState): boolean {
    if (notBeforeMs <= this.#nowMs) return false;
    this.wakeAtMs = Math.min(this.wakeAtMs, notBeforeMs);
    return true;
  }

  add({ nodeId, address }: LeaderView, state: PartitionState): void {
    const node = this.#planOf(nodeId, address);
    if (state.startAt === undefined) node.positioned.push(state);
    else node.unpositioned.push(state);
  }

  nodes(): Iterable<NodePlan> {
    return this.#byNode.values();
  }

  #planOf(nodeId: number, address: ServerAddress): NodePlan {
    const known = this.#byNode.get(nodeId);
    if (known !== undefined) return known;
    const node: NodePlan = { nodeId, address, unpositioned: [], positioned: [] };
    this.#byNode.set(nodeId, node);
    return node;
  }
}
