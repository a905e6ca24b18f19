/**
 * Distributes replicas and preferred leaders evenly: first within each topic, because topics differ in their load, and
 * then in total. A later step never makes a topic less even, and no step leaves a partition on fewer racks or hosts.
 *
 * Without racks and hosts, the replicas of two brokers then differ by at most one, in each topic and in total, and so do the
 * leaders of each topic. The total of the leaders can differ by more if topics have different replication factors.
 */
import type { BrokerId } from '@ottla/base';
import { findChain, type Link, levelCounts, linkOver, type Step } from './level-counts.ts';

/** The brokers that take part. Replicas on other brokers stay, and so does their preferred leadership. */
export interface RebalanceBrokers {
  readonly ids: readonly BrokerId[];
  readonly rackOf: (id: BrokerId) => string | undefined;
  /** Default: each broker is a host of its own. */
  readonly hostOf?: (id: BrokerId) => BrokerId;
}

/** The replica lists of one topic, by partition. */
export type TopicLayout = readonly (readonly BrokerId[])[];

type Unit = 'replicas' | 'leaders';

interface Partition {
  readonly replicas: BrokerId[];
  /** Its topic, all topics with its replication factor, and the cluster. */
  readonly scopes: readonly Scope[];
}

/** Partitions whose units are levelled together. */
interface Scope extends Readonly<Record<Unit, Map<BrokerId, number>>> {
  readonly partitions: Partition[];
  /** The scopes that contain it, the narrowest first. */
  readonly wider: readonly Scope[];
}

/** The new layouts, in the same order. A second call with the result changes nothing. */
export function rebalance(layouts: readonly TopicLayout[], brokers: RebalanceBrokers): readonly TopicLayout[] {
  const cluster = newScope([]);
  // A broker leads all its partitions with one replica, and a third of those with three. So it needs its share of each.
  const byFactor = new Map<number, Scope>();
  const topics = layouts.map((layout) => {
    const factor = layout[0]?.length ?? 0;
    const alike = byFactor.getOrInsertComputed(factor, () => newScope([cluster]));
    return topicScope(layout, [alike, cluster]);
  });
  const { ids } = brokers;
  const scopes = [...topics, ...byFactor.values(), cluster];
  untilStable(scopes, (scope) => level(scope, 'replicas', ids, replicaLink(scope, brokers)));
  untilStable([...topics, cluster], (scope) =>
    level(scope, 'leaders', ids, scope === cluster ? totalLeaderLink(topics, ids) : leaderLink(scope)),
  );
  return topics.map(({ partitions }) => partitions.map(({ replicas }) => replicas));
}

function newScope(wider: readonly Scope[]): Scope {
  return { partitions: [], wider, replicas: new Map(), leaders: new Map() };
}

function topicScope(layout: TopicLayout, wider: readonly Scope[]): Scope {
  const topic = newScope(wider);
  const scopes = [topic, ...wider];
  for (const replicas of layout) {
    const partition = { replicas: [...replicas], scopes };
    for (const { partitions } of scopes) partitions.push(partition);
    addCounts(partition, 1);
  }
  return topic;
}

function untilStable(scopes: readonly Scope[], change: (scope: Scope) => boolean): void {
  for (let hasChanged = true; hasChanged;) hasChanged = scopes.map(change).includes(true);
}

/** Evens out the replicas or leaders of one scope, and returns whether any moved. The wider scopes break ties, which saves later moves. */
function level(scope: Scope, unit: Unit, ids: readonly BrokerId[], link: Link<Partition>): boolean {
  const scopes = [scope, ...scope.wider];
  const compare = (one: BrokerId, other: BrokerId): number =>
    scopes.reduce((order, each) => order || countOf(each, unit, one) - countOf(each, unit, other), 0) || one - other;
  return levelCounts({ ranked: () => ids.toSorted(compare), count: (id) => countOf(scope, unit, id), link, apply });
}

/** Copies a replica to another broker. */
function replicaLink(scope: Scope, { rackOf, hostOf = (id) => id }: RebalanceBrokers): Link<Partition> {
  return linkOver(scope.partitions, (partition, from, to) => {
    const { replicas, scopes } = partition;
    if (!replicas.includes(from) || replicas.includes(to)) return undefined;
    if (replicas.some((other) => other !== from && hostOf(other) === hostOf(to))) return undefined;
    const narrower = scopes.slice(0, scopes.indexOf(scope));
    if (narrower.some((each) => countOf(each, 'replicas', from) <= countOf(each, 'replicas', to))) return undefined;
    const sharesRack = (id: BrokerId): boolean =>
      rackOf(id) !== undefined && replicas.some((other) => other !== from && rackOf(other) === rackOf(id));
    return sharesRack(to) && !sharesRack(from) ? undefined : [{ partition, from, to }];
  });
}

/** Prefers another replica of a partition. Nothing is copied. */
function leaderLink({ partitions }: Scope): Link<Partition> {
  return linkOver(partitions, (partition, from, to) =>
    partition.replicas[0] === from && partition.replicas.includes(to) ? [{ partition, from, to }] : undefined,
  );
}

/** Passes on one of the leaders that a broker has more than another one in the same topic. */
function totalLeaderLink(topics: readonly Scope[], ids: readonly BrokerId[]): Link<Partition> {
  return linkOver(topics, (topic, from, to) => {
    if (countOf(topic, 'leaders', from) <= countOf(topic, 'leaders', to)) return undefined;
    return findChain(from, (id) => id === to, ids, leaderLink(topic));
  });
}

/** `to` takes the position of `from`. If it has a replica already, they exchange their positions. */
function apply({ partition, from, to }: Step<Partition>): void {
  const { replicas } = partition;
  const [left, taken] = [replicas.indexOf(from), replicas.indexOf(to)];
  addCounts(partition, -1);
  replicas[left] = to;
  if (taken >= 0) replicas[taken] = from;
  addCounts(partition, 1);
}

function addCounts({ replicas, scopes }: Partition, by: number): void {
  for (const scope of scopes) {
    for (const [position, id] of replicas.entries()) {
      scope.replicas.set(id, countOf(scope, 'replicas', id) + by);
      if (position === 0) scope.leaders.set(id, countOf(scope, 'leaders', id) + by);
    }
  }
}

function countOf(scope: Scope, unit: Unit, id: BrokerId): number {
  return scope[unit].get(id) ?? 0;
}
