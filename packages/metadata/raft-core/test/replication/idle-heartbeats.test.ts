import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

function idleCluster(seed = 1): Cluster {
  const cluster = new Cluster({ voters: [1, 2, 3], idleTicks: 1, seed });
  cluster.elect(1);
  cluster.pass(4);
  return cluster;
}

function heartbeatsIn(cluster: Cluster, ticks: number): number {
  const from = cluster.sent.length;
  cluster.pass(ticks);
  return cluster.sent.slice(from).filter(({ kind, to }) => kind === 'heartbeat' && to === 2).length;
}

it('an idle leader sends a heartbeat at every second tick, and at each one while a follower does not respond', () => {
  const cluster = idleCluster();
  expect(heartbeatsIn(cluster, 10)).toBe(5);

  cluster.isolate(3);
  cluster.pass(4);

  expect(heartbeatsIn(cluster, 10)).toBe(10);
});

it('the shortest election timeout is one tick longer, and the longest stays', () => {
  const timeouts = Array.from({ length: 40 }, (_, seed) => {
    const cluster = idleCluster(seed);
    cluster.isolate(2);
    while (cluster.node(2).status().role === 'follower') {
      const { electionElapsed } = cluster.node(2).status();
      cluster.pass(1, [2]);
      if (cluster.node(2).status().role !== 'follower') return electionElapsed + 1;
    }
    return 0;
  });

  expect([Math.min(...timeouts), Math.max(...timeouts)]).toEqual([11, 19]);
});
