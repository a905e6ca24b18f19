/** A node that is always a learner remains a follower, and neither asks for votes nor grants any. */
import type { Message } from '@ottla/raft-core';
import { type Invariant, violated } from './invariant.ts';

const name = 'learners-never-vote';
const ofElections = new Set<Message['kind']>(['preVote', 'preVoteReply', 'vote', 'voteReply']);

export function learnersNeverVote(learnerIds: readonly number[]): Invariant {
  return {
    stepped: (host, _before, { role }) => {
      if (role !== 'follower' && learnerIds.includes(host.id)) violated(name, `learner ${host.id} is ${role}`);
    },
    sent: (host, { kind }) => {
      if (ofElections.has(kind) && learnerIds.includes(host.id)) violated(name, `learner ${host.id} sends ${kind}`);
    },
  };
}
