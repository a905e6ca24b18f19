/** What `doctor` reports about the balancer. */
import { expect, test } from 'vitest';
import { checkBalancer, withRepairs } from '../src/doctor/check-balancer.ts';
import type { BalancerStatus } from '../src/moves/balancer-admin.ts';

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

test('the advice about a node that is out of service names the balancer, unless that is paused', () => {
  const down = {
    level: 'problem',
    check: 'brokers',
    node: undefined,
    found: 'out of service: 4',
    remedy: 'start',
  } as const;
  const brokers = [...idle.brokers, { id: 4, state: 'away', replicas: 1, logBytes: 0 } as const];

  expect(withRepairs(down, { ...idle, state: 'waiting', brokers }).remedy).toContain('cluster balancer status');
  expect(withRepairs(down, { ...idle, state: 'paused', brokers })).toEqual(down);
});
