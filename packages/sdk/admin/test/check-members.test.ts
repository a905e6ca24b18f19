import { expect, test } from 'vitest';
import { checkMembers } from '../src/doctor/check-members.ts';

const members = [1, 2, 3, 4].map((id) => ({ id, role: id === 4 ? 'learner' : 'voter' }));
const brokersOn = (...racks: string[]) => racks.map((rack, index) => ({ id: index + 1, rack, fenced: false }));

test('a majority of the voters on one rack is named if three racks could avoid it', () => {
  const [finding] = checkMembers(members, brokersOn('a', 'b', 'a', 'c'), []);

  expect(finding?.found).toContain('rack a has a majority of the voters, nodes 1, 3,');
  expect(checkMembers(members, brokersOn('a', 'b', 'c', 'a'), [])).toEqual([]);
  expect(checkMembers(members, brokersOn('a', 'b', 'a', 'b'), [])).toEqual([]);
});

test('members that are no brokers are named unless they were examined', () => {
  const [finding] = checkMembers(members, brokersOn('a'), [{ id: 3 }]);

  expect(finding).toMatchObject({ level: 'ok', check: 'not examined' });
  expect(finding?.found).toMatch(/^nodes 2, 4: /);
});
