/** The members of a group with server-side assignment (KIP-848), without the rules that change them. */
import { assert, type TopicId } from '@ottla/base';
import { nameBytes } from '../../limits.ts';
import {
  type ConsumerMember,
  type ConsumerMemberDetails,
  type MemberAssignment,
  MemberState,
} from './consumer-member.ts';
import { consumerMemberBytes, targetBytes } from './member-bytes.ts';
import { noPartitions, type OwnedPartitions, type Partitions } from './partitions.ts';

/** The topics that match an expression. */
export interface ExpressionMatches {
  readonly topics: readonly string[];
  /** The revision of the cluster's topics that was compared; -1 after a load. */
  readonly revision: number;
}

/** What a group reads, and since when. */
export interface Reading {
  /** The number of partitions that each topic had when the group began to read it. */
  readonly sizes: ReadonlyMap<TopicId, number>;
  /** The names and expressions that the members subscribe to. */
  readonly names: ReadonlySet<string>;
  readonly expressions: ReadonlySet<string>;
}

/**
 * A group with server-side assignment. Its epoch grows with each change of members, subscriptions or topics. The target
 * assignment is computed for an epoch, and each member moves to it with its own heartbeats.
 */
export class ConsumerGroup {
  readonly type = 'consumer';
  readonly id: string;
  /** As in Kafka, a group without members begins with epoch 1, and its first member gets epoch 2. */
  epoch = 1;
  /** The epoch of the target assignment. INV-GROUP-3: assignmentEpoch <= epoch, until `nextEpoch` starts again at 1. */
  assignmentEpoch = 1;
  /** Names, ids and sizes of the subscribed topics at the last check, as a hash. */
  topicsHash = 0;
  /** Whether the topics of the cluster may have changed since the last check. */
  isOutdated = true;
  /** When the last member left, on the wall clock. */
  emptySinceMs: number;
  /** Counts the changes of the cluster's topics. */
  topicsRevision = 0;
  /** The topics that match each regular expression of the members. */
  readonly matches: Map<string, ExpressionMatches> = new Map<string, ExpressionMatches>();
  /** As of the last target assignment; undefined after a load, and without members. */
  reading: Reading | undefined;
  /** The partitions of the last target assignment, also those of members that have left since then. */
  targetPartitions = 0;
  /** Whether subscriptions or partitions of members were dropped while the log was replayed, because the node had no memory for them. */
  isIncomplete = false;
  #memberBytes = 0;
  readonly #members = new Map<string, ConsumerMember>();
  readonly #staticIds = new Map<string, string>();
  readonly #targets = new Map<string, Partitions>();
  /** INV-GROUP-4: a partition that a member has, or has not given up yet, belongs to no other member. */
  readonly #owners = new Map<TopicId, Map<number, string>>();

  constructor(id: string, nowWallMs: number) {
    this.id = id;
    this.emptySinceMs = nowWallMs;
  }

  get size(): number {
    return this.#members.size;
  }

  get members(): IterableIterator<ConsumerMember> {
    return this.#members.values();
  }

  /** The estimated memory. */
  get bytes(): number {
    let bytes = this.#memberBytes + (this.reading?.sizes.size ?? 0) * nameBytes;
    for (const [{ length }, { topics }] of this.matches) bytes += length + (1 + topics.length) * nameBytes;
    return bytes;
  }

  /** The state, as Kafka's tools show it. */
  get state(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.size === 0) return 'Empty';
    if (this.epoch !== this.assignmentEpoch) return 'Assigning';
    for (const { current } of this.members) if (!this.isReconciled(current)) return 'Reconciling';
    return 'Stable';
  }

  member(id: string): ConsumerMember | undefined {
    return this.#members.get(id);
  }

  /** The member with this `group.instance.id`. */
  staticMember(instanceId: string): ConsumerMember | undefined {
    return this.#members.get(this.#staticIds.get(instanceId) ?? '');
  }

  isReconciled({ state, epoch }: MemberAssignment): boolean {
    return state === MemberState.stable && epoch === this.assignmentEpoch;
  }

  target(memberId: string): Partitions {
    return this.#targets.get(memberId) ?? noPartitions;
  }

  setTarget(memberId: string, target: Partitions | undefined): void {
    this.#memberBytes += targetBytes(target ?? noPartitions) - targetBytes(this.target(memberId));
    if (target === undefined) this.#targets.delete(memberId);
    else this.#targets.set(memberId, target);
  }

  owner(topicId: TopicId, partition: number): string | undefined {
    return this.#owners.get(topicId)?.get(partition);
  }

  /** Adds a member, or replaces the one with the same id. */
  add(member: ConsumerMember): void {
    this.#release(member.id);
    this.#hold(member);
  }

  #hold(member: ConsumerMember): void {
    this.#members.set(member.id, member);
    this.#memberBytes += consumerMemberBytes(member);
    const { instanceId } = member.details;
    if (instanceId !== undefined) this.#staticIds.set(instanceId, member.id);
    this.#setOwner(member.id, member.current);
  }

  remove(id: string): ConsumerMember | undefined {
    const member = this.#release(id);
    this.#members.delete(id);
    this.setTarget(id, undefined);
    return member;
  }

  setDetails(member: ConsumerMember, details: ConsumerMemberDetails): void {
    this.#release(member.id);
    member.details = details;
    this.#hold(member);
  }

  setCurrent(member: ConsumerMember, current: MemberAssignment): void {
    if (current === member.current) return;
    this.#removeOwner(member.id, member.current);
    for (const [topicId, partition] of partitionsOf(current.assigned)) {
      // A load may find two owners in the records, so only the decisions of this process are checked.
      const isNew = member.current.assigned.get(topicId)?.has(partition) !== true;
      assert(!isNew || this.owner(topicId, partition) === undefined, 'a newly assigned partition has no other owner');
    }
    this.#memberBytes -= consumerMemberBytes(member);
    member.current = current;
    this.#memberBytes += consumerMemberBytes(member);
    this.#setOwner(member.id, current);
  }

  /** The names of the topics that a member subscribes to, also of those that do not exist. */
  topicsOf({ details }: ConsumerMember): ReadonlySet<string> {
    return new Set([...details.topics, ...(this.matches.get(details.regex)?.topics ?? [])]);
  }

  /** Topics of the cluster were created, deleted or extended. */
  topicsChanged(): void {
    this.isOutdated = true;
    this.topicsRevision += 1;
  }

  /** Whether committed offsets of the topic must stay. */
  isSubscribedTo(topic: string): boolean {
    for (const { topics } of this.matches.values()) if (topics.includes(topic)) return true;
    for (const { details } of this.members) if (details.topics.includes(topic)) return true;
    return false;
  }

  /** Frees the partitions and the instance id of a member. */
  #release(id: string): ConsumerMember | undefined {
    const member = this.#members.get(id);
    if (member === undefined) return undefined;
    const { instanceId } = member.details;
    if (instanceId !== undefined && this.#staticIds.get(instanceId) === id) this.#staticIds.delete(instanceId);
    this.#removeOwner(id, member.current);
    this.#memberBytes -= consumerMemberBytes(member);
    return member;
  }

  #setOwner(id: string, { assigned, revoking }: MemberAssignment): void {
    for (const [topicId, partition] of partitionsOf(assigned, revoking))
      this.#owners.getOrInsertComputed(topicId, () => new Map()).set(partition, id);
  }

  #removeOwner(id: string, { assigned, revoking }: MemberAssignment): void {
    for (const [topicId, partition] of partitionsOf(assigned, revoking)) {
      const owners = this.#owners.get(topicId);
      if (owners?.get(partition) === id) owners.delete(partition);
      if (owners?.size === 0) this.#owners.delete(topicId);
    }
  }
}

function* partitionsOf(...sets: readonly OwnedPartitions[]): Generator<readonly [TopicId, number]> {
  for (const set of sets)
    for (const [topicId, partitions] of set) for (const partition of partitions.keys()) yield [topicId, partition];
}
