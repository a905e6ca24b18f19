/** Requests with acks=1 during a planned change of the leader. */
import { type BrokerId } from '@ottla/base';
import { expect, test } from 'vitest';
import { hasAcknowledged, stepLeader } from '../../src/index.ts';
import { acknowledge, advance, append, brokers, commitIsr, from, leader, own } from './steps.ts';

test('during a hand-over, acks=1 waits for all members of the ISR, also if they are too few to commit', () => {
  const state = leader([1, 2], { minInsyncReplicas: 3 });
  append(state, 3, 1, 'leader');
  own(state, 3);
  append(state, 5, 2, 'leader');
  stepLeader(state, { kind: 'handOverChanged', isHandingOver: true });

  expect(own(state, 5)).toEqual([]);
  expect(hasAcknowledged(state, 2 as BrokerId)).toBe(false);
  expect(from(state, 2, 3)).toEqual([]);
  expect(hasAcknowledged(state, 2 as BrokerId)).toBe(true);
  expect(from(state, 2, 5)).toEqual([{ kind: 'acknowledge', wait: 2 }]);
  expect(hasAcknowledged(state, 2 as BrokerId)).toBe(true);
});

test('a cancelled hand-over acknowledges the requests that it has delayed', () => {
  const state = leader([1, 2]);
  stepLeader(state, { kind: 'handOverChanged', isHandingOver: true });
  append(state, 3, 1, 'leader');
  own(state, 3);

  expect(stepLeader(state, { kind: 'handOverChanged', isHandingOver: false })).toEqual([
    { kind: 'acknowledge', wait: 1 },
  ]);
});

test('a hand-over waits for the records of an earlier leadership, but not for unacknowledged ones', () => {
  const state = leader([1, 2], { logEnd: 4 });
  append(state, 9, 1);
  own(state, 9);
  expect(hasAcknowledged(state, 2 as BrokerId)).toBe(false);

  from(state, 2, 4);

  expect(hasAcknowledged(state, 2 as BrokerId)).toBe(true);
});

test.each([
  { minInsyncReplicas: 2, effects: [] },
  { minInsyncReplicas: 1, effects: [advance(3), acknowledge(1)] },
])(
  'a hand-over that loses its last follower acknowledges only committed records (min.insync.replicas=$minInsyncReplicas)',
  ({ minInsyncReplicas, effects }) => {
    const state = leader([1, 2], { minInsyncReplicas });
    stepLeader(state, { kind: 'handOverChanged', isHandingOver: true });
    append(state, 3, 1, 'leader');
    own(state, 3);

    expect(commitIsr(state, brokers(1))).toEqual(effects);
  },
);
