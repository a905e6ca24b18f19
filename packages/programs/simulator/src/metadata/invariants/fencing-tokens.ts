/**
 * INV-META-SIM-2: a fencing token of an election always belongs to the same session, and the tokens of an election
 * increase on every node. So there is at most one holder at each revision.
 */
import { leaderOf } from '@ottla/metadata-core';
import type { Report } from '../../checkers/violation.ts';
import type { Published } from './invariant.ts';

export interface FencingTokens {
  readonly published: (published: Published) => void;
  /** A client got a response with this token. */
  readonly reported: (election: string, session: number, token: number) => void;
}

export function fencingTokens(elections: readonly string[], report: Report): FencingTokens {
  const owners = new Map<string, number>();
  const last = new Map<string, number>();
  const reported = (election: string, session: number, token: number): void => {
    const owner = owners.get(`${election} ${token}`) ?? session;
    if (owner !== session)
      report('fencing-tokens', `token ${token} of ${election} was given to session ${owner} and to session ${session}`);
    owners.set(`${election} ${token}`, session);
  };
  return {
    reported,
    published: ({ life, image }) => {
      for (const election of elections) {
        const leader = leaderOf(image, { purpose: 'lock', name: election });
        if (leader === undefined) continue;
        reported(election, leader.session, leader.token);
        const before = last.get(`${life} ${election}`) ?? 0;
        if (leader.token < before) report('fencing-tokens', `${election} went from token ${before} to ${leader.token}`);
        last.set(`${life} ${election}`, leader.token);
      }
    },
  };
}
