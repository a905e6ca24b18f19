/**
 * The members and the state of a group of the classic protocol, without the rules that change them.
 *
 *            first join                    all joined, or timeout
 *   Empty ───────────────▶ PreparingRebalance ──────────────────▶ CompletingRebalance
 *     ▲                     │     ▲      ▲                             │          │ the leader's
 *     └── no member joined ─┘     │      └── join, leave, timeout ─────┘          ▼ assignment
 *                                 └────────── join, leave, timeout ──────────── Stable
 *
 * Groups that do not exist are described as Dead.
 */
import type { JoinGroupRequestProtocol } from '@ottla/kafka-protocol';
import { memberIdPrefixCharsMax, nameBytes } from '../../limits.ts';
import type { RequestId } from '../../machine.ts';
import { classicMemberBytes, type Member, protocolBytes, subscriptionBytes } from './member.ts';
import { subscribedTopics } from './subscriptions.ts';

/** The states, with the names that Kafka's tools show. */
export const GroupState = {
  empty: 'Empty',
  preparing: 'PreparingRebalance',
  completing: 'CompletingRebalance',
  stable: 'Stable',
  dead: 'Dead',
} as const;
export type GroupState = (typeof GroupState)[keyof typeof GroupState];

/** A group of the classic protocol. */
export class ClassicGroup {
  readonly type = 'classic';
  readonly id: string;
  state: GroupState = GroupState.empty;
  /** When the state began, on the wall clock. Expiry counts from here while the group is empty. */
  stateSinceMs: number;
  generation = 0;
  /** `consumer` for consumers, `connect` for Kafka Connect; undefined if the group only stores offsets. */
  protocolType: string | undefined;
  protocolName: string | undefined;
  leader: string | undefined;
  /** The topics of all members; undefined if they are unknown. */
  topics: ReadonlySet<string> | undefined;
  /** When the members that have not joined are given up; undefined outside of PreparingRebalance. */
  joinDeadlineMs: number | undefined;
  /** The end of the initial delay at the latest. While it is defined, the group waits although all members have joined. */
  initialDelayEndMs: number | undefined;
  /** When the members that have not sent SyncGroup are removed. */
  syncDeadlineMs: number | undefined;
  /** Clients that have received a member id and not joined yet, with the end of their sessions. */
  readonly pending: Map<string, number> = new Map<string, number>();
  /** Whether the members were dropped while the log was replayed, because the node had no memory for them. */
  isIncomplete = false;
  readonly #members = new Map<string, Member>();
  readonly #staticIds = new Map<string, string>();
  /** How many members support each protocol. */
  readonly #supporters = new Map<string, number>();
  #joinedCount = 0;
  #subscriptionBytes = 0;
  #memberBytes = 0;

  constructor(id: string, nowWallMs: number) {
    this.id = id;
    this.stateSinceMs = nowWallMs;
  }

  get size(): number {
    return this.#members.size;
  }

  get members(): IterableIterator<Member> {
    return this.#members.values();
  }

  member(id: string): Member | undefined {
    return this.#members.get(id);
  }

  /** The member id that belongs to a `group.instance.id`. */
  staticMemberId(instanceId: string): string | undefined {
    return this.#staticIds.get(instanceId);
  }

  /** The number of members that wait for the response to JoinGroup. */
  get joined(): number {
    return this.#joinedCount;
  }

  /** Whether no member and no client with a member id is missing. */
  get hasAllJoined(): boolean {
    return this.#joinedCount === this.#members.size && this.pending.size === 0;
  }

  get rebalanceTimeoutMs(): number {
    let longestMs = 0;
    for (const { rebalanceTimeoutMs } of this.members) longestMs = Math.max(longestMs, rebalanceTimeoutMs);
    return longestMs;
  }

  /** The bytes of all subscriptions. */
  get subscriptionBytes(): number {
    return this.#subscriptionBytes;
  }

  /** The estimated memory. */
  get bytes(): number {
    const pendingBytes = this.pending.size * (nameBytes + memberIdPrefixCharsMax);
    return this.#memberBytes + pendingBytes + (this.topics?.size ?? 0) * nameBytes + (this.protocolType?.length ?? 0);
  }

  enter(state: GroupState, nowWallMs: number): void {
    this.state = state;
    this.stateSinceMs = nowWallMs;
  }

  add(member: Member): void {
    if (this.#members.size === 0) this.leader = undefined;
    this.#members.set(member.id, member);
    if (member.instanceId !== undefined) this.#staticIds.set(member.instanceId, member.id);
    if (member.joinWait !== undefined) this.#joinedCount += 1;
    this.#countProtocols(member.protocols, 1);
    this.#memberBytes += classicMemberBytes(member);
    this.pending.delete(member.id);
  }

  remove(id: string): Member | undefined {
    this.pending.delete(id);
    const member = this.#members.get(id);
    if (member === undefined) return undefined;
    this.#members.delete(id);
    const { instanceId } = member;
    if (instanceId !== undefined && this.#staticIds.get(instanceId) === id) this.#staticIds.delete(instanceId);
    if (member.joinWait !== undefined) this.#joinedCount -= 1;
    this.#countProtocols(member.protocols, -1);
    this.#memberBytes -= classicMemberBytes(member);
    if (this.leader === id) this.leader = undefined;
    return member;
  }

  /** Sets or clears the JoinGroup request that the member waits for. */
  setJoinWait(member: Member, wait: RequestId | undefined): void {
    if ((member.joinWait === undefined) !== (wait === undefined)) this.#joinedCount += wait === undefined ? -1 : 1;
    member.joinWait = wait;
  }

  setProtocols(member: Member, protocols: readonly JoinGroupRequestProtocol[]): void {
    this.#countProtocols(member.protocols, -1);
    this.#memberBytes += protocolBytes(protocols) - protocolBytes(member.protocols);
    member.protocols = protocols;
    this.#countProtocols(protocols, 1);
  }

  setAssignment(member: Member, assignment: Uint8Array): void {
    this.#memberBytes += assignment.length - member.assignment.length;
    member.assignment = assignment;
  }

  /** Whether a client with these protocols can join: all members must have one protocol in common. */
  accepts(protocolType: string, protocols: readonly JoinGroupRequestProtocol[]): boolean {
    if (protocolType === '' || protocols.length === 0) return false;
    if (this.#members.size === 0) return true;
    return this.protocolType === protocolType && protocols.some(({ name }) => this.#isSupportedByAll(name));
  }

  /** The protocol of the next generation: each member votes for its first one that all members support. */
  electedProtocol(): string | undefined {
    const votes = new Map<string, number>();
    for (const { protocols } of this.members) {
      const choice = protocols.find(({ name }) => this.#isSupportedByAll(name))?.name;
      if (choice !== undefined) votes.set(choice, (votes.get(choice) ?? 0) + 1);
    }
    let elected: string | undefined;
    for (const [name, count] of votes) if (count > (votes.get(elected ?? '') ?? 0)) elected = name;
    return elected;
  }

  /** Keeps the leader if it has joined. Otherwise the first member that has becomes leader. */
  electLeader(): boolean {
    const leader = this.leader === undefined ? undefined : this.#members.get(this.leader);
    if (leader?.joinWait !== undefined) return true;
    for (const member of this.members) {
      if (member.joinWait === undefined) continue;
      this.leader = member.id;
      return true;
    }
    return false;
  }

  /** Sets the protocol of the generation, and the topics that follow from it. */
  useProtocol(name: string | undefined): void {
    this.protocolName = name;
    this.topics = subscribedTopics(this.protocolType, name, this.members);
  }

  /** Whether committed offsets of the topic must stay. If the subscriptions are unknown, all must. */
  isSubscribedTo(topic: string): boolean {
    if (this.#members.size === 0) return false;
    return this.topics?.has(topic) ?? true;
  }

  #isSupportedByAll(name: string): boolean {
    return this.#supporters.get(name) === this.#members.size;
  }

  #countProtocols(protocols: readonly JoinGroupRequestProtocol[], by: 1 | -1): void {
    this.#subscriptionBytes += by * subscriptionBytes(protocols);
    for (const name of new Set(protocols.map((protocol) => protocol.name))) {
      const count = (this.#supporters.get(name) ?? 0) + by;
      if (count > 0) this.#supporters.set(name, count);
      else this.#supporters.delete(name);
    }
  }
}
