/** A client's immutable snapshot of the cluster: nodes, topics and leaders. */

import { firstLife, type TopicLife } from '@ottla/base';
import type { GetMetadataResponse, TopicMetadata } from '@ottla/rpc';
import type { ServerAddress } from '../arguments/address.ts';
import type { OttlaClientError } from '../errors/client-error.ts';
import { RequestFailedError, TimedOutError } from '../errors/errors.ts';
import { errorOfItem } from '../errors/from-server.ts';

export interface PartitionView {
  readonly partition: number;
  /** -1 if there is no leader. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The nodes with a replica of the partition. */
  readonly replicaIds: readonly number[];
}

export interface TopicView {
  readonly name: string;
  readonly topicId: string;
  readonly life: TopicLife;
  /** Sorted by partition number, without gaps. */
  readonly partitions: readonly PartitionView[];
  /** The numbers of the partitions with a leader. */
  readonly led: readonly number[];
}

/** Why the cluster returned no usable metadata for a topic. */
export interface TopicProblem {
  readonly code: number;
  readonly message: string;
}

export interface ClusterView {
  readonly clusterId: string;
  readonly nodes: ReadonlyMap<number, ServerAddress>;
  readonly topics: ReadonlyMap<string, TopicView>;
  readonly problems: ReadonlyMap<string, TopicProblem>;
}

export const emptyView: ClusterView = { clusterId: '', nodes: new Map(), topics: new Map(), problems: new Map() };

/**
 * The view after a metadata response. Topics that the response does not contain stay unchanged. A node that listens on
 * all addresses reports no host; then the host of the connected server is used.
 */
export function withMetadata(view: ClusterView, response: GetMetadataResponse, foundAt = '127.0.0.1'): ClusterView {
  const topics = new Map(view.topics);
  const problems = new Map(view.problems);
  for (const topic of response.topics) {
    problems.delete(topic.name);
    if (topic.error === undefined) topics.set(topic.name, newer(topics.get(topic.name), topic));
    else {
      topics.delete(topic.name);
      problems.set(topic.name, topic.error);
    }
  }
  const nodes = new Map(
    response.nodes.map(({ id, host, port }) => [id, { host: host === '' ? foundAt : host, port, nodeId: id }]),
  );
  return { clusterId: response.clusterId, nodes, topics, problems };
}

/** The view without some topics. */
export function withoutTopics(view: ClusterView, names: ReadonlySet<string>): ClusterView {
  const kept = <About>(topics: ReadonlyMap<string, About>): ReadonlyMap<string, About> =>
    new Map([...topics].filter(([name]) => !names.has(name)));
  return { ...view, topics: kept(view.topics), problems: kept(view.problems) };
}

/** The leader of a partition and its address. */
export interface LeaderView {
  readonly nodeId: number;
  readonly address: ServerAddress;
  readonly leaderEpoch: number;
}

/** The leader of a partition; undefined if none is known. */
export function leaderOf(view: ClusterView, topic: string, partition: number): LeaderView | undefined {
  const known = view.topics.get(topic)?.partitions[partition];
  const address = known === undefined ? undefined : view.nodes.get(known.leaderId);
  if (known === undefined || address === undefined) return undefined;
  return { nodeId: known.leaderId, address, leaderEpoch: known.leaderEpoch };
}

/** A partition that cannot be used at the moment. It is retried. */
export interface UnreachablePartition {
  readonly topic: string;
  readonly partition: number;
  /** The partition's leader when the last request failed. If it has no leader, the nodes that have a replica. */
  readonly nodeIds: readonly number[];
  /** How long the partition has been unreachable, in milliseconds. */
  readonly forMs: number;
  readonly reason: string;
}

/** The nodes that are responsible for a partition: its leader, or without a leader all nodes with a replica. */
export function nodesOf(view: ClusterView, topic: string, partition: number): readonly number[] {
  const known = view.topics.get(topic)?.partitions[partition];
  if (known === undefined) return [];
  return known.leaderId >= 0 ? [known.leaderId] : known.replicaIds;
}

/** Why a partition has no known leader. The error is retriable, unless the topic cannot be used at all. */
export function leaderlessError(view: ClusterView, topic: string, partition: number): OttlaClientError {
  const problem = view.problems.get(topic);
  if (problem !== undefined) return errorOfItem(problem, `topic ${topic}`);
  const known = view.topics.get(topic)?.partitions[partition];
  if (known === undefined) return new TimedOutError(`${topic}-${partition} does not exist in the cluster yet`);
  return new RequestFailedError(`${topic}-${partition} has no leader; ${replicasOf(known, view)}`, {
    kafkaError: 'LEADER_NOT_AVAILABLE',
    retriable: true,
  });
}

function replicasOf({ replicaIds }: PartitionView, view: ClusterView): string {
  const isOne = replicaIds.length === 1;
  const away = replicaIds.some((id) => !view.nodes.has(id));
  const brokers = `it is on broker${isOne ? '' : 's'} ${replicaIds.join(', ')}`;
  return away ? `${brokers}, ${isOne ? 'which is not' : 'not all of which are'} in service` : brokers;
}

/** Keeps a known leader if the response contains an older leader epoch. */
function newer(known: TopicView | undefined, topic: TopicMetadata): TopicView {
  const partitions = topic.partitions.map(({ partition, leaderId, leaderEpoch, replicaIds }) => {
    const before = known?.topicId === topic.topicId ? known.partitions[partition] : undefined;
    return before !== undefined && before.leaderEpoch > leaderEpoch
      ? before
      : { partition, leaderId, leaderEpoch, replicaIds };
  });
  const led = partitions.filter(({ leaderId }) => leaderId >= 0).map(({ partition }) => partition);
  return { name: topic.name, topicId: topic.topicId, life: topic.life ?? firstLife(topic.topicId), partitions, led };
}
