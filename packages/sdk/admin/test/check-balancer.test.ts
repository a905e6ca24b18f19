/** What `doctor` says about the balancer. */
import { expect, test } from 'vitest';
import type { BalancerStatus } from '../src/balancer-admin.ts';
import { checkBalancer } from '../src/doctor/check-balancer.ts';

const idle: BalancerStatus = {
  ...{
    mode: 'balance',
    modeChosen: false,
    paused: false,
    state: 'idle',
    summary: 'nothing needs to move',
    leaderId: 1,
  },
  ...{
    moves: [],
    morePlanned: false,
    obstacles: [],
    lostReplicas: 0,
    blockedRepairs: 0,
    manualPartitions: 0,
    manualTopics: [],
  },
  brokers: [1, 2, 3].map((id) => ({ id, state: 'active', replicas: 1, logBytes: 0 })),
};

test('an upgraded cluster is warned until the operator decides, unless it has one broker', () => {
  const undecided = { ...idle, mode: 'off', state: 'off' } as const;

  expect(checkBalancer(undecided)).toMatchObject([
    { level: 'warning', remedy: expect.stringContaining('balancer mode balance') as unknown },
  ]);
  expect(checkBalancer({ ...undecided, modeChosen: true })).toMatchObject([{ level: 'ok' }]);
  expect(checkBalancer({ ...undecided, brokers: idle.brokers.slice(2) })).toEqual([]);
});

test('a blocked repair is a problem, and another obstacle a warning', () => {
  const obstacles = (['repair', 'disk'] as const).map((reason) => ({
    reason,
    nodeId: 3,
    partitions: 1,
    found: '',
    remedy: '',
  }));

  expect(checkBalancer({ ...idle, state: 'blocked', obstacles }).map(({ level }) => level)).toEqual([
    'problem',
    'warning',
  ]);
});
