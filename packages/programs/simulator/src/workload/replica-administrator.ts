/** Moves replicas to other brokers, cancels that, and moves leaders without any fault. */
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { BaseActor } from './actor.ts';
import { electPreferredCall, metadataCall, reassignCall } from './kafka-calls.ts';
import { minInsyncReplicas } from './topic-configs.ts';

export class ReplicaAdministrator extends BaseActor {
  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    await this.pause(this.random.between(20, 600));
    const { keys } = this.context.catalog;
    if (!this.isWorking() || keys.length === 0) return;
    const key = this.random.pick(keys);
    const does = this.random.pick(['lead', 'lead', 'move', 'cancel', 'elect'] as const);
    if (does === 'lead') await this.#moveLeader(key);
    else if (does === 'move') await this.#move(key);
    else if (does === 'cancel') await this.#cancel(key);
    else await this.#elect(key);
  }

  /** Makes another replica the preferred leader, and elects it. */
  async #moveLeader(key: PartitionKey): Promise<void> {
    const { topics } = await this.client.call(metadataCall([topicOf(key)], false));
    const replicas = topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === indexOf(key))?.replicaNodes;
    const [first, ...others] = (replicas ?? []).filter((id) => this.#mayHaveReplicas(id));
    if (first === undefined || others.length === 0) return;
    await this.#reassign(key, [...others, first]);
    await this.#elect(key);
  }

  /** The moves from a node that is being removed are not cancelled. Otherwise its removal might never end. */
  async #cancel(key: PartitionKey): Promise<void> {
    const isRemoval = this.context.brokers.hosts.some((_, index) => !this.#mayHaveReplicas(index + 1));
    if (!isRemoval) await this.#reassign(key, null);
  }

  async #reassign(key: PartitionKey, replicas: readonly number[] | null): Promise<void> {
    // Tell the checkers that the high watermark may go back, because a new leader can know an older one.
    this.context.history.leadersChange = true;
    const { responses } = await this.client.call(reassignCall(topicOf(key), indexOf(key), replicas));
    const code = responses[0]?.partitions[0]?.errorCode;
    this.noteResponse(replicas === null ? 'cancelled' : 'reassigned', `${key} ${replicas?.join(' ') ?? ''}`, code);
  }

  async #elect(key: PartitionKey): Promise<void> {
    const { replicaElectionResults } = await this.client.call(electPreferredCall(topicOf(key), indexOf(key)));
    this.noteResponse('preferred leader elected', key, replicaElectionResults[0]?.partitionResult[0]?.errorCode);
  }

  /** Moves the partition to at least as many brokers as acknowledgements need. */
  async #move(key: PartitionKey): Promise<void> {
    const { brokers } = await this.client.call(metadataCall([], false));
    const left = brokers.map(({ nodeId }) => nodeId).filter((id) => this.#mayHaveReplicas(id));
    const wanted = this.random.between(minInsyncReplicas, this.context.brokers.replicationFactor);
    const chosen: number[] = [];
    while (left.length > 0 && chosen.length < wanted) chosen.push(...left.splice(this.random.below(left.length), 1));
    if (chosen.length >= minInsyncReplicas) await this.#reassign(key, chosen);
  }

  #mayHaveReplicas(id: number): boolean {
    return this.context.brokers.isLeaving?.(id) !== true;
  }
}
