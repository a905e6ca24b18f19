/** The conditions under which a learner counts as stalled. */
import type { FollowerStatus, LogIndex, NodeId, RaftStatus } from '@ottla/raft-core';
import { expect, test } from 'vitest';
import { learnerSilentTicksMax, learnerStallMsMax } from '../../src/limits.ts';
import { CatchUpWatch } from '../../src/membership/catch-up-watch.ts';

const learner = 4 as NodeId;

/** All fields that the watch reads. */
function status(follower: Partial<FollowerStatus>): RaftStatus {
  const known = {
    id: learner,
    match: 7,
    ticksSinceContact: 0,
    snapshotIndex: undefined,
    snapshotBytes: 0,
    ...follower,
  };
  return { followers: [known] } as unknown as RaftStatus;
}

test('a learner that responds without progress is given up after some time', () => {
  const watch = new CatchUpWatch();
  const check = (ms: number) => watch.stalled(status({}), [learner], ms);

  expect(check(0)).toEqual([]);
  expect(check(learnerStallMsMax - 1)).toEqual([]);
  expect(check(learnerStallMsMax)).toEqual([{ id: learner, why: 'still', match: 7 }]);
});

test('each entry and each chunk of a snapshot extends the time', () => {
  const watch = new CatchUpWatch();
  const steps: Partial<FollowerStatus>[] = [
    { match: 7 as LogIndex },
    { match: 8 as LogIndex },
    { match: 8 as LogIndex, snapshotIndex: 90 as LogIndex },
    { match: 8 as LogIndex, snapshotIndex: 90 as LogIndex, snapshotBytes: 1 },
    { match: 8 as LogIndex, snapshotIndex: 90 as LogIndex, snapshotBytes: 2 },
  ];
  const found = steps.map((step, index) => watch.stalled(status(step), [learner], index * (learnerStallMsMax - 1)));

  expect(found.flat()).toEqual([]);
});

test('a learner that does not respond is given up with that reason', () => {
  const watch = new CatchUpWatch();
  const silent = (ticksSinceContact: number) => watch.stalled(status({ ticksSinceContact }), [learner], 0);

  expect(silent(learnerSilentTicksMax - 1)).toEqual([]);
  expect(silent(learnerSilentTicksMax)).toEqual([{ id: learner, why: 'silent', match: 7 }]);
});

test('other nodes are not monitored', () => {
  expect(new CatchUpWatch().stalled(status({ ticksSinceContact: learnerSilentTicksMax }), [], 0)).toEqual([]);
});
