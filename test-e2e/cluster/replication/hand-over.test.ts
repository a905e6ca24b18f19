/** Planned changes of leaders under writes with acks=1, while a follower pauses for 0.4 s at a time. */
import { expect } from 'vitest';
import type { Member, RealCluster } from '../../support/cluster/real-cluster.ts';
import { testWithCluster } from '../../support/test.ts';
import { sleep } from '../../support/wait.ts';
import { LeaderAckLoad } from './leader-ack-load.ts';

const pausedMs = 400;
const runningMs = 100;
/** The change begins in the fourth pause. */
const lagBuildsMs = 3.5 * (pausedMs + runningMs);

/** Each change takes the leadership from node 1. The decommission comes last, because that node gets no replicas afterwards. */
const changes: Readonly<Record<string, (cluster: RealCluster, load: LeaderAckLoad) => Promise<unknown>>> = {
  election: async (_cluster, load) => {
    await load.reassign([4, 1, 2]);
    await load.electPreferred();
  },
  reassignment: (_cluster, load) => load.reassign([4, 2]),
  restart: async (cluster) => {
    const { node } = cluster.member(1);
    await cluster.stop(cluster.member(1));
    // A stop waits for the followers only for a limited time, which an overloaded machine can exceed.
    expect(node?.output(), 'the followers catch up during the stop').not.toContain('broker.stop.unreplicated');
    await cluster.start(cluster.member(1));
  },
  decommission: (cluster) => cluster.mustCli('cluster', 'decommission', '1', '--execute'),
};

// Node 4 has no vote, so that the metadata changes while it is paused.
const test = testWithCluster({ brokers: 1, withoutProxies: true, env: { OTTLA_BALANCER_MODE: 'off' } });

for (const [name, change] of Object.entries(changes))
  test(`${name} of the leader loses no acknowledged record`, async ({ cluster, onTestFinished }) => {
    const load = new LeaderAckLoad(cluster, name);
    onTestFinished(() => load.close());
    await load.start([1, 4, 2]);

    await whilePausing(cluster, cluster.member(4), async () => {
      await change(cluster, load);
      await load.untilLeaders((id) => id !== 1);
    });

    const { acknowledged, lost } = await load.finish();
    expect(lost, `lost records of ${acknowledged} acknowledged ones`).toBe(0);
  });

async function whilePausing(cluster: RealCluster, member: Member, work: () => Promise<void>): Promise<void> {
  const ended = new AbortController();
  const pause = async (): Promise<void> => {
    while (!ended.signal.aborted) {
      const resume = cluster.pause(member);
      await sleep(pausedMs);
      resume();
      await sleep(runningMs);
    }
  };
  await Promise.all([
    pause(),
    sleep(lagBuildsMs)
      .then(work)
      .finally(() => ended.abort()),
  ]);
}
