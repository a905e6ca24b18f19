/** Validates a change of members before it starts. Pure. */
import { ErrorCode, outcome, type ProtocolOutcome } from '@ottla/base';
import type { MemberChange } from '@ottla/metadata-core';
import { type Membership, membersOf, type NodeId, type RaftStatus } from '@ottla/raft-core';
import { isPeerAddress, nodeIdMax, peerAddressCharsMax } from '@ottla/raft-node';
import { memberSilenceMsMax } from '../limits.ts';

/** The target of a change: all voters with their addresses, and the removed members. */
export interface PlannedMembers {
  readonly voters: ReadonlyMap<NodeId, string>;
  readonly leaving: readonly NodeId[];
  /** Nodes that join as learners, or become learners, with their addresses. */
  readonly learners: ReadonlyMap<NodeId, string>;
}

/** The state of the leader that performs the change. */
export interface ChangingLeader {
  readonly status: RaftStatus;
  readonly tickMs: number;
  readonly membersMax: number;
  /** The address of the leader. A node that was a cluster of its own may have none. */
  readonly address: string | undefined;
}

/** Returns the target, or the reason for a refusal. */
export function planMembers(
  { status, tickMs, membersMax, address: own }: ChangingLeader,
  change: MemberChange,
): PlannedMembers | ProtocolOutcome {
  const { membership } = status;
  const problem = mistakeOf(change) ?? notMember(change, membership) ?? addressTaken(change, membership);
  if (problem !== undefined) return problem;
  const voters = votersAfter(change, membership, [status.id, own]);
  const leaving = change.remove as readonly NodeId[];
  const refusal =
    memberCountProblem(voters, membership, change, membersMax) ??
    missingAddressProblem(voters) ??
    silentMajorityProblem(voters, status, tickMs);
  return refusal ?? { voters, leaving, learners: new Map() };
}

/** The target when a node joins that never votes, or has another address. A voter becomes a learner. */
export function planLearner(
  { status, tickMs, membersMax, address: own }: ChangingLeader,
  learner: MemberChange['add'][number],
): PlannedMembers | ProtocolOutcome {
  const { membership } = status;
  const change = { add: [learner], remove: [] };
  const id = learner.id as NodeId;
  const voters = new Map(votersAfter(nothing, membership, [status.id, own]));
  voters.delete(id);
  const refusal =
    mistakeOf(change) ??
    addressTaken(change, membership) ??
    memberCountProblem(voters, membership, change, membersMax) ??
    silentMajorityProblem(voters, status, tickMs);
  return refusal ?? { voters, leaving: [], learners: new Map([[id, learner.address]]) };
}

const nothing: MemberChange = { add: [], remove: [] };

/** Problems of the request that do not depend on the current members. */
export function mistakeOf({ add, remove }: MemberChange): ProtocolOutcome | undefined {
  if (add.length + remove.length === 0)
    return invalid('The membership change is empty; name nodes to add or to remove.');
  const seen = new Set<number>();
  for (const id of [...add.map((one) => one.id), ...remove]) {
    if (!Number.isSafeInteger(id) || id < 0 || id > nodeIdMax)
      return invalid(`${id} is no id of a node; ids are integers from 0 to ${nodeIdMax}.`);
    if (seen.has(id)) return invalid(`Node ${id} is named twice; name each node once.`);
    seen.add(id);
  }
  for (const { id, address } of add)
    if (address.length > peerAddressCharsMax || !isPeerAddress(address))
      return invalid(
        `"${address.slice(0, peerAddressCharsMax)}" is no address of node ${id}; write host:port of its peer port, an IPv6 address in brackets.`,
      );
  return undefined;
}

function notMember({ remove }: MemberChange, membership: Membership): ProtocolOutcome | undefined {
  const members = membersOf(membership);
  const notMember = remove.find((id) => !members.includes(id as NodeId));
  if (notMember === undefined) return undefined;
  return outcome(
    ErrorCode.VOTER_NOT_FOUND,
    `Node ${notMember} is no member of the metadata quorum; its members are ${members.join(', ')}. Nothing was changed.`,
  );
}

/** Two members must not have the same address. */
function addressTaken({ add, remove }: MemberChange, membership: Membership): ProtocolOutcome | undefined {
  const owners = new Map<string, number>();
  for (const id of membersOf(membership)) {
    const address = membership.labels.get(id);
    const stays = !remove.includes(id) && !add.some((one) => one.id === id);
    if (stays && address !== undefined) owners.set(address, id);
  }
  for (const { id, address } of add) {
    const owner = owners.get(address);
    if (owner !== undefined)
      return outcome(
        ErrorCode.DUPLICATE_VOTER,
        `Node ${id} cannot be at ${address}: node ${owner} is. Nothing was changed; correct the address, or remove node ${owner} in the same change.`,
      );
    owners.set(address, id);
  }
  return undefined;
}

function votersAfter(
  { add, remove }: MemberChange,
  { voters, learners, labels }: Membership,
  [self, own]: readonly [NodeId, string | undefined],
): ReadonlyMap<NodeId, string> {
  const after = new Map<NodeId, string>();
  for (const id of voters) {
    // The only member may have had another address at its first start, such as 127.0.0.1.
    const isAlone = voters.length + learners.length === 1;
    const address = (id === self && (isAlone || !labels.has(id)) ? own : undefined) ?? labels.get(id);
    if (!remove.includes(id)) after.set(id, address ?? '');
  }
  for (const { id, address } of add) after.set(id as NodeId, address);
  return after;
}

function memberCountProblem(
  voters: ReadonlyMap<NodeId, string>,
  membership: Membership,
  { add }: MemberChange,
  membersMax: number,
): ProtocolOutcome | undefined {
  if (voters.size === 0) return invalid('The last voter of the quorum cannot be removed; add another node first.');
  const newMembers = add.filter(({ id }) => !membersOf(membership).includes(id as NodeId));
  const most = membersOf(membership).length + newMembers.length;
  if (most <= membersMax) return undefined;
  return outcome(
    ErrorCode.POLICY_VIOLATION,
    `The quorum has at most ${membersMax} members, and would have ${most} during the change; remove some first.`,
  );
}

/** With other members, the leader needs an address. */
function missingAddressProblem(voters: ReadonlyMap<NodeId, string>): ProtocolOutcome | undefined {
  const [id] = [...voters].find(([, address]) => address === '') ?? [];
  if (id === undefined || voters.size === 1) return undefined;
  return invalid(
    `Node ${id} has no address at which the others could reach it; name it in the same change, as added at host:port of its peer port.`,
  );
}

/** Enough of the remaining voters must be running, or the change could never be committed. */
function silentMajorityProblem(
  voters: ReadonlyMap<NodeId, string>,
  { id: self, followers, membership }: RaftStatus,
  tickMs: number,
): ProtocolOutcome | undefined {
  const gone = followers.filter(
    ({ id, ticksSinceContact }) =>
      voters.has(id) &&
      id !== self &&
      membership.voters.includes(id) &&
      ticksSinceContact * tickMs >= memberSilenceMsMax,
  );
  if ((voters.size - gone.length) * 2 > voters.size) return undefined;
  const names = gone.map(({ id }) => id).join(', ');
  return outcome(
    ErrorCode.POLICY_VIOLATION,
    `Of the ${voters.size} voters after the change, these do not respond: ${names}. The others would be no majority. Nothing was changed; start them, or remove them in the same change.`,
  );
}

function invalid(message: string): ProtocolOutcome {
  return outcome(ErrorCode.INVALID_REQUEST, message);
}
