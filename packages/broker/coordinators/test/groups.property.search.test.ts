/**
 * Groups of 3 to 20 members that join, leave, crash and pause, while the coordinator moves and loses uncommitted
 * records. FAULT-116, FAULT-121, FAULT-124, FAULT-127: acknowledged offsets never decrease, no partition has two owners
 * in a generation (INV-GROUP-1, INV-GROUP-2), and every member becomes stable when the faults end.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Draw, History, ModelMember, seeded } from './members.ts';
import { Rig } from './rig.ts';

const partitions = 12;

test('every member becomes stable, each partition has one owner, and no committed offset decreases', async () => {
  await fc.assert(
    fc.property(fc.integer(), (seed) => {
      const draw = seeded(seed);
      const rig = new Rig();
      const history = new History();
      const newMember = () => new ModelMember(rig, history, partitions);
      const members = Array.from({ length: 3 + draw(18) }, newMember);

      for (let step = 0; step < 400; step += 1) {
        disturb(rig, members, draw, newMember);
        for (const member of members) if (draw(3) > 0) member.step(draw);
        rig.wait(draw(1_000));
      }
      settle(rig, members, draw);
    }),
    { numRuns: 60 },
  );
});

test('a coordinator that is killed at any step loses no acknowledged offset, and the members become stable', () => {
  const steps = 120;
  for (let killedAt = 0; killedAt < steps; killedAt += 1)
    for (const holdsCommits of [false, true]) {
      const draw = seeded(7);
      const rig = new Rig();
      const history = new History();
      const newMember = () => new ModelMember(rig, history, partitions);
      const members = [newMember(), newMember(), newMember()];

      for (let step = 0; step < steps; step += 1) {
        if (step === 40) members.shift()?.leave();
        if (step === 60) members.push(newMember(), newMember());
        if (step === 90) members.shift();
        // The records of the last steps are in the log, and not committed yet.
        if (holdsCommits && step === killedAt - 3) rig.holdsCommits = true;
        if (step === killedAt) {
          rig.reload();
          rig.holdsCommits = false;
        }
        for (const member of members) member.step(draw);
        rig.wait(50);
      }
      settle(rig, members, draw, 60);
    }
});

/** All faults are over: every member becomes stable, and each partition has one owner. */
function settle(rig: Rig, members: readonly ModelMember[], draw: Draw, rounds = 200): void {
  rig.holdsCommits = false;
  rig.commit();
  for (let round = 0; round < rounds; round += 1) {
    for (const member of members) member.step(draw);
    rig.wait(1_000);
  }
  expect(rig.ask('describe', { groupId: 'g' })).toMatchObject({ groupState: 'Stable' });
  expect(new Set(members.map(({ generation, isStable }) => `${generation} ${isStable}`)).size).toBe(1);
  const owned = members.flatMap((member) => member.partitions).sort((one, other) => one - other);
  expect(owned).toEqual(Array.from({ length: partitions }, (_, index) => index));
}

/** Sometimes a member crashes, leaves or pauses, another one starts, or the coordinator moves. */
function disturb(rig: Rig, members: ModelMember[], draw: Draw, newMember: () => ModelMember): void {
  const member = members[draw(members.length)];
  const event = draw(60);
  if (event === 0 && members.length > 1) members.splice(members.indexOf(member as ModelMember), 1);
  else if (event === 1 && members.length > 1) members.splice(members.indexOf(member as ModelMember), 1)[0]?.leave();
  else if (event === 2 && member !== undefined) member.pausedSteps = draw(80);
  else if (event === 3 && members.length < 20) members.push(newMember());
  else if (event === 4) rig.reload();
  else if (event < 10) rig.holdsCommits = !rig.holdsCommits;
  if (!rig.holdsCommits || event > 50) rig.commit();
}
