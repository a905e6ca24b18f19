import { expect, it } from 'vitest';
import { upgradeText } from '../../src/commands/cluster-upgrade.ts';

const name = 'metadata.version';

it('names the nodes that prevent the highest level', () => {
  const levels = [{ name, level: 2, highest: 3, olderBrokerIds: [1, 2] }];

  expect(upgradeText(levels, false)).toBe(
    [
      'metadata.version: level 2 -> 3; 2 nodes (1, 2) have an earlier version or do not respond',
      'Nothing was changed. Run it again with --execute when no node has to return to its earlier version.',
    ].join('\n'),
  );
});

it('has no next step if every level is the highest one', () => {
  expect(upgradeText([{ name, level: 4, highest: 4, olderBrokerIds: [] }], false)).toBe(
    'metadata.version: stays at level 4',
  );
});

it('lists what the higher level enables', () => {
  const levels = [{ name, level: 4, highest: 5, olderBrokerIds: [], enables: ['Transactions'] }];

  expect(upgradeText(levels, true).split('\n')).toEqual([
    'metadata.version: level 4 -> 5',
    '  + Transactions',
    'Earlier versions can no longer run in this cluster.',
  ]);
});
