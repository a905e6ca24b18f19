/**
 * Dissertation 6.2: a leader without responses from a quorum steps down after an election timeout (FAULT-8 in `docs/internals/faults.md`).
 * Measured in its own ticks.
 */
import { voterGroups } from '@ottla/raft-core';
import { type Invariant, violated } from './invariant.ts';

export function leadersReachAQuorum(electionTicks: number): Invariant {
  const ticks = new Map<number, number>();
  const heardAt = new Map<string, number>();
  const ledSince = new Map<number, { term: number; at: number; members: string }>();
  return {
    received: (host, { from }) => void heardAt.set(`${host.id} ${from}`, ticks.get(host.id) ?? 0),
    ticked: (host) => {
      const now = (ticks.get(host.id) ?? 0) + 1;
      ticks.set(host.id, now);
      const { role, term, membership } = host.node.status();
      if (role !== 'leader') return;
      const members = String(voterGroups(membership));
      const since = ledSince.get(host.id);
      if (since?.term !== term || since.members !== members) ledSince.set(host.id, { term, at: now, members });
      const start = ledSince.get(host.id)?.at ?? now;
      for (const group of voterGroups(membership)) {
        const heard = group.filter((id) => {
          const last = id === host.id ? now : Math.max(heardAt.get(`${host.id} ${id}`) ?? 0, start);
          return now - last <= electionTicks + 1;
        });
        if (heard.length * 2 <= group.length)
          violated(
            'leaders-reach-a-quorum',
            `${host.id} leads in term ${term} and has contact only to ${String(heard)} of ${String(group)}`,
          );
      }
    },
  };
}
