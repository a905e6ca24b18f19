import { expect, it } from 'vitest';
import { isVoter, membershipOf, membersMax, membersOf } from '../../src/index.ts';
import { isValidTarget, towards, withoutOutgoing } from '../../src/membership/membership.ts';
import { target } from '../cluster/cluster.ts';
import { nodeId } from '../cluster/lone-node.ts';

const label = (id: number, text: string) => new Map([[nodeId(id), text]]);

it('the order and repeated ids have no effect, and a voter is not a learner', () => {
  expect(membershipOf(target([3, 1, 3, 2], [4, 1, 4]))).toEqual({
    voters: [1, 2, 3],
    outgoing: [],
    learners: [4],
    labels: new Map(),
  });
});

it('a configuration is joint only during a change of the voters', () => {
  const from = membershipOf(target([1, 2, 3], [4]));

  expect(towards(from, membershipOf(target([1, 2, 3], [5]))).outgoing).toEqual([]);
  const joint = towards(from, membershipOf(target([1, 2, 4], [3])));

  expect(joint).toMatchObject({ voters: [1, 2, 4], outgoing: [1, 2, 3], learners: [3] });
  expect(membersOf(joint)).toEqual([1, 2, 3, 4]);
  expect(isVoter(joint, nodeId(3))).toBe(true);
  expect(isVoter(withoutOutgoing(joint), nodeId(3))).toBe(false);
});

it('members keep their labels, and outgoing voters have one until they are removed', () => {
  const from = membershipOf({ ...target([1, 2]), labels: new Map([...label(1, 'one'), ...label(2, 'two')]) });
  const joint = towards(from, membershipOf({ ...target([1, 3]), labels: label(3, 'three') }, from));

  expect([...joint.labels.values()]).toEqual(['one', 'two', 'three']);
  expect([...withoutOutgoing(joint).labels.values()]).toEqual(['one', 'three']);
});

it('INV-DIRECTORY-2: a voter keeps its directory until it has lost its vote, and a learner has none', () => {
  const directories = (name: string) => new Map([1, 2, 3].map((id) => [nodeId(id), `${name} ${id}`]));
  const from = membershipOf({ ...target([1, 2], [3]), directories: directories('old') });
  const joint = towards(from, membershipOf({ ...target([1, 3], [2]), directories: directories('new') }, from));

  expect([...joint.directories!.values()]).toEqual(['old 1', 'old 2', 'new 3']);
  expect([...withoutOutgoing(joint).directories!.values()]).toEqual(['old 1', 'new 3']);
});

it('there must be a voter, and limits apply', () => {
  const many = Array.from({ length: membersMax + 1 }, (_, id) => id);

  expect(isValidTarget(target([1], [2]))).toBe(true);
  expect(isValidTarget(target([], [2]))).toBe(false);
  expect(isValidTarget(target(many))).toBe(false);
  expect(isValidTarget(target([-1]))).toBe(false);
  expect(isValidTarget({ ...target([1]), labels: label(1, 'x'.repeat(1_025)) })).toBe(false);
});
