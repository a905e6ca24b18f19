/** Texts about a membership change: the parts that are in effect already, and the progress of the others. Pure. */
import type { MemberChange, QuorumMember, QuorumView } from '@ottla/admin';

/** The part of a change that is not in effect yet, and one sentence for each part that is. */
export interface LeftToDo {
  readonly left: Required<MemberChange>;
  readonly done: readonly string[];
}

/** A repeated request, for example after a lost response, must not fail because the change is in effect already. */
export function leftToDo({ add, remove }: Required<MemberChange>, { members }: QuorumView): LeftToDo {
  const memberOf = (id: number): QuorumMember | undefined => members.find((member) => member.id === id);
  const votesThere = ({ id, address }: MemberAddress): boolean => {
    const member = memberOf(id);
    return member?.role === 'voter' && member.address === address;
  };
  const isGone = (id: number): boolean => memberOf(id) === undefined;
  return {
    left: { add: add.filter((one) => !votesThere(one)), remove: remove.filter((id) => !isGone(id)) },
    done: [
      ...add.filter(votesThere).map(({ id, address }) => `node ${id} votes at ${address} (already added)`),
      ...remove.filter(isGone).map((id) => `node ${id} is no member (already removed)`),
    ],
  };
}

type MemberAddress = NonNullable<MemberChange['add']>[number];

/** Whether the whole change is in effect and committed. */
export function isThrough(change: Required<MemberChange>, quorum: QuorumView): boolean {
  const { left } = leftToDo(change, quorum);
  return !quorum.changing && left.add.length + left.remove.length === 0;
}

/** The progress of new members, in one line. */
export function progressLine(newMembers: readonly number[], { members, committedPosition }: QuorumView): string {
  const parts = newMembers.map((id) => {
    const member = members.find((one) => one.id === id);
    if (member === undefined) return `node ${id} is not a member yet: the leader probes its peer port`;
    if (member.role === 'voter') return `node ${id} votes`;
    return `node ${id} ${reachedBy(member, committedPosition)}${silenceOf(member)}`;
  });
  return parts.length === 0 ? 'members are being changed' : parts.join('; ');
}

function reachedBy(member: QuorumMember, committed: number): string {
  const lag = lagOf(member, committed);
  return lag === undefined ? 'has not responded yet' : `has ${committed - lag} of ${committed} entries`;
}

/** The time is rounded, so that the same line is not printed each second. */
function silenceOf({ silentMs = 0 }: QuorumMember): string {
  const seconds = Math.floor(silentMs / 1000);
  if (seconds < 2) return '';
  return `, no contact for ${seconds < 5 ? seconds : seconds - (seconds % 5)} s`;
}

/** The number of entries by which a member is behind the commit index; undefined if unknown. */
export function lagOf({ lastPosition }: QuorumMember, committedPosition: number): number | undefined {
  return lastPosition === undefined ? undefined : Math.max(0, committedPosition - lastPosition);
}
