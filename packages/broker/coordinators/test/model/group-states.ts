/**
 * The states of a group in the coordinator, as numbers without clocks, names and absolute epochs. The rules only compare
 * the epoch of a member with that of the target assignment, with the member's last one and with that of a request.
 */
import type { TopicId } from '@ottla/base';
import { ConsumerGroup } from '../../src/groups/consumer/consumer-group.ts';
import {
  type ConsumerMember,
  type ConsumerMemberDetails,
  type MemberAssignment,
  MemberState,
  noAssignment,
  noDetails,
} from '../../src/groups/consumer/consumer-member.ts';
import type { OwnedPartitions, Partitions } from '../../src/groups/consumer/partitions.ts';
import { Epoch } from './client.ts';
import { type Renaming, type Renamings, setCount } from './renamings.ts';

/** A group in the coordinator. */
export interface GroupState {
  /** The members as bits; 0 if the group does not have it. */
  readonly members: readonly number[];
  /** Whether the next heartbeat computes another target assignment. */
  readonly isAssigning: boolean;
}

export const emptyGroup: GroupState = { members: [0, 0, 0], isAssigning: false };

export const topicId = 'a'.repeat(32) as TopicId;
export const topicName = 't';
export const memberId = (member: number): string => `m${member}`;

/** Where the parts of a member begin in its number. The first bit is always set. */
const at = { hasTargetEpoch: 1, isRepeated: 2, state: 3, assigned: 5, revoking: 8, target: 11, reported: 14, end: 17 };
const setAt = (member: number, shift: number): number => (member >> shift) & (setCount - 1);
const has = (member: number, shift: number): boolean => ((member >> shift) & 1) === 1;

/** The numbers that stand for epochs. `next` is that of the next target assignment. */
export type Epochs = Readonly<Record<'other' | 'previous' | 'earlier' | 'target' | 'next', number>>;
const farEpochs: Epochs = { other: 1, previous: 2, earlier: 4, target: 8, next: 12 };
const nearEpochs: Epochs = { ...farEpochs, earlier: 7, next: 9 };

/**
 * The epochs with which a heartbeat of this member can have different results. A member that must give up partitions twice adds 1 to its
 * epoch. That takes it from 3 to a target of 4, but not to one of 5.
 */
export function epochsFor({ members }: GroupState, member: number): readonly Epochs[] {
  return ((members[member]! >> at.state) & 3) === MemberState.unrevoked ? [farEpochs, nearEpochs] : [farEpochs];
}

const setsOf = Array.from({ length: setCount }, (_, set) => [0, 1, 2].filter((partition) => has(set, partition)));
const partitions = setsOf.map((set): Partitions => new Map(set.length === 0 ? [] : [[topicId, new Set(set)]]));
const owned = setsOf.map(
  (set): OwnedPartitions =>
    new Map(set.length === 0 ? [] : [[topicId, new Map(set.map((one) => [one, farEpochs.other]))]]),
);

/** Partitions in the form of requests and responses. */
export const listed: readonly ConsumerMember['reported'][] = setsOf.map((set) =>
  set.length === 0 ? [] : [{ topicId, partitions: set }],
);

export const details: ConsumerMemberDetails = { ...noDetails, rebalanceTimeoutMs: 30_000, topics: [topicName] };

/** A member that has just joined. */
export function newMember(member: number): ConsumerMember {
  const never = { expiresAtMs: Infinity, rebalancedByMs: Infinity };
  return { id: memberId(member), details, current: noAssignment, reported: [], ...never };
}

/** The real group in this state. */
export function groupIn({ members, isAssigning }: GroupState, epochs: Epochs = farEpochs): ConsumerGroup {
  const group = new ConsumerGroup('g', 0);
  group.assignmentEpoch = epochs.target;
  group.epoch = isAssigning ? epochs.next : epochs.target;
  group.isOutdated = false;
  for (const [index, member] of members.entries()) {
    if (member === 0) continue;
    const epoch = has(member, at.hasTargetEpoch) ? epochs.target : epochs.earlier;
    const current: MemberAssignment = {
      epoch,
      previousEpoch: has(member, at.isRepeated) ? epoch : epochs.previous,
      state: ((member >> at.state) & 3) as MemberState,
      assigned: owned[setAt(member, at.assigned)]!,
      revoking: owned[setAt(member, at.revoking)]!,
    };
    group.add({ ...newMember(index), current, reported: listed[setAt(member, at.reported)]! });
    group.setTarget(memberId(index), partitions[setAt(member, at.target)]);
  }
  return group;
}

/** The state of a real group. */
export function stateOf(group: ConsumerGroup): GroupState {
  const members = emptyGroup.members.map((_, index) => {
    const member = group.member(memberId(index));
    if (member === undefined) return 0;
    const { epoch, previousEpoch, state, assigned, revoking } = member.current;
    const bits = (shift: number, isSet: boolean): number => (isSet ? 1 << shift : 0);
    return (
      1 +
      bits(at.hasTargetEpoch, epoch === group.assignmentEpoch) +
      bits(at.isRepeated, epoch === previousEpoch) +
      (state << at.state) +
      (setOf(assigned.get(topicId)?.keys()) << at.assigned) +
      (setOf(revoking.get(topicId)?.keys()) << at.revoking) +
      (setOf(group.target(member.id).get(topicId)) << at.target) +
      (setOf(member.reported.flatMap((topic) => topic.partitions)) << at.reported)
    );
  });
  return { members, isAssigning: group.epoch > group.assignmentEpoch };
}

/** The partitions of a response or a member as bits. */
export function setOf(of: Iterable<number> = []): number {
  let set = 0;
  for (const partition of of) set |= 1 << partition;
  return set;
}

/** The epoch in a request, as a number for the real group. */
export function epochIn({ members }: GroupState, member: number, epoch: number, epochs: Epochs): number {
  const known = members[member]!;
  if (epoch === 0 || epoch === Epoch.other || known === 0) return epoch === 0 ? 0 : epochs.other;
  const current = has(known, at.hasTargetEpoch) ? epochs.target : epochs.earlier;
  return epoch === Epoch.current ? current : epochs.previous;
}

/** The target assignments alone. They and the order of the members decide what an assignor returns. */
export const targetsOf = ({ members }: GroupState): GroupState => ({
  members: members.map((member) => (member === 0 ? 0 : 1 + (setAt(member, at.target) << at.target))),
  isAssigning: true,
});

/** Whether this member has all that it shall have, and nothing else. Returns its partitions. */
export function settledSet(member: number): number | undefined {
  const assigned = setAt(member, at.assigned);
  const isSettled = has(member, at.hasTargetEpoch) && ((member >> at.state) & 3) === MemberState.stable;
  return isSettled && setAt(member, at.revoking) === 0 && setAt(member, at.target) === assigned ? assigned : undefined;
}

/** Another coordinator has loaded the group, and does not know what the clients have reported. */
export const reloaded = ({ members, isAssigning }: GroupState): GroupState => ({
  members: members.map((member) => member & ((1 << at.reported) - 1)),
  isAssigning,
});

/** The group with other names. */
export function renamedGroup({ members, isAssigning }: GroupState, renaming: Renaming): GroupState {
  const renamed = [0, 0, 0];
  for (const [index, member] of members.entries()) {
    let result = member & ((1 << at.assigned) - 1);
    for (const shift of [at.assigned, at.revoking, at.target, at.reported])
      result |= renaming.sets[setAt(member, shift)]! << shift;
    renamed[renaming.members[index]!] = result;
  }
  return { members: renamed, isAssigning };
}

/** The number of a state. States that differ only in names have the same one. */
export interface NamedGroup {
  readonly group: number;
  /** Leads from the names of the state to those of the numbered one. */
  readonly renaming: Renaming;
}

/** All states of the group so far. */
export class GroupStates {
  readonly all: GroupState[] = [];
  /** For each state, the renamings that do not change it. */
  readonly symmetries: (readonly Renaming[])[] = [];
  readonly #renamings: Renamings;
  readonly #named = new Map<number, NamedGroup>();

  constructor(renamings: Renamings) {
    this.#renamings = renamings;
  }

  find(state: GroupState): NamedGroup {
    const key = keyOf(state);
    const known = this.#named.get(key);
    if (known !== undefined) return known;
    const keys = this.#renamings.all.map((renaming) => keyOf(renamedGroup(state, renaming)));
    const least = Math.min(...keys);
    const renaming = this.#renamings.all[keys.indexOf(least)]!;
    const group = this.#named.get(least)?.group ?? this.#add(renamedGroup(state, renaming), least);
    const named = { group, renaming };
    this.#named.set(key, named);
    return named;
  }

  #add(state: GroupState, key: number): number {
    const group = this.all.push(state) - 1;
    this.#named.set(key, { group, renaming: this.#renamings.none });
    this.symmetries.push(this.#renamings.all.filter((renaming) => keyOf(renamedGroup(state, renaming)) === key));
    return group;
  }
}

function keyOf({ members, isAssigning }: GroupState): number {
  const [first = 0, second = 0, third = 0] = members;
  // 52 bits, which a number holds exactly.
  return (first + second * 2 ** at.end + third * 2 ** (2 * at.end)) * 2 + (isAssigning ? 1 : 0);
}
