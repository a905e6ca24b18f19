/**
 * The rules on which the safety of replicated records depends, as one object. A simulation replaces single rules by wrong
 * ones, to test whether it finds the bug.
 */
import { findDivergence, mayHaveMore, truncationOffset } from './follower/compare-logs.ts';
import { recordsToSetAside } from './follower/removed-records.ts';
import { brokerEpochOf, mayJoin, nextIsr } from './leader/isr.ts';
import { openLeader } from './leader/leader-state.ts';
import { stepLeader } from './leader/step-leader.ts';

export interface ReplicationRules {
  readonly openLeader: typeof openLeader;
  readonly stepLeader: typeof stepLeader;
  readonly mayJoin: typeof mayJoin;
  readonly nextIsr: typeof nextIsr;
  readonly brokerEpochOf: typeof brokerEpochOf;
  readonly findDivergence: typeof findDivergence;
  readonly mayHaveMore: typeof mayHaveMore;
  readonly recordsToSetAside: typeof recordsToSetAside;
  readonly truncationOffset: typeof truncationOffset;
}

export const replicationRules: ReplicationRules = Object.freeze({
  openLeader,
  stepLeader,
  mayJoin,
  nextIsr,
  brokerEpochOf,
  findDivergence,
  mayHaveMore,
  recordsToSetAside,
  truncationOffset,
});
