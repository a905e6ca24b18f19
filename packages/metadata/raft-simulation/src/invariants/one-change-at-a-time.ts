/**
 * Raft §6: a leader begins a membership change only when the previous one is committed. Only the end of a joint
 * membership follows by itself.
 */
import { withoutOutgoing } from '@ottla/raft-core';
import { type Invariant, violated } from './invariant.ts';

const name = 'one-change-at-a-time';

export function oneChangeAtATime(): Invariant {
  return {
    stepped: (host, before, after) => {
      const { role, term, membership } = after;
      if (before.role !== 'leader' || role !== 'leader' || before.term !== term) return;
      if (membership === before.membership || before.isMembershipCommitted || after.isMembershipCommitted) return;
      if (
        String(membership.outgoing) === '' &&
        membershipText(membership) === membershipText(withoutOutgoing(before.membership))
      )
        return;
      violated(
        name,
        `${host.id} goes on to ${membershipText(membership)} before ${membershipText(before.membership)} is committed`,
      );
    },
  };
}

function membershipText({ voters, outgoing, learners }: ReturnType<typeof withoutOutgoing>): string {
  return `${String(voters)}/${String(outgoing)}/${String(learners)}`;
}
