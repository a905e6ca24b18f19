/** The assignors: how the partitions of the subscribed topics are spread over the members. */
import { spreadPartitionNumbers, type TopicId } from '@ottla/base';
import { balanceRoundsMax } from '../../limits.ts';
import type { Partitions } from './partitions.ts';

/** A member, as an assignor sees it. */
export interface Subscriber {
  readonly id: string;
  /** Topics that exist. */
  readonly topics: ReadonlySet<TopicId>;
  /** Its partitions in the last target assignment. */
  readonly before: Partitions;
}

/** Computes the partitions of each member. Each partition with a subscriber is assigned once. */
export type Assignor = (
  subscribers: readonly Subscriber[],
  partitionCounts: ReadonlyMap<TopicId, number>,
) => ReadonlyMap<string, Partitions>;

/** The assignment being built: the partitions of each topic, by member id. */
type Lists = Map<string, Map<TopicId, Set<number>>>;

/** The assignors by the names that clients use. The first one is the default. */
export const assignors: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
  ['copartitioned', copartitioned],
]);

/**
 * The partitions with one number have the same member in all topics, and stay there if possible. While subscriptions differ, a partition
 * whose member does not subscribe to its topic goes to another one.
 */
function copartitioned(subscribers: readonly Subscriber[], partitionCounts: ReadonlyMap<TopicId, number>): Lists {
  const lists = emptyLists(subscribers);
  const members = subscribers.map(({ id, before }) => ({
    id,
    numbers: [...new Set([...before.values()].flatMap((partitions) => [...partitions]))],
  }));
  const count = [...partitionCounts.values()].reduce((most, one) => Math.max(most, one), 0);
  const owners = spreadPartitionNumbers(members, count);
  for (const [topicId, partitions] of partitionCounts) {
    const ids = subscribers.flatMap(({ id, topics }) => (topics.has(topicId) ? [id] : [])).sort();
    const readers = new Set(ids);
    for (const [partition, owner] of owners.slice(0, partitions).entries())
      give(lists, readers.has(owner) ? owner : (ids[partition % ids.length] ?? ''), topicId, partition);
  }
  return lists;
}

/**
 * Each topic is cut into ranges, so the same partitions of two topics with equal subscribers have the same member. The first members
 * get the remainder, as in Kafka.
 */
function range(subscribers: readonly Subscriber[], partitionCounts: ReadonlyMap<TopicId, number>): Lists {
  const lists = emptyLists(subscribers);
  const ordered = [...subscribers].sort((one, other) => (one.id < other.id ? -1 : 1));
  for (const [topicId, count] of partitionCounts) {
    const members = ordered.filter(({ topics }) => topics.has(topicId));
    const least = Math.floor(count / members.length);
    const remainder = count % members.length;
    for (const [index, { id }] of members.entries()) {
      const first = index * least + Math.min(index, remainder);
      const end = first + least + (index < remainder ? 1 : 0);
      for (let partition = first; partition < end; partition += 1) give(lists, id, topicId, partition);
    }
  }
  return lists;
}

/** Topics with the same subscribers, which are balanced together. */
interface TopicBundle {
  readonly members: readonly string[];
  readonly topics: TopicId[];
}

/**
 * All members get equally many partitions, and keep as many of their earlier ones as possible. If subscriptions differ,
 * the topics are balanced in groups with equal subscribers, for some rounds.
 */
function uniform(subscribers: readonly Subscriber[], partitionCounts: ReadonlyMap<TopicId, number>): Lists {
  const bundles = bundlesOf(subscribers, partitionCounts);
  let before: ReadonlyMap<string, Partitions> = new Map(subscribers.map((member) => [member.id, member.before]));
  let lists = emptyLists(subscribers);
  for (let round = 0; round < (bundles.length > 1 ? balanceRoundsMax : 1); round += 1) {
    lists = round === 0 ? lists : copied(lists);
    for (const bundle of bundles) spread(lists, bundle, before, partitionCounts);
    before = lists;
  }
  return lists;
}

function bundlesOf(subscribers: readonly Subscriber[], partitionCounts: ReadonlyMap<TopicId, number>): TopicBundle[] {
  const bundles = new Map<string, TopicBundle>();
  for (const topicId of partitionCounts.keys()) {
    const members = subscribers.flatMap(({ id, topics }, index) => (topics.has(topicId) ? [{ id, index }] : []));
    if (members.length === 0) continue;
    const key = members.length === subscribers.length ? 'all' : members.map(({ index }) => index).join();
    const bundle = bundles.getOrInsertComputed(key, () => ({ members: members.map(({ id }) => id), topics: [] }));
    bundle.topics.push(topicId);
  }
  return [...bundles.values()].sort((one, other) => one.members.length - other.members.length);
}

/** Assigns the partitions of one bundle again. The partitions of other bundles count as load. */
function spread(
  lists: Lists,
  { members, topics }: TopicBundle,
  before: ReadonlyMap<string, Partitions>,
  partitionCounts: ReadonlyMap<TopicId, number>,
): void {
  const total = topics.reduce((sum, topicId) => sum + (partitionCounts.get(topicId) ?? 0), 0);
  const earlier = new Map(members.map((id) => [id, topics.flatMap((topicId) => entriesOf(before.get(id), topicId))]));
  for (const id of members) for (const topicId of topics) lists.get(id)?.delete(topicId);
  const loads = members.map((id) => ({ id, load: loadOf(lists, id), had: earlier.get(id)?.length ?? 0 }));
  const quotas = quotasOf(loads, total);

  const taken = new Map(topics.map((topicId) => [topicId, new Set<number>()]));
  for (const id of members) {
    let room = quotas.get(id) ?? 0;
    for (const [topicId, partition] of earlier.get(id) ?? []) {
      const ofTopic = taken.get(topicId);
      if (room === 0 || ofTopic === undefined || ofTopic.has(partition)) continue;
      if (partition >= (partitionCounts.get(topicId) ?? 0)) continue;
      ofTopic.add(partition);
      give(lists, id, topicId, partition);
      room -= 1;
    }
    quotas.set(id, room);
  }
  const free = members.flatMap((id) => Array.from({ length: quotas.get(id) ?? 0 }, () => id)).values();
  for (const [topicId, ofTopic] of taken)
    for (let partition = 0; partition < (partitionCounts.get(topicId) ?? 0); partition += 1)
      if (!ofTopic.has(partition)) give(lists, free.next().value ?? '', topicId, partition);
}

/**
 * How many of `total` partitions each member gets, so that the loads become as equal as possible. Members that had more
 * get the remainder.
 */
function quotasOf(
  loads: readonly { readonly id: string; readonly load: number; readonly had: number }[],
  total: number,
): Map<string, number> {
  const ordered = [...loads].sort((one, other) => one.load - other.load);
  let members = 0;
  let sum = total;
  // The level that the loads of the first members reach, if only they get partitions.
  for (const { load } of ordered) {
    if (members > 0 && sum < load * members) break;
    members += 1;
    sum += load;
  }
  const level = Math.floor(sum / members);
  const chosen = ordered.slice(0, members).sort((one, other) => other.had + other.load - (one.had + one.load));
  let remainder = sum - level * members;
  const quotas = new Map(loads.map(({ id }) => [id, 0]));
  for (const { id, load } of chosen) {
    quotas.set(id, level - load + (remainder > 0 ? 1 : 0));
    remainder -= 1;
  }
  return quotas;
}

function emptyLists(subscribers: readonly Subscriber[]): Lists {
  return new Map(subscribers.map(({ id }) => [id, new Map<TopicId, Set<number>>()]));
}

function copied(lists: Lists): Lists {
  return new Map([...lists].map(([id, topics]) => [id, new Map(topics)]));
}

function give(lists: Lists, id: string, topicId: TopicId, partition: number): void {
  const topics = lists.get(id);
  const partitions = topics?.get(topicId);
  if (partitions === undefined) topics?.set(topicId, new Set([partition]));
  else partitions.add(partition);
}

function loadOf(lists: Lists, id: string): number {
  let load = 0;
  for (const partitions of lists.get(id)?.values() ?? []) load += partitions.size;
  return load;
}

function entriesOf(partitions: Partitions | undefined, topicId: TopicId): (readonly [TopicId, number])[] {
  return [...(partitions?.get(topicId) ?? [])].map((partition) => [topicId, partition]);
}
