/**
 * INV-RAFT-1 to INV-RAFT-3: the term, the commit index and the applied index never decrease, and stay within the log.
 */
import { type Invariant, violated } from './invariant.ts';

export function neverBack(): Invariant {
  return {
    stepped: (host, before, after) => {
      for (const value of ['term', 'commit', 'applying'] as const)
        if (after[value] < before[value])
          violated('never-back', `${value} of ${host.id} decreases from ${before[value]} to ${after[value]}`);
      if (after.applying > after.commit) violated('never-back', `${host.id} has applied more than is committed`);
      if (after.durable > after.lastIndex)
        violated('never-back', `${host.id} has entries on its disk that it does not have in memory`);
      for (const { id, match } of after.followers)
        if (match > after.lastIndex) violated('never-back', `${host.id} takes ${id} to have ${match}`);
      if (after.commit > after.lastIndex) violated('never-back', `${host.id} has committed more than it has`);
    },
  };
}
