/** Lets checkers read the logs and the metadata of simulated nodes directly, without requests. */
import type { PartitionIndex } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import type { MetadataImage, PartitionState } from '@ottla/metadata-core';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { Member } from './cluster.ts';

/** The log of a partition on this node; undefined if the node is down or has no log. */
export function logOn({ machine }: Member, key: PartitionKey): PartitionLog | undefined {
  const { node } = machine;
  const topicId = node?.metadata.image().topicIds.get(topicOf(key));
  return topicId === undefined ? undefined : node?.logs.get(topicId, indexOf(key) as PartitionIndex);
}

/** The state of a partition in the metadata of this node. */
export function stateOn({ machine }: Member, key: PartitionKey): PartitionState | undefined {
  const image = machine.node?.metadata.image();
  const topicId = image?.topicIds.get(topicOf(key));
  return topicId === undefined ? undefined : image?.topics.get(topicId)?.partitions[indexOf(key)];
}

/**
 * The newest state of each partition that any node has ever known. A node that is isolated from the others has an old one, and may
 * be the only one that runs.
 */
export class NewestStates {
  readonly #members: readonly Member[];
  readonly #states = new Map<PartitionKey, PartitionState>();
  /** The topics of each node at the last inspection. Only new ones are read. */
  readonly #seen = new Map<Member, MetadataImage['topics']>();

  constructor(members: readonly Member[]) {
    this.#members = members;
  }

  of(key: PartitionKey): PartitionState | undefined {
    for (const member of this.#members) {
      const topics = member.machine.workingNode?.metadata.image().topics;
      if (topics === undefined || topics === this.#seen.get(member)) continue;
      this.#seen.set(member, topics);
      this.#take(topics);
    }
    return this.#states.get(key);
  }

  #take(topics: MetadataImage['topics']): void {
    for (const { name, partitions } of topics.values()) {
      for (const [index, state] of partitions.entries()) {
        const key = partitionKey(name, index);
        const known = this.#states.get(key);
        if (known === undefined || state.partitionEpoch > known.partitionEpoch) this.#states.set(key, state);
      }
    }
  }
}

/** The logs of one node, which are looked up again only after a change of its topics. */
export class KnownLogs {
  readonly #member: Member;
  readonly #logs = new Map<PartitionKey, PartitionLog>();
  #node: Member['machine']['node'];
  #topics: MetadataImage['topics'] | undefined;

  constructor(member: Member) {
    this.#member = member;
  }

  get(key: PartitionKey): PartitionLog | undefined {
    const { node } = this.#member.machine;
    if (node === undefined) return undefined;
    const { topics } = node.metadata.image();
    if (node !== this.#node || topics !== this.#topics) this.#logs.clear();
    this.#node = node;
    this.#topics = topics;
    const known = this.#logs.get(key);
    // A damaged log is replaced without a change of the topics.
    const log = known === undefined || known.state === 'closed' ? logOn(this.#member, key) : known;
    if (log !== undefined) this.#logs.set(key, log);
    return log;
  }
}
